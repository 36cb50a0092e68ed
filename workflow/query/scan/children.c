#include "workflow/query/scan/children.h"

#include "proto/base/array.h"
#include "workflow/rows/find.h"

/* For all parents of one query. Each page reads them again. */
enum { RECORDS_MAX = 10000 };

struct walk {
    struct search *search;
    struct id128 parent;
    struct children *children;
    struct changes rows; /* its arena is reset for each record */
    struct id128 worker; /* the latest assignee that was not a child */
};

/* An event has the workflow ID of a child where it otherwise has the session of a worker. */
static enum pawl_error event_look(struct walk *walk, const struct journal_event *event)
{
    struct children *children = walk->children;
    struct run_row row;
    struct id128 child;
    if ((event->kind != EV_STEP_HANDED_OUT && event->kind != EV_TASK_COMPLETED) ||
        id128_is_none(event->session) || id128_equal(event->session, walk->worker))
        return PAWL_OK;
    const enum pawl_error error =
        find_child(&walk->rows, walk->parent, event->session, &child, &row);
    if (error == PAWL_E_NOT_FOUND) {
        walk->worker = event->session;
        return PAWL_OK;
    }
    TRY(error);
    if (!ARENA_RESERVE(walk->search->arena, &children->runs, &children->capacity,
                       children->count + 1))
        return PAWL_E_NO_MEMORY;
    children->runs[children->count++] = child;
    return PAWL_OK;
}

static enum pawl_error history_walk(struct walk *walk)
{
    struct arena *arena = walk->rows.arena;
    struct run_row row;
    TRY(find_run(&walk->rows, walk->parent, &row));
    struct journal_record record = {.previous_index = row.last_index,
                                    .previous_ordinal = row.last_ordinal};
    while (record.previous_index != 0) {
        struct bytes value;
        if (++walk->search->history_records > RECORDS_MAX)
            return PAWL_E_LIMIT;
        arena_reset(arena);
        TRY(changes_get(&walk->rows, TABLE_JOURNAL,
                        key_journal(arena, record.previous_index, record.previous_ordinal),
                        &value));
        TRY(journal_record_read(value, arena, &record));
        const struct journal_event *events = record.events.elements;
        for (size_t i = 0; i < record.events.count; i++)
            TRY(event_look(walk, &events[i]));
    }
    return PAWL_OK;
}

enum pawl_error children_add(struct search *search, struct id128 parent, struct children *children)
{
    struct arena arena = {.limit = 0};
    struct walk walk = {search, parent, children, {.view = search->view, .arena = &arena}, {{0}}};
    const enum pawl_error error = history_walk(&walk);
    arena_done(&arena);
    children->has_parent = true;
    if (error != PAWL_E_NOT_FOUND && error != PAWL_E_LIMIT)
        return error;
    /* Only a UUID of version 7 can be the ID of a run that was deleted. */
    children->is_incomplete |= error == PAWL_E_LIMIT || parent.byte[6] >> 4 == 7;
    return PAWL_OK;
}
