#include "node/replica/io/page_jobs.h"

struct msg_page page_of_walk(const struct walk *walk)
{
    return (struct msg_page){.first_index = walk->first.index,
                             .first_term = walk->first.term,
                             .first_clock_us = walk->first.clock_us,
                             .newest_index = walk->newest.index,
                             .table = walk->table,
                             .key = bytes_of(walk->key, walk->key_bytes),
                             .is_over = walk->is_over};
}

struct walk walk_of_page(const struct msg_page *page)
{
    struct walk walk = {.has_begun = page->first_index > 0,
                        .is_over = page->is_over,
                        .first = {.index = page->first_index,
                                  .term = page->first_term,
                                  .clock_us = page->first_clock_us},
                        .newest = {.index = page->newest_index},
                        .table = page->table,
                        .key_bytes = page->key.size};
    if (page->key.size > 0)
        memcpy(walk.key, page->key.data, page->key.size);
    return walk;
}

void page_job_read(const struct rows_port *rows, struct job *job)
{
    job->error = walk_read(rows, job->partition, &job->page.walk, job->page.bytes_max, &job->arena,
                           &job->page.page);
}

/* ---- staging ---- */

static enum pawl_error put(const struct rows_port *rows, struct job *job)
{
    const struct walk *walk = &job->stage.walk;
    struct rows_mark mark = walk->first;
    mark.settled_index = walk->newest.index;
    TRY(walk_fill(rows, job->partition, &mark, job->stage.rows, &job->diag));
    return walk->is_over ? walk_filled(rows, job->partition, &mark, walk->newest.index, &job->diag)
                         : PAWL_OK;
}

static enum pawl_error run(const struct staging_port *staging, struct job *job)
{
    struct rows_port rows;
    if (job->stage.kind == STAGE_DROP)
        return staging->drop(staging->self, &job->diag);
    TRY(staging->open(staging->self, job->stage.kind == STAGE_FIRST_PAGE, &rows, &job->diag));
    if (job->stage.kind == STAGE_LOOK)
        return walk_resume(&rows, job->partition, &job->stage.walk);
    TRY(put(&rows, job));
    return job->stage.walk.is_over ? staging->done(staging->self, &job->diag) : PAWL_OK;
}

void page_job_stage(const struct staging_port *staging, struct job *job)
{
    job->error = run(staging, job);
    if (job->error != PAWL_E_CORRUPT)
        return;
    job->stage.walk = (struct walk){0};
    job->error = staging->drop(staging->self, &job->diag);
}
