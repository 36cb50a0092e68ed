#include "node/replica/io/log_queue.h"

#include <assert.h>

enum {
    GROUP_JOBS_MAX = 256,
    GROUP_BYTES_MAX = 8 << 20, /* as many as the log takes at once after a slow sync */
    READ_BYTES_MIN = 256 << 10
};

void log_queue_put(struct log_queue *queue, struct job *job_take)
{
    assert(job_take->kind <= JOB_LOG_CUT);
    if (job_take->kind == JOB_LOG_APPEND)
        job_list_put(&queue->appends, job_take);
    else
        job_list_put(job_take->kind == JOB_LOG_CUT ? &queue->cuts : &queue->reads, job_take);
}

bool log_queue_is_empty(const struct log_queue *queue)
{
    return queue->cuts.first == NULL && queue->appends.first == NULL && queue->reads.first == NULL;
}

static void run_cuts(struct log_queue *queue, struct wal *wal, struct job_list *done)
{
    for (struct job *job; (job = job_list_take(&queue->cuts)) != NULL;) {
        job->error = wal_cut(wal, job->partition, job->cut.index, &job->diag);
        job_list_put(done, job);
    }
}

static enum pawl_error append_all(struct wal *wal, const struct job *job, size_t *bytes)
{
    if (job->append.may_recycle)
        wal_allow_recycling(wal);
    for (size_t i = 0; i < job->append.record_count; i++) {
        TRY(wal_append(wal, &job->append.records[i]));
        *bytes += job->append.records[i].entry.payload.size;
    }
    return PAWL_OK;
}

/* The first appends as one group, with one sync. *count: at most so many; brought back: as many as
 * there were. */
static enum pawl_error run_group(struct job *first, struct wal *wal, size_t *count, size_t *bytes)
{
    const size_t count_max = *count;
    enum pawl_error error = PAWL_OK;
    struct job *job = first;
    *count = *bytes = 0;
    for (; job != NULL && error == PAWL_OK && *count < count_max && *bytes < GROUP_BYTES_MAX;
         job = job->next, ++*count)
        error = append_all(wal, job, bytes);
    if (error == PAWL_OK)
        error = wal_sync(wal, &first->diag);
    first->error = error;
    return error;
}

static enum pawl_error run_appends(struct log_queue *queue, struct wal *wal, struct job_list *done,
                                   size_t *bytes)
{
    struct job *first = queue->appends.first;
    size_t count = GROUP_JOBS_MAX;
    if (first == NULL)
        return PAWL_OK;
    enum pawl_error error = run_group(first, wal, &count, bytes);
    while (error == PAWL_E_DISK_FULL && count > 1) { /* there may be room for some */
        count /= 2;
        error = run_group(first, wal, &count, bytes);
    }
    TRY(error);
    first->append.sync_count = 1;
    while (count-- > 0)
        job_list_put(done, job_list_take(&queue->appends));
    return PAWL_OK;
}

/* Some more of its entries: as many as fit into bytes_max, at least one. */
static enum pawl_error read_piece(struct wal *wal, struct job *job, size_t bytes_max, size_t *bytes)
{
    const size_t wanted = (size_t)(job->read.last - job->read.first + 1);
    struct wal_entry *piece;
    size_t count;
    if (job->read.entries == NULL)
        job->read.entries = arena_array(&job->arena, wanted, sizeof *job->read.entries);
    if (job->read.entries == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(wal_read(wal, job->partition, job->read.first + job->read.entry_count, job->read.last,
                 bytes_max, &job->arena, &piece, &count));
    for (size_t i = 0; i < count; i++) {
        job->read.entries[job->read.entry_count++] = piece[i];
        *bytes += piece[i].payload.size;
    }
    return PAWL_OK;
}

static void run_reads(struct log_queue *queue, struct wal *wal, size_t bytes_max,
                      struct job_list *done)
{
    size_t bytes = 0;
    for (struct job *job; bytes < bytes_max && (job = queue->reads.first) != NULL;) {
        job->error = read_piece(wal, job, bytes_max - bytes, &bytes);
        if (job->error != PAWL_OK || job->read.first + job->read.entry_count > job->read.last)
            job_list_put(done, job_list_take(&queue->reads));
    }
}

enum pawl_error log_queue_run(struct log_queue *queue, struct wal *wal, struct job_list *done)
{
    size_t bytes = 0;
    run_cuts(queue, wal, done);
    const enum pawl_error error = run_appends(queue, wal, done, &bytes);
    if (error != PAWL_OK && error != PAWL_E_DISK_FULL)
        return error;
    /* Twice what was appended, or a follower would never be through with a log that grows. */
    size_t read_bytes = 2 * bytes > READ_BYTES_MIN ? 2 * bytes : READ_BYTES_MIN;
    if (error == PAWL_E_DISK_FULL) /* nobody is held up */
        read_bytes = SIZE_MAX;
    run_reads(queue, wal, read_bytes, done);
    return error;
}

struct job_list log_queue_leave(struct log_queue *queue)
{
    struct job_list left = {0};
    job_list_join(&left, &queue->cuts);
    job_list_join(&left, &queue->appends);
    job_list_join(&left, &queue->reads);
    return left;
}
