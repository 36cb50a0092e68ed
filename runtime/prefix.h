/* Finds the files that are installed with the running program, wherever they have been moved. */
#ifndef PAWL_RUNTIME_PREFIX_H
#define PAWL_RUNTIME_PREFIX_H

#include <limits.h>

/* Returns PREFIX/`name` for a program in PREFIX/bin. The prefix is /usr if it is unknown. */
const char *prefix_path(const char *name, char path_out[PATH_MAX]);

#endif
