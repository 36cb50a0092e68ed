/* The values of a run: inputs, outputs, faults and its context, by their numbers. */
#ifndef PAWL_WORKFLOW_RUN_VALUE_H
#define PAWL_WORKFLOW_RUN_VALUE_H

#include "workflow/expression/expression.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/storage/slot.h"

#define VALUE_INLINED_BYTES_MAX 1024 /* of a value in a header; public for tests */

/* Bytes of a value; number 0 is null. */
MUST_USE enum pawl_error wf_value_get(struct decide *decide, struct run *run, uint32_t number,
                                      struct bytes *value_out);
/* The same without encoding a deferred value. */
MUST_USE enum pawl_error wf_value_peek(struct decide *decide, struct run *run, uint32_t number,
                                       struct series_value *value_out);
/* Like wf_value_get, but a large patch that is not assembled yet gives its size and data NULL.
 * Assembling copies the value, which a loop must not do for each of its items. */
MUST_USE enum pawl_error wf_value_get_lazily(struct decide *decide, struct run *run,
                                             uint32_t number, struct bytes *value_out);
/* Returns true for such a patch. */
bool wf_value_is_lazy(const struct run *run, uint32_t number);
enum { LAZY_BYTES_MIN = 4096 };
/* The element of an array that begins at that byte. Its end is looked for once, however many
 * expressions name it. */
MUST_USE enum pawl_error wf_value_element(struct decide *decide, struct run *run, uint32_t number,
                                          uint32_t at, struct bytes *element_out);
MUST_USE enum pawl_error wf_value_add(struct decide *decide, struct run *run, struct bytes value,
                                      uint32_t *number_out);
/* The same for a result of run->series. */
MUST_USE static inline enum pawl_error wf_value_add_deferred(struct decide *decide, struct run *run,
                                                             struct series_value value,
                                                             uint32_t *number_out)
{
    TRY(wf_value_add(decide, run, value.bytes, number_out));
    run->slots[run->slot_count - 1].deferred = value.deferred;
    return PAWL_OK;
}
/* The same for the input and what steps return. One that is large is written once: it lasts, and
 * the journal and the arguments of steps name it. */
MUST_USE enum pawl_error wf_value_receive(struct decide *decide, struct run *run,
                                          struct bytes value, uint32_t *number_out);
/* Keeps a value for as long as the run, because a history event refers to it by number. */
void wf_value_retain(struct run *run, uint32_t number);
/* Like wf_value_get, for a retained value that the header may no longer list. */
MUST_USE enum pawl_error wf_value_recall(struct decide *decide, struct run *run, uint32_t number,
                                         struct bytes *value_out);
/* Returns the number of the value whose memory this is, or 0. */
uint32_t wf_value_shared(const struct run *run, struct bytes value);
/* The lasting value that has these bytes; 0: none is known. */
uint32_t wf_value_lasting(const struct run *run, struct bytes value);

/* What the header of a run that is loaded knows of its values; their bytes come when they are asked
 * for. */
void wf_values_open(struct decide *decide, struct run *run);
/* Returns a slot for each value of a header. `is_named` is set if the header refers to it. */
void wf_header_values_mark(struct decide *decide, const struct run_row *header,
                           const struct slot **slots_out);
/* Takes over the two lists of values of a struct paged_operation. */
MUST_USE enum pawl_error wf_values_page_in(struct decide *decide, struct run *run, struct list own,
                                           struct list pinned);
/* Forget values that nothing names; returns the bytes of the others, and of those among them that
 * have no row yet. */
struct values_bytes {
    size_t live, unsaved;
};
struct values_bytes wf_values_sweep(struct run *run);
/* Named values and those that last get rows, the rows of the others go. */
MUST_USE enum pawl_error wf_values_finish(struct decide *decide, struct run *run);

#endif
