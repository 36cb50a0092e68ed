/* pawl def ... */
#include <stdio.h>
#include <unistd.h>

#include "client/lib/answer.h"
#include "programs/cli/definition/commands.h"
#include "programs/cli/definition/files.h"
#include "programs/cli/definition/functions.h"
#include "programs/cli/definition/lint.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/text_file.h"
#include "proto/base/limits.h"
#include "proto/reasons/reasons.h"
#include "proto/value/value.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/deploy/admission.h"

static void version_print(struct bytes answer)
{
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("namespace")));
    putchar('/');
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("name")));
    putchar('@');
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("version")));
    putchar('\n');
}

static void deployed_print(struct session *session, const char *path)
{
    struct bytes answer = session_value(session);
    if (wants_json(session->arguments)) {
        answer_json_print(session->arguments, API_Deployment, answer);
        return;
    }
    deployment_warnings_print(path, answer, true);
    printf("%s ", value_map_is_true(answer, BYTES_LITERAL("existing")) ? "unchanged" : "deployed");
    version_print(answer);
}

/* The cluster says no; say where in the file, if that can be found here. */
static enum exit_code refused(struct session *session, const char *path, struct bytes source,
                              enum pawl_error error)
{
    struct pawl_diag here = {0};
    const char *hint = NULL;
    if (error == PAWL_E_INVALID || error == PAWL_E_UNSUPPORTED) {
        struct bytes finding;
        if (admission_check(source, &finding, &here) != PAWL_OK)
            hint = "pawl def lint lists all errors in the file";
        session->diag.line = here.line;
        session->diag.column = here.column;
    }
    diag_locate(path, &session->diag);
    return session_fail(session, error, hint);
}

/* The document names its namespace, so -n can only confirm it. */
static enum pawl_error namespace_check(const struct arguments *arguments, const char *path,
                                       const struct definition *definition, struct pawl_diag *diag)
{
    const char *wanted = arguments->values[OPTION_NAMESPACE];
    const struct bytes actual = definition_namespace(definition);
    if (wanted == NULL || bytes_equal(actual, bytes_string(wanted)))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "%s has document.namespace \"%.*s\", but -n is \"%s\"; the file was not "
                     "deployed; change document.namespace or omit -n",
                     path_name(path), (int)actual.size, (const char *)actual.data, wanted);
}

static enum exit_code file_fail(struct session *session, const char *path, enum pawl_error error,
                                struct reason reason)
{
    diag_locate(path_name(path), &session->diag);
    return error_print_reason(session->arguments, error, reason, session->diag.text, NULL);
}

/* Shows lint's findings, and embeds remote functions in `source`. Returns EXIT_OK if the text is to
 * be sent to the cluster. */
static enum exit_code document_prepare(struct session *session, const char *path,
                                       const struct document *document, struct buffer *source)
{
    const struct findings *findings = &document->findings;
    const bool is_strict = session->arguments->values[OPTION_STRICT] != NULL;
    const bool cannot_be_sent =
        document->definition == NULL && (document->is_completed || findings->wanted_count > 0);
    if (cannot_be_sent || (is_strict && findings->error_count > 0)) {
        findings_print(path, findings);
        return EXIT_FAILED;
    }
    /* The cluster reports the errors itself, and accepts a version that it already has. */
    if (document->definition == NULL)
        return EXIT_OK;

    enum pawl_error error = document_write(document, source);
    if (error == PAWL_OK)
        error = namespace_check(session->arguments, path, document->definition, &session->diag);
    if (error != PAWL_OK)
        return file_fail(session, path, error, NO_REASON);

    if (findings->error_count == 0)
        findings_show(is_strict ? stderr : warning_stream(session->arguments), path_name(path),
                      findings);
    if (!is_strict || findings_reject(findings, &session->diag) == PAWL_OK)
        return EXIT_OK;
    return file_fail(session, path, PAWL_E_INVALID,
                     REASON_WITH(findings->arena, DEFINITION_HAS_FINDINGS,
                                 named_number("count", findings->count)));
}

static enum exit_code source_prepare(struct session *session, const char *path,
                                     struct buffer *source)
{
    struct arena arena = {.limit = 0};
    struct document document = {.definition = NULL};
    enum pawl_error error = text_read(path, DEFINITION_BYTES_MAX, source, &session->diag);
    if (error == PAWL_OK)
        error = source_read(session->arguments, bytes_of(source->data, source->size - 1), &arena,
                            &document);

    const enum exit_code code = error == PAWL_OK
                                    ? document_prepare(session, path, &document, source)
                                    : file_fail(session, path, error, NO_REASON);
    definition_free(document.definition);
    arena_done(&arena);
    return code;
}

static enum exit_code deploy_one(struct session *session, const char *path)
{
    struct buffer source = {0};
    pawl_answer_free(session->answer);
    session->answer = NULL;
    session->diag = (struct pawl_diag){0};
    enum exit_code code = source_prepare(session, path, &source);
    if (code == EXIT_OK) {
        const enum pawl_error error =
            pawl_deploy(session->pawl, (const char *)source.data, &session->answer, &session->diag);
        if (error == PAWL_OK)
            deployed_print(session, path_name(path));
        else
            code = refused(session, path_name(path), bytes_of(source.data, source.size - 1), error);
    }
    buffer_done(&source);
    return code;
}

/* Each file by itself: one that is refused keeps no other from being deployed. */
static enum exit_code files_deploy(const struct arguments *arguments)
{
    struct session session;
    size_t done = 0;
    enum exit_code code = session_open(&session, arguments), worst = code;
    if (code != EXIT_OK)
        return code;
    for (; done < arguments->word_count && code != EXIT_UNAVAILABLE; done++) {
        code = deploy_one(&session, arguments->words[done]);
        worst = code != EXIT_OK ? code : worst;
    }
    if (done < arguments->word_count)
        fprintf(stderr, "not attempted: %zu files, starting with %s\n",
                arguments->word_count - done, arguments->words[done]);
    session_close(&session);
    return worst;
}

enum exit_code definition_deploy(const struct arguments *arguments)
{
    return files_run(arguments, FILES_DEFINITIONS, files_deploy);
}

static void list_print(struct bytes answer)
{
    struct node_elements versions =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("definitions")));
    bool has_withdrawn = false;
    for (struct bytes version; node_element_next(&versions, &version);)
        has_withdrawn |= value_map_is_true(version, BYTES_LITERAL("withdrawn"));

    const struct column columns[] = {
        {"NAMESPACE", "namespace"},
        {"NAME", "name"},
        {"VERSION", "version"},
        {"DEPLOYED", "deployedAt"},
        {has_withdrawn ? "WITHDRAWN" : NULL, "withdrawn"},
        {0},
    };
    struct bytes definitions;
    if (value_map_get(answer, BYTES_LITERAL("definitions"), &definitions))
        table_print(definitions, columns);
}

enum exit_code definition_ls(const struct arguments *arguments)
{
    return session_list(arguments, pawl_definition_list, list_print);
}

static void shown_print(struct bytes answer)
{
    static const char *const apart[] = {"source", NULL};
    struct buffer rest = {0};
    map_without(answer, apart, &rest);
    map_print(buffer_bytes(&rest));
    buffer_done(&rest);
}

/* A file or pipe gets the exact bytes, and a terminal no control characters. */
static void source_print(struct bytes answer)
{
    struct bytes rest = value_map_string(answer, BYTES_LITERAL("source"));
    if (!isatty(STDOUT_FILENO)) {
        fwrite(rest.data, 1, rest.size, stdout);
        return;
    }
    while (rest.size > 0) {
        const uint8_t *end = memchr(rest.data, '\n', rest.size);
        const size_t size = end != NULL ? (size_t)(end - rest.data) : rest.size;
        text_print(stdout, bytes_of(rest.data, size - (size > 0 && rest.data[size - 1] == '\r')));
        putchar('\n');
        rest = bytes_of(rest.data + size + (end != NULL), rest.size - size - (end != NULL));
    }
}

enum exit_code definition_show(const struct arguments *arguments)
{
    struct session session;
    char name[NAME_BYTES_MAX * 2 + 2];
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    snprintf(name, sizeof name, "%s", arguments->words[0]);
    char *at = strrchr(name, '@');
    if (at != NULL)
        *at = '\0';
    enum pawl_error error = pawl_definition_show(session.pawl, name, at != NULL ? at + 1 : NULL,
                                                 &session.answer, &session.diag);
    const bool wants_source = arguments->values[OPTION_SOURCE_TEXT] != NULL;
    if (error == PAWL_OK && wants_source && pawl_answer_text(session.answer, "source") == NULL)
        error = diag_fail(&session.diag, PAWL_E_NOT_FOUND,
                          "an earlier release of pawl deployed this version and did not store its "
                          "text; omit --source to see the parsed definition");
    code = session_answered(&session, error, wants_source ? source_print : shown_print);
    session_close(&session);
    return code;
}

static void changed_print(struct bytes answer)
{
    const struct bytes latest = value_map_string(answer, BYTES_LITERAL("latest"));
    if (value_map_part(answer, BYTES_LITERAL("withdrawn")).size == 0)
        fputs("deleted ", stdout);
    else
        fputs(value_map_is_true(answer, BYTES_LITERAL("withdrawn")) ? "withdrew " : "restored ",
              stdout);
    version_print(answer);
    if (latest.size == 0) {
        puts("the definition has no other version");
        return;
    }
    fputs("the latest version is ", stdout);
    text_print(stdout, latest);
    puts(value_map_is_true(answer, BYTES_LITERAL("scheduled")) ? ", and its schedule applies" : "");
}

typedef enum pawl_error version_call(struct pawl *pawl, const char *name, const char *version,
                                     const char *request_id, struct pawl_answer **answer_out,
                                     struct pawl_diag *diag);

static enum exit_code version_change(const struct arguments *arguments, version_call *call)
{
    struct session session;
    char name[NAME_BYTES_MAX * 2 + 4];
    snprintf(name, sizeof name, "%s", arguments->words[0]);
    char *at = strrchr(name, '@');
    if (at == NULL || at == name || at[1] == '\0') {
        (void)error_print(arguments, PAWL_E_INVALID, "expected NAME@VERSION, such as order@1.0.0",
                          "pawl def ls lists the deployed versions");
        return EXIT_USAGE;
    }
    *at = '\0';
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error =
        call(session.pawl, name, at + 1, arguments->values[OPTION_REQUEST], &session.answer,
             &session.diag);
    code = session_answered(&session, error, changed_print);
    session_close(&session);
    return code;
}

enum exit_code definition_delete(const struct arguments *arguments)
{
    return version_change(arguments, pawl_definition_delete);
}

enum exit_code definition_withdraw(const struct arguments *arguments)
{
    return version_change(arguments, pawl_definition_withdraw);
}

enum exit_code definition_restore(const struct arguments *arguments)
{
    return version_change(arguments, pawl_definition_restore);
}
