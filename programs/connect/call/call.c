#include "programs/connect/call/call.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "client/worker/assignment.h"
#include "programs/connect/call/values.h"
#include "proto/base/utf8.h"

static enum pawl_error note(struct call *call, const char *type, const char *format,
                            va_list arguments) __attribute__((format(printf, 3, 0)));

static enum pawl_error note(struct call *call, const char *type, const char *format,
                            va_list arguments)
{
    char *text; /* complete, because a truncated secret would not be masked */
    struct buffer masked = {.limit = 0}, whole = {.limit = 0};
    if (vasprintf(&text, format, arguments) < 0)
        text = NULL;
    masks_write(&call->masks, bytes_string(text), &masked);
    free(text);
    utf8_keep_first(buffer_bytes(&masked), sizeof call->detail - 1, &whole);
    snprintf(call->detail, sizeof call->detail, "%.*s", (int)whole.size,
             whole.data != NULL ? (const char *)whole.data : "");
    buffer_done(&masked);
    buffer_done(&whole);
    call->problem =
        (struct pawl_problem){.size = sizeof call->problem, .type = type, .detail = call->detail};
    call->problem.is_retryable = strcmp(type, "communication") == 0 ||
                                 strcmp(type, "timeout") == 0 || strcmp(type, "runtime") == 0;
    return PAWL_E_EXPRESSION;
}

enum pawl_error call_fail(struct call *call, const char *type, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const enum pawl_error error = note(call, type, format, arguments);
    va_end(arguments);
    return error;
}

enum pawl_error call_refuse(struct call *call, const char *type, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const enum pawl_error error = note(call, type, format, arguments);
    va_end(arguments);
    call->problem.is_final = true;
    return error;
}

const char *call_quote(struct call *call, struct bytes text)
{
    enum { QUOTED_BYTES_MAX = 400 };
    struct buffer masked = {0};
    masks_write(&call->masks, text, &masked);
    masked.size = utf8_cut(buffer_bytes(&masked), QUOTED_BYTES_MAX).size;
    const char *quoted = (const char *)arena_take(&call->arena, &masked).data;
    return quoted != NULL ? quoted : "";
}

bool call_has_secret_in(const struct call *call, struct bytes text)
{
    const struct masks secrets = {.texts = call->masks.texts, .count = call->secret_count};

    return masks_occur(&secrets, text);
}

bool call_declares_effect(const struct call *call)
{
    return call->task != NULL &&
           (assignment_is_at_most_once(call->task) || assignment_has_compensation(call->task) ||
            assignment_is_compensation(call->task));
}

bool call_is_at_most_once(const struct call *call)
{
    return call->is_unrepeatable || assignment_is_at_most_once(call->task);
}

bool call_can_repeat(const struct call *call)
{
    const enum pawl_effect effect = effect_total(&call->effect);

    return effect == PAWL_EFFECT_NONE ||
           (effect == PAWL_EFFECT_UNKNOWN && !call_is_at_most_once(call));
}

bool call_is_cancelled(struct call *call)
{
    return ending_left_ms(&call->running.ending) == 0 ||
           (call->task != NULL && pawl_task_is_withdrawn(call->task));
}

bool call_await_memory(struct call *call, size_t bytes)
{
    for (; !assignment_result_grow(call->task, bytes); usleep(ASSIGNMENT_MEMORY_POLL_MS * 1000))
        if (call_is_cancelled(call))
            return false;
    return true;
}
