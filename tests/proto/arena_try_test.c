#include "proto/memory/arena_try.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "proto/base/arena_take.h"

enum { LIMIT = 1024 };

static bool fails_malloc;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
void *__real_malloc(size_t size);
void *__wrap_malloc(size_t size);

void *__wrap_malloc(size_t size)
{
    return fails_malloc ? NULL : __real_malloc(size);
}

void *__real_realloc(void *block, size_t size);
void *__wrap_realloc(void *block, size_t size);

void *__wrap_realloc(void *block, size_t size)
{
    return fails_malloc ? NULL : __real_realloc(block, size);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static struct {
    struct arena own, other;
    struct buffer text;
    bool has_continued;
} held;

static int setup(void **)
{
    held = (typeof(held)){.own.limit = LIMIT, .other.limit = LIMIT};
    return 0;
}

static int teardown(void **)
{
    arena_done(&held.own);
    arena_done(&held.other);
    return 0;
}

static enum pawl_error exhaust(void *arena)
{
    assert_null(arena_room(arena, LIMIT + 1));
    held.has_continued = true;
    return PAWL_OK;
}

static enum pawl_error exhaust_while_holding(void *arena)
{
    ARENA_SCOPED(&held.other);
    BUFFER_SCOPED(&held.text);
    assert_non_null(arena_room(&held.other, 1));
    buffer_append(&held.text, "a", 1);
    return arena != NULL ? exhaust(arena) : PAWL_E_CONFLICT;
}

static void test_scoped_objects_are_freed_on_each_way_out(void **)
{
    struct arena *const exhausted[] = {&held.own, &held.other, NULL};
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(arena_try(&held.own, exhaust_while_holding, exhausted[i]),
                         exhausted[i] != NULL ? PAWL_E_NO_MEMORY : PAWL_E_CONFLICT);
        assert_false(held.has_continued);
        assert_null(held.other.chunks);
        assert_null(held.text.data);
    }
    assert_true(held.own.is_past_limit);
    assert_null(arena_room(&held.own, LIMIT + 1)); /* outside a call */
}

static enum pawl_error exhaust_checked(void *arena)
{
    ARENA_CHECKED;
    return exhaust(arena);
}

static enum pawl_error exhaust_scoped_checked(void *arena)
{
    ARENA_SCOPED_CHECKED(arena);
    return exhaust(arena);
}

static void test_checked_code_and_other_arenas_see_their_limit(void **)
{
    assert_int_equal(arena_try(&held.own, exhaust_checked, &held.own), PAWL_OK);
    assert_int_equal(arena_try(&held.own, exhaust_scoped_checked, &held.other), PAWL_OK);
    assert_int_equal(arena_try(&held.own, exhaust, &held.other), PAWL_OK);
}

static enum pawl_error malloc_fail_checked(void *arena)
{
    ARENA_CHECKED;
    fails_malloc = true;
    held.has_continued = arena_room(arena, 1) == NULL;
    fails_malloc = false;
    return PAWL_OK;
}

static enum pawl_error inner_error_ignore(void *arena)
{
    assert_int_equal(arena_try(arena, malloc_fail_checked, arena), PAWL_E_NO_MEMORY);
    return PAWL_OK;
}

static void test_a_failed_malloc_fails_every_enclosing_call(void **)
{
    assert_int_equal(arena_try(&held.own, inner_error_ignore, &held.other), PAWL_E_NO_MEMORY);
    assert_true(held.has_continued);
}

static enum pawl_error append_without_memory(void *)
{
    fails_malloc = true;
    buffer_append(&held.text, "a", 1);
    fails_malloc = false;
    return PAWL_OK;
}

static void test_a_buffer_that_gets_no_memory_fails_the_call(void **)
{
    assert_int_equal(arena_try(NULL, append_without_memory, NULL), PAWL_E_NO_MEMORY);
    assert_true(held.text.is_failed);
}

static enum pawl_error inner_exhaust(void *arena)
{
    assert_int_equal(arena_try(&held.other, exhaust, arena), PAWL_E_NO_MEMORY);
    return PAWL_E_CONFLICT;
}

static void test_a_jump_ends_only_the_innermost_call(void **)
{
    assert_int_equal(arena_try(&held.own, inner_exhaust, &held.own), PAWL_E_CONFLICT);
    assert_int_equal(arena_try(&held.own, inner_exhaust, &held.other), PAWL_E_CONFLICT);
}

static enum pawl_error take_too_much(void *arena)
{
    memset(buffer_extend(&held.text, LIMIT), 'a', LIMIT);
    (void)arena_take(arena, &held.text);
    return PAWL_OK;
}

static void test_arena_take_frees_its_buffer_before_the_jump(void **)
{
    assert_int_equal(arena_try(&held.own, take_too_much, &held.own), PAWL_E_NO_MEMORY);
    assert_null(held.text.data);
}

int main(void)
{
#define CASE(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
    const struct CMUnitTest tests[] = {
        CASE(test_scoped_objects_are_freed_on_each_way_out),
        CASE(test_checked_code_and_other_arenas_see_their_limit),
        CASE(test_a_failed_malloc_fails_every_enclosing_call),
        CASE(test_a_buffer_that_gets_no_memory_fails_the_call),
        CASE(test_a_jump_ends_only_the_innermost_call),
        CASE(test_arena_take_frees_its_buffer_before_the_jump),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
