#include "node/replica/admin/scanned_commands.h"

#include "node/replica/base/partition.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/reads.h"
#include "node/replica/requests/undeploys.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/sessions.h"

static const struct bytes none = {NULL, 0};

static void watch(struct partition *partition, const struct undeploy *target, struct origin origin)
{
    struct client_connection *connection = connection_find(partition->replica, origin.connection);
    struct pawl_diag ignored; /* the scan reports a missing permission */
    if (connection == NULL || caller_permit(caller_credential(partition, connection), VERB_DEPLOY,
                                            target->namespace_name, none, &ignored) != PAWL_OK)
        return;
    undeploys_watch(partition, target, caller_key(connection),
                    raft_last_index(partition->raft) + partition->commands.batch_count);
}

void scanned_commands_take(struct partition *partition, const struct msg_request *request,
                           const struct command *command, struct origin origin)
{
    struct msg_request query = *request;
    query.kind = command->kind == CMD_UNDEPLOY ? REQUEST_UNDEPLOY : REQUEST_CONTROL;
    if (command->kind == CMD_UNDEPLOY) {
        query.body =
            codec_encode_in(&partition->replica->turn_arena, &schema_undeploy, &command->undeploy);
        if (query.body.data == NULL) {
            connection_respond(partition->replica, origin, PAWL_E_NO_MEMORY, none, none, 0);
            return;
        }
        commands_propose(partition);
        reads_await_audit(partition); /* the scan must see the entries before its watch */
        watch(partition, &command->undeploy, origin);
    }
    reads_take(partition, &query, origin);
}

static enum pawl_error command_of(struct partition *partition, const struct reading *reading,
                                  struct command *command)
{
    struct arena *arena = &partition->replica->turn_arena;
    const struct job *found = reading->found;
    if (reading->kind == REQUEST_CONTROL) {
        command->kind = CMD_CONTROL;
        command->past.error = (uint32_t)found->error;
        command->past.detail = bytes_string(found->diag.text);
        command->past.reason = found->reason;
        command->past.found = found->query.answer;
        return codec_decode(&schema_control, bytes_of(reading->body, reading->body_bytes), arena,
                            &command->control, NULL);
    }
    TRY(found->error);
    command->kind = CMD_UNDEPLOY;
    TRY(codec_decode(&schema_undeploy, found->query.answer, arena, &command->undeploy, NULL));
    command->undeploy.index = reading->index;
    watch(partition, &command->undeploy, reading->origin);
    return PAWL_OK;
}

/* Returns false if the scan is not complete. */
static bool decide(struct partition *partition, const struct client_connection *connection,
                   const struct reading *reading)
{
    struct command command = {.verb = request_rule((uint8_t)reading->kind)->verb,
                              .request = reading->request,
                              .alias = reading->alias,
                              .session = connection->session};
    const enum pawl_error error = command_of(partition, reading, &command);
    if (error != PAWL_OK)
        connection_respond_reason(partition->replica, reading->origin, error,
                                  reading->found->reason, bytes_string(reading->found->diag.text),
                                  none, 0);
    else if (!session_is_newest(partition, command.session, reading->origin.attachment))
        connection_respond(partition->replica, reading->origin, PAWL_E_NOT_ATTACHED, none, none, 0);
    else if (command.kind == CMD_UNDEPLOY && command.undeploy.stage != UNDEPLOY_SCANNED)
        return false;
    else
        commands_take(partition, &command, reading->origin);
    return true;
}

void scanned_commands_due(struct partition *partition)
{
    struct reading *reading;
    while ((reading = reads_found(partition)) != NULL) {
        const struct client_connection *connection =
            connection_find(partition->replica, reading->origin.connection);
        if (connection == NULL || decide(partition, connection, reading))
            reads_end(partition, reading);
        else
            reads_repeat(partition, reading);
    }
}
