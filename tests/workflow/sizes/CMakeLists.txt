# Tests at and beyond the engine's pages and limits, at zero, and after long histories.
pawl_support(sizes SOURCES sizes.c ../code/function.c ../recovery/steps.c ../support/driver.c
  ROOMS workflow)
target_link_libraries(support_sizes PUBLIC support_workflow)

foreach(subject turns operations requests scans repairs simulation lint)
  pawl_test(workflow_sizes_${subject}_test SOURCES ${subject}_test.c ROOMS shape trial workflow
    LIBRARIES support_sizes)
endforeach()
pawl_heavy(workflow_sizes_scans_test workflow_sizes_operations_test)
