#include "workflow/filter/status.h"

#include <stdio.h>

#include "proto/base/suggestion.h"
#include "workflow/rows/derived/branch_state.h"

static const char called_waiting[] = STATUS_WAITING;

const char *query_status(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    bool is_waiting = row->status == RUN_RUNNING && row->tokens.count > 0;
    for (size_t i = 0; i < row->tokens.count; i++)
        is_waiting = is_waiting && (token_row_is_waiting(&tokens[i]) ||
                                    branch_place(&tokens[i]) == BRANCH_JOINED ||
                                    branch_place(&tokens[i]) == BRANCH_LISTENING ||
                                    branch_place(&tokens[i]) == BRANCH_QUEUED);
    is_waiting = is_waiting || (row->status == RUN_RUNNING && run_waits_to_continue(row));
    return is_waiting ? called_waiting : run_status_name(row->status);
}

enum pawl_error query_status_read(struct bytes word, struct bytes *status_out,
                                  struct pawl_diag *diag)
{
    struct suggestion suggestion;
    char known[128];
    int size = snprintf(known, sizeof known, "%s", called_waiting);
    suggestion_begin(&suggestion);
    *status_out = word;
    if (bytes_equal(word, bytes_string(called_waiting)))
        return PAWL_OK;
    if (bytes_equal(word, BYTES_LITERAL("failed"))) {
        *status_out = bytes_string(run_status_name(RUN_FAULTED));
        return PAWL_OK;
    }
    for (uint8_t i = RUN_RUNNING; i < RUN_FORGOTTEN; i++) {
        if (bytes_equal(word, bytes_string(run_status_name(i))))
            return PAWL_OK;
        suggestion_offer(&suggestion, word, bytes_string(run_status_name(i)));
        size += snprintf(known + size, sizeof known - (size_t)size, ", %s", run_status_name(i));
    }
    return diag_fail(
        diag, PAWL_E_INVALID, "\"%.*s\" is not a workflow status%s; the statuses are %s",
        (int)(word.size < 80 ? word.size : 80), (const char *)word.data, suggestion.text, known);
}
