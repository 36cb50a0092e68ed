#include "tests/sim/world/staging.h"

#include <assert.h>

#include "node/replica/io/page_jobs.h"
#include "tests/sim/sim.h"
#include "tests/sim/world/rot.h"

void staging_done(struct sim_node *node)
{
    rows_map_free(node->staging.rows);
    rows_map_free(node->staging.whole);
}

/* ---- the port ---- */

static enum pawl_error drop(void *self, struct pawl_diag *diag)
{
    struct sim_node *node = self;
    (void)diag;
    rows_map_free(node->staging.rows);
    node->staging.rows = NULL;
    return PAWL_OK;
}

static enum pawl_error open(void *self, bool is_new, struct rows_port *rows_out,
                            struct pawl_diag *diag)
{
    struct sim_node *node = self;
    if (is_new)
        TRY(drop(node, diag));
    if (node->staging.rows == NULL)
        node->staging.rows = rows_map_new(&sim_rows_options);
    assert(node->staging.rows != NULL);
    *rows_out = rows_map_port(node->staging.rows);
    if (node->staging.cut == STAGING_PAGE_LOST)
        rows_map_fail_next(node->staging.rows, ROWS_MAP_LOST);
    else if (node->staging.cut == STAGING_PAGE_UNHEARD)
        rows_map_fail_next(node->staging.rows, ROWS_MAP_UNHEARD);
    else if (node->is_disk_full)
        rows_map_fail_next(node->staging.rows, ROWS_MAP_DISK_FULL);
    return PAWL_OK;
}

static enum pawl_error done(void *self, struct pawl_diag *diag)
{
    struct sim_node *node = self;
    if (node->staging.cut == STAGING_NOT_RENAMED)
        return diag_fail(diag, PAWL_E_IO, "the simulated power went");
    rows_map_free(node->staging.whole);
    node->staging.whole = node->staging.rows;
    node->staging.rows = NULL;
    return PAWL_OK;
}

void staging_run(struct sim_node *node, struct job *job, bool is_cut)
{
    const struct staging_port port = {.self = node, .open = open, .done = done, .drop = drop};
    if (is_cut)
        node->staging.cut =
            (enum staging_cut)random_between(&node->random, STAGING_PAGE_LOST, STAGING_RENAMED);
    page_job_stage(&port, job);
    node->staging.cut = STAGING_SOUND;
    if (job->error == PAWL_OK && job->stage.rows.size > 0)
        totals_count(&node->sim->totals, TOTAL_PAGES);
}

/* ---- at a start ---- */

enum pawl_error staging_install(struct sim_node *node, struct wal_recovery *recovery,
                                struct pawl_diag *diag)
{
    struct sim_staging *staging = &node->staging;
    if (staging->whole == NULL)
        return PAWL_OK;
    const struct rows_port rows = rows_map_port(staging->whole);
    const enum pawl_error error =
        replica_follow_store(node->wal, recovery, &rows, &node->boot_arena, diag);
    if (error == PAWL_E_CONFLICT) {
        rows_map_free(staging->whole);
        staging->whole = NULL;
        return PAWL_OK;
    }
    TRY(error);
    if (random_chance(&node->random, 200000))
        return diag_fail(diag, PAWL_E_IO, "the simulated start was killed");
    rows_map_free(node->rows);
    node->rows = staging->whole;
    staging->whole = NULL;
    rot_store_replaced(node);
    chain_store_replaced(&node->sim->chain, node);
    totals_count(&node->sim->totals, TOTAL_NODES_FILLED);
    sim_trace(node->sim, "node %u: goes on with what it was filled with",
              (unsigned)node->index + 1);
    return PAWL_OK;
}
