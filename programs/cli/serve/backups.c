#include "programs/cli/serve/backups.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/files/layout.h"
#include "programs/cli/files/mount_note.h"
#include "programs/cli/process/thread.h"
#include "programs/common/shell/session.h"
#include "runtime/clock.h"
#include "runtime/log.h"

/* A file is named pawl-CLUSTER-TIME-RANK.backup. */
#define TIME_FORMAT "%Y%m%dT%H%M%SZ"

enum { SCAN_MS = 1000, ABANDONED_S = 3600, CLOCK_SKEW_S = 60, RANKS_PER_INTERVAL = 10 };
enum { STALLED_S = 60, OVERDUE_STAGGER_S = 30, RETRY_S_MAX = 600 };

/* Returns the time of a backup of this cluster, and the rest of its name; or 0. */
static uint64_t name_read(const char *name, const char *cluster, const char **rest_out)
{
    char prefix[64];
    struct tm civil = {0};
    const int size = snprintf(prefix, sizeof prefix, "pawl-%s-", cluster);
    const char *rank = strncmp(name, prefix, (size_t)size) == 0
                           ? strptime(name + size, TIME_FORMAT "-", &civil)
                           : NULL;
    if (rank == NULL || rank[0] == '\0')
        return 0;
    *rest_out = rank + 1;
    return (uint64_t)timegm(&civil);
}

/* ---- the directory ---- */

struct intervals {
    uint64_t last, count;
};

struct scan {
    uint64_t newest_s;     /* 0: there is no complete backup */
    uint64_t incomplete_s; /* the newest one of this machine, unless a complete one follows it */
    struct intervals complete, all; /* that have such a backup */
    bool is_in_progress, is_unmounted;
};

static bool interval_add(struct intervals *intervals, uint64_t interval)
{
    const bool is_new = intervals->count == 0 || interval != intervals->last;
    intervals->last = interval;
    intervals->count += is_new;
    return is_new;
}

/* Takes the backups from the newest to the oldest, and returns whether to keep each. `keep` counts
 * intervals, so that several backups of one interval displace no older one. */
static bool complete_add(struct scan *scan, const struct backup_settings *settings, uint64_t time_s)
{
    if (scan->newest_s == 0)
        scan->newest_s = time_s;

    (void)interval_add(&scan->all, time_s / settings->every_s);
    (void)interval_add(&scan->complete, time_s / settings->every_s);
    return scan->complete.count <= settings->keep;
}

/* An incomplete backup displaces only its own kind, and any later attempt in its interval replaces
 * it. */
static bool incomplete_add(struct scan *scan, const struct backup_settings *settings,
                           uint64_t time_s, bool is_own)
{
    if (is_own && scan->newest_s == 0 && scan->incomplete_s == 0)
        scan->incomplete_s = time_s;
    return interval_add(&scan->all, time_s / settings->every_s) &&
           scan->all.count <= settings->keep;
}

static struct scan directory_prune(const struct backup_settings *settings, bool may_warn)
{
    const uint64_t now_s = clock_wall_ms() / 1000;
    struct dirent **entries = NULL;
    struct scan scan = {0};
    for (int i = scandir(settings->directory, &entries, NULL, alphasort); i-- > 0;
         free(entries[i])) {
        char path[sizeof settings->directory + NAME_MAX + 1];
        const char *rest = "";
        struct stat file;
        const uint64_t time_s = name_read(entries[i]->d_name, settings->cluster, &rest);
        snprintf(path, sizeof path, "%s/%s", settings->directory, entries[i]->d_name);

        /* A file from the future must not suspend the schedule. */
        const bool is_past = time_s <= now_s + CLOCK_SKEW_S;
        const bool is_own = time_s != 0 && rest[-1] == (char)('1' + settings->rank);
        bool is_kept = true;
        if (is_past && strcmp(rest, ".backup") == 0)
            is_kept = complete_add(&scan, settings, time_s);
        if (is_past && strcmp(rest, ".backup" INCOMPLETE_SUFFIX) == 0)
            is_kept = incomplete_add(&scan, settings, time_s, is_own);

        const bool is_partial = strncmp(rest, ".backup.part-", 13) == 0 && stat(path, &file) == 0;
        const int64_t idle_s = is_partial ? (int64_t)now_s - file.st_mtime : 0;
        if (is_partial && !is_own)
            scan.is_in_progress |= idle_s < STALLED_S && idle_s > -CLOCK_SKEW_S;

        if ((!is_kept || idle_s > ABANDONED_S) && unlink(path) != 0 && errno != ENOENT && may_warn)
            log_print("warn", "cannot delete the old backup %s: %s", path, strerror(errno));
    }
    free((void *)entries);
    return scan;
}

static struct scan directory_scan(const struct backup_settings *settings, bool may_warn)
{
    char mount[PATH_MAX];
    const enum mount_state state = mount_inspect(settings->mount_note, settings->directory, mount);
    if (state == MOUNT_MISSING)
        return (struct scan){.is_unmounted = true};

    const struct scan scan = directory_prune(settings, may_warn);
    if (state == MOUNT_NEW && scan.all.count > 0)
        mount_note(settings->mount_note, mount);
    return scan;
}

/* The times outlast their file, which the attempt of another machine may replace. */
static void incomplete_note(struct backups *backups, const struct scan *scan, bool is_on)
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

        const struct scan scan =
            is_on ? directory_scan(&settings, round % 600 == 0) : (struct scan){0};
        backups->is_unmounted = scan.is_unmounted;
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

/* Each attempt writes a whole snapshot, so the pause grows with the outage of the file store. */
static bool is_backing_off(const struct backups *backups)
{
    const uint64_t last_s = backups->incomplete_s, outage_s = last_s - backups->first_incomplete_s;
    const uint64_t every_s = backups->settings.every_s;
    const uint64_t pause_s_max = every_s < RETRY_S_MAX ? every_s : RETRY_S_MAX;

    return clock_wall_ms() / 1000 < last_s + (outage_s < pause_s_max ? outage_s : pause_s_max);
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

char *backups_next_path(const struct backups *backups, struct arena *arena)
{
    const struct backup_settings *settings = &backups->settings;
    const time_t now = (time_t)(clock_wall_ms() / 1000);
    struct tm civil;
    char text[32];
    (void)strftime(text, sizeof text, TIME_FORMAT, gmtime_r(&now, &civil));
    return texts_format(arena, "%s/pawl-%s-%s-%u.backup", settings->directory, settings->cluster,
                        text, (unsigned)settings->rank + 1);
}
