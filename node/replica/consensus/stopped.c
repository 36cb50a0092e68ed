#include "node/replica/consensus/stopped.h"

#include <stdio.h>

#include "node/log/crc32c.h"
#include "node/replica/base/entry_cache.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "proto/reasons/legacy.h"

bool stopped_is(const struct partition *partition)
{
    return partition->stopped.why[0] != '\0';
}

void stopped_begin(struct partition *partition, struct bytes why)
{
    snprintf(partition->stopped.why, sizeof partition->stopped.why, "%.*s", (int)why.size,
             (const char *)why.data);
}

void stopped_supersede(struct partition *partition, const char *why)
{
    snprintf(partition->stopped.why, sizeof partition->stopped.why, SUPERSEDED_PREFIX "%s", why);
}

bool stopped_is_superseded(const struct partition *partition)
{
    return legacy_is_superseded(bytes_string(partition->stopped.why));
}

/* Its beginning says when it was decided, which no two entries share. */
uint32_t stopped_check(const struct partition *partition, uint64_t index)
{
    enum { BEGIN_BYTES = 64 };
    const struct cached_entry *cached = entry_cache_get(&partition->cache, index);
    if (cached == NULL)
        return 0;
    const size_t size = cached->payload.size;
    const uint32_t check =
        wal_crc32c((uint32_t)size, cached->payload.data, size < BEGIN_BYTES ? size : BEGIN_BYTES);
    return check != 0 ? check : 1;
}

/* A majority that has forgotten its votes elects a leader of a term that had one already. Then
 * terms no longer tell entries apart. */
bool stopped_is_other(const struct partition *partition, const struct msg_raft *message)
{
    const uint32_t check = stopped_check(partition, message->previous_index);
    return message->kind == RAFT_MSG_APPEND && message->previous_check != 0 && check != 0 &&
           message->term >= raft_current_term(partition->raft) &&
           raft_term_at(partition->raft, message->previous_index) == message->previous_term &&
           check != message->previous_check;
}

/* An append that reaches past all that is committed here, and fits. */
static bool has_all(const struct partition *partition, const struct msg_raft *message)
{
    return message->previous_index >= raft_commit_index(partition->raft) &&
           raft_term_at(partition->raft, message->previous_index) == message->previous_term;
}

static void stop(struct partition *partition, const struct msg_raft *message)
{
    char why[STOPPED_WHY_BYTES];
    const int size = snprintf(why, sizeof why,
                              "node %llu is the leader in term %llu but is missing entries "
                              "committed here (up to %llu): a majority has lost its data. This "
                              "node has stopped and kept its data; see docs/operating/recovery.md",
                              (unsigned long long)message->from, (unsigned long long)message->term,
                              (unsigned long long)raft_commit_index(partition->raft));
    stopped_begin(partition, bytes_of(why, (size_t)size));
    role_disown_leader(partition);
}

/* One message proves little: anybody may have written it. A leader that goes on for longer than any
 * election takes, and shows in all that time not once that it has what it should, proves enough. */
void stopped_weigh(struct partition *partition, const struct msg_raft *message,
                   enum raft_error error)
{
    const struct replica *replica = partition->replica;
    struct stopped *stopped = &partition->stopped;
    const bool is_suspect = stopped->term == message->term && stopped->node == message->from;
    if (message->kind != RAFT_MSG_APPEND)
        return;
    if (error == RAFT_OK && is_suspect && has_all(partition, message))
        stopped->term = 0;
    if (error != RAFT_LEADER_BEHIND)
        return;
    if (!is_suspect) {
        stopped->term = message->term;
        stopped->node = message->from;
        stopped->since_us = replica->now_us;
    } else if (partition->role.kind != RAFT_LEADER && /* else it steps down first */
               replica->now_us - stopped->since_us >
                   (uint64_t)replica->options.election_timeout_ms_max * 1000) {
        stop(partition, message);
    }
}

void stopped_removed(struct partition *partition)
{
    if (stopped_is(partition))
        return;
    stopped_begin(partition,
                  BYTES_LITERAL("this node was removed from the cluster. Its data is kept but no "
                                "longer used; to rejoin, start it with an empty directory and a "
                                "join token"));
    role_disown_leader(partition);
}
