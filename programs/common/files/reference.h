/* The value that stands for a file in a run's data. Pure.
 *
 *   {"$file": "NAMESPACE/ID", "name": "a.pdf", "type": "application/pdf", "size": 3, "sha256": HEX}
 */
#ifndef PAWL_FILES_REFERENCE_H
#define PAWL_FILES_REFERENCE_H

#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/text/file_id.h"

enum { FILE_NAME_BYTES_MAX = 255, FILE_TYPE_BYTES_MAX = 255 };

/* The name has no slash, backslash or control character, and is neither empty, "." nor "..". The
 * type is printable ASCII. Both are therefore safe in a path and, once quoted, in a header. */
struct file_reference {
    char space[NAME_BYTES_MAX + 1], id[FILE_ID_DIGITS + 1];
    char name[FILE_NAME_BYTES_MAX + 1], type[FILE_TYPE_BYTES_MAX + 1];
    uint64_t size;
    char sha256[FILE_ID_DIGITS + 1]; /* "": only the ID is known, and `size` means nothing */
};

/* Returns whether the value is a map with the member $file. */
bool file_reference_is(struct bytes value);
/* Returns PAWL_E_INVALID unless the value is a reference. Only $file is required. */
MUST_USE enum pawl_error file_reference_read(struct bytes value, struct file_reference *out,
                                             struct pawl_diag *diag);
/* Makes a reference from NAMESPACE/ID, or returns PAWL_E_INVALID. */
MUST_USE enum pawl_error file_reference_parse(struct bytes text, struct file_reference *out,
                                              struct pawl_diag *diag);
/* Sets the name and the type from any bytes. Either may be empty. A sender's name can be a path, of
 * which only the last segment is kept. */
void file_reference_label(struct file_reference *reference, struct bytes name, struct bytes type);
/* The same for a name from a workflow, such as "Invoice 2026/17.pdf". A slash becomes "_". */
void file_reference_rename(struct file_reference *reference, struct bytes name, struct bytes type);
void file_reference_pack(const struct file_reference *reference, struct buffer *out);

#endif
