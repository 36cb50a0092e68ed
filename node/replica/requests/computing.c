#include "node/replica/requests/computing.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/requests/pressure.h"

struct computing_line {
    LIST_LINK(struct computing_line) link;
    LIST_OF(struct waiting) commands;
    size_t name_size;
    uint8_t name[]; /* of its namespace */
};

/* Whose turn it is; NULL: nobody waits. */
static struct waiting *first_of(const struct computing *computing)
{
    return computing->lines.first != NULL ? computing->lines.first->commands.first : NULL;
}

static struct computing_line *line_find(const struct computing *computing, struct bytes name)
{
    struct computing_line *line = computing->lines.first;
    while (line != NULL && !bytes_equal(bytes_of(line->name, line->name_size), name))
        line = line->link.next;
    return line;
}

static struct computing_line *line_add(struct computing *computing, struct bytes name)
{
    struct computing_line *line = calloc(1, sizeof *line + name.size);
    if (line == NULL)
        return NULL;
    line->name_size = name.size;
    memcpy(line->name, name.data, name.size);
    LIST_APPEND(&computing->lines, line, link);
    return line;
}

/* However much others have brought, a namespace has room for one. */
static enum pawl_error line_join(struct partition *partition, struct waiting *waiting,
                                 struct bytes name)
{
    struct computing *computing = &partition->computing;
    struct computing_line *line = line_find(computing, name);
    if (line != NULL && waiting->origin.connection != 0 && pressure_is_crowded(partition))
        return PAWL_E_BUSY;
    if (line == NULL && (line = line_add(computing, name)) == NULL)
        return PAWL_E_NO_MEMORY;
    LIST_APPEND(&line->commands, waiting, line);
    computing->waiting_count++;
    waiting_set_aside(&partition->commands.waiting, waiting);
    return PAWL_OK;
}

enum pawl_error computing_want(struct partition *partition, struct waiting *waiting,
                               const struct computation *wanted, const struct engine_work *work)
{
    struct computing *computing = &partition->computing;
    if (wanted->is_anew)
        computing_leave(partition, waiting);
    if (first_of(computing) != waiting)
        TRY(line_join(partition, waiting, wanted->namespace_name));
    if (first_of(computing) != waiting)
        return PAWL_OK;
    if (wanted->is_anew) { /* what stood before this one in the decision is wanted first */
        waiting_postpone(&partition->commands.waiting, waiting);
        return PAWL_OK;
    }
    if (computing->job == NULL)
        computing->job = job_new(JOB_COMPUTE, partition->number);
    if (computing->job == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(computations_add(&computing->job->computations, wanted));
    computing->job->work = (struct engine_work){.fingerprint = engine_work_fingerprint(work),
                                                .at_us = work->at_us,
                                                .run = work->run,
                                                .version = work->version,
                                                .is_background = engine_work_is_background(work)};
    if (!codec_own(&schema_definition, &computing->job->arena, &computing->job->work.version))
        return PAWL_E_NO_MEMORY;
    computing->is_out = true;
    computing->count++;
    partition_submit(partition, computing->job);
    return PAWL_OK;
}

const struct computation *computing_results(const struct partition *partition,
                                            const struct waiting *waiting)
{
    const struct computing *computing = &partition->computing;
    if (computing->job == NULL || first_of(computing) != waiting)
        return NULL;
    assert(!computing->is_out);
    return computing->job->computations.first;
}

void computing_leave(struct partition *partition, const struct waiting *waiting)
{
    struct computing *computing = &partition->computing;
    struct computing_line *line = computing->lines.first;
    if (first_of(computing) != waiting)
        return;
    assert(!computing->is_out);
    const bool has_had_turn = computing->job != NULL;
    if (has_had_turn)
        engine_adopt(partition->engine, &computing->job->computations);
    job_free(computing->job);
    computing->job = NULL;
    computing->waiting_count--;
    LIST_REMOVE(&line->commands, line->commands.first, line);
    if (line->commands.first == NULL) {
        LIST_REMOVE(&computing->lines, line, link);
        free(line);
    } else if (has_had_turn) {
        LIST_REMOVE(&computing->lines, line, link);
        LIST_APPEND(&computing->lines, line, link);
    }
    if (first_of(computing) != NULL)
        waiting_postpone(&partition->commands.waiting, first_of(computing));
}

void computing_finished(struct partition *partition, struct job *job_take)
{
    struct computing *computing = &partition->computing;
    if (job_take != computing->job) {
        job_free(job_take);
        return;
    }
    computing->is_out = false;
    waiting_postpone(&partition->commands.waiting, first_of(computing));
}

void computing_end(struct partition *partition)
{
    struct computing *computing = &partition->computing;
    for (struct computing_line *line = computing->lines.first, *next; line != NULL; line = next) {
        next = line->link.next;
        free(line);
    }
    if (!computing->is_out)
        job_free(computing->job);
    *computing = (struct computing){.count = computing->count};
}
