/* The cluster lists versions, without their documents. So a page reads chunks of that list, and the
 * latest release of each name in them. A cursor is "NAME:AFTER": the last name that was examined,
 * and the cluster's cursor of the chunk in which to continue. */
#include "programs/gateway/mcp/list.h"

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/mcp/definitions.h"
#include "programs/gateway/mcp/manual.h"
#include "programs/gateway/mcp/operations.h"

/* Some clients read only the first page, so it is large. */
enum { CHUNK_VERSIONS = 1000, PAGE_CALLS_MAX = 1000, PAGE_BYTES = 256 << 10, CURSOR_BYTES = 512 };

struct listing {
    const struct rpc *rpc;
    struct buffer tools;
    struct buffer chunk;
    struct members versions; /* in the chunk */
    char name[CURSOR_BYTES], after[CURSOR_BYTES];
    uint32_t call_count;
};

static void listing_end(struct request *request)
{
    struct listing *listing = request->state;
    buffer_done(&listing->tools);
    buffer_done(&listing->chunk);
}

static void text_copy(struct bytes text, char out[CURSOR_BYTES])
{
    const size_t size = text.size < CURSOR_BYTES ? text.size : CURSOR_BYTES - 1;
    if (size > 0)
        memcpy(out, text.data, size);
    out[size] = '\0';
}

static void page_reply(struct request *request, bool has_more)
{
    struct listing *listing = request->state;
    struct buffer response = {.is_failed = listing->tools.is_failed || listing->chunk.is_failed};
    rpc_result_begin(listing->rpc, &response);
    text_append(&response, "\"tools\":[");
    buffer_append(&response, listing->tools.data, listing->tools.size);
    text_append(&response, "]");
    if (has_more) {
        struct buffer cursor = {0};
        text_append(&cursor, listing->name);
        text_append(&cursor, ":");
        text_append(&cursor, listing->after);
        text_append(&response, ",\"nextCursor\":");
        rpc_string_write(buffer_bytes(&cursor), &response);
        response.is_failed |= cursor.is_failed;
        buffer_done(&cursor);
    }
    rpc_caching_write(listing->rpc, &response);
    rpc_result_end(listing->rpc, &response);
    listing_end(request);
    mcp_reply_take(request, 200, &response);
}

static bool is_page_full(const struct listing *listing)
{
    return listing->call_count >= PAGE_CALLS_MAX || listing->tools.size >= PAGE_BYTES;
}

static void chunk_continue(struct request *request);

static void on_definition(struct request *request, struct pawl_answer *answer)
{
    struct listing *listing = request->state;
    if (pawl_answer_error(answer) == PAWL_OK)
        definition_tool_write(request, answer_value(answer), &listing->tools);
    else if (pawl_answer_error(answer) != PAWL_E_NOT_FOUND && request_relay_error(request, answer))
        return;
    chunk_continue(request);
}

static void on_chunk(struct request *request, struct pawl_answer *answer)
{
    struct listing *listing = request->state;
    if (request_relay_error(request, answer))
        return;
    buffer_reset(&listing->chunk);
    pack_value(&listing->chunk, answer_value(answer));
    listing->versions = members_of(value_member(buffer_bytes(&listing->chunk), "definitions"));
    chunk_continue(request);
}

static void chunk_ask(struct request *request)
{
    struct listing *listing = request->state;
    const struct pawl_list list = {.size = sizeof list,
                                   .limit = CHUNK_VERSIONS,
                                   .after = listing->after[0] != '\0' ? listing->after : NULL,
                                   .after_bytes = strlen(listing->after)};
    listing->call_count++;
    REQUEST_CALL(request, on_chunk, pawl_definition_list, &list);
}

static void chunk_continue(struct request *request)
{
    struct listing *listing = request->state;
    while (members_next(&listing->versions)) {
        const struct bytes name = value_map_string(listing->versions.value, BYTES_LITERAL("name"));
        if (bytes_compare(name, bytes_string(listing->name)) <= 0)
            continue;
        if (is_page_full(listing)) {
            page_reply(request, true);
            return;
        }
        text_copy(name, listing->name);
        listing->call_count++;
        REQUEST_CALL(request, on_definition, pawl_definition_show, listing->name, NULL);
        return;
    }
    const struct bytes next =
        value_map_string(buffer_bytes(&listing->chunk), BYTES_LITERAL("next"));
    text_copy(next, listing->after);
    if (next.size == 0 || is_page_full(listing))
        page_reply(request, next.size > 0);
    else
        chunk_ask(request);
}

static bool cursor_read(struct bytes cursor, struct listing *listing)
{
    struct bytes rest;
    if (!value_string(cursor, &rest) || rest.size >= CURSOR_BYTES)
        return false;
    const struct bytes name = text_split(&rest, ':');
    text_copy(name, listing->name);
    text_copy(rest, listing->after);
    return rest.data != NULL && definition_tool_is_name(name);
}

void tools_list(struct request *request, const struct rpc *rpc, struct bytes whoami)
{
    const struct bytes cursor = value_member(rpc->params, "cursor");
    struct listing *listing = request->state = request_alloc(request, sizeof *listing);
    if (listing == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    listing->rpc = rpc;
    request_on_end(request, listing_end);
    if (value_kind_of(cursor) == VALUE_NULL) {
        manual_tools_write(&listing->tools);
        operation_tools_write(request, whoami, &listing->tools);
    } else if (!cursor_read(cursor, listing)) {
        mcp_reject(request, rpc, 200, RPC_INVALID_PARAMS,
                   "the cursor must be the nextCursor of an earlier page");
        return;
    }
    if (mcp_permits(request, whoami, "start,read"))
        chunk_ask(request);
    else
        page_reply(request, false);
}
