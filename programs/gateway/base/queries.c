#include "programs/gateway/base/queries.h"

#include <assert.h>
#include <pthread.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "programs/gateway/base/members.h"

struct query {
    struct query_queue *queue;
    LIST_LINK(struct query) link;
    bool is_waiting;
    query_answered answered; /* NULL once it is cancelled */
    void *user;
    uint64_t deadline_ms;
    struct watch finished;
    pthread_t thread;

    /* All that the thread uses: it outlives the gateway if that exits. */
    const char *address;
    struct channel_key key;
    uint32_t timeout_ms;
    struct buffer content, reply;
    enum pawl_error error;
    struct pawl_diag diag;
};

static void buffer_erase(struct buffer *buffer)
{
    if (buffer->data != NULL)
        sodium_memzero(buffer->data, buffer->size);
    buffer_done(buffer);
}

static void query_free(struct query *query)
{
    loop_unwatch(query->queue->loop, &query->finished);
    if (query->finished.fd >= 0)
        close(query->finished.fd);
    buffer_erase(&query->content);
    buffer_erase(&query->reply);
    free(query);
}

static void *query_run(void *user)
{
    struct query *query = user;
    channel_key_refresh(&query->key);
    query->error = channel_ask(query->address, &query->key, &query->content, query->timeout_ms,
                               &query->reply, &query->diag);
    (void)eventfd_write(query->finished.fd, 1);
    return NULL;
}

static bool thread_start(struct query *query)
{
    struct query_queue *queue = query->queue;
    if (query->deadline_ms <= loop_now_ms(queue->loop))
        return false;
    query->timeout_ms = (uint32_t)(query->deadline_ms - loop_now_ms(queue->loop));
    query->finished.fd = eventfd(0, EFD_CLOEXEC);
    if (query->finished.fd < 0 || loop_watch(queue->loop, &query->finished, EPOLLIN) != PAWL_OK ||
        pthread_create(&query->thread, NULL, query_run, query) != 0)
        return false;
    queue->thread_count++;
    return true;
}

static void query_answer(struct query *query)
{
    const struct bytes reply =
        query->error == PAWL_OK ? buffer_bytes(&query->reply) : value_empty_map;
    const struct bytes detail = value_map_string(reply, BYTES_LITERAL("detail"));
    int64_t error;
    if (value_integer(value_member(reply, "error"), &error))
        query->error = diag_fail(&query->diag, (enum pawl_error)error, "%.*s", (int)detail.size,
                                 (const char *)detail.data);
    if (query->answered != NULL)
        query->answered(query->user, query->error, query->diag.text, reply);
    query_free(query);
}

static void dequeue(struct query_queue *queue, struct query *query)
{
    LIST_REMOVE(&queue->waiting, query, link);
    queue->waiting_count--;
    query->is_waiting = false;
}

static void query_finished(struct watch *watch, uint32_t events)
{
    struct query *query = watch->user;
    struct query_queue *queue = query->queue;
    (void)events;
    pthread_join(query->thread, NULL);
    queue->thread_count--;
    query_answer(query);
    while (queue->thread_count < queue->threads_max && queue->waiting.first != NULL) {
        struct query *next = queue->waiting.first;
        assert(next->link.previous == NULL);
        dequeue(queue, next);
        if (thread_start(next))
            continue;
        next->error = diag_fail(&next->diag, PAWL_E_NOT_READY, "too many queries wait for %s",
                                queue->key->service->name);
        query_answer(next);
    }
}

struct query *query_start(struct query_queue *queue, struct buffer *content_take,
                          query_answered answered, void *user)
{
    struct query *query = content_take->is_failed ? NULL : malloc(sizeof *query);
    if (query == NULL) {
        buffer_erase(content_take);
        return NULL;
    }
    *query = (struct query){.queue = queue,
                            .is_waiting = queue->thread_count >= queue->threads_max,
                            .answered = answered,
                            .user = user,
                            .deadline_ms = loop_now_ms(queue->loop) + queue->timeout_ms,
                            .finished = {.fd = -1, .ready = query_finished, .user = query},
                            .address = queue->address,
                            .key = *queue->key,
                            .content = *content_take};
    *content_take = (struct buffer){0};
    if (query->is_waiting) {
        LIST_APPEND(&queue->waiting, query, link);
        queue->waiting_count++;
    } else if (!thread_start(query)) {
        query_free(query);
        return NULL;
    }
    return query;
}

void query_cancel(struct query *query)
{
    if (query == NULL)
        return;
    query->answered = NULL;
    if (query->is_waiting) {
        dequeue(query->queue, query);
        query_free(query);
    }
}
