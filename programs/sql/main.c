/* pawl-sql: the program that `pawl sql` and `pawl connect` execute, so that no other one loads the
 * database libraries. */
#include <signal.h>
#include <sodium.h>
#include <stdio.h>

#include "client/open.h"
#include "programs/common/exec/serving.h"
#include "programs/common/exec/sql_command.h"
#include "programs/common/files/store.h"
#include "programs/common/monitor/skeleton.h"
#include "programs/common/shell/environment.h"
#include "programs/sql/health.h"
#include "programs/sql/outbox/delivered.h"
#include "programs/sql/steps/keys.h"
#include "programs/sql/worker.h"
#include "runtime/mistake.h"
#include "runtime/variables.h"

enum { CONCURRENCY = 64, REQUEST_TIMEOUT_MS = 3000, SCHEMA_BYTES = 4096 };

static struct service service = {.running = RUNNING_LIST_EMPTY};
static struct health health;
static struct pawl *handle; /* for everything but the worker, which has its own */

static enum exit_code schema_print(const struct arguments *arguments)
{
    const char *name = arguments->word_count > 0 ? arguments->words[0] : "postgresql";
    const bool is_mariadb = strcmp(name, "mariadb") == 0 || strcmp(name, "mysql") == 0;
    if (!is_mariadb && strcmp(name, "postgresql") != 0 && strcmp(name, "postgres") != 0) {
        (void)error_print(arguments, PAWL_E_INVALID, "expected postgresql, mariadb or mysql", NULL);
        return EXIT_USAGE;
    }
    const enum dialect dialect = is_mariadb ? DIALECT_MARIADB : DIALECT_POSTGRESQL;
    char schema[SCHEMA_BYTES];
    /* A running connector that saw only pawl_outbox would also try to create pawl_delivered. */
    snprintf(schema, sizeof schema, "%s%s%s", key_statements[dialect].schema,
             delivered_schema(dialect), table_schema(dialect));
    skeleton_announce(arguments, "sql", schema);
    if (!wants_json(arguments))
        fputs(schema, stdout);
    return fflush(stdout) == 0 && !ferror(stdout) ? EXIT_OK : EXIT_FAILED;
}

/* ---- the resources ---- */

static enum pawl_error database_add(struct bytes type, struct pawl_diag *diag)
{
    const struct resources *resources = &service.resources;
    for (const struct resource *at = resources->at; at < resources->at + resources->count; at++) {
        if (!bytes_equal(type, bytes_string(at->type)))
            continue;
        if (service_find(&service, at->type) != NULL)
            return PAWL_OK;
        struct pool *pool = &service.databases[service.count].pool;
        struct outbox **outbox = &service.outboxes[service.outbox_count];
        TRY(pool_read(&resources->document, at, pool));
        TRY(outbox_read(&resources->document, at, pool, outbox));
        service.outbox_count += *outbox != NULL;
        service.types[service.count++] = at->type;
        return PAWL_OK;
    }
    return diag_fail(diag, PAWL_E_INVALID, "%s has no resource for the step type '%.*s'",
                     resources->document.path, TEXT_OF(type));
}

/* Selects the listed resources, or else all of them. */
static enum pawl_error databases_read(const struct arguments *arguments, struct pawl_diag *diag)
{
    char variable[VARIABLE_NAME_BYTES];
    const char *path = arguments->values[OPTION_RESOURCES];
    const char *list =
        arguments->word_count == 0 ? variable_get("PAWL_SQL", "types", variable) : NULL;
    if (path == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "pawl sql serve needs --resources FILE");
    TRY(resources_read(path, "sql", &service.arena, &service.resources, diag));
    for (size_t i = 0; i < arguments->word_count; i++)
        TRY(database_add(bytes_string(arguments->words[i]), diag));
    for (; list != NULL && *(list += strspn(list, ", ")) != '\0'; list += strcspn(list, ", "))
        TRY(database_add(bytes_of(list, strcspn(list, ", ")), diag));
    const size_t unlisted = service.count == 0 ? service.resources.count : 0;
    for (size_t i = 0; i < unlisted; i++)
        TRY(database_add(bytes_string(service.resources.at[i].type), diag));
    return service.count > 0 ? PAWL_OK
                             : diag_fail(diag, PAWL_E_INVALID,
                                         "nothing to serve: %s has no 'sql' resource", path);
}

/* ---- serving ---- */

static enum pawl_error parts_open(const struct arguments *arguments, struct pawl_diag *diag)
{
    const char *listen = arguments->values[OPTION_LISTEN];
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    sigset_t awaited; /* by serving_run, so no thread may take them */
    sigemptyset(&awaited);
    sigaddset(&awaited, SIGINT);
    sigaddset(&awaited, SIGTERM);
    sigaddset(&awaited, SIGHUP);
    sigaddset(&awaited, SERVING_RETIRE_SIGNAL);
    sigprocmask(SIG_BLOCK, &awaited, NULL);
    (void)signal(SIGPIPE, SIG_IGN);
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize libsodium");
    TRY(file_store_open(&service.store, diag));
    TRY(session_options(arguments, path, &options, diag));
    options.name = "pawl sql";
    options.timeout_ms = REQUEST_TIMEOUT_MS;
    TRY(handle_open_raw(&options, &handle, diag));
    for (size_t i = 0; i < service.count; i++)
        TRY(pool_open(&service.databases[i].pool));
    for (size_t i = 0; i < service.outbox_count; i++)
        TRY(outbox_open(service.outboxes[i], options, diag));
    if (listen == NULL)
        listen = SQL_ADDRESS;
    return health_open(&health, &service, handle, strcmp(listen, "none") != 0 ? listen : NULL,
                       diag);
}

static void parts_close(void)
{
    for (size_t i = 0; i < service.outbox_count; i++)
        outbox_stop(service.outboxes[i]);
    health_close(&health);
    for (size_t i = 0; i < service.outbox_count; i++)
        outbox_close(service.outboxes[i]);
    for (size_t i = 0; i < service.count; i++)
        pool_close(&service.databases[i].pool);
    pawl_close(handle);
    file_store_close(service.store);
    arena_done(&service.arena);
}

static enum exit_code serve(const struct arguments *given)
{
    struct arguments arguments = *given;
    struct pawl_diag diag = {0};
    enum pawl_error error = service_begin(&arguments, "PAWL_SQL", &diag);
    if (error == PAWL_OK)
        error = namespace_variable_take(&arguments, &diag);
    if (arguments.values[OPTION_CHECK] != NULL)
        mistake_check_begin();
    if (error == PAWL_OK)
        error = databases_read(&arguments, &diag);
    if (error == PAWL_OK && arguments.values[OPTION_CHECK] != NULL) {
        parts_close();
        return EXIT_OK;
    }
    if (error == PAWL_OK)
        error = parts_open(&arguments, &diag);
    const uint32_t concurrency = option_number(&arguments, OPTION_CONCURRENCY);
    const struct serving serving = {.types = service.types,
                                    .handler = step_handle,
                                    .can_serve = step_can_serve,
                                    .can_reach = step_can_reach,
                                    .user = &service,
                                    .running = &service.running,
                                    .concurrency = concurrency > 0 ? concurrency : CONCURRENCY};
    const enum exit_code code = error == PAWL_OK ? serving_run(&arguments, &serving)
                                                 : error_print(&arguments, error, diag.text, NULL);
    parts_close();
    return error == PAWL_E_INVALID ? EXIT_USAGE : code;
}

int main(int argc, char **argv)
{
    const struct command commands[] = {
        SQL_SERVE_COMMAND(serve), SQL_SCHEMA_COMMAND(schema_print), {0}};
    struct arguments arguments;
    if (!skeleton_parse(commands, argc, argv, &arguments))
        return EXIT_USAGE;
    return arguments.command->run(&arguments);
}
