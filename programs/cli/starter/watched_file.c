#include "programs/cli/starter/watched_file.h"

#include <stdlib.h>

#include "client/open.h"
#include "programs/cli/definition/functions.h"
#include "programs/cli/definition/lint.h"
#include "programs/cli/repair/consequence_view.h"
#include "programs/cli/starter/revision.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/text_file.h"
#include "proto/text/yaml.h"
#include "workflow/definition/read/version.h"

struct watched_file *watched_file_new(const char *namespace_name, const char *path)
{
    struct watched_file *file = calloc(1, sizeof *file + strlen(path) + 1);
    if (file != NULL) {
        snprintf(file->namespace_name, sizeof file->namespace_name, "%s", namespace_name);
        memcpy(file->path, path, strlen(path) + 1);
    }
    return file;
}

static void others_affect(struct project *project)
{
    project->are_schedules_checked = false;
    for (struct watched_file *file = project->files; file != NULL; file = file->next)
        if (file->state == WATCHED_DEPLOYED || file->state == WATCHED_REJECTED)
            file->state = WATCHED_AFFECTED;
}

void watched_file_remove(struct project *project, struct watched_file *file)
{
    project->are_schedules_checked = false;
    if (file->name[0] != '\0') {
        fprintf(stderr, "%s is gone; %s stays deployed\n", file->path, file->name);
        others_affect(project);
    }
    buffer_done(&file->source);
    buffer_done(&file->valid_source);
    free(file);
}

static void failure_print(const struct watched_file *file, const struct finding *failure)
{
    if (failure->diag.text[0] != '\0')
        finding_print(file->path, failure);
    fprintf(stderr, "%s was not deployed; any earlier version keeps running\n", file->path);
}

/* Returns true if the text has changed. */
static bool text_update(char text[NAME_BYTES_MAX + 1], struct bytes value)
{
    const bool has_changed = !bytes_equal(bytes_string(text), value);
    snprintf(text, NAME_BYTES_MAX + 1, "%.*s", (int)value.size, (const char *)value.data);
    return has_changed;
}

static struct bytes source_of(const struct watched_file *file)
{
    return bytes_of(file->source.data, file->source.size - 1);
}

static enum pawl_error namespace_reject(const struct watched_file *file, struct bytes actual,
                                        struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct buffer value = {0};
    struct yaml_places places = {0};
    struct bytes node;
    if (yaml_read(source_of(file), NULL, &arena, &value, &places, NULL) == PAWL_OK &&
        value_map_get(value_map_part(buffer_bytes(&value), BYTES_LITERAL("document")),
                      BYTES_LITERAL("namespace"), &node)) {
        const struct yaml_place *place = yaml_place_at(&places, (size_t)(node.data - value.data));
        if (place != NULL)
            *diag = (struct pawl_diag){.line = (int)place->line, .column = (int)place->column};
    }
    buffer_done(&value);
    arena_done(&arena);
    return diag_fail(diag, PAWL_E_INVALID,
                     "document.namespace is '%.*s', but pawl.yaml lists this file under '%s'; "
                     "write 'namespace: %s', or change pawl.yaml",
                     (int)actual.size, (const char *)actual.data, file->namespace_name,
                     file->namespace_name);
}

static enum pawl_error document_accept(struct project *project, struct watched_file *file,
                                       const struct document *document, struct pawl_diag *diag)
{
    findings_show(stderr, file->path, &document->findings);
    if (document->findings.error_count > 0)
        return PAWL_E_INVALID;
    const struct bytes actual = definition_namespace(document->definition);
    if (!bytes_equal(actual, bytes_string(file->namespace_name)))
        return namespace_reject(file, actual, diag);
    if (file->is_strict)
        TRY(findings_reject(&document->findings, diag));
    const bool is_renamed = text_update(file->name, definition_name(document->definition));
    if (text_update(file->written_version, definition_version(document->definition)) || is_renamed)
        others_affect(project);
    TRY(document_write(document, &file->source));

    if (file->valid_source.size > 0)
        changed_inputs_warn(file->path, buffer_bytes(&file->valid_source), source_of(file));
    buffer_reset(&file->valid_source);
    buffer_append(&file->valid_source, source_of(file).data, source_of(file).size);
    return PAWL_OK;
}

void watched_file_read(struct project *project, struct watched_file *file)
{
    struct arena arena = {.limit = 0};
    struct document document = {.definition = NULL};
    struct finding failure = {.error = PAWL_OK};
    buffer_reset(&file->source);
    failure.error = text_read(file->path, DEFINITION_BYTES_MAX, &file->source, &failure.diag);
    if (failure.error == PAWL_OK)
        failure.error = source_read(project->arguments, source_of(file), &arena, &document);
    if (failure.error == PAWL_OK)
        failure.error = document_accept(project, file, &document, &failure.diag);
    if (failure.error != PAWL_OK)
        failure_print(file, &failure);
    file->state = failure.error == PAWL_OK ? WATCHED_VALID : WATCHED_INVALID;
    definition_free(document.definition);
    arena_done(&arena);
}

/* Returns the first file with the highest version of a definition, or NULL. */
static const struct watched_file *highest_find(const struct project *project,
                                               struct bytes namespace_name, struct bytes name)
{
    const struct watched_file *highest = NULL;
    for (const struct watched_file *file = project->files; file != NULL; file = file->next)
        if (name.size > 0 && bytes_equal(bytes_string(file->name), name) &&
            bytes_equal(bytes_string(file->namespace_name), namespace_name) &&
            (highest == NULL || version_is_later(bytes_string(file->written_version),
                                                 bytes_string(highest->written_version))))
            highest = file;
    return highest;
}

static bool is_generated(const void *project, struct bytes child)
{
    const struct watched_file *file =
        highest_find(project, value_map_string(child, BYTES_LITERAL("namespace")),
                     value_map_string(child, BYTES_LITERAL("name")));
    return file != NULL && bytes_equal(bytes_string(file->written_version),
                                       value_map_string(child, BYTES_LITERAL("version")));
}

static void deployment_print(const struct project *project, const struct watched_file *file,
                             const char *version, struct bytes answer)
{
    const bool is_new = !value_map_is_true(answer, BYTES_LITERAL("existing"));
    if (!is_new && file->state == WATCHED_AFFECTED)
        return;

    /* The connector of `pawl dev` may still be starting. */
    deployment_warnings_print(file->path, answer, false);
    if (project->has_started)
        fprintf(stderr, "%s %s/%s@%s\n", is_new ? "deployed" : "unchanged", file->namespace_name,
                file->name, version);
}

static enum pawl_error version_deploy(const struct project *project,
                                      const struct watched_file *file, struct pawl *pawl,
                                      const char *version, struct pawl_diag *diag)
{
    const struct revision revision = {version, is_generated, project};
    struct buffer text = {0};
    struct pawl_answer *answer = NULL;
    enum pawl_error error = revision_write(source_of(file), &revision, &text, diag);
    if (error == PAWL_OK)
        error = pawl_deploy(pawl, (const char *)text.data, &answer, diag);
    if (error == PAWL_OK) {
        size_t size;
        const void *data = pawl_answer_msgpack(answer, &size);
        deployment_print(project, file, version, bytes_of(data, size));
    }
    pawl_answer_free(answer);
    buffer_done(&text);
    return error;
}

static enum pawl_error revision_deploy(const struct project *project,
                                       const struct watched_file *file, struct pawl *pawl,
                                       struct bytes latest, struct pawl_diag *diag)
{
    char version[REVISION_BYTES];
    revision_name(bytes_string(file->written_version), latest, true, version);
    if (bytes_equal(bytes_string(version), latest)) {
        const enum pawl_error error = version_deploy(project, file, pawl, version, diag);
        if (error != PAWL_E_EXISTS)
            return error;
        revision_name(bytes_string(file->written_version), latest, false, version);
    }
    if (latest.size > 0 && !version_is_later(bytes_string(version), latest))
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "the deployed version %.*s would stay the latest; raise document.version",
                         (int)latest.size, (const char *)latest.data);
    return version_deploy(project, file, pawl, version, diag);
}

static enum pawl_error file_deploy(const struct project *project, const struct watched_file *file,
                                   struct pawl *pawl, struct pawl_diag *diag)
{
    const struct watched_file *highest =
        highest_find(project, bytes_string(file->namespace_name), bytes_string(file->name));
    if (highest != NULL && highest != file)
        return bytes_equal(bytes_string(highest->written_version),
                           bytes_string(file->written_version))
                   ? diag_fail(diag, PAWL_E_EXISTS, "%s also defines %s@%s; change document.name",
                               highest->path, file->name, file->written_version)
                   : version_deploy(project, file, pawl, file->written_version, diag);
    struct pawl_answer *shown = NULL;
    enum pawl_error error = pawl_definition_show(pawl, file->name, NULL, &shown, diag);
    const char *latest = error == PAWL_OK ? pawl_answer_text(shown, "version") : NULL;
    if (error == PAWL_OK || error == PAWL_E_NOT_FOUND)
        error = revision_deploy(project, file, pawl, bytes_string(latest), diag);
    pawl_answer_free(shown);
    return error;
}

void watched_file_deploy(const struct project *project, struct watched_file *file)
{
    const struct pawl_options options = {.size = sizeof options,
                                         .connection = project->connection,
                                         .namespace_name = file->namespace_name,
                                         .name = "pawl dev"};
    struct pawl *pawl = NULL;
    struct finding failure = {.error = PAWL_OK};
    failure.error = handle_open_raw(&options, &pawl, &failure.diag);
    if (failure.error == PAWL_OK)
        failure.error = file_deploy(project, file, pawl, &failure.diag);
    pawl_close(pawl);
    if (failure.error == PAWL_OK) {
        file->state = WATCHED_DEPLOYED;
    } else if (exit_code_of(failure.error) != EXIT_UNAVAILABLE && failure.error != PAWL_E_VERSION) {
        file->state = WATCHED_REJECTED;
        failure_print(file, &failure);
    }
}
