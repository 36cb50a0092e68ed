/* Abandons a call when its arena is exhausted (rule 4 of proto/base/arena.h).
 *
 * 1. The jump skips the rest of every function in between. Whatever they hold outside the arena
 *    must therefore be scoped, with the macros below, or they must run under ARENA_CHECKED.
 * 2. Any other arena, and any buffer, still reports its failure. If the reason is a failed malloc
 *    and not its limit, the call continues but fails in the end, so that no result depends on the
 *    machine's free memory.
 * 3. Each thread has its own calls. libpawl does not link this file.
 */
#ifndef PAWL_PROTO_MEMORY_ARENA_TRY_H
#define PAWL_PROTO_MEMORY_ARENA_TRY_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

/* Returns call(user), or PAWL_E_NO_MEMORY. `arena` may be NULL, which leaves only rule 2. Calls
 * nest, and a jump ends only the innermost one. */
MUST_USE enum pawl_error arena_try(struct arena *arena, enum pawl_error (*call)(void *user),
                                   void *user);
/* Abandons the innermost call, which must exist, as if its arena were exhausted. */
[[noreturn]] void arena_try_abandon(void);
/* Releases what is scoped in all calls of this thread, before another jump leaves them. */
void arena_try_unwind(void);

/* Frees the buffer at the end of the block, or when the call is abandoned. */
#define BUFFER_SCOPED(scoped) ARENA_FRAME(.kind = ARENA_FRAME_SCOPED, .buffer = (scoped))
/* The same for an arena, whose exhaustion abandons the call too. */
#define ARENA_SCOPED(scoped) ARENA_FRAME(.kind = ARENA_FRAME_SCOPED, .arena = (scoped))
/* The same for an arena whose limit is an ordinary outcome: it returns NULL. */
#define ARENA_SCOPED_CHECKED(scoped) ARENA_FRAME(.kind = ARENA_FRAME_OWNED, .arena = (scoped))
/* Until the end of the block, every arena returns NULL. For code that reports a limit of its own,
 * and for the frames of a library. */
#define ARENA_CHECKED ARENA_FRAME(.kind = ARENA_FRAME_CHECKED)

/* ---- inside the macros ---- */

struct arena_frame {
    enum { ARENA_FRAME_CALL, ARENA_FRAME_SCOPED, ARENA_FRAME_OWNED, ARENA_FRAME_CHECKED } kind;
    struct arena *arena;
    struct buffer *buffer;
    struct arena_frame *outer;
};

struct arena_frame *arena_frame_enter(struct arena_frame *frame);
void arena_frame_leave(struct arena_frame *const *frame);

#define ARENA_FRAME(...)          ARENA_FRAME_ON(__LINE__, __VA_ARGS__)
#define ARENA_FRAME_ON(line, ...) ARENA_FRAME_NAMED(line, __VA_ARGS__)
#define ARENA_FRAME_NAMED(line, ...)                                                               \
    struct arena_frame *const arena_frame_##line                                                   \
        __attribute__((cleanup(arena_frame_leave), unused)) =                                      \
            arena_frame_enter(&(struct arena_frame){__VA_ARGS__})

#endif
