/* Draws the sizes of generated values, so that tests reach every way in which one is stored. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_SIZES_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_SIZES_H

#include "proto/base/random.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/sharing.h"

/* Returns a size within one byte of a storage threshold, or else within half of that threshold. */
static inline size_t sizes_draw(uint64_t *random)
{
    static const size_t thresholds[] = {LANE_ARGUMENTS_BYTES_MAX, VALUE_REPEATED_BYTES_MAX,
                                        VALUE_INLINED_BYTES_MAX,  SHARED_BYTES_MIN,
                                        LAZY_BYTES_MIN,           SERIES_BYTES_MIN};
    const size_t size = thresholds[random_next(random) % (sizeof thresholds / sizeof *thresholds)];
    const size_t spread = random_next(random) % 2 == 0 ? 1 : size / 2;
    return size - spread + random_next(random) % (2 * spread + 1);
}

/* Appends the last member of a map, `pad`, which brings the whole buffer to a drawn size. */
static inline void sizes_pad(struct buffer *map, uint64_t *random)
{
    static char filler[2 * SERIES_BYTES_MIN];
    const size_t size = sizes_draw(random);
    pack_text(map, "pad");
    const size_t room = size > map->size ? size - map->size : 1;
    const size_t head_bytes = room <= 32 ? 1 : room <= 257 ? 2 : 3;
    memset(filler, 'x', room);
    pack_string(map, bytes_of(filler, room - head_bytes));
}

#endif
