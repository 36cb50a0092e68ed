/* The budget bounds the memory that the large values of one worker's steps take together.
 *
 * 1. Inputs are fetched in the order of their arrival. One waits while it and the earlier ones
 *    exceed BUDGET_INPUT_BYTES, so the earliest never waits.
 * 2. The size of a result is known only at its end. It stops growing while larger ones have
 *    BUDGET_RESULT_BYTES, so the largest never waits. The one of rank k then has at most that
 *    divided by k - 1.
 * 3. No result waits for an input, and the first MiB of either is free. So the budget cannot
 *    deadlock, and delays no small step.
 * 4. A step keeps its part until its report is answered. While it waits, it keeps its slot and its
 *    lease, and spends its timeout.
 *
 * A step has several copies of each value. The budget counts one.
 */
#ifndef PAWL_CLIENT_BUDGET_H
#define PAWL_CLIENT_BUDGET_H

#include <pthread.h>
#include <stddef.h>

#include "proto/base/list.h"

enum { BUDGET_INPUT_BYTES = 128 << 20, BUDGET_RESULT_BYTES = 64 << 20 };

/* Zero until its step has a large value. Other threads read it under the budget's mutex. */
struct budget_part {
    LIST_LINK(struct budget_part) link;
    size_t input_bytes, result_bytes;
};

struct budget {
    pthread_mutex_t mutex; /* no other is taken while it is held */
    LIST_OF(struct budget_part) parts;
};

void budget_init(struct budget *budget);
void budget_done(struct budget *budget);

/* Queues the input of a part that is still zero. */
void budget_input_queue(struct budget *budget, struct budget_part *part, size_t bytes);
bool budget_input_may_begin(struct budget *budget, const struct budget_part *part);
/* Returns false, and changes nothing, if the result must wait before it has that size. */
bool budget_result_grow(struct budget *budget, struct budget_part *part, size_t bytes);
void budget_release(struct budget *budget, struct budget_part *part);

#endif
