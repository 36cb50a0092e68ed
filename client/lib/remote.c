/* Calls that relay the requests of remote workers. */
#include "client/lib/options.h"
#include "client/lib/question.h"
#include "client/lib/report.h"
#include "proto/base/arena_take.h"
#include "proto/messages/remote_messages.h"

static enum pawl_error worker_read(const struct pawl *pawl, const char *id,
                                   struct msg_remote_worker *worker_out, struct pawl_diag *diag)
{
    worker_out->namespace_name = question_namespace(pawl);
    if (!id128_parse(bytes_string(id), &worker_out->id) || id128_is_none(worker_out->id))
        return diag_fail(diag, PAWL_E_INVALID, "invalid worker ID \"%s\"; expected a random UUID",
                         id != NULL ? id : "");
    return PAWL_OK;
}

static struct msg_fence fence_of(const struct pawl_fence *fence)
{
    return (struct msg_fence){.partition = fence->partition,
                              .term = fence->term,
                              .index = fence->index,
                              .ordinal = fence->ordinal};
}

static enum pawl_error list_new(struct arena *arena, size_t count, size_t element_bytes,
                                struct list *list_out, struct pawl_diag *diag)
{
    *list_out = (struct list){arena_array(arena, count, element_bytes), count};
    if (list_out->elements != NULL || count == 0)
        return PAWL_OK;
    (void)diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a call");
    return PAWL_E_NO_MEMORY;
}

static enum pawl_error fences_read(const struct pawl_fence *given, size_t count,
                                   struct arena *arena, struct list *list_out,
                                   struct pawl_diag *diag)
{
    TRY(list_new(arena, count, sizeof(struct msg_fence), list_out, diag));
    struct msg_fence *fences = list_out->elements;
    for (size_t i = 0; i < count; i++)
        fences[i] = fence_of(&given[i]);
    return PAWL_OK;
}

static enum pawl_error poll_ask(struct pawl *pawl, const struct pawl_remote_poll *given,
                                struct arena *arena, struct pawl_answer **answer_out,
                                struct pawl_diag *diag)
{
    struct pawl_remote_poll poll = {.size = sizeof poll};
    TRY(options_take(&poll, sizeof poll, given, diag));
    struct msg_poll message = {.sequence = poll.sequence,
                               .slots = poll.slots,
                               .wait_ms = poll.wait_ms,
                               .program = bytes_string(poll.program),
                               .version = bytes_string(poll.version),
                               .host = bytes_string(poll.host),
                               .pid = poll.pid,
                               .takes_large_values = pawl->scope.relay.takes_large_values};
    TRY(worker_read(pawl, poll.worker_id, &message.worker, diag));
    TRY(fences_read(poll.held, poll.held_count, arena, &message.held, diag));
    TRY(list_new(arena, poll.type_count, sizeof(struct bytes), &message.types, diag));
    struct bytes *types = message.types.elements;
    for (size_t i = 0; i < poll.type_count; i++)
        types[i] = bytes_string(poll.types[i]);
    const uint32_t wait_ms =
        poll.wait_ms < SESSION_LEASE_MS / 2 ? poll.wait_ms : SESSION_LEASE_MS / 2;
    const uint32_t timeout_ms = pawl->timeout_ms;
    const struct question question = {
        .kind = REQUEST_POLL,
        .message = &message,
        .timeout_ms = timeout_ms < UINT32_MAX - wait_ms ? timeout_ms + wait_ms : timeout_ms,
        .is_patient = true};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_remote_poll(struct pawl *pawl, const struct pawl_remote_poll *poll,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct arena arena = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    const enum pawl_error error = poll_ask(pawl, poll, &arena, answer_out, diag);
    arena_done(&arena);
    return error;
}

static enum pawl_error report_read(const struct pawl_remote_report *given, struct lifting *lifting,
                                   struct msg_report *report_out, struct pawl_diag *diag)
{
    struct arena *arena = &lifting->arena;
    struct pawl_remote_report report = {.size = sizeof report};
    TRY(options_take(&report, sizeof report, given, diag));
    *report_out = (struct msg_report){
        .step = report.step, .fence = fence_of(&report.fence), .outcome = (uint8_t)report.outcome};
    if (!id128_parse(bytes_string(report.run), &report_out->run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run ID \"%s\"; expected a UUID",
                         report.run != NULL ? report.run : "");
    if (report.outcome < PAWL_STEP_COMPLETED || report.outcome > PAWL_STEP_DETACHED)
        return diag_fail(diag, PAWL_E_INVALID, "a report has no valid outcome");
    if (report.outcome == PAWL_STEP_FAILED)
        return report_fault_read(report.problem, arena, &report_out->fault, diag);
    if (report.outcome == PAWL_STEP_COMPLETED && report.turn_bytes > 0) {
        report_out->turn = bytes_of(report.turn_msgpack, report.turn_bytes);
        TRY(lifting_shrink_turn(lifting, &report_out->turn, diag));
        TRY(lifting_seal(lifting, &report_out->turn, diag));
    }
    if (report.outcome != PAWL_STEP_COMPLETED || report.output_bytes == 0)
        return PAWL_OK;

    struct pawl_diag cause;
    report_out->output = bytes_of(report.output_msgpack, report.output_bytes);
    const enum pawl_error error = lifting_take(lifting, &report_out->output, &cause);
    if (error == PAWL_E_NO_MEMORY)
        return diag_fail(diag, error, "no memory for a call");
    return error == PAWL_OK ? PAWL_OK : report_output_reject(report_out, cause.text, arena, diag);
}

static enum pawl_error reports_ask(struct pawl *pawl, const char *worker_id,
                                   const struct pawl_remote_report *given, size_t count,
                                   struct lifting *lifting, struct pawl_answer **answer_out,
                                   struct pawl_diag *diag)
{
    struct msg_reports message;
    TRY(worker_read(pawl, worker_id, &message.worker, diag));
    TRY(list_new(&lifting->arena, count, sizeof(struct msg_report), &message.reports, diag));
    struct msg_report *reports = message.reports.elements;
    for (size_t i = 0; i < count; i++) /* the caller's struct may have another size than ours */
        TRY(report_read((const void *)((const char *)given + i * given->size), lifting, &reports[i],
                        diag));
    const struct question question = {.kind = REQUEST_REPORTS,
                                      .message = &message,
                                      .parcel = &lifting->parcel,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_remote_report(struct pawl *pawl, const char *worker_id,
                                   const struct pawl_remote_report *reports, size_t count,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct lifting lifting = question_lifting(pawl);
    if (answer_out != NULL)
        *answer_out = NULL;
    const enum pawl_error error =
        reports_ask(pawl, worker_id, reports, count, &lifting, answer_out, diag);
    lifting_done(&lifting);
    return error;
}

enum pawl_error pawl_remote_leave(struct pawl *pawl, const char *worker_id, uint64_t sequence,
                                  const struct pawl_fence *started, size_t started_count,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct msg_leave message = {.sequence = sequence};
    const struct question question = {
        .kind = REQUEST_LEAVE, .message = &message, .timeout_ms = pawl->timeout_ms};
    if (answer_out != NULL)
        *answer_out = NULL;
    enum pawl_error error = worker_read(pawl, worker_id, &message.worker, diag);
    if (error == PAWL_OK)
        error = fences_read(started, started_count, &arena, &message.started, diag);
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    arena_done(&arena);
    return error;
}

enum pawl_error pawl_remote_save(struct pawl *pawl, const struct pawl_remote_checkpoint *checkpoint,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_remote_checkpoint given = {.size = sizeof given};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, checkpoint, diag));
    struct msg_save message = {.step = given.step,
                               .fence = fence_of(&given.fence),
                               .sequence = given.sequence,
                               .value = bytes_of(given.value_msgpack, given.value_bytes)};
    TRY(worker_read(pawl, given.worker_id, &message.worker, diag));
    if (!id128_parse(bytes_string(given.run), &message.run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run ID \"%s\"; expected a UUID",
                         given.run != NULL ? given.run : "");
    TRY(value_check(message.value, NULL, diag));
    const struct question question = {
        .kind = REQUEST_SAVE, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* A node counts the stored bytes of a page. This ends it before the turn that takes it past the
 * size of one large value. Without memory, it stays as it is. */
static bool page_shorten(struct user_call *call, struct pawl_answer *answer)
{
    (void)call;
    const struct bytes page = answer->value;
    if (answer->error != PAWL_OK || value_whole_size(page) <= LARGE_VALUE_BYTES_MAX)
        return false;

    const struct bytes turns = value_map_part(page, BYTES_LITERAL("turns"));
    struct value_cursor cursor = value_cursor_of(turns);
    struct value_head head;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return false;

    struct bytes kept = {cursor.at, 0}, turn;
    uint64_t whole_size = 0;
    uint32_t count = 0;
    for (; count < head.count && value_take(&cursor, &turn) == PAWL_OK; count++) {
        whole_size += value_whole_size(turn);
        if (count > 0 && whole_size > LARGE_VALUE_BYTES_MAX)
            break;
        kept.size += turn.size;
    }

    struct buffer shorter = {0};
    const size_t begin = (size_t)(turns.data - page.data), end = begin + turns.size;
    buffer_append(&shorter, page.data, begin);
    pack_array(&shorter, count);
    buffer_append(&shorter, kept.data, kept.size);
    buffer_append(&shorter, page.data + end, page.size - end);
    const struct bytes copy = arena_take(&answer->texts, &shorter);
    if (copy.data != NULL)
        answer->value = copy;
    return false;
}

enum pawl_error pawl_remote_turns(struct pawl *pawl, const struct pawl_remote_turns *turns,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_remote_turns given = {.size = sizeof given};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, turns, diag));

    struct msg_save message = {.step = given.step,
                               .fence = fence_of(&given.fence),
                               .sequence = given.after,
                               .rules = (uint32_t)given.rules};
    TRY(worker_read(pawl, given.worker_id, &message.worker, diag));
    if (!id128_parse(bytes_string(given.run), &message.run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run ID \"%s\"; expected a UUID",
                         given.run != NULL ? given.run : "");

    const struct question question = {.kind = REQUEST_TURNS,
                                      .message = &message,
                                      .follow_up = page_shorten,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_remote_progress(struct pawl *pawl, const char *worker_id,
                                     const struct pawl_remote_progress *steps, size_t count,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct msg_step_progress sent[PROGRESS_STEPS_MAX];
    struct msg_progress message = {.steps = {sent, count}};
    if (answer_out != NULL)
        *answer_out = NULL;
    if (count > PROGRESS_STEPS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "one call takes the progress of at most %d steps",
                         PROGRESS_STEPS_MAX);
    TRY(worker_read(pawl, worker_id, &message.worker, diag));
    for (size_t i = 0; i < count; i++) {
        struct pawl_remote_progress step = {.size = sizeof step};
        TRY(options_take(&step, sizeof step, (const void *)((const char *)steps + i * steps->size),
                         diag));
        sent[i] = (struct msg_step_progress){
            .fence = fence_of(&step.fence),
            .progress = bytes_of(step.progress_msgpack, step.progress_bytes),
            .log = step_log_tail(bytes_string(step.log), STEP_LOG_BYTES_MAX)};
        if (step.progress_bytes > 0)
            TRY(value_check(sent[i].progress, NULL, diag));
    }
    const struct question question = {
        .kind = REQUEST_PROGRESS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_remote_stream(struct pawl *pawl, const char *worker_id,
                                   const struct pawl_remote_stream *streams, size_t count,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct msg_stream sent[PROGRESS_STEPS_MAX];
    struct msg_progress message = {.streams = {sent, count}};
    if (answer_out != NULL)
        *answer_out = NULL;
    if (count > PROGRESS_STEPS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "one call takes the chunks of at most %d steps",
                         PROGRESS_STEPS_MAX);
    TRY(worker_read(pawl, worker_id, &message.worker, diag));

    for (size_t i = 0; i < count; i++) {
        struct pawl_remote_stream stream = {.size = sizeof stream};
        TRY(options_take(&stream, sizeof stream,
                         (const void *)((const char *)streams + i * streams->size), diag));
        sent[i] =
            (struct msg_stream){.fence = fence_of(&stream.fence),
                                .oldest = stream.oldest,
                                .first = stream.first,
                                .chunks = bytes_of(stream.chunks_msgpack, stream.chunks_bytes),
                                .is_last = stream.is_last};
        if (stream.chunks_bytes > 0)
            TRY(value_check(sent[i].chunks, NULL, diag));
    }

    const struct question question = {
        .kind = REQUEST_PROGRESS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}
