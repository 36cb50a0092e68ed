/* The product of small definitions. A shape is named by its defaults, its wrappers from the outside
 * in, and its content, as in `safe/saga/child/steps`. Its run does the compensable work `p`, then
 * the wrapped content, whose work is `a` and `b`, and finally `q`. The work of a branch beside the
 * content is `x`, with the depth of its wrapper.
 *
 * The oracle reads no definition. Each step tells its service what it is (books.h), and the shape
 * states what a completed run may leave. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_SHAPES_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_SHAPES_H

#include "proto/base/bytes.h"

enum { WRAPPERS_MAX = 5, SHAPE_NAME_BYTES = 96 };

/* A migration leads to the second version, in which every task has another path. */
#define FIRST_VERSION  "1.0.0"
#define SECOND_VERSION "2.0.0-other"

/* The work of the content that a completed run leaves. Of several wrappers, the highest counts. */
enum remainder { LEAVES_ALL, LEAVES_ALL_OR_NOTHING, LEAVES_NOTHING, LEAVES_ANY_PART };

enum function_style {
    FUNCTION_AWAITS,  /* each operation in turn, and leaves an error uncaught */
    FUNCTION_CATCHES, /* an error, awaits a `compensate`, and returns */
    FUNCTION_GATHERS, /* all operations at once, and catches the first error in the same way */
};

struct shape {
    char name[SHAPE_NAME_BYTES];
    struct buffer sources[2 * (WRAPPERS_MAX + 2)]; /* to deploy; the run starts `d0` */
    size_t source_count;

    enum remainder remainder;
    bool is_safe;         /* the first definition has no `defaults: standard` */
    bool survives_outage; /* all of them have, and no policy replaces their retries */
    bool has_items;       /* the content runs for the items 1 and 2 */
    bool has_retry;       /* a `try` can send completed steps again */
    bool retries_child;   /* such a `try` contains a child, which repeats its work (P22) */
    bool keeps_sibling;   /* a completed run that leaves all of the content also leaves an `x` */
    bool has_race;
    bool has_signals;
    bool is_request; /* a person submits it, and can withdraw it by an exit */

    /* Of a function: its operations in their order, as the members of a command. */
    const char *const *script;
    enum function_style style;
};

/* Finds the name with that number among those that match the pattern. Returns false after the last.
 * Each part of a pattern can have the extended wildcards of a shell. */
bool shape_match(const char *pattern, size_t number, char name_out[SHAPE_NAME_BYTES]);
/* Returns false if the name is malformed, has two loops, or has a request inside a wrapper. */
bool shape_init(struct shape *shape, const char *name);
void shape_done(struct shape *shape);

#endif
