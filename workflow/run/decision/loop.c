#include "workflow/run/decision/loop.h"

#include "workflow/run/decision/decision.h"

bool wf_frame_is_loop(const struct definition *definition, const struct task_frame *frame)
{
    if (definition == NULL) /* a quarantined run has no definition */
        return false;
    if (frame->items == 0)
        return frame->round != 0 && frame->task == CODE_FUNCTION && definition->is_code;
    const struct task_kind *kind = definition->tasks[frame->task]->kind;
    return kind->has_rounds && kind->key != NULL && strcmp(kind->key, "for") == 0;
}

void wf_loop_indices_pack(const struct definition *definition, const struct task_frame *frames,
                          size_t count, struct buffer *out)
{
    uint32_t loop_count = 0;
    for (size_t i = 1; i < count; i++)
        loop_count += wf_frame_is_loop(definition, &frames[i]);
    pack_array(out, loop_count);
    for (size_t i = 1; i < count; i++)
        if (wf_frame_is_loop(definition, &frames[i]))
            pack_unsigned(out, frames[i].round);
}

enum pawl_error wf_loop_indices(struct decide *decide, const struct run *run,
                                const struct token *token, struct bytes *items_out)
{
    uint32_t first = 1;
    while (first < token->frame_count && !wf_frame_is_loop(run->definition, &token->frames[first]))
        first++;
    if (first >= token->frame_count)
        return PAWL_OK;
    const size_t begin = decide->scratch->size;
    wf_loop_indices_pack(run->definition, token->frames, token->frame_count, decide->scratch);
    return wf_scratch_take(decide, begin, items_out);
}
