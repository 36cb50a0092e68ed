#include "workflow/query/scan/loops.h"

#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/run/decision/loop.h"

enum { LOOPS_MAX = 32 }; /* each one reads its array of items */

struct loop {
    const struct task_frame *frames; /* of its first token */
    uint32_t depth;
    uint32_t started, running;
};

static struct token token_of(const struct token_row *row)
{
    return (struct token){.frames = row->frames.elements,
                          .frame_count = (uint32_t)row->frames.count};
}

/* Items start in order. The tokens of a loop are adjacent, and so are those of an item. */
static void items_count(const struct token_row *row, const struct token_row *end, struct loop *loop)
{
    const struct token first = token_of(row);
    for (uint32_t previous = UINT32_MAX; row < end; row++) {
        const struct token token = token_of(row);
        if (wf_frames_shared(&first, &token) <= loop->depth)
            break;
        const uint32_t item = token.frames[loop->depth].round;
        const bool is_idle =
            token.frame_count == loop->depth + 1 &&
            (branch_place(row) == BRANCH_JOINED || branch_parked_move(row) == MOVE_LEAVE);
        loop->running += !is_idle && item != previous;
        loop->started = item >= loop->started ? item + 1 : loop->started;
        previous = item;
    }
}

/* A run can fail in the `output` of a loop that has finished. */
static bool is_leaving(const struct token_row *row, uint32_t depth)
{
    return branch_parked_move(row) == MOVE_LEAVE && row->frames.count == depth + 1;
}

static uint32_t loops_find(const struct run_row *run, const struct definition *definition,
                           struct loop loops[LOOPS_MAX])
{
    const struct token_row *rows = run->tokens.elements;
    struct token previous = {.frame_count = 0};
    uint32_t count = 0;
    for (size_t i = 0; i < run->tokens.count; i++) {
        const struct token token = token_of(&rows[i]);
        for (uint32_t depth = wf_frames_shared(&previous, &token);
             depth < token.frame_count && count < LOOPS_MAX; depth++) {
            if (!wf_frame_is_loop(definition, &token.frames[depth]) || is_leaving(&rows[i], depth))
                continue;
            loops[count] = (struct loop){.frames = token.frames, .depth = depth};
            items_count(&rows[i], rows + run->tokens.count, &loops[count++]);
        }
        previous = token;
    }
    return count;
}

enum pawl_error query_loops(struct query *query, const struct query_run *run,
                            const struct definition *definition, struct bytes *pair_out)
{
    struct loop loops[LOOPS_MAX];
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    const uint32_t count = run->row.code.count > 0 ? 0 : loops_find(&run->row, definition, loops);
    *pair_out = bytes_of(NULL, 0);
    if (count == 0)
        return PAWL_OK;
    pack_text(out, "loops");
    pack_array(out, count);
    for (const struct loop *loop = loops; loop < loops + count; loop++) {
        const struct task_frame *frame = &loop->frames[loop->depth];
        struct bytes items;
        TRY(query_value(query, run->id, &run->row.values, frame->items, &items));
        pack_map(out, 4);
        pack_pair_string(out, "task", definition->tasks[frame->task]->pointer);
        pack_text(out, "items");
        wf_loop_indices_pack(definition, loop->frames, loop->depth, out);
        pack_pair_unsigned(out, "finished", loop->started - loop->running);
        pack_pair_unsigned(out, "total", node_elements_of(items).left);
    }
    return query_answer_take(query, begin, pair_out);
}
