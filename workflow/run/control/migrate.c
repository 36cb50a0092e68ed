/* A run goes on under another version of its definition.
 *
 * 1. Wherever it is, and for all that it could still undo, the other version must have a task: the
 * counterpart (definition/analysis/counterpart.h). All that is in the way is told at once, and then
 * nothing changes.
 * 2. What has begun goes on as it began: the step that a worker has, a wait until its moment, a
 * loop over its items, a time limit, what a compensation will be called with (unless the command
 * renews that).
 * 3. A call that no worker has begins anew if the other version calls otherwise; but not while
 * the child that had it has work that is not undone.
 * 4. Work keeps its idempotency key (name.c).
 */
#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/new_key.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/checkpoint.h"
#include "workflow/run/eval/output_filter.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/recovery/recovered.h"
#include "workflow/run/repair/items.h"
#include "workflow/run/repair/migrate_data.h"
#include "workflow/run/repair/migrate_deadlines.h"
#include "workflow/run/repair/migrate_function.h"
#include "workflow/run/repair/migrate_variables.h"
#include "workflow/run/repair/migrate_wrappers.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/renewals.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"

enum { NAMED_MAX = 4 }; /* tasks in a sentence */

enum obstacle {
    IS_MISSING,
    IS_ELSEWHERE,
    IS_OTHERWISE,
    HAS_OTHER_BRANCHES,
    HAS_OTHER_CONTEXT,
    COMES_AGAIN,
    IS_PASSED,
    IS_BEGUN,
    HAS_CHILD,
    HAS_EVENTS,
    HAS_DISCARDED,
    HAS_CHOSEN,
    LACKS_INPUT,
    HAS_LONG_HISTORY,
    HAS_OLD_INPUT,
    IS_BUSY,
    HAS_OTHER_COMMIT,
    HAS_OLD_VALUES,
    HAS_OLD_ITEMS,
    OBSTACLES,
};
static const char *const obstacle_texts[OBSTACLES] = {
    [IS_MISSING] = "missing in that version: map it to its replacement, or keep it",
    [IS_ELSEWHERE] =
        "in a task that the run has not entered: map it to another task, or let it finish",
    [IS_OTHERWISE] =
        "another kind of task in that version: map it to another task, or let it finish",
    [HAS_OTHER_BRANCHES] = "its branches differ, and have started: let it finish",
    [HAS_OTHER_CONTEXT] = "gains or loses 'context: shared', and has started: let it finish",
    [COMES_AGAIN] = "may be complete, but comes later in that version: rename it to run it again",
    [IS_PASSED] = "has not run, but comes earlier in that version: rename it to omit it",
    [IS_BEGUN] = "its call differs, and has started: let it finish, or skip it",
    [HAS_CHILD] = "its child differs, and has started: migrate the child and retry, or cancel it; "
                  "if it was cancelled, accept the repetition",
    [HAS_EVENTS] = "its filters differ, and it has events already: let it finish, or skip it",
    [HAS_DISCARDED] = "that version reads its output, which was discarded: add output.as to it",
    [HAS_CHOSEN] = "its chosen case is ambiguous in that version: keep its cases, or move the run",
    [LACKS_INPUT] = "its input is needed but no longer stored: specify the input",
    [HAS_LONG_HISTORY] = "its input is needed, and the history is too long to recover it: specify "
                         "the input of this one run, or read $workflow.input or $context instead",
    [HAS_OLD_INPUT] =
        "its compensation needs an input with the values that were set: specify the input",
    [IS_BUSY] = "has work in progress, and the blocks around it have changed: let it finish",
    [HAS_OLD_VALUES] = "may have taken effect with values that change: settle it, or let it finish",
    [HAS_OLD_ITEMS] = "is working on a list whose values change: let it finish",
    [HAS_OTHER_COMMIT] =
        "gains or loses 'commit', and may have taken effect: settle it, or let it finish",
};

/* Where the run is: a token, or where it has failed. */
struct place {
    struct token *token; /* NULL: it has failed */
    struct token_row *row;
    struct task_frame *frames;
    uint32_t frame_count;
    uint32_t anew;    /* task there that begins in the place of the innermost one; 0: none */
    uint32_t input;   /* of the innermost one, if it is not at hand; or of that one */
    uint32_t seen;    /* that input after `input.from`, if it was recovered; otherwise 0 */
    uint32_t task;    /* there, that the row names */
    struct flow flow; /* there, of the innermost one if that is about to be left */
};

struct migration {
    struct decide *decide;
    struct run *run;
    struct counterparts tasks;
    struct variables_plan variables;
    struct place *places;
    size_t place_count;
    struct met { /* what is in the way */
        enum obstacle obstacle;
        uint32_t task;
    } *met;
    size_t met_count, met_capacity;
    bool is_input_taken;
    bool changes_wrappers;
    struct observer *needs; /* not NULL: only find out what has to be recovered */
};

static const struct task *task_from(const struct migration *migration, uint32_t task)
{
    return migration->tasks.from->tasks[task];
}

/* Of a task that has one, or of the workflow. */
static const struct task *counterpart(const struct migration *migration, uint32_t task)
{
    return migration->tasks.to->tasks[migration->tasks.there[task]];
}

/* ---- what is in the way ---- */

static enum pawl_error meet(struct migration *migration, enum obstacle obstacle, uint32_t task)
{
    for (size_t i = 0; i < migration->met_count; i++)
        if (migration->met[i].obstacle == obstacle && migration->met[i].task == task)
            return PAWL_OK;
    ARENA_RESERVE(migration->decide->arena, &migration->met, &migration->met_capacity,
                  migration->met_count + 1);
    migration->met[migration->met_count++] = (struct met){obstacle, task};
    return PAWL_OK;
}

static void say(struct migration *migration, struct bytes text)
{
    buffer_append(migration->decide->scratch, text.data, text.size);
}

/* "/do/0/a, /do/1/b and others (why: what helps)" */
static void met_tell(struct migration *migration, enum obstacle obstacle, bool is_first)
{
    size_t count = 0;
    for (size_t i = 0; i < migration->met_count; i++) {
        if (migration->met[i].obstacle != obstacle || count++ >= NAMED_MAX)
            continue;
        say(migration, bytes_string(count > 1 ? ", " : is_first ? "" : "; "));
        say(migration, task_from(migration, migration->met[i].task)->pointer);
    }
    if (count > NAMED_MAX)
        say(migration, BYTES_LITERAL(" and others"));
    if (count == 0)
        return;
    say(migration, BYTES_LITERAL(" ("));
    say(migration, bytes_string(obstacle_texts[obstacle]));
    say(migration, BYTES_LITERAL(")"));
}

static enum pawl_error refuse(struct migration *migration)
{
    struct decide *decide = migration->decide;
    const struct bytes version = migration->tasks.to->version;
    const size_t begin = decide->scratch->size;
    struct bytes told;
    for (int obstacle = 0; obstacle < OBSTACLES; obstacle++)
        met_tell(migration, (enum obstacle)obstacle, decide->scratch->size == begin);
    TRY(wf_scratch_take(decide, begin, &told));

    bool is_met[OBSTACLES] = {false};
    for (size_t i = 0; i < migration->met_count; i++)
        is_met[migration->met[i].obstacle] = true;
    return wf_reject(
        decide, PAWL_E_CONFLICT,
        REASON_WITH(decide->arena, MIGRATION_BLOCKED, named_text("version", version),
                    named_flag("needsMapping",
                               is_met[IS_MISSING] || is_met[IS_ELSEWHERE] || is_met[IS_OTHERWISE]),
                    named_flag("needsInput", is_met[LACKS_INPUT] || is_met[HAS_LONG_HISTORY] ||
                                                 is_met[HAS_OLD_INPUT]),
                    named_flag("needsRepeat", is_met[HAS_CHILD]),
                    named_flag("isHistoryTooLong", is_met[HAS_LONG_HISTORY])),
        "cannot migrate to version %.*s: %.*s", TEXT_OF(version), (int)told.size,
        (const char *)told.data);
}

/* The run is at the task, or in it. entry_out 0: something is in the way. */
static enum pawl_error entry_find(struct migration *migration, uint32_t index, bool has_started,
                                  uint32_t *entry_out)
{
    *entry_out = 0;
    if (migration->tasks.there[index] == 0)
        return meet(migration, IS_MISSING, index);
    *entry_out = (has_started ? counterpart_started_entry
                              : counterpart_entry)(&migration->tasks, task_from(migration, index));
    return *entry_out != 0 ? PAWL_OK : meet(migration, IS_ELSEWHERE, index);
}

/* The run is at the task, and there at the entry. */
static enum pawl_error order_check(struct migration *migration, uint32_t index, uint32_t entry)
{
    for (uint32_t i = 1; i < migration->tasks.from->task_count; i++) {
        const enum task_order order = counterpart_order(&migration->tasks, index, entry, i);
        if (order != ORDER_KEPT)
            TRY(meet(migration, order == ORDER_AGAIN ? COMES_AGAIN : IS_PASSED, i));
    }
    return PAWL_OK;
}

/* ---- the innermost task ---- */

static struct task_frame *top_of(const struct place *place)
{
    return &place->frames[place->frame_count - 1];
}

/* When the run goes on from its failure, another expression says how long the task may take. */
static bool is_limit_asked(const struct migration *migration, const struct place *place,
                           uint32_t task)
{
    return place->token == NULL && counterpart(migration, task)->timeout.text != NULL &&
           !limit_is_same(&migration->tasks, task_from(migration, task));
}

/* What it has begun with, as it is given or known; 0: it is not. */
static enum pawl_error input_find(struct migration *migration, const struct place *place,
                                  uint32_t *input_out)
{
    struct decide *decide = migration->decide;
    const struct bytes given = decide->command->control.input;
    const struct step_row *step = &place->row->awaited;
    const struct task *task = task_from(migration, top_of(place)->task);
    *input_out = top_of(place)->raw_input;
    if (given.size > 0) {
        const struct task_at at = {place->frames, place->frame_count - 1, task->index};
        migration->is_input_taken = true;
        TRY(wf_correction_replace(decide, migration->run, at, given));
        return wf_value_add(decide, migration->run, given, input_out);
    }
    if (*input_out != 0 || step_state_of(step) == STEP_NONE ||
        !call_passes_input(migration->tasks.from, task))
        return PAWL_OK;
    *input_out = step->arguments_value;
    return *input_out != 0 ? PAWL_OK
                           : wf_value_add(decide, migration->run, step->arguments, input_out);
}

/* Returns true for a call whose arguments and result do not depend on its input. */
static bool ignores_input(const struct task *task)
{
    return task->kind->key != NULL && strcmp(task->kind->key, "call") == 0 && task->spec != NULL &&
           task->call_type.size > 0 && !task->reads_input && !task->reads_raw_input &&
           !task->keeps_input && task->input_schema.size == 0 && task->condition == NULL &&
           task->extension == NULL;
}

static enum pawl_error input_recover(struct migration *migration, struct place *place)
{
    const struct token at = {.frames = place->frames, .frame_count = place->frame_count};
    if (migration->needs != NULL)
        return wf_observer_want_input(migration->decide, migration->run, migration->needs, &at,
                                      &place->row->awaited);
    return wf_recovered_input(migration->decide, migration->run, &at, &place->input, &place->seen);
}

static enum obstacle input_obstacle(const struct migration *migration)
{
    const struct bytes recovered = wf_recovered(migration->decide);
    const bool is_too_long =
        recovered.size > 0 && bytes_equal(value_map_string(recovered, BYTES_LITERAL("cause")),
                                          BYTES_LITERAL(RECOVERY_TOO_LONG));
    return is_too_long ? HAS_LONG_HISTORY : LACKS_INPUT;
}

/* Returns whether a service may know the step's key together with its present arguments. */
static bool is_bound_to_arguments(const struct step_row *step)
{
    return !step->is_human && (step_is_running(step) || wf_step_is_unrepeatable(step) ||
                               wf_outcome_rule(wf_step_outcome(step))->renewal == RENEWAL_REJECTED);
}

static bool follows_record(const struct migration *migration, const struct task *task)
{
    return migration->tasks.is_by_block && migration->tasks.to->on_migrate != NULL &&
           task->spec != NULL && !task->reads_input;
}

/* The console sets the arguments of a block from its record. They must not override those that the
 * new version computes. */
static enum pawl_error arguments_reset(struct migration *migration, struct place *place)
{
    const struct task_at at = {place->frames, place->frame_count - 1, top_of(place)->task};
    TRY(wf_correction_replace(migration->decide, migration->run, at, value_empty_map));
    return wf_value_add(migration->decide, migration->run, value_empty_map, &place->input);
}

/* A step that no worker has is the other version's from now on: there it may even be a task of
 * another kind. */
static enum pawl_error innermost_check(struct migration *migration, struct place *place,
                                       uint32_t entry)
{
    const struct counterparts *tasks = &migration->tasks;
    const struct task_frame *frame = top_of(place);
    const struct task *from = task_from(migration, frame->task);
    const struct task *to = counterpart(migration, frame->task);
    const struct step_row *step = &place->row->awaited;
    const bool is_step = step_state_of(step) != STEP_NONE && !step->is_undo;
    const bool is_listening = branch_place(place->row) == BRANCH_LISTENING && frame->items == 0;
    const bool is_begun = (!is_step && !is_listening) || step_state_of(step) == STEP_OUT ||
                          (step_state_of(step) == STEP_DETACHED && !step->is_human) ||
                          wf_step_is_unrepeatable(step);
    if (is_step && !is_begun && place->token != NULL && to->is_at_most_once && step_was_out(step))
        return meet(migration, IS_BEGUN, frame->task);
    const bool may_have_effect =
        step->outcome >= OUTCOME_UNKNOWN || step->losses > 0 || step->was_handed_over;
    if (is_step && may_have_effect && !commit_is_same(from, to))
        return meet(migration, HAS_OTHER_COMMIT, frame->task);
    if (is_begun && entry != to->index)
        return meet(migration, IS_ELSEWHERE, frame->task);
    if (is_begun && from->kind != to->kind)
        return meet(migration, IS_OTHERWISE, frame->task);
    if (is_step && is_begun && !bytes_equal(from->call_type, to->call_type))
        return meet(migration, IS_BEGUN, frame->task);
    if (is_begun && !listen_is_same(tasks, from))
        return meet(migration, HAS_EVENTS, frame->task);
    const struct token at = {.frames = place->frames, .frame_count = place->frame_count};
    bool is_outdated;
    TRY(wf_plan_affects_step(&migration->variables, &at, step, &is_outdated));
    if (is_outdated && is_bound_to_arguments(step))
        return meet(migration, HAS_OLD_VALUES, frame->task);
    /* A task that starts again also starts a new race around it. */
    const uint32_t restart = from->last == from->index ? counterpart_entry(tasks, from) : entry;
    if (!is_begun && (is_outdated || entry != to->index || !listen_is_same(tasks, from) ||
                      !call_is_same(tasks->from, from, tasks->to, to)))
        place->anew = restart;
    bool has_child = false;
    if (place->anew != 0)
        TRY(wf_child_has_begun(migration->decide, migration->run, step, &has_child));
    if (has_child)
        return meet(migration, HAS_CHILD, frame->task);
    const bool needs_input = to->keeps_input || is_limit_asked(migration, place, frame->task);
    const bool is_given = migration->decide->command->control.input.size > 0;
    bool is_set = false, is_stale = false;
    if (is_step)
        TRY(wf_correction_check(migration->decide, migration->run, &at, &is_set, &is_stale));
    if (is_set && !is_given && follows_record(migration, to)) {
        if (place->anew != 0)
            return arguments_reset(migration, place);
        is_stale = false;
    }
    is_stale = is_stale && compensation_reads_anew(tasks, from); /* `set` has not seen that one */
    if (is_stale && !is_given && migration->run->reliving == NULL)
        return meet(migration, HAS_OLD_INPUT, frame->task);
    /* Earlier releases demanded the input of a human task, so histories and scripts give it. */
    const bool has_input = frame->input != 0 && !(is_given && from->is_human && !from->keeps_input);
    if (place->anew == 0 && (has_input || !needs_input) && !(is_stale && is_given))
        return PAWL_OK;
    if (is_set && is_given && !is_begun && !step->is_child) /* its arguments are made of that */
        place->anew = restart;
    TRY(input_find(migration, place, &place->input));
    if (place->input == 0 && place->anew == to->index && ignores_input(to))
        return wf_value_add(migration->decide, migration->run, value_empty_map, &place->input);
    if (place->input == 0 && !is_set)
        TRY(input_recover(migration, place));
    return place->input == 0 ? meet(migration, input_obstacle(migration), frame->task) : PAWL_OK;
}

/* ---- all that names a task ---- */

/* A task around others that have begun. */
static enum pawl_error outer_check(struct migration *migration, uint32_t task, uint32_t entry)
{
    if (entry != migration->tasks.there[task])
        return meet(migration, IS_ELSEWHERE, task);
    if (!counterpart_has_kind(&migration->tasks, task_from(migration, task)))
        return meet(migration, IS_OTHERWISE, task);
    if (!listen_is_same(&migration->tasks, task_from(migration, task)))
        return meet(migration, HAS_EVENTS, task);
    return PAWL_OK;
}

/* Where the task of a frame that is about to be left leads there; NULL: that is not clear. */
static const struct flow *flow_left(const struct migration *migration, const struct place *place)
{
    const struct task_frame *frame = top_of(place);
    const struct task *to = counterpart(migration, frame->task);
    const struct flow taken = {(enum flow_kind)place->row->flow, .task = place->row->flow_task};
    if (to->catch_spec != NULL)
        return frame->phase == PHASE_CATCH ? task_flow_caught(to) : &to->flow;
    return counterpart_flow(task_from(migration, frame->task), taken, to);
}

/* The same of the task that has ended inside an extension, whose `after` runs. */
static const struct flow *flow_extended(const struct migration *migration,
                                        const struct task_frame *frame)
{
    const struct task *inner = task_from(migration, frame->task)->extension->inner;
    struct way_on way;
    return counterpart_flow(inner, task_way(inner, frame->exit_way, &way) ? *way.flow : inner->flow,
                            counterpart(migration, frame->task));
}

/* What has ended and is not left yet leads where the other version says. */
static enum pawl_error flows_check(struct migration *migration, struct place *place)
{
    for (uint32_t i = 0; i < place->frame_count; i++) {
        const struct task_frame *frame = &place->frames[i];
        if (frame->phase == PHASE_AFTER && flow_extended(migration, frame) == NULL)
            TRY(meet(migration, HAS_CHOSEN,
                     task_extended(task_from(migration, frame->task))->index));
    }
    place->flow.kind = (enum flow_kind)place->row->flow; /* a parked `then: end` stays one */
    if (branch_parked_move(place->row) != MOVE_LEAVE)
        return PAWL_OK;
    const struct flow *flow = flow_left(migration, place);
    if (flow == NULL)
        return meet(migration, HAS_CHOSEN, top_of(place)->task);
    place->flow = *flow;
    return PAWL_OK;
}

/* Of the task that is next, or else of the innermost one. */
static enum pawl_error place_order_check(struct migration *migration, const struct place *place)
{
    const struct token_row *row = place->row;
    if (row->task != 0)
        return order_check(migration, row->task, place->task);
    if (place->flow.task != 0 && migration->tasks.there[row->flow_task] == place->flow.task)
        return order_check(migration, row->flow_task, place->flow.task);
    if (place->frame_count <= 1) /* all is done, or nothing has begun */
        return PAWL_OK;
    const uint32_t task = top_of(place)->task;
    return order_check(migration, task,
                       place->anew != 0 ? place->anew : migration->tasks.there[task]);
}

static enum pawl_error place_check(struct migration *migration, struct place *place)
{
    const size_t met_count = migration->met_count;
    const struct token_row *row = place->row;
    uint32_t entry;
    for (uint32_t i = 1; i < place->frame_count && migration->met_count == met_count; i++) {
        const uint32_t task = place->frames[i].task;
        if (counterpart_leaves(&migration->tasks, task_from(migration, task),
                               task_from(migration, top_of(place)->task)))
            continue;
        TRY(entry_find(migration, task, true, &entry));
        if (entry != 0 && task_from(migration, task)->kind->has_branches &&
            !counterpart_has_branches(&migration->tasks, task_from(migration, task)))
            TRY(meet(migration, HAS_OTHER_BRANCHES, task));
        else if (entry != 0 && task_from(migration, task)->kind->has_branches &&
                 task_from(migration, task)->shares_context !=
                     migration->tasks.to->tasks[migration->tasks.there[task]]->shares_context)
            TRY(meet(migration, HAS_OTHER_CONTEXT, task));
        else if (entry != 0 && counterpart_misses_items(&migration->tasks, task) &&
                 frame_has_discarded(&place->frames[i]))
            TRY(meet(migration, HAS_DISCARDED, task));
        else if (entry != 0)
            TRY(i + 1 == place->frame_count ? innermost_check(migration, place, entry)
                                            : outer_check(migration, task, entry));
    }
    if (migration->met_count > met_count) /* so it is with all that stands inside */
        return PAWL_OK;
    TRY(flows_check(migration, place));
    if (row->task != 0)
        TRY(entry_find(migration, row->task, false, &place->task));
    return migration->met_count == met_count ? place_order_check(migration, place) : PAWL_OK;
}

static void places_open(struct migration *migration)
{
    struct run *run = migration->run;
    struct token_row *failed = run->failed.elements;
    size_t count = run->failed.count;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        count++;
    migration->places = arena_array(migration->decide->arena, count, sizeof *migration->places);
    struct place *place = migration->places;
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        *place++ = (struct place){.token = token,
                                  .row = &token->row,
                                  .frames = token->frames,
                                  .frame_count = token->frame_count};
    for (size_t i = 0; i < run->failed.count; i++)
        *place++ = (struct place){.row = &failed[i],
                                  .frames = failed[i].frames.elements,
                                  .frame_count = (uint32_t)failed[i].frames.count};
    migration->place_count = count;
}

/* Until its round is undone, a "Send back" is an error that has the name of its correction. */
static bool may_hold_exit(const struct place *place)
{
    for (uint32_t i = 0; i < place->frame_count; i++)
        if (place->frames[i].phase == PHASE_CATCH)
            return true;
    return branch_is_in_drain(place->row);
}

static enum pawl_error wrappers_check(struct migration *migration)
{
    const struct place *places = migration->places, *end = places + migration->place_count;
    for (const struct place *place = places; place < end; place++) {
        const uint32_t kept_count = place->frame_count - (place->anew != 0);
        if (wf_wrappers_differ(&migration->tasks, place->frames, kept_count))
            migration->changes_wrappers = true;
        if (migration->tasks.renaming.has_send_back && may_hold_exit(place))
            TRY(meet(migration, IS_BUSY, top_of(place)->task));
    }

    for (const struct place *place = places; migration->changes_wrappers && place < end; place++)
        if (place->token == NULL ||
            !wf_wrappers_can_change(migration->run, &migration->tasks, place->token))
            TRY(meet(migration, IS_BUSY, top_of(place)->task));
    return PAWL_OK;
}

static enum pawl_error loops_check(struct migration *migration)
{
    struct token previous = {.frame_count = 0};
    for (size_t i = 0; i < migration->place_count && migration->variables.contexts != NULL; i++) {
        const struct place *place = &migration->places[i];
        const struct token at = {.frames = place->frames, .frame_count = place->frame_count};
        for (uint32_t depth = wf_frames_shared(&previous, &at); depth < at.frame_count; depth++) {
            bool is_outdated;
            TRY(wf_plan_affects_loop(&migration->variables, &at, depth, &is_outdated));
            if (is_outdated)
                TRY(meet(migration, HAS_OLD_ITEMS, at.frames[depth].task));
        }
        previous = at;
    }
    return PAWL_OK;
}

static enum pawl_error all_check(struct migration *migration)
{
    const struct run *run = migration->run;
    for (size_t i = 0; i < migration->place_count; i++)
        TRY(place_check(migration, &migration->places[i]));
    for (size_t i = 0; i < run->undo_count; i++)
        if (migration->tasks.there[run->undos[i].task] == 0)
            TRY(meet(migration, IS_MISSING, run->undos[i].task));
        else if (run->undos[i].is_commit &&
                 !commit_is_same(run->definition->tasks[run->undos[i].task],
                                 counterpart(migration, run->undos[i].task)))
            TRY(meet(migration, HAS_OTHER_COMMIT, run->undos[i].task));
    TRY(loops_check(migration));
    if (migration->met_count == 0 && migration->tasks.is_by_block)
        TRY(wrappers_check(migration));
    if (migration->met_count > 0)
        return refuse(migration);
    if (migration->decide->command->control.input.size == 0 || migration->is_input_taken)
        return PAWL_OK;
    return wf_reject(migration->decide, PAWL_E_CONFLICT, REASON(INPUT_UNUSED),
                     "no task of the run restarts, so the input has no effect");
}

/* ---- what would be ---- */

static void becomes_pack(struct migration *migration, uint32_t task, const char *how)
{
    struct buffer *out = migration->decide->scratch;
    pack_map(out, 3);
    pack_pair_string(out, "before", task_from(migration, task)->pointer);
    pack_pair_string(out, "after", counterpart(migration, task)->pointer);
    pack_text(out, "how");
    pack_text(out, how);
}

static bool is_told(const struct run *run, size_t undo)
{
    for (size_t i = 0; i < undo; i++)
        if (run->undos[i].task == run->undos[undo].task)
            return true;
    return run->undos[undo].is_commit; /* which is no compensation */
}

/* What is at each place of the run, and what it could undo. */
static enum pawl_error mapping_pack(struct migration *migration)
{
    struct run *run = migration->run;
    struct buffer *out = migration->decide->scratch;
    const size_t begin = out->size;
    uint32_t undone_count = 0;
    for (size_t i = 0; i < run->undo_count; i++)
        undone_count += !is_told(run, i);
    pack_array(out, (uint32_t)migration->place_count + undone_count);
    for (size_t i = 0; i < migration->place_count; i++) {
        const struct place *place = &migration->places[i];
        const bool is_ahead = place->row->task != 0 || place->frame_count == 0;
        becomes_pack(migration, is_ahead ? place->row->task : top_of(place)->task,
                     is_ahead || place->anew != 0 ? "begins" : "goes on");
    }
    for (size_t i = 0; i < run->undo_count; i++)
        if (!is_told(run, i))
            becomes_pack(migration, run->undos[i].task, "can be undone");
    return wf_scratch_take(migration->decide, begin, &run->mapping);
}

/* ---- the run as the other version has it ---- */

/* What begins anew is given up first, as its own version says. */
static enum pawl_error place_leave(struct migration *migration, struct place *place)
{
    struct decide *decide = migration->decide;
    place->frame_count--;
    if (place->token == NULL) {
        place->row->frames.count--;
        TRY(wf_key_remember(decide, migration->run, place->row));
        wf_place_drop_step(place->row);
        return PAWL_OK;
    }
    if (branch_state_of(place->row).tag == BRANCH_FAILED) {
        TRY(wf_key_remember(decide, migration->run, place->row));
        wf_place_drop_step(place->row); /* it stays stopped, as a failed run does */
        return wf_frame_pop(decide, migration->run, place->token);
    }
    const enum pawl_error error = wf_token_interrupt(decide, migration->run, place->token);
    if (error == PAWL_E_EXPRESSION)
        return wf_refuse_fault(decide, "cannot record the compensation of the current step");
    TRY(error);
    return wf_frame_pop(decide, migration->run, place->token);
}

static void step_carry(const struct migration *migration, struct step_row *step)
{
    const struct task *to = counterpart(migration, step->task);
    if (step->name.pointer.size == 0)
        step->name = (struct task_name){step->task, step->pointer};
    if (step->name.task == to->index && bytes_equal(step->name.pointer, to->pointer))
        step->name = (struct task_name){.task = 0};
    step->task = to->index;
    step->pointer = to->pointer;
    step->is_at_most_once |= to->is_at_most_once; /* from now on */
    if (!step->is_undo)                           /* from its next dispatch on */
        step->attempt_timeout_us = to->attempt_timeout_us;
    if (step->nature == NATURE_HARMLESS && !to->is_harmless)
        step->nature = NATURE_WRITE;
    step->has_compensation |= to->is_committing_step && step_state_of(step) != STEP_OUT;
}

/* A new `output.as` is the usual repair of a result that is too large. An assignment that a worker
 * has must remain as it was sent. */
static enum pawl_error filter_renew(const struct migration *migration, struct step_row *step)
{
    if (step_state_of(step) == STEP_NONE || step_state_of(step) == STEP_OUT || step->is_undo)
        return PAWL_OK;
    return wf_output_filter_assign(migration->decide, counterpart(migration, step->task), step);
}

static void place_carry(const struct migration *migration, struct place *place)
{
    const uint32_t *there = migration->tasks.there;
    struct token_row *row = place->row;
    for (uint32_t i = 0; i < place->frame_count; i++) {
        struct task_frame *frame = &place->frames[i];
        if (is_limit_asked(migration, place, frame->task))
            frame->timeout_us = 0;
        if (frame->phase == PHASE_AFTER)
            frame->exit_way = task_way_find(counterpart(migration, frame->task)->extension->inner,
                                            flow_extended(migration, frame));
        frame->task = there[frame->task];
    }
    row->task = place->task;
    row->flow = (uint8_t)place->flow.kind;
    row->flow_task = place->flow.task;
    row->undoing.scope = there[row->undoing.scope];
    if (step_state_of(&row->awaited) != STEP_NONE && !row->awaited.is_undo)
        step_carry(migration, &row->awaited);
    if (place->anew == 0 && place->input != 0) {
        top_of(place)->raw_input = place->input;
        top_of(place)->input = place->seen != 0 ? place->seen : place->input;
    } else if (place->anew != 0 && place->token != NULL &&
               branch_state_of(row).tag != BRANCH_FAILED) {
        wf_token_enter(place->token, place->anew, place->input);
    } else if (place->anew != 0) {
        wf_place_park(row, MOVE_ENTER);
        row->task = place->anew;
        row->value = place->input;
    }
}

/* Tokens that are inside of one try wait for one retry. */
static bool is_carried(const struct migration *migration, size_t end, uint32_t number)
{
    for (size_t i = 0; i < end; i++)
        for (uint32_t k = 0; k < migration->places[i].frame_count; k++)
            if (migration->places[i].frames[k].retried_step == number)
                return true;
    return false;
}

/* The row of the step whose failure has made a try run again: its call finds it by its task. */
static enum pawl_error retried_carry(struct migration *migration, uint32_t number)
{
    struct changes *changes = &migration->decide->changes;
    const struct bytes key = key_run_number(migration->decide->arena, migration->run->id, number);
    struct step_row step;
    TRY(changes_get_row(changes, TABLE_STEP, key, &schema_step_row, &step));
    if (step.pointer.size == 0) {
        step.pointer = task_from(migration, step.task)->pointer;
        step.type = task_from(migration, step.task)->call_type;
    }
    step.task = migration->tasks.there[step.task]; /* 0: no call's any more */
    return changes_put_row(changes, TABLE_STEP, key, &schema_step_row, &step, false);
}

static enum pawl_error steps_carry(struct migration *migration)
{
    for (size_t i = 0; i < migration->place_count; i++)
        for (uint32_t k = 0; k < migration->places[i].frame_count; k++) {
            const uint32_t number = migration->places[i].frames[k].retried_step;
            if (number != 0 && !is_carried(migration, i, number))
                TRY(retried_carry(migration, number));
        }
    return PAWL_OK;
}

static enum pawl_error carry(struct migration *migration)
{
    struct run *run = migration->run;
    for (size_t i = 0; i < migration->place_count; i++)
        if (migration->places[i].anew != 0)
            TRY(place_leave(migration, &migration->places[i]));
    TRY(wf_plan_apply(&migration->variables));
    TRY(steps_carry(migration));
    TRY(wf_version_change(migration->decide, run, migration->tasks.to));
    for (size_t i = 0; i < migration->place_count; i++) {
        TRY(filter_renew(migration, &migration->places[i].row->awaited));
        place_carry(migration, &migration->places[i]);
    }
    for (size_t i = 0; i < run->undo_count; i++)
        run->undos[i].task = migration->tasks.there[run->undos[i].task];
    struct stopping_child *stopping = run->row.stopping.children.elements;
    for (size_t i = 0; i < run->row.stopping.children.count; i++)
        stopping[i].task = migration->tasks.there[stopping[i].task];
    if (migration->changes_wrappers)
        TRY(wf_wrappers_change(migration->decide, run));
    wf_visits_carry(run, migration->tasks.there);
    TRY(wf_renewals_carry(migration->decide, run, migration->tasks.there));
    wf_checkpoints_carry(run, migration->tasks.there);
    return wf_names_carry(migration->decide, run, &migration->tasks);
}

static enum pawl_error tasks_find(struct migration *migration)
{
    struct decide *decide = migration->decide;
    const struct msg_control *control = &decide->command->control;
    struct run_row other = migration->run->row;
    const struct definition *to;
    other.version = control->version;
    if (migration->needs != NULL) /* a decision has resolved it already */
        TRY(wf_version_resolve(decide, other.namespace_name, other.definition, &other.version));
    TRY(wf_version_get(decide, &other, &to));
    /* A repeated renewal finds runs at the target version, to which its map no longer applies. */
    const bool is_there = bytes_equal(other.version, migration->run->row.version);
    const bool is_by_block = !control->ignores_blocks;
    const enum pawl_error error = (is_by_block ? counterparts_find_by_block : counterparts_find)(
        migration->run->definition, to, is_there ? bytes_of(NULL, 0) : control->map, decide->arena,
        &migration->tasks, &decide->decision->diag);
    if (error == PAWL_E_INVALID)
        decide->decision->reason =
            REASON_WITH(decide->arena, INVALID_TASK_MAP, named_text("version", control->version));
    return error;
}

enum pawl_error wf_migration_needs(struct decide *decide, struct run *run,
                                   struct observer *observer)
{
    struct migration migration = {.decide = decide, .run = run, .needs = observer};
    TRY(tasks_find(&migration));
    observer->target = migration.tasks.to;
    if (run->definition->is_code)
        return PAWL_OK;

    TRY(wf_variables_plan(decide, run, migration.tasks.to, &migration.variables));
    places_open(&migration);
    for (size_t i = 0; i < migration.place_count; i++)
        TRY(place_check(&migration, &migration.places[i]));

    for (size_t i = 0; i < run->undo_count && decide->command->control.renews_compensations; i++)
        if (!run->undos[i].is_commit)
            TRY(wf_observer_want_compensation(decide, run, observer, run->undos[i].number,
                                              counterpart(&migration, run->undos[i].task)));
    return PAWL_OK;
}

static enum pawl_error compensations_carry(struct migration *migration)
{
    struct run *run = migration->run;
    if (migration->decide->command->control.renews_compensations)
        return wf_migration_renew(migration->decide, run);
    for (size_t i = 0; i < run->undo_count; i++)
        run->outdated_count +=
            !compensation_is_same(&migration->tasks, task_from(migration, run->undos[i].task));
    return PAWL_OK;
}

enum pawl_error wf_migrate(struct decide *decide, struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    struct migration migration = {.decide = decide, .run = run};
    const bool renews = control->renews_compensations || control->renews_deadlines;
    if (renews && bytes_equal(control->version, run->row.version)) {
        if (control->renews_compensations)
            TRY(wf_migration_renew(decide, run));
        return wf_migration_deadlines(decide, run, NULL);
    }
    TRY(tasks_find(&migration));
    if (run->definition->is_code || migration.tasks.to->is_code)
        return wf_function_migrate(decide, run, migration.tasks.to);

    TRY(wf_items_migration_check(decide, run, &migration.tasks));
    if (!run->definition->reads_starter)
        TRY(wf_starter_require(decide, &run->row, migration.tasks.to));
    TRY(wf_variables_plan(decide, run, migration.tasks.to, &migration.variables));
    places_open(&migration);
    TRY(all_check(&migration));
    if (control->is_dry_run)
        TRY(mapping_pack(&migration));
    TRY(compensations_carry(&migration));
    TRY(carry(&migration));
    TRY(wf_migration_deadlines(decide, run, &migration.tasks));
    return wf_migration_data_check(decide, run, &migration.tasks);
}
