#include "node/replica/welcome.h"

#include "node/replica/base/partition.h"
#include "node/replica/consensus/stopped.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/credentials.h"
#include "proto/large/protocol.h"

static bool is_former_cluster(const struct replica *replica, struct id128 cluster)
{
    for (size_t i = 0; i < FORMER_CLUSTERS_MAX && !id128_is_none(cluster); i++)
        if (id128_equal(cluster, replica->former_clusters[i]))
            return true;
    return false;
}

static struct id128 oldest_former_cluster(const struct replica *replica)
{
    size_t i = FORMER_CLUSTERS_MAX - 1;
    while (i > 0 && id128_is_none(replica->former_clusters[i]))
        i--;
    return replica->former_clusters[i];
}

/* A restored cluster accepts the clients of the clusters that it descends from, and those of
 * earlier restores of the same lineage. A later restore has higher terms (origin.h). */
static bool is_own_cluster(const struct replica *replica, const struct msg_hello *hello)
{
    return id128_is_none(hello->cluster) || id128_equal(hello->cluster, replica->options.cluster) ||
           is_former_cluster(replica, hello->cluster) ||
           (is_former_cluster(replica, hello->ancestor) &&
            hello->term < replica->partition.role.term);
}

/* The socket has no row, so it counts as old as the oldest credential. */
static bool is_new_caller(const struct partition *partition, const struct caller *caller)
{
    if (!caller->is_local) {
        const struct credential_row *row = credentials_find(partition, caller->key, true);
        return row == NULL || row->is_new;
    }

    for (const struct credential *at = partition->credentials.all.first; at != NULL;
         at = at->link.next)
        if (!at->row.is_new)
            return false;
    return true;
}

/* A client stays with the cluster that welcomes it, so a node that is or may be superseded admits
 * only its local socket. */
void welcome_decide(const struct replica *replica, const struct client_connection *connection,
                    const struct msg_hello *hello, struct msg_welcome *welcome)
{
    const struct partition *partition = &replica->partition;
    const bool is_remote = !connection->caller.is_local;
    const bool is_superseded = is_remote && stopped_is_superseded(partition);
    welcome->is_new_caller = is_new_caller(partition, &connection->caller);
    welcome->ancestor = oldest_former_cluster(replica);
    welcome->has_standard_names = is_remote
                                      ? caller_committed(partition, connection)->has_standard_names
                                      : partition->credentials.are_defaults_required;
    if (hello->version_min > PROTOCOL_VERSION_HANDLES || hello->version_max < PROTOCOL_VERSION)
        welcome->error = PAWL_E_VERSION;
    else if (is_superseded || !is_own_cluster(replica, hello))
        welcome->error = PAWL_E_WRONG_CLUSTER;
    else if (is_remote && partition->consensus.is_campaign_deferred && partition->role.leader == 0)
        welcome->error = PAWL_E_NO_LEADER;
    if (is_superseded && connection->is_known)
        welcome->detail = bytes_string(partition->stopped.why);
    else if (welcome->error != 0)
        welcome->detail = bytes_string(pawl_error_text((enum pawl_error)welcome->error));
}
