/* What a directory and a bucket have in common. An object's key is NAME or NAMESPACE/NAME:
 *
 *   .store-IDENTITY   marks the store as that of one cluster
 *   NAMESPACE/ID      a file
 *   NAMESPACE/.key    the key of the namespace's IDs
 *   NAMESPACE/.sweep  what the last sweep has found
 *   NAMESPACE/.usage  the size of the namespace's files
 *   NAMESPACE/.tmp-*  an object that is being written, in a directory
 *
 * A directory also has the notes on deleted files that proto/text/file_id.h describes.
 *
 * An operation returns PAWL_E_NOT_FOUND, PAWL_E_DISK_FULL or PAWL_E_NOT_READY. */
#ifndef PAWL_FILES_BACKEND_H
#define PAWL_FILES_BACKEND_H

#include <limits.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

#define TEMPORARY_PREFIX ".tmp-"

enum { OBJECT_KEY_BYTES = 256, LOCATION_BYTES = PATH_MAX - OBJECT_KEY_BYTES };

struct file_location {
    const char *directory; /* of a bucket: where objects wait for their upload */
    const char *url;       /* of the bucket; NULL for a directory */
    const char *prefix;    /* "" or ends with a slash */
    const char *region, *access_key_id, *secret_access_key;
};

struct object_entry {
    const char *key;
    uint64_t size, stored_s;
};
typedef void (*object_visitor)(void *user, const struct object_entry *entry);

struct object_source {
    char key[OBJECT_KEY_BYTES];
    uint64_t size;
    int fd;               /* in a directory; otherwise -1 */
    void *connection;     /* to a bucket */
    struct buffer window; /* the bytes of a bucket from `window_at` on */
    uint64_t window_at;
};

/* A local file that is about to become an object. */
struct object_draft {
    int fd;
    char path[PATH_MAX]; /* "": it has no name */
    uint64_t size;
    char sha256[65];
    bool is_mounted; /* it belongs to mounted_backend */
};

/* clang-format off */
struct backend {
    /* Without `source`, only checks that the object exists. */
    enum pawl_error (*open)(const struct file_location *, const char *key,
                            struct object_source *source, struct pawl_diag *);
    /* Reads at least one byte. The offset is below the object's size. */
    enum pawl_error (*read)(const struct file_location *, struct object_source *, uint64_t offset,
                            void *data, size_t capacity, size_t *size_out, struct pawl_diag *);
    void (*close)(struct object_source *);

    /* `space` is "" for an object outside the namespaces. */
    enum pawl_error (*draft)(const struct file_location *, const char *space,
                             struct object_draft *, struct pawl_diag *);
    /* Creates or replaces the object durably. */
    enum pawl_error (*publish)(const struct file_location *, struct object_draft *,
                               const char *key, struct pawl_diag *);

    /* Deletes the object unless it was stored after `until_s`, which is PAWL_E_CONFLICT. */
    enum pawl_error (*remove)(const struct file_location *, const char *key, uint64_t until_s,
                              struct pawl_diag *);
    /* Lists the objects of a namespace or, if `space` is "", all objects. */
    enum pawl_error (*list)(const struct file_location *, const char *space, object_visitor visit,
                            void *user, struct pawl_diag *);
};
/* clang-format on */

extern const struct backend directory_backend, bucket_backend;

/* These use the file of a draft directly, and block as long as its disk does. */
MUST_USE enum pawl_error directory_append(struct object_draft *draft, struct bytes data,
                                          struct pawl_diag *diag);
void directory_discard(struct object_draft *draft);

#endif
