#include "programs/connect/call/callback.h"

#include <ctype.h>
#include <stdio.h>

#include "client/worker/assignment.h"
#include "proto/text/callback_token.h"
#include "runtime/mistake.h"

enum pawl_error callback_base_check(const char *base, struct pawl_diag *diag)
{
    if (base == NULL)
        return PAWL_OK;
    const char *host = strncmp(base, "https://", 8) == 0  ? base + 8
                       : strncmp(base, "http://", 7) == 0 ? base + 7
                                                          : "";
    const char *end = host;
    while (*end != '\0' && isgraph((unsigned char)*end) && *end != '?' && *end != '#')
        end++;
    if (*host != '\0' && *host != '/' && *end == '\0')
        return PAWL_OK;
    return mistake_in_option("callback-url",
                             diag_fail(diag, PAWL_E_INVALID,
                                       "--callback-url must be an address without a query, such as "
                                       "https://hooks.example.com"));
}

enum pawl_error callback_url_make(struct call *call, const char **url_out)
{
    const char *base = call->connector->callback_url;
    const char *token = assignment_callback_token(call->task);
    *url_out = NULL;
    if (token == NULL)
        return PAWL_OK;
    if (base == NULL)
        return call_refuse(call, "configuration",
                           "the step has a callback, but this connector does not know the address "
                           "of pawl hooks; set PAWL_CONNECT_CALLBACK_URL");
    size_t base_size = strlen(base);
    while (base[base_size - 1] == '/')
        base_size--;
    const size_t size = base_size + sizeof CALLBACKS_PATH + strlen(token) + 1;
    char *url = arena_alloc(&call->arena, size);
    if (url == NULL)
        return PAWL_E_NO_MEMORY;
    snprintf(url, size, "%.*s" CALLBACKS_PATH "/%s", (int)base_size, base, token);
    *url_out = url;
    return PAWL_OK;
}
