/* Steps that wait for a worker: a line for each type. */
#include "workflow/query/scan/answer.h"
#include "workflow/time/time.h"

enum {
    TYPES_MAX = 1000,
    COUNTED_MAX = 10000, /* of one type; then there are "more than" that */
    QUEUES_MAX = 1000,   /* of one type, in which the oldest step is looked for */
    LOOKED_AT_MAX = 100000,
};

static const enum row_table tables[] = {TABLE_READY, TABLE_SET_ASIDE};
enum { TABLES = sizeof tables / sizeof *tables };

struct page {
    struct bytes begin, end; /* keys that are still to be looked at */
    uint32_t count, looked_at;
    uint64_t now_us; /* of who asks; 0: he does not say */
    bool is_done;
};

/* The oldest step of a type is the first one of some queue and priority. row: its very first in the
 * table. It only lowers `since_us_out`. */
static enum pawl_error oldest_find(struct query *query, struct page *page, enum row_table table,
                                   struct row row, struct bytes end, uint64_t *since_us_out)
{
    const struct view *view = query->rows.view;
    for (size_t i = 0, found = 1; i < QUEUES_MAX && found > 0; i++) {
        struct ready_place place;
        if (!key_ready_parse(row.key, &place))
            return PAWL_E_CORRUPT;
        if (place.ready_us < *since_us_out)
            *since_us_out = place.ready_us;
        const struct bytes begin = key_ready_next_priority(query->arena, row.key);
        TRY(view->scan(view->self, table, begin, end, 1, &row, &found));
        page->looked_at++;
    }
    return PAWL_OK;
}

/* Up to the NUL that ends it, which is taken too. */
static struct bytes name_take(struct bytes *key)
{
    const struct bytes name = bytes_of(key->data, strnlen((const char *)key->data, key->size));
    const size_t taken = name.size + (name.size < key->size);
    *key = bytes_of(key->data + taken, key->size - taken);
    return name;
}

/* Those of a type are one behind the other. */
static enum pawl_error type_add(struct query *query, struct page *page)
{
    const struct view *view = query->rows.view;
    struct buffer *out = query->scratch;
    struct row firsts[TABLES] = {};
    struct bytes key = {};
    for (size_t i = 0, found; i < TABLES; i++) {
        TRY(view->scan(view->self, tables[i], page->begin, page->end, 1, &firsts[i], &found));
        if (found == 0)
            firsts[i] = (struct row){}; /* The scan can have left a deleted row there. */
        else if (key.size == 0 || bytes_compare(firsts[i].key, key) < 0)
            key = firsts[i].key;
    }
    page->is_done = key.size == 0;
    if (page->is_done)
        return PAWL_OK;
    struct bytes rest = key;
    pack_map(out, page->now_us != 0 ? 6 : 5);
    pack_pair_string(out, "namespace", name_take(&rest));
    pack_pair_string(out, "type", name_take(&rest));
    const struct bytes prefix = bytes_of(key.data, key.size - rest.size);
    page->begin = key_end(query->arena, prefix);

    uint32_t count = 0;
    uint64_t since_us = UINT64_MAX;
    for (size_t i = 0; i < TABLES; i++) {
        uint32_t more;
        if (!bytes_have_prefix(firsts[i].key, prefix))
            continue;
        TRY(query_count(query, tables[i], prefix, COUNTED_MAX - count, &more));
        TRY(oldest_find(query, page, tables[i], firsts[i], page->begin, &since_us));
        count += more;
    }
    pack_pair_unsigned(out, "waiting", count);
    pack_text(out, "areMore");
    pack_bool(out, count >= COUNTED_MAX);
    pack_text(out, "since");
    time_pack(since_us, out);
    if (page->now_us != 0)
        pack_pair_unsigned(out, "seconds",
                           page->now_us > since_us ? (page->now_us - since_us) / 1000000 : 0);
    page->count++;
    page->looked_at += count;
    return PAWL_OK;
}

static enum pawl_error page_open(struct query *query, struct bytes namespace_name,
                                 struct page *page)
{
    const size_t begin = query->scratch->size;
    if (namespace_name.size == 0)
        return PAWL_OK;
    buffer_append(query->scratch, namespace_name.data, namespace_name.size);
    buffer_append(query->scratch, "", 1);
    TRY(query_answer_take(query, begin, &page->begin));
    page->end = key_end(query->arena, page->begin);
    return PAWL_OK;
}

enum pawl_error query_steps(struct query *query, const struct msg_list *list,
                            struct bytes *answer_out)
{
    struct buffer *out = query->scratch;
    struct bytes lines = {NULL, 0};
    struct page page = {.now_us = list->asked_us};
    TRY(page_open(query, list->namespace_name, &page));
    const size_t begin = out->size;
    while (!page.is_done && page.count < TYPES_MAX && page.looked_at < LOOKED_AT_MAX)
        TRY(type_add(query, &page));
    if (out->size > begin)
        TRY(query_answer_take(query, begin, &lines));
    pack_map(out, 2);
    pack_text(out, "steps");
    pack_array(out, page.count);
    buffer_append(out, lines.data, lines.size);
    pack_text(out, "areMore");
    pack_bool(out, !page.is_done);
    return query_answer_take(query, begin, answer_out);
}
