/* The tokens of an OAuth login, which the connectors of a namespace share in a login record.
 *
 * 1. The record's name and its encryption key are derived from the configured refresh token. Only a
 *    connector with that secret can read it, and a new secret starts a new login.
 * 2. A connector takes the record's lease before it refreshes. The lease outlasts a token request,
 *    so only that of a lost connector expires.
 * 3. The access token is shared too, because a refresh can invalidate the previous one.
 * 4. Of the tokens in the record and in memory, those with more rotations apply. A connector that
 *    outlives a restore therefore keeps the login.
 */
#ifndef PAWL_CONNECT_SHARED_LOGIN_H
#define PAWL_CONNECT_SHARED_LOGIN_H

#include <sodium.h>

#include "programs/connect/call/login_record.h"
#include "proto/codec/codec.h"

struct login_tokens {
    struct bytes refresh; /* empty: the configured one was never replaced */
    uint64_t rotation_count;
    bool is_rejected;    /* the configured token is in use again; only 0.6.0 has set this */
    struct bytes access; /* empty: none */
    struct bytes policy; /* a digest of the policy that has requested `access` */
    uint64_t life_ms;    /* what is left of that of `access` */
    uint64_t holder;     /* a random number of the connector that has the lease; 0: none */
};
extern const struct schema schema_login_tokens;

enum shared_login_state {
    SHARED_LOGIN_LOCAL,   /* refresh; the cluster does not store the result */
    SHARED_LOGIN_LEASED,  /* refresh */
    SHARED_LOGIN_CURRENT, /* use the access token of another connector */
};

struct shared_login {
    struct call *call;
    struct login_tokens tokens; /* in the call's arena */
    enum shared_login_state state;
    bool is_kept_only_if_rotated;

    struct login_record record;
    uint8_t name[crypto_generichash_BYTES_MIN], key[crypto_secretbox_KEYBYTES];
    uint64_t holder;
    struct pawl_diag diag;
};

/* Warns, before any step of the type runs, if the cluster will not keep its refresh token. */
void shared_login_check_cluster(const char *type);
/* Waits for the lease, or for an access token of `policy` other than the one in `login->tokens`,
 * which are those in memory. `secret` identifies the login. Returns PAWL_E_CANCELLED if the step is
 * cancelled first. */
MUST_USE enum pawl_error shared_login_open(struct shared_login *login, struct bytes secret,
                                           struct bytes policy);
/* After a refresh, stores `login->tokens` and ends the lease. It waits for the cluster until the
 * process has to exit, even if the step is cancelled. */
void shared_login_store(struct shared_login *login, bool has_rotated);
void shared_login_close(struct shared_login *login);

#endif
