#include "programs/common/shell/described.h"

#include <stdio.h>

#include "programs/common/shell/print.h"
#include "proto/large/summary.h"
#include "proto/text/json.h"

static bool has_summary(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_handle handle;
    struct bytes summary;

    return summary_next(&cursor, &summary, &handle);
}

static void text_append(const char *text, struct buffer *out)
{
    buffer_append(out, text, strlen(text));
}

static void count_append(uint32_t count, struct buffer *out)
{
    char group[8];
    if (count >= 1000)
        count_append(count / 1000, out);
    snprintf(group, sizeof group, count >= 1000 ? ",%03u" : "%u", count % 1000);
    text_append(group, out);
}

static void description_append(const struct value_handle *handle, struct buffer *out)
{
    const bool is_array = handle->kind == VALUE_ARRAY, is_map = handle->kind == VALUE_MAP;
    char size[SIZE_TEXT_BYTES], id[MEMBER_ID_TEXT_BYTES];
    size_write(handle->size, size);
    member_id_format(handle->id, id);

    text_append(is_array ? "<array of " : is_map ? "<object of " : "<string of ", out);
    count_append(handle->length, out);
    text_append(is_array ? " item" : is_map ? " member" : " character", out);
    text_append(handle->length == 1 ? ", " : "s, ", out);
    text_append(size, out);
    text_append(", ID ", out);
    text_append(id, out);
    text_append(">", out);
}

void described_json_write(struct bytes value, struct buffer *out)
{
    struct value_handle handle;
    if (summary_read(value, &handle)) {
        description_append(&handle, out);
        return;
    }
    if (!has_summary(value)) {
        json_write(value, JSON_COMPACT, out);
        return;
    }

    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    struct bytes part;
    const bool is_map = value_next(&cursor, &head) == PAWL_OK && head.kind == VALUE_MAP;
    text_append(is_map ? "{" : "[", out);
    for (size_t i = 0; cursor.at != cursor.end && value_take(&cursor, &part) == PAWL_OK; i++) {
        text_append(i == 0 ? "" : is_map && i % 2 == 1 ? ":" : ",", out);
        described_json_write(part, out);
    }
    text_append(is_map ? "}" : "]", out);
}

void download_hint_print(struct bytes answer)
{
    if (has_summary(answer))
        hint_print("pawl wf value WORKFLOW ID prints a large value");
}
