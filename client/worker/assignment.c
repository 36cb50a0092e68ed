#include "client/worker/assignment.h"

#include "client/worker/task.h"
#include "proto/base/utf8.h"
#include "proto/text/callback_token.h"

bool assignment_is_at_most_once(const struct pawl_task *task)
{
    return task->handout.is_at_most_once;
}

bool assignment_has_compensation(const struct pawl_task *task)
{
    return task->handout.has_compensation;
}

bool assignment_is_compensation(const struct pawl_task *task)
{
    return task->handout.is_compensation;
}

bool assignment_is_in_doubt(const struct pawl_task *task)
{
    return task->handout.is_in_doubt;
}

enum empty_segment assignment_empty_segment(const struct pawl_task *task)
{
    return (enum empty_segment)task->handout.empty_segment;
}

struct bytes assignment_argument_notes(const struct pawl_task *task)
{
    return task->handout.argument_notes;
}

void assignment_warn(struct pawl_task *task, const char *text)
{
    struct buffer *all = &task->warning, line = {0};
    utf8_repair(bytes_string(text), &line);
    callback_tokens_mask(&line);
    for (size_t i = 0; i < line.size; i++)
        line.data[i] = line.data[i] == '\n' ? ' ' : line.data[i];

    if (line.size > 0 &&
        (all->size == 0 || memmem(all->data, all->size, line.data, line.size) == NULL)) {
        buffer_append(all, "\n", all->size > 0);
        buffer_append(all, line.data, line.size);
        all->size = utf8_cut(buffer_bytes(all), WARNING_BYTES_MAX).size;
    }
    buffer_done(&line);
}

bool assignment_doubt(struct pawl_task *task, struct bytes doubt)
{
    if (task->doubt.size == 0)
        buffer_append(&task->doubt, doubt.data, doubt.size);
    return !task->doubt.is_failed;
}

void assignment_note_keyless(struct pawl_task *task)
{
    task->is_keyless = true;
}

void assignment_note_unsent(struct pawl_task *task)
{
    task->is_unsent = true;
}

const char *assignment_output_filter(const struct pawl_task *task)
{
    return (const char *)task->handout.output_filter.data;
}

uint64_t assignment_left_ms(const struct pawl_task *task)
{
    const uint64_t now_ms = handle_now_ms();

    if (task->late_at_ms == UINT64_MAX)
        return UINT64_MAX;
    return task->late_at_ms > now_ms ? task->late_at_ms - now_ms : 0;
}

const char *assignment_callback_token(const struct pawl_task *task)
{
    const struct bytes token = task->handout.callback_token;
    return token.size > 0 ? (const char *)token.data : NULL;
}

void assignments_trust_results(struct pawl_worker *worker)
{
    worker->has_trusted_results = true;
}

void assignments_bound_memory(struct pawl_worker *worker)
{
    worker->has_budget = true;
}

bool assignment_result_grow(struct pawl_task *task, size_t bytes)
{
    return task == NULL || !task->worker->has_budget ||
           budget_result_grow(&task->worker->budget, &task->budget, bytes);
}
