# Real nodes, real sockets, real kills. One program at a time, and not under sanitizers: these are
# the programs that people run. Whatever a case waits for has a deadline of its own; TIMEOUT is only
# for a test that hangs.
if(PAWL_SANITIZE OR PAWL_FUZZ)
  return()
endif()
find_package(Python3 3.9 REQUIRED COMPONENTS Interpreter)

foreach(name access tapped theft bootstrap join move addresses dev network filling lost_disk
  lost_store wipe backup rescue cli commands control retention requests workers programs order clock
  damage disk_full transfer hostile readme upgrade service package compaction why migrate fork top
  follow events archive connect
  authoring signals conformance limits batch quotas heavy)
  add_test(NAME process_${name}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py
      --pawld $<TARGET_FILE:pawld> --pawl $<TARGET_FILE:pawl_command> --examples
        $<TARGET_FILE_DIR:order-feed>
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(process_${name} PROPERTIES LABELS process RUN_SERIAL TRUE TIMEOUT 1500)
endforeach()
