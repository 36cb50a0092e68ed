#include "programs/cli/serve/machine.h"

#include <assert.h>
#include <errno.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/serve/check.h"
#include "programs/common/admin/credentials.h"
#include "programs/common/resources/excerpt.h"
#include "programs/common/shell/command.h"
#include "programs/common/shell/print.h"
#include "runtime/clock.h"
#include "runtime/file.h"
#include "runtime/log.h"

enum { GRACE_MS = 30000, CALL_MS = 3000, RETRY_MS = 200, AUDIT_MS = 10000, INSPECTION_MS = 1000 };

#define EACH_PART(item, machine)                                                                   \
    for (struct part * (item) = (machine)->parts; (item) < (machine)->parts + 2 * PARTS_MAX;       \
         (item)++)

static bool is_allowed(const struct machine *machine, const struct part *part)
{
    return part->spec != NULL && !standing_holds(&machine->standing, part->spec->role) &&
           (part->spec->role != ROLE_FILES || machine->needs_file_keeper);
}

/* ---- fingerprints ---- */

static uint64_t digest_add(uint64_t digest, struct bytes bytes)
{
    const uint64_t key[2] = {digest};
    (void)crypto_shorthash((uint8_t *)&digest, bytes.data, bytes.size, (const uint8_t *)key);
    return digest;
}

static uint64_t digest_texts(uint64_t digest, const struct texts *texts)
{
    for (size_t i = 0; i < texts->count; i++)
        digest = digest_add(digest, bytes_string(texts->at[i]));
    return digest;
}

static uint64_t digest_file(uint64_t digest, const char *path)
{
    struct file_version version = {0};
    (void)file_has_changed(path, &version);
    return digest_add(digest, bytes_of(&version.inode, sizeof version.inode));
}

static uint64_t part_fingerprint(const struct machine *machine, const struct part *part)
{
    const struct spec *spec = part->spec;
    uint64_t digest = digest_texts(digest_texts(0, &spec->words), &spec->environment);
    digest = digest_add(digest, bytes_of(part->key, KEY_BYTES));
    digest = digest_add(digest, bytes_string(machine->plan->line.nodes));
    for (size_t i = 0; i < spec->attachment_count; i++)
        digest = digest_add(digest, i == 0 && spec->section.size > 0
                                        ? excerpt_value(spec->attachments[i])
                                        : spec->attachments[i]);
    if (spec->files.settings != NULL)
        digest = digest_add(digest, bytes_string(spec->files.settings));
    if (spec->role == ROLE_SCRIPTS) /* a new secret may lie in a directory that scripts can read */
        digest = digest_texts(digest, spec->sandbox.hidden);
    if (machine->sandbox_problem != NULL || spec->own_log != NULL)
        return digest;

    /* A sandbox does not cover the replacement of a file, so the part needs a new one. */
    struct arena arena = {0};
    struct texts files = spec->sandbox.readable;
    if (!machine->can_renew)
        sandbox_list_system_files(&spec->sandbox, &arena, &files);
    for (size_t i = 0; i < files.count; i++)
        if (!machine->can_renew || !texts_contain(&spec->sandbox.renewable, files.at[i]))
            digest = digest_file(digest, files.at[i]);
    arena_done(&arena);
    if (spec->files.folder != NULL && machine->plan->files.place == FILES_SHARED) /* a mount */
        digest =
            digest_file(digest_file(digest, machine->plan->files.directory), spec->files.folder);
    return digest;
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
    return owner != NULL && strcmp(owner + 1, machine->plan->self->name) == 0;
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
    TRY(provision_revision(provision, machine->reloaded_from,
                           machine->are_rules_stored && machine->rejection.text[0] == '\0'));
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
    machine->are_rules_stored = true;
    return PAWL_OK;
}

/* The machine that records the identity also marks the store. On the others, a store without that
 * mark is the wrong one. */
static enum pawl_error files_identify(struct machine *machine, struct provision *provision)
{
    const struct file_setup *files = &machine->plan->files;
    struct record *record = &provision->record;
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

static enum pawl_error cluster_update(struct machine *machine, struct provision *provision)
{
    TRY(pawl_open(&provision->options, &provision->admin, &provision->diag));
    TRY(cluster_identify(machine, provision));
    if (machine->standing.state == STANDING_STOPPED)
        return diag_fail(&provision->diag, PAWL_E_CONFLICT, "the node has stopped");
    TRY(provision_list(provision));
    if (machine->dev_line == NULL)
        TRY(revision_update(machine, provision));
    if (!machine->is_shared_stored && machine->dev_line == NULL)
        TRY(provision_shared(provision, &machine->rejection));
    machine->is_shared_stored = true;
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
    TRY(standing_provision(&machine->standing, provision));
    return turn_provision(&machine->turn, provision);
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
    const bool is_done = error == PAWL_OK && machine->turn.state != TURN_WANTED;
    const uint64_t rest_ms = standing_is_transient(&machine->standing) ? INSPECTION_MS : AUDIT_MS;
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

static enum pawl_error part_start(struct machine *machine, struct part *part, struct arena *arena)
{
    const struct plan *plan = machine->plan;
    const struct spec *spec = part->spec;
    struct launch launch = spec_launch(plan, spec);
    struct texts words = spec->words, environment = spec->environment;
    struct sandbox sandbox = spec->sandbox;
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
        texts_append(arena, &words, backups_next_path(&machine->backups, arena));
    memcpy(line.secret, part->key, KEY_BYTES);
    connection_line_write(&line, connection);
    if (spec->permissions.count > 0)
        TEXTS_ADD(arena, &environment, "PAWL_CONNECTION=%s", connection);
    if (spec->files.settings != NULL) {
        file_setup_prepare(&plan->files, &spec->files, arena);
        TEXTS_ADD(arena, &environment, "PAWL_FILES=%s", spec->files.settings);
    }
    if (spec->files.folder != NULL)
        TEXTS_ADD(arena, &sandbox.writable, "%s", spec->files.folder);
    launch.words = words.at;
    launch.environment = environment.at;
    launch.directory = spec->state != NULL ? spec->state : launch.directory;
    launch.log_name = part->name;
    if (machine->dev_line != NULL)
        launch.log_path =
            spec->own_log != NULL ? spec->own_log : texts_format(arena, "%s/parts.log", plan->data);
    launch.input_fd = spec->role == ROLE_NODE ? machine->status.health_fd : 0;
    if (machine->can_renew)
        sandbox_list_system_files(&sandbox, arena, &sandbox.renewable);
    else
        sandbox.renewable = (struct texts){0};
    launch.sandbox = machine->sandbox_problem == NULL && spec->own_log == NULL ? &sandbox : NULL;
    part->running = part->wanted = part_fingerprint(machine, part);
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

static void part_stop(const struct machine *machine, struct part *part)
{
    child_stop(&part->child,
               GRACE_MS + config_duration_ms(config_get(&machine->plan->config, "shutdownDelay")));
}

static void part_reap(struct machine *machine, struct part *part)
{
    const bool was_running = part->child.pid != 0, has_exited = child_has_exited(&part->child);
    const bool is_job = part->spec != NULL && part->spec->role == ROLE_BACKUP;
    const int code = child_exit_code(&part->child);
    if (!was_running || part->child.pid != 0)
        return;
    part->failure.text[0] = '\0';
    if (!has_exited || code == EXIT_DENIED)
        machine->provision_ms = 0;
    if (!has_exited || (is_job && code == 0))
        return;
    part->restarts += !is_job;
    part->failed_ms = clock_monotonic_ms();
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
    if (clock_monotonic_ms() < part->recheck_ms || machine->turn.state == TURN_WANTED)
        return;

    if (spec_check_paths(machine->plan, part->spec, &why) != PAWL_OK ||
        !spec_can_start(machine->plan, part->spec, &why)) {
        log_print("error", "%s is not restarted: %s", part->name, why.text);
        part->recheck_ms = clock_monotonic_ms() + RECHECK_MS;
    } else if (machine->plan->config.node_count == 1 || turn_request(&machine->turn)) {
        log_print("info", "restarting %s, because its settings or files have changed", part->name);
        part_stop(machine, part);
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
    return is_due;
}

static void part_keep(struct machine *machine, struct part *part)
{
    struct child *child = &part->child;
    struct arena arena = {0};
    if (part->spec == NULL) {
        part_stop(machine, part);
        if (child->pid == 0 && part->port.address[0] != '\0')
            close(part->port.fd);
        if (child->pid == 0)
            *part = (struct part){0};
        return;
    }
    if (!is_allowed(machine, part)) {
        part_stop(machine, part);
        return;
    }
    const bool is_job = part->spec->role == ROLE_BACKUP;
    if (!part->has_access || (is_job && !backup_is_wanted(machine, part)))
        return;
    if (!is_job && child->pid != 0 && child->kill_ms == 0 && part->running != part->wanted)
        part_renew(machine, part);
    const bool had_failed = part->failure.text[0] != '\0';
    if (child_is_due(child) && part_start(machine, part, &arena) != PAWL_OK) {
        part->failed_ms = clock_monotonic_ms();
        if (!had_failed)
            log_print("error", "%s: %s", part->name, part->failure.text);
    }
    arena_done(&arena);
}

static struct part_status part_describe(const struct machine *machine, const struct part *part)
{
    const bool is_job = part->spec->role == ROLE_BACKUP;
    struct part_status status = {
        .pid = part->child.pid, .restarts = part->restarts, .started_ms = part->child.started_ms};
    memcpy(status.name, part->name, sizeof status.name);
    snprintf(status.address, sizeof status.address, "%.23s", part_address(machine, part));
    if (status.pid != 0 && part->child.kill_ms != 0) {
        status.state = PART_STOPPING;
    } else if (is_job &&
               backups_problem(&machine->backups, status.problem, sizeof status.problem)) {
        status.state = PART_UNREADY;
    } else if (part->failure.text[0] != '\0' && (status.pid == 0 || is_job)) {
        status.state = is_job ? PART_UNREADY : PART_FAILED;
        memcpy(status.problem, part->failure.text, sizeof status.problem);
    } else if (is_job) {
        status.state = PART_READY;
    } else if (!part->has_access) {
        snprintf(status.problem, sizeof status.problem, "waiting for its credential: %.400s",
                 machine->obstacle.text);
    }
    return status;
}

/* Returns whether the node answers. */
static bool statuses_update(struct machine *machine)
{
    struct part_status statuses[STATUSES_MAX];
    size_t count = 0;
    EACH_PART (part, machine)
        if (is_allowed(machine, part))
            statuses[count++] = part_describe(machine, part);
    if (machine->rejection.text[0] != '\0') {
        statuses[count] = (struct part_status){.name = "rules", .state = PART_FAILED};
        memcpy(statuses[count++].problem, machine->rejection.text, sizeof statuses->problem);
    }
    status_update(&machine->status, statuses, count);
    const struct part_status *status = statuses;
    EACH_PART (part, machine)
        if (is_allowed(machine, part) && (status++)->state == PART_READY &&
            part->running == part->wanted)
            part->is_changing = false;
    for (size_t i = 0; i < count; i++)
        if (part_is_hung(&statuses[i]) && kill(statuses[i].pid, SIGKILL) == 0)
            log_print("error", "killing %s, which has not answered for a minute", statuses[i].name);
    if (machine->dev_line != NULL)
        return !machine->is_dev_cluster_down;
    return count > 0 && statuses[0].alive_ms != 0 && statuses[0].silent_probes == 0;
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
            part->is_changing = false;
            continue;
        }
        part->wanted = part_fingerprint(machine, part);
        part->is_changing |= part->spec->role != ROLE_BACKUP && part->running != part->wanted;
        if (part->spec->role != ROLE_BACKUP || !value_integer(member_of(backup, "keep"), &keep))
            continue;
        snprintf(settings.directory, sizeof settings.directory, "%s",
                 part->spec->sandbox.writable.at[0]);
        snprintf(settings.mount_note, sizeof settings.mount_note, "%s/" MOUNT_NOTE, plan->data);
        memcpy(settings.cluster, machine->cluster, sizeof settings.cluster);
        settings.every_s = (config_duration_ms(member_of(backup, "every")) + 999) / 1000;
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
    const bool was_held = machine->turn.state == TURN_HELD;
    bool is_changing = false;
    EACH_PART (part, machine)
        is_changing |= part->spec != NULL && part->is_changing;

    turn_advance(&machine->turn, is_changing);
    if (was_held && machine->turn.state == TURN_NONE)
        machine->provision_ms = 0;
}

enum pawl_error machine_tick(struct machine *machine, struct pawl_diag *diag)
{
    if (clock_monotonic_ms() >= machine->inspection_ms)
        parts_inspect(machine);
    EACH_PART (part, machine)
        if (part->name[0] != '\0') {
            part_reap(machine, part);
            part_keep(machine, part);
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
    bool is_running = false;
    machine->status.is_stopping = true;
    EACH_PART (part, machine)
        part_reap(machine, part);
    for (unsigned stage = 0; stage <= 2 && !is_running; stage++)
        EACH_PART (part, machine)
            if (part->child.pid != 0 && stop_stage(part) == stage) {
                part_stop(machine, part);
                is_running = true;
            }
    (void)statuses_update(machine);
    return !is_running;
}

void machine_kill(struct machine *machine)
{
    EACH_PART (part, machine)
        child_kill(&part->child);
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
    for (const struct spec *spec = plan->specs; spec < plan->specs + plan->spec_count; spec++) {
        const uint64_t basis =
            digest_add(digest_texts(0, &spec->permissions), bytes_of(plan->secret.root, KEY_BYTES));
        struct part *part =
            part_find(machine, part_find(machine, spec->name) != NULL ? spec->name : "");
        assert(part != NULL);
        snprintf(part->name, sizeof part->name, "%s", spec->name);
        part->spec = spec;
        if (part->key_basis != basis)
            key_renew(machine, part);
        part->key_basis = basis;
    }
    machine->are_rules_stored = machine->is_shared_stored = false;
    machine->rejection.text[0] = '\0';
    machine->provision_ms = machine->inspection_ms = 0;
    return PAWL_OK;
}
