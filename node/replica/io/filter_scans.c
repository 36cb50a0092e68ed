#include "node/replica/io/filter_scans.h"

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"

/* A load and the repeated decision cost about as much as scanning this many rows. */
enum { ROWS_PER_LOAD = 64 };

/* Returns false if there is no memory. */
static bool chunk_submit(struct partition *partition, enum row_table table, struct bytes begin)
{
    struct job *job = job_new(JOB_KEYS, partition->number);
    if (job == NULL)
        return false;
    job->keys.table = table;
    job->keys.seed = memory_filters(partition->memory)->seed;
    job->keys.row_max = partition->replica->options.filter_chunk_rows;
    job->keys.begin = arena_copy(&job->arena, begin);
    if (job->keys.begin.size != begin.size) {
        job_free(job);
        return false;
    }
    partition_submit(partition, job);
    return true;
}

static void scan_continue(struct partition *partition, enum row_table table, struct bytes begin)
{
    partition->filter_scans.is_running = chunk_submit(partition, table, begin);
    if (!partition->filter_scans.is_running)
        memory_filters_abandon(memory_filters(partition->memory));
}

void filter_scans_consider(struct partition *partition)
{
    struct memory_filters *filters = memory_filters(partition->memory);
    const uint64_t loads_min = partition->replica->options.filter_loads_min;
    for (size_t i = 0; i < TABLE_COUNT && !partition->filter_scans.is_running; i++) {
        const enum row_table table = (enum row_table)i;
        const uint64_t row_count = partition->flush.row_counts[table];
        if (filters->empty_loads[table] >= loads_min + row_count / ROWS_PER_LOAD &&
            row_count <= KEY_FILTER_KEYS_MAX && memory_filters_begin(filters, table, row_count))
            scan_continue(partition, table, bytes_of(NULL, 0));
    }
}

void filter_scans_finished(struct partition *partition, struct job *job)
{
    struct memory_filters *filters = memory_filters(partition->memory);
    const bool is_last = job->keys.count < job->keys.row_max || NODE_MUTANT(FILTER_SCAN_CUT_SHORT);
    partition->filter_scans.is_running = false;
    if (job->error != PAWL_OK)
        memory_filters_abandon(filters);
    else if (memory_filters_extend(filters, job->keys.hashes, job->keys.count, is_last))
        scan_continue(partition, job->keys.table, job->keys.begin);
    job_free(job);
}
