/* pawl context ...: connections that have names, so that nobody types addresses and keys. */
#include <dirent.h>
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>

#include "programs/cli/commands.h"
#include "programs/common/shell/context_files.h"
#include "programs/common/shell/print.h"
#include "proto/value/value.h"

static enum exit_code fail(const struct arguments *arguments, enum pawl_error error,
                           const struct pawl_diag *diag)
{
    const enum exit_code code = error_print(arguments, error, diag->text, NULL);
    return error == PAWL_E_INVALID ? EXIT_USAGE : code;
}

/* ---- what a context is ---- */

/* Without its secret. */
static void access_put(struct buffer *out, const char *name, const struct access *access,
                       enum pawl_error error, const struct pawl_diag *diag)
{
    char used[CONTEXT_NAME_BYTES], shown[CONNECTION_LINE_BYTES];
    context_in_use(used);
    pack_map(out, 3);
    pack_pair_string(out, "name", bytes_string(name));
    pack_text(out, "inUse");
    pack_bool(out, strcmp(used, name) == 0);
    if (error != PAWL_OK) {
        pack_pair_string(out, "problem", bytes_string(diag->text));
        return;
    }
    connection_line_show(&access->line, shown);
    pack_pair_string(out, "connection",
                     bytes_string(access->socket[0] != '\0' ? access->socket : shown));
}

static enum pawl_error context_put(struct buffer *out, const char *name, struct pawl_diag *diag)
{
    char path[ACCESS_PATH_BYTES];
    struct access access;
    TRY(context_path(name, path, diag));
    const enum pawl_error error = access_find(path, &access, diag);
    access_put(out, name, &access, error, diag);
    sodium_memzero(&access, sizeof access);
    return PAWL_OK;
}

static void answer_print(const struct arguments *arguments, struct buffer *value,
                         void (*print)(struct bytes value))
{
    if (wants_json(arguments))
        json_print(buffer_bytes(value));
    else
        print(buffer_bytes(value));
    buffer_done(value);
}

/* ---- the commands ---- */

/* A line is better not typed where others look on, and shells remember. */
static enum pawl_error access_read(const char *given, struct access *access, struct pawl_diag *diag)
{
    char text[CONNECTION_LINE_BYTES + 16];
    if (strcmp(given, "-") != 0)
        return access_find(given, access, diag);
    const size_t size = fread(text, 1, sizeof text, stdin);
    *access = (struct access){0};
    const enum pawl_error error = connection_line_read(bytes_of(text, size), &access->line, diag);
    sodium_memzero(text, sizeof text);
    return error;
}

static enum pawl_error add(const char *name, const char *given, struct pawl_diag *diag)
{
    struct access access;
    enum pawl_error error = access_read(given, &access, diag);
    if (error == PAWL_OK)
        error = context_keep(name, &access, diag);
    sodium_memzero(&access, sizeof access);
    return error == PAWL_OK ? context_use_first(name, diag) : error;
}

static enum exit_code show(const struct arguments *arguments, const char *name)
{
    struct buffer value = {0};
    struct pawl_diag diag = {0};
    enum pawl_error error = context_find(name, &diag);
    if (error == PAWL_OK)
        error = context_put(&value, name, &diag);
    if (error != PAWL_OK)
        return fail(arguments, error, &diag);
    answer_print(arguments, &value, map_print);
    return EXIT_OK;
}

enum exit_code context_add(const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = add(arguments->words[0], arguments->words[1], &diag);
    return error == PAWL_OK ? show(arguments, arguments->words[0]) : fail(arguments, error, &diag);
}

enum exit_code context_choose(const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = context_use(arguments->words[0], &diag);
    return error == PAWL_OK ? show(arguments, arguments->words[0]) : fail(arguments, error, &diag);
}

enum exit_code context_show(const struct arguments *arguments)
{
    char used[CONTEXT_NAME_BYTES];
    struct pawl_diag diag = {0};
    context_in_use(used);
    if (arguments->word_count > 0)
        return show(arguments, arguments->words[0]);
    if (used[0] != '\0')
        return show(arguments, used);
    const enum pawl_error error = diag_fail(
        &diag, PAWL_E_NOT_FOUND, "no context is selected; pawl context ls lists the contexts");
    return fail(arguments, error, &diag);
}

enum exit_code context_rm(const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = context_remove(arguments->words[0], NULL, &diag);
    if (error != PAWL_OK)
        return fail(arguments, error, &diag);
    if (!wants_json(arguments))
        printf("removed %s\n", arguments->words[0]);
    return EXIT_OK;
}

static int is_context(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

static void contexts_print(struct bytes value)
{
    static const struct column columns[] = {
        {"NAME", "name"},
        {"IN USE", "inUse"},
        {"CONNECTION", "connection"},
        {"PROBLEM", "problem"},
        {0},
    };
    table_print(value, columns);
}

enum exit_code context_ls(const struct arguments *arguments)
{
    char path[ACCESS_PATH_BYTES];
    struct dirent **entries = NULL;
    struct buffer rows = {0}, value = {0};
    struct pawl_diag diag = {0};
    uint32_t row_count = 0;
    enum pawl_error error = contexts_path(path, &diag);
    const int count = error == PAWL_OK ? scandir(path, &entries, is_context, alphasort) : 0;
    if (count < 0 && errno != ENOENT) /* else nobody has kept any */
        error = diag_fail(&diag, PAWL_E_IO, "cannot read %s: %s", path, strerror(errno));
    if (error != PAWL_OK)
        return fail(arguments, error, &diag);
    for (int i = 0; i < count; i++) {
        row_count += context_put(&rows, entries[i]->d_name, &diag) == PAWL_OK;
        free(entries[i]);
    }
    free(entries);
    pack_array(&value, row_count);
    buffer_append(&value, rows.data, rows.size);
    buffer_done(&rows);
    answer_print(arguments, &value, contexts_print);
    return EXIT_OK;
}
