/* What runs for steps, a program or a request: all of it can be asked to end, by any thread. */
#ifndef PAWL_CLI_RUNNING_H
#define PAWL_CLI_RUNNING_H

#include <pthread.h>

#include "client/pawl.h"
#include "programs/common/exec/ending.h"

/* The work of one step. */
struct running {
    struct running *next;
    const struct pawl_task *task;
    struct ending ending;
};

struct running_list {
    pthread_mutex_t mutex;
    struct running *first;
    uint64_t end_at_ms; /* of everything that runs */
};
#define RUNNING_LIST_EMPTY                                                                         \
    {                                                                                              \
        .mutex = PTHREAD_MUTEX_INITIALIZER, .end_at_ms = UINT64_MAX                                \
    }

/* False: no descriptor is left. */
bool running_begin(struct running_list *list, struct running *running,
                   const struct pawl_task *task);
void running_end(struct running_list *list, struct running *running);
/* A pawl_withdrawn whose user is the list: the work of that task is about to end, and may, for a
 * moment: half an effect is worse than one. */
void running_withdraw(struct pawl_task *task, void *list);
/* Nothing may run past at_ms. */
void running_end_by(struct running_list *list, uint64_t at_ms);

#endif
