#include "wire/greeter.h"

#include <signal.h>

/* Under mutex. NULL: the greeter stops. */
static struct greeting *next_greeting(struct greeter *greeter)
{
    while (greeter->waiting.first == NULL && !greeter->is_stopping)
        pthread_cond_wait(&greeter->changed, &greeter->mutex);
    struct greeting *greeting = greeter->waiting.first;
    if (greeting != NULL) {
        LIST_REMOVE(&greeter->waiting, greeting, link);
        greeting->is_waiting = false;
    }
    return greeting;
}

static void *greeter_run(void *self)
{
    struct greeter *greeter = self;
    (void)pthread_setname_np(pthread_self(), "greeter");
    pthread_mutex_lock(&greeter->mutex);
    while ((greeter->now = next_greeting(greeter)) != NULL) {
        pthread_mutex_unlock(&greeter->mutex);
        greeter->now->greet(greeter->now->user);
        pthread_mutex_lock(&greeter->mutex);
        greeter->now = NULL;
        pthread_cond_broadcast(&greeter->changed);
    }
    pthread_mutex_unlock(&greeter->mutex);
    return NULL;
}

bool greeter_init(struct greeter *greeter)
{
    *greeter = (struct greeter){.is_stopping = false};
    pthread_mutex_init(&greeter->mutex, NULL);
    pthread_cond_init(&greeter->changed, NULL);
    sigset_t all, before; /* signals belong to the program */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    const bool is_started = pthread_create(&greeter->thread, NULL, greeter_run, greeter) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (is_started)
        return true;
    pthread_cond_destroy(&greeter->changed);
    pthread_mutex_destroy(&greeter->mutex);
    return false;
}

void greeter_done(struct greeter *greeter)
{
    pthread_mutex_lock(&greeter->mutex);
    greeter->is_stopping = true;
    pthread_cond_broadcast(&greeter->changed);
    pthread_mutex_unlock(&greeter->mutex);
    pthread_join(greeter->thread, NULL);
    pthread_cond_destroy(&greeter->changed);
    pthread_mutex_destroy(&greeter->mutex);
}

void greeter_take(struct greeter *greeter, struct greeting *greeting)
{
    pthread_mutex_lock(&greeter->mutex);
    greeting->is_waiting = true;
    LIST_APPEND(&greeter->waiting, greeting, link);
    pthread_cond_broadcast(&greeter->changed);
    pthread_mutex_unlock(&greeter->mutex);
}

void greeter_leave(struct greeter *greeter, struct greeting *greeting)
{
    pthread_mutex_lock(&greeter->mutex);
    if (greeting->is_waiting)
        LIST_REMOVE(&greeter->waiting, greeting, link);
    greeting->is_waiting = false;
    while (greeter->now == greeting)
        pthread_cond_wait(&greeter->changed, &greeter->mutex);
    pthread_mutex_unlock(&greeter->mutex);
}
