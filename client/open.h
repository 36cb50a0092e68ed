/* Opening and closing a handle, for the programs of this project. */
#ifndef PAWL_CLIENT_OPEN_H
#define PAWL_CLIENT_OPEN_H

#include "client/pawl.h"
#include "proto/base/bytes.h"

/* Like pawl_open, but the answers, and the event types of pawl_events, have the names of the wire
 * (names/names.h). Each program converts what it publishes. */
PAWL_MUST_USE enum pawl_error handle_open_raw(const struct pawl_options *options,
                                              struct pawl **pawl_out, struct pawl_diag *diag);

/* The same for requests to one member, whose client address replaces `options->nodes`. A
 * caller with a local socket has no key for that address, so its node forwards the connection. */
enum pawl_error handle_open_member(const struct pawl_options *options, uint64_t node,
                                   const char *address, struct pawl **pawl_out,
                                   struct pawl_diag *diag);

/* Like handle_open_raw, and ties the handle to a browser session: after that has logged out, the
 * nodes reject the handle. `login` may be none. */
enum pawl_error handle_open_login(const struct pawl_options *options, struct id128 login,
                                  struct pawl **pawl_out, struct pawl_diag *diag);

/* Returns whether release 0.8.0 printed legacy names for the handle's caller. That is false until a
 * node has answered. */
bool handle_had_legacy_names(const struct pawl *pawl);

/* Like pawl_close. Also appends the member addresses that the handle has learnt, as
 * "host:port,host:port", unless members_out is NULL. */
void handle_close(struct pawl *pawl, struct buffer *members_out);

#endif
