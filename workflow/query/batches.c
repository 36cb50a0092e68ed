/* What is asked of many runs, and how far that has come. */
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/query/scan/answer.h"
#include "workflow/query/scan/batching.h"
#include "workflow/run/commands/batch.h"

enum { BATCHES_MAX = 1000 }; /* of one answer */

/* Of one alone: how many runs are left for it. */
static enum pawl_error left_pack(struct query *query, const struct batch *batch)
{
    uint64_t left = 0;
    bool are_more = false;
    if (batch->row.end.state == 0)
        TRY(wf_batch_left(query->engine, query->rows.view, &batch->row, &batch->progress,
                          query->arena, &left, &are_more));
    pack_pair_unsigned(query->scratch, "left", left);
    pack_text(query->scratch, "leftAreMore");
    pack_bool(query->scratch, are_more);
    return PAWL_OK;
}

static enum pawl_error one_pack(struct query *query, const struct msg_batch *wanted)
{
    char id[37];
    struct batch batch;
    const struct bytes namespace_name =
        wanted->namespace_name.size > 0 ? wanted->namespace_name : BYTES_LITERAL("default");
    const enum pawl_error error = wf_batch_get(&query->rows, namespace_name, wanted->batch, &batch);
    id128_format(wanted->batch, id);
    if (error == PAWL_E_NOT_FOUND)
        return query_fail(query, error,
                          REASON_WITH(query->arena, BATCH_NOT_FOUND, named_string("batch", id)),
                          "there is no batch %s in namespace \"%.*s\"", id,
                          (int)namespace_name.size, (const char *)namespace_name.data);
    TRY(error);
    pack_array(query->scratch, 1);
    const struct counted answer = counted_map(query->scratch);
    wf_batch_pack(query->scratch, &batch);
    TRY(left_pack(query, &batch));
    counted_close(answer);
    return PAWL_OK;
}

static enum pawl_error row_pack(struct query *query, const struct row *stored)
{
    struct batch batch;
    struct id128 id;
    const size_t at = stored->key.size - sizeof id.byte;
    if (stored->key.size <= sizeof id.byte)
        return PAWL_E_CORRUPT;
    memcpy(id.byte, stored->key.data + at, sizeof id.byte);
    TRY(wf_batch_get(&query->rows, bytes_of(stored->key.data, at - 1), id, &batch));
    const struct counted answer = counted_map(query->scratch);
    wf_batch_pack(query->scratch, &batch);
    counted_close(answer);
    return PAWL_OK;
}

static enum pawl_error all_pack(struct query *query, struct bytes namespace_name)
{
    const struct view *view = query->rows.view;
    struct row *rows = arena_array(query->arena, BATCHES_MAX, sizeof *rows);
    struct bytes begin = {NULL, 0}, end = {NULL, 0};
    size_t count;
    if (namespace_name.size > 0) {
        begin = key_name(query->arena, namespace_name, bytes_of("", 0));
        end = key_end(query->arena, begin);
    }
    TRY(view->scan_back(view->self, TABLE_BATCH, begin, end, BATCHES_MAX, rows, &count));
    pack_array(query->scratch, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        TRY(row_pack(query, &rows[i]));
    return PAWL_OK;
}

enum pawl_error query_batches(struct query *query, struct bytes body, struct bytes *answer_out)
{
    const size_t begin = query->scratch->size;
    struct msg_batch wanted;
    TRY(codec_decode(&schema_batch, body, query->arena, &wanted, query->diag));
    pack_map(query->scratch, 1);
    pack_text(query->scratch, "batches");
    TRY(id128_is_none(wanted.batch) ? all_pack(query, wanted.namespace_name)
                                    : one_pack(query, &wanted));
    return query_answer_take(query, begin, answer_out);
}
