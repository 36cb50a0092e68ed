#include "node/replica/io/loads.h"

#include <assert.h>

#include "node/replica/base/partition.h"

static bool copy_missing(struct job *job, const struct memory_reader *reader)
{
    struct load_part *parts = arena_array(&job->arena, reader->missing_count, sizeof *parts);
    if (parts == NULL)
        return false;
    for (size_t i = 0; i < reader->missing_count; i++) {
        struct memory_missing missing = reader->missing[i];
        missing.begin = arena_copy(&job->arena, missing.begin);
        missing.end = arena_copy(&job->arena, missing.end);
        if (missing.begin.size != reader->missing[i].begin.size ||
            missing.end.size != reader->missing[i].end.size)
            return false;
        parts[i] = (struct load_part){.missing = missing};
    }
    job->load.parts = parts;
    job->load.part_count = job->load.part_capacity = reader->missing_count;
    return true;
}

uint64_t loads_new_token(struct partition *partition)
{
    return ++partition->loads.next_token;
}

uint64_t loads_submit(struct partition *partition, const struct memory_reader *reader)
{
    struct job *job = job_new(JOB_LOAD, partition->number);
    if (job == NULL || !copy_missing(job, reader)) {
        job_free(job);
        return 0;
    }
    const uint64_t token = loads_new_token(partition);
    job->load.token = token;
    partition->loads.count++;
    partition_submit(partition, job);
    return token;
}

uint64_t loads_share(struct partition *partition, const struct memory_reader *reader)
{
    const struct memory_missing *row = &reader->missing[0];
    if (reader->missing_count > 1 || row->is_range)
        return loads_submit(partition, reader);
    uint64_t token = waiting_row_load(&partition->commands.waiting, row->table, row->begin);
    if (token != 0)
        return token;
    token = loads_submit(partition, reader);
    if (token != 0)
        waiting_note_row(&partition->commands.waiting, token, row->table, row->begin);
    return token;
}

void loads_own(struct partition *partition, enum own_load own, const struct memory_reader *reader)
{
    if (partition->loads.own[own] == 0)
        partition->loads.own[own] = loads_submit(partition, reader);
}

bool loads_are_own(const struct partition *partition)
{
    const uint64_t *own = partition->loads.own;
    return own[LOAD_TIMERS] != 0 || own[LOAD_HANDOUTS] != 0 || own[LOAD_LOST] != 0;
}

uint64_t loads_finished(struct partition *partition, struct job *job)
{
    struct loads *loads = &partition->loads;
    const uint64_t token = job->load.token;
    enum pawl_error error = job->error;
    for (size_t i = 0; i < job->load.part_count && error == PAWL_OK; i++) {
        const struct load_part *part = &job->load.parts[i];
        if (partition->role.kind == RAFT_LEADER)
            error = memory_loaded(partition->memory, job->load.label, &part->missing, part->rows,
                                  part->row_count, part->covered_end);
    }
    assert(error == PAWL_OK || error == PAWL_E_STALE || job->error == PAWL_E_NO_MEMORY ||
           partition->quarantine.is_in_force);
    for (size_t i = 0; i < OWN_LOAD_COUNT; i++)
        if (loads->own[i] == token)
            loads->own[i] = 0;
    job_free(job);
    return token;
}
