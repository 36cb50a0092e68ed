#include "programs/cli/backup/series.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "programs/cli/files/layout.h"
#include "programs/cli/process/texts.h"
#include "runtime/log.h"

#define TIME_FORMAT "%Y%m%dT%H%M%SZ"

enum { ABANDONED_S = 3600, CLOCK_SKEW_S = 60, STALLED_S = 60 };

struct member {
    enum { MEMBER_NONE, MEMBER_COMPLETE, MEMBER_INCOMPLETE, MEMBER_DRAFT } kind;
    uint64_t time_s;
    bool is_own;
};

char *series_name(struct arena *arena, const struct series_rule *rule)
{
    const time_t now = (time_t)rule->now_s;
    struct tm civil;
    char text[32];
    assert(rule->maker <= 9);

    (void)strftime(text, sizeof text, TIME_FORMAT, gmtime_r(&now, &civil));
    return texts_format(arena, "pawl-%s-%s-%u.backup", rule->cluster, text, rule->maker);
}

static bool has_ending(const char *rest, const char *ending)
{
    const size_t size = strlen(ending);
    return strncmp(rest, ending, size) == 0 &&
           (rest[size] == '\0' || strcmp(rest + size, ENCRYPTED_SUFFIX) == 0);
}

static struct member member_read(const struct series_rule *rule, const char *name)
{
    char prefix[64];
    struct tm civil = {0};
    const int size = snprintf(prefix, sizeof prefix, "pawl-%s-", rule->cluster);
    const char *maker = strncmp(name, prefix, (size_t)size) == 0
                            ? strptime(name + size, TIME_FORMAT "-", &civil)
                            : NULL;
    if (maker == NULL || maker[0] == '\0')
        return (struct member){MEMBER_NONE};

    struct member member = {MEMBER_NONE, (uint64_t)timegm(&civil),
                            maker[0] == (char)('0' + rule->maker)};
    if (has_ending(maker + 1, ".backup"))
        member.kind = MEMBER_COMPLETE;
    else if (has_ending(maker + 1, ".backup" INCOMPLETE_SUFFIX))
        member.kind = MEMBER_INCOMPLETE;
    else if (bytes_have_prefix(bytes_string(maker + 1), BYTES_LITERAL(".backup" DRAFT_SUFFIX)))
        member.kind = MEMBER_DRAFT;
    return member;
}

static bool interval_add(struct intervals *intervals, uint64_t interval)
{
    const bool is_new = intervals->count == 0 || interval != intervals->last;
    intervals->last = interval;
    intervals->count += is_new;
    return is_new;
}

/* `keep` counts intervals, so that several backups of one interval displace no older one. */
static bool complete_add(struct series *series, const struct series_rule *rule, uint64_t time_s)
{
    if (series->newest_s == 0)
        series->newest_s = time_s;

    (void)interval_add(&series->all, time_s / rule->every_s);
    (void)interval_add(&series->complete, time_s / rule->every_s);
    return series->complete.count <= rule->keep;
}

/* An incomplete backup displaces only its own kind, and any later attempt in its interval replaces
 * it. */
static bool incomplete_add(struct series *series, const struct series_rule *rule,
                           struct member member)
{
    if (member.is_own && series->newest_s == 0 && series->incomplete_s == 0)
        series->incomplete_s = member.time_s;
    return interval_add(&series->all, member.time_s / rule->every_s) &&
           series->all.count <= rule->keep;
}

bool series_add(struct series *series, const struct series_rule *rule, const char *name)
{
    const struct member member = member_read(rule, name);
    assert(rule->every_s > 0 && rule->keep > 0);

    /* A file from the future must not suspend the schedule. */
    if (member.time_s > rule->now_s + CLOCK_SKEW_S)
        return true;
    if (member.kind == MEMBER_COMPLETE)
        return complete_add(series, rule, member.time_s);
    return member.kind != MEMBER_INCOMPLETE || incomplete_add(series, rule, member);
}

/* Returns false for a draft that is abandoned. */
static bool draft_add(struct series *series, const struct series_rule *rule, const char *name,
                      const char *path)
{
    const struct member member = member_read(rule, name);
    struct stat file;
    if (member.kind != MEMBER_DRAFT || stat(path, &file) != 0)
        return true;

    const int64_t idle_s = (int64_t)rule->now_s - file.st_mtime;
    series->is_in_progress |= !member.is_own && idle_s < STALLED_S && idle_s > -CLOCK_SKEW_S;
    return idle_s <= ABANDONED_S;
}

struct series series_prune_directory(const struct series_rule *rule, const char *directory,
                                     bool may_warn)
{
    struct dirent **entries = NULL;
    struct series series = {0};
    for (int i = scandir(directory, &entries, NULL, alphasort); i-- > 0; free(entries[i])) {
        const char *name = entries[i]->d_name;
        char path[PATH_MAX + NAME_MAX + 1];
        snprintf(path, sizeof path, "%s/%s", directory, name);

        const bool is_kept =
            series_add(&series, rule, name) && draft_add(&series, rule, name, path);
        if (!is_kept && unlink(path) != 0 && errno != ENOENT && may_warn)
            log_print("warn", "cannot delete the old backup %s: %s", path, strerror(errno));
    }
    free((void *)entries);
    return series;
}
