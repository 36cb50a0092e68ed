#include "programs/common/exec/directives.h"

#include <stdio.h>
#include <string.h>

#include "proto/base/error.h"
#include "proto/messages/remote_messages.h"
#include "proto/text/json.h"
#include "runtime/log.h"

enum { LINE_BYTES_MAX = 64 << 10 };

static void warn(struct pawl_task *task, const char *cause)
{
    char text[sizeof(struct pawl_diag) + 64];
    snprintf(text, sizeof text, "a line on descriptor 3 failed: %s", cause);
    log_plain("warn", "%s", text);
    (void)pawl_task_log(task, text, NULL);
}

/* Returns the text after the verb, or NULL if the line has another verb. */
static const char *argument_of(const char *line, const char *verb)
{
    const size_t size = strlen(verb);
    if (strncmp(line, verb, size) != 0 || (line[size] != ' ' && line[size] != '\0'))
        return NULL;
    return line[size] == ' ' ? line + size + 1 : "";
}

/* An invalid value must not replace a valid one that has not been saved yet. */
static enum pawl_error save_check(const char *json, struct pawl_diag *diag)
{
    struct buffer value = {0};
    enum pawl_error error = json_read(bytes_string(json), NULL, &value, diag);
    if (error == PAWL_OK)
        error = checkpoint_value_check(buffer_bytes(&value), diag);
    buffer_done(&value);
    return error;
}

static enum pawl_error line_apply(struct directives *directives, struct pawl_diag *diag)
{
    buffer_append(&directives->line, "", 1);
    if (directives->is_too_long || directives->line.is_failed)
        return diag_fail(diag, PAWL_E_LIMIT, "it exceeds the limit of %d bytes", LINE_BYTES_MAX);
    const char *line = (const char *)directives->line.data, *argument = NULL;
    if ((argument = argument_of(line, "progress")) != NULL)
        return pawl_task_progress_json(directives->task, argument, diag);
    if ((argument = argument_of(line, "log")) != NULL)
        return pawl_task_log(directives->task, argument, diag);
    if ((argument = argument_of(line, "save")) == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "it must start with progress, log or save");
    TRY(save_check(argument, diag));
    buffer_reset(&directives->save);
    buffer_append(&directives->save, argument, strlen(argument) + 1);
    return PAWL_OK;
}

void directives_take(void *self, struct bytes chunk)
{
    struct directives *directives = self;
    struct pawl_diag diag = {0};
    for (size_t i = 0; i < chunk.size; i++) {
        if (chunk.data[i] != '\n') {
            directives->is_too_long |= directives->line.size == LINE_BYTES_MAX;
            buffer_append(&directives->line, &chunk.data[i], !directives->is_too_long);
            continue;
        }
        if (line_apply(directives, &diag) != PAWL_OK)
            warn(directives->task, diag.text);
        buffer_reset(&directives->line);
        directives->is_too_long = false;
    }
    const char *value = (const char *)directives->save.data;
    if (directives->save.size > 0 && pawl_task_save_json(directives->task, value, &diag) != PAWL_OK)
        warn(directives->task, diag.text);
    buffer_reset(&directives->save);
}

void directives_done(struct directives *directives)
{
    buffer_done(&directives->line);
    buffer_done(&directives->save);
}
