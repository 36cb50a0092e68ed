#include "workflow/run/state/value.h"

#include <assert.h>

#include "proto/base/array.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/values/patch.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/storage/sharing.h"
#include "workflow/run/storage/value_cache.h"

_Static_assert(VALUE_INLINED_BYTES_MAX < SHARED_BYTES_MIN, "the source of a patch needs a row");

static inline struct slot slot_of(const struct live_value *live)
{
    const bool is_inlined = live->inlined.size > 0;
    return (struct slot){.number = live->number,
                         .value = {live->inlined.data, live->size},
                         .pin_count = (uint16_t)live->pin_count,
                         .is_stored = !is_inlined,
                         .is_inlined = is_inlined,
                         .is_lasting = live->is_lasting,
                         .is_patch = live->is_patch};
}

void wf_values_open(struct decide *decide, struct run *run)
{
    const struct live_value *live = run->row.values.elements;
    run->slot_count = run->slot_capacity = run->row.values.count;
    run->slots = arena_room(decide->arena, run->slot_count * sizeof *run->slots);
    for (size_t i = 0; i < run->slot_count; i++)
        run->slots[i] = slot_of(&live[i]);
}

static enum pawl_error slot_fill(struct decide *decide, struct run *run, struct slot *slot)
{
    if (slot->deferred != NULL)
        return expression_series_encode(run->series, slot->deferred, &decide->fuel_spent,
                                        &slot->value);
    if (slot->value.size >= CACHED_VALUE_BYTES_MIN)
        return value_cache_fill(decide, run, slot);
    return stored_value_get(&decide->changes, run->id, slot->number, &slot->value);
}

static inline struct slot *slot_find(const struct run *run, uint32_t number)
{
    for (size_t i = 0; i < run->slot_count; i++)
        if (run->slots[i].number == number)
            return &run->slots[i];
    return NULL;
}

static inline bool slot_is_lazy(const struct slot *slot)
{
    return slot->is_patch && slot->value.data == NULL && slot->value.size >= LAZY_BYTES_MIN;
}

static inline enum pawl_error value_get(struct decide *decide, struct run *run, uint32_t number,
                                        bool may_be_lazy, struct bytes *value_out)
{
    *value_out = value_null;
    if (number == 0)
        return PAWL_OK;
    struct slot *slot = slot_find(run, number);
    if (slot == NULL)
        return PAWL_E_CORRUPT;
    if (slot->value.data == NULL && !(may_be_lazy && slot_is_lazy(slot)))
        TRY(slot_fill(decide, run, slot));
    *value_out = slot->value;
    return PAWL_OK;
}

enum pawl_error wf_value_get(struct decide *decide, struct run *run, uint32_t number,
                             struct bytes *value_out)
{
    return value_get(decide, run, number, false, value_out);
}

enum pawl_error wf_value_get_lazily(struct decide *decide, struct run *run, uint32_t number,
                                    struct bytes *value_out)
{
    return value_get(decide, run, number, true, value_out);
}

bool wf_value_is_lazy(const struct run *run, uint32_t number)
{
    const struct slot *slot = slot_find(run, number);
    return slot != NULL && slot_is_lazy(slot);
}

enum pawl_error wf_value_peek(struct decide *decide, struct run *run, uint32_t number,
                              struct series_value *value_out)
{
    for (size_t i = 0; i < run->slot_count; i++)
        if (run->slots[i].number == number && run->slots[i].deferred != NULL) {
            *value_out = (struct series_value){run->slots[i].value, run->slots[i].deferred};
            return PAWL_OK;
        }
    value_out->deferred = NULL;
    return wf_value_get(decide, run, number, &value_out->bytes);
}

/* `rest` begins with the element at offset `at`. PAWL_E_INVALID if it ends too early. */
static enum pawl_error element_take(struct slot *slot, uint32_t at, struct bytes rest,
                                    struct bytes *element_out)
{
    if (slot->element_bytes == 0 || slot->element_at != at) {
        struct value_cursor cursor = value_cursor_of(rest);
        TRY(value_take(&cursor, element_out));
        slot->element_at = at;
        slot->element_bytes = (uint32_t)element_out->size;
    }
    *element_out = bytes_of(rest.data, slot->element_bytes);
    return PAWL_OK;
}

enum pawl_error wf_value_element(struct decide *decide, struct run *run, uint32_t number,
                                 uint32_t at, struct bytes *element_out)
{
    struct slot *slot = slot_find(run, number);
    struct bytes array, extent;
    if (slot == NULL)
        return wf_value_get(decide, run, number, element_out);
    if (slot_is_lazy(slot)) { /* only an element that spans extents needs the assembled array */
        TRY(stored_value_extent(&decide->changes, run->id, number, at, &extent));
        if (element_take(slot, at, extent, element_out) == PAWL_OK)
            return PAWL_OK;
    }
    TRY(wf_value_get(decide, run, number, &array));
    return element_take(slot, at, bytes_of(array.data + at, array.size - at), element_out);
}

enum pawl_error wf_value_add(struct decide *decide, struct run *run, struct bytes value,
                             uint32_t *number_out)
{
    ARENA_RESERVE(decide->arena, &run->slots, &run->slot_capacity, run->slot_count + 1);
    *number_out = ++run->row.value_last;
    run->slots[run->slot_count++] = (struct slot){.number = *number_out, .value = value};
    return PAWL_OK;
}

enum pawl_error wf_value_receive(struct decide *decide, struct run *run, struct bytes value,
                                 uint32_t *number_out)
{
    TRY(wf_value_add(decide, run, value, number_out));
    run->slots[run->slot_count - 1].is_lasting = value.size > VALUE_REPEATED_BYTES_MAX;
    return PAWL_OK;
}

void wf_value_retain(struct run *run, uint32_t number)
{
    for (size_t i = 0; i < run->slot_count; i++)
        if (run->slots[i].number == number)
            run->slots[i].is_lasting = true;
}

enum pawl_error wf_value_recall(struct decide *decide, struct run *run, uint32_t number,
                                struct bytes *value_out)
{
    for (size_t i = 0; i < run->slot_count; i++)
        if (run->slots[i].number == number)
            return wf_value_get(decide, run, number, value_out);
    const enum pawl_error error = stored_value_get(&decide->changes, run->id, number, value_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
}

uint32_t wf_value_shared(const struct run *run, struct bytes value)
{
    for (size_t i = 0; i < run->slot_count; i++)
        if (run->slots[i].value.data == value.data && run->slots[i].value.size == value.size)
            return run->slots[i].number;
    return 0;
}

uint32_t wf_value_lasting(const struct run *run, struct bytes value)
{
    for (size_t i = 0; i < run->slot_count; i++) {
        const struct slot *slot = &run->slots[i];
        if (slot->is_lasting && slot->value.data != NULL && bytes_equal(slot->value, value))
            return slot->number;
    }
    return 0;
}

/* The slots ascend by number. */
static void slot_mark(const struct run *run, uint32_t number)
{
    struct slot *slot = run->slots;
    if (run->slot_count == 0)
        return;
    for (size_t count = run->slot_count; count > 1; count -= count / 2)
        slot += slot[count / 2].number <= number ? count / 2 : 0;
    slot->is_named |= slot->number == number;
}

static inline void value_mark(const struct run *run, uint32_t number, uint32_t marked)
{
    if (number != marked)
        slot_mark(run, number);
}

/* Skips what the frames in `marked`, those of the previous token, name in the same place. */
static void token_mark(const struct run *run, const struct token_row *row, struct list frames,
                       struct list marked)
{
    static const struct task_frame none;
    value_mark(run, row->value, 0);
    value_mark(run, branch_kept_error(row).value, 0);
    value_mark(run, row->awaited.arguments_value, 0);
    for (size_t i = 0; i < frames.count; i++) {
        const struct task_frame *frame = (const struct task_frame *)frames.elements + i;
        const struct task_frame *known =
            i < marked.count ? (const struct task_frame *)marked.elements + i : &none;
        value_mark(run, frame->raw_input, known->raw_input);
        if (frame->input != frame->raw_input)
            value_mark(run, frame->input, known->input);
        value_mark(run, frame->error, known->error);
        value_mark(run, frame->items, known->items);
        value_mark(run, frame->context, known->context);
        value_mark(run, frame->collected, known->collected);
    }
}

static void code_mark(const struct run *run, const struct code_row *code)
{
    const struct code_operation *operations = code->operations.elements;
    value_mark(run, code->state, 0);
    value_mark(run, code->ending_value, 0);
    for (size_t i = 0; i < code->operations.count; i++) {
        const struct token_row *place = operations[i].place.elements;
        value_mark(run, operations[i].outcome, 0);
        if (operations[i].place.count > 0)
            token_mark(run, place, place->frames, (struct list){NULL, 0});
    }
}

/* Sets `is_named` in every slot. */
static void values_mark(const struct run *run)
{
    const struct run_row *row = &run->row;
    struct list marked = {NULL, 0};
    for (size_t i = 0; i < run->slot_count; i++) {
        const uint32_t number = run->slots[i].number;
        assert(i == 0 || run->slots[i - 1].number < number);
        run->slots[i].is_named = number == row->input || number == row->context ||
                                 number == row->result || number == row->names ||
                                 run->slots[i].pin_count > 0;
    }
    value_mark(run, row->archive, 0);
    if (row->code.count > 0)
        code_mark(run, run_code(row));
    const struct pending_event *arrivals = row->arrivals.elements;
    for (size_t i = 0; i < row->arrivals.count; i++)
        value_mark(run, arrivals[i].value, 0);
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct list frames = {token->frames, token->frame_count};
        value_mark(run, token->move.value, 0);
        token_mark(run, &token->row, frames, marked);
        marked = frames;
    }
    const struct token_row *failed = run->failed.elements;
    for (size_t i = 0; i < run->failed.count && !run_status_is_open(row->status); i++)
        token_mark(run, &failed[i], failed[i].frames, marked);
}

void wf_header_values_mark(struct decide *decide, const struct run_row *header,
                           const struct slot **slots_out)
{
    struct run run = {.row = *header};
    wf_values_open(decide, &run);
    values_mark(&run);

    const struct token_row *tokens = header->tokens.elements;
    for (size_t i = 0; i < header->tokens.count; i++)
        token_mark(&run, &tokens[i], tokens[i].frames, (struct list){NULL, 0});
    *slots_out = run.slots;
}

enum pawl_error wf_values_page_in(struct decide *decide, struct run *run, struct list own,
                                  struct list pinned)
{
    for (size_t i = 0; i < pinned.count; i++) {
        struct slot *slot = slot_find(run, ((const uint32_t *)pinned.elements)[i]);
        if (slot == NULL || slot->pin_count == 0)
            return PAWL_E_CORRUPT;
        slot->pin_count--;
    }

    const struct live_value *live = own.elements;
    for (size_t i = 0; i < own.count; i++) {
        ARENA_RESERVE(decide->arena, &run->slots, &run->slot_capacity, run->slot_count + 1);

        size_t at = run->slot_count++;
        for (; at > 0 && run->slots[at - 1].number > live[i].number; at--)
            run->slots[at] = run->slots[at - 1];
        run->slots[at] = slot_of(&live[i]);
    }
    return PAWL_OK;
}

struct values_bytes wf_values_sweep(struct run *run)
{
    struct values_bytes bytes = {paged_count(&run->row, PAGED_VALUE_BYTES), 0};
    size_t kept = 0;
    values_mark(run);
    for (size_t i = 0; i < run->slot_count; i++) {
        const struct slot slot = run->slots[i];
        bool is_kept = slot.is_named;
        if (is_kept)
            bytes.live += slot.value.size;
        if ((is_kept || slot.is_lasting) && !slot.is_stored)
            bytes.unsaved += slot.value.size;
        if (is_kept || slot.is_stored != slot.is_lasting) /* has a row to delete, or to get */
            run->slots[kept++] = slot;
    }
    run->slot_count = kept;
    return bytes;
}

/* A value may point into the view or into a definition, its row must not. */
static enum pawl_error value_store(struct decide *decide, struct run *run, struct bytes key,
                                   struct bytes value)
{
    struct bytes copy = arena_copy(decide->arena, value);
    run->row.stored_bytes += value.size;
    return changes_put_new(&decide->changes, TABLE_VALUE, key, copy);
}

/* A small result needs no row: the header of a run that has ended is hardly written again. */
static bool is_for_header(const struct run *run, const struct slot *slot)
{
    return slot->is_inlined || (!slot->is_stored && !run_status_is_open(run->row.status) &&
                                slot->value.size <= VALUE_INLINED_BYTES_MAX);
}

static enum pawl_error deferred_encode(struct decide *decide, struct run *run)
{
    for (struct slot *slot = run->slots; slot < run->slots + run->slot_count; slot++)
        if (slot->deferred != NULL && slot->value.data == NULL &&
            (slot->is_lasting || slot->is_named))
            TRY(slot_fill(decide, run, slot));
    return PAWL_OK;
}

static bool may_share(const struct run *run)
{
    for (size_t i = 0; i < run->slot_count; i++)
        if (slot_may_share(&run->slots[i]))
            return true;
    return false;
}

enum pawl_error wf_values_finish(struct decide *decide, struct run *run)
{
    values_mark(run);
    if (run->series != NULL)
        TRY(deferred_encode(decide, run));
    if (may_share(run))
        TRY(wf_values_share(decide, run));
    struct live_value *live = arena_room(decide->arena, run->slot_count * sizeof *live);
    size_t kept = 0;
    for (size_t i = 0; i < run->slot_count; i++) {
        struct slot *slot = &run->slots[i];
        bool is_kept = slot->is_named;
        slot->is_inlined = is_kept && is_for_header(run, slot);
        if ((is_kept || slot->is_lasting) && !slot->is_stored && !slot->is_inlined)
            TRY(value_store(decide, run, key_run_number(decide->arena, run->id, slot->number),
                            slot->value));
        if (!is_kept && slot->is_stored && !slot->is_lasting)
            TRY(wf_value_delete(decide, run, slot));
        slot->is_stored = !slot->is_inlined;
        if (!is_kept)
            continue;
        live[kept] = (struct live_value){.number = slot->number,
                                         .size = (uint32_t)slot->value.size,
                                         .is_lasting = slot->is_lasting,
                                         .is_patch = slot->is_patch,
                                         .pin_count = slot->pin_count};
        if (slot->is_inlined)
            live[kept].inlined = slot->value;
        run->slots[kept++] = *slot;
    }
    run->slot_count = kept;
    run->row.values = (struct list){live, kept};
    return PAWL_OK;
}
