#include "node/replica/membership/cluster_version.h"

#include <stdio.h>
#include <string.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/membership/members.h"
#include "proto/reasons/reasons.h"

enum hold { HOLD_NONE, HOLD_RELEASE, HOLD_SETTING, HOLD_UNREACHABLE, HOLD_COUNT };

static const struct {
    const char *name, *phrase;
} holds[HOLD_COUNT] = {
    [HOLD_RELEASE] = {"older-release", "runs an older release"},
    [HOLD_SETTING] = {"setting", "sets max-cluster-version"},
    [HOLD_UNREACHABLE] = {"unreachable", "has not answered the leader"},
};

/* The highest version that a member permits, and why. */
struct ceiling {
    uint32_t version;
    enum hold cause;
};

static struct ceiling announced(uint32_t supported, uint32_t setting)
{
    return setting != 0 && setting < supported ? (struct ceiling){setting, HOLD_SETTING}
                                               : (struct ceiling){supported, HOLD_RELEASE};
}

static struct ceiling ceiling_of(const struct partition *partition, size_t index)
{
    const struct replica_options *options = &partition->replica->options;
    const struct member *member = &partition->members.at[index];
    if (member->who.node == options->node || NODE_MUTANT(LEVEL_OF_LEADER))
        return announced(options->level, options->level_max);
    if (member->level_term != partition->role.term)
        return (struct ceiling){0, HOLD_UNREACHABLE};
    return announced(member->level, member->level_max);
}

static bool is_below_release(const struct partition *partition)
{
    return partition->members.latest.is.level < partition->replica->options.level;
}

/* A running member dials back and answers within the fixed part. A leaderless one campaigns within
 * the rest. */
static uint64_t silence_us(const struct partition *partition)
{
    enum { DIAL_MS = 2000 };
    return (DIAL_MS + 2 * (uint64_t)partition->replica->options.election_timeout_ms_max) * 1000;
}

uint32_t cluster_version_oldest(const struct partition *partition)
{
    const uint32_t level = partition->replica->options.level;
    return level < OLDEST_LEVEL ? level : OLDEST_LEVEL;
}

static bool is_below_oldest(const struct partition *partition)
{
    return partition->members.latest.is.level < cluster_version_oldest(partition);
}

bool cluster_version_hear(struct partition *partition, const struct msg_raft *message)
{
    const struct ceiling ceiling = announced(message->level, message->level_max);
    const uint32_t oldest = cluster_version_oldest(partition);
    const bool is_too_old = message->level < oldest;
    if (ceiling.version < oldest && !NODE_MUTANT(OUTDATED_IGNORED))
        partition->outdated =
            (struct outdated){.node = message->from,
                              .is_held = !is_too_old,
                              .until_us = partition->replica->now_us + silence_us(partition)};
    return !is_too_old;
}

bool cluster_version_is_blocked(const struct partition *partition)
{
    const struct members *members = &partition->members;
    if (partition->replica->now_us >= partition->outdated.until_us)
        return false;

    /* A node that has joined an older cluster never learns its members or its version. */
    return is_below_oldest(partition) || (members->count == 0 && !partition->outdated.is_held);
}

bool cluster_version_is_unopposed(const struct partition *partition)
{
    const uint64_t now_ms = replica_now_ms(partition->replica);
    for (size_t i = 0; i < partition->members.count; i++) {
        struct raft_progress progress;
        if (ceiling_of(partition, i).version < cluster_version_oldest(partition) &&
            raft_progress_of(partition->raft, partition->members.at[i].who.node, &progress) &&
            (now_ms - progress.last_heard_ms) * 1000 < silence_us(partition))
            return false;
    }
    return !cluster_version_is_blocked(partition);
}

bool cluster_version_is_supported(const struct partition *partition)
{
    const struct members *members = &partition->members;
    const bool is_committed = members->latest.is.index <= raft_commit_index(partition->raft);
    return (is_committed ? members->latest : members->before).is.level >=
           cluster_version_oldest(partition);
}

void replica_version_obstacle(const struct replica *replica, char text_out[VERSION_OBSTACLE_BYTES])
{
    const struct outdated *outdated = &replica->partition.outdated;
    const struct msg_member *member = members_find(&replica->partition, outdated->node);
    const struct bytes name = member != NULL ? member->name : BYTES_LITERAL("the leader");

    if (outdated->is_held)
        snprintf(text_out, VERSION_OBSTACLE_BYTES,
                 "%.*s holds the cluster version below %d, from where no rolling upgrade is "
                 "possible; the version was not changed; set max-cluster-version to %d on every "
                 "node, or stop all nodes and start them with this release",
                 (int)name.size, (const char *)name.data, OLDEST_LEVEL, OLDEST_LEVEL);
    else
        snprintf(text_out, VERSION_OBSTACLE_BYTES,
                 "%.*s runs a release before " OLDEST_RELEASE ", from which no rolling upgrade is "
                 "possible; nothing was changed; stop all nodes and start them with this release, "
                 "or upgrade all of them to " OLDEST_RELEASE " first",
                 (int)name.size, (const char *)name.data);
}

uint32_t cluster_version_target(const struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    uint32_t target = options->level;
    for (size_t i = 0; is_below_release(partition) && i < partition->members.count; i++) {
        const uint32_t version = ceiling_of(partition, i).version;
        target = version < target ? version : target;
    }
    const uint32_t oldest = cluster_version_oldest(partition);
    const uint32_t least = options->level_min > oldest ? options->level_min : oldest;
    return target > least ? target : least;
}

static enum hold hold_of(const struct partition *partition, size_t index)
{
    if (partition->role.kind != RAFT_LEADER || !partition->role.is_active ||
        !is_below_release(partition))
        return HOLD_NONE;
    const struct ceiling ceiling = ceiling_of(partition, index);
    return ceiling.version <= partition->members.latest.is.level ? ceiling.cause : HOLD_NONE;
}

const char *cluster_version_hold(const struct partition *partition, size_t index)
{
    return holds[hold_of(partition, index)].name;
}

struct replica_version replica_version(const struct replica *replica)
{
    const struct partition *partition = &replica->partition;
    struct replica_version version = {.current = partition->members.latest.is.level,
                                      .setting = replica->options.level_max,
                                      .is_blocked = cluster_version_is_blocked(partition)};
    for (size_t i = 0; is_below_release(partition) && i < partition->members.count; i++)
        version.holds = version.holds * HOLD_COUNT + hold_of(partition, i);
    return version;
}

void replica_version_holders(const struct replica *replica, char text_out[VERSION_HOLDERS_BYTES])
{
    const struct partition *partition = &replica->partition;
    size_t size = 0;
    text_out[0] = '\0';
    for (size_t i = 0; i < partition->members.count && size < VERSION_HOLDERS_BYTES; i++) {
        const struct bytes name = partition->members.at[i].who.name;
        const enum hold hold = hold_of(partition, i);
        if (hold != HOLD_NONE)
            size += (size_t)snprintf(text_out + size, VERSION_HOLDERS_BYTES - size, "%s%.*s %s",
                                     size > 0 ? ", " : "", (int)name.size, (const char *)name.data,
                                     holds[hold].phrase);
    }
}

struct bytes cluster_version_explain(const struct partition *partition, enum pawl_error error,
                                     struct reason *reason, struct bytes detail,
                                     struct pawl_diag *space)
{
    char holders[VERSION_HOLDERS_BYTES];
    if (!is_below_release(partition) || detail.size == 0 || error != PAWL_E_VERSION)
        return detail;
    replica_version_holders(partition->replica, holders);
    if (holders[0] == '\0')
        return detail;

    if (reason->name.size == 0)
        *reason = REASON(CLUSTER_VERSION_TOO_LOW);
    *reason = REASON_ADD(&partition->replica->turn_arena, *reason,
                         named_number("clusterVersion", partition->members.latest.is.level),
                         named_string("versionHeldBy", holders));
    (void)diag_fail(space, error, "%.*s; the cluster version stays at %u because %s",
                    (int)detail.size, (const char *)detail.data,
                    (unsigned)partition->members.latest.is.level, holders);
    return bytes_string(space->text);
}
