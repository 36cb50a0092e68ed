/* Batches: what their rows say, for those who change them and for who only reads. */
#ifndef PAWL_WORKFLOW_RUN_BATCH_H
#define PAWL_WORKFLOW_RUN_BATCH_H

#include "workflow/rows/batch.h"
#include "workflow/run/decision/decide.h"

struct batch {
    struct bytes key; /* of both rows */
    struct id128 id;
    struct batch_row row;
    struct batch_progress progress; /* of one that has ended as well */
};

/* PAWL_E_NOT_FOUND: there is none in the namespace. */
MUST_USE enum pawl_error wf_batch_get(struct changes *changes, struct bytes namespace_name,
                                      struct id128 id, struct batch *batch_out);
/* How far it has come; as its state says, it has ended. */
MUST_USE enum pawl_error wf_batch_put(struct decide *decide, struct batch *batch);
/* A run_releaser. The batch takes one run in each decision, however many there are. */
MUST_USE enum pawl_error wf_batch_release(struct decide *decide, struct run *run,
                                          struct bytes cause);
/* For answers, the pairs of a map that the caller begins. */
void wf_batch_pack(struct buffer *out, const struct batch *batch);

#endif
