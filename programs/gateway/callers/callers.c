#include "programs/gateway/callers/callers.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/open.h"
#include "proto/base/limits.h"

enum {
    VERIFYING_MAX = 16,
    UNVERIFIED_MAX = 64, /* a node keeps 256 connections of unknown clients */
    QUEUED_MAX = 2048,
    SLOW_QUEUED_MAX = 256,
    SLOW_INTERVAL_MS = 20,
    VERIFY_MS = 2000,
    REJECTED_MS = 5000,
    IDLE_MS = 60 * 1000,
    IDLE_MAX = 512, /* open handles without a request; each is one of a node's connections */
    REMEMBERED_MS = 7 * 24 * 3600 * 1000,
    DIGEST_BYTES = crypto_shorthash_siphashx24_BYTES,
};

enum caller_state {
    CALLER_NEW, /* also after a verification that got no answer */
    CALLER_QUEUED,
    CALLER_VERIFYING,
    CALLER_ACCEPTED,
    CALLER_REJECTED,
};

struct caller {
    struct callers *callers;
    struct caller *next;          /* in its slot */
    uint8_t digest[DIGEST_BYTES]; /* of the secret, so all sessions of a credential share a slot */
    struct id128 login;
    uint8_t secret[KEY_BYTES]; /* zero while the caller has no use and no handle */
    enum caller_state state;
    char name[NAME_BYTES_MAX + 1];
    struct pawl *handle;
    bool is_counted_unverified;
    uint32_t use_count;
    LIST_OF(struct caller_use) waiting;
    struct caller_queue *queue;
    LIST_LINK(struct caller) link;
    bool is_idle; /* `link` is in the list of idle handles */
    struct timer idle;
    struct bucket requests;
};

static struct caller **slot_of(struct callers *callers, const uint8_t digest[DIGEST_BYTES])
{
    return &callers->slots[le32_get(digest) % CALLER_SLOTS];
}

/* Returns `caller`, or the next in its slot, if that has the digest; or else NULL. */
static struct caller *next_with(struct caller *caller, const uint8_t digest[DIGEST_BYTES])
{
    while (caller != NULL && crypto_verify_16(caller->digest, digest) != 0)
        caller = caller->next;
    return caller;
}

/* Returns the first of the credential's callers, or NULL. */
static struct caller *caller_find(struct callers *callers, const uint8_t secret[KEY_BYTES],
                                  uint8_t digest_out[DIGEST_BYTES])
{
    (void)crypto_shorthash_siphashx24(digest_out, secret, KEY_BYTES, callers->hash_key);
    return next_with(*slot_of(callers, digest_out), digest_out);
}

static enum pawl_error secret_open(const struct callers *callers, const uint8_t secret[KEY_BYTES],
                                   struct id128 login, const char *nodes, struct pawl_loop *loop,
                                   struct pawl **pawl_out, struct pawl_diag *diag)
{
    char token[KEY_TEXT_BYTES];
    const struct pawl_options options = {.size = sizeof options,
                                         .connection = callers->config->cluster,
                                         .nodes = nodes != NULL ? nodes : callers->config->nodes,
                                         .name = "pawl gateway",
                                         .version = pawl_version(),
                                         .timeout_ms = callers->config->request_timeout_ms,
                                         .secret = token,
                                         .loop = loop};
    /* A node's local socket would make every caller an administrator. */
    if (options.nodes != NULL && strchr(options.nodes, '/') != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "node addresses must be HOST:PORT, not a path");
    key_format(secret, token);
    const enum pawl_error error = handle_open_login(&options, login, pawl_out, diag);
    sodium_memzero(token, sizeof token);
    return error;
}

enum pawl_error callers_open(struct callers *callers, const uint8_t secret[KEY_BYTES],
                             struct id128 login, const char *nodes, struct pawl **pawl_out,
                             struct pawl_diag *diag)
{
    return secret_open(callers, secret, login, nodes, callers->pawl_loop, pawl_out, diag);
}

enum pawl_error caller_open_blocking(const struct caller_use *use, struct pawl **pawl_out,
                                     struct pawl_diag *diag)
{
    return secret_open(use->caller->callers, use->caller->secret, use->login, nullptr, nullptr,
                       pawl_out, diag);
}

static void unverified_count(struct caller *caller, bool is_unverified)
{
    caller->callers->unverified_count += is_unverified;
    caller->callers->unverified_count -= caller->is_counted_unverified;
    caller->is_counted_unverified = is_unverified;
}

static enum pawl_error handle_open(struct caller *caller, struct pawl_diag *diag)
{
    if (caller->handle != NULL)
        return PAWL_OK;
    TRY(callers_open(caller->callers, caller->secret, caller->login, NULL, &caller->handle, diag));
    caller->callers->open_count++;
    return PAWL_OK;
}

static void idle_end(struct caller *caller)
{
    if (!caller->is_idle)
        return;
    LIST_REMOVE(&caller->callers->idle.list, caller, link);
    caller->callers->idle.count--;
    caller->is_idle = false;
}

/* Starts the idle time. Beyond IDLE_MAX, the handle that has been idle longest is closed. */
static void idle_begin(struct caller *caller)
{
    struct callers *callers = caller->callers;
    loop_timer_start(callers->loop, &caller->idle, IDLE_MS);
    LIST_APPEND(&callers->idle.list, caller, link);
    caller->is_idle = true;
    if (++callers->idle.count <= IDLE_MAX)
        return;
    struct caller *oldest = callers->idle.list.first;
    idle_end(oldest);
    loop_timer_start(callers->loop, &oldest->idle, 0);
}

static void caller_disconnect(struct caller *caller)
{
    idle_end(caller);
    caller->callers->open_count -= caller->handle != NULL;
    pawl_close(caller->handle);
    caller->handle = NULL;
    unverified_count(caller, false);
    sodium_memzero(caller->secret, sizeof caller->secret);
}

static void dequeue(struct caller *caller)
{
    LIST_REMOVE(&caller->queue->list, caller, link);
    caller->queue->count--;
    caller->state = CALLER_NEW;
}

static void caller_free(struct caller *caller)
{
    struct caller **at = slot_of(caller->callers, caller->digest);
    while (*at != caller)
        at = &(*at)->next;
    *at = caller->next;
    loop_timer_stop(caller->callers->loop, &caller->idle);
    caller_disconnect(caller);
    free(caller);
}

static void idle_fired(struct timer *timer)
{
    struct caller *caller = timer->user;
    if (caller->state != CALLER_ACCEPTED || caller->handle == NULL ||
        !id128_is_none(caller->login)) {
        caller_free(caller);
        return;
    }
    caller_disconnect(caller);
    loop_timer_start(caller->callers->loop, timer, REMEMBERED_MS);
}

/* The caller has no use any more. */
static void caller_rest(struct caller *caller)
{
    struct loop *loop = caller->callers->loop;
    switch (caller->state) {
    case CALLER_QUEUED:
        dequeue(caller);
        caller_free(caller);
        break;
    case CALLER_NEW:
        caller_free(caller);
        break;
    case CALLER_VERIFYING:
        break;
    case CALLER_ACCEPTED:
        idle_begin(caller);
        break;
    case CALLER_REJECTED:
        caller_disconnect(caller);
        loop_timer_start(loop, &caller->idle, REJECTED_MS);
        break;
    }
}

static void waiting_decide(struct caller *caller, enum pawl_error error, const char *detail)
{
    caller->use_count++; /* a callback may release its use */
    for (struct caller_use *use; (use = caller->waiting.first) != NULL;) {
        LIST_REMOVE(&caller->waiting, use, link);
        use->is_waiting = false;
        use->decided(use, error, detail);
    }
    if (--caller->use_count == 0)
        caller_rest(caller);
}

static void queues_serve(struct callers *callers);

static void verified(struct pawl_answer *answer, void *user)
{
    struct caller *caller = user;
    struct callers *callers = caller->callers;
    enum pawl_error error = pawl_answer_error(answer);
    const char *name = error == PAWL_OK ? pawl_answer_text(answer, "name") : NULL;
    snprintf(caller->name, sizeof caller->name, "%s", name != NULL ? name : "");
    callers->verifying_count--;
    caller->state = error == PAWL_OK                  ? CALLER_ACCEPTED
                    : error == PAWL_E_UNAUTHENTICATED ? CALLER_REJECTED
                                                      : CALLER_NEW;
    /* Without a leader the requests proceed: some need none, and the others wait for one. */
    if (caller->state == CALLER_NEW &&
        (caller->is_counted_unverified || callers->unverified_count < UNVERIFIED_MAX)) {
        unverified_count(caller, true);
        error = PAWL_OK;
    } else {
        unverified_count(caller, false);
    }
    waiting_decide(caller, error == PAWL_E_TIMEOUT ? PAWL_E_NO_LEADER : error,
                   pawl_answer_detail(answer));
    queues_serve(callers);
}

static void verification_start(struct caller *caller)
{
    struct callers *callers = caller->callers;
    const uint32_t timeout_ms = callers->config->request_timeout_ms;
    struct pawl_diag diag = {0};
    dequeue(caller);
    enum pawl_error error = handle_open(caller, &diag);
    if (error == PAWL_OK)
        error = pawl_whoami_async(caller->handle, timeout_ms < VERIFY_MS ? timeout_ms : VERIFY_MS,
                                  verified, caller, &diag);
    if (error != PAWL_OK) {
        waiting_decide(caller, PAWL_E_NO_MEMORY, diag.text);
        return;
    }
    caller->state = CALLER_VERIFYING;
    callers->verifying_count++;
}

static void queues_serve(struct callers *callers)
{
    while (callers->verifying_count < VERIFYING_MAX) {
        struct caller *next = callers->queue.list.first;
        if (next == NULL && !callers->slow_timer.is_active && callers->slow_queue.count > 0) {
            next = callers->slow_queue.list.first;
            loop_timer_start(callers->loop, &callers->slow_timer, SLOW_INTERVAL_MS);
        }
        if (next == NULL)
            return;
        verification_start(next);
    }
}

static void slow_timer_fired(struct timer *timer)
{
    queues_serve(timer->user);
}

static struct bucket *failures_of(struct callers *callers, const char *address)
{
    uint8_t hash[crypto_shorthash_BYTES];
    (void)crypto_shorthash(hash, (const uint8_t *)address, strlen(address), callers->hash_key);
    return &callers->failures[le32_get(hash) % ADDRESS_SLOTS];
}

uint64_t callers_count_failure(struct callers *callers, const char *address)
{
    return bucket_take(failures_of(callers, address), callers->config->failure_rate,
                       loop_now_ms(callers->loop));
}

bool callers_is_suspect(struct callers *callers, const char *address)
{
    return bucket_wait_ms(failures_of(callers, address), callers->config->failure_rate,
                          loop_now_ms(callers->loop)) > 0;
}

void callers_renew(struct callers *callers, const uint8_t secret[KEY_BYTES], struct bytes name)
{
    uint8_t digest[DIGEST_BYTES];
    for (struct caller *caller = caller_find(callers, secret, digest); caller != NULL;
         caller = next_with(caller->next, digest)) {
        if (caller->state == CALLER_REJECTED)
            caller->state = CALLER_NEW;
        else if (caller->state == CALLER_ACCEPTED && name.size > 0)
            snprintf(caller->name, sizeof caller->name, "%.*s", (int)name.size,
                     (const char *)name.data);
    }
}

static bool enqueue(struct caller *caller, const char *address)
{
    struct callers *callers = caller->callers;
    const bool is_slow = callers_is_suspect(callers, address);
    caller->queue = is_slow ? &callers->slow_queue : &callers->queue;
    if (caller->queue->count >= (is_slow ? SLOW_QUEUED_MAX : QUEUED_MAX))
        return false;
    LIST_APPEND(&caller->queue->list, caller, link);
    caller->queue->count++;
    caller->state = CALLER_QUEUED;
    return true;
}

static struct caller *caller_get(struct callers *callers, const uint8_t secret[KEY_BYTES],
                                 struct id128 login)
{
    uint8_t digest[DIGEST_BYTES];
    struct caller *caller = caller_find(callers, secret, digest);
    const struct caller *accepted = NULL;
    for (; caller != NULL; caller = next_with(caller->next, digest)) {
        if (id128_equal(caller->login, login))
            return caller;
        accepted = caller->state == CALLER_ACCEPTED ? caller : accepted;
    }

    if ((caller = malloc(sizeof *caller)) == NULL)
        return NULL;
    *caller = (struct caller){.callers = callers,
                              .next = *slot_of(callers, digest),
                              .login = login,
                              .idle = {.fired = idle_fired, .user = caller}};
    memcpy(caller->digest, digest, sizeof digest);
    if (accepted != NULL) { /* rule 3; the cluster still checks the session with every call */
        caller->state = CALLER_ACCEPTED;
        caller->requests = accepted->requests;
        memcpy(caller->name, accepted->name, sizeof caller->name);
    }
    *slot_of(callers, digest) = caller;
    return caller;
}

void callers_acquire(struct callers *callers, const uint8_t secret[KEY_BYTES], const char *address,
                     struct caller_use *use)
{
    struct caller *caller = caller_get(callers, secret, use->login);
    if (caller == NULL) {
        use->decided(use, PAWL_E_NO_MEMORY, NULL);
        return;
    }
    /* No use keeps a remembered rejection alive, so retries do not prolong it. */
    if (caller->state == CALLER_REJECTED) {
        use->decided(use, PAWL_E_UNAUTHENTICATED, NULL);
        return;
    }
    use->caller = caller;
    caller->use_count++;
    memcpy(caller->secret, secret, KEY_BYTES);
    loop_timer_stop(callers->loop, &caller->idle);
    idle_end(caller);
    if (caller->state == CALLER_ACCEPTED) {
        use->decided(use, handle_open(caller, NULL) == PAWL_OK ? PAWL_OK : PAWL_E_NO_MEMORY, NULL);
    } else if (caller->state == CALLER_NEW && !enqueue(caller, address)) {
        use->decided(use, PAWL_E_BUSY, "too many new tokens await verification; retry later");
    } else {
        use->is_waiting = true;
        LIST_APPEND(&caller->waiting, use, link);
        queues_serve(callers);
    }
}

void caller_share(const struct caller_use *use, struct caller_use *use_out)
{
    *use_out = (struct caller_use){.caller = use->caller, .login = use->login};
    use->caller->use_count++;
    memcpy(use_out->identity, use->identity, KEY_BYTES);
}

void caller_release(struct caller_use *use)
{
    sodium_memzero(use->identity, KEY_BYTES);
    struct caller *caller = use->caller;
    if (caller == NULL)
        return;
    if (use->is_waiting)
        LIST_REMOVE(&caller->waiting, use, link);
    use->is_waiting = false;
    use->caller = NULL;
    if (--caller->use_count == 0)
        caller_rest(caller);
}

struct pawl *caller_handle(const struct caller_use *use)
{
    return use->caller != NULL ? use->caller->handle : NULL;
}

const char *caller_name(const struct caller_use *use)
{
    return use->caller != NULL && use->caller->name[0] != '\0' ? use->caller->name : NULL;
}

const uint8_t *caller_secret(const struct caller_use *use)
{
    return use->caller->secret;
}

uint64_t caller_count_request(const struct caller_use *use)
{
    struct caller *caller = use->caller;
    struct callers *callers = caller->callers;
    const uint64_t wait_ms =
        bucket_take(&caller->requests, callers->config->request_rate, loop_now_ms(callers->loop));

    for (struct caller *other = next_with(*slot_of(callers, caller->digest), caller->digest);
         other != NULL; other = next_with(other->next, caller->digest))
        other->requests = caller->requests;
    return wait_ms;
}

void caller_reject(const struct caller_use *use)
{
    if (use->caller->state == CALLER_ACCEPTED || use->caller->state == CALLER_NEW)
        use->caller->state = CALLER_REJECTED;
}

void callers_init(struct callers *callers, const struct config *config, struct loop *loop,
                  struct pawl_loop *pawl_loop)
{
    *callers = (struct callers){.config = config,
                                .loop = loop,
                                .pawl_loop = pawl_loop,
                                .slow_timer = {.fired = slow_timer_fired, .user = callers}};
    randombytes_buf(callers->hash_key, sizeof callers->hash_key);
}

void callers_done(struct callers *callers)
{
    if (callers->loop == NULL)
        return;
    loop_timer_stop(callers->loop, &callers->slow_timer);
    for (size_t i = 0; i < CALLER_SLOTS; i++)
        for (struct caller *caller = callers->slots[i]; caller != NULL; caller = caller->next)
            caller_disconnect(caller);
    pawl_loop_run(callers->pawl_loop); /* answers the pending verifications */
    for (size_t i = 0; i < CALLER_SLOTS; i++)
        for (struct caller *caller = callers->slots[i], *next; caller != NULL; caller = next) {
            next = caller->next;
            caller_free(caller);
        }
}
