/* How long runs are kept that have ended: the rules of a namespace, or those of all. */
#include "workflow/run/state/retention.h"

#include "proto/base/array.h"
#include "proto/value/counted.h"
#include "workflow/query/scan/answer.h"

enum { RULES_MAX = 10000 }; /* of all namespaces; then there are more */

static enum pawl_error one_pack(struct query *query, struct bytes namespace_name)
{
    struct retention_row row;
    const enum pawl_error error =
        changes_get_row(&query->rows, TABLE_RETENTION, namespace_name, &schema_retention_row, &row);
    if (error == PAWL_E_NOT_FOUND)
        row = (struct retention_row){.is_in_force = true};
    else
        TRY(error);
    wf_retention_pack(query->scratch, namespace_name, &row);
    return PAWL_OK;
}

struct found {
    uint32_t count;
    bool is_in_force, are_more;
    struct bytes *suspended; /* namespaces */
    size_t suspended_count, suspended_capacity;
};

static enum pawl_error row_pack(struct query *query, const struct row *stored, struct found *found)
{
    struct retention_row row;
    if (codec_decode(&schema_retention_row, stored->value, query->arena, &row, NULL) != PAWL_OK)
        return PAWL_E_CORRUPT;
    const struct retention_rule *rules = row.rules.elements;
    for (size_t i = 0; i < row.rules.count; i++)
        wf_retention_rule_pack(query->scratch, stored->key, &rules[i]);
    found->count += (uint32_t)row.rules.count;
    found->is_in_force &= row.is_in_force;
    if (!row.is_suspended)
        return PAWL_OK;

    const struct bytes name = arena_copy(query->arena, stored->key);
    ARENA_RESERVE(query->arena, &found->suspended, &found->suspended_capacity,
                  found->suspended_count + 1);
    found->suspended[found->suspended_count++] = name;
    return PAWL_OK;
}

static enum pawl_error rules_pack(struct query *query, struct found *found)
{
    enum { ROWS = 64 };
    struct row rows[ROWS];
    struct bytes begin = {NULL, 0};
    const struct bytes none = {NULL, 0};
    const struct view *view = query->rows.view;
    for (size_t count = ROWS; count == ROWS && !found->are_more;) {
        TRY(view->scan(view->self, TABLE_RETENTION, begin, none, ROWS, rows, &count));
        for (size_t i = 0; i < count; i++)
            TRY(row_pack(query, &rows[i], found));
        if (count > 0)
            begin = arena_next(query->arena, rows[count - 1].key);
        found->are_more = count == ROWS && found->count >= RULES_MAX;
    }
    return PAWL_OK;
}

/* The rules are packed first, since their number comes before them. */
static enum pawl_error all_pack(struct query *query)
{
    struct buffer *out = query->scratch;
    struct found found = {.is_in_force = true};
    struct bytes rules = {NULL, 0};
    const size_t begin = out->size;
    TRY(rules_pack(query, &found));
    if (out->size > begin)
        TRY(query_answer_take(query, begin, &rules));
    const struct counted answer = counted_map(out);
    pack_text(out, "namespace");
    pack_null(out);
    pack_text(out, "rules");
    pack_array(out, found.count);
    buffer_append(out, rules.data, rules.size);
    pack_text(out, "inForce");
    pack_bool(out, found.is_in_force);
    pack_text(out, "areMore");
    pack_bool(out, found.are_more);
    if (found.suspended_count > 0) {
        pack_text(out, "suspended");
        pack_array(out, (uint32_t)found.suspended_count);
        for (size_t i = 0; i < found.suspended_count; i++)
            pack_string(out, found.suspended[i]);
    }
    counted_close(answer);
    return PAWL_OK;
}

enum pawl_error query_retention(struct query *query, struct bytes body, struct bytes *answer_out)
{
    struct msg_retention wanted;
    TRY(codec_decode(&schema_retention, body, query->arena, &wanted, query->diag));
    const size_t begin = query->scratch->size;
    TRY(wanted.namespace_name.size > 0 ? one_pack(query, wanted.namespace_name) : all_pack(query));
    return query_answer_take(query, begin, answer_out);
}
