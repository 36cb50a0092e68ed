/* Arrays that grow: a pointer to the elements, and for how many there is room.
 *
 *     if (!ARRAY_RESERVE(&inputs->at, &inputs->capacity, inputs->count + 1))
 *         return PAWL_E_NO_MEMORY;
 *     inputs->at[inputs->count++] = input;
 *
 * 1. NULL and 0 are an empty array. Room at least doubles whenever there is too little.
 * 2. New room has any content. On failure the array is as it was.
 * 3. One on the heap is given back with free. One in an arena leaves its old room behind there.
 */
#ifndef PAWL_PROTO_ARRAY_H
#define PAWL_PROTO_ARRAY_H

#include "proto/base/arena.h"

/* Room for `count` elements altogether; false: no memory. */
#define ARRAY_RESERVE(array, capacity, count)                                                      \
    array_reserve((array), (capacity), (count), sizeof **(array))
#define ARENA_RESERVE(arena, array, capacity, count)                                               \
    arena_array_reserve((arena), (array), (capacity), (count), sizeof **(array))

/* Inside these two, where `array` is the address of the pointer. */
bool array_grow(void *array, size_t *capacity, size_t count, size_t element_size);
bool arena_array_grow(struct arena *arena, void *array, size_t *capacity, size_t count,
                      size_t element_size);

static inline bool array_reserve(void *array, size_t *capacity, size_t count, size_t element_size)
{
    return count <= *capacity || array_grow(array, capacity, count, element_size);
}

static inline bool arena_array_reserve(struct arena *arena, void *array, size_t *capacity,
                                       size_t count, size_t element_size)
{
    return count <= *capacity || arena_array_grow(arena, array, capacity, count, element_size);
}

#endif
