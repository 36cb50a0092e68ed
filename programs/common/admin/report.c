#include "programs/common/admin/report.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/messages/client_messages.h"
#include "proto/reasons/legacy.h"
#include "proto/reasons/reasons.h"
#include "proto/value/value.h"

enum {
    LEVEL_ENTRIES = 1000, /* who is no further behind can take over at once */
    SPACE_LOW_DAYS = 7,
    STANDBY_LAG_MS_MAX = 5000,
    TEXT_BYTES = 512,
};

struct node {
    struct bytes member; /* as the cluster knows it */
    struct bytes status; /* as it says itself; size 0: it does not answer */
    struct bytes name, role;
    uint64_t behind;
    bool votes, voted; /* among the voters, and, while they change, among those before */
    bool is_stalled;   /* it accepts no entries, by its own word or the leader's */
    bool is_sound;     /* it has a leader, and would count in an election now */
};

struct scene {
    struct bytes best; /* status of who is right */
    bool has_leader;
    bool is_joint;
    uint64_t commit_index;
    uint64_t version, supported_version; /* the highest that a node reports; 0: none does */
    struct node nodes[MEMBERS_MAX];
    size_t node_count;
    struct buffer problems, reasons;
    struct arena arena; /* for the values of the reasons */
    uint32_t problem_count;
};

#define TEXT(bytes) (int)(bytes).size, (const char *)(bytes).data

/* ---- reading ---- */

static uint64_t number_of(struct bytes map, const char *key)
{
    struct bytes value;
    int64_t number;
    return value_map_get(map, bytes_string(key), &value) && value_integer(value, &number) &&
                   number > 0
               ? (uint64_t)number
               : 0;
}

static bool flag_of(struct bytes map, const char *key)
{
    struct bytes value;
    struct value_head head;
    if (!value_map_get(map, bytes_string(key), &value))
        return false;
    struct value_cursor cursor = value_cursor_of(value);
    return value_next(&cursor, &head) == PAWL_OK && head.kind == VALUE_BOOL && head.boolean;
}

static bool is_text(struct bytes text, const char *wanted)
{
    return bytes_equal(text, bytes_string(wanted));
}

enum maintenance maintenance_of(struct bytes status)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(status, BYTES_LITERAL("parts")));
    struct value_head head;
    struct bytes part;
    if (value_next(&cursor, &head) != PAWL_OK)
        return MAINTENANCE_OFF;

    while (value_take(&cursor, &part) == PAWL_OK)
        if (is_text(value_member_string(part, "name"), REPORT_PART_MAINTENANCE))
            return is_text(value_member_string(part, "state"), "ready") ? MAINTENANCE_IDLE
                                                                        : MAINTENANCE_DRAINING;
    return MAINTENANCE_OFF;
}

/* ---- who is right ---- */

static bool is_leading(struct bytes status)
{
    return is_text(value_member_string(status, "role"), "leader");
}

/* A node that has lost its store may know none. */
static bool knows_members(struct bytes status)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(status, BYTES_LITERAL("members")));
    struct value_head head;
    return value_next(&cursor, &head) == PAWL_OK && head.count > 0;
}

static bool is_better(struct bytes status, struct bytes than)
{
    if (knows_members(status) != knows_members(than))
        return knows_members(status);
    if (is_leading(status) != is_leading(than))
        return is_leading(status);
    if (is_leading(status))
        return number_of(status, "term") > number_of(than, "term");
    return number_of(status, "commitIndex") > number_of(than, "commitIndex");
}

static struct bytes status_of(const struct bytes *statuses, size_t count, uint64_t node)
{
    for (size_t i = 0; i < count; i++)
        if (number_of(statuses[i], "node") == node)
            return statuses[i];
    return (struct bytes){NULL, 0};
}

/* Up to which entry it has the log. Who leads tells it of the others as of one moment; what they
 * say themselves is a little older or newer, which under load is thousands of entries. */
static uint64_t reach_of(const struct scene *scene, const struct node *node)
{
    const uint64_t committed = number_of(node->status, "commitIndex");
    const uint64_t synced = number_of(node->status, "syncedIndex");
    const uint64_t match = number_of(node->member, "matchIndex");
    if (scene->has_leader && match > 0)
        return match;
    return committed < synced ? committed : synced;
}

static void look_at(struct scene *scene, struct node *node)
{
    const struct bytes role = value_member_string(node->member, "role");
    const uint64_t has = reach_of(scene, node);
    node->name = value_member_string(node->member, "name");
    node->votes = is_text(role, "voter") || is_text(role, "arriving");
    node->voted = is_text(role, "voter") || is_text(role, "leaving");
    node->role =
        node->votes && node->status.size > 0 ? value_member_string(node->status, "role") : role;
    node->behind = scene->commit_index > has ? scene->commit_index - has : 0;
    node->is_stalled = flag_of(node->status, "stalled") || flag_of(node->member, "stalled");
    node->is_sound =
        node->status.size > 0 && !node->is_stalled && !flag_of(node->status, "voteWithheld") &&
        !flag_of(node->status, "verifyingStore") &&
        value_member_string(node->status, "stoppedBecause").size == 0 &&
        value_member_string(node->status, "quarantinedBecause").size == 0 &&
        value_member_string(node->status, "waitingFor").size == 0 && node->behind <= LEVEL_ENTRIES;
    scene->is_joint = scene->is_joint || is_text(role, "arriving") || is_text(role, "leaving");
}

static void look(struct scene *scene, const struct bytes *statuses, size_t count)
{
    struct bytes members;
    struct value_head head;
    scene->best = statuses[0];
    for (size_t i = 1; i < count; i++)
        if (is_better(statuses[i], scene->best))
            scene->best = statuses[i];
    scene->has_leader = is_leading(scene->best);
    scene->commit_index = number_of(scene->best, "commitIndex");
    if (!value_map_get(scene->best, BYTES_LITERAL("members"), &members))
        return;
    struct value_cursor cursor = value_cursor_of(members);
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count && scene->node_count < MEMBERS_MAX; i++) {
        struct node *node = &scene->nodes[scene->node_count++];
        if (value_take(&cursor, &node->member) != PAWL_OK)
            return;
        node->status = status_of(statuses, count, number_of(node->member, "node"));
        look_at(scene, node);
    }
}

/* ---- what follows ---- */

/* How many more of a set may fail; -1: it has lost its quorum. */
static int spare_of(const struct scene *scene, bool of_before)
{
    int voters = 0, sound = 0;
    for (size_t i = 0; i < scene->node_count; i++) {
        const struct node *node = &scene->nodes[i];
        const bool is_voter = of_before ? node->voted : node->votes;
        voters += is_voter;
        sound += is_voter && node->is_sound;
    }
    return sound - (voters / 2 + 1);
}

static int spare(const struct scene *scene)
{
    const int now = spare_of(scene, false), before = spare_of(scene, true);
    const int least = scene->is_joint && before < now ? before : now;
    return scene->has_leader ? least : -1;
}

bool cluster_can_spare(const struct bytes *statuses, size_t status_count, uint64_t node)
{
    struct scene scene = {.node_count = 0};
    look(&scene, statuses, status_count);

    for (struct node *at = scene.nodes; at < scene.nodes + scene.node_count; at++)
        if (number_of(at->member, "node") == node || flag_of(at->status, "drained"))
            at->is_sound = false;
    return !scene.is_joint && spare(&scene) >= 0;
}

/* Returns why the node holds the cluster version back, or NULL. */
static const char *hold_of(const struct scene *scene, const struct node *node)
{
    if (scene->version >= scene->supported_version)
        return NULL;
    if (node->status.size == 0)
        return "unreachable";
    if (number_of(node->status, "supportedClusterVersion") <= scene->version)
        return "older-release";
    return number_of(node->status, "maxClusterVersion") <= scene->version ? "setting" : NULL;
}

/* As numbers between dots: 0.10 comes after 0.9, and releases that do not say theirs first. */
static int compare_releases(const struct node *a, const struct node *b)
{
    char texts[2][TEXT_BYTES];
    snprintf(texts[0], TEXT_BYTES, "%.*s", TEXT(value_member_string(a->status, "version")));
    snprintf(texts[1], TEXT_BYTES, "%.*s", TEXT(value_member_string(b->status, "version")));
    return strverscmp(texts[0], texts[1]);
}

/* Prefers a drained node, then the oldest release, then a node that holds the cluster version back,
 * then a follower, and then the longest uptime. */
static bool is_before(const struct scene *scene, const struct node *a, const struct node *b)
{
    if (flag_of(a->status, "drained") != flag_of(b->status, "drained"))
        return flag_of(a->status, "drained");
    const int release = compare_releases(a, b);
    if (release != 0)
        return release < 0;
    if ((hold_of(scene, a) != NULL) != (hold_of(scene, b) != NULL))
        return hold_of(scene, a) != NULL;
    if (is_leading(a->status) != is_leading(b->status))
        return is_leading(b->status);
    return number_of(a->status, "uptimeMs") > number_of(b->status, "uptimeMs");
}

/* A distant node is many entries behind whenever the cluster is busy. */
static bool is_current_standby(const struct node *node)
{
    return is_text(node->role, "standby") && node->status.size > 0 && !node->is_stalled &&
           number_of(node->member, "lagMs") <= STANDBY_LAG_MS_MAX;
}

bool cluster_has_caught_up(const struct bytes *statuses, size_t status_count, uint64_t node)
{
    struct scene scene = {.node_count = 0};
    look(&scene, statuses, status_count);

    for (const struct node *at = scene.nodes; at < scene.nodes + scene.node_count; at++)
        if (number_of(at->member, "node") == node)
            return scene.has_leader && (at->is_sound || is_current_standby(at));
    return false;
}

static const struct node *restart_next(const struct scene *scene)
{
    const struct node *next = NULL;
    if (spare(scene) < 1 || scene->is_joint)
        return NULL;
    for (size_t i = 0; i < scene->node_count; i++) {
        const struct node *node = &scene->nodes[i];
        const bool is_ready = node->is_sound || is_current_standby(node);
        if (is_ready && (next == NULL || is_before(scene, node, next)))
            next = node;
    }
    return next != NULL && maintenance_of(next->status) == MAINTENANCE_DRAINING ? NULL : next;
}

/* ---- the cluster version ---- */

/* Any node can be the source, because there may be no leader. */
static void version_find(struct scene *scene)
{
    for (size_t i = 0; i < scene->node_count; i++) {
        const uint64_t version = number_of(scene->nodes[i].status, "clusterVersion");
        const uint64_t supported = number_of(scene->nodes[i].status, "supportedClusterVersion");
        if (version > scene->version)
            scene->version = version;
        if (supported > scene->supported_version)
            scene->supported_version = supported;
    }
}

static void put_version(struct buffer *out, const struct scene *scene)
{
    uint32_t count = 0;
    pack_text(out, "clusterVersion");
    if (scene->version > 0)
        pack_unsigned(out, scene->version);
    else
        pack_null(out);
    for (size_t i = 0; i < scene->node_count; i++)
        count += hold_of(scene, &scene->nodes[i]) != NULL;
    pack_text(out, "versionHeldBy");
    pack_array(out, count);
    for (size_t i = 0; i < scene->node_count; i++) {
        const char *reason = hold_of(scene, &scene->nodes[i]);
        if (reason == NULL)
            continue;
        pack_map(out, 2);
        pack_pair_string(out, "name", scene->nodes[i].name);
        pack_pair_string(out, "reason", bytes_string(reason));
    }
}

/* ---- what is wrong ---- */

static void problem(struct scene *scene, struct reason reason, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
static void problem(struct scene *scene, struct reason reason, const char *format, ...)
{
    char text[TEXT_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    pack_string(&scene->problems, utf8_cut(bytes_string(text), sizeof text));
    pack_map(&scene->reasons, reason_pair_count(reason));
    reason_pack(&scene->reasons, reason);
    scene->problem_count++;
}

static void maintenance_problem(struct scene *scene, const struct node *node)
{
    const bool is_idle = maintenance_of(node->status) == MAINTENANCE_IDLE;
    problem(scene,
            REASON_WITH(&scene->arena, NODE_IN_MAINTENANCE, named_text("node", node->name),
                        named_flag("isIdle", is_idle)),
            "%.*s is in maintenance, and %s", TEXT(node->name),
            is_idle ? "idle" : "is finishing its running steps");
}

static const char *recovery_text(const struct node *node)
{
    const struct bytes cause = value_member_string(node->status, "recoveryCause");
    if (is_text(cause, "moved"))
        return "has a new address";
    return is_text(cause, "rolled-back") ? "was started from an older copy" : "lost data";
}

static void node_problems(struct scene *scene, const struct node *node)
{
    const struct bytes waits = value_member_string(node->status, "waitingFor");
    const struct bytes stopped = value_member_string(node->status, "stoppedBecause");
    const struct bytes quarantined = value_member_string(node->status, "quarantinedBecause");
    const struct bytes unfit = value_member_string(node->status, "unfitToLead");
    if (node->status.size == 0) {
        /* Under pawl serve, an empty node answers no client until a leader has admitted it. */
        const bool may_be_empty =
            !scene->has_leader && value_map_part(scene->best, BYTES_LITERAL("parts")).size > 0;
        problem(scene, REASON_WITH(&scene->arena, NODE_DOWN, named_text("node", node->name)),
                "%.*s does not answer at %.*s%s", TEXT(node->name),
                TEXT(value_member_string(node->member, "clientAddress")),
                may_be_empty
                    ? "; if it runs with an empty directory, it cannot join without a leader"
                    : "");
        return;
    }
    if (stopped.size > 0)
        problem(scene, REASON_WITH(&scene->arena, NODE_STOPPED, named_text("node", node->name)),
                "%.*s has stopped: %.*s", TEXT(node->name), TEXT(stopped));
    else if (quarantined.size > 0)
        problem(scene, REASON_WITH(&scene->arena, STORE_CORRUPT, named_text("node", node->name)),
                "%.*s has a corrupt store and cannot be the leader: %.*s", TEXT(node->name),
                TEXT(quarantined));
    else if (waits.size > 0)
        problem(scene,
                REASON_WITH(&scene->arena, NODE_WAITING, named_text("node", node->name),
                            named_flag("isNonVoting", flag_of(node->status, "voteWithheld") &&
                                                          !scene->has_leader)),
                "%.*s waits for %.*s", TEXT(node->name), TEXT(waits));
    else if (flag_of(node->status, "voteWithheld"))
        problem(scene, REASON_WITH(&scene->arena, NODE_RECOVERING, named_text("node", node->name)),
                "%.*s %s and is non-voting until it has caught up", TEXT(node->name),
                recovery_text(node));
    else if (node->votes && node->behind > LEVEL_ENTRIES)
        problem(scene,
                REASON_WITH(&scene->arena, NODE_BEHIND, named_text("node", node->name),
                            named_number("entries", node->behind)),
                "%.*s is %llu entries behind", TEXT(node->name), (unsigned long long)node->behind);
    else if (node->is_stalled)
        problem(scene, REASON_WITH(&scene->arena, NODE_STALLED, named_text("node", node->name)),
                "%.*s accepts no entries from the leader; see that node's log", TEXT(node->name));
    if (value_member_string(node->status, "rowsDisputed").size > 0)
        problem(scene, REASON_WITH(&scene->arena, DATA_DIFFERS, named_text("node", node->name)),
                "%.*s has data that differs from another node: %.*s", TEXT(node->name),
                TEXT(value_member_string(node->status, "rowsDisputed")));
    if (maintenance_of(node->status) != MAINTENANCE_OFF)
        maintenance_problem(scene, node);
    else if (flag_of(node->status, "drained"))
        problem(scene, REASON_WITH(&scene->arena, NODE_DRAINED, named_text("node", node->name)),
                "%.*s is drained and cannot be the leader until the node is resumed",
                TEXT(node->name));
    else if (unfit.size > 0 && quarantined.size == 0)
        problem(scene, REASON_WITH(&scene->arena, NODE_UNFIT, named_text("node", node->name)),
                "%.*s is unfit to be the leader: %.*s", TEXT(node->name), TEXT(unfit));
    else if (flag_of(node->status, "verifyingStore"))
        problem(scene, REASON_WITH(&scene->arena, NODE_UNFIT, named_text("node", node->name)),
                "%.*s has just started, and cannot be the leader until it has verified its store",
                TEXT(node->name));
    if (flag_of(node->status, "clockOff"))
        problem(scene, REASON_WITH(&scene->arena, CLOCK_OFF, named_text("node", node->name)),
                "the clock of %.*s is off; synchronize it with NTP", TEXT(node->name));
}

static void part_problems(struct scene *scene, const struct node *node)
{
    struct value_cursor cursor =
        value_cursor_of(value_map_part(node->status, BYTES_LITERAL("parts")));
    struct value_head head;
    struct bytes part;
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    while (value_take(&cursor, &part) == PAWL_OK) {
        const struct bytes state = value_member_string(part, "state");
        if (is_text(value_member_string(part, "name"), REPORT_PART_MAINTENANCE))
            continue;
        if (is_text(value_member_string(part, "name"), REPORT_PART_FILE)) {
            problem(scene, REASON_WITH(&scene->arena, FILE_DIFFERS, named_text("node", node->name)),
                    "the pawl.yaml of %.*s is not the revision that is in force; give every "
                    "machine the same file, and reload",
                    TEXT(node->name));
            continue;
        }
        /* Without a leader no part is ready, and these lines would bury the cause. */
        if (is_text(state, "down") || (is_text(state, "not-ready") && scene->has_leader))
            problem(scene,
                    REASON_WITH(&scene->arena, PART_UNAVAILABLE, named_text("node", node->name),
                                named_text("part", value_member_string(part, "name"))),
                    "%.*s on %.*s is %s; see that machine's log",
                    TEXT(value_member_string(part, "name")), TEXT(node->name),
                    is_text(state, "down") ? "down" : "not ready");
    }
}

/* Only a node under pawl serve has parts, and takes its name from the file. */
static void name_problem(struct scene *scene, const struct node *node)
{
    const struct bytes configured = value_member_string(node->status, "name");
    if (value_map_part(node->status, BYTES_LITERAL("parts")).size == 0 || configured.size == 0 ||
        bytes_equal(configured, node->name))
        return;

    problem(scene, REASON_WITH(&scene->arena, NAME_DIFFERS, named_text("node", node->name)),
            "the member %.*s has the name %.*s in its pawl.yaml, so it would not get its vote back "
            "after losing its disk; set 'name: %.*s' in its entry of 'nodes', and restart it",
            TEXT(node->name), TEXT(configured), TEXT(node->name));
}

static void standby_problem(struct scene *scene, const struct node *node)
{
    const uint64_t lag_ms = number_of(node->member, "lagMs");
    if (lag_ms > STANDBY_LAG_MS_MAX)
        problem(scene,
                REASON_WITH(&scene->arena, STANDBY_BEHIND, named_text("node", node->name),
                            named_number("lagMs", lag_ms)),
                "the standby %.*s is %llu s behind, and promoting it would lose that work",
                TEXT(node->name), (unsigned long long)(lag_ms / 1000));
}

static void space_problem(struct scene *scene, const struct node *node)
{
    int64_t days;
    if (value_integer(value_map_part(node->status, BYTES_LITERAL("daysUntilFull")), &days) &&
        days < SPACE_LOW_DAYS && value_member_string(node->status, "unfitToLead").size == 0)
        problem(scene,
                REASON_WITH(&scene->arena, DISK_FILLING, named_text("node", node->name),
                            named_number("days", (uint64_t)days + 1)),
                "the disk of %.*s will be full within %d day%s; enlarge it, or shorten the "
                "retention period",
                TEXT(node->name), (int)days + 1, days == 0 ? "" : "s");
}

static void setting_problem(struct scene *scene, const struct node *node)
{
    const unsigned long long setting = number_of(node->status, "maxClusterVersion");
    if (setting > 0 && setting < scene->version)
        problem(
            scene,
            REASON_WITH(&scene->arena, VERSION_SETTING_OBSOLETE, named_text("node", node->name)),
            "%.*s sets max-cluster-version to %llu, but the cluster version is already %llu and "
            "cannot fall; remove the setting",
            TEXT(node->name), setting, (unsigned long long)scene->version);
}

/* ---- whether a leader can be elected ----
 *
 * A node that does not answer may only have to be started, so everything is assumed in its favour.
 */

/* Only a leader could give this node its vote back. */
static bool is_vote_lost(const struct node *node)
{
    if (value_member_string(node->status, "stoppedBecause").size > 0)
        return true;
    if (value_member_string(node->status, "recoveryCause").size > 0)
        return flag_of(node->status, "needsLeader");
    return flag_of(node->status, "voteWithheld") &&
           !legacy_has_moved(value_member_string(node->status, "waitingFor"));
}

static bool can_lead(const struct node *node)
{
    return !is_vote_lost(node) && value_member_string(node->status, "quarantinedBecause").size == 0;
}

static bool has_older_log(const struct node *node, const struct node *than)
{
    const uint64_t term = number_of(node->status, "lastTerm");
    const uint64_t other_term = number_of(than->status, "lastTerm");
    if (term == 0 || other_term == 0) /* not reported */
        return false;
    return term != other_term
               ? term < other_term
               : number_of(node->status, "lastIndex") < number_of(than->status, "lastIndex");
}

static bool would_elect(const struct scene *scene, const struct node *voter,
                        const struct node *candidate)
{
    const uint64_t awaited = number_of(voter->status, "awaitedNode");
    for (const struct node *at = scene->nodes; at < scene->nodes + scene->node_count; at++)
        if (number_of(at->member, "node") == awaited && has_older_log(candidate, at))
            return false;
    return !is_vote_lost(voter) && !has_older_log(candidate, voter);
}

static bool is_voter_of(const struct node *node, bool of_before)
{
    return of_before ? node->voted : node->votes;
}

static bool can_elect(const struct scene *scene, bool of_before, size_t quorum)
{
    const struct node *end = scene->nodes + scene->node_count;
    for (const struct node *candidate = scene->nodes; candidate < end; candidate++) {
        size_t votes = 0;
        for (const struct node *voter = scene->nodes; voter < end; voter++)
            votes += is_voter_of(voter, of_before) && would_elect(scene, voter, candidate);
        if ((candidate->votes || candidate->voted) && can_lead(candidate) && votes >= quorum)
            return true;
    }
    return false;
}

static void votes_problem(struct scene *scene, bool of_before)
{
    size_t voters = 0, lost = 0;
    const struct node *newest = NULL; /* of the voters that cannot lead */
    for (size_t i = 0; i < scene->node_count; i++) {
        const struct node *node = &scene->nodes[i];
        if (legacy_is_superseded(value_member_string(node->status, "stoppedBecause")))
            return; /* a recovery would create yet another cluster */
        if (!is_voter_of(node, of_before))
            continue;
        voters++;
        lost += is_vote_lost(node);
        if (!can_lead(node) && (newest == NULL || has_older_log(newest, node)))
            newest = node;
    }

    const size_t quorum = voters / 2 + 1;
    if (newest == NULL || can_elect(scene, of_before, quorum))
        return;
    const struct reason reason = REASON_WITH(&scene->arena, QUORUM_LOST, named_number("lost", lost),
                                             named_number("voters", voters));
    if (voters - lost < quorum)
        problem(scene, reason,
                "%zu of %zu voters are permanently lost, so no leader can be elected; stop all "
                "nodes, then restore copies of their data directories, or recover from a remaining "
                "node",
                lost, voters);
    else
        problem(scene, reason,
                "no leader can be elected, because %.*s has the most recent log but %s; stop all "
                "nodes, then recover from an intact node",
                TEXT(newest->name),
                is_vote_lost(newest) &&
                        value_member_string(newest->status, "quarantinedBecause").size == 0
                    ? "cannot be the leader"
                    : "a corrupt store");
}

static bool is_absent_voter(const struct node *node)
{
    return node->votes && node->status.size == 0;
}

/* A node that has only moved has all its data. */
static bool is_set_back(const struct node *node)
{
    const struct bytes cause = value_member_string(node->status, "recoveryCause");
    return node->votes && flag_of(node->status, "voteWithheld") && cause.size > 0 &&
           !is_text(cause, "moved");
}

static void name_append(char text[TEXT_BYTES], const struct node *node)
{
    const size_t size = strlen(text);
    snprintf(text + size, TEXT_BYTES - size, "%s%.*s", size > 0 ? ", " : "", TEXT(node->name));
}

/* Enough nodes may answer while too few can vote. An absent node that runs with an empty directory
 * looks like one that is down, so the advice has to cover both. */
static void leader_problem(struct scene *scene)
{
    const struct node *set_back = NULL, *source = NULL;
    char absent[TEXT_BYTES] = "";
    size_t voters = 0, voting = 0, absent_count = 0;
    bool is_superseded = false;
    for (const struct node *at = scene->nodes; at < scene->nodes + scene->node_count; at++) {
        voters += at->votes;
        is_superseded |= legacy_is_superseded(value_member_string(at->status, "stoppedBecause"));
        if (is_absent_voter(at)) {
            absent_count++;
            name_append(absent, at);
        } else if (is_set_back(at)) {
            set_back = at;
        } else if (at->votes && !is_vote_lost(at)) {
            voting++;
            if (can_lead(at) && (source == NULL || has_older_log(source, at)))
                source = at;
        }
    }

    const size_t quorum = voters / 2 + 1;
    if (set_back == NULL || absent_count == 0 || voting >= quorum || is_superseded ||
        !can_elect(scene, false, quorum)) {
        problem(scene, REASON(NO_LEADER),
                "there is no leader; the cluster cannot process requests");
        return;
    }
    const struct bytes from = source != NULL ? source->name : BYTES_LITERAL("a remaining node");
    problem(scene, REASON(NO_LEADER),
            "there is no leader, because %.*s %s and cannot vote; start %s with %s data; only if "
            "that data is lost, stop all nodes, then recover from %.*s",
            TEXT(set_back->name), recovery_text(set_back), absent,
            absent_count == 1 ? "its" : "their", TEXT(from));
}

/* ---- the list of problems ---- */

static void version_problems(struct scene *scene)
{
    struct value_cursor cursor =
        value_cursor_of(value_map_part(scene->best, BYTES_LITERAL("quarantinedVersions")));
    struct value_head head;
    struct bytes element, version;
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    while (value_take(&cursor, &element) == PAWL_OK && value_string(element, &version))
        problem(scene,
                REASON_WITH(&scene->arena, VERSION_QUARANTINED, named_text("version", version)),
                "%.*s is quarantined after repeated crashes; unblock the cluster when the defect "
                "is fixed",
                TEXT(version));
}

static void find_problems(struct scene *scene)
{
    const uint64_t wanted = number_of(scene->best, "votersWanted");
    const uint64_t intended = number_of(scene->best, "intendedVoters");
    size_t voters = 0;
    for (size_t i = 0; i < scene->node_count; i++) {
        node_problems(scene, &scene->nodes[i]);
        space_problem(scene, &scene->nodes[i]);
        standby_problem(scene, &scene->nodes[i]);
        setting_problem(scene, &scene->nodes[i]);
        part_problems(scene, &scene->nodes[i]);
        name_problem(scene, &scene->nodes[i]);
        voters += scene->nodes[i].votes;
    }
    version_problems(scene);
    if (scene->node_count > 0 && !scene->has_leader)
        leader_problem(scene);
    if (scene->node_count > 0 && !scene->has_leader)
        votes_problem(scene, false);
    if (scene->is_joint && !scene->has_leader)
        votes_problem(scene, true);
    if (wanted > 0 && !flag_of(scene->best, "formed"))
        problem(scene,
                REASON_WITH(&scene->arena, VOTERS_MISSING, named_number("voters", voters),
                            named_number("targetVoters", wanted)),
                "%zu of %llu voters; the cluster accepts no work until all have joined; join more "
                "nodes",
                voters, (unsigned long long)wanted);
    else if (voters < wanted)
        problem(scene,
                REASON_WITH(&scene->arena, VOTERS_MISSING, named_number("voters", voters),
                            named_number("targetVoters", wanted)),
                "%zu voters, but %llu are configured; join more nodes", voters,
                (unsigned long long)wanted);
    else if (voters < intended)
        problem(
            scene,
            REASON_WITH(&scene->arena, VOTERS_BELOW_INTENDED, named_number("voters", voters),
                        named_number("intendedVoters", intended)),
            "%zu of %llu intended voters; raise the number of voters to %llu once the nodes have "
            "joined",
            voters, (unsigned long long)intended, (unsigned long long)intended);
    if (scene->is_joint)
        problem(scene, REASON(MEMBERSHIP_CHANGING),
                "a membership change is in progress; do not restart a node until it completes");
    if (flag_of(scene->best, "paused"))
        problem(scene, REASON(CLUSTER_PAUSED),
                "the cluster is paused; nothing is dispatched, scheduled or exported until an "
                "operator resumes it");
    if (flag_of(scene->best, "outOfSpace"))
        problem(scene, REASON(DISKS_FULL), "disks are full; new workflows are rejected");
}

/* ---- writing ---- */

static void put_name(struct buffer *out, const char *key, const struct node *node)
{
    pack_text(out, key);
    if (node != NULL)
        pack_string(out, node->name);
    else
        pack_null(out);
}

static void put_value(struct buffer *out, const char *key, struct bytes map)
{
    struct bytes value;
    pack_text(out, key);
    if (value_map_get(map, bytes_string(key), &value))
        pack_value(out, value);
    else
        pack_null(out);
}

static void put_node(struct buffer *out, const struct node *node)
{
    const bool has_parts = value_map_part(node->status, BYTES_LITERAL("parts")).size > 0;
    pack_map(out, 14u + has_parts);
    put_name(out, "name", node);
    put_value(out, "node", node->member);
    pack_pair_string(out, "role", node->role);
    pack_text(out, "up");
    pack_bool(out, node->status.size > 0);
    pack_text(out, "behind");
    if (node->status.size > 0)
        pack_unsigned(out, node->behind);
    else
        pack_null(out);
    put_value(out, "lagMs", node->member);
    put_value(out, "freeBytes", node->status);
    put_value(out, "daysUntilFull", node->status);
    put_value(out, "version", node->status);
    put_value(out, "peerAddress", node->member);
    put_value(out, "clientAddress", node->member);
    put_value(out, "stepsCompleted", node->status);
    put_value(out, "workflowsStarted", node->status);
    put_value(out, "workflowsEnded", node->status);
    if (has_parts)
        put_value(out, "parts", node->status);
}

void cluster_report(const struct bytes *statuses, size_t status_count, struct buffer *out)
{
    struct scene scene = {.node_count = 0};
    const struct node *leader = NULL;
    look(&scene, statuses, status_count);
    version_find(&scene);
    find_problems(&scene);
    for (size_t i = 0; i < scene.node_count; i++)
        if (scene.has_leader &&
            number_of(scene.nodes[i].member, "node") == number_of(scene.best, "node"))
            leader = &scene.nodes[i];
    const int survives = spare(&scene);
    pack_map(out, 14);
    put_value(out, "cluster", scene.best);
    put_value(out, "formed", scene.best);
    put_value(out, "votersWanted", scene.best);
    put_name(out, "leader", leader);
    pack_pair_unsigned(out, "survives", survives > 0 ? (uint64_t)survives : 0);
    put_name(out, "restartNext", restart_next(&scene));
    put_value(out, "stepsWaiting", scene.best);
    put_value(out, "stepsOut", scene.best);
    put_value(out, "incidentsWaiting", scene.best);
    put_version(out, &scene);
    pack_text(out, "problems");
    pack_array(out, scene.problem_count);
    pack_value(out, buffer_bytes(&scene.problems));
    pack_text(out, "problemReasons");
    pack_array(out, scene.problem_count);
    pack_value(out, buffer_bytes(&scene.reasons));
    pack_text(out, "nodes");
    pack_array(out, (uint32_t)scene.node_count);
    for (size_t i = 0; i < scene.node_count; i++)
        put_node(out, &scene.nodes[i]);
    buffer_done(&scene.problems);
    buffer_done(&scene.reasons);
    arena_done(&scene.arena);
}
