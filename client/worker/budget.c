#include "client/worker/budget.h"

#include <assert.h>

#include "proto/base/limits.h"

static bool is_listed(const struct budget_part *part)
{
    return part->input_bytes > 0 || part->result_bytes > 0;
}

void budget_init(struct budget *budget)
{
    *budget = (struct budget){};
    pthread_mutex_init(&budget->mutex, nullptr);
}

void budget_done(struct budget *budget)
{
    assert(budget->parts.first == nullptr);
    pthread_mutex_destroy(&budget->mutex);
}

void budget_input_queue(struct budget *budget, struct budget_part *part, size_t bytes)
{
    assert(!is_listed(part));
    if (bytes <= VALUE_BYTES_MAX)
        return;

    pthread_mutex_lock(&budget->mutex);
    part->input_bytes = bytes;
    LIST_APPEND(&budget->parts, part, link);
    pthread_mutex_unlock(&budget->mutex);
}

bool budget_input_may_begin(struct budget *budget, const struct budget_part *part)
{
    if (part->input_bytes == 0)
        return true;

    size_t earlier_bytes = 0;
    pthread_mutex_lock(&budget->mutex);
    for (const struct budget_part *at = budget->parts.first; at != part; at = at->link.next)
        earlier_bytes += at->input_bytes;
    pthread_mutex_unlock(&budget->mutex);
    return earlier_bytes == 0 || earlier_bytes + part->input_bytes <= BUDGET_INPUT_BYTES;
}

bool budget_result_grow(struct budget *budget, struct budget_part *part, size_t bytes)
{
    if (bytes <= VALUE_BYTES_MAX || bytes <= part->result_bytes)
        return true;

    size_t larger_bytes = 0;
    pthread_mutex_lock(&budget->mutex);
    for (const struct budget_part *at = budget->parts.first; at != nullptr; at = at->link.next)
        larger_bytes += at->result_bytes > part->result_bytes ? at->result_bytes : 0;

    const bool may_grow = larger_bytes < BUDGET_RESULT_BYTES;
    if (may_grow && !is_listed(part))
        LIST_APPEND(&budget->parts, part, link);
    if (may_grow)
        part->result_bytes = bytes;
    pthread_mutex_unlock(&budget->mutex);
    return may_grow;
}

void budget_release(struct budget *budget, struct budget_part *part)
{
    if (!is_listed(part))
        return;

    pthread_mutex_lock(&budget->mutex);
    LIST_REMOVE(&budget->parts, part, link);
    pthread_mutex_unlock(&budget->mutex);
    *part = (struct budget_part){};
}
