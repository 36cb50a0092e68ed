#include "programs/kafka/records/page.h"

#include <stdio.h>

#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/value/counted.h"

struct exporting {
    const struct mapping *mapping;
    const char *namespace_name;
    struct arena *arena;
    struct exports *exports;
    struct buffer event;      /* the one that is being built */
    struct counted event_map; /* open between event_begin and event_end */
};

/* Starts an event with the required attributes. `definition` may be empty. */
static void event_begin(struct exporting *exporting, struct bytes id, struct bytes definition,
                        const char *type_prefix, struct bytes type)
{
    struct buffer *out = &exporting->event;
    char text[2 * NAME_BYTES_MAX + EVENT_TYPE_BYTES_MAX];
    buffer_reset(out);
    exporting->event_map = counted_map(out);
    pack_pair_string(out, "specversion", BYTES_LITERAL("1.0"));
    pack_pair_string(out, "id", id);
    snprintf(text, sizeof text, "/%s%s%.*s", exporting->namespace_name,
             definition.size > 0 ? "/" : "", (int)definition.size, (const char *)definition.data);
    pack_pair_string(out, "source", bytes_string(text));
    snprintf(text, sizeof text, "%s%.*s", type_prefix, (int)type.size, (const char *)type.data);
    pack_pair_string(out, "type", bytes_string(text));
}

static struct bytes event_end(struct exporting *exporting)
{
    counted_close(exporting->event_map);
    return exporting->event.is_failed
               ? bytes_of(NULL, 0)
               : arena_copy(exporting->arena, buffer_bytes(&exporting->event));
}

static enum pawl_error export_add(struct exporting *exporting, struct export export)
{
    struct exports *exports = exporting->exports;
    if (export.event.data == NULL ||
        !ARENA_RESERVE(exporting->arena, &exports->at, &exports->capacity, exports->count + 1))
        return PAWL_E_NO_MEMORY;
    exports->at[exports->count++] = export;
    return PAWL_OK;
}

/* ---- gaps ---- */

/* The ID includes the cursor's cluster, because a restored cluster reuses log indexes. */
static enum pawl_error gap_export(struct exporting *exporting, struct bytes page,
                                  const char *reason, const char *member, int64_t index)
{
    const struct mapping *mapping = exporting->mapping;
    const struct bytes next = value_member_string(page, "next");
    const uint8_t *cluster = next.size > 0 ? memchr(next.data, '-', next.size) : NULL;
    char id[128];
    snprintf(id, sizeof id, "%s-%lld%.*s", reason, (long long)index,
             cluster != NULL ? (int)(next.data + next.size - cluster) : 0, (const char *)cluster);
    event_begin(exporting, bytes_string(id), BYTES_LITERAL(""), "pawl.feed.", BYTES_LITERAL("gap"));
    pack_text(&exporting->event, "data");
    pack_map(&exporting->event, 2);
    pack_pair_string(&exporting->event, "reason", bytes_string(reason));
    pack_pair_unsigned(&exporting->event, member, (uint64_t)index);
    struct export export = {.key = BYTES_LITERAL("pawl.feed.gap"), .event = event_end(exporting)};
    for (size_t i = 0; i < mapping->out_count; i++) {
        size_t first = 0;
        export.topic = mapping->outs[i].topic;
        while (strcmp(mapping->outs[first].topic, export.topic) != 0)
            first++;
        if (first == i)
            TRY(export_add(exporting, export));
    }
    return PAWL_OK;
}

static enum pawl_error gaps_export(struct exporting *exporting, struct bytes page,
                                   uint64_t reported_index)
{
    int64_t index;
    if (value_integer(value_member(page, "setBackTo"), &index)) {
        TRY(gap_export(exporting, page, "restored", "restoredToIndex", index));
        reported_index = 0;
    }
    if (!value_integer(value_member(page, "missingUpTo"), &index))
        return PAWL_OK;
    exporting->exports->missing_index = (uint64_t)index;
    return (uint64_t)index == reported_index
               ? PAWL_OK
               : gap_export(exporting, page, "deleted", "missingUpToIndex", index);
}

/* ---- events ---- */

/* The history event of an earlier release has only the type and the ID of the emitted event. */
static enum pawl_error emitted_export(struct exporting *exporting, const char *topic,
                                      struct bytes history)
{
    struct export export = {topic, value_member_string(history, "workflowId"),
                            value_member(history, "value"), false};
    if (value_kind_of(export.event) != VALUE_MAP) {
        event_begin(exporting, value_member_string(history, "detail"),
                    value_member_string(history, "definition"), "",
                    value_member_string(history, "type"));
        pack_pair_string(&exporting->event, "time", value_member_string(history, "time"));
        export.event = event_end(exporting);
        export.is_data_omitted = true;
    }
    return export_add(exporting, export);
}

static enum pawl_error history_export(struct exporting *exporting, const char *topic,
                                      struct bytes history)
{
    const struct bytes workflow_id = value_member_string(history, "workflowId");
    const struct bytes type =
        names_standard(API_HistoryEventType, value_member_string(history, "event"));
    event_begin(exporting, value_member_string(history, "id"),
                value_member_string(history, "definition"), "pawl.history.", type);
    pack_pair_string(&exporting->event, "subject", workflow_id);
    pack_pair_string(&exporting->event, "time", value_member_string(history, "time"));
    pack_text(&exporting->event, "data");
    names_convert(API_FeedEvent, history, &exporting->event);
    return export_add(exporting, (struct export){topic, workflow_id, event_end(exporting), false});
}

static enum pawl_error rules_apply(struct exporting *exporting, struct bytes history)
{
    const struct bytes kind = value_member_string(history, "event");
    for (size_t i = 0; i < exporting->mapping->out_count; i++) {
        const struct out_rule *rule = &exporting->mapping->outs[i];
        if (rule->definition != NULL && !bytes_equal(bytes_string(rule->definition),
                                                     value_member_string(history, "definition")))
            continue;
        if (bytes_equal(kind, BYTES_LITERAL("event-emitted")) &&
            selection_has(rule->emitted, value_member_string(history, "type")))
            TRY(emitted_export(exporting, rule->topic, history));
        if (rule_has_history(rule, kind))
            TRY(history_export(exporting, rule->topic, history));
    }
    return PAWL_OK;
}

enum pawl_error page_export(const struct mapping *mapping, const char *namespace_name,
                            struct bytes page, uint64_t reported_index, struct arena *arena,
                            struct exports *exports_out)
{
    struct exporting exporting = {.mapping = mapping,
                                  .namespace_name = namespace_name,
                                  .arena = arena,
                                  .exports = exports_out};
    struct node_elements events = node_elements_of(value_member(page, "events"));
    struct bytes history;
    *exports_out = (struct exports){0};
    enum pawl_error error = gaps_export(&exporting, page, reported_index);
    while (error == PAWL_OK && node_element_next(&events, &history))
        error = rules_apply(&exporting, history);
    buffer_done(&exporting.event);
    return error;
}
