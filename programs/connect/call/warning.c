#include "programs/connect/call/warning.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/worker/assignment.h"
#include "programs/common/exec/step_warning.h"
#include "programs/connect/call/values.h"
#include "proto/base/utf8.h"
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

enum pawl_error call_doubt(struct call *call, enum doubt_check check, struct bytes subject)
{
    assert(doubt_is_about_result(check));
    if (call->task == NULL)
        return PAWL_OK;

    struct buffer masked = {}, packed = {};
    if (call->privacy == PRIVACY_NONE)
        masks_write(&call->masks, subject, &masked);
    doubt_pack(&(struct doubt){.check = check,
                               .subject = utf8_cut(buffer_bytes(&masked), DOUBT_BYTES_MAX / 2)},
               &packed);

    const bool is_kept = !packed.is_failed && assignment_doubt(call->task, buffer_bytes(&packed));
    buffer_done(&masked);
    buffer_done(&packed);
    return is_kept ? PAWL_OK : PAWL_E_NO_MEMORY;
}
