#include "node/replica/requests/forks.h"

#include "node/replica/base/partition.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/reads.h"
#include "node/replica/sessions/sessions.h"

static void decide(struct partition *partition, const struct client_connection *connection,
                   const struct reading *reading)
{
    const struct bytes body = bytes_of(reading->body, reading->body_bytes);
    const struct bytes none = {NULL, 0};
    const struct job *found = reading->found;
    struct command command = {.kind = CMD_CONTROL,
                              .verb = request_rule(REQUEST_CONTROL)->verb,
                              .request = reading->request,
                              .alias = reading->alias,
                              .session = connection->session,
                              .past = {.error = (uint32_t)found->error,
                                       .detail = bytes_string(found->diag.text),
                                       .found = found->query.answer}};
    const enum pawl_error error = codec_decode(
        &schema_control, body, &partition->replica->turn_arena, &command.control, NULL);
    if (error != PAWL_OK)
        connection_respond(partition->replica, reading->origin, error, none, none, 0);
    else if (!session_is_newest(partition, command.session, reading->origin.attachment))
        connection_respond(partition->replica, reading->origin, PAWL_E_NOT_ATTACHED, none, none, 0);
    else
        commands_take(partition, &command, reading->origin);
}

void forks_due(struct partition *partition)
{
    struct reading *reading;
    while ((reading = reads_found(partition)) != NULL) {
        const struct client_connection *connection =
            connection_find(partition->replica, reading->origin.connection);
        if (connection != NULL)
            decide(partition, connection, reading);
        reads_end(partition, reading);
    }
}
