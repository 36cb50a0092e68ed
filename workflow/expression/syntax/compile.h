/* Compiler: names of a parsed program become slots, hops, functions and builtins.
 *
 * 1. A binding (variable, closure parameter, label, fold) is one link of the environment at run
 * time; a name becomes the number of links to walk. Functions are no bindings.
 * 2. Builtins are of three kinds: natives in C, node kinds (path, limit...), and definitions in jq
 * (the prelude), compiled into the program that names them. Those marked as macros are put in place
 * of their call: they bind nothing around their parameters and use each once.
 */
#ifndef PAWL_WORKFLOW_EXPRESSION_COMPILE_H
#define PAWL_WORKFLOW_EXPRESSION_COMPILE_H

#include "workflow/expression/expression.h"
#include "workflow/expression/syntax/node.h"

/* The argument of a builtin that takes a time zone. */
struct zone_argument {
    const struct zone_argument *next;
    const struct node *node;
};

struct expression {
    const struct node *root;
    uint64_t slots_used;
    struct bytes text;
    const struct bytes *slot_names; /* of those that are used, the lowest first */
    const struct zone_argument *zones;
    enum strictness strictness;
};

/* A function is called with the environment of the place where it was defined; this many hops means
 * none. */
enum { HOPS_TO_ROOT = UINT16_MAX };

#endif
