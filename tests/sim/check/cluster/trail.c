#include "tests/sim/check/cluster/trail.h"

#include "tests/sim/actors/definitions.h"
#include "tests/sim/check/cluster/explicit_deletion.h"
#include "tests/sim/sim.h"
#include "workflow/rows/state.h"

typedef unsigned long long ull;

/* ---- entries ---- */

static const struct rule { /* what an act does, in the entry that tells of it */
    struct bytes act;
    enum row_table table;
    bool is_deletion;
    bool is_told; /* whoever does it; else pawl does the same by itself, too */
} rules[] = {
    {BYTES_INITIAL("credential-created"), TABLE_CREDENTIAL, false, true},
    {BYTES_INITIAL("credential-deleted"), TABLE_CREDENTIAL, true, true},
    {BYTES_INITIAL("definition-deployed"), TABLE_DEFINITION, false, true},
    {BYTES_INITIAL("definition-deleted"), TABLE_DEFINITION, true, true},
    {BYTES_INITIAL("definition-withdrawn"), TABLE_DEFINITION, false, false},
    {BYTES_INITIAL("definition-restored"), TABLE_DEFINITION, false, false},
    {BYTES_INITIAL("retention-changed"), TABLE_RETENTION, false, false},
    {BYTES_INITIAL("schedule-paused"), TABLE_SCHEDULE, false, false},
    {BYTES_INITIAL("schedule-triggered"), TABLE_SCHEDULE, false, false},
    {BYTES_INITIAL("schedule-set"), TABLE_SCHEDULE, false, false},
    {BYTES_INITIAL("schedule-deleted"), TABLE_SCHEDULE, true, false},
    {BYTES_INITIAL("limit-set"), TABLE_LIMIT, false, false},
    {BYTES_INITIAL("limit-removed"), TABLE_LIMIT, false, false},
    {BYTES_INITIAL("limit-paused"), TABLE_LIMIT, false, false},
    {BYTES_INITIAL("limit-resumed"), TABLE_LIMIT, false, false},
    {BYTES_INITIAL("quota-set"), TABLE_QUOTA, false, false},
    {BYTES_INITIAL("quota-removed"), TABLE_QUOTA, true, true},
    {BYTES_INITIAL("workflow-deleted"), TABLE_INSTANCE, false, false},
    {BYTES_INITIAL("workflow-terminated"), TABLE_INSTANCE, false, false},
    {BYTES_INITIAL("incidents-resolved"), TABLE_INSTANCE, false, false},
};
enum { RULES = sizeof rules / sizeof rules[0] };

static bool does(const struct rule *rule, const struct entry *entry)
{
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        if (write->table == rule->table && write->is_deleted == rule->is_deletion &&
            (write->is_new || rule->is_deletion || !rule->is_told))
            return true;
    }
    return false;
}

/* The act of an entry, in the arena; without one it is empty. */
static struct bytes act_of(struct sim *sim, uint64_t index, const struct entry *entry,
                           struct arena *arena)
{
    struct audit_row row = {.act = {NULL, 0}};
    struct bytes act = {NULL, 0};
    size_t count = 0;
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        if (write->table != TABLE_AUDIT || write->is_deleted || !write->is_new)
            continue;
        if (be64_get(write->key.data) == 0)
            continue;
        if (codec_decode(&schema_audit_row, write->value, arena, &row, NULL) != PAWL_OK)
            sim_fail(sim, "audit", "entry %llu has an act that cannot be read", (ull)index);
        if (bytes_equal(row.act, BYTES_LITERAL("children-deleted")))
            continue; /* it accompanies workflow-deleted */
        if (bytes_equal(row.act, BYTES_LITERAL("workflow-expired")))
            continue; /* one entry deletes many runs */
        act = row.act;
        count++;
    }
    if (count > 1)
        sim_fail(sim, "audit", "entry %llu tells of %zu acts", (ull)index, count);
    return act;
}

static bool is_suspension_change(const struct audit_row *row)
{
    return bytes_equal(row->act, BYTES_LITERAL("retention-changed")) && row->reason.size > 0;
}

/* Goes by the audit log, so that it does not trust the flag that the engine keeps. */
static bool is_retention_suspended(const struct chain *chain, struct rows_snapshot *snapshot,
                                   struct bytes namespace_name, struct arena *arena)
{
    bool is_suspended = false;
    struct bytes value;
    for (uint64_t number = 1; chain->port.get(chain->port.self, snapshot, TABLE_AUDIT,
                                              key_audit(arena, number), &value) == PAWL_OK;
         number++) {
        struct audit_row row;
        if (codec_decode(&schema_audit_row, value, arena, &row, NULL) == PAWL_OK &&
            is_suspension_change(&row) && bytes_equal(row.detail, namespace_name))
            is_suspended = bytes_equal(row.reason, BYTES_LITERAL("suspended"));
    }
    return is_suspended;
}

/* While retention is suspended, only a command or a batch deletes a run. */
static void suspension_check(struct sim *sim, uint64_t index, const struct entry *entry,
                             struct bytes act, struct arena *arena)
{
    const struct chain *chain = &sim->chain;
    if (is_explicit_deletion(entry, act))
        return;

    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct run_row run;
        struct bytes value;
        if (write->table != TABLE_INSTANCE)
            continue;
        if (!write->is_deleted && run_row_read(write->value, arena, &run) == PAWL_OK &&
            run.status != RUN_FORGOTTEN)
            continue;

        struct rows_snapshot *before = chain_snapshot(chain, index - 1);
        if (chain->port.get(chain->port.self, before, TABLE_INSTANCE, write->key, &value) ==
                PAWL_OK &&
            run_row_read(value, arena, &run) == PAWL_OK && run.status != RUN_FORGOTTEN &&
            is_retention_suspended(chain, before, run.namespace_name, arena))
            sim_fail(sim, "P1", "entry %llu deletes %.*s while retention is suspended", (ull)index,
                     (int)run.workflow_id.size, (const char *)run.workflow_id.data);
    }
}

void trail_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {0};
    const struct bytes act = act_of(sim, index, entry, &arena);
    suspension_check(sim, index, entry, act, &arena);
    for (size_t i = 0; i < RULES; i++) {
        const bool is_said = bytes_equal(act, rules[i].act), is_done = does(&rules[i], entry);
        if (is_said && !is_done)
            sim_fail(sim, "audit", "entry %llu says %.*s, and does not do it", (ull)index,
                     (int)act.size, (const char *)act.data);
        const bool is_expired = rules[i].is_deletion && act.size > 0; /* it makes room */
        if (is_done && !is_said && rules[i].is_told && !is_expired)
            sim_fail(sim, "audit", "entry %llu does not say %.*s, and does it", (ull)index,
                     (int)rules[i].act.size, (const char *)rules[i].act.data);
    }
    arena_done(&arena);
}

/* ---- the whole trail ---- */

/* How often it stands there. */
static size_t count_acts(struct sim *sim, struct bytes act, struct bytes detail)
{
    const struct chain *chain = &sim->chain;
    struct rows_snapshot *snapshot = chain_snapshot(chain, chain_last_index(chain));
    struct arena arena = {0};
    struct bytes value;
    size_t found = 0;
    for (uint64_t number = 1; chain->port.get(chain->port.self, snapshot, TABLE_AUDIT,
                                              key_audit(&arena, number), &value) == PAWL_OK;
         number++) {
        struct audit_row row;
        if (codec_decode(&schema_audit_row, value, &arena, &row, NULL) == PAWL_OK)
            found += bytes_equal(row.act, act) && bytes_equal(row.detail, detail) &&
                     !is_suspension_change(&row);
    }
    arena_done(&arena);
    return found;
}

void trail_removed(struct sim *sim, uint64_t index, struct bytes name)
{
    if (count_acts(sim, BYTES_LITERAL("node-removed"), name) == 0)
        sim_fail(sim, "audit", "entry %llu removes %.*s, and nobody is on record for it",
                 (ull)index, (int)name.size, (const char *)name.data);
}

/* Requests that did this and were acknowledged, each counted once. workflow_id NULL: of any. */
static size_t count_requests(const struct sim *sim, enum request_kind kind, const char *workflow_id)
{
    const struct ledger *ledger = &sim->ledger;
    size_t count = 0;
    for (size_t i = 0; i < ledger->operation_count; i++) {
        const struct operation *operation = &ledger->operations[i];
        bool is_counted = false;
        if (operation->kind != kind || operation->answered_us == 0 || operation->error != PAWL_OK ||
            (workflow_id != NULL && strcmp(operation->workflow_id, workflow_id) != 0) ||
            (kind == REQUEST_CONTROL &&
             sim->workload.intents[operation->detail].act != CONTROL_DELETE))
            continue;
        for (size_t k = 0; k < i && !is_counted; k++)
            is_counted = ledger->operations[k].error == PAWL_OK &&
                         ledger->operations[k].answered_us != 0 &&
                         id128_equal(ledger->operations[k].request, operation->request);
        count += !is_counted;
    }
    return count;
}

static void compare(struct sim *sim, const char *act, struct bytes detail, size_t wanted)
{
    const size_t found = count_acts(sim, bytes_string(act), detail);
    if (found != wanted)
        sim_fail(sim, "audit", "%s %.*s was acknowledged %zu times, and is on record %zu times",
                 act, (int)detail.size, (const char *)detail.data, wanted, found);
}

void trail_check(struct sim *sim)
{
    compare(sim, "retention-changed", BYTES_LITERAL(SIM_NAMESPACE),
            count_requests(sim, REQUEST_RETENTION_SET, NULL));
    for (size_t i = 0; i < sim->workload.intent_count && !sim_has_failed(sim); i++) {
        const struct intent *intent = &sim->workload.intents[i];
        if (intent->kind == REQUEST_CONTROL && intent->act == CONTROL_DELETE)
            compare(sim, "workflow-deleted", bytes_string(intent->workflow_id),
                    count_requests(sim, REQUEST_CONTROL, intent->workflow_id));
    }
}
