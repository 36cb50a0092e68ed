/* Follows the histories of the workload's runs, and looks for the rows that they leave. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/overflow/overflow.h"
#include "tests/sim/sim.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/overflow/backlog.h"

typedef unsigned long long ull;

/* Returns -1 if no compensation is pending. */
static int newest_pending(const struct overflow_books *books)
{
    int index = PAGED_STEPS_MAX - 1;
    while (index >= 0 && !books->is_pending[index])
        index--;
    return index;
}

static void paged_event(struct sim *sim, uint64_t index, const struct journal_event *event)
{
    struct overflow_books *books = sim->workload.overflow;
    const uint32_t item = event_operation(event->items); /* the index of the outermost loop */
    assert(item < PAGED_STEPS_MAX);

    books->was_skipped |= event->kind == EV_STEP_SKIPPED;
    if (event->kind == EV_COMPENSATION_CAPTURED)
        books->is_pending[item] = true;
    if (event->kind == EV_UNDO_COMPLETED) {
        if (!books->is_pending[item] || (!books->was_skipped && (int)item != newest_pending(books)))
            sim_fail(sim, "P8", "entry %llu compensates item %u of " SIM_PAGED ", not item %d",
                     (ull)index, (unsigned)item, newest_pending(books));
        books->is_pending[item] = false;
        totals_count(&sim->totals, TOTAL_PAGED_UNDOS);
    }
    if (event->kind == EV_COMPENSATION_COMPLETED && !books->was_skipped &&
        newest_pending(books) >= 0)
        sim_fail(sim, "P8", "entry %llu ends the compensation of " SIM_PAGED " before item %d",
                 (ull)index, newest_pending(books));
}

static void mailbox_event(struct sim *sim, uint64_t index, const struct journal_event *event)
{
    struct overflow_books *books = sim->workload.overflow;
    char expected[24];
    if (event->kind != EV_EVENT_TAKEN || bytes_equal(event->type, BYTES_LITERAL("g")))
        return;

    (void)snprintf(expected, sizeof expected, "%u", (unsigned)books->consumed_count++);
    if (!bytes_equal(event->detail, bytes_string(expected)))
        sim_fail(sim, "P7", "entry %llu: " SIM_MAILBOX " consumes signal %.*s, not signal %s",
                 (ull)index, (int)event->detail.size, (const char *)event->detail.data, expected);
    if (books->consumed_count > ARRIVALS_MAX)
        totals_count(&sim->totals, TOTAL_BACKLOG_SIGNALS);
}

static const char *workflow_of(const struct sim *sim, struct id128 run)
{
    for (size_t i = 0; i < sim->promises.story_count; i++)
        if (id128_equal(sim->promises.stories[i].run, run))
            return sim->promises.stories[i].workflow_id;
    return "";
}

static void record_follow(struct sim *sim, uint64_t index, const struct journal_record *record)
{
    struct overflow_books *books = sim->workload.overflow;
    const struct journal_event *events = record->events.elements;
    const char *workflow_id = workflow_of(sim, record->run);
    if (strcmp(workflow_id, SIM_PAGED) == 0 && id128_is_none(books->paged_run))
        books->paged_run = record->run;

    for (size_t i = 0; i < record->events.count && !record->is_past && !sim_has_failed(sim); i++)
        if (id128_equal(record->run, books->paged_run))
            paged_event(sim, index, &events[i]);
        else if (strcmp(workflow_id, SIM_MAILBOX) == 0)
            mailbox_event(sim, index, &events[i]);
}

static void queues_note(struct overflow_books *books, const struct backlog *backlog)
{
    const struct backlog_queue *queues = backlog->queues.elements;
    for (size_t i = 0; i < backlog->queues.count; i++) {
        size_t at = 0;
        while (at < books->queue_count && !id128_equal(books->queues[at], queues[i].id))
            at++;
        assert(at < MAILBOX_QUEUES_MAX);
        books->queues[at] = queues[i].id;
        books->queue_count += at == books->queue_count;
    }
}

static int key_order(const void *one, const void *other)
{
    return bytes_compare(((const struct row_write *)one)->key,
                         ((const struct row_write *)other)->key);
}

void overflow_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {};
    struct row_write *records = arena_array(&arena, entry->write_count + 1, sizeof *records);
    size_t count = 0;
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct run_row run;
        if (write->table == TABLE_JOURNAL && !write->is_deleted)
            records[count++] = *write;
        if (write->table == TABLE_INSTANCE && !write->is_deleted &&
            run_row_read(write->value, &arena, &run) == PAWL_OK && run_backlog(&run) != nullptr)
            queues_note(sim->workload.overflow, run_backlog(&run));
    }

    qsort(records, count, sizeof *records, key_order);
    for (size_t i = 0; i < count; i++) {
        struct journal_record record;
        if (journal_record_read(records[i].value, &arena, &record) == PAWL_OK)
            record_follow(sim, index, &record);
    }
    arena_done(&arena);
}

/* ---- the end ---- */

static bool has_rows(const struct view *view, enum row_table table, struct id128 owner)
{
    const struct bytes prefix = id128_bytes(&owner);
    struct row row;
    size_t count;
    const enum pawl_error error =
        view->scan(view->self, table, prefix, (struct bytes){}, 1, &row, &count);
    assert(error == PAWL_OK);
    return count > 0 && bytes_have_prefix(row.key, prefix);
}

/* A failed run keeps its compensations and its signals for a retry. */
static bool has_failed(const struct sim *sim, const char *workflow_id)
{
    for (size_t i = 0; i < sim->promises.story_count; i++)
        if (strcmp(sim->promises.stories[i].workflow_id, workflow_id) == 0 &&
            sim->promises.stories[i].has_failed && !sim->promises.stories[i].is_forgotten)
            return true;
    return false;
}

bool overflow_has_leftovers(struct sim *sim)
{
    const struct overflow_books *books = sim->workload.overflow;
    if (books == nullptr)
        return false;

    struct rows_view over = {.rows = &sim->chain.port,
                             .snapshot =
                                 chain_snapshot(&sim->chain, chain_last_index(&sim->chain))};
    const struct view view = rows_view_of(&over);
    for (size_t i = 0; i < books->queue_count && !has_failed(sim, SIM_MAILBOX); i++)
        if (has_rows(&view, TABLE_TAKEN, books->queues[i]))
            return true;
    return !has_failed(sim, SIM_PAGED) && has_rows(&view, TABLE_COMPENSATION, books->paged_run);
}
