#include "proto/messages/remote_messages.h"

#include "proto/base/limits.h"
#include "proto/large/member.h"
#include "proto/text/json.h"

static const struct field worker_fields[] = {
    FIELD(struct msg_remote_worker, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_remote_worker, id, 2, FIELD_ID, .is_required = true,
          .meaning = "generated each time the worker starts"),
};
static const struct schema schema_worker =
    SCHEMA("remote-worker", struct msg_remote_worker, worker_fields);

#define WORKER_FIELD(structure)                                                                    \
    FIELD(structure, worker, 1, FIELD_MESSAGE, .is_required = true, .schema = &schema_worker,      \
          .meaning = "with the credential, identifies the session")

static const struct field poll_fields[] = {
    WORKER_FIELD(struct msg_poll),
    FIELD(struct msg_poll, sequence, 2, FIELD_U64, .meaning = "increases with every poll"),
    FIELD(struct msg_poll, types, 3, FIELD_STRING, .is_list = true, .max = REMOTE_TYPES_MAX,
          .meaning = "step types that the worker serves"),
    FIELD(struct msg_poll, slots, 4, FIELD_U32, .meaning = "total concurrency; 0: draining"),
    FIELD(struct msg_poll, held, 5, FIELD_MESSAGE, .is_list = true, .max = SESSION_HELD_MAX,
          .schema = &schema_fence, .meaning = "received, report not yet acknowledged"),
    FIELD(struct msg_poll, wait_ms, 6, FIELD_U32, .meaning = "longest time to wait for a step"),
    FIELD(struct msg_poll, program, 7, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "name of the program, for operators"),
    FIELD(struct msg_poll, version, 8, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "version of the program"),
    FIELD(struct msg_poll, host, 9, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "host on which it runs"),
    FIELD(struct msg_poll, pid, 10, FIELD_U32, .meaning = "its process ID"),
    FIELD(struct msg_poll, takes_large_values, 11, FIELD_BOOL,
          .meaning = "it can receive steps whose input has handles"),
};
const struct schema schema_poll = SCHEMA("poll", struct msg_poll, poll_fields);

static const struct field reports_fields[] = {
    WORKER_FIELD(struct msg_reports),
    FIELD(struct msg_reports, reports, 2, FIELD_MESSAGE, .is_list = true, .max = REMOTE_REPORTS_MAX,
          .schema = &schema_report, .meaning = "each is decided separately"),
};
const struct schema schema_reports = SCHEMA("reports", struct msg_reports, reports_fields);

static const struct field leave_fields[] = {
    WORKER_FIELD(struct msg_leave),
    FIELD(struct msg_leave, sequence, 2, FIELD_U64, .meaning = "continues that of the polls"),
    FIELD(struct msg_leave, started, 3, FIELD_MESSAGE, .is_list = true, .max = SESSION_HELD_MAX,
          .schema = &schema_fence, .meaning = "may have started, report not yet acknowledged"),
};
const struct schema schema_leave = SCHEMA("leave", struct msg_leave, leave_fields);

static const struct field sender_fields[] = {
    FIELD(struct msg_remote_worker, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_remote_worker, id, 2, FIELD_ID, .meaning = "none: the connection's session"),
};
static const struct schema schema_sender =
    SCHEMA("sender", struct msg_remote_worker, sender_fields);

static const struct field save_fields[] = {
    FIELD(struct msg_save, worker, 1, FIELD_MESSAGE, .schema = &schema_sender,
          .meaning = "that holds the step"),
    FIELD(struct msg_save, run, 2, FIELD_ID, .is_required = true, .meaning = "the run"),
    FIELD(struct msg_save, step, 3, FIELD_U32, .meaning = "step number in the run"),
    FIELD(struct msg_save, fence, 4, FIELD_MESSAGE, .is_required = true, .schema = &schema_fence,
          .meaning = "of the assignment"),
    FIELD(struct msg_save, sequence, 5, FIELD_U64, .meaning = "increases with every save, from 1"),
    FIELD(struct msg_save, value, 6, FIELD_VALUE, .is_required = true, .max = VALUE_BYTES_MAX,
          .meaning = "the checkpoint"),
};
const struct schema schema_save = SCHEMA("save", struct msg_save, save_fields);

static const struct field turns_fields[] = {
    WORKER_FIELD(struct msg_save),
    FIELD(struct msg_save, run, 2, FIELD_ID, .is_required = true, .meaning = "the run"),
    FIELD(struct msg_save, step, 3, FIELD_U32, .meaning = "step number in the run"),
    FIELD(struct msg_save, fence, 4, FIELD_MESSAGE, .is_required = true, .schema = &schema_fence,
          .meaning = "of the assignment"),
    FIELD(struct msg_save, sequence, 5, FIELD_U64, .meaning = "the page starts after this turn"),
    FIELD(struct msg_save, rules, 7, FIELD_U32,
          .meaning = "the highest rules that the worker knows"),
};
const struct schema schema_turns = SCHEMA("turns", struct msg_save, turns_fields);

static const struct field step_progress_fields[] = {
    FIELD(struct msg_step_progress, fence, 1, FIELD_MESSAGE, .is_required = true,
          .schema = &schema_fence, .meaning = "of the assignment"),
    FIELD(struct msg_step_progress, progress, 2, FIELD_VALUE, .max = VALUE_BYTES_MAX,
          .meaning = "the latest value"),
    FIELD(struct msg_step_progress, log, 3, FIELD_STRING, .max = STEP_LOG_BYTES_MAX,
          .meaning = "the end of the log"),
};
static const struct schema schema_step_progress =
    SCHEMA("step-progress", struct msg_step_progress, step_progress_fields);

static const struct field stream_fields[] = {
    FIELD(struct msg_stream, fence, 1, FIELD_MESSAGE, .is_required = true, .schema = &schema_fence,
          .meaning = "of the assignment"),
    FIELD(struct msg_stream, oldest, 2, FIELD_U64, .meaning = "the first chunk that is still kept"),
    FIELD(struct msg_stream, first, 3, FIELD_U64, .meaning = "the number of the first chunk here"),
    FIELD(struct msg_stream, chunks, 4, FIELD_VALUE, .max = VALUE_BYTES_MAX, .meaning = "an array"),
    FIELD(struct msg_stream, is_last, 5, FIELD_BOOL, .meaning = "no chunk follows these"),
};
static const struct schema schema_stream = SCHEMA("stream", struct msg_stream, stream_fields);

static const struct field progress_fields[] = {
    FIELD(struct msg_progress, worker, 1, FIELD_MESSAGE, .schema = &schema_sender,
          .meaning = "that holds the steps"),
    FIELD(struct msg_progress, steps, 2, FIELD_MESSAGE, .is_list = true, .max = PROGRESS_STEPS_MAX,
          .schema = &schema_step_progress, .meaning = "each replaces what was sent before"),
    FIELD(struct msg_progress, streams, 3, FIELD_MESSAGE, .is_list = true,
          .max = PROGRESS_STEPS_MAX, .schema = &schema_stream,
          .meaning = "the answer has the number of the next chunk of each"),
};
const struct schema schema_progress = SCHEMA("progress", struct msg_progress, progress_fields);

static const struct field chunk_put_fields[] = {
    FIELD(struct msg_chunk_put, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_chunk_put, handle, 2, FIELD_VALUE, .is_required = true, .takes_handles = true,
          .max = HANDLE_BYTES, .meaning = "of the member"),
    FIELD(struct msg_chunk_put, digests, 3, FIELD_BINARY, .max = MEMBER_DIGESTS_BYTES_MAX,
          .meaning = "of all its chunks"),
    FIELD(struct msg_chunk_put, index, 4, FIELD_U32, .meaning = "of the chunk"),
    FIELD(struct msg_chunk_put, data, 5, FIELD_BINARY, .max = MEMBER_CHUNK_BYTES_MAX,
          .meaning = "the chunk; absent: only ask which one is missing"),
};
const struct schema schema_chunk_put = SCHEMA("chunk-put", struct msg_chunk_put, chunk_put_fields);

static const struct field chunk_get_fields[] = {
    FIELD(struct msg_chunk_get, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the run; empty: any, or with a fence default"),
    FIELD(struct msg_chunk_get, run, 2, FIELD_ID, .meaning = "that holds the member"),
    FIELD(struct msg_chunk_get, id, 3, FIELD_BINARY, .max = MEMBER_ID_BYTES,
          .meaning = "of the member"),
    FIELD(struct msg_chunk_get, index, 4, FIELD_U32, .meaning = "of the chunk"),
    FIELD(struct msg_chunk_get, worker, 5, FIELD_ID,
          .meaning = "that holds the step; none: the connection's session"),
    FIELD(struct msg_chunk_get, fence, 6, FIELD_MESSAGE, .schema = &schema_fence,
          .meaning = "of the assignment, instead of the run"),
    FIELD(struct msg_chunk_get, session, 7, FIELD_ID, .meaning = "set by the node"),
};
const struct schema schema_chunk_get = SCHEMA("chunk-get", struct msg_chunk_get, chunk_get_fields);

static enum pawl_error size_check(const char *what, struct bytes value, size_t bytes_max,
                                  struct pawl_diag *diag)
{
    struct buffer text = {0};
    json_write(value, JSON_COMPACT, &text);
    const size_t bytes = text.size;
    const bool is_failed = text.is_failed;
    buffer_done(&text);
    if (is_failed)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the %s", what);
    if (bytes <= bytes_max)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_LIMIT,
                     "the %s has %zu bytes as JSON; the limit is %zu; the previous one remains",
                     what, bytes, bytes_max);
}

enum pawl_error checkpoint_value_check(struct bytes value, struct pawl_diag *diag)
{
    return size_check("checkpoint", value, CHECKPOINT_BYTES_MAX, diag);
}

enum pawl_error progress_value_check(struct bytes value, struct pawl_diag *diag)
{
    struct value_limits limits = value_limits_default;
    limits.depth_max = PROGRESS_DEPTH_MAX;
    TRY(value_check(value, &limits, diag));
    return size_check("progress value", value, PROGRESS_BYTES_MAX, diag);
}

struct bytes step_log_tail(struct bytes log, size_t bytes_max)
{
    if (log.size <= bytes_max)
        return log;
    size_t begin = log.size - bytes_max;
    while (begin < log.size && (log.data[begin] & 0xc0) == 0x80)
        begin++;
    return bytes_of(log.data + begin, log.size - begin);
}

const struct schema *const remote_schemas[] = {&schema_worker,
                                               &schema_poll,
                                               &schema_reports,
                                               &schema_leave,
                                               &schema_sender,
                                               &schema_save,
                                               &schema_step_progress,
                                               &schema_progress,
                                               &schema_turns,
                                               &schema_stream,
                                               &schema_chunk_put,
                                               &schema_chunk_get,
                                               NULL};
