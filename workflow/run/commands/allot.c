/* CMD_QUOTA: an administrator says what a namespace may use. CMD_CENSUS: what its older runs use is
 * added, range by range (rows/quota.h). */
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/definition/read/compile.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/time/duration.h"

/* ---- as people write it ---- */

/* "64KiB"; 0: it is no size. */
static uint64_t size_of(struct bytes text)
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB"};
    uint32_t number;
    if (!limit_number_take(&text, &number))
        return 0;
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++)
        if (bytes_equal(text, bytes_string(units[i])))
            return (uint64_t)number << 10 * i;
    return 0;
}

static enum pawl_error size_read(const struct compile *compile, const char *key,
                                 uint64_t *bytes_out)
{
    struct bytes node, text;
    int64_t number = 0;
    if (!node_get(compile->document, key, &node))
        return PAWL_OK;
    if (value_string(node, &text))
        number = (int64_t)size_of(text);
    else
        (void)value_integer(node, &number);
    if (number <= 0)
        return compile_fail(
            compile, node, PAWL_E_INVALID,
            FINDING(compile, INVALID_VALUE, named_string("key", key)),
            "%s must be a number of bytes, or a size such as 64KiB, 500MiB or 10GiB", key);
    *bytes_out = (uint64_t)number;
    return PAWL_OK;
}

static enum pawl_error starts_read(const struct compile *compile, struct quota_rule *rule)
{
    struct gate_rule rate = {.rate = 0};
    struct bytes node;
    if (node_get(compile->document, "starts", &node))
        TRY(limit_rate_read(compile, node, &rate));
    rule->starts = rule->burst = rate.rate;
    rule->starts_us = rate.rate_us;
    if (!node_get(compile->document, "burst", &node))
        return PAWL_OK;
    if (rule->starts == 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "burst"),
                                    named_string("requiredKey", "starts")),
                            "'burst' requires 'starts'");
    return limit_count_read(compile, node, "burst", rule->starts, &rule->burst);
}

static enum pawl_error dedup_read(const struct compile *compile, uint64_t *us_out)
{
    const int64_t us_min =
        10000000; /* a client's retry after a failover must still be recognised */
    const char *problem;
    struct bytes node;
    int64_t us;
    if (!node_get(compile->document, "dedup", &node))
        return PAWL_OK;
    if (!duration_read(node, &us, &problem) || us < us_min ||
        (uint64_t)us > EVENT_KEPT_MS_MAX * 1000)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_DURATION, named_string("key", "dedup")),
                            "dedup must be a duration from 10s to 7d, such as 30s or 12h");
    *us_out = (uint64_t)us;
    return PAWL_OK;
}

static enum pawl_error event_settings_read(const struct compile *compile, struct quota_rule *rule)
{
    TRY(size_read(compile, "events", &rule->event_bytes));
    return dedup_read(compile, &rule->dedup_us);
}

static enum pawl_error rule_read(struct decide *decide, struct quota_rule *rule)
{
    static const struct key_rule keys[] = {{"open", NULL},   {"starts", NULL},  {"burst", NULL},
                                           {"stored", NULL}, {"payload", NULL}, {"events", NULL},
                                           {"dedup", NULL},  {NULL, NULL}};
    const struct compile compile = {.arena = decide->arena,
                                    .document = decide->command->quota.document,
                                    .diag = &decide->decision->diag};
    struct bytes node;
    uint32_t open_count = 0;
    TRY(node_want_keys(&compile, compile.document, "a quota", keys));
    if (node_get(compile.document, "open", &node))
        TRY(limit_count_read(&compile, node, "open", UINT32_MAX, &open_count));
    *rule = (struct quota_rule){.open_count = open_count};
    TRY(size_read(&compile, "stored", &rule->stored_bytes));
    TRY(size_read(&compile, "payload", &rule->payload_bytes));
    if (rule->payload_bytes > VALUE_BYTES_MAX)
        return diag_fail(compile.diag, PAWL_E_INVALID,
                         "the payload quota cannot exceed %zu bytes, the size limit of a value",
                         VALUE_BYTES_MAX);
    TRY(event_settings_read(&compile, rule));
    return starts_read(&compile, rule);
}

/* ---- what an administrator asks ---- */

/* The trail says what was set, since the row does not keep what was before. */
static enum pawl_error set_audit(struct decide *decide, struct bytes namespace_name)
{
    const size_t begin = decide->scratch->size;
    struct bytes detail;
    buffer_append(decide->scratch, namespace_name.data, namespace_name.size);
    buffer_append(decide->scratch, " ", 1);
    json_write(decide->command->quota.document, JSON_COMPACT, decide->scratch);
    TRY(wf_scratch_take(decide, begin, &detail));
    return wf_audit_in(decide, namespace_name, "quota-set", detail);
}

static enum pawl_error quota_set(struct decide *decide, struct bytes namespace_name,
                                 struct quota_row *row)
{
    const enum pawl_error error = wf_quota_get(decide, namespace_name, row);
    if (error == PAWL_E_NOT_FOUND)
        *row =
            (struct quota_row){.census = {.index = decide->context->index,
                                          .younger = run_id_bound(decide->context->now_us + 1, 0)}};
    else
        TRY(error);
    const struct quota_rule before = row->rule;
    TRY(rule_read(decide, &row->rule));
    if (row->rule.starts != before.starts || row->rule.starts_us != before.starts_us)
        row->full_ns = 0; /* what a slow rate has spent would hold a faster one up */
    TRY(wf_quota_put(decide, namespace_name, row));
    return set_audit(decide, namespace_name);
}

static enum pawl_error quota_remove(struct decide *decide, struct bytes namespace_name,
                                    struct quota_row *row)
{
    const enum pawl_error error = wf_quota_get(decide, namespace_name, row);
    if (error == PAWL_E_NOT_FOUND)
        return diag_fail(&decide->decision->diag, error, "namespace '%.*s' has no quota",
                         TEXT_OF(namespace_name));
    TRY(error);
    row->rule = (struct quota_rule){.open_count = 0};
    TRY(changes_delete(&decide->changes, TABLE_QUOTA, arena_copy(decide->arena, namespace_name)));
    return wf_audit_in(decide, namespace_name, "quota-removed", namespace_name);
}

enum pawl_error wf_allot(struct decide *decide)
{
    const struct msg_quota *asked = &decide->command->quota;
    const struct bytes namespace_name =
        asked->namespace_name.size > 0 ? asked->namespace_name : BYTES_LITERAL("default");
    struct quota_row row;
    struct events_row kept;
    bool is_answered;
    if (!utf8_is_name(namespace_name))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "invalid namespace name");
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    TRY((asked->document.size > 0 ? quota_set : quota_remove)(decide, namespace_name, &row));
    TRY(find_kept_events(&decide->changes, namespace_name, &kept));
    const size_t begin = decide->scratch->size;
    quota_pack(decide->scratch, namespace_name, &row, &kept);
    TRY(wf_scratch_take(decide, begin, &decide->decision->answer));
    return wf_request_answer_keep(decide);
}

/* ---- the census ---- */

/* What was found of an earlier range, or for an earlier quota, comes to nothing. */
enum pawl_error wf_census(struct decide *decide)
{
    const struct census_range *found = &decide->command->census;
    struct quota_row row;
    struct census *census = &row.census;
    const enum pawl_error error = wf_quota_get(decide, found->namespace_name, &row);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    if (census->index != found->census.index || !id128_equal(census->end, found->census.end))
        return PAWL_OK;
    const struct quota_use none = {0, 0};
    quota_use_add(&row.used, found->used, none);
    quota_use_add(&row.used, census->moved, found->census.moved);
    census->moved = none;
    census->begin = census->end;
    census->end = found->next_end;
    if (id128_equal(census->begin, census->younger))
        *census = (struct census){.index = 0};
    return wf_quota_put(decide, found->namespace_name, &row);
}
