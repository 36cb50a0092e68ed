#include "programs/cli/serve/machine.h"

#include <assert.h>
#include <errno.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/open.h"
#include "programs/cli/archive/place.h"
#include "programs/common/admin/credentials.h"
#include "programs/common/exec/connect_command.h"
#include "programs/common/shell/command.h"
#include "programs/common/shell/print.h"
#include "runtime/clock.h"
#include "runtime/disk/maintenance.h"
#include "runtime/file.h"
#include "runtime/log.h"

enum { GRACE_MS = 30000, CALL_MS = 3000, RETRY_MS = 200, AUDIT_MS = 10000, INSPECTION_MS = 1000 };
enum { ARCHIVE_EVERY_MS = 3600000, ARCHIVE_OVERDUE_MS = 3600000, ARCHIVE_RETRY_MS = 60000 };

#define EACH_PART(item, machine)                                                                   \
    for (struct part * (item) = (machine)->parts; (item) < (machine)->parts + 2 * PARTS_MAX;       \
         (item)++)

/* A job runs on a schedule, and exits when it is done. */
static bool runs_as_job(const struct part *part)
{
    return part->spec != NULL &&
           (part->spec->role == ROLE_BACKUP || part->spec->role == ROLE_ARCHIVE);
}

static bool is_in_maintenance(const struct machine *machine, const struct part *part)
{
    return part->is_worker && machine->status.maintenance != MAINTENANCE_OFF;
}

static bool is_allowed(const struct machine *machine, const struct part *part)
{
    return part->spec != NULL && !standing_holds(&machine->standing, part->spec->role) &&
           !is_in_maintenance(machine, part) &&
           (part->spec->role != ROLE_FILES || machine->needs_file_keeper);
}

static enum isolation isolation_of(const struct machine *machine, const struct spec *spec)
{
    if (machine->sandbox_problem != NULL || spec->own_log != NULL)
        return ISOLATION_NONE;
    return machine->can_renew && !spec->sandbox.runs_scripts ? ISOLATION_RENEWABLE
                                                             : ISOLATION_FIXED;
}

static struct fingerprint part_fingerprint(const struct machine *machine, const struct part *part)
{
    return fingerprint_take(machine->plan, part->spec, part->key,
                            isolation_of(machine, part->spec));
}

static bool is_current(const struct part *part)
{
    return fingerprint_is_current(part->running, part->wanted);
}

/* Unless its settings differ, replacing a part risks nothing if no client waits for it. */
static bool needs_turn(const struct part *part)
{
    return part->running.settings != part->wanted.settings ||
           (!part->is_worker && part->spec->role != ROLE_FILES);
}

/* A balancer would send uploads to a joining machine, which cannot check its store yet. */
static bool awaits_store(const struct machine *machine, const struct part *part)
{
    return (part->spec->role == ROLE_GATEWAY || part->spec->role == ROLE_HOOKS) &&
           !machine->are_rules_stored && file_setup_lacks_identity(&machine->plan->files);
}

/* ---- credentials ---- */

static void key_renew(struct machine *machine, struct part *part)
{
    part->has_access = part->spec->permissions.count == 0;
    if (part->spec->role == ROLE_SSO) {
        secret_derive(&machine->plan->secret, "issuer", part->key);
    } else if (!part->has_access) {
        randombytes_buf(part->key, KEY_BYTES);
        snprintf(part->credential, sizeof part->credential, CREDENTIAL_PREFIX "%.40s.%08x@%.64s",
                 part->spec->name, randombytes_random(), machine->plan->self->name);
        char *slash = strchr(part->credential, '/');
        if (slash != NULL)
            *slash = '.';
    }
    machine->inspection_ms = 0;
}

static enum pawl_error credential_ensure(struct machine *machine, struct part *part,
                                         struct provision *provision)
{
    uint8_t public_key[KEY_BYTES];
    if (texts_contain(&provision->names, part->credential)) {
        part->has_access = true;
        return PAWL_OK;
    }
    if (part->has_access) {
        log_print("warn", "the credential of %s was revoked; it gets a new key", part->name);
        key_renew(machine, part);
    }
    const char *can = texts_join(&provision->arena, &part->spec->permissions);
    const struct pawl_credential credential = {
        .size = sizeof credential,
        .name = part->credential,
        .key = public_key,
        .can = can,
        .kind = strstr(can, "serve:") != NULL ? PAWL_CREDENTIAL_WORKER : PAWL_CREDENTIAL_SERVICE};
    (void)crypto_scalarmult_base(public_key, part->key);
    TRY(pawl_credential_create(provision->admin, &credential, NULL, &provision->diag));
    part->has_access = true;
    return PAWL_OK;
}

/* A part that is draining still needs its previous credential. */
static bool is_stale(struct machine *machine, const char *name)
{
    const char *owner = strchr(name, '@');
    EACH_PART (part, machine)
        if (strcmp(part->credential, name) == 0 ||
            (part->child.pid != 0 && strcmp(part->running_credential, name) == 0))
            return false;
    return !retirees_have_credential(&machine->retirees, name) && owner != NULL &&
           strcmp(owner + 1, machine->plan->self->name) == 0;
}

static enum pawl_error cluster_identify(struct machine *machine, struct provision *provision)
{
    struct pawl_answer *answer = NULL;
    struct connection_line line;
    struct bytes status;
    enum pawl_error error = pawl_status(provision->admin, &answer, &provision->diag);
    if (error == PAWL_OK) {
        status.data = pawl_answer_msgpack(answer, &status.size);
        standing_read(&machine->standing, &machine->plan->config, status);
        error = standing_is_joining(status) ? PAWL_E_NOT_BOOTSTRAPPED
                                            : credential_locate_cluster(status, &line, NULL);
    }
    if (error == PAWL_OK)
        snprintf(machine->cluster, sizeof machine->cluster, "%s",
                 pawl_answer_text(answer, "cluster"));
    pawl_answer_free(answer);
    return error == PAWL_OK ? PAWL_OK
                            : diag_fail(&provision->diag, PAWL_E_NOT_BOOTSTRAPPED,
                                        "the node has not joined yet");
}

static enum pawl_error revision_update(struct machine *machine, struct provision *provision)
{
    TRY(provision_revision(provision, machine->reloaded_from));
    if (provision->is_outdated && !machine->status.is_file_outdated)
        log_print("warn",
                  "%s is not the revision that is in force, so its rules do not apply; give every "
                  "machine the same file, and reload",
                  machine->file);
    machine->status.is_file_outdated = provision->is_outdated;
    return PAWL_OK;
}

static enum pawl_error rules_update(struct machine *machine, struct provision *provision)
{
    /* With a record, every audit looks for rules that another machine has left unfinished. */
    if (machine->are_rules_stored && (!provision->has_record || machine->rejection.text[0] != '\0'))
        return PAWL_OK;

    TRY(provision_rules(provision, &machine->rejection));
    if (machine->rejection.text[0] != '\0')
        log_print("error", "the cluster rejected a rule: %s", machine->rejection.text);
    if (!machine->are_rules_stored)
        machine->inspection_ms = 0; /* a backup that starts now must already get its `keep` */
    machine->are_rules_stored = true;
    return PAWL_OK;
}

/* The machine that records the identity also marks the store. On the others, a store without that
 * mark is the wrong one. */
static enum pawl_error files_identify(struct machine *machine, struct provision *provision)
{
    const struct file_setup *files = &machine->plan->files;
    struct record *record = &provision->record;
    const bool has_bucket = files->place == FILES_BUCKET;
    if (provision->has_record && !provision->is_outdated && record->has_bucket != has_bucket) {
        record->has_bucket = has_bucket;
        TRY(provision_store_record(provision));
    }
    if (!provision->has_record || !file_setup_has_identity(files))
        return PAWL_OK;

    if (record->file_store == 0 && !provision->is_outdated &&
        !standing_holds(&machine->standing, ROLE_FILES)) {
        uint8_t random[KEY_BYTES];
        randombytes_buf(random, sizeof random);
        record->file_store = record_digest(bytes_of(random, sizeof random));
        file_setup_allow_claim(files, true, &provision->arena);
        const enum pawl_error error = provision_store_record(provision);
        if (error == PAWL_E_CONFLICT)
            file_setup_allow_claim(files, false, &provision->arena);
        TRY(error);
    }
    if (record->file_store != 0)
        file_setup_publish_identity(files, record->file_store, &provision->arena);
    return PAWL_OK;
}

static void archive_note(struct machine *machine, struct provision *provision)
{
    const struct config *config = &machine->plan->config;
    const struct bytes to = value_map_string(config_get(config, "archive"), BYTES_LITERAL("to"));
    const bool is_relative = to.size > 0 && to.data[0] != '/';
    place_note(machine->plan->data, to.size > 0 ? texts_format(&provision->arena, "%s%s%.*s",
                                                               is_relative ? config->directory : "",
                                                               is_relative ? "/" : "", TEXT_OF(to))
                                                : NULL);
}

/* Outside this machine's turn, another node may be down only for the same change. */
static void node_restart_decide(struct machine *machine, struct provision *provision)
{
    struct part *node = machine->parts;
    const bool was_deferred = machine->node_restart == RESTART_DEFERRED;
    if (is_current(node) || (!turn_is_held(&machine->turn) && !was_deferred)) {
        machine->node_restart = RESTART_UNDECIDED;
        return;
    }

    const bool is_possible =
        node->state != PART_READY || standing_allows_restart(&machine->standing, provision);
    node->is_changing = is_possible;
    machine->node_restart = is_possible ? RESTART_ALLOWED : RESTART_DEFERRED;
    if (!is_possible && !was_deferred) {
        machine->deferred_ms = clock_monotonic_ms();
        log_print("warn", NODE_RESTART_DEFERRED);
    }
}

bool machine_expects_node_restart(const struct machine *machine)
{
    enum { CATCH_UP_MS = 15000 };
    return machine->node_restart == RESTART_DEFERRED &&
           clock_monotonic_ms() < machine->deferred_ms + CATCH_UP_MS;
}

static enum pawl_error cluster_update(struct machine *machine, struct provision *provision)
{
    TRY(handle_open_raw(&provision->options, &provision->admin, &provision->diag));
    TRY(cluster_identify(machine, provision));
    if (machine->standing.state == STANDING_STOPPED)
        return diag_fail(&provision->diag, PAWL_E_CONFLICT, "the node has stopped");
    TRY(provision_list(provision));
    if (machine->dev_line == NULL)
        TRY(revision_update(machine, provision));
    if (!machine->is_shared_stored && machine->dev_line == NULL)
        TRY(provision_shared(provision, &machine->rejection));
    machine->is_shared_stored = true;
    archive_note(machine, provision);
    TRY(files_identify(machine, provision));
    TRY(rules_update(machine, provision));

    EACH_PART (part, machine)
        if (part->spec == NULL || part->credential[0] == '\0')
            part->has_access = true;
        else if (is_allowed(machine, part))
            TRY(credential_ensure(machine, part, provision));
    for (size_t i = 0; i < provision->names.count; i++)
        if (is_stale(machine, provision->names.at[i]))
            TRY(provision_revoke(provision, provision->names.at[i]));
    retirees_stop_revoked(&machine->retirees, &provision->names, GRACE_MS);
    TRY(standing_provision(&machine->standing, provision));
    TRY(turn_provision(&machine->turn, provision));
    node_restart_decide(machine, provision);
    return PAWL_OK;
}

static void cluster_provision(struct machine *machine)
{
    struct provision provision = {
        .plan = machine->plan,
        .arena = {.limit = HEAVY_ARENA_MAX},
        .options = {.size = sizeof provision.options, .name = "pawl serve", .timeout_ms = CALL_MS}};
    provision.options.connection =
        texts_format(&provision.arena, "%s/%s", machine->plan->data,
                     machine->dev_line != NULL ? "connection" : "pawl.sock");
    const enum pawl_error error = cluster_update(machine, &provision);
    /* The nodes of pawl dev are killed on purpose. */
    const bool is_expected = error == PAWL_E_NOT_BOOTSTRAPPED || error == PAWL_E_CONFLICT ||
                             (machine->dev_line != NULL && exit_code_of(error) == EXIT_UNAVAILABLE);
    if (error == PAWL_OK)
        provision.diag.text[0] = '\0';
    else if (!is_expected && strcmp(provision.diag.text, machine->obstacle.text) != 0)
        log_print("warn", "cannot update credentials and rules yet: %s", provision.diag.text);
    machine->obstacle = provision.diag;

    /* The change may be what the cluster needs. If the cluster answers while this machine waits for
     * its next turn, the restart is decided again. */
    if (error != PAWL_OK &&
        !(turn_is_held(&machine->turn) && machine->node_restart == RESTART_DEFERRED))
        machine->node_restart = RESTART_ALLOWED;

    const bool is_done = error == PAWL_OK && machine->turn.state != TURN_WANTED;
    const bool is_transient = standing_is_transient(&machine->standing) ||
                              machine->turn.state == TURN_BLOCKED ||
                              machine_expects_node_restart(machine);
    const uint64_t rest_ms = is_transient ? INSPECTION_MS : AUDIT_MS;
    machine->provision_ms = clock_monotonic_ms() + (is_done ? rest_ms : RETRY_MS);
    pawl_close(provision.admin);
    arena_done(&provision.arena);
}

/* ---- processes ---- */

static const char *part_address(const struct machine *machine, const struct part *part)
{
    if (part->spec->own_log != NULL)
        return "";
    if (part->spec->role == ROLE_STATS)
        return machine->stats_port.address;
    return part->spec->role == ROLE_SSO ? machine->sso_port.address : part->port.address;
}

static struct sandbox sandbox_of(const struct machine *machine, const struct spec *spec,
                                 struct arena *arena)
{
    const struct survey *survey = &machine->plan->survey;
    struct sandbox sandbox = spec->sandbox;
    sandbox.hung = survey->hung;
    if (spec->files.folder != NULL && spec_inspect_store(machine->plan, spec).state == PATH_KNOWN)
        TEXTS_ADD(arena, &sandbox.writable, "%s", spec->files.folder);

    for (size_t i = 0; i < survey->system_files.count; i++)
        texts_append(arena, &sandbox.renewable, survey->system_files.at[i]);
    if (isolation_of(machine, spec) != ISOLATION_RENEWABLE)
        sandbox.renewable = (struct texts){0};
    return sandbox;
}

static enum pawl_error part_start(struct machine *machine, struct part *part, struct arena *arena)
{
    const struct plan *plan = machine->plan;
    const struct spec *spec = part->spec;
    struct launch launch = spec_launch(plan, spec);
    struct texts words = spec->words, environment = spec->environment;
    struct connection_line line = plan->line;
    char connection[CONNECTION_LINE_BYTES];
    if (spec->monitor_option != NULL && part_address(machine, part)[0] == '\0')
        TRY(tcp_reserve("127.0.0.1:0", &part->port, &part->failure));
    if (spec->role == ROLE_SCRIPTS && machine->sandbox_problem != NULL)
        return diag_fail(&part->failure, PAWL_E_FORBIDDEN, "%s", machine->sandbox_problem);
    TRY(spec_check_paths(plan, spec, &part->failure));
    if (spec->state != NULL && mkdir(spec->state, 0700) != 0 && errno != EEXIST)
        return diag_fail(&part->failure, PAWL_E_IO, "cannot create %s: %s", spec->state,
                         strerror(errno));
    if (spec->monitor_option != NULL)
        TEXTS_ADD(arena, &words, "--%s=%s", spec->monitor_option, part_address(machine, part));
    if (spec->role == ROLE_BACKUP)
        backups_add_words(&machine->backups, plan->backup.to, arena, &words);
    memcpy(line.secret, part->key, KEY_BYTES);
    connection_line_write(&line, connection);
    if (spec->permissions.count > 0)
        TEXTS_ADD(arena, &environment, "PAWL_CONNECTION=%s", connection);
    if (spec->files.settings != NULL) {
        file_setup_prepare(&plan->files, &spec->files, arena);
        TEXTS_ADD(arena, &environment, "PAWL_FILES=%s", spec->files.settings);
    }
    if (spec->role == ROLE_SCRIPTS && retirees_have_part(&machine->retirees, part->name))
        TEXTS_ADD(arena, &environment, SCRIPT_PREDECESSOR_VARIABLE "=1");
    launch.words = words.at;
    launch.environment = environment.at;
    launch.directory = spec->state != NULL ? spec->state : launch.directory;
    launch.log_name = part->name;
    if (machine->dev_line != NULL)
        launch.log_path =
            spec->own_log != NULL ? spec->own_log : texts_format(arena, "%s/parts.log", plan->data);
    launch.input_fd = spec->role == ROLE_NODE ? machine->status.health_fd : 0;

    part->running = part->wanted = part_fingerprint(machine, part);
    const struct sandbox sandbox = sandbox_of(machine, spec, arena);
    launch.sandbox = isolation_of(machine, spec) != ISOLATION_NONE ? &sandbox : NULL;
    memcpy(part->running_credential, part->credential, sizeof part->credential);
    TRY(child_start(&part->child, &launch, &part->failure));
    struct log log = {.part = part->name};
    if (machine->dev_line == NULL) {
        log_begin(&log, "info", "started");
        log_number(&log, "pid", (uint64_t)part->child.pid);
        log_end(&log);
    }
    log_done(&log);
    return PAWL_OK;
}

static void process_stop(const struct machine *machine, struct child *child)
{
    child_stop(child,
               GRACE_MS + config_duration_ms(config_get(&machine->plan->config, "shutdownDelay")));
}

static void port_release(struct part *part)
{
    if (part->port.address[0] != '\0')
        close(part->port.fd);
    part->port.address[0] = '\0';
}

/* Ends a process for a change. A worker's successor starts immediately, on a port of its own. */
static void part_dismiss(struct machine *machine, struct part *part)
{
    if (part->is_worker && part->child.pid != 0 && part->child.kill_ms == 0 &&
        retirees_add(&machine->retirees, part->name, part->running_credential, &part->child)) {
        part->failure.text[0] = '\0';
        port_release(part);
    } else {
        process_stop(machine, &part->child);
    }
}

static void retirees_keep(struct machine *machine, bool must_stop)
{
    if (retirees_reap(&machine->retirees))
        machine->provision_ms = 0;
    for (size_t i = 0; must_stop && i < machine->retirees.count; i++)
        process_stop(machine, &machine->retirees.at[i].child);
}

static void part_reap(struct machine *machine, struct part *part)
{
    const bool was_running = part->child.pid != 0, has_exited = child_has_exited(&part->child);
    const bool is_job = runs_as_job(part);
    const int code = child_exit_code(&part->child);
    if (!was_running || part->child.pid != 0)
        return;
    part->failure.text[0] = '\0';
    part->completed_ms = is_job && has_exited && code == 0 ? clock_monotonic_ms() : 0;
    if (!has_exited || code == EXIT_DENIED)
        machine->provision_ms = 0;
    if (!has_exited || (is_job && code == 0)) {
        part->failing_since_ms = 0;
        return;
    }
    part->restarts += !is_job;
    part->failed_ms = clock_monotonic_ms();
    if (part->failing_since_ms == 0)
        part->failing_since_ms = part->failed_ms;
    (void)diag_fail(&part->failure, PAWL_E_INTERNAL,
                    code >= 0 ? "exited with code %d" : "was killed by signal %d",
                    code >= 0 ? code : WTERMSIG(part->child.status));
    if (machine->dev_line == NULL)
        log_print("error", "%s %s", part->name, part->failure.text);
    else if (part->spec == NULL || part->spec->own_log == NULL)
        log_print("error", "%s %s; see %s/parts.log", part->name, part->failure.text,
                  machine->plan->data);
}

/* A file may have been replaced before another one that belongs to it. */
static void part_renew(struct machine *machine, struct part *part)
{
    enum { RECHECK_MS = 3000 };
    struct pawl_diag why = {0};
    const bool takes_turn = machine->plan->config.node_count > 1 && needs_turn(part);
    const bool is_node = takes_turn && part->spec->role == ROLE_NODE;
    if (clock_monotonic_ms() < part->recheck_ms ||
        (takes_turn && turn_is_awaited(&machine->turn)) ||
        (is_node && machine->node_restart == RESTART_DEFERRED))
        return;

    const enum start_verdict verdict =
        start_check_poll(&part->check, machine->plan, part->spec, part->wanted.settings, &why);
    if (verdict == START_UNDECIDED)
        return;

    if (verdict == START_IMPOSSIBLE) {
        log_print("error", "%s is not restarted: %s", part->name, why.text);
        part->recheck_ms = clock_monotonic_ms() + RECHECK_MS;
    } else if (!takes_turn || (turn_request(&machine->turn) &&
                               (!is_node || machine->node_restart == RESTART_ALLOWED))) {
        log_print("info", "restarting %s, because its settings or files have changed", part->name);
        part->must_recover |= takes_turn && part->state == PART_READY &&
                              part->running.settings != part->wanted.settings;
        part_dismiss(machine, part);
    } else {
        machine->provision_ms = 0;
    }
}

/* A failure ends when another machine has written the backup. */
static bool backup_is_wanted(const struct machine *machine, struct part *part)
{
    if (!machine->are_rules_stored ||
        machine->backups.scanned_ms <= part->child.due_ms - part->child.delay_ms)
        return false;
    const bool is_due = backups_are_due(&machine->backups);
    if (!is_due)
        part->failure.text[0] = '\0';
    if (!is_due || part->running.settings != part->wanted.settings)
        part->failing_since_ms = 0;
    if (part->failing_since_ms == 0)
        return is_due;

    const uint64_t outage_s = (part->failed_ms - part->failing_since_ms) / 1000;
    return clock_monotonic_ms() - part->failed_ms >=
           backups_pause_s(&machine->backups, outage_s) * 1000;
}

/* Returns whether to start the job. Only the leader's machine archives, which avoids duplicates;
 * safety does not depend on that. The job deletes runs, so outdated settings stop it. */
static bool archive_keep(const struct machine *machine, struct part *part)
{
    const uint64_t given_ms =
        config_duration_ms(value_member(config_get(&machine->plan->config, "archive"), "every"));
    const uint64_t every_ms = given_ms != 0 ? given_ms : ARCHIVE_EVERY_MS;
    const bool has_new_settings = part->running.settings != part->wanted.settings;
    const bool is_responsible = machine->standing.is_leader && !machine->status.is_file_outdated;
    if (!is_responsible || has_new_settings)
        process_stop(machine, &part->child);
    if (!is_responsible)
        part->failure.text[0] = '\0';
    if (!is_responsible || !machine->are_rules_stored)
        return false;

    if (has_new_settings)
        return true;

    /* A pass that fails for one run still writes a file of the others, so retries are slow. */
    const uint64_t now_ms = clock_monotonic_ms();
    if (part->failure.text[0] != '\0')
        return now_ms - part->failed_ms >=
               (every_ms < ARCHIVE_RETRY_MS ? every_ms : ARCHIVE_RETRY_MS);
    return part->completed_ms == 0 || now_ms - part->completed_ms >= every_ms;
}

static void part_keep(struct machine *machine, struct part *part)
{
    struct child *child = &part->child;
    struct arena arena = {0};
    if (part->spec == NULL) {
        start_check_cancel(&part->check);
        part_dismiss(machine, part);
        if (child->pid == 0) {
            port_release(part);
            *part = (struct part){0};
        }
        return;
    }
    if (is_in_maintenance(machine, part)) {
        part_dismiss(machine, part);
        return;
    }
    if (!is_allowed(machine, part)) {
        process_stop(machine, child);
        return;
    }

    const bool is_job = runs_as_job(part);
    if (!part->has_access || (part->spec->role == ROLE_BACKUP && !backup_is_wanted(machine, part)))
        return;
    if (part->spec->role == ROLE_ARCHIVE && !archive_keep(machine, part))
        return;
    if (awaits_store(machine, part) || machine->plan->survey.is_pending ||
        spec_inspect_store(machine->plan, part->spec).state == PATH_PENDING)
        return;

    if (!is_job && child->pid != 0 && child->kill_ms == 0 && !is_current(part))
        part_renew(machine, part);
    const bool had_failed = part->failure.text[0] != '\0';
    if (child_is_due(child) && part_start(machine, part, &arena) != PAWL_OK) {
        part->failed_ms = clock_monotonic_ms();
        if (!had_failed)
            log_print("error", "%s: %s", part->name, part->failure.text);
    }
    arena_done(&arena);
}

/* Returns NULL unless the part is an archive job that may never exit. */
static const char *archive_stall_describe(const struct machine *machine, const struct part *part)
{
    if (part->spec->role != ROLE_ARCHIVE || part->child.pid == 0)
        return NULL;
    if (spec_find_hung_path(machine->plan, part->spec) != NULL)
        return "its mount does not respond";
    return clock_monotonic_ms() - part->child.started_ms > ARCHIVE_OVERDUE_MS
               ? "it has been running for over an hour"
               : NULL;
}

static struct part_status part_describe(const struct machine *machine, const struct part *part)
{
    const bool is_job = runs_as_job(part);
    const char *stall = archive_stall_describe(machine, part);
    struct part_status status = {
        .pid = part->child.pid, .restarts = part->restarts, .started_ms = part->child.started_ms};
    memcpy(status.name, part->name, sizeof status.name);
    snprintf(status.address, sizeof status.address, "%.23s", part_address(machine, part));
    if (status.pid != 0 && part->child.kill_ms != 0) {
        status.state = PART_STOPPING;
    } else if (stall != NULL) {
        status.state = PART_UNREADY;
        snprintf(status.problem, sizeof status.problem, "%s; check the storage of 'archive.to'",
                 stall);
    } else if (part->spec->role == ROLE_BACKUP &&
               backups_problem(&machine->backups, status.problem, sizeof status.problem)) {
        status.state = PART_UNREADY;
    } else if (part->failure.text[0] != '\0' && (status.pid == 0 || is_job)) {
        status.state = is_job ? PART_UNREADY : PART_FAILED;
        memcpy(status.problem, part->failure.text, sizeof status.problem);
    } else if (is_job) {
        status.state = PART_READY;
    } else if (status.pid == 0 && awaits_store(machine, part)) {
        snprintf(status.problem, sizeof status.problem,
                 "waiting for the identity of the file store: %.400s", machine->obstacle.text);
    } else if (!part->has_access) {
        snprintf(status.problem, sizeof status.problem, "waiting for its credential: %.400s",
                 machine->obstacle.text);
    }
    return status;
}

/* Lists a problem of the whole machine as a failed part. Returns the number of statuses. */
static size_t problem_describe(const char *name, const struct pawl_diag *problem,
                               struct part_status *status_out)
{
    if (problem->text[0] == '\0')
        return 0;

    *status_out = (struct part_status){.state = PART_FAILED};
    snprintf(status_out->name, sizeof status_out->name, "%s", name);
    memcpy(status_out->problem, problem->text, sizeof status_out->problem);
    return 1;
}

/* Returns a part that the last change has broken, or NULL. */
static const struct part *broken_part_find(struct machine *machine)
{
    EACH_PART (part, machine) {
        if (!is_allowed(machine, part) || part->state == PART_READY)
            continue;

        const bool has_failed = part->state == PART_FAILED || part->state == PART_UNREADY;
        if ((part->must_recover && has_failed) ||
            machine->turn.broken_part == record_digest(bytes_string(part->name)))
            return part;
    }
    return NULL;
}

static void part_note(struct part *part, const struct part_status *status)
{
    part->state = status->state;
    if (part->state == PART_READY)
        part->must_recover = false;
    if (part->state == PART_READY && is_current(part))
        part->is_changing = false;
}

/* Returns whether the node answers. */
static bool statuses_update(struct machine *machine)
{
    struct part_status statuses[STATUSES_MAX];
    size_t count = 0;
    EACH_PART (part, machine)
        if (is_allowed(machine, part))
            statuses[count++] = part_describe(machine, part);

    const struct part *broken = broken_part_find(machine);
    struct pawl_diag halt = {0};
    if (broken != NULL)
        (void)diag_fail(&halt, PAWL_E_NOT_READY,
                        "the other machines restart nothing until %s is ready again", broken->name);
    count += problem_describe("rules", &machine->rejection, &statuses[count]);
    count += problem_describe("mounts", &machine->hang, &statuses[count]);
    count += problem_describe("change", &halt, &statuses[count]);
    status_update(&machine->status, statuses, count);

    const struct part_status *status = statuses;
    EACH_PART (part, machine)
        if (is_allowed(machine, part))
            part_note(part, status++);
    for (size_t i = 0; i < count; i++)
        if (part_is_hung(&statuses[i]) && kill(statuses[i].pid, SIGKILL) == 0)
            log_print("error", "killing %s, which has not answered for a minute", statuses[i].name);
    if (machine->dev_line != NULL)
        return !machine->is_dev_cluster_down;
    return count > 0 && statuses[0].alive_ms != 0 && statuses[0].silent_probes == 0;
}

static void mounts_inspect(struct machine *machine)
{
    struct survey *survey = &machine->plan->survey;
    struct pawl_diag hang = {0};
    survey_update(machine->plan);
    if (survey->hung_mounts.count > 0)
        (void)diag_fail(&hang, PAWL_E_IO, "no response from %s; check the mount and its server",
                        texts_join(&survey->arena, &survey->hung_mounts));

    if (hang.text[0] != '\0' && strcmp(hang.text, machine->hang.text) != 0)
        log_print("error", "%s", hang.text);
    else if (hang.text[0] == '\0' && machine->hang.text[0] != '\0')
        log_print("info", "all mounts respond again");
    machine->hang = hang;
}

static void parts_inspect(struct machine *machine)
{
    const struct plan *plan = machine->plan;
    const struct bytes backup = config_get(&plan->config, "backup");
    struct backup_settings settings = {.rank = (uint64_t)(plan->self - plan->config.nodes)};
    int64_t keep = 0;
    const bool had_file_keeper = machine->needs_file_keeper;
    machine->needs_file_keeper = file_setup_needs_keeper(&machine->plan->files);
    if (machine->needs_file_keeper && !had_file_keeper)
        machine->provision_ms = 0;

    EACH_PART (part, machine) {
        if (!is_allowed(machine, part)) {
            part->is_changing = part->must_recover = false;
            continue;
        }
        part->wanted = part_fingerprint(machine, part);
        part->is_changing |= !runs_as_job(part) && !is_current(part);
        if (part->spec->role != ROLE_BACKUP || !value_integer(value_member(backup, "keep"), &keep))
            continue;
        snprintf(settings.directory, sizeof settings.directory, "%s", plan->backup.scanned);
        settings.is_bucket = plan->backup.is_bucket;
        snprintf(settings.mount_note, sizeof settings.mount_note, "%s/" MOUNT_NOTE, plan->data);
        memcpy(settings.cluster, machine->cluster, sizeof settings.cluster);
        settings.every_s = (config_duration_ms(value_member(backup, "every")) + 999) / 1000;
        /* An outdated file may have a smaller `keep` than the one that is in force. */
        const bool is_in_force = machine->are_rules_stored && !machine->status.is_file_outdated;
        settings.keep = is_in_force ? (uint64_t)keep : UINT64_MAX;
    }
    backups_configure(&machine->backups, &settings);
    machine->status.backup_max_age_s = 2 * settings.every_s;
    machine->status.backup_time_s = machine->backups.newest_s;
    machine->inspection_ms = clock_monotonic_ms() + INSPECTION_MS;
}

static void turn_keep(struct machine *machine)
{
    const struct turn before = machine->turn;
    const struct part *broken = broken_part_find(machine);
    bool is_changing = false;
    if (machine->node_restart == RESTART_DEFERRED)
        machine->parts[0].is_changing = false;
    EACH_PART (part, machine)
        is_changing |= part->spec != NULL && part->is_changing;

    turn_advance(&machine->turn, is_changing,
                 broken != NULL ? record_digest(bytes_string(broken->name)) : 0);
    if (broken != NULL && before.state != TURN_KEPT)
        log_print("warn", "the change stops at this machine until %s is ready again", broken->name);
    if (turn_is_held(&before) && machine->turn.state != before.state)
        machine->provision_ms = 0;
}

static bool has_running_worker(struct machine *machine)
{
    EACH_PART (part, machine)
        if (part->is_worker && part->child.pid != 0)
            return true;
    return machine->retirees.count > 0;
}

/* An operator stops the machine when it is reported as idle. So that report is withdrawn for one
 * tick before a connector starts, in case the next maintenance begins just then. */
static void maintenance_keep(struct machine *machine)
{
    const enum maintenance before = machine->status.maintenance;
    enum maintenance state = before == MAINTENANCE_IDLE ? MAINTENANCE_DRAINING : MAINTENANCE_OFF;
    if (machine->dev_line == NULL && maintenance_is_marked(machine->plan->data))
        state = has_running_worker(machine) ? MAINTENANCE_DRAINING : MAINTENANCE_IDLE;
    if (state == before)
        return;

    machine->status.maintenance = state;
    if (before == MAINTENANCE_OFF)
        log_print("warn",
                  "this machine is in maintenance, and takes no steps until pawl node resume");
    if (state == MAINTENANCE_IDLE)
        log_print("info", "this machine is idle");
    if (state == MAINTENANCE_OFF) {
        log_print("info", "the maintenance has ended");
        machine->provision_ms = machine->inspection_ms = 0;
    }
}

enum pawl_error machine_tick(struct machine *machine, struct pawl_diag *diag)
{
    maintenance_keep(machine);

    /* Scripts cannot read a replaced /etc/hosts until their part has a new sandbox. */
    const bool has_new_system_file = machine->plan->survey.system_files.count > 0 &&
                                     file_has_changed("/etc", &machine->etc_version);
    if (clock_monotonic_ms() >= machine->inspection_ms || has_new_system_file) {
        mounts_inspect(machine);
        parts_inspect(machine);
    }

    retirees_keep(machine, standing_holds(&machine->standing, ROLE_CONNECT));
    EACH_PART (part, machine)
        if (part->name[0] != '\0') {
            part_reap(machine, part);
            part_keep(machine, part);
            start_check_expire(&part->check);
        }
    const bool is_node_up = statuses_update(machine);
    machine->has_node_answered |= is_node_up;
    if (!machine->has_node_answered && child_exit_code(&machine->parts[0].child) > 0)
        return diag_fail(diag, PAWL_E_IO, "the node did not start; its log is above");
    turn_keep(machine);
    if (is_node_up && clock_monotonic_ms() >= machine->provision_ms)
        cluster_provision(machine);
    return PAWL_OK;
}

static bool is_settled(const struct machine *machine, const struct part *part)
{
    if (part->spec == NULL)
        return part->name[0] == '\0';
    if (!is_allowed(machine, part))
        return part->child.pid == 0;
    if (part->state != PART_READY || !part->has_access)
        return false;
    return runs_as_job(part) ? part->child.pid == 0 : is_current(part);
}

uint64_t machine_due_ms(const struct machine *machine)
{
    uint64_t due_ms = machine->inspection_ms < machine->provision_ms ? machine->inspection_ms
                                                                     : machine->provision_ms;
    if (machine->status.maintenance != MAINTENANCE_OFF || machine->retirees.count > 0 ||
        machine->turn.state != TURN_NONE || machine->plan->survey.is_pending)
        return 0;

    /* A backup becomes due when the wall clock reaches a whole second. */
    const uint64_t next_second_ms = clock_monotonic_ms() + 1001 - clock_wall_ms() % 1000;
    for (const struct part *part = machine->parts; part < machine->parts + 2 * (size_t)PARTS_MAX;
         part++) {
        if (!is_settled(machine, part))
            return 0;
        if (runs_as_job(part) && next_second_ms < due_ms)
            due_ms = next_second_ms;
    }
    return due_ms;
}

/* The gateway needs statistics and sign-on until it has drained, and all need the node. */
static unsigned stop_stage(const struct part *part)
{
    if (part->spec == NULL)
        return 0;
    return part->spec->role == ROLE_NODE
               ? 2
               : part->spec->role == ROLE_STATS || part->spec->role == ROLE_SSO;
}

bool machine_drain(struct machine *machine)
{
    machine->status.is_stopping = true;
    EACH_PART (part, machine) {
        start_check_cancel(&part->check);
        part_reap(machine, part);
    }
    retirees_keep(machine, true);

    bool is_running = machine->retirees.count > 0;
    for (unsigned stage = 0; stage == 0 || (stage <= 2 && !is_running); stage++)
        EACH_PART (part, machine)
            if (part->child.pid != 0 && stop_stage(part) == stage) {
                process_stop(machine, &part->child);
                is_running = true;
            }
    (void)statuses_update(machine);
    return !is_running;
}

void machine_kill(struct machine *machine)
{
    machine->status.is_stopping = true;
    EACH_PART (part, machine)
        child_kill(&part->child);
    while (machine->retirees.count > 0)
        child_kill(&machine->retirees.at[--machine->retirees.count].child);
}

/* ---- plans ---- */

static struct part *part_find(struct machine *machine, const char *name)
{
    EACH_PART (part, machine)
        if (strcmp(part->name, name) == 0)
            return part;
    return NULL;
}

enum pawl_error machine_adopt(struct machine *machine, struct plan *plan, struct pawl_diag *diag)
{
    size_t free_count = 0;
    EACH_PART (part, machine)
        free_count += part->name[0] == '\0';
    if (free_count < plan->spec_count)
        return diag_fail(diag, PAWL_E_BUSY,
                         "too many parts are still stopping; reload again later");
    EACH_PART (part, machine)
        if (part->spec != NULL)
            part->spec = NULL;
    if (machine->plan != NULL)
        machine->reloaded_from = record_digest(machine->plan->config.document.root);
    plan_free(machine->plan);
    machine->plan = plan;
    machine->status.is_only_machine = plan->config.node_count == 1;
    for (const struct spec *spec = plan->specs; spec < plan->specs + plan->spec_count; spec++) {
        const uint64_t basis = key_basis_of(plan, spec);
        struct part *part =
            part_find(machine, part_find(machine, spec->name) != NULL ? spec->name : "");
        assert(part != NULL);
        snprintf(part->name, sizeof part->name, "%s", spec->name);
        part->spec = spec;
        part->is_worker = spec->role == ROLE_CONNECT || spec->role == ROLE_SQL ||
                          spec->role == ROLE_SCRIPTS || spec->role == ROLE_KAFKA;
        if (part->key_basis != basis)
            key_renew(machine, part);
        part->key_basis = basis;
    }
    if (machine->turn.state == TURN_BLOCKED) /* this file may be the correction */
        machine->turn.state = TURN_NONE;
    machine->node_restart = RESTART_UNDECIDED;
    machine->are_rules_stored = machine->is_shared_stored = false;
    machine->rejection.text[0] = '\0';
    machine->provision_ms = machine->inspection_ms = 0;
    return PAWL_OK;
}
