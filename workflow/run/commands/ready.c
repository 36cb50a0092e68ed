/* CMD_DISPATCH: steps that waited for a worker are handed out to sessions with credit. */
#include "workflow/rows/planted.h"
#include "workflow/rows/values/patch.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/eval/priority.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/fire.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/state/value.h"
#include "workflow/run/throttle/turns.h"

/* How a step leaves a queue of a type that has limits. */
struct leaving {
    const struct queues *queues;
    struct queued queued;
};

/* ready: key of the step's row in TABLE_READY. */
static enum pawl_error ready_open(struct decide *decide, struct bytes ready, struct run *run_out,
                                  struct token **token_out)
{
    struct ready_place place;
    if (!key_ready_parse(ready, &place))
        return PAWL_E_CORRUPT;
    TRY(wf_run_load_header(decide, place.run, run_out));
    *token_out = wf_step_token(run_out, place.step);
    return *token_out != NULL ? PAWL_OK : PAWL_E_CORRUPT;
}

/* Hand out one ready step, or set it aside. leaving NULL: its type has no limits. has_left_out
 * false: nobody takes it. */
static enum pawl_error ready_take(struct decide *decide, struct bytes ready,
                                  struct leaving *leaving, bool *has_left_out)
{
    struct id128 session;
    struct token *token;
    struct run run;
    *has_left_out = false;
    TRY(ready_open(decide, ready, &run, &token));
    TRY(wf_version_enter(decide, &run));
    WF_PLANTED("dispatch", run.row.workflow_id);
    struct step_row step = token->row.awaited;
    const struct dispatch *dispatch = decide->context->dispatch;
    const struct bytes type = decide->command->type;
    const bool is_picky = step.has_large_value && !dispatch_all_take_large(dispatch, type);
    if (!(is_picky ? dispatch_pick_large : dispatch_pick)(dispatch, type, &decide->decision->draft,
                                                          &session)) {
        if (!is_picky)
            return PAWL_OK;
        *has_left_out = true;
        TRY(wf_step_set_aside(decide, &run, token));
        return wf_run_finish(decide, &run);
    }
    *has_left_out = true;
    if (!WF_MUTANT(STEP_HANDED_OUT_TWICE))
        TRY(wf_ready_delete(decide, &step, arena_copy(decide->arena, ready)));
    if (leaving != NULL)
        TRY(wf_step_admit(decide, &run, token, leaving->queues, &leaving->queued, &step));
    else
        step.queued = bytes_of(NULL, 0); /* the limits that there were are gone */
    run.queued_us = step.ready_us;
    TRY(wf_step_hand_out(decide, &run, token, &step, session));
    return wf_run_finish(decide, &run);
}

/* What handing out some steps takes, at most. */
struct weight {
    size_t bytes, writes;
};

/* One that leaves a queue moves both timers of each task around it. */
static size_t writes_of(const struct run_row *row)
{
    enum { OF_STEP = 12, OF_FRAME = 4 };
    const struct token_row *tokens = row->tokens.elements;
    size_t depth = 0;
    for (size_t i = 0; i < row->tokens.count; i++)
        depth = tokens[i].frames.count > depth ? tokens[i].frames.count : depth;
    return OF_STEP + OF_FRAME * depth;
}

static bool is_enough(const struct weight *weight)
{
    return weight->bytes >= DECISION_BYTES_MAX / 4 || weight->writes >= DECISION_WRITES_MAX * 3 / 4;
}

/* The header of a step's run, and the value that its arguments are, if they are one. */
static enum pawl_error step_touch(struct decide *decide, struct bytes ready, struct weight *weight,
                                  const struct step_row **step_out)
{
    struct ready_place place;
    struct run_row row;
    struct bytes header, value = {NULL, 0};
    if (!key_ready_parse(ready, &place))
        return PAWL_E_CORRUPT;
    TRY(changes_get(&decide->changes, TABLE_INSTANCE, key_run(decide->arena, place.run), &header));
    TRY(run_row_read(header, decide->arena, &row));
    const struct step_row *step = awaited_step(&row, place.step);
    if (step == NULL)
        return PAWL_E_CORRUPT;
    if (step->arguments_value != 0)
        TRY(stored_value_find(&decide->changes, place.run, &row.values, step->arguments_value,
                              VALUE_BORROWED, &value));
    weight->bytes += header.size + value.size;
    weight->writes += writes_of(&row);
    *step_out = step;
    return PAWL_OK;
}

/* Returns the error, after blaming it on the run of the ready step. */
static enum pawl_error step_blame(struct decide *decide, struct bytes ready, enum pawl_error error)
{
    struct ready_place place;
    if (key_ready_parse(ready, &place))
        wf_blame(decide, place.run);
    return error;
}

/* Ask for everything at once, so that what is missing is loaded at once. count becomes less when so
 * many are large: they must fit into one decision, and into memory at once. */
static enum pawl_error ready_touch(struct decide *decide, const struct row *rows, size_t *count)
{
    enum pawl_error first = PAWL_OK;
    struct weight weight = {0, 0};
    for (size_t i = 0; i < *count; i++) {
        const struct step_row *step;
        enum pawl_error error = step_touch(decide, rows[i].key, &weight, &step);
        if (error != PAWL_OK && first == PAWL_OK)
            first = step_blame(decide, rows[i].key, error);
        if (is_enough(&weight))
            *count = i + 1;
    }
    return first;
}

/* How many steps the sessions of a type would take now. */
static size_t free_count(struct decide *decide, struct bytes type, typeof(dispatch_pick) *pick)
{
    struct dispatch_draft trial = {.arena = decide->arena};
    struct id128 session;
    const size_t count_max = decide->command->is_for_one_run ? 1 : HANDOUTS_MAX;
    size_t count = 0;
    while (count < count_max && pick(decide->context->dispatch, type, &trial, &session))
        count++;
    return count;
}

/* So many of a type that has no limits. */
static enum pawl_error free_take(struct decide *decide, size_t room)
{
    struct front front;
    TRY(wf_front_find(decide, key_ready_prefix(decide->arena, decide->command->type), room,
                      &front));
    decide->decision->is_plain = front.is_usual;
    size_t count = front.count;
    TRY(ready_touch(decide, front.steps, &count));
    for (size_t i = 0; i < count; i++) {
        bool has_left;
        TRY(ready_take(decide, front.steps[i].key, NULL, &has_left));
        if (!has_left)
            return PAWL_OK;
    }
    decide->decision->has_more = front.count == room || count < front.count;
    return PAWL_OK;
}

/* ---- steps that have waited since before their type had these keys ---- */

static enum pawl_error step_is_astray(struct decide *decide, const struct queues *queues,
                                      const struct step_row *step, bool *is_astray_out)
{
    struct queued queued;
    TRY(wf_queued_read(decide, step, &queued));
    *is_astray_out = wf_queued_is_astray(queues, &queued);
    return PAWL_OK;
}

/* As ready_touch. astray_out: the first that is; NULL: all are where they belong. */
static enum pawl_error picks_touch(struct decide *decide, const struct queues *queues,
                                   const struct pick *picks, size_t *count,
                                   const struct pick **astray_out)
{
    enum pawl_error first = PAWL_OK;
    struct weight weight = {0, 0};
    *astray_out = NULL;
    for (size_t i = 0; i < *count; i++) {
        const struct step_row *step;
        bool is_astray = false;
        enum pawl_error error = step_touch(decide, picks[i].step, &weight, &step);
        if (error == PAWL_OK && queues->limit.key.size > 0 && *astray_out == NULL)
            error = step_is_astray(decide, queues, step, &is_astray);
        if (is_astray)
            *astray_out = &picks[i];
        if (error != PAWL_OK && first == PAWL_OK)
            first = step_blame(decide, picks[i].step, error);
        if (is_enough(&weight))
            *count = i + 1;
    }
    return first;
}

/* The key of the token's step needs a large member. */
static enum pawl_error keyless_stop(struct decide *decide, const struct queues *queues,
                                    struct run *run, struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    struct bytes arguments = step->arguments;
    struct doubt doubt;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &arguments));
    TRY(wf_queue_key_doubt(decide, queues, arguments, &doubt));

    TRY(wf_run_define(decide, run));
    TRY(wf_limit_key_fire(decide, run, token, doubt));
    TRY(wf_advance(decide, run));
    return wf_run_finish(decide, run);
}

/* It, and the next ones of its queue, come to that of their key. Nothing leaves meanwhile. */
static enum pawl_error astray_move(struct decide *decide, struct queues *queues,
                                   const struct pick *astray)
{
    struct front front;
    TRY(wf_front_find(decide, key_ready_queue(decide->arena, queues->type, astray->queued.key),
                      HANDOUTS_MAX, &front));
    front.steps[0].key = astray->step; /* if that is another, it comes next */
    TRY(ready_touch(decide, front.steps, &front.count));
    for (size_t i = 0; i < front.count && !wf_is_spent(decide); i++) {
        struct token *token;
        struct run run;
        bool is_astray;
        TRY(ready_open(decide, front.steps[i].key, &run, &token));
        TRY(step_is_astray(decide, queues, &token->row.awaited, &is_astray));
        if (!is_astray)
            continue;
        TRY(wf_step_requeue(decide, &run, token, queues));

        /* A stop can change any queue, so it has a decision of its own. */
        TRY(step_is_astray(decide, queues, &token->row.awaited, &is_astray));
        if (is_astray && i == 0)
            return keyless_stop(decide, queues, &run, token);
        TRY(wf_run_finish(decide, &run));
    }
    return PAWL_OK;
}

/* ---- steps with large values (dispatch.h, 8) ---- */

/* Returns as many steps to their queues as could be dispatched now. */
static enum pawl_error set_aside_review(struct decide *decide, bool *has_any_out)
{
    const struct view *view = decide->changes.view;
    const struct bytes begin = key_ready_prefix(decide->arena, decide->command->type);
    const struct bytes end = key_end(decide->arena, begin);
    struct dispatch_draft trial = {.arena = decide->arena};
    struct row first;
    size_t count = 0;
    *has_any_out = false;

    decide->decision->has_set_aside = true; /* until a session has credit for them */
    if (!dispatch_pick_large(decide->context->dispatch, decide->command->type, &trial,
                             &(struct id128){}))
        return PAWL_OK;
    TRY(view->scan(view->self, TABLE_SET_ASIDE, begin, end, 1, &first, &count));
    decide->decision->has_set_aside = *has_any_out = count > 0;
    if (count == 0)
        return PAWL_OK;

    const size_t room = free_count(decide, decide->command->type, dispatch_pick_large);
    struct row *rows = arena_array(decide->arena, room, sizeof *rows);
    TRY(view->scan(view->self, TABLE_SET_ASIDE, begin, end, room, rows, &count));
    TRY(ready_touch(decide, rows, &count));
    for (size_t i = 0; i < count && !wf_is_spent(decide); i++) {
        struct token *token;
        struct run run;
        TRY(ready_open(decide, rows[i].key, &run, &token));
        TRY(wf_step_bring_back(decide, &run, token));
        TRY(wf_run_finish(decide, &run));
    }
    return PAWL_OK;
}

/* A gate counts its picks before their sessions are known. If only some sessions take large values,
 * such a step is therefore picked alone. `count` becomes 0 if no session takes the first pick. */
static enum pawl_error large_pick_isolate(struct decide *decide, const struct pick *picks,
                                          size_t *count)
{
    if (dispatch_all_take_large(decide->context->dispatch, decide->command->type))
        return PAWL_OK;

    for (size_t i = 0; i < *count; i++) {
        const struct step_row *step;
        TRY(step_touch(decide, picks[i].step, &(struct weight){}, &step));
        if (step->has_large_value)
            *count = i > 0 ? i : free_count(decide, decide->command->type, dispatch_pick_large) > 0;
    }
    return PAWL_OK;
}

/* ---- steps behind gates ---- */

/* As many of them as the gates let leave. */
static enum pawl_error limited_take(struct decide *decide, struct queues *queues, size_t room)
{
    const uint64_t now_us = decide->context->now_us;
    const struct gate_room gate = wf_queues_room(decide, queues);
    struct pick *picks = arena_array(decide->arena, room, sizeof *picks);
    struct turns turns;
    bool are_reviewed = false;
    if (queues->limit.is_reviewed)
        TRY(wf_turns_review(decide, queues, &are_reviewed));
    if (are_reviewed)
        return PAWL_OK;
    if (gate.count == 0) {
        decide->decision->has_more = gate.until_us != 0;
        decide->decision->more_us = gate.until_us;
        return PAWL_OK;
    }
    TRY(wf_turns_load(decide, queues, room < gate.count ? room : gate.count, &turns));
    const size_t picked = wf_turns_pick(&turns, now_us, room, picks);
    size_t count = picked;
    const struct pick *astray;
    TRY(picks_touch(decide, queues, picks, &count, &astray));
    if (astray != NULL) {
        queues->whole = turns.whole;
        return astray_move(decide, queues, astray);
    }
    TRY(large_pick_isolate(decide, picks, &count));
    if (count == 0 && picked > 0) /* it is set aside */
        return ready_take(decide, picks[0].step, NULL, &(bool){false});
    if (count < picked)
        count = wf_turns_pick(&turns, now_us, count, picks);
    for (size_t i = 0; i < count; i++) {
        bool has_left;
        struct leaving leaving = {queues, picks[i].queued};
        TRY(ready_take(decide, picks[i].step, &leaving, &has_left));
        if (!has_left) /* there was credit for all of them */
            return PAWL_E_INTERNAL;
    }
    return wf_turns_end(decide, &turns);
}

enum pawl_error wf_ready(struct decide *decide)
{
    const size_t room = free_count(decide, decide->command->type, dispatch_pick);
    struct queues queues;
    bool is_limited;
    decide->decision->has_more = true; /* until fewer than there is room for were ready */
    TRY(wf_queues_get(decide, decide->command->type, &queues, &is_limited));
    if (room == 0)
        return PAWL_OK;

    bool has_brought_back;
    TRY(set_aside_review(decide, &has_brought_back));
    if (has_brought_back)
        return PAWL_OK; /* a scan would not see them yet */
    return is_limited ? limited_take(decide, &queues, room) : free_take(decide, room);
}
