/* The records in which the connectors of a namespace share what they know about a login. */
#ifndef PAWL_CONNECT_LOGIN_RECORD_H
#define PAWL_CONNECT_LOGIN_RECORD_H

#include "programs/connect/call/call.h"

struct login_record {
    const char *type;  /* a step type that this connector serves */
    struct bytes name; /* empty: the record is the type's problem, which `why` shows */

    uint64_t version, age_ms;
    struct buffer value; /* which the caller frees */
};

/* Replaces the version that was read last with `value`, or only reads if `value` is empty. Returns
 * PAWL_E_CONFLICT if another connector has written since, PAWL_E_TIMEOUT if a later attempt can
 * succeed, and PAWL_E_UNSUPPORTED if the cluster does not store the record. */
MUST_USE enum pawl_error login_record_exchange(struct call *call, struct login_record *record,
                                               struct bytes value, struct pawl_diag *diag);

/* Records why the type takes no steps, or with "", that it takes them. Returns false if a later
 * attempt can succeed. */
bool login_problem_publish(struct connector *connector, const char *type, const char *problem);

#endif
