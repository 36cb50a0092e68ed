/* The pool of libpawl handles, one for each credential that callers present.
 *
 * The cluster checks every call. The pool only keeps unknown tokens from being expensive:
 * 1. A new token is verified once, while its requests wait. Few verifications run concurrently.
 * 2. A rejected token is remembered for a few seconds.
 * 3. An accepted token is remembered, as a keyed hash, after its idle handle has been closed. It
 *    never waits behind unknown tokens.
 * 4. New tokens from an address with too many failures are verified slowly, but are still
 *    verified: behind a proxy, that address may be shared with valid callers.
 * 5. Each browser session has a handle of its own, which the cluster rejects after its logout. It
 *    shares the rate of its credential, and is not remembered.
 */
#ifndef PAWL_GATEWAY_CALLERS_H
#define PAWL_GATEWAY_CALLERS_H

#include "programs/gateway/base/bucket.h"
#include "programs/gateway/base/config.h"
#include "programs/gateway/base/loop.h"
#include "proto/base/list.h"
#include "proto/messages/key_text.h"

enum { CALLER_SLOTS = 1024, ADDRESS_SLOTS = 4096 };

struct caller;

struct caller_queue {
    LIST_OF(struct caller) list;
    uint32_t count;
};

struct callers {
    const struct config *config;
    struct loop *loop;
    struct pawl_loop *pawl_loop;
    uint8_t hash_key[16];
    struct caller *slots[CALLER_SLOTS];
    struct caller_queue queue, slow_queue;
    struct caller_queue idle; /* open handles without a use, the longest idle first */
    struct timer slow_timer;  /* active while the slow queue must wait */
    uint32_t verifying_count;
    uint32_t unverified_count; /* open handles whose token the cluster has not accepted */
    uint32_t open_count;
    struct bucket failures[ADDRESS_SLOTS]; /* by a hash of the client's address */
};

/* One request's use of a credential. */
struct caller_use {
    /* The secret from which request IDs are derived. All tokens of a subject have the same one. */
    uint8_t identity[KEY_BYTES];
    struct id128 login; /* the browser session, or none; set it before callers_acquire */
    /* Reports the result of callers_acquire, possibly before that returns. */
    void (*decided)(struct caller_use *use, enum pawl_error error, const char *detail);
    void *user;
    struct caller *caller;
    LIST_LINK(struct caller_use) link;
    bool is_waiting;
};

void callers_init(struct callers *callers, const struct config *config, struct loop *loop,
                  struct pawl_loop *pawl_loop);
/* Release all uses first. */
void callers_done(struct callers *callers);

/* Opens a handle outside the pool. `nodes` is NULL for the configured ones. */
MUST_USE enum pawl_error callers_open(struct callers *callers, const uint8_t secret[KEY_BYTES],
                                      struct id128 login, const char *nodes, struct pawl **pawl_out,
                                      struct pawl_diag *diag);

/* Decides with PAWL_OK, PAWL_E_UNAUTHENTICATED, PAWL_E_BUSY if too many tokens await verification,
 * or an error of the connection. Call caller_release after any of them. */
void callers_acquire(struct callers *callers, const uint8_t secret[KEY_BYTES], const char *address,
                     struct caller_use *use);
/* Adds a use of the credential that `use` has acquired. */
void caller_share(const struct caller_use *use, struct caller_use *use_out);
void caller_release(struct caller_use *use);
/* Counts a failed authentication. Returns 0, or the milliseconds for which the address is over its
 * limit. */
uint64_t callers_count_failure(struct callers *callers, const char *address);
/* Returns whether the address is over its limit of failed authentications. */
bool callers_is_suspect(struct callers *callers, const char *address);
/* Records that the credential has just been issued, so an earlier rejection no longer holds. */
void callers_renew(struct callers *callers, const uint8_t secret[KEY_BYTES], struct bytes name);

/* Returns NULL if the use has no credential. */
struct pawl *caller_handle(const struct caller_use *use);
/* Opens a further handle with that credential, for the blocking calls of another thread. */
MUST_USE enum pawl_error caller_open_blocking(const struct caller_use *use, struct pawl **pawl_out,
                                              struct pawl_diag *diag);
/* Returns NULL unless the cluster has accepted the credential. */
const char *caller_name(const struct caller_use *use);
const uint8_t *caller_secret(const struct caller_use *use);
/* Counts a request. Returns 0, or the milliseconds for which the credential is over its limit. */
uint64_t caller_count_request(const struct caller_use *use);
/* Records that the cluster has rejected the credential. */
void caller_reject(const struct caller_use *use);

#endif
