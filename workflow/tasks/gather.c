#include "workflow/tasks/gather.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/evaluate.h"

/* A batch is also complete at this size, so that the next event cannot exceed a value's limit. */
#define GATHER_BYTES_MAX (VALUE_BYTES_MAX / 2)
enum { GATHER_COUNT_MAX = 1000 };

static enum pawl_error period_read(struct compile *compile, struct bytes gather, const char *key,
                                   const char *what, struct duration *period)
{
    struct bytes node;
    if (!node_get(gather, key, &node))
        return PAWL_OK;
    TRY(compile_duration(compile, node, what, period));
    if (period->text == NULL && period->us == 0)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(OUT_OF_RANGE),
                            "%s must be longer than zero", what);
    return PAWL_OK;
}

enum pawl_error gather_read(struct compile *compile, struct bytes node, struct gather_spec *spec)
{
    static const struct key_rule rules[] = {
        {"quiet", NULL}, {"max", NULL}, {"count", NULL}, {NULL, NULL}};
    struct bytes part;
    int64_t count = GATHER_COUNT_MAX;
    TRY(node_want_keys(compile, node, "'gather'", rules));
    if (node_pairs_of(node).left == 0)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(MISSING_KEY),
                            "'gather' needs at least one of quiet, max and count");
    CHECK(compile, period_read(compile, node, "quiet", "gather.quiet", &spec->quiet));
    CHECK(compile, period_read(compile, node, "max", "gather.max", &spec->max));
    if (node_get(node, "count", &part) &&
        (!value_integer(part, &count) || count < 1 || count > GATHER_COUNT_MAX))
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", "count"),
                                    named_number("min", 1), named_number("max", GATHER_COUNT_MAX)),
                            "gather.count must be a whole number from 1 to %d", GATHER_COUNT_MAX);
    spec->count = (uint32_t)count;
    return PAWL_OK;
}

/* Returns UINT64_MAX if the period is not given. */
static enum pawl_error period_end(struct decide *decide, struct run *run, const struct token *token,
                                  const struct duration *period, uint64_t *end_us_out)
{
    struct place place = {.token = token, .frame = wf_token_top(token)};
    uint64_t us;
    *end_us_out = UINT64_MAX;
    if (!period->is_given)
        return PAWL_OK;
    if (period->text != NULL)
        TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    TRY(wf_duration(decide, run, &place, period, &us));
    *end_us_out = decide->context->now_us + us;
    return PAWL_OK;
}

enum pawl_error gather_check(struct decide *decide, struct run *run, const struct token *token,
                             const struct gather_spec *spec)
{
    uint64_t end_us;
    TRY(period_end(decide, run, token, &spec->quiet, &end_us));
    return period_end(decide, run, token, &spec->max, &end_us);
}

enum pawl_error gather_continue(struct decide *decide, struct run *run, struct token *token,
                                const struct gather_spec *spec, bool *is_complete_out)
{
    struct task_frame *frame = wf_token_top(token);
    struct bytes items;
    uint64_t due_us;
    TRY(wf_value_get(decide, run, frame->items, &items));
    *is_complete_out = frame->round >= spec->count || items.size >= GATHER_BYTES_MAX;
    if (*is_complete_out || (!spec->quiet.is_given && !spec->max.is_given))
        return PAWL_OK;
    if (frame->gather_end_us == 0)
        TRY(period_end(decide, run, token, &spec->max, &frame->gather_end_us));
    TRY(period_end(decide, run, token, &spec->quiet, &due_us));
    due_us = due_us < frame->gather_end_us ? due_us : frame->gather_end_us;
    *is_complete_out = due_us <= decide->context->now_us;
    if (*is_complete_out)
        return PAWL_OK;
    if (WF_MUTANT(GATHER_QUIET_UNRENEWED))
        frame->gather_end_us = due_us;
    token->row.due_us = due_us;
    return wf_timer_set(decide, run, TIMER_WAIT, due_us, &token->row.timer);
}
