/* Regular expressions as jq has them (Oniguruma's Perl syntax), metered.
 *
 * 1. A compiled pattern is immutable and lives in its arena; any number of searches may share it.
 * 2. Whatever compiling and searching do is counted in steps, and ends with PAWL_E_LIMIT when none
 *    are left. The same pattern and text cost the same on every machine.
 * 3. Patterns and texts are valid UTF-8; places in a text are bytes, always between characters.
 */
#ifndef PAWL_WORKFLOW_REGEX_REGEX_H
#define PAWL_WORKFLOW_REGEX_REGEX_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

enum regex_option {
    REGEX_IGNORES_CASE = 1,
    REGEX_IS_EXTENDED = 2,   /* spaces and comments in the pattern mean nothing */
    REGEX_DOT_IS_ALL = 4,    /* `.` takes line ends too */
    REGEX_BY_LINE = 8,       /* ^ and $ meet at the ends of lines */
    REGEX_IS_LONGEST = 16,   /* the longest match anywhere, not the first */
    REGEX_IS_NOT_EMPTY = 32, /* no match without a character */
};

struct regex_program;

struct regex {
    uint32_t group_count;     /* those that capture */
    const struct bytes *name; /* of group i + 1; data NULL: it has none */
    const struct regex_program *program;
};

enum { REGEX_BYTES_PER_STEP = 2 }; /* of new memory */

/* Counted down; a step is at most about 3 ns. */
struct regex_budget {
    struct arena *arena;
    uint64_t steps;
};

/* PAWL_E_INVALID: diag says what is wrong, in Oniguruma's words where it has some. PAWL_E_LIMIT:
 * diag says which limit. */
MUST_USE enum pawl_error regex_compile(struct bytes pattern, uint32_t options,
                                       struct regex_budget *budget, struct regex *regex_out,
                                       struct pawl_diag *diag);

/* What a limit is called, for people. */
#define REGEX_TOO_MUCH_WORK   "a regular expression takes more work than one evaluation may do"
#define REGEX_TOO_MUCH_MEMORY "a regular expression takes more memory than one evaluation may use"

#define REGEX_NOWHERE UINT32_MAX

struct regex_place {
    uint32_t begin, end; /* REGEX_NOWHERE: the group took no part */
};

struct trail;

/* What searches work in; a zeroed one is new, and may serve any number of them, one by one, as long
 * as the budget's arena keeps what it holds. */
struct regex_search {
    struct regex_budget *budget;
    struct regex_place *place; /* found last: of the whole, then of each group */
    uint32_t place_count, place_capacity;
    struct trail *trail;
    uint32_t trail_capacity;
    uint32_t *value;
    uint32_t value_capacity;
};

/* Look for the first match that begins at `from` or later; what is found stands in search->place.
 * PAWL_E_LIMIT: steps or memory. */
MUST_USE enum pawl_error regex_find(const struct regex *regex, struct bytes text, uint32_t from,
                                    struct regex_search *search, bool *is_found_out);

#endif
