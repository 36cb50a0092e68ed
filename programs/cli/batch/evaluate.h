/* The evaluation of a batch on the command line. */
#ifndef PAWL_CLI_BATCH_EVALUATE_H
#define PAWL_CLI_BATCH_EVALUATE_H

#include "programs/common/shell/session.h"

/* Prints what the batch would do, grouped by result, or else the error. */
enum exit_code batch_evaluate(struct session *session, const struct pawl_batch *batch);

#endif
