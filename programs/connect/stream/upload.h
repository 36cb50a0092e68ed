/* A file that a step's arguments name: a reference to a stored one, or a map with its content.
 *
 *   { name, type, text }   { name, type, $base64 }   { name, type, rows, columns, delimiter }
 *
 * `text` and `$base64` also take a reference.
 *
 * Only arguments that are meant for files are read this way. Elsewhere a reference is data. */
#ifndef PAWL_CONNECT_STREAM_UPLOAD_H
#define PAWL_CONNECT_STREAM_UPLOAD_H

#include "programs/common/files/store.h"
#include "programs/connect/call/call.h"

struct upload {
    struct file_reference file; /* unless it is stored, only the name, the type and the size */
    bool is_stored;
    struct bytes content;     /* unless it is stored */
    bool has_unasked_changes; /* rows without `exact`, of which a cell has got an apostrophe */
};

struct uploads {
    const struct upload **at;
    size_t count, capacity;
    uint64_t size; /* of all together */
};

/* Reads one into the call's arena, and fails the call unless a stored file can be opened. `what`
 * names the argument in errors. */
MUST_USE enum pawl_error upload_read(struct call *call, struct bytes value, const char *what,
                                     const struct upload **upload_out);
/* The same for one, or a list of them. An empty view is none, but null is an error, because it
 * comes from missing data. */
MUST_USE enum pawl_error uploads_read(struct call *call, struct bytes value, const char *what,
                                      struct uploads *uploads_out);
/* Fails the call if a service would get changed values. Lint cannot see computed arguments. */
MUST_USE enum pawl_error upload_check_for_service(struct call *call, const struct upload *upload);
/* Appends its bytes. The caller has checked the size. */
MUST_USE enum pawl_error upload_append(struct call *call, const struct upload *upload,
                                       struct buffer *out);
/* The same, in the call's arena. */
MUST_USE enum pawl_error upload_load(struct call *call, const struct upload *upload,
                                     struct bytes *content_out);

/* Returns the namespace of the step's files. */
const char *upload_space(const struct call *call);
/* Fails the call with an error of the file store. Passes on PAWL_OK and PAWL_E_CANCELLED. */
MUST_USE enum pawl_error store_check(struct call *call, enum pawl_error error,
                                     const struct pawl_diag *diag);

#endif
