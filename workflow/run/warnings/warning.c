#include "workflow/run/warnings/warning.h"

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"

/* Every decision writes the header, so a run stops warning after WARNINGS_MAX different ones. One
 * more sum records that it has announced that. */
enum { SUM_BYTES = 4, WARNINGS_MAX = 128 };

struct run_warning {
    struct run_warning *next;
    const struct task *task; /* NULL: it is about the whole run */
    struct bytes line;
    size_t event_count; /* of the run, when it was given */
};

static enum pawl_error warning_queue(struct decide *decide, struct run *run,
                                     const struct task *task, struct bytes line)
{
    struct run_warning *warning = ARENA_NEW(decide->arena, struct run_warning);
    *warning = (struct run_warning){.task = task, .line = line, .event_count = run->event_count};

    struct run_warning **end = &run->warnings;
    while (*end != NULL)
        end = &(*end)->next;
    *end = warning;
    return PAWL_OK;
}

static enum pawl_error text_claim(struct decide *decide, struct run *run, struct bytes pointer,
                                  struct bytes text, bool *is_new_out)
{
    const struct bytes warned = run->row.warned;
    uint8_t sum[sizeof(uint64_t)];
    *is_new_out = false;
    if (warned.size > WARNINGS_MAX * SUM_BYTES)
        return PAWL_OK;

    le64_put(sum, wf_sum(wf_sum(0, pointer), text));
    for (size_t at = 0; at + SUM_BYTES <= warned.size; at += SUM_BYTES)
        if (memcmp(warned.data + at, sum, SUM_BYTES) == 0)
            return PAWL_OK;

    const size_t begin = decide->scratch->size;
    buffer_append(decide->scratch, warned.data, warned.size);
    buffer_append(decide->scratch, sum, SUM_BYTES);
    TRY(wf_scratch_take(decide, begin, &run->row.warned));

    *is_new_out = warned.size < WARNINGS_MAX * SUM_BYTES;
    if (*is_new_out)
        return PAWL_OK;
    return warning_queue(decide, run, NULL,
                         wf_text(decide,
                                 "this run has given %d different warnings about values, and omits "
                                 "all further ones; fix or accept the earlier ones",
                                 WARNINGS_MAX));
}

enum pawl_error wf_warning_claim(struct decide *decide, struct run *run, const struct task *task,
                                 enum run_acceptance acceptance, struct bytes text,
                                 bool *is_due_out)
{
    *is_due_out = false;
    if (task_accepts(run->definition, task, acceptance))
        return PAWL_OK;
    return text_claim(decide, run, task->pointer, text, is_due_out);
}

static struct bytes line_of(struct decide *decide, const struct task *task,
                            enum run_acceptance acceptance, struct bytes text)
{
    return wf_text(decide, "%.*s, or accept '%s' in the %s's metadata.lint", (int)text.size,
                   (const char *)text.data, run_acceptance_name(acceptance),
                   task->index == 0 ? "document" : "task");
}

enum pawl_error wf_warn(struct decide *decide, struct run *run, const struct task *task,
                        enum run_acceptance acceptance, struct bytes text)
{
    bool is_due;
    task = task_extended(task);
    TRY(wf_warning_claim(decide, run, task, acceptance, text, &is_due));
    return is_due ? warning_queue(decide, run, task, line_of(decide, task, acceptance, text))
                  : PAWL_OK;
}

enum pawl_error wf_warn_of(struct decide *decide, struct run *run, const struct task *task,
                           struct bytes text)
{
    bool is_new;
    TRY(text_claim(decide, run, task->pointer, text, &is_new));
    return is_new ? warning_queue(decide, run, task, text) : PAWL_OK;
}

/* Returns the task's next event, or else its previous one, or else the nearest event. A replay
 * takes the warning of a timer for a part of its error, so a timer carries no other. */
static struct journal_event *carrier_find(const struct run *run, const struct run_warning *warning)
{
    struct journal_event *own = NULL, *other = NULL;

    for (size_t i = 0; i < run->event_count; i++) {
        struct journal_event *event = &run->events[i];
        const bool is_later = i >= warning->event_count;
        if (event->kind == EV_TIMER_FIRED || event->kind == EV_STEP_HANDED_OUT)
            continue;

        if (warning->task != NULL && bytes_equal(event->task, warning->task->pointer)) {
            own = event;
            if (is_later)
                break;
        } else if (other == NULL || i <= warning->event_count) {
            other = event;
        }
    }
    return own != NULL ? own : other;
}

static enum pawl_error line_add(struct decide *decide, struct bytes *lines, struct bytes line)
{
    const struct bytes before = *lines;
    /* A replay has copied the recorded warnings of a report, including this one. */
    if (before.size > 0 && memmem(before.data, before.size, line.data, line.size) != NULL)
        return PAWL_OK;

    const size_t begin = decide->scratch->size;
    buffer_append(decide->scratch, before.data, before.size);
    buffer_append(decide->scratch, "\n", before.size > 0);
    buffer_append(decide->scratch, line.data, line.size);
    TRY(wf_scratch_take(decide, begin, lines));
    *lines = utf8_cut(*lines, WARNING_BYTES_MAX);
    return PAWL_OK;
}

enum pawl_error wf_warnings_record(struct decide *decide, struct run *run)
{
    for (const struct run_warning *each = run->warnings; each != NULL; each = each->next) {
        struct journal_event *event = carrier_find(run, each);
        struct bytes line = each->line;
        if (event == NULL)
            continue;

        if (each->task != NULL && !bytes_equal(event->task, each->task->pointer))
            line = wf_text(decide, "in '%.*s', %.*s", TEXT_OF(each->task->name), (int)line.size,
                           (const char *)line.data);
        TRY(line_add(decide, &event->warning, line));
    }
    run->warnings = NULL;
    return PAWL_OK;
}
