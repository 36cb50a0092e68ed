#include "proto/memory/arena_try.h"

#include <assert.h>
#include <setjmp.h>

struct call {
    struct arena_frame frame;
    volatile bool has_failed_malloc;
    jmp_buf landing;
};

static _Thread_local struct arena_frame *innermost;

struct arena_frame *arena_frame_enter(struct arena_frame *frame)
{
    frame->outer = innermost;
    innermost = frame;
    return frame;
}

static void innermost_leave(void)
{
    const struct arena_frame *frame = innermost;
    innermost = frame->outer;

    if (frame->buffer != NULL)
        buffer_done(frame->buffer);
    if (frame->arena != NULL && frame->kind != ARENA_FRAME_CALL)
        arena_done(frame->arena);
}

void arena_frame_leave(struct arena_frame *const *frame)
{
    assert(*frame == innermost);
    innermost_leave();
}

void arena_try_unwind(void)
{
    while (innermost != NULL)
        innermost_leave();
}

static struct call *innermost_call(void)
{
    struct arena_frame *frame = innermost;
    while (frame != NULL && frame->kind != ARENA_FRAME_CALL)
        frame = frame->outer;
    return (struct call *)frame;
}

void arena_try_abandon(void)
{
    struct call *call = innermost_call();
    assert(call != NULL);

    while (innermost != &call->frame) {
        assert(innermost->kind != ARENA_FRAME_CHECKED);
        innermost_leave();
    }
    _longjmp(call->landing, 1);
}

/* Returns true if the arena is that of a call, or scoped in one, and nothing checked is between. */
static bool abandons(const struct arena *arena)
{
    bool is_named = false, is_in_call = false;
    for (const struct arena_frame *frame = innermost;
         frame != NULL && frame->kind != ARENA_FRAME_CHECKED; frame = frame->outer) {
        is_named |= frame->arena == arena && frame->kind != ARENA_FRAME_OWNED;
        is_in_call |= frame->kind == ARENA_FRAME_CALL;
    }
    return is_named && is_in_call;
}

/* The enclosing calls fail too, whatever the caller of the innermost makes of its error. */
static void malloc_failure_note(void)
{
    for (struct arena_frame *frame = innermost; frame != NULL; frame = frame->outer)
        if (frame->kind == ARENA_FRAME_CALL)
            ((struct call *)frame)->has_failed_malloc = true;
}

static void exhaustion_handle(const struct arena *arena, enum arena_refusal refusal)
{
    if (refusal == ARENA_MALLOC_FAILED)
        malloc_failure_note();
    if (abandons(arena))
        arena_try_abandon();
}

extern void (*buffer_malloc_failure_handler)(void); /* of proto/base/bytes.c */

__attribute__((constructor)) static void handlers_install(void)
{
    arena_exhaustion_handler = exhaustion_handle;
    buffer_malloc_failure_handler = malloc_failure_note;
}

enum pawl_error arena_try(struct arena *arena, enum pawl_error (*call)(void *user), void *user)
{
    struct call own; /* no initializer: this runs for every decision */
    own.frame = (struct arena_frame){.kind = ARENA_FRAME_CALL, .arena = arena};
    own.has_failed_malloc = false;
    arena_frame_enter(&own.frame);
    if (_setjmp(own.landing) != 0) {
        innermost = own.frame.outer;
        return PAWL_E_NO_MEMORY;
    }

    const enum pawl_error error = call(user);
    assert(innermost == &own.frame);
    innermost = own.frame.outer;
    return own.has_failed_malloc ? PAWL_E_NO_MEMORY : error;
}
