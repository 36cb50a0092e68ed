#include "programs/cli/process/paths.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/process/texts.h"
#include "programs/cli/process/thread.h"
#include "programs/common/shell/session.h"
#include "runtime/bounded.h"
#include "runtime/clock.h"

enum { ROUND_MS = 1000, UNUSED_ROUNDS_MAX = 600 };
/* Newer than the headers of the oldest supported system, and the same on every architecture. */
enum { CALL_CLOSE_RANGE = 436, CLOSE_UNSHARED = 1 << 1 };

/* Its thread frees it when no plan has asked for the path for a long time. */
struct watched {
    struct watched *next;
    struct path_facts facts; /* `hung_at` is the name that is being touched */
    uint64_t touched_ms;     /* since when; 0: the thread rests */
    uint64_t generation;     /* in which its last finished examination has started */
    unsigned unused_rounds;
    bool needs_folder;
    pthread_cond_t woken;
    char path[];
};

static struct {
    pthread_mutex_t mutex;
    struct watched *first;
    uint64_t generation; /* rises with each paths_settle */
} paths = {.mutex = PTHREAD_MUTEX_INITIALIZER, .generation = 1};

static void watched_free(struct watched *watched)
{
    struct watched **link = &paths.first;
    while (*link != watched)
        link = &(*link)->next;
    *link = watched->next;

    (void)pthread_cond_destroy(&watched->woken);
    free(watched);
}

/* ---- on the thread of a path ---- */

static void name_note(void *self, const char *name)
{
    struct watched *watched = self;
    pthread_mutex_lock(&paths.mutex);
    snprintf(watched->facts.hung_at, PATH_MAX, "%s", name);
    watched->touched_ms = clock_monotonic_ms();
    pthread_mutex_unlock(&paths.mutex);
}

/* Call this with the mutex held. */
static void round_run(struct watched *watched)
{
    const uint64_t generation = paths.generation;
    const bool needs_folder = watched->needs_folder;
    watched->needs_folder = false;
    pthread_mutex_unlock(&paths.mutex);

    struct path_facts facts = path_examine(watched->path, name_note, watched);
    if (needs_folder && facts.inode == 0) {
        (void)mkdir(watched->path, 0700);
        facts = path_examine(watched->path, name_note, watched);
    }

    pthread_mutex_lock(&paths.mutex);
    watched->facts = facts;
    watched->touched_ms = 0;
    watched->generation = generation;
}

static void *rounds_run(void *self)
{
    struct watched *watched = self;

    /* A thread that cannot be killed would keep the supervisor's lock and ports after its exit. */
    (void)syscall(CALL_CLOSE_RANGE, STDERR_FILENO + 1, ~0U, CLOSE_UNSHARED);

    pthread_mutex_lock(&paths.mutex);
    while (watched->unused_rounds++ < UNUSED_ROUNDS_MAX) {
        round_run(watched);
        const struct timespec until = clock_timespec(clock_monotonic_ms() + ROUND_MS);
        while (watched->generation == paths.generation &&
               pthread_cond_timedwait(&watched->woken, &paths.mutex, &until) == 0)
            continue;
    }
    watched_free(watched);
    pthread_mutex_unlock(&paths.mutex);
    return NULL;
}

/* ---- on the main thread ---- */

static bool is_hung(const struct watched *watched)
{
    return watched->touched_ms != 0 &&
           clock_monotonic_ms() - watched->touched_ms >= MOUNT_PATIENCE_MS;
}

/* Call this with the mutex held. Returns NULL if no thread can be started. */
static struct watched *watched_find(const char *path)
{
    for (struct watched *known = paths.first; known != NULL; known = known->next)
        if (strcmp(known->path, path) == 0)
            return known;

    struct watched *watched = calloc(1, sizeof *watched + strlen(path) + 1);
    if (watched == NULL)
        return NULL;
    memcpy(watched->path, path, strlen(path) + 1);
    watched->next = paths.first;
    paths.first = watched;

    pthread_condattr_t attributes;
    (void)pthread_condattr_init(&attributes);
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    (void)pthread_cond_init(&watched->woken, &attributes);
    (void)pthread_condattr_destroy(&attributes);

    if (thread_start_detached(rounds_run, watched) == 0)
        return watched;
    watched_free(watched);
    return NULL;
}

static struct path_facts facts_get(const char *path, bool needs_folder)
{
    struct path_facts facts = {.state = PATH_PENDING};

    pthread_mutex_lock(&paths.mutex);
    struct watched *watched = watched_find(path);
    if (watched != NULL) {
        watched->unused_rounds = 0;
        watched->needs_folder |= needs_folder;
        facts = watched->facts;
        if (is_hung(watched))
            facts.state = PATH_HUNG;
    }
    pthread_mutex_unlock(&paths.mutex);
    return facts;
}

struct path_facts path_inspect(const char *path)
{
    return facts_get(path, false);
}

struct path_facts path_inspect_folder(const char *path)
{
    return facts_get(path, true);
}

static bool are_settled(void)
{
    pthread_mutex_lock(&paths.mutex);
    const struct watched *watched = paths.first;
    while (watched != NULL && (watched->generation == paths.generation || is_hung(watched)))
        watched = watched->next;
    pthread_mutex_unlock(&paths.mutex);
    return watched == NULL;
}

void paths_settle(void)
{
    pthread_mutex_lock(&paths.mutex);
    paths.generation++;
    for (struct watched *watched = paths.first; watched != NULL; watched = watched->next)
        pthread_cond_signal(&watched->woken);
    pthread_mutex_unlock(&paths.mutex);

    while (!are_settled())
        pause_ms(1);
}
