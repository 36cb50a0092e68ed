#include "programs/connect/response_data.h"

#include <assert.h>

#include "programs/connect/call/values.h"
#include "programs/connect/http/classify.h"
#include "programs/connect/http/content.h"
#include "programs/connect/stream/upload.h"
#include "proto/base/utf8.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "proto/value/error_data.h"

/* A code or an ID is of no use in part, so short strings and small maps always stay whole. */
enum { WHOLE_STRING_BYTES = 256, WHOLE_MAP_MEMBERS = 32, STRING_BYTES_PER_ITEM = 4 };

/* ---- the whole body ---- */

/* A released `catch` reads XML with its prefixes, even if the step has `localNames`. So a root with
 * a prefix stays, and its copy with local names stands beside it. */
static void local_root_add(const struct answer *answer, struct buffer *body)
{
    struct buffer local = {0}, both = {0};
    struct bytes name, root, local_name, local_root;
    const bool is_xml =
        content_read_xml(answer->body, answer->type, (struct xml_options){.has_local_names = true},
                         &local, &(struct pawl_diag){0}) == PAWL_OK;
    struct value_cursor members = members_of(buffer_bytes(body));
    struct value_cursor local_members = members_of(is_xml ? buffer_bytes(&local) : value_null);

    if (member_next(&members, &name, &root) &&
        member_next(&local_members, &local_name, &local_root) && !bytes_equal(name, local_name)) {
        pack_map(&both, 2);
        pack_string(&both, local_name);
        pack_value(&both, local_root);
        pack_string(&both, name);
        pack_value(&both, root);
        buffer_done(body);
        *body = both;
    }
    buffer_done(&local);
}

static void body_parse(const struct call *call, struct buffer *out)
{
    const struct answer *answer = &call->response.answer;
    struct buffer text = {0};
    response_body_pack(answer->body, answer->type, out);
    if (!out->is_failed && value_map_is_true(call->arguments, KEY("localNames")))
        local_root_add(answer, out);

    if (answer->body.size > 0 && value_kind_of(buffer_bytes(out)) == VALUE_NULL &&
        content_decode(answer->body, answer->type, &text, NULL)) {
        buffer_reset(out);
        pack_string(out, buffer_bytes(&text));
    }
    buffer_done(&text);
}

/* Returns the reference, or an empty view. The step's own failure matters more than this one. */
static struct bytes body_store(struct call *call, struct bytes body)
{
    struct buffer json = {0}, packed = {0};
    struct file_reference reference;
    json_write(body, JSON_COMPACT, &json);

    if (!json.is_failed &&
        file_store_put(call->connector->store, upload_space(call), buffer_bytes(&json),
                       KEY("response.json"), KEY("application/json"), &reference,
                       &(struct pawl_diag){0}) == PAWL_OK)
        file_reference_pack(&reference, &packed);
    buffer_done(&json);
    return arena_take(&call->arena, &packed);
}

/* ---- a part of it ---- */

/* NOLINTNEXTLINE(misc-no-recursion): `depth` limits it */
static void value_shorten(struct bytes value, size_t items_max, unsigned depth, struct buffer *out)
{
    struct bytes text, name, item;

    if (value_string(value, &text)) {
        pack_string(out, utf8_cut(text, WHOLE_STRING_BYTES + STRING_BYTES_PER_ITEM * items_max));
    } else if (depth >= ERROR_DATA_DEPTH_MAX) {
        pack_null(out);
    } else if (value_kind_of(value) == VALUE_ARRAY) {
        const struct counted list = counted_array(out);
        struct value_cursor rest = elements_of(value);
        for (size_t i = 0; i < items_max && !out->is_failed && element_next(&rest, &item); i++)
            value_shorten(item, items_max, depth + 1, out);
        counted_close(list);
    } else if (value_kind_of(value) == VALUE_MAP) {
        const struct counted map = counted_map(out);
        struct value_cursor rest = members_of(value);
        for (size_t left = WHOLE_MAP_MEMBERS + items_max;
             left > 0 && !out->is_failed && member_next(&rest, &name, &item); left--) {
            pack_string(out, name);
            value_shorten(item, items_max, depth + 1, out);
        }
        counted_close(map);
    } else {
        pack_value(out, value);
    }
}

/* What the data has besides the status. An empty view is absent. */
struct parts {
    struct bytes body, headers, file;
};

/* Returns false if the data does not fit. With SIZE_MAX as `items_max`, the body stays whole. */
static bool data_set(struct call *call, struct parts parts, size_t items_max)
{
    struct buffer out = {.limit = ERROR_DATA_BYTES_MAX};
    const struct counted map = counted_map(&out);
    pack_optional_unsigned(&out, "status", (uint64_t)call->response.answer.status);
    pack_optional_value(&out, "failedItems", call->response.failed_items);
    pack_optional_flag(&out, "truncated", items_max != SIZE_MAX);
    pack_optional_value(&out, "file", parts.file);

    pack_text(&out, "body");
    if (items_max == SIZE_MAX)
        pack_value(&out, parts.body);
    else
        value_shorten(parts.body, items_max, 1, &out);
    pack_optional_value(&out, "headers", parts.headers);
    counted_close(map);

    const struct bytes data = arena_take(&call->arena, &out);
    if (data.data == NULL || !error_data_fits(data))
        return false;
    call->problem.data_msgpack = data.data;
    call->problem.data_msgpack_bytes = data.size;
    return true;
}

static bool shortened_set(struct call *call, struct bytes body)
{
    const bool is_only_record =
        call->problem.effect != PAWL_EFFECT_NONE && !call->problem.is_retryable;
    const struct bytes file = is_only_record ? body_store(call, body) : bytes_of(NULL, 0);

    for (size_t items_max = ERROR_DATA_BYTES_MAX / STRING_BYTES_PER_ITEM; items_max > 0;
         items_max = items_max * 2 / 3)
        if (data_set(call, (struct parts){.body = body, .file = file}, items_max))
            return true;
    return data_set(call, (struct parts){.body = value_null, .file = file}, 0);
}

/* The headers get only the space that the whole body leaves. */
static bool whole_set(struct call *call, struct bytes body)
{
    struct buffer packed = {0};
    if (call->response.answer.status != 0)
        response_headers_pack(call, &call->response.answer, NULL, &packed);
    const struct bytes headers = arena_take(&call->arena, &packed);

    return data_set(call, (struct parts){.body = body, .headers = headers}, SIZE_MAX) ||
           data_set(call, (struct parts){.body = body}, SIZE_MAX);
}

void response_data_attach(struct call *call)
{
    const struct step_response *response = &call->response;
    struct buffer parsed = {0}, masked = {0};
    assert(call->problem.type != NULL && call->problem.data_msgpack == NULL);
    if (response->answer.status == 0 && response->message.size == 0)
        return;

    if (response->message.size > 0)
        pack_value(&parsed, response->message);
    else
        body_parse(call, &parsed);
    (void)masks_write_value(&call->masks, buffer_bytes(&parsed), &masked);

    const struct bytes body = buffer_bytes(&masked);
    call->problem.is_data_omitted = parsed.is_failed || masked.is_failed ||
                                    !(whole_set(call, body) || shortened_set(call, body));
    buffer_done(&parsed);
    buffer_done(&masked);
}
