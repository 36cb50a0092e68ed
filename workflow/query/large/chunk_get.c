#include "workflow/query/large/chunk_get.h"

#include "proto/reasons/reasons.h"
#include "workflow/rows/find.h"
#include "workflow/rows/values/member_row.h"

static enum pawl_error assignment_find(struct query *query, const struct msg_chunk_get *get,
                                       struct handout_row *handout_out)
{
    const enum pawl_error error = changes_get_row(
        &query->rows, TABLE_HANDOUT, key_handout(query->arena, get->session, &get->fence),
        &schema_handout_row, handout_out);
    if (error == PAWL_E_NOT_FOUND)
        return diag_fail(query->diag, PAWL_E_STALE, "this worker no longer holds the step");
    return error;
}

static enum pawl_error chunk_answer(struct query *query, const struct msg_chunk_get *get,
                                    struct id128 run, struct bytes *answer_out)
{
    struct bytes nothing;
    if (get->id.size != MEMBER_ID_BYTES)
        return diag_fail(query->diag, PAWL_E_INVALID, "the ID of a large member has %d bytes",
                         MEMBER_ID_BYTES);
    const enum pawl_error error = changes_get(
        &query->rows, TABLE_HOLDER, key_holder(query->arena, run, get->id.data), &nothing);
    if (error == PAWL_E_NOT_FOUND)
        return query_fail(query, error, REASON(LARGE_MEMBER_NOT_FOUND),
                          "the run has no large member with this ID");
    TRY(error);

    struct large_member member;
    TRY(large_member_find(&query->rows, get->id.data, &member));
    if (get->index >= member.row.chunk_count)
        return diag_fail(query->diag, PAWL_E_INVALID, "the member has no chunk %u", get->index);

    struct bytes chunk;
    TRY(changes_get(&query->rows, TABLE_CHUNK, key_chunk(query->arena, get->id.data, get->index),
                    &chunk));

    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    pack_map(out, 3);
    pack_pair_unsigned(out, "size", member.handle.size);
    pack_text(out, "handle");
    pack_value(out, member.row.handle);
    pack_text(out, "data");
    pack_binary(out, chunk);
    return query_answer_take(query, begin, answer_out);
}

enum pawl_error query_chunk(struct query *query, enum request_kind kind, struct bytes body,
                            struct bytes *answer_out, struct id128 *run_out)
{
    struct msg_chunk_get get;
    TRY(codec_decode(&schema_chunk_get, body, query->arena, &get, query->diag));
    struct handout_row handout = {.run = get.run};
    if (kind != REQUEST_CHUNK_GET)
        TRY(assignment_find(query, &get, &handout));

    /* The caller's permission was checked for this namespace, or else for all. */
    const struct bytes scope = chunk_get_scope(kind, &get);
    struct query_run run = {.id = handout.run};
    const enum pawl_error error = find_header(&query->rows, run.id, &run.row);
    if (error == PAWL_E_NOT_FOUND ||
        (error == PAWL_OK && scope.size > 0 && !bytes_equal(scope, run.row.namespace_name))) {
        char text[37];
        id128_format(run.id, text);
        return query_fail(query, PAWL_E_NOT_FOUND,
                          REASON_WITH(query->arena, RUN_NOT_FOUND, named_string("run", text)),
                          "there is no run %s", text);
    }
    TRY(error);

    TRY(chunk_answer(query, &get, run.id, answer_out));
    if (run_out != nullptr)
        *run_out = run.id;
    return PAWL_OK;
}
