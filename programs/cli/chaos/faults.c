#include "programs/cli/chaos/faults.h"

#include <assert.h>

#include "proto/base/bytes.h"
#include "proto/base/random.h"

enum {
    DURATION_MS_MIN = 700, /* longer than the longest election timeout */
    DURATION_MS_SPREAD = 500,
    GAP_GROWTH = 4,
    GAP_MAX = 1024,
};

const char *const fault_names[FAULT_KINDS] = {
    [CHAOS_KILL] = "kill",
    [CHAOS_FREEZE] = "freeze",
    [CHAOS_PARTITION] = "partition",
    [CHAOS_GATEWAY] = "gateway",
    [CHAOS_REPEAT] = "repeat",
    [CHAOS_REPLAY] = "replay",
    [CHAOS_LOST_REPORT] = "lost-report",
    [CHAOS_OVERLAP] = "overlap",
    [CHAOS_WORKER_KILL] = "worker-kill",
    [CHAOS_WORKER_FREEZE] = "worker-freeze",
    [CHAOS_CANCEL] = "cancel",
    [CHAOS_ROLLBACK] = "rollback",
};

static bool is_in_default(enum fault_kind kind, bool has_workers)
{
    if (kind == CHAOS_WORKER_KILL || kind == CHAOS_WORKER_FREEZE)
        return has_workers;

    /* These two change the outcome of a correct program. */
    return kind != CHAOS_LOST_REPORT && kind != CHAOS_CANCEL;
}

static bool name_add(struct fault_set *set, struct bytes name, bool has_workers)
{
    const bool is_default = bytes_equal(name, BYTES_LITERAL("default"));
    bool is_known = false;

    for (int kind = 0; kind < FAULT_KINDS; kind++)
        if (is_default ? is_in_default((enum fault_kind)kind, has_workers)
                       : bytes_equal(name, bytes_string(fault_names[kind])))
            set->has[kind] = is_known = true;
    return is_known;
}

enum pawl_error fault_set_read(const char *text, bool has_workers, struct fault_set *set_out,
                               struct pawl_diag *diag)
{
    *set_out = (struct fault_set){{false}};

    for (const char *at = text != NULL ? text : "default";; at++) {
        const size_t size = strcspn(at, ",");
        if (!name_add(set_out, bytes_of(at, size), has_workers))
            return diag_fail(diag, PAWL_E_INVALID,
                             "unknown fault \"%.*s\"; --faults takes default, kill, freeze, "
                             "partition, gateway, repeat, replay, overlap, rollback, worker-kill, "
                             "worker-freeze, lost-report and cancel",
                             (int)size, at);
        at += size;
        if (*at == '\0')
            break;
    }

    bool *has = set_out->has;
    if (!has_workers && (has[CHAOS_WORKER_KILL] || has[CHAOS_WORKER_FREEZE]))
        return diag_fail(diag, PAWL_E_INVALID,
                         "worker-kill and worker-freeze strike only the workers that pawl dev "
                         "runs; pass --worker COMMAND, or set dev.workers in the file");

    /* A worker is killed while one of these faults holds its report back. */
    if (has[CHAOS_WORKER_KILL])
        has[CHAOS_REPEAT] = has[CHAOS_REPLAY] = true;
    return PAWL_OK;
}

struct fault_schedule fault_schedule_of(uint32_t seed, struct fault_set set)
{
    struct fault_schedule schedule = {.random = seed, .next_at = 1, .gap = 1};

    for (int kind = 0; kind < PROCESS_FAULT_KINDS; kind++)
        if (set.has[kind])
            schedule.kinds[schedule.kind_count++] = (enum fault_kind)kind;
    return schedule;
}

/* A round has each kind once, in a random order. The first round fits into one short workflow.
 * Later ones are ever sparser, because each fault delays the tests by about a second. */
bool fault_schedule_advance(struct fault_schedule *schedule, bool may_partition,
                            struct process_fault *fault_out)
{
    if (++schedule->work_count < schedule->next_at || schedule->kind_count == 0)
        return false;

    assert(schedule->used_count < schedule->kind_count);
    enum fault_kind *unused = &schedule->kinds[schedule->used_count];
    uint64_t random = schedule->random;
    const uint64_t chosen = random_next(&random) % (schedule->kind_count - schedule->used_count);
    if (unused[chosen] == CHAOS_PARTITION && !may_partition)
        return false; /* the next unit makes the same choice */

    schedule->random = random;
    const uint32_t extra_ms = (uint32_t)(random_next(&schedule->random) % DURATION_MS_SPREAD);
    *fault_out = (struct process_fault){.kind = unused[chosen],
                                        .at = schedule->work_count,
                                        .duration_ms = DURATION_MS_MIN + extra_ms};
    unused[chosen] = unused[0];
    unused[0] = fault_out->kind;

    if (++schedule->used_count == schedule->kind_count) {
        schedule->used_count = 0;
        schedule->gap *= schedule->gap < GAP_MAX ? GAP_GROWTH : 1;
    }
    schedule->next_at += schedule->gap + random_next(&schedule->random) % (schedule->gap + 1);
    return true;
}
