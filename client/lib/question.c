#include "client/lib/question.h"

#include <stdlib.h>
#include <time.h>

#include "client/lib/options.h"
#include "client/names/answer_schema.h"

static enum pawl_error user_call_fill(struct user_call *call, const struct pawl *pawl,
                                      const struct question *question, struct pawl_diag *diag)
{
    if (question->restoration != NULL) {
        call->restoration = restoration_copy(question->restoration);
        return call->restoration != NULL
                   ? PAWL_OK
                   : diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a call");
    }
    if (question->parcel != NULL && !parcel_share(&call->call.parcel, question->parcel))
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a call");

    const struct request_rule *rule = request_rule((uint8_t)question->kind);
    if (rule->id == ID_TIMED) {
        call->call.request.request = pawl->scope.request_id;
        call->call.request.alias = pawl->scope.request_alias;
    }
    TRY(request_id_parse(question->request_id, &call->call.request.request, diag));
    if (rule->schema != NULL)
        codec_encode(rule->schema, question->message, &call->call.body);
    if (call->call.body.is_failed)
        return codec_explain(rule->schema, question->message, diag);
    return PAWL_OK;
}

static enum pawl_error ask(struct pawl *pawl, const struct question *question, struct way way,
                           struct pawl_diag *diag)
{
    if (handle_enter(pawl) != PAWL_OK)
        return diag_fail(diag, PAWL_E_CLOSED, "the handle belongs to the parent process");
    struct user_call *call = calloc(1, sizeof *call);
    if (call == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a call");
    call->call.request.kind = question->kind;
    call->call.request.is_patient = question->is_patient;
    call->call.timeout_ms = question->timeout_ms;
    call->follow_up = question->follow_up;
    call->follow_up_timeout_ms = question->follow_up_timeout_ms;
    call->schema = answer_schema(question->kind, question->message);
    call->is_blocking = !way.is_async;
    call->answered = way.answered;
    call->user = way.user;
    enum pawl_error error = user_call_fill(call, pawl, question, diag);
    if (error == PAWL_OK && !scope_submit(pawl, call))
        error = diag_fail(diag, PAWL_E_CLOSED, "the handle is closing");
    if (error != PAWL_OK)
        user_call_free(call);
    return error;
}

/* Waiting */

struct waiter {
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    bool is_answered;
    bool wants_answer;
    enum pawl_error error;
    struct pawl_answer *answer;
    struct pawl_diag *diag;
};

static void waiter_answered(struct pawl_answer *answer, void *user)
{
    struct waiter *waiter = user;
    pthread_mutex_lock(&waiter->mutex);
    waiter->error = pawl_answer_error(answer);
    if (waiter->error != PAWL_OK)
        (void)diag_fail(waiter->diag, waiter->error, "%s", pawl_answer_detail(answer));
    if (waiter->wants_answer)
        waiter->answer = answer_keep(answer);
    waiter->is_answered = true;
    pthread_cond_signal(&waiter->changed);
    pthread_mutex_unlock(&waiter->mutex);
}

enum pawl_error question_wait(struct pawl *pawl, const struct question *question,
                              struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct waiter waiter = {.wants_answer = answer_out != NULL, .diag = diag};
    if (answer_out != NULL)
        *answer_out = NULL;
    if (pawl->scope.answered != NULL)
        return ask(pawl, question, async_way(pawl->scope.answered, pawl->scope.user), diag);
    if (pawl->scope.root->loop != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a blocking call is not allowed on a handle in a loop; use a scope with a "
                         "callback");
    if (handle_enter(pawl) == PAWL_OK && handle_is_own_thread(pawl->scope.root))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a blocking call is not allowed in a callback; use the _async variant");
    pthread_mutex_init(&waiter.mutex, NULL);
    pthread_cond_init(&waiter.changed, NULL);
    enum pawl_error error =
        ask(pawl, question, (struct way){.answered = waiter_answered, .user = &waiter}, diag);
    if (error == PAWL_OK) {
        pthread_mutex_lock(&waiter.mutex);
        while (!waiter.is_answered)
            pthread_cond_wait(&waiter.changed, &waiter.mutex);
        pthread_mutex_unlock(&waiter.mutex);
        error = waiter.error;
        if (error == PAWL_OK && answer_out != NULL && waiter.answer == NULL)
            error = diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the answer");
        if (answer_out != NULL)
            *answer_out = waiter.answer;
    }
    pthread_cond_destroy(&waiter.changed);
    pthread_mutex_destroy(&waiter.mutex);
    return error;
}

enum pawl_error question_ask(struct pawl *pawl, const struct question *question, struct way way,
                             struct pawl_diag *diag)
{
    if (way.is_async)
        return ask(pawl, question, way, diag);
    return question_wait(pawl, question, way.answer_out, diag);
}

struct way async_way(pawl_answered answered, void *user)
{
    return (struct way){.is_async = true, .answered = answered, .user = user};
}

struct way waiting_way(struct pawl_answer **answer_out)
{
    return (struct way){.answer_out = answer_out};
}

uint32_t question_timeout_ms(const struct pawl *pawl, uint32_t timeout_ms)
{
    return timeout_ms != 0 ? timeout_ms : pawl->timeout_ms;
}

uint64_t question_now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

struct bytes question_namespace(const struct pawl *pawl)
{
    return bytes_string(pawl->namespace_name);
}

struct lifting question_lifting(const struct pawl *pawl)
{
    return (struct lifting){.namespace_name = question_namespace(pawl),
                            .relayed = pawl->scope.relay.parcel};
}

/* Lists */

enum pawl_error question_list(struct pawl *pawl, enum request_kind kind,
                              const struct pawl_list *given, struct way way, struct pawl_diag *diag)
{
    struct pawl_list list = {.size = sizeof list};
    if (way.answer_out != NULL)
        *way.answer_out = NULL;
    TRY(options_take(&list, sizeof list, given, diag));
    TRY(text_given_check(list.definition, "the definition name", diag));
    TRY(text_given_check(list.status, "the status", diag));
    if (bytes_equal(bytes_string(list.status), BYTES_LITERAL("failed"))) /* which 0.8.0 sends */
        return diag_fail(diag, PAWL_E_INVALID, "'failed' is not a workflow status; write faulted");
    const struct msg_list message = {
        .namespace_name = question_namespace(pawl),
        .definition = bytes_string(list.definition),
        .status = bytes_string(list.status),
        .limit = list.limit,
        .after = bytes_of(list.after, list.after_bytes),
        .query = bytes_string(list.query),
        .is_count = kind == REQUEST_FIND,
        .asked_us = question_now_us(),
        .has_details = list.has_details || kind == REQUEST_DEFINITION_LIST, /* see schema_list */
    };
    if (kind == REQUEST_LIST && message.query.size > 0)
        kind = REQUEST_FIND;
    const struct question question = {.kind = kind,
                                      .message = &message,
                                      .timeout_ms = question_timeout_ms(pawl, list.timeout_ms)};
    return question_ask(pawl, &question, way, diag);
}
