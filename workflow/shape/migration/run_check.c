#include "workflow/shape/migration/run_check.h"

#include "proto/base/array.h"
#include "proto/memory/arena_try.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/loop.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/run/repair/migrate_data.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/value.h"
#include "workflow/shape/migration/changed_inputs.h"
#include "workflow/shape/migration/empty_fields.h"
#include "workflow/shape/migration/missing.h"
#include "workflow/shape/migration/skipped_approvals.h"
#include "workflow/shape/walk.h"

/* A fifth of lint's limit, because the leader decides nothing else meanwhile. */
enum { WORK_MAX = 4 * 1000 * 1000 };

struct run_check {
    struct decide *decide;
    struct run *run;
    struct data_check data;
    struct position *positions;
    size_t position_count, position_capacity;
    const struct known_value *values;
};

/* The tokens of a run share most of their values. */
struct known_value {
    uint32_t number;
    const struct shape *shape;
    const struct known_value *next;
};

/* Value number 0 gives `absent`. */
static enum pawl_error shape_get(struct run_check *check, uint32_t number,
                                 const struct shape *absent, const struct shape **shape_out)
{
    struct shapes *shapes = &check->data.shapes;
    const struct known_value *known = check->values;
    struct bytes value;
    for (; known != NULL && known->number != number; known = known->next)
        shapes->work++;
    *shape_out = known != NULL ? known->shape : absent;
    struct known_value *added =
        known == NULL && number != 0 ? shapes_alloc(shapes, 0, sizeof *added) : NULL;
    if (added == NULL)
        return PAWL_OK;
    TRY(wf_value_get(check->decide, check->run, number, &value));
    *shape_out = shape_of_value(shapes, value, ORIGIN_STORED);
    *added = (struct known_value){number, *shape_out, check->values};
    check->values = added;
    return PAWL_OK;
}

/* $context is that around `frame`, or the innermost one if `frame` is NULL. */
static enum pawl_error seed(struct run_check *check, const struct token *token,
                            const struct task_frame *frame, struct position position,
                            uint32_t value)
{
    const struct shape *empty = shape_of_value(&check->data.shapes, value_empty_map, ORIGIN_STORED);
    struct state state;
    TRY(shape_get(check, value, &shape_any, &state.data));
    TRY(shape_get(check, *wf_token_context(check->run, token, frame), empty, &state.context));
    data_check_seed(&check->data, position, state);
    return PAWL_OK;
}

static bool is_idle_lane(const struct run *run, const struct token *token)
{
    return branch_place(&token->row) == BRANCH_JOINED &&
           wf_run_task(run, wf_token_top(token))->is_batch;
}

/* Seeds the items that are running or have not started. `first` is the loop's first token. */
static enum pawl_error items_seed(struct run_check *check, const struct token *first,
                                  uint32_t depth)
{
    struct shapes *shapes = &check->data.shapes;
    const struct task_frame *last = &first->frames[depth];
    struct resumed_task *loop = &check->data.resumed->tasks[last->task].resumed;
    const struct shape *all = &shape_never;
    struct bytes items, item;
    TRY(wf_value_get(check->decide, check->run, last->items, &items));
    struct value_cursor cursor = value_cursor_of(items);
    for (const struct token *token = first; token != NULL && wf_frames_shared(first, token) > depth;
         token = token->next) {
        const struct task_frame *lane = &token->frames[depth];
        const bool is_idle = lane == wf_token_top(token) && is_idle_lane(check->run, token);
        last = lane->item_offset > last->item_offset ? lane : last;
        cursor.at = items.data + lane->item_offset;
        if (!is_idle && value_take(&cursor, &item) == PAWL_OK)
            all = shape_union(shapes, all, shape_of_value(shapes, item, ORIGIN_STORED));
    }
    loop->is_last_item |= loop->items == NULL;
    cursor.at = items.data + last->item_offset;
    for (size_t i = 0; !shapes->is_exhausted && value_take(&cursor, &item) == PAWL_OK; i++) {
        if (i == 0)
            continue;
        all = shape_union(shapes, all, shape_of_value(shapes, item, ORIGIN_STORED));
        loop->is_last_item = false;
    }
    data_check_seed_items(&check->data, last->task, shape_array(shapes, all, ORIGIN_STORED));
    return PAWL_OK;
}

/* Returns the first task of the list that the frame has run. */
static uint32_t list_of(const struct run *run, const struct task_frame *frame)
{
    const struct task *task = wf_run_task(run, frame);
    uint32_t first = frame->phase == PHASE_CATCH ? task->catch_spec->first : task->first;
    for (uint32_t i = 0; task->kind->has_branches && i < frame->branch; i++)
        first = run->definition->tasks[first]->last + 1;
    return first;
}

/* Sets `value_out` to the data at the position, or to 0 if it is not stored. */
static struct position position_of(const struct run *run, const struct token *token,
                                   uint32_t *value_out)
{
    const struct token_row *row = &token->row;
    if (token->move.kind == MOVE_ENTER) {
        *value_out = token->move.value;
        return (struct position){token->move.task, STAGE_ENTER};
    }
    *value_out = branch_place(row) == BRANCH_QUEUED ? run->row.input : row->value;
    if (row->task != 0 || token->frame_count == 0)
        return (struct position){row->task, STAGE_ENTER};
    const struct task_frame *top = wf_token_top(token);
    const struct task *task = wf_run_task(run, top);
    const bool has_returned =
        branch_parked_move(row) == MOVE_RESUME || branch_place(row) == BRANCH_JOINED;
    if (branch_parked_move(row) == MOVE_LEAVE || token_row_lacks_arguments(row) ||
        (has_returned && task->kind->resume == NULL))
        return (struct position){top->task, STAGE_RESULT};
    if (list_of(run, top) == 0 || task->extension != NULL)
        return (struct position){top->task, STAGE_OPEN};
    if (task->catch_spec != NULL && (!has_returned || top->phase == PHASE_RETRY)) {
        *value_out = wf_has_corrections(token) ? 0 : top->input;
        return task->first != 0 ? (struct position){task->first, STAGE_ENTER}
                                : (struct position){top->task, STAGE_OPEN};
    }
    if (top->phase == PHASE_TOLERATED)
        *value_out = 0;
    if (has_returned || top->phase == PHASE_TOLERATED)
        return (struct position){list_of(run, top), STAGE_LIST_END};
    return (struct position){top->task, STAGE_OPEN};
}

/* The frames before `shared` are those of the previous token. */
static enum pawl_error token_seed(struct run_check *check, const struct token *token,
                                  uint32_t shared)
{
    for (uint32_t i = shared; i < token->frame_count; i++) {
        const struct task_frame *frame = &token->frames[i];
        /* The next attempt of a `try` applies an operator's corrections to its input. */
        const bool is_corrected =
            wf_has_corrections(token) && wf_run_task(check->run, frame)->catch_spec != NULL;
        TRY(seed(check, token, frame, (struct position){frame->task, STAGE_OPEN},
                 is_corrected ? 0 : frame->input));
        if (wf_frame_is_loop(check->run->definition, frame))
            TRY(items_seed(check, token, i));
        else
            data_check_seed_items(&check->data, frame->task, &shape_any);
    }
    if (is_idle_lane(check->run, token))
        return PAWL_OK;
    uint32_t value;
    const struct position position = position_of(check->run, token, &value);
    ARENA_RESERVE(check->decide->arena, &check->positions, &check->position_capacity,
                  check->position_count + 1);
    check->positions[check->position_count++] = position;
    if (position.stage == STAGE_OPEN)
        return PAWL_OK;
    return seed(check, token, position.stage == STAGE_RESULT ? wf_token_top(token) : NULL, position,
                value);
}

static enum pawl_error limit_report(struct run_check *check)
{
    const struct shapes *shapes = &check->data.shapes;
    if (shapes->work <= shapes->work_max && !shapes->arena->is_past_limit)
        return PAWL_E_NO_MEMORY;
    check->run->is_unchecked = true;
    if (!id128_is_none(check->decide->command->request)) /* not part of a batch or a fork */
        return PAWL_OK;
    return wf_reject(check->decide, PAWL_E_CONFLICT,
                     REASON_WITH(check->decide->arena, MIGRATION_TOO_COMPLEX,
                                 named_text("version", check->run->definition->version)),
                     "cannot migrate to version %.*s: the definition or the data is too complex "
                     "to check; nothing was changed; migrate this run by itself",
                     TEXT_OF(check->run->definition->version));
}

static enum pawl_error tokens_check(struct run_check *check)
{
    const struct token *token, *previous = NULL;
    const struct shape *input;
    struct pawl_diag missing;
    check->data.shapes.work_max = WORK_MAX;
    TRY(shape_get(check, check->run->row.input, &shape_null, &input));
    data_flow_clear(check->data.resumed, input);
    wf_migration_tokens(check->decide, check->run, &token);
    for (; token != NULL; previous = token, token = token->next) {
        if (token->row.undoing.is_for_cancel || token->row.undoing.is_for_fault)
            return PAWL_OK; /* no further task starts */
        TRY(token_seed(check, token, previous != NULL ? wf_frames_shared(previous, token) : 0));
    }
    data_check_describe(&check->data, check->positions, check->position_count, true, &missing);
    if (check->data.shapes.is_exhausted)
        return limit_report(check);
    if (missing.text[0] == '\0')
        return PAWL_OK;

    const struct definition *to = check->run->definition;
    const char *remedy =
        definition_is_designed(to) && to->on_migrate != NULL
            ? "supply the new fields, or let the run finish in its version"
            : "set the missing data, or add a default with '//' to the new version";
    return wf_reject(check->decide, PAWL_E_CONFLICT,
                     REASON_WITH(check->decide->arena, MIGRATION_LACKS_DATA,
                                 named_text("version", check->run->definition->version),
                                 named_string("reads", missing.text)),
                     "cannot migrate to version %.*s: %s, which this run does not have; nothing "
                     "was changed; %s",
                     TEXT_OF(check->run->definition->version), missing.text, remedy);
}

/* Returns the lowest index of a task that the run is at, or can still reach. */
static uint32_t earliest_task(const struct run_check *check)
{
    const struct definition *to = check->run->definition;
    uint32_t earliest = to->task_count;
    for (size_t i = 0; i < check->position_count; i++)
        if (check->positions[i].task < earliest)
            earliest = check->positions[i].task;

    for (uint32_t i = to->task_count; i-- > 1;) {
        const struct task *task = to->tasks[i];
        if (task->last < earliest)
            continue;
        if (i < earliest && (task->kind->has_rounds || task_may_repeat(task)))
            earliest = i;

        struct way_on way;
        for (uint32_t number = 0; task_way(task, number, &way); number++)
            if (way.flow->kind == FLOW_TASK && way.flow->task < earliest)
                earliest = way.flow->task;
    }
    return earliest;
}

/* Lowers `first` to the targets of the jumps of the task at `index`, and of those around it. A
 * request that is being corrected thus repeats its round, and one that may yet be sent back does
 * not. */
static uint32_t jumps_follow(const struct definition *to, uint32_t index, uint32_t first)
{
    for (const struct task *task = to->tasks[index]; task->index != 0;
         task = to->tasks[task->owner])
        if (task->flow.kind == FLOW_TASK && task->flow.task < first)
            first = task->flow.task;
    return first;
}

/* Like earliest_task, but follows only the jumps of the tasks that the run is inside. */
static uint32_t first_task_ahead(const struct run_check *check)
{
    uint32_t first = check->run->definition->task_count;
    for (size_t i = 0; i < check->position_count; i++) {
        const uint32_t task = check->positions[i].task;
        first = jumps_follow(check->run->definition, task, task < first ? task : first);
    }
    return first;
}

static enum pawl_error approvals_report(struct run_check *check, const struct counterparts *tasks)
{
    const struct definition *to = check->run->definition;
    const struct token *token;
    wf_migration_tokens(check->decide, check->run, &token);
    for (; token != NULL && tasks->is_by_block; token = token->next) {
        const struct position position = position_of(check->run, token, &(uint32_t){0});
        const struct task *task = to->tasks[position.task], *owner = to->tasks[task->owner];
        uint32_t ahead = position.task;
        if (position.stage == STAGE_RESULT || position.stage == STAGE_LIST_END) {
            const bool ends_owner = position.stage == STAGE_LIST_END && !owner->kind->has_branches;
            ahead = (ends_owner ? owner : task)->last + 1;
        }

        const struct branch_progress branch = {token, position.task,
                                               jumps_follow(to, position.task, ahead)};
        TRY(skipped_approvals_report(check->decide, check->run, tasks, branch));
    }
    return PAWL_OK;
}

/* Rejects a migration that leaves out a value or an approval, unless the request accepts that. */
static enum pawl_error gaps_check(struct decide *decide, const struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    const struct bytes version = run->definition->version;
    if (control->act != CONTROL_MIGRATE || decide->context->level < LEVEL_ASKED_GAPS)
        return PAWL_OK;

    for (const struct consequence *each = run->consequences; each != NULL; each = each->next) {
        if (each->kind == CONSEQUENCE_VALUE_MISSING && !control->leaves_empty)
            return wf_reject(decide, PAWL_E_CONFLICT,
                             REASON_WITH(decide->arena, MIGRATION_LEAVES_EMPTY,
                                         named_text("version", version),
                                         named_text("title", each->title)),
                             "cannot migrate to version %.*s: it requires '%.*s', which this run "
                             "does not have; nothing was changed; supply the value, or accept that "
                             "it stays empty",
                             TEXT_OF(version), TEXT_OF(each->title));
        if (each->kind == CONSEQUENCE_APPROVAL_SKIPPED && !control->skips_approvals)
            return wf_reject(decide, PAWL_E_CONFLICT,
                             REASON_WITH(decide->arena, MIGRATION_SKIPS_APPROVAL,
                                         named_text("version", version),
                                         named_text("task", each->task->pointer)),
                             "cannot migrate to version %.*s: %.*s; nothing was changed; accept "
                             "that the approval is skipped, or let the run finish in its version",
                             TEXT_OF(version), TEXT_OF(each->message));
    }
    return PAWL_OK;
}

/* A task that has started keeps the input that it got, and the workflow's output is no input. */
static bool changes_run(const struct changed_input *change, uint32_t earliest)
{
    const bool is_producer_ahead =
        change->producer->index != 0 && change->producer->last >= earliest;
    return change->reader->index != 0 && (is_producer_ahead || change->reader->index > earliest);
}

static bool needs_acceptance(const struct decide *decide)
{
    const struct msg_control *control = &decide->command->control;
    return control->act == CONTROL_MIGRATE && !control->accepts_doubt &&
           decide->context->level >= LEVEL_DOUBTS;
}

static enum pawl_error input_reject(struct run_check *check, const struct changed_input *change)
{
    const struct bytes version = check->run->definition->version;
    return wf_reject(check->decide, PAWL_E_CONFLICT,
                     REASON_WITH(check->decide->arena, MIGRATION_CHANGES_INPUT,
                                 named_text("version", version),
                                 named_text("task", change->reader->pointer)),
                     "cannot migrate to version %.*s: %.*s; nothing was changed; pass the data on "
                     "with 'output: { as: $input }' in another version, or accept the change",
                     TEXT_OF(version), TEXT_OF(change->message));
}

/* A new producer that the run has passed will not run, and so replaces nothing. */
static enum pawl_error inputs_report(struct run_check *check, const struct counterparts *tasks)
{
    const uint32_t earliest = earliest_task(check);
    struct changed_input *each;
    TRY(changed_inputs_find(tasks, check->decide->arena, &each));
    for (; each != NULL; each = each->next) {
        const uint32_t producer = each->producer->index;
        const bool is_added = producer != 0 && tasks->back[producer] == 0;
        if (each->reader->last < earliest || (is_added && each->producer->last < earliest))
            continue;
        if (needs_acceptance(check->decide) && changes_run(each, earliest))
            return input_reject(check, each);

        const struct consequence consequence = {CONSEQUENCE_INPUT_CHANGED, each->reader,
                                                .message = each->message};
        if (wf_is_preview(check->decide))
            wf_consequence_add(check->decide, check->run, consequence);
    }
    return PAWL_OK;
}

enum pawl_error migrated_run_check(struct decide *decide, struct run *run,
                                   const struct counterparts *tasks)
{
    struct arena arena = {.limit = 0};
    ARENA_SCOPED_CHECKED(&arena);
    struct run_check check = {.decide = decide, .run = run};
    TRY(data_check_init(&check.data, tasks, &arena));
    TRY(tokens_check(&check));
    if (check.position_count > 0) {
        TRY(empty_fields_report(decide, run, tasks->from, first_task_ahead(&check)));
        TRY(approvals_report(&check, tasks));
    }
    TRY(gaps_check(decide, run));
    return wf_is_preview(decide) || needs_acceptance(decide) ? inputs_report(&check, tasks)
                                                             : PAWL_OK;
}
