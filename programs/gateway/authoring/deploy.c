/* Deploys a definition, and reports what lint finds in it. */
#include "client/lib/answer.h"
#include "programs/gateway/authoring/operations.h"
#include "programs/gateway/authoring/routes.h"
#include "programs/gateway/routes/route.h"
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/tasks/kinds.h"

#include "programs/gateway/authoring/handlers.def"

enum { FINDINGS_MAX = 100 };

static void pack_findings(const struct findings *findings, struct buffer *out)
{
    const size_t count = findings->count < FINDINGS_MAX ? findings->count : FINDINGS_MAX;
    pack_map(out, 1);
    pack_text(out, "findings");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        const struct finding *finding = &findings->finding[i];
        const struct counted map = counted_map(out);
        pack_text(out, "severity");
        pack_text(out, finding->error != PAWL_OK ? "error" : "warning");
        pack_pair_string(out, "message", bytes_string(finding->diag.text));
        pack_pair_unsigned(out, "line", (uint64_t)finding->diag.line);
        pack_pair_unsigned(out, "column", (uint64_t)finding->diag.column);
        reason_pack(out, finding->reason);
        counted_close(map);
    }
}

/* Returns `otherwise` if the linter found no error. */
static enum pawl_error describe_findings(const struct findings *findings, enum pawl_error otherwise,
                                         struct pawl_diag *diag)
{
    if (findings->wanted_count > 0)
        return diag_fail(
            diag, PAWL_E_UNSUPPORTED,
            "the definition calls the remote task '%.*s', and the gateway does "
            "not fetch URLs; nothing was deployed; deploy it with the command line, or "
            "define it as a reusable task under use.functions",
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

static void pack_members(struct buffer *out, struct bytes map)
{
    struct node_pairs pairs = node_pairs_of(map);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        pack_value(out, pair.key_node);
        pack_value(out, pair.value);
    }
}

/* Appends the member `findings`, from the result of lintDefinition. */
static void pack_linted(struct buffer *out, struct bytes list, bool needs_positions)
{
    struct node_elements findings = node_elements_of(list);
    if (findings.left > FINDINGS_MAX)
        findings.left = FINDINGS_MAX;

    pack_text(out, "findings");
    pack_array(out, findings.left);
    for (struct bytes finding; node_element_next(&findings, &finding);) {
        const struct counted members = counted_map(out);
        pack_members(out, finding);
        if (needs_positions && value_map_part(finding, BYTES_LITERAL("line")).size == 0) {
            pack_pair_unsigned(out, "line", 0);
            pack_pair_unsigned(out, "column", 0);
        }
        counted_close(members);
    }
}

/* Fails the request with request->diag, and the result of lintDefinition. */
static void reject_linted(struct request *request, struct reason reason, struct bytes findings)
{
    struct buffer members = {0};
    pack_map(&members, 1);
    pack_linted(&members, findings, true);

    const struct problem problem = {.error = PAWL_E_INVALID,
                                    .reason = reason,
                                    .detail = request->diag.text,
                                    .members = members.is_failed ? bytes_of(NULL, 0)
                                                                 : buffer_bytes(&members)};
    request_fail_with(request, &problem);
    buffer_done(&members);
}

/* The definition compiles, so another lint would repeat the whole analysis in this process. */
static void reject_blocked(struct request *request, const struct pawl_answer *answer)
{
    const struct bytes values = answer_reason(answer).values, *findings = request->state;
    int64_t line = 0, column = 0;
    (void)value_integer(value_map_part(values, BYTES_LITERAL("line")), &line);
    (void)value_integer(value_map_part(values, BYTES_LITERAL("column")), &column);

    if (line == 0) /* the finding is about a deployed child */
        (void)diag_fail(&request->diag, PAWL_E_INVALID, "%s", pawl_answer_detail(answer));
    else
        (void)diag_fail(&request->diag, PAWL_E_INVALID, "line %d, column %d: %s", (int)line,
                        (int)column, pawl_answer_detail(answer));
    reject_linted(request, REASON(DEFINITION_REJECTED), *findings);
}

static void on_deployed(struct request *request, struct pawl_answer *answer)
{
    const enum pawl_error error = pawl_answer_error(answer);
    const bool is_of_text =
        error == PAWL_E_INVALID || error == PAWL_E_UNSUPPORTED || error == PAWL_E_LIMIT;
    if (value_map_part(answer_reason(answer).values, BYTES_LITERAL("finding")).size > 0) {
        reject_blocked(request, answer);
        return;
    }

    if (is_of_text && !reason_is(answer_reason(answer), REASON_USES_REMOVED)) {
        reject(request, error, pawl_answer_detail(answer));
        return;
    }
    if (request_relay_error(request, answer))
        return;

    const struct bytes value = answer_value(answer), *findings = request->state;
    struct buffer reply = {0};
    const struct counted members = counted_map(&reply);
    pack_members(&reply, value);
    pack_linted(&reply, *findings, false);
    counted_close(members);

    request->has_taken_effect = true;
    request_reply_take(request, value_map_is_true(value, BYTES_LITERAL("existing")) ? 200 : 201,
                       &reply);
}

static void deploy(struct request *request, struct bytes findings)
{
    struct bytes *kept = request->state = request_alloc(request, sizeof *kept);
    if (kept != NULL)
        *kept = request_keep(request, findings);
    REQUEST_CALL(request, on_deployed, pawl_deploy, (const char *)request->raw_body.data);
}

/* The cluster lints for itself, but the answer must not look as if there were no findings. */
static void deploy_unlinted(struct request *request, const struct problem *problem)
{
    struct job job = {0};
    struct finding finding = {.reason = REASON(NOT_LINTED)};
    (void)diag_fail(&finding.diag, PAWL_OK, "the definition was not linted: %s",
                    problem->detail != NULL ? problem->detail : pawl_error_text(problem->error));
    job_pack_findings(&job, &finding, 1);

    if (job.response.is_failed)
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    else
        deploy(request, buffer_bytes(&job.response));
    job_done(&job);
}

static void reject_strictly(struct request *request, struct bytes findings)
{
    const uint32_t count = node_elements_of(findings).left;
    (void)diag_fail(&request->diag, PAWL_E_INVALID,
                    "the definition has %u finding%s, so the strict deployment changed "
                    "nothing; fix each one, or accept a warning under metadata.lint.accept",
                    count, count == 1 ? "" : "s");
    reject_linted(
        request,
        REASON_WITH(&request->arena, DEFINITION_HAS_FINDINGS, named_number("count", count)),
        findings);
}

static void on_linted(struct request *request, const struct problem *problem, struct bytes result)
{
    const bool is_strict = request_flag(request, "pedantic");
    const struct bytes findings = value_map_part(result, BYTES_LITERAL("findings"));
    if (problem != NULL && is_strict)
        request_fail_with(request, problem);
    else if (problem != NULL)
        deploy_unlinted(request, problem);
    else if (is_strict && node_elements_of(findings).left > 0)
        reject_strictly(request, findings);
    else
        deploy(request, findings);
}

/* Lint's analysis can take seconds, so it runs in a child process. A generated definition, which
 * every worker deploys as it starts, is not analysed and needs none. */
static void lint(struct request *request, bool is_generated)
{
    struct buffer body = {0};
    pack_map(&body, 1);
    pack_pair_string(&body, "source", request->raw_body);
    struct job job = {.body = body.is_failed ? bytes_of(NULL, 0)
                                             : request_keep(request, buffer_bytes(&body))};
    buffer_done(&body);

    if (job.body.data != NULL && !is_generated)
        authoring_submit(request, "lintDefinition", job.body, on_linted);
    else if (job.body.data != NULL && job_lint(&job) == PAWL_OK && !job.response.is_failed)
        on_linted(request, NULL, buffer_bytes(&job.response));
    else
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    job_done(&job);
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
    const bool is_generated = definition_is_generated(definition);
    definition_free(definition);
    if (error != PAWL_OK)
        route_fail(request, error);
    else
        lint(request, is_generated);
}

/* Authenticates first, so that only a caller who may deploy can make the gateway compile. */
void route_deploy(struct request *request)
{
    REQUEST_CALL(request, on_identified, pawl_whoami);
}
