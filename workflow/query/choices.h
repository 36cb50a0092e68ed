/* The repairs that a person can choose from at an incident or a failure, best first. A program that
 * follows `why` gets only the safe ones (repairs.h). These add the ones that need judgement, such
 * as a skip, and leave out those that can only fail. */
#ifndef PAWL_WORKFLOW_QUERY_CHOICES_H
#define PAWL_WORKFLOW_QUERY_CHOICES_H

#include "workflow/query/advice.h"

enum { REPAIRS_MAX = 3, REPAIR_KEYS_MAX = 16 };
enum { PROBED_BRANCHES_MAX = 8 }; /* each dry run loads the whole run */

struct repair {
    const char *operation, *when;
    const char *needs; /* the member of the request that only the operator knows; may be NULL */
    const char *cause; /* of the incident, for an operation that selects by it; may be NULL */
    enum step_effect effect;
    struct bytes key, task;
    uint32_t incident;
    bool renews_key, uses_late_report, accepts_arguments, accepts_doubt, accepts_always;
};

/* The safe repairs of one wait. */
struct repair_plan {
    const struct adviser *adviser;
    const struct token_row *token;
    struct wait *wait;
    struct bytes keys[REPAIR_KEYS_MAX];
    struct repair repairs[REPAIRS_MAX];
    uint32_t key_count, repair_count;
    struct repair
        reported;      /* settles one of the keys with its late report; may have no operation */
    bool lacks_result; /* the token waits at a compensation that needs the result of its step */
};

/* What becomes of a repair that continues the run. An overdue run needs one of the last two. */
enum continuing { CONTINUING_PLAIN, CONTINUING_RENEWS, CONTINUING_OMITTED };

/* Packs the pair of `name` and the list into the query's scratch buffer. */
void repairs_pack(const struct repair_plan *plan, const char *name, const struct repair *repairs,
                  uint32_t count, enum continuing continuing);
/* Sets `wait->choices`, unless only the wait's sentence can explain what to do. */
MUST_USE enum pawl_error choices_find(const struct repair_plan *plan);

#endif
