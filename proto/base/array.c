#include "proto/base/array.h"

#include <stdlib.h>

/* What there shall be room for; 0: so much never fits. */
static size_t capacity_for(size_t capacity, size_t count, size_t element_size)
{
    enum { CAPACITY_MIN = 4 };
    if (count > SIZE_MAX / 4 / element_size)
        return 0;
    capacity = capacity == 0 ? CAPACITY_MIN : capacity * 2;
    return capacity < count ? count : capacity;
}

bool array_grow(void *array, size_t *capacity, size_t count, size_t element_size)
{
    const size_t wanted = capacity_for(*capacity, count, element_size);
    void *elements;
    memcpy(&elements, array, sizeof elements);
    void *grown = wanted != 0 ? realloc(elements, wanted * element_size) : NULL;
    if (grown == NULL)
        return false;
    memcpy(array, &grown, sizeof grown);
    *capacity = wanted;
    return true;
}

bool arena_array_grow(struct arena *arena, void *array, size_t *capacity, size_t count,
                      size_t element_size)
{
    const size_t wanted = capacity_for(*capacity, count, element_size);
    void *elements;
    memcpy(&elements, array, sizeof elements);
    void *grown = arena_room(arena, wanted != 0 ? wanted * element_size : SIZE_MAX / 2 + 1);
    if (grown == NULL)
        return false;
    if (*capacity > 0)
        memcpy(grown, elements, *capacity * element_size);
    memcpy(array, &grown, sizeof grown);
    *capacity = wanted;
    return true;
}
