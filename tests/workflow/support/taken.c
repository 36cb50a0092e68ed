#include "tests/workflow/support/taken.h"

#include <assert.h>
#include <stdlib.h>

#include "workflow/rows/state.h"

void taken_done(struct taken *taken)
{
    free(taken->events);
    arena_done(&taken->arena);
    *taken = (struct taken){.count = 0};
}

static bool is_new(struct taken *taken, struct id128 run, struct bytes event)
{
    for (size_t i = 0; i < taken->count; i++)
        if (id128_equal(taken->events[i].run, run) && bytes_equal(taken->events[i].event, event))
            return taken->events[i].decision == taken->decision;
    if (taken->count == taken->capacity) {
        taken->capacity = taken->capacity * 2 + 16;
        taken->events = realloc(taken->events, taken->capacity * sizeof *taken->events);
        assert(taken->events != NULL);
    }
    taken->events[taken->count++] =
        (struct taken_event){run, arena_copy(&taken->arena, event), taken->decision};
    return true;
}

static bool record_follow(struct taken *taken, struct bytes value)
{
    struct arena arena = {.limit = 0};
    struct journal_record record;
    const enum pawl_error error = journal_record_read(value, &arena, &record);
    bool is_sound = true;
    assert(error == PAWL_OK);
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count && is_sound; i++)
        if (events[i].kind == EV_EVENT_TAKEN)
            is_sound = is_new(taken, record.run, events[i].detail);
    arena_done(&arena);
    return is_sound;
}

bool taken_follow(struct taken *taken, const struct decision *decision)
{
    bool is_sound = true;
    taken->decision++;
    for (size_t i = 0; i < decision->write_count && is_sound; i++)
        if (decision->writes[i].table == TABLE_JOURNAL && !decision->writes[i].is_deleted)
            is_sound = record_follow(taken, decision->writes[i].value);
    return is_sound;
}
