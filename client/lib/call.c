/* Calls about workflows: arguments become the message of a request. */
#include "client/lib/nonce.h"
#include "client/lib/options.h"
#include "client/lib/published.h"
#include "client/lib/question.h"
#include "proto/messages/traceparent.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

/* start */

static enum pawl_error input_read(const struct pawl_start *start, struct lifting *lifting,
                                  struct buffer *parsed, struct bytes *input_out,
                                  struct pawl_diag *diag)
{
    if (start->input_json != NULL) {
        TRY(json_read_large(bytes_string(start->input_json), &value_limits_large, true, parsed,
                            diag));
        *input_out = buffer_bytes(parsed);
        return lifting_take_parsed(lifting, input_out, diag);
    }
    if (start->input_msgpack == NULL)
        return PAWL_OK;

    *input_out = bytes_of(start->input_msgpack, start->input_msgpack_bytes);
    return input_out->size > 0 ? lifting_take_given(lifting, input_out, diag)
                               : value_check(*input_out, NULL, diag);
}

/* On the wire, 0 allows the reuse. */
static enum pawl_error reuse_encode(enum pawl_on_reuse on_reuse, uint8_t *policy_out,
                                    struct pawl_diag *diag)
{
    static const uint8_t policies[] = {[PAWL_REUSE_UNSTATED] = ON_REUSE_ALLOW,
                                       [PAWL_REUSE_ALLOW_IF_FAILED] = ON_REUSE_ALLOW_IF_FAILED,
                                       [PAWL_REUSE_REJECT] = ON_REUSE_REJECT,
                                       [PAWL_REUSE_ALLOW] = ON_REUSE_ALLOW};
    if ((unsigned)on_reuse >= sizeof policies)
        return diag_fail(diag, PAWL_E_INVALID, "unknown reuse policy");

    *policy_out = policies[on_reuse];
    return PAWL_OK;
}

static enum pawl_error start_by(struct pawl *pawl, const struct pawl_start *given, uint64_t nonce,
                                struct way way, struct pawl_diag *diag)
{
    struct buffer parsed = {0}, attributes = {0};
    struct bytes input = {NULL, 0};
    struct lifting lifting = question_lifting(pawl);
    struct pawl_start start = {.size = sizeof start};
    uint8_t on_reuse = ON_REUSE_ALLOW;
    TRY(options_take(&start, sizeof start, given, diag));
    TRY(reuse_encode(start.on_reuse, &on_reuse, diag));
    TRY(text_given_check(start.definition, "the definition name", diag));
    TRY(text_given_check(start.version, "the version", diag));
    TRY(text_given_check(start.workflow_id, "the workflow id", diag));
    TRY(text_edges_check(start.workflow_id, "the workflow id", diag));
    if (start.priority > PRIORITY_LAST)
        return diag_fail(diag, PAWL_E_INVALID, "the priority must be from 1 (first) to 5");
    enum pawl_error error = input_read(&start, &lifting, &parsed, &input, diag);
    if (error == PAWL_OK && start.attributes_json != NULL)
        error = json_read(bytes_string(start.attributes_json), NULL, &attributes, diag);
    if (error == PAWL_OK) {
        const struct msg_start message = {
            .namespace_name = question_namespace(pawl),
            .definition = bytes_string(start.definition),
            .version = bytes_string(start.version),
            .workflow_id = bytes_string(start.workflow_id),
            .input = input,
            .on_conflict = (uint8_t)start.on_conflict,
            .on_reuse = on_reuse,
            .is_reuse_unstated = start.on_reuse == PAWL_REUSE_UNSTATED,
            .priority = (uint8_t)start.priority,
            .attributes = buffer_bytes(&attributes),
            .traceparent = traceparent_valid(bytes_string(start.traceparent)),
            .baggage = bytes_string(start.baggage),
            .start_at_us = start.start_at_us,
            .nonce = nonce,
        };
        /* An older leader rejects a kind that it does not know, but would ignore the time. */
        const enum request_kind kind = start.start_at_us != 0 ? REQUEST_START_AT : REQUEST_START;
        const struct question question = {.kind = kind,
                                          .message = &message,
                                          .request_id = start.request_id,
                                          .parcel = &lifting.parcel,
                                          .timeout_ms =
                                              question_timeout_ms(pawl, start.timeout_ms)};
        error = question_ask(pawl, &question, way, diag);
    }
    lifting_done(&lifting);
    buffer_done(&attributes);
    buffer_done(&parsed);
    return error;
}

enum pawl_error start_with_nonce(struct pawl *pawl, const struct pawl_start *start, uint64_t nonce,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    if (answer_out != NULL)
        *answer_out = NULL;
    return start_by(pawl, start, nonce, waiting_way(answer_out), diag);
}

enum pawl_error pawl_start(struct pawl *pawl, const struct pawl_start *start,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return start_with_nonce(pawl, start, 0, answer_out, diag);
}

enum pawl_error pawl_start_async(struct pawl *pawl, const struct pawl_start *start,
                                 pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return start_by(pawl, start, 0, async_way(answered, user), diag);
}

/* show, history, result */

static enum pawl_error target_read(const struct pawl *pawl, enum request_kind kind,
                                   const struct pawl_target *given, struct pawl_target *target,
                                   struct msg_target *message, struct pawl_diag *diag)
{
    *target = (struct pawl_target){.size = sizeof *target};
    TRY(options_take(target, sizeof *target, given, diag));
    *message = (struct msg_target){.namespace_name = question_namespace(pawl),
                                   .workflow_id = bytes_string(target->workflow_id),
                                   .before = bytes_string(target->before),
                                   .after = bytes_string(target->after),
                                   .is_told = (kind == REQUEST_RESULT || kind == REQUEST_AWAIT) &&
                                              !target->is_patient};
    if (target->run != NULL && !id128_parse(bytes_string(target->run), &message->run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run id \"%s\"; expected a UUID",
                         target->run);

    const bool is_inspection = kind == REQUEST_SHOW || kind == REQUEST_WHY ||
                               kind == REQUEST_HISTORY || kind == REQUEST_STATE;
    if (target->started_run != NULL && !is_inspection)
        return diag_fail(diag, PAWL_E_INVALID,
                         "this call takes no started run; pass it as the run");
    if (target->started_run != NULL &&
        !id128_parse(bytes_string(target->started_run), &message->started_run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run id \"%s\"; expected a UUID",
                         target->started_run);

    if (message->workflow_id.size == 0 && id128_is_none(message->run))
        return diag_fail(diag, PAWL_E_INVALID, "missing workflow id or run id");
    return PAWL_OK;
}

static enum pawl_error target_by(struct pawl *pawl, enum request_kind kind,
                                 const struct pawl_target *given, struct way way,
                                 struct pawl_diag *diag)
{
    struct msg_target message;
    struct pawl_target target;
    if (way.answer_out != NULL)
        *way.answer_out = NULL;
    TRY(target_read(pawl, kind, given, &target, &message, diag));
    const struct question question = {
        .kind = kind,
        .message = &message,
        .timeout_ms = kind == REQUEST_RESULT ? target.timeout_ms
                                             : question_timeout_ms(pawl, target.timeout_ms)};
    return question_ask(pawl, &question, way, diag);
}

enum pawl_error pawl_show(struct pawl *pawl, const struct pawl_target *target,
                          struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_SHOW, target, waiting_way(answer_out), diag);
}

enum pawl_error pawl_show_async(struct pawl *pawl, const struct pawl_target *target,
                                pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_SHOW, target, async_way(answered, user), diag);
}

enum pawl_error pawl_why(struct pawl *pawl, const struct pawl_target *target,
                         struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_WHY, target, waiting_way(answer_out), diag);
}

enum pawl_error pawl_why_async(struct pawl *pawl, const struct pawl_target *target,
                               pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_WHY, target, async_way(answered, user), diag);
}

enum pawl_error pawl_history(struct pawl *pawl, const struct pawl_target *target,
                             struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_HISTORY, target, waiting_way(answer_out), diag);
}

enum pawl_error pawl_history_async(struct pawl *pawl, const struct pawl_target *target,
                                   pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_HISTORY, target, async_way(answered, user), diag);
}

enum pawl_error pawl_result(struct pawl *pawl, const struct pawl_target *target,
                            struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_RESULT, target, waiting_way(answer_out), diag);
}

enum pawl_error pawl_result_async(struct pawl *pawl, const struct pawl_target *target,
                                  pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return target_by(pawl, REQUEST_RESULT, target, async_way(answered, user), diag);
}

/* A wait that ends without a result is followed by a request that does not wait. */
static bool await_follow_up(struct user_call *call, struct pawl_answer *answer)
{
    struct client_request *request = &call->call.request;
    const enum pawl_error error = pawl_answer_error(answer);
    const bool is_expired = error != PAWL_E_CANCELLED && pawl_error_is_retryable(error);
    if (!request->is_patient || !is_expired)
        return false;
    request->is_patient = false;
    call->call.timeout_ms = call->follow_up_timeout_ms;
    return true;
}

static enum pawl_error await_ask(struct pawl *pawl, struct question question, uint32_t wait_ms,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    enum { WAIT_MS_MAX = 7 * 24 * 3600 * 1000 };
    if (wait_ms > WAIT_MS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the wait time can be at most 7 days");
    question.follow_up = await_follow_up;
    question.follow_up_timeout_ms = question_timeout_ms(pawl, question.timeout_ms);
    question.timeout_ms = wait_ms > 0 ? wait_ms : question.follow_up_timeout_ms;
    question.is_patient = wait_ms > 0;
    return question_wait(pawl, &question, answer_out, diag);
}

static enum pawl_error target_await(struct pawl *pawl, enum request_kind kind,
                                    const struct pawl_target *given, uint32_t wait_ms,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct msg_target message;
    struct pawl_target target;
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(target_read(pawl, kind, given, &target, &message, diag));
    const struct question question = {
        .kind = kind, .message = &message, .timeout_ms = target.timeout_ms};
    return await_ask(pawl, question, wait_ms, answer_out, diag);
}

enum pawl_error pawl_await(struct pawl *pawl, const struct pawl_target *target, uint32_t wait_ms,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return target_await(pawl, REQUEST_AWAIT, target, wait_ms, answer_out, diag);
}

enum pawl_error pawl_fresh_state(struct pawl *pawl, const struct pawl_target *target,
                                 uint32_t wait_ms, struct pawl_answer **answer_out,
                                 struct pawl_diag *diag)
{
    return target_await(pawl, REQUEST_STATE, target, wait_ms, answer_out, diag);
}

enum pawl_error pawl_follow(struct pawl *pawl, const struct pawl_follow *given,
                            struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_follow follow = {.size = sizeof follow};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&follow, sizeof follow, given, diag));

    struct pawl_target target;
    struct msg_target message;
    const struct pawl_target named = {.size = sizeof named,
                                      .workflow_id = follow.workflow_id,
                                      .run = follow.run,
                                      .after = follow.after};
    TRY(target_read(pawl, REQUEST_FOLLOW, &named, &target, &message, diag));
    message.omissions = (uint8_t)((follow.omits_progress ? FOLLOW_OMIT_PROGRESS : 0) |
                                  (follow.omits_error ? FOLLOW_OMIT_ERROR : 0));
    message.includes_children = follow.includes_children != 0;

    const struct question question = {.kind = REQUEST_FOLLOW, .message = &message};
    return await_ask(pawl, question, follow.wait_ms, answer_out, diag);
}

enum pawl_error pawl_reply(struct pawl *pawl, const struct pawl_reply *given,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_reply signal = {.size = sizeof signal};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&signal, sizeof signal, given, diag));
    struct msg_target message = {.namespace_name = question_namespace(pawl),
                                 .event_id = bytes_string(signal.id),
                                 .event_source = bytes_string(signal.source)};
    if (message.namespace_name.size == 0) /* as for the signal */
        message.namespace_name = BYTES_LITERAL("default");
    if (!id128_parse(bytes_string(signal.run), &message.run) || message.event_id.size == 0 ||
        message.event_source.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "a reply needs the signal's run, id and source");
    const struct question question = {.kind = REQUEST_REPLY, .message = &message};
    return await_ask(pawl, question, signal.wait_ms, answer_out, diag);
}

/* control */

/* What a control gives in JSON, as values. */
struct control_values {
    struct buffer output, variables, input, map, options;
    struct lifting lifting;
};

static enum pawl_error control_read(const struct pawl_control *control,
                                    struct control_values *values, struct pawl_diag *diag)
{
    if (control->output_json != NULL)
        TRY(json_read_large(bytes_string(control->output_json), &value_limits_large, false,
                            &values->output, diag));
    if (control->variables_json != NULL)
        TRY(json_read(bytes_string(control->variables_json), NULL, &values->variables, diag));
    if (control->input_json != NULL)
        TRY(json_read_large(bytes_string(control->input_json), &value_limits_large, true,
                            &values->input, diag));
    if (control->map_json != NULL)
        TRY(json_read(bytes_string(control->map_json), NULL, &values->map, diag));
    return PAWL_OK;
}

/* An older leader rejects a kind that it does not know, but would ignore a new field. */
static enum request_kind control_kind(const struct msg_control *message)
{
    if (message->required_level != 0)
        return REQUEST_CONTROL_VERSIONED;
    if (message->renews_compensations || message->renews_key)
        return REQUEST_CONTROL_RENEW;
    return message->visit.size > 0 ? REQUEST_CONTROL_AT : REQUEST_CONTROL;
}

/* A change is merged into a value, so the engine must be able to read all of it. */
static enum pawl_error change_take(struct lifting *lifting, struct bytes *change,
                                   struct pawl_diag *diag)
{
    if (change->size > VALUE_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the change has %zu bytes, and the limit is %zu MiB",
                         change->size, VALUE_BYTES_MAX >> 20);
    return lifting_take_given(lifting, change, diag);
}

static enum pawl_error control_pack(struct msg_control *message, struct lifting *lifting,
                                    struct pawl_diag *diag)
{
    TRY(lifting_take_given(lifting, &message->output, diag));
    TRY(change_take(lifting, &message->variables, diag));
    return message->act == CONTROL_SET ? change_take(lifting, &message->input, diag)
                                       : lifting_take_given(lifting, &message->input, diag);
}

/* The struct gets no further members, because `options_json` reaches every declared option. */
static enum pawl_error control_ask(struct pawl *pawl, const struct pawl_control *control,
                                   struct control_values *values, struct way way,
                                   struct pawl_diag *diag)
{
    struct msg_control message = {
        .namespace_name = question_namespace(pawl),
        .workflow_id = bytes_string(control->workflow_id),
        .act = (uint8_t)control->act,
        .signals = bytes_string(control->signals),
        .task = bytes_string(control->task),
        .output = buffer_bytes(&values->output),
        .variables = buffer_bytes(&values->variables),
        .input = buffer_bytes(&values->input),
        .version = bytes_string(control->version),
        .map = buffer_bytes(&values->map),
        .reason = bytes_string(control->reason),
        .by = bytes_string(control->by),
        .is_dry_run = control->is_dry_run,
        .incident = control->incident,
        .repeats = control->repeat,
        .renews_compensations = control->renew_compensations,
        .key = bytes_string(control->key),
        .effect = (uint8_t)control->effect,
        .settles_all = control->all,
        .renews_key = control->new_key,
        .seen = bytes_string(control->seen),
        .new_id = bytes_string(control->new_id),
        .visit = bytes_string(control->visit),
    };
    if (control->run != NULL && !id128_parse(bytes_string(control->run), &message.run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run id \"%s\"; expected a UUID",
                         control->run);
    TRY(repair_complete(&message, REPAIR_OF_RUN, control->options_json, &values->options, diag));
    TRY(control_pack(&message, &values->lifting, diag));
    const struct question question = {.kind = control_kind(&message),
                                      .parcel = &values->lifting.parcel,
                                      .message = &message,
                                      .request_id = control->request_id,
                                      .timeout_ms = question_timeout_ms(pawl, control->timeout_ms)};
    return question_ask(pawl, &question, way, diag);
}

static enum pawl_error control_by(struct pawl *pawl, const struct pawl_control *given,
                                  struct way way, struct pawl_diag *diag)
{
    struct control_values values = {.lifting = question_lifting(pawl)};
    struct pawl_control control = {.size = sizeof control};
    if (way.answer_out != NULL)
        *way.answer_out = NULL;
    TRY(options_take(&control, sizeof control, given, diag));
    TRY(text_given_check(control.workflow_id, "the workflow id", diag));
    TRY(text_given_check(control.task, "the task", diag));
    TRY(text_given_check(control.visit, "the visit", diag));
    TRY(text_given_check(control.seen, "the history cursor", diag));
    TRY(text_given_check(control.new_id, "the new workflow id", diag));
    TRY(text_given_check(control.signals, "the signal type", diag));
    TRY(text_given_check(control.key, "the idempotency key", diag));
    enum pawl_error error = control_read(&control, &values, diag);
    if (error == PAWL_OK)
        error = control_ask(pawl, &control, &values, way, diag);
    buffer_done(&values.output);
    buffer_done(&values.variables);
    buffer_done(&values.input);
    buffer_done(&values.map);
    buffer_done(&values.options);
    lifting_done(&values.lifting);
    return error;
}

enum pawl_error pawl_control(struct pawl *pawl, const struct pawl_control *control,
                             struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return control_by(pawl, control, waiting_way(answer_out), diag);
}

enum pawl_error pawl_control_async(struct pawl *pawl, const struct pawl_control *control,
                                   pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return control_by(pawl, control, async_way(answered, user), diag);
}

/* publish */

static enum pawl_error publish_ask(struct pawl *pawl, const struct pawl_publish *publish,
                                   struct bytes event, struct bytes input, uint64_t nonce,
                                   struct lifting *lifting, struct way way, struct pawl_diag *diag)
{
    TRY(lifting_take_given(lifting, &input, diag));
    struct msg_publish message = {
        .namespace_name = question_namespace(pawl),
        .event = event,
        .keep_ms = publish->keep_ms,
        .by = bytes_string(publish->by),
        .is_for_run = publish->workflow_id != NULL || publish->run != NULL,
        .workflow_id = bytes_string(publish->workflow_id),
        .visit = bytes_string(publish->visit),
        .wants_reply = publish->reply,
        .definition = bytes_string(publish->definition),
        .version = bytes_string(publish->version),
        .input = input,
        .baggage = bytes_string(publish->baggage),
        .nonce = nonce,
    };
    TRY(reuse_encode(publish->on_reuse, &message.on_reuse, diag));
    if (publish->run != NULL && !id128_parse(bytes_string(publish->run), &message.run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run id \"%s\"; expected a UUID",
                         publish->run);
    if (publish->started_run != NULL &&
        !id128_parse(bytes_string(publish->started_run), &message.started_run))
        return diag_fail(diag, PAWL_E_INVALID, "invalid run id \"%s\"; expected a UUID",
                         publish->started_run);
    const bool has_options = publish->reply || publish->definition != NULL;
    const struct question question = {.kind = message.on_reuse != ON_REUSE_ALLOW
                                                  ? REQUEST_SIGNAL_REUSE
                                              : has_options            ? REQUEST_SIGNAL
                                              : publish->visit != NULL ? REQUEST_PUBLISH_AT
                                                                       : REQUEST_PUBLISH,
                                      .message = &message,
                                      .request_id = publish->request_id,
                                      .parcel = &lifting->parcel,
                                      .timeout_ms = question_timeout_ms(pawl, publish->timeout_ms)};
    return question_ask(pawl, &question, way, diag);
}

static enum pawl_error publish_by(struct pawl *pawl, const struct pawl_publish *given,
                                  uint64_t nonce, struct way way, struct pawl_diag *diag)
{
    struct pawl_publish publish = {.size = sizeof publish};
    struct buffer event = {0}, input = {0};
    struct lifting lifting = question_lifting(pawl);
    if (way.answer_out != NULL)
        *way.answer_out = NULL;
    TRY(options_take(&publish, sizeof publish, given, diag));
    TRY(text_given_check(publish.workflow_id, "the workflow id", diag));
    TRY(text_given_check(publish.visit, "the visit", diag));
    TRY(text_given_check(publish.definition, "the definition name", diag));
    TRY(text_given_check(publish.version, "the version", diag));
    if (publish.definition != NULL)
        TRY(text_edges_check(publish.workflow_id, "the workflow id", diag));
    enum pawl_error error = published_pack(&publish, &event, diag);
    if (error == PAWL_OK && publish.input_json != NULL)
        error = json_read_large(bytes_string(publish.input_json), &value_limits_large, true, &input,
                                diag);
    if (error == PAWL_OK)
        error = publish_ask(pawl, &publish, buffer_bytes(&event), buffer_bytes(&input), nonce,
                            &lifting, way, diag);
    lifting_done(&lifting);
    buffer_done(&input);
    buffer_done(&event);
    return error;
}

enum pawl_error pawl_publish(struct pawl *pawl, const struct pawl_publish *publish,
                             struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return publish_with_nonce(pawl, publish, 0, answer_out, diag);
}

enum pawl_error publish_with_nonce(struct pawl *pawl, const struct pawl_publish *publish,
                                   uint64_t nonce, struct pawl_answer **answer_out,
                                   struct pawl_diag *diag)
{
    return publish_by(pawl, publish, nonce, waiting_way(answer_out), diag);
}

enum pawl_error pawl_publish_async(struct pawl *pawl, const struct pawl_publish *publish,
                                   pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return publish_by(pawl, publish, 0, async_way(answered, user), diag);
}

/* list */

/* FIND: they are counted. */
enum pawl_error pawl_list(struct pawl *pawl, const struct pawl_list *list,
                          struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return question_list(pawl, REQUEST_LIST, list, waiting_way(answer_out), diag);
}

enum pawl_error pawl_list_async(struct pawl *pawl, const struct pawl_list *list,
                                pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return question_list(pawl, REQUEST_LIST, list, async_way(answered, user), diag);
}

enum pawl_error pawl_count(struct pawl *pawl, const struct pawl_list *list,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return question_list(pawl, REQUEST_FIND, list, waiting_way(answer_out), diag);
}

enum pawl_error pawl_definition_list(struct pawl *pawl, const struct pawl_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return question_list(pawl, REQUEST_DEFINITION_LIST, list, waiting_way(answer_out), diag);
}

/* events */

/* Some of its time is left for the answer's way. */
static uint32_t wait_within(uint32_t timeout_ms)
{
    const uint32_t most_ms = timeout_ms - timeout_ms / 4;
    return most_ms < EVENTS_WAIT_MS_MAX ? most_ms : EVENTS_WAIT_MS_MAX;
}

static enum pawl_error events_ask(struct pawl *pawl, const struct pawl_events *events,
                                  struct way way, struct pawl_diag *diag)
{
    const uint32_t timeout_ms = question_timeout_ms(pawl, events->timeout_ms);
    const struct msg_events message = {.namespace_name = question_namespace(pawl),
                                       .definition = bytes_string(events->definition),
                                       .types = bytes_string(events->types),
                                       .after = bytes_string(events->after),
                                       .wait_ms = events->waits ? wait_within(timeout_ms) : 0,
                                       .omit_payloads = events->omit_payloads};
    const struct question question = {.kind = REQUEST_EVENTS,
                                      .message = &message,
                                      .timeout_ms = timeout_ms,
                                      .is_patient = events->waits};
    return question_ask(pawl, &question, way, diag);
}

static enum pawl_error events_by(struct pawl *pawl, const struct pawl_events *given, struct way way,
                                 struct pawl_diag *diag)
{
    struct pawl_events events = {.size = sizeof events};
    TRY(options_take(&events, sizeof events, given, diag));
    TRY(text_given_check(events.after, "the cursor", diag));
    TRY(text_given_check(events.types, "the event type list", diag));
    TRY(text_given_check(events.definition, "the definition name", diag));
    if (pawl->scope.root->is_raw)
        return events_ask(pawl, &events, way, diag);

    struct buffer types = {0};
    enum pawl_error error = names_history_types(events.types, &types, diag);
    events.types = (const char *)types.data;
    if (error == PAWL_OK)
        error = events_ask(pawl, &events, way, diag);
    buffer_done(&types);
    return error;
}

enum pawl_error pawl_events(struct pawl *pawl, const struct pawl_events *events,
                            struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    if (answer_out != NULL)
        *answer_out = NULL;
    return events_by(pawl, events, waiting_way(answer_out), diag);
}

enum pawl_error pawl_events_async(struct pawl *pawl, const struct pawl_events *events,
                                  pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return events_by(pawl, events, async_way(answered, user), diag);
}

/* incidents */

enum pawl_error pawl_incidents(struct pawl *pawl, const struct pawl_incidents *given,
                               struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_incidents incidents = {.size = sizeof incidents};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&incidents, sizeof incidents, given, diag));
    TRY(text_given_check(incidents.cause, "the cause", diag));
    const struct msg_incidents message = {.namespace_name = question_namespace(pawl),
                                          .cause = bytes_string(incidents.cause),
                                          .limit = incidents.limit,
                                          .after = bytes_string(incidents.after)};
    const struct question question = {.kind = REQUEST_INCIDENTS,
                                      .message = &message,
                                      .timeout_ms =
                                          question_timeout_ms(pawl, incidents.timeout_ms)};
    return question_wait(pawl, &question, answer_out, diag);
}
