#include "workflow/run/storage/density.h"

#include <assert.h>

#include "proto/value/handle.h"

struct value_limits wf_value_limits(const struct decide *decide)
{
    struct value_limits limits = value_limits_default;
    if (!wf_takes_dense_values(decide))
        limits.nodes_max = DENSE_VALUE_NODES;
    return limits;
}

enum pawl_error wf_value_check(const struct decide *decide, struct bytes value,
                               struct pawl_diag *diag)
{
    const struct value_limits limits = wf_value_limits(decide);
    return value_check_stored(value, &limits, diag);
}

static bool has_dense_value(const struct schema *schema, const uint8_t *message);

static bool field_is_dense(const struct field *field, const void *member)
{
    const struct list *list = field->is_list ? member : nullptr;
    const void *elements = list != nullptr ? list->elements : member;

    for (size_t i = 0; i < (list != nullptr ? list->count : 1); i++) {
        if (field->kind == FIELD_VALUE && value_is_dense(((const struct bytes *)elements)[i]))
            return true;
        if (field->kind == FIELD_MESSAGE &&
            has_dense_value(field->schema,
                            (const uint8_t *)elements + i * field->schema->struct_bytes))
            return true;
    }
    return false;
}

static bool has_dense_value(const struct schema *schema, const uint8_t *message)
{
    for (size_t i = 0; i < schema->field_count; i++)
        if (field_is_dense(&schema->fields[i], message + schema->fields[i].offset))
            return true;
    return false;
}

enum pawl_error wf_command_density_check(struct decide *decide)
{
    /* The values of other commands have too few bytes to be dense. */
    static const struct {
        enum command_kind kind;
        const struct schema *schema;
    } carriers[] = {
        {CMD_START, &schema_start},     {CMD_STEP_REPORT, &schema_report},
        {CMD_FINISH, &schema_finish},   {CMD_TASK, &schema_task_act},
        {CMD_CONTROL, &schema_control}, {CMD_PUBLISH, &schema_publish},
        {CMD_BATCH, &schema_batch},     {CMD_SCHEDULE, &schema_schedule},
        {CMD_LIMIT, &schema_limit_act}, {CMD_QUOTA, &schema_quota},
        {CMD_RECEIPT, &schema_receipt}, {CMD_SERVE_RECORD, &schema_serve},
    };
    assert(!wf_takes_dense_values(decide));

    const void *message = &decide->command->start; /* all messages share this place */
    for (size_t i = 0; i < sizeof carriers / sizeof *carriers; i++)
        if (carriers[i].kind == decide->command->kind &&
            has_dense_value(carriers[i].schema, message))
            return diag_fail(
                &decide->decision->diag, PAWL_E_VERSION,
                "a value with more than %d scalars, keys, arrays and objects needs "
                "cluster version %d; nothing was changed; finish the upgrade, and retry",
                DENSE_VALUE_NODES, LEVEL_DENSE_VALUES);
    return PAWL_OK;
}
