/* The greeter: the one thread that computes the handshakes of those who come, so that a storm of
 * them holds up nobody who is here already.
 *
 * 1. A connection has one greeting at a time; greeter_leave waits for it, and then it is over.
 * 2. They are taken in order.
 */
#ifndef PAWL_WIRE_GREETER_H
#define PAWL_WIRE_GREETER_H

#include <pthread.h>
#include <stdbool.h>

#include "proto/base/list.h"

/* Embedded in who is greeted. */
struct greeting {
    LIST_LINK(struct greeting) link; /* under the greeter's mutex, as is_waiting */
    bool is_waiting;
    void (*greet)(void *user); /* on the greeter's thread */
    void *user;
};

struct greeter {
    pthread_t thread;
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    LIST_OF(struct greeting) waiting;
    struct greeting *now;
    bool is_stopping;
};

/* False: no thread. */
bool greeter_init(struct greeter *greeter);
/* Nobody is greeted any more. */
void greeter_done(struct greeter *greeter);
void greeter_take(struct greeter *greeter, struct greeting *greeting);
/* It is not greeted from here on, or was. */
void greeter_leave(struct greeter *greeter, struct greeting *greeting);

#endif
