/* The code relies on an initialiser to clear every member of a union, which C23 does not promise.
 * cmake/compiler.cmake has the option that GCC needs for that. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

enum { LARGE_BYTES = 256 };

struct tagged {
    int kind;
    union {
        uint8_t small;
        uint8_t large[LARGE_BYTES];
    };
};

/* Calls through these pointers are not inlined, so the bytes really are in the stack's memory. */
static void *(*volatile fill)(void *, int, size_t) = memset;
static int (*volatile compare)(const void *, const void *, size_t) = memcmp;

[[gnu::noinline]] static void stack_soil(void)
{
    uint8_t frame[8 * LARGE_BYTES];
    fill(frame, 0xa5, sizeof frame);
}

static bool is_rest_clear(const struct tagged *value)
{
    static const uint8_t zeros[LARGE_BYTES];
    return compare(value->large + 1, zeros, LARGE_BYTES - 1) == 0;
}

[[gnu::noinline]] static bool is_cleared_by_member(uint8_t small)
{
    const struct tagged value = {.kind = 1, .small = small};
    return is_rest_clear(&value);
}

[[gnu::noinline]] static bool is_cleared_by_literal(uint8_t small)
{
    struct tagged value;
    fill(&value, 0xa5, sizeof value);
    value = (struct tagged){.small = small};
    return is_rest_clear(&value);
}

static void test_an_initialiser_clears_its_whole_union(void **state)
{
    (void)state;
    stack_soil();
    assert_true(is_cleared_by_member(7));
}

static void test_a_compound_literal_clears_its_whole_union(void **state)
{
    (void)state;
    stack_soil();
    assert_true(is_cleared_by_literal(7));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_initialiser_clears_its_whole_union),
        cmocka_unit_test(test_a_compound_literal_clears_its_whole_union),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
