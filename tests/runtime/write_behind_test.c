#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "runtime/disk/write_behind.h"

enum { MIB = 1 << 20, FD = 7 };

static uint64_t started_bytes;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's name */
int __wrap_sync_file_range(int fd, off_t start, off_t size, unsigned flags);
int __wrap_sync_file_range(int fd, off_t start, off_t size, unsigned flags)
{
    assert_int_equal(fd, FD);
    assert_int_equal(flags, SYNC_FILE_RANGE_WRITE); /* the other flags wait for the disk */
    assert_int_equal(start, started_bytes);
    assert_true(size > 0); /* 0 would mean the rest of the file */

    started_bytes += (uint64_t)size;
    return 0;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static void test_each_complete_mib_is_written_once(void **state)
{
    (void)state;
    const uint64_t sizes[] = {0,       0,           1,           MIB - 1,          MIB,
                              MIB + 1, 4 * MIB + 5, 5 * MIB - 1, 5000ULL * MIB + 1};

    for (size_t i = 1; i < sizeof sizes / sizeof sizes[0]; i++) {
        write_behind(FD, sizes[i - 1], sizes[i]);
        assert_int_equal(started_bytes, sizes[i] / MIB * MIB);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_each_complete_mib_is_written_once)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
