/* pawl def test: plays scenarios of definitions, and tells what does not come true.
 *
 * All that was found is one value first: a list of {file, scenario, failures[], path[], warnings[],
 * error or incident}, where a file that cannot be played has only its failures. Text, JSON and
 * JUnit's XML say the same of its failures.
 */
#include "programs/cli/definition/trial.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/cli/definition/commands.h"
#include "programs/cli/definition/files.h"
#include "programs/cli/definition/functions.h"
#include "programs/common/authoring/authoring.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/text_file.h"
#include "proto/base/limits.h"
#include "proto/reasons/reasons.h"
#include "proto/value/value.h"
#include "workflow/definition/definition.h"
#include "workflow/trial/judge.h"

struct report {
    struct buffer results; /* one behind the other */
    uint32_t count, failed_count;
};

/* ---- lists ---- */

struct elements {
    struct value_cursor cursor;
    uint32_t left;
};

static struct elements elements_of(struct bytes list)
{
    struct elements elements = {.cursor = value_cursor_of(list)};
    struct value_head head;
    if (value_next(&elements.cursor, &head) == PAWL_OK && head.kind == VALUE_ARRAY)
        elements.left = head.count;
    return elements;
}

static bool element_next(struct elements *elements, struct bytes *element_out)
{
    return elements->left > 0 && elements->left-- > 0 &&
           value_take(&elements->cursor, element_out) == PAWL_OK;
}

/* ---- playing ---- */

static void failures_pack(const char *path, const struct finding *findings, size_t count,
                          struct buffer *out)
{
    uint32_t error_count = 0;
    for (size_t i = 0; i < count; i++)
        error_count += findings[i].error != PAWL_OK;
    pack_text(out, "failures");
    pack_array(out, error_count);
    for (size_t i = 0; i < count; i++) {
        const struct pawl_diag *diag = &findings[i].diag;
        if (findings[i].error == PAWL_OK)
            continue;
        pack_map(out, 4 + reason_pair_count(findings[i].reason));
        pack_pair_string(out, "file", bytes_string(path));
        pack_text(out, "line");
        pack_integer(out, diag->line);
        pack_text(out, "column");
        pack_integer(out, diag->column);
        pack_pair_string(out, "text", bytes_string(diag->text));
        reason_pack(out, findings[i].reason);
    }
}

/* What is wrong with a file, so that nothing can be played. */
static void file_report(struct report *report, const char *path, const char *wrong_path,
                        const struct findings *findings)
{
    pack_map(&report->results, 2);
    pack_pair_string(&report->results, "file", bytes_string(path));
    failures_pack(wrong_path, findings->finding, findings->count, &report->results);
    report->count++;
    report->failed_count++;
}

static void trouble_report(struct report *report, const char *path, const char *wrong_path,
                           const struct pawl_diag *diag)
{
    struct finding finding = {.error = PAWL_E_IO, .diag = *diag, .reason = REASON(UNREADABLE_FILE)};
    const struct findings findings = {.finding = &finding, .count = 1};
    file_report(report, path, wrong_path, &findings);
}

struct trial {
    const struct arguments *arguments;
    const char *path;
    struct arena arena;
    struct buffer text;
    struct buffer *sources; /* the texts of the definitions */
    size_t source_count;
    struct staged *staged;
    size_t staged_count;
    struct findings findings;
    struct scenarios scenarios;
};

/* A path in a file is meant from where that file is. */
static const char *path_beside(struct trial *trial, struct bytes path)
{
    const char *slash = strrchr(trial->path, '/');
    const size_t folder = slash != NULL ? (size_t)(slash - trial->path) + 1 : 0;
    const bool is_absolute = path.size > 0 && path.data[0] == '/';
    const size_t room = folder + path.size + 1;
    char *whole = arena_alloc(&trial->arena, room);
    if (whole != NULL)
        snprintf(whole, room, "%.*s%.*s", is_absolute ? 0 : (int)folder, trial->path,
                 (int)path.size, (const char *)path.data);
    return whole != NULL ? whole : "";
}

/* False: what is wrong with it was reported. */
static bool definition_open(struct trial *trial, struct bytes named, struct report *report)
{
    const char *path = path_beside(trial, named);
    struct buffer *source = &trial->sources[trial->source_count++];
    struct pawl_diag diag = {.line = 0};
    struct document document = {.definition = NULL};
    enum pawl_error error = text_read(path, DEFINITION_BYTES_MAX, source, &diag);
    if (error == PAWL_OK)
        error = source_read(trial->arguments, bytes_of(source->data, source->size - 1),
                            &trial->arena, &document);
    if (document.findings.error_count > 0) { /* also one that only prevents a deployment */
        definition_free(document.definition);
        document.definition = NULL;
    }
    if (error == PAWL_OK && document.definition != NULL)
        error = document_write(&document, source);
    if (error != PAWL_OK)
        trouble_report(report, trial->path, path, &diag);
    else if (document.definition == NULL)
        file_report(report, trial->path, path, &document.findings);
    if (document.definition == NULL)
        return false;
    trial->staged[trial->staged_count++] =
        (struct staged){bytes_of(source->data, source->size - 1), document.definition};
    return true;
}

/* The definition, and those that it runs. */
static bool definitions_open(struct trial *trial, struct report *report)
{
    struct elements others = elements_of(trial->scenarios.others);
    struct bytes other, name;
    const size_t count = 1 + others.left;
    trial->sources = arena_array(&trial->arena, count, sizeof *trial->sources);
    trial->staged = arena_array(&trial->arena, count, sizeof *trial->staged);
    if (trial->sources == NULL || trial->staged == NULL ||
        !definition_open(trial, trial->scenarios.definition, report))
        return false;
    while (element_next(&others, &other))
        if (value_string(other, &name) && !definition_open(trial, name, report))
            return false;
    trial->scenarios.staged = trial->staged;
    trial->scenarios.staged_count = trial->staged_count;
    return true;
}

/* False: why nothing can be played was reported. */
static bool trial_open(struct trial *trial, struct report *report)
{
    struct pawl_diag diag = {.line = 0};
    struct findings *findings = &trial->findings;
    findings->arena = &trial->arena;
    enum pawl_error error = text_read(trial->path, DEFINITION_BYTES_MAX, &trial->text, &diag);
    if (error == PAWL_OK)
        error = authoring_expect_scenarios(bytes_of(trial->text.data, trial->text.size - 1), &diag);
    if (error == PAWL_OK)
        error = scenarios_read(bytes_of(trial->text.data, trial->text.size - 1), &trial->arena,
                               findings, &trial->scenarios);
    if (error == PAWL_OK && findings->error_count == 0) {
        if (!definitions_open(trial, report))
            return false;
        error = scenarios_check(&trial->scenarios);
    }
    findings_sort(findings);
    if (error != PAWL_OK)
        trouble_report(report, trial->path, trial->path, &diag);
    else if (findings->error_count > 0)
        file_report(report, trial->path, trial->path, findings);
    return error == PAWL_OK && findings->error_count == 0;
}

static void trial_close(struct trial *trial)
{
    for (size_t i = 0; i < trial->staged_count; i++)
        definition_free(trial->staged[i].definition);
    for (size_t i = 0; i < trial->source_count; i++)
        buffer_done(&trial->sources[i]);
    buffer_done(&trial->text);
    arena_done(&trial->arena);
}

static void path_pack(const struct definition *definition, const struct names *path,
                      struct buffer *out)
{
    pack_text(out, "path");
    pack_array(out, (uint32_t)path->count);
    for (size_t i = 0; i < path->count; i++)
        pack_string(out, task_at(definition, path->name[i])->name);
}

static void warnings_pack(const struct played *played, struct buffer *out)
{
    pack_text(out, "warnings");
    pack_array(out, (uint32_t)played->warnings.count);
    for (size_t i = 0; i < played->warnings.count; i++) {
        pack_map(out, 2);
        pack_pair_string(out, "task", played->warned_tasks.name[i]);
        pack_pair_string(out, "text", played->warnings.name[i]);
    }
}

static enum pawl_error scenario_try(struct trial *trial, size_t number, struct report *report)
{
    const struct scenario *scenario = &trial->scenarios.scenario[number];
    struct findings *findings = &trial->findings;
    const size_t before = findings->count;
    struct played played;
    TRY(authoring_run_scenario(&trial->scenarios, number, findings, &played));
    const bool has_cause = played.end == PLAYED_FAILED || played.end == PLAYED_ASKS;
    pack_map(&report->results, 4U + has_cause + (played.warnings.count > 0));
    pack_pair_string(&report->results, "file", bytes_string(trial->path));
    pack_pair_string(&report->results, "scenario", scenario->name);
    failures_pack(trial->path, findings->finding + before, findings->count - before,
                  &report->results);
    path_pack(trial->staged[0].definition, &played.path, &report->results);
    if (played.warnings.count > 0)
        warnings_pack(&played, &report->results);
    if (has_cause) {
        pack_text(&report->results, played.end == PLAYED_FAILED ? "error" : "incident");
        pack_value(&report->results, played.result);
    }
    report->count++;
    report->failed_count += findings->count > before;
    return PAWL_OK;
}

static enum pawl_error file_try(const struct arguments *arguments, const char *path,
                                struct report *report)
{
    struct trial trial = {.arguments = arguments, .path = path};
    enum pawl_error error = PAWL_OK;
    if (trial_open(&trial, report))
        for (size_t i = 0; i < trial.scenarios.count && error == PAWL_OK; i++)
            error = scenario_try(&trial, i, report);
    trial_close(&trial);
    return error;
}

/* ---- telling ---- */

static void failure_print(FILE *file, struct bytes failure)
{
    int64_t line = 0;
    (void)value_integer(value_map_part(failure, BYTES_LITERAL("line")), &line);
    field_print(file, failure, "file");
    if (line > 0) {
        fputc(':', file);
        field_print(file, failure, "line");
        fputc(':', file);
        field_print(file, failure, "column");
    }
    fputs(": ", file);
    field_print(file, failure, "text");
}

static void member_print(FILE *file, struct bytes map, const char *key, const char *label)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    if (text.size == 0)
        return;
    fprintf(file, "        %s: ", label);
    text_print(file, text);
    fputc('\n', file);
}

/* Prints the error or the incident of a scenario's run, and both ends of its path. */
static void outcome_print(FILE *file, struct bytes result)
{
    enum { PATH_END_TASKS = 20 };
    const struct bytes error = value_map_part(result, BYTES_LITERAL("error"));
    struct elements path = elements_of(value_map_part(result, BYTES_LITERAL("path")));
    struct bytes name;
    member_print(file, error, "type", "error");
    member_print(file, error, "title", "title");
    member_print(file, error, "detail", "detail");
    member_print(file, error, "instance", "at");
    member_print(file, result, "incident", "incident");
    for (uint32_t i = 0; element_next(&path, &name) && value_string(name, &name); i++) {
        if (i < PATH_END_TASKS || path.left < PATH_END_TASKS) {
            fputs(i == 0 ? "        path: [" : ", ", file);
            text_print(file, name);
            fputs(path.left == 0 ? "]\n" : "", file);
        } else if (i == PATH_END_TASKS) {
            fprintf(file, ", (%u more)", path.left + 1 - PATH_END_TASKS);
        }
    }
}

static void warnings_print(struct bytes result)
{
    struct elements warnings = elements_of(value_map_part(result, BYTES_LITERAL("warnings")));

    for (struct bytes warning; element_next(&warnings, &warning);) {
        const struct bytes task = value_map_string(warning, BYTES_LITERAL("task"));
        fputs("        warning: ", stdout);
        text_print(stdout, task);
        fputs(task.size > 0 ? ": " : "", stdout);
        field_print(stdout, warning, "text");
        fputc('\n', stdout);
    }
}

static void results_print(struct bytes results, const struct report *report)
{
    struct elements elements = elements_of(results);
    struct bytes result, failure;
    while (element_next(&elements, &result)) {
        struct elements failures = elements_of(value_map_part(result, BYTES_LITERAL("failures")));
        fputs(failures.left == 0 ? "ok      " : "failed  ", stdout);
        field_print(stdout, result, "file");
        if (value_map_part(result, BYTES_LITERAL("scenario")).size > 0) {
            fputs(": ", stdout);
            field_print(stdout, result, "scenario");
        }
        fputc('\n', stdout);
        warnings_print(result);
        while (element_next(&failures, &failure)) {
            fputs("        ", stdout);
            failure_print(stdout, failure);
            fputc('\n', stdout);
            if (failures.left == 0)
                outcome_print(stdout, result);
        }
    }
    printf("%u scenario%s, %u failed\n", report->count, report->count == 1 ? "" : "s",
           report->failed_count);
}

enum pawl_error trial_visit(const struct arguments *arguments, const char *path,
                            trial_visitor visit, void *user, bool *is_valid_out)
{
    struct trial trial = {.arguments = arguments, .path = path};
    struct report report = {.count = 0};
    struct bytes failure;
    enum pawl_error error = PAWL_OK;
    *is_valid_out = trial_open(&trial, &report);
    if (*is_valid_out)
        error = visit(user, path_beside(&trial, trial.scenarios.definition), &trial.scenarios);
    struct elements failures =
        elements_of(value_map_part(buffer_bytes(&report.results), BYTES_LITERAL("failures")));
    while (element_next(&failures, &failure)) {
        failure_print(stderr, failure);
        fputc('\n', stderr);
    }
    buffer_done(&report.results);
    trial_close(&trial);
    return error;
}

/* ---- JUnit's XML ---- */

static void xml_write(FILE *file, struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        const char c = (char)text.data[i];
        if (strchr("<>&\"", c) != NULL && c != '\0')
            fprintf(file, "&#%d;", c);
        else
            fputc((unsigned char)c < 0x20 && c != '\n' ? ' ' : c, file);
    }
}

static void xml_print(FILE *file, void (*print)(FILE *file, struct bytes value), struct bytes value)
{
    char *text = NULL;
    size_t size = 0;
    FILE *memory = open_memstream(&text, &size);
    if (memory == NULL)
        return;
    print(memory, value);
    fclose(memory);
    xml_write(file, bytes_of((const uint8_t *)text, size));
    free(text);
}

static void failure_write(FILE *file, struct bytes failure, struct bytes result)
{
    fputs("<failure message=\"", file);
    xml_print(file, failure_print, failure);
    fputs("\">", file);
    xml_print(file, outcome_print, result);
    fputs("</failure>", file);
}

static enum pawl_error junit_write(const char *path, struct bytes results,
                                   const struct report *report, struct pawl_diag *diag)
{
    struct elements elements = elements_of(results);
    struct bytes result, failure;
    FILE *file = fopen(path, "w");
    if (file == NULL)
        return diag_fail(diag, PAWL_E_IO, "cannot write %s: %s", path, strerror(errno));
    fprintf(file,
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
            "<testsuite name=\"pawl def test\" tests=\"%u\" failures=\"%u\">\n",
            report->count, report->failed_count);
    while (element_next(&elements, &result)) {
        struct elements failures = elements_of(value_map_part(result, BYTES_LITERAL("failures")));
        const struct bytes name = value_map_string(result, BYTES_LITERAL("scenario"));
        fputs("<testcase classname=\"", file);
        xml_write(file, value_map_string(result, BYTES_LITERAL("file")));
        fputs("\" name=\"", file);
        xml_write(file, name.size > 0 ? name : BYTES_LITERAL("the file"));
        fputs("\">", file);
        while (element_next(&failures, &failure))
            failure_write(file, failure, result);
        fputs("</testcase>\n", file);
    }
    fputs("</testsuite>\n", file);
    const bool is_written = ferror(file) == 0;
    if (fclose(file) != 0 || !is_written)
        return diag_fail(diag, PAWL_E_IO, "cannot write %s: %s", path, strerror(errno));
    return PAWL_OK;
}

static enum exit_code files_test(const struct arguments *arguments)
{
    const char *junit = arguments->values[OPTION_JUNIT];
    struct report report = {.count = 0};
    struct buffer results = {.limit = 0};
    struct pawl_diag diag = {.line = 0};
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < arguments->word_count && error == PAWL_OK; i++)
        error = file_try(arguments, arguments->words[i], &report);
    pack_array(&results, report.count);
    pack_value(&results, buffer_bytes(&report.results));
    if (error == PAWL_OK && wants_json(arguments))
        json_print(buffer_bytes(&results));
    else if (error == PAWL_OK)
        results_print(buffer_bytes(&results), &report);
    if (error == PAWL_OK && junit != NULL)
        error = junit_write(junit, buffer_bytes(&results), &report, &diag);
    buffer_done(&results);
    buffer_done(&report.results);
    if (error != PAWL_OK)
        return error_print(arguments, error, diag.text, NULL);
    return report.failed_count == 0 ? EXIT_OK : EXIT_FAILED;
}

enum exit_code trial_run(const struct arguments *arguments)
{
    return files_run(arguments, FILES_SCENARIOS, files_test);
}
