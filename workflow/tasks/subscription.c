/* call: asyncapi, with a subscription: a step for each message, until there are enough.
 *
 * 1. Its list begins with a task that no document has: the step by which a worker brings the next
 * message, or null if none will come. The tasks of `foreach` stand behind that one.
 * 2. Which messages count, and when it ends, is decided here: a worker knows no expressions.
 * 3. A message that counts is a round, one that does not a jump back: each step is another visit.
 * 4. `consume.for` is the time limit of that step alone, so it cuts no round short.
 * 5. Its id is made like the key of its step, but of its own visit, which no message changes.
 */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/storage/density.h"
#include "workflow/tasks/foreach.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

/* ---- the step ---- */

/* Of the subscription that has this frame. 0: it has no such end. An expression is asked once: a
 * second time it could tell of what is left, or of another $context. */
static enum pawl_error end_find(struct decide *decide, struct run *run, const struct token *token,
                                struct task_frame *frame, uint64_t *end_us_out)
{
    const struct subscription *spec = wf_run_task(run, frame)->spec;
    struct place place;
    if (spec->lifetime.text != NULL && frame->lifetime_us == 0) {
        TRY(wf_place_of_input(decide, run, token, frame, &place));
        TRY(wf_duration(decide, run, &place, &spec->lifetime, &frame->lifetime_us));
    }
    const uint64_t us = spec->lifetime.text != NULL ? frame->lifetime_us : spec->lifetime.us;
    *end_us_out = spec->lifetime.is_given ? frame->started_us + us : 0;
    return PAWL_OK;
}

static enum pawl_error id_make(struct decide *decide, struct run *run, const struct token *token,
                               const struct task *task, struct bytes *id_out)
{
    struct step_row visited = {.task = task->index, .pointer = task->pointer};
    TRY(wf_visit_around(decide, run, token, &visited.visit));
    TRY(wf_name_get(decide, run, task, &visited.name));
    return wf_idempotency_key(decide->arena, run->id, &visited, id_out);
}

/* The arguments, with the id under `subscription`. */
static enum pawl_error id_put(struct decide *decide, struct bytes id, struct bytes *arguments)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct node_pairs pairs = node_pairs_of(*arguments);
    struct node_pair pair;
    struct pawl_diag diag;
    pack_map(out, pairs.left);
    while (node_pair_next(&pairs, &pair)) {
        pack_string(out, pair.key);
        if (!bytes_equal(pair.key, BYTES_LITERAL("subscription"))) {
            pack_value(out, pair.value);
            continue;
        }
        pack_map(out, 1);
        pack_pair_string(out, "id", id);
    }
    TRY(wf_scratch_take(decide, begin, arguments));
    const enum pawl_error error = wf_value_check(decide, *arguments, &diag);
    return error == PAWL_E_LIMIT ? wf_fault(decide, PROBLEM_EXPRESSION, "%s", diag.text) : error;
}

static enum pawl_error receive_run(struct decide *decide, struct run *run, struct token *token,
                                   const struct task *task)
{
    struct task_frame *frame = wf_token_top(token), *around = frame - 1;
    struct step_row step = {.type = task->call_type};
    struct place place;
    struct bytes arguments, id;
    around->phase = PHASE_BODY;
    TRY(end_find(decide, run, token, around, &frame->timeout_us));
    if (frame->timeout_us != 0 && frame->timeout_us <= decide->context->now_us)
        frame->timeout_us = decide->context->now_us + 1; /* the run has stood still before it */
    if (frame->timeout_us != 0)
        TRY(wf_timer_set(decide, run, TIMER_TIMEOUT, frame->timeout_us, &frame->timeout_timer));
    TRY(wf_place_of_input(decide, run, token, around, &place));
    TRY(wf_render(decide, run, &place, task->spec, &arguments));
    TRY(id_make(decide, run, token, task, &id));
    TRY(id_put(decide, id, &arguments));
    return wf_step_schedule(decide, run, token, arguments, &step);
}

static const struct task_kind task_receive = {
    .effect = KIND_ACTS, .key = "call", .run = receive_run};

/* ---- reading ---- */

static enum pawl_error condition_read(struct compile *compile, struct bytes node, const char *what,
                                      const struct expression **expression_out)
{
    struct bytes text;
    TRY(node_want_string(compile, node, what, &text));
    if (!text_is_expression(text))
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(EXPRESSION_REQUIRED),
                            "%s must be an expression in ${ }", what);
    return compile_expression(compile, node, PLACE_TASK, what, expression_out);
}

static enum pawl_error consume_read(struct compile *compile, struct bytes node,
                                    struct subscription *spec)
{
    static const struct key_rule rules[] = {
        {"amount", NULL}, {"while", NULL}, {"until", NULL}, {"for", NULL}, {NULL, NULL}};
    struct bytes part, text;
    TRY(node_want_keys(compile, node, "'consume'", rules));
    if (node_get(node, "for", &part))
        CHECK(compile, compile_duration(compile, part, "consume.for", &spec->lifetime));
    const bool has_amount = node_get(node, "amount", &part);
    spec->is_until = node_get(node, "until", &part);
    if (has_amount + spec->is_until + node_get(node, "while", &part) != 1)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "consume")),
                            "'consume' must have exactly one of amount or while or until");
    if (has_amount && (!value_integer(part, &spec->amount) || spec->amount < 0))
        return compile_fail(
            compile, part, PAWL_E_INVALID,
            FINDING(compile, OUT_OF_RANGE, named_string("key", "amount"), named_number("min", 0)),
            "consume.amount must be a whole number, 0 or more");
    if (has_amount)
        return PAWL_OK;
    spec->each.is_endless = !spec->lifetime.is_given && value_string(part, &text) &&
                            condition_is(text, spec->is_until ? "false" : "true");
    return condition_read(compile, part, spec->is_until ? "consume.until" : "consume.while",
                          &spec->condition);
}

/* The step's type and arguments, as call.c has read them, go to a task inside this one. */
static enum pawl_error receive_make(struct compile *compile, struct bytes node, struct task *task,
                                    struct task **receive_out)
{
    const struct bytes with = value_map_part(task->source, BYTES_LITERAL("with"));
    struct task_place place = {.source = node, .owner = task->index};
    (void)value_string(node_key(with, "subscription"), &place.name);
    compile_pointer(compile, task->pointer, "/call", 0, place.name, &place.pointer);
    TRY(compile_task_new(compile, &place, receive_out));
    struct task *receive = *receive_out;
    receive->kind = &task_receive;
    receive->call_type = task->call_type;
    receive->spec = task->spec;
    receive->is_part = true;
    receive->keeps_input = task->keeps_input = true;
    task->call_type = bytes_of(NULL, 0);
    task->first = receive->index;
    return PAWL_OK;
}

static enum pawl_error subscription_read(struct compile *compile, struct bytes node,
                                         struct task *task)
{
    static const struct key_rule rules[] = {
        {"filter", NULL}, {"consume", NULL}, {"foreach", NULL}, {NULL, NULL}};
    struct subscription *spec = ARENA_NEW(compile->arena, struct subscription);
    struct task *receive;
    struct bytes part;
    TRY(receive_make(compile, node, task, &receive));
    task->spec = spec;
    CHECK(compile, node_want_keys(compile, node, "a subscription", rules));
    if (node_get(node, "filter", &part))
        CHECK(compile,
              condition_read(compile, part, "the filter of a subscription", &spec->filter));
    if (node_get(node, "foreach", &part))
        CHECK(compile,
              foreach_read(compile, part, task, "/with/subscription/foreach/do", &spec->each));
    receive->next = spec->each.first;
    TRY(node_want(compile, node, "a subscription", "consume", &part));
    TRY(consume_read(compile, part, spec));
    task->may_discard = foreach_may_discard(&spec->each, spec->condition);
    task->reads_input_per_event = foreach_reads_input(&spec->each, spec->condition) ||
                                  foreach_reads_input(&spec->each, spec->filter);
    return PAWL_OK;
}

/* ---- running ---- */

static enum pawl_error wants_more(struct decide *decide, struct run *run, const struct token *token,
                                  bool *wants_out)
{
    struct task_frame *frame = wf_token_top(token);
    const struct subscription *spec = wf_run_task(run, frame)->spec;
    struct place place = {.token = token, .frame = frame};
    uint64_t end_us;
    bool is_true;
    TRY(end_find(decide, run, token, frame, &end_us));
    *wants_out = (end_us == 0 || decide->begun_us < end_us) &&
                 (spec->condition != NULL || frame->round < spec->amount);
    if (!*wants_out || spec->condition == NULL || (spec->is_until && frame->round == 0))
        return PAWL_OK;
    TRY(wf_value_get(decide, run, frame->items, &place.dot));
    TRY(wf_evaluate_truth(decide, run, &place, spec->condition, &is_true));
    *wants_out = is_true != spec->is_until;
    return PAWL_OK;
}

/* To the next message, or to the end. */
static enum pawl_error go_on(struct decide *decide, struct run *run, struct token *token)
{
    struct task_frame *frame = wf_token_top(token);
    bool is_wanted;
    frame->phase = PHASE_BODY;
    TRY(wants_more(decide, run, token, &is_wanted));
    if (!is_wanted)
        return foreach_leave(decide, run, token);
    wf_token_enter(token, wf_run_task(run, frame)->first, frame->input);
    return PAWL_OK;
}

static enum pawl_error subscription_run(struct decide *decide, struct run *run, struct token *token,
                                        const struct task *task)
{
    (void)task;
    TRY(foreach_begin(decide, run, token));
    return go_on(decide, run, token);
}

static enum pawl_error subscription_follow(struct decide *decide, struct run *run,
                                           struct token *token, bool *is_followed_out)
{
    struct task_frame *frame = wf_token_top(token);
    (void)decide;
    *is_followed_out = token->move.task == wf_run_task(run, frame)->first;
    if (*is_followed_out) {
        frame->phase = PHASE_EVENT;
        wf_token_resume(token, token->move.value);
    }
    return PAWL_OK;
}

static enum pawl_error message_take(struct decide *decide, struct run *run, struct token *token,
                                    uint32_t value)
{
    struct task_frame *frame = wf_token_top(token);
    const struct subscription *spec = wf_run_task(run, frame)->spec;
    struct place place = {.token = token, .frame = frame};
    bool counts = true;
    TRY(wf_value_get(decide, run, value, &place.dot));
    if (value_kind_of(place.dot) == VALUE_NULL)
        return foreach_leave(decide, run, token);
    if (spec->filter != NULL)
        TRY(wf_evaluate_truth(decide, run, &place, spec->filter, &counts));
    if (!counts) {
        frame->loops++;
        return go_on(decide, run, token);
    }
    TRY(foreach_put(decide, run, token, &spec->each, place.dot));
    frame->phase = PHASE_ROUND;
    wf_list_begin(token, spec->each.first, value);
    return PAWL_OK;
}

static enum pawl_error round_end(struct decide *decide, struct run *run, struct token *token,
                                 uint32_t value)
{
    struct task_frame *frame = wf_token_top(token);
    const struct subscription *spec = wf_run_task(run, frame)->spec;
    if (frame->phase != PHASE_ROUND) { /* a person has moved the run there, without a message */
        frame->loops++;
        return go_on(decide, run, token);
    }
    if (spec->each.round != NULL)
        TRY(foreach_end(decide, run, token, &spec->each, value));
    frame->round++;
    frame->round_mark = run->row.undo_last;
    frame->loops = 0;
    return go_on(decide, run, token);
}

static enum pawl_error subscription_resume(struct decide *decide, struct run *run,
                                           struct token *token, uint32_t value)
{
    return foreach_resume(decide, run, token, value,
                          wf_token_top(token)->phase == PHASE_EVENT ? message_take : round_end);
}

/* That no message has come in its time is how it ends. */
static enum pawl_error subscription_would_catch(struct decide *decide, struct run *run,
                                                struct token *token,
                                                enum catch_verdict *verdict_out)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    const struct subscription *spec = task->spec;
    const struct step_row *step =
        step_state_of(&token->row.awaited) != STEP_NONE ? &token->row.awaited : token->over;
    const bool is_over = spec->lifetime.is_given && step != NULL && step->task == task->first &&
                         decide->fault.step != 0 && step->deadline_us <= decide->context->now_us;
    *verdict_out = is_over ? CATCH_HANDLES : CATCH_PASSES;
    return PAWL_OK;
}

static enum pawl_error subscription_catch(struct decide *decide, struct run *run,
                                          struct token *token, bool *is_caught_out)
{
    enum catch_verdict verdict;
    TRY(subscription_would_catch(decide, run, token, &verdict));
    *is_caught_out = verdict != CATCH_PASSES;
    return *is_caught_out ? foreach_leave(decide, run, token) : PAWL_OK;
}

static enum pawl_error subscription_is_finishing(struct decide *decide, struct run *run,
                                                 const struct token *token, bool *is_last_out)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct subscription *spec = wf_run_task(run, frame)->spec;
    (void)decide;
    *is_last_out =
        frame->phase == PHASE_ROUND && spec->condition == NULL && frame->round + 1 >= spec->amount;
    return PAWL_OK;
}

const struct task_kind task_subscription = {
    .effect = KIND_CONTROLS,
    .key = "call",
    .has_rounds = true,
    .read = subscription_read,
    .run = subscription_run,
    .follow = subscription_follow,
    .resume = subscription_resume,
    .catch = subscription_catch,
    .would_catch = subscription_would_catch,
    .is_finishing = subscription_is_finishing,
    .variable = foreach_variable,
};
