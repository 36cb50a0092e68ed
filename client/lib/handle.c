#include "client/lib/handle.h"

#include <sodium.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "client/pawl.h"

enum {
    DIAL_MS = 2000,
    STALLED_MS = 20, /* between tries of a report that found no room */
};

/* Goes on while the machine sleeps, as the leases of what is held here do. */
uint64_t handle_now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_BOOTTIME, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

bool handle_is_own_thread(const struct pawl *pawl)
{
    return pawl->loop != NULL || pthread_equal(pthread_self(), pawl->thread);
}

enum pawl_error handle_enter(struct pawl *pawl)
{
    return *pawl->is_own ? PAWL_OK : PAWL_E_CLOSED;
}

bool handle_submit(struct pawl *pawl, struct submission *submission)
{
    pthread_mutex_lock(&pawl->mutex);
    bool is_taken = !pawl->is_closing;
    bool was_asleep = is_taken && pawl->is_asleep && !handle_is_own_thread(pawl);
    if (is_taken) {
        LIST_APPEND(&pawl->submitted, submission, link);
        pawl->is_asleep = false;
    }
    if (was_asleep)
        atomic_fetch_add(&pawl->waking_count, 1);
    pthread_mutex_unlock(&pawl->mutex);
    if (was_asleep) {
        wire_wake(pawl->wire); /* outside the mutex, which the woken thread needs */
        atomic_fetch_sub(&pawl->waking_count, 1);
    } else if (is_taken && pawl->loop != NULL) {
        pawl->loop_hooks->submitted(pawl);
    }
    return is_taken;
}

/* A loop is freed only after its handles are closing, which the mutex keeps from happening here. */
bool handle_submit_foreign(struct pawl *pawl, struct submission *submission)
{
    if (pawl->loop == NULL)
        return handle_submit(pawl, submission);

    pthread_mutex_lock(&pawl->mutex);
    const bool is_taken = !pawl->is_closing;
    if (is_taken) {
        LIST_APPEND(&pawl->submitted, submission, link);
        atomic_store(&pawl->is_poked, true);
        pawl->loop_poke(pawl->loop);
    }
    pthread_mutex_unlock(&pawl->mutex);
    return is_taken;
}

/* Calls */

void call_end(struct pawl *pawl, struct call *call, enum pawl_error error)
{
    const struct bytes none = {NULL, 0};
    struct pawl_diag diag = {.line = 0};
    if (error == PAWL_E_LIMIT)
        (void)diag_fail(&diag, error,
                        "the request is too large; the limit is %zu MiB; nothing was sent",
                        FRAME_BYTES_MAX >> 20);
    answer_set(&pawl->answer, error, bytes_string(diag.text), none, 0);
    call->answered(pawl, call, &pawl->answer);
}

static bool is_passing(enum pawl_error error)
{
    return error == PAWL_E_NO_MEMORY || error == PAWL_E_BUSY;
}

static void request_name(struct pawl *pawl, struct client_request *request)
{
    if (!id128_is_none(request->request))
        return;
    const enum request_id id = request_rule((uint8_t)request->kind)->id;
    if (id == ID_RANDOM)
        request->request = ids_random(pawl->ids);
    else if (id == ID_TIMED)
        request->request = ids_timed(pawl->ids);
}

void call_stall_or_end(struct pawl *pawl, struct call *call, enum pawl_error error)
{
    if (call->request.kind == REQUEST_REPORT && is_passing(error))
        LIST_PREPEND(&pawl->stalled, call, link);
    else
        call_end(pawl, call, error);
}

void call_send(struct pawl *pawl, struct call *call)
{
    request_name(pawl, &call->request);
    call->request.token = (uint64_t)(uintptr_t)call;
    call->request.body = buffer_bytes(&call->body);
    call->request.deadline_ms = call->timeout_ms == 0 ? 0 : handle_now_ms() + call->timeout_ms;
    LIST_PREPEND(&pawl->calls, call, link);
    /* The step may already answer the call, which frees it. */
    struct buffer sent = {0};
    if (!call->keeps_body) {
        sent = call->body;
        call->body = (struct buffer){0};
    }
    enum pawl_error error = handle_step(
        pawl, (struct client_input){.kind = CLIENT_IN_REQUEST, .request = call->request});
    if (error == PAWL_OK) {
        buffer_done(&sent);
        return;
    }
    if (!call->keeps_body)
        call->body = sent;
    LIST_REMOVE(&pawl->calls, call, link);
    call_stall_or_end(pawl, call, error);
}

void call_run(struct pawl *pawl, struct submission *submission)
{
    struct call *call = (struct call *)submission;
    if (call->parcel.count > 0)
        pawl->transfers.hooks->upload(pawl, call);
    else
        call_send(pawl, call);
}

static void stalled_run(struct pawl *pawl)
{
    struct call *call = pawl->stalled.first;
    pawl->stalled.first = pawl->stalled.last = NULL;
    while (call != NULL) {
        struct call *next = call->link.next;
        call_run(pawl, &call->submission);
        call = next;
    }
}

/* Outputs */

static void dial(struct pawl *pawl, const struct client_output *output)
{
    uint64_t connection = wire_dial(pawl->wire, output->address, output->slot, DIAL_MS, pawl->keys);
    if (connection != 0 && pawl->loop != NULL && !pawl->loop_hooks->dialled(pawl, connection)) {
        wire_close(pawl->wire, connection);
        connection = 0;
    }
    if (connection == 0 && pawl->failed_slot_count < CONNECTIONS_KEPT)
        pawl->failed_slots[pawl->failed_slot_count++] = output->slot;
}

static void answer_give(struct pawl *pawl, const struct client_output *output)
{
    struct call *call = (struct call *)(uintptr_t)output->token;
    LIST_REMOVE(&pawl->calls, call, link);
    if (output->error == PAWL_E_CHUNKS_MISSING && call->parcel.count > 0) {
        pawl->transfers.hooks->upload_again(pawl, call, output->reason);
        return;
    }

    answer_set(&pawl->answer, output->error, output->detail, output->answer, output->index);
    pawl->answer.run = output->run;
    if (output->error != PAWL_OK)
        answer_set_reason(&pawl->answer, output->reason);
    call->answered(pawl, call, &pawl->answer);
}

static void output_carry_out(struct pawl *pawl, const struct client_output *output)
{
    switch (output->kind) {
    case CLIENT_OUT_DIAL:
        dial(pawl, output);
        break;
    case CLIENT_OUT_SEND:
        (void)wire_send(pawl->wire, output->connection, output->type, output->body);
        break;
    case CLIENT_OUT_CLOSE:
        wire_close(pawl->wire, output->connection);
        break;
    case CLIENT_OUT_ANSWER:
        answer_give(pawl, output);
        break;
    case CLIENT_OUT_HANDOUT:
        pawl->hooks->handed_out(pawl, output);
        break;
    case CLIENT_OUT_REFUSED:
        pawl->hooks->refused(pawl, output->error, output->detail);
        break;
    case CLIENT_OUT_WITHDRAWN:
        pawl->hooks->withdrawn(pawl, &output->handout.fence, output->silent_ms);
        break;
    }
}

static void renewal_run(struct pawl *pawl, struct submission *submission)
{
    (void)submission;
    atomic_store(&pawl->is_renewal_queued, false);
    (void)handle_step(pawl, (struct client_input){.kind = CLIENT_IN_RENEW});
}

void handle_renew(struct pawl *pawl)
{
    atomic_store(&pawl->is_lease_awaited, true);
    if (atomic_exchange(&pawl->is_renewal_queued, true))
        return;
    pawl->renewal.run = renewal_run;
    if (!handle_submit(pawl, &pawl->renewal))
        return; /* it is closing, and nothing begins any more */
}

/* After the outputs of a step: who waits for the lease knows by then what was withdrawn. */
static void lease_publish(struct pawl *pawl)
{
    const uint64_t until_ms = client_lease_until(pawl->core);
    atomic_store(&pawl->lease_until_ms, until_ms); /* must precede the load below */
    if (until_ms <= pawl->now_ms || !atomic_load(&pawl->is_lease_awaited))
        return;
    atomic_store(&pawl->is_lease_awaited, false);
    pawl->hooks->lease_renewed(pawl);
}

static void offer_publish(struct pawl *pawl)
{
    const enum offer_state before = pawl->offer_state;

    pawl->offer_state = client_offer_state(pawl->core);
    if (pawl->offer_state != before || pawl->offer_state == OFFER_PENDING)
        pawl->hooks->offer_changed(pawl);
}

enum pawl_error handle_step(struct pawl *pawl, struct client_input input)
{
    struct client_outputs outputs;
    input.now_ms = pawl->now_ms = handle_now_ms();
    TRY(client_step(pawl->core, &input, &outputs));
    /* Before the outputs, one of which can wake a caller that prints its answer. */
    atomic_store_explicit(&pawl->had_legacy_names, client_had_legacy_names(pawl->core),
                          memory_order_relaxed);
    for (size_t i = 0; i < outputs.count; i++)
        output_carry_out(pawl, &outputs.output[i]);
    offer_publish(pawl);
    lease_publish(pawl);
    if (pawl->leaving != NULL && !client_is_leaving(pawl->core))
        pawl->hooks->left(pawl);
    return PAWL_OK;
}

/* Events of the network */

/* The place of a connection that was dialled, or of 0; CONNECTIONS_KEPT: there is none. */
static size_t dialled_find(const struct pawl *pawl, uint64_t connection)
{
    size_t at = 0;
    while (at < CONNECTIONS_KEPT && pawl->dialled[at] != connection)
        at++;
    return at;
}

static void dialled_take(struct pawl *pawl, const struct wire_event *event)
{
    size_t vacant = dialled_find(pawl, 0);
    if (vacant == CONNECTIONS_KEPT) { /* the core keeps far fewer */
        wire_close(pawl->wire, event->connection);
        return;
    }
    pawl->dialled[vacant] = event->connection;
    (void)handle_step(pawl, (struct client_input){.kind = CLIENT_IN_DIALLED,
                                                  .slot = (uint32_t)event->tag,
                                                  .connection = event->connection});
}

/* Until now nothing has left that tells who calls; to somebody else nothing does. */
static void met_take(struct pawl *pawl, const struct wire_event *event)
{
    if (event->plane == PLANE_LOCAL ||
        memcmp(&event->peer, &pawl->cluster, sizeof pawl->cluster) == 0) {
        dialled_take(pawl, event);
        return;
    }
    wire_close(pawl->wire, event->connection);
    (void)handle_step(
        pawl, (struct client_input){.kind = CLIENT_IN_CLOSED,
                                    .slot = (uint32_t)event->tag,
                                    .body = BYTES_LITERAL("the node belongs to another cluster")});
}

static void closed_take(struct pawl *pawl, const struct wire_event *event)
{
    struct client_input input = {.kind = CLIENT_IN_CLOSED, .body = event->reason};
    size_t at = dialled_find(pawl, event->connection);
    if (at < CONNECTIONS_KEPT) {
        pawl->dialled[at] = 0;
        input.connection = event->connection;
    } else {
        input.slot = (uint32_t)event->tag;
    }
    (void)handle_step(pawl, input);
}

void handle_event(struct pawl *pawl, const struct wire_event *event)
{
    switch (event->kind) {
    case WIRE_ACCEPTED:
    case WIRE_DIALLED:
        break;
    case WIRE_MET:
        met_take(pawl, event);
        break;
    case WIRE_FRAME:
        (void)handle_step(pawl, (struct client_input){.kind = CLIENT_IN_FRAME,
                                                      .connection = event->connection,
                                                      .type = event->type,
                                                      .body = event->body});
        break;
    case WIRE_CLOSED:
        closed_take(pawl, event);
        break;
    }
}

/* The thread */

static struct submission *submissions_take(struct pawl *pawl, bool *is_closing_out)
{
    pthread_mutex_lock(&pawl->mutex);
    struct submission *first = pawl->submitted.first;
    pawl->submitted.first = pawl->submitted.last = NULL;
    pawl->is_asleep = false;
    *is_closing_out = pawl->is_closing;
    pthread_mutex_unlock(&pawl->mutex);
    return first;
}

static void submissions_run(struct pawl *pawl, struct submission *submission)
{
    while (submission != NULL) {
        struct submission *next = submission->link.next;
        submission->run(pawl, submission);
        submission = next;
    }
}

bool handle_work(struct pawl *pawl)
{
    bool is_closing;
    submissions_run(pawl, submissions_take(pawl, &is_closing));
    while (pawl->failed_slot_count > 0) {
        uint32_t slot = pawl->failed_slots[--pawl->failed_slot_count];
        (void)handle_step(pawl, (struct client_input){.kind = CLIENT_IN_CLOSED,
                                                      .slot = slot,
                                                      .body = BYTES_LITERAL("out of memory")});
    }
    stalled_run(pawl);
    if (pawl->worker_due_ms != 0 && pawl->worker_due_ms <= handle_now_ms()) {
        pawl->worker_due_ms = 0;
        pawl->hooks->due(pawl);
    }
    if (client_deadline(pawl->core) <= handle_now_ms())
        (void)handle_step(pawl, (struct client_input){.kind = CLIENT_IN_TICK});
    return !is_closing;
}

uint64_t handle_deadline_ms(const struct pawl *pawl)
{
    const uint64_t due_ms = pawl->failed_slot_count > 0 ? 0 : client_deadline(pawl->core);
    return pawl->worker_due_ms != 0 && pawl->worker_due_ms < due_ms ? pawl->worker_due_ms : due_ms;
}

/* False: the handle is closing. */
static bool turn(struct pawl *pawl)
{
    const struct wire_event *events;
    size_t count = wire_take(pawl->wire, &events);
    for (size_t i = 0; i < count; i++)
        handle_event(pawl, &events[i]);
    /* After the events: what handlers submit that run on this thread leaves in the same turn. */
    const bool is_open = handle_work(pawl);
    wire_flush(pawl->wire);
    return is_open;
}

/* False: something was submitted meanwhile. */
static bool may_sleep(struct pawl *pawl)
{
    pthread_mutex_lock(&pawl->mutex);
    pawl->is_asleep = pawl->submitted.first == NULL && !pawl->is_closing;
    bool is_asleep = pawl->is_asleep;
    pthread_mutex_unlock(&pawl->mutex);
    return is_asleep;
}

static uint32_t pause_ms(const struct pawl *pawl)
{
    uint64_t now_ms = handle_now_ms(), due_ms = handle_deadline_ms(pawl);
    uint64_t pause = due_ms <= now_ms ? 0 : due_ms - now_ms;
    if (pawl->stalled.first != NULL && pause > STALLED_MS)
        pause = STALLED_MS;
    return pause > 60000 ? 60000 : (uint32_t)pause;
}

void handle_end(struct pawl *pawl)
{
    pawl->transfers.hooks->cancel_all(pawl);
    while (pawl->calls.first != NULL) {
        struct call *call = pawl->calls.first;
        LIST_REMOVE(&pawl->calls, call, link);
        call_end(pawl, call, PAWL_E_CANCELLED);
    }
    while (pawl->stalled.first != NULL) {
        struct call *call = pawl->stalled.first;
        LIST_REMOVE(&pawl->stalled, call, link);
        call_end(pawl, call, PAWL_E_CANCELLED);
    }
    if (pawl->leaving != NULL)
        pawl->hooks->left(pawl);
}

void handle_stop(struct pawl *pawl)
{
    while (atomic_load(&pawl->waking_count) > 0) /* a submission has raced with pawl_close */
        usleep(100);
    if (pawl->loop == NULL)
        wire_free(pawl->wire);
    if (pawl->keys != NULL)
        sodium_memzero(pawl->keys, sizeof *pawl->keys);
    free(pawl->keys);
    free(pawl->ids);
    client_free(pawl->core);
    answer_done(&pawl->answer);
}

void *handle_run(void *self)
{
    struct pawl *pawl = self;
    while (turn(pawl))
        wire_wait(pawl->wire, may_sleep(pawl) ? pause_ms(pawl) : 0);
    handle_end(pawl);
    wire_flush(pawl->wire);
    return NULL;
}

const char *pawl_namespace(const struct pawl *pawl)
{
    return pawl->namespace_name[0] != '\0' ? pawl->namespace_name : "default";
}
