#include "tests/sim/world/restoration.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "node/replica/membership/origin.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

void restoration_done(struct restoration *restoration)
{
    buffer_done(&restoration->file);
}

enum pawl_error restoration_load(struct bytes file, const struct rows_port *rows,
                                 struct arena *arena, struct backup_content *content_out,
                                 struct pawl_diag *diag)
{
    const int fd = memfd_create("backup", MFD_CLOEXEC);
    if (fd < 0 || write(fd, file.data, file.size) != (ssize_t)file.size ||
        lseek(fd, 0, SEEK_SET) != 0)
        abort();
    const enum pawl_error error = backup_load(fd, rows, arena, content_out, diag);
    close(fd);
    return error;
}

void restoration_keep(struct restoration *restoration, struct bytes file)
{
    buffer_reset(&restoration->file);
    buffer_append(&restoration->file, file.data, file.size);
}

/* ---- what is known ---- */

/* As if nothing had been heard of later entries. */
static void read_again(struct sim *sim, uint64_t last)
{
    const struct totals totals = sim->totals;
    promises_done(&sim->promises);
    promises_begin(&sim->promises);
    passes_set_back(&sim->passes);
    incidents_done(&sim->incidents);
    beginnings_done(&sim->beginnings);
    for (uint64_t index = 1; index <= last && !sim_has_failed(sim); index++) {
        const struct entry entry = chain_read(&sim->chain, index);
        promises_entry(&sim->promises, sim, index, &entry);
        passes_entry(sim, index, &entry);
        incidents_entry(sim, index, &entry);
        beginnings_entry(sim, index, &entry);
    }
    sim->totals = totals;
}

static void start_set_back(struct sim *sim, struct operation *operation, uint64_t last)
{
    if (operation->answered_index > last)
        operation->run = (struct id128){{0}};
    else if (!id128_is_none(operation->run) && !promises_know(&sim->promises, operation->run))
        sim_fail(sim, "P1",
                 "start %s was acknowledged as of %llu, and a backup as of %llu lacks it",
                 operation->workflow_id, (unsigned long long)operation->answered_index,
                 (unsigned long long)last);
}

/* What was acknowledged up to the entry from which the cluster goes on must be there, and what came
 * later never was, but for the fences that workers have seen. The log's story is that of then. */
static void forget_later(struct sim *sim, uint64_t last)
{
    struct ledger *ledger = &sim->ledger;
    size_t kept = 0;
    ledger->heard_index = last;
    for (size_t i = 0; i < ledger->operation_count; i++) {
        struct operation *operation = &ledger->operations[i];
        if (operation->floor_index > last)
            operation->floor_index = last;
        if (operation->kind == REQUEST_START || operation->kind == REQUEST_CONTROL)
            start_set_back(sim, operation, last);
        if (operation->answered_index > last)
            operation->error = PAWL_E_UNKNOWN_OUTCOME;
    }
    for (size_t i = 0; i < ledger->receipt_count; i++)
        ledger->receipts[i].is_void = ledger->receipts[i].fence.index > last;
    for (size_t i = 0; i < ledger->completion_count; i++)
        if (ledger->completions[i].index <= last)
            ledger->completions[kept++] = ledger->completions[i];
    ledger->completion_count = kept;
}

static void intent_renew(struct sim *sim, struct host *host, uint64_t number)
{
    struct intent *intent = &sim->workload.intents[number];
    if (intent->is_done && host->is_up)
        host_timer(host, random_below(&host->random, 3000000), number);
    intent->is_done = false;
}

/* Whoever was told that it is done, or cannot be, finds that this is not so, and asks once more; so
 * he does for what was to follow, however that was answered. */
static void ask_again(struct sim *sim, uint64_t last)
{
    const struct workload *workload = &sim->workload;
    for (size_t i = 0; i < sim->ledger.operation_count; i++) {
        const struct operation *operation = &sim->ledger.operations[i];
        struct host *host = &sim->hosts[operation->host];
        if (operation->host >= sim->plan.starter_count || operation->answered_index <= last)
            continue;
        intent_renew(sim, host, operation->detail);
    }
    for (size_t i = 0; i < workload->intent_count; i++) {
        const struct intent *intent = &workload->intents[i];
        if (intent->is_done && !workload_is_in_turn(workload, intent))
            intent_renew(sim, &sim->hosts[intent->starter], i);
    }
}

/* ---- the new cluster ---- */

/* As pawl backup restore does it, up to the directory (node/offline/new_cluster.c). */
static struct rows_map *make_rows(struct sim *sim, struct rows_mark *mark_out)
{
    struct arena arena = {0};
    struct backup_content content;
    struct pawl_diag diag = {.text = ""};
    struct rows_map *rows = rows_map_new(&sim_rows_options);
    const struct rows_port port = rows_map_port(rows);
    enum pawl_error error =
        restoration_load(buffer_bytes(&sim->restoration.file), &port, &arena, &content, &diag);
    assert(error == PAWL_OK); /* the keeper has tried it */
    const struct origin_cluster origin = {.cluster = content.head.cluster,
                                          .mark = {.index = content.mark.index,
                                                   .term = content.mark.term,
                                                   .clock_us = content.mark.clock_us},
                                          .now_us = SIM_WALL_ORIGIN_US + sim->events.now_us,
                                          .choices.is_paused = sim->plan.restores_paused};
    error = origin_write(&port, &origin, BYTES_LITERAL("restored\n"), &diag);
    assert(error == PAWL_OK);
    struct rows_snapshot *snapshot;
    error = port.snapshot_open(port.self, 0, &snapshot);
    assert(error == PAWL_OK);
    *mark_out = port.snapshot_mark(port.self, snapshot);
    port.snapshot_close(port.self, snapshot);
    arena_done(&arena);
    return rows;
}

void restoration_strike(struct sim *sim)
{
    struct rows_mark mark;
    for (uint32_t i = 0; i < SIM_HOSTS_MAX; i++)
        host_continue(&sim->hosts[i]); /* else it would hear from the old cluster much later */
    for (uint32_t i = 0; i < sim->plan.node_count; i++)
        sim_node_lose(&sim->nodes[i]);
    chain_found(&sim->chain, random_id(&sim->network.random));
    struct rows_map *rows = make_rows(sim, &mark);
    sim_trace(sim, "all nodes are lost; a new cluster goes on from entry %llu, in term %llu",
              (unsigned long long)mark.index, (unsigned long long)mark.term);
    sim->restoration.is_done = true;
    read_again(sim, mark.index);
    ask_again(sim, mark.index);
    forget_later(sim, mark.index);
    chain_set_back(&sim->chain, rows, &mark);
    sim->restoration.is_paused = sim->plan.restores_paused;
    sim->plan.founder_count = sim->plan.node_count = 1;
    sim->plan.voter_count = sim->plan.restored_count;
    sim->joined_node = 0;
    membership_done(&sim->membership);
    membership_begin(sim);
    sim_node_found(sim, rows);
    totals_count(&sim->totals, TOTAL_RESTORATIONS);
}
