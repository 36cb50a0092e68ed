/* Stores the waiting operations of a function outside the header of its run.
 *
 * Every decision decodes and rewrites the header. If it held a thousand children, the end of each
 * child would cost as much as all of them. Operations that only wait are therefore *paged out*: up
 * to 64 of them move into one row, a *page*, together with their lanes. One row for each would be
 * too many to delete in the decision that ends the run.
 *
 * A page is never modified. The header has one bit for each of its operations, and a decision
 * *pages in* an operation by clearing that bit and copying the operation back. To let a decision
 * find an operation without decoding the others, the page has a *stub* of fixed size for each.
 *
 * Invariant: a started operation is either in the header, or has its bit set for exactly one page.
 * Paging in all operations gives the header that the run would have without pages, with its lanes
 * in the same order. find_run does that, so most code never sees a page.
 *
 * For example, a function starts 128 children, which fill pages 1 and 2. The report of the third
 * child finds its step number in a stub of page 1, and writes only the header, in which bit 2 of
 * that page is now clear. The decision that clears the last bit of a page deletes its row.
 */
#ifndef PAWL_WORKFLOW_ROWS_CODE_PAGES_H
#define PAWL_WORKFLOW_ROWS_CODE_PAGES_H

#include "workflow/rows/changes.h"
#include "workflow/rows/code/code_row.h"

enum { PAGE_OPERATIONS_MAX = 64, STUB_TIMERS_MAX = 3 };

/* This is the stored form, so it must not change. Numbers are little-endian. */
struct stub {
    uint8_t task;         /* enum code_task; CODE_STEP stands for all steps */
    uint8_t stage;        /* enum operation_state */
    uint8_t extra_writes; /* see operation_extra_writes */
    uint8_t frees_slot, is_listening;
    uint8_t id[4], step[4];
    uint8_t timers[STUB_TIMERS_MAX][4]; /* the number of a human task is that of a timer too */
    uint8_t body_offset[4], body_bytes[4];
    union {
        uint8_t until_us[8]; /* of a sleep */
        struct {
            uint8_t key[8];  /* the hash of the idempotency key */
            uint8_t name[8]; /* that of the callback's name, or of a child's chosen ID */
        } call;
        struct {
            uint8_t question[8], answer[8]; /* its topic */
            uint8_t seen_index[8], seen_ordinal[4];
            uint8_t type[4]; /* the hash of the events' type */
        } listen;
    };
};
_Static_assert(sizeof(struct stub) == 65, "a stub is stored as it is");

/* What admission needs to know without reading a page. Stored, as positions in `counts`. */
enum paged_count {
    PAGED_OPEN = 0,                           /* plus the stub's `task`: those without an outcome */
    PAGED_ENDED = PAGED_OPEN + CODE_STEP + 1, /* likewise, those with one */
    PAGED_ALL = PAGED_ENDED + CODE_STEP + 1,
    PAGED_OUTCOMES,
    PAGED_DEFERRED,
    PAGED_LISTENERS,
    PAGED_FREED_SLOTS, /* this and the next: of those without an outcome */
    PAGED_EXTRA_WRITES,
    PAGED_VALUE_BYTES, /* of all `own_values` */
    PAGED_COUNTS,
};

/* Returns NULL if the run has no pages. */
static inline struct paging *run_paging(const struct run_row *row)
{
    const struct code_row *code = run_code(row);
    return code != NULL && code->paging.count > 0 ? code->paging.elements : NULL;
}

/* `which` is an enum paged_count. */
static inline uint32_t paged_count(const struct run_row *row, uint32_t which)
{
    const struct paging *paging = run_paging(row);
    const bool is_stored = paging != NULL && which < paging->counts.count;
    return is_stored ? ((const uint32_t *)paging->counts.elements)[which] : 0;
}

/* Returns the stub of the lowest of `bits`, in a page that has been read. */
static inline const struct stub *page_stub(const struct listed_page *page, uint64_t bits)
{
    return (const struct stub *)page->row.stubs.data + __builtin_ctzll(bits);
}

/* The key of a page in TABLE_TAKEN, which is deleted with its run. */
struct bytes key_code_page(struct arena *arena, struct id128 run, uint32_t number);
/* Sets `page->row`. This and the following functions can return PAWL_E_NOT_LOADED. */
MUST_USE enum pawl_error page_read(const struct changes *rows, struct id128 run,
                                   struct listed_page *page);
MUST_USE enum pawl_error page_body(const struct listed_page *page, const struct stub *stub,
                                   struct bytes *body_out);
/* Adds the operation to the counts if `change` is 1, or removes it if that is -1. */
void paging_count(struct paging *paging, const struct stub *stub,
                  const struct paged_operation *paged, int change);
/* Returns an element of a header's `values`, or NULL. */
struct live_value *live_value_find(struct list values, uint32_t number);

/* Selects operations by their stubs. */
struct stub_filter {
    bool (*matches)(const struct stub *stub, void *context); /* NULL: all match */
    void *context;
    bool is_unique; /* at most one matches, so the later pages need not be read */
};

/* Matches if `context` points to the uint32_t that is the number of the stub's step. */
bool stub_has_step(const struct stub *stub, void *context);
/* The same for the number of one of its timers, or of its human task. */
bool stub_has_timer(const struct stub *stub, void *context);

/* Calls the filter for the operations that are paged out, until one matches. */
MUST_USE enum pawl_error pages_search(const struct changes *rows, struct id128 run,
                                      const struct run_row *row, struct stub_filter filter,
                                      bool *is_found_out);
/* Moves the matching operations into the row's list, whose `capacity` may be 0. The caller inserts
 * their lanes and values. `taken_out` has a pointer to the struct paged_operation of each, in the
 * order of the lanes. */
MUST_USE enum pawl_error pages_take(const struct changes *rows, struct id128 run,
                                    struct run_row *row, struct stub_filter filter,
                                    size_t *capacity, struct list *taken_out);
/* Pages in the matching operations and their lanes. Only `row` changes. */
MUST_USE enum pawl_error pages_merge(const struct changes *rows, struct id128 run,
                                     struct run_row *row, struct stub_filter filter);

MUST_USE static inline enum pawl_error pages_merge_all(const struct changes *rows, struct id128 run,
                                                       struct run_row *row)
{
    return run_paging(row) != NULL
               ? pages_merge(rows, run, row, (struct stub_filter){.matches = NULL})
               : PAWL_OK;
}

/* Returns whether a lane of the header was opened before one that is being paged in. */
static inline bool lane_precedes(const struct token_row *lane, const struct token_row *paged)
{
    return lane->order != 0 && lane->order < paged->order;
}

/* Copies the timeouts that all lanes share from the frames of the run's first token. An incident of
 * another lane may have stopped or restarted them while this one was paged out. */
void lane_timeouts_update(struct token_row *lane, const struct task_frame *shared);

#endif
