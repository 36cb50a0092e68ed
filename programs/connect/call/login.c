#include "programs/connect/call/login.h"

#include <signal.h>

#include "programs/common/exec/serving.h"
#include "programs/connect/call/login_record.h"
#include "proto/base/limits.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum { TICK_MS = 250 };

static void secret_hash(const char *secret, uint8_t hash_out[crypto_hash_sha256_BYTES])
{
    const char *text = secret != NULL ? secret : "";
    crypto_hash_sha256(hash_out, (const uint8_t *)text, strlen(text));
}

void login_reject(struct login *login, struct call *call, const char *secret)
{
    /* Directories commonly reset their count of failed logins after 30 minutes without one. */
    static const uint64_t delays_s[] = {30, 300, 2100};
    uint8_t hash[sizeof login->rejected_hash];
    secret_hash(secret, hash);
    call->is_returned = true;
    pthread_mutex_lock(&call->connector->mutex);
    if (login->is_usable || call->task == NULL) { /* concurrent steps count once */
        if (memcmp(hash, login->rejected_hash, sizeof hash) != 0)
            login->rejection_count = 0;
        memcpy(login->rejected_hash, hash, sizeof hash);
        login->rejection_count += login->rejection_count < sizeof delays_s / sizeof *delays_s;
        const uint64_t delay_s = delays_s[login->rejection_count - 1];
        login->retry_at_ms = clock_monotonic_ms() + delay_s * 1000;
        login->is_usable = false;
        (void)diag_fail(&login->problem, PAWL_E_NOT_READY, "%s takes no steps: %s", login->type,
                        call->detail);
        log_print("warn", "%s; the next login is in %u s, or when the secret's file changes",
                  login->problem.text, (unsigned)delay_s);
        pthread_cond_broadcast(&call->connector->troubled);
    }
    pthread_mutex_unlock(&call->connector->mutex);
    serving_wake();
}

bool login_admit(const struct login *login, struct call *call)
{
    call->is_returned = login->type != NULL && call->task != NULL && !login->is_usable;
    return !call->is_returned;
}

bool login_is_ready(const struct login *login, struct pawl_diag *problem_out)
{
    if (login->type == NULL || login->is_usable)
        return true;
    pthread_mutex_lock(&login->connector->mutex);
    *problem_out = login->problem;
    pthread_mutex_unlock(&login->connector->mutex);
    return false;
}

static bool is_due(const struct login *login, struct arena *arena)
{
    uint8_t hash[sizeof login->rejected_hash];
    const char *secret;
    if (login->secrets_read != NULL)
        secret = login->secrets_read(login->user, arena);
    else if (secret_source_read(login->secret, arena, &secret, &(struct pawl_diag){0}) != PAWL_OK)
        secret = NULL;
    secret_hash(secret, hash);
    pthread_mutex_lock(&login->connector->mutex);
    const bool has_changed = memcmp(hash, login->rejected_hash, sizeof hash) != 0;
    const uint64_t retry_at_ms = login->retry_at_ms;
    pthread_mutex_unlock(&login->connector->mutex);
    return has_changed || clock_monotonic_ms() >= retry_at_ms;
}

/* Only a rejection keeps the type paused. An outage fails steps, whose policies handle it. */
static void probe_run(struct login *login, struct call *call)
{
    const enum pawl_error error = login->probe(call, login->user);
    if (call->is_returned || call_is_cancelled(call))
        return;
    pthread_mutex_lock(&login->connector->mutex);
    if (error != PAWL_OK)
        log_print("warn", "cannot check the login of %s: %s", login->type, call->detail);
    else if (login->rejection_count > 0)
        log_plain("info", "%s has logged in, and takes steps again", login->type);
    if (error == PAWL_OK)
        login->rejection_count = 0;
    login->is_usable = true;
    pthread_mutex_unlock(&login->connector->mutex);
}

/* The first publication also clears what an earlier connector has left. */
static void problem_publish(struct login *login)
{
    struct pawl_diag problem = {0};
    pthread_mutex_lock(&login->connector->mutex);
    if (!login->is_usable)
        problem = login->problem;
    pthread_mutex_unlock(&login->connector->mutex);
    if (login->is_published && strcmp(problem.text, login->published.text) == 0)
        return;

    login->published = problem;
    login->is_published = login_problem_publish(login->connector, login->type, problem.text);
}

/* A usable login needs nothing more once the cluster knows that it has no problem. */
static void round_await(struct login *login)
{
    const struct timespec tick = clock_timespec(TICK_MS);
    const bool is_cleared = login->is_published && login->published.text[0] == '\0';
    struct connector *connector = login->connector;
    (void)nanosleep(&tick, NULL);

    pthread_mutex_lock(&connector->mutex);
    while (is_cleared && login->is_usable && !login->is_stopping)
        pthread_cond_wait(&connector->troubled, &connector->mutex);
    pthread_mutex_unlock(&connector->mutex);
}

static void *login_watch(void *self)
{
    struct login *login = self;
    for (; !login->is_stopping; round_await(login)) {
        struct call call = {.connector = login->connector,
                            .probed_type = login->type,
                            .outage = login->outage,
                            .arena = {.limit = HEAVY_ARENA_MAX}};
        if (!login->is_usable && is_due(login, &call.arena) &&
            running_begin(&call.connector->running, &call.running, NULL)) {
            probe_run(login, &call);
            running_end(&call.connector->running, &call.running);
        }
        arena_done(&call.arena);
        if (!login->is_stopping)
            problem_publish(login);
    }
    return NULL;
}

enum pawl_error login_start(struct login *login, struct connector *connector,
                            struct pawl_diag *diag)
{
    sigset_t all, previous;
    if (login->type == NULL)
        return PAWL_OK;
    login->connector = connector;
    (void)diag_fail(&login->problem, PAWL_E_NOT_READY, "%s has not logged in yet", login->type);
    sigfillset(&all); /* leaves SIGTERM to serving_run */
    pthread_sigmask(SIG_BLOCK, &all, &previous);
    login->has_thread = pthread_create(&login->thread, NULL, login_watch, login) == 0;
    pthread_sigmask(SIG_SETMASK, &previous, NULL);
    return login->has_thread ? PAWL_OK
                             : diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
}

void logins_stop(struct login *logins, size_t count, struct connector *connector)
{
    pthread_mutex_lock(&connector->mutex);
    for (size_t i = 0; i < count; i++)
        logins[i].is_stopping = true;
    pthread_cond_broadcast(&connector->troubled);
    pthread_mutex_unlock(&connector->mutex);
    running_end_by(&connector->running, ending_now_ms());
    for (size_t i = 0; i < count; i++) {
        if (logins[i].has_thread)
            pthread_join(logins[i].thread, NULL);
        logins[i].has_thread = false;
    }
}
