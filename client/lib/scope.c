#include "client/lib/scope.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>

#include "client/lib/options.h"
#include "client/names/answer_schema.h"

void scope_init(struct pawl *pawl, struct pawl *root)
{
    pawl->scope.root = root;
    atomic_init(&pawl->scope.reference_count, 1);
    pthread_mutex_init(&pawl->mutex, NULL);
}

void scope_hold(struct pawl *pawl)
{
    atomic_fetch_add(&pawl->scope.reference_count, 1);
}

/* Returns whether that was the last reference. */
static bool release(struct pawl *pawl)
{
    if (atomic_fetch_sub(&pawl->scope.reference_count, 1) != 1)
        return false;
    if (pawl->scope.root == pawl && pawl->is_own != NULL)
        munmap(pawl->is_own, sizeof *pawl->is_own);
    pthread_mutex_destroy(&pawl->mutex);
    free(pawl->namespace_name);
    free(pawl);
    return true;
}

void scope_release(struct pawl *pawl)
{
    struct pawl *root = pawl->scope.root;
    const bool is_root = root == pawl;
    if (release(pawl) && !is_root)
        (void)release(root);
}

enum pawl_error request_id_parse(const char *text, struct id128 *id_out, struct pawl_diag *diag)
{
    if (text != NULL && (!id128_parse(bytes_string(text), id_out) || id128_is_none(*id_out)))
        return diag_fail(diag, PAWL_E_INVALID, "invalid request id \"%s\"; expected a UUID", text);
    return PAWL_OK;
}

enum pawl_error pawl_scope(struct pawl *parent, const struct pawl_scope *given,
                           struct pawl **scope_out, struct pawl_diag *diag)
{
    struct pawl_scope options = {.size = sizeof options};
    struct id128 request_id = {{0}}, request_alias = {{0}};
    TRY(options_take(&options, sizeof options, given, diag));
    TRY(request_id_parse(options.request_id, &request_id, diag));
    TRY(request_id_parse(options.request_alias, &request_alias, diag));
    if (handle_enter(parent) != PAWL_OK)
        return diag_fail(diag, PAWL_E_CLOSED, "the handle belongs to the parent process");
    struct pawl *pawl = calloc(1, sizeof *pawl);
    char *namespace_name =
        strdup(options.namespace_name != NULL ? options.namespace_name : parent->namespace_name);
    if (pawl == NULL || namespace_name == NULL) {
        free(pawl);
        free(namespace_name);
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a scope");
    }
    scope_init(pawl, parent->scope.root);
    scope_hold(parent->scope.root);
    pawl->is_own = parent->is_own;
    pawl->namespace_name = namespace_name;
    pawl->timeout_ms = options.timeout_ms != 0 ? options.timeout_ms : parent->timeout_ms;
    pawl->scope.request_id = request_id;
    pawl->scope.request_alias = request_alias;
    pawl->scope.answered = options.answered;
    pawl->scope.user = options.user;
    *scope_out = pawl;
    return PAWL_OK;
}

/* ---- calls ---- */

void user_call_free(struct user_call *call)
{
    buffer_done(&call->call.body);
    parcel_done(&call->call.parcel);
    free(call->restoration);
    free(call);
}

static bool is_cancelled(const struct user_call *call)
{
    return call->epoch != atomic_load(&call->scope->scope.epoch);
}

static void user_call_run(struct pawl *root, struct submission *submission)
{
    struct user_call *call = (struct user_call *)submission;
    LIST_APPEND(&call->scope->scope.calls, call, link);
    if (is_cancelled(call))
        call_end(root, &call->call, PAWL_E_CANCELLED);
    else if (call->restoration == NULL)
        call_run(root, submission);
    else if (!root->transfers.hooks->download_for_call(root, call, call->restoration))
        call_end(root, &call->call, PAWL_E_NO_MEMORY);
}

static void call_back(const struct user_call *call, struct pawl_answer *answer)
{
    struct pawl *pawl = call->scope;
    if (call->is_blocking || pawl->scope.root == pawl) {
        call->answered(answer, call->user);
        return;
    }
    pthread_mutex_lock(&pawl->mutex);
    if (!pawl->scope.is_closed)
        call->answered(answer, call->user);
    pthread_mutex_unlock(&pawl->mutex);
}

/* The answer then points into `converted`. */
static void answer_convert(const struct user_call *call, struct pawl_answer *answer,
                           struct buffer *converted)
{
    const enum api_schema schema =
        answer->error == PAWL_OK ? call->schema : rejection_schema(answer->error);
    if (schema == API_NONE)
        return;

    const struct bytes none = {NULL, 0};
    names_convert(schema, answer->value, converted);
    if (converted->is_failed) /* the request itself may have succeeded */
        answer_set(answer, PAWL_E_UNKNOWN_OUTCOME, BYTES_LITERAL("no memory for the answer"), none,
                   0);
    else
        answer->value = buffer_bytes(converted);
}

/* Returns false if the call has to wait for the large members of its answer. */
static bool answer_prepare(struct pawl *root, struct user_call *call, struct pawl_answer *answer,
                           struct buffer *converted)
{
    if (call->is_restored && answer->error == PAWL_OK)
        return true;
    if (!root->is_raw)
        answer_convert(call, answer, converted);
    return call->scope->scope.relay.handles == HANDLES_KEPT || !value_has_handle(answer->value) ||
           !root->transfers.hooks->download_for_answer(root, call, answer);
}

static void user_call_answered(struct pawl *root, struct call *answered, struct pawl_answer *answer)
{
    const struct bytes none = {NULL, 0};
    struct user_call *call = (struct user_call *)answered;
    struct pawl *pawl = call->scope;
    LIST_REMOVE(&pawl->scope.calls, call, link);
    if (call->follow_up != NULL && !call->is_restored && call->follow_up(call, answer)) {
        if (handle_submit(root, &call->call.submission))
            return;
        answer_set(answer, PAWL_E_CANCELLED, none, none, 0);
    }
    struct buffer converted = {.limit = SIZE_MAX / 2};
    if (call->answered != NULL && !answer_prepare(root, call, answer, &converted)) {
        LIST_APPEND(&pawl->scope.calls, call, link);
        buffer_done(&converted);
        return;
    }

    atomic_fetch_sub(&pawl->scope.pending_count, 1);
    if (call->answered != NULL)
        call_back(call, answer);
    buffer_done(&converted);
    user_call_free(call);
    scope_release(pawl);
}

bool scope_submit(struct pawl *pawl, struct user_call *call)
{
    call->call.submission.run = user_call_run;
    call->call.answered = user_call_answered;
    call->call.keeps_body = call->follow_up != NULL || call->call.parcel.count > 0 ||
                            call->call.request.kind == REQUEST_RESULT;
    call->scope = pawl;
    atomic_fetch_add(&pawl->scope.pending_count, 1);
    call->epoch = atomic_load(&pawl->scope.epoch);
    scope_hold(pawl);
    if (handle_submit(pawl->scope.root, &call->call.submission))
        return true;
    atomic_fetch_sub(&pawl->scope.pending_count, 1);
    scope_release(pawl);
    return false;
}

/* ---- cancelling ---- */

static bool call_cancel(struct pawl *root, struct call *call)
{
    if (call->transfer != NULL) {
        root->transfers.hooks->cancel(call->transfer);
        return true;
    }
    const struct client_input input = {.kind = CLIENT_IN_CANCEL, .token = (uintptr_t)call};
    return handle_step(root, input) == PAWL_OK;
}

static void cancel_run(struct pawl *root, struct submission *submission)
{
    struct pawl *pawl = (struct pawl *)((char *)submission - offsetof(struct pawl, scope.cancel));
    atomic_store(&pawl->scope.is_cancel_queued, false);
    /* A step may answer other calls too, so the search restarts after each. */
    for (struct user_call *call = pawl->scope.calls.first; call != NULL;) {
        const bool is_ended = is_cancelled(call) && call_cancel(root, &call->call);
        call = is_ended ? pawl->scope.calls.first : call->link.next;
    }
    scope_release(pawl);
}

void pawl_cancel(struct pawl *pawl)
{
    if (pawl == NULL || handle_enter(pawl) != PAWL_OK)
        return;
    atomic_fetch_add(&pawl->scope.epoch, 1);
    if (atomic_load(&pawl->scope.pending_count) == 0 ||
        atomic_exchange(&pawl->scope.is_cancel_queued, true))
        return;
    pawl->scope.cancel.run = cancel_run;
    scope_hold(pawl);
    if (!handle_submit(pawl->scope.root, &pawl->scope.cancel))
        scope_release(pawl); /* closing the root cancels everything */
}

void scope_close(struct pawl *pawl)
{
    const bool may_race = !handle_is_own_thread(pawl->scope.root);
    if (may_race)
        pthread_mutex_lock(&pawl->mutex);
    pawl->scope.is_closed = true;
    if (may_race)
        pthread_mutex_unlock(&pawl->mutex);
    pawl_cancel(pawl);
    /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): the user's reference is held until here */
    scope_release(pawl);
}
