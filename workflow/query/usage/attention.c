#include "workflow/query/usage/attention.h"

#include "proto/base/array.h"
#include "workflow/query/scan/answer.h"
#include "workflow/rows/find.h"

enum { LISTED_MAX = 1000, COUNTED_MAX = 10000, OLDEST_PER_WORKER = 32 };

static enum pawl_error namespace_count(const struct view *view, struct arena *arena,
                                       struct bytes name, struct attention *found)
{
    struct query query = {.rows = {.view = view, .arena = arena}, .arena = arena};
    struct concern_counts counts = {.namespace_name = name};
    uint32_t total = 0;
    for (enum concern concern = 0; concern < CONCERN_COUNT; concern++) {
        TRY(query_count(&query, TABLE_SEARCH, key_concern(arena, name, concern, NULL), COUNTED_MAX,
                        &counts.runs[concern]));
        total += counts.runs[concern];
    }
    if (total == 0)
        return PAWL_OK;

    if (!ARENA_RESERVE(arena, &found->namespaces, &found->namespace_capacity,
                       found->namespace_count + 1))
        return PAWL_E_NO_MEMORY;
    found->namespaces[found->namespace_count++] = counts;
    return PAWL_OK;
}

static enum pawl_error step_add(struct arena *arena, struct running_type step,
                                struct attention *found)
{
    for (size_t i = 0; i < found->type_count; i++) {
        struct running_type *known = &found->types[i];
        if (bytes_equal(known->type, step.type) &&
            bytes_equal(known->namespace_name, step.namespace_name)) {
            if (step.assigned_us < known->assigned_us)
                known->assigned_us = step.assigned_us;
            return PAWL_OK;
        }
    }
    if (found->type_count == LISTED_MAX)
        return PAWL_OK;

    step.namespace_name = arena_copy(arena, step.namespace_name);
    step.type = arena_copy(arena, step.type);
    if (step.namespace_name.data == NULL || step.type.data == NULL ||
        !ARENA_RESERVE(arena, &found->types, &found->type_capacity, found->type_count + 1))
        return PAWL_E_NO_MEMORY;
    found->types[found->type_count++] = step;
    return PAWL_OK;
}

/* `prefix` is a session. Its assignments sort by their fences, so the oldest come first. */
static enum pawl_error worker_add(const struct changes *rows, struct bytes prefix, struct bytes end,
                                  struct arena *arena, struct attention *found)
{
    struct row stored[OLDEST_PER_WORKER];
    struct handout_row assignments[OLDEST_PER_WORKER];
    size_t count;
    TRY(rows->view->scan(rows->view->self, TABLE_HANDOUT, prefix, end, OLDEST_PER_WORKER, stored,
                         &count));
    for (size_t i = 0; i < count; i++)
        if (codec_decode(&schema_handout_row, stored[i].value, rows->arena, &assignments[i],
                         NULL) != PAWL_OK)
            return PAWL_E_CORRUPT;

    for (size_t i = 0; i < count; i++) {
        struct run_row run;
        TRY(find_header(rows, assignments[i].run, &run));
        const struct step_row *step = awaited_step(&run, assignments[i].step);
        const uint64_t us = step != NULL ? step_assigned_us(&run, step) : 0;
        if (us != 0)
            TRY(step_add(arena, (struct running_type){run.namespace_name, step->type, us}, found));
    }
    return PAWL_OK;
}

static enum pawl_error workers_add(const struct view *view, struct arena *arena,
                                   struct attention *found)
{
    const struct bytes none = {NULL, 0};
    struct bytes next = none;
    do {
        struct row first;
        struct id128 session;
        size_t count;
        TRY(view->scan(view->self, TABLE_HANDOUT, next, none, 1, &first, &count));
        if (count == 0)
            return PAWL_OK;
        if (first.key.size < sizeof session.byte)
            return PAWL_E_CORRUPT;
        memcpy(session.byte, first.key.data, sizeof session.byte);
        next = key_end(arena, id128_bytes(&session));

        struct arena headers = {0};
        const struct changes rows = {.view = view, .arena = &headers};
        const enum pawl_error error = worker_add(&rows, id128_bytes(&session), next, arena, found);
        arena_done(&headers);
        TRY(error);
    } while (next.size > 0);
    return PAWL_OK;
}

enum pawl_error wf_attention_find(const struct view *view, struct arena *arena,
                                  struct attention *found_out)
{
    struct attention found = {.namespaces = NULL};
    struct bytes name = {NULL, 0};
    while (found.namespace_count < LISTED_MAX) {
        TRY(query_namespace_next(view, arena, TABLE_SEARCH, &name));
        if (name.size == 0)
            break;
        TRY(namespace_count(view, arena, name, &found));
    }

    TRY(workers_add(view, arena, &found));
    *found_out = found;
    return PAWL_OK;
}
