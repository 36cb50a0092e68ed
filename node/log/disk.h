/* The seam between the log and the world's disk: pawld, the simulator and the tests implement it.
 */
#ifndef PAWL_NODE_LOG_DISK_H
#define PAWL_NODE_LOG_DISK_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* A directory of files, under the real log code. Blocks; one thread at a time. Names have no
 * slashes. Every call returns 0 or an errno value; a failed call may have had any part of its
 * effect. */
struct disk_file; /* the implementation's */
struct disk_port {
    void *self;
    /* Writes that begin and end at multiples of this, from memory aligned to it, cost least; a
     * power of two. 0: no matter. */
    size_t block_bytes;
    /* create: the file must not exist; it begins empty. */
    int (*open)(void *self, const char *name, bool create, struct disk_file **file_out);
    int (*close)(void *self, struct disk_file *file);
    int (*read)(void *self, struct disk_file *file, uint64_t offset, void *out, size_t size,
                size_t *size_out); /* fewer bytes only at the end of the file */
    int (*write)(void *self, struct disk_file *file, uint64_t offset, const void *data,
                 size_t size);
    int (*sync)(void *self, struct disk_file *file); /* fdatasync */
    int (*size)(void *self, struct disk_file *file, uint64_t *bytes_out);
    int (*rename)(void *self, const char *from, const char *to);
    int (*remove)(void *self, const char *name);
    int (*sync_directory)(void *self);
    /* Names in no order; each is called with a name that lives for the call. */
    int (*list)(void *self, void (*each)(void *user, const char *name), void *user);
    int (*free_bytes)(void *self, uint64_t *bytes_out);
};

#endif
