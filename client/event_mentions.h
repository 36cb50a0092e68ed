/* A read for the sweep of stored files. It is not a part of libpawl's public interface. */
#ifndef PAWL_CLIENT_EVENT_MENTIONS_H
#define PAWL_CLIENT_EVENT_MENTIONS_H

#include "client/pawl.h"

/* Reads a page of the kept events of the handle's namespace, or of all if it has none. `after` is
 * "" for the first page, and then the `next` of the previous one.
 *
 * Answer: mentions, a string with each sequence of digits that is long enough to contain a file's
 * ID; and next, which is "" on the last page. */
enum pawl_error event_mentions_read(struct pawl *pawl, const char *after,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag);

#endif
