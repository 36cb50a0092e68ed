#include "programs/connect/http/kept.h"

#include <stdlib.h>

#include "programs/connect/call/values.h"
#include "runtime/clock.h"

enum { KEPT_MAX = 256, PERMANENT_MAX = 16384, CANCEL_POLL_MS = 100 };

struct kept {
    struct kept *next;
    struct buffer question, answer;
    uint64_t end_ms;
};

static void drop(struct kept **at)
{
    struct kept *kept = *at;
    *at = kept->next;
    buffer_done(&kept->question);
    buffer_done(&kept->answer);
    free(kept);
}

static struct kept **find(struct connector *connector, struct bytes question)
{
    struct kept **at = &connector->kept;
    while (*at != NULL && !bytes_equal(buffer_bytes(&(*at)->question), question))
        at = &(*at)->next;
    return at;
}

struct bytes kept_get(struct call *call, struct bytes question)
{
    struct connector *connector = call->connector;
    struct bytes answer = {NULL, 0};
    pthread_mutex_lock(&connector->mutex);
    struct kept **at = find(connector, question);
    if (*at != NULL && (*at)->end_ms <= clock_monotonic_ms()) {
        drop(at);
    } else if (*at != NULL) {
        const struct bytes kept = buffer_bytes(&(*at)->answer);
        answer = bytes_of(arena_string(&call->arena, kept), kept.size);
    }
    pthread_mutex_unlock(&connector->mutex);
    return answer;
}

static void oldest_evict(struct connector *connector)
{
    int expiring = 0, permanent = 0;
    for (struct kept **at = &connector->kept; *at != NULL;) {
        if ((*at)->end_ms == KEPT_PERMANENTLY ? ++permanent > PERMANENT_MAX : ++expiring > KEPT_MAX)
            drop(at);
        else
            at = &(*at)->next;
    }
}

void kept_put(struct connector *connector, struct bytes question, struct bytes answer,
              uint64_t life_ms)
{
    struct kept *kept = calloc(1, sizeof *kept);
    if (kept == NULL)
        return;
    kept->end_ms = life_ms == KEPT_PERMANENTLY ? KEPT_PERMANENTLY : clock_monotonic_ms() + life_ms;
    buffer_append(&kept->question, question.data, question.size);
    buffer_append(&kept->answer, answer.data, answer.size);
    if (kept->question.is_failed || kept->answer.is_failed) {
        drop(&kept);
        return;
    }
    pthread_mutex_lock(&connector->mutex);
    struct kept **at = find(connector, question);
    if (*at != NULL)
        drop(at);
    kept->next = connector->kept;
    connector->kept = kept;
    oldest_evict(connector);
    pthread_mutex_unlock(&connector->mutex);
}

void kept_drop(struct connector *connector, struct bytes answer)
{
    pthread_mutex_lock(&connector->mutex);
    for (struct kept **at = &connector->kept; *at != NULL;) {
        if (bytes_equal(buffer_bytes(&(*at)->answer), answer))
            drop(at);
        else
            at = &(*at)->next;
    }
    pthread_mutex_unlock(&connector->mutex);
}

void kept_free(struct connector *connector)
{
    while (connector->kept != NULL)
        drop(&connector->kept);
}

static struct kept_lock **lock_find(struct connector *connector, struct bytes question)
{
    struct kept_lock **at = &connector->locks;
    while (*at != NULL && !bytes_equal((*at)->question, question))
        at = &(*at)->next;
    return at;
}

enum pawl_error kept_lock(struct call *call, struct bytes question, struct kept_lock *lock)
{
    struct connector *connector = call->connector;
    struct kept_lock **at;
    pthread_mutex_lock(&connector->mutex);
    while (*(at = lock_find(connector, question)) != NULL && !call_is_cancelled(call)) {
        const struct timespec until = clock_timespec(clock_monotonic_ms() + CANCEL_POLL_MS);
        pthread_cond_clockwait(&connector->unlocked, &connector->mutex, CLOCK_MONOTONIC, &until);
    }
    const bool is_free = *at == NULL;
    *lock = (struct kept_lock){.question = question};
    if (is_free)
        *at = lock;
    pthread_mutex_unlock(&connector->mutex);
    return is_free ? PAWL_OK : PAWL_E_CANCELLED;
}

void kept_unlock(struct connector *connector, struct kept_lock *lock)
{
    pthread_mutex_lock(&connector->mutex);
    *lock_find(connector, lock->question) = lock->next;
    pthread_cond_broadcast(&connector->unlocked);
    pthread_mutex_unlock(&connector->mutex);
}
