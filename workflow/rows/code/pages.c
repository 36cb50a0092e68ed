#include "workflow/rows/code/pages.h"

#include <assert.h>
#include <stdlib.h>

#include "proto/base/array.h"

enum { SHARED_FRAMES = 2 }; /* those of the workflow and of the function */

struct bytes key_code_page(struct arena *arena, struct id128 run, uint32_t number)
{
    const uint64_t sum[2] = {0x70616765 /* "page" */, number};
    return key_taken(arena, run, sum);
}

/* ---- reading ---- */

enum pawl_error page_read(const struct changes *rows, struct id128 run, struct listed_page *page)
{
    struct page_row row;
    if (page->row.stubs.size > 0 || page->present == 0)
        return PAWL_OK;

    const enum pawl_error error = changes_get_row(
        rows, TABLE_TAKEN, key_code_page(rows->arena, run, page->number), &schema_page_row, &row);
    TRY(error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error);

    const size_t count = row.stubs.size / sizeof(struct stub);
    if (count < PAGE_OPERATIONS_MAX && page->present >> count != 0)
        return PAWL_E_CORRUPT;
    page->row = row;
    return PAWL_OK;
}

/* If the page is not in memory, this also asks for the later ones, so that they load together. */
static enum pawl_error page_read_ahead(const struct changes *rows, struct id128 run,
                                       const struct paging *paging, size_t index)
{
    struct listed_page *pages = paging->pages.elements;
    const enum pawl_error error = page_read(rows, run, &pages[index]);
    while (error == PAWL_E_NOT_LOADED && ++index < paging->pages.count)
        (void)!page_read(rows, run, &pages[index]);
    return error;
}

enum pawl_error page_body(const struct listed_page *page, const struct stub *stub,
                          struct bytes *body_out)
{
    const uint64_t offset = le32_get(stub->body_offset), size = le32_get(stub->body_bytes);
    if (offset + size > page->row.bodies.size || stub->task > CODE_STEP)
        return PAWL_E_CORRUPT;
    *body_out = bytes_of(page->row.bodies.data + offset, size);
    return PAWL_OK;
}

bool stub_has_step(const struct stub *stub, void *context)
{
    return le32_get(stub->step) == *(const uint32_t *)context;
}

bool stub_has_timer(const struct stub *stub, void *context)
{
    for (size_t i = 0; i < STUB_TIMERS_MAX && le32_get(stub->timers[i]) != 0; i++)
        if (le32_get(stub->timers[i]) == *(const uint32_t *)context)
            return true;
    return false;
}

enum pawl_error pages_search(const struct changes *rows, struct id128 run,
                             const struct run_row *row, struct stub_filter filter,
                             bool *is_found_out)
{
    const struct paging *paging = run_paging(row);
    *is_found_out = false;
    if (paging == NULL)
        return PAWL_OK;

    const struct listed_page *pages = paging->pages.elements;
    bool is_found = false;
    for (size_t i = 0; i < paging->pages.count && !is_found; i++) {
        TRY(page_read_ahead(rows, run, paging, i));
        for (uint64_t bits = pages[i].present; bits != 0 && !is_found; bits &= bits - 1)
            is_found = filter.matches(page_stub(&pages[i], bits), filter.context);
    }
    *is_found_out = is_found;
    return PAWL_OK;
}

/* ---- what the header keeps of a paged operation ---- */

void paging_count(struct paging *paging, const struct stub *stub,
                  const struct paged_operation *paged, int change)
{
    uint32_t *counts = paging->counts.elements;
    const uint32_t one = (uint32_t)change;
    assert(paging->counts.count == PAGED_COUNTS && stub->task <= CODE_STEP);

    const struct live_value *values = paged->own_values.elements;
    for (size_t i = 0; i < paged->own_values.count; i++)
        counts[PAGED_VALUE_BYTES] += one * values[i].size;

    counts[PAGED_ALL] += one;
    if (stub->stage >= OPERATION_COMPLETED) {
        counts[PAGED_ENDED + stub->task] += one;
        counts[PAGED_OUTCOMES] += one;
        return;
    }

    counts[PAGED_OPEN + stub->task] += one;
    counts[PAGED_DEFERRED] += one * (stub->stage == OPERATION_DEFERRED);
    counts[PAGED_LISTENERS] += one * stub->is_listening;
    counts[PAGED_FREED_SLOTS] += one * stub->frees_slot;
    counts[PAGED_EXTRA_WRITES] += one * stub->extra_writes;
}

static int numbers_compare(uint32_t left, uint32_t right)
{
    return (left > right) - (left < right);
}

static int values_compare(const void *left, const void *right)
{
    return numbers_compare(((const struct live_value *)left)->number,
                           ((const struct live_value *)right)->number);
}

struct live_value *live_value_find(struct list values, uint32_t number)
{
    const struct live_value wanted = {.number = number};
    if (values.count == 0)
        return NULL;
    return bsearch(&wanted, values.elements, values.count, sizeof wanted, values_compare);
}

/* ---- paging in ---- */

struct taken {
    struct paged_operation **all;
    size_t count, capacity;
};

static enum pawl_error operation_take(struct arena *arena, struct run_row *row,
                                      const struct listed_page *page, const struct stub *stub,
                                      struct taken *taken)
{
    struct paged_operation *paged = arena_room(arena, sizeof *paged);
    if (paged == NULL || !ARENA_RESERVE(arena, &taken->all, &taken->capacity, taken->count + 1))
        return PAWL_E_NO_MEMORY;

    struct bytes body;
    TRY(page_body(page, stub, &body));
    const enum pawl_error error = codec_decode(&schema_paged_operation, body, arena, paged, NULL);
    if (error != PAWL_OK)
        return error == PAWL_E_NO_MEMORY ? error : PAWL_E_CORRUPT;

    const struct token_row *lane = paged->lane.elements;
    if (paged->lane.count != operation_has_lane(&paged->operation) ||
        (paged->lane.count > 0 && lane->frames.count < SHARED_FRAMES))
        return PAWL_E_CORRUPT;

    taken->all[taken->count++] = paged;
    paging_count(run_paging(row), stub, paged, -1);
    return PAWL_OK;
}

static const struct paged_operation *paged_at(const void *element)
{
    return *(struct paged_operation *const *)element;
}

static int ids_compare(const void *left, const void *right)
{
    return numbers_compare(paged_at(left)->operation.id, paged_at(right)->operation.id);
}

static uint32_t order_of(const struct paged_operation *paged)
{
    return paged->lane.count > 0 ? ((const struct token_row *)paged->lane.elements)->order : 0;
}

static int orders_compare(const void *left, const void *right)
{
    const int result = numbers_compare(order_of(paged_at(left)), order_of(paged_at(right)));
    return result != 0 ? result : ids_compare(left, right);
}

/* Merges two ascending lists in place, starting at their ends. */
static enum pawl_error operations_insert(struct arena *arena, struct code_row *code,
                                         size_t *capacity, const struct taken *taken)
{
    struct code_operation *operations = code->operations.elements;
    size_t kept = code->operations.count, left = taken->count;
    if (*capacity < kept)
        *capacity = kept;
    if (!ARENA_RESERVE(arena, &operations, capacity, kept + left))
        return PAWL_E_NO_MEMORY;
    code->operations = (struct list){operations, kept + left};

    while (left > 0) {
        struct code_operation *last = &operations[kept + left - 1];
        if (kept > 0 && operations[kept - 1].id > taken->all[left - 1]->operation.id)
            *last = operations[--kept];
        else
            *last = taken->all[--left]->operation;
    }
    return PAWL_OK;
}

enum pawl_error pages_take(const struct changes *rows, struct id128 run, struct run_row *row,
                           struct stub_filter filter, size_t *capacity, struct list *taken_out)
{
    const struct paging *paging = run_paging(row);
    struct taken taken = {.count = 0};
    *taken_out = (struct list){NULL, 0};
    if (paging == NULL)
        return PAWL_OK;
    if (paging->counts.count != PAGED_COUNTS)
        return PAWL_E_CORRUPT;

    struct listed_page *pages = paging->pages.elements;
    for (size_t i = 0; i < paging->pages.count && !(filter.is_unique && taken.count > 0); i++) {
        TRY(page_read_ahead(rows, run, paging, i));
        for (uint64_t bits = pages[i].present; bits != 0; bits &= bits - 1) {
            const struct stub *stub = page_stub(&pages[i], bits);
            if (filter.matches != NULL && !filter.matches(stub, filter.context))
                continue;
            TRY(operation_take(rows->arena, row, &pages[i], stub, &taken));
            pages[i].present &= ~((uint64_t)1 << __builtin_ctzll(bits));
        }
    }
    if (taken.count == 0)
        return PAWL_OK;

    qsort((void *)taken.all, taken.count, sizeof *taken.all, ids_compare);
    TRY(operations_insert(rows->arena, run_code(row), capacity, &taken));
    qsort((void *)taken.all, taken.count, sizeof *taken.all, orders_compare);
    *taken_out = (struct list){(void *)taken.all, taken.count};
    return PAWL_OK;
}

void lane_timeouts_update(struct token_row *lane, const struct task_frame *shared)
{
    struct task_frame *frames = lane->frames.elements;
    for (size_t i = 0; i < SHARED_FRAMES; i++) {
        frames[i].started_us = shared[i].started_us;
        frames[i].held_ms = shared[i].held_ms;
        frames[i].timeout_us = shared[i].timeout_us;
        frames[i].timeout_timer = shared[i].timeout_timer;
    }
}

static enum pawl_error values_merge(struct arena *arena, struct run_row *row, struct list taken)
{
    struct paged_operation *const *all = (struct paged_operation **)taken.elements;
    struct live_value *values = row->values.elements;
    size_t count = row->values.count, capacity = count;

    for (size_t i = 0; i < taken.count; i++) {
        const uint32_t *numbers = all[i]->pinned_values.elements;
        for (size_t k = 0; k < all[i]->pinned_values.count; k++) {
            struct live_value *value =
                live_value_find((struct list){values, row->values.count}, numbers[k]);
            if (value == NULL || value->pin_count == 0)
                return PAWL_E_CORRUPT;
            value->pin_count--;
        }

        const struct live_value *own = all[i]->own_values.elements;
        for (size_t k = 0; k < all[i]->own_values.count; k++) {
            if (!ARENA_RESERVE(arena, &values, &capacity, count + 1))
                return PAWL_E_NO_MEMORY;
            values[count++] = own[k];
        }
    }

    if (count > row->values.count)
        qsort(values, count, sizeof *values, values_compare);
    row->values = (struct list){values, count};
    return PAWL_OK;
}

enum pawl_error pages_merge(const struct changes *rows, struct id128 run, struct run_row *row,
                            struct stub_filter filter)
{
    const struct token_row *kept = row->tokens.elements;
    struct list taken;
    TRY(pages_take(rows, run, row, filter, &(size_t){0}, &taken));
    if (taken.count == 0)
        return PAWL_OK;
    if (row->tokens.count == 0 || kept->frames.count < SHARED_FRAMES)
        return PAWL_E_CORRUPT;

    struct token_row *tokens =
        arena_room(rows->arena, (row->tokens.count + taken.count) * sizeof *tokens);
    if (tokens == NULL)
        return PAWL_E_NO_MEMORY;

    size_t count = 1, at = 1;
    tokens[0] = kept[0];
    for (size_t i = 0; i < taken.count; i++) {
        const struct paged_operation *paged = ((struct paged_operation **)taken.elements)[i];
        struct token_row *lane = paged->lane.elements;
        if (paged->lane.count == 0)
            continue;

        while (at < row->tokens.count && lane_precedes(&kept[at], lane))
            tokens[count++] = kept[at++];
        lane_timeouts_update(lane, kept->frames.elements);
        tokens[count++] = *lane;
    }
    while (at < row->tokens.count)
        tokens[count++] = kept[at++];

    row->tokens = (struct list){tokens, count};
    return values_merge(rows->arena, row, taken);
}
