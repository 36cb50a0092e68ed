/* Binds operations to the handlers of handlers.def. */
#ifndef PAWL_GATEWAY_BINDINGS_H
#define PAWL_GATEWAY_BINDINGS_H

#include "programs/gateway/http/request.h"

struct binding {
    const char *operation_id; /* NULL ends the list */
    request_handler handler;
};

/* Declared here for tests. */
extern const struct binding bindings[];

/* Returns NULL if the operation has no handler. */
request_handler binding_find(const char *operation_id);

#endif
