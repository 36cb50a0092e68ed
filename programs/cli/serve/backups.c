#include "programs/cli/serve/backups.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#include "programs/cli/backup/series.h"
#include "programs/cli/files/mount_note.h"
#include "programs/cli/process/thread.h"
#include "programs/common/shell/session.h"
#include "runtime/clock.h"

enum { SCAN_MS = 1000, RANKS_PER_INTERVAL = 10, OVERDUE_STAGGER_S = 30, RETRY_S_MAX = 600 };

/* ---- the directory ---- */

static struct series_rule rule_of(const struct backup_settings *settings)
{
    return (struct series_rule){.cluster = settings->cluster,
                                .maker = (unsigned)settings->rank + 1,
                                .now_s = clock_wall_ms() / 1000,
                                .every_s = settings->every_s,
                                .keep = settings->keep};
}

/* Returns false if the directory is no longer mounted. */
static bool directory_scan(const struct backup_settings *settings, bool may_warn,
                           struct series *scan_out)
{
    char mount[PATH_MAX];
    const enum mount_state state =
        settings->is_bucket ? MOUNT_UNCHANGED
                            : mount_inspect(settings->mount_note, settings->directory, mount);
    if (state == MOUNT_MISSING)
        return false;

    const struct series_rule rule = rule_of(settings);
    *scan_out = series_prune_directory(&rule, settings->directory, may_warn);
    if (state == MOUNT_NEW && scan_out->all.count > 0)
        mount_note(settings->mount_note, mount);
    return true;
}

/* The times outlast their file, which the attempt of another machine may replace. */
static void incomplete_note(struct backups *backups, const struct series *scan, bool is_on)
{
    if (scan->incomplete_s != 0)
        backups->incomplete_s = scan->incomplete_s;
    if (!is_on || backups->incomplete_s <= scan->newest_s)
        backups->incomplete_s = 0;

    if (backups->first_incomplete_s == 0 || backups->first_incomplete_s > backups->incomplete_s)
        backups->first_incomplete_s = backups->incomplete_s;
}

static void *scans_run(void *self)
{
    struct backups *backups = self;
    for (uint64_t round = 0;; round++, pause_ms(SCAN_MS)) {
        const uint64_t started_ms = clock_monotonic_ms();
        pthread_mutex_lock(&backups->mutex);
        const struct backup_settings settings = backups->settings;
        pthread_mutex_unlock(&backups->mutex);
        const bool is_on = settings.directory[0] != '\0' && settings.cluster[0] != '\0';

        struct series scan = {0};
        backups->is_unmounted = is_on && !directory_scan(&settings, round % 600 == 0, &scan);
        backups->newest_s = scan.newest_s;
        incomplete_note(backups, &scan, is_on);
        backups->is_in_progress = scan.is_in_progress;
        if (!is_on || backups->watched_ms == 0)
            backups->watched_ms = is_on ? started_ms : 0;
        backups->scanned_ms = is_on ? started_ms : 0;
    }
    return NULL;
}

/* ---- the schedule ---- */

enum pawl_error backups_open(struct backups *backups, struct pawl_diag *diag)
{
    return pthread_mutex_init(&backups->mutex, NULL) == 0 &&
                   thread_start_detached(scans_run, backups) == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
}

void backups_configure(struct backups *backups, const struct backup_settings *settings)
{
    pthread_mutex_lock(&backups->mutex);
    backups->settings = *settings;
    pthread_mutex_unlock(&backups->mutex);
}

/* Each attempt writes a whole snapshot, so the pause grows with the outage. */
uint64_t backups_pause_s(const struct backups *backups, uint64_t outage_s)
{
    const uint64_t every_s = backups->settings.every_s;
    const uint64_t pause_s_max = every_s < RETRY_S_MAX ? every_s : RETRY_S_MAX;
    return outage_s < pause_s_max ? outage_s : pause_s_max;
}

static bool is_backing_off(const struct backups *backups)
{
    const uint64_t last_s = backups->incomplete_s, outage_s = last_s - backups->first_incomplete_s;
    return clock_wall_ms() / 1000 < last_s + backups_pause_s(backups, outage_s);
}

/* Intervals are aligned to the clock. Each machine leaves the earlier ones time to finish. */
bool backups_are_due(const struct backups *backups)
{
    const uint64_t every_s = backups->settings.every_s;
    if (every_s == 0 || backups->is_in_progress || backups->is_unmounted || is_backing_off(backups))
        return false;

    /* After a power cut, all machines start together, and each finds the backup overdue. */
    const uint64_t share_s = every_s / RANKS_PER_INTERVAL;
    const uint64_t stagger_s = share_s < OVERDUE_STAGGER_S ? share_s : OVERDUE_STAGGER_S;
    if (backups->scanned_ms < backups->watched_ms + backups->settings.rank * stagger_s * 1000)
        return false;

    const uint64_t now_s =
        clock_wall_ms() / 1000 - backups->settings.rank * every_s / RANKS_PER_INTERVAL;
    return backups->newest_s == 0 || backups->newest_s / every_s < now_s / every_s;
}

bool backups_problem(const struct backups *backups, char *text_out, size_t size)
{
    const uint64_t every_s = backups->settings.every_s;
    if (backups->is_unmounted)
        snprintf(text_out, size,
                 "the storage of 'backup.to' is no longer mounted, so no backup is written; mount "
                 "it, or delete " MOUNT_NOTE " in the data directory to use the local disk");
    else if (every_s > 0 && backups->incomplete_s / every_s > backups->newest_s / every_s)
        snprintf(text_out, size,
                 "the newest backup is missing stored files; the log has the cause");
    else
        return false;
    return true;
}

void backups_add_words(const struct backups *backups, const char *to, struct arena *arena,
                       struct texts *words)
{
    const struct backup_settings *settings = &backups->settings;
    const struct series_rule rule = rule_of(settings);
    if (settings->is_bucket)
        TEXTS_ADD(arena, words, "--every=%" PRIu64 "s", settings->every_s);
    if (settings->is_bucket && settings->keep != UINT64_MAX)
        TEXTS_ADD(arena, words, "--keep=%" PRIu64, settings->keep);

    const char *slash = settings->is_bucket && to[strlen(to) - 1] == '/' ? "" : "/";
    TEXTS_ADD(arena, words, "%s%s%s", to, slash, series_name(arena, &rule));
}
