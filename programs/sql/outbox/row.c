#include "programs/sql/outbox/row.h"

#include <stdio.h>

#include "programs/common/rules/numbers.h"
#include "proto/large/lift.h"

static const struct rule_source source = {
    .noun = "row",
    .event_defaults = "{id: $row.id, source: (\"/sql/\" + $row.resource), type: $row.topic}",
    .can_signals_wait = true};

enum pawl_error topic_rules_read(const struct document *document, struct bytes list,
                                 struct topic_rules *rules)
{
    if (value_kind_of(list) != VALUE_ARRAY || node_elements_of(list).left == 0)
        return document_fail(document, list, "'outbox' must be a list of at least one rule");
    struct node_elements all = node_elements_of(list);
    rules->topics = (const char **)arena_array(document->arena, all.left, sizeof *rules->topics);
    rules->at = arena_array(document->arena, all.left, sizeof *rules->at);
    if (rules->topics == NULL || rules->at == NULL)
        return PAWL_E_NO_MEMORY;
    for (struct bytes entry; node_element_next(&all, &entry); rules->count++) {
        TRY(document_keys(document, entry, "a rule",
                          NAMES("topic", "if", "start", "signal", "event")));
        TRY(document_require(document, entry, "a rule", "topic"));
        TRY(document_member(document, entry, "topic", &rules->topics[rules->count]));
        TRY(rule_read(&source, document, entry, &rules->at[rules->count]));
    }
    return PAWL_OK;
}

void row_fail(struct row *row, enum row_state state, enum pawl_error error, const char *detail)
{
    enum { CODE_BYTES = 50 };
    struct buffer kept = {0}; /* the database would reject text that is not UTF-8 */
    utf8_keep_first(bytes_string(detail), sizeof row->error - CODE_BYTES, &kept);
    snprintf(row->error, sizeof row->error, "%s: %.*s", pawl_error_name(error), (int)kept.size,
             kept.size > 0 ? (const char *)kept.data : "");
    buffer_done(&kept);
    row->state = state;
}

static enum pawl_error rules_apply(struct row *row, const struct topic_rules *rules,
                                   struct rule_input input, struct arena *scratch,
                                   struct pawl_diag *diag)
{
    for (size_t i = 0; i < rules->count && row->request.rule == NULL; i++) {
        if (!bytes_equal(row->topic, bytes_string(rules->topics[i])))
            continue;
        input.rules = &rules->at[i];
        input.scope[1] = rules->topics[i];
        TRY(request_build(&input, scratch, &row->request, diag));
    }
    return row->request.rule != NULL
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_NOT_FOUND, "no rule matches this row of the topic '%.*s'",
                           TEXT_OF(row->topic));
}

static enum pawl_error request_make(struct row *row, const struct topic_rules *rules,
                                    struct arena *scratch, struct pawl_diag *diag)
{
    struct id128 id;
    if (!id128_parse(row->id, &id) || id128_is_none(id))
        return diag_fail(diag, PAWL_E_INVALID, "the id must be a UUID that is not all zeros");
    if (!utf8_is_valid(row->topic))
        return diag_fail(diag, PAWL_E_INVALID, "the topic is not valid UTF-8");
    if (row->payload.data == NULL)
        return diag_fail(diag, PAWL_E_LIMIT, "the payload exceeds %zu bytes",
                         LARGE_VALUE_BYTES_MAX);
    id128_format(id, row->request.id);
    struct buffer data = {0}, rounded = {0}, description = {0};
    pack_map(&description, 3);
    pack_pair_string(&description, "id", bytes_string(row->request.id));
    pack_pair_string(&description, "topic", row->topic);
    pack_pair_string(&description, "resource", bytes_string(strchr(rules->resource, '.') + 1));
    enum pawl_error error =
        description.is_failed
            ? PAWL_E_NO_MEMORY
            : numbers_json_read(row->payload, &value_limits_large, &data, &rounded, diag);
    const struct rule_input input = {.rule_count = 1,
                                     .scope = {rules->resource},
                                     .data = buffer_bytes(&data),
                                     .rounded = buffer_bytes(&rounded),
                                     .description = buffer_bytes(&description),
                                     .event = value_null,
                                     .now_us = row->created_us > 0 ? (uint64_t)row->created_us : 0};
    if (error == PAWL_OK)
        error = rules_apply(row, rules, input, scratch, diag);
    buffer_done(&data);
    buffer_done(&rounded);
    buffer_done(&description);
    if (error == PAWL_E_NO_MEMORY) /* it would recur at every attempt */
        return diag_fail(diag, PAWL_E_LIMIT, "the row or its rule needs too much memory");
    return error;
}

void row_prepare(struct row *row, const struct topic_rules *rules, struct arena *scratch)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = request_make(row, rules, scratch, &diag);
    if (error != PAWL_OK)
        row_fail(row, row->request.is_undecided ? ROW_HELD : ROW_REJECTED, error, diag.text);
    arena_reset(scratch);
}
