/* A document as words of a command line: running=20 breaker.wait=10s keys."acme.com".weight=3. */
#ifndef PAWL_CLI_SETTINGS_H
#define PAWL_CLI_SETTINGS_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Append the map that they build. A value is JSON if it can be, and else a text. PAWL_E_INVALID:
 * one has no value, or two set the same. */
MUST_USE enum pawl_error settings_read(const char *const *words, size_t count, struct buffer *out,
                                       struct pawl_diag *diag);
/* The words that would build a map, as a shell takes them, a space between two. */
void settings_write(struct bytes map, struct buffer *out);
/* For a command that has replaced the map `before` by `after`: warns of the settings that are gone,
 * with their values. `read_error` is the result of reading `before`, which may be empty. */
void settings_removed_warn(enum pawl_error read_error, struct bytes before, struct bytes after);

#endif
