/* A value that a document keeps outside itself: { file: PATH } or { env: NAME }. */
#ifndef PAWL_RESOURCES_SECRET_SOURCE_H
#define PAWL_RESOURCES_SECRET_SOURCE_H

#include "programs/common/resources/document.h"

struct secret_source {
    const char *path, *variable; /* one of them is NULL */
};

/* Returns the path or the variable, for an error message. */
static inline struct bytes secret_source_name(const struct secret_source *source)
{
    return bytes_string(source->path != NULL ? source->path : source->variable);
}

/* Reads the source that `node` names, and its current value. `what` names the node in errors, which
 * never show a value. */
MUST_USE enum pawl_error secret_source_parse(const struct document *document, struct bytes node,
                                             const char *what, struct secret_source *source_out,
                                             const char **value_out);
/* The same for a node whose keys the caller has checked. */
MUST_USE enum pawl_error secret_source_take(const struct document *document, struct bytes node,
                                            const char *what, struct secret_source *source_out,
                                            const char **value_out);
/* Reads the current value, without a byte order mark or a file's final line breaks and blank
 * lines. Returns PAWL_E_INVALID if it is missing or empty. */
MUST_USE enum pawl_error secret_source_read(const struct secret_source *source, struct arena *arena,
                                            const char **value_out, struct pawl_diag *diag);
/* Reads the value of `user`: a string, or a source. */
MUST_USE enum pawl_error secret_user_parse(const struct document *document, struct bytes node,
                                           const char **user_out);
/* Reads the members `user` and `password` of a map, which must have both or neither. Leaves
 * *user_out unchanged without them. `what` names the map in errors. */
MUST_USE enum pawl_error secret_login_parse(const struct document *document, struct bytes map,
                                            const char *what, const char **user_out,
                                            struct secret_source *password_out);

#endif
