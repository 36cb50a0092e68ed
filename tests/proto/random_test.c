#include "proto/base/random.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* Of the reference program, for the seed 1234567. */
static void test_random_next_gives_the_published_numbers(void **state)
{
    (void)state;
    static const uint64_t published[] = {6457827717110365317u, 3203168211198807973u,
                                         9817491932198370423u, 4593380528125082431u,
                                         16408922859458223821u};
    uint64_t random = 1234567;
    for (size_t i = 0; i < sizeof published / sizeof published[0]; i++)
        assert_true(random_next(&random) == published[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_random_next_gives_the_published_numbers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
