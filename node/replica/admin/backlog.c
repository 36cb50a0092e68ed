#include "node/replica/admin/backlog.h"

#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/defects.h"

enum { LOOK_US = 5 * 1000 * 1000 };

static bool is_watched(const struct partition *partition)
{
    const uint64_t *rows = partition->flush.row_counts;
    return rows[TABLE_READY] + rows[TABLE_LIMIT] > 0 && role_decides(partition);
}

void backlog_done(struct partition *partition)
{
    job_free(partition->backlog.seen);
    partition->backlog.seen = NULL;
}

void backlog_seen(struct partition *partition, struct job *job)
{
    backlog_done(partition);
    partition->backlog.is_under_way = false;
    partition->backlog.seen = job;
}

void backlog_due(struct partition *partition)
{
    struct backlog *backlog = &partition->backlog;
    if (backlog->seen != NULL && !is_watched(partition))
        backlog_done(partition);
    if (backlog_deadline_us(partition) > partition->replica->now_us)
        return;
    backlog->due_us = partition->replica->now_us + LOOK_US;
    struct job *job = job_new(JOB_BACKLOG, partition->number);
    if (job == NULL)
        return;
    job->backlog.now_us = timekeeper_now_us(partition);
    backlog->is_under_way = true;
    defects_submit_scan(partition, job);
}

uint64_t backlog_deadline_us(const struct partition *partition)
{
    const struct backlog *backlog = &partition->backlog;
    return backlog->is_under_way || !is_watched(partition) ? UINT64_MAX : backlog->due_us;
}
