#include "workflow/run/state/retention.h"

#include "proto/messages/peer_messages.h"
#include "proto/value/counted.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/overflow/backlog.h"

struct owed_work wf_owed_work(const struct run_row *row)
{
    struct owed_work owed = {.counts[OWED_OUTCOMES] = run_unhandled_outcomes(row)};
    if (row->status == RUN_FAULTED) {
        owed.counts[OWED_COMPENSATIONS] = run_owed_compensations(row);
        owed.counts[OWED_SIGNALS] = id128_is_none(row->heir) ? run_signal_count(row) : 0;
    }
    for (size_t i = 0; i < OWED_KINDS; i++)
        owed.has_any |= owed.counts[i] > 0;
    return owed;
}

/* A definition's own rule, or that of all others; NULL: there is none. */
static const struct retention_rule *rule_of(const struct retention_row *row,
                                            struct bytes definition)
{
    const struct retention_rule *rules = row->rules.elements, *usual = NULL;
    if (row->is_suspended)
        return NULL;

    for (size_t i = 0; i < row->rules.count; i++) {
        if (bytes_equal(rules[i].definition, definition))
            return &rules[i];
        if (rules[i].definition.size == 0)
            usual = &rules[i];
    }
    return usual;
}

enum pawl_error wf_retention_get(struct decide *decide, struct bytes namespace_name,
                                 struct retention_row *row_out)
{
    struct retention_row row;
    const enum pawl_error error = changes_get_row(&decide->changes, TABLE_RETENTION, namespace_name,
                                                  &schema_retention_row, &row);
    if (error == PAWL_E_NOT_FOUND)
        row = (struct retention_row){.is_in_force = true};
    else
        TRY(error);
    *row_out = row;
    return PAWL_OK;
}

enum pawl_error wf_retention_forgot(struct decide *decide, struct bytes namespace_name,
                                    uint64_t index)
{
    struct retention_row row;
    if (WF_MUTANT(GAP_UNTOLD))
        return PAWL_OK;
    TRY(wf_retention_get(decide, namespace_name, &row));
    if (row.forgotten_index >= index)
        return PAWL_OK;
    row.forgotten_index = index;
    return changes_put_row(&decide->changes, TABLE_RETENTION,
                           arena_copy(decide->arena, namespace_name), &schema_retention_row, &row,
                           false);
}

enum pawl_error wf_retention_note_archiving(struct decide *decide, struct bytes namespace_name)
{
    struct retention_row row;
    if (decide->context->level < LEVEL_WHOLE_ERASURES)
        return PAWL_OK;

    TRY(wf_retention_get(decide, namespace_name, &row));
    row.archived_us = decide->context->now_us;
    return changes_put_row(&decide->changes, TABLE_RETENTION,
                           arena_copy(decide->arena, namespace_name), &schema_retention_row, &row,
                           false);
}

/* The suspension is the only trace of what was archived below cluster version 17. */
bool wf_may_have_archived(const struct retention_row *row, uint64_t started_us)
{
    return row->is_suspended || (row->archived_us != 0 && row->archived_us >= started_us);
}

static uint64_t usual_end_us(const struct retention_rule *rule, uint64_t ended_us)
{
    return rule != NULL && rule->keep_us != 0 ? ended_us + rule->keep_us : UINT64_MAX;
}

uint64_t wf_retention_ends_us(const struct retention_row *row, struct bytes definition,
                              uint64_t ended_us)
{
    return usual_end_us(rule_of(row, definition), ended_us);
}

enum pawl_error wf_kept_until(struct decide *decide, const struct run_row *row,
                              uint64_t *until_us_out)
{
    struct retention_row retention;
    const enum pawl_error error = changes_get_row(
        &decide->changes, TABLE_RETENTION, row->namespace_name, &schema_retention_row, &retention);
    *until_us_out = UINT64_MAX;
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    const struct retention_rule *rule = rule_of(&retention, row->definition);
    if (rule == NULL || rule->keep_failed_s == 0 ||
        (row->status != RUN_FAULTED && !wf_owed_work(row).has_any))
        *until_us_out = usual_end_us(rule, row->ended_us);
    else if (rule->keep_failed_s != UINT64_MAX)
        *until_us_out = row->ended_us + rule->keep_failed_s * 1000000;
    return PAWL_OK;
}

enum pawl_error wf_expiry_put(struct decide *decide, struct id128 run, uint64_t until_us)
{
    if (until_us == UINT64_MAX)
        return PAWL_OK;
    return changes_put(&decide->changes, TABLE_EXPIRY, key_expiry(decide->arena, until_us, run),
                       bytes_of("", 0));
}

enum pawl_error wf_expiry_renew(struct decide *decide, struct id128 run, const struct run_row *row)
{
    uint64_t until_us;
    if (run_status_is_open(row->status) || run_unhandled_outcomes(row) > 0)
        return PAWL_OK;
    TRY(wf_kept_until(decide, row, &until_us));
    return wf_expiry_put(decide, run, until_us);
}

void wf_retention_rule_pack(struct buffer *out, struct bytes namespace_name,
                            const struct retention_rule *rule)
{
    pack_map(out, 2u + (namespace_name.size > 0) + (rule->keep_failed_s != 0));
    if (namespace_name.size > 0)
        pack_pair_string(out, "namespace", namespace_name);
    pack_text(out, "definition");
    if (rule->definition.size > 0)
        pack_string(out, rule->definition);
    else
        pack_null(out);
    pack_text(out, "keepSeconds");
    if (rule->keep_us != 0)
        pack_integer(out, (int64_t)(rule->keep_us / 1000000));
    else
        pack_null(out);
    if (rule->keep_failed_s == 0)
        return;
    pack_text(out, "keepFailedSeconds");
    if (rule->keep_failed_s != UINT64_MAX)
        pack_integer(out, (int64_t)rule->keep_failed_s);
    else
        pack_null(out);
}

void wf_retention_pack(struct buffer *out, struct bytes namespace_name,
                       const struct retention_row *row)
{
    const struct retention_rule *rules = row->rules.elements;
    const struct counted answer = counted_map(out);
    pack_pair_string(out, "namespace", namespace_name);
    pack_text(out, "rules");
    pack_array(out, (uint32_t)row->rules.count);
    for (size_t i = 0; i < row->rules.count; i++)
        wf_retention_rule_pack(out, bytes_of(NULL, 0), &rules[i]);
    pack_text(out, "inForce");
    pack_bool(out, row->is_in_force);
    if (row->is_suspended) {
        pack_text(out, "suspended");
        pack_array(out, 1);
        pack_string(out, namespace_name);
    }
    counted_close(answer);
}
