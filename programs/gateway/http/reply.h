/* The parts of replying that streams and files need in addition to request.h. */
#ifndef PAWL_GATEWAY_REPLY_H
#define PAWL_GATEWAY_REPLY_H

#include "programs/gateway/http/request.h"

/* Adds Content-Type, and the headers that every response has. content_type may be NULL. */
void reply_headers_add(struct request *request, const char *content_type);
/* Appends the value as JSON, as seen through the shape. */
void reply_project(struct request *request, const struct shape *shape, struct bytes value,
                   struct buffer *json_out);
/* Sends JSON with status 200, and takes the buffer, whose memory was claimed in advance. */
void reply_large_take(struct request *request, struct buffer *json);
/* Appends the problem as JSON. */
void problem_write(const struct request *request, const struct problem *problem,
                   struct buffer *json_out);

#endif
