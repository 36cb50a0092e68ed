#include "programs/connect/http/loss.h"

#include <stdio.h>

#include "programs/connect/call/result.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "programs/connect/http/content.h"

/* Appends the path of the first number that `exact` has as a string. The values differ. */
static void path_append(struct bytes exact, struct bytes rounded, struct buffer *out)
{
    while (is_structured(exact)) {
        const bool is_map = value_kind_of(exact) == VALUE_MAP;
        struct value_cursor left = is_map ? members_of(exact) : elements_of(exact);
        struct value_cursor right = is_map ? members_of(rounded) : elements_of(rounded);
        struct bytes name = {};
        size_t count = 0;
        do {
            count++;
            if (is_map ? !member_next(&left, &name, &exact) || !member_next(&right, &name, &rounded)
                       : !element_next(&left, &exact) || !element_next(&right, &rounded))
                return;
        } while (bytes_equal(exact, rounded));

        char index[32];
        snprintf(index, sizeof index, "[%zu]", count - 1);
        name = is_map ? name : bytes_string(index);
        buffer_append(out, ".", is_map || out->size == 0);
        buffer_append(out, name.data, name.size);
    }
}

/* Many responses have a long number, such as a coordinate, that `output.as` drops. */
static bool is_dropped(const struct call *call, struct bytes exact, struct bytes content)
{
    const struct bytes filter = call->task != NULL ? result_filter(call) : bytes_of(NULL, 0);
    if (filter.size == 0 || value_map_part(call->arguments, KEY("store")).size > 0 ||
        bytes_equal(value_map_string(call->arguments, KEY("output")), KEY("response")))
        return false;

    struct buffer left = {}, right = {};
    struct pawl_diag unused = {};
    const bool are_equal = reduction_evaluate(filter, exact, &left, &unused) == PAWL_OK &&
                           reduction_evaluate(filter, content, &right, &unused) == PAWL_OK &&
                           bytes_equal(buffer_bytes(&left), buffer_bytes(&right));
    buffer_done(&left);
    buffer_done(&right);
    return are_equal;
}

static enum pawl_error difference_report(struct call *call, const struct answer *answer,
                                         struct bytes exact, struct bytes content)
{
    if (bytes_equal(exact, content) || is_dropped(call, exact, content))
        return PAWL_OK;
    if (!content_is_json(answer->type))
        return call_doubt(call, DOUBT_ENCODED_TEXT, bytes_of(NULL, 0));

    struct buffer path = {};
    path_append(exact, content, &path);
    return call_doubt(call, DOUBT_ROUNDED_NUMBER, arena_take(&call->arena, &path));
}

enum pawl_error loss_check(struct call *call, const struct answer *answer, struct bytes content)
{
    if (!content_may_lose(answer->body, answer->type))
        return PAWL_OK;

    struct buffer exact = {};
    enum pawl_error error =
        content_read_exact(answer->body, answer->type, &exact, &(struct pawl_diag){});
    if (error != PAWL_E_NO_MEMORY)
        error = difference_report(call, answer,
                                  error == PAWL_OK ? buffer_bytes(&exact) : value_null, content);
    buffer_done(&exact);
    return error;
}
