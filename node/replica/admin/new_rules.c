#include "node/replica/admin/new_rules.h"

#include <assert.h>

#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/maintenance/flush.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/defects.h"

enum {
    REST_FACTOR = 3,
    REST_US_MAX = 300 * 1000, /* a longer round has waited for other work, or for the disk */
    RETRY_US = 300 * 1000,
    LOAD_US = 10 * 1000,
};

static void rest(struct partition *partition, uint64_t us)
{
    partition->new_rules.state = RULES_RESTING;
    partition->new_rules.due_us = partition->replica->now_us + us;
}

void new_rules_noticed(struct partition *partition)
{
    if (partition->new_rules.state == RULES_IN_FORCE)
        rest(partition, 0);
}

static void scan(struct partition *partition)
{
    struct new_rules *rules = &partition->new_rules;
    struct job *job = job_new(JOB_ENDED, partition->number);
    if (job == NULL) {
        rest(partition, RETRY_US);
        return;
    }

    job->ended.wants_rules = true;
    job->ended.after = arena_copy(&job->arena, buffer_bytes(&rules->from));
    rules->state = RULES_SCANNING;
    rules->begun_us = partition->replica->now_us;
    defects_submit_scan(partition, job);
}

void new_rules_found(struct partition *partition, struct job *job)
{
    assert(partition->new_rules.state == RULES_SCANNING && partition->new_rules.found == NULL);
    partition->new_rules.found = job;
}

static uint64_t decided_index(const struct partition *partition)
{
    return raft_last_index(partition->raft) + partition->commands.batch_count;
}

/* A piece that is rejected or lost leaves its cursor unchanged, and is found again. */
static void decide(struct partition *partition, const struct job *job)
{
    struct new_rules *rules = &partition->new_rules;
    const struct ended *pieces = job->ended.pieces.elements;
    const uint64_t earlier_index = decided_index(partition);
    buffer_reset(&rules->from);
    buffer_append(&rules->from, job->ended.after.data, job->ended.after.size);

    for (size_t i = 0; i < job->ended.pieces.count; i++) {
        const struct command command = {.kind = CMD_RETAIN_ENDED, .ended = pieces[i]};
        commands_take(partition, &command, (struct origin){0});
    }

    if (job->ended.has_old_runs) {
        const struct command command = {.kind = CMD_INDEX, .index_piece = job->ended.index_piece};
        commands_take(partition, &command, (struct origin){0});
        rules->state = RULES_LOADING;
        rules->due_us = partition->replica->now_us + LOAD_US;
        return;
    }

    rules->wanted_index = decided_index(partition);
    if (rules->wanted_index > earlier_index)
        rules->state = RULES_COMMITTING;
    else /* the node is busy, or is loading rows */
        rest(partition, RETRY_US);
}

/* The headers of old runs are rarely in memory. A second piece would only repeat the first. */
static void load_await(struct partition *partition)
{
    struct new_rules *rules = &partition->new_rules;
    if (partition->commands.waiting.index_count > 0) {
        rules->due_us = partition->replica->now_us + LOAD_US;
        return;
    }
    rules->wanted_index = decided_index(partition);
    rules->state = RULES_COMMITTING;
}

/* After an error or a change of leader, the search for expired runs notices the rules again. */
static void scan_finish(struct partition *partition)
{
    struct job *job = partition->new_rules.found;
    partition->new_rules.found = NULL;
    const bool has_work = job->ended.pieces.count > 0 || job->ended.has_old_runs;
    if (job->error == PAWL_OK && has_work && role_decides(partition))
        decide(partition, job);
    else
        partition->new_rules.state = RULES_IN_FORCE;
    job_free(job);
}

void new_rules_due(struct partition *partition)
{
    struct new_rules *rules = &partition->new_rules;
    const uint64_t now_us = partition->replica->now_us;
    if (rules->state != RULES_SCANNING && !role_decides(partition))
        rules->state = RULES_IN_FORCE;

    switch (rules->state) {
    case RULES_IN_FORCE:
        return;
    case RULES_RESTING:
        if (now_us >= rules->due_us)
            scan(partition);
        return;
    case RULES_SCANNING:
        if (rules->found != NULL)
            scan_finish(partition);
        return;
    case RULES_LOADING:
        if (now_us >= rules->due_us)
            load_await(partition);
        return;
    case RULES_COMMITTING:
        if (partition->window.applied_index >= rules->wanted_index) {
            rules->state = RULES_FLUSHING;
            flush_want(partition, rules->wanted_index);
        }
        return;
    case RULES_FLUSHING:
        if (partition->window.flushed_index >= rules->wanted_index) {
            const uint64_t rest_us = REST_FACTOR * (now_us - rules->begun_us);
            rest(partition, rest_us < REST_US_MAX ? rest_us : REST_US_MAX);
        }
        return;
    }
}

uint64_t new_rules_deadline_us(const struct partition *partition)
{
    const struct new_rules *rules = &partition->new_rules;
    return rules->state == RULES_RESTING || rules->state == RULES_LOADING ? rules->due_us
                                                                          : UINT64_MAX;
}

void new_rules_done(struct partition *partition)
{
    job_free(partition->new_rules.found);
    buffer_done(&partition->new_rules.from);
}
