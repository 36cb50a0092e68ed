#include "programs/sql/health.h"

#include "programs/common/shell/session.h"
#include "runtime/clock.h"
#include "runtime/log.h"
#include "runtime/prometheus.h"

enum { INTERVAL_MS = 1000, CHECK_TIMEOUT_MS = 5000, PAUSE_MS = 50 };

static bool is_stopping(void *self)
{
    return !((struct health *)self)->is_running;
}

static bool database_check(struct health *health, struct pool *pool, struct failure *failure)
{
    const struct watch watch = {.deadline_ms = clock_monotonic_ms() + CHECK_TIMEOUT_MS,
                                .is_cancelled = is_stopping,
                                .user = health,
                                .is_extra = true};
    struct statement statement = {.sql = "select 1"};
    struct batch batch = {.statements = (struct statement *const[]){&statement}, .count = 1};
    struct connection *connection = pool_borrow(pool, &watch, failure);
    if (connection == NULL)
        return false;
    const bool is_up = connection_run(connection, &batch, failure);
    pool_return(pool, connection);
    buffer_done(&statement.rows);
    return is_up || (failure->kind == FAILURE_TIMEOUT &&
                     failure_set(failure, FAILURE_TIMEOUT, "no reply in %d ms", CHECK_TIMEOUT_MS));
}

static void round_run(struct health *health, bool is_first, struct pawl_diag *problem)
{
    struct pawl_diag cause = {0};
    if (pawl_whoami(health->pawl, NULL, &cause) != PAWL_OK)
        (void)diag_fail(problem, PAWL_E_NETWORK, "cannot reach pawl: %s", cause.text);
    for (size_t i = 0; i < health->service->count; i++) {
        struct database *database = &health->service->databases[i];
        struct failure failure;
        const bool is_up = database_check(health, &database->pool, &failure);
        if (is_stopping(health))
            return;
        if (!is_up)
            (void)diag_fail(problem, PAWL_E_NETWORK, "%s: %s", database->pool.name, failure.text);
        if (is_first || is_up != database->is_up)
            log_print(is_up ? "info" : "warn", "%s: %s", database->pool.name,
                      is_up ? "connected" : failure.text);
        database->is_up = is_up;
    }
}

static void *checks_run(void *self)
{
    struct health *health = self;
    for (bool is_first = true; health->is_running; is_first = false) {
        struct pawl_diag problem = {0};
        round_run(health, is_first, &problem);
        pthread_mutex_lock(&health->mutex);
        health->problem = problem;
        pthread_mutex_unlock(&health->mutex);
        for (int ms = 0; ms < INTERVAL_MS && health->is_running; ms += PAUSE_MS)
            pause_ms(PAUSE_MS);
    }
    return NULL;
}

static bool is_ready(void *self, struct pawl_diag *problem_out)
{
    struct health *health = self;
    pthread_mutex_lock(&health->mutex);
    *problem_out = health->problem;
    pthread_mutex_unlock(&health->mutex);
    for (size_t i = 0; i < health->service->outbox_count && problem_out->text[0] == '\0'; i++) {
        const struct outbox *outbox = health->service->outboxes[i];
        if (outbox->metrics[OUTBOX_UP] == 0)
            (void)diag_fail(problem_out, PAWL_E_IO, "%s: cannot use pawl_outbox; see the log",
                            outbox->pool->name);
    }
    return problem_out->text[0] == '\0';
}

static void metrics_write(void *self, struct buffer *out)
{
    static const char *const outcomes[OUTCOME_COUNT] = {"committed", "replayed", "skipped",
                                                        "read",      "failed",   "cancelled"};
    const struct service *service = ((struct health *)self)->service;
    const struct database *first = service->databases, *end = first + service->count;
    prometheus_single(out, "pawl_sql_ready", "gauge", "1 while /readyz succeeds", NULL,
                      is_ready(self, &(struct pawl_diag){0}));
    prometheus_family(out, "pawl_sql_database_up", "gauge", "1 while the database answers");
    for (const struct database *at = first; at < end; at++)
        prometheus_sample(out, "pawl_sql_database_up", LABELS("resource", at->pool.name),
                          at->is_up);
    prometheus_family(out, "pawl_sql_connections", "gauge", "Open connections to the database");
    for (const struct database *at = first; at < end; at++)
        prometheus_sample(out, "pawl_sql_connections", LABELS("resource", at->pool.name),
                          at->pool.connections);
    prometheus_family(out, "pawl_sql_steps_total", "counter", "Steps that have finished");
    for (const struct database *at = first; at < end; at++)
        for (size_t i = 0; i < OUTCOME_COUNT; i++)
            prometheus_sample(out, "pawl_sql_steps_total",
                              LABELS("resource", at->pool.name, "outcome", outcomes[i]),
                              (double)at->steps[i]);
    prometheus_family(out, "pawl_sql_transaction_retries_total", "counter",
                      "Transactions that were restarted after a conflict or a lost connection");
    for (const struct database *at = first; at < end; at++)
        prometheus_sample(out, "pawl_sql_transaction_retries_total",
                          LABELS("resource", at->pool.name), (double)at->restarts);
    outbox_metrics_write(service->outboxes, service->outbox_count, out);
}

enum pawl_error health_open(struct health *health, struct service *service, struct pawl *pawl,
                            const char *address, struct pawl_diag *diag)
{
    *health = (struct health){
        .service = service,
        .pawl = pawl,
        .monitor = {.user = health, .metrics_write = metrics_write, .is_ready = is_ready},
        .mutex = PTHREAD_MUTEX_INITIALIZER,
        .problem = {.text = "not connected yet"}};
    if (address != NULL) {
        TRY(monitor_open(&health->monitor, address, diag));
        log_print("info", "listening on %s", health->monitor.listener.address);
    }
    health->is_running = true;
    if (pthread_create(&health->thread, NULL, checks_run, health) == 0)
        return PAWL_OK;
    health->is_running = false;
    return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot start a thread");
}

void health_close(struct health *health)
{
    monitor_close(&health->monitor);
    if (!health->is_running)
        return;
    health->is_running = false;
    pthread_join(health->thread, NULL);
}
