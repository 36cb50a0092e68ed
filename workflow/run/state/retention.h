/* How long a run is kept that has ended: by the rules of its namespace. Without any, for ever. */
#ifndef PAWL_WORKFLOW_RUN_RETENTION_H
#define PAWL_WORKFLOW_RUN_RETENTION_H

#include "workflow/run/decision/decide.h"

enum owed_kind { OWED_COMPENSATIONS, OWED_SIGNALS, OWED_OUTCOMES, OWED_KINDS };
struct owed_work {
    uint32_t counts[OWED_KINDS];
    bool has_any;
};
/* Returns the work that is lost if this finished run is deleted. */
struct owed_work wf_owed_work(const struct run_row *row);

/* The rules of a namespace; without any there are none to tell. */
MUST_USE enum pawl_error wf_retention_get(struct decide *decide, struct bytes namespace_name,
                                          struct retention_row *row_out);
/* A run is deleted, whose newest event is in that entry: who follows events (query/events.c) is
 * told up to where some may be missing. */
MUST_USE enum pawl_error wf_retention_forgot(struct decide *decide, struct bytes namespace_name,
                                             uint64_t index);
/* Call this when a run is deleted because an archive has it. */
MUST_USE enum pawl_error wf_retention_note_archiving(struct decide *decide,
                                                     struct bytes namespace_name);
/* Returns whether an archive can have a run of the namespace that started at that time or later. */
bool wf_may_have_archived(const struct retention_row *row, uint64_t started_us);
/* Until when at least, by these rules; UINT64_MAX: for ever. */
uint64_t wf_retention_ends_us(const struct retention_row *row, struct bytes definition,
                              uint64_t ended_us);
/* The same of a run that has ended, by the rules of now. */
MUST_USE enum pawl_error wf_kept_until(struct decide *decide, const struct run_row *row,
                                       uint64_t *until_us_out);
/* The run is looked at again then; UINT64_MAX: never. */
MUST_USE enum pawl_error wf_expiry_put(struct decide *decide, struct id128 run, uint64_t until_us);
/* Call this when a run's unknown outcomes have changed. A finished run that has none left is no
 * longer kept like a failed one. */
MUST_USE enum pawl_error wf_expiry_renew(struct decide *decide, struct id128 run,
                                         const struct run_row *row);
/* {namespace, rules: [{definition, keepSeconds}], inForce}; definition null: all others;
 * keepSeconds null: for ever. */
void wf_retention_pack(struct buffer *out, struct bytes namespace_name,
                       const struct retention_row *row);
/* Packs one rule, with keepFailedSeconds if it is set, and the namespace unless it is empty. */
void wf_retention_rule_pack(struct buffer *out, struct bytes namespace_name,
                            const struct retention_rule *rule);

#endif
