/* Visits every state of one shape that at most `depth` disturbances can reach. All states with
 * fewer disturbances come first, so a counterexample has as few as possible. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_SEARCH_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_SEARCH_H

#include "tests/workflow/explore/state.h"

enum { DEPTH_MAX = 9 };

struct bounds {
    unsigned depth;
    uint64_t disturbances; /* a set of enum action_kind */
};

/* Of all searches so far. */
struct figures {
    uint64_t states[DEPTH_MAX + 1];
    double user_seconds[DEPTH_MAX + 1];
    uint64_t accepted_acts; /* a bit for each enum control_act */
};

/* Rejected: the shape cannot be deployed, or an action of a replay is impossible. */
enum verdict { SHAPE_HOLDS, SHAPE_VIOLATED, SHAPE_REJECTED };

/* Prints a violation with its trace, also if an assertion fails. */
enum verdict search_shape(const struct shape *shape, struct bounds bounds, struct figures *figures);
/* Applies the actions with those labels. The last one can start with `!`, and must then be rejected
 * or impossible. */
enum verdict search_replay(const struct shape *shape, char *const *labels, size_t label_count,
                           bool is_shown, char violation_out[VIOLATION_BYTES]);

#endif
