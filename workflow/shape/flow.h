/* The inferred shapes of a definition, as JSON Schema. */
#ifndef PAWL_WORKFLOW_SHAPE_FLOW_H
#define PAWL_WORKFLOW_SHAPE_FLOW_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

struct data_flow;
struct definition;

/* The result lives in `arena` and borrows from the definition. If the analysis exceeds its limits,
 * every shape is unknown. Returns PAWL_OK or PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error data_flow_infer(const struct definition *definition, struct arena *arena,
                                         const struct data_flow **flow_out);

/* Each appends one self-contained schema as a value; `{}` means unknown. */
void data_flow_output_schema(const struct data_flow *flow, struct buffer *out);
/* Covers the arguments of all calls and compensations of the step type. */
void data_flow_arguments_schema(const struct data_flow *flow, struct bytes step_type,
                                struct buffer *out);

/* Appends the HTTP API's DefinitionShapes. `flow` is NULL for an invalid definition. Returns
 * PAWL_OK or PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error data_flow_pack(const struct data_flow *flow, struct arena *arena,
                                        struct buffer *out);

#endif
