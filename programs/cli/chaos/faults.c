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
};

static bool name_add(struct fault_set *set, struct bytes name)
{
    const bool is_default = bytes_equal(name, BYTES_LITERAL("default"));
    bool is_known = false;

    for (int kind = 0; kind < FAULT_KINDS; kind++)
        if (is_default ? kind != CHAOS_LOST_REPORT
                       : bytes_equal(name, bytes_string(fault_names[kind])))
            set->has[kind] = is_known = true;
    return is_known;
}

enum pawl_error fault_set_read(const char *text, struct fault_set *set_out, struct pawl_diag *diag)
{
    *set_out = (struct fault_set){{false}};

    for (const char *at = text != NULL ? text : "default";; at++) {
        const size_t size = strcspn(at, ",");
        if (!name_add(set_out, bytes_of(at, size)))
            return diag_fail(diag, PAWL_E_INVALID,
                             "unknown fault \"%.*s\"; --faults takes default, kill, freeze, "
                             "partition, gateway, repeat, replay and lost-report",
                             (int)size, at);
        at += size;
        if (*at == '\0')
            return PAWL_OK;
    }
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
bool fault_schedule_advance(struct fault_schedule *schedule, struct process_fault *fault_out)
{
    if (++schedule->work_count < schedule->next_at || schedule->kind_count == 0)
        return false;

    assert(schedule->used_count < schedule->kind_count);
    enum fault_kind *unused = &schedule->kinds[schedule->used_count];
    const uint64_t chosen =
        random_next(&schedule->random) % (schedule->kind_count - schedule->used_count);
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
