#include "tests/sim/check/engine/promises.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/reasons/details.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/check/cluster/leases.h"
#include "tests/sim/check/engine/id_queues.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/must.h"
#include "tests/sim/overflow/overflow.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/state.h"

typedef unsigned long long ull;

/* For a child to hear that nobody waits for it, whatever befalls the nodes meanwhile. */
enum { CHILD_US_MAX = 60000000 };

struct page { /* one entry while it is read */
    struct promises *promises;
    struct sim *sim;
    uint64_t index;
    const struct entry *entry;
};

void promises_begin(struct promises *promises)
{
    *promises = (struct promises){.engine = engine_new()};
    assert(promises->engine != NULL);
    promises->books.engine = promises->engine;
    promises->books.tracked_prefix = SIM_REPAIRED;
}

void promises_done(struct promises *promises)
{
    for (size_t i = 0; i < promises->story_count; i++) {
        free(promises->stories[i].steps);
        free(promises->stories[i].ends);
        free(promises->stories[i].undos);
        free(promises->stories[i].reports);
    }
    free(promises->stories);
    books_done(&promises->books);
    arena_done(&promises->arena);
    engine_free(promises->engine);
}

/* ---- stories ---- */

static struct story *story_find(const struct promises *promises, struct id128 run)
{
    for (size_t i = 0; i < promises->story_count; i++)
        if (id128_equal(promises->stories[i].run, run))
            return &promises->stories[i];
    return NULL;
}

/* The run that does the step; NULL: a worker does, or it has not begun. */
static struct story *child_of(const struct promises *promises, const struct story_step *step)
{
    for (size_t i = 0; i < promises->story_count && !id128_is_none(step->child); i++)
        if (id128_equal(promises->stories[i].request, step->child))
            return &promises->stories[i];
    return NULL;
}

static struct story_step *step_find(struct story *story, uint32_t number)
{
    for (size_t i = 0; i < story->step_count; i++)
        if (story->steps[i].number == number)
            return &story->steps[i];
    if (story->step_count == story->step_capacity) {
        story->step_capacity = story->step_capacity * 2 + 8;
        story->steps = must_resize(story->steps, story->step_capacity * sizeof *story->steps);
    }
    struct story_step *step = &story->steps[story->step_count++];
    *step = (struct story_step){.number = number};
    return step;
}

/* The row that this entry writes; false: it writes no such row. */
static bool written(const struct page *page, enum row_table table, struct bytes key,
                    struct bytes *value_out)
{
    for (size_t i = 0; i < page->entry->write_count; i++) {
        const struct row_write *write = &page->entry->writes[i];
        if (write->table != table || write->is_deleted || !bytes_equal(write->key, key))
            continue;
        *value_out = write->value;
        return true;
    }
    return false;
}

static bool header_written(const struct page *page, struct id128 run, struct run_row *row_out)
{
    struct arena *arena = &page->promises->arena;
    struct bytes value;
    return written(page, TABLE_INSTANCE, key_run(arena, run), &value) &&
           run_row_read(value, arena, row_out) == PAWL_OK;
}

static bool awaited_written(const struct page *page, struct id128 run, uint32_t number,
                            struct step_row *row_out)
{
    struct run_row header;
    if (!header_written(page, run, &header))
        return false;

    /* A child can be paged out by the entry that starts it. */
    struct chain *chain = &page->sim->chain;
    struct rows_view after = {.rows = &chain->port, .snapshot = chain_snapshot(chain, page->index)};
    const struct view view = rows_view_of(&after);
    const struct changes rows = {.view = &view, .arena = &page->promises->arena};
    if (pages_merge(&rows, run, &header,
                    (struct stub_filter){stub_has_step, &number, .is_unique = true}) != PAWL_OK)
        return false;
    if (run_paging(&header) != NULL)
        totals_count(&page->sim->totals, TOTAL_PAGED);

    const struct step_row *awaited = awaited_step(&header, number);
    if (awaited != NULL) {
        *row_out = *awaited;
        return true;
    }
    /* Another branch may have ended the step in the entry that dispatched it. */
    struct arena *arena = &page->promises->arena;
    struct bytes value;
    return written(page, TABLE_STEP, key_run_number(arena, run, number), &value) &&
           codec_decode(&schema_step_row, value, arena, row_out, NULL) == PAWL_OK &&
           row_out->state == STEP_ABANDONED;
}

/* ---- runs ---- */

static void run_started(const struct page *page, struct id128 run)
{
    struct promises *promises = page->promises;
    struct run_row row;
    if (!header_written(page, run, &row)) {
        sim_fail(page->sim, "P1", "entry %llu starts a run without a row", (ull)page->index);
        return;
    }
    if (promises->story_count == promises->story_capacity) {
        promises->story_capacity = promises->story_capacity * 2 + 64;
        promises->stories =
            must_resize(promises->stories, promises->story_capacity * sizeof *promises->stories);
    }
    const bool is_function = bytes_equal(row.definition, BYTES_LITERAL(SIM_FUNCTION)) ||
                             bytes_equal(row.definition, BYTES_LITERAL(SIM_JOB));
    struct story story = {.run = run,
                          .request = row.request,
                          .has_parent = !id128_is_none(row.parent.run),
                          .is_queued = run_is_queued(&row),
                          .start_at_us = id_queues_start_time(page->sim, row.request),
                          .is_scheduled = row.is_scheduled,
                          .is_in_ledger =
                              bytes_have_prefix(row.definition, BYTES_LITERAL(SIM_REPAIRED)),
                          .is_function = is_function,
                          .is_old_function = is_function && !row.keeps_notes,
                          .has_items = bytes_equal(row.definition, BYTES_LITERAL(SIM_BATCH)) ||
                                       bytes_have_prefix(row.definition, BYTES_LITERAL(SIM_FAMILY)),
                          .is_doubted = bytes_equal(row.definition, BYTES_LITERAL(SIM_DOUBTED)),
                          .is_awaited = row.parent.step != 0};
    snprintf(story.workflow_id, sizeof story.workflow_id, "%.*s", (int)row.workflow_id.size,
             (const char *)row.workflow_id.data);
    for (size_t i = 0; i < promises->story_count; i++) {
        const struct story *other = &promises->stories[i];
        if (id128_equal(other->request, story.request) || id128_equal(other->run, story.run))
            sim_fail(page->sim, "P2", "entry %llu starts %s a second time for one request",
                     (ull)page->index, story.workflow_id);
        if (!story.is_queued && !other->is_ended &&
            strcmp(other->workflow_id, story.workflow_id) == 0)
            sim_fail(page->sim, "P2", "entry %llu starts %s while it runs", (ull)page->index,
                     story.workflow_id);
    }
    if (story.is_scheduled)
        totals_count(&page->sim->totals, TOTAL_SCHEDULED);
    if (story.has_parent)
        totals_count(&page->sim->totals, TOTAL_CHILDREN);
    promises->stories[promises->story_count++] = story;
}

static void run_ended(const struct page *page, struct story *story)
{
    story->is_ended = true;
    for (size_t i = 0; i < story->step_count; i++)
        if (story->steps[i].is_out)
            sim_fail(page->sim, "P1", "entry %llu ends %s while its step %u is out",
                     (ull)page->index, story->workflow_id, (unsigned)story->steps[i].number);
    /* If an operator retries the run, a step that a worker may have started gets a new attempt. */
    for (size_t i = 0; i < story->step_count; i++)
        story->steps[i].attempts.is_given_back &= story->steps[i].begin_count == 0;
}

/* All that it has done is undone, and so is what was done for it. */
static void children_undone(const struct page *page, const struct story *story)
{
    for (size_t i = 0; i < story->step_count; i++) {
        const struct story *child = child_of(page->promises, &story->steps[i]);
        if (child != NULL && child->undo_count > 0 && !child->is_given_up)
            sim_fail(page->sim, "P8", "entry %llu ends %s with %zu effects of %s, which it ran",
                     (ull)page->index, story->workflow_id, child->undo_count, child->workflow_id);
    }
}

static void run_cancelled(const struct page *page, struct story *story)
{
    children_undone(page, story);
    if (story->undo_count > 0)
        sim_fail(page->sim, "P9", "entry %llu ends %s, which was cancelled, with %zu effects",
                 (ull)page->index, story->workflow_id, story->undo_count);
    run_ended(page, story);
}

/* Of a fork: what its past has done is its own to undo. */
static bool undoes(const struct journal_event *event)
{
    struct bytes value;
    return value_map_get(event->value, BYTES_LITERAL("undoes"), &value) &&
           bytes_equal(value, bytes_of("\xc3", 1));
}

static void undo_remove(struct story *story, size_t at)
{
    memmove(story->undos[at], story->undos[at + 1],
            (story->undo_count - at - 1) * sizeof story->undos[0]);
    story->undo_count--;
    story->inherited_count -= at < story->inherited_count;
}

/* The first effect of the task, if it has any. */
static void undo_hand_over(struct story *story, const char *task)
{
    size_t at = 0;
    while (at < story->undo_count && strcmp(story->undos[at], task) != 0)
        at++;
    if (at < story->undo_count)
        undo_remove(story, at);
}

/* What a fork has taken over is not asked of the other run any more, nor are its children. */
static void heir_follow(const struct page *page, const struct story *heir,
                        const struct journal_event *event)
{
    struct id128 from = {{0}};
    (void)id128_parse(value_map_string(event->value, BYTES_LITERAL("from")), &from);
    struct story *old = story_find(page->promises, from);
    struct run_row row;
    if (old == NULL || heir->undo_count == 0 || !header_written(page, heir->run, &row))
        return;
    for (size_t i = 0; i < heir->undo_count; i++)
        undo_hand_over(old, heir->undos[i]);
    for (size_t i = 0; i < old->step_count; i++) {
        struct story *child = child_of(page->promises, &old->steps[i]);
        if (child != NULL && old->steps[i].number <= row.step_last)
            child->is_given_up = true;
    }
}

/* What a person has asked of it takes effect in that very entry. One that has failed goes on. */
static void run_controlled(const struct page *page, struct story *story,
                           const struct journal_event *event)
{
    const struct bytes act = event->type;
    struct run_row row;
    if (bytes_equal(act, BYTES_LITERAL("fork"))) {
        story->inherited_count = story->undo_count = undoes(event) ? story->undo_count : 0;
        heir_follow(page, story, event);
        return;
    }
    if (story->has_failed && header_written(page, story->run, &row)) /* it may have another id */
        snprintf(story->workflow_id, sizeof story->workflow_id, "%.*s", (int)row.workflow_id.size,
                 (const char *)row.workflow_id.data);
    if (bytes_equal(act, BYTES_LITERAL("set")) &&
        value_map_part(event->value, BYTES_LITERAL("input")).size > 0) {
        story->last_set_index = page->index;
        if (story->first_set_index == 0)
            story->first_set_index = page->index;
    }
    if (bytes_equal(act, BYTES_LITERAL("migrate")) || bytes_equal(act, BYTES_LITERAL("set")))
        return;
    if (story->is_ended)
        totals_count(&page->sim->totals, TOTAL_RUNS_MENDED);
    story->is_ended = story->has_failed = false;
    if (bytes_equal(act, BYTES_LITERAL("cancel")))
        story->is_cancelled = true;
    story->is_paused = bytes_equal(act, BYTES_LITERAL("pause"));
    if (!story->is_paused)
        story->resumed_index = page->index;
}

static void run_faulted(const struct page *page, struct story *story)
{
    run_limits_fail(page->sim, story->run, page->index);
    story->has_failed = true;
    struct run_row row;
    if (story->undo_count > 0 && header_written(page, story->run, &row) &&
        bytes_have_prefix(row.definition, BYTES_LITERAL("saga")))
        sim_fail(page->sim, "P8", "entry %llu ends %s with %zu effects that were not undone",
                 (ull)page->index, story->workflow_id, story->undo_count);
    if (header_written(page, story->run, &row) &&
        bytes_have_prefix(row.definition, BYTES_LITERAL("saga")))
        children_undone(page, story);
    run_ended(page, story);
}

/* ---- steps ---- */

static void unwanted_check(const struct page *page, const struct story *story,
                           const struct story_step *step)
{
    if (story->unwanted_us == 0 || step->is_undo)
        return;

    if (page->sim->events.now_us > story->unwanted_us + CHILD_US_MAX ||
        (story->is_unwanted_in_pause && id128_is_none(step->child)))
        sim_fail(page->sim, "P9", "entry %llu hands out a step of %s, for which nobody waits",
                 (ull)page->index, story->workflow_id);
}

/* A cancelled function gets turns, and may run the steps that it starts in them. */
static bool is_clean_up(const struct story *story, const struct journal_event *event)
{
    const struct bytes name = sim_task_name(event->task);
    return story->is_function &&
           (bytes_equal(name, BYTES_LITERAL("turn")) || bytes_equal(name, BYTES_LITERAL("tidy")));
}

static bool undoes_in_sequence(const struct story *story)
{
    return story->is_function ? !story->is_old_function : !story->has_items || story->is_cancelled;
}

static void step_handed_out(const struct page *page, struct story *story,
                            const struct journal_event *event)
{
    struct step_row row;
    struct story_step *step = step_find(story, event->step);
    const struct msg_fence *fence = &event->fence;
    if (!awaited_written(page, story->run, event->step, &row)) {
        sim_fail(page->sim, "P4", "entry %llu hands out a step without writing it",
                 (ull)page->index);
        return;
    }
    struct run_row header;
    if (story->is_function && header_written(page, story->run, &header))
        story->has_rules_2 = run_has_rules_2(&header);
    step->is_undo = row.is_undo;
    step->child = row.is_child ? row.session : (struct id128){.byte = {0}};
    struct story *child = child_of(page->promises, step);
    if (child != NULL && !step->is_undo) { /* it goes on with its parent */
        child->unwanted_us = 0;
        child->is_unwanted_in_pause = false;
    }
    if (!is_clean_up(story, event))
        unwanted_check(page, story, step);
    step->is_at_most_once = row.is_at_most_once;
    if (story->is_paused || (story->is_cancelled && !step->is_undo && !is_clean_up(story, event)))
        sim_fail(page->sim, "P9", "entry %llu hands out step %u of %s, which is %s",
                 (ull)page->index, (unsigned)step->number, story->workflow_id,
                 story->is_paused ? "paused" : "cancelled");
    if (fence->index != page->index || fence->term != page->sim->chain.entries[page->index].term)
        sim_fail(page->sim, "P4", "entry %llu hands out a step under fence (%llu, %llu)",
                 (ull)page->index, (ull)fence->term, (ull)fence->index);
    if (step->is_out)
        sim_fail(page->sim, "P4", "entry %llu hands out step %u of %s, which is out",
                 (ull)page->index, (unsigned)step->number, story->workflow_id);
    if (step->is_completed)
        sim_fail(page->sim, "P3", "entry %llu hands out step %u of %s, which is completed",
                 (ull)page->index, (unsigned)step->number, story->workflow_id);
    if (step->is_detached)
        sim_fail(page->sim, "P4", "entry %llu hands out step %u of %s, which is detached",
                 (ull)page->index, (unsigned)step->number, story->workflow_id);
    if (step->is_at_most_once && step->begin_count > 0)
        sim_fail(page->sim, "P5", "entry %llu hands out step %u of %s again", (ull)page->index,
                 (unsigned)step->number, story->workflow_id);
    for (size_t i = 0; i < story->step_count && step->is_undo && undoes_in_sequence(story); i++)
        if (&story->steps[i] != step && story->steps[i].is_undo && story->steps[i].is_out)
            sim_fail(page->sim, "P8", "entry %llu undoes two steps of %s at a time",
                     (ull)page->index, story->workflow_id);
    step->is_out = true;
    step->begin_count++;
    step->fence = *fence;
}

static void attempt_check(const struct page *page, struct story *story,
                          const struct journal_event *event)
{
    struct story_step *step = step_find(story, event->step);
    if (!attempts_follow(&step->attempts, event, step->begin_count > 0))
        sim_fail(page->sim, "P4", "entry %llu: step %u of %s was given back, and spent an attempt",
                 (ull)page->index, (unsigned)step->number, story->workflow_id);
}

static void report_accepted(const struct page *page, struct story *story,
                            const struct journal_event *event)
{
    if (story->report_count == story->report_capacity) {
        story->report_capacity = story->report_capacity * 2 + 8;
        story->reports =
            must_resize(story->reports, story->report_capacity * sizeof *story->reports);
    }
    story->reports[story->report_count++] = (struct story_report){
        .fence = event->fence,
        .outcome = event->kind == EV_STEP_COMPLETED ? REPORT_COMPLETED : REPORT_FAILED,
        .index = page->index};
}

bool promises_know(const struct promises *promises, struct id128 run)
{
    return story_find(promises, run) != NULL;
}

bool promises_has_rules_2(const struct promises *promises, struct id128 run)
{
    const struct story *story = story_find(promises, run);
    return story != NULL && story->has_rules_2;
}

bool promises_input_was_set(const struct promises *promises, struct id128 run, uint64_t one,
                            uint64_t other)
{
    const struct story *story = story_find(promises, run);
    return story != NULL && (one < story->last_set_index || other < story->last_set_index) &&
           (one >= story->first_set_index || other >= story->first_set_index);
}

bool promises_forgotten(const struct promises *promises, struct id128 run)
{
    const struct story *story = story_find(promises, run);
    return story != NULL && story->is_forgotten;
}

uint64_t promises_accepted(const struct promises *promises, const struct msg_report *report)
{
    const struct story *story = story_find(promises, report->run);
    for (size_t i = 0; story != NULL && i < story->report_count; i++)
        if (story->reports[i].outcome == report->outcome &&
            fence_equal(&story->reports[i].fence, &report->fence))
            return story->reports[i].index;
    return 0;
}

static void step_reported(const struct page *page, struct story *story,
                          const struct journal_event *event)
{
    struct story_step *step = step_find(story, event->step);
    if (!step->is_out || !fence_equal(&step->fence, &event->fence))
        sim_fail(page->sim, "P4",
                 "entry %llu takes a report on step %u of %s under fence "
                 "(%llu, %llu, %u), which is not out",
                 (ull)page->index, (unsigned)step->number, story->workflow_id,
                 (ull)event->fence.term, (ull)event->fence.index, (unsigned)event->fence.ordinal);
    if (event->fence.index <= page->sim->chain.first && id128_is_none(step->child))
        sim_fail(page->sim, "P4",
                 "entry %llu takes a report on step %u of %s, which was handed out at %llu, in the "
                 "cluster before this one",
                 (ull)page->index, (unsigned)step->number, story->workflow_id,
                 (ull)event->fence.index);
    step->is_out = false;
    step->is_completed = event->kind == EV_STEP_COMPLETED;
    if (!step->is_undo)
        story->is_accepted = event->kind == EV_STEP_FAILED && event->effect == EFFECT_DONE;
    report_accepted(page, story, event);
}

/* The entry has the child told that nobody waits for it. */
static bool is_told(const struct page *page, struct id128 child)
{
    struct timer_row row;
    for (size_t i = 0; i < page->entry->write_count; i++) {
        const struct row_write *write = &page->entry->writes[i];
        if (write->table == TABLE_TIMER && !write->is_deleted &&
            codec_decode(&schema_timer_row, write->value, &page->promises->arena, &row, NULL) ==
                PAWL_OK &&
            row.kind == TIMER_ERRAND && id128_equal(row.errand.child, child) &&
            (row.errand.kind == ERRAND_CANCEL || row.errand.kind == ERRAND_TERMINATE))
            return true;
    }
    return false;
}

static void step_taken_back(const struct page *page, struct story *story,
                            const struct journal_event *event)
{
    struct story_step *step = step_find(story, event->step);
    const struct plan *plan = &page->sim->plan;
    if (event->kind == EV_LEASE_LOST && plan->is_calm && plan->has_mover)
        sim_fail(page->sim, "P5", "entry %llu: step %u of %s is taken from its worker",
                 (ull)page->index, (unsigned)event->step, story->workflow_id);
    if (event->kind == EV_LEASE_LOST)
        lease_check_loss(page->sim, page->index, &event->fence);
    struct story *child = child_of(page->promises, step);
    if (step->is_out && child != NULL) {
        child->unwanted_us = page->sim->events.now_us;
        child->is_unwanted_in_pause =
            page->sim->restoration.is_paused || story->is_unwanted_in_pause;
        if (!step->is_undo && !is_told(page, step->child))
            sim_fail(page->sim, "P9", "entry %llu does not tell %s that nobody waits for it",
                     (ull)page->index, child->workflow_id);
    }
    if (step->is_out) {
        story->ends = must_resize(story->ends, (story->end_count + 1) * sizeof *story->ends);
        story->ends[story->end_count++] =
            (struct story_end){.fence = step->fence,
                               .at_us = page->sim->events.now_us,
                               .is_lost = event->kind == EV_LEASE_LOST};
    }
    step->begin_count -= step->is_out && step->fence.index == page->index; /* it was never sent */
    step->is_out = step->is_detached = false;
}

static void step_finished_by_key(const struct page *page, struct story *story,
                                 const struct journal_event *event)
{
    struct story_step *step = step_find(story, event->step);
    if (!step->is_out && !step->is_detached)
        sim_fail(page->sim, "P3", "entry %llu finishes step %u of %s, which no worker has begun",
                 (ull)page->index, (unsigned)step->number, story->workflow_id);
    step_taken_back(page, story, event);
    step->is_completed = event->kind == EV_STEP_COMPLETED;
}

static void step_given_back(const struct page *page, struct story *story,
                            const struct journal_event *event)
{
    struct story_step *step = step_find(story, event->step);
    if (!step->is_out || !fence_equal(&step->fence, &event->fence))
        sim_fail(page->sim, "P4", "entry %llu takes back step %u of %s, which is not out",
                 (ull)page->index, (unsigned)step->number, story->workflow_id);
    if (event->kind == EV_STEP_RETURNED && ledger_has_begun(page->sim, &event->fence))
        sim_fail(page->sim, "P5", "entry %llu returns step %u of %s as not started, but it has",
                 (ull)page->index, (unsigned)step->number, story->workflow_id);
    step->is_out = false;
    step->is_detached = event->kind == EV_STEP_DETACHED;
    step->begin_count -= event->kind == EV_STEP_RETURNED;
}

void promises_begun(struct sim *sim, struct id128 run, const struct msg_fence *fence,
                    uint64_t lease_us)
{
    const struct story *story = story_find(&sim->promises, run);
    for (size_t i = 0; story != NULL && i < story->end_count; i++) {
        const struct story_end *end = &story->ends[i];
        const uint64_t ago_us = sim->events.now_us - end->at_us;
        if (fence_equal(&end->fence, fence) && (end->is_lost || ago_us > lease_us))
            sim_fail(sim, "P4", "a step of %s begins under (%llu, %llu, %u), %s %.3f s ago",
                     story->workflow_id, (ull)fence->term, (ull)fence->index,
                     (unsigned)fence->ordinal, end->is_lost ? "lost" : "withdrawn",
                     (double)ago_us / 1e6);
    }
}

/* ---- timers ---- */

static void wait_started(const struct page *page, struct story *story,
                         const struct journal_event *event)
{
    const uint64_t expected_us = page->entry->clock_us + sim_task_wait_us(event->task);
    if (sim_task_wait_us(event->task) == 0)
        return;
    story->wait_began_us = page->entry->clock_us;
    story->wait_due_us = event->due_us;
    story->wait_began_at_us = page->sim->chain.entries[page->index].decided_at_us;
    if (event->due_us != expected_us)
        sim_fail(page->sim, "P6", "entry %llu begins a wait of %s until %llu, not %llu",
                 (ull)page->index, story->workflow_id, (ull)event->due_us, (ull)expected_us);
}

/* The timer of the story's run that this entry takes away. */
static bool timer_removed(const struct page *page, const struct story *story, uint64_t *due_out)
{
    for (size_t i = 0; i < page->entry->write_count; i++) {
        const struct row_write *write = &page->entry->writes[i];
        struct id128 run;
        uint32_t number;
        if (write->table == TABLE_TIMER && write->is_deleted &&
            key_timer_parse(write->key, due_out, &run, &number) && id128_equal(run, story->run) &&
            *due_out <= page->entry->clock_us)
            return true;
    }
    return false;
}

/* Whatever became of the leaders and their clocks meanwhile. */
static void wait_lasted(const struct page *page, const struct story *story, uint64_t wait_us)
{
    const uint64_t at_us = page->sim->chain.entries[page->index].decided_at_us;
    const uint64_t lasted_us = at_us - story->wait_began_at_us;
    const uint64_t early_us = lasted_us < wait_us ? wait_us - lasted_us : 0;
    const uint64_t early_us_max = plan_clock_us_max(&page->sim->plan);
    if (early_us_max != 0 && early_us > early_us_max)
        sim_fail(page->sim, "P6", "entry %llu ends a wait of %s of %llu us after %llu us",
                 (ull)page->index, story->workflow_id, (ull)wait_us, (ull)lasted_us);
}

static void timer_fired(const struct page *page, struct story *story,
                        const struct journal_event *event)
{
    uint64_t due_us;
    totals_count(&page->sim->totals, TOTAL_TIMERS);
    if (story->resumed_index != page->index && !timer_removed(page, story, &due_us))
        sim_fail(page->sim, "P6", "entry %llu of %llu us fires a timer of %s that is not due",
                 (ull)page->index, (ull)page->entry->clock_us, story->workflow_id);
    const uint64_t wait_us = sim_task_wait_us(event->task);
    if (!bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_WAIT)) || wait_us == 0)
        return;
    if (page->entry->clock_us < story->wait_began_us + wait_us)
        sim_fail(page->sim, "P6", "entry %llu ends a wait of %s early", (ull)page->index,
                 story->workflow_id);
    wait_lasted(page, story, wait_us);
}

/* ---- undoing ---- */

/* The last effect of the task from `first` on, if it has any. */
static void undo_forget(struct story *story, struct bytes task, size_t first)
{
    size_t behind = story->undo_count;
    while (behind > first && !bytes_equal(bytes_string(story->undos[behind - 1]), task))
        behind--;
    if (behind > first)
        undo_remove(story, behind - 1);
}

/* The definitions have no loops: a task that is captured again was retried, and replaces its first
 * capture. */
/* Returns whether another checker follows the compensations of the run. */
static bool has_own_books(const struct story *story)
{
    return story->is_in_ledger || story->is_function || strcmp(story->workflow_id, SIM_PAGED) == 0;
}

static void undo_captured(struct story *story, const struct journal_event *event)
{
    const struct bytes task = sim_task_name(event->task);
    const bool is_child = event->type.size > 0 && memchr(event->type.data, ':', event->type.size);
    if (has_own_books(story))
        return;
    if (!is_child) /* what is done again has one effect, but another run has its own */
        undo_forget(story, task, story->inherited_count);
    if (story->undo_count == story->undo_capacity) {
        story->undo_capacity = story->undo_capacity * 2 + 4;
        story->undos = must_resize(story->undos, story->undo_capacity * sizeof *story->undos);
    }
    char *name = story->undos[story->undo_count++];
    snprintf(name, sizeof story->undos[0], "%.*s", (int)task.size, (const char *)task.data);
}

static void undo_completed(const struct page *page, struct story *story,
                           const struct journal_event *event)
{
    totals_count(&page->sim->totals, TOTAL_UNDONE);
    if (has_own_books(story))
        return;
    if (story->undo_count == 0 ||
        !bytes_equal(bytes_string(story->undos[story->undo_count - 1]), sim_task_name(event->task)))
        sim_fail(page->sim, "P8", "entry %llu undoes %.*s of %s, but the last effect is that of %s",
                 (ull)page->index, (int)event->task.size, (const char *)event->task.data,
                 story->workflow_id,
                 story->undo_count == 0 ? "nothing" : story->undos[story->undo_count - 1]);
    else
        undo_remove(story, story->undo_count - 1);
}

/* Several compensations of one task can be those of children, so any of them stands for this. */
static void child_stopped(struct story *story, const struct journal_event *event)
{
    if (event->task.size > 0 && event->detail.size == 0)
        undo_forget(story, sim_task_name(event->task), 0);
}

static void step_skipped(const struct page *page, struct story *story,
                         const struct journal_event *event)
{
    step_taken_back(page, story, event);
    const struct story_step *step = step_find(story, event->step);
    struct story *child = child_of(page->promises, step);
    if (child != NULL)
        child->is_given_up = true;
    if (step->is_undo || (story->is_doubted && story->is_cancelled))
        undo_forget(story, sim_task_name(event->task), 0);
}

static void step_ruled_out(struct story *story, const struct journal_event *event)
{
    struct node_elements steps =
        node_elements_of(value_map_part(event->value, BYTES_LITERAL("steps")));

    if (step_effect_parse(value_map_string(event->value, BYTES_LITERAL("effect"))) != EFFECT_NONE)
        return;

    for (struct bytes step; node_element_next(&steps, &step);) {
        struct bytes key = value_map_string(step, BYTES_LITERAL("compensationOf"));
        while (key.size > 0 && key.data[--key.size] != '/') /* removes the visit */
            continue;
        if (key.size > 0)
            undo_forget(story, sim_task_name(key), 0);
    }
}

static void step_settled(struct story *story, const struct journal_event *event)
{
    assert(story->is_doubted);

    /* An accepted step that the run has left keeps its compensation, whatever an operator says. */
    if (story->is_accepted && story->is_cancelled)
        return;

    if (step_effect_parse(value_map_string(event->value, BYTES_LITERAL("effect"))) == EFFECT_NONE)
        story->undo_count = 0;
}

/* ---- events ---- */

/* The functions of the workload fail their turn steps without a retry. */
static void clean_up_check(const struct page *page, struct story *story,
                           const struct journal_event *event)
{
    const struct bytes name = sim_task_name(event->task);
    if (event->kind == EV_DRAIN_STARTED || event->kind == EV_STEP_SCHEDULED)
        story->is_draining = event->kind == EV_DRAIN_STARTED;

    /* The same timer also limits the drain that follows a finished clean-up. */
    if (event->kind == EV_TIMER_FIRED && !story->is_draining)
        story->owes_clean_up |= bytes_equal(name, BYTES_LITERAL("function"));
    if (event->kind == EV_STEP_FAILED)
        story->owes_clean_up |= bytes_equal(name, BYTES_LITERAL("turn"));

    struct run_row row;
    if (event->kind == EV_WORKFLOW_CANCELLED && story->owes_clean_up &&
        header_written(page, story->run, &row) && row.unknown_count == 0)
        sim_fail(page->sim, "P21", "entry %llu ends %s without listing its unfinished clean-up",
                 (ull)page->index, story->workflow_id);
}

/* A cancelled child has finished before its parent hears so, and before the parent cleans up. The
 * parent discards its compensation only if it has no effects. */
static void stopping_check(const struct page *page, struct story *story,
                           const struct journal_event *event)
{
    const struct story *child =
        child_of(page->promises, &(struct story_step){.child = event->session});
    if (event->kind == EV_CHILD_STOPPED && child != NULL && !child->is_given_up &&
        (!child->is_ended || (event->task.size > 0 && event->detail.size == 0 &&
                              child->undo_count > 0 && child->has_failed)))
        sim_fail(page->sim, "P9", "entry %llu: %s takes %s for stopped and without effects",
                 (ull)page->index, story->workflow_id, child->workflow_id);

    if (event->kind == EV_COMPENSATION_CAPTURED && event->due_us != 0) {
        story->stopping = (struct story_step){.child = event->session};
        story->stopping_due_us = event->due_us;
    }

    /* A shielded step has the same name, but an even ID, and was requested before the cancel. */
    const bool starts_clean_up = event->kind == EV_STEP_SCHEDULED && event->attempt == 1 &&
                                 event_operation(event->items) % 2 == 1 &&
                                 bytes_equal(sim_task_name(event->task), BYTES_LITERAL("tidy"));
    child = child_of(page->promises, &story->stopping);
    if (starts_clean_up && story->is_cancelled && child != NULL && !child->is_ended &&
        child->unwanted_us != 0 && page->entry->clock_us < story->stopping_due_us)
        sim_fail(page->sim, "P9", "entry %llu: %s cleans up while %s is still stopping",
                 (ull)page->index, story->workflow_id, child->workflow_id);
}

static void story_goes_on(const struct page *page, struct story *story,
                          const struct journal_event *event)
{
    silent_workers_follow(page->sim, page->index, event);
    stopping_check(page, story, event);
    if (event->kind == EV_CHILD_STOPPED) { /* also in a run that has finished */
        child_stopped(story, event);
        return;
    }
    if (event->kind == EV_CONTROLLED && bytes_equal(event->type, BYTES_LITERAL("settle"))) {
        /* Neither reopens a finished run. */
        (settles_for_worker(event) ? step_ruled_out : step_settled)(story, event);
        return;
    }
    if (story->is_ended && story->is_awaited && event->kind == EV_WORKFLOW_RESUMED) {
        story->is_ended = false; /* to undo what it has done */
        story->is_cancelled = true;
        return;
    }
    if (story->is_ended && strcmp(story->workflow_id, SIM_MAILBOX) == 0 &&
        (event->kind == EV_EVENT_RECEIVED || event->kind == EV_EVENT_DROPPED))
        return; /* timers record the backlog that it has outlived */
    if (story->is_ended && event->kind != EV_REPORT_REJECTED && event->kind != EV_START_REFUSED &&
        !(story->has_failed && event->kind == EV_CONTROLLED)) {
        sim_fail(page->sim, "P3", "entry %llu: %s in %s, which has ended", (ull)page->index,
                 event_name(event->kind), story->workflow_id);
        return;
    }
    id_queues_event(page->sim, page->index, page->entry->clock_us, story, event);
    if (story->is_function && story->is_cancelled)
        clean_up_check(page, story, event);
    if (event->step != 0)
        attempt_check(page, story, event);
    if (event->kind == EV_WORKFLOW_COMPLETED || event->kind == EV_WORKFLOW_TERMINATED)
        run_ended(page, story);
    else if (event->kind == EV_WORKFLOW_FAULTED)
        run_faulted(page, story);
    else if (event->kind == EV_WORKFLOW_CANCELLED)
        run_cancelled(page, story);
    else if (event->kind == EV_CONTROLLED)
        run_controlled(page, story, event);
    else if (event->kind == EV_STEP_HANDED_OUT)
        step_handed_out(page, story, event);
    else if (event->kind == EV_STEP_COMPLETED || event->kind == EV_STEP_FAILED)
        (event->fence.index != 0 ? step_reported : step_finished_by_key)(page, story, event);
    else if (event->kind == EV_LEASE_LOST || event->kind == EV_STEP_ABANDONED)
        step_taken_back(page, story, event);
    else if (event->kind == EV_STEP_RETURNED || event->kind == EV_STEP_HANDED_OVER ||
             event->kind == EV_STEP_DETACHED)
        step_given_back(page, story, event);
    else if (event->kind == EV_HUMAN_TASK_OPENED)
        step_find(story, event->step)->is_detached = true;
    else if (event->kind == EV_WAIT_STARTED)
        wait_started(page, story, event);
    else if (event->kind == EV_TIMER_FIRED &&
             bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_BREAKER)))
        totals_count(&page->sim->totals, TOTAL_SHED);
    else if (event->kind == EV_TIMER_FIRED)
        timer_fired(page, story, event);
    else if (event->kind == EV_COMPENSATION_CAPTURED)
        undo_captured(story, event);
    else if (event->kind == EV_UNDO_COMPLETED)
        undo_completed(page, story, event);
    else if (event->kind == EV_STEP_SKIPPED)
        step_skipped(page, story, event);
}

/* It has happened in another run, whose past this one has: what was completed stays so. */
static void past_lived(const struct page *page, struct story *story,
                       const struct journal_event *event)
{
    const bool is_fork =
        event->kind == EV_CONTROLLED && bytes_equal(event->type, BYTES_LITERAL("fork"));
    if (event->kind == EV_STEP_COMPLETED)
        step_find(story, event->step)->is_completed = true;
    else if (event->kind == EV_COMPENSATION_CAPTURED)
        undo_captured(story, event);
    else if (event->kind == EV_CHILD_STOPPED)
        child_stopped(story, event);
    else if (settles_for_worker(event))
        step_ruled_out(story, event);
    else if (event->kind == EV_UNDO_COMPLETED && story->undo_count > 0)
        undo_remove(story, story->undo_count - 1);
    else if (is_fork)
        story->inherited_count = story->undo_count = undoes(event) ? story->undo_count : 0;
    if (event->kind == EV_WORKFLOW_STARTED)
        totals_count(&page->sim->totals, TOTAL_RUNS_FORKED);
}

/* Records go with their run. */
static void record_deleted(const struct page *page, const struct row_write *write)
{
    const struct chain *chain = &page->sim->chain;
    struct journal_record record;
    struct bytes value;
    const struct story *story = NULL;
    if (chain->port.get(chain->port.self, chain_snapshot(chain, page->index - 1), TABLE_JOURNAL,
                        write->key, &value) == PAWL_OK &&
        journal_record_read(value, &page->promises->arena, &record) == PAWL_OK)
        story = story_find(page->promises, record.run);
    if (story == NULL || !story->is_forgotten)
        sim_fail(page->sim, "P1", "entry %llu deletes a record of %s", (ull)page->index,
                 story != NULL ? story->workflow_id : "no run");
}

static void effects_checked(const struct page *page, const struct journal_record *record)
{
    const struct chain *chain = &page->sim->chain;
    const struct story *story = story_find(page->promises, record->run);
    struct rows_view over = {.rows = &chain->port, .snapshot = chain_snapshot(chain, page->index)};
    const struct view view = rows_view_of(&over);

    /* With a mender, all nodes have the release that names unknown outcomes. A restore reads the
     * log again, but cannot repeat what the workers did. */
    struct books *books = &page->promises->books;
    books->checks_only_tracked = !page->sim->plan.has_mender || page->sim->restoration.is_done;
    if (story != NULL && (story->is_in_ledger || !books->checks_only_tracked) &&
        !books_follow(books, &view, record))
        sim_fail(page->sim, books->promise, "entry %llu: %s", (ull)page->index, books->violation);
}

void promises_audit(struct sim *sim)
{
    const struct chain *chain = &sim->chain;
    struct rows_view over = {.rows = &chain->port,
                             .snapshot = chain_snapshot(chain, chain_last_index(chain))};
    const struct view view = rows_view_of(&over);
    struct books *books = &sim->promises.books;
    if (sim->plan.has_mender && !sim->restoration.is_done &&
        !books_audit(books, &view)) /* a restore forgets effects */
        sim_fail(sim, "P22", "%s", books->violation);
    sim->totals.figures[TOTAL_EFFECTS] += books->effect_count;
    sim->totals.figures[TOTAL_EFFECTS_NAMED] += books->named_count;
    sim->totals.figures[TOTAL_NOTES] += books->tally.notes;
    sim->totals.figures[TOTAL_NEEDLESS_CALLS] += books->tally.needless_calls;
    sim->totals.figures[TOTAL_MISSED_LOSSES] += books->tally.missed_losses;
}

static void record_read(const struct page *page, const struct row_write *write)
{
    struct journal_record record;
    if (write->is_deleted) {
        record_deleted(page, write);
        return;
    }
    if (be64_get(write->key.data) != page->index ||
        journal_record_read(write->value, &page->promises->arena, &record) != PAWL_OK) {
        sim_fail(page->sim, "P13", "entry %llu writes a journal row that is none",
                 (ull)page->index);
        return;
    }
    if (record.is_past ? record.time_us > page->entry->clock_us
                       : record.time_us != page->entry->clock_us)
        sim_fail(page->sim, "P6", "entry %llu of %llu us tells of %llu us", (ull)page->index,
                 (ull)page->entry->clock_us, (ull)record.time_us);
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count && !sim_has_failed(page->sim); i++) {
        if (events[i].kind == EV_WORKFLOW_STARTED)
            run_started(page, record.run);
        struct story *story = story_find(page->promises, record.run);
        if (story != NULL && record.is_past)
            past_lived(page, story, &events[i]);
        else if (story != NULL)
            story_goes_on(page, story, &events[i]);
    }
    effects_checked(page, &record);
}

/* ---- rows ---- */

static void handout_recorded(const struct page *page, const struct row_write *write)
{
    struct id128 session;
    struct msg_fence fence;
    if (!handout_key_parse(write->key, &session, &fence)) {
        sim_fail(page->sim, "P4", "entry %llu has a hand-out with a key that is none",
                 (ull)page->index);
        return;
    }
    if (!write->is_deleted &&
        (fence.index != page->index || fence.term != page->sim->chain.entries[page->index].term))
        sim_fail(page->sim, "P4", "entry %llu records a hand-out under fence (%llu, %llu)",
                 (ull)page->index, (ull)fence.term, (ull)fence.index);
}

/* A row that is taken away was there: nothing is fired or handed back twice. */
static void was_there(const struct page *page, const struct row_write *write)
{
    const struct chain *chain = &page->sim->chain;
    struct bytes value;
    if (write->is_deleted &&
        chain->port.get(chain->port.self, chain_snapshot(chain, page->index - 1),
                        (enum row_table)write->table, write->key, &value) != PAWL_OK)
        sim_fail(page->sim, write->table == TABLE_TIMER ? "P6" : "P4",
                 "entry %llu takes a row of table %u away that is not there", (ull)page->index,
                 (unsigned)write->table);
}

static void run_forgotten(const struct page *page, struct id128 run)
{
    struct story *story = story_find(page->promises, run);
    if (story == NULL || !story->is_ended)
        sim_fail(page->sim, "P1", "entry %llu forgets %s, which has not ended", (ull)page->index,
                 story != NULL ? story->workflow_id : "a run");
    else if (!story->is_forgotten)
        totals_count(&page->sim->totals, TOTAL_RUNS_FORGOTTEN);
    if (story != NULL)
        story->is_forgotten = true;
}

/* The history of a finished run can be read, and lacks no value. */
static void history_checked(const struct page *page, const struct view *view, struct id128 run)
{
    char text[37];
    size_t lost_count;
    id128_format(run, text);
    if (wf_history_verify(view, run, &lost_count) != PAWL_OK || lost_count > 0)
        sim_fail(page->sim, "P13", "entry %llu leaves the history of run %s incomplete",
                 (ull)page->index, text);
}

/* What an entry leaves of a run is sound. */
static void run_checked(const struct page *page, const struct row_write *write)
{
    const struct chain *chain = &page->sim->chain;
    struct rows_view over = {.rows = &chain->port, .snapshot = chain_snapshot(chain, page->index)};
    const struct view view = rows_view_of(&over);
    struct id128 run;
    struct run_row row = {.status = 0};
    memcpy(run.byte, write->key.data, sizeof run.byte);
    if (write->is_deleted || (run_row_read(write->value, &page->promises->arena, &row) == PAWL_OK &&
                              row.status == RUN_FORGOTTEN))
        run_forgotten(page, run);
    if (!write->is_deleted)
        wf_check(page->promises->engine, &view, run);
    if (page->sim->plan.has_checkpoints)
        checkpoints_written(page->sim, page->index, run);
    if (!write->is_deleted && !run_status_is_open(row.status))
        history_checked(page, &view, run);
}

static int key_order(const void *a, const void *b)
{
    const struct row_write *const *left = a, *const *right = b;
    return bytes_compare((*left)->key, (*right)->key);
}

void promises_entry(struct promises *promises, struct sim *sim, uint64_t index,
                    const struct entry *entry)
{
    const struct page page = {promises, sim, index, entry};
    size_t record_count = 0;
    arena_reset(&promises->arena);
    const struct row_write **records =
        arena_array(&promises->arena, entry->write_count, sizeof *records);
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        if (write->table == TABLE_JOURNAL)
            records[record_count++] = write;
        if (write->table == TABLE_HANDOUT)
            handout_recorded(&page, write);
        if (write->table == TABLE_HANDOUT || write->table == TABLE_TIMER)
            was_there(&page, write);
        if (write->table == TABLE_INSTANCE)
            run_checked(&page, write);
    }
    if (record_count > 0)
        qsort(records, record_count, sizeof *records, key_order);
    for (size_t i = 0; i < record_count && !sim_has_failed(sim); i++)
        record_read(&page, records[i]);
}
