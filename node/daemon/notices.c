#include "node/daemon/notices.h"

#include <stdio.h>

#include "node/host/say.h"
#include "node/storage/system.h"
#include "runtime/log.h"
#include "workflow/engine.h"

static void say_clock(struct notices *notices, const struct replica_status *status)
{
    if (status->is_clock_off == notices->is_clock_off)
        return;
    notices->is_clock_off = status->is_clock_off;
    if (status->is_clock_off)
        say(SAY_WARNING, "the clock of this node differs from the other nodes; synchronize it",
            "ahead_ms=%lld", (long long)(status->clock_off_us / 1000));
    else
        say(SAY_INFO, "the clock of this node is synchronized again", "ahead_ms=%lld",
            (long long)(status->clock_off_us / 1000));
}

static void say_obstacle(struct notices *notices, const struct replica *replica)
{
    enum { REPEAT_US = 60 * 1000 * 1000 };
    const uint64_t now_us = system_now_us();
    if (now_us < notices->obstacle_due_us)
        return;

    char obstacle[VERSION_OBSTACLE_BYTES];
    replica_version_obstacle(replica, obstacle);
    say(SAY_ERROR, "this node cannot be upgraded yet", "why=\"%s\"", obstacle);
    notices->obstacle_due_us = now_us + REPEAT_US;
}

static void say_version(struct notices *notices, const struct replica *replica)
{
    const struct replica_version now = replica_version(replica), before = notices->version;
    char holders[VERSION_HOLDERS_BYTES];
    notices->version = now;
    if (now.is_blocked)
        say_obstacle(notices, replica);
    if (now.current != before.current) {
        say(SAY_INFO, "cluster version", "version=%u supported=%d", now.current, RELEASE_LEVEL);
        if (now.setting != 0 && now.setting < now.current)
            say(SAY_WARNING,
                "max-cluster-version cannot lower the cluster version; remove the setting",
                "version=%u setting=%u", now.current, now.setting);
    }
    if (now.holds == 0 || now.holds == before.holds)
        return;
    replica_version_holders(replica, holders);
    say(SAY_INFO, "the cluster version is held back", "version=%u why=\"%s\"", now.current,
        holders);
}

static void say_dispute(struct notices *notices, struct bytes why)
{
    if ((why.size > 0) == notices->is_disputed)
        return;
    notices->is_disputed = why.size > 0;
    if (why.size > 0)
        say(SAY_ERROR, "the rows of this node differ from those of another node", "why=\"%.*s\"",
            (int)why.size, (const char *)why.data);
    else
        say(SAY_INFO, "the rows of this node match the other nodes again", "role=%s",
            replica_role_name(notices->role));
}

static void say_fitness(struct notices *notices, const struct replica_status *status)
{
    if (status->trouble == notices->trouble)
        return;
    notices->trouble = status->trouble;
    if (status->trouble != NULL)
        say(SAY_WARNING, "this node avoids leadership unless no other node is eligible",
            "why=\"%s\"", status->trouble);
    else
        say(SAY_INFO, "this node is eligible for leadership again", "role=%s",
            replica_role_name(status->role));
}

static void say_rollback(struct notices *notices, const struct replica_status *status)
{
    const unsigned long long last_index = status->last_index;
    if (status->rollback == notices->rollback)
        return;
    notices->rollback = status->rollback;

    switch (status->rollback) {
    case RAFT_ROLLBACK_WAITING:
        say(SAY_WARNING,
            "this node has less than it once acknowledged, probably because it was started from an "
            "older copy; it is non-voting until it has caught up",
            "last_index=%llu", last_index);
        return;
    case RAFT_ROLLBACK_PROBATION:
        say(SAY_WARNING,
            "no leader was elected without this node, so it votes for the most recent log of all "
            "voters; work that only rolled-back nodes had stored is lost",
            "last_index=%llu", last_index);
        return;
    case RAFT_ROLLBACK_STRANDED:
        say(SAY_ERROR,
            "the other voters cannot show that they have what this node has lost; run pawl cluster "
            "status",
            "last_index=%llu", last_index);
        return;
    case RAFT_ROLLBACK_NONE:
        say(SAY_INFO, "this node has caught up after its rollback", "last_index=%llu", last_index);
        return;
    }
}

/* A snapshot has its own lines. */
static void say_stall(struct notices *notices, const struct replica_status *status)
{
    if (status->is_stalled && !notices->is_stalled && notices->snapshot_due_us == 0)
        say(SAY_WARNING,
            "this node accepts no entries from the leader; check its disk and its network",
            "last_index=%llu", (unsigned long long)status->last_index);
    notices->is_stalled = status->is_stalled;
}

/* Logs a total that has risen, at most once a minute. */
static inline void say_total(struct logged_total *logged, uint64_t total, uint64_t now_us,
                             enum say_level level, const char *message)
{
    enum { INTERVAL_US = 60000000 };
    if (total == logged->total || now_us < logged->at_us + INTERVAL_US)
        return;
    logged->total = total;
    if (total == 0) /* the replica was opened again */
        return;
    logged->at_us = now_us;
    say(level, message, "total=%llu", (unsigned long long)total);
}

enum { PROGRESS_US = 30000000 };

static void say_snapshot(struct notices *notices, const struct replica_transfers *transfers,
                         uint64_t now_us)
{
    if (transfers->snapshot_restarts > notices->snapshot_restarts)
        say(SAY_WARNING,
            "the snapshot starts again; check the free space of every node, and the leader's log",
            "restarts=%llu", (unsigned long long)transfers->snapshot_restarts);
    notices->snapshot_restarts = transfers->snapshot_restarts;

    if (!transfers->is_receiving) {
        notices->snapshot_due_us = 0;
    } else if (now_us >= notices->snapshot_due_us) {
        notices->snapshot_due_us = now_us + PROGRESS_US;
        say(SAY_INFO, "receiving a snapshot", "percent=%u bytes=%llu", transfers->snapshot_percent,
            (unsigned long long)transfers->snapshot_bytes);
    }
}

/* A short backup is not logged. */
static void say_backup(struct notices *notices, const struct replica_transfers *transfers,
                       uint64_t now_us)
{
    if (!transfers->is_backing_up) {
        notices->backup_due_us = 0;
    } else if (now_us >= notices->backup_due_us) {
        if (notices->backup_due_us != 0)
            say(SAY_INFO, "sending a backup", "percent=%u", transfers->backup_percent);
        notices->backup_due_us = now_us + PROGRESS_US;
    }
}

static void say_transfers(struct notices *notices, const struct replica *replica, uint64_t now_us)
{
    const struct replica_transfers transfers = replica_transfers(replica);
    say_snapshot(notices, &transfers, now_us);
    say_backup(notices, &transfers, now_us);
    say_total(&notices->log_misses, transfers.log_misses, now_us, SAY_WARNING,
              "a snapshot or backup must start again because the log was compacted; it had "
              "stalled, or a node had no room to keep the log");
}

static void tell_role(const struct notify *notify, const struct replica_status *status)
{
    const unsigned long long term = status->term, leader = status->leader;
    if (status->role == RAFT_LEADER)
        notify_status(notify, "leader in term %llu", term);
    else if (leader != 0)
        notify_status(notify, "following node %llu in term %llu", leader, term);
    else
        notify_status(notify, "no leader; run pawl cluster status for details");
}

void notices_say(struct notices *notices, const struct notify *notify,
                 const struct replica *replica, const struct replica_status *status)
{
    say_version(notices, replica);
    say_dispute(notices, status->disputed);
    say_clock(notices, status);
    say_fitness(notices, status);
    say_transfers(notices, replica, status->clock_us);
    say_rollback(notices, status);
    say_stall(notices, status);
    say_total(&notices->unknown_outcomes, status->runs_with_unknown_outcomes, status->clock_us,
              SAY_WARNING, "runs finished with unknown outcomes; pawl events names them");
    say_total(&notices->child_starts_rejected, status->child_starts_rejected, status->clock_us,
              SAY_WARNING, "child workflows could not start; see start-rejected in pawl events");
    say_total(&notices->starts_missed, status->starts_missed, status->clock_us, SAY_WARNING,
              "scheduled starts were missed; see pawl schedule ls");
    say_total(&notices->starts_skipped, status->starts_skipped, status->clock_us, SAY_INFO,
              "scheduled starts were skipped because a run was open; see pawl schedule ls");
    if (status->leader == notices->leader && status->role == notices->role)
        return;
    notices->leader = status->leader;
    notices->role = status->role;
    tell_role(notify, status);
    say(SAY_INFO, "role", "role=%s term=%llu leader=%llu", replica_role_name(status->role),
        (unsigned long long)status->term, (unsigned long long)status->leader);
}

void notices_lease_expired(const struct worker_seen *worker, uint32_t step_count, uint32_t lease_ms)
{
    const struct bytes unknown = BYTES_LITERAL("unknown");
    const struct bytes program = worker->program.size > 0 ? worker->program : unknown;
    const struct bytes host = worker->host.size > 0 ? worker->host : unknown;
    char session[37];

    id128_format(worker->session, session);
    say(SAY_WARNING, "a worker's lease has expired, and its steps are revoked",
        "worker=%s program=\"%.*s\" host=\"%.*s\" pid=%u steps=%u lease_ms=%u", session,
        (int)program.size, (const char *)program.data, (int)host.size, (const char *)host.data,
        worker->pid, step_count, lease_ms);
}

void notices_queue_unserved(struct bytes namespace_name, struct bytes type, int64_t age_s)
{
    say(SAY_WARNING, "steps are waiting, and no worker serves their type",
        "namespace=%.*s type=\"%.*s\" age_s=%lld", (int)namespace_name.size,
        (const char *)namespace_name.data, (int)type.size, (const char *)type.data,
        (long long)age_s);
}

static void name_log(struct log *log, const char *key, struct bytes name)
{
    char text[2 * NAME_BYTES_MAX];
    if (name.size == 0)
        return;
    snprintf(text, sizeof text, "%.*s", (int)name.size, (const char *)name.data);
    log_text(log, key, text);
}

/* Clients choose these names. Unlike `say`, log_text escapes them, so none can forge a field. */
void notices_payload_read(const struct payload_read *read)
{
    struct log log = {0};
    log_begin(&log, "info", "payloads read");
    name_log(&log, "credential", read->credential);
    log_text(&log, "operation", read->operation);
    name_log(&log, "namespace", read->namespace_name);
    name_log(&log, "run", read->run);
    name_log(&log, "workflow", read->workflow_id);
    name_log(&log, "id", read->id);
    log_end(&log);
    log_done(&log);
}
