/* Work: what one evaluation may spend, and how it fails.
 *
 * 1. Every allocation and every charge goes through here, so that limits are kept in one place.
 * 2. A function that returns false (or NULL) has said why in `failure`; nothing else is touched.
 * 3. `failure` PAWL_E_EXPRESSION is an error a program can catch: its value is in `error`.
 * PAWL_E_LIMIT ends the evaluation, also at a look inside a large member (large.h).
 * 4. A unit of fuel is at most about 50 ns: 4 elements looked at, 64 bytes copied, 2 turns of the
 * machine, a quarter of a real number read from text. To write one takes up to three tries.
 */
#ifndef PAWL_WORKFLOW_EXPRESSION_WORK_H
#define PAWL_WORKFLOW_EXPRESSION_WORK_H

#include "proto/base/arena.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "workflow/expression/data/datum.h"

enum {
    WORK_ELEMENTS_PER_UNIT = 4,
    WORK_BYTES_PER_UNIT = 64,
    WORK_UNITS_PER_REAL = 4,
    WORK_UNITS_PER_REAL_WRITTEN = 32,
    WORK_VIEWS_MAX = 8
};

struct extents;
struct regexes;
struct suspicions;
struct zone_uses;

struct work {
    struct arena *arena;
    uint64_t fuel;
    uint64_t now_us;
    struct zone_uses *zones;
    enum pawl_error failure;
    const char *limit;      /* which limit was passed, for people */
    const char *limit_unit; /* of limit_max; NULL: the limit has no number */
    size_t limit_max;
    size_t output_bytes_max; /* see struct expression_context */
    struct datum error;
    bool compares_handles;    /* see struct expression_context */
    const uint8_t *looked_at; /* the `text` of the large member that has ended it, or NULL */
    uint32_t edit_count;      /* edits begun */
    uint32_t small;           /* elements not yet charged */
    /* Views that were opened, so that looking into a large one again is cheap. */
    struct {
        const uint8_t *encoded;
        struct datum opened;
    } view[WORK_VIEWS_MAX];
    uint32_t view_cost[WORK_VIEWS_MAX / 2]; /* fuel, of the first of them */
    uint32_t view_count;
    struct extents *extents; /* of large views; NULL: none are remembered (extent.h) */
    struct datum *deferred;  /* receives a result that need not be encoded; NULL: all are */
    struct regexes *regexes; /* patterns in use; NULL: none yet (builtin_regex.c) */
    /* The newest long sum of strings, which the next sum can extend in place. */
    struct {
        uint8_t *data;
        uint32_t size, capacity;
    } sum;

    /* See suspicion.h. */
    uint32_t checked;              /* the number of the evaluation; 0: it is not checked */
    uint8_t failed_check;          /* enum doubt_check, of the running builtin or operator */
    bool has_traced_null;          /* an absent or a marked one has arisen */
    struct suspicions *suspicions; /* NULL: there are none */
};

static inline size_t work_output_max(const struct work *work)
{
    return work->output_bytes_max > 0 ? work->output_bytes_max : EXPRESSION_OUTPUT_MAX;
}

/* Spend; false: PAWL_E_LIMIT. */
bool work_charge(struct work *work, uint64_t units);
bool work_charge_bytes(struct work *work, size_t byte_count);
/* Elements are cheap and many, so they are counted and charged by the unit. */
static inline bool work_charge_elements(struct work *work, uint64_t count)
{
    uint64_t small = work->small + count;
    if (small < WORK_ELEMENTS_PER_UNIT) {
        work->small = (uint32_t)small;
        return true;
    }
    work->small = (uint32_t)(small % WORK_ELEMENTS_PER_UNIT);
    return work_charge(work, small / WORK_ELEMENTS_PER_UNIT);
}

/* Zeroed memory of the arena, charged by its size; NULL: PAWL_E_LIMIT. */
void *work_alloc_charged(struct work *work, size_t size);

/* Fail; always false, so that `return work_limit(...)` reads as one step. */
bool work_limit(struct work *work, const char *limit);
/* The same for a limit with a number, such as 64 "levels". */
bool work_limit_of(struct work *work, const char *limit, size_t max, const char *unit);
/* Returns PAWL_E_LIMIT, and explains in `diag` why `subject` was stopped. The evaluation had
 * `fuel_max` and `bytes_max` to spend. */
enum pawl_error work_limit_report(struct work *work, const char *subject, uint64_t fuel_max,
                                  size_t bytes_max, struct pawl_diag *diag);
/* Fail with an error value that a program can catch. */
bool work_raise(struct work *work, struct datum error);

#endif
