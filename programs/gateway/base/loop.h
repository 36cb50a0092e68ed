/* The gateway's event loop: descriptors and timers, on one thread.
 *
 * 1. The caller owns each watch and timer, and sets its callback and `user`.
 * 2. Removing a watch or stopping a timer is safe at any time, also if it is zeroed or inactive,
 *    and no callback follows.
 * 3. The gateway blocks SIGTERM, SIGINT and SIGHUP, ignores SIGPIPE, and reaps no children.
 */
#ifndef PAWL_GATEWAY_LOOP_H
#define PAWL_GATEWAY_LOOP_H

#include <stdint.h>
#include <sys/epoll.h>

#include "proto/base/error.h"

struct watch {
    int fd;
    void (*ready)(struct watch *watch, uint32_t events); /* level-triggered */
    void *user;
    bool is_active;
};

struct timer {
    void (*fired)(struct timer *timer);
    void *user;
    bool is_active;
    uint64_t due_ms;
    struct timer *child, *sibling, *previous; /* a pairing heap */
};

enum { LOOP_EVENTS_MAX = 256 };

struct loop {
    int fd;
    uint64_t now_ms;
    struct timer *earliest;
    struct epoll_event events[LOOP_EVENTS_MAX]; /* of the current iteration */
    int event_count;
};

MUST_USE enum pawl_error loop_init(struct loop *loop, struct pawl_diag *diag);
void loop_done(struct loop *loop);
/* Waits for at most timeout_ms (-1: no limit), then runs the callbacks that are due. */
void loop_iterate(struct loop *loop, int timeout_ms);

/* Adds the watch, or changes its events. */
MUST_USE enum pawl_error loop_watch(struct loop *loop, struct watch *watch, uint32_t events);
/* Call this before closing the descriptor. */
void loop_unwatch(struct loop *loop, struct watch *watch);

/* Restarts the timer if it is active. */
void loop_timer_start(struct loop *loop, struct timer *timer, uint64_t after_ms);
void loop_timer_stop(struct loop *loop, struct timer *timer);

/* Returns the monotonic time at which the current iteration began. */
static inline uint64_t loop_now_ms(const struct loop *loop)
{
    return loop->now_ms;
}

#endif
