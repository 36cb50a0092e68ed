#include "node/replica/admin/forgetting.h"

#include "node/replica/admin/new_rules.h"
#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/window.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/defects.h"

enum {
    /* Between two pieces, so that forgetting takes no more than a part of the log and the store,
     * unless more has ended than is forgotten so. */
    PIECE_US = 10 * 1000,
    LATE_US = 2000 * 1000,
    WAITING_MAX = 8,                 /* pieces, for rows that they need */
    UNCOMMITTED_BYTES_MAX = 1 << 20, /* of everybody; above, pieces wait for those before them */
    FLUSHED_US = 300 * 1000,         /* until the store shows what was decided */
    IDLE_US = 1000 * 1000,           /* when there was nothing */
};

static const struct origin nobody = {0};

void forgetting_found(struct partition *partition, struct job *job)
{
    struct forgetting *forgetting = &partition->forgetting;
    if (job->ended.wants_rules) {
        new_rules_found(partition, job);
        return;
    }
    forgetting->is_under_way = false;
    forgetting->found = job;
}

static void go_on_at(struct partition *partition, struct bytes after, uint64_t pause_us)
{
    struct forgetting *forgetting = &partition->forgetting;
    buffer_reset(&forgetting->after);
    buffer_append(&forgetting->after, after.data, after.size);
    forgetting->due_us = partition->replica->now_us + pause_us;
}

/* Before the next piece, behind one that has runs. */
static uint64_t pause_us(const struct partition *partition, const struct expired *over)
{
    const struct expired_run *runs = over->runs.elements;
    const bool is_late =
        over->runs.count > 0 && runs[0].due_us + LATE_US < timekeeper_now_us(partition);
    const bool has_store_room =
        window_unflushed_bytes(partition) < partition->replica->options.window_bytes_busy / 2;
    return is_late && has_store_room ? 0 : PIECE_US;
}

/* However much is due, as after an outage, it must not take the room that others need. Whatever
 * makes room is a turn. */
static bool is_held_back(const struct partition *partition)
{
    const struct window *window = &partition->window;
    return partition->commands.waiting.forget_count >= WAITING_MAX ||
           (window->head_bytes > UNCOMMITTED_BYTES_MAX &&
            window->applied_index < partition->forgetting.looked_index) ||
           window_unflushed_bytes(partition) > partition->replica->options.window_bytes_busy;
}

/* What is not decided after all, because this node hands its leadership over or has too much to do,
 * is found again. */
static void decide(struct partition *partition, const struct job *job)
{
    const struct bytes beginning = {NULL, 0};
    struct command command;
    partition->forgetting.broken_count += job->ended.over.broken_count;
    const struct command census = {.kind = CMD_CENSUS, .census = job->ended.quotas.range};
    const bool is_counting = census.census.namespace_name.size > 0;
    if (is_counting)
        commands_take(partition, &census, nobody);
    if (job->ended.has_new_rules || job->ended.has_old_runs)
        new_rules_noticed(partition);

    /* A paused cluster keeps what it was restored with, however old that is. */
    if (job->error != PAWL_OK || partition->members.latest.is.is_paused) {
        go_on_at(partition, beginning, IDLE_US);
    } else if (job->ended.after.size > 0) {
        command = (struct command){.kind = CMD_FORGET, .expired = job->ended.over};
        if (command.expired.runs.count > 0)
            commands_take(partition, &command, nobody);
        go_on_at(partition, job->ended.after, pause_us(partition, &job->ended.over));
    } else if (job->ended.has_new_rules) {
        go_on_at(partition, beginning, FLUSHED_US);
    } else {
        const bool was_first = partition->forgetting.after.size == 0;
        go_on_at(partition, beginning, was_first && !is_counting ? IDLE_US : FLUSHED_US);
    }
}

static void look(struct partition *partition)
{
    struct forgetting *forgetting = &partition->forgetting;
    struct job *job = job_new(JOB_ENDED, partition->number);
    const struct bytes after = buffer_bytes(&forgetting->after);
    if (job != NULL) {
        job->ended.now_us = timekeeper_now_us(partition);
        job->ended.after = arena_copy(&job->arena, after);
    }
    if (job == NULL || job->ended.after.size != after.size) {
        job_free(job);
        forgetting->due_us = partition->replica->now_us + IDLE_US;
        return;
    }
    forgetting->is_under_way = true;
    forgetting->looked_index = raft_last_index(partition->raft) + partition->commands.batch_count;
    defects_submit_scan(partition, job);
}

void forgetting_due(struct partition *partition)
{
    struct forgetting *forgetting = &partition->forgetting;
    struct job *found = forgetting->found;
    forgetting->found = NULL;
    if (found != NULL && role_decides(partition))
        decide(partition, found);
    if (found != NULL) {
        job_free(forgetting->last);
        forgetting->last = found;
    }
    if (forgetting_deadline_us(partition) <= partition->replica->now_us)
        look(partition);
}

uint64_t forgetting_deadline_us(const struct partition *partition)
{
    const struct forgetting *forgetting = &partition->forgetting;
    return forgetting->is_under_way || !role_decides(partition) || is_held_back(partition)
               ? UINT64_MAX
               : forgetting->due_us;
}

struct list forgetting_quotas(const struct partition *partition)
{
    const struct job *last = partition->forgetting.last;
    return last != NULL && role_decides(partition) ? last->ended.quotas.named
                                                   : (struct list){NULL, 0};
}

struct list forgetting_event_usages(const struct partition *partition)
{
    const struct job *last = partition->forgetting.last;
    return last != NULL && role_decides(partition) ? last->ended.quotas.event_usages
                                                   : (struct list){NULL, 0};
}

void forgetting_done(struct partition *partition)
{
    job_free(partition->forgetting.last);
    job_free(partition->forgetting.found);
    buffer_done(&partition->forgetting.after);
}
