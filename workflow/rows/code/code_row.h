/* Reads the state of a run of the task `pawl.code`, and builds the keys of its turns.
 * docs/internals/functions.md describes the mechanism. */
#ifndef PAWL_WORKFLOW_ROWS_CODE_ROW_H
#define PAWL_WORKFLOW_ROWS_CODE_ROW_H

#include "workflow/rows/state.h"

/* Returns NULL unless the run follows a function. */
static inline struct code_row *run_code(const struct run_row *row)
{
    return row->code.count > 0 ? row->code.elements : NULL;
}

enum {
    CODE_RULES_MAX = 2,
    CODE_LANES_MAX = 2048, /* above the sum of what tasks/code/admission.c admits */
};

/* Returns whether the run's first turn has chosen rules 2 of docs/reference/functions.md. */
static inline bool run_has_rules_2(const struct run_row *row)
{
    return row->code.count > 0 && run_code(row)->rules >= 2 && run_code(row)->turn_count > 0;
}

/* It was cancelled, and its function has yet to say which operations continue. */
static inline bool run_holds_operations(const struct run_row *row)
{
    return row->code.count > 0 && run_code(row)->is_holding;
}

/* The row of its start request lasts as long as the run, and passes to a continuation. */
static inline bool run_keeps_request(const struct run_row *row)
{
    return row->is_unnamed || row->is_named_child;
}

/* It was cancelled, and its function has not finished reacting to that. */
static inline bool run_is_cleaning_up(const struct run_row *row)
{
    return row->code.count > 0 && run_code(row)->phase == CODE_CLEANING_UP &&
           run_status_is_open(row->status);
}

/* It drains or cleans up, and compensates afterwards. */
static inline bool run_is_being_cancelled(const struct run_row *row)
{
    return row->is_cancelling || run_is_cleaning_up(row);
}

/* Its function has asked for a continuation, which waits for cancelled children. */
static inline bool run_awaits_continuation(const struct run_row *row)
{
    return run_status_is_open(row->status) && row->code.count > 0 &&
           run_code(row)->ending == ENDING_CONTINUE;
}

/* It has completed only to go on as the run `next`. */
static inline bool run_has_continued(const struct run_row *row)
{
    return row->status == RUN_COMPLETED && row->code.count > 0 &&
           run_code(row)->ending == ENDING_CONTINUE;
}

static inline bool step_is_turn(const struct run_row *row, const struct step_row *step)
{
    return row->code.count > 0 && step->task == CODE_TURN;
}

static inline bool operation_has_lane(const struct code_operation *operation)
{
    return operation->state == OPERATION_OPEN || operation->state == OPERATION_CANCELLED;
}

enum { CORRELATION_SMALL_BYTES_MAX = 3072 };

/* Returns how many rows the end of a child, listen or human task deletes because of its options.
 * A large correlation counts as one too. A cancel writes each one twice into the header, so the
 * usual number of such listens would not fit into a log entry. */
static inline uint8_t operation_extra_writes(const struct code_operation *operation)
{
    const uint32_t task = operation->task;
    if (task != CODE_CHILD && task != CODE_LISTEN && task != CODE_HUMAN)
        return 0;
    return (uint8_t)(operation->has_argument_row + (operation->timeout_us != 0) +
                     (operation->correlation.size > CORRELATION_SMALL_BYTES_MAX));
}

/* Returns the position of the operation, or of the first one with a higher ID. */
static inline size_t operation_position(const struct code_row *code, uint32_t id)
{
    const struct code_operation *operations = code->operations.elements;
    size_t begin = 0, end = code->operations.count;
    while (begin < end) {
        const size_t middle = begin + (end - begin) / 2;
        if (operations[middle].id < id)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

/* Returns NULL if the operation is queued, paged out or consumed. */
static inline struct code_operation *operation_find(const struct code_row *code, uint32_t id)
{
    struct code_operation *operations = code->operations.elements;
    const size_t at = operation_position(code, id);
    return at < code->operations.count && operations[at].id == id ? &operations[at] : NULL;
}

/* Forgets all operations and pending inputs. */
void code_row_clear(struct code_row *code);
/* Forgets the operations that have no outcome yet. */
void code_row_clear_open(struct code_row *code);
/* Returns whether the step must not be dispatched, because it or its run is cancelled. */
bool code_holds_step(const struct run_row *row, const struct step_row *step);
/* Returns whether the function waits for signals of the event's type. `code` can be NULL. */
bool code_awaits_signal(const struct code_row *code, struct bytes event);
bool code_awaits_type(const struct code_row *code, struct bytes type);
/* The key of a turn in TABLE_TAKEN, which is deleted with its run. Turns count from 1. */
struct bytes key_code_turn(struct arena *arena, struct id128 run, uint32_t number);
/* Returns the operation that the `items` of a step or a history event name, or 0. */
uint32_t event_operation(struct bytes items);

#endif
