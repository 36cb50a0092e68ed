/* pawl init: writes a project with a workflow, a worker, tests and a copy of the SDK. */
#include <ctype.h>
#include <errno.h>
#include <fts.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/starter/commands.h"
#include "programs/cli/starter/templates.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/sibling.h"
#include "proto/value/value.h"
#include "runtime/file.h"

enum { SDK_FILE_BYTES_MAX = 64 << 20, PROJECT_NAME_BYTES = 64 };

static const struct language {
    const char *name, *code_layer, *sdk; /* without an SDK, the project uses libpawl */
    const char *install, *worker, *test; /* commands */
} languages[] = {
    {"python", "python-code", "python",
     "python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt",
     ".venv/bin/python worker.py", ".venv/bin/pytest"},
    {"ts", "ts-code", "typescript", "npm install", "node src/worker.ts", "npm test"},
    {"go", "go-code", "go", "go build -o worker", "./worker", "go test"},
    {"java", "java-code", "java", "mvn -q compile dependency:copy-dependencies",
     "java -cp 'target/classes:target/dependency/*' app.Orders", "mvn test"},
    {"c", NULL, NULL, "cmake -B build && cmake --build build", "build/worker",
     "ctest --test-dir build --output-on-failure"},
};

struct starter {
    const struct language *language;
    const char *directory;
    char name[PROJECT_NAME_BYTES], sdk[PATH_MAX];
    bool is_code;
    const char *other_names[2]; /* of the README and of .gitignore; NULL: the usual one */
    /* The first pass finds files that are in the way, and the last removes a partial project. */
    enum { PASS_CHECK, PASS_WRITE, PASS_REMOVE } pass;
    struct pawl_diag diag;
};

static bool path_write(char *path, struct bytes content)
{
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        if (mkdir(path, 0777) != 0 && errno != EEXIST)
            return false;
        *slash = '/';
    }
    FILE *file = fopen(path, "we");
    if (file == NULL)
        return false;
    const bool is_written = content.size == 0 || fwrite(content.data, content.size, 1, file) == 1;
    return fclose(file) == 0 && is_written;
}

/* A repository may have these files already. They stay, and ours get other names. */
static const char *name_choose(struct starter *starter, const char *name)
{
    static const char *const names[][2] = {{"README.md", "README.pawl.md"},
                                           {".gitignore", ".gitignore.pawl"}};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        char path[PATH_MAX];
        struct stat status;
        if (strcmp(name, names[i][0]) != 0)
            continue;
        snprintf(path, sizeof path, "%s/%s", starter->directory, name);
        if (starter->pass == PASS_CHECK && lstat(path, &status) == 0)
            starter->other_names[i] = names[i][1];
        return starter->other_names[i] != NULL ? starter->other_names[i] : name;
    }
    return name;
}

static enum pawl_error file_put(struct starter *starter, const char *folder, const char *name,
                                const struct buffer *content)
{
    char path[PATH_MAX];
    struct stat status;
    if (content->is_failed)
        return PAWL_E_NO_MEMORY;
    if (snprintf(path, sizeof path, "%s/%s%s", starter->directory, folder, name) >= PATH_MAX)
        return diag_fail(&starter->diag, PAWL_E_INVALID, "the directory's path is too long");
    if (starter->pass == PASS_CHECK && lstat(path, &status) == 0)
        return diag_fail(&starter->diag, PAWL_E_EXISTS,
                         "%s exists; nothing was written; choose a new directory", path);
    if (starter->pass == PASS_WRITE && !path_write(path, buffer_bytes(content)))
        return diag_fail(&starter->diag, PAWL_E_IO, "cannot write %s: %s", path, strerror(errno));
    if (starter->pass == PASS_REMOVE)
        (void)unlink(path);
    return PAWL_OK;
}

static void template_expand(const struct starter *starter, const char *text, struct buffer *out)
{
    const char *const values[][2] = {
        {"@NAME@", starter->name},
        {"@VERSION@", PAWL_VERSION},
        {"@INSTALL@", starter->language->install},
        {"@WORKER@", starter->language->worker},
        {"@TEST@", starter->language->test},
        {"@SCENARIOS@",
         starter->is_code ? "" : "pawl def lint --strict workflows\npawl def test workflows\n"},
        {NULL, NULL},
    };
    while (*text != '\0') {
        const char *const(*value)[2] = values;
        while ((*value)[0] != NULL && strncmp(text, (*value)[0], strlen((*value)[0])) != 0)
            value++;
        const struct bytes part = (*value)[0] ? bytes_string((*value)[1]) : bytes_of(text, 1);
        buffer_append(out, part.data, part.size);
        text += (*value)[0] ? strlen((*value)[0]) : 1;
    }
}

static enum pawl_error layer_put(struct starter *starter, const char *layer)
{
    for (const struct starter_file *file = starter_files; file->layer != NULL; file++) {
        struct buffer content = {0};
        if (strcmp(file->layer, layer) != 0)
            continue;
        template_expand(starter, file->text, &content);
        const enum pawl_error error =
            file_put(starter, "", name_choose(starter, file->path), &content);
        buffer_done(&content);
        TRY(error);
    }
    return PAWL_OK;
}

static enum pawl_error sdk_file_put(struct starter *starter, const char *path)
{
    struct buffer content = {0};
    struct pawl_diag reason = {0};
    enum pawl_error error = file_read(path, SDK_FILE_BYTES_MAX, &content, &reason);
    if (error != PAWL_OK)
        (void)diag_fail(&starter->diag, error,
                        "cannot read the SDK at %s: %s; in a checkout, run scripts/pack-sdks %s",
                        path, reason.text, starter->language->sdk);
    else
        error = file_put(starter, "pawl-sdk", path + strlen(starter->sdk), &content);
    buffer_done(&content);
    return error;
}

static enum pawl_error project_put(struct starter *starter)
{
    TRY(layer_put(starter, "common"));
    TRY(layer_put(starter, starter->language->name));
    TRY(layer_put(starter, starter->is_code ? starter->language->code_layer : "yaml"));
    if (starter->language->sdk == NULL)
        return PAWL_OK;
    FTS *tree = fts_open((char *[]){starter->sdk, NULL}, FTS_LOGICAL | FTS_NOCHDIR, NULL);
    if (tree == NULL)
        return PAWL_E_NO_MEMORY;
    enum pawl_error error = PAWL_OK;
    for (FTSENT *entry = fts_read(tree); entry != NULL && error == PAWL_OK; entry = fts_read(tree))
        if (entry->fts_info != FTS_D && entry->fts_info != FTS_DP)
            error = sdk_file_put(starter, entry->fts_path);
    (void)fts_close(tree);
    return error;
}

/* Derives a name that npm, Go and Maven all accept from the last part of the path. */
static void name_derive(struct starter *starter)
{
    char resolved[PATH_MAX];
    const char *path = realpath(starter->directory, resolved) ? resolved : starter->directory;
    size_t size = 0;
    for (const char *at = path; *at != '\0'; at++) {
        if (*at == '/' && at[strspn(at, "/")] != '\0')
            size = 0;
        if (!isalnum((unsigned char)*at) || size + 2 >= sizeof starter->name)
            continue;
        if (size > 0 && !isalnum((unsigned char)at[-1]))
            starter->name[size++] = '-';
        starter->name[size++] = (char)tolower((unsigned char)*at);
    }
    snprintf(starter->name + size, sizeof starter->name - size, "%s", size == 0 ? "orders" : "");
}

static enum pawl_error project_create(struct starter *starter)
{
    char self[SIBLING_PATH_BYTES];
    sibling_find("pawl", self);
    if (starter->language->sdk != NULL)
        snprintf(starter->sdk, sizeof starter->sdk, "%.*s../share/pawl/sdk/%s",
                 (int)(strlen(self) - strlen("pawl")), self, starter->language->sdk);
    name_derive(starter);
    TRY(project_put(starter));
    starter->pass = PASS_WRITE;
    const enum pawl_error error = project_put(starter);
    starter->pass = PASS_REMOVE;
    if (error != PAWL_OK)
        (void)project_put(starter);
    return error;
}

static void created_print(const struct arguments *arguments, const struct starter *starter)
{
    if (wants_json(arguments)) {
        struct buffer value = {0};
        pack_map(&value, 1);
        pack_pair_string(&value, "directory", bytes_string(starter->directory));
        json_print(buffer_bytes(&value));
        buffer_done(&value);
        return;
    }
    fputs("created a project in ", stdout);
    text_print(stdout, bytes_string(starter->directory));
    printf("; its %s has the commands that run it\n",
           starter->other_names[0] != NULL ? starter->other_names[0] : "README.md");
    if (starter->other_names[1] != NULL)
        printf("your .gitignore is unchanged; add the lines of %s to it\n",
               starter->other_names[1]);
}

enum exit_code starter_init(const struct arguments *arguments)
{
    const char *wanted = arguments->values[OPTION_LANG], *mistake = NULL;
    struct starter starter = {.language = languages,
                              .directory = arguments->words[0],
                              .is_code = arguments->values[OPTION_CODE] != NULL};
    for (size_t i = 0; wanted != NULL && i < sizeof languages / sizeof languages[0]; i++)
        if (strcmp(languages[i].name, wanted) == 0)
            starter.language = &languages[i];
    if (starter.is_code && starter.language->code_layer == NULL)
        mistake = "this language has no workflows as code; omit --code, or choose another --lang";
    if (starter.directory[0] == '\0')
        mistake = "the directory's name is empty";
    if (mistake != NULL) {
        (void)error_print(arguments, PAWL_E_INVALID, mistake, "");
        return EXIT_USAGE;
    }
    const enum pawl_error error = project_create(&starter);
    if (error != PAWL_OK)
        return error_print(arguments, error, starter.diag.text, "");
    created_print(arguments, &starter);
    return EXIT_OK;
}
