#include "workflow/run/records/builds.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/run/decision/decision.h"

/* Returns the first task of a deployed definition. A function has no other. */
static struct bytes first_task_of(struct bytes document)
{
    struct node_elements tasks = node_elements_of(value_map_part(document, BYTES_LITERAL("do")));
    struct bytes named;
    if (!node_element_next(&tasks, &named))
        return value_empty_map;

    struct node_pairs pairs = node_pairs_of(named);
    struct node_pair task;
    return node_pair_next(&pairs, &task) ? task.value : value_empty_map;
}

static enum pawl_error build_check(struct decide *decide, const struct definition *definition,
                                   struct bytes other)
{
    struct definition_row row;
    const enum pawl_error error = changes_get_row(
        &decide->changes, TABLE_DEFINITION,
        key_definition(decide->arena, definition->namespace_name, definition->name, other),
        &schema_definition_row, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    /* Reads the document itself, because compiling another definition would be expensive. */
    const struct bytes task = first_task_of(row.value);
    const bool is_code =
        bytes_equal(value_map_string(task, BYTES_LITERAL("call")), BYTES_LITERAL("pawl.code"));
    const struct bytes with = value_map_part(task, BYTES_LITERAL("with"));
    const bool is_safe = value_map_string(with, BYTES_LITERAL("defaults")).size > 0;
    if (!is_code || is_safe == definition->is_safe_function)
        return PAWL_OK;

    return wf_reject(
        decide, PAWL_E_EXISTS,
        REASON_WITH(decide->arena, VERSION_EXISTS, named_text("definition", definition->name),
                    named_text("version", other)),
        "version %.*s of '%.*s' was not deployed, because its workers would also replay the runs "
        "of %.*s, which has other defaults; raise the version, and not only its build",
        TEXT_OF(definition->version), TEXT_OF(definition->name), TEXT_OF(other));
}

/* A decision cannot list the versions of a definition, so this compares the two that it can name:
 * the version without a build, and the latest one. */
enum pawl_error wf_builds_check(struct decide *decide, const struct definition *definition)
{
    if (!definition->is_code)
        return PAWL_OK;

    const struct bytes plain = version_without_build(definition->version);
    if (plain.size < definition->version.size)
        TRY(build_check(decide, definition, plain));

    struct bytes latest;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_LATEST,
                    key_name(decide->arena, definition->namespace_name, definition->name), &latest);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    return bytes_equal(version_without_build(latest), plain)
               ? build_check(decide, definition, latest)
               : PAWL_OK;
}
