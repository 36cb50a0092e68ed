#include "node/replica/admin/metrics.h"
#include "node/replica/admin/forgetting.h"
#include "node/replica/consensus/consensus.h"

#include <stdio.h>

#include "node/replica/admin/demand.h"
#include "node/replica/base/metric_text.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/tally.h"
#include "node/replica/consensus/window.h"
#include "node/replica/maintenance/compacting.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/members.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/defects.h"
#include "node/replica/sessions/credentials.h"
#include "node/replica/sessions/registry.h"
#include "proto/text/json.h"
#include "proto/value/value.h"

#define GAUGE     "gauge"
#define COUNTER   "counter"
#define HISTOGRAM "histogram"

/* ---- lines ---- */

static void print_head(struct buffer *out, const char *name, const char *type, const char *help)
{
    print(out, "# HELP pawl_%s %s\n# TYPE pawl_%s %s\n", name, help, name, type);
}

/* ---- by labels ---- */

struct label_of_event {
    size_t kind;
    const char *label;
};

enum { WORKFLOW_EVENTS = 5 };

/* The closing events are in the order of a definition's histograms. */
static const struct label_of_event workflow_events[WORKFLOW_EVENTS] = {
    {EV_WORKFLOW_STARTED, "started"},       {EV_WORKFLOW_COMPLETED, "completed"},
    {EV_WORKFLOW_FAULTED, "faulted"},       {EV_WORKFLOW_CANCELLED, "cancelled"},
    {EV_WORKFLOW_TERMINATED, "terminated"},
};

static void write_workflows(const char *name, const struct partition *partition, struct buffer *out)
{
    for (size_t i = 0; i < WORKFLOW_EVENTS; i++) {
        print(out, "pawl_%s{event=\"%s\"}", name, workflow_events[i].label);
        print_value(out, (double)partition->tally.events[workflow_events[i].kind]);
    }
}

/* Prints the opening brace, the namespace, and the name as `label`. `both` is as in a tally_row. */
static void print_row(struct bytes both, const char *label, struct buffer *out)
{
    const uint8_t *end = both.size > 0 ? memchr(both.data, '\0', both.size) : NULL;
    const size_t size = end != NULL ? (size_t)(end - both.data) : 0;
    print(out, "{namespace=");
    print_quoted(out, bytes_of(both.data, size));
    print(out, ",%s=", label);
    if (end != NULL)
        print_quoted(out, bytes_of(end + 1, both.size - size - 1));
    else
        print(out, "\"other\"");
}

static struct bytes name_of(const struct tally_row *row)
{
    return bytes_of(row->name, row->name_bytes);
}

/* A family with one counter for each name and event. */
struct counters {
    const char *name, *label;
    const struct label_of_event *events;
    size_t event_count;
};

/* `row` is NULL for a name without events. */
static void print_counters(const struct counters *family, struct bytes both,
                           const struct tally_row *row, struct buffer *out)
{
    for (size_t k = 0; k < family->event_count; k++) {
        print(out, "pawl_%s", family->name);
        print_row(both, family->label, out);
        print(out, ",event=\"%s\"}", family->events[k].label);
        print_value(out, row != NULL ? (double)row->events[family->events[k].kind] : 0);
    }
}

/* Prints zeros too, because increase() misses the events before a series appears. Once the table is
 * full, a deployed name that has no row is counted as "other", and gets no series. */
static void write_counters(const struct counters *family, const struct tally_table *rows,
                           struct deployed_names deployed, struct buffer *out)
{
    for (size_t i = 0; i < rows->count; i++)
        print_counters(family, name_of(&rows->at[i]), &rows->at[i], out);
    if (rows->count == 0)
        print_counters(family, bytes_of(NULL, 0), NULL, out);
    for (size_t d = 0; d < deployed.count && rows->count <= TALLY_TYPES_MAX; d++) {
        size_t i = 0;
        while (i < rows->count && !bytes_equal(name_of(&rows->at[i]), deployed.at[d]))
            i++;
        if (i == rows->count)
            print_counters(family, deployed.at[d], NULL, out);
    }
}

static struct deployed deployed_of(const struct partition *partition)
{
    const struct job *scan = partition->backlog.names;
    return scan != NULL ? scan->backlog.names : (struct deployed){{NULL, 0}, {NULL, 0}};
}

static void write_definitions(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    const struct counters family = {name, "definition", workflow_events, WORKFLOW_EVENTS};
    write_counters(&family, &partition->tally.definitions, deployed_of(partition).definitions, out);
}

static void write_omissions(const char *name, const struct partition *partition, struct buffer *out)
{
    const struct label_of_event events[] = {{TALLY_MISSED, "missed"}, {TALLY_SKIPPED, "skipped"}};
    const struct counters family = {name, "definition", events, sizeof events / sizeof events[0]};
    write_counters(&family, &partition->tally.definitions, deployed_of(partition).definitions, out);
}

static void print_series(const char *name, const char *suffix, const struct buffer *labels,
                         struct buffer *out)
{
    print(out, "pawl_%s_%s", name, suffix);
    buffer_append(out, labels->data, labels->size);
}

/* Prints nothing for an empty histogram. `status` may be NULL. */
static void print_durations(const char *name, const struct tally_row *row, const char *label,
                            const char *status, size_t histogram, struct buffer *out)
{
    static const uint64_t empty[DURATION_BOUNDS + 1];
    const struct durations *durations = &row->times[histogram];
    struct buffer labels = {0};
    unsigned long long count = 0;
    if (memcmp(durations->counts, empty, sizeof empty) == 0)
        return;
    print_row(name_of(row), label, &labels);
    if (status != NULL)
        print(&labels, ",status=\"%s\"", status);
    for (size_t i = 0; i <= DURATION_BOUNDS; i++) {
        char bound[32] = "+Inf";
        if (i < DURATION_BOUNDS)
            json_format_float((double)tally_bounds_us[i] / 1e6, bound);
        count += durations->counts[i];
        print_series(name, "bucket", &labels, out);
        print(out, ",le=\"%s\"} %llu\n", bound, count);
    }
    print_series(name, "count", &labels, out);
    print(out, "} %llu\n", count);
    print_series(name, "sum", &labels, out);
    print(out, "}");
    print_value(out, durations->sum_us / 1e6);
    out->is_failed |= labels.is_failed;
    buffer_done(&labels);
}

static void write_workflow_times(const char *name, const struct partition *partition,
                                 struct buffer *out)
{
    const struct tally_table *rows = &partition->tally.definitions;
    for (size_t i = 0; i < rows->count; i++)
        for (size_t k = 0; k < TIME_COUNT; k++)
            print_durations(name, &rows->at[i], "definition", workflow_events[k + 1].label, k, out);
}

static void write_queue_times(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    for (size_t i = 0; i < partition->tally.types.count; i++)
        print_durations(name, &partition->tally.types.at[i], "type", NULL, TIME_QUEUED, out);
}

static void write_work_times(const char *name, const struct partition *partition,
                             struct buffer *out)
{
    for (size_t i = 0; i < partition->tally.types.count; i++)
        print_durations(name, &partition->tally.types.at[i], "type", NULL, TIME_WORKED, out);
}

static void write_steps(const char *name, const struct partition *partition, struct buffer *out)
{
    static const struct label_of_event events[] = {
        {EV_STEP_SCHEDULED, "scheduled"}, {EV_STEP_HANDED_OUT, "handed_out"},
        {EV_STEP_COMPLETED, "completed"}, {EV_STEP_FAILED, "failed"},
        {EV_STEP_ABANDONED, "abandoned"}, {EV_LEASE_LOST, "lease_lost"},
        {EV_STEP_RETURNED, "returned"},   {EV_STEP_HANDED_OVER, "handed_over"},
    };
    const struct counters family = {name, "type", events, sizeof events / sizeof events[0]};
    write_counters(&family, &partition->tally.types, deployed_of(partition).step_types, out);
}

/* One field of each line of a list that the backlog has: a number, or a text as the label `by`. */
static void write_types(const char *name, struct bytes lines, const char *field, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(lines);
    struct value_head head;
    struct bytes line;
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &line) == PAWL_OK; i++) {
        const struct bytes by = value_map_string(line, bytes_string(field));
        int64_t number = 1;
        if (by.size == 0 && !value_integer(value_map_part(line, bytes_string(field)), &number))
            continue;
        print(out, "pawl_%s{namespace=", name);
        print_quoted(out, value_map_string(line, BYTES_LITERAL("namespace")));
        print(out, ",type=");
        print_quoted(out, value_map_string(line, BYTES_LITERAL("type")));
        if (by.size > 0)
            print(out, ",by=\"%.*s\"", (int)by.size, (const char *)by.data);
        print(out, "}");
        print_value(out, (double)number);
    }
}

static struct bytes queues_of(const struct partition *partition)
{
    const struct job *seen = partition->backlog.seen;
    return value_map_part(seen != NULL ? seen->backlog.steps : value_empty_map,
                          BYTES_LITERAL("steps"));
}

static struct bytes gates_of(const struct partition *partition)
{
    const struct job *seen = partition->backlog.seen;
    return value_map_part(seen != NULL ? seen->backlog.limits : value_empty_map,
                          BYTES_LITERAL("limits"));
}

static void write_demand(const char *name, const struct partition *partition,
                         enum demand_count count, struct buffer *out)
{
    struct demand demand;
    if (demand_list(partition, deployed_of(partition).step_types, &demand) != PAWL_OK)
        out->is_failed = true;
    for (size_t i = 0; i < demand.count; i++) {
        const struct type_demand *type = &demand.types[i];
        if (count == DEMAND_WAITING && type->counts[count] == 0 && !demand.has_all_queues)
            continue;
        print(out, "pawl_%s", name);
        print_row(type->name, "type", out);
        print(out, "}");
        print_value(out, (double)type->counts[count]);
    }
    arena_done(&demand.arena);
}

static void write_queue_steps(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    write_demand(name, partition, DEMAND_WAITING, out);
}

static void write_busy_slots(const char *name, const struct partition *partition,
                             struct buffer *out)
{
    write_demand(name, partition, DEMAND_BUSY_SLOTS, out);
}

static void write_running_age(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    const struct job *seen = partition->backlog.attention;
    for (size_t i = 0; seen != NULL && i < seen->backlog.attention.type_count; i++) {
        const struct running_type *oldest = &seen->backlog.attention.types[i];
        const uint64_t now_us = seen->backlog.now_us;
        const uint64_t age_s =
            now_us > oldest->assigned_us ? (now_us - oldest->assigned_us) / 1000000 : 0;

        print(out, "pawl_%s{namespace=", name);
        print_quoted(out, oldest->namespace_name);
        print(out, ",type=");
        print_quoted(out, oldest->type);
        print(out, "}");
        print_value(out, (double)age_s);
    }
}

static void write_concern(const char *name, const struct partition *partition, enum concern concern,
                          struct buffer *out)
{
    const struct job *seen = partition->backlog.attention;
    for (size_t i = 0; seen != NULL && i < seen->backlog.attention.namespace_count; i++) {
        const struct concern_counts *counts = &seen->backlog.attention.namespaces[i];
        print(out, "pawl_%s{namespace=", name);
        print_quoted(out, counts->namespace_name);
        print(out, "}");
        print_value(out, counts->runs[concern]);
    }
}

static void write_owed_compensations(const char *name, const struct partition *partition,
                                     struct buffer *out)
{
    write_concern(name, partition, CONCERN_COMPENSATIONS, out);
}

static void write_owed_outcomes(const char *name, const struct partition *partition,
                                struct buffer *out)
{
    write_concern(name, partition, CONCERN_OUTCOMES, out);
}

static void write_postponed(const char *name, const struct partition *partition, struct buffer *out)
{
    write_concern(name, partition, CONCERN_POSTPONED, out);
}

static const struct stoppage_list *stoppages_of(const struct partition *partition,
                                                enum stoppage_kind kind)
{
    static const struct stoppage_list empty;
    const struct job *seen = partition->backlog.stoppages;
    return seen != NULL ? &seen->backlog.stoppages->of[kind] : &empty;
}

/* The group "other" is always present, so the alert rules see that this node has the metric. */
static void write_incident_groups(const char *name, const struct partition *partition, bool is_time,
                                  struct buffer *out)
{
    const struct stoppage_list *list = stoppages_of(partition, STOPPAGE_INCIDENT);
    for (size_t i = 0; i <= list->count; i++) {
        const struct stoppage_group *group = i < list->count ? &list->groups[i] : &list->other;
        print(out, "pawl_%s{namespace=", name);
        print_quoted(out, group->namespace_name);
        print(out, ",definition=");
        print_quoted(out, i < list->count ? group->name : BYTES_LITERAL("other"));
        print(out, "}");
        print_value(out, is_time ? (double)group->newest_us / 1e6 : group->count);
    }
}

static void write_incidents(const char *name, const struct partition *partition, struct buffer *out)
{
    write_incident_groups(name, partition, false, out);
}

static void write_incident_times(const char *name, const struct partition *partition,
                                 struct buffer *out)
{
    write_incident_groups(name, partition, true, out);
}

static void print_pause(const char *name, const char *kind, const struct stoppage_group *group,
                        struct buffer *out)
{
    if (group->count == 0)
        return;

    print(out, "pawl_%s{namespace=", name);
    print_quoted(out, group->namespace_name);
    print(out, ",kind=\"%s\",name=", kind);
    print_quoted(out, group->name);
    print(out, "}");
    print_value(out, group->count);
}

/* Only the leader has workers. */
static void write_worker_drains(const char *name, const struct partition *partition,
                                struct buffer *out)
{
    struct arena arena = {0};
    struct workers_seen seen = {.now = {NULL, 0}};
    const struct client_session *first = partition->sessions.all.first;
    while (first != NULL && !first->worker.is_drained)
        first = first->link.next;
    if (first != NULL && registry_list(partition, &arena, &seen) != PAWL_OK)
        out->is_failed = true;

    struct worker_seen *workers = seen.now.elements;
    for (size_t i = 0; i < seen.now.count; i++) {
        struct stoppage_group group = {.namespace_name = workers[i].namespace_name};
        if (!workers[i].is_drained)
            continue;
        for (size_t k = i; k < seen.now.count; k++)
            if (workers[k].is_drained &&
                bytes_equal(workers[k].namespace_name, group.namespace_name)) {
                workers[k].is_drained = false; /* it has been counted */
                group.count++;
            }
        print_pause(name, "worker", &group, out);
    }
    arena_done(&arena);
}

/* Each kind is the noun of the command that ends the pause. */
static void write_pauses(const char *name, const struct partition *partition, struct buffer *out)
{
    static const char *const kinds[STOPPAGE_KIND_COUNT] = {[STOPPAGE_LIMIT] = "limit",
                                                           [STOPPAGE_SCHEDULE] = "schedule",
                                                           [STOPPAGE_BATCH] = "batch",
                                                           [STOPPAGE_RUN] = "wf"};
    for (enum stoppage_kind kind = STOPPAGE_LIMIT; kind < STOPPAGE_KIND_COUNT; kind++) {
        const struct stoppage_list *list = stoppages_of(partition, kind);
        for (size_t i = 0; i < list->count; i++)
            print_pause(name, kinds[kind], &list->groups[i], out);
        print_pause(name, kinds[kind], &list->other, out);
    }
    write_worker_drains(name, partition, out);
}

static void write_queue_age(const char *name, const struct partition *partition, struct buffer *out)
{
    write_types(name, queues_of(partition), "seconds", out);
}

static void write_gate_running(const char *name, const struct partition *partition,
                               struct buffer *out)
{
    write_types(name, gates_of(partition), "running", out);
}

static void write_gate_waiting(const char *name, const struct partition *partition,
                               struct buffer *out)
{
    write_types(name, gates_of(partition), "waiting", out);
}

static void write_gate_shut(const char *name, const struct partition *partition, struct buffer *out)
{
    write_types(name, gates_of(partition), "heldBy", out);
}

static void write_credentials(const char *name, const struct partition *partition, bool is_lifetime,
                              struct buffer *out)
{
    const uint64_t day_us = UINT64_C(86400000000), now_us = timekeeper_now_us(partition);
    for (const struct credential *c = partition->credentials.all.first; c != NULL;
         c = c->link.next) {
        const uint64_t expires_us = c->row.expires_us;
        if (c->row.kind == CREDENTIAL_TOKEN || expires_us == 0 || expires_us + day_us < now_us)
            continue;
        print(out, "pawl_%s{name=", name);
        print_quoted(out, c->row.name);
        print(out, "}");
        print_value(out, (double)(expires_us - (is_lifetime ? c->row.created_us : 0)) / 1e6);
    }
}

static void write_credential_expiries(const char *name, const struct partition *partition,
                                      struct buffer *out)
{
    write_credentials(name, partition, false, out);
}

static void write_credential_lifetimes(const char *name, const struct partition *partition,
                                       struct buffer *out)
{
    write_credentials(name, partition, true, out);
}

static void print_pool(const char *name, const struct share_pool *pool, uint64_t value,
                       struct buffer *out)
{
    print(out, "pawl_%s{resource=\"%s\"}", name, pool->name);
    print_value(out, (double)value);
}

static void write_share_used(const char *name, const struct partition *partition,
                             struct buffer *out)
{
    const struct share_pool *pools = partition->replica->shares.pools;
    for (size_t i = 0; i < POOL_COUNT; i++)
        print_pool(name, &pools[i], pools[i].used, out);
}

static void write_share_limit(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    const struct share_pool *pools = partition->replica->shares.pools;
    for (size_t i = 0; i < POOL_COUNT; i++)
        print_pool(name, &pools[i], pools[i].limit, out);
}

static void write_share_rejections(const char *name, const struct partition *partition,
                                   struct buffer *out)
{
    const struct share_pool *pools = partition->replica->shares.pools;
    for (size_t i = 0; i < POOL_COUNT; i++)
        print_pool(name, &pools[i], pools[i].rejection_count, out);
}

static void write_refusals(const char *name, const struct partition *partition, struct buffer *out)
{
    static const enum pawl_error errors[] = {
#define PAWL_ERROR(error, number, http, outcome, retryable, text) PAWL_E_##error,
#include "proto/base/errors.def"
#undef PAWL_ERROR
    };
    for (size_t i = 0; i < sizeof errors / sizeof errors[0]; i++) {
        print(out, "pawl_%s{error=\"%s\"}", name, pawl_error_name(errors[i]));
        print_value(out, (double)partition->tally.refusals[errors[i]]);
    }
}

/* Of each other member that this leader writes to. */
static void write_peers(const char *name, const struct partition *partition, struct buffer *out,
                        double value_of(const struct partition *partition,
                                        const struct raft_progress *progress))
{
    for (size_t i = 0; i < partition->members.count; i++) {
        const struct msg_member *member = &partition->members.at[i].who;
        struct raft_progress progress;
        if (member->node == partition->replica->options.node ||
            !raft_progress_of(partition->raft, member->node, &progress))
            continue;
        char number[24]; /* names of people may be the same */
        snprintf(number, sizeof number, "%llu", (unsigned long long)member->node);
        print(out, "pawl_%s{peer=\"%s\"}", name, number);
        print_value(out, value_of(partition, &progress));
    }
}

/* A machine can be switched off before a scrape sees its drain, so the leader reports it too. */
static void write_peer_drains(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    for (size_t i = 0; i < partition->members.count && partition->role.kind == RAFT_LEADER; i++) {
        const struct member *member = &partition->members.at[i];
        if (member->who.node == partition->replica->options.node ||
            member->level_term != partition->role.term)
            continue;
        print(out, "pawl_%s{peer=\"%llu\"}", name, (unsigned long long)member->who.node);
        print_value(out, member->is_drained);
    }
}

static void write_drain(const char *name, const struct partition *partition, struct buffer *out)
{
    print(out, "pawl_%s{peer=\"%llu\"}", name,
          (unsigned long long)partition->replica->options.node);
    print_value(out, partition->fitness.is_drained);
}

static void write_standby_lag(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    for (size_t i = 0; i < partition->members.count; i++) {
        uint64_t lag_ms;
        if (!members_standby_lag(partition, &partition->members.at[i].who, &lag_ms))
            continue;
        print(out, "pawl_%s{standby=", name);
        print_quoted(out, partition->members.at[i].who.name);
        print(out, "}");
        print_value(out, (double)lag_ms / 1e3);
    }
}

static double lag_of(const struct partition *partition, const struct raft_progress *progress)
{
    return (double)(raft_last_index(partition->raft) - progress->match_index);
}

static double silence_of(const struct partition *partition, const struct raft_progress *progress)
{
    return (double)(replica_now_ms(partition->replica) - progress->last_heard_ms) / 1e3;
}

/* A peer that rejects appends may once have acknowledged everything. */
static double delay_of(const struct partition *partition, const struct raft_progress *progress)
{
    const uint64_t since_ms =
        progress->current_ms < progress->accepted_ms ? progress->current_ms : progress->accepted_ms;
    return (double)(replica_now_ms(partition->replica) - since_ms) / 1e3;
}

static void write_peer_delay(const char *name, const struct partition *partition,
                             struct buffer *out)
{
    write_peers(name, partition, out, delay_of);
}

static void write_peer_lag(const char *name, const struct partition *partition, struct buffer *out)
{
    write_peers(name, partition, out, lag_of);
}

static void write_peer_silence(const char *name, const struct partition *partition,
                               struct buffer *out)
{
    write_peers(name, partition, out, silence_of);
}

static void write_version_holds(const char *name, const struct partition *partition,
                                struct buffer *out)
{
    for (size_t i = 0; i < partition->members.count; i++) {
        const char *reason = cluster_version_hold(partition, i);
        if (reason == NULL)
            continue;
        print(out, "pawl_%s{peer=\"%llu\",name=", name,
              (unsigned long long)partition->members.at[i].who.node);
        print_quoted(out, partition->members.at[i].who.name);
        print(out, ",reason=\"%s\"} 1\n", reason);
    }
}

/* part: NULL: of the quota as a whole. */
static void print_quota(const char *name, const struct named_quota *quota, const char *part,
                        double value, struct buffer *out)
{
    print(out, "pawl_%s{namespace=", name);
    print_quoted(out, quota->namespace_name);
    if (part != NULL)
        print(out, ",quota=\"%s\"", part);
    print(out, "}");
    print_value(out, value);
}

static void write_quotas_used(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    const struct list found = forgetting_quotas(partition);
    const struct named_quota *quotas = found.elements;
    for (size_t i = 0; i < found.count; i++) {
        print_quota(name, &quotas[i], "open", (double)quotas[i].row.used.open_count, out);
        print_quota(name, &quotas[i], "stored", (double)quotas[i].row.used.stored_bytes, out);
    }
}

static void write_quotas_allowed(const char *name, const struct partition *partition,
                                 struct buffer *out)
{
    const struct list found = forgetting_quotas(partition);
    const struct named_quota *quotas = found.elements;
    for (size_t i = 0; i < found.count; i++) {
        const struct quota_rule *rule = &quotas[i].row.rule;
        if (rule->open_count > 0)
            print_quota(name, &quotas[i], "open", (double)rule->open_count, out);
        if (rule->stored_bytes > 0)
            print_quota(name, &quotas[i], "stored", (double)rule->stored_bytes, out);
    }
}

static void write_quotas_missed(const char *name, const struct partition *partition,
                                struct buffer *out)
{
    const struct list found = forgetting_quotas(partition);
    const struct named_quota *quotas = found.elements;
    for (size_t i = 0; i < found.count; i++)
        print_quota(name, &quotas[i], NULL, (double)quotas[i].row.missed_count, out);
}

/* offset: that of a counter in struct event_usage. */
static void write_event_usages(const char *name, const struct partition *partition, size_t offset,
                               struct buffer *out)
{
    const struct list found = forgetting_event_usages(partition);
    const struct event_usage *usages = found.elements;
    for (size_t i = 0; i < found.count; i++) {
        uint64_t value;
        memcpy(&value, (const char *)&usages[i] + offset, sizeof value);
        print_quota(name, &(struct named_quota){.namespace_name = usages[i].namespace_name}, NULL,
                    (double)value, out);
    }
}

static void write_events_kept(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    write_event_usages(name, partition, offsetof(struct event_usage, count), out);
}

static void write_events_used(const char *name, const struct partition *partition,
                              struct buffer *out)
{
    write_event_usages(name, partition, offsetof(struct event_usage, used_bytes), out);
}

static void write_events_budget(const char *name, const struct partition *partition,
                                struct buffer *out)
{
    write_event_usages(name, partition, offsetof(struct event_usage, budget_bytes), out);
}

static void write_version(const char *name, const struct partition *partition, struct buffer *out)
{
    print(out, "pawl_%s{version=", name);
    print_quoted(out, partition->replica->options.version);
    print(out, "} 1\n");
}

static void write_times(const char *name, const struct histogram *histogram, struct buffer *out)
{
    uint64_t count = 0;
    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++) {
        count += histogram->counts[i];
        print(out, "pawl_%s_bucket{le=\"%.6f\"} %llu\n", name,
              (double)((uint64_t)1 << (i + HISTOGRAM_LEAST_BITS)) / 1e6, (unsigned long long)count);
    }
    count += histogram->counts[HISTOGRAM_BUCKETS];
    print(out, "pawl_%s_bucket{le=\"+Inf\"} %llu\npawl_%s_count %llu\npawl_%s_sum", name,
          (unsigned long long)count, name, (unsigned long long)count, name);
    print_value(out, (double)histogram->sum_us / 1e6);
}

static double seconds_until_full(const struct partition *partition)
{
    double seconds;
    return compacting_seconds_until_full(partition, &seconds) ? seconds : -1;
}

static size_t rows_bytes(const struct partition *partition)
{
    const struct memory_figures figures = memory_figures(partition->memory);
    return partition->cache.bytes + figures.clean_bytes + figures.dirty_bytes;
}

/* ---- all of them ---- */

#define PRINT(name, type, help, value)                                                             \
    print_head(out, #name, type, help);                                                            \
    print(out, "pawl_" #name);                                                                     \
    print_value(out, (double)(value));

static void write_node(const struct node_figures *node, struct buffer *out)
{
#define GROUP(title)
#define METRIC(name, type, help, value)
#define TIMES(name, help, histogram)
#define FAMILY(name, type, labels, help, write)
#define NODE(name, type, help, value) PRINT(name, type, help, value)
#include "node/replica/admin/metrics.def"
#undef METRIC
#undef TIMES
#undef FAMILY
#undef NODE
}

static void write_partition(const struct partition *partition, struct buffer *out)
{
#define METRIC(name, type, help, value) PRINT(name, type, help, value)
#define TIMES(name, help, histogram)                                                               \
    print_head(out, #name, "histogram", help);                                                     \
    write_times(#name, &partition->tally.histogram, out);
#define FAMILY(name, type, labels, help, write)                                                    \
    print_head(out, #name, type, help);                                                            \
    write(#name, partition, out);
#define NODE(name, type, help, value)
#include "node/replica/admin/forgetting.h"
#include "node/replica/admin/metrics.def"
#undef GROUP
#undef METRIC
#undef TIMES
#undef FAMILY
#undef NODE
}

void metrics_write(const struct node_figures *node, const struct replica *replica,
                   struct buffer *out)
{
    write_node(node, out);
    if (replica != NULL)
        write_partition(&replica->partition, out);
}
