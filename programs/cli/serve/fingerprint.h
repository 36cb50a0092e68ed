/* Digests of everything that a part is started with. A part whose fingerprint is out of date needs
 * a new process. */
#ifndef PAWL_CLI_SERVE_FINGERPRINT_H
#define PAWL_CLI_SERVE_FINGERPRINT_H

#include "programs/cli/serve/plan.h"

enum isolation {
    ISOLATION_NONE,
    ISOLATION_FIXED,     /* a replaced file needs a new sandbox */
    ISOLATION_RENEWABLE, /* unless the broker opens it by its name */
};

struct fingerprint {
    uint64_t settings;     /* what an operator changes, and may get wrong */
    uint64_t surroundings; /* the system files and the exceptions of its sandbox */
    uint64_t store;        /* its folder in a shared store; 0: that is missing or hangs */
    size_t hung_count;     /* the other mounts that its sandbox lacks, because they hang */
};

/* Uses the plan's survey, and never waits for a mount. */
struct fingerprint fingerprint_take(const struct plan *plan, const struct spec *spec,
                                    const uint8_t key[KEY_BYTES], enum isolation isolation);
/* A mount that fails is no reason for a new process, but one that returns is. */
bool fingerprint_is_current(struct fingerprint running, struct fingerprint wanted);
/* Returns a digest of the permissions and the secret that a part's key is for. */
uint64_t key_basis_of(const struct plan *plan, const struct spec *spec);

#endif
