#include "workflow/query/scan/batching.h"

#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/memory/arena_try.h"
#include "workflow/query/scan/candidates.h"
#include "workflow/query/scan/descendants.h"
#include "workflow/query/scan/recovery.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/derived/step_state.h"
#include "workflow/rows/find.h"
#include "workflow/rows/planted.h"
#include "workflow/run/state/visit.h"

enum {
    AHEAD_US = 1000000,
    STEPS_MAX = 1000,      /* of one batch */
    PAGE_STEPS_MAX = 200,  /* of an evaluation */
    LOOKED_AT_MAX = 20000, /* candidates of all batches */
    OPEN_MAX = 1000,       /* batches; others wait for them */
};

/* ---- the runs that a batch means, newest first ---- */

struct chase {
    struct search search;
    struct source *source;
    const struct filter *filter;
    const struct batch_row *row;
    struct id128 next; /* the next candidate is at most this one */
    bool is_over;      /* there are no more */
    uint32_t looked_max;
    struct arena header; /* of the run that is looked at */
};

struct chased {
    struct id128 run;
    struct bytes attributes; /* as long as the next one is not looked for */
};

static enum pawl_error chase_begin(struct chase *chase, const struct batch_row *row,
                                   struct id128 next)
{
    struct arena *arena = chase->search.arena;
    chase->row = row;
    chase->next = next;
    TRY(filter_read(row->asked.query, row->begun_us, arena, &chase->filter, NULL));
    return candidates_of(&chase->search, chase->filter, row->asked.namespace_name, &chase->source);
}

static enum pawl_error is_wanted(struct chase *chase, struct chased *chased, bool *is_wanted_out)
{
    const struct view *view = chase->search.view;
    struct bytes header;
    struct run_row row;
    arena_reset(&chase->header);
    chased->attributes = bytes_of(NULL, 0);
    *is_wanted_out = false;
    TRY(view->get(view->self, TABLE_INSTANCE, id128_bytes(&chased->run), &header));
    const struct changes rows = {.view = view, .arena = &chase->header};
    enum pawl_error error = run_row_read(header, &chase->header, &row);
    if (error == PAWL_OK)
        error = pages_merge_all(&rows, chased->run, &row);
    if (error == PAWL_E_CORRUPT) /* what it says cannot be told, and others wait */
        return PAWL_OK;
    TRY(error);
    if (row.status == RUN_FORGOTTEN || row.started_us > chase->row->begun_us ||
        !bytes_equal(row.namespace_name, chase->row->asked.namespace_name))
        return PAWL_OK;
    if (row.has_attributes && filter_has_attributes(chase->filter))
        TRY(view->get(view->self, TABLE_ATTRIBUTES, id128_bytes(&chased->run),
                      &chased->attributes));
    const struct filtered run = {.id = chased->run, .row = &row, .attributes = chased->attributes};
    return candidate_check(&chase->search, chase->filter, run, &chase->header, is_wanted_out);
}

/* is_found_out false: there are no more, or enough has been looked at. */
static enum pawl_error chase_next(struct chase *chase, struct chased *chased_out,
                                  bool *is_found_out)
{
    bool is_there = true;
    *is_found_out = false;
    while (!*is_found_out && !chase->is_over && chase->search.looked_at < chase->looked_max) {
        TRY(source_find(&chase->search, chase->source, chase->next, &chased_out->run, &is_there));
        chase->is_over = !is_there;
        if (!is_there)
            return PAWL_OK;
        TRY(is_wanted(chase, chased_out, is_found_out));
        chase->next = chased_out->run;
        chase->is_over = !id_step_back(&chase->next);
    }
    return PAWL_OK;
}

enum pawl_error wf_batch_left(struct engine *engine, const struct view *view,
                              const struct batch_row *row, const struct batch_progress *progress,
                              struct arena *arena, uint64_t *left_out, bool *are_more_out)
{
    struct chase chase = {.search = {.engine = engine, .view = view, .arena = arena},
                          .looked_max = LOOKED_AT_MAX};
    ARENA_SCOPED(&chase.header);
    struct chased chased;
    if (row->listed_count > 0) {
        *left_out = row->listed_count - progress->done_count - progress->passed_count -
                    progress->refused_count;
        *are_more_out = false;
        return PAWL_OK;
    }
    enum pawl_error error = chase_begin(&chase, row, progress->next);
    uint64_t count = 0;
    for (bool is_found = true; error == PAWL_OK && is_found; count += is_found)
        error = chase_next(&chase, &chased, &is_found);
    *left_out = count;
    *are_more_out = !chase.is_over;
    return error;
}

/* ---- the steps of a while ---- */

struct planning {
    struct engine *engine;
    const struct view *view;
    struct arena *arena;
    uint64_t until_us;
    uint32_t looked_max; /* of one batch */
    uint32_t steps_max;  /* likewise */
    struct batch_step *steps;
    size_t count, capacity;
    struct list excluded;
    struct id128 *batch_at_work;
};

static bool is_excluded(const struct planning *planning, struct id128 batch)
{
    const struct id128 *excluded = planning->excluded.elements;
    for (size_t i = 0; i < planning->excluded.count; i++)
        if (id128_equal(excluded[i], batch))
            return true;
    return false;
}

static enum pawl_error step_add(struct planning *planning, const struct batch_step *step)
{
    if (!ARENA_RESERVE(planning->arena, &planning->steps, &planning->capacity, planning->count + 1))
        return PAWL_E_NO_MEMORY;
    planning->steps[planning->count++] = *step;
    return PAWL_OK;
}

/* The run that waits for this one, and its header, in their places. PAWL_E_NOT_FOUND: none does. */
static enum pawl_error waiting_find(const struct changes *rows, struct id128 *run,
                                    struct run_row *row)
{
    const struct parent parent = row->parent;
    if (parent.step == 0)
        return PAWL_E_NOT_FOUND;
    TRY(find_run(rows, parent.run, row));
    const struct step_row *step = awaited_step(row, parent.step);
    *run = parent.run;
    return step != NULL && step_is_out_under(step, &parent.fence) ? PAWL_OK : PAWL_E_NOT_FOUND;
}

/* The batch ends runs, and will come to one that waits for this one, or for one that does. If the
 * child ended first, that one would fail of it, or go on, and be no longer as the query wants. */
static enum pawl_error is_left(struct chase *chase, struct id128 run, bool *is_left_out)
{
    const uint8_t act = chase->row->asked.control.act;
    struct arena arena = {.limit = 0};
    ARENA_SCOPED(&arena);
    const struct changes rows = {.view = chase->search.view, .arena = &arena};
    struct chased above = {.run = run};
    struct run_row row;
    *is_left_out = false;
    if (act != CONTROL_CANCEL && act != CONTROL_TERMINATE)
        return PAWL_OK;
    enum pawl_error error = find_run(&rows, run, &row);
    for (size_t i = 0; i < CHILD_DEPTH_MAX && error == PAWL_OK && !*is_left_out; i++) {
        error = waiting_find(&rows, &above.run, &row);
        if (error == PAWL_OK && memcmp(above.run.byte, run.byte, sizeof run.byte) < 0)
            error = is_wanted(chase, &above, is_left_out);
    }
    return error == PAWL_E_NOT_FOUND || error == PAWL_E_CORRUPT ? PAWL_OK : error;
}

/* A failure concerns only this run, so its decision gets it. */
static void scan_note(struct chase *chase, struct batch_step *step)
{
    const struct msg_control *control = &chase->row->asked.control;
    const struct changes rows = {.view = chase->search.view, .arena = chase->search.arena};
    if (control_needs_descendants(control))
        step->scan_error =
            descendants_find(&rows, step->run, control->act == CONTROL_DELETE_WITH_CHILDREN,
                             &chase->search.looked_at, &step->descendants);
    if (control->act == CONTROL_MIGRATE)
        step->scan_error = recovery_find(chase->search.engine, &rows, step->run, control,
                                         &chase->search.looked_at, &step->recovered);
}

/* Where no run is wanted the batch goes on without one. */
static enum pawl_error batch_follow(struct planning *planning, struct chase *chase,
                                    struct batch_step step)
{
    const uint64_t interval_us = batch_interval_us(&chase->row->asked);
    struct chased chased;
    bool is_found = true;
    for (size_t i = 0; i < planning->steps_max && step.at_us <= planning->until_us; i++) {
        TRY(chase_next(chase, &chased, &is_found));
        if (!is_found)
            break;
        step.run = chased.run;
        step.attributes = arena_copy(planning->arena, chased.attributes);
        step.to = chase->next;
        step.is_last = chase->is_over;
        if (step.attributes.size != chased.attributes.size)
            return PAWL_E_NO_MEMORY;
        TRY(is_left(chase, chased.run, &step.is_left));
        scan_note(chase, &step);
        TRY(step_add(planning, &step));
        step.from = step.to;
        step.at_us += step.is_left ? 0 : interval_us;
    }
    if (is_found || step.is_last)
        return PAWL_OK;
    step.run = (struct id128){{0}};
    step.attributes = step.descendants = step.recovered = bytes_of(NULL, 0);
    step.to = chase->next;
    step.is_last = chase->is_over;
    return step_add(planning, &step);
}

/* Returns PAWL_E_NOT_FOUND unless the entry names a run that the batch may change. */
static enum pawl_error entry_resolve(struct chase *chase, struct bytes entry, struct id128 *run_out)
{
    const struct msg_batch *asked = &chase->row->asked;
    const struct changes rows = {.view = chase->search.view, .arena = &chase->header};
    struct run_row row;
    enum pawl_error error = PAWL_OK;
    arena_reset(&chase->header);

    if (asked->lists_keys)
        *run_out = wf_key_run(entry);
    else if (entry.size <= WORKFLOW_ID_BYTES_MAX)
        error = find_workflow(&rows, asked->namespace_name, entry, run_out);
    else
        return PAWL_E_NOT_FOUND;
    if (error != PAWL_E_NOT_FOUND || !id128_parse(entry, run_out))
        TRY(error);

    TRY(find_run(&rows, *run_out, &row));
    const bool is_included = bytes_equal(row.namespace_name, asked->namespace_name) &&
                             row.started_us <= chase->row->begun_us;
    return is_included ? PAWL_OK : PAWL_E_NOT_FOUND;
}

/* The decision counts an entry that names no run, or whose run does not match the query. */
static enum pawl_error entry_plan(struct planning *planning, struct chase *chase,
                                  struct batch_step step)
{
    struct chased chased;
    bool is_matching;
    const enum pawl_error error = entry_resolve(chase, step.entry, &chased.run);
    chase->search.looked_at++;
    if (error == PAWL_E_CORRUPT)
        step.refusal = error;
    if (error == PAWL_E_NOT_FOUND || error == PAWL_E_CORRUPT)
        return step_add(planning, &step);
    TRY(error);

    TRY(is_wanted(chase, &chased, &is_matching));
    step.run = chased.run;
    step.attributes = arena_copy(planning->arena, chased.attributes);
    if (step.attributes.size != chased.attributes.size)
        return PAWL_E_NO_MEMORY;
    scan_note(chase, &step);
    return step_add(planning, &step);
}

static enum pawl_error list_follow(struct planning *planning, struct chase *chase,
                                   struct batch_step step)
{
    const struct bytes list = chase->row->asked.list;
    step.to = step.from;
    for (size_t i = 0; i < planning->steps_max && step.offset < list.size; i++) {
        step.entry = arena_copy(planning->arena, batch_entry_at(list, step.offset));
        if (step.entry.data == NULL)
            return PAWL_E_NO_MEMORY;
        const uint32_t end = step.offset + (uint32_t)step.entry.size + 1;
        step.is_last = end >= list.size;
        TRY(entry_plan(planning, chase, step));

        step.offset = end;
        step.at_us += batch_interval_us(&chase->row->asked);
        if (step.at_us > planning->until_us || chase->search.looked_at >= chase->looked_max)
            break;
    }
    return PAWL_OK;
}

static enum pawl_error steps_plan(struct planning *planning, const struct batch_row *row,
                                  struct batch_step first)
{
    struct chase chase = {
        .search = {.engine = planning->engine, .view = planning->view, .arena = planning->arena},
        .looked_max = planning->looked_max};
    ARENA_SCOPED(&chase.header);
    TRY(chase_begin(&chase, row, first.from));
    return row->listed_count > 0 ? list_follow(planning, &chase, first)
                                 : batch_follow(planning, &chase, first);
}

enum pawl_error wf_batch_page(struct engine *engine, const struct view *view,
                              const struct batch_row *row, const struct batch_progress *progress,
                              struct arena *arena, struct list *steps_out)
{
    struct planning planning = {.engine = engine,
                                .view = view,
                                .arena = arena,
                                .until_us = UINT64_MAX,
                                .looked_max = LOOKED_AT_MAX,
                                .steps_max = PAGE_STEPS_MAX};
    TRY(steps_plan(&planning, row,
                   (struct batch_step){.from = progress->next, .offset = progress->offset}));
    *steps_out = (struct list){planning.steps, planning.count};
    return PAWL_OK;
}

static enum pawl_error batch_add(struct planning *planning, const struct row *open)
{
    struct batch_progress progress;
    struct batch_row row;
    struct bytes value;
    struct id128 id;
    if (codec_decode(&schema_batch_progress, open->value, planning->arena, &progress, NULL) !=
            PAWL_OK ||
        open->key.size < sizeof id.byte)
        return PAWL_E_CORRUPT;
    if (progress.state != BATCH_IS_ON || progress.due_us > planning->until_us)
        return PAWL_OK;
    memcpy(id.byte, open->key.data + open->key.size - sizeof id.byte, sizeof id.byte);
    if (is_excluded(planning, id))
        return PAWL_OK;
    *planning->batch_at_work = id;
    TRY(planning->view->get(planning->view->self, TABLE_BATCH, open->key, &value));
    if (codec_decode(&schema_batch_row, value, planning->arena, &row, NULL) != PAWL_OK)
        return PAWL_E_CORRUPT;
    const struct bytes namespace_name = arena_copy(planning->arena, row.asked.namespace_name);
    if (namespace_name.data == NULL)
        return PAWL_E_NO_MEMORY;
    WF_PLANTED("batch-scan", row.asked.query);
    return steps_plan(planning, &row,
                      (struct batch_step){.namespace_name = namespace_name,
                                          .batch = id,
                                          .from = progress.next,
                                          .offset = progress.offset,
                                          .at_us = progress.due_us});
}

static int sooner_first(const void *a, const void *b)
{
    const uint64_t a_us = ((const struct batch_step *)a)->at_us;
    const uint64_t b_us = ((const struct batch_step *)b)->at_us;
    return a_us < b_us ? -1 : a_us > b_us;
}

enum pawl_error wf_batch_plan(struct engine *engine, const struct view *view, uint64_t now_us,
                              struct list excluded, struct id128 *batch_at_work,
                              struct arena *arena, struct list *steps_out)
{
    const struct bytes none = {NULL, 0};
    struct row *open = arena_array(arena, OPEN_MAX, sizeof *open);
    size_t count;
    if (open == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_BATCH_OPEN, none, none, OPEN_MAX, open, &count));
    struct planning planning = {.engine = engine,
                                .view = view,
                                .arena = arena,
                                .until_us = now_us + AHEAD_US,
                                .excluded = excluded,
                                .steps_max = STEPS_MAX,
                                .batch_at_work = batch_at_work,
                                .looked_max = (uint32_t)(LOOKED_AT_MAX / (count + 1)) + 1};
    for (size_t i = 0; i < count; i++)
        TRY(batch_add(&planning, &open[i]));
    if (planning.count > 1)
        qsort(planning.steps, planning.count, sizeof *planning.steps, sooner_first);
    *steps_out = (struct list){planning.steps, planning.count};
    return PAWL_OK;
}
