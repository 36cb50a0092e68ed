#include "programs/gateway/authoring/operations.h"

#include <string.h>

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/analysis/chart.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/flow.h"
#include "workflow/shape/migration/version_check.h"

enum { OUTPUTS_MAX = 1000 };

static struct bytes body_text(const struct job *job, const char *member)
{
    return value_map_string(job->body, bytes_string(member));
}

enum pawl_error job_lint(struct job *job)
{
    struct findings findings;
    struct definition *definition = NULL;
    TRY(authoring_lint(body_text(job, "source"), bytes_of(NULL, 0), &job->arena, &findings,
                       &definition));
    pack_map(&job->response, 2);
    pack_text(&job->response, "valid");
    pack_bool(&job->response, findings.error_count == 0);
    pack_text(&job->response, "findings");
    job_pack_findings(job, findings.finding, findings.count);
    definition_free(definition);
    return PAWL_OK;
}

enum pawl_error job_shapes(struct job *job)
{
    struct findings findings;
    struct definition *definition = NULL;
    const struct data_flow *flow = NULL;
    TRY(authoring_lint(body_text(job, "source"), bytes_of(NULL, 0), &job->arena, &findings,
                       &definition));
    enum pawl_error error =
        definition != NULL ? data_flow_infer(definition, &job->arena, &flow) : PAWL_OK;
    if (error == PAWL_OK)
        error = data_flow_pack(flow, &job->arena, &job->response);
    definition_free(definition);
    return error;
}

static void blockers_pack(struct bytes refusals, struct buffer *out)
{
    struct node_elements elements = node_elements_of(refusals);
    struct bytes refusal;
    pack_array(out, elements.left);
    while (node_element_next(&elements, &refusal)) {
        const bool needs_mapping = value_map_is_true(refusal, BYTES_LITERAL("needsMapping"));
        const struct counted map = counted_map(out);
        pack_pair_string(out, "task", value_map_string(refusal, BYTES_LITERAL("task")));
        pack_pair_string(out, "reason", value_map_string(refusal, BYTES_LITERAL("because")));
        pack_optional_string(out, "otherTask",
                             value_map_string(refusal, BYTES_LITERAL("otherTask")));
        if (needs_mapping) {
            pack_text(out, "needsMapping");
            pack_bool(out, true);
        }
        counted_close(map);
    }
}

enum pawl_error job_diff(struct job *job)
{
    struct buffer difference = {0};
    TRY(job_compile(job, "from", body_text(job, "from"), false));
    TRY(job_compile(job, "to", body_text(job, "to"), false));
    enum pawl_error error = versions_compare(
        job->definitions[0].definition, job->definitions[1].definition, &job->arena, &difference);
    if (difference.is_failed)
        error = PAWL_E_NO_MEMORY;
    if (error == PAWL_OK) {
        const struct bytes value = buffer_bytes(&difference);
        const struct counted response = counted_map(&job->response);
        pack_text(&job->response, "changes");
        pack_value(&job->response, value_map_part(value, BYTES_LITERAL("changes")));
        pack_text(&job->response, "migrationBlockers");
        blockers_pack(value_map_part(value, BYTES_LITERAL("refusals")), &job->response);
        pack_optional_value(&job->response, "consequences",
                            value_map_part(value, BYTES_LITERAL("consequences")));
        counted_close(response);
    }
    buffer_done(&difference);
    return error;
}

enum pawl_error job_graph(struct job *job)
{
    struct buffer chart = {0};
    TRY(job_compile(job, "source", body_text(job, "source"), false));
    chart_write(job->definitions[0].definition, &chart);
    pack_map(&job->response, 1);
    pack_pair_string(&job->response, "mermaid", buffer_bytes(&chart));
    const enum pawl_error error = chart.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    buffer_done(&chart);
    return error;
}

enum pawl_error job_schema(struct job *job)
{
    return authoring_schema(&job->response, &job->diag);
}

struct variables {
    const char *names[EXPRESSION_SLOTS_MAX];
    struct bytes values[EXPRESSION_SLOTS_MAX];
    size_t count;
};

static enum pawl_error variables_read(struct job *job, struct variables *variables)
{
    struct node_pairs pairs = node_pairs_of(value_map_part(job->body, BYTES_LITERAL("variables")));
    struct node_pair pair;
    if (pairs.left > EXPRESSION_SLOTS_MAX)
        return diag_fail(&job->diag, PAWL_E_LIMIT, "an expression can have at most %d variables",
                         EXPRESSION_SLOTS_MAX);
    while (node_pair_next(&pairs, &pair)) {
        char *name = arena_array(&job->arena, pair.key.size + 1, 1);
        if (name == NULL)
            return PAWL_E_NO_MEMORY;
        if (pair.key.size > 0)
            memcpy(name, pair.key.data, pair.key.size);
        name[pair.key.size] = '\0';
        variables->names[variables->count] = name;
        variables->values[variables->count++] = pair.value;
    }
    return PAWL_OK;
}

struct outputs {
    struct buffer values;
    uint32_t count;
    bool is_truncated;
};

static bool output_add(void *user, struct bytes value)
{
    struct outputs *outputs = user;
    outputs->is_truncated = outputs->count == OUTPUTS_MAX;
    if (outputs->is_truncated)
        return false;
    pack_value(&outputs->values, value);
    outputs->count++;
    return !outputs->values.is_failed;
}

/* An error in the expression is a result, as a lint finding is. */
enum pawl_error job_evaluate(struct job *job)
{
    struct variables variables = {.count = 0};
    struct outputs outputs = {.values.limit = job->response.limit};
    struct finding failure = {.error = PAWL_OK};
    const struct expression *expression = NULL;
    struct bytes input = value_null;
    (void)value_map_get(job->body, BYTES_LITERAL("input"), &input);
    TRY(variables_read(job, &variables));
    failure.error = expression_compile(body_text(job, "expression"),
                                       &(struct expression_names){variables.names, variables.count},
                                       &job->arena, &expression, &failure.diag);
    const bool is_compiled = failure.error == PAWL_OK;
    if (is_compiled)
        failure.error = authoring_evaluate(expression, input, variables.values, output_add,
                                           &outputs, &failure.diag);
    const struct counted map = counted_map(&job->response);
    pack_text(&job->response, "outputs");
    pack_array(&job->response, outputs.count);
    pack_value(&job->response, buffer_bytes(&outputs.values));
    pack_text(&job->response, "hasMore");
    pack_bool(&job->response, outputs.is_truncated);
    if (failure.error != PAWL_OK) {
        failure.reason = REASON_ADD(
            &job->arena, is_compiled ? REASON(EXPRESSION_FAILED) : REASON(INVALID_EXPRESSION),
            named_string("problem", failure.diag.text));
        pack_text(&job->response, "error");
        job_pack_finding(job, &failure);
    }
    counted_close(map);

    job->response.is_failed |= outputs.values.is_failed;
    buffer_done(&outputs.values);
    return failure.error == PAWL_E_NO_MEMORY ? PAWL_E_NO_MEMORY : PAWL_OK;
}
