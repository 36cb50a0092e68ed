#include "programs/gateway/bindings.h"

#include "programs/gateway/handlers.def"

#undef HANDLER
#define HANDLER(operation_id, function) {#operation_id, function},

const struct binding bindings[] = {
#include "programs/gateway/handlers.def"
    {NULL, NULL},
};

request_handler binding_find(const char *operation_id)
{
    const struct binding *binding = bindings;
    while (binding->operation_id != NULL && strcmp(binding->operation_id, operation_id) != 0)
        binding++;
    return binding->handler;
}
