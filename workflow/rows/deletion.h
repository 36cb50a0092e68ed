/* What a scan of the store finds for a requested deletion, and passes to the decision. The schemas
 * are in expired.c, with those of the scan for expired runs. */
#ifndef PAWL_WORKFLOW_ROWS_DELETION_H
#define PAWL_WORKFLOW_ROWS_DELETION_H

#include "workflow/rows/state.h"

/* The deletion of a definition version, with the state of the scan for its uses. The names have
 * the field numbers of struct msg_definition. */
struct undeploy {
    struct bytes namespace_name, name, version;
    uint8_t stage;           /* enum undeploy_stage */
    struct bytes next;       /* the key at which the stage continues */
    struct bytes successor;  /* the latest of the other versions; empty: there is none */
    struct bytes use;        /* describes what names the version; empty: nothing does */
    struct bytes latest_use; /* the same for a definition that runs `latest` */
    uint64_t index;          /* the scan has seen all entries up to this one */
    uint8_t operation;       /* enum undeploy_operation */
    bool has_withdrawn;      /* another version is withdrawn, and so cannot be the successor */
};

enum undeploy_operation { UNDEPLOY_DELETE, UNDEPLOY_WITHDRAW, UNDEPLOY_RESTORE };
enum undeploy_stage { UNDEPLOY_DEFINITIONS, UNDEPLOY_TIMERS, UNDEPLOY_RUNS, UNDEPLOY_SCANNED };

enum {
    DESCENDANTS_MAX = 100000,   /* that one deletion includes */
    CHILDREN_CHUNK_RUNS = 64,   /* that one decision deletes */
    CHILDREN_LISTED_MAX = 1000, /* in the answer to a deletion */
};

struct child_run {
    struct id128 run;
    struct bytes namespace_name, workflow_id;
    struct bytes status; /* empty: it is in another namespace than its parent */
};

/* The stored children of a run that is to be deleted. */
struct descendants {
    struct id128 run;
    uint64_t last_index; /* of the run's newest history record at the time of the scan */
    uint32_t last_ordinal;
    struct bytes deleted; /* run IDs of 16 bytes, each parent before its children */
    uint64_t deleted_count, remaining_count;
    struct list remaining;    /* struct child_run: the first ones */
    uint64_t unsettled_count; /* of the deleted ones; in a batch, with the selected runs */
    /* A child that is no longer stored may be in the archive of the run's namespace, or another. */
    bool may_be_in_own_archive, may_be_in_other_archive;
};

extern const struct schema schema_undeploy, schema_child_run, schema_descendants;

/* Returns true if the operation is a deletion that needs struct descendants. */
bool control_needs_descendants(const struct msg_control *control);
/* Packs deletedChildCount, remainingChildCount and remainingChildren. */
void descendants_pack(struct buffer *out, const struct descendants *descendants);

static inline bool descendants_exist(const struct descendants *descendants)
{
    return descendants->deleted_count + descendants->remaining_count > 0;
}

#endif
