#include "programs/cli/erasure/remains.h"

#include <stdarg.h>
#include <stdio.h>

#include "workflow/definition/read/node.h"

enum pawl_error remains_open(struct remains *remains, const struct arguments *arguments,
                             struct pawl *pawl, const char *space, struct pawl_diag *diag)
{
    /* A handle that names no namespace searches all of them. */
    const struct pawl_scope scope = {.size = sizeof scope, .namespace_name = space};
    *remains = (struct remains){.arguments = arguments, .space = space};
    return pawl != NULL ? pawl_scope(pawl, &scope, &remains->pawl, diag) : PAWL_OK;
}

void remains_close(struct remains *remains)
{
    pawl_close(remains->pawl);
    arena_done(&remains->arena);
}

bool remains_matter(const struct arguments *arguments)
{
    return arguments->values[OPTION_ONLY_THESE] == NULL;
}

void remains_add(struct remains *remains, const char *command, const char *format, ...)
{
    char text[1024];
    va_list values;
    va_start(values, format);
    (void)vsnprintf(text, sizeof text, format, values);
    va_end(values);

    TEXTS_ADD(&remains->arena, &remains->findings, "%s", text);
    TEXTS_ADD(&remains->arena, &remains->commands, "%s", command);
}

bool remains_match(struct remains *remains, const char *query)
{
    char next[64] = "";
    struct pawl_list list = {.size = sizeof list, .query = query};
    int64_t count = 0;
    if (remains->pawl == NULL)
        return false;

    do {
        struct pawl_answer *answer = NULL;
        struct pawl_diag diag = {0};
        struct bytes page;
        if (pawl_count(remains->pawl, &list, &answer, &diag) != PAWL_OK) {
            pawl_answer_free(answer);
            remains_add(remains, "", "cannot search for other matches: %s", diag.text);
            pawl_close(remains->pawl);
            remains->pawl = NULL;
            return false;
        }

        page.data = pawl_answer_msgpack(answer, &page.size);
        const char *text = pawl_answer_text(answer, "next");
        (void)value_integer(value_map_part(page, BYTES_LITERAL("count")), &count);
        snprintf(next, sizeof next, "%s", text != NULL ? text : "");
        pawl_answer_free(answer);
        list.after = next;
        list.after_bytes = strlen(next);
    } while (count == 0 && next[0] != '\0');
    return count > 0;
}

/* ---- commands ---- */

const char *remains_quote(struct remains *remains, const char *word)
{
    struct buffer quoted = {0};
    for (const char *at = word; *at != '\0'; at++)
        buffer_append(&quoted, *at == '\'' ? "'\\''" : at, *at == '\'' ? 4 : 1);
    memory_require(!quoted.is_failed);

    const char *text = texts_format(&remains->arena, "'%.*s'", TEXT_OF(buffer_bytes(&quoted)));
    buffer_done(&quoted);
    return text;
}

static const char *option_format(struct remains *remains, const char *name, const char *value)
{
    return value != NULL
               ? texts_format(&remains->arena, " %s %s", name, remains_quote(remains, value))
               : "";
}

const char *remains_batch_command(struct remains *remains, const char *archive, const char *query,
                                  bool with_children)
{
    const char *const *values = remains->arguments->values;
    return texts_format(
        &remains->arena, "pawl batch delete%s%s%s%s%s%s --yes -n %s",
        option_format(remains, "--archive", archive), option_format(remains, "--query", query),
        option_format(remains, "--ids", values[OPTION_IDS]),
        option_format(remains, "--keys", values[OPTION_KEYS]), with_children ? " --children" : "",
        option_format(remains, "--reason", values[OPTION_REASON]), remains->space);
}

const char *remains_run_command(struct remains *remains, const char *verb, struct bytes run,
                                const char *options)
{
    return texts_format(&remains->arena, "pawl wf %s %.*s%s -n %s", verb, TEXT_OF(run), options,
                        remains->space);
}

/* ---- printing ---- */

enum exit_code remains_report(const struct remains *remains, bool has_deleted)
{
    /* A program reads one problem, and finds the next when it repeats the command. */
    const bool is_json = wants_json(remains->arguments);
    const size_t count = is_json && remains->findings.count > 1 ? 1 : remains->findings.count;
    if (count == 0)
        return EXIT_OK;

    (void)fflush(stdout);
    for (size_t i = 0; i < count; i++) {
        const char *command = remains->commands.at[i];
        (void)error_print_outcome(remains->arguments, PAWL_E_CONFLICT, NO_REASON,
                                  remains->findings.at[i], command[0] != '\0' ? command : NULL,
                                  has_deleted ? "accepted" : "none");
    }
    if (!is_json)
        fprintf(stderr, "%sif these may stay, pass --only-these\n",
                has_deleted ? "" : "nothing was deleted; ");
    return EXIT_CONFLICT;
}

void remains_warn(const struct remains *remains)
{
    FILE *stream = warning_stream(remains->arguments);
    for (size_t i = 0; i < remains->findings.count; i++) {
        fputs("warning: ", stream);
        text_print(stream, bytes_string(remains->findings.at[i]));
        fputc('\n', stream);
    }
}
