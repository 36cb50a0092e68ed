#include "node/replica/base/fences.h"

#include <stdlib.h>

static int fence_order(const void *a, const void *b)
{
    const struct msg_fence *x = a, *y = b;
    if (x->term != y->term)
        return x->term < y->term ? -1 : 1;
    if (x->index != y->index)
        return x->index < y->index ? -1 : 1;
    return (x->ordinal > y->ordinal) - (x->ordinal < y->ordinal);
}

bool fences_have(const struct fences *fences, const struct msg_fence *fence)
{
    return fences->count > 0 &&
           bsearch(fence, fences->at, fences->count, sizeof *fence, fence_order) != NULL;
}

struct fences *fences_copy(const struct list *list)
{
    const size_t bytes = list->count * sizeof(struct msg_fence);
    struct fences *copy = malloc(sizeof *copy + bytes);
    if (copy == NULL)
        return NULL;
    *copy = (struct fences){.at = (struct msg_fence *)(copy + 1), .count = list->count};
    if (list->count > 0) {
        memcpy(copy->at, list->elements, bytes);
        qsort(copy->at, list->count, sizeof *copy->at, fence_order);
    }
    return copy;
}

bool fences_sort(const struct list *list, struct arena *arena, struct fences *fences_out)
{
    const size_t count = list->count;
    struct msg_fence *at = arena_array(arena, count, sizeof *at);
    *fences_out = (struct fences){at, count};
    if (count == 0)
        return true;
    if (at == NULL)
        return false;
    memcpy(at, list->elements, count * sizeof *at);
    qsort(at, count, sizeof *at, fence_order);
    return true;
}
