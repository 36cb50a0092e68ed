#include "node/replica/membership/cluster_version.h"

#include <stdio.h>
#include <string.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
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

uint32_t cluster_version_target(const struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    uint32_t target = options->level;
    for (size_t i = 0; is_below_release(partition) && i < partition->members.count; i++) {
        const uint32_t version = ceiling_of(partition, i).version;
        target = version < target ? version : target;
    }
    return target > options->level_min ? target : options->level_min;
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
                                      .setting = replica->options.level_max};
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

/* A request that an older release rejects with another code keeps that code. */
static bool is_version_error(enum pawl_error error, struct reason reason)
{
    return error == PAWL_E_VERSION || reason_has(reason, "requiredVersion");
}

struct bytes cluster_version_explain(const struct partition *partition, enum pawl_error error,
                                     struct reason *reason, struct bytes detail,
                                     struct pawl_diag *space)
{
    char holders[VERSION_HOLDERS_BYTES];
    if (!is_below_release(partition) || detail.size == 0 || !is_version_error(error, *reason))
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
