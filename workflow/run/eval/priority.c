#include "workflow/run/eval/priority.h"

#include "proto/base/utf8.h"
#include "workflow/definition/clauses/priority.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/fault.h"

enum { AGED_SHARE = 10, AGED_US = 10 * 1000 * 1000 };

/* ---- who has which ---- */

/* Null leaves it as it is. */
static enum pawl_error priority_render(struct decide *decide, struct run *run,
                                       const struct place *place, const struct template *template,
                                       uint8_t *priority)
{
    struct bytes value;
    TRY(wf_render(decide, run, place, template, &value));
    if (value_kind_of(value) == VALUE_NULL || priority_read(value, priority))
        return PAWL_OK;
    return wf_fault(decide, PROBLEM_EXPRESSION, "a priority is a number from 1 (first) to 5");
}

enum pawl_error wf_priority_give(struct decide *decide, struct run *run, struct bytes input,
                                 uint8_t given)
{
    struct pawl_diag *diag = &decide->decision->diag;
    if (given > PRIORITY_LAST)
        return diag_fail(diag, PAWL_E_INVALID, "a priority is a number from 1 (first) to 5");
    run->row.priority = given != 0 ? given : run->row.parent.priority;
    if (given != 0 || run->definition->priority == NULL)
        return PAWL_OK;
    const struct place place = {.token = run->tokens, .dot = input};
    const enum pawl_error error =
        priority_render(decide, run, &place, run->definition->priority, &run->row.priority);
    if (error != PAWL_E_EXPRESSION)
        return error;
    const struct bytes why = utf8_cut(decide->fault.problem.detail, 160);
    return diag_fail(diag, PAWL_E_INVALID, "the definition finds no priority in this input: %.*s",
                     (int)why.size, (const char *)why.data);
}

enum pawl_error wf_priority_of_step(struct decide *decide, struct run *run, struct token *token,
                                    uint8_t *priority_out)
{
    const struct task_frame *frame = wf_token_top(token);
    struct place place;
    *priority_out = 0;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    return priority_render(decide, run, &place, wf_run_task(run, frame)->priority, priority_out);
}

/* ---- who goes first ---- */

/* The first max steps, and some of each later priority that any step has. */
static enum pawl_error front_scan(struct decide *decide, struct bytes queue, size_t max,
                                  struct front *front)
{
    const struct view *view = decide->changes.view;
    const struct bytes end = key_end(decide->arena, queue);
    struct bytes begin = queue;
    for (int scans = 0; scans < PRIORITY_LAST; scans++) {
        size_t count;
        TRY(view->scan(view->self, TABLE_READY, begin, end, max, front->steps + front->count,
                       &count));
        for (size_t i = 0; i < count; i++) {
            struct ready_place place;
            if (!key_ready_parse(front->steps[front->count++].key, &place))
                return PAWL_E_CORRUPT;
            front->is_usual &= place.priority == PRIORITY_USUAL;
        }
        if (count < max)
            break;
        begin = key_ready_next_priority(decide->arena, front->steps[front->count - 1].key);
    }
    return PAWL_OK;
}

/* The one that has waited longest comes before the others, if it has aged. */
static void aged_advance(struct row *steps, size_t count, uint64_t now_us)
{
    uint64_t before_us = now_us - AGED_US + 1;
    size_t oldest = 0;
    for (size_t i = 0; i < count; i++) {
        struct ready_place place;
        if (key_ready_parse(steps[i].key, &place) && place.ready_us < before_us) {
            before_us = place.ready_us;
            oldest = i;
        }
    }
    const struct row aged = steps[oldest];
    memmove(steps + 1, steps, oldest * sizeof *steps);
    steps[0] = aged;
}

enum pawl_error wf_front_find(struct decide *decide, struct bytes queue, size_t max,
                              struct front *front_out)
{
    struct front front = {.steps =
                              arena_room(decide->arena, PRIORITY_LAST * max * sizeof *front.steps),
                          .is_usual = true};
    TRY(front_scan(decide, queue, max, &front));
    const size_t found = front.count;
    front.count = found < max ? found : max;
    for (size_t i = 0; i < front.count && !front.is_usual; i++)
        if (wf_random(decide) % AGED_SHARE == 0)
            aged_advance(front.steps + i, found - i, decide->context->now_us);
    *front_out = front;
    return PAWL_OK;
}
