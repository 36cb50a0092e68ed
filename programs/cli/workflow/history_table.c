#include "programs/cli/workflow/history_table.h"

#include <stdio.h>

#include "programs/common/shell/print.h"
#include "proto/reasons/details.h"
#include "proto/reasons/legacy.h"
#include "workflow/definition/read/node.h"

/* The titles are padded to their longest value, so that all pages align. */
#define TIME_TITLE  "TIME                    "
#define EVENT_TITLE "EVENT                      "

enum { DETAILS_WIDTH = 120 - (sizeof TIME_TITLE + 1) - (sizeof EVENT_TITLE + 1) };

static void part_append(struct buffer *out, const char *label, struct bytes value)
{
    struct bytes text;
    if (value.size == 0 || value_kind_of(value) == VALUE_NULL)
        return;
    buffer_append(out, " ", out->size > 0);
    buffer_append(out, label, strlen(label));
    if (value_string(value, &text))
        buffer_append(out, text.data, text.size);
    else
        described_json_write(value, out);
}

/* The type of an error would fill the line, so its message stands for it. */
static struct bytes error_message(struct bytes event)
{
    static const char *const types[] = {"step-failed", "compensation-step-failed", "task-faulted",
                                        "fault-caught", "workflow-faulted"};
    const struct bytes error = value_map_part(event, BYTES_LITERAL("value"));
    const struct bytes detail = value_map_part(error, BYTES_LITERAL("detail"));
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++)
        if (bytes_equal(value_map_string(event, BYTES_LITERAL("event")), bytes_string(types[i])))
            return detail.size > 0 ? detail : value_map_part(error, BYTES_LITERAL("title"));
    return bytes_of(NULL, 0);
}

static void summary_write(struct bytes event, struct buffer *out)
{
    const struct bytes attempt = value_map_part(event, BYTES_LITERAL("attempt"));
    const struct bytes message = error_message(event);
    int64_t number;
    part_append(out, "", value_map_part(event, BYTES_LITERAL("task")));
    part_append(out, "items=", value_map_part(event, BYTES_LITERAL("items")));
    part_append(out, "type=", value_map_part(event, BYTES_LITERAL("type")));
    if (attempt.size > 0 && value_integer(attempt, &number) && number > 1)
        part_append(out, "attempt=", attempt);
    part_append(out, "dueAt=", value_map_part(event, BYTES_LITERAL("dueAt")));
    part_append(out, "detail=", value_map_part(event, BYTES_LITERAL("detail")));
    part_append(out, "warning=", value_map_part(event, BYTES_LITERAL("warning")));
    part_append(out, "actor=", value_map_part(event, BYTES_LITERAL("actor")));
    const bool is_exit =
        bytes_equal(value_map_string(event, BYTES_LITERAL("detail")), BYTES_LITERAL(DETAIL_EXIT));
    if (message.size > 0)
        part_append(out, is_exit ? "outcome=" : "error=", message);
    else
        part_append(out, "value=", value_map_part(event, BYTES_LITERAL("value")));
}

/* Returns the size of the longest prefix that fits. A character of three or more bytes counts as
 * two columns, which many of them take. */
static size_t prefix_size(struct bytes text, size_t width_max)
{
    size_t width = 0;
    for (size_t i = 0; i < text.size; i++) {
        width += text.data[i] >= 0xe0 ? 2 : (text.data[i] & 0xc0) != 0x80;
        if (width > width_max)
            return i;
    }
    return text.size;
}

static void row_pack(struct bytes event, struct buffer *out)
{
    struct buffer summary = {0};
    summary_write(event, &summary);
    if (prefix_size(buffer_bytes(&summary), DETAILS_WIDTH) < summary.size) {
        summary.size = prefix_size(buffer_bytes(&summary), DETAILS_WIDTH - 3);
        buffer_append(&summary, "...", 3);
    }
    pack_map(out, 3);
    pack_pair_string(out, "time", value_map_string(event, BYTES_LITERAL("time")));
    pack_pair_string(out, "event", value_map_string(event, BYTES_LITERAL("event")));
    pack_pair_string(out, "summary", buffer_bytes(&summary));
    buffer_done(&summary);
}

/* The stored details of a compensation say "undo" and "2 undone", and JSON keeps them. */
static void detail_pack(struct bytes type, struct bytes value, struct buffer *out)
{
    struct bytes text = {0};
    char counted[32];
    (void)value_string(value, &text);
    const struct bytes count = legacy_compensation_count(text);
    if (bytes_equal(type, BYTES_LITERAL("step-scheduled")) &&
        bytes_equal(text, BYTES_LITERAL(DETAIL_COMPENSATION))) {
        pack_text(out, "compensation");
    } else if (bytes_equal(type, BYTES_LITERAL("compensation-completed")) && count.size > 0) {
        snprintf(counted, sizeof counted, "%.*s compensated", TEXT_OF(count));
        pack_text(out, counted);
    } else {
        pack_value(out, value);
    }
}

static void event_pack(struct bytes event, struct buffer *out)
{
    struct node_pairs pairs = node_pairs_of(event);
    struct node_pair pair;
    pack_map(out, pairs.left);
    while (node_pair_next(&pairs, &pair)) {
        pack_string(out, pair.key);
        if (bytes_equal(pair.key, BYTES_LITERAL("detail")))
            detail_pack(value_map_string(event, BYTES_LITERAL("event")), pair.value, out);
        else
            pack_value(out, pair.value);
    }
}

void history_table_print(struct bytes events, bool has_titles, bool is_wide)
{
    const struct column columns[] = {
        {TIME_TITLE, "time"}, {EVENT_TITLE, "event"}, {"DETAILS", is_wide ? NULL : "summary"}, {0}};
    struct buffer converted = {0}, worded = {0}, rows = {0};
    struct bytes event;
    names_convert(API_HistoryEvent, events, &converted);
    struct node_elements elements = node_elements_of(buffer_bytes(&converted));
    pack_array(&rows, elements.left);
    while (node_element_next(&elements, &event)) {
        worded.size = 0;
        event_pack(event, is_wide ? &rows : &worded);
        if (!is_wide && !worded.is_failed)
            row_pack(buffer_bytes(&worded), &rows);
    }
    rows.is_failed |= worded.is_failed;
    (has_titles ? table_print : rows_print)(buffer_bytes(&rows), columns);
    buffer_done(&worded);
    buffer_done(&rows);
    buffer_done(&converted);
}
