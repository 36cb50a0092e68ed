#include "workflow/filter/run_state.h"

#include "proto/base/utf8.h"
#include "proto/value/value.h"
#include "workflow/filter/error_group.h"
#include "workflow/rows/values/patch.h"

enum { MESSAGE_BYTES_MAX = 500 };

uint32_t run_compensated_task(const struct run_row *row, const struct token_row *token)
{
    const struct pending_undo *undos = row->undos.elements;
    for (size_t i = row->undos.count; token->undoing.is_on && i-- > 0;)
        if (undos[i].number == token->undoing.undo)
            return undos[i].task;
    return 0;
}

/* Returns 0 if the run has no open incident. */
static uint32_t open_incident(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    if (!run_status_is_open(row->status))
        return 0;
    if (run_own_incident(row) != 0)
        return run_own_incident(row);
    for (size_t i = 0; i < row->tokens.count; i++)
        if (tokens[i].incident != 0)
            return tokens[i].incident;
    return 0;
}

enum pawl_error run_causes_find(const struct changes *rows, struct id128 run,
                                const struct run_row *row, struct list *causes_out,
                                struct list *errors_out)
{
    const struct token_row *tokens = row->tokens.elements;
    const uint32_t own[] = {row->is_quarantined ? row->incident_last : 0, row->question_incident};
    const size_t place_count = row->tokens.count + sizeof own / sizeof own[0];
    const bool has_failed = row->status == RUN_FAULTED && row->result != 0;
    *causes_out = *errors_out = (struct list){NULL, 0};
    if (open_incident(row) == 0 && !has_failed)
        return PAWL_OK;

    uint64_t *causes = arena_array(rows->arena, 2 * place_count, sizeof *causes);
    struct grouped_error *errors = arena_array(rows->arena, place_count, sizeof *errors);
    if (causes == NULL || errors == NULL)
        return PAWL_E_NO_MEMORY;
    causes_out->elements = causes;
    errors_out->elements = errors;
    if (has_failed)
        return grouped_error_of_failure(rows, run, row, &errors[errors_out->count++]);

    for (size_t i = 0; i < place_count; i++) {
        const uint32_t number =
            i < row->tokens.count ? tokens[i].incident : own[i - row->tokens.count];
        struct incident_row incident;
        if (number == 0)
            continue;
        TRY(changes_get_row(rows, TABLE_INCIDENT, key_run_number(rows->arena, run, number),
                            &schema_incident_row, &incident));
        const uint64_t cause = incident_cause(row->definition, &incident);
        causes[causes_out->count++] = cause;
        causes[causes_out->count++] = incident_error_cause(cause, &incident);
        TRY(grouped_error_of_incident(rows, run, row, number, &incident,
                                      &errors[errors_out->count++]));
    }
    return PAWL_OK;
}

enum pawl_error run_error_find(const struct changes *rows, struct id128 run,
                               const struct run_row *row, struct bytes *message_out)
{
    static const char *const members[] = {"detail", "title", "type"};
    const uint32_t number = open_incident(row);
    struct bytes message = {0}, error;
    if (number != 0) {
        struct incident_row incident;
        TRY(changes_get_row(rows, TABLE_INCIDENT, key_run_number(rows->arena, run, number),
                            &schema_incident_row, &incident));
        message = incident.detail;
    } else if (row->status == RUN_FAULTED && row->result != 0) {
        TRY(stored_value_find(rows, run, &row->values, row->result, VALUE_COPIED, &error));
        for (size_t i = 0; message.size == 0 && i < sizeof members / sizeof members[0]; i++)
            message = value_map_string(error, bytes_string(members[i]));
    }
    *message_out = utf8_cut(message, MESSAGE_BYTES_MAX);
    return PAWL_OK;
}
