#include "node/replica/admin/acts.h"

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/reads.h"
#include "node/replica/sessions/callers.h"

static bool note(struct partition *partition, struct origin origin, struct command *command)
{
    struct client_connection *connection = connection_find(partition->replica, origin.connection);
    if (connection == NULL || !role_decides(partition))
        return true;
    command->kind = CMD_ACT;
    command->act.by = caller_credential(partition, connection)->name;
    command->act.key = caller_key(connection);
    if (!commands_take_now(partition, command, origin.connection))
        return NODE_MUTANT(ACT_UNRECORDED);
    /* A read round can be confirmed before this entry is committed. */
    reads_await_audit(partition);
    return true;
}

bool act_note(struct partition *partition, struct origin origin, const char *act,
              struct bytes detail)
{
    struct command command = {.act = {.act = bytes_string(act), .detail = detail}};
    return note(partition, origin, &command);
}

bool act_note_joined(struct partition *partition, struct origin origin, struct id128 data,
                     struct bytes name)
{
    struct command command = {
        .act = {.act = BYTES_LITERAL("node-joined"), .detail = name, .joined = data}};
    return note(partition, origin, &command);
}
