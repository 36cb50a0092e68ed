/* The cluster to which an outbox delivers, and those from whose backups it descends. Pure. */
#ifndef PAWL_SQL_LINEAGE_H
#define PAWL_SQL_LINEAGE_H

#include "proto/base/bytes.h"

enum { LINEAGE_FORMERS_MAX = 16 }; /* as many as a cluster records */

struct lineage {
    char cluster[37]; /* "": unknown */
    bool is_paused;
    size_t former_count;
    struct former_cluster {
        char id[37];
        int64_t last_index;         /* the later entries of its log are lost */
    } formers[LINEAGE_FORMERS_MAX]; /* the newest first */
};

/* Reads a node's status. Returns false if it names no cluster. The IDs are safe in SQL. */
bool lineage_read(struct bytes status, struct lineage *lineage_out);
/* Returns the oldest cluster. All restores of its backups have it in common. */
const char *lineage_origin(const struct lineage *lineage);

#endif
