/* The memmove of the unit tests under ASan. GCC's libasan checks both ranges and then moves one
 * byte at a time, which took most of the time of the tests with large tables. */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

void *__asan_region_is_poisoned(const void *start, size_t size);
void *__real_memmove(void *to, const void *from, size_t size);
void *__wrap_memmove(void *to, const void *from, size_t size);

/* Enters the memmove of glibc. Under its own name, the compiler would call memmove instead. */
void *libc_memmove(void *to, const void *from, size_t size, size_t room) __asm__("__memmove_chk");

static bool is_accessible(const void *start, size_t size)
{
    return size <= PTRDIFF_MAX && __asan_region_is_poisoned(start, size) == NULL;
}

void *__wrap_memmove(void *to, const void *from, size_t size)
{
    if (is_accessible(to, size) && is_accessible(from, size))
        return libc_memmove(to, from, size, size);

    return __real_memmove(to, from, size); /* ASan reports the error */
}
