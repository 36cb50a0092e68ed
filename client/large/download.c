#include "client/large/download.h"

#include <stdlib.h>
#include <unistd.h>

#include "proto/base/failpoint.h"
#include "proto/large/summary.h"
#include "proto/messages/remote_messages.h"
#include "proto/text/json.h"

enum { BEGIN_POLL_MS = 10 };

struct download {
    struct transfer transfer;
    struct download_order order;
    struct restoration *restoration;
};

/* ---- on the transfer's thread ---- */

static enum pawl_error member_fetch(void *user, const struct value_handle *handle,
                                    struct buffer *out, struct pawl_diag *diag)
{
    struct download *download = user;
    const struct restoration *source = download->restoration;
    struct msg_chunk_get get = {.namespace_name = source->namespace_name,
                                .run = source->run,
                                .id = bytes_of(handle->id, MEMBER_ID_BYTES),
                                .worker = source->worker,
                                .fence = source->fence};
    const enum request_kind kind = source->is_of_step ? REQUEST_STEP_CHUNK_GET : REQUEST_CHUNK_GET;

    for (; get.index < member_chunk_count(handle->size); get.index++) {
        struct pawl_answer *answer = transfer_ask(&download->transfer, kind, &get);
        if (answer == NULL)
            return download->transfer.outcome.error;

        const struct bytes chunk = value_map_binary(answer->value, BYTES_LITERAL("data"));
        const size_t piece_bytes = member_piece_bytes(handle->size, get.index);
        uint8_t *piece = buffer_extend(out, piece_bytes);
        const enum pawl_error error =
            piece != NULL ? chunk_expand(chunk, piece, piece_bytes) : PAWL_E_NO_MEMORY;
        pawl_answer_free(answer);
        if (error == PAWL_E_NO_MEMORY)
            return diag_fail(diag, error, "no memory for a large value");
        if (error != PAWL_OK)
            return diag_fail(diag, PAWL_E_CORRUPT, "cannot expand chunk %u of a large member",
                             get.index);
        FAILPOINT("chunk-downloaded");
    }
    return PAWL_OK;
}

static enum pawl_error json_make(struct pawl_answer *outcome, struct bytes prefix,
                                 struct pawl_diag *diag)
{
    outcome->json.limit = LARGE_BUFFER_BYTES_MAX;
    buffer_append(&outcome->json, prefix.data, prefix.size);
    json_write(buffer_bytes(&outcome->kept), JSON_COMPACT, &outcome->json);
    buffer_done(&outcome->kept);
    return outcome->json.is_failed
               ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the JSON of a large value")
               : PAWL_OK;
}

static enum pawl_error begin_await(const struct download *download, struct pawl_diag *diag)
{
    const struct download_order *order = &download->order;
    for (; order->may_begin != NULL && !order->may_begin(order->user); usleep(BEGIN_POLL_MS * 1000))
        if (!transfer_is_wanted(&download->transfer))
            return diag_fail(diag, PAWL_E_CANCELLED, "the large value is no longer needed");
    return PAWL_OK;
}

static void download_work(struct transfer *transfer)
{
    struct download *download = (struct download *)transfer;
    const struct restoration *restoration = download->restoration;
    struct pawl_answer *outcome = &transfer->outcome;
    struct pawl_diag diag = {0};
    answer_set(outcome, PAWL_OK, bytes_of(NULL, 0), bytes_of(NULL, 0), restoration->index);

    enum pawl_error error = begin_await(download, &diag);
    if (error == PAWL_OK)
        error = value_restore(restoration->value, member_fetch, download, &outcome->kept, &diag);
    if (error == PAWL_OK && restoration->wants_json)
        error = json_make(outcome, restoration->json_prefix, &diag);
    if (error == PAWL_OK) {
        outcome->value = buffer_bytes(&outcome->kept);
        return;
    }

    buffer_done(&outcome->kept);
    if (outcome->error == PAWL_OK)
        transfer_fail(transfer, error, diag.text);
}

/* ---- on the handle's thread ---- */

static void download_done(struct transfer *transfer, struct pawl_answer *outcome)
{
    const struct download_order *order = &((struct download *)transfer)->order;
    order->done(transfer->pawl, order->user, outcome);
}

static void download_free(struct transfer *transfer)
{
    struct download *download = (struct download *)transfer;
    if (download->order.release != NULL)
        download->order.release(download->order.user);
    free(download->restoration);
    free(download);
}

struct transfer *download_start(struct pawl *pawl, const struct download_order *order)
{
    static const struct transfer_kind kind = {download_work, download_done, download_free};
    struct download *download = calloc(1, sizeof *download);
    if (download == NULL ||
        (download->restoration = restoration_copy(order->restoration)) == NULL) {
        free(download);
        return NULL;
    }

    download->order = *order;
    download->order.restoration = NULL;
    download->transfer.kind = &kind;
    download->transfer.timeout_ms = order->timeout_ms;
    download->transfer.is_unwanted = order->is_unwanted;
    transfer_start(pawl, &download->transfer);
    return &download->transfer;
}

/* ---- answers ---- */

static void call_restored(struct pawl *pawl, void *user, struct pawl_answer *outcome)
{
    struct user_call *call = user;
    call->call.transfer = NULL;
    call->is_restored = true;
    call->call.answered(pawl, &call->call, outcome);
}

bool download_for_call(struct pawl *pawl, struct user_call *call,
                       const struct restoration *restoration)
{
    /* The time for which a call has waited for a result says nothing about its download. */
    const struct download_order order = {
        .restoration = restoration,
        .timeout_ms = call->call.timeout_ms != 0 ? call->scope->timeout_ms : 0,
        .done = call_restored,
        .user = call};
    call->call.transfer = download_start(pawl, &order);
    return call->call.transfer != NULL;
}

/* Finds who may read the members of an answer. Returns false if the answer gets summaries. */
static bool holder_find(const struct user_call *call, struct pawl_answer *answer,
                        struct restoration *out)
{
    const enum request_kind kind = call->call.request.kind;
    const struct bytes body = buffer_bytes(&call->call.body);
    struct msg_target target;
    if (kind == REQUEST_RESULT &&
        codec_decode(&schema_target, body, &answer->texts, &target, NULL) == PAWL_OK) {
        if (target.namespace_name.size == 0 && id128_is_none(target.run))
            out->namespace_name = BYTES_LITERAL("default"); /* as the node reads the target */
        out->run = answer->run;
        return true;
    }
    if (kind == REQUEST_AWAIT) {
        out->namespace_name = value_map_string(answer->value, BYTES_LITERAL("namespace"));
        return id128_parse(value_map_string(answer->value, BYTES_LITERAL("run")), &out->run);
    }

    struct msg_chunk_get get;
    if (kind == REQUEST_CHUNK_GET &&
        codec_decode(&schema_chunk_get, body, &answer->texts, &get, NULL) == PAWL_OK) {
        out->run = get.run;
        return true;
    }

    struct msg_save turns;
    if (kind != REQUEST_TURNS ||
        codec_decode(&schema_turns, body, &answer->texts, &turns, NULL) != PAWL_OK)
        return false;
    out->is_of_step = true;
    out->worker = turns.worker.id;
    out->fence = turns.fence;
    return true;
}

bool download_for_answer(struct pawl *pawl, struct user_call *call, struct pawl_answer *answer)
{
    struct restoration restoration = {.namespace_name = bytes_string(call->scope->namespace_name),
                                      .value = answer->value,
                                      .index = answer->index};
    if (answer->error == PAWL_OK && call->scope->scope.relay.handles == HANDLES_RESTORED &&
        holder_find(call, answer, &restoration)) {
        if (download_for_call(pawl, call, &restoration))
            return true;
    } else {
        struct buffer summarised = {0};
        summaries_pack(&summarised, answer->value);
        answer->value = summarised.is_failed
                            ? bytes_of(NULL, 0)
                            : arena_copy(&answer->texts, buffer_bytes(&summarised));
        buffer_done(&summarised);
        if (answer->value.data != NULL)
            return false;
    }

    /* The request itself may have succeeded. */
    answer_set(answer, PAWL_E_UNKNOWN_OUTCOME, BYTES_LITERAL("no memory for the answer"),
               bytes_of(NULL, 0), 0);
    return false;
}
