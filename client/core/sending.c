#include "client/core/sending.h"

#include "client/core/backoff.h"
#include "client/core/state.h"

enum { RETRY_MS_MIN = 5, RETRY_MS_MAX = 1000, ABANDONED_MAX = 256 };

void request_answer(struct client_core *core, struct request *request, enum pawl_error error,
                    const struct msg_response *response)
{
    struct client_output *output = outbox_add(&core->outbox, CLIENT_OUT_ANSWER);
    output->token = request->token;
    output->error = error;
    if (response != NULL) {
        output->detail = response->detail;
        output->answer = response->answer;
        output->index = response->index;
        output->run = response->run;
        output->reason = (struct reason){response->reason, response->values};
    }
    /* A report that was given up may still be on its way: its fence stays held, for the step was
     * run. One whose chunks are missing is sent again. */
    bool is_given_up = error == PAWL_E_TIMEOUT || error == PAWL_E_CANCELLED;
    if (request->kind == REQUEST_REPORT && !is_given_up && error != PAWL_E_CHUNKS_MISSING)
        held_remove(&core->held, &request->fence);
    requests_remove(&core->requests, request);
}

void request_abandon(struct client_core *core, const struct request *request, bool wants_cancel)
{
    const struct msg_cancel cancel = {.correlation = request->correlation};
    if (!request->is_patient || request->place != REQUESTS_SENT)
        return;
    if (wants_cancel &&
        !outbox_send(&core->outbox, request->connection, FRAME_CANCEL, &schema_cancel, &cancel))
        core->requests.abandoned_count++;
}

bool sending_shed_waits(struct client_core *core)
{
    if (core->requests.abandoned_count < ABANDONED_MAX)
        return false;
    struct link *link = link_find(core, core->attachment.connection);
    core->requests.abandoned_count = 0;
    if (link != NULL)
        link_close(core, link, NULL);
    return true;
}

/* What to do about an answer that the caller is spared. */
enum reaction { REACT_ANSWER, REACT_DELAY, REACT_REATTACH };

static enum reaction reaction_to(enum pawl_error error)
{
    if (error == PAWL_E_BUSY || error == PAWL_E_NOT_READY)
        return REACT_DELAY;
    if (error == PAWL_E_NOT_LEADER || error == PAWL_E_NO_LEADER || error == PAWL_E_NOT_ATTACHED ||
        error == PAWL_E_UNKNOWN_OUTCOME)
        return REACT_REATTACH;
    return REACT_ANSWER;
}

/* A node may not have heard yet of a credential that was just made. */
static bool may_be_behind(const struct request *request, enum pawl_error error)
{
    enum { TRIES = 8 }; /* within about a second */
    return request->place == REQUESTS_ASKED && error == PAWL_E_UNAUTHENTICATED &&
           request->retry_count < TRIES;
}

static void request_delay(struct client_core *core, struct request *request)
{
    uint64_t delay_ms = backoff_ms(&core->random, RETRY_MS_MIN, request->retry_count, RETRY_MS_MAX);
    request->retry_count++;
    requests_delay(&core->requests, request, core->now_ms + delay_ms);
}

/* A node that answers a request wrongly would do so again, so a response whose correlation can be
 * read becomes an error of that request. */
static bool response_decode(struct client_core *core, struct bytes body,
                            struct msg_response *response_out)
{
    const enum pawl_error error =
        codec_decode(&schema_response, body, &core->arena, response_out, NULL);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error == PAWL_OK;

    struct schema beginning = schema_response;
    beginning.field_count = 1;
    beginning.is_beginning = true;
    beginning.loops = NULL;
    if (codec_decode(&beginning, body, &core->arena, response_out, NULL) != PAWL_OK)
        return false;

    response_out->error = PAWL_E_INTERNAL;
    response_out->detail = BYTES_LITERAL(
        "the node's answer is malformed; the request may have taken effect; please report this");
    return true;
}

void response_take(struct client_core *core, struct link *link, struct bytes body)
{
    struct msg_response response;
    if (!response_decode(core, body, &response)) {
        link_close(core, link, "malformed message");
        return;
    }
    struct request *request = requests_find_correlation(&core->requests, response.correlation);
    if (request == NULL && core->requests.abandoned_count > 0)
        core->requests.abandoned_count--;
    if (request == NULL || request->connection != link->connection)
        return;
    enum pawl_error error = pawl_error_from_wire(response.error);
    if (request->place == REQUESTS_SENT && error == PAWL_OK)
        attachment_heard(core, request->sent_ms);
    if (may_be_behind(request, error)) {
        request_delay(core, request);
        return;
    }
    /* A request to one node does not depend on the leader, but that node may be busy. */
    const bool is_final = request->place == REQUESTS_ASKED ? error != PAWL_E_BUSY
                                                           : reaction_to(error) == REACT_ANSWER;
    if (is_final) {
        request_answer(core, request, error, &response);
        return;
    }
    request->error = error;
    request->is_ambiguous |= pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN;
    if (reaction_to(error) == REACT_DELAY) {
        request_delay(core, request);
    } else {
        requests_move(&core->requests, request, request_home(request));
        attachment_retry(core);
    }
}

/* Returns how long the node has to keep a waiting request; 0: indefinitely. The margin allows for a
 * node whose clock runs fast. */
static uint32_t wait_ms_of(const struct client_core *core, const struct request *request)
{
    const uint64_t left_ms =
        request->deadline_ms > core->now_ms ? request->deadline_ms - core->now_ms : 0;
    return left_ms < UINT32_MAX / 2 ? (uint32_t)(left_ms + left_ms / 4 + 1) : 0;
}

static bool request_send(struct client_core *core, struct request *request,
                         enum request_place place, uint64_t connection)
{
    bool is_bound = place == REQUESTS_SENT;
    requests_sent(&core->requests, request, place, connection);
    request->sent_ms = core->now_ms;
    const bool is_result = request->kind == REQUEST_RESULT || request_awaits(request->kind);
    const struct msg_request message = {
        .correlation = request->correlation,
        .partition = PARTITION_FIRST,
        .term = is_bound ? core->attachment.term : 0,
        .attachment = is_bound ? core->attachment.number : 0,
        .request = request->id,
        .alias = request->alias,
        .kind = (uint8_t)request->kind,
        .body = bytes_of(request->body, request->body_bytes),
        .wait_ms = is_result && request->is_patient ? wait_ms_of(core, request) : 0,
    };
    if (outbox_send(&core->outbox, connection, FRAME_REQUEST, &schema_request, &message)) {
        if (is_bound)
            core->attachment.confirm_at_ms = UINT64_MAX;
        return true;
    }
    request_delay(core, request);
    return false;
}

static void pump(struct client_core *core, enum request_place from)
{
    for (struct request *at = core->requests.lists[from].first; at != NULL;) {
        struct request *next = at->link.next;
        if (!requests_have_room(&core->requests, at) ||
            !request_send(core, at, REQUESTS_SENT, core->attachment.connection))
            return;
        at = next;
    }
}

void sending_pump(struct client_core *core)
{
    struct request *unbound = core->requests.lists[REQUESTS_UNBOUND].first;
    struct link *any = unbound != NULL ? link_any(core) : NULL;
    for (struct request *at = unbound; at != NULL && any != NULL;) {
        struct request *next = at->link.next;
        (void)request_send(core, at, REQUESTS_ASKED, any->connection);
        at = next;
    }
    if (core->attachment.state != ATTACHMENT_HELD)
        return;
    pump(core, REQUESTS_WAITING);
    pump(core, REQUESTS_PATIENT);
}

/* The error of a request that is given up: unknown if it may have taken effect, else what stood in
 * its way. */
static enum pawl_error given_up(struct client_core *core, const struct request *request)
{
    bool is_out = request->place == REQUESTS_SENT || request->place == REQUESTS_ASKED;
    if (is_out || request->is_ambiguous)
        return PAWL_E_TIMEOUT;
    if (request->error == PAWL_E_BUSY || request->error == PAWL_E_NOT_READY)
        return request->error;
    if (request->place == REQUESTS_PATIENT && core->attachment.state == ATTACHMENT_HELD &&
        !requests_have_room(&core->requests, request))
        return PAWL_E_BUSY;
    if (link_any(core) != NULL && id128_is_none(core->cluster))
        return PAWL_E_NOT_BOOTSTRAPPED;
    return PAWL_E_NO_LEADER;
}

static void requests_expire(struct client_core *core)
{
    const struct msg_response trouble = {.detail = bytes_string(core->trouble)};
    for (size_t place = 0; place < REQUEST_PLACES; place++) {
        for (struct request *at = core->requests.lists[place].first; at != NULL;) {
            struct request *next = at->link.next;
            if (at->deadline_ms <= core->now_ms) {
                enum pawl_error error = given_up(core, at);
                /* The node ends a RESULT or EVENTS by itself, at about the same time. */
                request_abandon(core, at, at->kind != REQUEST_RESULT && at->kind != REQUEST_EVENTS);
                request_answer(core, at, error, error == PAWL_E_NO_LEADER ? &trouble : NULL);
            }
            at = next;
        }
    }
}

void sending_refuse(struct client_core *core)
{
    static const enum request_place places[] = {REQUESTS_WAITING, REQUESTS_PATIENT};
    const struct msg_response why = {.detail = bytes_string(core->trouble)};
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
        for (struct request *at = core->requests.lists[places[i]].first; at != NULL;) {
            struct request *next = at->link.next;
            const bool is_unknown =
                at->is_ambiguous && request_rule((uint8_t)at->kind)->id != ID_NONE;
            if (at->number <= core->attachment.asked_for)
                request_answer(
                    core, at, is_unknown ? PAWL_E_UNKNOWN_OUTCOME : core->attachment.refusal, &why);
            at = next;
        }
    }
}

void sending_tick(struct client_core *core)
{
    if (core->now_ms < core->requests.deadline_ms)
        return;
    requests_expire(core);
    requests_wake(&core->requests, core->now_ms);
}
