/* P10: what was read is what the log says, as of the index that the answer names. */
#ifndef TESTS_SIM_READS_H
#define TESTS_SIM_READS_H

#include "tests/sim/check/cluster/ledger.h"

/* Ask the chain as of an index, as a node would its store; the answer is valid until the next. */
enum pawl_error reads_ask(struct sim *sim, uint64_t index, enum request_kind kind,
                          struct bytes body, struct bytes *answer_out);
const char *reads_kind_name(enum request_kind kind);
bool reads_is_one(enum request_kind kind);
/* The answer to one has come. */
void reads_answered(struct sim *sim, const struct operation *operation,
                    const struct client_output *answer);

#endif
