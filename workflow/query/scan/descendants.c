#include "workflow/query/scan/descendants.h"

#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/memory/arena_try.h"
#include "workflow/filter/status.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/state/retention.h"

enum { ID_BYTES = sizeof(struct id128) };

struct walk {
    struct arena *arena;    /* of the result */
    struct arena row_arena; /* reset for each row */
    struct changes rows;    /* decodes into row_arena */
    struct bytes namespace_name;
    bool deletes;
    struct buffer assignees, deleted; /* IDs */
    struct descendants found;
    uint32_t work, work_max; /* rows read; work_max 0: no limit */
    enum pawl_error (*add)(struct walk *walk, struct id128 run, const struct run_row *row);
    struct children *children; /* for children_find */
};

static struct id128 id_at(const struct buffer *ids, size_t offset)
{
    struct id128 id;
    memcpy(id.byte, ids->data + offset, ID_BYTES);
    return id;
}

static int id_compare(const void *a, const void *b)
{
    return memcmp(a, b, ID_BYTES);
}

static void row_next(struct walk *walk)
{
    arena_reset(&walk->row_arena);
    walk->work++;
}

/* The decision that starts a child generates its ID, which therefore begins with the time of that
 * decision, in every release. The session of a worker is random. */
static bool starts_child(const struct journal_record *record, const struct journal_event *event)
{
    return !record->is_past &&
           (event->kind == EV_STEP_HANDED_OUT || event->kind == EV_TASK_COMPLETED) &&
           be64_get(event->session.byte) == run_id_beginning(record->time_us - record->computed_us);
}

/* An archived child leaves no row, so it looks like one that was deleted or could not start. */
static enum pawl_error archiving_note(struct walk *walk, struct id128 parent,
                                      const struct journal_event *start, uint64_t started_us)
{
    const struct errand errand = {.namespace_name = walk->namespace_name, .type = start->type};
    const struct bytes space = wf_child_name(&errand).namespace_name;
    bool *may_be_archived = bytes_equal(space, walk->namespace_name)
                                ? &walk->found.may_be_in_own_archive
                                : &walk->found.may_be_in_other_archive;
    struct retention_row retention;
    struct run_row row;
    struct id128 run;
    if (*may_be_archived)
        return PAWL_OK;

    enum pawl_error error =
        changes_get_row(&walk->rows, TABLE_RETENTION, space, &schema_retention_row, &retention);
    if (error == PAWL_OK && wf_may_have_archived(&retention, started_us)) {
        walk->work++;
        error = find_child(&walk->rows, parent, start->session, &run, &row);
        *may_be_archived = error == PAWL_E_NOT_FOUND;
    }
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* A history names a child's workflow ID where it otherwise names the session of a worker. */
static enum pawl_error assignees_collect(struct walk *walk, struct id128 run)
{
    struct run_row row;
    struct id128 last = {{0}};
    buffer_reset(&walk->assignees);
    TRY(find_run(&walk->rows, run, &row));
    struct journal_record record = {.previous_index = row.last_index,
                                    .previous_ordinal = row.last_ordinal};
    while (record.previous_index != 0) {
        struct bytes value;
        row_next(walk);
        if (walk->work_max != 0 && walk->work > walk->work_max)
            return PAWL_E_LIMIT;
        const struct bytes key =
            key_journal(&walk->row_arena, record.previous_index, record.previous_ordinal);
        const enum pawl_error error = changes_get(&walk->rows, TABLE_JOURNAL, key, &value);
        TRY(error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error);
        TRY(journal_record_read(value, &walk->row_arena, &record));
        const struct journal_event *events = record.events.elements;
        for (size_t i = 0; i < record.events.count; i++) {
            if (walk->children == NULL && starts_child(&record, &events[i]))
                TRY(archiving_note(walk, run, &events[i], record.time_us));
            if (id128_is_none(events[i].session) || id128_equal(events[i].session, last))
                continue;
            last = events[i].session;
            buffer_append(&walk->assignees, last.byte, ID_BYTES);
        }
    }
    return walk->assignees.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error child_add(struct walk *walk, struct id128 run, const struct run_row *row)
{
    struct descendants *found = &walk->found;
    const bool is_own = bytes_equal(row->namespace_name, walk->namespace_name);
    if (walk->deletes && is_own && !run_status_is_open(row->status)) {
        /* The decision counts the first chunk, of which a batch may delete runs meanwhile. */
        if (found->deleted_count >= CHILDREN_CHUNK_RUNS)
            found->unsettled_count += run_concerns(row) != 0;
        buffer_append(&walk->deleted, run.byte, ID_BYTES);
        return ++found->deleted_count > DESCENDANTS_MAX ? PAWL_E_LIMIT : PAWL_OK;
    }
    if (++found->remaining_count > CHILDREN_LISTED_MAX)
        return PAWL_OK;
    if (found->remaining.elements == NULL)
        found->remaining.elements =
            arena_array(walk->arena, CHILDREN_LISTED_MAX, sizeof(struct child_run));
    struct child_run *children = found->remaining.elements;
    if (children == NULL)
        return PAWL_E_NO_MEMORY;
    struct child_run *child = &children[found->remaining.count++];
    *child = (struct child_run){run, row->namespace_name, row->workflow_id,
                                bytes_string(is_own ? query_status(row) : "")};
    return codec_own(&schema_child_run, walk->arena, child) ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error children_add(struct walk *walk, struct id128 parent)
{
    const struct buffer *ids = &walk->assignees;
    TRY(assignees_collect(walk, parent));
    if (ids->size > 0)
        qsort(ids->data, ids->size / ID_BYTES, ID_BYTES, id_compare);
    for (size_t at = 0; at < ids->size; at += ID_BYTES) {
        struct run_row row;
        struct id128 run;
        if (at > 0 && id_compare(ids->data + at, ids->data + at - ID_BYTES) == 0)
            continue;
        row_next(walk);
        const enum pawl_error error = find_child(&walk->rows, parent, id_at(ids, at), &run, &row);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error == PAWL_OK ? walk->add(walk, run, &row) : error);
    }
    return walk->deleted.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error tree_walk(struct walk *walk, bool is_finished, struct bytes *found_out)
{
    if (is_finished)
        TRY(children_add(walk, walk->found.run));
    for (size_t at = 0; at < walk->deleted.size; at += ID_BYTES)
        TRY(children_add(walk, id_at(&walk->deleted, at)));
    walk->found.deleted = buffer_bytes(&walk->deleted);
    *found_out = codec_encode_in(walk->arena, &schema_descendants, &walk->found);
    return found_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error descendants_find(const struct changes *rows, struct id128 run, bool deletes,
                                 uint32_t *work, struct bytes *found_out)
{
    struct run_row row;
    struct arena arena = {.limit = 0};
    ARENA_SCOPED(&arena);
    struct walk walk = {.arena = &arena, .deletes = deletes, .add = child_add};
    ARENA_SCOPED(&walk.row_arena);
    BUFFER_SCOPED(&walk.assignees);
    BUFFER_SCOPED(&walk.deleted);
    struct bytes found = {NULL, 0};
    walk.rows = (struct changes){.view = rows->view, .arena = &walk.row_arena};
    TRY(find_run(rows, run, &row));
    walk.namespace_name = row.namespace_name;
    walk.found = (struct descendants){
        .run = run, .last_index = row.last_index, .last_ordinal = row.last_ordinal};
    const enum pawl_error error = tree_walk(&walk, !run_status_is_open(row.status), &found);
    *found_out = arena_copy(rows->arena, found);
    *work += walk.work;
    return found_out->size == found.size ? error : PAWL_E_NO_MEMORY;
}

static enum pawl_error child_list(struct walk *walk, struct id128 run, const struct run_row *row)
{
    struct children *children = walk->children;
    (void)row;
    if (!ARENA_RESERVE(walk->arena, &children->runs, &children->capacity, children->count + 1))
        return PAWL_E_NO_MEMORY;
    children->runs[children->count++] = run;
    return PAWL_OK;
}

enum pawl_error children_find(const struct changes *rows, struct id128 parent, uint32_t work_max,
                              uint32_t *work, struct children *children)
{
    struct walk walk = {.arena = rows->arena,
                        .work = *work,
                        .work_max = work_max,
                        .add = child_list,
                        .children = children};
    ARENA_SCOPED(&walk.row_arena);
    BUFFER_SCOPED(&walk.assignees);
    walk.rows = (struct changes){.view = rows->view, .arena = &walk.row_arena};
    const enum pawl_error error = children_add(&walk, parent);
    *work = walk.work;
    return error;
}
