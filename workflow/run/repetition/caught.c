#include "workflow/run/repetition/caught.h"

#include <assert.h>

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "proto/value/code_step.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/definition/clauses/request_form.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/derived/note.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/repetition/child_commit.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/storage/unknown.h"

/* ---- the row ---- */

/* In TABLE_TAKEN, which is deleted with its run, while the header's `caught_count` is above 0. */
struct caught_row {
    struct list steps; /* struct caught_step, the oldest first */
};

static const struct field caught_step_fields[] = {
    FIELD(struct caught_step, key, 1, FIELD_STRING),
    FIELD(struct caught_step, covered_by, 2, FIELD_STRING),
    FIELD(struct caught_step, own_key, 3, FIELD_STRING),
    FIELD(struct caught_step, task, 4, FIELD_STRING),
    FIELD(struct caught_step, type, 5, FIELD_STRING),
    FIELD(struct caught_step, operation_last, 6, FIELD_U32),
    FIELD(struct caught_step, is_caught, 7, FIELD_BOOL),
    FIELD(struct caught_step, has_happened, 8, FIELD_BOOL),
    FIELD(struct caught_step, step_last, 9, FIELD_U32),
};
static const struct schema schema_caught_step =
    SCHEMA("caught-step", struct caught_step, caught_step_fields);

static const struct field caught_row_fields[] = {
    FIELD(struct caught_row, steps, 1, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_caught_step),
};
static const struct schema schema_caught_row =
    SCHEMA("caught-row", struct caught_row, caught_row_fields);

/* The records of the run that is being decided. Its header has their count. */
struct caught {
    struct caught_step *steps;
    size_t capacity;
    bool is_stored, is_changed;
};

static struct bytes row_key(struct arena *arena, struct id128 run)
{
    return key_taken(arena, run, (const uint64_t[]){0x636175676874 /* "caught" */, 0});
}

static enum pawl_error records_read(const struct changes *rows, struct id128 run,
                                    const struct run_row *header, struct list *records_out)
{
    struct caught_row row = {};
    if (header->caught_count > 0)
        TRY(changes_get_row(rows, TABLE_TAKEN, row_key(rows->arena, run), &schema_caught_row,
                            &row));

    *records_out = row.steps;
    return row.steps.count == header->caught_count ? PAWL_OK : PAWL_E_CORRUPT;
}

static enum pawl_error records_load(struct decide *decide, struct run *run)
{
    struct list records;
    if (run->caught != NULL)
        return PAWL_OK;
    TRY(records_read(&decide->changes, run->id, &run->row, &records));

    run->caught = ARENA_NEW(decide->arena, struct caught);
    *run->caught = (struct caught){
        .steps = records.elements, .capacity = records.count, .is_stored = records.count > 0};
    return PAWL_OK;
}

enum pawl_error wf_caught_store(struct decide *decide, struct run *run)
{
    struct caught *caught = run->caught;
    const struct caught_row row = {{caught->steps, run->row.caught_count}};
    const struct bytes key = row_key(decide->arena, run->id);
    if (caught->is_changed && row.steps.count > 0)
        TRY(changes_put_row(&decide->changes, TABLE_TAKEN, key, &schema_caught_row, &row, false));
    else if (caught->is_changed && caught->is_stored)
        TRY(changes_delete(&decide->changes, TABLE_TAKEN, key));

    caught->is_stored = row.steps.count > 0;
    caught->is_changed = false;
    return PAWL_OK;
}

static struct caught_step *record_find(struct list records, struct bytes key)
{
    struct caught_step *steps = records.elements;
    for (size_t i = 0; i < records.count; i++)
        if (bytes_equal(steps[i].key, key))
            return &steps[i];
    return NULL;
}

static struct list records_of(const struct run *run)
{
    return (struct list){run->caught->steps, run->row.caught_count};
}

static void record_remove(struct run *run, struct caught_step *record)
{
    const size_t after = --run->row.caught_count - (size_t)(record - run->caught->steps);
    memmove(record, record + 1, after * sizeof *record);
    run->caught->is_changed = true;
}

/* Adds the record, unless the work has one. A full list stops the run without any further one. */
static enum pawl_error record_add(struct decide *decide, struct run *run, struct caught_step record)
{
    TRY(records_load(decide, run));
    struct caught *caught = run->caught;
    if (record_find(records_of(run), record.key) != NULL)
        return PAWL_OK;
    if (run->row.caught_count == UNKNOWN_LISTED_MAX)
        return PAWL_OK;

    ARENA_RESERVE(decide->arena, &caught->steps, &caught->capacity, run->row.caught_count + 1);
    caught->steps[run->row.caught_count++] = record;
    caught->is_changed = true;
    return PAWL_OK;
}

/* ---- the state of the work ---- */

static enum caught_state entry_state(const struct unknown_step *entry)
{
    const enum note note = note_of(entry);
    if ((note != NOTE_NONE && note != NOTE_HANDLED) || entry->is_compensated)
        return CAUGHT_IN_ORDER;
    if (entry->cause == LISTED_ACCEPTED)
        return CAUGHT_DONE;

    /* Other listed work has not failed: it has completed, or has never started. */
    return entry->cause == LISTED_OTHERWISE && !entry->is_interrupted ? CAUGHT_IN_DOUBT
                                                                      : CAUGHT_GONE;
}

static bool entry_may_have_effect(const struct unknown_step *entry)
{
    return id128_is_none(entry->child) && entry_state(entry) >= CAUGHT_IN_DOUBT;
}

/* Returns whether a cancel that is on its way to the run would list the step. It awaits one with a
 * compensation instead, and a subscription, which has no time of assignment, writes nothing. */
static bool is_running_write(const struct run_row *header, const struct step_row *step)
{
    const bool is_subscription = step_state_of(step) == STEP_OUT && step->assigned_s == 0;
    const bool is_in_doubt = wf_step_outcome(step) >= OUTCOME_UNKNOWN ||
                             (header->is_quarantined && wf_step_awaits_loss(step));
    return run_status_is_open(header->status) && wf_step_has_outcome(step) &&
           !step_is_turn(header, step) && !is_subscription && !step->has_compensation &&
           step->nature == NATURE_WRITE && step_state_of(step) != STEP_SHELVED && is_in_doubt;
}

static enum caught_state listed_state(const struct caught_view *owner, struct bytes key)
{
    const struct caught_step *record = record_find(owner->records, key);
    if (record != NULL && record->has_happened)
        return CAUGHT_DONE;

    const struct unknown_step *entries = owner->listed.elements;
    for (size_t i = 0; i < owner->listed.count; i++)
        if (bytes_equal(entries[i].key, key))
            return entry_state(&entries[i]);
    return CAUGHT_GONE;
}

#define COMMIT_SUFFIX "/commit"

/* The key of no step. It stands for any committing step of the child, or of its descendants. */
static struct bytes commit_key(struct decide *decide, struct id128 child)
{
    char id[37];
    id128_format(child, id);
    return wf_text(decide, "%s" COMMIT_SUFFIX, id);
}

static bool is_commit_key(struct bytes key)
{
    enum { ID_BYTES = 36 };
    return key.size > ID_BYTES && bytes_equal(bytes_of(key.data + ID_BYTES, key.size - ID_BYTES),
                                              BYTES_LITERAL(COMMIT_SUFFIX));
}

static enum caught_state commit_state(const struct run_row *child)
{
    if (wf_work_is_committed(child))
        return CAUGHT_DONE;
    return run_status_is_open(child->status) ? CAUGHT_IN_ORDER : CAUGHT_GONE;
}

static enum pawl_error descendant_state(const struct changes *rows, struct bytes key,
                                        enum caught_state *state_out)
{
    const struct id128 id = wf_key_run(key);
    struct run_row header;
    struct caught_view owner;
    *state_out = CAUGHT_GONE;
    const enum pawl_error error = find_header(rows, id, &header);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (is_commit_key(key)) {
        *state_out = commit_state(&header);
        return PAWL_OK;
    }

    TRY(wf_caught_view_read(rows, id, &header, NULL, &owner));
    *state_out = listed_state(&owner, key);

    const struct token_row *tokens = header.tokens.elements;
    for (size_t i = 0; i < header.tokens.count && *state_out == CAUGHT_GONE; i++) {
        struct bytes running;
        if (!is_running_write(&header, &tokens[i].awaited))
            continue;
        TRY(wf_idempotency_key(rows->arena, id, &tokens[i].awaited, &running));
        if (bytes_equal(running, key))
            *state_out = CAUGHT_IN_DOUBT;
    }
    return PAWL_OK;
}

static bool is_own(const struct caught_step *record)
{
    return bytes_equal(record->key, record->own_key);
}

static enum pawl_error state_find(const struct caught_view *view, const struct caught_step *record,
                                  enum caught_state *state_out)
{
    if (!is_own(record))
        return descendant_state(view->rows, record->key, state_out);
    *state_out = listed_state(view, record->key);
    return PAWL_OK;
}

enum pawl_error wf_caught_view_read(const struct changes *rows, struct id128 run,
                                    const struct run_row *row, const struct definition *definition,
                                    struct caught_view *view_out)
{
    struct unknown_row listed = {};
    if (row->unknown_count > 0)
        TRY(changes_get_row(rows, TABLE_ATTEMPT, key_run_number(rows->arena, run, 0),
                            &schema_unknown_row, &listed));

    *view_out = (struct caught_view){
        .rows = rows, .definition = definition, .run = run, .listed = listed.steps};
    return records_read(rows, run, row, &view_out->records);
}

enum pawl_error wf_caught_view(struct decide *decide, struct run *run, struct caught_view *view_out)
{
    TRY(records_load(decide, run));
    *view_out = (struct caught_view){.rows = &decide->changes,
                                     .definition = run->definition,
                                     .run = run->id,
                                     .records = records_of(run)};
    return run->row.unknown_count > 0 ? wf_unknown_list(decide, run, &view_out->listed) : PAWL_OK;
}

/* ---- where the work is ---- */

static bool has_fork(const struct run_row *row, struct id128 run)
{
    const struct run_fork *forks = row->forks.elements;
    for (size_t i = 0; i < row->forks.count; i++)
        if (id128_equal(forks[i].run, run))
            return true;
    return false;
}

enum pawl_error wf_settlement_reach(const struct changes *rows, struct id128 run,
                                    const struct run_row *header, struct id128 owner,
                                    bool *is_reachable_out)
{
    *is_reachable_out = id128_equal(owner, run);
    while (!*is_reachable_out && !id128_is_none(owner)) { /* each pass ascends one level */
        struct run_row row;
        const enum pawl_error error = find_run(rows, owner, &row);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
        if (!bytes_equal(row.namespace_name, header->namespace_name))
            return PAWL_OK;

        const bool is_earlier =
            run_has_continued(&row) && bytes_equal(row.workflow_id, header->workflow_id);
        owner = row.parent.run;
        *is_reachable_out = is_earlier || has_fork(&row, run) || id128_equal(owner, run);
    }
    return PAWL_OK;
}

static bool is_within(struct bytes pointer, const struct task *task)
{
    const struct bytes scope = task->pointer;
    return bytes_have_prefix(pointer, scope) &&
           (pointer.size == scope.size || pointer.data[scope.size] == '/');
}

/* Returns whether the step is in the task of the frame at `depth`, in the same visit of it. */
static bool is_in_task(const struct definition *definition, const struct task_frame *frames,
                       uint32_t depth, struct bytes pointer, struct bytes key)
{
    return is_within(pointer, definition->tasks[frames[depth].task]) &&
           wf_key_has_iterations(key, frames, depth);
}

/* The same for the token's innermost task, but in a loop or a function only for its own item. */
static bool is_inside(const struct run *run, const struct token *token, struct bytes pointer,
                      struct bytes key)
{
    const uint32_t depth = token->frame_count - 1;
    const struct task_frame *frame = &token->frames[depth];
    return is_in_task(run->definition, token->frames, depth, pointer, key) &&
           (!run->definition->tasks[frame->task]->is_batch ||
            wf_key_round(key, depth) == frame->round);
}

/* Returns whether the task at this place cannot depend on the failure: a function had requested it
 * before, or it is in another branch or item, which has its own variables. With `until`, a loop
 * starts further items because the earlier ones have failed. */
static bool is_independent(const struct definition *definition, struct caught_place place,
                           const struct caught_step *record)
{
    if (definition->is_code)
        return place.frames[1].round <= record->operation_last;

    for (uint32_t depth = 1; depth < place.frame_count; depth++) {
        const struct task *task = definition->tasks[place.frames[depth].task];
        if (!task_copies_context(task) || task->until != NULL ||
            !is_in_task(definition, place.frames, depth, record->task, record->own_key))
            continue;

        const struct task *branch = depth + 1 < place.frame_count
                                        ? definition->tasks[place.frames[depth + 1].task]
                                        : place.task;
        if (task->is_batch ? wf_key_round(record->own_key, depth) != place.frames[depth].round
                           : !is_within(record->task, branch))
            return true;
    }
    return false;
}

enum pawl_error wf_caught_obstacle_find(const struct caught_view *view, struct caught_place place,
                                        struct caught_obstacle *obstacle_out)
{
    const struct caught_step *records = view->records.elements;
    *obstacle_out = (struct caught_obstacle){.check = DOUBT_NONE};

    for (size_t i = 0; i < view->records.count && obstacle_out->check != DOUBT_CAUGHT_UNKNOWN;
         i++) {
        const struct caught_step *record = &records[i];
        enum caught_state state;
        if (!record->is_caught || is_independent(view->definition, place, record))
            continue;
        TRY(state_find(view, record, &state));
        if (state < CAUGHT_IN_DOUBT || (state == CAUGHT_DONE && obstacle_out->check != DOUBT_NONE))
            continue;

        /* The operations of a function share one task, and their names can be data. */
        *obstacle_out = (struct caught_obstacle){
            .check = state == CAUGHT_DONE ? DOUBT_CAUGHT_EFFECT : DOUBT_CAUGHT_UNKNOWN,
            .subject = view->definition->is_code ? record->type : record->task,
            .key = record->key,
            .is_own = is_own(record)};
    }
    return PAWL_OK;
}

enum pawl_error wf_caught_sweep(struct decide *decide, struct run *run, struct caught_place place)
{
    for (size_t i = run->row.caught_count; i-- > 0;) {
        struct caught_view view;
        TRY(wf_caught_view(decide, run, &view));
        struct caught_step *record = &run->caught->steps[i];
        if (is_independent(run->definition, place, record))
            continue;

        enum caught_state state;
        TRY(state_find(&view, record, &state));
        if (state == CAUGHT_GONE)
            record_remove(run, record);
    }
    return PAWL_OK;
}

/* ---- recording ---- */

static bool keeps_records(const struct decide *decide, const struct run *run)
{
    return run->reliving == NULL && decide->context->level >= LEVEL_DOUBTS;
}

static uint32_t operation_last_of(const struct run *run)
{
    return run->row.code.count > 0 ? run_code(&run->row)->operation_last : 0;
}

/* The work of one child of `run`, and of its descendants. */
struct family {
    struct decide *decide;
    struct run *run;
    struct caught_step model; /* of their records, without the key */
};

static enum pawl_error family_add(const struct family *family, struct bytes key)
{
    struct caught_step record = family->model;
    record.key = key;
    return record_add(family->decide, family->run, record);
}

static enum pawl_error family_collect(const struct family *family, struct id128 id,
                                      const struct run_row *header);

/* Collects the work of the steps that a descendant is still running, and of their children. */
static enum pawl_error running_collect(const struct family *family, struct id128 id,
                                       const struct run_row *header)
{
    const struct changes *rows = &family->decide->changes;
    const struct token_row *tokens = header->tokens.elements;

    for (size_t i = 0; i < header->tokens.count && run_status_is_open(header->status); i++) {
        const struct step_row *step = &tokens[i].awaited;
        if (is_running_write(header, step)) {
            struct bytes key;
            TRY(wf_idempotency_key(rows->arena, id, step, &key));
            TRY(family_add(family, key));
        }
        if (!step->is_child || step->is_undo || id128_is_none(step->session))
            continue;

        struct id128 child_id;
        struct run_row child;
        const enum pawl_error error = find_child(rows, id, step->session, &child_id, &child);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error);
        if (error == PAWL_OK && run_status_is_open(child.status))
            TRY(family_collect(family, child_id, &child));
    }
    return PAWL_OK;
}

/* An open child is left to running_collect, so that no run is visited twice. */
static enum pawl_error finished_collect(const struct family *family, struct id128 id)
{
    struct run_row header;
    const enum pawl_error error = find_header(&family->decide->changes, id, &header);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return run_status_is_open(header.status) ? PAWL_OK : family_collect(family, id, &header);
}

static enum pawl_error family_collect(const struct family *family, struct id128 id,
                                      const struct run_row *header)
{
    const bool has_completed = header->status == RUN_COMPLETED;
    struct caught_view view;
    if (has_completed && header->caught_count == 0)
        return PAWL_OK;
    TRY(wf_caught_view_read(&family->decide->changes, id, header, NULL, &view));

    const struct caught_step *records = view.records.elements;
    for (size_t i = 0; i < view.records.count; i++)
        if (records[i].is_caught || !has_completed)
            TRY(family_add(family, records[i].key));
    if (has_completed)
        return PAWL_OK;

    const struct unknown_step *entries = view.listed.elements;
    for (size_t i = 0; i < view.listed.count; i++) {
        if (!id128_is_none(entries[i].child))
            TRY(finished_collect(family, entries[i].child));
        else if (entry_may_have_effect(&entries[i]))
            TRY(family_add(family, entries[i].key));
    }
    return running_collect(family, id, header);
}

enum pawl_error wf_caught_child_note(struct decide *decide, struct run *run,
                                     const struct step_row *step)
{
    if (!step->is_child || step->is_undo || id128_is_none(step->session) ||
        !keeps_records(decide, run))
        return PAWL_OK;

    struct id128 id;
    struct run_row child;
    const enum pawl_error error = find_child(&decide->changes, run->id, step->session, &id, &child);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    struct family family = {.decide = decide,
                            .run = run,
                            .model = {.task = step->pointer,
                                      .type = step->type,
                                      .operation_last = operation_last_of(run),
                                      .step_last = run->row.step_last,
                                      .is_caught = step_state_of(step) == STEP_COMPLETED}};
    TRY(wf_idempotency_key(decide->arena, run->id, step, &family.model.own_key));
    TRY(family_collect(&family, id, &child));
    return run_status_is_open(child.status) ? family_add(&family, commit_key(decide, id)) : PAWL_OK;
}

enum pawl_error wf_caught_inherit(struct decide *decide, struct run *run, struct id128 earlier)
{
    struct run_row header;
    struct caught_view view;
    TRY(find_header(&decide->changes, earlier, &header));
    TRY(wf_caught_view_read(&decide->changes, earlier, &header, NULL, &view));

    const struct caught_step *records = view.records.elements;
    for (size_t i = 0; i < view.records.count; i++) {
        const struct caught_step *record = &records[i];
        enum caught_state state;
        TRY(state_find(&view, record, &state));
        if (!record->is_caught || state < CAUGHT_IN_DOUBT)
            continue;

        /* Without `operation_last`, no operation of the new run is independent of the failure. */
        const struct caught_step inherited = {
            .key = record->key, .task = record->task, .type = record->type, .is_caught = true};
        TRY(record_add(decide, run, inherited));
    }
    return PAWL_OK;
}

enum pawl_error wf_caught_fork(struct decide *decide, struct run *run, struct id128 original)
{
    struct run_row header;
    struct caught_view view;
    char id[37];
    TRY(find_header(&decide->changes, original, &header));
    TRY(wf_caught_view_read(&decide->changes, original, &header, NULL, &view));
    id128_format(run->id, id);

    const struct caught_step *records = view.records.elements;
    for (size_t i = 0; i < view.records.count; i++) {
        struct caught_step record = records[i];
        enum caught_state state;
        TRY(state_find(&view, &record, &state));
        if (!record.is_caught || record.step_last > run->row.step_last || state < CAUGHT_IN_DOUBT)
            continue;

        /* The work stays the original's, but its place is that of a step of the fork. */
        if (record.own_key.size > 0) {
            uint8_t *own_key = arena_room(decide->arena, record.own_key.size);
            memcpy(own_key, record.own_key.data, record.own_key.size);
            memcpy(own_key, id, sizeof id - 1);
            record.own_key.data = own_key;
        }
        record.has_happened = false;
        record.covered_by = bytes_of(NULL, 0);
        TRY(record_add(decide, run, record));
    }
    return PAWL_OK;
}

static struct caught_step record_of(const struct unknown_step *entry)
{
    return (struct caught_step){
        .key = entry->key, .own_key = entry->key, .task = entry->task, .type = entry->type};
}

/* After a migration, only its number shows that a step from before it is inside the task. */
static enum pawl_error work_catch(struct decide *decide, struct run *run, const struct token *token,
                                  uint32_t failed_step)
{
    struct caught_view view;
    if ((run->row.unknown_count | run->row.caught_count) == 0 || !keeps_records(decide, run))
        return PAWL_OK;
    TRY(wf_caught_view(decide, run, &view));

    const struct unknown_step *entries = view.listed.elements;
    struct bytes failed_key = {};
    for (size_t i = 0; i < view.listed.count; i++) {
        const struct unknown_step *entry = &entries[i];
        const bool has_failed = wf_unknown_has_number(entry, failed_step);
        if (has_failed)
            failed_key = entry->key;
        if (entry_may_have_effect(entry) &&
            (has_failed || is_inside(run, token, entry->task, entry->key)))
            TRY(record_add(decide, run, record_of(entry)));
    }

    for (size_t i = 0; i < run->row.caught_count; i++) {
        struct caught_step *record = &run->caught->steps[i];
        if (record->is_caught || (!bytes_equal(record->key, failed_key) &&
                                  !is_inside(run, token, record->task, record->own_key)))
            continue;
        record->is_caught = run->caught->is_changed = true;
        record->operation_last = operation_last_of(run);
        record->step_last = run->row.step_last;
    }
    return PAWL_OK;
}

enum pawl_error wf_caught_inside(struct decide *decide, struct run *run, const struct token *token)
{
    return work_catch(decide, run, token, 0);
}

enum pawl_error wf_caught_operation(struct decide *decide, struct run *run, uint32_t id)
{
    struct task_frame frames[] = {run->tokens->frames[0], {.task = CODE_FUNCTION, .round = id}};

    return wf_caught_inside(decide, run, &(struct token){.frames = frames, .frame_count = 2});
}

/* The next attempt of a `try` sends its steps under the same keys, and so fails or resolves them
 * again. A child would get new keys. */
static enum pawl_error work_release(struct decide *decide, struct run *run,
                                    const struct token *token)
{
    if (run->row.caught_count > 0)
        TRY(records_load(decide, run));

    for (size_t i = 0; i < run->row.caught_count; i++) {
        struct caught_step *record = &run->caught->steps[i];
        if (record->is_caught && is_own(record) && !record->has_happened &&
            is_inside(run, token, record->task, record->own_key)) {
            record->is_caught = false;
            run->caught->is_changed = true;
        }
    }
    return PAWL_OK;
}

/* All are looked at, so that what is not in memory is loaded at once. */
static enum pawl_error ended_children_note(struct decide *decide, struct run *run,
                                           const struct token *token)
{
    const struct token_row *places = run->failed.elements;
    const uint32_t depth = token->frame_count - 1;
    const bool is_item = wf_run_task(run, wf_token_top(token))->is_batch;
    enum pawl_error result = PAWL_OK;

    for (size_t i = 0; i < run->failed.count; i++) {
        const struct token place = {.frames = places[i].frames.elements,
                                    .frame_count = (uint32_t)places[i].frames.count};
        if (!places[i].awaited.is_child || wf_frames_shared(token, &place) <= depth ||
            (is_item && place.frames[depth].round != wf_token_top(token)->round))
            continue;

        const enum pawl_error error = wf_caught_child_note(decide, run, &places[i].awaited);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else
            TRY(error);
    }
    return result;
}

enum pawl_error wf_caught_fault(struct decide *decide, struct run *run, const struct token *token,
                                uint32_t failed_step)
{
    if (!keeps_records(decide, run) ||
        bytes_equal(decide->fault.problem.type, BYTES_LITERAL(REQUEST_EXIT_TYPE)))
        return PAWL_OK;
    TRY(ended_children_note(decide, run, token));

    /* A function is offered every error, and catches one only if a turn consumes it. A generated
     * definition has a `catch` for each step, and does not show what its code has caught. */
    if (run->definition->is_code || code_is_generated(definition_value(run->definition)))
        return PAWL_OK;
    return wf_token_top(token)->phase == PHASE_RETRY ? work_release(decide, run, token)
                                                     : work_catch(decide, run, token, failed_step);
}

static bool is_kind(const struct task *task, const char *key)
{
    return bytes_equal(bytes_string(task_extended(task)->kind->key), bytes_string(key));
}

bool wf_deadline_has_won(const struct run *run, const struct token *token)
{
    struct task *const *tasks = run->definition->tasks;
    const struct task_frame *frame = wf_token_top(token);
    if (!tasks[frame->task]->kind->has_branches)
        return false;

    bool has_loser = false;
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        has_loser |= wf_frames_shared(token, other) == token->frame_count &&
                     other->frame_count > token->frame_count;
    if (!has_loser)
        return false;

    const struct task *first = tasks[tasks[frame->task]->first];
    for (uint32_t i = 0; i < frame->branch; i++)
        first = tasks[first->last + 1];
    while (is_kind(first, "do") && task_extended(first)->first != 0)
        first = tasks[task_extended(first)->first];
    return is_kind(first, "wait");
}

/* ---- what resolves a record ---- */

enum pawl_error wf_caught_confirm(struct decide *decide, struct run *run, struct bytes key)
{
    const bool may_be_caught = run->tokens != NULL || run->row.parent.depth > 0 ||
                               run_has_continued(&run->row) || run->row.forks.count > 0;
    struct unknown_step *entry;
    if (!may_be_caught || !keeps_records(decide, run))
        return PAWL_OK;
    TRY(wf_unknown_find(decide, run, key, &entry));
    if (entry == NULL || !entry_may_have_effect(entry))
        return PAWL_OK;

    TRY(record_add(decide, run, record_of(entry)));
    struct caught_step *record = record_find(records_of(run), key);
    if (record == NULL)
        return PAWL_OK;
    record->covered_by = entry->covered_by;
    record->has_happened = run->caught->is_changed = true;
    return PAWL_OK;
}

enum pawl_error wf_caught_delete(struct decide *decide, struct run *run, struct bytes key)
{
    TRY(records_load(decide, run));

    struct caught_step *record = record_find(records_of(run), key);
    if (record != NULL)
        record_remove(run, record);
    return PAWL_OK;
}

enum pawl_error wf_caught_commit_rule_out(struct decide *decide, struct run *run,
                                          struct id128 child)
{
    return run->row.caught_count > 0 ? wf_caught_delete(decide, run, commit_key(decide, child))
                                     : PAWL_OK;
}

enum pawl_error wf_caught_complete(struct decide *decide, struct run *run,
                                   const struct step_row *step)
{
    struct bytes key;
    if (run->row.caught_count == 0 || !wf_step_has_outcome(step))
        return PAWL_OK;

    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    return wf_caught_delete(decide, run, key);
}

enum pawl_error wf_caught_compensate(struct decide *decide, struct run *run, struct bytes key)
{
    assert(key.size > 0);
    if (run->row.caught_count > 0)
        TRY(records_load(decide, run));

    for (size_t i = run->row.caught_count; i-- > 0;)
        if (bytes_equal(run->caught->steps[i].covered_by, key))
            record_remove(run, &run->caught->steps[i]);
    return PAWL_OK;
}
