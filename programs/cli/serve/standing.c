#include "programs/cli/serve/standing.h"

#include "programs/common/admin/members.h"
#include "programs/common/admin/report.h"
#include "runtime/clock.h"
#include "runtime/log.h"

static bool has_text(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

/* ---- which parts run ---- */

/* Returns no bytes if the node is not among the members that it knows. */
static struct bytes own_member_of(struct bytes status)
{
    struct bytes member;

    EACH_ELEMENT (member, value_member(status, "members"))
        if (bytes_equal(value_member(member, "node"), value_member(status, "node")))
            return member;
    return bytes_of(NULL, 0);
}

bool standing_is_joining(struct bytes status)
{
    return !has_text(status, "role", "stopped") &&
           node_elements_of(value_member(status, "members")).left > 0 &&
           own_member_of(status).size == 0;
}

static enum standing_state state_of(struct bytes status)
{
    if (has_text(status, "role", "stopped"))
        return STANDING_STOPPED;
    if (value_map_is_true(status, BYTES_LITERAL("paused")))
        return STANDING_PAUSED;
    return has_text(own_member_of(status), "role", "standby") ? STANDING_STANDBY : STANDING_ACTIVE;
}

void standing_read(struct standing *standing, const struct config *config, struct bytes status)
{
    static const char *const news[] = {
        [STANDING_ACTIVE] = "starting the parts that were held back",
        [STANDING_PAUSED] = "the cluster is paused; connectors, exports, statistics and backups "
                            "start after pawl cluster resume",
        [STANDING_STANDBY] = "this machine is a standby; connectors, exports and backups start "
                             "when it is promoted",
        [STANDING_STOPPED] = "the node has stopped, so every other part stops; pawl node status "
                             "prints the reason"};
    const enum standing_state state = state_of(status);
    int64_t voters = 0;
    (void)value_integer(value_member(status, "votersWanted"), &voters);
    standing->is_leader = has_text(status, "role", "leader");
    standing->lacks_voters = voters == 1 && config->voter_count > 1;

    /* A node that is still joining does not know. */
    if (state == standing->state || standing_is_joining(status) ||
        (state != STANDING_STOPPED && node_elements_of(value_member(status, "members")).left == 0))
        return;
    standing->state = state;
    log_print(state == STANDING_ACTIVE || state == STANDING_STANDBY ? "info" : "warn", "%s",
              news[state]);
}

bool standing_holds(const struct standing *standing, enum role role)
{
    switch (role) {
    case ROLE_NODE:
        return false;
    case ROLE_GATEWAY:
    case ROLE_SSO:
    case ROLE_HOOKS:
        return standing->state == STANDING_STOPPED;
    case ROLE_STATS: /* it reads the event feed, which a pause closes */
        return standing->state == STANDING_STOPPED || standing->state == STANDING_PAUSED;
    case ROLE_FILES: /* it must mark the store of a paused restore, and sweeps nothing then */
        return standing->state == STANDING_STOPPED || standing->state == STANDING_STANDBY;
    case ROLE_TRACES:
    case ROLE_BACKUP:
    case ROLE_ARCHIVE:
    case ROLE_CONNECT:
    case ROLE_SQL:
    case ROLE_KAFKA:
    case ROLE_SCRIPTS:
        break;
    }
    return standing->state != STANDING_ACTIVE;
}

bool standing_is_transient(const struct standing *standing)
{
    return standing->state == STANDING_PAUSED || (standing->is_leader && standing->lacks_voters);
}

/* ---- the members ---- */

/* Returns no bytes if the machine is no member. A node may have been restored under another name
 * than its entry has, so the address counts too. */
static struct bytes member_of_machine(struct provision *provision, struct bytes status,
                                      const char *name)
{
    struct config *config = &provision->plan->config;
    struct bytes member;
    const char *address = NULL;
    for (size_t i = 0; i < config->node_count; i++)
        if (strcmp(config->nodes[i].name, name) == 0)
            address = config->nodes[i].client_address;

    EACH_ELEMENT (member, value_member(status, "members"))
        if (has_text(member, "name", name) ||
            (address != NULL && has_text(member, "clientAddress", address)))
            return member;
    return bytes_of(NULL, 0);
}

/* Another machine in maintenance may be stopped while this node restarts. */
static bool is_needed_for_maintenance(const struct statuses *statuses)
{
    for (size_t i = 1; i < statuses->count; i++)
        if (maintenance_of(statuses->at[i]) != MAINTENANCE_OFF)
            return !cluster_can_spare(statuses->at, statuses->count,
                                      (uint64_t)member_node_id(statuses->at[0]));
    return false;
}

bool standing_allows_restart(const struct standing *standing, struct provision *provision)
{
    struct pawl_answer *answer = NULL;
    struct buffer report = {0};
    bool is_needed = false;
    if (standing->state == STANDING_STANDBY)
        return true;

    if (pawl_cluster_status(provision->admin, &answer, NULL) == PAWL_OK) {
        struct statuses statuses;
        struct bytes value;
        value.data = pawl_answer_msgpack(answer, &value.size);
        statuses_split(value, &statuses);
        cluster_report(statuses.at, statuses.count, &report);
        is_needed = is_needed_for_maintenance(&statuses);
    }
    pawl_answer_free(answer);
    memory_require(!report.is_failed);

    /* A single voter never has a spare one, and must still be able to change. */
    const struct bytes cluster = buffer_bytes(&report);
    int64_t voters = 0;
    (void)value_integer(value_member(cluster, "votersWanted"), &voters);
    const bool is_allowed =
        cluster.size > 0 &&
        (voters == 1 || value_map_string(cluster, BYTES_LITERAL("leader")).size == 0 ||
         (value_map_string(cluster, BYTES_LITERAL("restartNext")).size > 0 && !is_needed));
    buffer_done(&report);
    return is_allowed;
}

/* A failure must not delay the rules and credentials, and the next round repeats the request. */
static void voters_raise(struct provision *provision, struct bytes status)
{
    const struct config *config = &provision->plan->config;
    const struct pawl_members members = {.size = sizeof members,
                                         .voters = (uint32_t)config->voter_count};
    for (size_t i = 0; i < config->node_count; i++) {
        const struct bytes member = member_of_machine(provision, status, config->nodes[i].name);
        if (!config->nodes[i].is_standby &&
            (member.size == 0 || has_text(member, "role", "standby")))
            return;
    }

    if (pawl_change_members(provision->admin, &members, NULL, NULL) == PAWL_OK)
        log_print("info", "all nodes have joined; the cluster now has %zu voters",
                  config->voter_count);
}

static enum pawl_error leftovers_revoke(struct standing *standing, struct provision *provision,
                                        struct bytes status)
{
    const uint64_t now_ms = clock_monotonic_ms();
    struct texts names = {0};
    for (size_t i = 0; i < provision->names.count; i++) {
        const char *owner = strchr(provision->names.at[i], '@');
        if (owner != NULL && strcmp(owner + 1, provision->plan->self->name) != 0 &&
            member_of_machine(provision, status, owner + 1).size == 0)
            TEXTS_ADD(&provision->arena, &names, "%s", provision->names.at[i]);
    }

    const uint64_t digest =
        names.count > 0 ? record_digest(bytes_string(texts_join(&provision->arena, &names))) : 0;
    if (digest != standing->leftovers)
        standing->leftovers_since_ms = now_ms;
    standing->leftovers = digest;
    if (now_ms < standing->leftovers_since_ms + LEFTOVER_GRACE_MS)
        return PAWL_OK;

    for (size_t i = 0; i < names.count; i++) {
        TRY(provision_revoke(provision, names.at[i]));
        log_print("info", "deleted %s, because its machine is no member", names.at[i]);
    }
    return PAWL_OK;
}

enum pawl_error standing_provision(struct standing *standing, struct provision *provision)
{
    struct pawl_answer *answer = NULL;
    struct bytes status;
    if (!standing->is_leader) {
        standing->leftovers = 0;
        return PAWL_OK;
    }

    /* A machine joins before it creates credentials, so the members must be read after those. */
    enum pawl_error error = pawl_status(provision->admin, &answer, &provision->diag);
    if (error == PAWL_OK) {
        status.data = pawl_answer_msgpack(answer, &status.size);
        standing_read(standing, &provision->plan->config, status);
        if (standing->is_leader && standing->lacks_voters)
            voters_raise(provision, status);
        if (standing->is_leader)
            error = leftovers_revoke(standing, provision, status);
    }
    pawl_answer_free(answer);
    return error;
}
