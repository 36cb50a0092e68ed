#include "programs/cli/process/thread.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>

struct start {
    void *(*run)(void *);
    void *argument;
    sem_t running;
};

static void *thread_begin(void *self)
{
    struct start *start = self;
    void *(*const run)(void *) = start->run;
    void *const argument = start->argument;

    (void)sem_post(&start->running); /* the caller's frame, which holds `start`, may end now */
    return run(argument);
}

int thread_start_detached(void *(*run)(void *), void *argument)
{
    struct start start = {.run = run, .argument = argument};
    if (sem_init(&start.running, 0, 0) != 0)
        return errno;

    pthread_t thread;
    const int failure = pthread_create(&thread, NULL, thread_begin, &start);
    if (failure == 0) {
        (void)pthread_detach(thread);
        while (sem_wait(&start.running) != 0 && errno == EINTR)
            continue;
    }
    (void)sem_destroy(&start.running);
    return failure;
}
