# Rejects a compiler that is too old. GCC builds everything but the fuzz targets and arm64.
if(CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_C_COMPILER_VERSION VERSION_GREATER_EQUAL 16)
  # The code relies on an initialiser that names one member to clear the whole union. Clang does
  # that by itself, and rejects this option.
  set(PAWL_CLEAR_UNIONS -fzero-init-padding-bits=unions)
elseif(NOT (CMAKE_C_COMPILER_ID STREQUAL Clang
            AND CMAKE_C_COMPILER_VERSION VERSION_GREATER_EQUAL 22))
  message(FATAL_ERROR "pawl needs GCC 16 or Clang 22, but ${CMAKE_C_COMPILER} is "
    "${CMAKE_C_COMPILER_ID} ${CMAKE_C_COMPILER_VERSION}. scripts/install provides GCC 16, and "
    "scripts/build uses it.")
endif()
