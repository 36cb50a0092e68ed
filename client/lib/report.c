#include "client/lib/report.h"

#include "client/lib/options.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/text/callback_token.h"

enum { TYPE_BYTES_MAX = 512, TITLE_BYTES_MAX = 1024 };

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

enum pawl_error report_fault_read(const struct pawl_problem *given, struct arena *arena,
                                  struct msg_fault *fault_out, struct pawl_diag *diag)
{
    struct pawl_problem problem = {.size = sizeof problem};
    TRY(options_take(&problem, sizeof problem, given, diag));
    *fault_out = (struct msg_fault){
        .type = text_repair(problem.type != NULL ? problem.type : "runtime", TYPE_BYTES_MAX, arena),
        .status = problem.status,
        .title = text_repair(problem.title, TITLE_BYTES_MAX, arena),
        .detail = text_repair(problem.detail, FAULT_TEXT_BYTES_MAX, arena),
        .is_final = problem.is_final,
        .retry_after_ms = problem.retry_after_ms,
    };
    return PAWL_OK;
}
