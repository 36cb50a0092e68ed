/* The actions of workers, timers and the network. */
#include "tests/workflow/explore/actions.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

#include "workflow/rows/derived/branch_state.h"

static const char *const action_names[ACTION_KIND_COUNT] = {
    "complete", "timer",  "signal",  "deliver",    "resume",  "repair", "reject",    "outage",
    "doubt",    "accept", "garble",  "yield",      "stop",    "crash",  "proxy",     "expire",
    "refuse",   "lose",   "detach",  "decline",    "late",    "deny",   "unbegun",   "late-stop",
    "timeout",  "delay",  "early",   "quarantine", "choice",  "cancel", "terminate", "pause",
    "retry",    "repeat", "new-key", "skip",       "give-up", "settle", "set",       "move",
    "migrate",  "fork",   "delete",  "discard",    "withdraw"};

#define OWN_TYPE BYTES_INITIAL("https://example.com/errors/own")
#define STOPPED  {.effect = EFFECT_UNKNOWN, .is_retryable = true}

/* How an attempt ends: what its service has done, and what its worker reports. */
static const struct ending_of_attempt {
    enum happened effect;
    enum report_outcome outcome;
    struct msg_fault fault;
} endings[] = {
    [ACTION_COMPLETE] = {HAPPENED, .outcome = REPORT_COMPLETED},
    [ACTION_REJECT] = {NOT_HAPPENED,
                       .outcome = REPORT_FAILED,
                       {BYTES_INITIAL("validation"), 400, .is_final = false,
                        .effect = EFFECT_NONE}},
    [ACTION_OUTAGE] = {NOT_HAPPENED,
                       .outcome = REPORT_FAILED,
                       {BYTES_INITIAL("communication"), 503, .effect = EFFECT_NONE}},
    [ACTION_DOUBT] = {MAYBE,
                      .outcome = REPORT_FAILED,
                      {BYTES_INITIAL("communication"), 504, .is_final = false}},
    [ACTION_ACCEPT] = {HAPPENED,
                       .outcome = REPORT_FAILED,
                       {BYTES_INITIAL("communication"), 502, .effect = EFFECT_DONE}},
    [ACTION_GARBLE] = {HAPPENED,
                       .outcome = REPORT_FAILED,
                       {.title = BYTES_INITIAL(REPORT_UNDELIVERABLE), .is_final = true}},
    [ACTION_YIELD] = {MAYBE, .outcome = REPORT_HANDED_OVER},
    [ACTION_STOP] = {MAYBE, REPORT_FAILED, STOPPED},
    [ACTION_CRASH] = {MAYBE, REPORT_FAILED, {.title = BYTES_INITIAL("charge: read timed out")}},
    [ACTION_PROXY] = {MAYBE, REPORT_FAILED, {OWN_TYPE, .status = 502}},
    [ACTION_EXPIRE] = {MAYBE, REPORT_FAILED, {BYTES_INITIAL("timeout"), .is_final = true}},
    [ACTION_REFUSE] = {NOT_HAPPENED, REPORT_FAILED, {OWN_TYPE, .is_final = true}},
    [ACTION_DETACH] = {MAYBE, .outcome = REPORT_DETACHED},
    [ACTION_DECLINE] = {NOT_HAPPENED,
                        .outcome = REPORT_FAILED,
                        {.effect = EFFECT_UNKNOWN, .is_final = true}},
    [ACTION_LATE] = {HAPPENED, .outcome = REPORT_COMPLETED},
    [ACTION_DENY] = {NOT_HAPPENED,
                     .outcome = REPORT_FAILED,
                     {BYTES_INITIAL("communication"), 503, .effect = EFFECT_NONE}},
    [ACTION_UNBEGUN] = {NOT_HAPPENED, .outcome = REPORT_RETURNED},
    [ACTION_LATE_STOP] = {MAYBE, REPORT_FAILED, STOPPED},
};

bool action_kinds_parse(const char *list, uint64_t *kinds_out)
{
    *kinds_out = strcmp(list, "all") == 0 ? ACTIONS_DEFAULT : 0;
    if (*kinds_out != 0)
        return true;

    for (size_t size; *list != '\0'; list += size + (list[size] == ',')) {
        enum action_kind kind = ACTION_REJECT;
        size = strcspn(list, ",");
        while (kind < ACTION_KIND_COUNT &&
               !bytes_equal(bytes_string(action_names[kind]), bytes_of(list, size)))
            kind++;
        if (kind == ACTION_KIND_COUNT)
            return false;
        *kinds_out |= (uint64_t)1 << kind;
    }
    return true;
}

/* ---- finding them ---- */

struct action *actions_add(struct actions *actions, enum action_kind kind, const char *format, ...)
{
    if ((actions->kinds >> kind & 1) == 0)
        return NULL;

    struct action *action = ARENA_NEW(&actions->arena, struct action);
    assert(action != NULL);
    action->kind = kind;
    *(actions->last != NULL ? &actions->last->next : &actions->first) = action;
    actions->last = action;

    char *subject = stpcpy(stpcpy(action->label, action_names[kind]), ":");
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(subject, (size_t)(action->label + LABEL_BYTES - subject), format, arguments);
    va_end(arguments);
    return action;
}

/* A label has the work, its item, a `+` for each earlier key, and a `-` for a compensation. */
static void attempt_add(struct actions *actions, enum action_kind kind, uint8_t number,
                        bool is_undo)
{
    const struct work *works = actions->state->books.works, *work = &works[number];
    int earlier = 0;
    for (uint8_t i = 0; i < number; i++)
        earlier += work_is_same(&works[i], work);

    struct action *action = actions_add(actions, kind, "%s%s%s%.*s", is_undo ? "-" : "", work->name,
                                        work->item == 0   ? ""
                                        : work->item == 1 ? ".1"
                                                          : ".2",
                                        earlier, "++++++++++++");
    if (action != NULL) {
        action->work = number;
        action->is_undo = is_undo;
    }
}

static void attempts_add(struct actions *actions, uint8_t number, bool is_undo)
{
    const struct work *work = &actions->state->books.works[number];
    const struct calls *calls = is_undo ? &work->undo : &work->forward;
    if (calls_are_open(calls))
        attempt_add(actions, ACTION_COMPLETE, number, is_undo);
    if (calls->lost.step != 0 && !is_undo)
        attempt_add(actions, ACTION_LATE, number, is_undo);
    if (calls->lost.step != 0 && calls->lost.may_be_unbegun && !is_undo) {
        attempt_add(actions, ACTION_DENY, number, is_undo);
        attempt_add(actions, ACTION_UNBEGUN, number, is_undo);
        attempt_add(actions, ACTION_LATE_STOP, number, is_undo);
    }

    if (calls->state == ATTEMPT_OUT && calls->newest.is_in_doubt && !is_undo)
        attempt_add(actions, ACTION_DECLINE, number, is_undo);

    const enum action_kind last = is_undo ? ACTION_LOSE : ACTION_DETACH;
    for (enum action_kind kind = ACTION_REJECT; kind <= last && calls->state == ATTEMPT_OUT; kind++)
        attempt_add(actions, kind, number, is_undo);
}

/* A drain limits its wait for a step or a compensation with the timer of its branch. */
static bool is_timeout(struct actions *actions, enum timer_kind kind, uint8_t run, uint32_t number)
{
    struct run_row row;
    if (kind >= TIMER_TIMEOUT || !state_header(actions->state, run, &actions->arena, &row))
        return true;

    const struct token_row *tokens = row.tokens.elements;
    for (size_t i = 0; i < row.tokens.count; i++)
        if (tokens[i].timer == number && run_row_drains(&row, &tokens[i]))
            return true;
    return false;
}

/* Timers fire in any order, as they would with other durations. */
static void timers_add(struct actions *actions)
{
    const struct row *timer;
    for (size_t i = 0; (timer = rows_at(&actions->state->rows, TABLE_TIMER, i)) != NULL; i++) {
        uint64_t due_us;
        struct id128 id;
        uint32_t number;
        if (!key_timer_parse(timer->key, &due_us, &id, &number) || number == REQUEST_TIMER_NUMBER)
            continue;

        const enum timer_kind kind = state_timer_kind(actions->state, timer);
        const uint8_t run = books_run(&actions->state->books, id);
        if (kind > TIMER_ATTEMPT)
            continue;

        const bool disturbs = is_timeout(actions, kind, run, number);
        struct action *action =
            actions_add(actions, disturbs ? ACTION_TIMEOUT : ACTION_TIMER, "r%u.%u", run, number);
        if (action != NULL)
            action->timer_key = timer->key;
    }
}

static void run_actions_add(struct actions *actions, uint8_t run, const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    bool is_listening = false;
    for (size_t i = 0; i < row->tokens.count; i++)
        is_listening |= branch_state_of(&tokens[i]).tag == BRANCH_LISTENING;

    struct action *action;
    if (actions->state->stage->shape->has_signals && row->arrivals.count == 0 &&
        (action = actions_add(actions, is_listening ? ACTION_SIGNAL : ACTION_EARLY, "r%u", run)) !=
            NULL)
        action->run = run;
    if (!row->is_quarantined &&
        (action = actions_add(actions, ACTION_QUARANTINE, "r%u", run)) != NULL)
        action->run = run;
}

void actions_init(struct actions *actions, struct state *state, uint64_t kinds)
{
    *actions = (struct actions){.state = state, .kinds = kinds};
    for (uint8_t i = 0; i < state->books.work_count; i++) {
        attempts_add(actions, i, false);
        attempts_add(actions, i, true);
    }

    timers_add(actions);
    if (state->delivery != DELIVERY_SLOW)
        (void)actions_add(
            actions, state->delivery == DELIVERY_PENDING ? ACTION_DELIVER : ACTION_DELAY, "all");

    for (uint8_t run = 0; run < state->books.run_count; run++) {
        struct run_row row;
        if (!state_header(state, run, &actions->arena, &row))
            continue;
        if (run_status_is_open(row.status))
            run_actions_add(actions, run, &row);
        operator_actions_add(actions, run, &row);
    }
}

void actions_done(struct actions *actions)
{
    arena_done(&actions->arena);
}

bool actions_are_idle(const struct actions *actions)
{
    for (const struct action *action = actions->first; action != NULL; action = action->next)
        if (action->kind < ACTION_REPAIR)
            return false;
    return true;
}

/* ---- applying them ---- */

/* The completion of a step that was revoked meanwhile is rejected, but its effect remains. After a
 * rejection by a quarantined run, the service tries again. */
static void detached_complete(struct state *state, struct calls *calls)
{
    const struct msg_finish finish = {
        .key = bytes_string(calls->key), .outcome = REPORT_COMPLETED, .output = STEP_RESULT};
    calls->effect = HAPPENED;
    calls->state = ATTEMPT_NONE;

    const bool was_acknowledged = calls->is_acknowledged;
    calls->is_acknowledged = true; /* the same decision can dispatch what follows */
    if (!state_decide(state,
                      (struct command){.kind = CMD_FINISH, .verb = VERB_SERVE, .finish = finish})) {
        struct run_row row;
        calls->is_acknowledged = was_acknowledged;
        if (state_header(state, calls->run, &state->stage->arena, &row) && row.is_quarantined)
            calls->state = ATTEMPT_DETACHED;
    }
}

static bool is_late(enum action_kind kind)
{
    return kind >= ACTION_LATE && kind <= ACTION_LATE_STOP;
}

static void report_send(struct state *state, const struct action *action, struct calls *calls,
                        struct attempt attempt)
{
    const struct ending_of_attempt *ending = &endings[action->kind];
    struct msg_report report = {.run = state->books.runs[calls->run].id,
                                .step = attempt.step,
                                .fence = attempt.fence,
                                .outcome = (uint8_t)ending->outcome,
                                .is_unsent = action->kind == ACTION_DECLINE,
                                .fault = ending->fault};
    if (ending->outcome == REPORT_COMPLETED)
        report.output = STEP_RESULT;
    report.fault.is_final |= action->is_undo && action->kind == ACTION_REJECT; /* or it takes ten */
    calls_affect(calls, ending->effect);

    const struct command command = {.kind = CMD_STEP_REPORT, .session = WORKER, .report = report};
    if (state_decide(state, command) == is_late(action->kind))
        state_fail(state, "broken: the wrong answer to a report: %s",
                   state->stage->decision.diag.text);
}

static void attempt_end(struct state *state, const struct action *action)
{
    struct work *work = &state->books.works[action->work];
    struct calls *calls = action->is_undo ? &work->undo : &work->forward;
    if (is_late(action->kind)) {
        const struct attempt lost = calls->lost;
        state->books.needs_operator |= !calls->is_lost_only_doubt;
        calls_hear(calls, endings[action->kind].effect);
        report_send(state, action, calls, lost);
    } else if (calls->state == ATTEMPT_DETACHED) {
        detached_complete(state, calls);
    } else if (action->kind == ACTION_LOSE) {
        /* A worker answers only for a step that has lost no other attempt. */
        state->books.needs_operator |= calls->effect == HAPPENED || calls->is_denied_late;
        calls_lose(calls);
        (void)state_decide(
            state, (struct command){.kind = CMD_LEASE_LOST,
                                    .lease = {.session = WORKER, .fence = calls->lost.fence}});
    } else {
        calls->state = action->kind == ACTION_DETACH ? ATTEMPT_DETACHED : ATTEMPT_NONE;
        calls->is_acknowledged |= action->kind == ACTION_COMPLETE;
        calls->has_failed_late |= action->kind == ACTION_ACCEPT;
        if (action->kind == ACTION_COMPLETE) /* the service now ignores a straggler */
            calls->lost.step = 0;
        if (action->kind == ACTION_COMPLETE && (work->traits & TRAIT_IRREVOCABLE) != 0 &&
            state->delivery != DELIVERY_PENDING) /* or a child's report may be on its way */
            books_finalize(&state->books, work);
        report_send(state, action, calls, calls->newest);
    }
}

static bool signal_send(struct state *state, uint8_t run)
{
    const struct msg_publish signal = {.namespace_name = NAMESPACE,
                                       .event = BYTES_LITERAL("\x81\xa4type\xa2go"),
                                       .is_for_run = true,
                                       .run = state->books.runs[run].id};
    state->books.is_signalled = true;
    return state_decide(state, (struct command){.kind = CMD_PUBLISH, .publish = signal});
}

static bool quarantine(struct state *state, uint8_t run)
{
    const struct defect defect = {state->books.runs[run].id, state->now_us, "test"};
    state->books.is_forced = true;
    state->stage->defect = &defect;
    const bool is_accepted = state_decide(state, (struct command){.kind = CMD_DISPATCH});
    state->stage->defect = NULL;
    return is_accepted;
}

static bool ends_wait_for_child(struct state *state, struct bytes timer_key)
{
    uint64_t due_us;
    struct id128 id;
    uint32_t number;
    struct run_row row;
    return key_timer_parse(timer_key, &due_us, &id, &number) &&
           state_header(state, books_run(&state->books, id), &state->stage->arena, &row) &&
           row.stopping.timer == number;
}

static bool timer_fire(struct state *state, const struct action *action)
{
    state->books.is_impatient |= ends_wait_for_child(state, action->timer_key);
    if (timer_key_due_us(action->timer_key) > state->now_us)
        state->now_us = timer_key_due_us(action->timer_key);
    state->books.is_forced |= action->kind == ACTION_TIMEOUT;
    return state_decide(state,
                        (struct command){.kind = CMD_TIMER_FIRE, .timer_key = action->timer_key});
}

static bool action_make(struct state *state, const struct action *action)
{
    const enum action_kind kind = action->kind;
    if (action->control.act != 0)
        return operator_apply(state, action);
    if (kind == ACTION_TIMER || kind == ACTION_TIMEOUT)
        return timer_fire(state, action);
    if (kind == ACTION_SIGNAL || kind == ACTION_EARLY)
        return signal_send(state, action->run);
    if (kind == ACTION_QUARANTINE)
        return quarantine(state, action->run);

    if (kind != ACTION_DELAY && kind != ACTION_DELIVER)
        attempt_end(state, action);
    return true;
}

bool action_apply(struct state *state, const struct action *action)
{
    arena_reset(&state->stage->arena);
    state->books.is_troubled |= action->kind >= ACTION_REJECT && action->kind != ACTION_OUTAGE;
    state->books.needs_operator |=
        action->kind >= ACTION_REPAIR && ((uint64_t)ACTIONS_ANSWERED >> action->kind & 1) == 0;
    if (!action_make(state, action))
        return false;

    if (state->delivery == DELIVERY_SLOW && state_deliver(state, true)) {
        state->delivery = DELIVERY_PENDING;
        return true;
    }

    (void)state_deliver(state, false);
    state->delivery = action->kind == ACTION_DELAY ? DELIVERY_SLOW : DELIVERY_PROMPT;
    return true;
}
