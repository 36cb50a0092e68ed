/* Streams a backup. The next chunk is requested only when the client has taken the previous one. */
#include "programs/gateway/http/connection.h"
#include "programs/gateway/http/reply.h"

#include "programs/gateway/service/handlers.def"

static void chunk_answered(struct request *request, struct pawl_answer *answer);

static void chunk_ask(struct request *request)
{
    const struct buffer *cursor = request->state;
    REQUEST_CALL(request, chunk_answered, pawl_backup, cursor->data, cursor->size);
}

static void chunk_answered(struct request *request, struct pawl_answer *answer)
{
    struct exchange *exchange = exchange_of(request);
    struct buffer *cursor = request->state;
    const struct bytes chunk = answer_value(answer);
    if (pawl_answer_error(answer) != PAWL_OK && exchange->phase == PHASE_STREAMING)
        log_message(&request->gateway->log, "warn", "a backup was cut off: %s",
                    pawl_answer_detail(answer));
    if (request_relay_error(request, answer))
        return;
    if (exchange->phase == PHASE_HANDLING) {
        request_add_header(request, "Content-Disposition", "attachment; filename=\"backup.pawl\"");
        reply_headers_add(request, "application/octet-stream");
        stream_begin(exchange);
    }
    const struct bytes data = value_map_binary(chunk, BYTES_LITERAL("data"));
    const struct bytes next = value_map_binary(chunk, BYTES_LITERAL("place"));
    if (stream_defer(exchange, data.size, chunk_ask))
        return;
    buffer_append(&exchange->out, data.data, data.size);
    buffer_reset(cursor);
    buffer_append(cursor, next.data, next.size);
    if (cursor->is_failed || value_map_is_true(chunk, BYTES_LITERAL("isOver")))
        stream_end(exchange, !cursor->is_failed);
    else
        stream_flush(exchange, chunk_ask);
}

static void backup_ended(struct request *request)
{
    buffer_done(request->state);
}

void service_backup(struct request *request)
{
    request->state = request_alloc(request, sizeof(struct buffer));
    if (request->state == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    request_on_end(request, backup_ended);
    chunk_ask(request);
}
