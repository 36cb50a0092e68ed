/* `call: model.NAME`: one answer of a model that speaks OpenAI-compatible chat completions. */
#ifndef PAWL_CONNECT_MODEL_MODEL_H
#define PAWL_CONNECT_MODEL_MODEL_H

#include "programs/connect/model/provider.h"

/* Adds the tokens of every response to the provider's counters, also if the call fails. */
MUST_USE enum pawl_error model_run(struct call *call, struct provider *provider,
                                   struct buffer *output);

#endif
