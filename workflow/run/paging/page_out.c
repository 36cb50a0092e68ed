/* Moves the waiting operations of a function into pages, when a decision stores the run's header.
 *
 * Waiting operations collect in the header until there are WAITING_MIN, and then move together. A
 * narrow function therefore has no pages, and a wide one writes a page in few of its decisions.
 *
 * Operations finish in any order, so a few slow ones could each keep a page in the header's list.
 * Whenever pages are written, they therefore also take over the operations of all pages that are
 * less than half full. Afterwards, at most one page is less than half full.
 *
 * The decision may continue to use the run, so there are two headers. `stored` is written, and has
 * lost the operations. `row` keeps them, and lists the new pages with their bits clear, as if they
 * had been paged in again. Paging in all operations gives the same run from both.
 *
 * For example, page 1 has 10 operations left, and the header has 16 that wait. Page 2 gets all 26,
 * and page 1 is deleted. `stored` has 26 bits set for page 2, and `row` has the first 10.
 */
#include "workflow/run/paging/page_out.h"

#include <assert.h>

#include "proto/base/array.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/paging/stub.h"
#include "workflow/run/paging/values.h"

enum {
    WAITING_MIN = 16,
    /* A larger decision leaves the pages to a later one, or to the deletion of the run. */
    WRITES_BEFORE_MAX = DECISION_WRITES_MAX * 3 / 4,
};

/* An operation on its way into a new page. */
struct moved {
    struct stub stub;
    struct bytes body;
};

struct pager {
    struct decide *decide;
    struct id128 id;
    struct run_row *row, *stored;
    struct moved *moved;
    size_t count, capacity;
    size_t taken_over_count;       /* the first ones, which come from sparse pages */
    struct paged_operation *fresh; /* the others, until their bodies are encoded */
};

/* Returns whether nothing is under way that concerns all lanes (page_in.h). */
static bool are_lanes_independent(const struct run_row *row)
{
    const struct code_row *code = run_code(row);
    const struct token_row *first = row->tokens.elements;
    if (!run_status_is_open(row->status) || !run_has_rules_2(row) || row->is_cancelling ||
        row->is_cancel_deferred || code->phase != CODE_RUNNING || code->ending != ENDING_NONE ||
        code->is_given_up || first->frames.count < 2 || branch_is_in_drain(first))
        return false;

    const struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count; i++)
        if (operations[i].task == CODE_COMPENSATE && operations[i].state < OPERATION_COMPLETED)
            return false;
    return true;
}

/* Returns the operation of a lane that only waits, or NULL. */
static const struct code_operation *waiting_operation(const struct run_row *row,
                                                      const struct token_row *lane)
{
    const struct task_frame *frames = lane->frames.elements;
    const struct code_operation *operation = operation_find(run_code(row), frames[1].round);
    return operation != NULL && wf_operation_is_waiting(row, operation, lane) ? operation : NULL;
}

static size_t waiting_count(const struct run_row *row)
{
    const struct code_operation *operations = run_code(row)->operations.elements;
    const struct token_row *tokens = row->tokens.elements;
    size_t count = 0;
    for (size_t i = 0; i < run_code(row)->operations.count; i++)
        count += wf_operation_is_waiting(row, &operations[i], NULL);
    for (size_t i = 1; i < row->tokens.count; i++)
        count += waiting_operation(row, &tokens[i]) != NULL;
    return count;
}

/* Replaces the list by a copy with room for `spare` further elements. */
static void list_copy(struct arena *arena, struct list *list, size_t element_bytes, size_t spare)
{
    void *copy = arena_room(arena, (list->count + spare) * element_bytes);
    if (list->count > 0)
        memcpy(copy, list->elements, list->count * element_bytes);
    list->elements = copy;
}

static void moved_add(struct pager *pager, const struct moved *moved)
{
    ARENA_RESERVE(pager->decide->arena, &pager->moved, &pager->capacity, pager->count + 1);
    pager->moved[pager->count++] = *moved;
}

/* ---- the old pages ---- */

static enum pawl_error sparse_pages_take(struct pager *pager)
{
    const struct list *list = &run_paging(pager->row)->pages;
    struct listed_page *pages = list->elements;
    enum pawl_error result = PAWL_OK;

    for (size_t i = 0; i < list->count; i++) {
        struct listed_page *page = &pages[i];
        if (__builtin_popcountll(page->present) >= PAGE_OPERATIONS_MAX / 2)
            continue;

        const enum pawl_error error = page_read(&pager->decide->changes, pager->id, page);
        if (error == PAWL_E_NOT_LOADED) { /* continue, so that all are loaded together */
            result = error;
            continue;
        }
        TRY(error);

        for (; page->present != 0; page->present &= page->present - 1) {
            struct moved moved = {.stub = *page_stub(page, page->present)};
            TRY(page_body(page, &moved.stub, &moved.body));
            moved_add(pager, &moved);
        }
    }
    pager->taken_over_count = pager->count;
    return result;
}

static enum pawl_error empty_pages_delete(struct decide *decide, struct id128 id,
                                          struct run_row *row)
{
    struct list *list = &run_paging(row)->pages;
    struct listed_page *pages = list->elements;
    size_t kept = 0;

    for (size_t i = 0; i < list->count; i++) {
        if (pages[i].present != 0) {
            pages[kept++] = pages[i];
            continue;
        }
        row->stored_bytes -= pages[i].row_bytes;
        TRY(changes_delete(&decide->changes, TABLE_TAKEN,
                           key_code_page(decide->arena, id, pages[i].number)));
    }
    list->count = kept;
    return PAWL_OK;
}

/* ---- the operations of the header ---- */

/* New lanes are appended, so those without a number are the last ones. Numbers that are left from
 * earlier pages mean nothing once no operation is paged out. */
static void lanes_number(const struct run_row *row)
{
    struct token_row *tokens = row->tokens.elements;
    for (size_t i = 1; i < row->tokens.count; i++) {
        if (tokens[i].order == 0 || paged_count(row, PAGED_ALL) == 0)
            tokens[i].order = ++run_paging(row)->order_last;
        assert(i == 1 || tokens[i - 1].order < tokens[i].order);
    }
}

static enum pawl_error operation_move(struct pager *pager, const struct code_operation *operation,
                                      struct token_row *lane, bool *is_moved_out)
{
    struct arena *arena = pager->decide->arena;
    struct moved moved = {.body = {NULL, 0}};
    const enum pawl_error error = wf_stub_make(arena, pager->id, operation, lane, &moved.stub);
    *is_moved_out = error == PAWL_OK;
    if (error != PAWL_OK)
        return error == PAWL_E_BUSY ? PAWL_OK : error;

    pager->fresh[pager->count - pager->taken_over_count] =
        (struct paged_operation){.operation = *operation, .lane = {lane, lane != NULL}};
    moved_add(pager, &moved);
    return PAWL_OK;
}

/* Removes the waiting operations and their lanes from the stored header. */
static enum pawl_error waiting_move(struct pager *pager)
{
    struct run_row *stored = pager->stored;
    struct list *list = &run_code(stored)->operations;
    struct code_operation *operations = list->elements;
    struct token_row *tokens = pager->row->tokens.elements, *remaining = stored->tokens.elements;
    bool *is_moved = arena_array(pager->decide->arena, list->count, sizeof *is_moved);
    pager->fresh = arena_room(pager->decide->arena, list->count * sizeof *pager->fresh);

    size_t kept = 1;
    for (size_t i = 1; i < stored->tokens.count; i++) {
        const struct code_operation *operation = waiting_operation(stored, &tokens[i]);
        if (operation != NULL)
            TRY(operation_move(pager, operation, &tokens[i], &is_moved[operation - operations]));
        if (operation == NULL || !is_moved[operation - operations])
            remaining[kept++] = tokens[i];
    }
    stored->tokens.count = kept;

    kept = 0;
    for (size_t i = 0; i < list->count; i++) {
        if (wf_operation_is_waiting(stored, &operations[i], NULL))
            TRY(operation_move(pager, &operations[i], NULL, &is_moved[i]));
        if (!is_moved[i])
            operations[kept++] = operations[i];
    }
    list->count = kept;
    return PAWL_OK;
}

static void bodies_encode(struct pager *pager)
{
    struct paging *paging = run_paging(pager->stored);
    const size_t count = pager->count - pager->taken_over_count;
    wf_values_page_out(pager->decide, pager->stored, pager->fresh, count);

    for (size_t i = 0; i < count; i++) {
        struct moved *moved = &pager->moved[pager->taken_over_count + i];
        paging_count(paging, &moved->stub, &pager->fresh[i], 1);
        if (moved->stub.is_listening) /* any kept event may be for it */
            paging->searched = (struct event_number){0, 0};

        moved->body = wf_encode(pager->decide, &schema_paged_operation, &pager->fresh[i]);
    }
}

/* ---- the new pages ---- */

static void page_encode(struct decide *decide, const struct moved *moved, size_t count,
                        struct bytes *value_out)
{
    struct arena *arena = decide->arena;
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++)
        bytes += moved[i].body.size;
    struct stub *stubs = arena_room(arena, count * sizeof *stubs);
    uint8_t *bodies = arena_room(arena, bytes);

    for (size_t i = 0, offset = 0; i < count; offset += moved[i++].body.size) {
        stubs[i] = moved[i].stub;
        le32_put(stubs[i].body_offset, (uint32_t)offset);
        le32_put(stubs[i].body_bytes, (uint32_t)moved[i].body.size);
        memcpy(bodies + offset, moved[i].body.data, moved[i].body.size);
    }

    const struct page_row row = {bytes_of(stubs, count * sizeof *stubs), bytes_of(bodies, bytes)};
    *value_out = wf_encode(decide, &schema_page_row, &row);
}

/* Lists the next page in a header, with the bits of its first `count` operations set. */
static void page_list(struct arena *arena, struct run_row *row, size_t row_bytes, size_t count)
{
    struct paging *paging = run_paging(row);
    list_copy(arena, &paging->pages, sizeof(struct listed_page), 1);

    struct listed_page *pages = paging->pages.elements;
    pages[paging->pages.count++] = (struct listed_page){
        .number = ++paging->page_last,
        .row_bytes = (uint32_t)row_bytes,
        .present = count < PAGE_OPERATIONS_MAX ? ((uint64_t)1 << count) - 1 : UINT64_MAX};
    row->stored_bytes += row_bytes;
}

static enum pawl_error pages_write(struct pager *pager)
{
    struct arena *arena = pager->decide->arena;
    for (size_t at = 0; at < pager->count; at += PAGE_OPERATIONS_MAX) {
        const size_t left = pager->count - at;
        const size_t count = left < PAGE_OPERATIONS_MAX ? left : PAGE_OPERATIONS_MAX;
        struct bytes value;
        page_encode(pager->decide, &pager->moved[at], count, &value);

        /* The decision's own row lacks only the operations that come from other pages. */
        const size_t lacking = pager->taken_over_count > at ? pager->taken_over_count - at : 0;
        page_list(arena, pager->row, value.size, lacking);
        page_list(arena, pager->stored, value.size, count);
        TRY(changes_put_new(&pager->decide->changes, TABLE_TAKEN,
                            key_code_page(arena, pager->id, run_paging(pager->row)->page_last),
                            value));
    }
    return PAWL_OK;
}

/* ---- the header ---- */

static void paging_start(struct arena *arena, struct code_row *code)
{
    struct paging *paging = ARENA_NEW(arena, struct paging);
    uint32_t *counts = arena_array(arena, PAGED_COUNTS, sizeof *counts);

    paging->counts = (struct list){counts, PAGED_COUNTS};
    code->paging = (struct list){paging, 1};
}

/* Copies the parts that paging out changes. */
static void header_copy(struct arena *arena, const struct run_row *row, struct run_row *copy)
{
    *copy = *row;
    list_copy(arena, &copy->tokens, sizeof(struct token_row), 0);
    list_copy(arena, &copy->values, sizeof(struct live_value), 0);
    list_copy(arena, &copy->code, sizeof(struct code_row), 0);
    list_copy(arena, &run_code(copy)->operations, sizeof(struct code_operation), 0);
    list_copy(arena, &run_code(copy)->paging, sizeof(struct paging), 0);
    list_copy(arena, &run_paging(copy)->counts, sizeof(uint32_t), 0);
}

static enum pawl_error waiting_page_out(struct pager *pager)
{
    struct arena *arena = pager->decide->arena;
    if (run_paging(pager->row) == NULL)
        paging_start(arena, run_code(pager->row));
    lanes_number(pager->row);
    TRY(sparse_pages_take(pager));
    TRY(empty_pages_delete(pager->decide, pager->id, pager->row));

    header_copy(arena, pager->row, pager->stored);
    TRY(waiting_move(pager));
    bodies_encode(pager);
    return pages_write(pager);
}

enum pawl_error wf_page_out(struct decide *decide, struct id128 id, struct run_row *row,
                            struct run_row *stored_out)
{
    struct code_row *code = run_code(row);
    const bool has_room = decide->changes.count < WRITES_BEFORE_MAX;
    assert(paged_count(row, PAGED_ALL) == 0 || are_lanes_independent(row));

    /* A quarantine must succeed even if the defect is in paging out. */
    if (has_room && !row->is_quarantined && code->operations.count >= WAITING_MIN &&
        !decide->context->keeps_headers_whole && are_lanes_independent(row) &&
        waiting_count(row) >= WAITING_MIN)
        return waiting_page_out(
            &(struct pager){.decide = decide, .id = id, .row = row, .stored = stored_out});

    if (has_room && run_paging(row) != NULL) {
        TRY(empty_pages_delete(decide, id, row));
        if (run_paging(row)->pages.count == 0)
            code->paging = (struct list){NULL, 0};
    }
    *stored_out = *row;
    return PAWL_OK;
}
