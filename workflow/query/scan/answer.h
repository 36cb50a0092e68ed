/* What the answers to reads share. Private to this room. */
#ifndef PAWL_WORKFLOW_QUERY_ANSWER_H
#define PAWL_WORKFLOW_QUERY_ANSWER_H

#include "proto/base/limits.h"
#include "workflow/filter/status.h"
#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"
#include "workflow/run/decision/command.h"

struct query {
    struct engine *engine;
    struct changes rows; /* nothing is changed: it reads and decodes */
    struct arena *arena;
    struct buffer *scratch;
    struct pawl_diag *diag;
    struct reason reason; /* of an error */
    uint32_t level;       /* the cluster version */
};

/* Like diag_fail on the query's diag, with a reason. */
#define query_fail(query, error, reason_, ...)                                                     \
    ((query)->reason = (reason_), diag_fail((query)->diag, (error), __VA_ARGS__))

/* A run that a target names. */
struct query_run {
    struct id128 id;
    struct run_row row;
};
/* A stored value of a run; values: those of its header. Number 0 is null. */
MUST_USE enum pawl_error query_value(struct query *query, struct id128 run,
                                     const struct list *values, uint32_t number,
                                     struct bytes *value_out);
/* namespace, workflowId, run, definition, version, status, startedAt and endedAt (null while it
 * runs): 8 pairs. */
void query_head_pack(struct buffer *out, const struct query_run *run);
static inline bool query_has_attributes(const struct query_run *run)
{
    return run->row.has_attributes || run->row.changed_attributes.size > 0;
}
/* Packs the pair `attributes`, with the current ones, if query_has_attributes. */
MUST_USE enum pawl_error query_attributes_pack(struct query *query, const struct query_run *run);
/* How many rows have keys that begin with prefix, up to max. */
MUST_USE enum pawl_error query_count(struct query *query, enum row_table table, struct bytes prefix,
                                     uint32_t max, uint32_t *count_out);
/* Advances `name` to the next namespace that has a row in the table. An empty name is before the
 * first namespace and after the last. */
MUST_USE enum pawl_error query_namespace_next(const struct view *view, struct arena *arena,
                                              enum row_table table, struct bytes *name);
/* The number with which a place as text begins, at most so large; it and the hyphen behind it are
 * taken off. False: it does not begin with one. */
bool query_number_take(struct bytes *text, uint64_t most, uint64_t *number_out);
/* Events, as histories and feeds tell them (event.c). The value that one names takes the place of
 * the name; it lasts as long as the journal of its run. */
MUST_USE enum pawl_error query_event_value(struct query *query, const struct query_run *run,
                                           struct journal_event *event);
/* The same for display. If an earlier release deleted the value, the event's detail says so. */
MUST_USE enum pawl_error query_event_shown(struct query *query, const struct query_run *run,
                                           struct journal_event *event);
/* What every event has: 2 pairs. */
void query_event_begin(struct buffer *out, const struct journal_event *event, uint64_t time_us);
/* Whatever else this one says, packed pair by pair. */
MUST_USE enum pawl_error query_event_pairs(struct query *query, const struct journal_event *event,
                                           struct bytes *pairs_out, uint32_t *count_out);
MUST_USE enum pawl_error query_answer_take(struct query *query, size_t begin,
                                           struct bytes *answer_out);

MUST_USE enum pawl_error query_show(struct query *query, const struct query_run *run,
                                    struct bytes *answer_out); /* show.c */
/* Returns PAWL_E_NOT_READY, and the answer too, while the reply can still come. */
MUST_USE enum pawl_error query_reply(struct query *query, struct query_run *run,
                                     const struct msg_target *target,
                                     struct bytes *answer_out); /* reply.c */
/* body: of INCIDENTS. */
MUST_USE enum pawl_error query_incidents(struct query *query, struct bytes body,
                                         struct bytes *answer_out); /* incidents.c */
MUST_USE enum pawl_error query_tasks(struct query *query, enum request_kind kind, struct bytes body,
                                     struct bytes *answer_out); /* inbox.c */
MUST_USE enum pawl_error query_requests(struct query *query, enum request_kind kind,
                                        struct bytes body,
                                        struct bytes *answer_out); /* requests.c */
/* body: of RETENTION. */
MUST_USE enum pawl_error query_retention(struct query *query, struct bytes body,
                                         struct bytes *answer_out); /* retention.c */
/* namespace_name: empty: all. */
MUST_USE enum pawl_error query_steps(struct query *query, const struct msg_list *list,
                                     struct bytes *answer_out); /* steps.c */
/* Of the type that `definition` names, with those of its keys that come behind `after`; or of all,
 * without keys. PAWL_E_NOT_FOUND. */
MUST_USE enum pawl_error query_limits(struct query *query, const struct msg_list *list,
                                      struct bytes *answer_out); /* limits.c */
/* Why a step that waits may not leave, as a sentence, and until when (0: no time says); no bytes:
 * its type's limits do not hold it. type: by dispatch's name. */
MUST_USE enum pawl_error query_hold(struct query *query, struct bytes type,
                                    const struct step_row *step, struct bytes *says_out,
                                    uint64_t *until_us_out, bool *is_paused_out); /* limits.c */
struct wait;
/* Fills in the wait of a run for its workflow ID or for a slot. */
MUST_USE enum pawl_error query_queue_wait(struct query *query, const struct query_run *run,
                                          struct wait *wait); /* limits.c */
MUST_USE enum pawl_error query_schedules(struct query *query, const struct msg_list *list,
                                         struct bytes *answer_out); /* schedules.c */
MUST_USE enum pawl_error query_quotas(struct query *query, struct bytes namespace_name,
                                      struct bytes *answer_out); /* quotas.c */
/* body: of BATCHES. */
MUST_USE enum pawl_error query_batches(struct query *query, struct bytes body,
                                       struct bytes *answer_out); /* batches.c */
/* What wf_why_tell (why.h) makes sentences of. */
MUST_USE enum pawl_error query_why(struct query *query, const struct query_run *run,
                                   struct bytes *answer_out); /* why.c */
/* The newest events between the target's `after` and `before`. */
MUST_USE enum pawl_error query_history(struct query *query, const struct query_run *run,
                                       const struct msg_target *target,
                                       struct bytes *answer_out); /* history.c */
/* What another run that goes on from that step has to go through again, a struct past as bytes.
 * If `wanted` is empty, it is the whole history, and the query's arena needs a limit. */
MUST_USE enum pawl_error query_past(struct query *query, const struct query_run *run,
                                    struct bytes wanted, struct bytes *answer_out); /* past.c */
MUST_USE enum pawl_error query_find(struct query *query, const struct msg_list *list,
                                    struct bytes *answer_out); /* find.c */
MUST_USE enum pawl_error query_definition_list(struct query *query, const struct msg_list *list,
                                               struct bytes *answer_out); /* definitions.c */
MUST_USE enum pawl_error query_definition_show(struct query *query,
                                               const struct msg_definition *wanted,
                                               struct bytes *answer_out); /* definitions.c */
MUST_USE enum pawl_error query_credentials(struct query *query, const struct msg_list *list,
                                           struct bytes *answer_out); /* credentials.c */
MUST_USE enum pawl_error query_audit(struct query *query, const struct msg_list *list,
                                     struct bytes *answer_out); /* credentials.c */
/* Gives an event `turn-accepted` its turn as the value. Leaves other events as they are. */
MUST_USE enum pawl_error query_event_turn(struct query *query, const struct query_run *run,
                                          struct journal_event *event);

#endif
