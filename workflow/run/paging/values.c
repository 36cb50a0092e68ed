#include "workflow/run/paging/values.h"

#include <assert.h>

#include "workflow/run/state/value.h"

enum { LANE_VALUES = 3, FRAME_VALUES = 6 };

static void value_pin(const struct run_row *header, struct list *pinned, uint32_t number)
{
    uint32_t *numbers = pinned->elements;
    if (number == 0)
        return;
    for (size_t i = 0; i < pinned->count; i++)
        if (numbers[i] == number)
            return;

    struct live_value *value = live_value_find(header->values, number);
    assert(value != NULL);
    value->pin_count++;
    numbers[pinned->count++] = number;
}

/* Pins what code_mark and token_mark in state/value.c would mark. */
static void operation_pin(struct arena *arena, const struct run_row *header,
                          struct paged_operation *paged)
{
    const struct list lanes = paged->lane.count > 0 ? paged->lane : paged->operation.place;
    const struct token_row *lane = lanes.elements;
    const size_t frame_count = lanes.count > 0 ? lane->frames.count : 0;
    struct list *pinned = &paged->pinned_values;
    pinned->elements =
        arena_room(arena, (1 + LANE_VALUES + FRAME_VALUES * frame_count) * sizeof(uint32_t));

    value_pin(header, pinned, paged->operation.outcome);
    if (lanes.count == 0)
        return;

    value_pin(header, pinned, lane->value);
    value_pin(header, pinned, branch_kept_error(lane).value);
    value_pin(header, pinned, lane->awaited.arguments_value);

    const struct task_frame *frames = lane->frames.elements;
    for (size_t i = 0; i < frame_count; i++) {
        const uint32_t numbers[FRAME_VALUES] = {frames[i].raw_input, frames[i].input,
                                                frames[i].error,     frames[i].items,
                                                frames[i].context,   frames[i].collected};
        for (size_t k = 0; k < FRAME_VALUES; k++)
            value_pin(header, pinned, numbers[k]);
    }
}

/* The history reads an inlined value from the header, and storage/sharing.c counts the patches that
 * own rows there. */
static bool can_leave(const struct live_value *value, const struct slot *slot)
{
    return !slot->is_named && value->pin_count == 1 && !slot->is_inlined &&
           (!value->is_patch || value->is_lasting);
}

static void own_values_take(struct arena *arena, const struct run_row *header,
                            const struct slot *slots, struct paged_operation *paged)
{
    const struct live_value *values = header->values.elements;
    uint32_t *numbers = paged->pinned_values.elements;
    struct live_value *own = arena_room(arena, paged->pinned_values.count * sizeof *own);

    size_t own_count = 0, kept = 0;
    for (size_t i = 0; i < paged->pinned_values.count; i++) {
        const struct live_value *value = live_value_find(header->values, numbers[i]);
        if (can_leave(value, &slots[value - values])) {
            own[own_count] = *value;
            own[own_count++].pin_count = 0;
        } else {
            numbers[kept++] = numbers[i];
        }
    }
    paged->own_values = (struct list){own, own_count};
    paged->pinned_values.count = kept;
}

void wf_values_page_out(struct decide *decide, struct run_row *header,
                        struct paged_operation *paged, size_t count)
{
    /* Marking comes first, because it takes every pin for a reference. */
    const struct slot *slots;
    wf_header_values_mark(decide, header, &slots);
    for (size_t i = 0; i < count; i++)
        operation_pin(decide->arena, header, &paged[i]);
    for (size_t i = 0; i < count; i++)
        own_values_take(decide->arena, header, slots, &paged[i]);

    struct live_value *values = header->values.elements;
    size_t kept = 0;
    for (size_t i = 0; i < header->values.count; i++)
        if (!can_leave(&values[i], &slots[i]))
            values[kept++] = values[i];
    header->values.count = kept;
}
