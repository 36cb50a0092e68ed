#include "programs/gateway/bodies/shrink.h"

#include "programs/gateway/base/config.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/openapi/input.h"
#include "proto/text/callback_token.h"
#include "proto/text/json.h"

/* A report can have a large output and a large turn. */
static const struct value_limits limits = {.bytes_max = 2 * LARGE_VALUE_BYTES_MAX + BODY_BYTES_MAX,
                                           .depth_max = BODY_DEPTH_MAX,
                                           .nodes_max = UINT32_MAX};

static enum pawl_error text_parse(struct shrink *shrink, struct input *whole)
{
    const struct bytes text = bytes_of(shrink->text.data, shrink->text.size - 1);
    const enum pawl_error error = input_json_read_within(text, &limits, whole, &shrink->diag);
    if (error == PAWL_E_LIMIT && !shrink->has_reports && text.size > LARGE_VALUE_BYTES_MAX) {
        shrink->is_value_too_large = true;
        return diag_fail(
            &shrink->diag, error,
            "the value is larger than %zu MiB, or nested too deeply; pass it as a file",
            LARGE_VALUE_BYTES_MAX >> 20);
    }
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY || !shrink->has_reports)
        return error;

    struct buffer *repaired = &shrink->repairs.body;
    repaired->limit = LARGE_BUFFER_BYTES_MAX;
    report_repair(text, &shrink->lifting.arena, &shrink->repairs);
    buffer_done(&shrink->text);
    return repaired->is_failed
               ? diag_fail(&shrink->diag, PAWL_E_NO_MEMORY, "no memory for the reports")
               : input_json_read_within(buffer_bytes(repaired), &limits, whole, &shrink->diag);
}

/* An output that cannot be stored fails its step, and leaves the other reports alone. */
static enum pawl_error output_shrink(struct shrink *shrink, size_t report, struct bytes *output)
{
    struct pawl_diag cause, detail;
    const enum pawl_error error = lifting_shrink(&shrink->lifting, output, &cause);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;

    (void)diag_fail(&detail, error, REPORT_OUTPUT_REJECTED "%s", cause.text);
    *output = value_null;
    const char *kept = arena_string(&shrink->lifting.arena, bytes_string(detail.text));
    shrink->repairs.output_errors[report] = kept;
    return kept != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error report_shrink(struct shrink *shrink, size_t index, struct bytes report)
{
    struct members at = members_of(report);
    if (!at.is_map || index >= REMOTE_REPORTS_MAX) { /* the schema rejects it */
        pack_null(&shrink->value);
        return PAWL_OK;
    }

    pack_map(&shrink->value, at.count);
    while (members_next(&at)) {
        if (text_is(at.key, "output"))
            TRY(output_shrink(shrink, index, &at.value));
        else if (text_is(at.key, "turn"))
            TRY(lifting_shrink_turn(&shrink->lifting, &at.value, &shrink->diag));
        pack_string(&shrink->value, at.key);
        pack_value(&shrink->value, at.value);
    }
    return PAWL_OK;
}

static enum pawl_error reports_shrink(struct shrink *shrink, struct bytes reports)
{
    struct members at = members_of(reports);
    pack_array(&shrink->value, at.count);
    while (members_next(&at))
        TRY(report_shrink(shrink, at.taken - 1, at.value));
    return PAWL_OK;
}

static enum pawl_error member_shrink(struct shrink *shrink, struct bytes key, struct bytes value)
{
    pack_string(&shrink->value, key);
    if (shrink->has_reports && text_is(key, "reports") && value_kind_of(value) == VALUE_ARRAY)
        return reports_shrink(shrink, value);

    if (text_is(key, "input") || text_is(key, "output")) {
        const enum pawl_error error = lifting_shrink(&shrink->lifting, &value, &shrink->diag);
        shrink->is_value_too_large = value.size > LARGE_VALUE_BYTES_MAX;
        TRY(error);
    }
    pack_value(&shrink->value, value);
    return PAWL_OK;
}

/* pawl_step_finish masks the tokens in an output, but does not see its large members. */
static void finish_mask(struct buffer *body)
{
    const struct bytes whole = buffer_bytes(body);
    const struct bytes output = value_member(whole, "output");
    if (output.size > 0)
        callback_tokens_mask(
            &(struct buffer){.data = body->data + (output.data - whole.data), .size = output.size});
}

static enum pawl_error body_shrink(struct shrink *shrink, struct buffer *whole)
{
    struct members at = members_of(buffer_bytes(whole));
    if (!at.is_map)
        return diag_fail(&shrink->diag, PAWL_E_INVALID, "the body must be an object");
    if (shrink->is_finish)
        finish_mask(whole);

    pack_map(&shrink->value, at.count);
    while (members_next(&at))
        TRY(member_shrink(shrink, at.key, at.value));

    if (!shrink->value.is_failed)
        json_write(buffer_bytes(&shrink->value), JSON_COMPACT, &shrink->text);
    if (shrink->value.is_failed || shrink->text.is_failed || shrink->text.size > BODY_BYTES_MAX)
        return diag_fail(&shrink->diag, PAWL_E_LIMIT,
                         "the body is larger than %d MiB, apart from its large values",
                         BODY_BYTES_MAX >> 20);
    return PAWL_OK;
}

enum pawl_error shrink_run(struct shrink *shrink)
{
    struct input whole = {0};
    enum pawl_error error = text_parse(shrink, &whole);
    buffer_done(&shrink->repairs.body);
    buffer_done(&shrink->text);
    shrink->text.limit = 0;
    if (error == PAWL_OK)
        error = body_shrink(shrink, &whole.body);
    input_done(&whole);
    return error;
}

void shrink_done(struct shrink *shrink)
{
    buffer_done(&shrink->text);
    buffer_done(&shrink->value);
    lifting_done(&shrink->lifting);
}
