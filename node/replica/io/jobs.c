#include "node/replica/io/jobs.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/mutant.h"
#include "node/replica/io/backup_page.h"
#include "node/replica/io/guarded_jobs.h"
#include "node/replica/io/page_jobs.h"
#include "node/replica/io/rule_scan.h"
#include "node/store/table_place.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "workflow/evaluation.h"

enum {
    LOAD_ROWS_MAX = 512,
    LOAD_BYTES_MAX = 1 << 20,  /* of one part, unless one row is larger */
    PARTS_BYTES_MAX = 2 << 20, /* after which no further part is begun */
    RUN_VALUES_MAX = 8,        /* that come with the header of a run, the first */
    RUN_BYTES_MAX = 64 << 10,
};

struct job *job_new(enum job_kind kind, uint32_t partition)
{
    struct job *job = calloc(1, sizeof *job);
    if (job != NULL) {
        job->kind = kind;
        job->partition = partition;
    }
    return job;
}

void job_free(struct job *job)
{
    if (job == NULL)
        return;
    if (job->kind == JOB_LOG_READ)
        job_free(job->read.query);
    if (job->kind == JOB_QUERY)
        job_free(job->query.log_read);
    if (job->kind == JOB_COMPUTE)
        computations_done(&job->computations);
    arena_done(&job->arena);
    free(job);
}

void job_list_put(struct job_list *list, struct job *job_take)
{
    if (list->first == NULL)
        list->last_next = &list->first;
    job_take->next = NULL;
    *list->last_next = job_take;
    list->last_next = &job_take->next;
}

struct job *job_list_take(struct job_list *list)
{
    struct job *job = list->first;
    if (job != NULL)
        list->first = job->next;
    return job;
}

void job_list_join(struct job_list *list, struct job_list *from)
{
    if (from->first == NULL)
        return;
    if (list->first == NULL)
        list->last_next = &list->first;
    *list->last_next = from->first;
    list->last_next = from->last_next;
    from->first = NULL;
}

void job_list_free(struct job_list *list)
{
    for (struct job *job; (job = job_list_take(list)) != NULL;)
        job_free(job);
}

/* The net change of entries; the writes are alive until the next one is made of them. */
static enum pawl_error net_change(struct net_change *change, const struct bytes *payloads,
                                  size_t payload_count, const struct rows_mark *stored,
                                  const struct row_write **writes_out, size_t *write_count_out,
                                  struct pawl_diag *diag)
{
    if (!rows_mark_is_settled(stored) && !NODE_MUTANT(FILLED_IS_SETTLED))
        net_change_unsettled(change);
    TRY(net_change_add_payloads(change, payloads, payload_count, diag));
    return net_change_end(change, writes_out, write_count_out);
}

static size_t payload_bytes(const struct bytes *payloads, size_t count)
{
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++)
        bytes += payloads[i].size;
    return bytes;
}

static enum pawl_error stored_mark(const struct rows_port *rows, uint32_t partition,
                                   struct rows_mark *mark_out)
{
    struct rows_snapshot *snapshot;
    TRY(rows->snapshot_open(rows->self, partition, &snapshot));
    *mark_out = rows->snapshot_mark(rows->self, snapshot);
    rows->snapshot_close(rows->self, snapshot);
    return PAWL_OK;
}

static enum pawl_error flush_window(const struct rows_port *rows, struct job *job)
{
    const struct row_write *writes;
    struct rows_mark stored;
    job->flush.bytes = payload_bytes(job->flush.payloads, job->flush.payload_count);
    TRY(stored_mark(rows, job->partition, &stored));
    net_change_begin(job->flush.change, job->flush.hash_seed);
    TRY(net_change(job->flush.change, job->flush.payloads, job->flush.payload_count, &stored,
                   &writes, &job->flush.write_count, &job->diag));
    job->flush.scattered_count = 0;
    for (size_t i = 0; i < job->flush.write_count; i++)
        job->flush.scattered_count += write_is_scattered(&writes[i], i > 0 ? &writes[i - 1] : NULL);
    return rows->flush(rows->self, job->partition, &job->flush.mark, writes, job->flush.write_count,
                       &job->diag);
}

static enum pawl_error read_sums(const struct rows_port *rows, struct job *job)
{
    struct rows_snapshot *snapshot;
    TRY(rows->snapshot_open(rows->self, job->partition, &snapshot));
    const struct rows_mark mark = rows->snapshot_mark(rows->self, snapshot);
    const enum pawl_error error = rows_mark_is_settled(&mark)
                                      ? rows->sums(rows->self, snapshot, job->flush.sums)
                                      : PAWL_E_NOT_READY;
    rows->snapshot_close(rows->self, snapshot);
    return error;
}

enum pawl_error job_run_flush(const struct rows_port *rows, struct job *job)
{
    job->error = flush_window(rows, job);
    if (job->flush.sums != NULL && (job->error != PAWL_OK || read_sums(rows, job) != PAWL_OK))
        job->flush.sums = NULL;
    return job->error;
}

enum pawl_error job_run_scrub(const struct rows_port *rows, struct job *job)
{
    job->error = rows->scrub(rows->self, job->partition, job->scrub.is_first, job->scrub.bytes_max,
                             &job->scrub.is_over, &job->diag);
    return job->error;
}

static enum pawl_error copy_rows(struct arena *arena, const struct row *rows, size_t count,
                                 struct row **copy_out)
{
    struct row *copy = arena_array(arena, count, sizeof *copy);
    if (copy == NULL && count > 0)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < count; i++) {
        copy[i].key = arena_copy(arena, rows[i].key);
        copy[i].value = arena_copy(arena, rows[i].value);
        if ((copy[i].key.data == NULL && rows[i].key.size > 0) ||
            (copy[i].value.data == NULL && rows[i].value.size > 0))
            return PAWL_E_NO_MEMORY;
    }
    *copy_out = copy;
    return PAWL_OK;
}

/* There is no such row: then there is none from the row before it to the row after it either. So
 * the next new key of an ascending table is known to be absent without another load. */
static enum pawl_error widen_absence(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                     struct arena *arena, struct load_part *part)
{
    const struct bytes none = {NULL, 0};
    const struct bytes key = part->missing.begin;
    const enum row_table table = part->missing.table;
    struct row before, after;
    size_t before_count, after_count;
    TRY(rows->scan(rows->self, snapshot, table, none, key, true, 1, &before, &before_count));
    TRY(rows->scan(rows->self, snapshot, table, key, none, false, 1, &after, &after_count));
    struct bytes begin = none, end = none;
    if (before_count > 0) {
        begin = arena_next(arena, before.key);
        if (begin.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    if (after_count > 0) {
        end = arena_copy(arena, after.key);
        if (end.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    part->missing =
        (struct memory_missing){.table = table, .is_range = true, .begin = begin, .end = end};
    part->covered_end = end;
    return PAWL_OK;
}

static enum pawl_error load_row(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                struct arena *arena, struct load_part *part)
{
    struct row row = {.key = part->missing.begin};
    enum pawl_error error =
        rows->get(rows->self, snapshot, part->missing.table, row.key, &row.value);
    if (error == PAWL_E_NOT_FOUND)
        return table_place(part->missing.table) == PLACE_IN_ORDER
                   ? widen_absence(rows, snapshot, arena, part)
                   : PAWL_OK;
    TRY(error);
    TRY(copy_rows(arena, &row, 1, &part->rows));
    part->row_count = 1;
    return PAWL_OK;
}

/* How many of the rows one part brings: at least one, and more while they are small. */
static size_t load_count(const struct row *rows, size_t count)
{
    size_t bytes = 0, taken = 0;
    while (taken < count && taken < LOAD_ROWS_MAX && (taken == 0 || bytes < LOAD_BYTES_MAX)) {
        bytes += rows[taken].key.size + rows[taken].value.size;
        taken++;
    }
    return taken;
}

static enum pawl_error load_range(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                  struct arena *arena, struct load_part *part)
{
    const struct memory_missing *missing = &part->missing;
    struct row found[LOAD_ROWS_MAX + 1];
    size_t count;
    const struct rows_range range = {.table = missing->table,
                                     .begin = missing->begin,
                                     .end = missing->end,
                                     .row_max = LOAD_ROWS_MAX + 1,
                                     .bytes_max = LOAD_BYTES_MAX};
    TRY(rows_scan_bounded(rows, snapshot, &range, found, &count));
    part->covered_end = missing->end;
    const size_t taken = load_count(found, count);
    if (taken < count) {
        part->covered_end = arena_copy(arena, found[taken].key);
        if (part->covered_end.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    TRY(copy_rows(arena, found, taken, &part->rows));
    part->row_count = taken;
    return PAWL_OK;
}

/* ---- what comes with the header of a run ---- */

static bool add_value(struct job *job, const struct row *row)
{
    if (!ARENA_RESERVE(&job->arena, &job->load.parts, &job->load.part_capacity,
                       job->load.part_count + 1))
        return false;
    struct load_part part = {.missing = {.table = TABLE_VALUE}};
    if (copy_rows(&job->arena, row, 1, &part.rows) != PAWL_OK)
        return false;
    part.row_count = 1;
    part.missing.begin = part.rows->key;
    job->load.parts[job->load.part_count++] = part;
    return true;
}

/* Some of a run's values; without memory for them they are loaded when they are missed. */
static enum pawl_error load_values(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                   struct job *job, struct bytes run)
{
    struct row found[RUN_VALUES_MAX];
    size_t count, bytes = 0;
    uint8_t *after = arena_alloc(&job->arena, run.size);
    if (after == NULL)
        return PAWL_OK;
    memcpy(after, run.data, run.size);
    for (size_t i = run.size; i > 0 && ++after[i - 1] == 0; i--)
        continue;
    TRY(rows->scan(rows->self, snapshot, TABLE_VALUE, run, bytes_of(after, run.size), false,
                   RUN_VALUES_MAX, found, &count));
    for (size_t i = 0; i < count; i++) {
        bytes += found[i].value.size;
        if (bytes > RUN_BYTES_MAX || !add_value(job, &found[i]))
            return PAWL_OK;
    }
    return PAWL_OK;
}

static enum pawl_error load_with_run(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                     struct job *job, const struct load_part *header)
{
    if (header->missing.table != TABLE_INSTANCE || header->missing.is_range ||
        header->row_count == 0)
        return PAWL_OK;
    return load_values(rows, snapshot, job, header->missing.begin);
}

static size_t part_bytes(const struct load_part *part)
{
    size_t bytes = 0;
    for (size_t i = 0; i < part->row_count; i++)
        bytes += part->rows[i].key.size + part->rows[i].value.size;
    return bytes;
}

static enum pawl_error load_parts(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                  struct job *job)
{
    const size_t wanted = job->load.part_count;
    size_t bytes = 0, loaded = 0;
    while (loaded < wanted && bytes < PARTS_BYTES_MAX) {
        struct load_part *part = &job->load.parts[loaded++];
        TRY(part->missing.is_range ? load_range(rows, snapshot, &job->arena, part)
                                   : load_row(rows, snapshot, &job->arena, part));
        bytes += part_bytes(part);
        rows_decoded_release(rows, snapshot, 0); /* the part has copies */
    }
    job->load.part_count = loaded;
    for (size_t i = 0; i < loaded && bytes < PARTS_BYTES_MAX; i++) {
        const struct load_part header = job->load.parts[i]; /* the array may move */
        const size_t before = job->load.part_count;
        TRY(load_with_run(rows, snapshot, job, &header));
        rows_decoded_release(rows, snapshot, 0);
        for (size_t k = before; k < job->load.part_count; k++)
            bytes += part_bytes(&job->load.parts[k]);
    }
    return PAWL_OK;
}

static enum pawl_error hash_keys(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                 struct job *job)
{
    struct row *found = arena_array(&job->arena, job->keys.row_max, sizeof *found);
    job->keys.hashes = arena_array(&job->arena, job->keys.row_max, sizeof *job->keys.hashes);
    if (found == NULL || job->keys.hashes == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(rows->scan(rows->self, snapshot, job->keys.table, job->keys.begin, bytes_of(NULL, 0), false,
                   job->keys.row_max, found, &job->keys.count));
    for (size_t i = 0; i < job->keys.count; i++)
        job->keys.hashes[i] = memory_filters_hash(job->keys.seed, job->keys.table, found[i].key);
    if (job->keys.count == 0)
        return PAWL_OK;
    job->keys.begin = arena_next(&job->arena, found[job->keys.count - 1].key);
    return job->keys.begin.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* What the snapshot, which may be newer than the store was when the query was asked for, lacks of
 * the query's entries lies over it. */
static enum pawl_error lay_over(struct job *job, const struct rows_mark *stored,
                                struct net_change *change, struct rows_view *view)
{
    const uint64_t before = job->query.index - job->query.payload_count;
    if (job->query.index <= stored->index)
        job->query.index = stored->index;
    if (job->query.payload_count == 0 || job->query.index == stored->index)
        return PAWL_OK;
    assert(before <= stored->index); /* the store only advances */
    const size_t known = (size_t)(stored->index - before);
    net_change_begin(change, job->query.hash_seed);
    return net_change(change, job->query.payloads + known, job->query.payload_count - known, stored,
                      &view->writes, &view->write_count, &job->diag);
}

static enum pawl_error ask_events(struct engine *engine, const struct view *view, struct job *job,
                                  struct bytes *answer_out)
{
    const struct events_source source = {.cluster = job->query.cluster,
                                         .index = job->query.index,
                                         .has_more = job->query.index < job->query.newest_index};
    struct events_wanted wanted;
    TRY(wf_events_wanted(job->query.body, &job->arena, &wanted, &job->diag));
    return wf_events(engine, view, &wanted, &source, &job->arena, answer_out, &job->query.is_idle,
                     &job->diag);
}

static enum pawl_error ask(struct engine *engine, const struct view *view, struct job *job,
                           struct bytes *answer_out)
{
    engine_know_zones(engine, job->zones);
    if (job->query.kind == REQUEST_EVENTS)
        return ask_events(engine, view, job, answer_out);
    if (job->query.kind == REQUEST_EVALUATE) {
        const struct command_context context = {
            .now_us = job->work.at_us, .level = job->query.level, .arena = &job->arena};
        return wf_batch_evaluate(engine, view, job->query.body, &context, answer_out, &job->reason,
                                 &job->diag);
    }
    return wf_query_with_reason(engine, view, job->query.level, job->query.kind, job->query.body,
                                &job->arena, answer_out, &job->query.run, &job->reason, &job->diag);
}

static enum pawl_error answer_query(struct engine *engine, const struct view *view, struct job *job)
{
    struct bytes answer = {NULL, 0};
    const enum pawl_error error = ask(engine, view, job, &answer);
    job->query.answer = arena_copy(&job->arena, answer);
    if (answer.size > 0 && job->query.answer.data == NULL)
        return PAWL_E_NO_MEMORY;
    return error;
}

static enum pawl_error run_query(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                 struct engine *engine, struct net_change *change, struct job *job)
{
    struct rows_view over = {.rows = rows, .snapshot = snapshot, .arena = &job->arena};
    const struct rows_mark stored = rows->snapshot_mark(rows->self, snapshot);
    TRY(lay_over(job, &stored, change, &over));
    const struct view view = rows_view_of(&over);
    const enum pawl_error error = job_read_guarded(answer_query, engine, &view, job);
    job->is_store_damaged = over.is_damaged;
    return error;
}

static enum pawl_error find_ended(const struct view *view, struct job *job)
{
    if (job->ended.wants_rules) {
        TRY(wf_index_piece_find(view, &job->arena, &job->ended.index_piece,
                                &job->ended.has_old_runs));
        return rule_scan_run(view, &job->arena, &job->ended.after, &job->ended.pieces);
    }

    struct run_index_state index;
    TRY(run_index_state_read(view, &index));
    job->ended.has_old_runs = !index.is_complete;
    TRY(wf_expired(view, job->ended.now_us, job->ended.after, &job->arena, &job->ended.over,
                   &job->ended.after));
    TRY(rule_scan_is_needed(view, &job->arena, &job->ended.has_new_rules));
    return wf_quotas_find(view, &job->arena, &job->ended.quotas);
}

static enum pawl_error find_backlog(struct engine *engine, const struct view *view, struct job *job)
{
    if (job->backlog.stoppages != NULL)
        return wf_stoppages_find(view, &job->arena, job->backlog.stoppages);
    if (job->backlog.wants_attention)
        return wf_attention_find(view, &job->arena, &job->backlog.attention);
    if (job->backlog.wants_names)
        return wf_deployed_find(engine, view, &job->arena, &job->backlog.names);
    const struct msg_list all = {.asked_us = job->backlog.now_us};
    const struct bytes body = codec_encode_in(&job->arena, &schema_list, &all);
    TRY(wf_query(engine, view, REQUEST_STEPS, body, &job->arena, &job->backlog.steps, NULL,
                 &job->diag));
    return wf_query(engine, view, REQUEST_LIMIT_LIST, body, &job->arena, &job->backlog.limits, NULL,
                    &job->diag);
}

static enum pawl_error scan(struct engine *engine, const struct view *view, struct job *job)
{
    engine_know_zones(engine, job->zones);
    if (job->kind == JOB_BATCHES)
        return wf_batch_plan(engine, view, job->batches.now_us, job->batches.excluded,
                             &job->work.run, &job->arena, &job->batches.steps);
    return job->kind == JOB_ENDED ? find_ended(view, job) : find_backlog(engine, view, job);
}

static enum pawl_error run_scan(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                struct engine *engine, struct job *job)
{
    /* Retention lists the payloads of thousands of runs, and needs only their keys. */
    struct rows_view stored = {.rows = rows,
                               .snapshot = snapshot,
                               .arena = &job->arena,
                               .omits_payloads = job->kind == JOB_ENDED};
    const struct view view = rows_view_of(&stored);
    const enum pawl_error error = job_read_guarded(scan, engine, &view, job);
    job->is_store_damaged = stored.is_damaged;
    return stored.is_damaged ? PAWL_E_CORRUPT : error;
}

/* It opens snapshots by itself. */
static enum pawl_error run_backup(const struct rows_port *rows, struct job *job)
{
    if (job->query.log_read != NULL)
        TRY(job->query.log_read->error);
    return backup_page(rows, job->query.backup, &job->arena, &job->query.answer);
}

/* Nothing of the window is laid over what it reads. Until a store that was filled is settled, it
 * may have a batch, and not yet the runs that were there before it. */
static bool is_of_store_alone(const struct job *job)
{
    return job->kind == JOB_ENDED || job->kind == JOB_BATCHES || job->kind == JOB_BACKLOG;
}

void job_run_read(const struct rows_port *rows, struct engine *engine, struct job *job)
{
    struct rows_snapshot *snapshot;
    if (is_of_store_alone(job) && job->error != PAWL_OK) /* the scan is a suspect */
        return;
    if (job->kind == JOB_PAGE) {
        page_job_read(rows, job);
        return;
    }
    if (job->kind == JOB_QUERY && job->query.kind == REQUEST_BACKUP) {
        job->error = run_backup(rows, job);
        return;
    }
    job->error = rows->snapshot_open(rows->self, job->partition, &snapshot);
    job->is_store_damaged = job->error == PAWL_E_CORRUPT;
    if (job->error != PAWL_OK)
        return;
    const struct rows_mark mark = rows->snapshot_mark(rows->self, snapshot);
    if (is_of_store_alone(job) && !rows_mark_is_settled(&mark)) {
        job->error = PAWL_E_NOT_READY;
    } else if (is_of_store_alone(job)) {
        job->error = run_scan(rows, snapshot, engine, job);
    } else if (job->kind == JOB_QUERY) {
        struct net_change change = {0};
        job->error = run_query(rows, snapshot, engine, &change, job);
        net_change_done(&change);
    } else if (job->kind == JOB_KEYS) {
        job->error = hash_keys(rows, snapshot, job);
    } else {
        job->load.label = mark.index;
        job->error = load_parts(rows, snapshot, job);
    }
    rows->snapshot_close(rows->self, snapshot);
}
