/* Texts that people wrote, from files and standard input; and where in them a mistake is. */
#ifndef PAWL_CLI_TEXT_FILE_H
#define PAWL_CLI_TEXT_FILE_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* The text of a file, or of standard input for "-", with a NUL behind it. It is UTF-8 and has no
 * byte order mark. `bytes_max` replaces the limit of the buffer. */
MUST_USE enum pawl_error text_read(const char *path, size_t bytes_max, struct buffer *text,
                                   struct pawl_diag *diag);
/* What people call a path: "standard input" for "-". */
const char *path_name(const char *path);
/* If diag has a place, put "NAME:LINE:COLUMN: " before its text instead; name "": only the place.
 */
void diag_locate(const char *name, struct pawl_diag *diag);

#endif
