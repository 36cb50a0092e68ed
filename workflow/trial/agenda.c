#include "workflow/trial/agenda.h"

#include "workflow/rows/state.h"

enum pawl_error agenda_timer(struct shelf *rows, struct arena *arena, struct row *timer_out,
                             bool *moves_out)
{
    const struct view view = shelf_view(rows);
    struct bytes begin = {NULL, 0};
    struct row row;
    struct timer_row timer;
    size_t count;
    *moves_out = false;
    for (*timer_out = (struct row){.key = begin}; !*moves_out; begin = arena_next(arena, row.key)) {
        TRY(view.scan(view.self, TABLE_TIMER, begin, bytes_of(NULL, 0), 1, &row, &count));
        if (count == 0)
            return PAWL_OK;
        TRY(codec_decode(&schema_timer_row, row.value, arena, &timer, NULL));
        *moves_out = timer.kind != TIMER_REQUEST_EXPIRY && timer.kind != TIMER_EVENT_EXPIRY;
        if (begin.size == 0)
            *timer_out = row;
    }
    return PAWL_OK;
}

const struct timed_event *agenda_event(const struct scenario *scenario, const bool *is_published)
{
    const struct timed_event *next = NULL;
    for (size_t i = 0; i < scenario->event_count; i++) {
        const struct timed_event *event = &scenario->events[i];
        if (!is_published[i] && (next == NULL || event->after_us < next->after_us))
            next = event;
    }
    return next;
}
