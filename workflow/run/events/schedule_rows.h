/* The rows of schedules, and when what they say is due next. */
#ifndef PAWL_WORKFLOW_RUN_SCHEDULE_ROWS_H
#define PAWL_WORKFLOW_RUN_SCHEDULE_ROWS_H

#include "workflow/definition/clauses/schedule.h"
#include "workflow/run/eval/run.h"

/* Numbers in the keys of its timers. */
enum { SCHEDULE_TIMER = 1, SCHEDULE_FILL_TIMER = 2, SCHEDULE_QUOTA_TIMER = 3 };
/* What a workflow ID has after the name of its schedule. */
enum { SCHEDULE_SUFFIX_BYTES = sizeof "@2026-01-01T00:00:00.000Z" - 1 };

struct schedule_place {
    struct bytes namespace_name, name; /* DEFINITION, or DEFINITION:KEY if a client has set it */
};

struct bytes schedule_definition(const struct schedule_place *place);
bool schedule_has_key(const struct schedule_place *place);
/* Returns the key of its row. In a namespace, the schedules of the definitions come first, so
 * that thousands of others do not push them off the first page. */
struct bytes key_schedule(struct arena *arena, const struct schedule_place *place);
struct schedule_place key_schedule_place(struct bytes key);
/* Returns the prefix of the rows of all schedules with a key that the definition has. */
struct bytes key_schedules_of(struct arena *arena, struct bytes namespace_name,
                              struct bytes definition);

/* PAWL_E_NOT_FOUND: it has none. */
MUST_USE enum pawl_error wf_schedule_get(struct decide *decide, const struct schedule_place *place,
                                         struct schedule_row *row_out);
MUST_USE enum pawl_error wf_schedule_put(struct decide *decide, const struct schedule_place *place,
                                         const struct schedule_row *row);
/* It is due then, and at no other time; 0: not at all. The row is not put. */
MUST_USE enum pawl_error wf_schedule_arm(struct decide *decide, const struct schedule_place *place,
                                         struct schedule_row *row, uint64_t next_us);
/* Sets the timer at which the backfill continues. The row is not put. */
MUST_USE enum pawl_error wf_schedule_fill_arm(struct decide *decide,
                                              const struct schedule_place *place,
                                              struct schedule_row *row, uint64_t due_us);
/* Lists the ids of the open runs among the newest one and those that it overlapped, oldest first.
 */
MUST_USE enum pawl_error
wf_schedule_open_runs(struct decide *decide, const struct schedule_row *row, struct list *runs_out);
/* That list is not empty. */
MUST_USE enum pawl_error
wf_schedule_is_running(struct decide *decide, const struct schedule_row *row, bool *is_running_out);
/* Of the run that begins for a cause, a time or an event: the same for the same. */
struct id128 wf_schedule_request(struct id128 schedule, struct bytes cause);
/* For answers; schedule: what its definition says. The caller packs extra_count more pairs. */
void wf_schedule_pack(struct buffer *out, const struct schedule_place *place,
                      const struct schedule_row *row, const struct schedule *schedule,
                      uint32_t extra_count);
/* A run that had begun by itself has ended: that may be what its schedule waits for. */
MUST_USE enum pawl_error wf_schedule_goes_on(struct decide *decide, const struct run *run);

#endif
