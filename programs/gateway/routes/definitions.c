#include "programs/common/authoring/authoring.h"
#include "programs/gateway/routes/route.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/tasks/kinds.h"

enum { FINDINGS_MAX = 100 };

static void pack_findings(const struct findings *findings, struct buffer *out)
{
    const size_t count = findings->count < FINDINGS_MAX ? findings->count : FINDINGS_MAX;
    pack_map(out, 1);
    pack_text(out, "findings");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        const struct finding *finding = &findings->finding[i];
        pack_map(out, 4 + reason_pair_count(finding->reason));
        pack_text(out, "severity");
        pack_text(out, finding->error != PAWL_OK ? "error" : "warning");
        pack_pair_string(out, "message", bytes_string(finding->diag.text));
        pack_pair_unsigned(out, "line", (uint64_t)finding->diag.line);
        pack_pair_unsigned(out, "column", (uint64_t)finding->diag.column);
        reason_pack(out, finding->reason);
    }
}

/* Returns `otherwise` if the linter found no error. */
static enum pawl_error describe_findings(const struct findings *findings, enum pawl_error otherwise,
                                         struct pawl_diag *diag)
{
    if (findings->wanted_count > 0)
        return diag_fail(
            diag, PAWL_E_UNSUPPORTED,
            "the definition calls the remote function '%.*s', and the gateway does "
            "not fetch URLs; nothing was deployed; deploy it with the command line, or "
            "define the function under use.functions",
            TEXT_OF(findings->wanted[0].name));
    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->finding[i];
        if (finding->error != PAWL_OK && finding->diag.line == 0)
            return diag_fail(diag, finding->error, "%s", finding->diag.text);
        if (finding->error != PAWL_OK)
            return diag_fail(diag, finding->error, "line %d, column %d: %s", finding->diag.line,
                             finding->diag.column, finding->diag.text);
    }
    return otherwise;
}

/* curl -d removes the line breaks of a file, and leaves its indentation. */
static bool has_lost_line_breaks(const struct request *request)
{
    const char *text = (const char *)request->raw_body.data;
    return strpbrk(text, "\r\n") == NULL && text[0] != '{' && strstr(text, "  ") != NULL;
}

/* Fails the request with everything that the linter finds. */
static void reject(struct request *request, enum pawl_error error, const char *detail)
{
    struct arena arena = {0};
    struct buffer members = {0};
    struct findings findings;
    struct definition *definition = NULL;
    (void)diag_fail(&request->diag, error, "%s", detail);
    if (authoring_lint(request->raw_body, bytes_of(NULL, 0), &arena, &findings, &definition) ==
        PAWL_OK) {
        error = describe_findings(&findings, error, &request->diag);
        pack_findings(&findings, &members);
    }
    if (error == PAWL_E_INVALID && has_lost_line_breaks(request))
        (void)diag_fail(&request->diag, error,
                        "the definition is invalid and has no line breaks; send the file "
                        "unchanged, as curl's option data-binary does");
    const struct problem problem = {.error = error,
                                    .reason = REASON(DEFINITION_REJECTED),
                                    .detail = request->diag.text,
                                    .members = members.is_failed ? bytes_of(NULL, 0)
                                                                 : buffer_bytes(&members)};
    request_fail_with(request, &problem);
    definition_free(definition);
    buffer_done(&members);
    arena_done(&arena);
}

static void on_deployed(struct request *request, struct pawl_answer *answer)
{
    const enum pawl_error error = pawl_answer_error(answer);
    const struct bytes value = answer_value(answer);
    if (error == PAWL_E_INVALID || error == PAWL_E_UNSUPPORTED || error == PAWL_E_LIMIT)
        reject(request, error, pawl_answer_detail(answer));
    else if (!request_relay_error(request, answer))
        request_reply(request, value_map_is_true(value, BYTES_LITERAL("existing")) ? 200 : 201,
                      value);
}

static enum pawl_error check_namespace(struct request *request, const struct definition *definition)
{
    const struct bytes actual = definition_namespace(definition);
    if (bytes_equal(actual, bytes_string(request->namespace_name)))
        return PAWL_OK;
    return diag_fail(&request->diag, PAWL_E_INVALID,
                     "the definition has document.namespace \"%.*s\", but the path names \"%s\"; "
                     "nothing was deployed; change document.namespace, or post it to "
                     "/v1/namespaces/%.*s/definitions",
                     TEXT_OF(actual), request->namespace_name, TEXT_OF(actual));
}

/* The cluster decides whether the definition is valid. It is compiled here only for its namespace,
 * with the most lenient rules that any release accepted. */
static void on_identified(struct request *request, struct pawl_answer *answer)
{
    struct definition *definition;
    if (!route_permits(request, answer, "deploy"))
        return;
    enum pawl_error error = definition_read_known(request->raw_body, task_kinds, &definition);
    if (error != PAWL_OK) {
        reject(request, error, pawl_error_text(error));
        return;
    }
    error = check_namespace(request, definition);
    definition_free(definition);
    if (error != PAWL_OK)
        route_fail(request, error);
    else
        REQUEST_CALL(request, on_deployed, pawl_deploy, (const char *)request->raw_body.data);
}

/* Authenticates first, so that only a caller who may deploy can make the gateway compile. */
void route_deploy(struct request *request)
{
    REQUEST_CALL(request, on_identified, pawl_whoami);
}

void route_list_definitions(struct request *request)
{
    struct pawl_list list = route_page(request);
    list.definition = request_text(request, "name");
    REQUEST_CALL(request, request_relay, pawl_definition_list, &list);
}

void route_get_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_show, request_text(request, "name"),
                 request_text(request, "version"));
}

void route_delete_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_delete, request_text(request, "name"),
                 request_text(request, "version"), NULL);
}

void route_restore_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_restore, request_text(request, "name"),
                 request_text(request, "version"), NULL);
}

void route_withdraw_definition(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_definition_withdraw, request_text(request, "name"),
                 request_text(request, "version"), NULL);
}
