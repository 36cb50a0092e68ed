#include "programs/cli/lifecycle/load.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/lib/access.h"
#include "programs/cli/definition/local_reader.h"
#include "programs/cli/lifecycle/self.h"
#include "programs/cli/serve/check.h"
#include "proto/messages/key_text.h"
#include "runtime/log.h"

/* The parts have other working directories. */
static const char *path_choose(struct config *config, const char *given, const char *usual)
{
    char current[PATH_MAX];
    if (given == NULL)
        return texts_format(&config->arena, "%s/%s", config->directory, usual);
    if (given[0] == '/' || getcwd(current, sizeof current) == NULL)
        return given;
    return texts_format(&config->arena, "%s/%s", current, given);
}

/* The lock lasts until the process exits. */
static enum pawl_error data_lock(struct plan *plan, struct pawl_diag *diag)
{
    const char *parts = texts_format(&plan->config.arena, "%s/parts", plan->data);
    if (strlen(plan->data) + strlen("/pawl.sock") >= SOCKET_PATH_BYTES)
        return diag_fail(
            diag, PAWL_E_INVALID,
            "%s is too long for the path of a socket; choose another directory with --data DIR",
            plan->data);
    if ((mkdir(plan->data, 0700) != 0 && errno != EEXIST) ||
        (mkdir(parts, 0700) != 0 && errno != EEXIST))
        return diag_fail(diag, PAWL_E_IO, "cannot create %s: %s", parts, strerror(errno));
    const int fd = open(parts, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0)
        return PAWL_OK;
    return errno == EWOULDBLOCK
               ? diag_fail(diag, PAWL_E_LOCKED, "another pawl serve is running in %s", plan->data)
               : diag_fail(diag, PAWL_E_IO, "cannot lock %s: %s", parts, strerror(errno));
}

/* Nothing shows in advance whether the parts could listen on other addresses. */
static enum pawl_error addresses_compare(struct plan *plan, struct plan *old,
                                         struct pawl_diag *diag)
{
    if (memcmp(plan->config.ports, old->config.ports, sizeof old->config.ports) != 0 ||
        strcmp(plan->self->host, old->self->host) != 0 ||
        strcmp(config_listen_host(&plan->config, plan->self),
               config_listen_host(&old->config, old->self)) != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a change of 'ports', 'listen' or this node's host needs a restart");
    return PAWL_OK;
}

/* No node starts without the file and the secret, so a service manager should retry. */
static enum pawl_error mount_check(const char *path, struct pawl_diag *diag)
{
    if (path_inspect(path).state != PATH_HUNG)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_IO, "cannot read %s: its mount does not respond", path);
}

/* A store that is merely down must not block other changes, so only a new path is checked. */
static enum pawl_error new_store_check(const struct plan *plan, const struct plan *old,
                                       struct pawl_diag *diag)
{
    const char *path = plan->files.directory;
    if (plan->files.place != FILES_SHARED || strcmp(path, old->files.directory) == 0)
        return PAWL_OK;

    TRY(mount_check(path, diag));
    const int failure = path_inspect(path).read_error;
    if (failure == 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "cannot read the new file store %s: %s; mount or create it, or correct "
                     "'files.directory'",
                     path, strerror(failure));
}

static enum pawl_error identity_load(const struct machine *machine, struct plan *plan,
                                     struct pawl_diag *diag)
{
    struct plan *old = machine->plan;
    if (old == NULL)
        TRY(data_lock(plan, diag));
    if (machine->dev_line != NULL)
        return PAWL_OK;
    TRY(mount_check(plan->secret.path, diag));
    TRY(secret_load(&plan->config, machine->secret_path != NULL ? plan->secret.path : NULL,
                    plan->data, old == NULL, &plan->secret, diag));
    if (old == NULL)
        return self_find(plan, machine->name, diag);

    TRY(self_select(&plan->config, old->self->name, &plan->self, diag));
    if (old->config.own_address != NULL)
        plan->config.own_address = texts_format(&plan->config.arena, "%s", old->config.own_address);
    return addresses_compare(plan, old, diag);
}

/* The first plan only shows which paths there are to examine. */
static void specs_make(const struct machine *machine, struct plan *plan)
{
    plan_make(plan);
    survey_update(plan);
    paths_settle();

    if (machine->dev_line != NULL)
        machine->dev_plan_make(machine->dev, plan);
    else
        plan_make(plan);
    survey_update(plan);
}

static void plan_complete(const struct machine *machine, struct plan *plan)
{
    struct config *config = &plan->config;
    const size_t own = (size_t)(plan->self - config->nodes);
    struct texts nodes = {0};
    for (size_t i = 0; i < config->node_count; i++)
        texts_append(&config->arena, &nodes,
                     config_address(config, config->nodes[(own + i) % config->node_count].host,
                                    PORT_CLIENT));
    snprintf(plan->line.nodes, sizeof plan->line.nodes, "%s", texts_join(&config->arena, &nodes));
    (void)crypto_scalarmult_base(plan->line.cluster, plan->secret.cluster);
    if (machine->dev_line != NULL)
        plan->line = *machine->dev_line;
    sodium_memzero(plan->line.secret, KEY_BYTES);
    specs_make(machine, plan);
}

/* The file is read once, and checked with a blank secret before anything is created. */
static enum pawl_error plan_read(const struct machine *machine, struct plan *plan, bool is_check,
                                 struct pawl_diag *diag)
{
    struct config *config = &plan->config;
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");

    (void)path_inspect(machine->file);
    paths_settle();
    TRY(mount_check(machine->file, diag));
    TRY(config_load(config, machine->file, machine->dev_line != NULL, diag));
    plan->data = path_choose(config, machine->data, "pawl-data");
    plan->secret.path = path_choose(config, machine->secret_path, "pawl.secret");
    plan->secret.founder = plan->stats_address = plan->sso_address = "127.0.0.1:1";
    plan->self = config->nodes;
    plan_complete(machine, plan);

    const bool is_start = !is_check && machine->plan == NULL && machine->dev_line == NULL;
    return plan_check(plan, is_start ? CHECK_START : CHECK_ALL, diag);
}

/* A reload can keep the previous plan, but at a start the alternative is a cluster without this
 * node. So a part's mistake then stops only that part, which is retried. */
static enum pawl_error mistakes_judge(const struct machine *machine, const struct config *config,
                                      bool is_check, struct pawl_diag *diag)
{
    const bool is_service = !is_check && machine->dev_line == NULL;
    const bool is_reload = is_service && machine->plan != NULL;
    if (is_service && !is_reload && config_has_only_part_mistakes(config)) {
        if (config_report(config, true, NULL) != PAWL_OK)
            log_print("warn", "starting the node and the parts that these mistakes do not concern");
        return PAWL_OK;
    }

    const enum pawl_error error = config_report(config, is_reload, diag);
    const struct mistake *first = config->mistakes;
    if (error == PAWL_OK || !is_reload)
        return error;
    return diag_fail(diag, error, "%s:%u:%u: %s%s", config->document.path, first->line,
                     first->column, first->text,
                     config->mistake_count > 1 ? "; the log has further mistakes" : "");
}

static enum pawl_error plan_load(struct machine *machine, bool is_check, struct pawl_diag *diag)
{
    struct plan *plan = calloc(1, sizeof *plan);
    if (plan == NULL)
        return PAWL_E_NO_MEMORY;
    enum pawl_error error = plan_read(machine, plan, is_check, diag);
    if (error == PAWL_OK)
        error = mistakes_judge(machine, &plan->config, is_check, diag);
    if (error == PAWL_OK && machine->plan != NULL)
        error = new_store_check(plan, machine->plan, diag);
    if (error == PAWL_OK && !is_check)
        error = identity_load(machine, plan, diag);
    if (error == PAWL_OK && !is_check) {
        plan->stats_address = machine->stats_port.address;
        plan->sso_address = machine->sso_port.address;
        plan_complete(machine, plan);
        error = machine_adopt(machine, plan, diag);
    }
    if (error != PAWL_OK || is_check)
        plan_free(plan);
    return error;
}

enum pawl_error machine_check(struct machine *machine, struct pawl_diag *diag)
{
    return plan_load(machine, true, diag);
}

static void isolation_report(const struct machine *machine)
{
    bool has_scripts = false;
    for (size_t i = 0; i < machine->plan->spec_count; i++)
        has_scripts |= machine->plan->specs[i].role == ROLE_SCRIPTS;
    if (machine->sandbox_problem != NULL && machine->dev_line == NULL)
        log_print("warn", "%s", machine->sandbox_problem);
    if (machine->sandbox_problem != NULL || !has_scripts)
        return;
    if (!sandbox_confines_signals())
        log_print("warn", "before Linux 6.12, a script can send signals to the other parts");
    if (geteuid() == 0)
        log_print("warn",
                  "scripts run as root, which owns the system's files; run pawl as another user");
}

/* A project uses one file for pawl dev and pawl serve, so the key is not a mistake. */
static void definitions_report(const struct machine *machine)
{
    const struct config *config = &machine->plan->config;
    if (config->is_dev)
        return;

    struct node_pair pair;
    EACH_PAIR (pair, config_get(config, "namespaces")) {
        if (value_member(pair.value, "definitions").size > 0 ||
            value_member(pair.value, "pedantic").size > 0)
            log_print("warn",
                      "pawl serve does not deploy the 'definitions' of namespace %.*s; deploy new "
                      "or changed ones with pawl def deploy --strict",
                      TEXT_OF(pair.key));
    }
}

/* A single node's own store is left behind when the file gets further nodes or another store. */
static void former_store_report(const struct machine *machine)
{
    struct plan *plan = machine->plan;
    struct file_setup own = {.place = FILES_LOCAL,
                             .directory =
                                 texts_format(&plan->config.arena, "%s/files", plan->data)};
    char resolved[PATH_MAX];
    bool is_current = plan->files.place == FILES_LOCAL;
    if (plan->files.place == FILES_SHARED && realpath(own.directory, resolved) != NULL) {
        const struct path_facts store = path_inspect(plan->files.directory);
        is_current = strcmp(resolved, store.resolved) == 0;
    }

    if (!is_current && file_setup_needs_keeper(&own))
        log_print("warn",
                  "%s is no longer the file store, so steps and backups do not find its files; "
                  "move its contents to the store that 'files' names in %s",
                  own.directory, machine->file);
}

static void reader_publish(const struct machine *machine)
{
    const struct plan *plan = machine->plan;
    bool has_reader = false;
    for (size_t i = 0; i < plan->spec_count; i++)
        has_reader |= plan->specs[i].role == ROLE_STATS;
    if (!has_reader || machine->dev_line != NULL) {
        local_reader_withdraw(plan->data);
        return;
    }

    uint8_t key[KEY_BYTES];
    char text[KEY_TEXT_BYTES];
    secret_derive(&plan->secret, STATS_KEY_LABEL, key);
    key_format(key, text);
    if (!local_reader_publish(plan->data, plan->stats_address, text))
        log_print("warn", "cannot write to %s/parts: %s; pawl def stats may fail until a reload",
                  plan->data, strerror(errno));
}

enum pawl_error machine_open(struct machine *machine, struct pawl_diag *diag)
{
    machine->sandbox_problem = sandbox_problem();
    machine->can_renew = machine->sandbox_problem == NULL && sandbox_can_renew();
    machine->status.is_quiet = machine->dev_line != NULL;
    TRY(tcp_reserve("127.0.0.1:0", &machine->stats_port, diag));
    TRY(tcp_reserve("127.0.0.1:0", &machine->sso_port, diag));
    TRY(plan_load(machine, false, diag));
    isolation_report(machine);
    definitions_report(machine);
    former_store_report(machine);
    reader_publish(machine);
    TRY(backups_open(&machine->backups, diag));
    return status_open(&machine->status, diag);
}

void machine_reload(struct machine *machine, struct pawl_diag *diag)
{
    struct pawl_diag why = {0};
    machine->status.is_reload_rejected = plan_load(machine, false, &why) != PAWL_OK;
    if (machine->status.is_reload_rejected) {
        log_print("error", "the reload changed nothing: %s", why.text);
        (void)diag_fail(diag, PAWL_E_INVALID, "the reload changed nothing: %s", why.text);
        return;
    }
    isolation_report(machine);
    definitions_report(machine);
    former_store_report(machine);
    reader_publish(machine);
    log_print("info", "reloaded %s", machine->file);
}
