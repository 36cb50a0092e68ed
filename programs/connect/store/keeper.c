#include "programs/connect/store/keeper.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/common/files/upkeep.h"
#include "programs/common/files/usage.h"
#include "programs/common/mentions/mentions.h"
#include "programs/common/monitor/skeleton.h"
#include "proto/base/array.h"
#include "proto/value/value.h"
#include "runtime/clock.h"
#include "runtime/log.h"
#include "runtime/prometheus.h"

#define SWEEP_NOTE    ".sweep"
#define CLAIM_FILE    "claim"    /* the supervisor creates it */
#define RESTORED_FILE "restored" /* a restore creates it */

enum { CHECK_MS = 5000, RECHECK_MS = 500, SURVEY_MS = 60000, SURVEY_FACTOR = 20 };
enum { RETRY_S = 3600, ABANDONED_S = 3600, NOTE_BYTES_MAX = 1 << 30 };

struct space {
    char name[NAME_BYTES_MAX + 1];
    uint64_t counting, bytes; /* of the survey in progress, and of the last one */
    uint64_t sweep_s;         /* when to look at its note again */
    struct buffer note;       /* of the last sweep, during the next one */
    bool is_sweeping, has_sweep_failed;
};

static struct keeper {
    struct file_store *store;
    struct pawl *pawl;
    struct probe probe;
    pthread_mutex_t mutex; /* for changes of what the metrics show */
    struct space *spaces;
    size_t space_count, space_capacity;
    uint64_t room_bytes, deleted_count;
} keeper = {.probe = PROBE_PENDING, .mutex = PTHREAD_MUTEX_INITIALIZER};

static uint64_t now_s(void)
{
    return clock_wall_ms() / 1000;
}

/* ---- the sweep ---- */

static bool may_continue(void)
{
    return skeleton_wait(0);
}

static void file_add(void *sweep, const struct object_entry *entry)
{
    if (file_charged_bytes(entry) > 0)
        sweep_add(sweep, bytes_string(strchr(entry->key, '/') + 1), entry->stored_s);
}

static enum pawl_error files_delete(const struct space *space, const struct sweep *sweep,
                                    struct pawl_diag *diag)
{
    uint64_t count = 0;
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < sweep->count && error == PAWL_OK && may_continue(); i++) {
        char key[OBJECT_KEY_BYTES];
        if (!sweep_may_delete(sweep, &sweep->files[i]))
            continue;

        snprintf(key, sizeof key, "%s/%.*s", space->name, FILE_ID_DIGITS, sweep->files[i].id);
        error = file_store_remove(keeper.store, key, sweep_cutoff_s(sweep), diag);
        count += error == PAWL_OK;
        if (error == PAWL_E_CONFLICT || error == PAWL_E_NOT_FOUND)
            error = PAWL_OK; /* it was stored again, or another machine was faster */
    }

    pthread_mutex_lock(&keeper.mutex);
    keeper.deleted_count += count;
    pthread_mutex_unlock(&keeper.mutex);
    log_print("info", "swept the files of %s, and deleted %llu", space->name,
              (unsigned long long)count);
    return error;
}

static void sweep_record(struct space *space, enum pawl_error error, const struct pawl_diag *why)
{
    if (error != PAWL_OK && may_continue())
        log_print("warn", "the sweep of the files of %s has failed, and is repeated later: %s",
                  space->name, why->text);

    pthread_mutex_lock(&keeper.mutex);
    space->is_sweeping = false;
    space->has_sweep_failed = error != PAWL_OK;
    space->sweep_s = now_s() + RETRY_S;
    pthread_mutex_unlock(&keeper.mutex);
}

/* Lists the files, and sets `is_sweeping`, if the namespace's sweep is due. */
static enum pawl_error sweep_start(struct space *space, const char *cluster, struct sweep *sweep,
                                   struct pawl_diag *diag)
{
    space->note.limit = NOTE_BYTES_MAX;
    const enum pawl_error error =
        file_note_read(keeper.store, space->name, SWEEP_NOTE, &space->note, diag);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    sweep_init(sweep, cluster, buffer_bytes(&space->note), now_s());
    if (!sweep_is_due(sweep))
        return PAWL_OK;

    TRY(file_store_list(keeper.store, space->name, file_add, sweep, diag));
    space->is_sweeping = true;
    return PAWL_OK;
}

static enum pawl_error sweep_finish(const struct space *space, struct sweep *sweep,
                                    struct pawl_diag *diag)
{
    struct buffer note = {.limit = NOTE_BYTES_MAX};
    if (sweep->has_failed)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the list of files");

    TRY(file_store_check(keeper.store, diag));
    TRY(files_delete(space, sweep, diag));

    sweep_write_note(sweep, now_s(), &note);
    const enum pawl_error error =
        note.is_failed
            ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the list of files")
            : file_note_write(keeper.store, space->name, SWEEP_NOTE, buffer_bytes(&note), diag);
    buffer_done(&note);
    return error;
}

/* Reads the cluster once for all namespaces that are due. `sweeps` has an element for each. */
static void sweeps_run(const char *cluster, struct sweep *sweeps)
{
    struct pawl_diag why = {0};
    for (size_t i = 0; i < keeper.space_count && may_continue(); i++) {
        struct space *space = &keeper.spaces[i];
        const enum pawl_error error = sweep_start(space, cluster, &sweeps[i], &why);
        if (!space->is_sweeping)
            sweep_record(space, error, &why);
    }

    const enum pawl_error error =
        mentions_read(keeper.pawl, sweeps, keeper.space_count, may_continue, &why);

    for (size_t i = 0; i < keeper.space_count; i++) {
        struct space *space = &keeper.spaces[i];
        if (space->is_sweeping)
            sweep_record(space, error != PAWL_OK ? error : sweep_finish(space, &sweeps[i], &why),
                         &why);
        sweep_done(&sweeps[i]);
        buffer_done(&space->note);
    }
}

static enum pawl_error cluster_sweep(struct pawl_answer *status, struct pawl_diag *diag)
{
    struct bytes value;
    const char *cluster = pawl_answer_text(status, "cluster");
    value.data = pawl_answer_msgpack(status, &value.size);
    if (cluster == NULL)
        return diag_fail(diag, PAWL_E_NOT_BOOTSTRAPPED, "the node has no cluster");
    if (value_map_is_true(value, BYTES_LITERAL("paused")))
        return PAWL_OK;

    assert(keeper.space_count > 0);
    struct sweep *sweeps = calloc(keeper.space_count, sizeof *sweeps);
    if (sweeps == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the list of namespaces");

    sweeps_run(cluster, sweeps);
    free(sweeps);
    return PAWL_OK;
}

/* Machines look at different times, so usually one sweeps. Two at once are harmless. */
static void spaces_sweep(void)
{
    bool is_due = false;
    for (size_t i = 0; i < keeper.space_count; i++)
        is_due |= now_s() >= keeper.spaces[i].sweep_s;
    if (!is_due)
        return;

    struct pawl_answer *status = NULL;
    struct pawl_diag why = {0};
    enum pawl_error error = pawl_status(keeper.pawl, &status, &why);
    if (error == PAWL_OK)
        error = cluster_sweep(status, &why);
    pawl_answer_free(status);

    for (size_t i = 0; error != PAWL_OK && i < keeper.space_count; i++)
        sweep_record(&keeper.spaces[i], error, &why);
}

/* ---- the survey ---- */

/* Returns NULL without memory. */
static struct space *space_find(struct bytes name)
{
    struct space *space = NULL;
    for (size_t i = 0; i < keeper.space_count; i++)
        if (bytes_equal(bytes_string(keeper.spaces[i].name), name))
            return &keeper.spaces[i];

    pthread_mutex_lock(&keeper.mutex);
    if (ARRAY_RESERVE(&keeper.spaces, &keeper.space_capacity, keeper.space_count + 1)) {
        space = &keeper.spaces[keeper.space_count++];
        *space = (struct space){0};
        memcpy(space->name, name.data, name.size);
    }
    pthread_mutex_unlock(&keeper.mutex);
    return space;
}

static void entry_survey(void *unused, const struct object_entry *entry)
{
    const char *slash = strchr(entry->key, '/');
    const struct bytes name =
        bytes_of(entry->key, slash != NULL ? (size_t)(slash - entry->key) : 0);
    (void)unused;
    if (slash == NULL || !file_space_is_valid(name))
        return;

    struct space *space = space_find(name);
    if (space != NULL)
        space->counting += file_charged_bytes(entry);
    if (bytes_have_prefix(bytes_string(slash + 1), BYTES_LITERAL(TEMPORARY_PREFIX))) {
        /* Its writer was killed, unless it is still growing. The next survey tries again. */
        const enum pawl_error ignored =
            file_store_remove(keeper.store, entry->key, now_s() - ABANDONED_S, NULL);
        (void)ignored;
    }
}

static enum pawl_error store_survey(struct pawl_diag *diag)
{
    for (size_t i = 0; i < keeper.space_count; i++)
        keeper.spaces[i].counting = 0;
    TRY(file_store_list(keeper.store, "", entry_survey, NULL, diag));
    TRY(file_store_check(keeper.store, diag)); /* it may have been unmounted meanwhile */

    pthread_mutex_lock(&keeper.mutex);
    for (size_t i = 0; i < keeper.space_count; i++)
        keeper.spaces[i].bytes = keeper.spaces[i].counting;
    pthread_mutex_unlock(&keeper.mutex);

    for (size_t i = 0; i < keeper.space_count; i++)
        file_usage_correct(keeper.store, keeper.spaces[i].name, keeper.spaces[i].bytes);
    return PAWL_OK;
}

/* ---- the service ---- */

static void metrics_write(void *unused, struct buffer *out)
{
    (void)unused;
    pthread_mutex_lock(&keeper.mutex);
    prometheus_family(out, "pawl_files_bytes", "gauge", "Size of the namespace's files");
    for (size_t i = 0; i < keeper.space_count; i++)
        prometheus_sample(out, "pawl_files_bytes", LABELS("namespace", keeper.spaces[i].name),
                          (double)keeper.spaces[i].bytes);
    prometheus_family(out, "pawl_files_sweep_failed", "gauge",
                      "1 if the last sweep of the namespace has failed");
    for (size_t i = 0; i < keeper.space_count; i++)
        prometheus_sample(out, "pawl_files_sweep_failed",
                          LABELS("namespace", keeper.spaces[i].name),
                          keeper.spaces[i].has_sweep_failed);

    prometheus_single(out, "pawl_files_limit_bytes", "gauge", "Limit for the files of a namespace",
                      NULL, (double)file_store_space_bytes_max(keeper.store));
    prometheus_single(out, "pawl_files_disk_available_bytes", "gauge",
                      "Disk space that files may still use", NULL, (double)keeper.room_bytes);
    prometheus_single(out, "pawl_files_deleted_total", "counter", "Files that sweeps have deleted",
                      NULL, (double)keeper.deleted_count);
    pthread_mutex_unlock(&keeper.mutex);
}

static bool is_ready(void *unused, struct pawl_diag *problem_out)
{
    (void)unused;
    return probe_has_passed(&keeper.probe, problem_out);
}

static enum pawl_error store_check(struct pawl_diag *diag)
{
    const uint64_t room_bytes = file_store_room_bytes(keeper.store);
    pthread_mutex_lock(&keeper.mutex);
    keeper.room_bytes = room_bytes;
    pthread_mutex_unlock(&keeper.mutex);

    if (access(CLAIM_FILE, F_OK) != 0)
        return file_store_check(keeper.store, diag);
    TRY(file_store_claim(keeper.store, access(RESTORED_FILE, F_OK) == 0, diag));
    (void)unlink(CLAIM_FILE);
    (void)unlink(RESTORED_FILE);
    return PAWL_OK;
}

static void store_keep(void)
{
    uint64_t survey_ms = 0;
    for (uint32_t rest_ms = 0; skeleton_wait(rest_ms);) {
        struct pawl_diag problem = {0};
        const uint64_t started_ms = clock_monotonic_ms();
        const bool is_survey_due = started_ms >= survey_ms;
        enum pawl_error error = store_check(&problem);
        if (error == PAWL_OK && is_survey_due)
            error = store_survey(&problem);
        if (error != PAWL_OK && problem.text[0] == '\0')
            (void)diag_fail(&problem, error, "%s", pawl_error_text(error));
        (void)probe_set(&keeper.probe, &problem);

        rest_ms = error == PAWL_OK ? CHECK_MS : RECHECK_MS;
        if (error == PAWL_OK && is_survey_due) {
            survey_ms =
                started_ms + SURVEY_MS + SURVEY_FACTOR * (clock_monotonic_ms() - started_ms);
            spaces_sweep();
        }
    }
}

static enum pawl_error serve(void *monitor, const struct arguments *arguments,
                             struct pawl_diag *diag)
{
    struct pawl_options options = {.name = "pawl files"};
    TRY(skeleton_connect(arguments, &options, &keeper.pawl, diag));
    TRY(monitor_open(monitor, arguments->values[OPTION_LISTEN], diag));
    store_keep();
    return PAWL_OK;
}

enum exit_code keeper_main(int count, char **texts)
{
    const struct command commands[] = {
        {"keep-files", NULL, "", "Keep the file store", "",
         OPTIONS(OPT(LISTEN, "Address for metrics and health checks"), LOG_FORMAT_OPTION)},
        {0}};
    struct monitor monitor = {.metrics_write = metrics_write, .is_ready = is_ready};
    const struct skeleton skeleton = {
        .commands = commands, .prefix = "PAWL_KEEP_FILES", .user = &monitor, .serve = serve};
    struct pawl_diag diag = {0};
    if (file_store_open(&keeper.store, &diag) != PAWL_OK) {
        log_print("error", "%s", diag.text);
        return EXIT_USAGE;
    }

    const enum exit_code code = skeleton_main(&skeleton, count, texts);
    monitor_close(&monitor);
    pawl_close(keeper.pawl);
    file_store_close(keeper.store);
    free(keeper.spaces);
    return code;
}
