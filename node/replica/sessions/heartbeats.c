#include "node/replica/sessions/heartbeats.h"

#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/sessions/sessions.h"

void heartbeats_take(struct partition *partition, const struct msg_heartbeat *message,
                     const struct client_connection *connection)
{
    struct heartbeats *heartbeats = &partition->heartbeats;
    if (!session_renew(partition, connection, message->term, message->attachment) ||
        message->is_confirmation || !share_admit(connection->share.holder, POOL_HEARTBEATS, 1))
        return;
    struct heartbeat *heartbeat = malloc(sizeof *heartbeat);
    if (heartbeat == NULL)
        return; /* the next one is answered */
    *heartbeat = (struct heartbeat){
        .connection = connection->number, .round = rounds_next(partition), .message = *message};
    share_force(&heartbeat->share, connection->share.holder, POOL_HEARTBEATS, 1);
    LIST_APPEND(&heartbeats->waiting, heartbeat, link);
    rounds_want(partition);
}

static struct heartbeat *take_first(struct heartbeats *heartbeats)
{
    struct heartbeat *heartbeat = heartbeats->waiting.first;
    LIST_REMOVE(&heartbeats->waiting, heartbeat, link);
    share_release(&heartbeat->share);
    return heartbeat;
}

void heartbeats_answer(struct partition *partition)
{
    struct replica *replica = partition->replica;
    struct heartbeats *heartbeats = &partition->heartbeats;
    while (heartbeats->waiting.first != NULL &&
           heartbeats->waiting.first->round <= partition->rounds.confirmed) {
        struct heartbeat *heartbeat = take_first(heartbeats);
        heartbeat->message.clock_ms = timekeeper_now_us(partition) / 1000;
        heartbeat->message.monotonic_ms = replica_now_ms(partition->replica);
        if (connection_find(replica, heartbeat->connection) != NULL)
            connection_send(replica, heartbeat->connection, FRAME_HEARTBEAT, &schema_heartbeat,
                            &heartbeat->message);
        free(heartbeat);
    }
}

void heartbeats_end(struct partition *partition)
{
    while (partition->heartbeats.waiting.first != NULL)
        free(take_first(&partition->heartbeats));
}
