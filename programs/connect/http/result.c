#include "programs/connect/http/result.h"

#include "programs/connect/call/values.h"
#include "programs/connect/http/kept.h"
#include "runtime/clock.h"
#include "workflow/expression/expression.h"

#define FILTER_FUEL      100000000 /* a few seconds */
#define FILTER_ARENA_MAX ((size_t)512 << 20)

static enum pawl_error filter_apply(struct call *call, struct bytes program, struct buffer *result)
{
    static const struct expression_names no_names = {0};
    struct pawl_diag diag = {0};
    struct arena work = {.limit = FILTER_ARENA_MAX};
    struct buffer filtered = {0};
    uint64_t fuel = FILTER_FUEL;
    const struct expression_context context = {.input = buffer_bytes(result),
                                               .now_us = clock_wall_us(),
                                               .fuel = &fuel,
                                               .arena = &work,
                                               .arena_bytes_max = FILTER_ARENA_MAX};
    const struct expression *expression;
    struct bytes output;
    enum pawl_error error = expression_compile(program, &no_names, &work, &expression, &diag);
    if (error == PAWL_OK)
        error = expression_evaluate(expression, &context, &output, NULL, &diag);
    if (error == PAWL_OK) {
        pack_map(&filtered, 2);
        pack_text(&filtered, "outputFilter");
        pack_binary(&filtered, program);
        pack_text(&filtered, "output");
        pack_value(&filtered, output);
    }
    arena_done(&work);
    buffer_done(result);
    *result = filtered;
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    return call_refuse(call, "expression", "'output.as' failed on the response: %s", diag.text);
}

enum pawl_error result_fit(struct call *call, struct buffer *result)
{
    const struct bytes program = value_map_string(call->arguments, KEY("outputFilter"));
    struct pawl_diag diag = {0};
    struct kept_lock lock;
    if (result->is_failed || value_check(buffer_bytes(result), NULL, &diag) != PAWL_E_LIMIT)
        return PAWL_OK;
    if (program.size == 0)
        return call_refuse(call, "runtime",
                           "the answer cannot be taken: %s; reduce it with an 'output.as' that "
                           "reads only '.'",
                           diag.text);
    TRY(kept_lock(call, KEY("output filter"), &lock)); /* one at a time, to bound memory */
    const enum pawl_error error = filter_apply(call, program, result);
    kept_unlock(call->connector, &lock);
    return error;
}

enum pawl_error result_check(struct call *call, const struct buffer *result)
{
    struct pawl_diag diag = {0};

    if (result->is_failed || value_check(buffer_bytes(result), NULL, &diag) != PAWL_E_LIMIT)
        return PAWL_OK;
    return call_refuse(
        call, "runtime",
        "the answer cannot be taken: %s; ask for a smaller page, or set 'output: file'", diag.text);
}
