#include "workflow/run/repetition/jumps.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/visit.h"

/* The row is in TABLE_TAKEN, which is deleted with its run. It has the outcome, the sum of the
 * arguments, and the visit as the idempotency key spells it. */
enum { SUM_AT = 1, VISIT_AT = SUM_AT + 8 };

static struct bytes visit_of(struct bytes key)
{
    size_t at = key.size;
    while (at > 0 && key.data[at - 1] != '/')
        at--;
    return bytes_of(key.data + at, key.size - at);
}

/* Sums an idempotency key without its counts of jumps. Iterations, in brackets, and renewals, after
 * a '+', still make other work (state/visit.c). */
static struct bytes row_key(struct decide *decide, const struct run *run, struct bytes key)
{
    const struct bytes visit = visit_of(key);
    uint64_t sum[2] = {0x6a756d70 /* "jump" */,
                       wf_sum(0, bytes_of(key.data, key.size - visit.size))};
    uint8_t depth = 0;
    bool is_in_brackets = false;

    for (size_t i = 0; i < visit.size; i++) {
        const uint8_t letter = visit.data[i];
        if (letter == '+') {
            sum[1] = wf_sum(sum[1], bytes_of(visit.data + i, visit.size - i));
            break;
        }
        if (letter == '.')
            depth++;
        is_in_brackets = letter == '[' || (is_in_brackets && letter != ']');
        if (is_in_brackets)
            sum[1] = wf_sum(sum[1], bytes_of((const uint8_t[]){depth, letter}, 2));
    }
    return key_taken(decide->arena, run->id, sum);
}

/* Sets `row_out` to no bytes if there is no row. */
static enum pawl_error row_get(struct decide *decide, const struct run *run, struct bytes key,
                               struct bytes *row_out)
{
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_TAKEN, row_key(decide, run, key), row_out);
    if (error == PAWL_OK)
        return row_out->size > VISIT_AT ? PAWL_OK : PAWL_E_CORRUPT;

    *row_out = bytes_of(NULL, 0);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static struct bytes row_visit(struct bytes row)
{
    return bytes_of(row.data + VISIT_AT, row.size - VISIT_AT);
}

enum pawl_error wf_failed_write_put(struct decide *decide, const struct run *run,
                                    const struct step_row *step, struct bytes arguments)
{
    struct bytes key;
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    const struct bytes visit = visit_of(key);
    uint8_t *row = arena_array(decide->arena, VISIT_AT + visit.size, 1);

    row[0] = wf_step_outcome(step) == OUTCOME_DONE ? OUTCOME_DONE : OUTCOME_UNKNOWN;
    be64_put(row + SUM_AT, wf_sum(0, arguments));
    memcpy(row + VISIT_AT, visit.data, visit.size);
    return changes_put(&decide->changes, TABLE_TAKEN, row_key(decide, run, key),
                       bytes_of(row, VISIT_AT + visit.size));
}

enum pawl_error wf_failed_write_find(struct decide *decide, const struct run *run,
                                     const struct step_row *step, struct bytes arguments,
                                     struct failed_write *write_out)
{
    struct bytes key, row;
    *write_out = (struct failed_write){.outcome = OUTCOME_UNRECORDED};
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    TRY(row_get(decide, run, key, &row));
    if (row.size == 0 || bytes_equal(row_visit(row), visit_of(key)) ||
        be64_get(row.data + SUM_AT) != wf_sum(0, arguments))
        return PAWL_OK;

    write_out->outcome = row.data[0] == OUTCOME_DONE ? OUTCOME_DONE : OUTCOME_UNKNOWN;
    if (bytes_equal(row_visit(row), BYTES_LITERAL("0"))) /* which a step leaves out */
        return PAWL_OK;
    write_out->visit = arena_copy(decide->arena, row_visit(row));
    return PAWL_OK;
}

enum pawl_error wf_failed_write_delete(struct decide *decide, const struct run *run,
                                       struct bytes key)
{
    struct bytes row;
    TRY(row_get(decide, run, key, &row));
    if (row.size == 0 || !bytes_equal(row_visit(row), visit_of(key)))
        return PAWL_OK;
    return changes_delete(&decide->changes, TABLE_TAKEN, row_key(decide, run, key));
}
