# What every room shares: the language level, the warnings, the hardening, and the one way to
# declare a room, a program and a test.

include(${CMAKE_CURRENT_LIST_DIR}/compiler.cmake)
add_compile_options(${PAWL_CLEAR_UNIONS})

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

# Assertions stay on in every build, so no configuration may add NDEBUG.
# No function of ours is replaced at load time, so position-independent code may inline them.
set(CMAKE_C_FLAGS_RELEASE
  "-O2 -g1 -fno-semantic-interposition -fno-plt -fstack-protector-strong -D_FORTIFY_SOURCE=2")
# A step passes through many functions that are just too large for -O2 to inline.
if(CMAKE_C_COMPILER_ID STREQUAL GNU)
  string(APPEND CMAKE_C_FLAGS_RELEASE " --param max-inline-insns-auto=24")
endif()
# The test build compiles in half the time with -Og. The search preset overrides this.
set(optimize "-O2 -g1")
if(PAWL_MUTANTS)
  set(optimize "-Og -g1")
endif()
set(PAWL_OPTIMIZE ${optimize} CACHE STRING "Optimisation and debug flags of RelWithDebInfo builds")
set(CMAKE_C_FLAGS_RELWITHDEBINFO "${PAWL_OPTIMIZE}")
# A step crosses many rooms. With Clang, pawl_limit_lto could not spare the other programs.
set(HAS_IPO OFF)
if(CMAKE_C_COMPILER_ID STREQUAL GNU)
  include(CheckIPOSupported)
  check_ipo_supported(RESULT HAS_IPO OUTPUT IPO_DETAIL LANGUAGES C)
endif()
set(CMAKE_INTERPROCEDURAL_OPTIMIZATION_RELEASE ${HAS_IPO})

# Link-time optimisation compiles the shared modules again for each program, and no compiler cache
# helps. Of the programs, only pawld and the gateway get it, because every step passes through them.
# The others link ordinary code, so the modules that both groups use are compiled in both forms.
function(pawl_limit_lto target)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  if(NOT (HAS_IPO AND PROJECT_IS_TOP_LEVEL) OR folder MATCHES "^(node|raft|programs/gateway)")
    return()
  endif()
  # The release's inlining makes these guesses wrong. The test builds still check them.
  target_compile_options(${target} PRIVATE
    $<$<CONFIG:Release>:-Wno-maybe-uninitialized -Wno-format-truncation -Wno-stringop-truncation>)
  if(folder MATCHES "^programs/" AND NOT folder MATCHES "^programs/common/")
    set_target_properties(${target} PROPERTIES INTERPROCEDURAL_OPTIMIZATION_RELEASE OFF)
    target_link_options(${target} PRIVATE $<$<CONFIG:Release>:-fno-lto>)
  else()
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-ffat-lto-objects>)
  endif()
endfunction()

set(PAWL_SANITIZE "" CACHE STRING
  "Sanitizers, as -fsanitize takes them: address,undefined or thread")
option(PAWL_FUZZ "Build the fuzz targets with libFuzzer (needs clang)" OFF)
option(PAWL_MUTANTS "Compile the run-time mutants in; test builds only" OFF)
option(PAWL_FAILPOINTS "Compile the failpoints in; test builds only" OFF)
# A user's compiler may have new warnings. scripts/test sets the variable, for the release build.
option(PAWL_WERROR "Treat warnings as errors" ${PAWL_FAILPOINTS})
if("$ENV{PAWL_WERROR}")
  set_property(CACHE PAWL_WERROR PROPERTY VALUE ON)
endif()

# Full RELRO: all symbols are bound at the start, and their table is read-only from then on.
add_link_options(LINKER:-z,relro,-z,now)
# Debian's compiler does both by default, and others do not. A debugger finds symbols by the ID.
add_link_options(LINKER:--as-needed,--build-id)

# Test builds link about 200 programs, which lld does several times faster.
find_program(PAWL_LLD ld.lld)
if(PAWL_LLD AND PAWL_FAILPOINTS)
  add_link_options(-fuse-ld=lld)
endif()
# ar can write an archive's index itself. ranlib would load every linker plugin to do it again.
if(PAWL_FAILPOINTS)
  set(CMAKE_C_ARCHIVE_CREATE "<CMAKE_AR> qcs <TARGET> <LINK_FLAGS> <OBJECTS>")
  set(CMAKE_C_ARCHIVE_FINISH "")
endif()
if(NOT CMAKE_C_COMPILER_LAUNCHER)
  set(CMAKE_C_COMPILER_LAUNCHER sh ${CMAKE_CURRENT_LIST_DIR}/compile ${PROJECT_SOURCE_DIR})
endif()

add_compile_definitions(_GNU_SOURCE)
add_compile_options(-Wall -Wextra -Wpedantic -Werror -Wshadow -Wconversion -Wstrict-prototypes
                    -Wmissing-prototypes -Wcast-qual -Wformat=2 -Wundef -Wvla -Wwrite-strings
                    -Wswitch-enum -Wno-sign-conversion -fno-common)
# Another project's compiler may have more warnings, and its build type may define NDEBUG.
if(NOT PROJECT_IS_TOP_LEVEL)
  add_compile_options(-Wno-error -UNDEBUG)
elseif(NOT PAWL_WERROR)
  add_compile_options(-Wno-error)
endif()
if(PAWL_ARCHIVE)
  add_compile_options(-include ${PROJECT_SOURCE_DIR}/packaging/archive/glibc.h)
endif()
if(PAWL_SANITIZE)
  add_compile_options(-fsanitize=${PAWL_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${PAWL_SANITIZE})
endif()
if(PAWL_SANITIZE MATCHES address AND CMAKE_C_COMPILER_ID STREQUAL GNU)
  set(PAWL_GCC_ASAN ON)
endif()
# The loader does not know the sanitizers' libraries of a compiler that is not the system's.
if(PAWL_SANITIZE AND CMAKE_C_COMPILER_ID STREQUAL GNU)
  execute_process(COMMAND ${CMAKE_C_COMPILER} -print-file-name=libubsan.so
    OUTPUT_VARIABLE runtime OUTPUT_STRIP_TRAILING_WHITESPACE)
  file(REAL_PATH ${runtime} runtime)
  cmake_path(GET runtime PARENT_PATH CMAKE_BUILD_RPATH)
endif()
if(PAWL_MUTANTS)
  add_compile_definitions(PAWL_MUTANTS=1)
endif()
if(PAWL_FAILPOINTS)
  add_compile_definitions(PAWL_FAILPOINTS=1)
endif()

# pawl_room(NAME FOLDERS ... SOURCES ... ROOMS ... LIBRARIES ...): one static library per module,
# built from every C file in FOLDERS (default: the current folder) except a program's main file,
# and from SOURCES. Headers are named from the top of the tree ("proto/base/bytes.h").
function(pawl_room name)
  cmake_parse_arguments(ROOM "" "" "FOLDERS;SOURCES;ROOMS;LIBRARIES" ${ARGN})
  if(NOT ROOM_FOLDERS)
    set(ROOM_FOLDERS .)
  endif()
  list(TRANSFORM ROOM_FOLDERS APPEND /*.c)
  file(GLOB sources CONFIGURE_DEPENDS ${ROOM_FOLDERS})
  list(FILTER sources EXCLUDE REGEX "/main\\.c$")
  list(TRANSFORM sources REPLACE "/\\./" "/")
  add_library(pawl_${name} STATIC ${sources} ${ROOM_SOURCES})
  target_include_directories(pawl_${name} PUBLIC ${PROJECT_SOURCE_DIR})
  list(TRANSFORM ROOM_ROOMS PREPEND pawl_)
  target_link_libraries(pawl_${name} PUBLIC ${ROOM_ROOMS} PRIVATE ${ROOM_LIBRARIES})
  pawl_limit_lto(pawl_${name})
  if(PAWL_FUZZ)
    target_compile_options(pawl_${name} PRIVATE -fsanitize=fuzzer-no-link)
  endif()
endfunction()

# pawl_hot(SOURCE...): files that the test build optimises fully, because the tests spend much time
# in them. Inlined xxHash also needs this: it does not compile with -Og.
function(pawl_hot)
  if(CMAKE_BUILD_TYPE STREQUAL RelWithDebInfo AND PAWL_OPTIMIZE MATCHES -Og)
    set_property(SOURCE ${ARGN} APPEND PROPERTY COMPILE_OPTIONS -O2)
  endif()
endfunction()

# pawl_program(TARGET NAME ... ROOM ... COMPONENT ...): a program for users, from main.c in the
# current folder. All of them are built into bin/, where they find each other.
function(pawl_program target)
  cmake_parse_arguments(PROGRAM "" "NAME;ROOM;COMPONENT" "" ${ARGN})
  add_executable(${target} main.c)
  set_target_properties(${target} PROPERTIES OUTPUT_NAME ${PROGRAM_NAME}
    RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  target_link_libraries(${target} PRIVATE pawl_${PROGRAM_ROOM})
  if(PAWL_ARCHIVE)
    target_link_libraries(${target} PRIVATE archive_support)
  endif()
  # The sanitizers' tables hold many pointers, which each start would have to relocate.
  if(PAWL_GCC_ASAN)
    target_link_options(${target} PRIVATE -no-pie)
  endif()
  # The cases run `pawl` thousands of times, and its leak check would scan both shared libraries.
  if(PAWL_GCC_ASAN AND PROGRAM_NAME STREQUAL "pawl")
    target_link_options(${target} PRIVATE -static-libasan -static-libubsan)
  endif()
  pawl_limit_lto(${target})
  install(TARGETS ${target} RUNTIME COMPONENT ${PROGRAM_COMPONENT})
  add_dependencies(programs ${target})
endfunction()

# pawl_support(NAME SOURCES ... ROOMS ...): code that several tests share. A test lists
# support_NAME under LIBRARIES.
function(pawl_support name)
  cmake_parse_arguments(SUPPORT "" "" "SOURCES;ROOMS" ${ARGN})
  add_library(support_${name} STATIC EXCLUDE_FROM_ALL ${SUPPORT_SOURCES})
  list(TRANSFORM SUPPORT_ROOMS PREPEND pawl_)
  target_link_libraries(support_${name} PUBLIC ${SUPPORT_ROOMS} cmocka)
endfunction()

# pawl_test(NAME SOURCES ... ROOMS ... LIBRARIES ...): one cmocka program, one ctest.
function(pawl_test name)
  cmake_parse_arguments(TEST "" "TIMEOUT" "SOURCES;ROOMS;LIBRARIES;ARGS" ${ARGN})
  add_executable(${name} ${TEST_SOURCES})
  list(TRANSFORM TEST_ROOMS PREPEND pawl_)
  target_link_libraries(${name} PRIVATE ${TEST_ROOMS} ${TEST_LIBRARIES} cmocka)
  if(PAWL_GCC_ASAN)
    target_link_libraries(${name} PRIVATE support_memmove)
  endif()
  add_test(NAME ${name} COMMAND ${name} ${TEST_ARGS} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  if(TEST_TIMEOUT)
    set_tests_properties(${name} PROPERTIES TIMEOUT ${TEST_TIMEOUT})
  endif()
endfunction()

# pawl_heavy(TEST...): tests that take more than about five seconds of CPU time. They run in
# scripts/test --gate instead of scripts/test, and with sanitizers only for a release.
function(pawl_heavy)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS heavy)
endfunction()

# pawl_threaded(TEST...): tests that the release tests also build and run with TSan.
function(pawl_threaded)
  if(NOT TARGET threaded_tests)
    add_custom_target(threaded_tests)
  endif()
  add_dependencies(threaded_tests ${ARGN})
  set_tests_properties(${ARGN} PROPERTIES LABELS threaded)
endfunction()

# pawl_mutants(FAMILY PROGRAM MUTANT...): the randomised test PROGRAM must kill each mutant.
function(pawl_mutants family program)
  add_dependencies(searches ${program})
  if(PAWL_MUTANTS)
    add_test(NAME ${family}_mutants
      COMMAND ${PROJECT_SOURCE_DIR}/tests/mutants/kill.py ${family} $<TARGET_FILE:${program}>
              ${ARGN})
    set_tests_properties(${family}_mutants PROPERTIES LABELS search TIMEOUT 3600)
  endif()
endfunction()

# pawl_failing_seeds(PROGRAM): one test for each line of arguments in failing_seeds.txt of the
# current folder.
function(pawl_failing_seeds program)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS failing_seeds.txt)
  file(STRINGS failing_seeds.txt lines REGEX "^--")
  foreach(line IN LISTS lines)
    string(REGEX REPLACE " *#.*" "" line "${line}")
    string(REGEX REPLACE "[- ]+" "_" suffix "${line}")
    separate_arguments(line)
    add_test(NAME ${program}${suffix} COMMAND ${program} ${line})
  endforeach()
endfunction()

# pawl_fuzz(NAME SOURCES ... ROOMS ...): a libFuzzer program in fuzz builds. In other builds, a
# test that replays the target's corpus.
function(pawl_fuzz name)
  cmake_parse_arguments(FUZZ "" "" "SOURCES;ROOMS" ${ARGN})
  add_executable(${name} ${FUZZ_SOURCES})
  list(TRANSFORM FUZZ_ROOMS PREPEND pawl_)
  target_link_libraries(${name} PRIVATE ${FUZZ_ROOMS})
  if(PAWL_FUZZ)
    target_compile_options(${name} PRIVATE -fsanitize=fuzzer)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  else()
    target_compile_options(${name} PRIVATE -Wno-unused-result) # gcc ignores a cast to void
    target_link_libraries(${name} PRIVATE fuzz_replay)
    add_test(NAME ${name} COMMAND ${name} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
    set_tests_properties(${name} PROPERTIES LABELS corpus TIMEOUT 1800)
  endif()
  if(NOT TARGET fuzz_targets)
    add_custom_target(fuzz_targets)
  endif()
  add_dependencies(fuzz_targets ${name})
endfunction()
