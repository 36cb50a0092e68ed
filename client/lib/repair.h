/* The part of pawl_control() and pawl_batch() that follows from the declared options. */
#ifndef PAWL_CLIENT_LIB_REPAIR_H
#define PAWL_CLIENT_LIB_REPAIR_H

#include "proto/messages/repair_options.h"

/* Adds `options_json`, which may be NULL, to a message that has the released members, and sets
 * `required_level`. The message then points into `storage`. */
MUST_USE enum pawl_error repair_complete(struct msg_control *message, enum repair_scope scope,
                                         const char *options_json, struct buffer *storage,
                                         struct pawl_diag *diag);

#endif
