/* The memmove of the unit tests under ASan. GCC's libasan checks both ranges and then moves one
 * byte at a time, which took most of the time of the tests with large tables. */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

void *first_poisoned(const void *start, size_t size) __asm__("__asan_region_is_poisoned");
void *asan_memmove(void *to, const void *from, size_t size) __asm__("__real_memmove");
void *checked_memmove(void *to, const void *from, size_t size) __asm__("__wrap_memmove");

/* Enters the memmove of glibc. Under its own name, the compiler would call memmove instead. */
void *libc_memmove(void *to, const void *from, size_t size, size_t room) __asm__("__memmove_chk");

static bool is_accessible(const void *start, size_t size)
{
    return size <= PTRDIFF_MAX && first_poisoned(start, size) == NULL;
}

void *checked_memmove(void *to, const void *from, size_t size)
{
    if (is_accessible(to, size) && is_accessible(from, size))
        return libc_memmove(to, from, size, size);

    return asan_memmove(to, from, size); /* ASan reports the error */
}
