#include "wire/events.h"

#include "proto/base/array.h"

struct wire_event *events_add(struct events *events, enum wire_event_kind kind, uint64_t connection,
                              uint64_t tag)
{
    if (!ARRAY_RESERVE(&events->at, &events->capacity, events->count + 1))
        return NULL;
    struct wire_event *event = &events->at[events->count++];
    *event = (struct wire_event){.kind = kind, .connection = connection, .tag = tag};
    return event;
}

bool events_are_enough(const struct events *events)
{
    return events->count >= events->count_enough;
}
