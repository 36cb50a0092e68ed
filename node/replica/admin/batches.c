#include "node/replica/admin/batches.h"

#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/window.h"
#include "node/replica/maintenance/flush.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/defects.h"

enum {
    WAITING_MAX = 8,                 /* steps, for rows that they need */
    UNCOMMITTED_BYTES_MAX = 1 << 20, /* of everybody; above, steps wait for those before them */
    STEPS_PER_TURN = 64,
    IDLE_US = 1000 * 1000, /* when there was nothing */
};

static const struct origin nobody = {0};

static const struct batch_step *next_step(const struct partition *partition)
{
    const struct batches *batches = &partition->batches;
    const struct batch_step *steps =
        batches->found != NULL ? batches->found->batches.steps.elements : NULL;
    return steps != NULL ? &steps[batches->taken_count] : NULL;
}

void batches_found(struct partition *partition, struct job *job)
{
    struct batches *batches = &partition->batches;
    batches->is_under_way = false;
    batches->taken_count = 0;
    batches->due_us = partition->replica->now_us + IDLE_US;
    if (job->error == PAWL_OK && job->batches.steps.count > 0)
        batches->found = job;
    else
        job_free(job);
}

static void forget_found(struct batches *batches)
{
    job_free(batches->found);
    batches->found = NULL;
}

/* Others need the room as well. Whatever makes room is a turn. */
static bool is_held_back(const struct partition *partition)
{
    return partition->commands.waiting.batch_count >= WAITING_MAX ||
           partition->window.head_bytes > UNCOMMITTED_BYTES_MAX ||
           window_unflushed_bytes(partition) > partition->replica->options.window_bytes_busy;
}

/* The reader goes on behind everything that is decided, once the store shows it. */
static void look_soon(struct partition *partition)
{
    struct batches *batches = &partition->batches;
    forget_found(batches);
    batches->seen_request_count = partition->commands.batch_request_count;
    batches->wanted_index = raft_last_index(partition->raft) + partition->commands.batch_count;
    batches->due_us = partition->replica->now_us;
    flush_want(partition, batches->wanted_index);
}

static void decide(struct partition *partition)
{
    struct batches *batches = &partition->batches;
    const uint64_t clock_us = timekeeper_now_us(partition);
    const struct batch_step *step = next_step(partition);
    for (int i = 0;
         i < STEPS_PER_TURN && step != NULL && step->at_us <= clock_us && !is_held_back(partition);
         i++) {
        const struct command command = {.kind = CMD_BATCH_STEP, .batch_step = *step};
        commands_take(partition, &command, nobody);
        if (++batches->taken_count == batches->found->batches.steps.count)
            return;
        step = next_step(partition);
    }
}

static bool are_all_taken(const struct partition *partition)
{
    const struct batches *batches = &partition->batches;
    return batches->found != NULL && batches->taken_count == batches->found->batches.steps.count;
}

/* A batch that has just started or resumed must not wait for the end of the reader's rest. */
static bool is_request_unseen(const struct partition *partition)
{
    const struct batches *batches = &partition->batches;
    return batches->seen_request_count != partition->commands.batch_request_count &&
           batches->found == NULL && !batches->is_under_way;
}

static void look(struct partition *partition)
{
    struct batches *batches = &partition->batches;
    struct job *job = job_new(JOB_BATCHES, partition->number);
    batches->due_us = partition->replica->now_us + IDLE_US;
    if (job == NULL)
        return;
    job->batches.now_us = timekeeper_now_us(partition);
    job->zones = partition->replica->options.zones;
    batches->is_under_way = true;
    defects_submit_scan(partition, job);
}

void batches_due(struct partition *partition)
{
    struct batches *batches = &partition->batches;
    if (!role_decides(partition)) {
        forget_found(batches);
        batches->wanted_index = 0;
        batches->seen_request_count = partition->commands.batch_request_count;
        return;
    }
    if (batches->found != NULL && !are_all_taken(partition))
        decide(partition);
    if ((are_all_taken(partition) && partition->commands.waiting.batch_count == 0) ||
        is_request_unseen(partition))
        look_soon(partition);
    if (batches_deadline_us(partition) <= partition->replica->now_us && batches->found == NULL)
        look(partition);
}

uint64_t batches_deadline_us(const struct partition *partition)
{
    const struct batches *batches = &partition->batches;
    if (batches->is_under_way || !role_decides(partition) || are_all_taken(partition) ||
        is_held_back(partition))
        return UINT64_MAX;
    if (batches->found != NULL)
        return timekeeper_own_us(partition, next_step(partition)->at_us);
    return partition->window.flushed_index >= batches->wanted_index ? batches->due_us : UINT64_MAX;
}

void batches_done(struct partition *partition)
{
    forget_found(&partition->batches);
}
