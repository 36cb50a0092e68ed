/* listen: waits for events.
 *
 * 1. The output is an array of the events in the order in which they were published, each as `read`
 * says. It grows in the frame (`items`).
 * 2. What a filter wants is asked when an event comes (take), and what follows from it when the
 * task goes on: so whatever fails then is a fault of the task.
 * 3. With `foreach`, its tasks run for one event after the other, and what they give stands in its
 * place in the output. Later events wait meanwhile.
 * 4. Events of `until` end the task and are not in the output.
 * 5. With `gather`, it ends as gather.h decides.
 * 6. An event that an earlier run has used (run/addressing/used_events.h) changes nothing at first.
 * The task resumes in PHASE_USED, where it stops, and an operator accepts or declines the event.
 */
#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/event_strategy.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/addressing/used_events.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/listen.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/state/listening.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/watch.h"
#include "workflow/tasks/foreach.h"
#include "workflow/tasks/gather.h"
#include "workflow/tasks/specs.h"

/* ---- reading ---- */

/* A condition, or events. */
static enum pawl_error until_read(struct compile *compile, struct bytes node, struct task *task,
                                  struct listen_spec *spec)
{
    static const struct key_rule rules[] = {
        {"one", NULL}, {"any", NULL}, {"all", NULL}, {NULL, NULL}};
    struct bytes text;
    if (spec->to != TO_ANY)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "until"),
                                    named_string("requiredKey", "any")),
                            "'until' is allowed only with 'any'");
    if (value_kind_of(node) == VALUE_MAP) {
        CHECK(compile, node_want_keys(compile, node, "the 'until' of a 'listen'", rules));
        return compile_events(compile, node, &task->filters, &task->filter_count, &spec->until);
    }
    TRY(node_want_string(compile, node, "'until'", &text));
    spec->has_condition = true;
    spec->each.is_endless = condition_is(text, "false");
    return compile_expression(compile, node, PLACE_TASK, "'until'", &spec->condition);
}

static enum pawl_error listen_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {{"to", NULL}, {"read", NULL}, {NULL, NULL}};
    static const struct key_rule to_rules[] = {
        {"one", NULL}, {"any", NULL}, {"all", NULL}, {"until", NULL}, {NULL, NULL}};
    struct bytes to, part;
    struct listen_spec *spec = ARENA_NEW(compile->arena, struct listen_spec);
    if (compile_concurrent_loop(compile, task) != NULL)
        CHECK(compile,
              compile_fail(
                  compile, node_key(task->source, "listen"), PAWL_E_INVALID,
                  FINDING(compile, NOT_IN_CONCURRENT_LOOP, named_string("construct", "listen")),
                  "'listen' cannot be used in a 'for' with 'concurrency', because "
                  "the items would compete for the events of one run; listen in "
                  "a child workflow"));
    CHECK(compile, node_want_keys(compile, node, "'listen'", rules));
    TRY(node_want(compile, node, "'listen'", "to", &to));
    CHECK(compile, node_want_keys(compile, to, "listen.to", to_rules));
    TRY(compile_events(compile, to, &task->filters, &task->filter_count, &spec->to));
    spec->count = task->filter_count;
    if (node_get(to, "until", &part))
        CHECK(compile, until_read(compile, part, task, spec));
    if (node_get(node, "read", &part))
        CHECK(compile, compile_event_reading(compile, part, "listen.read", &spec->read));
    if (node_get(task->source, "foreach", &part))
        CHECK(compile, foreach_read(compile, part, task, "/foreach/do", &spec->each));
    task->first = spec->each.first;
    task->may_discard = foreach_may_discard(&spec->each, spec->condition);
    task->reads_input_per_event = foreach_reads_input(&spec->each, spec->condition);
    task->keeps_input = true;
    task->spec = spec;
    compile->definition->has_listen = true;
    return PAWL_OK;
}

static enum pawl_error gathering_read(struct compile *compile, struct bytes node, struct task *task)
{
    const struct listen_spec *plain = task->spec;
    struct bytes part;
    if (plain->has_condition || plain->count < task->filter_count)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "gather"),
                                    named_string("otherKey", "until")),
                            "'gather' and 'until' both decide when the task ends; use one of them");
    if (node_get(task->source, "foreach", &part))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "gather"),
                                    named_string("otherKey", "foreach")),
                            "'gather' collects events for the next task, so it cannot have "
                            "'foreach'; loop over its output with 'for'");
    if (plain->to == TO_ALL)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "gather"),
                                    named_string("otherKey", "all")),
                            "'all' ends after one event per filter, so it cannot have 'gather'; "
                            "use 'any'");
    struct listen_spec *spec = ARENA_NEW(compile->arena, struct listen_spec);
    *spec = *plain;
    task->spec = spec;
    task->gathers = true;
    task->may_discard = false;
    return gather_read(compile, node, &spec->gather);
}

static enum pawl_error signals_only_read(struct compile *compile, struct bytes node,
                                         struct task *task)
{
    TRY(node_want_bool(compile, node, "'signalsOnly'", &task->takes_only_signals));
    for (uint32_t i = 0; task->takes_only_signals && i < task->filter_count; i++)
        if (task->filters[i].type.size == 0)
            return compile_fail(compile, node, PAWL_E_INVALID,
                                FINDING(compile, MISSING_KEY, named_string("key", "type")),
                                "with 'signalsOnly', each filter needs a 'type' that is neither a "
                                "pattern nor an expression");
    return PAWL_OK;
}

static enum pawl_error listen_read_metadata(struct compile *compile, struct bytes node,
                                            struct task *task)
{
    static const struct key_rule rules[] = {
        {"since", NULL}, {"gather", NULL}, {"signalsOnly", NULL}, {NULL, NULL}};
    struct bytes part, since;
    CHECK(compile, node_want_keys(compile, node, "metadata.pawl of a 'listen'", rules));
    if (node_get(node, "gather", &part))
        CHECK(compile, gathering_read(compile, part, task));
    if (node_get(node, "signalsOnly", &part))
        CHECK(compile, signals_only_read(compile, part, task));
    if (!node_get(node, "since", &part))
        return PAWL_OK;
    TRY(node_want_string(compile, part, "'since'", &since));
    if (bytes_equal(since, BYTES_LITERAL("run")))
        task->since = SINCE_RUN;
    else if (bytes_equal(since, BYTES_LITERAL("task")))
        task->since = SINCE_TASK;
    else if (bytes_equal(since, BYTES_LITERAL("any")))
        task->since = SINCE_ANY;
    else
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "since"),
                                    named_text("value", since)),
                            "'since' must be 'any', 'run' or 'task', not '%.*s'", TEXT_OF(since));
    compile->definition->listens_since_run |= task->since == SINCE_RUN;
    if (task->since == SINCE_ANY && compile->definition->level < LEVEL_MEANT_MESSAGES)
        compile->definition->level = LEVEL_MEANT_MESSAGES;
    return PAWL_OK;
}

/* ---- an event ---- */

static bool are_all_met(const struct listening *listening, uint32_t first, uint32_t end)
{
    const struct listening_filter *filters = listening->filters.elements;
    while (first < end && filters[first].is_met)
        first++;
    return first == end;
}

/* The first filter with the highest verdict. */
struct match {
    enum filter_verdict verdict;
    uint32_t filter;
    struct doubts doubts; /* about its expressions */
};

/* Asks the filters of `until` first. */
static enum pawl_error match_find(struct decide *decide, struct run *run, struct token *token,
                                  struct listening *listening, struct bytes event,
                                  struct match *match_out)
{
    const struct listen_spec *spec = wf_run_task(run, wf_token_top(token))->spec;
    const uint32_t count = (uint32_t)listening->filters.count;
    *match_out = (struct match){.verdict = FILTER_DECLINED};

    for (uint32_t i = 0; i < count && match_out->verdict != FILTER_MATCHED; i++) {
        /* Events differ in their members, and no sender may stop a run that ignores its event. */
        const struct doubt_watch outer = decide->watch;
        struct match match = {.filter = (spec->count + i) % count};
        decide->watch = (struct doubt_watch){token, &match.doubts, .allows_absent = true};
        const enum pawl_error error =
            wf_filter_take(decide, run, token, wf_token_top(token), listening, match.filter, event,
                           &match.verdict);
        decide->watch = outer;
        TRY(error);
        if (match.verdict > match_out->verdict)
            *match_out = match;
    }
    return PAWL_OK;
}

static enum pawl_error event_resume(struct decide *decide, struct run *run, struct token *token,
                                    enum frame_phase phase, struct bytes value)
{
    uint32_t number;
    TRY(wf_value_add(decide, run, value, &number));
    TRY(wf_timer_clear(decide, run, &token->row.due_us, &token->row.timer)); /* of `gather` */
    wf_token_top(token)->phase = (uint8_t)phase;
    wf_token_resume(token, number);
    return PAWL_OK;
}

/* After an event of `until`, the task ends with what it has, unless it needs further ones. */
static enum pawl_error match_apply(struct decide *decide, struct run *run, struct token *token,
                                   const struct listening *listening, struct bytes event,
                                   const struct match *match, bool *has_moved_out)
{
    const struct listen_spec *spec = wf_run_task(run, wf_token_top(token))->spec;
    struct listening_filter *filters = listening->filters.elements;
    const bool is_of_until = match->filter >= spec->count;
    TRY(wf_doubts_defer(decide, token, match->doubts));
    filters[match->filter].is_met = (is_of_until ? spec->until : spec->to) == TO_ALL;

    *has_moved_out = !is_of_until || spec->until != TO_ALL ||
                     are_all_met(listening, spec->count, (uint32_t)listening->filters.count);
    if (!*has_moved_out)
        return PAWL_OK;

    if (!is_of_until) {
        struct bytes value;
        TRY(wf_event_read(decide, spec->read, event, &value));
        return event_resume(decide, run, token, PHASE_EVENT, value);
    }
    if (wf_token_top(token)->items == 0)
        TRY(foreach_begin(decide, run, token));
    wf_token_resume(token, wf_token_top(token)->items);
    return PAWL_OK;
}

static enum pawl_error listen_take(struct decide *decide, struct run *run, struct token *token,
                                   struct listening *listening, struct bytes event, bool is_used,
                                   enum filter_verdict *verdict_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct listening before = *listening;
    struct match match;
    TRY(match_find(decide, run, token, listening, event, &match));
    *verdict_out = match.verdict;
    if (match.verdict != FILTER_MATCHED)
        return PAWL_OK;

    if (!is_used || task->since != SINCE_UNSTATED ||
        !wf_filter_is_correlated(task, &task->filters[match.filter]))
        return match_apply(decide, run, token, listening, event, &match, &(bool){false});

    *listening = before;
    return event_resume(decide, run, token, PHASE_USED, event);
}

/* ---- running ---- */

static enum pawl_error listen_run(struct decide *decide, struct run *run, struct token *token,
                                  const struct task *task)
{
    const struct listen_spec *spec = task->spec;
    if (task->gathers)
        TRY(gather_check(decide, run, token, &spec->gather));
    return wf_listen_begin(decide, run, token);
}

/* Whether the events so far are all that the task needs, whatever a condition would say. */
static enum pawl_error has_enough(struct decide *decide, const struct task *task,
                                  const struct task_frame *frame, bool *has_enough_out)
{
    const struct listen_spec *spec = task->spec;
    struct listening listening;
    *has_enough_out = !spec->has_condition && !task->gathers && spec->count == task->filter_count;
    if (spec->to != TO_ALL)
        return PAWL_OK;
    TRY(wf_listening_get(decide, frame, &listening));
    *has_enough_out = are_all_met(&listening, 0, spec->count);
    return PAWL_OK;
}

static enum pawl_error listen_is_finishing(struct decide *decide, struct run *run,
                                           const struct token *token, bool *is_last_out)
{
    const struct task_frame *frame = wf_token_top(token);
    *is_last_out = false;
    return frame->phase == PHASE_ROUND
               ? has_enough(decide, wf_run_task(run, frame), frame, is_last_out)
               : PAWL_OK;
}

static enum pawl_error is_over(struct decide *decide, struct run *run, struct token *token,
                               bool *is_over_out)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct listen_spec *spec = wf_run_task(run, frame)->spec;
    struct place place = {.token = token, .frame = frame};
    if (spec->gather.count > 0)
        return gather_continue(decide, run, token, &spec->gather, is_over_out);
    if (!spec->has_condition)
        return has_enough(decide, wf_run_task(run, frame), frame, is_over_out);
    TRY(wf_value_get(decide, run, frame->items, &place.dot));
    return wf_evaluate_truth(decide, run, &place, spec->condition, is_over_out);
}

/* All is done with an event. */
static enum pawl_error go_on(struct decide *decide, struct run *run, struct token *token)
{
    struct task_frame *frame = wf_token_top(token);
    bool is_last;
    frame->round++;
    frame->round_mark = run->row.undo_last;
    frame->loops = 0;
    TRY(is_over(decide, run, token, &is_last));
    frame->phase = PHASE_BODY;
    return is_last ? foreach_leave(decide, run, token) : wf_listen_on(decide, run, token);
}

/* A retry without an acceptance declines the event, and all used ones during this visit. */
static enum pawl_error used_judge(struct decide *decide, struct run *run, struct token *token,
                                  struct bytes event)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    const struct listen_spec *spec = task->spec;
    struct match match = {.verdict = FILTER_DECLINED};
    struct listening listening;
    TRY(wf_listening_get(decide, frame, &listening));

    listening.ignores_used = token->resolved_doubt != 0;
    if (!listening.ignores_used) {
        const struct doubt doubt = {.check = DOUBT_USED_EVENT,
                                    .subject = value_map_string(event, BYTES_LITERAL("type"))};
        TRY(wf_doubt_raise(decide, run, task, doubt));
        TRY(match_find(decide, run, token, &listening, event, &match));
    }

    bool has_moved = false, is_complete = false;
    frame->phase = PHASE_BODY;
    if (match.verdict == FILTER_MATCHED)
        TRY(match_apply(decide, run, token, &listening, event, &match, &has_moved));
    TRY(wf_listening_move(decide, run, frame, &listening));
    if (has_moved)
        return PAWL_OK;

    if (task->gathers && frame->round > 0) /* the event has stopped its timer */
        TRY(gather_continue(decide, run, token, &spec->gather, &is_complete));
    return is_complete ? foreach_leave(decide, run, token) : wf_listen_on(decide, run, token);
}

static enum pawl_error value_take_in(struct decide *decide, struct run *run, struct token *token,
                                     uint32_t value)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    const struct listen_spec *spec = task->spec;
    struct bytes event;
    if (frame->phase == PHASE_USED) {
        TRY(wf_value_get(decide, run, value, &event));
        return used_judge(decide, run, token, event);
    }
    if (frame->phase == PHASE_ROUND) {
        if (spec->each.round != NULL) /* else the round began under another version */
            TRY(foreach_end(decide, run, token, &spec->each, value));
        return go_on(decide, run, token);
    }
    if (frame->phase != PHASE_EVENT && value == frame->items) /* by `until`, or `gather` */
        return foreach_leave(decide, run, token);
    if (frame->phase != PHASE_EVENT) { /* it is over */
        wf_token_leave(token, value, task->flow);
        return PAWL_OK;
    }
    TRY(wf_value_get(decide, run, value, &event));
    TRY(foreach_put(decide, run, token, &spec->each, event));
    if (spec->each.round == NULL)
        return go_on(decide, run, token);
    frame->phase = PHASE_ROUND;
    wf_list_begin(token, task->first, value);
    return PAWL_OK;
}

static enum pawl_error listen_resume(struct decide *decide, struct run *run, struct token *token,
                                     uint32_t value)
{
    return foreach_resume(decide, run, token, value, value_take_in);
}

static void listen_check(const struct task *task, const struct token_row *token,
                         const struct task_frame *frame)
{
    const struct listen_spec *spec = task->spec;
    const bool is_waiting =
        branch_place(token) == BRANCH_LISTENING && token_row_top(token) == frame;
    const bool is_timed = spec->gather.quiet.is_given || spec->gather.max.is_given;
    assert(frame->listening.size > 0);
    assert(!is_waiting || (frame->gather_end_us != 0) == (is_timed && frame->round > 0));
    assert(!is_waiting || spec->gather.count == 0 || frame->round < spec->gather.count);
    assert(!is_waiting || frame->gather_end_us == 0 || token->due_us <= frame->gather_end_us);
    assert(!is_waiting || frame->phase == PHASE_BODY);
    assert(is_waiting || spec->each.round != NULL || frame->phase != PHASE_ROUND);
}

const struct task_kind task_listen = {
    .effect = KIND_CONTROLS,
    .key = "listen",
    .parts = {"foreach"},
    .has_rounds = true,
    .read = listen_read,
    .read_metadata = listen_read_metadata,
    .run = listen_run,
    .resume = listen_resume,
    .is_finishing = listen_is_finishing,
    .take = listen_take,
    .variable = foreach_variable,
    .check = listen_check,
};
