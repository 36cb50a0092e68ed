#include "programs/common/exec/serving.h"

#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "client/worker/assignment.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum {
    GRACE_MS = 25000, /* less than what most who stop a service wait for */
    HANDOVER_MS = 2000,
    TYPES_BYTES = 400,
    PROBE_INTERVAL_MS = 1000,
    PROBE_MS = 3000,
};

/* Ends the main thread's rest. The default action ignores it. */
#define WAKE_SIGNAL SIGURG

struct server {
    const struct serving *serving;
    struct session session;
    char types[TYPES_BYTES]; /* "http, shell" */
    uint32_t grace_ms;
    sigset_t awaited;
    bool is_retiring;
    enum pawl_error refusal; /* the cluster gives it nothing; 0: it does */
    char refused_because[sizeof(struct pawl_diag)];
    char trouble[sizeof(struct pawl_diag)]; /* that people were told last */
    _Atomic bool is_probing;
    _Atomic uint32_t step_count; /* in their handlers */
};

/* Signals belong to the process, so it has only one server. */
static pthread_t main_thread;
static _Atomic bool is_resting;

void serving_wake(void)
{
    if (is_resting && atomic_exchange(&is_resting, false))
        (void)pthread_kill(main_thread, WAKE_SIGNAL);
}

static enum pawl_task_state step_run(struct pawl_task *task, void *user)
{
    struct server *server = user;
    server->step_count++;
    serving_wake();
    const enum pawl_task_state state = server->serving->handler(task, server->serving->user);
    server->step_count--;
    return state;
}

static void signals_take(sigset_t *awaited)
{
    sigemptyset(awaited);
    sigaddset(awaited, SIGINT);
    sigaddset(awaited, SIGTERM);
    sigaddset(awaited, SIGHUP);
    sigaddset(awaited, SERVING_RETIRE_SIGNAL);
    sigprocmask(SIG_BLOCK, awaited, NULL);
    signal(SIGPIPE, SIG_IGN); /* a program may end without reading its input */
}

/* A cluster that answers this session has taken its worker, too: until then nothing is served, and
 * people are told why, once for each reason. */

static void greeting_answered(struct pawl_answer *answer, void *user);

static void greeting_ask(struct server *server)
{
    enum { ASK_MS = 3000 };
    enum pawl_error error = pawl_whoami_async(server->session.pawl, ASK_MS, greeting_answered,
                                              server, &server->session.diag);
    if (error != PAWL_OK && error != PAWL_E_CLOSED)
        (void)session_fail(&server->session, error, NULL);
}

static void greeting_answered(struct pawl_answer *answer, void *user)
{
    struct server *server = user;
    const char *detail = pawl_answer_detail(answer);
    const enum pawl_error error = pawl_answer_error(answer);
    if (error == PAWL_E_CANCELLED || exit_code_of(error) == EXIT_DENIED)
        return; /* the worker is told itself */
    if (error == PAWL_OK) {
        log_plain("info", "serving %s in namespace %s; Ctrl-C stops after the running steps finish",
                  server->types, pawl_namespace(server->session.pawl));
        return;
    }
    if (strcmp(detail, server->trouble) != 0)
        log_plain("warn", "not serving %s yet: %s", server->types, detail);
    snprintf(server->trouble, sizeof server->trouble, "%s", detail);
    if (pawl_error_is_retryable(error))
        greeting_ask(server);
}

/* Nothing will ever be served: the command ends as by a signal. */
static void worker_refused(enum pawl_error error, const char *detail, void *user)
{
    struct server *server = user;
    if (server->refusal != PAWL_OK)
        return;
    server->refusal = error;
    snprintf(server->refused_because, sizeof server->refused_because, "%s", detail);
    kill(getpid(), SIGTERM);
}

void serving_log_lost_lease(const struct pawl_task *task, const char *detail, void *user)
{
    (void)task, (void)user;
    log_plain("warn", "%s", detail);
}

/* A second signal ends what still runs at once. */
static void *impatience_await(void *self)
{
    struct server *server = self;
    int number;
    if (server->is_retiring) {
        sigwait(&server->awaited, &number);
        (void)pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, NULL); /* this takes a mutex */
        running_end_by(server->serving->running, ending_now_ms() + server->grace_ms);
        (void)pthread_setcancelstate(PTHREAD_CANCEL_ENABLE, NULL);
    }
    sigwait(&server->awaited, &number);
    running_end_by(server->serving->running, ending_now_ms());
    return NULL;
}

static enum pawl_error stop(struct server *server, struct pawl_worker *worker)
{
    pthread_t impatience;
    if (!server->is_retiring)
        running_end_by(server->serving->running, ending_now_ms() + server->grace_ms);
    const bool is_awaited = pthread_create(&impatience, NULL, impatience_await, server) == 0;
    const enum pawl_error error = pawl_worker_stop(
        worker, server->is_retiring ? 0 : server->grace_ms + ENDING_KILL_MS + HANDOVER_MS);
    if (is_awaited) {
        pthread_cancel(impatience); /* sigwait is where it ends */
        pthread_join(impatience, NULL);
    }
    return error;
}

static void probe_answered(struct pawl_answer *answer, void *user)
{
    struct server *server = user;
    _Atomic enum pawl_error *state = server->serving->cluster_error;
    enum pawl_error before = *state;
    if (before != PAWL_E_CLOSED)
        (void)atomic_compare_exchange_strong(state, &before, pawl_answer_error(answer));
    server->is_probing = false;
}

/* Returns whether the worker is fit for all its types. */
static bool types_update(const struct serving *serving, struct pawl_worker *worker)
{
    bool is_fit = true;
    for (size_t i = 0; serving->can_serve != NULL && serving->types[i] != NULL; i++) {
        const char *type = serving->types[i];
        const bool can_serve = serving->can_serve(serving->user, type);
        const bool is_fallback = can_serve && !serving->can_reach(serving->user, type);
        if (assignments_fall_back(worker, i, is_fallback) && is_fallback)
            log_print("warn", "%s is unreachable; other connectors that reach it get its steps",
                      type);
        assignments_pause(worker, i, !can_serve);
        is_fit &= can_serve && !is_fallback;
    }
    return is_fit;
}

/* Reviews the offer, and returns whether that must be repeated after SERVING_POLL_MS. Otherwise
 * only serving_wake can announce a change. */
static bool offer_review(struct server *server, struct pawl_worker *worker, bool may_rest)
{
    const struct serving *serving = server->serving;
    if (serving->can_serve == NULL)
        return false;

    is_resting = may_rest; /* first, so that no change after the following looks is missed */
    bool must_poll = !may_rest || server->step_count > 0;
    must_poll |= !types_update(serving, worker);
    if (serving->share_of != NULL) {
        *serving->waiting_count = assignments_review(worker);
        must_poll |= *serving->waiting_count > 0;
    }

    if (must_poll)
        is_resting = false;
    return must_poll;
}

static void probe_start(struct server *server)
{
    if (server->serving->cluster_error != NULL && !atomic_exchange(&server->is_probing, true) &&
        pawl_whoami_async(server->session.pawl, PROBE_MS, probe_answered, server, NULL) != PAWL_OK)
        server->is_probing = false;
}

static void signal_await(struct server *server, struct pawl_worker *worker)
{
    const struct serving *serving = server->serving;
    sigset_t awaited = server->awaited;
    sigaddset(&awaited, WAKE_SIGNAL);
    pthread_sigmask(SIG_BLOCK, &awaited, NULL);
    main_thread = pthread_self();

    int number = -1;
    for (uint64_t probe_ms = 0; number < 0 || number == WAKE_SIGNAL;) {
        /* A poll follows each wake-up, so that short steps do not cause one each. */
        const bool must_poll = offer_review(server, worker, number != WAKE_SIGNAL);
        const uint64_t now_ms = clock_monotonic_ms();
        if (now_ms >= probe_ms) {
            probe_start(server);
            probe_ms = now_ms + PROBE_INTERVAL_MS;
        }

        const struct timespec timeout =
            clock_timespec(must_poll ? SERVING_POLL_MS : probe_ms - now_ms);
        number = sigtimedwait(&awaited, NULL, &timeout);
    }
    is_resting = false;
    server->is_retiring = number == SERVING_RETIRE_SIGNAL;
    if (serving->cluster_error != NULL)
        *serving->cluster_error = PAWL_E_CLOSED;
}

static enum exit_code serve(struct server *server, struct pawl_worker *worker)
{
    struct session *session = &server->session;
    (void)types_update(server->serving, worker);
    enum pawl_error error = pawl_worker_start(worker, &session->diag);
    if (error != PAWL_OK)
        return session_fail(session, error, NULL);
    greeting_ask(server);
    signal_await(server, worker);
    error = stop(server, worker);
    if (server->refusal != PAWL_OK)
        return error_print(session->arguments, server->refusal, server->refused_because, NULL);
    if (error != PAWL_OK)
        return error_print(
            session->arguments, error,
            "some steps did not finish within the grace period; they will be dispatched again",
            NULL);
    return EXIT_OK;
}

static enum pawl_error worker_make(struct server *server, struct pawl_worker **worker_out)
{
    const struct serving *serving = server->serving;
    const struct pawl_worker_options options = {.size = sizeof options,
                                                .concurrency = serving->concurrency,
                                                .threads = serving->concurrency};
    struct pawl_diag *diag = &server->session.diag;
    enum pawl_error error = pawl_worker_new(server->session.pawl, &options, worker_out, diag);
    if (error != PAWL_OK)
        return error;
    if (serving->share_of != NULL &&
        !assignments_share(*worker_out, serving->share_of, serving->user))
        return PAWL_E_NO_MEMORY;
    /* These handlers know whether a request, a transaction or a program has finished. */
    assignments_trust_results(*worker_out);
    assignments_bound_memory(*worker_out);
    pawl_worker_on_withdrawn(*worker_out, running_withdraw, serving->running);
    pawl_worker_on_lease_lost(*worker_out, serving_log_lost_lease, NULL);
    pawl_worker_on_refused(*worker_out, worker_refused, server);
    for (const char *const *type = serving->types; *type != NULL && error == PAWL_OK; type++)
        error = pawl_worker_handle(*worker_out, *type, step_run, server, diag);
    TRY(error);

    for (size_t i = 0; serving->share_of != NULL && serving->types[i] != NULL; i++)
        if (serving->is_one_share(serving->types[i]))
            assignments_share_type(*worker_out, i);
    return PAWL_OK;
}

enum exit_code serving_run(const struct arguments *arguments, const struct serving *serving)
{
    struct server server = {.serving = serving,

                            .grace_ms = GRACE_MS};
    struct pawl_worker *worker = NULL;
    if (arguments->values[OPTION_GRACE] != NULL)
        server.grace_ms = option_number(arguments, OPTION_GRACE);

    for (const char *const *type = serving->types; *type != NULL; type++) {
        const size_t size = strlen(server.types);
        snprintf(server.types + size, sizeof server.types - size, "%s%s", size > 0 ? ", " : "",
                 *type);
    }
    signals_take(&server.awaited);
    log_stop_waiting();
    enum exit_code code = session_open(&server.session, arguments);
    if (code != EXIT_OK)
        return code;
    if (serving->session_change != NULL)
        serving->session_change(serving->user, server.session.pawl);
    const enum pawl_error error = worker_make(&server, &worker);
    code = error == PAWL_OK ? serve(&server, worker) : session_fail(&server.session, error, NULL);
    pawl_worker_free(worker);
    if (serving->session_change != NULL)
        serving->session_change(serving->user, NULL);
    session_close(&server.session);
    return code;
}
