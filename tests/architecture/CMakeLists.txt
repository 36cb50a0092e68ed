
# Sanitizers add symbols of their own, so these look at plain builds.
if(NOT PAWL_SANITIZE AND CMAKE_GENERATOR STREQUAL "Ninja")
  foreach(check links includes rings owners symbols)
    add_test(NAME architecture_${check}
             COMMAND ${PAWL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/arrows.py ${check}
                     ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
  endforeach()
  add_test(NAME architecture_folders
           COMMAND ${PAWL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/folders.py
                   ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
  add_test(NAME architecture_state_model
           COMMAND ${PAWL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/state_model.py
                   ${PROJECT_SOURCE_DIR})
  add_test(NAME architecture_declarations
           COMMAND ${PAWL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/declarations.py
                   ${PROJECT_SOURCE_DIR})
  add_test(NAME architecture_recipes
           COMMAND ${PAWL_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/recipes/main.py)
  get_directory_property(checks TESTS)
  set_tests_properties(${checks} PROPERTIES LABELS plain)
endif()
