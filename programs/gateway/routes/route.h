/* What the handlers of this folder share. A handler turns a validated request into libpawl calls;
 * the response schema gives the answer its public form. */
#ifndef PAWL_GATEWAY_ROUTE_H
#define PAWL_GATEWAY_ROUTE_H

#include "client/pawl.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/request.h"
#include "programs/gateway/routes/handlers.def"

/* Returns the last segment of the operation's path, such as "pause". */
const char *route_action(const struct request *request);
bool route_action_is(const struct request *request, const char *action);
/* Returns a string member of the body, or NULL. */
const char *body_text(struct request *request, const char *key);
/* Returns a member of the body as JSON text, or NULL. */
const char *body_json(struct request *request, const char *key);
/* Returns the strings of an array in the body, allocated in the request's arena. */
const char **body_texts(struct request *request, const char *key, size_t *count_out);
/* Returns the options of a list call, with the parameters `limit` and `after`. */
struct pawl_list route_page(struct request *request);
/* Returns a packed value as JSON text in the request's arena, and frees the buffer. Returns NULL
 * after failing the request if there is no memory. */
const char *route_take_json(struct request *request, struct buffer *value);
/* Allocates request->state, zeroed. Returns NULL after failing the request. */
void *route_state(struct request *request, size_t size);
/* Fails the request with the text in request->diag. */
void route_fail(struct request *request, enum pawl_error error);
/* Checks an answer of pawl_whoami for a permission in the path's namespace. Returns false after
 * failing the request. */
bool route_permits(struct request *request, struct pawl_answer *whoami, const char *permission);
/* Replies with the only item of the answer's array `key`, or with 404 and `missing`. */
void route_relay_item(struct request *request, struct pawl_answer *answer, const char *key,
                      const char *missing);

#endif
