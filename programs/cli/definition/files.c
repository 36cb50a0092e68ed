#include "programs/cli/definition/files.h"

#include <fnmatch.h>
#include <fts.h>
#include <sys/stat.h>

#include "programs/common/shell/print.h"
#include "proto/base/arena.h"

static bool matches(const char *name, const char *const *patterns)
{
    while (*patterns != NULL && fnmatch(*patterns, name, 0) != 0)
        patterns++;
    return *patterns != NULL;
}

/* A project also holds schemas, manifests, dependencies and the temporary files of editors. */
static bool is_skipped(const FTSENT *entry, enum file_kind kind)
{
    static const char *const folders[] = {".*", "node_modules", "vendor", "pawl-sdk", NULL};
    static const char *const formats[] = {"*.yaml", "*.yml", "*.json", NULL};
    static const char *const others[] = {
        ".*", "pawl.yaml", "*.schema.json", "package.json", "package-lock.json", "tsconfig.json",
        NULL};
    const char *name = entry->fts_name;
    if (entry->fts_info == FTS_D || entry->fts_info == FTS_DNR)
        return matches(name, folders);
    return !matches(name, formats) || matches(name, others) ||
           (strstr(name, ".test.") != NULL) != (kind == FILES_SCENARIOS);
}

static int name_compare(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

void files_visit(char *root, enum file_kind kind, void (*visit)(void *user, const char *path),
                 void *user)
{
    FTS *tree = fts_open((char *[]){root, NULL}, FTS_LOGICAL | FTS_NOCHDIR, name_compare);
    if (tree == NULL)
        return;
    for (FTSENT *entry = fts_read(tree); entry != NULL; entry = fts_read(tree))
        if (entry->fts_level > 0 && is_skipped(entry, kind))
            (void)fts_set(tree, entry, FTS_SKIP);
        else if (entry->fts_info == FTS_F || entry->fts_info == FTS_NS ||
                 entry->fts_info == FTS_DNR || entry->fts_info == FTS_SLNONE)
            visit(user, entry->fts_path);
    (void)fts_close(tree);
}

struct paths {
    struct buffer text; /* each path ends with a NUL */
    size_t count;
};

static void path_add(void *user, const char *path)
{
    struct paths *paths = user;
    buffer_append(&paths->text, path, strlen(path) + 1);
    paths->count++;
}

static enum pawl_error words_expand(struct arguments *arguments, enum file_kind kind,
                                    struct paths *paths, struct arena *arena,
                                    struct pawl_diag *diag)
{
    for (size_t i = 0; i < arguments->word_count; i++) {
        char *word = arguments->words[i];
        const size_t before = paths->count;
        struct stat status;
        if (strcmp(word, "-") != 0 && stat(word, &status) == 0 && S_ISDIR(status.st_mode))
            files_visit(word, kind, path_add, paths);
        else
            path_add(paths, word);
        if (paths->count == before)
            return diag_fail(
                diag, PAWL_E_INVALID, "the folder %s has no %s.yaml, .yml or .json)", word,
                kind == FILES_SCENARIOS ? "scenarios (NAME.test" : "definitions (NAME");
    }
    arguments->word_count = paths->count;
    arguments->words = (char **)arena_array(arena, paths->count + 1, sizeof(char *));
    if (arguments->words == NULL || paths->text.is_failed)
        return PAWL_E_NO_MEMORY;
    char *path = (char *)paths->text.data;
    for (size_t i = 0; i < paths->count; i++, path += strlen(path) + 1)
        arguments->words[i] = path;
    return PAWL_OK;
}

enum exit_code files_run(const struct arguments *arguments, enum file_kind kind,
                         enum exit_code (*run)(const struct arguments *arguments))
{
    struct arguments expanded = *arguments;
    struct paths paths = {0};
    struct arena arena = {0};
    struct pawl_diag diag = {0};
    const enum pawl_error error = words_expand(&expanded, kind, &paths, &arena, &diag);
    const enum exit_code code =
        error == PAWL_OK ? run(&expanded) : error_print(arguments, error, diag.text, NULL);
    buffer_done(&paths.text);
    arena_done(&arena);
    return code;
}
