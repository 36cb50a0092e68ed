/* Which schema of the HTTP API describes the answer to a request. */
#ifndef PAWL_CLIENT_ANSWER_SCHEMA_H
#define PAWL_CLIENT_ANSWER_SCHEMA_H

#include "client/names/names.h"
#include "proto/messages/client_messages.h"

/* Returns the schema of a successful answer. `message` has the schema of the request's body. */
enum api_schema answer_schema(enum request_kind kind, const void *message);
/* Returns the schema of the value that comes with an error. */
enum api_schema rejection_schema(enum pawl_error error);

#endif
