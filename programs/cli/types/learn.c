#include "programs/cli/types/learn.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>

#include "programs/cli/definition/functions.h"
#include "programs/cli/definition/trial.h"
#include "programs/cli/types/draft.h"
#include "programs/cli/types/file.h"
#include "programs/cli/types/insert.h"
#include "programs/cli/types/model.h"
#include "programs/cli/types/steps.h"
#include "programs/common/shell/print.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/base/text_place.h"
#include "proto/value/counted.h"
#include "runtime/file.h"
#include "runtime/zones.h"
#include "workflow/definition/read/node.h"
#include "workflow/trial/answer.h"
#include "workflow/trial/play.h"

static const char *const side_keys[SIDES] = {"input", "output"};

struct step_draft {
    struct bytes type;
    struct draft sides[SIDES];
    bool is_declared[SIDES];
};

/* One definition, which several files of scenarios may test. */
struct subject {
    const char *path, *resolved;
    struct step_draft *steps;
    size_t step_count, step_capacity;
    struct buffer text; /* with the drafts */
};

struct learner {
    struct arena arena;
    struct subject *subjects;
    size_t subject_count, subject_capacity;
    struct pawl_diag diag;
};

static bool is_drafted(const struct step_draft *step, enum side side)
{
    return !step->is_declared[side] && draft_is_known(&step->sides[side]);
}

/* ---- collecting examples ---- */

static struct step_draft *step_find(const struct subject *subject, struct bytes type)
{
    for (size_t i = 0; i < subject->step_count; i++)
        if (bytes_equal(subject->steps[i].type, type))
            return &subject->steps[i];
    return NULL;
}

static enum pawl_error steps_add(struct arena *arena, struct subject *subject,
                                 const struct definition *definition)
{
    struct bytes type;
    for (size_t cursor = 0; steps_next(definition, &cursor, &type);) {
        if (step_find(subject, type) != NULL)
            continue;
        const struct bytes declared = value_map_part(steps_declared(definition), type);
        struct step_draft step = {.type = arena_copy(arena, type)};
        for (enum side side = SIDE_INPUT; side < SIDES; side++)
            step.is_declared[side] =
                value_map_part(declared, bytes_string(side_keys[side])).size > 0;
        if (step.type.data == NULL ||
            !ARENA_RESERVE(arena, &subject->steps, &subject->step_capacity,
                           subject->step_count + 1))
            return PAWL_E_NO_MEMORY;
        subject->steps[subject->step_count++] = step;
    }
    return PAWL_OK;
}

static enum pawl_error subject_get(struct learner *learner, const char *path,
                                   struct subject **subject_out)
{
    char resolved[PATH_MAX];
    struct arena *arena = &learner->arena;
    if (realpath(path, resolved) == NULL) {
        (void)diag_fail(&learner->diag, PAWL_E_IO, "cannot read %s: %s", path, strerror(errno));
        return PAWL_E_IO;
    }
    for (size_t i = 0; i < learner->subject_count; i++) {
        *subject_out = &learner->subjects[i];
        if (strcmp(learner->subjects[i].resolved, resolved) == 0)
            return PAWL_OK;
    }
    const struct subject subject = {.path = arena_string(arena, bytes_string(path)),
                                    .resolved = arena_string(arena, bytes_string(resolved))};
    if (subject.path == NULL || subject.resolved == NULL ||
        !ARENA_RESERVE(arena, &learner->subjects, &learner->subject_capacity,
                       learner->subject_count + 1))
        return PAWL_E_NO_MEMORY;
    *subject_out = &learner->subjects[learner->subject_count++];
    **subject_out = subject;
    return PAWL_OK;
}

/* Takes the arguments from the run, and each result from the mock that answered the step. */
static enum pawl_error scenario_learn(struct learner *learner, struct subject *subject,
                                      const struct scenarios *scenarios, size_t number,
                                      struct arena *scratch)
{
    struct played played;
    struct given given = {.count = 0};
    TRY(scenario_play(scenarios, number, scratch, &played, &learner->diag));
    for (size_t i = 0; i < played.step_count; i++) {
        const struct played_step *call = &played.steps[i];
        const struct asked asked = {call->task, call->is_compensation, call->type, call->arguments,
                                    scenarios->staged[0].definition};
        const struct answer *answer =
            answer_find(scenarios, &scenarios->scenario[number], &asked, &given, scratch);
        struct step_draft *step = step_find(subject, call->type);
        struct bytes output;
        if (step == NULL)
            continue;
        TRY(draft_add(&step->sides[SIDE_INPUT], call->arguments, &learner->arena));
        if (answer == NULL || answer->is_failure || answer->is_lost || answer->is_never)
            continue;
        TRY(answer_output(answer, call->arguments, scenarios->zones, scratch, &output,
                          &learner->diag));
        TRY(draft_add(&step->sides[SIDE_OUTPUT], output, &learner->arena));
    }
    return PAWL_OK;
}

static enum pawl_error scenarios_learn(void *user, const char *definition_path,
                                       const struct scenarios *scenarios)
{
    struct learner *learner = user;
    struct subject *subject = NULL;
    struct scenarios zoned = *scenarios;
    zoned.zones = zones_installed()->count > 0 ? zones_installed() : NULL;
    TRY(subject_get(learner, definition_path, &subject));
    enum pawl_error error = steps_add(&learner->arena, subject, scenarios->staged[0].definition);
    for (size_t i = 0; i < scenarios->count && error == PAWL_OK; i++) {
        struct arena scratch = {.limit = 0};
        error = scenario_learn(learner, subject, &zoned, i, &scratch);
        arena_done(&scratch);
        const struct pawl_diag cause = learner->diag;
        if (error != PAWL_OK)
            (void)diag_fail(&learner->diag, error, "cannot run the scenario '%.*s': %s",
                            TEXT_OF(scenarios->scenario[i].name), cause.text);
    }
    return error;
}

/* ---- writing ---- */

static enum pawl_error side_insert(struct subject *subject, const struct step_draft *step,
                                   enum side side, struct pawl_diag *diag)
{
    const struct bytes keys[] = {BYTES_LITERAL("document"),
                                 BYTES_LITERAL("metadata"),
                                 BYTES_LITERAL("pawl"),
                                 BYTES_LITERAL("steps"),
                                 step->type,
                                 bytes_string(side_keys[side])};
    struct buffer schema = {.limit = 0};
    draft_pack(&step->sides[side], &schema);
    const enum pawl_error error =
        schema.is_failed ? PAWL_E_NO_MEMORY
                         : text_insert(&subject->text, keys, sizeof keys / sizeof keys[0],
                                       buffer_bytes(&schema), diag);
    buffer_done(&schema);
    return error;
}

/* Leaves the subject's text empty if there is nothing to add. */
static enum pawl_error subject_edit(const struct arguments *arguments, struct subject *subject,
                                    struct arena *arena, struct pawl_diag *diag)
{
    struct document document = {.definition = NULL};
    for (size_t i = 0; i < subject->step_count; i++)
        for (enum side side = SIDE_INPUT; side < SIDES; side++) {
            if (!is_drafted(&subject->steps[i], side))
                continue;
            if (subject->text.size == 0)
                TRY(file_read(subject->path, DEFINITION_BYTES_MAX, &subject->text, diag));
            TRY(side_insert(subject, &subject->steps[i], side, diag));
        }
    if (subject->text.size == 0)
        return PAWL_OK;
    TRY(source_read(arguments, text_unmarked(buffer_bytes(&subject->text)), arena, &document));
    definition_free(document.definition);
    for (size_t i = 0; i < document.findings.count; i++)
        if (document.findings.finding[i].error != PAWL_OK &&
            !document.findings.finding[i].is_blocking)
            return diag_fail(diag, PAWL_E_INVALID, "%s", document.findings.finding[i].diag.text);
    return PAWL_OK;
}

static const char *status_of(const struct step_draft *step, enum side side)
{
    return step->is_declared[side] ? "declared" : is_drafted(step, side) ? "drafted" : "no example";
}

static void subject_pack(const struct subject *subject, struct buffer *rows)
{
    for (size_t i = 0; i < subject->step_count; i++) {
        const struct counted map = counted_map(rows);
        pack_pair_string(rows, "file", bytes_string(subject->path));
        pack_pair_string(rows, "type", subject->steps[i].type);
        for (enum side side = SIDE_INPUT; side < SIDES; side++)
            pack_pair_string(rows, side_keys[side],
                             bytes_string(status_of(&subject->steps[i], side)));
        counted_close(map);
    }
}

static void report_print(const struct arguments *arguments, const struct learner *learner)
{
    static const struct column columns[] = {{"FILE", "file"},
                                            {"STEP TYPE", "type"},
                                            {"INPUT", "input"},
                                            {"OUTPUT", "output"},
                                            {NULL, NULL}};
    struct buffer rows = {.limit = 0};
    size_t count = 0;
    for (size_t i = 0; i < learner->subject_count; i++)
        count += learner->subjects[i].step_count;
    pack_array(&rows, (uint32_t)count);
    for (size_t i = 0; i < learner->subject_count; i++)
        subject_pack(&learner->subjects[i], &rows);
    if (wants_json(arguments))
        json_print(buffer_bytes(&rows));
    else
        table_print(buffer_bytes(&rows), columns);
    buffer_done(&rows);
}

/* Writes no file until all are ready. */
static enum pawl_error subjects_write(const struct arguments *arguments, struct learner *learner)
{
    for (size_t i = 0; i < learner->subject_count; i++) {
        struct pawl_diag cause = {.line = 0};
        struct subject *subject = &learner->subjects[i];
        const enum pawl_error error = subject_edit(arguments, subject, &learner->arena, &cause);
        if (error != PAWL_OK)
            return diag_fail(&learner->diag, error,
                             "cannot add the schemas to %s, and changed no file: %s", subject->path,
                             cause.text);
    }
    for (size_t i = 0; i < learner->subject_count; i++) {
        const struct subject *subject = &learner->subjects[i];
        if (subject->text.size > 0)
            TRY(file_replace(subject->path, buffer_bytes(&subject->text), &learner->diag));
    }
    return PAWL_OK;
}

enum exit_code learn_run(const struct arguments *arguments)
{
    struct learner learner = {.subject_count = 0};
    enum pawl_error error = PAWL_OK;
    bool is_valid = true;
    for (size_t i = 0; i < arguments->word_count && error == PAWL_OK && is_valid; i++)
        error = trial_visit(arguments, arguments->words[i], scenarios_learn, &learner, &is_valid);
    if (error == PAWL_OK && is_valid)
        error = subjects_write(arguments, &learner);
    if (error == PAWL_OK && is_valid)
        report_print(arguments, &learner);
    for (size_t i = 0; i < learner.subject_count; i++)
        buffer_done(&learner.subjects[i].text);
    arena_done(&learner.arena);
    if (error != PAWL_OK)
        return error_print(arguments, error, learner.diag.text, NULL);
    return is_valid ? EXIT_OK : EXIT_FAILED;
}
