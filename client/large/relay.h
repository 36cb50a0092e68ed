/* Large values for the programs of this tree that pass them on, or that must bound their memory. */
#ifndef PAWL_CLIENT_RELAY_H
#define PAWL_CLIENT_RELAY_H

#include "client/pawl.h"
#include "client/values/restoration.h"

/* Applies to the later calls of a scope from pawl_scope. */
void relay_set(struct pawl *scope, const struct relay *relay);

/* Answers with the whole value, like any other call. PAWL_E_LIMIT above RESTORED_BYTES_MAX. */
enum pawl_error relay_restore(struct pawl *pawl, const struct restoration *restoration,
                              struct pawl_answer **answer_out, struct pawl_diag *diag);

#endif
