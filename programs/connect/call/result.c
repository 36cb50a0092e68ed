#include "programs/connect/call/result.h"

#include "client/worker/assignment.h"
#include "programs/common/results/reduction.h"
#include "programs/connect/call/values.h"
#include "proto/text/callback_token.h"

static bool is_http(const char *type)
{
    return strcmp(type, "http") == 0 || strcmp(type, "openapi") == 0;
}

/* A migration leaves the arguments as they are, and puts the new filter into the assignment. */
struct bytes result_filter(const struct call *call)
{
    const struct bytes assigned = bytes_string(assignment_output_filter(call->task));

    if (assigned.size == 0 && is_http(pawl_task_type(call->task)))
        return value_map_string(call->arguments, KEY("outputFilter"));
    return assigned;
}

static const char *remedy_of(const char *type)
{
    const bool can_store = is_http(type) || strcmp(type, "pawl.file.read") == 0 ||
                           bytes_have_prefix(bytes_string(type), KEY("api."));
    return can_store ? ", or move a list into a file with 'store'" : "";
}

enum pawl_error result_privacy_read(struct call *call)
{
    if (!value_map_is_true(call->arguments, KEY("sensitive")))
        return PAWL_OK;

    call->privacy = PRIVACY_UNANSWERED;
    if (assignment_callback_token(call->task) != NULL)
        return call_refuse(call, "configuration",
                           "'sensitive' cannot reduce the result of a callback; no request was "
                           "sent");
    if (result_filter(call).size == 0 && !assignment_is_compensation(call->task))
        return call_refuse(call, "configuration",
                           "'sensitive' needs an 'output.as' of up to 4 KiB that reads only '.' "
                           "and names no time zone; no request was sent");
    return PAWL_OK;
}

static enum pawl_error result_reduce(const struct call *call, struct buffer *result,
                                     struct pawl_diag *diag)
{
    if (call->privacy == PRIVACY_NONE || result->is_failed)
        return reduction_apply(result_filter(call), result, diag);
    if (!assignment_is_compensation(call->task))
        return reduction_force(result_filter(call), result, diag);

    buffer_reset(result); /* nothing reads the result of a compensation */
    pack_null(result);
    return PAWL_OK;
}

enum pawl_error result_fit(struct call *call, struct buffer *result)
{
    const char *type = pawl_task_type(call->task);
    struct pawl_diag diag = {0};

    /* A service can return the URL of another step, which a filter could encode. */
    callback_tokens_mask(result);

    const enum pawl_error error = result_reduce(call, result, &diag);
    if (error == PAWL_E_EXPRESSION)
        return call_refuse(call, "expression", "'output.as' failed on the response: %s", diag.text);
    if (error != PAWL_E_LIMIT)
        return error;

    /* A file that is too large is a validation error, wherever the limit is. */
    return call_refuse(
        call, strcmp(type, "pawl.file.read") == 0 ? "validation" : "runtime",
        "the answer cannot be taken: %s; reduce it with an 'output.as' that reads only '.'%s",
        diag.text, remedy_of(type));
}
