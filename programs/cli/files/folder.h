/* Lists, copies and checks a folder that has the layout of a file store. A key is NAME or
 * NAMESPACE/NAME. A file's ID contains a hash of its content, so a check needs only the key.
 * NAMESPACE/.key has no ID, so a backup keeps its SHA-256 in NAMESPACE/.key.sum. */
#ifndef PAWL_CLI_FILES_FOLDER_H
#define PAWL_CLI_FILES_FOLDER_H

#include <limits.h>

#include "proto/base/arena.h"
#include "proto/base/error.h"

#define FOLDER_MARK_PREFIX ".store-"

enum { FOLDER_LIST_BYTES_MAX = 1 << 30 };

/* Which store has generated a file's ID. */
enum file_origin { ORIGIN_UNKNOWN, ORIGIN_THIS_STORE, ORIGIN_OTHER_STORE };

struct walk {
    struct arena arena;
    const char *from, *to;
    enum pawl_error (*visit)(struct walk *walk, const char *key);
    int snapshot_fd;     /* is touched as a sign of progress; -1: none */
    bool trusts_copies;  /* a file that `to` has in its full size is not read again */
    bool is_for_staging; /* `to` gets neither the marks nor the keys of `from` */
    bool may_miss_files; /* a check has warned of references to another store */
    uint64_t count, oldest_s;
    uint64_t size;            /* of the file that is being visited */
    struct buffer erased;     /* the keys that were deleted on purpose, each with its NUL */
    struct buffer list;       /* a line "SIZE KEY" for each file */
    struct pawl_diag skipped; /* why a file was not copied; empty if all were */
    struct pawl_diag *diag;
};

void walk_done(struct walk *walk);
char *folder_join(const char *folder, const char *key, char out[PATH_MAX]);
/* Returns whether the file exists, and has the content that its ID or checksum stands for. */
bool folder_has_intact(const char *folder, const char *key, uint64_t size);
/* Returns whether the file was deleted on purpose. */
bool folder_has_erased(const char *folder, const char *key);
/* Returns false if a deletion of the file may have left no note. */
bool folder_records_erasures(const char *folder, const char *key);
/* Needs the key of the namespace in the folder, and the `sha256` of a reference. */
enum file_origin folder_origin_of(const char *folder, const char *key, struct bytes sha256);
bool folder_is_mark(const char *key);
/* Returns whether a backup has such a file. Accepts any text, and no path that leaves the store. */
bool folder_is_backed_up(const char *key);

/* Calls `visit` for each file of `from`. */
MUST_USE enum pawl_error folder_walk(struct walk *walk);
/* Copies the files that `to` lacks, renews the time of the others, and adds all to `list`. A
 * corrupt or unreadable file is skipped. Call folder_flush afterwards. */
MUST_USE enum pawl_error folder_copy(struct walk *walk);
/* Opens a file of `from`, and adds it to `list`. Returns -1 if it was deleted meanwhile, and also
 * sets `skipped` if it is corrupt or unreadable. */
int folder_open(struct walk *walk, const char *key, uint64_t *size_out);
/* Writes the content of a file to a descriptor, unless that is -1. */
typedef enum pawl_error folder_source(void *user, int target, bool *is_intact_out);
/* Like folder_copy for one file that is in no folder. Calls `source` once, even if the file is not
 * needed. Publishes nothing unless the source is intact. */
MUST_USE enum pawl_error folder_receive(struct walk *walk, const char *key, uint64_t size,
                                        folder_source *source, void *user, bool *is_intact_out);
/* Renews the copy of a file that `from` no longer has, and adds it to `list`. Returns false if
 * there is none. */
bool folder_keep_copy(struct walk *walk, const char *key);
/* Creates a small file in `to`, unless it exists. */
MUST_USE enum pawl_error folder_create(struct walk *walk, const char *key, struct bytes content);
/* Writes `list` to a path in `to`. */
MUST_USE enum pawl_error folder_write_list(struct walk *walk, const char *path);
MUST_USE enum pawl_error folder_flush(struct walk *walk);

#endif
