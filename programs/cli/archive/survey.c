#include "programs/cli/archive/survey.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/archive/lines.h"
#include "programs/cli/files/folder.h"
#include "programs/cli/process/texts.h"
#include "proto/base/array.h"
#include "proto/text/file_id.h"
#include "proto/value/value.h"
#include "runtime/file.h"

enum { RECENT_REFERENCES = 16 };

/* ---- reading ---- */

struct reading {
    struct survey *survey;
    uint32_t file;
    struct buffer value;
    struct pawl_diag diag;
};

/* A history repeats a reference in many events. This only saves memory. */
static bool is_recent_reference(const struct survey *survey, struct bytes key)
{
    for (size_t i = 1; i <= RECENT_REFERENCES && i <= survey->reference_count; i++) {
        const struct surveyed_reference *earlier = &survey->references[survey->reference_count - i];
        if (earlier->line == survey->line_count && bytes_equal(earlier->key, key))
            return true;
    }
    return false;
}

static void references_add(struct survey *survey, struct bytes rest)
{
    for (struct bytes key; file_path_next(&rest, &key);) {
        if (is_recent_reference(survey, key))
            continue;

        const struct bytes copy = arena_copy(&survey->arena, key);
        memory_require(copy.data != NULL &&
                       ARRAY_RESERVE(&survey->references, &survey->reference_capacity,
                                     survey->reference_count + 1));
        survey->references[survey->reference_count++] =
            (struct surveyed_reference){copy, survey->line_count};
    }
}

static enum pawl_error line_add(void *self, struct bytes text)
{
    struct reading *reading = self;
    struct survey *survey = reading->survey;
    struct bytes workflow;
    TRY(line_parse(text, &reading->value, &workflow, &reading->diag));

    /* A fragment has the history of a deleted run, but nothing that a query could match. The
     * deletion may have been the first half of this erasure, and no command can show a fragment. */
    const bool is_fragment = value_kind_of(workflow) != VALUE_MAP;
    const bool is_own = match_is_in_space(survey->query, workflow);
    struct surveyed_line line = {.run = match_run_of(workflow), .file = reading->file};
    if (is_fragment || match_wants(survey->query, workflow))
        line.round = ROUND_MATCHES;
    if (is_own) {
        line.parent = match_parent_of(workflow);
        survey->comparable |= match_comparable(survey->query, workflow);
    }
    for (size_t i = 0; i < survey->variant_count && line.round == ROUND_NONE; i++)
        survey->variant_lines[i] += match_wants(&survey->variants[i], workflow);
    survey->own_line_count += is_own;
    survey->fragment_count += is_fragment;

    references_add(survey, buffer_bytes(&reading->value));
    memory_require(ARRAY_RESERVE(&survey->lines, &survey->line_capacity, survey->line_count + 1));
    survey->lines[survey->line_count++] = line;
    return PAWL_OK;
}

static enum pawl_error file_add(struct survey *survey, const char *folder, uint32_t file,
                                struct pawl_diag *diag)
{
    struct reading reading = {.survey = survey, .file = file, .value.limit = LINE_BYTES_MAX};
    char path[PATH_MAX];
    uint64_t size;
    const int fd = file_open_regular(folder_join(folder, survey->files[file]->d_name, path), &size,
                                     &reading.diag);
    const enum pawl_error error =
        fd >= 0 ? lines_read(fd, line_add, &reading, &reading.diag) : PAWL_E_IO;

    if (fd >= 0)
        close(fd);
    buffer_done(&reading.value);
    return error == PAWL_OK ? PAWL_OK
                            : diag_fail(diag, error == PAWL_E_IO ? error : PAWL_E_CORRUPT,
                                        "cannot read %s: %s", path, reading.diag.text);
}

/* ---- rounds ---- */

struct run_set {
    struct id128 *runs; /* sorted */
    size_t count, capacity;
};

static int id_compare(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct id128));
}

static bool set_has(const struct run_set *set, struct id128 run)
{
    return set->count > 0 && bsearch(&run, set->runs, set->count, sizeof run, id_compare) != NULL;
}

/* Adds the runs that have a round from `first` to `last`. Returns how many different runs the set
 * then has. */
static size_t set_add(struct run_set *set, const struct surveyed_line *lines, size_t count,
                      uint32_t first, uint32_t last)
{
    for (const struct surveyed_line *line = lines; count-- > 0; line++) {
        if (line->round < first || line->round > last || id128_is_none(line->run))
            continue;
        memory_require(ARRAY_RESERVE(&set->runs, &set->capacity, set->count + 1));
        set->runs[set->count++] = line->run;
    }
    if (set->count == 0)
        return 0;

    qsort(set->runs, set->count, sizeof *set->runs, id_compare);
    size_t different = 1;
    for (size_t i = 1; i < set->count; i++)
        different += !id128_equal(set->runs[i - 1], set->runs[i]);
    return different;
}

/* Replaces the set with the runs of a round, in the archive and in the cluster. */
static void set_fill(struct run_set *set, struct survey *survey, uint32_t round)
{
    set->count = 0;
    (void)set_add(set, survey->lines, survey->line_count, round, round);
    (void)set_add(set, survey->live, survey->live_count, round, round);
}

/* Every copy of a child names its parent, so all of them get the same round. */
static void children_assign(struct surveyed_line *lines, size_t count,
                            const struct run_set *parents, uint32_t round)
{
    for (size_t i = 0; i < count; i++)
        if (lines[i].round == ROUND_NONE && set_has(parents, lines[i].parent))
            lines[i].round = round;
}

/* Counts the runs and lines that would lose their only link to the query. */
static void links_count(struct survey *survey)
{
    struct run_set erased = {0}, live = {0};
    survey->run_count =
        set_add(&erased, survey->lines, survey->line_count, ROUND_MATCHES, UINT32_MAX);
    (void)set_add(&live, survey->live, survey->live_count, ROUND_MATCHES, UINT32_MAX);

    for (size_t i = 0; i < survey->line_count; i++) {
        const struct surveyed_line *line = &survey->lines[i];
        survey->orphan_count += line->round == ROUND_NONE && set_has(&erased, line->parent);
        survey->dependent_count += line->round > ROUND_COPIES && set_has(&live, line->parent);
    }
    for (size_t i = 0; i < survey->live_count; i++) {
        const struct surveyed_line *run = &survey->live[i];
        if (run->round != ROUND_MATCHES && set_has(&erased, run->parent) &&
            !set_has(&live, run->parent)) {
            survey->stranded_count++;
            survey->stranded = run->run;
        }
    }
    free(erased.runs);
    free(live.runs);
}

static void rounds_assign(struct survey *survey)
{
    struct run_set set = {0};
    set_fill(&set, survey, ROUND_MATCHES);
    survey->last_round = ROUND_COPIES;
    for (size_t i = 0; i < survey->line_count; i++)
        if (survey->lines[i].round == ROUND_NONE && set_has(&set, survey->lines[i].run))
            survey->lines[i].round = ROUND_COPIES;

    while (survey->includes_children && set.count > 0) {
        survey->last_round++;
        children_assign(survey->lines, survey->line_count, &set, survey->last_round);
        children_assign(survey->live, survey->live_count, &set, survey->last_round);
        set_fill(&set, survey, survey->last_round);
    }
    free(set.runs);
    links_count(survey);
}

static int reference_compare(const void *a, const void *b)
{
    return bytes_compare(((const struct surveyed_reference *)a)->key,
                         ((const struct surveyed_reference *)b)->key);
}

enum pawl_error survey_read(struct survey *survey, const char *folder, struct pawl_diag *diag)
{
    const int count = lines_list_files(folder, &survey->files);
    if (count < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", folder, strerror(errno));

    survey->file_count = (size_t)count;
    survey->arena.limit = SIZE_MAX / 2;
    for (uint32_t file = 0; file < survey->file_count; file++)
        TRY(file_add(survey, folder, file, diag));

    rounds_assign(survey);
    if (survey->reference_count > 0)
        qsort(survey->references, survey->reference_count, sizeof *survey->references,
              reference_compare);
    return PAWL_OK;
}

bool survey_next_file(const struct survey *survey, size_t *at, struct bytes *key_out,
                      bool *is_shared_out)
{
    while (*at < survey->reference_count) {
        bool has_erased_line = false;
        *key_out = survey->references[*at].key;
        *is_shared_out = false;

        for (; *at < survey->reference_count && bytes_equal(survey->references[*at].key, *key_out);
             ++*at) {
            const bool stays = survey->lines[survey->references[*at].line].round == ROUND_NONE;
            *is_shared_out |= stays;
            has_erased_line |= !stays;
        }
        if (has_erased_line)
            return true;
    }
    return false;
}

void survey_done(struct survey *survey)
{
    for (size_t i = 0; i < survey->file_count; i++)
        free(survey->files[i]);
    free((void *)survey->files);
    free(survey->lines);
    free(survey->references);
    free(survey->live);
    arena_done(&survey->arena);
}
