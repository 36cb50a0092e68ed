#include "node/replica/base/entry_times.h"

#include <assert.h>
#include <stdlib.h>

/* After a merge, the age grows by 1/32 at least with every second mark, so ages up to 2^64
 * microseconds leave fewer than 2,700 marks. */
enum { RESOLUTION_US = 100, AGE_FRACTION = 32, MARKS_MAX = 4096 };

void entry_times_done(struct entry_times *times)
{
    free(times->marks);
}

static void marks_merge(struct entry_times *times, uint64_t now_us)
{
    struct entry_mark *marks = times->marks;
    size_t kept = 1;
    for (size_t i = 1; i < times->count; i++) {
        const uint64_t end_us = i + 1 < times->count ? marks[i + 1].time_us : now_us;
        if (end_us - marks[kept - 1].time_us > (now_us - end_us) / AGE_FRACTION)
            marks[kept++] = marks[i];
    }
    assert(kept < MARKS_MAX);
    times->count = kept;
}

void entry_times_add(struct entry_times *times, uint64_t index, uint64_t time_us)
{
    if (times->marks == NULL)
        times->marks = calloc(MARKS_MAX, sizeof *times->marks);
    if (times->marks == NULL)
        return;
    if (times->count == MARKS_MAX)
        marks_merge(times, time_us);
    times->marks[times->count++] = (struct entry_mark){index, time_us};
    times->next_us = time_us + RESOLUTION_US;
}

uint64_t entry_times_search(struct entry_times *times, uint64_t index)
{
    const struct entry_mark *marks = times->marks;
    if (times->count == 0 || index < marks[0].index)
        return 0;
    /* Most steps are short, so the search widens from the newest mark. */
    size_t high = times->count, low = high - 1;
    for (size_t stride = 1; marks[low].index > index; stride *= 2) {
        high = low;
        low = low > stride ? low - stride : 0;
    }
    while (high - low > 1) {
        const size_t middle = low + (high - low) / 2;
        if (marks[middle].index > index)
            high = middle;
        else
            low = middle;
    }
    times->found.index = marks[low].index;
    times->found.count = (high < times->count ? marks[high].index : index + 1) - marks[low].index;
    times->found.time_us = marks[low].time_us;
    return marks[low].time_us;
}
