/* Who may do what, and the audit trail. */
#include "workflow/query/query.h"
#include "workflow/query/scan/answer.h"

#include "proto/messages/issued.h"
#include "workflow/run/eval/cache.h"
#include "workflow/time/time.h"

enum { PAGE_DEFAULT = 50, PAGE_MAX = 1000 };

static uint32_t page_size(const struct msg_list *list)
{
    const uint32_t limit = list->limit == 0 ? PAGE_DEFAULT : list->limit;
    return limit > PAGE_MAX ? PAGE_MAX : limit;
}

/* ---- a credential ---- */

static void time_or_null(struct buffer *out, const char *name, uint64_t us)
{
    pack_text(out, name);
    if (us != 0)
        time_pack(us, out);
    else
        pack_null(out);
}

static void rights_pack(struct buffer *out, const struct list *rights)
{
    const struct right *right = rights->elements;
    struct buffer text = {0};
    pack_text(out, "can");
    pack_array(out, (uint32_t)rights->count);
    for (size_t i = 0; i < rights->count; i++) {
        buffer_reset(&text);
        right_write(&right[i], &text);
        pack_string(out, buffer_bytes(&text));
    }
    buffer_done(&text);
}

static void digits_pack(struct buffer *out, struct bytes bytes)
{
    static const char digits[] = "0123456789abcdef";
    char text[2 * KEY_BYTES];
    for (size_t i = 0; i < bytes.size && i < KEY_BYTES; i++) {
        text[2 * i] = digits[bytes.data[i] >> 4];
        text[2 * i + 1] = digits[bytes.data[i] & 15];
    }
    pack_string(out, bytes_of(text, 2 * bytes.size));
}

/* As people compare keys: the first half is enough. */
static void key_pack(struct buffer *out, struct bytes key)
{
    digits_pack(out, bytes_of(key.data, key.size / 2));
}

static const char *kind_text(uint8_t kind)
{
    static const char *const kinds[] = {[CREDENTIAL_PERSON] = "person",
                                        [CREDENTIAL_SERVICE] = "service",
                                        [CREDENTIAL_WORKER] = "worker",
                                        [CREDENTIAL_TOKEN] = "token"};
    return kind > 0 && kind <= CREDENTIAL_TOKEN ? kinds[kind] : "local";
}

static void credential_pack(struct buffer *out, struct bytes key, const struct credential_row *row)
{
    const struct bytes *nodes = row->nodes.elements;
    pack_map(out, 9u + (row->groups.count > 0) + (row->email.size > 0) + row->is_blocked);
    if (row->is_blocked) {
        pack_text(out, "blocked");
        pack_bool(out, true);
    }
    pack_pair_string(out, "name", row->name);
    if (row->email.size > 0)
        pack_pair_string(out, "email", row->email);
    if (row->groups.count > 0) {
        pack_text(out, "groups");
        pack_array(out, (uint32_t)row->groups.count);
    }
    for (size_t i = 0; i < row->groups.count; i++)
        pack_string(out, ((const struct bytes *)row->groups.elements)[i]);
    pack_text(out, "kind");
    pack_text(out, kind_text(row->kind));
    pack_text(out, "key");
    key_pack(out, key);
    rights_pack(out, &row->rights);
    pack_pair_string(out, "createdBy", row->created_by);
    time_or_null(out, "createdAt", row->created_us);
    time_or_null(out, "expiresAt", row->expires_us);
    pack_text(out, "nodes");
    pack_array(out, (uint32_t)row->nodes.count);
    for (size_t i = 0; i < row->nodes.count; i++)
        pack_string(out, nodes[i]);
    pack_text(out, "used");
    pack_bool(out, !id128_is_none(row->joined));
}

enum pawl_error wf_whoami(struct engine *engine, const struct credential_row *row, struct bytes key,
                          struct arena *arena, struct bytes *answer_out)
{
    struct query query = {.arena = arena, .scratch = engine_scratch(engine)};
    const size_t begin = query.scratch->size;
    credential_pack(query.scratch, key, row);
    return query_answer_take(&query, begin, answer_out);
}

/* ---- pages ---- */

struct page {
    const struct row *rows;
    size_t count, limit;
    uint32_t packed_count;
    bool is_by_name; /* of issued credentials: `next` is the last name */
    size_t begin;    /* of its packed elements in the scratch buffer */
};

/* The elements are packed first. `next` is the last key, in hexadecimal digits. */
static enum pawl_error page_answer(struct query *query, const char *name, const struct page *page,
                                   struct bytes *answer_out)
{
    struct bytes elements = {NULL, 0};
    if (page->packed_count > 0)
        TRY(query_answer_take(query, page->begin, &elements));
    pack_map(query->scratch, 2);
    pack_text(query->scratch, name);
    pack_array(query->scratch, page->packed_count);
    buffer_append(query->scratch, elements.data, elements.size);
    pack_text(query->scratch, "next");
    if (page->count == page->limit && page->is_by_name)
        pack_string(query->scratch, issued_suffix(page->rows[page->count - 1].key));
    else if (page->count == page->limit)
        digits_pack(query->scratch, page->rows[page->count - 1].key);
    else
        pack_null(query->scratch);
    return query_answer_take(query, page->begin, answer_out);
}

static int digit_of(uint8_t byte)
{
    return byte >= '0' && byte <= '9'   ? byte - '0'
           : byte >= 'a' && byte <= 'f' ? byte - 'a' + 10
                                        : -1;
}

/* What a page before has given as its `next`: the key, of this many bytes, or none. */
static enum pawl_error after_read(struct query *query, struct bytes after, size_t size,
                                  struct bytes *key_out)
{
    uint8_t *key = arena_alloc(query->arena, size);
    bool is_sound = after.size == 2 * size;
    *key_out = bytes_of(NULL, 0);
    if (after.size == 0)
        return PAWL_OK;
    for (size_t i = 0; is_sound && i < size; i++) {
        const int high = digit_of(after.data[2 * i]), low = digit_of(after.data[2 * i + 1]);
        is_sound = high >= 0 && low >= 0;
        key[i] = (uint8_t)(high * 16 + low);
    }
    if (!is_sound)
        return diag_fail(query->diag, PAWL_E_INVALID,
                         "'after' must be the `next` of an earlier page");
    *key_out = bytes_of(key, size);
    return PAWL_OK;
}

static void group_add(struct list *list, struct bytes group)
{
    struct bytes *groups = list->elements;
    for (size_t i = 0; i < list->count; i++)
        if (bytes_equal(groups[i], group))
            return;
    groups[list->count++] = group;
}

static void list_grow(struct arena *arena, struct list *list, size_t more, size_t element_bytes)
{
    void *elements = arena_array(arena, list->count + more + 1, element_bytes);
    if (list->count > 0)
        memcpy(elements, list->elements, list->count * element_bytes);
    list->elements = elements;
}

/* A name is listed once, with the permissions and groups of all its credentials. */
static enum pawl_error scoped_merge(struct query *query, struct bytes key,
                                    struct credential_row *row)
{
    struct credential_row scoped;
    TRY(changes_get_row(&query->rows, TABLE_CREDENTIAL, issued_key_of(query->arena, key),
                        &schema_credential_row, &scoped));
    const struct right *rights = scoped.rights.elements;
    const struct bytes *groups = scoped.groups.elements;
    if (!issued_share_issuer(row, &scoped))
        return PAWL_OK;
    list_grow(query->arena, &row->rights, scoped.rights.count, sizeof *rights);
    list_grow(query->arena, &row->groups, scoped.groups.count, sizeof *groups);
    const struct list earlier = row->rights;
    for (size_t i = 0; i < scoped.rights.count; i++)
        if (!rights_cover(&earlier, &rights[i]))
            ((struct right *)row->rights.elements)[row->rights.count++] = rights[i];
    for (size_t i = 0; i < scoped.groups.count && row->groups.count < GROUPS_MAX; i++)
        group_add(&row->groups, groups[i]);
    return PAWL_OK;
}

/* Packs a row of ISSUED_BY_NAME, unless the credential has lost its issuer. */
static enum pawl_error issued_pack(struct query *query, struct bytes value, struct page *page)
{
    struct credential_row row, issuer;
    TRY(codec_decode(&schema_credential_row, value, query->arena, &row, query->diag));
    if (!row.is_blocked) {
        TRY(changes_get_row(&query->rows, TABLE_CREDENTIAL, issued_key_of(query->arena, row.key),
                            &schema_credential_row, &row));
        const enum pawl_error error = changes_get_row(&query->rows, TABLE_CREDENTIAL, row.issuer,
                                                      &schema_credential_row, &issuer);
        if (error == PAWL_E_NOT_FOUND || (error == PAWL_OK && !issued_is_backed(&row, &issuer, 0)))
            return PAWL_OK;
        TRY(error);
    }
    for (size_t at = 0; at < row.scoped_keys.size; at += KEY_BYTES)
        TRY(scoped_merge(query, bytes_of(row.scoped_keys.data + at, KEY_BYTES), &row));
    credential_pack(query->scratch, row.key, &row);
    page->packed_count++;
    return PAWL_OK;
}

static enum pawl_error query_issued(struct query *query, const struct msg_list *list,
                                    struct bytes *answer_out)
{
    const struct view *view = query->rows.view;
    struct page page = {
        .limit = page_size(list), .begin = query->scratch->size, .is_by_name = true};
    struct row *rows = arena_array(query->arena, page.limit, sizeof *rows);
    if (list->query.size > NAME_BYTES_MAX || list->after.size > NAME_BYTES_MAX)
        return diag_fail(query->diag, PAWL_E_INVALID, "a credential name has at most %d bytes",
                         NAME_BYTES_MAX);
    const struct bytes prefix = issued_key(query->arena, ISSUED_BY_NAME, list->query);
    const struct bytes after =
        arena_next(query->arena, issued_key(query->arena, ISSUED_BY_NAME, list->after));
    const struct bytes end = key_end(query->arena, prefix);
    const struct bytes begin = bytes_compare(after, prefix) > 0 ? after : prefix;
    if (bytes_compare(begin, end) < 0)
        TRY(view->scan(view->self, TABLE_CREDENTIAL, begin, end, page.limit, rows, &page.count));
    page.rows = rows;
    for (size_t i = 0; i < page.count; i++)
        TRY(issued_pack(query, rows[i].value, &page));
    return page_answer(query, "credentials", &page, answer_out);
}

enum pawl_error query_credentials(struct query *query, const struct msg_list *list,
                                  struct bytes *answer_out)
{
    if (bytes_equal(list->status, BYTES_LITERAL("issued")))
        return query_issued(query, list, answer_out);
    const struct view *view = query->rows.view;
    struct page page = {.limit = page_size(list), .begin = query->scratch->size};
    struct row *rows = arena_array(query->arena, page.limit, sizeof *rows);
    struct bytes begin;
    TRY(after_read(query, list->after, KEY_BYTES, &begin));
    if (begin.size > 0)
        begin = key_end(query->arena, begin);
    TRY(view->scan(view->self, TABLE_CREDENTIAL, begin, bytes_of(NULL, 0), page.limit, rows,
                   &page.count));
    while (page.count > 0 && issued_kind_of(rows[page.count - 1].key) != ISSUED_NONE)
        page.count--;
    page.rows = rows;
    for (size_t i = 0; i < page.count; i++) {
        struct credential_row row;
        TRY(codec_decode(&schema_credential_row, rows[i].value, query->arena, &row, query->diag));
        if (list->status.size > 0 && !bytes_equal(list->status, bytes_string(kind_text(row.kind))))
            continue;
        credential_pack(query->scratch, rows[i].key, &row);
        page.packed_count++;
    }
    return page_answer(query, "credentials", &page, answer_out);
}

/* ---- the audit trail ---- */

static void act_pack(struct buffer *out, struct bytes number, const struct audit_row *row)
{
    pack_map(out, 6u + (row->reason.size > 0) + (row->namespace_name.size > 0) + (row->count > 0));
    pack_pair_unsigned(out, "number", be64_get(number.data));
    pack_text(out, "at");
    time_pack(row->at_us, out);
    pack_pair_string(out, "by", row->by);
    pack_text(out, "key");
    key_pack(out, row->key);
    pack_pair_string(out, "act", row->act);
    pack_pair_string(out, "detail", row->detail);
    if (row->reason.size > 0)
        pack_pair_string(out, "reason", row->reason);
    if (row->namespace_name.size > 0)
        pack_pair_string(out, "namespace", row->namespace_name);
    if (row->count > 0)
        pack_pair_unsigned(out, "count", row->count);
}

enum pawl_error query_audit(struct query *query, const struct msg_list *list,
                            struct bytes *answer_out)
{
    const struct view *view = query->rows.view;
    struct page page = {.limit = page_size(list), .begin = query->scratch->size};
    struct row *rows = arena_array(query->arena, page.limit, sizeof *rows);
    struct bytes end, first = key_audit(query->arena, 1); /* 0 is none */
    if (view->scan_back == NULL)
        return diag_fail(query->diag, PAWL_E_UNSUPPORTED, "lists need the view of a snapshot");
    TRY(after_read(query, list->after, sizeof(uint64_t), &end));
    TRY(view->scan_back(view->self, TABLE_AUDIT, first, end, page.limit, rows, &page.count));
    page.rows = rows;
    for (size_t i = 0; i < page.count; i++) {
        struct audit_row row;
        TRY(codec_decode(&schema_audit_row, rows[i].value, query->arena, &row, query->diag));
        act_pack(query->scratch, rows[i].key, &row);
        page.packed_count++;
    }
    return page_answer(query, "acts", &page, answer_out);
}
