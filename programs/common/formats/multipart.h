/* The fields of a multipart/form-data body (RFC 7578). Pure.
 *
 * The boundary and the charsets come from the body and not from the Content-Type, which no
 * signature covers. */
#ifndef PAWL_FORMATS_MULTIPART_H
#define PAWL_FORMATS_MULTIPART_H

#include "proto/value/value.h"

struct multipart_file {
    struct bytes content, name, type; /* any bytes */
};

struct multipart_store {
    /* Appends the value that stands for the file. */
    enum pawl_error (*put)(void *user, const struct multipart_file *file, struct buffer *value_out,
                           struct pawl_diag *diag);
    void *user;
};

/* Returns true if a line of the body is a boundary, which no line of JSON is. */
bool multipart_has_boundary(struct bytes body);
/* Appends a map of strings and files, with a list for each repeated name. Returns PAWL_E_INVALID
 * for a malformed or incomplete body, PAWL_E_LIMIT for too many parts, or an error of the store. */
MUST_USE enum pawl_error multipart_read(struct bytes body, const struct multipart_store *store,
                                        struct buffer *value_out, struct pawl_diag *diag);

#endif
