/* What an expression states about a response, and the built-in expressions. No I/O. */
#ifndef PAWL_CONNECT_JUDGEMENT_H
#define PAWL_CONNECT_JUDGEMENT_H

#include "client/pawl.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum retry_advice {
    RETRY_NEVER,
    RETRY_BY_POLICY,
    RETRY_BY_DEFAULT,
};

struct judgement {
    bool is_stated; /* by an expression, not only by the status */
    bool is_success;
    enum pawl_effect effect; /* if the response is a failure, like the next */
    enum retry_advice retry;
    bool renews_login; /* the service has rejected the token */
};

extern const char judgement_of_slack[], judgement_of_aws[];

/* Evaluates a jq program on a response. `judgement` holds what the status implies, and the program
 * overrides it. Several outputs are the items of a batch. After an error, it is unchanged.
 * `failed_items_out`, unless NULL, gets a list of the first failed positions, if any. */
MUST_USE enum pawl_error judgement_make(const char *program, struct bytes response,
                                        struct judgement *judgement,
                                        struct buffer *failed_items_out, struct pawl_diag *diag);

#endif
