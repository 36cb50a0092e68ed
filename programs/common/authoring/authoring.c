#include "programs/common/authoring/authoring.h"

#include <stdio.h>
#include <unistd.h>

#include "proto/base/limits.h"
#include "proto/reasons/reasons.h"
#include "proto/text/yaml.h"
#include "proto/value/handle.h"
#include "runtime/clock.h"
#include "runtime/file.h"
#include "runtime/zones.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/lint/warnings.h"
#include "workflow/tasks/kinds.h"
#include "workflow/time/tzif.h"
#include "workflow/trial/judge.h"

/* The build embeds definition.schema.yaml. */
static const uint8_t definition_schema[] = {
#embed "../../../workflow/definition/definition.schema.yaml"
};

/* Applies the test that a node applies when it loads its zones. Without tzdata on this machine,
 * the node decides. */
static bool zone_exists(struct bytes name)
{
    char path[sizeof ZONES_DIRECTORY + NAME_BYTES_MAX + 1];
    struct buffer content = {0};
    struct zone_name zone;
    if (name.size > NAME_BYTES_MAX || !tzif_name_is_valid(name))
        return false;
    if (access(ZONES_DIRECTORY "/Etc", F_OK) != 0)
        return true;
    snprintf(path, sizeof path, ZONES_DIRECTORY "/%.*s", (int)name.size, (const char *)name.data);
    const enum pawl_error error = file_read(path, ZONE_FILE_BYTES_MAX, &content, NULL);
    const bool exists =
        (error == PAWL_OK || error == PAWL_E_LIMIT) && tzif_parse(buffer_bytes(&content), &zone);
    buffer_done(&content);
    return exists;
}

enum pawl_error authoring_lint(struct bytes source, struct bytes functions, struct arena *arena,
                               struct findings *findings_out, struct definition **definition_out)
{
    const struct definition_text text = {source, functions, zone_exists, data_flow_check};
    return definition_lint(text, task_kinds, arena, findings_out, definition_out);
}

enum pawl_error authoring_schema(struct buffer *value_out, struct pawl_diag *diag)
{
    struct arena arena = {.limit = 0};
    const enum pawl_error error = yaml_read(bytes_of(definition_schema, sizeof definition_schema),
                                            &value_limits_default, &arena, value_out, NULL, diag);
    arena_done(&arena);
    return error;
}

enum pawl_error authoring_evaluate(const struct expression *expression, struct bytes input,
                                   const struct bytes *variables, expression_each each, void *user,
                                   struct pawl_diag *diag)
{
    size_t node_count = value_node_count(input);
    for (uint32_t slot = 0; slot < EXPRESSION_SLOTS_MAX; slot++)
        if ((expression_slots_used(expression) >> slot & 1) != 0)
            node_count += value_node_count(variables[slot]);

    const struct heavy_budget budget = heavy_budget_of(node_count);
    uint64_t fuel = budget.fuel;
    struct arena work = {.limit = budget.arena_bytes};
    struct zone_uses zones = {.zones =
                                  expression_uses_zones(expression) ? zones_installed() : NULL};
    const struct expression_context context = {.input = input,
                                               .zones = &zones,
                                               .variables = variables,
                                               .now_us = clock_wall_us(),
                                               .fuel = &fuel,
                                               .arena = &work,
                                               .arena_bytes_max = budget.arena_bytes};
    const enum pawl_error error =
        expression_evaluate_each(expression, &context, each, user, NULL, diag);
    arena_done(&work);
    return error;
}

enum pawl_error authoring_expect_scenarios(struct bytes text, struct pawl_diag *diag)
{
    struct arena arena = {.limit = 0};
    struct buffer value = {0};
    struct bytes header;
    const bool is_definition =
        yaml_read(text, NULL, &arena, &value, NULL, NULL) == PAWL_OK &&
        value_map_get(buffer_bytes(&value), BYTES_LITERAL("document"), &header);
    buffer_done(&value);
    arena_done(&arena);
    if (!is_definition)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "this file is a definition; pass a file of scenarios (usually "
                     "NAME.test.yaml), or lint the definition");
}

enum pawl_error authoring_run_scenario(const struct scenarios *scenarios, size_t number,
                                       struct findings *findings, struct played *played_out)
{
    struct pawl_diag diag = {.line = 0};
    struct scenarios with_zones = *scenarios;
    with_zones.zones = zones_installed()->count > 0 ? zones_installed() : NULL;
    enum pawl_error error = scenario_play(&with_zones, number, findings->arena, played_out, &diag);
    if (error == PAWL_OK) {
        error = scenario_judge(scenarios, number, played_out);
    } else if (error != PAWL_E_NO_MEMORY) {
        const bool is_response = played_out->response.size > 0;
        (void)compile_fail(
            scenarios->reading,
            is_response ? played_out->response : scenarios->scenario[number].node, error,
            is_response
                ? FINDING(scenarios->reading, RESPONSE_REJECTED, named_string("problem", diag.text))
                : FINDING(scenarios->reading, SCENARIO_FAILED, named_string("problem", diag.text)),
            "%s%s", is_response ? "this response was rejected: " : "", diag.text);
    }
    return error == PAWL_E_NO_MEMORY || findings->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
