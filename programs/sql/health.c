#include "programs/sql/health.h"

#include "programs/common/exec/serving.h"
#include "programs/common/monitor/shared_status.h"
#include "runtime/clock.h"
#include "runtime/log.h"
#include "runtime/prometheus.h"

enum { INTERVAL_MS = 1000, CHECK_TIMEOUT_MS = 5000, LOGIN_ROUNDS = 10 };

/* These return the database's time zone, unless it equals UTC now and in six months. */
static const char *const zone_queries[DIALECT_COUNT] = {
    [DIALECT_POSTGRESQL] = "select current_setting('timezone') as zone where extract(timezone from "
                           "now()) <> 0 or extract(timezone from now() + '6 months') <> 0",
    [DIALECT_MARIADB] = "select replace(@@global.time_zone, 'SYSTEM', @@system_time_zone) as zone "
                        "from (select now() as t union select now() + interval 6 month) as times "
                        "where convert_tz(t, '+00:00', @@global.time_zone) <> t limit 1"};

static bool is_stopping(void *self)
{
    return !((struct health *)self)->is_running;
}

static bool zone_warn(const struct pool *pool, struct connection *connection,
                      struct failure *failure)
{
    struct statement statement = {.sql = zone_queries[pool->dialect]};
    struct batch batch = {.statements = (struct statement *const[]){&statement}, .count = 1};
    const bool has_run = connection_run(connection, &batch, failure);
    if (has_run && statement.returned > 0)
        log_print("warn",
                  "%s: steps run in UTC, but the database's time zone is %.*s, so now() and column "
                  "defaults differ from those of its other clients; set 'timeZone' to database, or "
                  "to UTC to keep this",
                  pool->name,
                  TEXT_OF(value_map_string(buffer_bytes(&statement.rows), BYTES_LITERAL("zone"))));
    buffer_done(&statement.rows);
    return has_run || !failure_is_transient(failure);
}

static bool database_check(struct health *health, struct database *database, bool is_login_due,
                           struct failure *failure)
{
    struct pool *pool = &database->pool;
    struct statement statement = {.sql = "select 1"};
    /* PostgreSQL checks the name of a zone when a transaction starts. */
    struct batch batch = {.begins = pool->zone != NULL,
                          .is_read_only = true,
                          .statements = (struct statement *const[]){&statement},
                          .count = 1};
    if ((is_login_due || pool->is_locked_out) && !pool_try_login(pool, failure) &&
        pool->is_locked_out)
        return false;
    const struct watch watch = {.deadline_ms = clock_monotonic_ms() + CHECK_TIMEOUT_MS,
                                .is_cancelled = is_stopping,
                                .user = health,
                                .is_extra = true};
    struct connection *connection = pool_borrow(pool, &watch, failure);
    if (connection == NULL)
        return false;
    bool is_up = connection_run(connection, &batch, failure);
    if (is_up && !database->is_up && !pool->is_zone_chosen)
        is_up = zone_warn(pool, connection, failure);
    pool_return(pool, connection);
    buffer_done(&statement.rows);
    return is_up || (failure->kind == FAILURE_TIMEOUT &&
                     failure_set(failure, FAILURE_TIMEOUT, "no reply in %d ms", CHECK_TIMEOUT_MS));
}

static void round_run(struct health *health, uint64_t round, struct pawl_diag *problem)
{
    struct pawl_diag cause = {0};
    for (size_t i = 0; i < health->service->count; i++) {
        struct database *database = &health->service->databases[i];
        struct failure failure;
        const bool is_up = database_check(health, database,
                                          database->is_up && round % LOGIN_ROUNDS == 0, &failure);
        const bool is_usable = is_up || failure_is_transient(&failure);
        if (is_stopping(health))
            return;
        if (!is_up)
            (void)diag_fail(problem, PAWL_E_NETWORK, "%s: %s", database->pool.name, failure.text);
        if (round == 0 || is_up != database->is_up || is_usable != database->is_usable)
            log_print(is_up ? "info" : "warn", "%s: %s%s", database->pool.name,
                      is_up ? "connected" : failure.text,
                      is_usable ? "" : "; taking no steps until this is corrected");
        database->is_up = is_up;
        database->is_usable = is_usable;
        if (!is_up)
            serving_wake();
    }
    if (problem->text[0] == '\0' && pawl_whoami(health->pawl, NULL, &cause) != PAWL_OK)
        (void)diag_fail(problem, PAWL_E_NETWORK, "cannot reach pawl: %s", cause.text);
}

static void *checks_run(void *self)
{
    struct health *health = self;
    for (uint64_t round = 0; health->is_running; round++) {
        struct pawl_diag problem = {0};
        round_run(health, round, &problem);
        (void)probe_set(&health->probe, &problem);
        shared_status_publish(&health->monitor);
        const struct timespec next = clock_timespec(clock_monotonic_ms() + INTERVAL_MS);
        (void)sem_clockwait(&health->stopped, CLOCK_MONOTONIC, &next);
    }
    return NULL;
}

static bool is_ready(void *self, struct pawl_diag *problem_out)
{
    struct health *health = self;
    (void)probe_has_passed(&health->probe, problem_out);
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
        .probe = PROBE_PENDING};
    if (address != NULL) {
        TRY(monitor_open(&health->monitor, address, diag));
        log_print("info", "listening on %s", health->monitor.listener.address);
    }
    (void)sem_init(&health->stopped, 0, 0);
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
    (void)sem_post(&health->stopped);
    pthread_join(health->thread, NULL);
    (void)sem_destroy(&health->stopped);
}
