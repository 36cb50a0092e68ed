#include "workflow/run/events/succession.h"

#include "workflow/rows/find.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/state/value.h"

static enum pawl_error succession_add(struct decide *decide, struct run *run, struct bytes *signals,
                                      size_t count)
{
    struct succession *succession = ARENA_NEW(decide->arena, struct succession);
    if (succession == NULL)
        return PAWL_E_NO_MEMORY;
    *succession = (struct succession){.next = decide->successions,
                                      .start = {.namespace_name = run->row.namespace_name,
                                                .workflow_id = run->row.workflow_id,
                                                .definition = run->row.definition,
                                                .version = run->row.version,
                                                .priority = run->row.priority},
                                      .signals = signals,
                                      .count = count};
    decide->successions = succession;
    return wf_value_get(decide, run, run->row.input, &succession->start.input);
}

static bool has_signal(const struct run *run, enum signal_mode mode)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    for (size_t i = 0; i < run->row.arrivals.count; i++)
        if (arrivals[i].mode == mode)
            return true;
    return false;
}

/* The signals that a run started with give it a successor only if it fails ahead of a queued start.
 * A queued successor, which has signals, does not count: two would succeed each other forever. */
static enum pawl_error need_find(struct decide *decide, const struct run *run,
                                 enum run_status status, bool *is_needed_out)
{
    struct run_row behind;
    *is_needed_out = has_signal(run, SIGNAL_STARTING) && !WF_MUTANT(SIGNAL_NOT_FORWARDED);
    if (*is_needed_out || status != RUN_FAULTED || id128_is_none(run->row.behind) ||
        !has_signal(run, SIGNAL_INITIAL))
        return PAWL_OK;
    TRY(find_run(&decide->changes, run->row.behind, &behind));
    *is_needed_out = behind.arrivals.count == 0;
    return PAWL_OK;
}

enum pawl_error wf_successor_plan(struct decide *decide, struct run *run, enum run_status status)
{
    bool is_needed;
    TRY(need_find(decide, run, status, &is_needed));
    if (!is_needed)
        return PAWL_OK;
    struct pending_event *arrivals = run->row.arrivals.elements;
    struct bytes *signals = arena_array(decide->arena, run->row.arrivals.count, sizeof *signals);
    size_t count = 0, kept = 0;
    if (signals == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < run->row.arrivals.count; i++) {
        if (arrivals[i].mode < SIGNAL_STARTING) {
            arrivals[kept++] = arrivals[i];
            continue;
        }
        TRY(wf_value_get(decide, run, arrivals[i].value, &signals[count]));
        const struct bytes event = signals[count++];
        const struct journal_event told = {.kind = EV_EVENT_FORWARDED,
                                           .type = value_map_string(event, BYTES_LITERAL("type")),
                                           .detail = value_map_string(event, BYTES_LITERAL("id"))};
        TRY(wf_journal(decide, run, &told));
    }
    run->row.arrivals.count = kept;
    return succession_add(decide, run, signals, count);
}
