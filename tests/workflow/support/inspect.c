#include "tests/workflow/support/inspect.h"

#include <assert.h>
#include <stdio.h>

#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"

void inspect_print(const struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;
    char run[37];
    id128_format(record->run, run);
    for (size_t i = 0; i < record->events.count && !record->is_past; i++)
        printf("    %s %s %.*s %.*s %.*s\n", run + 32, event_name(events[i].kind),
               TEXT_OF(events[i].task), TEXT_OF(events[i].type), TEXT_OF(events[i].detail));
}

struct run_row inspect_run(struct world *world, struct id128 run)
{
    const struct view view = world_view(world);
    const struct changes rows = {.view = &view, .arena = &world->lasting};
    struct run_row row;
    const enum pawl_error error = find_run(&rows, run, &row);
    assert(error == PAWL_OK);
    return row;
}

struct incident_row inspect_incident(struct world *world, struct id128 run, uint32_t number)
{
    struct arena *arena = &world->lasting;
    const struct view view = world_view(world);
    const struct changes rows = {.view = &view, .arena = arena};
    struct incident_row row;
    const enum pawl_error error = changes_get_row(
        &rows, TABLE_INCIDENT, key_run_number(arena, run, number), &schema_incident_row, &row);
    assert(error == PAWL_OK);
    row.pointer = arena_copy(arena, row.pointer);
    row.detail = arena_copy(arena, row.detail);
    return row;
}
