/* Expressions: jq 1.7 without I/O, modules and environment, on msgpack values, metered.
 *
 * 1. A compiled expression is immutable and may be evaluated from any number of places.
 * 2. Evaluation charges fuel for work (elements and bytes touched, calls made); fuel, memory, depth
 * and output are limits by count, so an expression ends the same way on every machine. Passing one
 * is PAWL_E_LIMIT.
 * 3. No clock, no randomness: `now` is what the context says.
 * 4. Names are resolved at compile time: an unknown function or variable is an error of the text.
 * 5. Results are jq's, even where they are doubtful. The context can ask for a list of the doubts.
 * 6. A large member (proto/value/handle.h) can be passed on, and has a type and a length. Whatever
 * depends on more ends the evaluation with PAWL_E_LARGE.
 */
#ifndef PAWL_WORKFLOW_EXPRESSION_EXPRESSION_H
#define PAWL_WORKFLOW_EXPRESSION_EXPRESSION_H

#include "proto/base/arena.h"
#include "proto/value/value.h"

struct doubts;
struct expression;
struct zone_uses;

enum { EXPRESSION_SLOTS_MAX = 64 };

#define PAWL_E_LARGE PAWL_E_UNSUPPORTED

/* The variables an expression may name, without their `$`. Slot i of an evaluation is name[i]. */
struct expression_names {
    const char *const *name;
    size_t count; /* at most EXPRESSION_SLOTS_MAX */
};

/* Compile text; the program lives in arena (text need not). PAWL_E_INVALID with line and column in
 * diag, PAWL_E_LIMIT past EXPRESSION_BYTES_MAX or EXPRESSION_DEPTH_MAX. */
MUST_USE enum pawl_error expression_compile(struct bytes text, const struct expression_names *names,
                                            struct arena *arena,
                                            const struct expression **expression_out,
                                            struct pawl_diag *diag);

enum strictness {
    STRICT_NONE,
    STRICT_STRINGS,
    STRICT_LISTS, /* adding null to a list fails too */
};

/* Compiles it again, so that it fails where jq would put null into a string: in an interpolation, a
 * format, `+`, add, join, tostring and tojson. Conditions are evaluated as usual. */
MUST_USE enum pawl_error expression_make_strict(const struct expression *expression,
                                                enum strictness strictness, struct arena *arena,
                                                const struct expression **strict_out);
enum strictness expression_strictness(const struct expression *expression);

/* Bit i: slot i is named somewhere, so its value must be given. */
uint64_t expression_slots_used(const struct expression *expression);
/* Returns true if the whole expression is the variable in that slot. */
bool expression_is_slot(const struct expression *expression, uint32_t slot);

/* Returns false only if the outputs cannot depend on `.`. */
bool expression_reads_input(const struct expression *expression);
/* Returns true if it selects that member of the variable, or uses the whole variable and names the
 * member elsewhere. A computed name is not recognised. */
bool expression_reads_member(const struct expression *expression, uint32_t slot, struct bytes name);

/* Returns true if it orders or multiplies values, which a numeric string can mislead. */
bool expression_needs_numbers(const struct expression *expression);

/* Returns true if it names a time zone. */
bool expression_uses_zones(const struct expression *expression);
/* Finds a time zone that it names with a literal, and that is not UTC, an offset or one that
 * `exists` accepts. */
bool expression_find_unknown_zone(const struct expression *expression,
                                  bool (*exists)(struct bytes name), struct bytes *name_out);

/* Returns its text as a message quotes it: short, and on one line. No data means no memory. */
struct bytes expression_quote(const struct expression *expression, struct arena *arena);

/* What it was compiled from: its text, and the name of a slot that it uses. */
struct bytes expression_text(const struct expression *expression);
struct bytes expression_slot_name(const struct expression *expression, uint32_t slot);

struct expression_context {
    struct bytes input;            /* `.` */
    const struct bytes *variables; /* by slot; an unused slot may be empty */
    uint64_t now_us;               /* `now`, microseconds since 1970 UTC */
    uint64_t *fuel;                /* what may be spent; counted down */
    struct arena *arena;     /* results and work; results are views into it or into the inputs */
    size_t arena_bytes_max;  /* by which it may grow; 0: EXPRESSION_ARENA_MAX */
    size_t output_bytes_max; /* of an output or a string; 0: EXPRESSION_OUTPUT_MAX */
    struct zone_uses *zones; /* NULL: it can name only UTC and offsets */

    /* Receives one entry for each check of proto/reasons/doubts.def that the evaluation fails,
     * with texts in `arena`. An error may follow from a doubt, so look at this list first. A caller
     * that wants every output gets no DOUBT_SECOND_OUTPUT. NULL: nothing is checked. */
    struct doubts *doubts;
    bool *has_traced_null;    /* is set if a checked path was absent or marked; may be NULL */
    struct bytes *large_path; /* receives the member's path with PAWL_E_LARGE; may be NULL */
    bool compares_handles;    /* a large member equals only itself; for finding what has changed */
};

struct heavy_budget {
    uint64_t fuel;
    size_t arena_bytes;
};

/* Returns what a heavy evaluation may spend on operands with so many nodes. The limits grow with
 * dense operands, so that an ordinary expression can read any value in full. */
struct heavy_budget heavy_budget_of(size_t node_count);

/* Returns the path of the first large member of a value, such as `.rows`. It has no data if there
 * is no such member, or no memory. */
struct bytes value_large_path(struct bytes value, struct arena *arena);

/* The first output; value_null's bytes when there is none. PAWL_E_EXPRESSION: the expression
 * failed, its message is in diag and its error value in error_out (NULL: not wanted). PAWL_E_LIMIT:
 * fuel, memory, depth or output. */
MUST_USE enum pawl_error expression_evaluate(const struct expression *expression,
                                             const struct expression_context *context,
                                             struct bytes *value_out, struct bytes *error_out,
                                             struct pawl_diag *diag);

/* Every output, in order. Stops when each returns false. Same errors. */
typedef bool (*expression_each)(void *user, struct bytes value);
MUST_USE enum pawl_error expression_evaluate_each(const struct expression *expression,
                                                  const struct expression_context *context,
                                                  expression_each each, void *user,
                                                  struct bytes *error_out, struct pawl_diag *diag);

/* A series is consecutive evaluations in one arena, over inputs that stay in place until its end.
 * Each reuses what the earlier ones found out about large values, and can take the result of one
 * without that being encoded. A loop that passes a large value on therefore does not copy it. */
struct expression_series;
struct datum;

struct series_value {
    struct bytes bytes;           /* data NULL: it is deferred, and the size is an upper bound */
    const struct datum *deferred; /* NULL: it is only encoded */
};

/* Returns NULL if there is no memory. */
struct expression_series *expression_series_new(struct arena *arena);
/* Like expression_evaluate, with `input` in place of context->input. */
MUST_USE enum pawl_error
expression_series_evaluate(struct expression_series *series, const struct expression *expression,
                           const struct expression_context *context, struct series_value input,
                           struct series_value *value_out, struct pawl_diag *diag);
/* Builds an object from distinct keys and encoded values. PAWL_E_LIMIT, as for an evaluation. */
MUST_USE enum pawl_error expression_series_object(struct expression_series *series, size_t count,
                                                  const struct bytes *keys,
                                                  const struct bytes *values, uint64_t *fuel,
                                                  struct series_value *value_out);
/* Encodes a deferred value and adds the work to `fuel_spent`. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error expression_series_encode(struct expression_series *series,
                                                  const struct datum *deferred,
                                                  uint64_t *fuel_spent, struct bytes *value_out);

/* The builtins as "name/arity", sorted, NULL at the end; for tests. */
const char *const *expression_builtins(void);

#endif
