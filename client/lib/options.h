/* Structs of options, which begin with their size: programs of any version and a library of any
 * version go together. */
#ifndef PAWL_CLIENT_OPTIONS_H
#define PAWL_CLIENT_OPTIONS_H

#include <stddef.h>

#include "proto/base/error.h"
#include "proto/repairs/repair_options.h"

/* Copy what is given, of the caller's size, over the defaults in options, of this library's size
 * size. given NULL: the defaults stay. PAWL_E_INVALID: the size was not set. PAWL_E_UNSUPPORTED: it
 * asks for something that only a newer library has. */
MUST_USE enum pawl_error options_take(void *options, size_t size, const void *given,
                                      struct pawl_diag *diag);

/* Of texts that may be left out: "" is a mistake, mostly a variable that was not set. what names
 * it: "the workflow id". PAWL_E_INVALID. */
MUST_USE enum pawl_error text_given_check(const char *text, const char *what,
                                          struct pawl_diag *diag);

/* For a name that creates or selects something by exact match, where an invisible character at
 * either end would silently mean something else. text may be NULL. Returns PAWL_E_INVALID. */
MUST_USE enum pawl_error text_edges_check(const char *text, const char *what,
                                          struct pawl_diag *diag);

/* Adds `options_json`, which may be NULL, to a message that has the released members, and sets
 * `required_level`. The message then points into `storage`. */
MUST_USE enum pawl_error repair_complete(struct msg_control *message, enum repair_scope scope,
                                         const char *options_json, struct buffer *storage,
                                         struct pawl_diag *diag);

#endif
