#include "workflow/run/throttle/declared.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"

static void rules_replace(struct limit *limit, struct limit rules)
{
    rules.whole.is_paused = limit->whole.is_paused;
    rules.paused = limit->paused;
    rules.shut_us = limit->shut_us;
    rules.declared = limit->declared;
    *limit = rules;
}

enum pawl_error wf_rules_take(struct decide *decide, struct bytes document, struct queues *queues)
{
    struct pawl_diag *diag = &decide->decision->diag;
    struct limit rules;
    TRY(wf_queues_count_runs(queues) ? run_limit_read(document, decide->arena, &rules, diag)
                                     : limit_read(document, decide->arena, &rules, diag));
    rules_replace(&queues->limit, rules);
    return PAWL_OK;
}

enum pawl_error wf_rules_take_declared(struct decide *decide, struct queues *queues)
{
    struct limit *limit = &queues->limit;
    const struct limit_declared *declared = limit->declared.elements;
    struct limit rules;
    if (limit->declared.count == 0)
        return wf_rules_take(decide, value_empty_map, queues);
    const struct limit_declared *last = &declared[limit->declared.count - 1];
    TRY((wf_queues_count_runs(queues) ? run_limit_read : limit_load)(
        last->document, decide->arena, &rules, &decide->decision->diag));
    rules.by = last->definition;
    rules_replace(limit, rules);
    return PAWL_OK;
}

/* document empty: it says nothing of the type any more. */
static enum pawl_error type_declare(struct decide *decide, const struct definition *definition,
                                    struct bytes type, struct bytes document)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    struct limit_declared after[LIMIT_DECLARED_MAX + 1];
    struct queues queues;
    size_t count = 0;
    TRY(wf_queues_open(decide, step_type_name(definition->namespace_name, type, room), &queues));
    const struct limit_declared *before = queues.limit.declared.elements;
    const bool is_overruled = limit_is_overridden(&queues.limit);
    for (size_t i = 0; i < queues.limit.declared.count && count < LIMIT_DECLARED_MAX; i++)
        if (!bytes_equal(before[i].definition, definition->name))
            after[count++] = before[i];
    if (document.size > 0)
        after[count++] = (struct limit_declared){definition->name, document};
    if (count > LIMIT_DECLARED_MAX)
        return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                         "%d definitions already declare limits for '%.*s', which also apply to "
                         "this one; omit them here",
                         LIMIT_DECLARED_MAX, TEXT_OF(type));
    queues.limit.declared = (struct list){after, count};
    if (!is_overruled)
        TRY(wf_rules_take_declared(decide, &queues));
    return wf_queues_change(decide, &queues);
}

struct bytes wf_run_limit_name(struct decide *decide, const struct definition *definition)
{
    return wf_text(decide, LIMIT_RUNS_PREFIX "%.*s", TEXT_OF(definition->name));
}

enum pawl_error wf_limits_declare(struct decide *decide, const struct definition *definition,
                                  struct bytes before)
{
    const struct bytes limits = limits_declared(definition->value);
    struct definition_row row = {.value = value_empty_map};
    struct node_pair pair;
    if (before.size > 0)
        TRY(changes_get_row(
            &decide->changes, TABLE_DEFINITION,
            key_definition(decide->arena, definition->namespace_name, definition->name, before),
            &schema_definition_row, &row));
    for (struct node_pairs pairs = node_pairs_of(limits_declared(row.value));
         node_pair_next(&pairs, &pair);)
        if (!value_map_get(limits, pair.key, &pair.value))
            TRY(type_declare(decide, definition, pair.key, bytes_of(NULL, 0)));
    for (struct node_pairs pairs = node_pairs_of(limits); node_pair_next(&pairs, &pair);)
        TRY(type_declare(decide, definition, pair.key, pair.value));

    const struct bytes run_limit = run_limit_declared(definition->value);
    if (run_limit.size == 0 && run_limit_declared(row.value).size == 0)
        return PAWL_OK;
    return type_declare(decide, definition, wf_run_limit_name(decide, definition), run_limit);
}

enum pawl_error wf_limits_dissent(struct decide *decide, const struct definition *definition,
                                  struct bytes type, struct bytes document,
                                  struct definition_warning *dissent_out)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    struct queues queues;
    TRY(wf_queues_open(decide, step_type_name(definition->namespace_name, type, room), &queues));
    const struct limit_declared *declared = queues.limit.declared.elements;
    *dissent_out = (struct definition_warning){0};
    if (limit_is_overridden(&queues.limit)) {
        dissent_out->reason =
            REASON_WITH(decide->arena, LIMITS_OVERRIDDEN, named_text("type", type));
        return diag_fail(
            &dissent_out->diag, PAWL_OK,
            "an operator has set the limits of '%.*s'; those apply until they are removed",
            TEXT_OF(type));
    }
    for (size_t i = 0; i < queues.limit.declared.count; i++)
        if (!bytes_equal(declared[i].definition, definition->name) &&
            !bytes_equal(declared[i].document, document)) {
            dissent_out->reason =
                REASON_WITH(decide->arena, LIMITS_CONFLICT, named_text("type", type),
                            named_text("definition", queues.limit.by));
            return diag_fail(
                &dissent_out->diag, PAWL_OK,
                "'%.*s' declares other limits for '%.*s'; those of '%.*s' apply to all",
                TEXT_OF(declared[i].definition), TEXT_OF(type), TEXT_OF(queues.limit.by));
        }
    return PAWL_OK;
}
