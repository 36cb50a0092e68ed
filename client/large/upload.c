#include "client/large/upload.h"

#include <stdlib.h>

#include "client/large/transfer.h"
#include "client/lib/report.h"
#include "proto/base/failpoint.h"
#include "proto/messages/remote_messages.h"

enum { UPLOADS_MAX = 5 }; /* of one call, and the setbacks of one member */

struct upload {
    struct transfer transfer;
    struct parcel parcel;
    struct call *call; /* only `done` uses it */
    bool is_futile;
};

/* ---- on the transfer's thread ---- */

static bool chunk_put(struct transfer *transfer, const struct msg_chunk_put *put,
                      uint32_t *next_out)
{
    struct pawl_answer *answer = transfer_ask(transfer, REQUEST_CHUNK_PUT, put);
    if (transfer->outcome.error == PAWL_E_UNSUPPORTED) /* the leader does not know the request */
        transfer_fail(transfer, PAWL_E_VERSION,
                      "a value of more than 1 MiB needs release 0.9.0; nothing was stored; upgrade "
                      "all nodes first");
    if (answer == NULL)
        return false;

    int64_t next = 0;
    (void)value_integer(value_map_part(answer->value, BYTES_LITERAL("next")), &next);
    *next_out = (uint32_t)next;
    pawl_answer_free(answer);
    return true;
}

static void futility_tell(struct transfer *transfer)
{
    transfer_fail(transfer, PAWL_E_CHUNKS_MISSING,
                  "the cluster has repeatedly discarded the parts of a large value; nothing was "
                  "changed; retry");
}

static bool member_upload(struct transfer *transfer, const struct parcel_member *member,
                          struct buffer *chunk)
{
    uint8_t handle_room[HANDLE_BYTES];
    struct buffer handle = {.data = handle_room, .capacity = HANDLE_BYTES, .limit = HANDLE_BYTES};
    pack_handle(&handle, &member->handle);
    struct msg_chunk_put put = {.namespace_name = member->namespace_name,
                                .handle = buffer_bytes(&handle),
                                .digests = member->digests};
    uint32_t next = 0, setback_count = 0;
    if (!chunk_put(transfer, &put, &next))
        return false;

    while (next < member_chunk_count(member->handle.size)) {
        buffer_reset(chunk);
        chunk_compress(member_piece(member->value, next), chunk);
        if (chunk->is_failed) {
            transfer_fail(transfer, PAWL_E_NO_MEMORY, "no memory to compress a large value");
            return false;
        }

        put.index = next;
        put.data = buffer_bytes(chunk);
        if (!chunk_put(transfer, &put, &next))
            return false;
        if (next <= put.index && ++setback_count == UPLOADS_MAX) { /* the member was deleted */
            futility_tell(transfer);
            return false;
        }
        FAILPOINT("chunk-uploaded");
    }
    return true;
}

static void upload_work(struct transfer *transfer)
{
    const struct upload *upload = (struct upload *)transfer;
    if (upload->is_futile) {
        futility_tell(transfer);
        return;
    }

    struct buffer chunk = {0};
    for (size_t i = 0; i < upload->parcel.count; i++)
        if (!member_upload(transfer, upload->parcel.members[i], &chunk))
            break;
    buffer_done(&chunk);
    FAILPOINT("upload-ended");
}

/* ---- on the handle's thread ---- */

/* The engine takes a string in place of a turn as the reason to reject that turn. */
static enum pawl_error report_strip(struct msg_report *report, const char *cause,
                                    struct arena *arena)
{
    if (value_has_handle(report->turn)) {
        struct buffer text = {0};
        pack_text(&text, cause);
        report->turn = text.is_failed ? bytes_of(NULL, 0) : arena_copy(arena, buffer_bytes(&text));
        buffer_done(&text);
        if (report->turn.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    return value_has_handle(report->output) ? report_output_reject(report, cause, arena, NULL)
                                            : PAWL_OK;
}

/* Replaces the body of a call with reports that have no large members. */
static enum pawl_error reports_strip(struct call *call, const char *cause, struct arena *arena)
{
    const bool is_single = call->request.kind == REQUEST_REPORT;
    const struct schema *schema = is_single ? &schema_report : &schema_reports;
    struct msg_report single;
    struct msg_reports several = {.reports = {&single, 1}};
    void *message = is_single ? (void *)&single : &several;
    TRY(codec_decode(schema, buffer_bytes(&call->body), arena, message, NULL));

    struct msg_report *reports = several.reports.elements;
    for (size_t i = 0; i < several.reports.count; i++)
        TRY(report_strip(&reports[i], cause, arena));

    struct buffer body = {0};
    codec_encode(schema, message, &body);
    if (body.is_failed) {
        buffer_done(&body);
        return PAWL_E_NO_MEMORY;
    }
    buffer_done(&call->body);
    call->body = body;
    parcel_done(&call->parcel);
    return PAWL_OK;
}

/* A remote worker repeats its reports after a retryable error. Nobody repeats a native one. */
static bool must_fail_steps(const struct call *call, enum pawl_error error)
{
    if (call->request.kind == REQUEST_REPORT)
        return error != PAWL_E_CANCELLED;
    return call->request.kind == REQUEST_REPORTS && !pawl_error_is_retryable(error) &&
           error != PAWL_E_UNAUTHENTICATED;
}

static void call_continue(struct pawl *pawl, struct call *call, struct pawl_answer *outcome)
{
    struct arena arena = {0};
    /* The node treats a command over that quota like any other, and needs no chunks for that. */
    const bool may_send = outcome->error == PAWL_OK || outcome->error == PAWL_E_QUOTA_PAYLOAD ||
                          (must_fail_steps(call, outcome->error) &&
                           reports_strip(call, outcome->words, &arena) == PAWL_OK);
    arena_done(&arena);

    call->transfer = NULL;
    if (may_send)
        call_send(pawl, call);
    else
        call->answered(pawl, call, outcome);
}

static void upload_done(struct transfer *transfer, struct pawl_answer *outcome)
{
    call_continue(transfer->pawl, ((struct upload *)transfer)->call, outcome);
}

static void upload_free(struct transfer *transfer)
{
    struct upload *upload = (struct upload *)transfer;
    parcel_done(&upload->parcel);
    free(upload);
}

void upload_start(struct pawl *pawl, struct call *call)
{
    static const struct transfer_kind kind = {upload_work, upload_done, upload_free};
    struct upload *upload = calloc(1, sizeof *upload);
    if (upload == NULL || !parcel_share(&upload->parcel, &call->parcel)) {
        if (upload != NULL)
            upload_free(&upload->transfer);
        call_stall_or_end(pawl, call, PAWL_E_NO_MEMORY);
        return;
    }

    upload->call = call;
    upload->is_futile = call->missing_count >= UPLOADS_MAX;
    upload->transfer.kind = &kind;
    upload->transfer.timeout_ms = call->timeout_ms;
    call->transfer = &upload->transfer;
    transfer_start(pawl, &upload->transfer);
}

/* A key finds its step in any namespace, but the members were lifted for one. */
void upload_repeat(struct pawl *pawl, struct call *call, struct reason reason)
{
    const struct bytes own = call->parcel.members[0]->namespace_name;
    const struct bytes needed = value_map_string(reason.values, BYTES_LITERAL("namespace"));
    if (needed.size == 0 || bytes_equal(needed, own.size > 0 ? own : BYTES_LITERAL("default"))) {
        call->missing_count++;
        upload_start(pawl, call);
        return;
    }

    struct pawl_diag diag;
    (void)diag_fail(&diag, PAWL_E_INVALID,
                    "a large value needs the namespace of its run; nothing was changed; select "
                    "the namespace %.*s",
                    (int)needed.size, (const char *)needed.data);
    answer_set(&pawl->answer, PAWL_E_INVALID, bytes_string(diag.text), bytes_of(NULL, 0), 0);
    call->answered(pawl, call, &pawl->answer);
}
