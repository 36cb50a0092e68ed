#include "programs/cli/serve/backups.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/common/shell/session.h"
#include "runtime/clock.h"
#include "runtime/log.h"

/* A file is named pawl-CLUSTER-TIME-RANK.backup. */
#define TIME_FORMAT "%Y%m%dT%H%M%SZ"

enum { SCAN_MS = 1000, ABANDONED_S = 3600, CLOCK_SKEW_S = 60, RANKS_PER_INTERVAL = 10 };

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

/* Returns the time of the newest backup. A file from the future must not suspend the schedule. */
static uint64_t directory_prune(const struct backup_settings *settings, bool may_warn)
{
    const uint64_t now_s = clock_wall_ms() / 1000;
    struct dirent **entries = NULL;
    uint64_t newest_s = 0, count = 0;
    for (int i = scandir(settings->directory, &entries, NULL, alphasort); i-- > 0;
         free(entries[i])) {
        char path[sizeof settings->directory + NAME_MAX + 1];
        const char *rest = "";
        struct stat file;
        const uint64_t time_s = name_read(entries[i]->d_name, settings->cluster, &rest);
        const bool is_complete = strcmp(rest, ".backup") == 0 && time_s <= now_s + CLOCK_SKEW_S;
        snprintf(path, sizeof path, "%s/%s", settings->directory, entries[i]->d_name);
        if (is_complete && count++ == 0)
            newest_s = time_s;
        const bool is_abandoned = strncmp(rest, ".backup.part-", 13) == 0 &&
                                  stat(path, &file) == 0 &&
                                  (uint64_t)file.st_mtime + ABANDONED_S < now_s;
        if (((is_complete && count > settings->keep) || is_abandoned) && unlink(path) != 0 &&
            errno != ENOENT && may_warn)
            log_print("warn", "cannot delete the old backup %s: %s", path, strerror(errno));
    }
    free(entries);
    return newest_s;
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
        backups->newest_s = is_on ? directory_prune(&settings, round % 600 == 0) : 0;
        backups->scanned_ms = is_on ? started_ms : 0;
    }
    return NULL;
}

enum pawl_error backups_open(struct backups *backups, struct pawl_diag *diag)
{
    pthread_t thread;
    return pthread_mutex_init(&backups->mutex, NULL) == 0 &&
                   pthread_create(&thread, NULL, scans_run, backups) == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
}

void backups_configure(struct backups *backups, const struct backup_settings *settings)
{
    pthread_mutex_lock(&backups->mutex);
    backups->settings = *settings;
    pthread_mutex_unlock(&backups->mutex);
}

/* Intervals are aligned to the clock. Each machine leaves the earlier ones time to finish. */
bool backups_are_due(const struct backups *backups)
{
    const uint64_t every_s = backups->settings.every_s;
    if (every_s == 0)
        return false;
    const uint64_t now_s =
        clock_wall_ms() / 1000 - backups->settings.rank * every_s / RANKS_PER_INTERVAL;
    return backups->newest_s == 0 || backups->newest_s / every_s < now_s / every_s;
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
