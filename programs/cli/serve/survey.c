#include "programs/cli/serve/survey.h"

#include "programs/cli/process/paths.h"
#include "programs/cli/serve/plan.h"

static void text_note(struct survey *survey, struct texts *texts, const char *text)
{
    if (text[0] != '\0' && !texts_contain(texts, text))
        TEXTS_ADD(&survey->arena, texts, "%s", text);
}

/* A hung mount is hidden as a whole, because nothing is known about the links in it. */
static void paths_note(struct survey *survey, const struct texts *paths, bool are_secret)
{
    for (size_t i = 0; i < paths->count; i++) {
        const struct path_facts facts = path_inspect(paths->at[i]);
        survey->is_pending |= facts.state == PATH_PENDING;
        if (are_secret)
            text_note(survey, &survey->secrets, facts.resolved);

        if (facts.state == PATH_HUNG) {
            text_note(survey, &survey->hung, paths->at[i]);
            text_note(survey, &survey->hung_mounts, facts.hung_at);
        }
    }
}

void survey_update(struct plan *plan)
{
    struct survey *survey = &plan->survey;
    struct texts variables = {0};
    arena_done(&survey->arena);
    *survey = (struct survey){.arena.limit = HEAVY_ARENA_MAX};

    sandbox_list_variable_paths(&survey->arena, &variables);
    paths_note(survey, &variables, false);
    paths_note(survey, &plan->hidden, true);
    for (size_t i = 0; i < plan->spec_count; i++)
        paths_note(survey, &plan->specs[i].sandbox.readable, false);

    survey->hidden = survey->secrets;
    for (size_t i = 0; i < survey->hung_mounts.count; i++)
        text_note(survey, &survey->hidden, survey->hung_mounts.at[i]);
    sandbox_list_system_files(&(struct sandbox){.hidden = &survey->hidden}, &survey->arena,
                              &survey->system_files);
}

bool path_is_known_within(const char *path, const char *directory)
{
    const struct path_facts inner = path_inspect(path), outer = path_inspect(directory);
    return inner.inode != 0 && outer.inode != 0 &&
           (strcmp(inner.resolved, outer.resolved) == 0 ||
            path_is_below(inner.resolved, outer.resolved));
}
