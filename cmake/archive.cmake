# The toolchain of scripts/build-archive: conda-forge's compiler and libraries, for glibc 2.28.
set(PAWL_ARCHIVE ON)
list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES PAWL_CONDA)
set(CMAKE_C_COMPILER ${PAWL_CONDA}/bin/x86_64-conda-linux-gnu-gcc)
set(CMAKE_C_FLAGS_INIT "-isystem ${PAWL_CONDA}/include")
set(CMAKE_EXE_LINKER_FLAGS_INIT "-pie -pthread -Wl,--as-needed,-z,relro,-z,now")
set(CMAKE_SHARED_LINKER_FLAGS_INIT "-pthread -Wl,--as-needed,-z,relro,-z,now")
set(CMAKE_C_STANDARD_LIBRARIES "-ldl -lrt") # part of libc only from glibc 2.34 on
set(CMAKE_PREFIX_PATH ${PAWL_CONDA})
set(CMAKE_FIND_ROOT_PATH ${PAWL_CONDA} ${PAWL_CONDA}/x86_64-conda-linux-gnu/sysroot)
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(ENV{PKG_CONFIG_LIBDIR} ${PAWL_CONDA}/lib/pkgconfig)
