/* pawl dev: the supervisor of pawl serve with the defaults of dev_profile.h, for as long as the
 * command runs, with a workflow to try and a worker for it.
 *
 * Its nodes are children that the kernel ends with this process, however that ends. They are killed
 * in the end: a node needs no other.
 */
#include <pthread.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "client/lib/receipts.h"
#include "client/open.h"
#include "programs/cli/chaos/cancels.h"
#include "programs/cli/chaos/rollbacks.h"
#include "programs/cli/chaos/runs.h"
#include "programs/cli/chaos/verdict.h"
#include "programs/cli/chaos/waiters.h"
#include "programs/cli/commands.h"
#include "programs/cli/dev_banner.h"
#include "programs/cli/dev_command.h"
#include "programs/cli/dev_demo.h"
#include "programs/cli/dev_parts.h"
#include "programs/cli/lifecycle/load.h"
#include "programs/cli/process/thread.h"
#include "programs/cli/process/warden.h"
#include "programs/cli/starter/dropped_functions.h"
#include "programs/cli/starter/project_workers.h"
#include "programs/cli/starter/terminal.h"
#include "programs/common/shell/context_files.h"
#include "programs/common/shell/session.h"
#include "proto/base/utf8.h"
#include "proto/value/value.h"
#include "runtime/clock.h"
#include "runtime/file.h"
#include "runtime/log_redirect.h"
#include "runtime/variables.h"

enum { PATIENCE_MS = 30 * 1000, LOOK_MS = 5 };

static const char credential_name[] = "developer";
static const char sample[] =
    "document: { dsl: '1.0.3', namespace: default, name: sample, version: '1.0.0' }\n"
    "do:\n"
    "  - greet: { call: sample.greet, with: { name: '${ .name }' } }\n";

struct dev {
    const struct arguments *arguments;
    struct dev_place place;
    char context[CONTEXT_NAME_BYTES]; /* "": there is none */
    bool is_in_use;                   /* ... and commands take it by themselves */
    pthread_mutex_t mutex;            /* over what has to be ended: what is above, and the parts */
    struct dev_command command;
    struct injector injector; /* with --chaos, like the next two */
    struct waiters waiters;
    struct cancels cancels;
    struct dev_workers workers;
    struct worker_wait worker_wait;
    struct dropped_functions dropped;
    struct dev_profile profile;
    struct dev_parts parts;
    struct machine machine;
    char empty_file[DEV_PATH_BYTES + 32]; /* stands in for FILE */
    struct file_version file_version;
    struct dev_gateway gateway;
    struct watch *watch;
    struct pawl *pawl;
    struct pawl_worker *worker;
    struct pawl_diag diag;
};

/* ---- the cluster ---- */

static enum pawl_error parts_tick(struct dev *dev)
{
    pthread_mutex_lock(&dev->mutex);
    const enum pawl_error error = dev_parts_tick(&dev->parts, &dev->diag);
    if (dev->command.has_chaos)
        injector_set_gateway(&dev->injector, dev_parts_find(&dev->parts, ROLE_GATEWAY)->child.pid);
    workers_tick(&dev->workers);
    pthread_mutex_unlock(&dev->mutex);
    return error;
}

/* By its socket, as soon as it listens there. */
static enum pawl_error first_open(struct dev *dev, struct pawl **pawl_out)
{
    char path[DEV_PATH_BYTES + 32];
    const struct pawl_options options = {
        .size = sizeof options, .connection = path, .name = "pawl dev", .timeout_ms = PATIENCE_MS};
    snprintf(path, sizeof path, "%s/n1/pawl.sock", dev->place.directory);
    for (uint32_t waited_ms = 0; waited_ms <= PATIENCE_MS; waited_ms += LOOK_MS) {
        TRY(parts_tick(dev));
        const int fd = unix_connect(path);
        if (fd >= 0) {
            close(fd);
            return handle_open_raw(&options, pawl_out, &dev->diag);
        }
        pause_ms(LOOK_MS);
    }
    return dev_node_explain(dev->machine.parts, "did not start", &dev->diag);
}

static enum pawl_error is_member(struct dev *dev, struct pawl *node, bool *is_member_out)
{
    struct pawl_answer *answer = NULL;
    struct bytes members;
    size_t size;
    TRY(pawl_status(node, &answer, &dev->diag));
    const void *data = pawl_answer_msgpack(answer, &size);
    *is_member_out = value_map_get(bytes_of(data, size), BYTES_LITERAL("members"), &members);
    pawl_answer_free(answer);
    return PAWL_OK;
}

/* It begins to be one. On a full disk it waits for room, and people are told. */
static enum pawl_error member_await(struct dev *dev, struct pawl *first)
{
    enum { TELL_MS = 2000 };
    const uint32_t tell_ms = dev->place.node_count * TELL_MS;
    bool is_in = false;
    for (uint32_t waited_ms = 0;; waited_ms += LOOK_MS) {
        TRY(parts_tick(dev));
        TRY(is_member(dev, first, &is_in));
        if (is_in)
            return PAWL_OK;
        if (waited_ms == tell_ms) {
            (void)dev_node_explain(dev->machine.parts, "is not ready yet", &dev->diag);
            fprintf(stderr, "%s\n", dev->diag.text);
        }
        pause_ms(LOOK_MS);
    }
}

/* It is there since an earlier start, or is made now. */
static enum pawl_error credential_ensure(struct dev *dev, struct pawl *first,
                                         const uint8_t secret[KEY_BYTES],
                                         struct pawl_credential credential)
{
    uint8_t open[KEY_BYTES];
    (void)crypto_scalarmult_base(open, secret);
    credential.size = sizeof credential;
    credential.key = open;

    /* The demo's permission needs a cluster version that a new cluster reaches a moment later. */
    for (uint32_t waited_ms = 0;; waited_ms += LOOK_MS) {
        const enum pawl_error error = pawl_credential_create(first, &credential, NULL, &dev->diag);
        if (error != PAWL_E_VERSION || waited_ms >= PATIENCE_MS)
            return error == PAWL_E_EXISTS ? PAWL_OK : error;
        TRY(parts_tick(dev));
        pause_ms(LOOK_MS);
    }
}

static enum pawl_error token_ensure(struct dev *dev, struct pawl *first)
{
    const struct formation *formation = &dev->profile.formation;
    const char *nodes[MEMBERS_MAX];
    if (formation->member_count == 0 || formation->is_new)
        return PAWL_OK;

    /* A node has yet to join, and a cluster of an earlier release has no token for that. */
    for (size_t i = 0; i < formation->member_count; i++)
        nodes[i] = dev->profile.names[i];
    return credential_ensure(dev, first, formation->token_secret,
                             (struct pawl_credential){.name = FORMATION_TOKEN_NAME,
                                                      .kind = PAWL_CREDENTIAL_TOKEN,
                                                      .can = "join",
                                                      .nodes = nodes,
                                                      .node_count = formation->member_count});
}

static enum pawl_error credentials_ensure(struct dev *dev, struct pawl *first)
{
    const char *group = dev->arguments->values[OPTION_DEMO] != NULL ? DEV_DEMO_GROUP : NULL;
    TRY(token_ensure(dev, first));
    return credential_ensure(
        dev, first, dev->place.line.secret,
        (struct pawl_credential){.name = credential_name,
                                 .kind = PAWL_CREDENTIAL_PERSON,
                                 .can = group != NULL ? "admin,*/work" : "admin",
                                 .groups = group});
}

static enum pawl_error cluster_await(struct dev *dev)
{
    struct pawl *first = NULL;
    TRY(first_open(dev, &first));
    enum pawl_error error = member_await(dev, first);
    if (error == PAWL_OK)
        error = credentials_ensure(dev, first);
    pawl_close(first);
    return error;
}

/* ---- something to try ---- */

/* It takes no work before all of them vote. */
static enum pawl_error sample_deploy(struct dev *dev)
{
    enum pawl_error error;
    uint32_t waited_ms = 0;
    while ((error = pawl_deploy(dev->pawl, sample, NULL, &dev->diag)) == PAWL_E_NOT_BOOTSTRAPPED &&
           waited_ms < PATIENCE_MS) {
        TRY(parts_tick(dev));
        pause_ms(LOOK_MS);
        waited_ms += LOOK_MS;
    }
    return error == PAWL_E_EXISTS || error == PAWL_E_CONFLICT ? PAWL_OK : error; /* one's own */
}

static enum pawl_task_state greet(struct pawl_task *task, void *user)
{
    char greeting[256];
    size_t size;
    struct buffer output = {0};
    (void)user;
    const void *input = pawl_task_input_msgpack(task, &size);
    const struct bytes name =
        utf8_cut(value_map_string(bytes_of(input, size), BYTES_LITERAL("name")), 200);
    snprintf(greeting, sizeof greeting, "hello%s%.*s", name.size > 0 ? ", " : "", (int)name.size,
             name.size > 0 ? (const char *)name.data : "");
    pack_map(&output, 1);
    pack_pair_string(&output, "greeting", bytes_string(greeting));
    (void)pawl_task_complete_msgpack(task, output.data, output.size, NULL);
    buffer_done(&output);
    return PAWL_TASK_DONE;
}

static enum pawl_error sample_begin(struct dev *dev)
{
    const struct pawl_options options = {.size = sizeof options,
                                         .connection = dev->place.connection,
                                         .name = "pawl dev",
                                         .timeout_ms = PATIENCE_MS};
    TRY(handle_open_raw(&options, &dev->pawl, &dev->diag));
    TRY(sample_deploy(dev));
    TRY(pawl_worker_new(dev->pawl, NULL, &dev->worker, &dev->diag));
    TRY(pawl_worker_handle(dev->worker, "sample.greet", greet, NULL, &dev->diag));
    return pawl_worker_start(dev->worker, &dev->diag);
}

/* ---- the context ---- */

/* One that was killed could not take its context with it. */
static bool is_left_removed(const char *name)
{
    char file[ACCESS_PATH_BYTES];
    return context_linked(name, file) && dev_place_is_left(file) &&
           context_remove(name, file, NULL) == PAWL_OK;
}

/* The first of dev, dev-2, dev-3 ... that no other one has. Without a home there is none. */
static void context_begin(struct dev *dev)
{
    enum { CONTEXTS_MAX = 99 };
    char name[CONTEXT_NAME_BYTES] = "dev", used[CONTEXT_NAME_BYTES];
    enum pawl_error error = PAWL_E_EXISTS;
    for (int i = 2; error == PAWL_E_EXISTS && i <= CONTEXTS_MAX; i++) {
        error = context_link(name, dev->place.connection, &dev->diag);
        if (error == PAWL_E_EXISTS && is_left_removed(name))
            error = context_link(name, dev->place.connection, &dev->diag);
        if (error == PAWL_OK)
            strcpy(dev->context, name);
        snprintf(name, sizeof name, "dev-%d", i);
    }
    if (error != PAWL_OK || context_use_first(dev->context, &dev->diag) != PAWL_OK)
        return;
    context_in_use(used);
    dev->is_in_use = strcmp(used, dev->context) == 0;
}

/* ---- the end ---- */

/* Whoever comes first ends it, and the process; nobody else gets past the lock. */
static void dev_end(struct dev *dev)
{
    pthread_mutex_lock(&dev->mutex);
    if (dev->command.warden != 0) {
        warden_abort(dev->command.warden);
        warden_wait(dev->command.warden);
    }
    workers_stop(&dev->workers);
    if (dev->context[0] != '\0' &&
        context_remove(dev->context, dev->place.connection, &dev->diag) != PAWL_OK)
        fprintf(stderr, "cannot remove the context %s: %s\n", dev->context, dev->diag.text);
    dev_parts_kill(&dev->parts);
    dev_place_close(&dev->place);
}

/* The first signal stops only a running command, so that it can clean up and gets its verdict. */
static bool command_interrupt(struct dev *dev, const siginfo_t *info)
{
    struct dev_command *command = &dev->command;
    const bool has_reached_command = info->si_signo == SIGINT && info->si_code == SI_KERNEL;

    pthread_mutex_lock(&dev->mutex);
    const bool is_first = command->warden != 0 && command->interruption == 0;
    if (is_first) {
        command->interruption = info->si_signo;
        warden_interrupt(command->warden, has_reached_command ? 0 : info->si_signo);
    }
    /* timeout(1) sends SIGTERM twice, so only another Ctrl-C cuts the wait short. */
    const bool is_handled = is_first || (command->interruption != 0 && info->si_signo != SIGINT);
    pthread_mutex_unlock(&dev->mutex);
    return is_handled;
}

/* At any moment, while it begins too. */
static void *signal_await(void *self)
{
    struct dev *dev = self;
    sigset_t ends;
    siginfo_t info;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    sigaddset(&ends, SIGHUP);
    while (sigwaitinfo(&ends, &info) < 0 || command_interrupt(dev, &info))
        continue;
    dev_end(dev);
    _exit(dev->command.words != NULL ? EXIT_SIGNAL_BASE + info.si_signo : EXIT_OK);
}

static enum pawl_error signals_take(struct dev *dev)
{
    sigset_t ends;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    sigaddset(&ends, SIGHUP);
    sigprocmask(SIG_BLOCK, &ends, NULL);
    signal(SIGPIPE, SIG_IGN); /* who reads what it says may go */
    return thread_start_detached(signal_await, dev) == 0
               ? PAWL_OK
               : diag_fail(&dev->diag, PAWL_E_NO_MEMORY, "cannot create a thread");
}

/* ---- while it runs ---- */

/* Returns their number. They start at the next tick. */
static uint32_t workers_load(struct dev *dev)
{
    struct dev_workers *workers = &dev->workers;
    pthread_mutex_lock(&dev->mutex);
    workers->environment = dev_environment_make(&dev->command, &dev->gateway, &workers->arena);
    if (getenv("PYTHONUNBUFFERED") == NULL) /* Python holds back what it prints to a pipe */
        TEXTS_ADD(&workers->arena, &workers->environment, "PYTHONUNBUFFERED=1");

    if (workers->count > 0)
        fputs("restarting the workers\n", stderr);
    project_workers_load(workers, dev->arguments, &dev->machine.plan->config);
    const uint32_t count = workers->count;
    pthread_mutex_unlock(&dev->mutex);
    return count;
}

static enum pawl_error file_follow(struct dev *dev)
{
    if (dev->watch == NULL || !file_has_changed(dev->machine.file, &dev->file_version))
        return PAWL_OK;

    const bool had_webhooks = dev_webhook_url(dev->machine.plan)[0] != '\0';
    pthread_mutex_lock(&dev->mutex);
    machine_reload(&dev->machine, NULL);
    pthread_mutex_unlock(&dev->mutex);
    if (!had_webhooks && !wants_json(dev->arguments)) {
        dev_webhook_url_print(dev_webhook_url(dev->machine.plan));
        (void)fflush(stdout);
    }

    /* The cluster gets the file's rules before the workers and the watcher deploy anything. */
    TRY(parts_tick(dev));
    if (dev->machine.status.is_reload_rejected)
        fprintf(stderr, "hint: after the correction, save %s again\n", dev->machine.file);
    else
        (void)workers_load(dev);
    return watch_set(dev->watch, &dev->machine.plan->config, &dev->diag);
}

static enum pawl_error parts_keep(struct dev *dev)
{
    dropped_functions_init(&dev->dropped, dev->pawl, &dev->workers, dev->place.directory);
    for (;; pause_ms(MACHINE_TICK_MS)) {
        TRY(file_follow(dev));
        TRY(parts_tick(dev));
        dropped_functions_tick(&dev->dropped);
        dev_parts_relay_log(&dev->parts);
    }
}

/* ---- with a command ---- */

/* Ticks until the check returns anything but PAWL_E_NOT_READY, or the time is over. */
static enum pawl_error condition_await(struct dev *dev, enum pawl_error (*check)(struct dev *dev))
{
    const uint64_t deadline_ms = clock_monotonic_ms() + 4 * PATIENCE_MS;
    for (;; pause_ms(MACHINE_TICK_MS)) {
        TRY(parts_tick(dev));
        dev_parts_relay_log(&dev->parts);

        const enum pawl_error error = check(dev);
        if (error != PAWL_E_NOT_READY || clock_monotonic_ms() > deadline_ms)
            return error;
    }
}

static enum pawl_error nodes_check(struct dev *dev)
{
    const uint32_t count = injector_count_healthy(&dev->injector);
    if (count >= dev->place.node_count)
        return PAWL_OK;
    return diag_fail(&dev->diag, PAWL_E_NOT_READY,
                     "only %u of %u nodes take part in the chaos test; check that pawld is of the "
                     "same release as pawl",
                     count, dev->place.node_count);
}

/* Steps wait for their connectors, but a test cannot send a webhook to a closed port. */
static enum pawl_error project_check(struct dev *dev)
{
    const struct part *hooks = dev_parts_find(&dev->parts, ROLE_HOOKS);
    if (hooks != NULL && hooks->state != PART_READY)
        return diag_fail(&dev->diag, hooks->state == PART_FAILED ? PAWL_E_IO : PAWL_E_NOT_READY,
                         "the webhooks did not start, so the command was not run");
    return dev->watch != NULL ? watch_check(dev->watch, &dev->diag) : PAWL_OK;
}

/* A test cannot start a function before its worker has deployed it. */
static enum pawl_error workers_check(struct dev *dev)
{
    return project_workers_check(&dev->workers, &dev->worker_wait, dev->pawl, &dev->diag);
}

static enum pawl_error command_run(struct dev *dev, int *code_out)
{
    pthread_mutex_lock(&dev->mutex);
    const enum pawl_error error =
        dev_command_start(&dev->command, &dev->gateway, wants_json(dev->arguments), &dev->diag);
    pthread_mutex_unlock(&dev->mutex);
    TRY(error);

    for (bool has_exited = false; !has_exited;) {
        pause_ms(MACHINE_TICK_MS);
        TRY(parts_tick(dev));
        dev_parts_relay_log(&dev->parts);

        pthread_mutex_lock(&dev->mutex);
        has_exited = dev_command_has_exited(&dev->command, code_out);
        dev_command_enforce_timeout(&dev->command);
        pthread_mutex_unlock(&dev->mutex);
    }
    return PAWL_OK;
}

static enum pawl_error plain_run(struct dev *dev, int *code_out)
{
    enum { EXPLANATION_MS = 5000 }; /* the test may have stopped the cluster */
    const struct pawl_scope brief = {.size = sizeof brief, .timeout_ms = EXPLANATION_MS};
    struct pawl *scope = NULL;
    struct buffer open = {0};
    TRY(command_run(dev, code_out));

    if (*code_out != EXIT_OK && pawl_scope(dev->pawl, &brief, &scope, NULL) == PAWL_OK &&
        open_runs_pack(scope, &open, NULL) == PAWL_OK)
        open_runs_print(stderr, buffer_bytes(&open));
    buffer_done(&open);
    pawl_close(scope);
    return PAWL_OK;
}

static enum pawl_error chaos_start(struct dev *dev)
{
    struct dev_command *command = &dev->command;
    dev->waiters = (struct waiters){.injector = &dev->injector, .pawl = dev->pawl};
    dev->cancels = (struct cancels){.injector = &dev->injector, .pawl = dev->pawl};
    snprintf(command->wait_socket, sizeof command->wait_socket, "%s/wait.sock",
             dev->place.directory);

    TRY(waiters_open(&dev->waiters, command->wait_socket, &dev->diag));
    TRY(cancels_start(&dev->cancels, &dev->diag));
    TRY(condition_await(dev, nodes_check));
    injector_start(&dev->injector, command->faults, command->rollbacks);
    return PAWL_OK;
}

/* Stops the workers, so that their output ends before the verdict. Returns the names of those that
 * the chosen faults should have struck, but did not. */
static struct texts workers_finish(struct dev *dev)
{
    struct dev_workers *workers = &dev->workers;
    const bool *has = dev->command.faults.has;
    struct texts undisturbed = {0};

    pthread_mutex_lock(&dev->mutex);
    for (uint32_t i = 0; i < workers->count; i++)
        if (workers->at[i].fault_count == 0 && (has[CHAOS_WORKER_KILL] || has[CHAOS_WORKER_FREEZE]))
            texts_append(&workers->arena, &undisturbed, workers->at[i].name);
    workers_stop(workers);
    pthread_mutex_unlock(&dev->mutex);
    return undisturbed;
}

static enum pawl_error chaos_run(struct dev *dev, int *code_out)
{
    TRY(chaos_start(dev));
    TRY(command_run(dev, code_out));
    injector_begin_audit(&dev->injector);
    TRY(condition_await(dev, nodes_check));

    struct chaos_audit audit;
    const enum pawl_error error = chaos_audit_take(&dev->injector, dev->pawl, &audit, &dev->diag);
    injector_stop(&dev->injector);

    const enum command_end end = dev->command.has_timed_out       ? COMMAND_TIMED_OUT
                                 : dev->command.interruption != 0 ? COMMAND_INTERRUPTED
                                                                  : COMMAND_EXITED;
    const struct chaos_verdict verdict = {.injector = &dev->injector,
                                          .audit = &audit,
                                          .egress = &dev->command.egress,
                                          .command_code = *code_out,
                                          .command_end = end,
                                          .is_strict =
                                              dev->arguments->values[OPTION_STRICT] != NULL,
                                          .undisturbed = workers_finish(dev)};
    if (error == PAWL_OK && !chaos_verdict_print(&verdict, wants_json(dev->arguments)) &&
        *code_out == EXIT_OK)
        *code_out = EXIT_FAILED;
    chaos_audit_done(&audit);

    (void)fflush(stdout);
    if (*code_out != EXIT_OK && dev->place.is_kept)
        fprintf(stderr, "hint: to inspect the runs, use pawl dev --data %s\n",
                dev->place.directory);
    else if (*code_out != EXIT_OK && audit.run_count > 0)
        fputs("hint: --data DIR keeps the cluster for inspection\n", stderr);
    return error;
}

static enum pawl_error test_run(struct dev *dev, int *code_out)
{
    TRY(condition_await(dev, project_check));

    const bool has_workers = workers_load(dev) > 0;
    TRY(fault_set_read(dev->arguments->values[OPTION_FAULTS], has_workers, &dev->command.faults,
                       &dev->diag));
    if (has_workers)
        TRY(condition_await(dev, workers_check));

    return dev->command.has_chaos ? chaos_run(dev, code_out) : plain_run(dev, code_out);
}

/* ---- the start ---- */

static enum pawl_error node_count_read(const struct arguments *arguments, uint32_t *count_out,
                                       struct pawl_diag *diag)
{
    const char *nodes = arguments->values[OPTION_NODES];
    if (nodes == NULL)
        return PAWL_OK;
    TRY(cli_number(nodes, MEMBERS_MAX, count_out, diag));
    return *count_out % 2 == 1 ? PAWL_OK
                               : diag_fail(diag, PAWL_E_INVALID, "--nodes must be 1, 3, 5, 7 or 9");
}

static enum pawl_error chaos_prepare(struct dev *dev)
{
    struct dev_command *command = &dev->command;
    struct dev_profile *profile = &dev->profile;
    profile->egress = &command->egress;
    command->egress.is_enforceable = sandbox_can_renew();
    if (!command->egress.is_enforceable)
        fputs("warning: connectors and scripts do not run, because this system offers no seccomp "
              "notifications with which --chaos could restrict them\n",
              stderr);

    if (command->faults.has[CHAOS_ROLLBACK])
        snprintf(command->rollbacks, sizeof command->rollbacks, "%s/rollbacks",
                 dev->place.directory);
    snprintf(profile->chaos_socket, sizeof profile->chaos_socket, "%s/chaos.sock",
             dev->place.directory);
    return injector_open(&dev->injector, profile->chaos_socket, command->seed, &dev->workers,
                         &dev->diag);
}

/* Returns the path that the token follows from, or NULL for a random token. */
static const char *project_of(const struct dev *dev)
{
    if (dev->command.words != NULL) /* the workers of other terminals must not join a test */
        return NULL;
    if (dev->command.file != NULL)
        return dev->command.file;
    return dev->arguments->values[OPTION_DATA] == NULL ? "/" : NULL;
}

/* Call this with the mutex held. */
static enum pawl_error machine_begin(struct dev *dev, uint32_t node_count)
{
    const char *const *options = dev->arguments->values;
    const char *file = dev->command.file;
    TRY(dev_place_open(&dev->place, options[OPTION_DATA], node_count, project_of(dev), &dev->diag));
    TRY(dev_profile_open(&dev->profile, &dev->place, options[OPTION_LISTEN],
                         dev->command.words != NULL, &dev->diag));
    if (dev->command.has_chaos)
        TRY(chaos_prepare(dev));
    if (file == NULL) {
        snprintf(dev->empty_file, sizeof dev->empty_file, "%s/empty.yaml", dev->place.directory);
        TRY(dev_place_write(&dev->place, "empty.yaml", "{}\n", &dev->diag));
    }

    dev->machine.file = file != NULL ? file : dev->empty_file;
    (void)file_has_changed(dev->machine.file, &dev->file_version);
    const enum pawl_error error =
        dev_parts_open(&dev->parts, &dev->machine, &dev->profile, &dev->diag);
    terminal_shorten_paths(dev->diag.text);
    return error;
}

static enum pawl_error servers_await(struct dev *dev)
{
    for (uint32_t waited_ms = 0; dev->parts.stage != DEV_SERVING; waited_ms += LOOK_MS) {
        pause_ms(LOOK_MS);
        TRY(parts_tick(dev));
        if (waited_ms > PATIENCE_MS && dev->machine.obstacle.text[0] != '\0')
            return diag_fail(&dev->diag, PAWL_E_INTERNAL, "cannot start the gateway: %s",
                             dev->machine.obstacle.text);
    }
    return dev_gateway_describe(&dev->gateway, &dev->place, &dev->machine.plan->secret,
                                dev->parts.url, &dev->diag);
}

static enum pawl_error run(struct dev *dev, uint32_t node_count, int *code_out)
{
    const char *callback_url = getenv("PAWL_CONNECT_CALLBACK_URL");
    /* The other settings are meant for one node or connector, as in a container image. */
    variables_remove("PAWLD");
    (void)unsetenv(CHAOS_SOCKET_VARIABLE);
    (void)unsetenv(CHAOS_WAIT_VARIABLE);
    (void)unsetenv(CHAOS_ROLLBACKS_VARIABLE);
    variables_remove("PAWL_CONNECT");
    if (callback_url != NULL && setenv("PAWL_CONNECT_CALLBACK_URL", callback_url, 1) != 0)
        return PAWL_E_NO_MEMORY;
    TRY(signals_take(dev));
    pthread_mutex_lock(&dev->mutex);
    const enum pawl_error error = machine_begin(dev, node_count);
    pthread_mutex_unlock(&dev->mutex);
    TRY(error);

    TRY(cluster_await(dev));
    TRY(sample_begin(dev));
    if (dev->arguments->values[OPTION_DEMO] != NULL)
        TRY(dev_demo_start(dev->place.connection, &dev->diag));
    pthread_mutex_lock(&dev->mutex);
    if (dev->command.words == NULL)
        context_begin(dev);
    dev->parts.stage = DEV_STARTING;
    pthread_mutex_unlock(&dev->mutex);
    TRY(servers_await(dev));

    if (dev->command.file != NULL) {
        dev->watch = watch_new(dev->arguments, dev->place.connection);
        TRY(dev->watch != NULL ? watch_set(dev->watch, &dev->machine.plan->config, &dev->diag)
                               : PAWL_E_NO_MEMORY);
    }
    if (dev->command.words != NULL)
        return test_run(dev, code_out);
    dev_banner_print(&(struct dev_banner){dev->arguments, &dev->place, &dev->gateway, dev->context,
                                          dev->is_in_use, dev->watch, dev->machine.plan});
    (void)workers_load(dev);
    return parts_keep(dev);
}

enum exit_code dev_run(const struct arguments *arguments)
{
    static struct dev dev; /* other threads use it until the process exits */
    dev.arguments = arguments;
    dev.place.lock = -1;
    (void)pthread_mutex_init(&dev.mutex, NULL);
    workers_init(&dev.workers);
    uint32_t node_count = 0;
    enum pawl_error error = node_count_read(arguments, &node_count, &dev.diag);
    if (error == PAWL_OK)
        error = dev_command_read(&dev.command, arguments, &node_count, &dev.diag);
    if (error != PAWL_OK) {
        (void)error_print(arguments, error, dev.diag.text, NULL);
        return EXIT_USAGE;
    }
    if (!wants_json(arguments))
        log_redirect(terminal_log);
    int code = EXIT_OK;
    error = run(&dev, node_count, &code); /* without a command, it returns only for an error */
    if (error != PAWL_OK)
        code = (int)error_print(arguments, error, dev.diag.text, NULL);
    dev_end(&dev);
    return (enum exit_code)code;
}
