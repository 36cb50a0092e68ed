#include "client/core/core.h"

#include <assert.h>
#include <stdlib.h>

#include "client/core/mutant.h"
#include "client/core/sending.h"
#include "client/core/state.h"
#include "proto/base/utf8.h"

static struct label label_of(struct bytes given)
{
    const struct bytes text = utf8_cut(given, NAME_BYTES_MAX);
    struct label label = {.size = text.size};
    if (text.size > 0)
        memcpy(label.text, text.data, text.size);
    return label;
}

enum pawl_error client_new(const struct client_options *options, uint64_t now_ms,
                           struct client_core **core_out, struct pawl_diag *diag)
{
    struct client_core *core = calloc(1, sizeof *core);
    if (core == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a client");
    enum pawl_error error = addresses_init(&core->addresses, options->nodes, diag);
    if (error != PAWL_OK) {
        free(core);
        return error;
    }
    addresses_add_fallbacks(&core->addresses, options->fallback_nodes, now_ms);
    core->addresses.forward_to = options->forward_to;
    core->session = options->session;
    core->random = options->seed;
    core->now_ms = now_ms;
    core->heartbeat_ms = SESSION_HEARTBEAT_MS;
    core->slot_next = 1;
    core->name = label_of(options->name);
    core->version = label_of(options->version);
    core->host = label_of(options->host);
    core->pid = options->pid;
    core->takes_large_values = options->takes_large_values;
    requests_init(&core->requests);
    *core_out = core;
    return PAWL_OK;
}

void client_set_login(struct client_core *core, struct id128 login)
{
    core->login = login;
}

void client_free(struct client_core *core)
{
    if (core == NULL)
        return;
    requests_done(&core->requests);
    outbox_done(&core->outbox);
    arena_done(&core->arena);
    arena_done(&core->offer.arena);
    held_done(&core->held);
    free(core);
}

static void frame_take(struct client_core *core, struct link *link, uint8_t type, struct bytes body)
{
    if (core->attachment.connection == link->connection)
        core->attachment.heartbeats_unheard = 0;
    if (link->state == LINK_GREETING || type == FRAME_WELCOME) {
        if (type == FRAME_WELCOME)
            link_welcome(core, link, body);
        else
            link_close(core, link, "the node sent a message before the handshake");
    } else if (type == FRAME_LEADER) {
        leader_take(core, link, body);
    } else if (type == FRAME_ATTACHED) {
        if (attached_take(core, link, body))
            sending_refuse(core);
    } else if (type == FRAME_RESPONSE) {
        response_take(core, link, body);
    } else if (type == FRAME_HANDOUTS) {
        handouts_take(core, link, body);
    } else if (type == FRAME_WITHDRAWN) {
        withdrawn_take(core, link, body);
    } else if (type == FRAME_HEARTBEAT) {
        heartbeat_take(core, link, body);
    }
}

static void closed_take(struct client_core *core, const struct client_input *input)
{
    struct link *link = input->connection == 0 ? NULL : link_find(core, input->connection);
    if (link != NULL)
        link_lost(core, link, input->body);
    else if (input->connection == 0)
        dial_failed(core, input->slot, input->body);
}

static void cancel_take(struct client_core *core, uint64_t token)
{
    struct request *request = requests_find_token(&core->requests, token);
    if (request == NULL)
        return;
    request_abandon(core, request, true);
    request_answer(core, request, PAWL_E_CANCELLED, NULL);
}

static enum pawl_error input_take(struct client_core *core, const struct client_input *input)
{
    struct link *link;
    switch (input->kind) {
    case CLIENT_IN_TICK:
        return PAWL_OK;
    case CLIENT_IN_DIALLED:
        link_dialled(core, input->slot, input->connection);
        return PAWL_OK;
    case CLIENT_IN_CLOSED:
        closed_take(core, input);
        return PAWL_OK;
    case CLIENT_IN_FRAME:
        link = link_find(core, input->connection);
        if (link != NULL)
            frame_take(core, link, input->type, input->body);
        return PAWL_OK;
    case CLIENT_IN_REQUEST:
        return requests_add(&core->requests, &input->request);
    case CLIENT_IN_CANCEL:
        cancel_take(core, input->token);
        return PAWL_OK;
    case CLIENT_IN_WORKER:
        return offer_set(core, input);
    case CLIENT_IN_DROP:
        held_remove(&core->held, &input->fence);
        return PAWL_OK;
    case CLIENT_IN_RENEW:
        attachment_renew(core);
        return PAWL_OK;
    case CLIENT_IN_GOODBYE:
        goodbye_send(core);
        return PAWL_OK;
    }
    return PAWL_E_INVALID;
}

/* Requests, answers and hand-outs come in thousands and change no link; if one ends a link or an
 * attachment all the same, that unsettles. */
static bool is_unsettling(const struct client_input *input)
{
    switch (input->kind) {
    case CLIENT_IN_REQUEST:
    case CLIENT_IN_CANCEL:
    case CLIENT_IN_DROP:
        return false;
    case CLIENT_IN_FRAME:
        return input->type != FRAME_RESPONSE && input->type != FRAME_HANDOUTS;
    case CLIENT_IN_TICK:
    case CLIENT_IN_DIALLED:
    case CLIENT_IN_CLOSED:
    case CLIENT_IN_WORKER:
    case CLIENT_IN_RENEW:
    case CLIENT_IN_GOODBYE:
        break;
    }
    return true;
}

/* The confirmation's time is not remembered with the others, because a report usually cancels it,
 * and the thread of every quick worker would then wake up for nothing. */
static uint64_t settle_deadline(const struct client_core *core)
{
    return core->is_settled
               ? earlier(core->settled_until_ms, attachment_confirmation_ms(&core->attachment))
               : 0;
}

static void settle(struct client_core *core)
{
    if (core->now_ms < settle_deadline(core) &&
        core->attachment.refusal == PAWL_OK) /* else a request makes a difference */
        return;
    links_tick(core);
    attachment_tick(core);
    core->is_settled = true;
    core->settled_until_ms = earlier(links_deadline(core), attachment_deadline(core));
}

enum pawl_error client_step(struct client_core *core, const struct client_input *input,
                            struct client_outputs *outputs_out)
{
    /* What a step may put out beside frames: one answer for each request, and dials and ends of
     * links. */
    enum { ROOM = 8 * LINKS_MAX };
    *outputs_out = (struct client_outputs){0};
    outbox_reset(&core->outbox);
    arena_reset(&core->arena);
    if (!outbox_reserve(&core->outbox, core->requests.count + ROOM))
        return PAWL_E_NO_MEMORY;
    if (input->now_ms > core->now_ms)
        core->now_ms = input->now_ms;
    if (is_unsettling(input))
        core->is_settled = false;
    TRY(input_take(core, input));
    settle(core);
    sending_tick(core);
    if (sending_shed_waits(core) || core->attachment.refusal != PAWL_OK)
        settle(core); /* what was delayed may be a reason to ask again */
    sending_pump(core);
    *outputs_out = outbox_finish(&core->outbox);
    return PAWL_OK;
}

uint64_t client_deadline(const struct client_core *core)
{
    return earlier(core->requests.deadline_ms, settle_deadline(core));
}

bool client_is_attached(const struct client_core *core)
{
    return core->attachment.state == ATTACHMENT_HELD;
}

bool client_is_leaving(const struct client_core *core)
{
    return core->offer.is_goodbye_due || core->goodbye_connection != 0;
}

uint64_t client_lease_until(const struct client_core *core)
{
    if (CLIENT_MUTANT(LEASE_IGNORED))
        return UINT64_MAX;
    return client_is_attached(core) ? core->attachment.lease_until_ms : 0;
}

enum offer_state client_offer_state(const struct client_core *core)
{
    if (core->offer.credit == 0)
        return OFFER_NONE;
    return client_is_attached(core) && !core->offer.is_changed ? OFFER_ACCEPTED : OFFER_PENDING;
}

void client_offer_explain(struct client_core *core, struct pawl_diag *diag)
{
    const enum pawl_error error = core->attachment.error;
    const char *what = "cannot reach the cluster", *why = core->trouble;

    if (links_reach_leader(core)) {
        what = "the leader has not accepted the worker yet";
        why = error != PAWL_OK ? pawl_error_text(error) : "";
    } else if (link_any(core) != NULL && core->leader.node == 0) {
        what = "the cluster has no leader";
        why = id128_is_none(core->cluster) ? pawl_error_text(PAWL_E_NOT_BOOTSTRAPPED) : "";
    } else if (link_any(core) != NULL) {
        what = "cannot reach the leader";
    } else if (why[0] == '\0') {
        what = "no node has answered yet";
    }
    (void)diag_fail(diag, PAWL_E_NOT_READY, "%s%s%s", what, why[0] != '\0' ? ": " : "", why);
}

bool client_had_legacy_names(const struct client_core *core)
{
    return core->is_welcomed && !core->expects_standard_names;
}

void client_member_addresses(const struct client_core *core, struct buffer *out)
{
    const size_t before = out->size;
    for (size_t i = 0; i < ADDRESSES_MAX && core->leader.node != 0; i++) {
        const struct address *address = &core->addresses.at[i];
        if (address->size == 0 || address->node == 0)
            continue;
        if (out->size > before)
            buffer_append(out, ",", 1);
        buffer_append(out, address->text, address->size);
    }
}

static bool is_linked(const struct client_core *core, uint64_t connection)
{
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state == LINK_READY && core->links[i].connection == connection)
            return true;
    return false;
}

void client_check(const struct client_core *core)
{
    requests_check(&core->requests);
    assert(!core->is_settled || core->settled_until_ms <= links_deadline(core));
    assert(!core->is_settled || core->settled_until_ms <= attachment_deadline(core));
    bool is_attached = core->attachment.state == ATTACHMENT_HELD;
    assert(is_attached || core->requests.lists[REQUESTS_SENT].first == NULL);
    assert(!is_attached || is_linked(core, core->attachment.connection));
    held_check(&core->held);
    for (size_t i = 0; i < LINKS_MAX; i++)
        for (size_t k = i + 1; k < LINKS_MAX; k++)
            assert(core->links[i].state < LINK_GREETING || core->links[k].state < LINK_GREETING ||
                   core->links[i].connection != core->links[k].connection);
}
