/* Steps of a type that has limits: they wait in queues, one for each key, and all of them leave by
 * the gates of the type and of the key.
 *
 * 1. Whoever lets a step out or hears that it is out no more writes the gates in the same decision:
 * a limit is never passed, whoever leads.
 * 2. A queue in which steps may wait is listed (TABLE_TURN): by its turn, by the time before which
 * none can leave, or as one that only an end or a person opens. One that has nothing to remember
 * has no row.
 * 3. Turns are fair: a queue pays with the time of workers that its steps take, divided by its
 * weight, and the one that has paid least is served first. What a step costs is taken to be what
 * the one before did, and put right when it ends (verdict.c). A queue that was empty begins half a
 * step behind the one that was served last: so however many new keys come, the others' turn does.
 * 4. Steps without a key have a queue too. It is always looked at, and only the gate of the type
 * holds it.
 * 5. A step whose key needs a large member waits there as one that is astray. The dispatch that
 * would let it leave stops its branch instead (commands/ready.c).
 */
#ifndef PAWL_WORKFLOW_RUN_QUEUE_H
#define PAWL_WORKFLOW_RUN_QUEUE_H

#include "workflow/gate/gate.h"
#include "workflow/run/eval/run.h"

/* A type with limits, while a decision is at it. */
struct queues {
    struct bytes type; /* by dispatch's name */
    struct limit limit;
    struct gate_lane whole;
};

/* is_limited_out false: the type has no limits, and the others are not filled. */
MUST_USE enum pawl_error wf_queues_get(struct decide *decide, struct bytes type,
                                       struct queues *queues_out, bool *is_limited_out);
/* Those of a step. */
MUST_USE enum pawl_error wf_queues_of(struct decide *decide, const struct run *run,
                                      const struct step_row *step, struct queues *queues_out,
                                      bool *is_limited_out);
MUST_USE enum pawl_error wf_queues_put(struct decide *decide, const struct queues *queues);
/* For who changes its limits: where it has none, they are as if they had been removed. */
MUST_USE enum pawl_error wf_queues_open(struct decide *decide, struct bytes type,
                                        struct queues *queues_out);
/* Returns true for the limit on a definition's runs, which only run/slots/ enforces. */
bool wf_queues_count_runs(const struct queues *queues);
/* They are queues->limit from now on, and whoever waits is looked at again. */
MUST_USE enum pawl_error wf_queues_change(struct decide *decide, struct queues *queues);
/* Nothing limits the type any more, and nothing waits behind its gates. */
MUST_USE enum pawl_error wf_queues_forget(struct decide *decide, const struct queues *queues);
/* At the gate of the type. */
struct gate_room wf_queues_room(const struct decide *decide, const struct queues *queues);
/* Steps wait behind a gate, and can leave from then on; if no time opens it, whoever does says
 * so. */
MUST_USE enum pawl_error wf_queues_readied(struct decide *decide, const struct queues *queues,
                                           const struct gate_room *room);

/* As good as new when there is no row. */
MUST_USE enum pawl_error wf_lane_get(struct decide *decide, const struct queues *queues,
                                     struct bytes key, struct gate_lane *lane_out);
/* It is listed where it belongs now, and kept if there is something to remember. */
MUST_USE enum pawl_error wf_lane_settle(struct decide *decide, const struct queues *queues,
                                        struct bytes key, struct gate_lane *lane);

/* Returns true if a new step would leave its queue immediately and affect only the type's gate, so
 * that it need not join the queue. */
bool wf_queues_are_clear(const struct decide *decide, const struct queues *queues);
/* The step begins to wait, in the queue of its key. arguments: its own. */
MUST_USE enum pawl_error wf_queue_join(struct decide *decide, struct queues *queues,
                                       struct bytes arguments, struct step_row *step);
/* Describes the doubt about a step that is still astray after it has joined its queue. */
MUST_USE enum pawl_error wf_queue_key_doubt(struct decide *decide, const struct queues *queues,
                                            struct bytes arguments, struct doubt *doubt_out);
/* What keeps a step that is ready from leaving. */
enum queue_hold {
    QUEUE_FREE,   /* nothing but workers, nor has anything else since it came */
    QUEUE_HELD,   /* a gate does, or may have */
    QUEUE_BROKEN, /* a breaker that is open */
};
MUST_USE enum pawl_error wf_queue_hold(struct decide *decide, const struct run *run,
                                       const struct step_row *step, enum queue_hold *hold_out);
/* step->queued, decoded; zeroed: it has none. */
MUST_USE enum pawl_error wf_queued_read(struct decide *decide, const struct step_row *step,
                                        struct queued *queued_out);
MUST_USE enum pawl_error wf_queued_put(struct decide *decide, const struct queued *queued,
                                       struct step_row *step);
/* It began to wait when keys were found otherwise, or not at all. */
bool wf_queued_is_astray(const struct queues *queues, const struct queued *queued);

/* A step that begins to wait under this key of TABLE_READY waits for no breaker (shed.h). */
MUST_USE enum pawl_error wf_queue_fail_fast(struct decide *decide, const struct run *run,
                                            const struct step_row *step, struct bytes key);
/* The first such steps whose keys begin so. */
MUST_USE enum pawl_error wf_queue_failing_fast(struct decide *decide, struct bytes prefix,
                                               size_t max, struct row *rows_out, size_t *count_out);
/* All of those fail, in decisions that follow this one at once. */
MUST_USE enum pawl_error wf_queue_shed(struct decide *decide, struct bytes prefix);
/* The same, unless there were none before this decision. */
MUST_USE enum pawl_error wf_queue_shed_if_any(struct decide *decide, struct bytes prefix);

enum { LIMIT_PAIRS = 7 };
/* For answers: namespace, type, limits, declaredBy, setAt, isPaused and pausedKeys. type: by
 * dispatch's name. */
void wf_limit_pack(struct buffer *out, struct bytes type, const struct limit *limit);

#endif
