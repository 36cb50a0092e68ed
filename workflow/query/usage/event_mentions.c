#include "workflow/query/usage/event_mentions.h"

#include <inttypes.h>
#include <stdio.h>

#include "proto/memory/arena_try.h"
#include "proto/text/file_id.h"
#include "workflow/rows/topic.h"

enum { PAGE_EVENT_BYTES = 256 << 10 }; /* a page ends with the event that reaches this */

struct page {
    struct buffer mentions;
    bool is_of_all;     /* it continues into the following namespaces */
    struct bytes space; /* with `last`, the last event that was read */
    struct event_number last;
    bool has_more;
};

static bool is_id_digit(uint8_t byte)
{
    return (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'f');
}

/* Searches the bytes, so that an ID also counts inside a URL or a text of JSON. */
static void mentions_append(struct bytes event, struct buffer *out)
{
    size_t start = 0;
    for (size_t i = 0; i <= event.size; i++) {
        if (i < event.size && is_id_digit(event.data[i]))
            continue;

        if (i - start >= FILE_ID_DIGITS) {
            buffer_append(out, event.data + start, i - start);
            buffer_append(out, " ", 1);
        }
        start = i + 1;
    }
}

/* A cursor is INDEX-ORDINAL, followed by -NAMESPACE in a read of all namespaces. */
static bool cursor_read(struct bytes text, struct page *page)
{
    uint64_t ordinal;
    if (!query_number_take(&text, INT64_MAX, &page->last.index) ||
        !query_number_take(&text, UINT32_MAX - 1, &ordinal))
        return false;

    page->last.ordinal = (uint32_t)ordinal;
    if (!page->is_of_all)
        return text.size == 0;

    page->space = text;
    return text.size <= NAME_BYTES_MAX;
}

/* Starts after `page->last`. The row with number 0 is no event, but the namespace's totals. */
static enum pawl_error page_read(struct query *query, struct page *page)
{
    const struct view *view = query->rows.view;
    const struct bytes end = page->is_of_all ? bytes_of(NULL, 0)
                                             : key_event(query->arena, page->space,
                                                         (struct event_number){UINT64_MAX, 0});

    for (size_t read_bytes = 0; read_bytes < PAGE_EVENT_BYTES;) {
        const struct event_number next = {page->last.index, page->last.ordinal + 1};
        const struct bytes begin = key_event(query->arena, page->space, next);

        struct row row;
        size_t count;
        TRY(view->scan(view->self, TABLE_EVENT, begin, end, 1, &row, &count));
        if (count == 0)
            return PAWL_OK;

        mentions_append(row.value, &page->mentions);
        page->space = bytes_of(row.key.data, strnlen((const char *)row.key.data, row.key.size));
        page->last = key_topic_number(row.key);
        read_bytes += row.key.size + row.value.size;
    }

    page->has_more = true;
    return PAWL_OK;
}

static enum pawl_error page_pack(struct query *query, const struct page *page,
                                 struct bytes *answer_out)
{
    if (page->mentions.is_failed)
        return PAWL_E_NO_MEMORY;

    char next[48 + NAME_BYTES_MAX] = "";
    if (page->has_more)
        snprintf(next, sizeof next, "%" PRIu64 "-%" PRIu32 "%s%.*s", page->last.index,
                 page->last.ordinal, page->is_of_all ? "-" : "",
                 page->is_of_all ? (int)page->space.size : 0, (const char *)page->space.data);

    const size_t begin = query->scratch->size;
    pack_map(query->scratch, 2);
    pack_pair_string(query->scratch, "mentions", buffer_bytes(&page->mentions));
    pack_pair_string(query->scratch, "next", bytes_string(next));
    return query_answer_take(query, begin, answer_out);
}

enum pawl_error query_event_mentions(struct query *query, const struct msg_list *list,
                                     struct bytes *answer_out)
{
    struct page page = {.is_of_all = list->namespace_name.size == 0, .space = list->namespace_name};
    BUFFER_SCOPED(&page.mentions);
    if (list->after.size > 0 && !cursor_read(list->after, &page))
        return diag_fail(query->diag, PAWL_E_INVALID, "the cursor of the events is invalid");

    TRY(page_read(query, &page));
    return page_pack(query, &page, answer_out);
}
