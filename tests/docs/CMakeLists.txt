pawl_test(docs_reference_test SOURCES reference_test.c ROOMS shell)

if(NOT PAWL_SANITIZE)
  add_test(NAME docs_pages_test
           COMMAND ${PAWL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/pages.py ${PROJECT_BINARY_DIR}
                   ${PROJECT_SOURCE_DIR})
  add_test(NAME docs_library_test
           COMMAND ${PAWL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/library_reference.py)
  set_tests_properties(docs_pages_test docs_library_test PROPERTIES LABELS plain)
endif()
