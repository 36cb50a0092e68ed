/* A poll is its worker's heartbeat, so it never carries a large input. The step has a reference
 * instead, with which the worker fetches the input through any gateway.
 *
 * The reference is the stored input in base64. It proves nothing: the leader gives a chunk only to
 * the worker that holds a fence of a run with that member. */
#ifndef PAWL_GATEWAY_OMITTED_INPUT_H
#define PAWL_GATEWAY_OMITTED_INPUT_H

#include "proto/value/value.h"

/* Appends the answer to a poll, in which each input that has handles is omitted. */
void inputs_omit(struct bytes answer, struct buffer *out);
/* Appends the stored input of a reference. Returns PAWL_E_INVALID if it is none. */
MUST_USE enum pawl_error input_reference_read(struct bytes reference, struct buffer *input_out,
                                              struct pawl_diag *diag);

#endif
