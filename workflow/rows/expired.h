/* What a reader has found in the store (query/scan/expired.c) for a decision on it: runs whose time
 * may be over, with all their rows (run/control/forget.c), and runs that rules set later apply to
 * (run/commands/retain.c).
 */
#ifndef PAWL_WORKFLOW_ROWS_EXPIRED_H
#define PAWL_WORKFLOW_ROWS_EXPIRED_H

#include "workflow/rows/state.h"

/* Of one message; a run that has more goes in several. */
enum { EXPIRED_ROWS_MAX = 2000, EXPIRED_RUNS_MAX = 500 };

struct expired_row {
    uint8_t table;
    struct bytes key;
};

struct expired_run {
    struct id128 run;
    uint64_t due_us;     /* of its row of TABLE_EXPIRY */
    uint64_t last_index; /* its newest journal record, when its rows were read */
    uint32_t last_ordinal;
    struct list rows;    /* struct expired_row: all but its header and what names it ... */
    uint64_t left_index; /* ... or some of them: then its newest record that is not among them */
    uint32_t left_ordinal;
    bool is_whole;
};

struct expired {
    struct list runs;      /* struct expired_run, the earliest due first */
    uint32_t broken_count; /* runs that were passed over: their rows do not fit together */
};

/* Runs of a namespace that had ended before its rules were set, so that these have to find them. */
struct ended_run {
    struct id128 run;
    struct bytes definition;
    uint64_t ended_us;
};

struct ended {
    struct bytes namespace_name; /* empty: all rules are in force */
    uint64_t set_us;             /* of the rules that were read */
    struct list runs;            /* struct ended_run */
    struct id128 seen;           /* all before this one are among them, or were earlier */
    bool is_last;                /* there are no more */
};

extern const struct schema schema_expired, schema_ended;

#endif
