#include "programs/gateway/base/loop.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "runtime/clock.h"

enum pawl_error loop_init(struct loop *loop, struct pawl_diag *diag)
{
    *loop = (struct loop){.fd = epoll_create1(EPOLL_CLOEXEC), .now_ms = clock_monotonic_ms()};
    return loop->fd >= 0 ? PAWL_OK : diag_fail(diag, PAWL_E_IO, "epoll: %s", strerror(errno));
}

void loop_done(struct loop *loop)
{
    if (loop->fd >= 0)
        close(loop->fd);
}

enum pawl_error loop_watch(struct loop *loop, struct watch *watch, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.ptr = watch};
    if (epoll_ctl(loop->fd, watch->is_active ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, watch->fd, &event))
        return errno == ENOMEM || errno == ENOSPC ? PAWL_E_NO_MEMORY : PAWL_E_IO;
    watch->is_active = true;
    return PAWL_OK;
}

void loop_unwatch(struct loop *loop, struct watch *watch)
{
    if (!watch->is_active)
        return;
    watch->is_active = false;
    (void)epoll_ctl(loop->fd, EPOLL_CTL_DEL, watch->fd, NULL);
    for (int i = 0; i < loop->event_count; i++)
        if (loop->events[i].data.ptr == watch)
            loop->events[i].data.ptr = NULL;
}

/* Joins two heaps, either of which may be empty. */
static struct timer *heap_join(struct timer *a, struct timer *b)
{
    if (a == NULL || b == NULL)
        return a != NULL ? a : b;
    struct timer *root = b->due_ms < a->due_ms ? b : a, *other = root == a ? b : a;
    other->previous = root;
    other->sibling = root->child;
    if (root->child != NULL)
        root->child->previous = other;
    root->child = other;
    return root;
}

static struct timer *siblings_take(struct timer **list)
{
    struct timer *first = *list;
    if (first != NULL) {
        *list = first->sibling;
        first->sibling = first->previous = NULL;
    }
    return first;
}

/* Joins the siblings in pairs from the left, then the pairs from the right. */
static struct timer *siblings_join(struct timer *list)
{
    struct timer *pairs = NULL, *root = NULL;
    while (list != NULL) {
        struct timer *first = siblings_take(&list);
        struct timer *pair = heap_join(first, siblings_take(&list));
        pair->sibling = pairs;
        pairs = pair;
    }
    while (pairs != NULL)
        root = heap_join(root, siblings_take(&pairs));
    return root;
}

void loop_timer_stop(struct loop *loop, struct timer *timer)
{
    if (!timer->is_active)
        return;
    if (timer->previous == NULL)
        loop->earliest = NULL;
    else if (timer->previous->child == timer)
        timer->previous->child = timer->sibling;
    else
        timer->previous->sibling = timer->sibling;
    if (timer->sibling != NULL)
        timer->sibling->previous = timer->previous;
    loop->earliest = heap_join(loop->earliest, siblings_join(timer->child));
    timer->is_active = false;
}

void loop_timer_start(struct loop *loop, struct timer *timer, uint64_t after_ms)
{
    loop_timer_stop(loop, timer);
    timer->is_active = true;
    timer->due_ms = loop->now_ms + after_ms;
    timer->child = timer->sibling = timer->previous = NULL;
    loop->earliest = heap_join(loop->earliest, timer);
}

static int timeout_shorten(const struct loop *loop, int timeout_ms)
{
    if (loop->earliest == NULL || timeout_ms == 0)
        return timeout_ms;
    const uint64_t now_ms = clock_monotonic_ms(), due_ms = loop->earliest->due_ms;
    const uint64_t left_ms = due_ms > now_ms ? due_ms - now_ms : 0;
    const uint64_t most_ms = timeout_ms < 0 ? INT_MAX : (uint64_t)timeout_ms;
    return (int)(left_ms < most_ms ? left_ms : most_ms);
}

void loop_iterate(struct loop *loop, int timeout_ms)
{
    loop->event_count =
        epoll_wait(loop->fd, loop->events, LOOP_EVENTS_MAX, timeout_shorten(loop, timeout_ms));
    loop->now_ms = clock_monotonic_ms();
    for (int i = 0; i < loop->event_count; i++) {
        struct watch *watch = loop->events[i].data.ptr;
        if (watch != NULL)
            watch->ready(watch, loop->events[i].events);
    }
    loop->event_count = 0;
    while (loop->earliest != NULL && loop->earliest->due_ms <= loop->now_ms) {
        struct timer *timer = loop->earliest;
        loop_timer_stop(loop, timer);
        timer->fired(timer);
    }
}
