#include "workflow/rows/state.h"

#include <assert.h>

#include "proto/codec/codec_delta.h"
#include "proto/codec/codec_loops.h"
#include "workflow/rows/listings/listings.h"

/* A fence among the fields around it, with four keys: most rows of a step have two. */
#define FENCE(structure, member, key)                                                              \
    FIELD(structure, member.partition, (key), FIELD_U32),                                          \
        FIELD(structure, member.term, (key) + 1, FIELD_U64),                                       \
        FIELD(structure, member.index, (key) + 2, FIELD_U64),                                      \
        FIELD(structure, member.ordinal, (key) + 3, FIELD_U32)

#define TASK_NAME(structure, key)                                                                  \
    FIELD(structure, name.task, (key), FIELD_U32),                                                 \
        FIELD(structure, name.pointer, (key) + 1, FIELD_STRING)

static const struct field frame_fields[] = {
    FIELD(struct task_frame, task, 1, FIELD_U32),
    FIELD(struct task_frame, phase, 2, FIELD_U8),
    FIELD(struct task_frame, raw_input, 3, FIELD_U32),
    FIELD(struct task_frame, input, 4, FIELD_U32),
    FIELD(struct task_frame, error, 5, FIELD_U32),
    FIELD(struct task_frame, started_us, 6, FIELD_U64),
    FIELD(struct task_frame, loops, 7, FIELD_U32),
    FIELD(struct task_frame, retries, 8, FIELD_U32),
    FIELD(struct task_frame, retried_step, 9, FIELD_U32),
    FIELD(struct task_frame, undo_mark, 10, FIELD_U32),
    FIELD(struct task_frame, timeout_us, 11, FIELD_U64),
    FIELD(struct task_frame, timeout_timer, 12, FIELD_U32),
    FIELD(struct task_frame, attempt_us, 13, FIELD_U64),
    FIELD(struct task_frame, attempt_timer, 14, FIELD_U32),
    FIELD(struct task_frame, items, 15, FIELD_U32),
    FIELD(struct task_frame, round, 16, FIELD_U32),
    FIELD(struct task_frame, item_offset, 17, FIELD_U32),
    FIELD(struct task_frame, forgiven, 18, FIELD_U32),
    FIELD(struct task_frame, branch, 19, FIELD_U32),
    FIELD(struct task_frame, context, 20, FIELD_U32),
    FIELD(struct task_frame, listening, 21, FIELD_BINARY),
    FIELD(struct task_frame, lifetime_us, 22, FIELD_U64),
    FIELD(struct task_frame, held_ms, 23, FIELD_U32),
    FIELD(struct task_frame, collected, 24, FIELD_U32),
    FIELD(struct task_frame, unrepeatable_count, 40, FIELD_U8),
    FIELD(struct task_frame, has_commit, 47, FIELD_BOOL),
};
SCHEMA_LOOPS(frame)
static const struct schema schema_frame = SCHEMA_LOOPED("frame", struct task_frame, frame);

static const struct field undoing_fields[] = {
    FIELD(struct undoing, is_on, 1, FIELD_BOOL),
    FIELD(struct undoing, is_for_fault, 2, FIELD_BOOL),
    FIELD(struct undoing, has_scope, 3, FIELD_BOOL),
    FIELD(struct undoing, scope, 4, FIELD_U32),
    FIELD(struct undoing, mark, 5, FIELD_U32),
    FIELD(struct undoing, undo, 6, FIELD_U32),
    FIELD(struct undoing, retries, 7, FIELD_U32),
    FIELD(struct undoing, began_us, 8, FIELD_U64),
    FIELD(struct undoing, count, 9, FIELD_U32),
    FIELD(struct undoing, is_for_cancel, 10, FIELD_BOOL),
    FIELD(struct undoing, is_overdue, 11, FIELD_BOOL),
    FIELD(struct undoing, last, 12, FIELD_U32),
    FIELD(struct undoing, keeps_result, 13, FIELD_BOOL),
};
SCHEMA_LOOPS(undoing)
static const struct schema schema_undoing = SCHEMA_LOOPED("undoing", struct undoing, undoing);

static const struct field step_row_fields[] = {
    FIELD(struct step_row, task, 1, FIELD_U32),
    FIELD(struct step_row, pointer, 2, FIELD_STRING),
    FIELD(struct step_row, visit, 3, FIELD_STRING),
    FIELD(struct step_row, type, 4, FIELD_STRING),
    FIELD(struct step_row, state, 5, FIELD_U8),
    FIELD(struct step_row, is_at_most_once, 6, FIELD_BOOL),
    FIELD(struct step_row, is_undo, 7, FIELD_BOOL),
    FIELD(struct step_row, attempt, 8, FIELD_U32),
    FIELD(struct step_row, losses, 9, FIELD_U32),
    FIELD(struct step_row, ready_us, 10, FIELD_U64),
    FIELD(struct step_row, deadline_us, 11, FIELD_U64),
    FIELD(struct step_row, session, 12, FIELD_ID),
    FENCE(struct step_row, fence, 13),
    FIELD(struct step_row, arguments, 17, FIELD_BINARY),
    FIELD(struct step_row, arguments_value, 23, FIELD_U32), /* 18 to 22 were used */
    FIELD(struct step_row, has_row, 24, FIELD_BOOL),
    FIELD(struct step_row, was_handed_over, 25, FIELD_BOOL),
    TASK_NAME(struct step_row, 26),
    FIELD(struct step_row, is_child, 28, FIELD_BOOL),
    FIELD(struct step_row, queued, 29, FIELD_BINARY),
    FIELD(struct step_row, priority, 30, FIELD_U8),
    FIELD(struct step_row, fails_fast, 31, FIELD_BOOL),
    FIELD(struct step_row, is_human, 37, FIELD_BOOL),
    FIELD(struct step_row, human, 38, FIELD_BINARY),
    FIELD(struct step_row, is_finished_by_key, 39, FIELD_BOOL),
    FIELD(struct step_row, has_callback, 40, FIELD_BOOL),
    FIELD(struct step_row, is_shelved, 41, FIELD_BOOL),
    FIELD(struct step_row, is_workless, 42, FIELD_BOOL),
    FIELD(struct step_row, has_compensation, 43, FIELD_BOOL),
    FIELD(struct step_row, outcome, 45, FIELD_U8),
    FIELD(struct step_row, items, 50, FIELD_BINARY),
    FIELD(struct step_row, output_filter, 55, FIELD_STRING),
    FIELD(struct step_row, empty_segment, 57, FIELD_U8), /* 56 was used */
    FIELD(struct step_row, nature, 58, FIELD_U8),
    FIELD(struct step_row, assigned_s, 60, FIELD_U32),
    FIELD(struct step_row, lost_index, 90, FIELD_U64),
    FIELD(struct step_row, lost_session, 91, FIELD_ID),
    FIELD(struct step_row, doubtful_count, 92, FIELD_U32),
    FIELD(struct step_row, was_declined, 93, FIELD_BOOL),
    FIELD(struct step_row, attempt_timeout_us, 100, FIELD_U64),
    FIELD(struct step_row, attempt_due_us, 101, FIELD_U64),
    FIELD(struct step_row, attempt_timer, 102, FIELD_U32),
    FIELD(struct step_row, may_repeat_child, 103, FIELD_BOOL),
    FIELD(struct step_row, has_large_value, 110, FIELD_BOOL),
    FIELD(struct step_row, is_set_aside, 111, FIELD_BOOL),
    FIELD(struct step_row, argument_notes, 124, FIELD_BINARY),
    FIELD(struct step_row, commits_workflow, 125, FIELD_BOOL),
    FIELD(struct step_row, write, 126, FIELD_U8),
};
SCHEMA_LOOPS(step_row)
const struct schema schema_step_row = SCHEMA_LOOPED("step-row", struct step_row, step_row);

static const struct field halt_fields[] = {
    FIELD(struct halt, kind, 1, FIELD_U8),
    FIELD(struct halt, frozen, 2, FIELD_U8),
    FIELD(struct halt, scope, 3, FIELD_U8),
    FIELD(struct halt, depth, 4, FIELD_U8),
    FIELD(struct halt, is_final, 5, FIELD_BOOL),
    FIELD(struct halt, is_deliberate, 6, FIELD_BOOL),
    FIELD(struct halt, error, 7, FIELD_U32),
    FIELD(struct halt, step, 8, FIELD_U32),
    FIELD(struct halt, retry_after_ms, 9, FIELD_U32),
    FIELD(struct halt, is_expired, 10, FIELD_BOOL),
    FIELD(struct halt, is_caught, 15, FIELD_BOOL),
    FIELD(struct halt, doubted, 16, FIELD_U8),
};
SCHEMA_LOOPS(halt)
static const struct schema schema_halt = SCHEMA_LOOPED("halt", struct halt, halt);

static const struct field token_fields[] = {
    FIELD(struct token_row, state, 1, FIELD_U8),
    FIELD(struct token_row, frames, 2, FIELD_MESSAGE, .is_list = true, .schema = &schema_frame),
    FIELD(struct token_row, task, 3, FIELD_U32),
    FIELD(struct token_row, value, 4, FIELD_U32),
    FIELD(struct token_row, step, 5, FIELD_U32),
    FIELD(struct token_row, due_us, 6, FIELD_U64),
    FIELD(struct token_row, timer, 7, FIELD_U32),
    FIELD(struct token_row, undoing, 8, FIELD_MESSAGE, .schema = &schema_undoing),
    FIELD(struct token_row, awaited, 9, FIELD_MESSAGE, .schema = &schema_step_row),
    FIELD(struct token_row, incident, 10, FIELD_U32),
    FIELD(struct token_row, flow, 11, FIELD_U8),
    FIELD(struct token_row, is_settled, 12, FIELD_BOOL),
    FIELD(struct token_row, flow_task, 13, FIELD_U32),
    FIELD(struct token_row, has_failed_item, 20, FIELD_BOOL),
    FIELD(struct token_row, request, 24, FIELD_BINARY),
    FIELD(struct token_row, halt, 25, FIELD_MESSAGE, .schema = &schema_halt),
    FIELD(struct token_row, is_postponed, 60, FIELD_BOOL),
    FIELD(struct token_row, replaced_key, 70, FIELD_STRING),
    FIELD(struct token_row, replaced_may_have_effect, 71, FIELD_BOOL),
    FIELD(struct token_row, order, 72, FIELD_U32),
    FIELD(struct token_row, is_attended, 76, FIELD_BOOL),
    FIELD(struct token_row, doubts, 77, FIELD_BINARY),
    FIELD(struct token_row, accepted, 78, FIELD_BINARY),
    FIELD(struct token_row, result_doubt, 86, FIELD_BINARY),
    FIELD(struct token_row, doubted_result, 87, FIELD_U32),
};
SCHEMA_LOOPS(token)
const struct schema schema_token = SCHEMA_LOOPED("token", struct token_row, token);

static const struct field live_value_fields[] = {
    FIELD(struct live_value, number, 1, FIELD_U32),
    FIELD(struct live_value, size, 2, FIELD_U32),
    FIELD(struct live_value, inlined, 3, FIELD_BINARY),
    FIELD(struct live_value, is_lasting, 4, FIELD_BOOL),
    FIELD(struct live_value, is_patch, 5, FIELD_BOOL),
    FIELD(struct live_value, pin_count, 6, FIELD_U32),
};
SCHEMA_LOOPS(live_value)
static const struct schema schema_live_value =
    SCHEMA_LOOPED("live-value", struct live_value, live_value);

static const struct field pending_undo_fields[] = {
    FIELD(struct pending_undo, number, 1, FIELD_U32),
    FIELD(struct pending_undo, task, 2, FIELD_U32),
    FIELD(struct pending_undo, visit, 3, FIELD_STRING),
    FIELD(struct pending_undo, is_inherited, 4, FIELD_BOOL),
    FIELD(struct pending_undo, item, 5, FIELD_BINARY),
    FIELD(struct pending_undo, is_overdue, 6, FIELD_BOOL),
    FIELD(struct pending_undo, is_unknown, 7, FIELD_BOOL),
    FIELD(struct pending_undo, is_partial, 12, FIELD_BOOL),
    FIELD(struct pending_undo, is_in_doubt, 13, FIELD_BOOL),
    FIELD(struct pending_undo, is_counted, 14, FIELD_BOOL),
    FIELD(struct pending_undo, is_commit, 20, FIELD_BOOL),
    FIELD(struct pending_undo, commit_mark, 21, FIELD_U32),
    FIELD(struct pending_undo, precedes_commit, 22, FIELD_BOOL),
    FIELD(struct pending_undo, commits_workflow, 23, FIELD_BOOL),
    FIELD(struct pending_undo, cancelled_child, 24, FIELD_U8),
};
const struct schema schema_pending_undo =
    SCHEMA("pending-undo", struct pending_undo, pending_undo_fields);

static const struct field stopping_child_fields[] = {
    FIELD(struct stopping_child, id, 1, FIELD_ID),
    FIELD(struct stopping_child, due_us, 2, FIELD_U64),
    FIELD(struct stopping_child, task, 3, FIELD_U32),
    FIELD(struct stopping_child, item, 4, FIELD_BINARY),
    FIELD(struct stopping_child, operation, 5, FIELD_U32),
    FIELD(struct stopping_child, is_named, 6, FIELD_BOOL),
};
static const struct schema schema_stopping_child =
    SCHEMA("stopping-child", struct stopping_child, stopping_child_fields);

static const struct field checkpoint_fields[] = {
    FIELD(struct checkpoint, number, 1, FIELD_U32),
    FIELD(struct checkpoint, size, 2, FIELD_U32),
    FIELD(struct checkpoint, step, 3, FIELD_U32),
    FIELD(struct checkpoint, try_task, 4, FIELD_U32),
    FIELD(struct checkpoint, try_sum, 5, FIELD_U64),
    FIELD(struct checkpoint, work_sum, 6, FIELD_U64),
    FIELD(struct checkpoint, sequence, 7, FIELD_U64),
};
static const struct schema schema_checkpoint =
    SCHEMA("checkpoint", struct checkpoint, checkpoint_fields);

static const struct field past_version_fields[] = {
    FIELD(struct past_version, version, 1, FIELD_STRING),
    FIELD(struct past_version, step_last, 2, FIELD_U32),
};
static const struct schema schema_past_version =
    SCHEMA("past-version", struct past_version, past_version_fields);

static const struct field parent_fields[] = {
    FIELD(struct parent, run, 1, FIELD_ID),
    FIELD(struct parent, step, 2, FIELD_U32),
    FENCE(struct parent, fence, 3),
    FIELD(struct parent, depth, 7, FIELD_U32),
    FIELD(struct parent, links, 8, FIELD_U32),
    FIELD(struct parent, priority, 9, FIELD_U8),
};
static const struct schema schema_parent = SCHEMA("parent", struct parent, parent_fields);

static const struct field undo_scope_fields[] = {
    FIELD(struct undo_scope, task, 1, FIELD_U32),
    FIELD(struct undo_scope, rounds, 2, FIELD_U32),
    FIELD(struct undo_scope, item, 3, FIELD_BINARY),
};
SCHEMA_LOOPS(undo_scope)
const struct schema schema_undo_scope = SCHEMA_LOOPED("undo-scope", struct undo_scope, undo_scope);

static const struct field operation_fields[] = {
    FIELD(struct code_operation, id, 1, FIELD_U32),
    FIELD(struct code_operation, task, 2, FIELD_U32),
    FIELD(struct code_operation, state, 3, FIELD_U8),
    FIELD(struct code_operation, is_at_most_once, 4, FIELD_BOOL),
    FIELD(struct code_operation, compensates_unknown, 5, FIELD_BOOL),
    FIELD(struct code_operation, is_detached, 6, FIELD_BOOL),
    FIELD(struct code_operation, name, 7, FIELD_STRING),
    FIELD(struct code_operation, source, 8, FIELD_STRING),
    FIELD(struct code_operation, type, 9, FIELD_STRING),
    FIELD(struct code_operation, compensation, 10, FIELD_BINARY),
    FIELD(struct code_operation, timeout_us, 11, FIELD_U64),
    FIELD(struct code_operation, retry.is_given, 12, FIELD_BOOL),
    FIELD(struct code_operation, retry.has_count, 13, FIELD_BOOL),
    FIELD(struct code_operation, retry.count, 14, FIELD_U32),
    FIELD(struct code_operation, retry.factor_permille, 15, FIELD_U32),
    FIELD(struct code_operation, retry.delay_us, 16, FIELD_U64),
    FIELD(struct code_operation, retry.delay_us_max, 17, FIELD_U64),
    FIELD(struct code_operation, retry.jitter_us, 18, FIELD_U64),
    FIELD(struct code_operation, retry.total_us, 19, FIELD_U64),
    FIELD(struct code_operation, ended_us, 20, FIELD_U64),
    FIELD(struct code_operation, outcome, 21, FIELD_U32),
    FIELD(struct code_operation, place, 22, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_token),
    FIELD(struct code_operation, child_id, 23, FIELD_STRING),
    FIELD(struct code_operation, has_argument_row, 24, FIELD_BOOL),
    FIELD(struct code_operation, stopping_step, 25, FIELD_U32),
    FIELD(struct code_operation, has_stopped, 26, FIELD_BOOL),
    FIELD(struct code_operation, is_harmless, 27, FIELD_BOOL),
    FIELD(struct code_operation, attempt_timeout_us, 28, FIELD_U64),
    FIELD(struct code_operation, frees_slot, 29, FIELD_BOOL),
    FIELD(struct code_operation, commits_workflow, 30, FIELD_BOOL),
    FIELD(struct code_operation, may_fail, 31, FIELD_BOOL),
    FIELD(struct code_operation, since, 32, FIELD_U8),
    FIELD(struct code_operation, is_read, 35, FIELD_BOOL),
};
static const struct schema schema_operation =
    SCHEMA("operation", struct code_operation, operation_fields);

static const struct field paged_operation_fields[] = {
    FIELD(struct paged_operation, operation, 1, FIELD_MESSAGE, .schema = &schema_operation),
    FIELD(struct paged_operation, lane, 2, FIELD_MESSAGE, .is_list = true, .schema = &schema_token),
    FIELD(struct paged_operation, pinned_values, 3, FIELD_U32, .is_list = true),
    FIELD(struct paged_operation, own_values, 4, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_live_value),
};
const struct schema schema_paged_operation =
    SCHEMA("paged-operation", struct paged_operation, paged_operation_fields);

static const struct field page_row_fields[] = {
    FIELD(struct page_row, stubs, 1, FIELD_BINARY),
    FIELD(struct page_row, bodies, 2, FIELD_BINARY),
};
const struct schema schema_page_row = SCHEMA("page-row", struct page_row, page_row_fields);

static const struct field listed_page_fields[] = {
    FIELD(struct listed_page, number, 1, FIELD_U32),
    FIELD(struct listed_page, row_bytes, 2, FIELD_U32),
    FIELD(struct listed_page, present, 3, FIELD_U64),
};
static const struct schema schema_listed_page =
    SCHEMA("listed-page", struct listed_page, listed_page_fields);

static const struct field paging_fields[] = {
    FIELD(struct paging, pages, 1, FIELD_MESSAGE, .is_list = true, .schema = &schema_listed_page),
    FIELD(struct paging, counts, 2, FIELD_U32, .is_list = true),
    FIELD(struct paging, page_last, 3, FIELD_U32),
    FIELD(struct paging, order_last, 4, FIELD_U32),
    FIELD(struct paging, searched.index, 5, FIELD_U64),
    FIELD(struct paging, searched.ordinal, 6, FIELD_U32),
};
const struct schema schema_paging = SCHEMA("paging", struct paging, paging_fields);

static const struct field code_queue_fields[] = {
    FIELD(struct code_queue, count, 1, FIELD_U32),
    FIELD(struct code_queue, turn, 2, FIELD_U32),
    FIELD(struct code_queue, offset, 3, FIELD_U32),
    FIELD(struct code_queue, first_id, 4, FIELD_U32),
    FIELD(struct code_queue, cancelled, 5, FIELD_BINARY),
};
static const struct schema schema_code_queue =
    SCHEMA("code-queue", struct code_queue, code_queue_fields);

static const struct field code_row_fields[] = {
    FIELD(struct code_row, phase, 1, FIELD_U8),
    FIELD(struct code_row, ending, 2, FIELD_U8),
    FIELD(struct code_row, ending_value, 3, FIELD_U32),
    FIELD(struct code_row, has_more, 4, FIELD_BOOL),
    FIELD(struct code_row, is_given_up, 5, FIELD_BOOL),
    FIELD(struct code_row, turn_count, 6, FIELD_U32),
    FIELD(struct code_row, offered_count, 7, FIELD_U32),
    FIELD(struct code_row, fence.partition, 8, FIELD_U32),
    FIELD(struct code_row, fence.term, 9, FIELD_U64),
    FIELD(struct code_row, fence.index, 10, FIELD_U64),
    FIELD(struct code_row, fence.ordinal, 11, FIELD_U32),
    FIELD(struct code_row, worker, 12, FIELD_ID),
    FIELD(struct code_row, operation_last, 13, FIELD_U32),
    FIELD(struct code_row, operations, 14, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_operation),
    FIELD(struct code_row, queue.count, 15, FIELD_U32),
    FIELD(struct code_row, queue.turn, 16, FIELD_U32),
    FIELD(struct code_row, queue.offset, 17, FIELD_U32),
    FIELD(struct code_row, queue.first_id, 18, FIELD_U32),
    FIELD(struct code_row, queue.cancelled, 19, FIELD_BINARY),
    FIELD(struct code_row, signals, 20, FIELD_BINARY),
    FIELD(struct code_row, state, 21, FIELD_U32),
    FIELD(struct code_row, cancelled_us, 22, FIELD_U64),
    FIELD(struct code_row, first, 23, FIELD_ID),
    FIELD(struct code_row, next, 24, FIELD_ID),
    FIELD(struct code_row, queues, 25, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_code_queue),
    FIELD(struct code_row, rules, 26, FIELD_U8),
    FIELD(struct code_row, is_holding, 27, FIELD_BOOL),
    FIELD(struct code_row, is_cancel_first, 28, FIELD_BOOL),
    FIELD(struct code_row, oversized_state, 29, FIELD_U32),
    FIELD(struct code_row, accepted, 30, FIELD_STRING),
    FIELD(struct code_row, paging, 31, FIELD_MESSAGE, .is_list = true, .schema = &schema_paging),
    FIELD(struct code_row, forked_lineage, 32, FIELD_ID),
    FIELD(struct code_row, committed, 47, FIELD_BINARY),
    FIELD(struct code_row, committed_from, 48, FIELD_U32),
};
const struct schema schema_code_row = SCHEMA("code-row", struct code_row, code_row_fields);

static const struct field run_slot_fields[] = {
    FIELD(struct run_slot, state, 1, FIELD_U8),
    FIELD(struct run_slot, key, 2, FIELD_STRING),
    FIELD(struct run_slot, allowed, 3, FIELD_U32),
    FIELD(struct run_slot, keyed, 4, FIELD_U32),
    FIELD(struct run_slot, number, 5, FIELD_U64),
    FIELD(struct run_slot, suspended_us, 6, FIELD_U64),
};
static const struct schema schema_run_slot = SCHEMA("run-slot", struct run_slot, run_slot_fields);

static const struct field starter_id_fields[] = {
    FIELD(struct starter_id, name, 1, FIELD_STRING),
    FIELD(struct starter_id, subject, 2, FIELD_BINARY),
};
static const struct schema schema_starter_id =
    SCHEMA("starter-id", struct starter_id, starter_id_fields);

static const struct field run_fork_fields[] = {
    FIELD(struct run_fork, run, 1, FIELD_ID),
    FIELD(struct run_fork, undo_last, 2, FIELD_U32),
};
static const struct schema schema_run_fork = SCHEMA("run-fork", struct run_fork, run_fork_fields);

static const struct field run_row_fields[] = {
    FIELD(struct run_row, status, 1, FIELD_U8),
    FIELD(struct run_row, result, 2, FIELD_U32),
    FIELD(struct run_row, values, 3, FIELD_MESSAGE, .is_list = true, .schema = &schema_live_value),
    FIELD(struct run_row, namespace_name, 4, FIELD_STRING),
    FIELD(struct run_row, workflow_id, 5, FIELD_STRING),
    FIELD(struct run_row, definition, 6, FIELD_STRING),
    FIELD(struct run_row, version, 7, FIELD_STRING),
    FIELD(struct run_row, request, 8, FIELD_ID),
    FIELD(struct run_row, started_us, 9, FIELD_U64),
    FIELD(struct run_row, ended_us, 10, FIELD_U64),
    FIELD(struct run_row, last_index, 11, FIELD_U64),
    FIELD(struct run_row, last_ordinal, 12, FIELD_U32),
    FIELD(struct run_row, value_last, 13, FIELD_U32),
    FIELD(struct run_row, step_last, 14, FIELD_U32),
    FIELD(struct run_row, timer_last, 15, FIELD_U32),
    FIELD(struct run_row, undo_last, 16, FIELD_U32),
    FIELD(struct run_row, incident_last, 17, FIELD_U32),
    FIELD(struct run_row, undo_rounds, 18, FIELD_U32),
    FIELD(struct run_row, input, 19, FIELD_U32),
    FIELD(struct run_row, context, 20, FIELD_U32),
    FIELD(struct run_row, undos, 21, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_pending_undo),
    FIELD(struct run_row, tokens, 22, FIELD_MESSAGE, .is_list = true, .schema = &schema_token),
    FIELD(struct run_row, is_held, 23, FIELD_BOOL),
    FIELD(struct run_row, has_attributes, 24, FIELD_BOOL),
    FIELD(struct run_row, past_versions, 25, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_past_version),
    FIELD(struct run_row, names, 26, FIELD_U32),
    FIELD(struct run_row, heir, 27, FIELD_ID),
    FIELD(struct run_row, undo_scopes, 28, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_undo_scope),
    FIELD(struct run_row, parent, 29, FIELD_MESSAGE, .schema = &schema_parent),
    FIELD(struct run_row, arrivals, 30, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_pending_event),
    FIELD(struct run_row, has_taken, 31, FIELD_BOOL),
    FIELD(struct run_row, is_scheduled, 32, FIELD_BOOL),
    FIELD(struct run_row, priority, 33, FIELD_U8),
    FIELD(struct run_row, stored_bytes, 34, FIELD_U64),
    FIELD(struct run_row, archive, 38, FIELD_U32),
    FIELD(struct run_row, lanes, 39, FIELD_BINARY),
    FIELD(struct run_row, is_quarantined, 40, FIELD_BOOL),
    FIELD(struct run_row, ahead, 43, FIELD_ID),
    FIELD(struct run_row, behind, 44, FIELD_ID),
    FIELD(struct run_row, since_index, 45, FIELD_U64),
    FIELD(struct run_row, started_by, 46, FIELD_STRING),
    FIELD(struct run_row, changed_attributes, 52, FIELD_BINARY),
    FIELD(struct run_row, checkpoints, 60, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_checkpoint),
    FIELD(struct run_row, work, 61, FIELD_U8),
    FIELD(struct run_row, is_cancelling, 62, FIELD_BOOL),
    FIELD(struct run_row, unknown_count, 63, FIELD_U32),
    FIELD(struct run_row, starter_subject, 64, FIELD_BINARY),
    FIELD(struct run_row, submission, 65, FIELD_BINARY),
    FIELD(struct run_row, handled_count, 66, FIELD_U32),
    FIELD(struct run_row, may_have_rethrown, 67, FIELD_BOOL),
    FIELD(struct run_row, note_count, 68, FIELD_U32),
    FIELD(struct run_row, keeps_notes, 69, FIELD_BOOL),
    FIELD(struct run_row, indexed_concerns, 70, FIELD_U8),
    FIELD(struct run_row, caught_count, 73, FIELD_U32),
    FIELD(struct run_row, request_outcome, 75, FIELD_STRING),
    FIELD(struct run_row, commit_count, 77, FIELD_U32),
    FIELD(struct run_row, has_committed, 78, FIELD_BOOL),
    FIELD(struct run_row, code, 80, FIELD_MESSAGE, .is_list = true, .schema = &schema_code_row),
    FIELD(struct run_row, slot, 83, FIELD_MESSAGE, .is_list = true, .schema = &schema_run_slot),
    FIELD(struct run_row, takes_answers, 90, FIELD_BOOL),
    FIELD(struct run_row, no_return, 91, FIELD_U8),
    FIELD(struct run_row, is_cancel_deferred, 92, FIELD_BOOL),
    FIELD(struct run_row, question_incident, 93, FIELD_U32),
    FIELD(struct run_row, question_undo, 94, FIELD_U32),
    FIELD(struct run_row, is_question_attended, 95, FIELD_BOOL),
    FIELD(struct run_row, is_named_child, 100, FIELD_BOOL),
    FIELD(struct run_row, start_at_us, 105, FIELD_U64),
    FIELD(struct run_row, is_delayed, 106, FIELD_BOOL),
    FIELD(struct run_row, stopped_deadline_us, 107, FIELD_U64),
    FIELD(struct run_row, baggage, 110, FIELD_STRING),
    FIELD(struct run_row, parent_workflow_id, 111, FIELD_STRING),
    FIELD(struct run_row, stopping.children, 112, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_stopping_child),
    FIELD(struct run_row, stopping.due_us, 113, FIELD_U64),
    FIELD(struct run_row, stopping.timer, 114, FIELD_U32),
    FIELD(struct run_row, is_stop_awaited, 115, FIELD_BOOL),
    FIELD(struct run_row, is_cancel_kept, 116, FIELD_BOOL),
    FIELD(struct run_row, begun_index, 117, FIELD_U64),
    FIELD(struct run_row, undo_pages, 121, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_undo_page),
    FIELD(struct run_row, backlog, 122, FIELD_MESSAGE, .is_list = true, .schema = &schema_backlog),
    FIELD(struct run_row, member_bytes, 123, FIELD_U64),
    FIELD(struct run_row, warned, 124, FIELD_BINARY),
    FIELD(struct run_row, co_starters, 125, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_starter_id),
    FIELD(struct run_row, forks, 126, FIELD_MESSAGE, .is_list = true, .schema = &schema_run_fork),
    FIELD(struct run_row, doubted_us, 127, FIELD_U64),
};
_Static_assert(sizeof run_row_fields / sizeof run_row_fields[0] <= SCHEMA_FIELDS_MAX,
               "the codec cannot decode so many fields; group some in a message");
SCHEMA_LOOPS(run_row)
const struct schema schema_run_row = SCHEMA_LOOPED("instance", struct run_row, run_row);

/* The first fields of an instance. */
static const struct field ending_fields[] = {
    FIELD(struct ending, status, 1, FIELD_U8),
    FIELD(struct ending, result, 2, FIELD_U32),
    FIELD(struct ending, values, 3, FIELD_MESSAGE, .is_list = true, .schema = &schema_live_value),
    FIELD(struct ending, namespace_name, 4, FIELD_STRING),
};
const struct schema schema_ending = {.name = "ending",
                                     .fields = ending_fields,
                                     .field_count = 4,
                                     .struct_bytes = sizeof(struct ending),
                                     .is_beginning = true};

/* Those that a quota needs. */
static const struct field run_use_fields[] = {
    FIELD(struct run_row, status, 1, FIELD_U8),
    FIELD(struct run_row, namespace_name, 4, FIELD_STRING),
    FIELD(struct run_row, stored_bytes, 34, FIELD_U64),
    FIELD(struct run_row, member_bytes, 123, FIELD_U64),
};
const struct schema schema_run_use = SCHEMA("run-use", struct run_row, run_use_fields);

struct bytes inlined_value(const struct list *values, uint32_t number)
{
    const struct live_value *live = values->elements;
    for (size_t i = 0; i < values->count; i++)
        if (live[i].number == number)
            return live[i].inlined;
    return bytes_of(NULL, 0);
}

const struct step_row *awaited_step(const struct run_row *row, uint32_t number)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; i < row->tokens.count && run_status_is_open(row->status); i++)
        if (tokens[i].step == number && tokens[i].awaited.state != 0 &&
            !tokens[i].awaited.is_shelved)
            return &tokens[i].awaited;
    return NULL;
}

enum pawl_error run_row_read(struct bytes value, struct arena *arena, struct run_row *row_out)
{
    char text[37];
    enum pawl_error error = codec_decode(&schema_run_row, value, arena, row_out, NULL);
    if (error == PAWL_OK && row_out->lanes.size > 0) {
        error = codec_deltas_decode(&schema_token, row_out->lanes, arena, &row_out->tokens);
        row_out->has_lanes = true;
        row_out->lanes = bytes_of(NULL, 0);
    }
    if (error != PAWL_OK)
        return error == PAWL_E_NO_MEMORY ? error : PAWL_E_CORRUPT;
    const struct code_row *code = row_out->code.elements;
    row_out->has_lanes |= row_out->code.count > 0 && code->paging.count > 0;
    row_out->is_unnamed = row_out->workflow_id.size == 0;
    if (row_out->is_unnamed) {
        id128_format(row_out->request, text);
        row_out->workflow_id = arena_copy(arena, bytes_of(text, 36));
        if (row_out->workflow_id.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    return PAWL_OK;
}

static const struct field flaw_fields[] = {
    FIELD(struct flaw, kind, 1, FIELD_U8),
    FIELD(struct flaw, site, 2, FIELD_U8),
    FIELD(struct flaw, is_whole, 3, FIELD_BOOL),
    FIELD(struct flaw, has_other_value, 4, FIELD_BOOL),
    FIELD(struct flaw, name, 5, FIELD_STRING),
    FIELD(struct flaw, expression, 6, FIELD_STRING),
    FIELD(struct flaw, is_absent, 7, FIELD_BOOL),
    FIELD(struct flaw, is_marked, 8, FIELD_BOOL),
    FIELD(struct flaw, is_syntax, 9, FIELD_BOOL),
    FIELD(struct flaw, subject, 10, FIELD_STRING),
    FIELD(struct flaw, members, 11, FIELD_BINARY),
    FIELD(struct flaw, fix, 12, FIELD_STRING),
};
static const struct schema schema_flaw = SCHEMA("flaw", struct flaw, flaw_fields);

static const struct field undo_row_fields[] = {
    FIELD(struct undo_row, task, 1, FIELD_U32),
    FIELD(struct undo_row, pointer, 2, FIELD_STRING),
    FIELD(struct undo_row, visit, 3, FIELD_STRING),
    FIELD(struct undo_row, type, 4, FIELD_STRING),
    FIELD(struct undo_row, arguments, 5, FIELD_BINARY),
    FIELD(struct undo_row, captured_us, 6, FIELD_U64),
    TASK_NAME(struct undo_row, 7),
    FIELD(struct undo_row, child, 9, FIELD_ID),
    FIELD(struct undo_row, error, 10, FIELD_STRING),
    FIELD(struct undo_row, items, 20, FIELD_BINARY),
    FIELD(struct undo_row, is_renewed, 50, FIELD_BOOL),
    FIELD(struct undo_row, lacks_result, 60, FIELD_BOOL),
    FIELD(struct undo_row, variables, 61, FIELD_BINARY, .is_list = true),
    FIELD(struct undo_row, supplied_output, 62, FIELD_BINARY),
    FIELD(struct undo_row, flaws.list, 63, FIELD_MESSAGE, .is_list = true, .schema = &schema_flaw),
    FIELD(struct undo_row, flaws.is_observed, 64, FIELD_BOOL),
    FIELD(struct undo_row, origin, 65, FIELD_ID),
    FIELD(struct undo_row, doubts, 66, FIELD_BINARY),
    FIELD(struct undo_row, is_provisional, 67, FIELD_BOOL),
};
const struct schema schema_undo_row = SCHEMA("undo-row", struct undo_row, undo_row_fields);

static const struct field late_report_fields[] = {
    FIELD(struct late_report, effect, 1, FIELD_U8),
    FIELD(struct late_report, is_failure, 2, FIELD_BOOL),
    FIELD(struct late_report, at_us, 3, FIELD_U64),
    FIELD(struct late_report, size, 4, FIELD_U32),
    FIELD(struct late_report, value, 5, FIELD_U32),
    FIELD(struct late_report, inlined, 6, FIELD_BINARY),
};
static const struct schema schema_late_report =
    SCHEMA("late-report", struct late_report, late_report_fields);

static const struct field unknown_step_fields[] = {
    FIELD(struct unknown_step, task, 1, FIELD_STRING),
    FIELD(struct unknown_step, type, 2, FIELD_STRING),
    FIELD(struct unknown_step, key, 3, FIELD_STRING),
    FIELD(struct unknown_step, covered_by, 4, FIELD_STRING),
    FIELD(struct unknown_step, items, 5, FIELD_U32, .is_list = true),
    FIELD(struct unknown_step, child, 6, FIELD_ID),
    FIELD(struct unknown_step, is_interrupted, 7, FIELD_BOOL),
    FIELD(struct unknown_step, is_compensated, 8, FIELD_BOOL),
    FIELD(struct unknown_step, is_handled, 9, FIELD_BOOL),
    FIELD(struct unknown_step, cause, 10, FIELD_U8),
    FIELD(struct unknown_step, numbers, 11, FIELD_U32, .is_list = true),
    FIELD(struct unknown_step, late, 12, FIELD_MESSAGE, .schema = &schema_late_report),
    FIELD(struct unknown_step, step, 20, FIELD_U32),
    FIELD(struct unknown_step, nature, 21, FIELD_U8),
    FIELD(struct unknown_step, is_undeclared, 22, FIELD_BOOL),
    FIELD(struct unknown_step, sole_effect, 23, FIELD_U8),
    FENCE(struct unknown_step, sole_attempt, 24),
    FIELD(struct unknown_step, settled_effect, 13, FIELD_U8),
};
static const struct schema schema_unknown_step =
    SCHEMA("unknown-step", struct unknown_step, unknown_step_fields);

static const struct field unknown_row_fields[] = {
    FIELD(struct unknown_row, steps, 1, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_unknown_step),
};
const struct schema schema_unknown_row =
    SCHEMA("unknown-row", struct unknown_row, unknown_row_fields);

static const struct field errand_fields[] = {
    FIELD(struct errand, kind, 1, FIELD_U8),
    FIELD(struct errand, parent, 2, FIELD_MESSAGE, .schema = &schema_parent),
    FIELD(struct errand, namespace_name, 3, FIELD_STRING),
    FIELD(struct errand, child, 4, FIELD_ID),
    FIELD(struct errand, type, 5, FIELD_STRING),
    FIELD(struct errand, value, 6, FIELD_BINARY),
    FIELD(struct errand, status, 7, FIELD_U8),
    FIELD(struct errand, leaves_undos, 8, FIELD_BOOL),
    FIELD(struct errand, started_by, 16, FIELD_STRING),
    FIELD(struct errand, leaves_work, 17, FIELD_BOOL),
    FIELD(struct errand, repeats, 18, FIELD_BOOL),
    FIELD(struct errand, unknown_before, 19, FIELD_U32),
    FIELD(struct errand, unknown_count, 20, FIELD_U32),
    FIELD(struct errand, starter_subject, 21, FIELD_BINARY),
    FIELD(struct errand, handled_before, 22, FIELD_U32),
    FIELD(struct errand, handled_count, 23, FIELD_U32),
    FIELD(struct errand, child_id, 24, FIELD_STRING),
    FIELD(struct errand, notes_before, 25, FIELD_U32),
    FIELD(struct errand, note_count, 26, FIELD_U32),
    FIELD(struct errand, has_committed, 30, FIELD_BOOL),
    FIELD(struct errand, is_irrevocable, 31, FIELD_BOOL),
    FIELD(struct errand, baggage, 35, FIELD_STRING),
    FIELD(struct errand, workflow_id, 36, FIELD_STRING),
    FIELD(struct errand, is_stopping, 40, FIELD_BOOL),
    FIELD(struct errand, task, 47, FIELD_STRING),
    FIELD(struct errand, kept_run, 60, FIELD_ID),
    FIELD(struct errand, co_starters, 61, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_starter_id),
};
static const struct schema schema_errand = SCHEMA("errand", struct errand, errand_fields);

static const struct field expired_id_fields[] = {
    FIELD(struct expired_id, key, 1, FIELD_BINARY),
    FIELD(struct expired_id, request, 2, FIELD_ID),
};
static const struct schema schema_expired_id =
    SCHEMA("expired-id", struct expired_id, expired_id_fields);

static const struct field timer_row_fields[] = {
    FIELD(struct timer_row, kind, 1, FIELD_U8),
    FIELD(struct timer_row, errand, 2, FIELD_MESSAGE, .schema = &schema_errand),
    FIELD(struct timer_row, row, 3, FIELD_BINARY),
    FIELD(struct timer_row, after, 4, FIELD_BINARY),
    FIELD(struct timer_row, late_count, 5, FIELD_U8),
    FIELD(struct timer_row, ids, 6, FIELD_MESSAGE, .is_list = true, .schema = &schema_expired_id),
    FIELD(struct timer_row, end, 7, FIELD_BINARY),
};
const struct schema schema_timer_row = SCHEMA("timer-row", struct timer_row, timer_row_fields);

static const struct field workflow_row_fields[] = {
    FIELD(struct workflow_row, run, 1, FIELD_ID),
    FIELD(struct workflow_row, last_queued, 4, FIELD_ID),
    FIELD(struct workflow_row, queued_count, 5, FIELD_U32),
};
const struct schema schema_workflow_row =
    SCHEMA("workflow-row", struct workflow_row, workflow_row_fields);

static const struct field definition_row_fields[] = {
    FIELD(struct definition_row, value, 1, FIELD_BINARY),
    FIELD(struct definition_row, deployed_us, 2, FIELD_U64),
    FIELD(struct definition_row, has_format_4_rules, 3, FIELD_BOOL),
    FIELD(struct definition_row, has_ecma_patterns, 4, FIELD_BOOL),
    FIELD(struct definition_row, source, 5, FIELD_BINARY),
    FIELD(struct definition_row, is_withdrawn, 6, FIELD_BOOL),
    FIELD(struct definition_row, is_safe_by_default, 7, FIELD_BOOL),
};
const struct schema schema_definition_row =
    SCHEMA("definition-row", struct definition_row, definition_row_fields);

static const struct field time_span_fields[] = {
    FIELD(struct time_span, first_us, 1, FIELD_U64),
    FIELD(struct time_span, last_us, 2, FIELD_U64),
};
static const struct schema schema_time_span =
    SCHEMA("time-span", struct time_span, time_span_fields);

static const struct field schedule_row_fields[] = {
    FIELD(struct schedule_row, id, 1, FIELD_ID),
    FIELD(struct schedule_row, version, 2, FIELD_STRING),
    FIELD(struct schedule_row, begun_us, 3, FIELD_U64),
    FIELD(struct schedule_row, interval_us, 4, FIELD_U64),
    FIELD(struct schedule_row, next_us, 5, FIELD_U64),
    FIELD(struct schedule_row, is_paused, 6, FIELD_BOOL),
    FIELD(struct schedule_row, last_run, 7, FIELD_ID),
    FIELD(struct schedule_row, started_count, 8, FIELD_U64),
    FIELD(struct schedule_row, missed_count, 9, FIELD_U64),
    FIELD(struct schedule_row, filled_us, 10, FIELD_U64),
    FIELD(struct schedule_row, fill_until_us, 11, FIELD_U64),
    FIELD(struct schedule_row, topics, 12, FIELD_BINARY),
    FIELD(struct schedule_row, since_index, 13, FIELD_U64),
    FIELD(struct schedule_row, zone, 14, FIELD_STRING),
    FIELD(struct schedule_row, overlapped, 15, FIELD_ID, .is_list = true),
    FIELD(struct schedule_row, is_fill_blocked, 16, FIELD_BOOL),
    FIELD(struct schedule_row, served, 17, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_time_span),
    FIELD(struct schedule_row, served_sum, 18, FIELD_U64),
    FIELD(struct schedule_row, fill_from_us, 19, FIELD_U64),
    FIELD(struct schedule_row, fill_total, 20, FIELD_U64),
    FIELD(struct schedule_row, fill_done, 21, FIELD_U64),
    FIELD(struct schedule_row, settings, 22, FIELD_VALUE),
    FIELD(struct schedule_row, deferred_us, 23, FIELD_U64),
    FIELD(struct schedule_row, late_run, 24, FIELD_ID),
    FIELD(struct schedule_row, author.name, 25, FIELD_STRING),
    FIELD(struct schedule_row, author.subject, 26, FIELD_BINARY),
    FIELD(struct schedule_row, filled_by.name, 27, FIELD_STRING),
    FIELD(struct schedule_row, filled_by.subject, 28, FIELD_BINARY),
};
const struct schema schema_schedule_row =
    SCHEMA("schedule-row", struct schedule_row, schedule_row_fields);

static const struct field handout_row_fields[] = {
    FIELD(struct handout_row, run, 1, FIELD_ID),
    FIELD(struct handout_row, step, 2, FIELD_U32),
};
SCHEMA_LOOPS(handout_row)
const struct schema schema_handout_row =
    SCHEMA_LOOPED("handout-row", struct handout_row, handout_row);

static const struct field request_row_fields[] = {
    FIELD(struct request_row, kind, 1, FIELD_U8),
    FIELD(struct request_row, answer, 2, FIELD_BINARY),
    FIELD(struct request_row, run, 3, FIELD_ID),
    FIELD(struct request_row, workflow_id, 4, FIELD_STRING),
    FIELD(struct request_row, is_existing, 5, FIELD_BOOL),
    FIELD(struct request_row, namespace_name, 6, FIELD_STRING),
    FIELD(struct request_row, content, 7, FIELD_U32),
    FIELD(struct request_row, is_queued, 12, FIELD_BOOL),
    FIELD(struct request_row, incident_last, 13, FIELD_U32),
    FIELD(struct request_row, replaced, 20, FIELD_ID),
    FIELD(struct request_row, start_at_us, 21, FIELD_U64),
};
SCHEMA_LOOPS(request_row)
const struct schema schema_request_row =
    SCHEMA_LOOPED("request-row", struct request_row, request_row);

static const struct field incident_row_fields[] = {
    FIELD(struct incident_row, kind, 1, FIELD_STRING),
    FIELD(struct incident_row, pointer, 2, FIELD_STRING),
    FIELD(struct incident_row, detail, 3, FIELD_STRING),
    FIELD(struct incident_row, raised_us, 4, FIELD_U64),
    FIELD(struct incident_row, step, 5, FIELD_U32),
    FIELD(struct incident_row, resolved_us, 6, FIELD_U64),
    FIELD(struct incident_row, is_listed, 7, FIELD_BOOL),
    FIELD(struct incident_row, error_type, 20, FIELD_STRING),
    FIELD(struct incident_row, error_title, 21, FIELD_STRING),
    FIELD(struct incident_row, error_status, 22, FIELD_U32),
    FIELD(struct incident_row, original_task, 23, FIELD_STRING),
    FIELD(struct incident_row, doubt, 24, FIELD_BINARY),
};
const struct schema schema_incident_row =
    SCHEMA("incident-row", struct incident_row, incident_row_fields);

static const struct field retention_rule_fields[] = {
    FIELD(struct retention_rule, definition, 1, FIELD_STRING),
    FIELD(struct retention_rule, keep_us, 2, FIELD_U64),
    FIELD(struct retention_rule, keep_failed_s, 9, FIELD_U64),
};
static const struct schema schema_retention_rule =
    SCHEMA("retention-rule", struct retention_rule, retention_rule_fields);

static const struct field retention_row_fields[] = {
    FIELD(struct retention_row, rules, 1, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_retention_rule),
    FIELD(struct retention_row, set_us, 2, FIELD_U64),
    FIELD(struct retention_row, seen, 3, FIELD_ID),
    FIELD(struct retention_row, is_in_force, 4, FIELD_BOOL),
    FIELD(struct retention_row, forgotten_index, 5, FIELD_U64),
    FIELD(struct retention_row, is_suspended, 6, FIELD_BOOL),
    FIELD(struct retention_row, archived_us, 7, FIELD_U64),
};
const struct schema schema_retention_row =
    SCHEMA("retention-row", struct retention_row, retention_row_fields);

#define STORED_BOOL(member, key)        FIELD(struct journal_event, member, key, FIELD_BOOL)
#define STORED_U8(member, key)          FIELD(struct journal_event, member, key, FIELD_U8)
#define STORED_U32(member, key)         FIELD(struct journal_event, member, key, FIELD_U32)
#define STORED_TIME(member, key)        FIELD(struct journal_event, member, key, FIELD_U64)
#define STORED_ID(member, key)          FIELD(struct journal_event, member, key, FIELD_ID)
#define STORED_FENCE(member, key)       FENCE(struct journal_event, member, key)
#define STORED_TEXT(member, key)        FIELD(struct journal_event, member, key, FIELD_STRING)
#define STORED_DETAIL(member, key)      FIELD(struct journal_event, member, key, FIELD_STRING)
#define STORED_PACKED(member, key)      FIELD(struct journal_event, member, key, FIELD_BINARY)
#define STORED_EFFECT(member, key)      FIELD(struct journal_event, member, key, FIELD_U8)
#define STORED_EFFECT_FLAG(member, key) FIELD(struct journal_event, member, key, FIELD_BOOL)

static const struct field journal_event_fields[] = {
#define EVENT_FIELD(member, number, type, ...) STORED_##type(member, number),
#include "workflow/rows/event_fields.def"
};
SCHEMA_LOOPS(journal_event)
static const struct schema schema_journal_event =
    SCHEMA_LOOPED("journal-event", struct journal_event, journal_event);

static const struct field journal_record_fields[] = {
    FIELD(struct journal_record, run, 1, FIELD_ID),
    FIELD(struct journal_record, time_us, 2, FIELD_U64),
    FIELD(struct journal_record, previous_index, 3, FIELD_U64),
    FIELD(struct journal_record, previous_ordinal, 4, FIELD_U32),
    FIELD(struct journal_record, events, 5, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_journal_event),
    FIELD(struct journal_record, is_past, 6, FIELD_BOOL),
    FIELD(struct journal_record, computed_us, 10, FIELD_U64),
    FIELD(struct journal_record, has_discarded, 11, FIELD_BOOL),
    FIELD(struct journal_record, zones, 15, FIELD_BINARY),
    FIELD(struct journal_record, changed_fields, 19, FIELD_BINARY),
};
SCHEMA_LOOPS(journal_record)
const struct schema schema_journal_record =
    SCHEMA_LOOPED("journal-record", struct journal_record, journal_record);

static const struct field journal_link_fields[] = {
    FIELD(struct journal_link, run, 1, FIELD_ID),
    FIELD(struct journal_link, time_us, 2, FIELD_U64),
    FIELD(struct journal_link, previous_index, 3, FIELD_U64),
    FIELD(struct journal_link, previous_ordinal, 4, FIELD_U32),
};
const struct schema schema_journal_link = {.name = "journal-link",
                                           .fields = journal_link_fields,
                                           .field_count = 4,
                                           .struct_bytes = sizeof(struct journal_link),
                                           .is_beginning = true};

static const struct field audit_row_fields[] = {
    FIELD(struct audit_row, at_us, 1, FIELD_U64),
    FIELD(struct audit_row, by, 2, FIELD_STRING),
    FIELD(struct audit_row, key, 3, FIELD_BINARY),
    FIELD(struct audit_row, act, 4, FIELD_STRING),
    FIELD(struct audit_row, detail, 5, FIELD_STRING),
    FIELD(struct audit_row, reason, 6, FIELD_STRING),
    FIELD(struct audit_row, namespace_name, 7, FIELD_STRING),
    FIELD(struct audit_row, count, 8, FIELD_U32),
};
const struct schema schema_audit_row = SCHEMA("audit-row", struct audit_row, audit_row_fields);
