/* An `api` resource: the address and the login of a named service. */
#ifndef PAWL_CONNECT_API_API_H
#define PAWL_CONNECT_API_API_H

#include "programs/common/resources/resources.h"
#include "programs/common/resources/secret_source.h"
#include "programs/connect/call/login.h"

enum api_login {
    API_LOGIN_NONE, /* or one in `headers` or `query` */
    API_LOGIN_KEY,
    API_LOGIN_PASSWORD,
    API_LOGIN_OAUTH,
    API_LOGIN_SESSION,
    API_LOGIN_SERVICE_ACCOUNT,
    API_LOGIN_AWS,
};

struct api_secret {
    struct bytes node; /* of the settings */
    struct secret_source source;
    bool is_public; /* it is not masked */
};

struct api {
    const char *type;       /* "api.billing" */
    struct bytes settings;  /* checked; a node of the resource file */
    const char *url;        /* without a final slash */
    bool has_final_slash;   /* as it is configured */
    const char *key_header; /* the idempotency header that the service honours; NULL: none */
    enum api_login login_kind;
    struct api_secret *secrets;
    size_t secret_count, secret_capacity;
    struct bytes description; /* the OpenAPI document; empty: none */
    const char *classify;     /* NULL: unset */
    bool has_error_if;        /* from which `classify` is compiled */
    bool is_slack;            /* and it has no `errorIf` */
    struct login *login;
};

/* Returns PAWL_E_INVALID with FILE:LINE:COLUMN in the document's message. */
MUST_USE enum pawl_error api_read(const struct document *document, const struct resource *resource,
                                  struct api *api_out);

/* Returns the settings with the current value of each secret in its place, and adds those values to
 * `masks`. Returns PAWL_E_INVALID if one is missing. */
MUST_USE enum pawl_error api_settings_fill(const struct api *api, struct arena *arena,
                                           struct masks *masks, struct bytes *settings_out,
                                           struct pawl_diag *diag);

#endif
