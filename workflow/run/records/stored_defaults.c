#include "workflow/run/records/stored_defaults.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/defaults.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/computation.h"

#define STANDARD_LINE "\"metadata: { pawl: { defaults: standard } }\""

static enum pawl_error restate(struct decide *decide, struct bytes value, enum defaults defaults,
                               struct bytes *value_out)
{
    const size_t begin = decide->scratch->size;
    defaults_restate(value, defaults, decide->scratch);
    return wf_scratch_take(decide, begin, value_out);
}

enum pawl_error wf_defaults_store(struct decide *decide, const struct definition *definition,
                                  struct definition_row *row)
{
    const enum defaults stated = defaults_stated(definition->value);
    row->value = definition->value;
    if (decide->context->level >= LEVEL_SAFE_BY_DEFAULT || stated == DEFAULTS_SAFE) {
        row->is_safe_by_default = stated == DEFAULTS_UNSTATED;
        return PAWL_OK;
    }

    TRY(restate(decide, definition->value,
                definition->is_standard ? DEFAULTS_UNSTATED : DEFAULTS_SAFE, &row->value));
    /* With the added key, a definition can exceed a limit, and would then never load. */
    return value_check(row->value, &definition_limits, &decide->decision->diag);
}

enum pawl_error wf_version_is_same(struct decide *decide, const struct definition_row *row,
                                   const struct definition *definition, bool *is_same_out)
{
    *is_same_out = bytes_equal(row->value, definition->value);
    if (*is_same_out || definition_row_is_standard(row) != definition->is_standard)
        return PAWL_OK;

    struct bytes stored, deployed;
    TRY(restate(decide, row->value, DEFAULTS_UNSTATED, &stored));
    TRY(restate(decide, definition->value, DEFAULTS_UNSTATED, &deployed));
    *is_same_out = bytes_equal(stored, deployed);
    return PAWL_OK;
}

static bool is_standard_unstated(const struct definition_row *row)
{
    return definition_row_is_standard(row) && defaults_stated(row->value) == DEFAULTS_UNSTATED;
}

static enum pawl_error latest_warn(struct decide *decide, const struct definition *definition,
                                   struct definition_warning *warning_out)
{
    struct bytes latest;
    struct definition_row row;
    enum pawl_error error =
        changes_get(&decide->changes, TABLE_LATEST,
                    key_name(decide->arena, definition->namespace_name, definition->name), &latest);
    if (error == PAWL_OK)
        error = changes_get_row(
            &decide->changes, TABLE_DEFINITION,
            key_definition(decide->arena, definition->namespace_name, definition->name, latest),
            &schema_definition_row, &row);
    if (error != PAWL_OK || !is_standard_unstated(&row))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    warning_out->reason =
        REASON_WITH(decide->arena, DEFAULTS_CHANGED, named_text("version", latest));
    (void)diag_fail(&warning_out->diag, PAWL_OK,
                    "unlike %.*s, this version retries a failed step, and stops at an uncaught "
                    "error; to fail instead, add " STANDARD_LINE " to 'document', and raise the "
                    "version",
                    TEXT_OF(latest));
    return PAWL_OK;
}

enum pawl_error wf_defaults_warn(struct decide *decide, const struct definition *definition,
                                 const struct definition_row *existing,
                                 struct definition_warning *warning_out)
{
    *warning_out = (struct definition_warning){};
    if (defaults_stated(definition->value) != DEFAULTS_UNSTATED ||
        definition_is_generated(definition))
        return PAWL_OK;
    if (existing == NULL)
        return latest_warn(decide, definition, warning_out);
    if (!is_standard_unstated(existing))
        return PAWL_OK;

    warning_out->reason = REASON(VERSION_IS_STANDARD);
    (void)diag_fail(&warning_out->diag, PAWL_OK,
                    "this version stays standard: it retries no step by default, and fails at an "
                    "uncaught error; add " STANDARD_LINE " to 'document', or raise the version to "
                    "make it safe");
    return PAWL_OK;
}
