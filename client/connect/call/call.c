#include "client/connect/call/call.h"

#include <stdarg.h>
#include <stdio.h>

#include "proto/base/utf8.h"

static enum pawl_error note(struct call *call, const char *type, const char *format,
                            va_list arguments) __attribute__((format(printf, 3, 0)));

static enum pawl_error note(struct call *call, const char *type, const char *format,
                            va_list arguments)
{
    char text[sizeof call->detail];
    struct buffer masked = {.limit = 0}, whole = {.limit = 0};
    vsnprintf(text, sizeof text, format, arguments);
    masks_write(&call->masks, bytes_string(text), &masked);
    utf8_keep_first(buffer_bytes(&masked), sizeof call->detail - 1, &whole);
    snprintf(call->detail, sizeof call->detail, "%.*s", (int)whole.size,
             whole.data != NULL ? (const char *)whole.data : "");
    buffer_done(&masked);
    buffer_done(&whole);
    call->problem =
        (struct pawl_problem){.size = sizeof call->problem, .type = type, .detail = call->detail};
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
