#include "programs/cli/archive/target.h"

#include <stdio.h>
#include <sys/stat.h>

#include "programs/cli/archive/search.h"
#include "programs/cli/files/folder.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"

enum by { BY_WORKFLOW_ID, BY_RUN, BY_COUNT }; /* the choices of --by */

struct lookup {
    const struct arguments *arguments;
    const char *space;
    struct archive_search searches[BY_COUNT];
    char run[37];
    struct pawl_diag diag;
};

/* pawl serve gives each namespace a folder, and its parent is accepted too. */
static enum pawl_error folders_search(struct lookup *lookup, struct archive_search *search)
{
    const char *path = lookup->arguments->values[OPTION_ARCHIVE];
    char inner[PATH_MAX];
    struct stat folder;
    if (stat(folder_join(path, lookup->space, inner), &folder) == 0 && S_ISDIR(folder.st_mode))
        TRY(archive_search(search, inner, &lookup->diag));
    TRY(archive_search(search, path, &lookup->diag));

    if (search->file_count == 0)
        return diag_fail(&lookup->diag, PAWL_E_NOT_FOUND,
                         "neither %s nor its folder %s has archive files", path, lookup->space);
    return PAWL_OK;
}

static struct bytes run_of(const struct archive_search *search)
{
    return value_map_string(value_member(buffer_bytes(&search->line), "workflow"),
                            BYTES_LITERAL("run"));
}

static enum pawl_error line_find(struct lookup *lookup, struct bytes *line_out)
{
    const struct arguments *arguments = lookup->arguments;
    struct archive_search *named = &lookup->searches[BY_WORKFLOW_ID],
                          *run = &lookup->searches[BY_RUN];
    const char *id = arguments->words[0];
    const bool tries_both = arguments->values[OPTION_BY] == NULL;
    struct id128 uuid;
    if (tries_both || option_choice(arguments, OPTION_BY) == BY_WORKFLOW_ID) {
        *named =
            (struct archive_search){.space = bytes_string(lookup->space), .id = bytes_string(id)};
        TRY(folders_search(lookup, named));
    }
    if ((tries_both || option_choice(arguments, OPTION_BY) == BY_RUN) &&
        id128_parse(bytes_string(id), &uuid)) {
        id128_format(uuid, lookup->run);
        run->id = bytes_string(lookup->run);
        TRY(folders_search(lookup, run));
    }

    if (named->line.size > 0 && run->line.size > 0 && !bytes_equal(run_of(named), run_of(run)))
        return diag_fail(&lookup->diag, PAWL_E_CONFLICT,
                         "\"%s\" is both a workflow ID and the run ID of another workflow; pass "
                         "--by id or --by run",
                         id);

    const char *damage = named->damage.text[0] != '\0' ? named->damage.text : run->damage.text;
    *line_out = buffer_bytes(named->line.size > 0 ? &named->line : &run->line);
    if (line_out->size == 0 && damage[0] != '\0')
        return diag_fail(&lookup->diag, PAWL_E_CORRUPT, "%s; no other file has the run", damage);
    if (line_out->size == 0)
        return diag_fail(&lookup->diag, PAWL_E_NOT_FOUND,
                         "the archive has no workflow or run \"%s\" in the namespace %s", id,
                         lookup->space);

    if (damage[0] != '\0')
        fprintf(stderr, "warning: %s; it may have a newer run\n", damage);
    if (!value_map_is_true(*line_out, BYTES_LITERAL("isWhole")))
        fputs("warning: this copy is incomplete, so archiving left the run in the cluster\n",
              stderr);
    return PAWL_OK;
}

/* The printers of text read the wire's names, which an archive of 0.8.0 or earlier can have too. */
static struct bytes names_adapt(const struct arguments *arguments, bool is_standard,
                                enum api_schema schema, struct bytes value, struct buffer *scratch)
{
    scratch->limit = SIZE_MAX / 2;
    if (is_standard && !wants_json(arguments)) {
        names_revert(schema, value, scratch);
        value = buffer_bytes(scratch);
    } else if (!is_standard && wants_json(arguments)) {
        names_warn(arguments);
        value = answer_named(arguments, schema, value, scratch);
    }

    memory_require(!scratch->is_failed);
    return value;
}

enum exit_code with_archived_run(const struct arguments *arguments,
                                 enum exit_code (*print)(const struct arguments *arguments,
                                                         const struct archived_run *run))
{
    const char *space = arguments->values[OPTION_NAMESPACE];
    struct lookup lookup = {.arguments = arguments,
                            .space = bytes_string(space).size > 0 ? space : "default"};
    struct buffer scratch[2] = {0};
    struct bytes line = {0};
    enum exit_code code = EXIT_OK;
    if (arguments->values[OPTION_FOLLOW] != NULL) {
        (void)error_print(arguments, PAWL_E_INVALID,
                          "an archived run gets no new events; remove --follow", NULL);
        return EXIT_USAGE;
    }

    const enum pawl_error error = line_find(&lookup, &line);
    if (error == PAWL_OK) {
        const struct bytes workflow = value_member(line, "workflow");
        const bool is_standard = value_member(workflow, "finishedAt").size > 0;
        const struct archived_run run = {
            names_adapt(arguments, is_standard, API_Workflow, workflow, &scratch[0]),
            names_adapt(arguments, is_standard, API_HistoryEvent, value_member(line, "events"),
                        &scratch[1]),
            value_map_is_true(line, BYTES_LITERAL("truncated")), value_member(line, "values")};
        code = print(arguments, &run);
    }

    buffer_done(&scratch[0]);
    buffer_done(&scratch[1]);
    for (size_t i = 0; i < BY_COUNT; i++)
        buffer_done(&lookup.searches[i].line);
    if (error == PAWL_OK)
        return code;
    return error_print(arguments, error, lookup.diag.text,
                       error == PAWL_E_NOT_FOUND ? "select the namespace with -n"
                                                 : "check the files that --archive names");
}
