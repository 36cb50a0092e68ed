#include "programs/cli/definition/lint_children.h"

#include <sys/stat.h>

#include "programs/common/shell/text_file.h"
#include "proto/base/limits.h"
#include "proto/text/yaml.h"
#include "workflow/definition/commits/committing_step.h"
#include "workflow/definition/read/version.h"

struct lint_child {
    struct bytes namespace_name, name, version;
    bool commits;
};

static const struct value_limits limits = {.bytes_max = DEFINITION_BYTES_MAX,
                                           .depth_max = DEFINITION_DEPTH_MAX,
                                           .nodes_max = DEFINITION_NODES_MAX};

/* Reads the header of a document, or the `run.workflow` of a task. */
static struct lint_child name_read(struct arena *arena, struct bytes map)
{
    return (struct lint_child){
        .namespace_name = arena_copy(arena, value_map_string(map, BYTES_LITERAL("namespace"))),
        .name = arena_copy(arena, value_map_string(map, BYTES_LITERAL("name"))),
        .version = arena_copy(arena, value_map_string(map, BYTES_LITERAL("version")))};
}

/* Omits an invalid file, which gets its own errors, and a pipe, which can be read only once. */
static void child_add(struct lint_children *files, const char *path)
{
    struct stat status;
    if (strcmp(path, "-") == 0 || stat(path, &status) != 0 || !S_ISREG(status.st_mode))
        return;

    struct arena arena = {.limit = 0};
    struct buffer source = {0}, value = {0};
    if (text_read(path, DEFINITION_BYTES_MAX, &source, NULL) == PAWL_OK &&
        yaml_read(bytes_of(source.data, source.size - 1), &limits, &arena, &value, NULL, NULL) ==
            PAWL_OK) {
        const struct bytes document = buffer_bytes(&value);
        struct lint_child child =
            name_read(&files->arena, value_map_part(document, BYTES_LITERAL("document")));
        child.commits = document_has_committing_step(document);
        if (version_is_valid(child.version))
            files->children[files->count++] = child;
    }

    buffer_done(&source);
    buffer_done(&value);
    arena_done(&arena);
}

static enum pawl_error children_read(struct lint_children *files)
{
    const struct arguments *arguments = files->arguments;
    files->children = arena_array(&files->arena, arguments->word_count, sizeof *files->children);
    if (files->children == NULL)
        return PAWL_E_NO_MEMORY;

    for (size_t i = 0; i < arguments->word_count; i++)
        child_add(files, arguments->words[i]);
    return PAWL_OK;
}

static bool child_commits(struct lint_children *files, const struct task *call)
{
    const struct bytes run = value_map_part(call->source, BYTES_LITERAL("run"));
    const struct lint_child wanted =
        name_read(&files->arena, value_map_part(run, BYTES_LITERAL("workflow")));
    const bool wants_latest = bytes_equal(wanted.version, BYTES_LITERAL("latest"));

    const struct lint_child *found = NULL;
    for (size_t i = 0; i < files->count; i++) {
        const struct lint_child *each = &files->children[i];
        if (!bytes_equal(each->namespace_name, wanted.namespace_name) ||
            !bytes_equal(each->name, wanted.name))
            continue;
        if (wants_latest ? found == NULL || version_is_later(each->version, found->version)
                         : bytes_equal(each->version, wanted.version))
            found = each;
    }
    return found != NULL && found->commits;
}

/* A compiled definition keeps no source positions. The offsets in its value are those of the source
 * unless functions were fetched into it. */
static void position_find(struct bytes source, const struct document *document,
                          const struct task *call, struct pawl_diag *diag)
{
    const struct bytes whole = definition_value(document->definition);
    if (document->is_completed || call->name.data < whole.data ||
        call->name.data >= whole.data + whole.size)
        return;

    struct arena arena = {.limit = 0};
    struct buffer value = {0};
    struct yaml_places places = {.count = 0};
    const struct yaml_place *place =
        yaml_read(source, &limits, &arena, &value, &places, NULL) == PAWL_OK
            ? yaml_place_at(&places, (size_t)(call->name.data - whole.data))
            : NULL;
    if (place != NULL) {
        diag->line = (int)place->line;
        diag->column = (int)place->column;
    }

    buffer_done(&value);
    arena_done(&arena);
}

enum pawl_error lint_children_check(struct lint_children *files, struct bytes source,
                                    struct document *document)
{
    const struct definition *definition = document->definition;
    struct findings *findings = &document->findings;

    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct task *call = definition->tasks[i];
        const struct task *other = child_commit_conflict_find(definition, call);
        if (other == NULL)
            continue;

        if (files->children == NULL)
            TRY(children_read(files));
        if (!child_commits(files, call))
            continue;

        const struct definition_warning conflict =
            child_commit_conflict_describe(findings->arena, definition, call, other);
        struct finding *finding = finding_new(findings, PAWL_E_INVALID, conflict.reason);
        if (finding == NULL)
            return PAWL_E_NO_MEMORY;
        finding->diag = conflict.diag;
        finding->is_blocking = true;
        finding->code = (const char *)conflict.reason.name.data; /* a literal of the table */
        position_find(source, document, call, &finding->diag);
        findings_sort(findings);
    }
    return PAWL_OK;
}
