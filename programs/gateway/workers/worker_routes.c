/* The routes through which a worker polls, reports and leaves. The leader holds the session, and
 * its answers already have their public shape. */
#include "programs/gateway/base/config.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/request.h"
#include "programs/gateway/large/large_reply.h"
#include "programs/gateway/workers/omitted_input.h"
#include "programs/gateway/workers/report_repair.h"
#include "proto/base/utf8.h"
#include "proto/messages/fence_text.h"
#include "proto/text/json.h"

#include "programs/gateway/workers/handlers.def"
#include "proto/messages/remote_messages.h"

enum { QUOTED_BYTES_MAX = 80 };

static void relay_unchanged(struct request *request, struct pawl_answer *answer)
{
    if (request_relay_error(request, answer))
        return;
    if (operation_success(request->operation) == 204)
        request_reply(request, 204, value_null);
    else
        request_reply_verbatim(request, 200, answer_value(answer));
}

static void fail_as_diag(struct request *request, enum pawl_error error)
{
    const char *text = request->diag.text;
    request_fail_with(request,
                      &(struct problem){.error = error, .detail = text[0] != '\0' ? text : NULL});
}

/* ---- reading validated values ---- */

static struct bytes string_of(struct bytes value)
{
    struct bytes text = {NULL, 0};
    (void)value_string(value, &text);
    return text;
}

static enum pawl_error fence_read(struct request *request, struct bytes value,
                                  struct pawl_fence *fence_out)
{
    const struct bytes text = string_of(value), quoted = utf8_cut(text, QUOTED_BYTES_MAX);
    struct msg_fence fence;
    if (!fence_parse(text, &fence))
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "\"%.*s\" is not a fence; send the fence of the step unchanged",
                         (int)quoted.size, (const char *)quoted.data);
    *fence_out = (struct pawl_fence){.partition = fence.partition,
                                     .term = fence.term,
                                     .index = fence.index,
                                     .ordinal = fence.ordinal};
    return PAWL_OK;
}

static enum pawl_error fences_read(struct request *request, const char *key,
                                   const struct pawl_fence **fences_out, size_t *count_out)
{
    struct members at = members_of(value_map_part(request->body, bytes_string(key)));
    struct pawl_fence *fences = arena_array(&request->arena, at.count + 1, sizeof *fences);
    if (fences == NULL)
        return PAWL_E_NO_MEMORY;
    while (members_next(&at))
        TRY(fence_read(request, at.value, &fences[at.taken - 1]));
    *fences_out = fences;
    *count_out = at.count;
    return PAWL_OK;
}

/* ---- poll ---- */

static enum pawl_error types_read(struct request *request, struct pawl_remote_poll *poll)
{
    struct members at = members_of(value_map_part(request->body, BYTES_LITERAL("types")));
    const char **types = arena_array(&request->arena, at.count + 1, sizeof *types);
    if (types == NULL)
        return PAWL_E_NO_MEMORY;
    while (members_next(&at)) {
        const struct bytes type = string_of(at.value);
        if (text_trim(type).size < type.size) /* the worker would wait forever */
            return diag_fail(&request->diag, PAWL_E_INVALID,
                             "'types[%u]' in the body starts or ends with white space; remove it",
                             at.taken - 1);
        if ((types[at.taken - 1] = arena_string(&request->arena, type)) == NULL)
            return PAWL_E_NO_MEMORY;
    }
    poll->types = types;
    poll->type_count = at.count;
    return PAWL_OK;
}

static void poll_drain(struct request *request)
{
    request_fail(request, PAWL_E_NOT_READY, "this gateway is stopping; poll again");
}

static void poll_answered(struct request *request, struct pawl_answer *answer)
{
    if (!value_has_handle(answer_value(answer))) {
        relay_unchanged(request, answer);
        return;
    }

    struct buffer omitted = {0};
    inputs_omit(answer_value(answer), &omitted);
    if (omitted.is_failed) /* the next poll gets the steps again */
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    else
        request_reply_verbatim(request, 200, buffer_bytes(&omitted));
    buffer_done(&omitted);
}

void route_poll_steps(struct request *request)
{
    const struct bytes body = request->body;
    struct pawl_remote_poll poll = {
        .size = sizeof poll,
        .worker_id = request_text(request, "workerId"),
        .sequence = (uint64_t)request_member_integer(body, "sequence", 0),
        .slots = (uint32_t)request_member_integer(body, "slots", 0),
        .wait_ms = (uint32_t)request_member_integer(body, "waitMs", INT32_MAX),
        .program = request_member_text(request, body, "program"),
        .version = request_member_text(request, body, "version"),
        .host = request_member_text(request, body, "host"),
        .pid = (uint32_t)request_member_integer(body, "pid", 0)};
    enum pawl_error error = types_read(request, &poll);
    if (error == PAWL_OK)
        error = fences_read(request, "held", &poll.held, &poll.held_count);
    if (error != PAWL_OK) {
        fail_as_diag(request, error);
        return;
    }
    request_next_call(
        request, &(struct call_options){.on_drain = poll_drain,
                                        .keeps_handles = true,
                                        .takes_large_values = request_takes_large_values(request)});
    REQUEST_CALL(request, poll_answered, pawl_remote_poll, &poll);
}

/* ---- reports ---- */

static enum pawl_step_outcome outcome_of(struct bytes name)
{
    if (bytes_equal(name, BYTES_LITERAL("completed")))
        return PAWL_STEP_COMPLETED;
    if (bytes_equal(name, BYTES_LITERAL("failed")))
        return PAWL_STEP_FAILED;
    if (bytes_equal(name, BYTES_LITERAL("detached")))
        return PAWL_STEP_DETACHED;
    return bytes_equal(name, BYTES_LITERAL("returned")) ? PAWL_STEP_RETURNED
                                                        : PAWL_STEP_HANDED_OVER;
}

static enum pawl_error problem_keep(struct request *request, const struct pawl_problem *problem,
                                    struct pawl_remote_report *report)
{
    report->problem =
        (const void *)arena_copy(&request->arena, bytes_of(problem, sizeof *problem)).data;
    return report->problem != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error error_read(struct request *request, struct bytes error,
                                  struct pawl_remote_report *report)
{
    const int64_t after_ms = request_member_integer(error, "retryAfterMs", 0);
    bool is_retryable = true;
    const bool has_retryable =
        value_boolean(value_map_part(error, BYTES_LITERAL("retryable")), &is_retryable);
    const enum step_effect effect =
        step_effect_parse(value_map_string(error, BYTES_LITERAL("effect")));
    const struct error_data data = error_data_unpack(error);

    const struct pawl_problem problem = {
        .size = sizeof problem,
        .type = request_member_text(request, error, "type"),
        .title = request_member_text(request, error, "title"),
        .detail = request_member_text(request, error, "detail"),
        .message = request_member_text(request, error, "message"),
        .data_msgpack = data.value.data,
        .data_msgpack_bytes = data.value.size,
        .is_data_omitted = data.is_omitted,
        .status = (uint32_t)request_member_integer(error, "status", 0),
        .retry_after_ms = after_ms < UINT32_MAX ? (uint32_t)after_ms : UINT32_MAX,
        .is_final = !is_retryable,
        .effect = (enum pawl_effect)effect,
        /* Workers that state no effect send `true` with every error that is not final. */
        .is_retryable = has_retryable && is_retryable && effect != EFFECT_UNSTATED};
    return problem_keep(request, &problem, report);
}

/* libpawl would fail the step too, but could not tell its worker. */
static enum pawl_error output_check(struct request *request, struct bytes output,
                                    const char **output_error)
{
    struct pawl_diag cause, detail;
    if (output.size == 0 || value_check(output, &value_limits_large, &cause) != PAWL_E_LIMIT)
        return PAWL_OK;

    (void)diag_fail(&detail, PAWL_E_LIMIT, REPORT_OUTPUT_REJECTED "%s", cause.text);
    *output_error = arena_string(&request->arena, bytes_string(detail.text));
    return *output_error != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* One pass over the members, because an output can be large. `output_error` is kept or set only if
 * the output fails the step. */
static enum pawl_error report_read(struct request *request, struct bytes value,
                                   const char **output_error, struct pawl_remote_report *report)
{
    int64_t step = 0;
    report->size = sizeof *report;
    for (struct members at = members_of(value); members_next(&at);) {
        if (bytes_equal(at.key, BYTES_LITERAL("fence"))) {
            TRY(fence_read(request, at.value, &report->fence));
        } else if (bytes_equal(at.key, BYTES_LITERAL("run"))) {
            report->run = arena_string(&request->arena, string_of(at.value));
        } else if (bytes_equal(at.key, BYTES_LITERAL("step"))) {
            report->step = value_integer(at.value, &step) ? (uint32_t)step : 0;
        } else if (bytes_equal(at.key, BYTES_LITERAL("outcome"))) {
            report->outcome = outcome_of(string_of(at.value));
        } else if (bytes_equal(at.key, BYTES_LITERAL("output"))) {
            report->output_msgpack = at.value.data;
            report->output_bytes = at.value.size;
        } else if (bytes_equal(at.key, BYTES_LITERAL("turn"))) {
            report->turn_msgpack = at.value.data;
            report->turn_bytes = at.value.size;
        } else {
            TRY(error_read(request, at.value, report));
        }
    }
    if (report->run == NULL)
        return PAWL_E_NO_MEMORY;
    if (report->outcome != PAWL_STEP_COMPLETED)
        *output_error = NULL;
    else
        TRY(output_check(request, bytes_of(report->output_msgpack, report->output_bytes),
                         output_error));
    if (*output_error == NULL)
        return PAWL_OK;
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .title = REPORT_UNDELIVERABLE,
                                         .detail = *output_error,
                                         .is_final = true,
                                         .effect = PAWL_EFFECT_DONE};
    report->outcome = PAWL_STEP_FAILED;
    return problem_keep(request, &problem, report);
}

static enum pawl_error reports_parse(struct request *request, struct report_repairs *repairs,
                                     struct buffer *value)
{
    static const struct value_limits limits = {
        .bytes_max = 3 * BODY_BYTES_MAX, .depth_max = BODY_DEPTH_MAX, .nodes_max = BODY_NODES_MAX};
    const struct bytes body = request->raw_body;
    const bool may_have_nul = strstr((const char *)body.data, "\\u0000") != NULL;
    const struct bytes parsed = request_parsed_body(request);
    if (!may_have_nul && parsed.size > 0) {
        pack_value(value, parsed);
        return value->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    }

    struct pawl_diag why = {0};
    if (!may_have_nul && json_read(body, &limits, value, NULL) == PAWL_OK)
        return PAWL_OK;
    report_repair(body, &request->arena, repairs);
    if (repairs->body.is_failed)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error = json_read(buffer_bytes(&repairs->body), &limits, value, &why);
    if (error != PAWL_OK)
        return diag_fail(&request->diag, error, "cannot read the JSON body: %s", why.text);
    return PAWL_OK;
}

static void result_pack(struct bytes result, const char *output_error, struct buffer *out)
{
    const bool is_told =
        output_error != NULL && text_is(value_map_string(result, BYTES_LITERAL("code")), "OK");
    struct members at = members_of(result);
    pack_map(out, at.count);
    while (members_next(&at)) {
        pack_string(out, at.key);
        if (is_told && text_is(at.key, "detail"))
            pack_text(out, output_error);
        else
            pack_value(out, at.value);
    }
}

/* Tells the worker of each output that has failed its step, for the worker's log. */
static void relay_with_output_errors(struct request *request, struct pawl_answer *answer)
{
    if (request_relay_error(request, answer))
        return;

    const char *const *output_errors = request->state;
    struct members results = members_of(value_member(answer_value(answer), "results"));
    struct buffer told = {0};
    pack_map(&told, 1);
    pack_text(&told, "results");
    pack_array(&told, results.count);
    while (members_next(&results))
        result_pack(results.value, output_errors[results.taken - 1], &told);

    request_reply_verbatim(request, 200,
                           told.is_failed ? answer_value(answer) : buffer_bytes(&told));
    buffer_done(&told);
}

static enum pawl_error reports_send(struct request *request, struct report_repairs *repairs,
                                    struct buffer *value)
{
    TRY(reports_parse(request, repairs, value));
    if (!request_validate(request, buffer_bytes(value)))
        return PAWL_OK; /* it has been answered */
    struct members body = members_of(buffer_bytes(value));
    while (members_next(&body) && !text_is(body.key, "reports"))
        continue;
    struct members at = members_of(body.value);
    struct pawl_remote_report *reports =
        arena_array(&request->arena, at.count + 1, sizeof *reports);
    const char **output_errors = arena_array(&request->arena, at.count + 1, sizeof *output_errors);
    if (reports == NULL || output_errors == NULL)
        return PAWL_E_NO_MEMORY;

    request_continuation relay = relay_unchanged;
    for (size_t i = 0; members_next(&at); i++) {
        const char *earlier = request->output_errors != NULL ? request->output_errors[i] : NULL;
        output_errors[i] = earlier != NULL ? earlier : repairs->output_errors[i];
        TRY(report_read(request, at.value, &output_errors[i], &reports[i]));
        if (output_errors[i] != NULL)
            relay = relay_with_output_errors;
    }
    request->state = output_errors;
    REQUEST_CALL(request, relay, pawl_remote_report, request_text(request, "workerId"), reports,
                 at.count);
    return PAWL_OK;
}

void route_report_steps(struct request *request)
{
    struct report_repairs repairs = {.body = {0}};
    struct buffer value = {0};
    const enum pawl_error error = reports_send(request, &repairs, &value);
    if (error != PAWL_OK)
        fail_as_diag(request, error);
    buffer_done(&repairs.body);
    buffer_done(&value);
}

/* ---- checkpoints and progress ---- */

void route_save_checkpoint(struct request *request)
{
    const struct bytes body = request->body, value = value_map_part(body, BYTES_LITERAL("value"));
    struct pawl_remote_checkpoint checkpoint = {
        .size = sizeof checkpoint,
        .worker_id = request_text(request, "workerId"),
        .run = request_member_text(request, body, "run"),
        .step = (uint32_t)request_member_integer(body, "step", 0),
        .sequence = (uint64_t)request_member_integer(body, "sequence", 0),
        .value_msgpack = value.data,
        .value_bytes = value.size};
    const enum pawl_error error =
        fence_read(request, value_map_part(body, BYTES_LITERAL("fence")), &checkpoint.fence);
    if (error != PAWL_OK) {
        fail_as_diag(request, error);
        return;
    }
    REQUEST_CALL(request, relay_unchanged, pawl_remote_save, &checkpoint);
}

static void streams_answered(struct request *request, struct pawl_answer *answer)
{
    if (pawl_answer_error(answer) != PAWL_OK)
        relay_unchanged(request, answer);
    else
        request_reply_verbatim(request, 200, answer_value(answer));
}

static void streams_send(struct request *request)
{
    struct pawl_remote_stream streams[PROGRESS_STEPS_MAX];
    struct members at = members_of(value_member(request->body, "streams"));
    size_t count = 0;
    for (; count < PROGRESS_STEPS_MAX && members_next(&at); count++) {
        const struct bytes chunks = value_member(at.value, "chunks");
        streams[count] = (struct pawl_remote_stream){
            .size = sizeof *streams,
            .oldest = (uint64_t)request_member_integer(at.value, "oldest", 0),
            .first = (uint64_t)request_member_integer(at.value, "first", 0),
            .chunks_msgpack = chunks.data,
            .chunks_bytes = chunks.size,
            .is_last = value_map_is_true(at.value, BYTES_LITERAL("last"))};
        const enum pawl_error error =
            fence_read(request, value_member(at.value, "fence"), &streams[count].fence);
        if (error != PAWL_OK) {
            fail_as_diag(request, error);
            return;
        }
    }
    REQUEST_CALL(request, streams_answered, pawl_remote_stream, request_text(request, "workerId"),
                 streams, count);
}

static bool has_streams(const struct request *request)
{
    return value_member(request->body, "streams").size > 0;
}

static void progress_answered(struct request *request, struct pawl_answer *answer)
{
    if (pawl_answer_error(answer) != PAWL_OK)
        relay_unchanged(request, answer);
    else if (has_streams(request))
        streams_send(request);
    else
        request_reply(request, 204, value_null);
}

void route_report_progress(struct request *request)
{
    struct pawl_remote_progress steps[PROGRESS_STEPS_MAX];
    struct members at = members_of(value_map_part(request->body, BYTES_LITERAL("steps")));
    size_t count = 0;
    for (; count < PROGRESS_STEPS_MAX && members_next(&at); count++) {
        struct bytes value = {NULL, 0};
        (void)value_map_get(at.value, BYTES_LITERAL("progress"), &value);
        steps[count] =
            (struct pawl_remote_progress){.size = sizeof *steps,
                                          .progress_msgpack = value.data,
                                          .progress_bytes = value.size,
                                          .log = request_member_text(request, at.value, "log")};
        const enum pawl_error error = fence_read(
            request, value_map_part(at.value, BYTES_LITERAL("fence")), &steps[count].fence);
        if (error != PAWL_OK) {
            fail_as_diag(request, error);
            return;
        }
    }
    if (count == 0 && has_streams(request))
        streams_send(request);
    else
        REQUEST_CALL(request, progress_answered, pawl_remote_progress,
                     request_text(request, "workerId"), steps, count);
}

/* ---- large inputs, and the turns of a function ---- */

/* The worker may read the large members of the step whose fence is in the body. */
static enum pawl_error holder_read(struct request *request, struct restoration *source_out)
{
    struct pawl_fence fence;
    TRY(fence_read(request, value_member(request->body, "fence"), &fence));
    source_out->is_of_step = true;
    source_out->namespace_name = bytes_string(request->namespace_name);
    source_out->fence = (struct msg_fence){.partition = fence.partition,
                                           .term = fence.term,
                                           .index = fence.index,
                                           .ordinal = fence.ordinal};
    if (!id128_parse(bytes_string(request_text(request, "workerId")), &source_out->worker) ||
        id128_is_none(source_out->worker))
        return diag_fail(&request->diag, PAWL_E_INVALID, "the worker ID must be a random UUID");
    return PAWL_OK;
}

void route_read_step_input(struct request *request)
{
    struct restoration source = {.json_prefix = BYTES_LITERAL("{\"input\":")};
    struct buffer input = {0};
    enum pawl_error error = holder_read(request, &source);
    if (error == PAWL_OK)
        error = input_reference_read(string_of(value_member(request->body, "reference")), &input,
                                     &request->diag);

    source.value = buffer_bytes(&input);
    if (error == PAWL_OK)
        large_reply(request, &source, "}");
    else
        fail_as_diag(request, error);
    buffer_done(&input);
}

static void turns_answered(struct request *request, struct pawl_answer *answer)
{
    struct restoration source = {.value = answer_value(answer)};
    if (value_has_handle(source.value) && holder_read(request, &source) == PAWL_OK)
        large_reply(request, &source, "");
    else
        relay_unchanged(request, answer);
}

void route_read_turns(struct request *request)
{
    const struct bytes body = request->body;
    struct pawl_remote_turns turns = {.size = sizeof turns,
                                      .worker_id = request_text(request, "workerId"),
                                      .run = request_member_text(request, body, "run"),
                                      .step = (uint32_t)request_member_integer(body, "step", 0),
                                      .after = (uint32_t)request_member_integer(body, "after", 0),
                                      .rules = (uint64_t)request_member_integer(body, "rules", 0)};
    const enum pawl_error error =
        fence_read(request, value_map_part(body, BYTES_LITERAL("fence")), &turns.fence);
    if (error != PAWL_OK) {
        fail_as_diag(request, error);
        return;
    }
    request_next_call(request, &(struct call_options){.keeps_handles = true});
    REQUEST_CALL(request, turns_answered, pawl_remote_turns, &turns);
}

/* ---- leave ---- */

void route_leave_worker(struct request *request)
{
    const struct pawl_fence *started = NULL;
    size_t count = 0;
    const enum pawl_error error = fences_read(request, "started", &started, &count);
    if (error != PAWL_OK) {
        fail_as_diag(request, error);
        return;
    }
    REQUEST_CALL(request, relay_unchanged, pawl_remote_leave, request_text(request, "workerId"),
                 (uint64_t)request_member_integer(request->body, "sequence", 0), started, count);
}

/* ---- finishing a step by its key ---- */

static void step_finish(struct request *request, const struct pawl_problem *problem)
{
    const struct pawl_step_finish finish = {
        .size = sizeof finish,
        .idempotency_key = request_member_text(request, request->body, "key"),
        .output_json = request_member_json(request, request->body, "output"),
        .problem = problem};
    REQUEST_CALL(request, request_relay, pawl_step_finish, &finish);
}

void route_complete_step(struct request *request)
{
    step_finish(request, NULL);
}

void route_fail_step(struct request *request)
{
    struct pawl_remote_report report = {.size = sizeof report};
    const enum pawl_error error =
        error_read(request, value_map_part(request->body, BYTES_LITERAL("error")), &report);
    if (error != PAWL_OK)
        fail_as_diag(request, error);
    else
        step_finish(request, report.problem);
}
