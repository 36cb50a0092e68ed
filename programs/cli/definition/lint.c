/* pawl def lint: all that is wrong with definitions, and what is probably not meant. */
#include "programs/cli/definition/lint.h"

#include <stdio.h>

#include "programs/cli/definition/commands.h"
#include "programs/cli/definition/files.h"
#include "programs/cli/definition/functions.h"
#include "programs/cli/definition/lint_children.h"
#include "programs/cli/definition/lint_links.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/text_file.h"
#include "programs/common/vocabulary/hints.h"
#include "proto/base/limits.h"
#include "proto/reasons/reasons.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"

static const char *severity(const struct finding *finding)
{
    return finding->error == PAWL_OK ? "warning" : "error";
}

static void finding_write(FILE *out, const char *path, const struct finding *finding)
{
    const struct pawl_diag *diag = &finding->diag;
    fputs(path, out);
    if (diag->line > 0)
        fprintf(out, ":%d:%d", diag->line, diag->column);
    fprintf(out, ": %s: ", severity(finding));
    text_print(out, bytes_string(diag->text));
    if (finding->error == PAWL_OK || finding->code != NULL) /* an acceptance needs the name */
        fprintf(out, " [%.*s]", (int)finding->reason.name.size,
                (const char *)finding->reason.name.data);
    fputc('\n', out);
}

void finding_print(const char *path, const struct finding *finding)
{
    finding_write(stderr, path, finding);
}

static void finding_pack(const char *path, const struct finding *finding, struct buffer *out)
{
    pack_map(out, (finding->diag.line > 0 ? 5U : 3U) + (finding->code != NULL) +
                      reason_pair_count(finding->reason));
    pack_pair_string(out, "file", bytes_string(path));
    if (finding->diag.line > 0) {
        pack_text(out, "line");
        pack_integer(out, finding->diag.line);
        pack_text(out, "column");
        pack_integer(out, finding->diag.column);
    }
    pack_pair_string(out, "severity", bytes_string(severity(finding)));
    pack_pair_string(out, "text", bytes_string(finding->diag.text));
    if (finding->code != NULL)
        pack_pair_string(out, "code", bytes_string(finding->code));
    reason_pack(out, finding->reason);
}

/* What is found in a file; one that cannot be read is an error, too. `others` may be NULL. */
static void file_lint(const struct arguments *arguments, const char *path,
                      struct lint_children *others, struct arena *arena,
                      struct document *document_out)
{
    struct buffer source = {0};
    struct finding *unread = ARENA_NEW(arena, struct finding);
    struct pawl_diag *diag = unread != NULL ? &unread->diag : NULL;
    enum pawl_error error = text_read(path, DEFINITION_BYTES_MAX, &source, diag);
    *document_out = (struct document){.definition = NULL};
    if (error == PAWL_OK)
        error = source_read(arguments, bytes_of(source.data, source.size - 1), arena, document_out);
    if (error == PAWL_OK && document_out->definition != NULL && others != NULL)
        error = lint_children_check(others, bytes_of(source.data, source.size - 1), document_out);
    if (error == PAWL_E_NO_MEMORY)
        (void)diag_fail(diag, error, "not enough memory to check this file");
    if (error != PAWL_OK)
        document_out->findings =
            (struct findings){.finding = unread, .count = unread != NULL, .error_count = 1};
    if (unread != NULL) {
        unread->error = error;
        unread->reason = error == PAWL_E_LIMIT ? REASON(TOO_LARGE) : REASON(UNREADABLE_FILE);
    }
    buffer_done(&source);
}

void findings_print(const char *path, const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (findings->finding[i].error != PAWL_OK)
            finding_print(path_name(path), &findings->finding[i]);
}

void findings_show(FILE *out, const char *path, const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        finding_write(out, path, &findings->finding[i]);
}

enum pawl_error findings_reject(const struct findings *findings, struct pawl_diag *diag)
{
    if (findings->count == 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "the strict deployment rejected the file for %zu warning%s; "
                     "fix each one, or accept it with \"metadata: { lint: { accept: { NAME: why } "
                     "} }\"",
                     findings->count, findings->count == 1 ? "" : "s");
}

struct definition *definition_of(const struct arguments *arguments, const char *path)
{
    struct arena arena = {.limit = 0};
    struct document document;
    file_lint(arguments, path, NULL, &arena, &document);
    if (document.definition == NULL)
        findings_print(path, &document.findings);
    arena_done(&arena);
    return document.definition;
}

static bool fails(const struct arguments *arguments, const struct findings *findings)
{
    return (arguments->values[OPTION_STRICT] ? findings->count : findings->error_count) > 0;
}

/* Scripts read "FILE: NAME@VERSION" from this line. */
static void result_print(const struct arguments *arguments, const char *path,
                         const struct document *document)
{
    const struct bytes name = definition_name(document->definition);
    const struct bytes version = definition_version(document->definition);
    printf("%s: %.*s@%.*s ", path, (int)name.size, (const char *)name.data, (int)version.size,
           (const char *)version.data);

    if (!fails(arguments, &document->findings))
        puts("is well formed");
    else
        puts("has warnings, so it fails --strict");
}

static enum exit_code files_lint(const struct arguments *arguments)
{
    const bool is_json = wants_json(arguments);
    enum exit_code code = EXIT_OK;
    struct buffer all = {0}, list = {0};
    struct lint_children others = {.arguments = arguments};
    uint32_t count = 0;
    for (size_t i = 0; i < arguments->word_count; i++) {
        const char *path = path_name(arguments->words[i]);
        struct arena arena = {.limit = 0};
        struct document document;
        file_lint(arguments, arguments->words[i], &others, &arena, &document);
        const struct findings findings = document.findings;
        for (size_t k = 0; k < findings.count; k++, count++)
            if (is_json)
                finding_pack(path, &findings.finding[k], &all);
            else
                finding_print(path, &findings.finding[k]);
        if (!is_json)
            lint_links_print(&findings);
        if (findings.error_count == 0 && !is_json)
            result_print(arguments, path, &document);
        if (fails(arguments, &findings))
            code = EXIT_FAILED;
        definition_free(document.definition);
        arena_done(&arena);
    }
    pack_array(&list, count);
    pack_value(&list, buffer_bytes(&all));
    if (is_json)
        answer_json_print(arguments, API_DefinitionFinding, buffer_bytes(&list));
    arena_done(&others.arena);
    buffer_done(&all);
    buffer_done(&list);
    return code;
}

enum exit_code lint_run(const struct arguments *arguments)
{
    return files_run(arguments, FILES_DEFINITIONS, files_lint);
}

void deployment_warnings_print(const char *path, struct bytes answer, bool expects_workers)
{
    struct node_elements warnings =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("warnings")));
    for (struct bytes warning; node_element_next(&warnings, &warning);) {
        const struct bytes text = value_map_string(warning, BYTES_LITERAL("text"));
        int64_t line = 0;
        if (value_integer(value_map_part(warning, BYTES_LITERAL("line")), &line) && line > 0)
            continue;
        if (!expects_workers && reason_is(reason_unpack(warning), REASON_UNSERVED_STEP_TYPE))
            continue;

        fprintf(stderr, "%s: warning: %.*s\n", path, (int)text.size, (const char *)text.data);
        hint_print(hint_for_warning(warning));
    }
}
