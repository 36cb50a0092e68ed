#include "workflow/query/scan/unknown.h"

#include "proto/value/counted.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/derived/note.h"
#include "workflow/rows/find.h"
#include "workflow/run/state/visit.h"
#include "workflow/time/time.h"

enum { LISTED_MAX = 200, LATE_BYTES_MAX = 64 * 1024 };

enum selection { SELECT_ALL, SELECT_UNSETTLED, SELECT_NOTES };

struct listing {
    struct query *query;
    struct bytes namespace_name; /* the caller may read no other */
    struct {
        struct bytes workflow_id;
        const struct unknown_step *step;
        enum note note;
        struct bytes late_value; /* empty: it is not shown */
    } found[LISTED_MAX];
    uint32_t count;
    size_t late_bytes; /* of the values that have rows of their own */
};

static enum pawl_error late_value_get(struct listing *listing, struct id128 run,
                                      const struct run_row *row, const struct late_report *late,
                                      struct bytes *value_out)
{
    *value_out = late->inlined;
    if (late->value == 0 || listing->late_bytes + late->size > LATE_BYTES_MAX)
        return PAWL_OK;

    listing->late_bytes += late->size;
    return query_value(listing->query, run, &row->values, late->value, value_out);
}

/* `parent` has listed the run, or is NULL. */
static enum pawl_error steps_collect(struct listing *listing, struct id128 run,
                                     const struct id128 *parent, enum selection selection)
{
    struct query *query = listing->query;
    struct unknown_row list;
    struct run_row row;
    const enum pawl_error error = find_run(&query->rows, run, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (row.unknown_count == 0 || !bytes_equal(row.namespace_name, listing->namespace_name))
        return PAWL_OK;

    /* A fork has adopted the child. Its former parent has yet to learn that, but settles nothing of
     * the child any more. */
    if (parent != NULL && !id128_equal(row.parent.run, *parent))
        return PAWL_OK;

    TRY(changes_get_row(&query->rows, TABLE_ATTEMPT, key_run_number(query->arena, run, 0),
                        &schema_unknown_row, &list));
    const struct unknown_step *steps = list.steps.elements;
    for (size_t i = 0; i < list.steps.count && listing->count < LISTED_MAX; i++) {
        if (!id128_is_none(steps[i].child)) {
            if (selection != SELECT_UNSETTLED || !steps[i].is_handled)
                TRY(steps_collect(listing, steps[i].child, &run, selection));
            continue;
        }
        const enum note note = run_note_of(&row, &steps[i]);
        if (selection == (note == NOTE_NONE ? SELECT_NOTES : SELECT_UNSETTLED))
            continue;

        listing->found[listing->count].note = note;
        TRY(late_value_get(listing, run, &row, &steps[i].late,
                           &listing->found[listing->count].late_value));
        listing->found[listing->count].workflow_id = row.workflow_id;
        listing->found[listing->count++].step = &steps[i];
    }
    return PAWL_OK;
}

static void late_pack(struct buffer *out, const struct late_report *late, struct bytes value)
{
    pack_text(out, "lateReport");
    pack_map(out, 4);
    pack_pair_string(out, "outcome", bytes_string(late->is_failure ? "failed" : "completed"));
    pack_pair_string(out, "effect", bytes_string(step_effect_name(late->effect)));
    pack_text(out, "at");
    time_pack(late->at_us, out);

    if (value.size == 0) {
        pack_text(out, "omitted");
        pack_bool(out, true);
    } else {
        pack_text(out, late->is_failure ? "error" : "result");
        pack_value(out, value);
    }
}

static void step_pack(struct buffer *out, struct bytes workflow_id, const struct unknown_step *step,
                      enum note note, struct bytes late_value)
{
    static const char *const notes[] = {
        [NOTE_READ] = "read",           [NOTE_HARMLESS] = "harmless",
        [NOTE_NO_EFFECT] = "no-effect", [NOTE_COMPENSATED] = "compensated",
        [NOTE_HANDLED] = "handled",     [NOTE_DEALT_WITH] = "handled"};
    static const char *const causes[] = {
        [LISTED_ACCEPTED] = "accepted",     [LISTED_ABANDONED] = "abandoned",
        [LISTED_UNFINISHED] = "unfinished", [LISTED_DROPPED] = "dropped",
        [LISTED_UNFIT] = "unfit",           [LISTED_UNSTARTED] = "unstarted"};
    const bool has_cause =
        step->cause < sizeof causes / sizeof *causes && causes[step->cause] != NULL;
    const bool has_report = step->late.effect != EFFECT_UNSTATED;
    const bool has_remark = step->is_interrupted || step->is_compensated;
    const struct counted map = counted_map(out);
    pack_pair_string(out, "workflowId", workflow_id);
    pack_pair_string(out, "task", step->task);
    pack_pair_string(out, "type", step->type);
    pack_pair_string(out, "key", step->key);
    if (step->items.count > 0) {
        pack_text(out, "items");
        pack_array(out, (uint32_t)step->items.count);
    }
    for (size_t i = 0; i < step->items.count; i++)
        pack_unsigned(out, ((const uint32_t *)step->items.elements)[i]);
    if (has_remark) {
        pack_text(out, step->is_interrupted ? "interrupted" : "compensated");
        pack_bool(out, true);
    }
    if (has_cause)
        pack_pair_string(out, "cause", bytes_string(causes[step->cause]));
    if (has_report)
        late_pack(out, &step->late, late_value);
    if (note != NOTE_NONE)
        pack_pair_string(out, "note", bytes_string(notes[note]));
    pack_optional_flag(out, "undeclared", note == NOTE_NONE && step->is_undeclared);
    counted_close(map);
}

uint32_t query_unknown_pair_count(const struct run_row *row)
{
    return row->unknown_count == 0 ? 0 : 2u + (run_note_count(row) > 0);
}

enum pawl_error query_unknown_pack(struct query *query, const struct query_run *run)
{
    if (run->row.unknown_count == 0)
        return PAWL_OK;
    struct listing *listing = ARENA_NEW(query->arena, struct listing);
    listing->query = query;
    listing->namespace_name = run->row.namespace_name;

    /* Notes must not crowd out the work that needs an operator. */
    const bool is_crowded = run->row.unknown_count > LISTED_MAX && run_note_count(&run->row) > 0;
    TRY(steps_collect(listing, run->id, NULL, is_crowded ? SELECT_UNSETTLED : SELECT_ALL));
    if (is_crowded)
        TRY(steps_collect(listing, run->id, NULL, SELECT_NOTES));

    pack_pair_unsigned(query->scratch, "unknownOutcomes", run->row.unknown_count);
    pack_optional_unsigned(query->scratch, "noteCount", run_note_count(&run->row));
    pack_text(query->scratch, "unknownSteps");
    pack_array(query->scratch, listing->count);
    for (uint32_t i = 0; i < listing->count; i++)
        step_pack(query->scratch, listing->found[i].workflow_id, listing->found[i].step,
                  listing->found[i].note, listing->found[i].late_value);
    return PAWL_OK;
}

enum pawl_error query_doubtful_undo_key(const struct changes *rows, struct id128 run,
                                        const struct token_row *token, struct bytes *key_out)
{
    const struct branch_state state = branch_state_of(token);
    *key_out = bytes_of(NULL, 0);
    if (state.tag != BRANCH_STOPPED || state.cause != STOP_COMPENSATING || token->step == 0)
        return PAWL_OK;

    struct step_row step;
    TRY(changes_get_row(rows, TABLE_STEP, key_run_number(rows->arena, run, token->step),
                        &schema_step_row, &step));
    if (step.outcome < OUTCOME_UNKNOWN)
        return PAWL_OK;

    struct undo_row undo;
    TRY(changes_get_row(rows, TABLE_COMPENSATION,
                        key_run_number(rows->arena, run, token->undoing.undo), &schema_undo_row,
                        &undo));
    step.pointer = undo.pointer;
    step.name = undo.name;
    return wf_idempotency_key(rows->arena, run, &step, key_out);
}
