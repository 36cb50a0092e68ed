#include "workflow/run/state/item.h"

#include <stdio.h>

uint32_t wf_item_depth(const struct run *run, const struct token *token)
{
    for (uint32_t depth = token->frame_count; depth-- > 1;)
        if (wf_run_task(run, &token->frames[depth])->is_batch)
            return depth;
    return 0;
}

/* LEB128, in which no number is a prefix of another. */
static uint8_t *number_put(uint8_t *out, uint32_t number)
{
    for (; number >= 0x80; number >>= 7)
        *out++ = (uint8_t)(number | 0x80);
    *out++ = (uint8_t)number;
    return out;
}

struct bytes wf_item_path(const struct token *token, uint32_t depth, struct item_buffer *buffer)
{
    uint8_t *end = buffer->data;
    for (uint32_t i = 0; i < depth; i++)
        end = number_put(number_put(end, token->frames[i].loops), token->frames[i + 1].round);
    return bytes_of(buffer->data, (size_t)(end - buffer->data));
}

static uint32_t number_take(struct bytes path, size_t *at)
{
    uint32_t number = 0;
    for (unsigned shift = 0; *at < path.size && shift < 32; shift += 7) {
        const uint8_t byte = path.data[(*at)++];
        number |= (uint32_t)(byte & 0x7f) << shift;
        if (byte < 0x80)
            break;
    }
    return number;
}

uint32_t wf_item_index(struct bytes path)
{
    uint32_t number = 0;
    for (size_t at = 0; at < path.size;)
        number = number_take(path, &at);
    return number;
}

bool wf_item_precedes(struct bytes a, struct bytes b)
{
    size_t in_a = 0, in_b = 0;
    while (in_a < a.size && in_b < b.size) {
        const uint32_t left = number_take(a, &in_a), right = number_take(b, &in_b);
        if (left != right)
            return left < right;
    }
    return in_b < b.size;
}

struct bytes wf_item_of_scope(const struct run *run, const struct token *token,
                              const struct undoing *scope, struct item_buffer *buffer)
{
    uint32_t depth = 0;
    for (uint32_t i = 1; scope->has_scope && i < token->frame_count; i++) {
        const struct task_frame *frame = &token->frames[i];
        const struct task *task = wf_run_task(run, frame);
        /* Only in a sequential loop can a task name all iterations as its scope. */
        const bool is_one_item = task->concurrency > 0 || frame->phase == PHASE_TOLERATED;
        if (task->is_batch &&
            (task->index < scope->scope || (task->index == scope->scope && is_one_item)))
            depth = i;
    }
    return wf_item_path(token, depth, buffer);
}

static bool is_named(const struct task *task, struct bytes wanted)
{
    return wanted.size == 0 || bytes_equal(wanted, task->pointer) ||
           bytes_equal(wanted, task->name);
}

bool wf_item_is_selected(const struct run *run, const struct task *task,
                         const struct task_frame *top, struct bytes wanted)
{
    for (; top != NULL && top->task != 0 && !is_named(task, wanted); top--) {
        char index[16];
        if (!wf_run_task(run, top)->is_batch)
            continue;
        const size_t size = (size_t)snprintf(index, sizeof index, "[%u]", top->round);
        if (size > wanted.size || memcmp(wanted.data + wanted.size - size, index, size) != 0)
            return false;
        wanted.size -= size;
    }
    return is_named(task, wanted);
}
