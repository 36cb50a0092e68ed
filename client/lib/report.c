#include "client/lib/report.h"

#include "client/lib/options.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/messages/remote_messages.h"
#include "proto/text/callback_token.h"
#include "proto/text/json.h"

enum { TYPE_BYTES_MAX = 512, TITLE_BYTES_MAX = 1024 };

_Static_assert((int)PAWL_EFFECT_NONE == EFFECT_NONE && (int)PAWL_EFFECT_UNKNOWN == EFFECT_UNKNOWN &&
                   (int)PAWL_EFFECT_DONE == EFFECT_DONE,
               "an effect is sent as its number");

/* Without memory, the text is left out. */
static struct bytes text_repair(const char *text, size_t bytes_max, struct arena *arena)
{
    struct buffer repaired = {0};
    utf8_keep_first(bytes_string(text), bytes_max, &repaired);
    callback_tokens_mask(&repaired);
    const struct bytes copy = arena_copy(arena, buffer_bytes(&repaired));
    buffer_done(&repaired);
    return copy;
}

static struct error_data data_read(const struct pawl_problem *problem, struct arena *arena)
{
    struct buffer value = {0};
    bool is_read = true;
    if (problem->data_json != NULL)
        is_read = json_read(bytes_string(problem->data_json), NULL, &value, NULL) == PAWL_OK;
    else if (problem->data_msgpack != NULL)
        buffer_append(&value, problem->data_msgpack, problem->data_msgpack_bytes);
    callback_tokens_mask(&value);

    struct error_data data = {.is_omitted = true};
    if (is_read && !value.is_failed)
        data = error_data_of(buffer_bytes(&value), problem->is_data_omitted);
    if (data.value.size > 0) {
        data.value = arena_copy(arena, data.value);
        data.is_omitted = data.value.data == NULL;
    }

    buffer_done(&value);
    return data;
}

enum pawl_error report_fault_read(const struct pawl_problem *given, struct arena *arena,
                                  struct msg_fault *fault_out, struct pawl_diag *diag)
{
    struct pawl_problem problem = {.size = sizeof problem};
    TRY(options_take(&problem, sizeof problem, given, diag));
    if (problem.effect > PAWL_EFFECT_DONE)
        return diag_fail(diag, PAWL_E_INVALID, "invalid effect %d; use a PAWL_EFFECT_ constant",
                         (int)problem.effect);

    *fault_out = (struct msg_fault){
        .type = text_repair(problem.type != NULL ? problem.type : "runtime", TYPE_BYTES_MAX, arena),
        .status = problem.status,
        .title = text_repair(problem.title, TITLE_BYTES_MAX, arena),
        .detail = text_repair(problem.detail, FAULT_TEXT_BYTES_MAX, arena),
        .message = text_repair(problem.message, ERROR_MESSAGE_BYTES_MAX, arena),
        .data = data_read(&problem, arena),
        .is_final = problem.is_final,
        .retry_after_ms = problem.retry_after_ms,
        .effect = (uint8_t)problem.effect,
        .is_retryable = problem.is_retryable && !problem.is_final,
    };
    return PAWL_OK;
}

enum pawl_error report_output_reject(struct msg_report *report, const char *cause,
                                     struct arena *arena, struct pawl_diag *diag)
{
    struct pawl_diag detail;
    (void)diag_fail(&detail, PAWL_E_INVALID, REPORT_OUTPUT_REJECTED "%s", cause);
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .title = REPORT_UNDELIVERABLE,
                                         .detail = detail.text,
                                         .is_final = true,
                                         .effect = PAWL_EFFECT_DONE};
    report->outcome = REPORT_FAILED;
    report->output = report->turn = report->doubt = bytes_of(NULL, 0);
    return report_fault_read(&problem, arena, &report->fault, diag);
}
