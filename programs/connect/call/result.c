#include "programs/connect/call/result.h"

#include "client/worker/assignment.h"
#include "programs/common/results/reduction.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "proto/large/lift.h"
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
    bool is_sensitive;
    const char *obstacle =
        reduction_read_sensitive(call->arguments, result_filter(call),
                                 assignment_is_compensation(call->task), &is_sensitive);
    if (is_sensitive && assignment_callback_token(call->task) != NULL)
        obstacle = "'sensitive' cannot reduce the result of a callback";
    if (obstacle != NULL)
        return call_refuse(call, "configuration", "%s; no request was sent", obstacle);

    call->privacy = is_sensitive ? PRIVACY_UNANSWERED : PRIVACY_NONE;
    return PAWL_OK;
}

void result_privacy_begin(struct call *call)
{
    if (call->privacy == PRIVACY_UNANSWERED)
        call->privacy = PRIVACY_ANSWERED;
}

static enum pawl_error result_reduce(struct call *call, struct buffer *result,
                                     struct pawl_diag *diag)
{
    if (call->privacy == PRIVACY_NONE)
        return reduction_apply(result_filter(call), result, diag);
    if (call->privacy == PRIVACY_REDUCED)
        return PAWL_OK;

    result_privacy_begin(call);
    TRY(reduction_apply_sensitive(result_filter(call), assignment_is_compensation(call->task),
                                  result, diag));
    call->privacy = PRIVACY_REDUCED;
    return PAWL_OK;
}

/* The secret may also be ordinary data, such as an address, which a later step needs. */
static void masking_warn(struct call *call)
{
    call_warn(call, "the result repeats a secret of the step, and has *** in its place; if that "
                    "value is no credential, do not pass it as a secret");
}

void result_mask(struct call *call, struct buffer *result)
{
    struct buffer masked = {.limit = result->limit};
    if (call->carried.count == 0 || result->is_failed)
        return;

    if (masks_write_value(&call->carried, buffer_bytes(result), &masked))
        masking_warn(call);
    buffer_done(result);
    *result = masked;
}

enum pawl_error result_mask_body(struct call *call, struct bytes *body)
{
    struct buffer masked = {.limit = LARGE_BUFFER_BYTES_MAX};
    if (!masks_occur(&call->carried, *body))
        return PAWL_OK;

    masking_warn(call);
    masks_write(&call->carried, *body, &masked);
    *body = arena_take(&call->arena, &masked);
    return body->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error result_fit(struct call *call, struct buffer *result)
{
    const char *type = pawl_task_type(call->task);
    struct pawl_diag diag = {0};

    /* A service can return the URL of another step, which a filter could encode. */
    callback_tokens_mask(result);
    result_mask(call, result);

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
