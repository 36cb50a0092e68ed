/* Finds the headers that would be idempotency keys without an identity, below LEVEL_DOUBTS. From
 * then on, a missing part stops the run instead.
 *
 * With `Idempotency-Key: ${ .order }-${ $item.id }`, a missing `$item.id` gives every item the same
 * key. The run therefore remembers each header that has a missing value, and that header is lost
 * when a second step has the same text, or another awaited child of the same parent has sent that
 * text with other arguments. */
#ifndef PAWL_WORKFLOW_RUN_ARGUMENTS_LOST_KEYS_H
#define PAWL_WORKFLOW_RUN_ARGUMENTS_LOST_KEYS_H

#include "workflow/run/arguments/argument_check.h"

/* Packs the pair NOTE_SHARED_KEYS (proto/reasons/argument_notes.h) for a write, unless it is empty.
 * Also warns if an earlier item of the task has had a key with other arguments. */
MUST_USE enum pawl_error wf_lost_keys_find(struct decide *decide, struct run *run,
                                           struct computed_arguments computed,
                                           const struct step_row *step, struct buffer *out);

#endif
