/* What is done with a plan once plan.c has made it. */
#include <stdlib.h>

#include "programs/cli/serve/plan.h"

bool plan_forbids(const struct plan *plan, const char *path)
{
    return path_is_known_within(path, plan->data) || path_is_known_within(path, plan->secret.path);
}

const char *spec_find_hung_path(const struct plan *plan, const struct spec *spec)
{
    const struct texts *hung = &plan->survey.hung;
    for (size_t i = 0; i < hung->count; i++)
        if ((texts_contain(&spec->sandbox.readable, hung->at[i]) ||
             texts_contain(&spec->sandbox.writable, hung->at[i])) &&
            !texts_contain(&spec->optional, hung->at[i]))
            return hung->at[i];
    return NULL;
}

struct path_facts spec_inspect_store(const struct plan *plan, const struct spec *spec)
{
    const char *folder = spec->files.folder;
    if (folder == NULL || plan->files.place != FILES_SHARED)
        return (struct path_facts){.state = PATH_KNOWN};

    /* The store itself is never created, because it may be a mount that is missing. */
    const struct path_facts store = path_inspect(plan->files.directory);
    if (strcmp(folder, plan->files.directory) == 0)
        return store;

    struct path_facts facts = path_inspect_folder(folder);
    if (store.state == PATH_HUNG)
        facts.state = PATH_HUNG;
    return facts;
}

enum pawl_error spec_check_paths(const struct plan *plan, const struct spec *spec,
                                 struct pawl_diag *diag)
{
    const char *hung = spec_find_hung_path(plan, spec);
    if (hung != NULL)
        return diag_fail(diag, PAWL_E_IO, "cannot use %s: its mount does not respond", hung);

    for (size_t i = 0; i < spec->required.count; i++) {
        const int failure = path_inspect(spec->required.at[i]).read_error;
        if (failure != 0)
            return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", spec->required.at[i],
                             strerror(failure));
    }

    for (size_t i = 0; i < spec->sandbox.readable.count; i++)
        if (plan_forbids(plan, spec->sandbox.readable.at[i]))
            return diag_fail(diag, PAWL_E_FORBIDDEN,
                             "no part may read %s, which is the secret or in the data directory",
                             spec->sandbox.readable.at[i]);
    return PAWL_OK;
}

struct launch spec_launch(const struct plan *plan, const struct spec *spec)
{
    const char *directory =
        texts_contain(&plan->survey.hung, plan->config.directory) ? "/" : plan->config.directory;
    return (struct launch){.words = spec->words.at,
                           .environment = spec->environment.at,
                           .directory = spec->own_log == NULL ? directory : NULL,
                           .output_fd = spec->output_fd,
                           .guard = spec->sandbox.guard,
                           .attachments = spec->attachments,
                           .attachment_count = spec->attachment_count};
}

void plan_free(struct plan *plan)
{
    if (plan == NULL)
        return;
    for (size_t i = 0; i <= plan->spec_count; i++) {
        buffer_done(&plan->specs[i].omitted);
        buffer_done(&plan->specs[i].lists);
    }
    arena_done(&plan->config.arena);
    arena_done(&plan->survey.arena);
    free(plan);
}
