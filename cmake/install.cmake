# Functions that run during the installation, when the prefix is known: `cmake --install --prefix`
# can change it. The caller sets PAWL_PACKAGING_DIR, PAWL_BINDIR and PAWL_SYSCONFDIR.

cmake_policy(VERSION 4.4)

set(pawl_prefix "${CMAKE_INSTALL_PREFIX}/")
cmake_path(ABSOLUTE_PATH pawl_prefix NORMALIZE)
string(REGEX REPLACE "/$" "" pawl_prefix "${pawl_prefix}")
cmake_path(ABSOLUTE_PATH PAWL_BINDIR BASE_DIRECTORY "${pawl_prefix}/")
if(pawl_prefix STREQUAL /usr)
  cmake_path(ABSOLUTE_PATH PAWL_SYSCONFDIR BASE_DIRECTORY /)
else()
  cmake_path(ABSOLUTE_PATH PAWL_SYSCONFDIR BASE_DIRECTORY "${pawl_prefix}/")
endif()

# Copies a file, and replaces the paths of the Debian package by those of this installation.
function(pawl_relocate from to)
  file(READ "${from}" text)
  string(REPLACE "/etc/pawl" "@PAWL_SYSCONFDIR@/pawl" text "${text}")
  string(REPLACE "/usr/bin/" "@PAWL_BINDIR@/" text "${text}")
  string(REPLACE "/usr/share/" "@pawl_prefix@/share/" text "${text}")
  string(CONFIGURE "${text}" text @ONLY)
  file(WRITE "${to}" "${text}")
endfunction()

# These are macros, so that the files reach the installation's manifest.
macro(pawl_begin_staging)
  string(RANDOM pawl_staging)
  set(pawl_staging "$ENV{DESTDIR}${pawl_prefix}/.pawl-${pawl_staging}")
  file(MAKE_DIRECTORY "${pawl_staging}")
endmacro()

macro(pawl_end_staging destination)
  file(GLOB pawl_files "${pawl_staging}/*")
  file(INSTALL ${pawl_files} DESTINATION "${destination}" ${ARGN})
  file(REMOVE_RECURSE "${pawl_staging}")
endmacro()

# pawl_install_relocated(DESTINATION FILE...), with files in PAWL_PACKAGING_DIR.
macro(pawl_install_relocated destination)
  pawl_begin_staging()
  foreach(pawl_file ${ARGN})
    cmake_path(GET pawl_file FILENAME pawl_name)
    pawl_relocate("${PAWL_PACKAGING_DIR}/${pawl_file}" "${pawl_staging}/${pawl_name}")
  endforeach()
  pawl_end_staging("${pawl_prefix}/${destination}")
endmacro()

macro(pawl_install_man_pages section)
  file(GLOB pawl_files "${pawl_staging}/*")
  foreach(pawl_file IN LISTS pawl_files)
    pawl_relocate("${pawl_file}" "${pawl_file}")
  endforeach()
  execute_process(COMMAND gzip -9n ${pawl_files} COMMAND_ERROR_IS_FATAL ANY)
  pawl_end_staging("${pawl_prefix}/share/man/man${section}")
endmacro()

# The programs generate their pages from their tables. PAWL_EMULATOR runs cross-compiled ones.
macro(pawl_install_manual pawl pawld)
  pawl_begin_staging()
  execute_process(COMMAND ${PAWL_EMULATOR} "${pawl}" --manual "${pawl_staging}"
    COMMAND_ERROR_IS_FATAL ANY)
  pawl_install_man_pages(1)
  pawl_begin_staging()
  execute_process(COMMAND ${PAWL_EMULATOR} "${pawld}" --manual
    OUTPUT_FILE "${pawl_staging}/pawld.8" COMMAND_ERROR_IS_FATAL ANY)
  pawl_install_man_pages(8)
endmacro()
