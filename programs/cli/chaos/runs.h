/* Reads the runs of a test cluster, in all namespaces. */
#ifndef PAWL_CLI_CHAOS_RUNS_H
#define PAWL_CLI_CHAOS_RUNS_H

#include <stdio.h>

#include "client/pawl.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"

#define OPEN_RUNS "status in (running, waiting, paused)"

struct run_search {
    const char *query; /* NULL: all runs, without their details */
    uint32_t limit;    /* 0: none */
    bool needs_why;

    /* `run` is an element of a list. `why` is the run's explanation, if that was requested. */
    void (*visit)(void *self, struct bytes run, struct bytes why);
    void *self;
};

/* Visits the newest run first. Do not hold the injector's mutex, for which the leader may wait. */
MUST_USE enum pawl_error runs_visit(struct pawl *pawl, const struct run_search *search,
                                    struct pawl_diag *diag);
struct id128 run_id_of(struct bytes run);

/* Packs an array that says what the newest few open runs are waiting for. */
MUST_USE enum pawl_error open_runs_pack(struct pawl *pawl, struct buffer *out,
                                        struct pawl_diag *diag);
void open_runs_print(FILE *file, struct bytes array);

#endif
