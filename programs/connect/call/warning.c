#include "programs/connect/call/warning.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/exec/step_warning.h"
#include "programs/connect/call/values.h"
#include "runtime/log.h"

void call_warn(struct call *call, const char *format, ...)
{
    char *plain; /* complete, because a truncated secret would not be masked */
    va_list arguments;
    va_start(arguments, format);
    const int size = vasprintf(&plain, format, arguments);
    va_end(arguments);
    if (size < 0)
        return;

    struct buffer masked = {0};
    masks_write(&call->masks, bytes_string(plain), &masked);
    free(plain);

    const char *text = (const char *)arena_take(&call->arena, &masked).data;
    if (text != NULL && call->task != NULL)
        step_warn(call->task, text);
    else if (text != NULL)
        log_print("warn", "%s", text);
}
