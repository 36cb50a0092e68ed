/* Linked into a test, this fails each arena allocation of its decisions and queries in turn, once
 * for each call path. The call must then return PAWL_E_NO_MEMORY and leak nothing. The test itself
 * receives the first call in which nothing failed, so its own assertions show that the abandoned
 * calls left no trace. */
#include <assert.h>
#include <execinfo.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/limits.h"
#include "workflow/engine.h"
#include "workflow/run/eval/cache.h"

#define WRAPPED(type, name, ...)                                                                   \
    type __real_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

enum { PATHS_MAX = 1 << 18, BLOCKS_MAX = 1 << 12 };
enum { PATH_FRAMES = 8 }; /* of which up to five belong to this file and the arena */

/* One call of the engine. */
static struct {
    bool is_running;
    uint64_t repeated;         /* the path to fail; 0: the first new one */
    uint64_t failed;           /* the path that has failed; 0: none */
    void *frames[PATH_FRAMES]; /* of that path */
    bool fails_malloc;
    bool counts_blocks;
    void *blocks[BLOCKS_MAX]; /* allocated and not yet freed */
    size_t block_count;
} trial;

static uint64_t paths[PATHS_MAX];
static size_t path_count;

/* ---- the heap ---- */

static void *block_add(void *block)
{
    if (trial.counts_blocks && block != NULL) {
        assert(trial.block_count < BLOCKS_MAX);
        trial.blocks[trial.block_count++] = block;
    }
    return block;
}

static bool block_remove(const void *block)
{
    for (size_t i = trial.block_count; i-- > 0;)
        if (trial.blocks[i] == block) {
            trial.blocks[i] = trial.blocks[--trial.block_count];
            return true;
        }
    return false;
}

WRAPPED(void *, malloc, size_t size)
{
    if (!trial.fails_malloc)
        return block_add(__real_malloc(size));
    trial.fails_malloc = false;
    return NULL;
}

WRAPPED(void *, calloc, size_t count, size_t size)
{
    return block_add(__real_calloc(count, size));
}

WRAPPED(void *, realloc, void *block, size_t size)
{
    const bool is_counted = block == NULL || block_remove(block);
    void *grown = __real_realloc(block, size);
    return is_counted ? block_add(grown) : grown;
}

WRAPPED(void, free, void *block)
{
    (void)block_remove(block);
    __real_free(block);
}

/* ---- arenas ---- */

static bool path_add(uint64_t path)
{
    size_t at = path >> 32 & (PATHS_MAX - 1);
    while (paths[at] != 0 && paths[at] != path)
        at = (at + 1) % PATHS_MAX;
    if (paths[at] == path)
        return false;

    paths[at] = path;
    path_count++;
    assert(path_count < PATHS_MAX / 2);
    return true;
}

/* Most allocations are inline. To see them all, this hides the free part of the chunk: it leaves
 * one byte, and stores the real end there. */
static void room_hide(struct arena *arena)
{
    if (!trial.is_running || arena->end - arena->at < ARENA_ALIGNMENT)
        return;
    memcpy(arena->at, &arena->end, sizeof arena->end);
    arena->end = arena->at + 1;
}

static void room_restore(struct arena *arena)
{
    if ((uintptr_t)arena->end % 2 == 1)
        memcpy(&arena->end, arena->end - 1, sizeof arena->end);
}

static void allocation_begin(struct arena *arena, size_t size)
{
    room_restore(arena);
    const size_t limit = arena->limit != 0 ? arena->limit : ARENA_BYTES_MAX;
    if (!trial.is_running || trial.failed != 0 || size == 0 || size > limit ||
        arena->used + size + ARENA_ALIGNMENT > limit)
        return;

    uint64_t path = 0;
    for (int i = backtrace(trial.frames, PATH_FRAMES); i-- > 0;)
        path = (path ^ path >> 29 ^ (uintptr_t)trial.frames[i]) * 0x9e3779b97f4a7c15u | 1;
    if (trial.repeated != 0 ? path != trial.repeated : !path_add(path))
        return;

    trial.failed = path;
    trial.fails_malloc = true;
    arena->end = arena->at; /* so that it needs a chunk */
}

#define ALLOCATE(name, size, ...)                                                                  \
    allocation_begin(arena, size);                                                                 \
    auto const result = __real_##name(arena, __VA_ARGS__);                                         \
    room_hide(arena);                                                                              \
    return result

WRAPPED(void *, arena_room_slowly, struct arena *arena, size_t size)
{
    ALLOCATE(arena_room_slowly, size, size);
}

WRAPPED(void *, arena_room_for, struct arena *arena, size_t size, struct buffer *held)
{
    ALLOCATE(arena_room_for, size, size, held);
}

WRAPPED(struct bytes, arena_copy, struct arena *arena, struct bytes bytes)
{
    ALLOCATE(arena_copy, bytes.size, bytes);
}

WRAPPED(struct bytes, arena_next, struct arena *arena, struct bytes bytes)
{
    ALLOCATE(arena_next, bytes.size + 1, bytes);
}

WRAPPED(char *, arena_string, struct arena *arena, struct bytes bytes)
{
    ALLOCATE(arena_string, bytes.size + 1, bytes);
}

/* ---- trials ---- */

struct engine_call {
    struct engine *engine;
    enum pawl_error (*run)(const struct engine_call *call, struct arena *arena);
    const struct view *view;
    const struct command *command;
    const struct command_context *context;
    enum request_kind kind;
    struct bytes body;
};

static void trial_fail(const char *problem)
{
    fprintf(stderr, "%s after this allocation had failed (addr2line names the offsets):\n",
            problem);
    backtrace_symbols_fd(trial.frames, PATH_FRAMES, fileno(stderr));
    abort();
}

/* Returns false if the call has met no path to fail. */
static bool trial_run(const struct engine_call *call, uint64_t repeated)
{
    struct arena arena = {};
    trial.repeated = repeated;
    trial.failed = 0;
    trial.block_count = 0;
    trial.counts_blocks = true;
    trial.is_running = true;
    const enum pawl_error error = call->run(call, &arena);
    trial.is_running = false;

    arena_done(&arena);
    if (trial.failed != 0 && trial.block_count > 0)
        engine_discard_cache(call->engine);
    trial.counts_blocks = false;
    /* A test's view can miss a row before the decision takes the result of a computation. */
    if (trial.failed != 0 && error != PAWL_E_NO_MEMORY && error != PAWL_E_NOT_LOADED)
        trial_fail("the call was not abandoned");
    return trial.failed != 0;
}

static void trials_run(const struct engine_call *call)
{
    if (trial.is_running) /* the engine calls itself */
        return;

    while (trial_run(call, 0))
        /* The engine keeps its scratch buffer and its index, but allocates them only once. */
        if (trial.block_count > 0 && trial_run(call, trial.failed) && trial.block_count > 0)
            trial_fail("memory has leaked");
    trial.block_count = 0;
}

enum pawl_error __real_wf_decide_whole(struct engine *engine, const struct view *view,
                                       const struct command *command,
                                       const struct command_context *context,
                                       struct decision *decision_out);

static enum pawl_error decision_run(const struct engine_call *call, struct arena *arena)
{
    struct command_context context = *call->context;
    struct decision decision;
    context.arena = arena;
    return __real_wf_decide_whole(call->engine, call->view, call->command, &context, &decision);
}

WRAPPED(enum pawl_error, wf_decide_whole, struct engine *engine, const struct view *view,
        const struct command *command, const struct command_context *context,
        struct decision *decision_out)
{
    trials_run(
        &(struct engine_call){engine, decision_run, view, .command = command, .context = context});
    return __real_wf_decide_whole(engine, view, command, context, decision_out);
}

static enum pawl_error query_run(const struct engine_call *call, struct arena *arena);

WRAPPED(enum pawl_error, wf_query_with_reason, struct engine *engine, const struct view *view,
        uint32_t level, enum request_kind kind, struct bytes body, struct arena *arena,
        struct bytes *answer_out, struct id128 *run_out, struct reason *reason_out,
        struct pawl_diag *diag)
{
    trials_run(&(struct engine_call){engine, query_run, view, .kind = kind, .body = body});
    return __real_wf_query_with_reason(engine, view, level, kind, body, arena, answer_out, run_out,
                                       reason_out, diag);
}

WRAPPED(enum pawl_error, wf_query, struct engine *engine, const struct view *view,
        enum request_kind kind, struct bytes body, struct arena *arena, struct bytes *answer_out,
        struct id128 *run_out, struct pawl_diag *diag)
{
    trials_run(&(struct engine_call){engine, query_run, view, .kind = kind, .body = body});
    return __real_wf_query(engine, view, kind, body, arena, answer_out, run_out, diag);
}

static enum pawl_error query_run(const struct engine_call *call, struct arena *arena)
{
    struct bytes answer;
    struct id128 run;
    struct pawl_diag diag = {};
    return __real_wf_query(call->engine, call->view, call->kind, call->body, arena, &answer, &run,
                           &diag);
}

__attribute__((destructor)) static void paths_report(void)
{
    printf("an allocation failed on each of %zu call paths\n", path_count);
    assert(path_count > 0);
}
