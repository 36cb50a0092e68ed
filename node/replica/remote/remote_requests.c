#include "node/replica/remote/remote_requests.h"

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/follow/streams.h"
#include "node/replica/remote/leaves.h"
#include "node/replica/remote/polls.h"
#include "node/replica/remote/reports.h"
#include "node/replica/requests/commands.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/progress.h"
#include "proto/base/utf8.h"

union remote_request {
    struct msg_remote_worker worker; /* with which each of the others begins */
    struct msg_poll poll;
    struct msg_reports reports;
    struct msg_leave leave;
    struct msg_progress progress;
};

static enum pawl_error permit(const struct credential_row *by, struct bytes namespace_name,
                              const struct list *type_list, struct pawl_diag *diag)
{
    const struct bytes *types = type_list->elements;
    if (!utf8_is_name(namespace_name))
        return diag_fail(diag, PAWL_E_INVALID, "invalid namespace name");
    if (NODE_MUTANT(SERVE_BY_ANYBODY))
        return PAWL_OK;
    for (size_t i = 0; i < type_list->count; i++) {
        if (!utf8_is_name(types[i]))
            return diag_fail(diag, PAWL_E_INVALID, "a step type must have 1 to %d bytes",
                             NAME_BYTES_MAX);
        TRY(caller_permit(by, VERB_SERVE, namespace_name, types[i], diag));
    }
    return caller_permit(by, VERB_SERVE, namespace_name, bytes_of(NULL, 0), diag);
}

static enum pawl_error take_progress(struct partition *partition,
                                     const struct client_connection *connection,
                                     const struct msg_progress *message, struct origin origin,
                                     struct pawl_diag *diag)
{
    if (message->steps.count > 0) {
        const enum pawl_error error = progress_take(partition, connection, message, diag);
        streams_take_progress(partition, connection, message); /* some may have been stored */
        TRY(error);
    }

    struct buffer answer = {0};
    const enum pawl_error error = streams_take(partition, connection, message, &answer, diag);
    if (error == PAWL_OK)
        connection_respond(partition->replica, origin, PAWL_OK, bytes_of(NULL, 0),
                           buffer_bytes(&answer), 0);
    buffer_done(&answer);
    return error;
}

static enum pawl_error take(struct partition *partition, struct client_connection *connection,
                            const struct msg_request *request, struct origin origin,
                            struct pawl_diag *diag)
{
    const struct list no_types = {NULL, 0};
    union remote_request body;
    TRY(codec_decode(request_rule(request->kind)->schema, request->body,
                     &partition->replica->turn_arena, &body, diag));
    if (body.worker.namespace_name.size == 0)
        body.worker.namespace_name = BYTES_LITERAL("default");
    TRY(permit(caller_credential(partition, connection), body.worker.namespace_name,
               request->kind == REQUEST_POLL ? &body.poll.types : &no_types, diag));
    if (request->kind == REQUEST_POLL)
        return polls_take(partition, connection, &body.poll, origin, diag);
    if (request->kind == REQUEST_REPORTS)
        return reports_take(partition, connection, &body.reports, origin);
    if (request->kind == REQUEST_PROGRESS)
        return take_progress(partition, connection, &body.progress, origin, diag);
    return leaves_take(partition, connection, &body.leave, origin, diag);
}

/* A rejection waits like that of a command, because the next leader may know better. */
void remote_requests_take(struct partition *partition, struct client_connection *connection,
                          const struct msg_request *request, struct origin origin)
{
    struct pawl_diag diag;
    diag.text[0] = '\0';
    const enum pawl_error error = take(partition, connection, request, origin, &diag);
    if (error != PAWL_OK)
        commands_answer(partition, origin, error, diag.text);
}

void remote_requests_due(struct partition *partition)
{
    if (partition->remote.count > 0) {
        remote_due(partition);
        polls_admit(partition);
    }
    if (partition->streams.ended.first != NULL)
        streams_expire(partition);
    reports_due(partition);
    leaves_due(partition);
}

void remote_requests_answer(struct partition *partition)
{
    if (partition->reports.open.first != NULL)
        reports_answer(partition);
    if (partition->remote.awake.first != NULL)
        polls_answer(partition);
}

void remote_requests_end(struct partition *partition)
{
    reports_end(partition);
    leaves_end(partition);
}

uint64_t remote_requests_deadline_us(const struct partition *partition)
{
    if (partition->reports.is_due)
        return 0;
    if (partition->remote.count == 0)
        return UINT64_MAX;
    const uint64_t polls_us = polls_deadline_us(partition);
    return polls_us < partition->remote.due_us ? polls_us : partition->remote.due_us;
}
