#include "programs/cli/erasure/census.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/cli/archive/lines.h"
#include "programs/cli/files/folder.h"
#include "programs/common/resources/document.h"
#include "proto/base/array.h"

enum { PAGE_RUNS = 1000, CURSOR_BYTES = 64 };

enum pawl_error census_prepare(struct census *census, struct pawl_diag *diag)
{
    const struct bytes space = bytes_string(census->space);
    TRY(match_prepare(space, bytes_string(census->text), &census->arena, &census->query, diag));

    census->variants = variants_of(census->text, &census->arena);
    for (size_t i = 0; i < census->variants.count; i++)
        TRY(match_prepare(space, bytes_string(census->variants.at[i]), &census->arena,
                          &census->variant_queries[i], diag));
    return PAWL_OK;
}

/* ---- the cluster ---- */

static void live_add(struct census *census, struct bytes run, uint32_t round)
{
    const struct surveyed_line line = {match_run_of(run), match_parent_of(run), .round = round};
    memory_require(ARRAY_RESERVE(&census->live, &census->live_capacity, census->live_count + 1));
    census->live[census->live_count++] = line;
}

/* Only the matches and the children can be links. */
static enum pawl_error live_read(struct census *census, struct pawl *pawl, struct pawl_diag *diag)
{
    char after[CURSOR_BYTES] = "";
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit = PAGE_RUNS,
                                       .after = after[0] != '\0' ? after : NULL,
                                       .after_bytes = strlen(after)};
        struct pawl_answer *answer = NULL;
        struct bytes page = {NULL, 0}, run;
        const enum pawl_error error = pawl_list(pawl, &list, &answer, diag);
        if (error == PAWL_OK)
            page.data = pawl_answer_msgpack(answer, &page.size);

        EACH_ELEMENT (run, value_member(page, "instances")) {
            const bool is_match = match_wants(&census->query, run);
            census->live_match_count += is_match;
            if (is_match || !id128_is_none(match_parent_of(run)))
                live_add(census, run, is_match ? ROUND_MATCHES : ROUND_NONE);
        }
        snprintf(after, sizeof after, "%.*s",
                 TEXT_OF(value_map_string(page, BYTES_LITERAL("next"))));
        pawl_answer_free(answer);
        TRY(error);
    } while (after[0] != '\0');
    return PAWL_OK;
}

/* ---- the archive ---- */

static enum pawl_error folder_add(struct census *census, const char *name, bool may_be_missing,
                                  struct pawl_diag *diag)
{
    struct dirent **entries = NULL;
    const int count = lines_list_files(name, &entries);
    if (count < 0 && may_be_missing && (errno == ENOENT || errno == ENOTDIR))
        return PAWL_OK;
    if (count < 0 && errno == ENOTDIR)
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s is no directory; name the whole archive, because its files share "
                         "runs and stored files",
                         name);
    if (count < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", name, strerror(errno));

    for (int i = 0; i < count; i++)
        free(entries[i]);
    free((void *)entries);

    /* A namespace's folder may be empty after an expiry, or while its first file is written. */
    if (count > 0 || may_be_missing)
        census->names[census->folder_count++] = name;
    return PAWL_OK;
}

/* A mistyped directory or namespace must not look like an archive without the person's runs. */
static enum pawl_error folders_find(struct census *census, struct pawl_diag *diag)
{
    TRY(folder_add(census, census->path, false, diag));
    TRY(folder_add(census, folder_join(census->path, census->space, census->inner), true, diag));
    if (census->folder_count == 0)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "neither %s nor its folder %s has archive files",
                         census->path, census->space);
    return PAWL_OK;
}

static void sums_add(struct census *census, const struct survey *survey)
{
    census->run_count += survey->run_count;
    census->fragment_count += survey->fragment_count;
    census->own_line_count += survey->own_line_count;
    census->orphan_count += survey->orphan_count;
    census->dependent_count += survey->dependent_count;
    census->stranded_count += survey->stranded_count;
    census->comparable |= survey->comparable;
    if (survey->stranded_count > 0)
        census->stranded = survey->stranded;
    for (size_t i = 0; i < census->variants.count; i++)
        census->variant_lines[i] += survey->variant_lines[i];
}

static enum pawl_error folder_survey(struct census *census, size_t index, struct pawl_diag *diag)
{
    struct survey *survey = &census->surveys[index];
    *survey = (struct survey){.query = &census->query,
                              .includes_children = census->includes_children,
                              .variants = census->variant_queries,
                              .variant_count = census->variants.count,
                              .live = calloc(census->live_count + 1, sizeof *survey->live),
                              .live_count = census->live_count};
    memory_require(survey->live != NULL);
    for (size_t i = 0; i < census->live_count; i++)
        survey->live[i] = census->live[i];

    TRY(survey_read(survey, census->names[index], diag));
    sums_add(census, survey);
    return PAWL_OK;
}

enum pawl_error census_take(struct census *census, struct pawl *pawl, struct pawl_diag *diag)
{
    size_t line_count = 0;
    TRY(folders_find(census, diag));
    for (size_t i = 0; census->locks && i < census->folder_count; i++) {
        TRY(archive_join(census->names[i], &census->folders[i], diag));
        census->joined_count++;
        TRY(archive_lock(&census->folders[i], diag));
    }

    /* The cluster comes first, so that a run that is archived meanwhile is seen at least once. */
    if (pawl != NULL)
        TRY(live_read(census, pawl, diag));
    for (size_t i = 0; i < census->folder_count; i++) {
        TRY(folder_survey(census, i, diag));
        line_count += census->surveys[i].line_count - census->surveys[i].fragment_count;
    }

    if (line_count > 0 && census->own_line_count == 0)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "%s has only runs of other namespaces than \"%s\"",
                         census->path, census->space);
    return PAWL_OK;
}

void census_unlock(struct census *census)
{
    for (size_t i = 0; i < census->joined_count; i++)
        archive_close(&census->folders[i]);
    census->joined_count = 0;
}

void census_done(struct census *census)
{
    census_unlock(census);
    for (size_t i = 0; i < census->folder_count; i++)
        survey_done(&census->surveys[i]);
    free(census->live);
    arena_done(&census->arena);
}
