/* The operator, who may give any command to any run, but states only what the services' books say.
 * `excuses_grant` has everything that the oracle forgives because of a command. */
#include <assert.h>
#include <stdio.h>

#include "proto/reasons/doubts.h"
#include "proto/repairs/repair_options.h"
#include "tests/workflow/explore/actions.h"
#include "tests/workflow/explore/oracle.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/branch_state.h"

enum { REPAIRS_IN_TRACE_MAX = 24 };

enum {
    IF_OPEN = 1u << RUN_RUNNING | 1u << RUN_PAUSED,
    IF_ALIVE = IF_OPEN | 1u << RUN_FAULTED,
    IF_FINISHED =
        1u << RUN_COMPLETED | 1u << RUN_FAULTED | 1u << RUN_TERMINATED | 1u << RUN_CANCELLED,
};

#define EMPTY_MAP BYTES_INITIAL("\x80")
#define RESULT    BYTES_INITIAL("\x81\xa2id\x01")

static const struct {
    enum action_kind kind;
    unsigned statuses;
    const char *variant;
    struct msg_control control;
} commands[] = {
    {ACTION_CANCEL, IF_ALIVE, "", {.act = CONTROL_CANCEL}},
    {ACTION_TERMINATE, IF_ALIVE, "", {.act = CONTROL_TERMINATE}},
    {ACTION_PAUSE, IF_OPEN, "", {.act = CONTROL_PAUSE}},
    {ACTION_RETRY, IF_ALIVE, "", {.act = CONTROL_RETRY}},
    {ACTION_REPEAT, IF_ALIVE, "", {.act = CONTROL_RETRY, .repeats = true}},
    {ACTION_NEW_KEY, IF_ALIVE, "", {.act = CONTROL_RETRY, .renews_key = true}},
    {ACTION_SKIP, IF_ALIVE, "", {.act = CONTROL_SKIP, .output = RESULT}},
    {ACTION_SKIP,
     IF_ALIVE,
     ".a",
     {.act = CONTROL_SKIP, .task = BYTES_INITIAL("a"), .output = RESULT}},
    {ACTION_SKIP,
     IF_ALIVE,
     ".b",
     {.act = CONTROL_SKIP, .task = BYTES_INITIAL("b"), .output = RESULT}},
    {ACTION_GIVE_UP, 1u << RUN_PAUSED, "", {.act = CONTROL_GIVE_UP}},
    {ACTION_SET, IF_ALIVE, "", {.act = CONTROL_SET, .variables = RESULT}},
    {ACTION_MOVE,
     IF_ALIVE,
     ".a",
     {.act = CONTROL_MOVE, .task = BYTES_INITIAL("a"), .input = EMPTY_MAP}},
    {ACTION_MOVE,
     IF_ALIVE,
     ".q",
     {.act = CONTROL_MOVE, .task = BYTES_INITIAL("q"), .input = EMPTY_MAP}},
    {ACTION_MIGRATE,
     IF_ALIVE,
     "",
     {.act = CONTROL_MIGRATE, .version = BYTES_INITIAL(SECOND_VERSION), .accepts_doubt = true}},
    {ACTION_FORK, IF_OPEN | IF_FINISHED, ".b", {.act = CONTROL_FORK, .task = BYTES_INITIAL("b")}},
    {ACTION_FORK, IF_OPEN | IF_FINISHED, ".q", {.act = CONTROL_FORK, .task = BYTES_INITIAL("q")}},
    {ACTION_DELETE, IF_FINISHED, "", {.act = CONTROL_DELETE}},
    {ACTION_DELETE, IF_FINISHED, ".all", {.act = CONTROL_DELETE_WITH_CHILDREN}},
    {ACTION_DISCARD, IF_ALIVE, "", {.act = CONTROL_SKIP_SIGNALS, .signals = BYTES_INITIAL("go")}},
};

/* ---- finding the actions ---- */

static bool has_member(struct bytes map, const char *name, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(name)), bytes_string(text));
}

static struct node_elements elements_of(struct bytes map, const char *name)
{
    return node_elements_of(value_map_part(map, bytes_string(name)));
}

/* Returns whether a look-up of the key can have that result. */
static bool can_find(struct books *books, struct bytes key, bool has_happened)
{
    const struct calls *calls = books_calls(books, key);
    if (calls == NULL)
        return !has_happened;
    return calls->state != ATTEMPT_OUT && calls->effect != (has_happened ? NOT_HAPPENED : HAPPENED);
}

static struct action *command_add(struct action *action, uint8_t run, struct msg_control control)
{
    if (action != NULL) {
        action->run = run;
        action->control = control;
    }
    return action;
}

static void statements_add(struct actions *actions, uint8_t run, struct bytes why)
{
    static const char *const variants[] = {"none", "done", "result"};
    struct node_elements steps = elements_of(why, "unknownSteps");
    unsigned number = 0;
    for (struct bytes step; node_element_next(&steps, &step); number++)
        for (unsigned i = 0; i < 3; i++) {
            const struct msg_control control = {.act = CONTROL_SETTLE,
                                                .key = value_map_string(step, BYTES_LITERAL("key")),
                                                .effect = i == 0 ? EFFECT_NONE : EFFECT_DONE,
                                                .output = i == 2 ? STEP_RESULT : bytes_of(NULL, 0)};
            if (books_calls(&actions->state->books, control.key) == NULL ||
                !can_find(&actions->state->books, control.key, i > 0))
                continue;

            struct action *action =
                actions_add(actions, ACTION_SETTLE, "r%u.%u.%s", run, number, variants[i]);
            if (command_add(action, run, control) != NULL)
                action->looked_up = control.key;
        }
}

static bool is_quarantined(struct state *state, uint8_t run)
{
    struct run_row row;
    return state_header(state, run, &state->stage->arena, &row) && row.is_quarantined;
}

/* No service can answer for the key of a child, and an open run gives its own advice. */
static bool can_settle(struct state *state, struct bytes key)
{
    const struct calls *calls = books_calls(&state->books, key);
    return calls != NULL && !run_status_is_open(state->books.runs[calls->run].status);
}

/* Fills in the request of a repair as its fields say. Returns false if its condition is false. */
static bool advice_read(struct actions *actions, struct bytes why, struct bytes wait,
                        struct bytes repair, struct action *out)
{
    const struct bytes operation = value_map_string(repair, BYTES_LITERAL("operation"));
    out->control.act = repair_operation_named(arena_string(&actions->arena, operation));
    const enum pawl_error error =
        repair_options_set(&out->control, value_map_part(repair, BYTES_LITERAL("request")), NULL);
    assert(error == PAWL_OK && out->control.act != 0);

    struct node_elements keys = elements_of(wait, "keys"), steps = elements_of(why, "unknownSteps");
    struct bytes first;
    out->looked_up = out->control.key;
    if (out->looked_up.size == 0 && node_element_next(&keys, &first))
        (void)value_string(first, &out->looked_up);

    if (has_member(repair, "needs", "key") && node_element_next(&steps, &first))
        out->looked_up = out->control.key = value_map_string(first, BYTES_LITERAL("key"));
    else if (has_member(repair, "needs", "output"))
        out->control.output = STEP_RESULT;
    else if (has_member(repair, "needs", "input"))
        out->control.input = STEP_RESULT;
    else if (!has_member(repair, "needs", ""))
        return false;

    struct books *books = &actions->state->books;
    if (has_member(repair, "needs", "key") && !can_settle(actions->state, out->looked_up))
        return false;
    if (has_member(repair, "when", "happened") || has_member(repair, "when", "not-happened"))
        return can_find(books, out->looked_up, has_member(repair, "when", "happened"));
    return has_member(repair, "when", "always") || has_member(repair, "when", "reported");
}

static void advice_add(struct actions *actions, enum action_kind kind, uint8_t run,
                       struct bytes why)
{
    struct node_elements waits = elements_of(why, "waits");
    unsigned number = 0;
    for (struct bytes wait; node_element_next(&waits, &wait);) {
        struct node_elements repairs =
            elements_of(wait, kind == ACTION_REPAIR ? "repairs" : "choices");
        for (struct bytes repair; node_element_next(&repairs, &repair); number++) {
            struct action read = {.kind = kind};
            if (!advice_read(actions, why, wait, repair, &read))
                continue;

            const struct bytes operation = value_map_string(repair, BYTES_LITERAL("operation"));
            const uint8_t effect = read.control.effect;
            struct action *action =
                actions_add(actions, kind, "r%u.%u.%.*s%s", run, number, TEXT_OF(operation),
                            effect == EFFECT_DONE   ? "-done"
                            : effect == EFFECT_NONE ? "-none"
                                                    : "");
            if (command_add(action, run, read.control) != NULL)
                action->looked_up = read.looked_up;
        }
    }
}

/* The missing operand of the content `doubt` is meant, and no step repeats the work of another one,
 * so accepting these is no disturbance. Nor is letting a compensation continue after a commit. */
static bool is_acceptable(struct bytes doubt)
{
    const struct bytes check = value_map_string(doubt, BYTES_LITERAL("check"));
    return bytes_equal(check, BYTES_LITERAL("missing-operand")) ||
           bytes_equal(check, BYTES_LITERAL("caught-effect")) ||
           doubt_is_about_kept_work(doubt_unpack(doubt).check);
}

static void acceptance_add(struct actions *actions, uint8_t run, struct bytes why)
{
    struct node_elements waits = elements_of(why, "waits");
    for (struct bytes wait; node_element_next(&waits, &wait);)
        if (value_map_part(wait, BYTES_LITERAL("incident")).size > 0 &&
            is_acceptable(value_map_part(wait, BYTES_LITERAL("doubt")))) {
            (void)command_add(actions_add(actions, ACTION_RESUME, "r%u.accept", run), run,
                              (struct msg_control){.act = CONTROL_RETRY, .accepts_doubt = true});
            return;
        }
}

void operator_actions_add(struct actions *actions, uint8_t run, const struct run_row *row)
{
    if (row->is_held && run_status_is_open(row->status))
        (void)command_add(actions_add(actions, ACTION_RESUME, "r%u", run), run,
                          (struct msg_control){.act = CONTROL_RESUME});
    if (row->submission.size > 0 && run_status_is_open(row->status))
        (void)command_add(actions_add(actions, ACTION_WITHDRAW, "r%u", run), run,
                          (struct msg_control){.act = CONTROL_WITHDRAW});

    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++)
        if ((commands[i].statuses >> row->status & 1) != 0)
            (void)command_add(
                actions_add(actions, commands[i].kind, "r%u%s", run, commands[i].variant), run,
                commands[i].control);

    const bool needs_operator = row->status == RUN_PAUSED || row->status == RUN_FAULTED ||
                                (row->unknown_count > 0 && !run_status_is_open(row->status));
    const bool settles = row->unknown_count > 0 && (actions->kinds >> ACTION_SETTLE & 1) != 0;
    if (!needs_operator && !settles)
        return;

    const struct bytes why = state_ask(actions->state, REQUEST_WHY, run, &actions->arena);
    advice_add(actions, ACTION_REPAIR, run, why);
    acceptance_add(actions, run, why);
    if ((actions->kinds >> ACTION_CHOICE & 1) != 0)
        advice_add(actions, ACTION_CHOICE, run, why);
    if (settles)
        statements_add(actions, run, why);
}

/* ---- applying them ---- */

/* A look-up is final: no earlier attempt takes effect afterwards. */
static void look_up(struct state *state, const struct action *action)
{
    struct books *books = &state->books;
    struct work *work = books_work(books, action->looked_up);
    struct calls *calls = books_calls(books, action->looked_up);
    if (calls == NULL)
        return;

    calls->effect = action->control.effect == EFFECT_DONE ? HAPPENED : NOT_HAPPENED;
    calls->state = ATTEMPT_NONE;
    calls->lost.step = 0;
    if (calls->effect == NOT_HAPPENED || calls == &work->undo)
        return;

    /* The operator must reverse the work if pawl has no compensation for it, or runs none. */
    const uint8_t status = books->runs[calls->run].status;
    work->excuses |= MAY_BE_UNLISTED;
    work->is_passed |= action->control.output.size > 0 || action->control.uses_late_report;
    if (!run_status_is_open(status) || (work->traits & TRAIT_SAFE) == 0)
        work->excuses |= MAY_REMAIN;
}

static bool has_question(struct state *state, uint8_t run)
{
    const struct bytes shown = state_ask(state, REQUEST_SHOW, run, &state->stage->arena);
    struct node_elements incidents = elements_of(shown, "incidents");
    for (struct bytes incident; node_element_next(&incidents, &incident);)
        if (has_member(incident, "kind", "outcome-unknown") &&
            value_kind_of(value_map_part(incident, BYTES_LITERAL("resolvedAt"))) == VALUE_NULL)
            return true;
    return false;
}

/* A failed child that an operator continues after its top run has finished is on its own. */
static bool is_independent(const struct books *books, uint8_t run)
{
    const uint8_t top = books_top(books, run);
    return books->runs[run].status == RUN_FAULTED && books->runs[top].status == RUN_COMPLETED;
}

/* Returns whether an ancestor was deleted, or the top run has completed. */
static bool is_orphan(const struct books *books, uint8_t run)
{
    const uint8_t parent = books->runs[run].parent;
    if (parent == NO_RUN)
        return false;

    const struct known_run *known = &books->runs[parent];
    return known->status == RUN_FORGOTTEN ||
           (known->status == RUN_COMPLETED && known->parent == NO_RUN) || is_orphan(books, parent);
}

/* Marks the work in doubt that no longer has to stop a later write. */
static void doubts_pass(struct books *books, const struct action *action)
{
    const struct msg_control *control = &action->control;
    const bool accepts = control->act == CONTROL_RETRY && control->accepts_doubt;
    for (uint8_t i = 0; i < books->work_count && accepts; i++)
        books->works[i].is_passed |= !books->works[i].forward.is_acknowledged;

    /* The parent may have caught the child's failure already, and has caught none of the new
     * attempt. `why` advises that retry only until then. */
    const struct known_run *target = &books->runs[action->run];
    const bool reopens_child = control->act == CONTROL_RETRY && action->kind != ACTION_REPAIR &&
                               target->status == RUN_FAULTED && target->parent != NO_RUN;
    for (uint8_t i = 0; i < books->work_count && reopens_child; i++)
        books->works[i].is_passed |= books->works[i].forward.run == action->run;
}

static void excuses_grant(struct state *state, const struct action *action)
{
    struct books *books = &state->books;
    const struct msg_control *control = &action->control;
    unsigned excuses = control->repeats ? MAY_REPEAT : 0;

    /* `skip` and `retry` also answer the question whether a step has happened. */
    const bool can_answer = control->act == CONTROL_SKIP || control->act == CONTROL_RETRY;
    const bool answers = can_answer && books->runs[action->run].status == RUN_PAUSED &&
                         has_question(state, action->run);
    if (answers)
        excuses |= MAY_BE_UNLISTED;

    /* That `skip` counts as the effect `none`, so a parent may run the work again. */
    if (answers && control->act == CONTROL_SKIP)
        excuses |= MAY_REPEAT;

    doubts_pass(books, action);

    /* `why` advises no such continuation, and its answer has a warning. */
    const bool continues = can_answer || control->act == CONTROL_MOVE || control->output.size > 0;
    if (continues && action->kind != ACTION_REPAIR && action->kind != ACTION_CHOICE &&
        books->runs[action->run].status == RUN_FAULTED && is_orphan(books, action->run))
        books->runs[action->run].is_continued_orphan = true;

    switch ((enum control_act)control->act) {
    case CONTROL_SKIP:
        excuses |= MAY_REMAIN | HAS_RESULT;
        books->is_forced = books->is_steered = true;
        break;
    case CONTROL_TERMINATE:
        excuses |= MAY_REMAIN;
        books->is_forced = books->is_steered = true;
        break;
    case CONTROL_MOVE:
        excuses |= MAY_REPEAT | HAS_RESULT;
        books->is_forced = books->is_steered = true;
        break;
    case CONTROL_FORK:
        books->is_steered = true;
        break;
    case CONTROL_DELETE:
    case CONTROL_DELETE_WITH_CHILDREN:
        excuses |= MAY_REMAIN | MAY_BE_UNLISTED;
        break;
    case CONTROL_GIVE_UP:
        books->is_forced = true;
        if (is_quarantined(state, action->run)) { /* that terminates it */
            excuses |= MAY_REMAIN;
            books->is_steered = true;
        }
        break;
    case CONTROL_RETRY:
    case CONTROL_SETTLE:
        books->is_steered |= action->kind != ACTION_REPAIR && is_independent(books, action->run);
        break;
    case CONTROL_CANCEL:
    case CONTROL_PAUSE:
    case CONTROL_RESUME:
    case CONTROL_SET:
    case CONTROL_MIGRATE:
    case CONTROL_SKIP_SIGNALS:
    case CONTROL_WITHDRAW:
        break;
    }
    books_excuse(books, action->run, excuses);
}

static void fork_follow(struct state *state, const struct action *action)
{
    struct books *books = &state->books;
    books->runs[books->run_count - 1].item = books->runs[action->run].item;

    struct id128 keeper;
    const struct bytes answer = state->stage->decision.answer;
    if (!id128_parse(value_map_string(answer, BYTES_LITERAL("undoneBy")), &keeper) ||
        books_run(books, keeper) != books->run_count - 1)
        return;

    /* The answer also names a fork that had nothing to take over. Such a fork is no heir of a run
     * that continues, or that has one. */
    struct run_row row;
    const bool exists = state_header(state, action->run, &state->stage->arena, &row);
    assert(exists);
    if (!id128_equal(row.heir, keeper) &&
        (run_status_is_open(row.status) || books->runs[action->run].heir != NO_RUN))
        return;

    books->runs[action->run].heir = books_run(books, keeper);
    books->runs[action->run].is_fully_inherited =
        bytes_equal(action->control.task, BYTES_LITERAL("q"));
}

/* No client can send CONTROL_WITHDRAW. The engine derives it from the request of the requester. */
static bool withdraw(struct state *state, uint8_t run)
{
    char id[37];
    id128_format(state->books.runs[run].id, id);
    state->books.runs[run].is_withdrawn = true;

    const struct msg_task_act task = {
        .namespace_name = NAMESPACE, .id = bytes_string(id), .act = TASK_WITHDRAW};
    if (!state_decide(state,
                      (struct command){.kind = CMD_TASK, .verb = VERB_REQUEST, .task = task}))
        return false;

    oracle_judge_withdrawal(state, run);
    return true;
}

bool operator_apply(struct state *state, const struct action *action)
{
    struct known_run *run = &state->books.runs[action->run];
    struct msg_control control = action->control;
    char new_id[16];
    (void)snprintf(new_id, sizeof new_id, "fork%u", state->books.run_count);
    control.namespace_name = NAMESPACE;
    control.run = run->id;
    if (control.act == CONTROL_FORK)
        control.new_id = bytes_string(new_id);

    /* The books come first, because the decision can dispatch. A rejection discards the state. */
    excuses_grant(state, action);
    if (control.act == CONTROL_WITHDRAW)
        return withdraw(state, action->run);
    if (control.effect != EFFECT_UNSTATED)
        look_up(state, action);
    if (control.act == CONTROL_PAUSE || control.act == CONTROL_RESUME ||
        control.act == CONTROL_TERMINATE || control.act == CONTROL_CANCEL) {
        run->is_stopped = control.act != CONTROL_RESUME;
        run->is_cancel_last = control.act == CONTROL_CANCEL;
    }

    const bool is_accepted =
        state_decide(state, (struct command){.kind = CMD_CONTROL, .control = control});
    if (!is_accepted && (action->kind == ACTION_REPAIR || action->kind == ACTION_CHOICE))
        state_fail(state, "stuck: the advice of why is rejected: %s",
                   state->stage->decision.diag.text);
    if (action->kind == ACTION_REPAIR && ++state->repair_count > REPAIRS_IN_TRACE_MAX)
        state_fail(state, "stuck: the repairs of why do not end");

    if (is_accepted && control.act == CONTROL_FORK)
        fork_follow(state, action);
    return is_accepted;
}
