/* The backups of one cluster in a directory or a bucket: their names, and which of them to keep.
 *
 * A name is pawl-CLUSTER-TIME-MAKER.backup, then INCOMPLETE_SUFFIX if stored files are missing, and
 * then ENCRYPTED_SUFFIX. MAKER is the position of a machine in pawl.yaml, or 0 for a command. */
#ifndef PAWL_CLI_BACKUP_SERIES_H
#define PAWL_CLI_BACKUP_SERIES_H

#include "proto/base/arena.h"

#define ENCRYPTED_SUFFIX ".age"
#define DRAFT_SUFFIX     ".part-" /* follows .backup, and a random number follows it */

struct series_rule {
    const char *cluster; /* its ID; the backups of other clusters are left alone */
    unsigned maker;      /* the one that asks */
    uint64_t now_s, every_s;
    uint64_t keep; /* the number of intervals whose backups stay */
};

/* Starts zeroed. */
struct series {
    uint64_t newest_s;     /* 0: there is no complete backup */
    uint64_t incomplete_s; /* the newest one of this maker, unless a complete one follows it */
    struct intervals {
        uint64_t last, count;
    } complete, all;     /* that have such a backup */
    bool is_in_progress; /* another maker is writing into the directory */
};

/* Returns the name of a complete backup that is made now, and not encrypted. */
char *series_name(struct arena *arena, const struct series_rule *rule);
/* Takes the names of a listing in descending order, and returns whether to keep each. Pure. */
bool series_add(struct series *series, const struct series_rule *rule, const char *name);
/* Lists a directory, and deletes its expired backups and abandoned drafts. */
struct series series_prune_directory(const struct series_rule *rule, const char *directory,
                                     bool may_warn);

#endif
