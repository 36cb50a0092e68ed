/* The command lines that run a script which the interpreter reads from file descriptor 3. */
#ifndef PAWL_CONNECT_SCRIPT_H
#define PAWL_CONNECT_SCRIPT_H

#include "proto/base/bytes.h"

/* Returns the words before the script's arguments, NULL-terminated, or NULL for an unsupported
 * language. The script runs as the main module, and imports from the working directory. */
const char *const *script_words(struct bytes language);

#endif
