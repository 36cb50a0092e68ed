/* Keeps an issuer's discovery document and keys, which a thread of its own fetches. A failed fetch
 * keeps the previous ones, and no token that those verify ever waits for the provider. */
#ifndef PAWL_SSO_PROVIDER_H
#define PAWL_SSO_PROVIDER_H

#include <pthread.h>
#include <stdatomic.h>

#include "programs/sso/jwt.h"
#include "programs/sso/rules.h"

struct provider {
    const struct issuer *issuer;
    pthread_t thread;
    atomic_bool is_closing;

    pthread_mutex_t mutex; /* protects the following members */
    pthread_cond_t changed;
    struct buffer discovery, keys; /* empty until a fetch has succeeded */
    struct pawl_diag problem;      /* of the last fetch; empty after a success */
    uint64_t started_count, finished_count;
    uint64_t awaited_count;  /* the fetch that requests wait for */
    uint64_t next_demand_ms; /* before this, an unknown key causes no fetch */
};

/* Does not wait for the first fetch. The provider must not move until it is closed. */
MUST_USE enum pawl_error provider_open(struct provider *provider, const struct issuer *issuer,
                                       struct pawl_diag *diag);
void provider_close(struct provider *provider);

/* Checks the signature. If no key verifies it, fetches the keys again, at most once a minute.
 * Returns PAWL_E_NOT_READY instead of rejecting the token while the keys cannot be fetched. */
MUST_USE enum pawl_error provider_verify(struct provider *provider, const struct jwt *jwt,
                                         struct arena *arena, struct pawl_diag *diag);
/* Copies the discovery document of an issuer with a login. Returns PAWL_E_NOT_READY without one. */
MUST_USE enum pawl_error provider_discovery(struct provider *provider, struct arena *arena,
                                            struct bytes *map_out, struct pawl_diag *diag);

struct provider_state {
    bool has_keys, is_up;
};
struct provider_state provider_state(struct provider *provider);

#endif
