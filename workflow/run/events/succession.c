#include "workflow/run/events/succession.h"

#include "workflow/definition/read/version.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/state/value.h"

size_t wf_forwarded_bytes(const struct run *run)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    size_t bytes = 0;
    for (size_t i = 0; i < run->row.arrivals.count; i++)
        for (size_t k = 0; k < run->slot_count; k++)
            bytes += run->slots[k].number == arrivals[i].value ? run->slots[k].value.size : 0;
    return bytes;
}

/* Takes the arrivals of at least `mode_min` from the run. */
static enum pawl_error signals_forward(struct decide *decide, struct run *run,
                                       enum signal_mode mode_min, struct succession *succession)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    const size_t count = run->row.arrivals.count;
    size_t kept = 0;
    succession->signals = arena_array(decide->arena, count + 1, sizeof *succession->signals);
    succession->arrivals = arena_array(decide->arena, count + 1, sizeof *arrivals);

    for (size_t i = 0; i < count; i++) {
        if (arrivals[i].mode < mode_min) {
            arrivals[kept++] = arrivals[i];
            continue;
        }
        struct bytes event;
        TRY(wf_value_get(decide, run, arrivals[i].value, &event));
        succession->arrivals[succession->count] = arrivals[i];
        succession->signals[succession->count++] = event;

        const struct journal_event told = {.kind = EV_EVENT_FORWARDED,
                                           .type = value_map_string(event, BYTES_LITERAL("type")),
                                           .detail = value_map_string(event, BYTES_LITERAL("id"))};
        TRY(wf_journal(decide, run, &told));
    }
    run->row.arrivals.count = kept;

    const struct queue_selection selection = {.plain = mode_min == SIGNAL_PLAIN, .starting = true};
    TRY(wf_backlog_split(decide, &run->row, selection, &succession->backlog));
    if (succession->backlog != NULL)
        succession->backlog->is_initial |= mode_min != SIGNAL_PLAIN;
    return PAWL_OK;
}

static enum pawl_error succession_add(struct decide *decide, struct run *run,
                                      enum signal_mode mode_min, uint32_t input)
{
    struct succession *succession = ARENA_NEW(decide->arena, struct succession);
    *succession = (struct succession){.next = decide->successions,
                                      .start = {.namespace_name = run->row.namespace_name,
                                                .workflow_id = run->row.workflow_id,
                                                .definition = run->row.definition,
                                                .version = run->row.version,
                                                .baggage = run->row.baggage,
                                                .priority = run->row.priority}};
    decide->successions = succession;
    if (run->row.slot.count > 0)
        succession->slot = *(const struct run_slot *)run->row.slot.elements;

    /* Whoever waits for a reply follows the signal. */
    if (run->row.code.count > 0)
        run_code(&run->row)->next = succession->run = wf_id_make(decide);
    TRY(signals_forward(decide, run, mode_min, succession));
    return wf_value_get(decide, run, input, &succession->start.input);
}

static bool has_signal(const struct run *run, enum signal_mode mode)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    for (size_t i = 0; i < run->row.arrivals.count; i++)
        if (arrivals[i].mode == mode)
            return true;
    return wf_backlog_has_mode(&run->row, mode);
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
    *is_needed_out = run_signal_count(&behind) == 0;
    return PAWL_OK;
}

enum pawl_error wf_successor_plan(struct decide *decide, struct run *run, enum run_status status)
{
    bool is_needed;
    TRY(need_find(decide, run, status, &is_needed));
    return is_needed ? succession_add(decide, run, SIGNAL_STARTING, run->row.input) : PAWL_OK;
}

/* Leaves the version as it is unless the definition has a release. */
static enum pawl_error latest_choose(struct decide *decide, struct msg_start *start)
{
    struct bytes latest;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_LATEST,
                    key_name(decide->arena, start->namespace_name, start->definition), &latest);
    if (error == PAWL_OK && version_is_release(latest))
        start->version = latest;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_continuation_plan(struct decide *decide, struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    struct run_row *continued = ARENA_NEW(decide->arena, struct run_row);
    TRY(succession_add(decide, run, SIGNAL_PLAIN, code->ending_value));

    struct succession *succession = decide->successions;
    *continued = run->row;
    succession->continued = continued;
    succession->continued_id = run->id;
    succession->first = id128_is_none(code->first) ? run->id : code->first;
    if (code->state != 0)
        TRY(wf_value_get(decide, run, code->state, &succession->state));
    return latest_choose(decide, &succession->start);
}
