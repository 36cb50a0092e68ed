/* Replies with a value that has handles. libpawl restores it and writes its JSON on a thread.
 *
 * The memory for both is claimed first. A request waits for that room, up to the request timeout.
 */
#ifndef PAWL_GATEWAY_LARGE_REPLY_H
#define PAWL_GATEWAY_LARGE_REPLY_H

#include "client/values/restoration.h"
#include "programs/gateway/http/request.h"

/* Sends the restored value with status 200, between `source->json_prefix` and the suffix, which is
 * a constant. Replaces the handler's state; it must not have called request_on_end. */
void large_reply(struct request *request, const struct restoration *source, const char *suffix);

/* Like request_reply for the result of a run, whose `output` has handles. */
void large_reply_result(struct request *request, struct bytes result);

#endif
