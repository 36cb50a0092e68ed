#include "tests/bench/load/crew.h"

#include <pthread.h>
#include <stdlib.h>

#include "tests/bench/load/load.h"

enum { STOP_MS = 10000, REACH_MS = 120000, HANDS = 32 };

struct member {
    struct pawl *pawl;
    struct pawl_worker *worker;
};

struct crew {
    struct crew_options options;
    struct member members[CREW_MAX];
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    unsigned awaited; /* under the mutex: workers that the leader has not answered yet */
};

static struct pawl *handle_open(void)
{
    struct pawl *pawl;
    struct pawl_diag diag = {0};
    const struct pawl_options options = {
        .size = sizeof options, .namespace_name = "bench", .name = "bench-crew"};
    if (pawl_open(&options, &pawl, &diag) != PAWL_OK)
        load_die("cannot work", diag.text);
    return pawl;
}

static struct pawl_worker *worker_open(const struct crew *crew, struct pawl *pawl)
{
    struct pawl_worker *worker;
    struct pawl_diag diag = {0};
    const unsigned count = crew->options.worker_count;
    const struct pawl_worker_options options = {.size = sizeof options,
                                                .concurrency =
                                                    (crew->options.concurrency + count - 1) / count,
                                                .is_inline = true};
    if (pawl_worker_new(pawl, &options, &worker, &diag) != PAWL_OK)
        load_die("cannot work", diag.text);
    crew->options.prepare(worker, crew->options.user);
    if (pawl_worker_start(worker, &diag) != PAWL_OK)
        load_die("cannot work", diag.text);
    return worker;
}

static void note_answer(struct pawl_answer *answer, void *user)
{
    struct crew *crew = user;
    if (pawl_answer_error(answer) != PAWL_OK)
        load_die("a worker does not reach the leader", pawl_answer_detail(answer));
    pthread_mutex_lock(&crew->mutex);
    crew->awaited--;
    pthread_cond_signal(&crew->changed);
    pthread_mutex_unlock(&crew->mutex);
}

void crew_reach_leader(struct crew *crew)
{
    struct pawl_diag diag = {0};
    crew->awaited = crew->options.worker_count;
    for (unsigned i = 0; i < crew->options.worker_count; i++)
        if (pawl_whoami_async(crew->members[i].pawl, REACH_MS, note_answer, crew, &diag) != PAWL_OK)
            load_die("a worker cannot ask the leader", diag.text);
    pthread_mutex_lock(&crew->mutex);
    while (crew->awaited > 0)
        pthread_cond_wait(&crew->changed, &crew->mutex);
    pthread_mutex_unlock(&crew->mutex);
}

struct crew *crew_open(const struct crew_options *options)
{
    struct crew *crew = calloc(1, sizeof *crew);
    if (crew == NULL)
        load_die("out of memory", "");
    crew->options = *options;
    pthread_mutex_init(&crew->mutex, NULL);
    pthread_cond_init(&crew->changed, NULL);
    for (unsigned i = 0; i < options->worker_count; i++) {
        struct member *member = &crew->members[i];
        const bool is_given = i == 0 && options->first != NULL;
        member->pawl = is_given ? options->first : handle_open();
        member->worker = worker_open(crew, member->pawl);
    }
    crew_reach_leader(crew);
    return crew;
}

/* Every so many workers from one on. */
struct hand {
    pthread_t thread;
    struct crew *crew;
    unsigned first;
};

static void *stop_some(void *self)
{
    const struct hand *hand = self;
    for (unsigned i = hand->first; i < hand->crew->options.worker_count; i += HANDS)
        (void)pawl_worker_stop(hand->crew->members[i].worker, STOP_MS);
    return NULL;
}

/* Each takes leave of the leader, and waits for that. */
void crew_stop(struct crew *crew)
{
    struct hand hands[HANDS];
    for (unsigned i = 0; i < HANDS; i++) {
        hands[i] = (struct hand){.crew = crew, .first = i};
        if (pthread_create(&hands[i].thread, NULL, stop_some, &hands[i]) != 0)
            load_die("no thread to stop workers with", "");
    }
    for (unsigned i = 0; i < HANDS; i++)
        pthread_join(hands[i].thread, NULL);
}

void crew_close(struct crew *crew)
{
    for (unsigned i = 0; i < crew->options.worker_count; i++) {
        pawl_worker_free(crew->members[i].worker);
        if (crew->members[i].pawl != crew->options.first)
            pawl_close(crew->members[i].pawl);
    }
    pthread_cond_destroy(&crew->changed);
    pthread_mutex_destroy(&crew->mutex);
    free(crew);
}
