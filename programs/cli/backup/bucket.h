/* Objects in S3, Google Cloud Storage and Azure Blob Storage. rclone does all the work, and finds
 * the credentials. Storing a backup needs only the permissions to list and to put. */
#ifndef PAWL_CLI_BACKUP_BUCKET_H
#define PAWL_CLI_BACKUP_BUCKET_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

struct object {
    const char *name;
    uint64_t bytes;
};

struct listing {
    struct object *at; /* in ascending order of their names */
    size_t count;
};

/* True for anything of the form SCHEME://…, so that a mistyped scheme is not taken as a path. */
bool bucket_is_url(const char *text);
/* The functions below require a URL that passes this check. */
MUST_USE enum pawl_error bucket_url_check(const char *url, struct pawl_diag *diag);
/* Translates the clouds' usual variables for rclone. Call it once, before any thread starts. */
void bucket_environment_set(void);

/* Lists the objects directly below a URL that ends with a slash. Without the slash, the URL of an
 * object lists that object. A failure never looks like an empty listing. */
MUST_USE enum pawl_error bucket_list(struct arena *arena, const char *url, struct listing *out,
                                     struct pawl_diag *diag);
/* The object appears only when it is complete. */
MUST_USE enum pawl_error bucket_upload(struct arena *arena, int fd, const char *url,
                                       struct pawl_diag *diag);
/* `bytes` is the size in the listing. `fd` is an empty file. */
MUST_USE enum pawl_error bucket_download(struct arena *arena, const char *url, uint64_t bytes,
                                         int fd, struct pawl_diag *diag);
/* Deletes at least one object below a URL that ends with a slash. */
MUST_USE enum pawl_error bucket_delete(struct arena *arena, const char *url,
                                       const struct listing *objects, struct pawl_diag *diag);

#endif
