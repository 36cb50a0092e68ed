#include "client/connect/http/kept.h"

#include <stdlib.h>

enum { KEPT_MAX = 256 };

struct kept {
    struct kept *next;
    struct buffer question, answer;
    uint64_t end_ms;
    bool is_used;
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
    if (*at != NULL && (*at)->end_ms <= ending_now_ms()) {
        drop(at);
    } else if (*at != NULL) {
        const struct bytes kept = buffer_bytes(&(*at)->answer);
        answer = bytes_of(arena_string(&call->arena, kept), kept.size);
        (*at)->is_used = true;
    }
    pthread_mutex_unlock(&connector->mutex);
    return answer;
}

void kept_put(struct connector *connector, struct bytes question, struct bytes answer,
              uint64_t life_ms)
{
    struct kept *kept = calloc(1, sizeof *kept);
    if (kept == NULL)
        return;
    kept->end_ms = ending_now_ms() + life_ms;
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
    at = &connector->kept;
    for (int count = 0; *at != NULL && count < KEPT_MAX; count++)
        at = &(*at)->next;
    while (*at != NULL)
        drop(at);
    pthread_mutex_unlock(&connector->mutex);
}

bool kept_drop(struct connector *connector, struct bytes answer)
{
    bool was_used = false;
    pthread_mutex_lock(&connector->mutex);
    for (struct kept **at = &connector->kept; *at != NULL;) {
        if (!bytes_equal(buffer_bytes(&(*at)->answer), answer)) {
            at = &(*at)->next;
            continue;
        }
        was_used = (*at)->is_used;
        drop(at);
    }
    pthread_mutex_unlock(&connector->mutex);
    return was_used;
}

void kept_free(struct connector *connector)
{
    while (connector->kept != NULL)
        drop(&connector->kept);
}
