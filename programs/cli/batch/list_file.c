#include "programs/cli/batch/list_file.h"

#include <stdlib.h>

#include "programs/common/shell/text_file.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

struct results {
    struct result_line {
        const char *key, *json;
    } *lines;
    size_t count, capacity;
};

static char *trim(char *text)
{
    text += strspn(text, " \t");
    for (size_t end = strlen(text); end > 0 && strchr(" \t", text[end - 1]) != NULL; end--)
        text[end - 1] = '\0';
    return text;
}

/* Ends the line after its key, and returns the result, or NULL. The name of a task can put spaces
 * and braces into a key, but no key ends with a brace. */
static char *result_split(char *line)
{
    char *gap = strchr(line, '\t');
    if (gap == NULL && line[strlen(line) - 1] == '}')
        gap = strstr(line, " {");
    if (gap == NULL)
        return NULL;

    *gap = '\0';
    return trim(gap + 1);
}

static enum pawl_error lines_split(struct list_file *list, bool has_keys, struct results *results)
{
    char *rest;
    for (char *line = strtok_r((char *)list->text.data, "\r\n", &rest); line != NULL;
         line = strtok_r(NULL, "\r\n", &rest)) {
        line = trim(line);
        if (line[0] == '\0')
            continue;
        if (!ARRAY_RESERVE(&list->entries, &list->capacity, list->count + 1) ||
            !ARRAY_RESERVE(&results->lines, &results->capacity, results->count + 1))
            return PAWL_E_NO_MEMORY;

        const char *json = has_keys ? result_split(line) : NULL;
        list->entries[list->count++] = trim(line);
        if (json != NULL)
            results->lines[results->count++] = (struct result_line){line, json};
    }
    return PAWL_OK;
}

static int by_key(const void *left, const void *right)
{
    const struct result_line *a = left, *b = right;
    return strcmp(a->key, b->key);
}

static enum pawl_error outputs_pack(struct results *results, struct buffer *out,
                                    struct pawl_diag *diag)
{
    qsort(results->lines, results->count, sizeof *results->lines, by_key);
    pack_text(out, "outputs");
    const struct counted outputs = counted_map(out);

    for (size_t i = 0; i < results->count; i++) {
        const struct result_line *line = &results->lines[i];
        const bool is_repeated = i > 0 && by_key(line - 1, line) == 0;
        if (is_repeated && strcmp(line[-1].json, line->json) != 0)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the key %s has two different results; no batch was started",
                             line->key);
        if (is_repeated)
            continue;

        struct pawl_diag cause = {.text = ""};
        pack_text(out, line->key);
        const enum pawl_error error = json_read(bytes_string(line->json), NULL, out, &cause);
        if (error != PAWL_OK)
            return diag_fail(
                diag, error,
                "cannot read the result of the key %s as JSON: %s; no batch was started", line->key,
                cause.text);
    }

    counted_close(outputs);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error list_file_read(const char *path, bool has_keys, struct list_file *list,
                               struct pawl_diag *diag)
{
    /* Nothing was sent, so the outcome is known. */
    enum pawl_error error = text_read(path, TEXT_BYTES_MAX, &list->text, diag);
    TRY(error == PAWL_E_IO ? PAWL_E_INVALID : error);

    struct results results = {.count = 0};
    error = lines_split(list, has_keys, &results);
    if (error == PAWL_OK && results.count > 0)
        error = outputs_pack(&results, &list->outputs, diag);
    free(results.lines);

    if (error == PAWL_OK && list->count == 0)
        return diag_fail(diag, PAWL_E_INVALID, "%s is empty; no batch was started",
                         path_name(path));
    return error;
}

void list_file_done(struct list_file *list)
{
    free((void *)list->entries);
    buffer_done(&list->text);
    buffer_done(&list->outputs);
}
