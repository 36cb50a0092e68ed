/* The file of pawl hooks, as docs/guides/webhooks.md describes it. Immutable once read, apart from
 * the counters. */
#ifndef PAWL_HOOKS_CONFIG_H
#define PAWL_HOOKS_CONFIG_H

#include <stdatomic.h>

#include "programs/common/resources/secret_source.h"
#include "programs/common/rules/rule.h"
#include "programs/hooks/signature.h"
#include "proto/text/callback_token.h"

struct file_store;

enum { SECRETS_MAX = 2 };

/* Forms are read wherever JSON is. A sender of multipart forms may also send those two. */
enum body_format { BODY_JSON, BODY_XML, BODY_MULTIPART, BODY_FILE };

/* A path of `in`, or that of all callbacks, which has no rules. */
struct endpoint {
    const char *path;
    const char *namespace_name; /* NULL: that of the server's handle */
    struct pawl *pawl;          /* for that namespace; set before the server starts */
    struct file_store *store;   /* likewise */
    bool logs_payloads;         /* likewise */
    struct scheme scheme;
    size_t body_bytes_max;
    enum body_format body;
    bool has_local_names;     /* in XML */
    struct bytes query_names; /* a list of the parameters that rules see; empty: none */
    const char *challenge;    /* the query parameter that is echoed; NULL: none */
    struct secret_source secrets[SECRETS_MAX];
    size_t secret_count;
    struct in_rule *rules;
    size_t rule_count, rule_capacity;

    _Atomic uint64_t counts[VERDICT_COUNT];
    _Atomic uint64_t logged_s[VERDICT_COUNT]; /* when each was last logged */
};

struct config {
    struct arena arena;
    const char *namespace_name; /* NULL: the connection's */
    struct endpoint *endpoints;
    size_t endpoint_count;
    struct endpoint *callbacks; /* one of `endpoints`; NULL: they are not served */
};

/* Returns PAWL_E_INVALID, with FILE:LINE:COLUMN in diag. Free the arena whatever the result. */
MUST_USE enum pawl_error config_read(const char *path, struct config *config_out,
                                     struct pawl_diag *diag);
/* Returns the endpoint that serves a request's path, or NULL. */
struct endpoint *config_endpoint(const struct config *config, const char *path);
/* Reads the current values of an endpoint's secrets, and returns how many are usable. If that is
 * none, `diag` has the reason. */
size_t endpoint_secrets(const struct endpoint *endpoint, struct arena *arena,
                        const char *values_out[SECRETS_MAX], struct pawl_diag *diag);

#endif
