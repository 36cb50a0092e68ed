#include "workflow/query/people/missed_deadlines.h"

#include <assert.h>

#include "proto/reasons/details.h"
#include "proto/value/counted.h"
#include "workflow/run/state/human.h"
#include "workflow/time/time.h"

enum { MISSED_MAX = 100 };

/* Returns the path of the innermost fork around a task, or no bytes. */
static struct bytes fork_around(struct bytes task)
{
    const struct bytes mark = BYTES_LITERAL("/fork/branches/");
    for (size_t end = task.size; end >= mark.size; end--)
        if (bytes_equal(bytes_of(task.data + end - mark.size, mark.size), mark))
            return bytes_of(task.data, end);
    return bytes_of(NULL, 0);
}

static bool timer_covers(const struct journal_event *timer, struct bytes task)
{
    if (bytes_equal(timer->detail, BYTES_LITERAL(DETAIL_TIMER_TIMEOUT)) ||
        bytes_equal(timer->detail, BYTES_LITERAL(DETAIL_TIMER_TRY_ATTEMPT)))
        return bytes_have_prefix(task, timer->task);

    const struct bytes fork = fork_around(timer->task);
    return bytes_equal(timer->detail, BYTES_LITERAL(DETAIL_TIMER_WAIT)) && fork.size > 0 &&
           bytes_have_prefix(task, fork);
}

bool deadline_is_missed(const struct journal_event *events, size_t index)
{
    const struct journal_event *event = &events[index];
    if (event->kind != EV_STEP_ABANDONED || !bytes_equal(event->type, BYTES_LITERAL("pawl.human")))
        return false;

    for (size_t i = 0; i < index; i++)
        if (events[i].kind == EV_TIMER_FIRED && timer_covers(&events[i], event->task))
            return true;
    return false;
}

static enum pawl_error title_note(struct query *query, const struct journal_event *opening,
                                  struct missed_deadlines *missed)
{
    for (struct missed_deadline *each = missed->oldest; each != NULL; each = each->next) {
        if (each->step != opening->step || each->title.size > 0)
            continue;

        /* The event lasts only as long as its record. */
        const struct bytes title = wf_human_title(opening->value);
        each->title = arena_copy(query->arena, title);
        return PAWL_OK;
    }
    return PAWL_OK;
}

enum pawl_error missed_deadlines_note(struct query *query, const struct journal_record *record,
                                      size_t index, struct missed_deadlines *missed)
{
    const struct journal_event *events = record->events.elements;
    assert(index < record->events.count);

    if (events[index].kind == EV_HUMAN_TASK_OPENED)
        return title_note(query, &events[index], missed);
    if (!deadline_is_missed(events, index))
        return PAWL_OK;
    if (missed->count == MISSED_MAX) {
        missed->is_truncated = true;
        return PAWL_OK;
    }

    struct missed_deadline *noted = ARENA_NEW(query->arena, struct missed_deadline);

    *noted = (struct missed_deadline){
        .next = missed->oldest, .time_us = record->time_us, .step = events[index].step};
    missed->oldest = noted;
    missed->count++;
    return PAWL_OK;
}

enum pawl_error missed_deadlines_pack(struct query *query, const struct missed_deadlines *missed,
                                      struct bytes *packed_out)
{
    *packed_out = bytes_of(NULL, 0);
    if (missed->count == 0)
        return PAWL_OK;

    struct buffer *out = query->scratch;
    const struct counted list = counted_array(out);
    for (const struct missed_deadline *each = missed->oldest; each != NULL; each = each->next) {
        if (each->title.size == 0) /* its opening is beyond the history that was read */
            continue;

        const struct counted map = counted_map(out);
        pack_pair_string(out, "title", each->title);
        pack_text(out, "missedAt");
        time_pack(each->time_us, out);
        counted_close(map);
    }
    counted_close(list);
    return query_answer_take(query, list.head, packed_out);
}
