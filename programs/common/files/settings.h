/* An open store, for the files of this folder. PAWL_FILES is a directory, or JSON with:
 *
 *   directory   the store, or the local space for uploads to a bucket
 *   s3          as in pawl.yaml
 *   identity    a symbolic link whose target is the identity that the cluster has recorded
 *   off         why there is no store
 *   maxFileBytes, maxNamespaceBytes, minFreeBytes
 */
#ifndef PAWL_FILES_SETTINGS_H
#define PAWL_FILES_SETTINGS_H

#include <pthread.h>

#include "programs/common/files/backend.h"
#include "programs/common/files/store.h"
#include "proto/base/arena.h"

struct file_store {
    struct arena arena;
    const char *off; /* NULL: there is a store */
    const struct backend *backend;
    struct file_location location;
    const char *identity_link; /* NULL: the store is not checked */
    uint64_t file_bytes_max, space_bytes_max, free_bytes_min;

    pthread_mutex_t mutex; /* over the usages */
    struct space_usage *usages;
};

#endif
