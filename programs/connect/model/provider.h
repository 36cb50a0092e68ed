/* A `model` resource: its settings, and one request to its chat completions endpoint. */
#ifndef PAWL_CONNECT_MODEL_PROVIDER_H
#define PAWL_CONNECT_MODEL_PROVIDER_H

#include "programs/common/resources/resources.h"
#include "programs/common/resources/secret_source.h"
#include "programs/connect/call/login.h"

struct provider_header {
    struct bytes name;
    const char *value; /* NULL: it is in `secret` */
    struct secret_source secret;
};

struct provider {
    const char *type; /* "model.small" */
    const char *url;  /* of chat completions; has no credentials */
    const char *model;
    bool has_key;
    struct secret_source key;
    struct provider_header *headers;
    size_t header_count;
    struct login *login;
    atomic_bool has_rejected_max_tokens;
    struct bytes options; /* a map, or empty */
    _Atomic uint64_t input_tokens, output_tokens;
};

/* Returns the first key of `options` that only the connector may set, or NULL. */
const char *provider_reserved_option(struct bytes options);
MUST_USE enum pawl_error provider_read(const struct document *document,
                                       const struct resource *resource,
                                       struct provider *provider_out);
/* Fills a zeroed login, unless the provider has no secret. */
void provider_login_init(struct provider *provider, struct login *login);
/* Posts `body` and returns the value of a successful response. Any other response fails the call
 * with the provider's own message, except that PAWL_E_UNSUPPORTED asks for a body that has
 * max_completion_tokens instead of max_tokens. */
MUST_USE enum pawl_error provider_post(struct call *call, const struct provider *provider,
                                       struct bytes body, struct bytes *response_out);
/* Returns true if provider_post has failed the call with a `response` that may be about the
 * request's `response_format`. */
bool provider_may_reject_format(const struct call *call, struct bytes response);

#endif
