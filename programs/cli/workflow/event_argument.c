#include "programs/cli/workflow/event_argument.h"

#include <stdio.h>
#include <sys/stat.h>

#include "programs/common/shell/json_given.h"
#include "programs/common/shell/text_file.h"
#include "proto/base/limits.h"

/* An unrelated file may have the name of an event type, so the content decides. */
static bool is_event_file(const char *path)
{
    struct stat file;
    struct buffer text = {0};
    if (stat(path, &file) != 0 || !S_ISREG(file.st_mode))
        return false;
    const bool is_object = text_read(path, TEXT_BYTES_MAX, &text, NULL) == PAWL_OK &&
                           text.data[strspn((const char *)text.data, " \t\r\n")] == '{';
    buffer_done(&text);
    return is_object;
}

static bool has_file_extension(const char *word)
{
    const char *dot = strrchr(word, '.');
    return dot != NULL &&
           (strcmp(dot, ".json") == 0 || strcmp(dot, ".yaml") == 0 || strcmp(dot, ".yml") == 0);
}

enum pawl_error event_argument_read(const char *word, struct buffer *event_json,
                                    struct pawl_diag *diag)
{
    if (word[0] == '@' || strcmp(word, "-") == 0)
        return json_given_text("the event", word, event_json, diag);
    if (word[0] == '{')
        return diag_fail(diag, PAWL_E_INVALID,
                         "expected an event type, not JSON; nothing was sent; pass TYPE --data "
                         "JSON, or a complete event as @FILE or on standard input (-)");
    if (is_event_file(word))
        return diag_fail(diag, PAWL_E_INVALID,
                         "\"%s\" is a file; nothing was sent; write @%s to send the event in it, "
                         "or run the command in another directory to use the name as a type",
                         word, word);
    if (has_file_extension(word))
        fputs("warning: the argument is used as the event type; write @FILE to read a file\n",
              stderr);
    return PAWL_OK;
}
