#include "workflow/query/people/field_changes.h"

#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/query/people/history_visit.h"

enum { CHANGES_BYTES_MAX = 64 << 10 };

enum pawl_error change_list_note(struct query *query, const struct journal_record *record,
                                 struct change_list *list)
{
    const struct journal_event *events = record->events.elements;
    list->bytes += record->changed_fields.size;
    list->is_truncated = list->bytes > CHANGES_BYTES_MAX;
    if (record->changed_fields.size == 0 || list->is_truncated)
        return PAWL_OK;

    struct field_changes *changes = ARENA_NEW(query->arena, struct field_changes);
    const struct bytes fields = arena_copy(query->arena, record->changed_fields);

    *changes =
        (struct field_changes){.next = list->oldest, .time_us = record->time_us, .fields = fields};
    for (size_t i = 0; i < record->events.count; i++)
        changes->is_operator_edit |=
            events[i].kind == EV_CONTROLLED && bytes_equal(events[i].type, BYTES_LITERAL("set"));
    list->oldest = changes;
    return PAWL_OK;
}

struct later {
    uint64_t after_us;
    struct change_list changes;
};

static enum pawl_error later_note(struct query *query, const struct journal_record *record,
                                  struct history_visit *visit)
{
    struct later *later = visit->state;
    visit->is_done = record->time_us <= later->after_us || later->changes.is_truncated;
    return visit->is_done ? PAWL_OK : change_list_note(query, record, &later->changes);
}

/* A value that was too large to record has no bytes, and is not empty. */
static bool is_empty(struct bytes value)
{
    const enum value_kind kind = value_kind_of(value);
    return value.size > 0 &&
           (kind == VALUE_NULL || (kind == VALUE_ARRAY && node_elements_of(value).left == 0));
}

/* A later task that fills an empty field, such as an order number, alters nothing that was seen. */
static bool is_altered(const struct field_changes *changes, struct bytes name)
{
    for (; changes != nullptr; changes = changes->next) {
        const struct bytes change = value_map_part(changes->fields, name);
        const bool is_filled =
            is_empty(value_map_part(change, BYTES_LITERAL("before"))) && !changes->is_operator_edit;
        if (change.size > 0 && !is_filled)
            return true;
    }
    return false;
}

/* Returns the oldest change of a field, or no bytes. */
static struct bytes change_find(const struct field_changes *changes, struct bytes name)
{
    struct bytes change = {nullptr, 0};
    for (; changes != nullptr && change.size == 0; changes = changes->next)
        change = value_map_part(changes->fields, name);
    return change;
}

enum pawl_error past_fields_find(struct query *query, const struct query_run *run,
                                 struct bytes schemas, struct bytes record, uint64_t time_us,
                                 struct past_fields *past_out)
{
    struct later later = {.after_us = time_us};
    struct history_visit visit = {.visit = later_note, .state = &later};
    TRY(history_visit_run(query, run, &visit));

    const bool is_known = !visit.is_truncated && !later.changes.is_truncated;
    const struct counted map = counted_map(query->scratch);
    struct node_pair field;
    *past_out = (struct past_fields){.is_truncated = !is_known, .read_bytes = visit.bytes};
    for (struct node_pairs at = node_pairs_of(schemas); node_pair_next(&at, &field);) {
        const struct bytes change = change_find(later.changes.oldest, field.key);
        const struct bytes value = change.size > 0 ? value_map_part(change, BYTES_LITERAL("before"))
                                                   : value_map_part(record, field.key);
        past_out->is_altered |= is_altered(later.changes.oldest, field.key);
        past_out->is_truncated |= change.size > 0 && value.size == 0;
        if (is_known && value.size > 0) {
            pack_string(query->scratch, field.key);
            pack_value(query->scratch, value);
        }
    }
    counted_close(map);
    return query_answer_take(query, map.head, &past_out->record);
}
