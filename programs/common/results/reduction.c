#include "programs/common/results/reduction.h"

#include <pthread.h>

#include "proto/large/lift.h"
#include "runtime/clock.h"
#include "workflow/expression/expression.h"

#define FILTER_FUEL      100000000 /* a few seconds */
#define FILTER_ARENA_MAX ((size_t)512 << 20)

static enum pawl_error compiled_evaluate(const struct expression *expression, struct bytes input,
                                         struct buffer *out, struct pawl_diag *diag)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; /* bounds the memory of all steps */
    struct arena work = {.limit = FILTER_ARENA_MAX};
    uint64_t fuel = FILTER_FUEL;
    const struct expression_context context = {.input = input,
                                               .now_us = clock_wall_us(),
                                               .fuel = &fuel,
                                               .arena = &work,
                                               .arena_bytes_max = FILTER_ARENA_MAX,
                                               .output_bytes_max = LARGE_VALUE_BYTES_MAX};
    struct bytes output;

    pthread_mutex_lock(&mutex);
    const enum pawl_error error = expression_evaluate(expression, &context, &output, NULL, diag);
    if (error == PAWL_OK)
        pack_value(out, output);
    arena_done(&work);
    pthread_mutex_unlock(&mutex);
    return out->is_failed ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error reduction_evaluate(struct bytes program, struct bytes input, struct buffer *out,
                                   struct pawl_diag *diag)
{
    static const struct expression_names no_names = {0};
    struct arena arena = {0};
    const struct expression *expression;

    enum pawl_error error = expression_compile(program, &no_names, &arena, &expression, diag);
    if (error == PAWL_OK && input.size > 0)
        error = compiled_evaluate(expression, input, out, diag);
    arena_done(&arena);
    return error == PAWL_OK || error == PAWL_E_NO_MEMORY ? error : PAWL_E_EXPRESSION;
}

static enum pawl_error filter_apply(struct bytes filter, struct buffer *result,
                                    struct pawl_diag *diag)
{
    struct buffer reduced = {.limit = LARGE_BUFFER_BYTES_MAX};
    pack_map(&reduced, 2);
    pack_text(&reduced, "outputFilter");
    pack_binary(&reduced, filter);
    pack_text(&reduced, "output");
    const enum pawl_error error = reduction_evaluate(filter, buffer_bytes(result), &reduced, diag);
    buffer_done(result);
    *result = reduced;
    TRY(error);

    /* The output may fit only without the filter beside it. */
    return value_check(buffer_bytes(result), &value_limits_large, diag) == PAWL_OK
               ? PAWL_OK
               : PAWL_E_EXPRESSION;
}

enum pawl_error reduction_apply(struct bytes filter, struct buffer *result, struct pawl_diag *diag)
{
    if (result->is_failed || value_check(buffer_bytes(result), NULL, NULL) != PAWL_E_LIMIT)
        return PAWL_OK;
    return filter.size > 0 ? filter_apply(filter, result, diag)
                           : value_check(buffer_bytes(result), &value_limits_large, diag);
}

const char *reduction_read_sensitive(struct bytes arguments, struct bytes filter,
                                     bool is_compensation, bool *is_sensitive_out)
{
    const struct bytes given = value_map_part(arguments, BYTES_LITERAL("sensitive"));
    *is_sensitive_out = false;
    if (given.size > 0 && !value_boolean(given, is_sensitive_out))
        return "'sensitive' must be true or false";
    if (*is_sensitive_out && filter.size == 0 && !is_compensation)
        return "'sensitive' needs an 'output.as' of up to 4 KiB that reads only '.' and names no "
               "time zone";
    return NULL;
}

enum pawl_error reduction_apply_sensitive(struct bytes filter, bool is_compensation,
                                          struct buffer *result, struct pawl_diag *diag)
{
    if (result->is_failed)
        return PAWL_OK;
    if (!is_compensation)
        return filter_apply(filter, result, diag);

    buffer_reset(result);
    pack_null(result);
    return PAWL_OK;
}
