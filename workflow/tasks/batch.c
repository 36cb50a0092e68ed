/* A batch: a `for` with options in metadata.pawl. Its output is an array of results.
 *
 * 1. A concurrent loop has a token for each lane. A free lane takes the item after the highest one
 * of all lanes, or else waits as BRANCH_JOINED. No two lanes have the same `round`, which is how
 * wf_frames_shared tells them apart.
 * 2. The frame's `context` is the item's copy of $context. In a sequential loop it is the item's
 * input instead, which the next item receives if this one fails.
 * 3. A failure counts when it is caught. The item then compensates in PHASE_TOLERATED, and only
 * afterwards does `collect` see it.
 * 4. An error of `collect`, `while` or `until` is one of the loop, and is never tolerated.
 * 5. After a migration has changed `concurrency`, the lanes adapt whenever an item finishes.
 * 6. The lane for which `until` holds leaves the loop as the winner of a competing fork does.
 */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/read_headers.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/run/state/collected.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/renewals.h"
#include "workflow/run/state/visit.h"
#include "workflow/tasks/for_items.h"
#include "workflow/tasks/kinds.h"

static const struct task_kind task_batch;

/* ---- reading ---- */

static enum pawl_error count_read(struct compile *compile, struct bytes node, const char *what,
                                  int64_t min, int64_t max, uint32_t *count_out)
{
    int64_t count;
    if (!value_integer(node, &count) || count < min || count > max)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", what),
                                    named_number("min", (uint64_t)min),
                                    named_number("max", (uint64_t)max)),
                            "'%s' must be a literal integer from %lld to %lld", what,
                            (long long)min, (long long)max);
    *count_out = (uint32_t)count;
    return PAWL_OK;
}

static enum pawl_error collect_read(struct compile *compile, struct bytes options,
                                    struct for_spec *spec)
{
    static const uint8_t identity[] = {0xa1, '.'};
    const uint32_t variable_count = compile->variable_count;
    struct bytes node = bytes_of(identity, sizeof identity);
    (void)node_get(options, "collect", &node);
    TRY(compile_error_variable(compile, bytes_of(NULL, 0), "collect", &spec->error_slot));
    struct header_site *before = compile->last_header_site;
    const enum pawl_error error =
        compile_outputs(compile, node, PLACE_TASK, "'collect'", &spec->collect);
    read_headers_keep(compile, before);
    compile->variable_count = variable_count;
    return error;
}

static enum pawl_error tolerate_read(struct compile *compile, struct bytes options,
                                     struct bytes node, struct for_spec *spec)
{
    struct bytes collect;
    TRY(count_read(compile, node, "tolerate", 0, INT32_MAX, &spec->tolerated_max));
    if (node_get(options, "collect", &collect) ||
        !node_lacks(compile, options, BYTES_LITERAL("collect")))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, MISPLACED_KEY, named_string("key", "tolerate"),
                                named_string("requiredKey", "collect")),
                        "'tolerate' needs 'collect', or the errors would go unnoticed; for example "
                        "collect: 'select($error) | { $index, $error }'");
}

enum pawl_error batch_until_read(struct compile *compile, struct task *task)
{
    const struct bytes node = value_map_part(task_options(task), BYTES_LITERAL("until"));
    if (node.size == 0)
        return PAWL_OK;

    return compile_expression(compile, node, PLACE_TASK, "'until'", &task->until);
}

enum pawl_error batch_read(struct compile *compile, struct task *task, struct for_spec *spec)
{
    static const struct key_rule rules[] = {{"concurrency", NULL},
                                            {"tolerate", NULL},
                                            {"collect", NULL},
                                            {"until", NULL},
                                            {NULL, NULL}};
    const struct bytes options = task_options(task);
    struct bytes part;
    if (options.size == 0 || value_kind_of(options) != VALUE_MAP ||
        node_pairs_of(options).left == 0)
        return PAWL_OK;
    task->kind = &task_batch;
    task->is_batch = true;
    CHECK(compile, node_want_keys(compile, options, "metadata.pawl of a 'for'", rules));
    if (node_get(options, "concurrency", &part))
        CHECK(compile,
              count_read(compile, part, "concurrency", 1, BRANCHES_MAX, &task->concurrency));
    if (node_get(options, "tolerate", &part))
        CHECK(compile, tolerate_read(compile, options, part, spec));
    CHECK(compile, collect_read(compile, options, spec));
    if (task->concurrency == 0 || !node_get(task->source, "while", &part))
        return PAWL_OK;
    return compile_fail(compile, node_key(task->source, "while"), PAWL_E_INVALID,
                        FINDING(compile, CONFLICTING_KEYS, named_string("key", "while"),
                                named_string("otherKey", "concurrency")),
                        "'while' cannot be used with 'concurrency', because no iteration has a "
                        "previous one; filter the items in for.in, or use 'if'");
}

enum pawl_error batch_body_check(struct compile *compile, struct bytes options, struct task *task)
{
    if (!task->is_batch)
        return PAWL_OK;
    const struct bytes body = value_map_part(task->source, BYTES_LITERAL("do"));
    if (value_kind_of(body) == VALUE_ARRAY && node_elements_of(body).left == 0)
        return compile_fail(compile, body, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "do")),
                            "a 'for' that collects results needs at least one task");
    if (task->concurrency <= 1 || compile_width(compile, task->index + 1, compile->task_count - 1,
                                                false) <= BRANCHES_MAX / task->concurrency)
        return PAWL_OK;
    return compile_fail(compile, node_key(options, "concurrency"), PAWL_E_LIMIT,
                        FINDING(compile, TOO_MANY, named_string("key", "concurrency"),
                                named_number("limit", BRANCHES_MAX)),
                        "a workflow can have at most %d concurrent branches, and this 'for' has "
                        "more, including nested ones; lower 'concurrency', or use child workflows",
                        BRANCHES_MAX);
}

/* ---- running ---- */

static enum pawl_error batch_leave(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t item_count)
{
    const struct task_frame *frame = wf_token_top(token);
    uint32_t output;
    TRY(wf_collected_merge(decide, run, frame->collected, item_count, &output));
    wf_token_leave(token, output, wf_run_task(run, frame)->flow);
    return PAWL_OK;
}

/* Finishes the loop if `until` holds for the results so far. `item_count` items have started. */
static enum pawl_error until_check(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t item_count, bool *holds_out)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    *holds_out = false;
    if (task->until == NULL)
        return PAWL_OK;

    struct place place = {.token = token, .frame = frame};
    uint32_t results;
    TRY(wf_collected_merge(decide, run, frame->collected, item_count, &results));
    TRY(wf_place_dot(decide, run, results, &place));
    TRY(wf_evaluate_truth(decide, run, &place, task->until, holds_out));
    if (*holds_out)
        wf_token_leave(token, results, task->flow);
    return PAWL_OK;
}

/* Starts the frame's item in a sequential loop, or finishes the loop. */
static enum pawl_error sequence_continue(struct decide *decide, struct run *run,
                                         struct token *token, uint32_t input)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    const struct for_spec *spec = task->spec;
    bool is_decided, continues;
    TRY(until_check(decide, run, token, frame->round, &is_decided));
    if (is_decided)
        return PAWL_OK;

    TRY(for_continues(decide, run, token, input, &continues));
    if (!continues)
        return batch_leave(decide, run, token, frame->round);
    frame->context = spec->tolerated_max > 0 ? input : 0;
    wf_token_enter(token, task->first, input);
    return wf_renewals_restore(decide, run, token);
}

/* Sets `next_out` to the token's frame as it would be for the item after that of `last`. */
static enum pawl_error item_find(struct decide *decide, struct run *run, const struct token *token,
                                 const struct task_frame *last, struct task_frame *next_out,
                                 bool *exists_out)
{
    struct bytes items;
    *next_out = *wf_token_top(token);
    TRY(for_item_next(decide, run, last, next_out));
    TRY(wf_value_get_lazily(decide, run, next_out->items, &items));
    *exists_out = next_out->item_offset < items.size;
    return PAWL_OK;
}

static enum pawl_error lane_enter(struct decide *decide, struct run *run, struct token *token)
{
    struct task_frame *frame = wf_token_top(token);
    frame->context = *wf_token_context(run, token, frame);
    wf_token_enter(token, wf_run_task(run, frame)->first, frame->input);
    return wf_renewals_restore(decide, run, token);
}

/* Adds up to `count` lanes for the items after the token's, which is the highest. */
static enum pawl_error lanes_open(struct decide *decide, struct run *run, struct token *token,
                                  uint32_t count)
{
    for (; count > 0; count--) {
        struct task_frame next;
        bool exists;
        TRY(item_find(decide, run, token, wf_token_top(token), &next, &exists));
        if (!exists)
            break;
        wf_token_split(decide, token, &token);
        *wf_token_top(token) = next;
        TRY(lane_enter(decide, run, token));
        run->has_opened_lanes = run->row.has_lanes = true;
    }
    return PAWL_OK;
}

static enum pawl_error batch_run(struct decide *decide, struct run *run, struct token *token,
                                 const struct task *task)
{
    bool is_decided, exists;
    TRY(for_items_open(decide, run, token));
    if (task->concurrency == 0)
        return sequence_continue(decide, run, token, wf_token_top(token)->input);

    TRY(until_check(decide, run, token, 0, &is_decided));
    if (is_decided)
        return PAWL_OK;

    TRY(for_continues(decide, run, token, 0, &exists));
    if (!exists)
        return batch_leave(decide, run, token, 0);
    TRY(lane_enter(decide, run, token));
    return lanes_open(decide, run, token, task->concurrency - 1);
}

/* Returns the frame that `other` has of the token's innermost task, or NULL if it is outside. */
static struct task_frame *lane_of(const struct token *token, const struct token *other)
{
    const uint32_t count = token->frame_count;
    return wf_frames_shared(token, other) == count ? &other->frames[count - 1] : NULL;
}

static void collected_share(const struct run *run, const struct token *token)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        struct task_frame *lane = lane_of(token, other);
        if (lane != NULL)
            lane->collected = wf_token_top(token)->collected;
    }
}

/* Returns the frame with the highest item. Sets *is_alone_out if all other lanes have finished. */
static const struct task_frame *lanes_scan(const struct run *run, const struct token *token,
                                           bool *is_alone_out)
{
    const struct task_frame *last = wf_token_top(token);
    *is_alone_out = true;
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        const struct task_frame *lane = other != token ? lane_of(token, other) : NULL;
        if (lane == NULL)
            continue;
        last = lane->round > last->round ? lane : last;
        *is_alone_out &= branch_place(&other->row) == BRANCH_JOINED;
    }
    return last;
}

static enum pawl_error batch_is_finishing(struct decide *decide, struct run *run,
                                          const struct token *token, bool *is_last_out)
{
    const struct task_frame *last = lanes_scan(run, token, is_last_out);
    return *is_last_out ? for_item_is_last(decide, run, last, is_last_out) : PAWL_OK;
}

static bool is_idle_lane(const struct token *token, const struct token *other)
{
    return other != token && branch_place(&other->row) == BRANCH_JOINED &&
           other->frame_count == token->frame_count && lane_of(token, other) != NULL;
}

/* Returns the number of other lanes that have an item. The tokens of a lane are adjacent. */
static uint32_t busy_count(const struct run *run, const struct token *token)
{
    uint32_t count = 0, round = wf_token_top(token)->round;
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        const struct task_frame *lane = lane_of(token, other);
        if (other == token || lane == NULL || is_idle_lane(token, other))
            continue;
        count += lane->round != round;
        round = lane->round;
    }
    return count;
}

static void lane_idle(const struct decide *decide, struct token *token)
{
    wf_token_wait(token, BRANCH_JOINED);
    token->row.joined_us = decide->context->now_us;
}

/* Starts as many items as `concurrency` allows now. A surplus lane stays idle until another one has
 * a higher item, because lanes_scan needs the highest. */
static enum pawl_error lanes_adapt(struct decide *decide, struct run *run, struct token *token,
                                   const struct task_frame *next)
{
    const uint32_t concurrency = wf_run_task(run, next)->concurrency;
    const uint32_t busy = busy_count(run, token);
    if (busy >= concurrency) {
        lane_idle(decide, token);
        return PAWL_OK;
    }
    for (struct token **at = &run->tokens; *at != NULL;) {
        if (is_idle_lane(token, *at)) {
            *at = (*at)->next;
            run->has_lost_tokens = true;
        } else {
            at = &(*at)->next;
        }
    }
    *wf_token_top(token) = *next;
    TRY(lane_enter(decide, run, token));
    return lanes_open(decide, run, token, concurrency - busy - 1);
}

/* Gives a free lane the next item. The last lane that finds none finishes the loop. */
static enum pawl_error lane_continue(struct decide *decide, struct run *run, struct token *token)
{
    struct task_frame *frame = wf_token_top(token), next;
    bool is_alone, is_decided, exists;
    const struct task_frame *last = lanes_scan(run, token, &is_alone);

    /* If `until` fails, a retry collects the item again, so no other lane may have it yet. */
    TRY(until_check(decide, run, token, last->round + 1, &is_decided));
    collected_share(run, token);
    if (is_decided)
        return PAWL_OK;

    TRY(item_find(decide, run, token, last, &next, &exists));
    frame->context = 0;
    if (exists && run->row.past_versions.count > 0)
        return lanes_adapt(decide, run, token, &next);
    if (exists) {
        *frame = next;
        TRY(lane_enter(decide, run, token));
    } else if (is_alone) {
        return batch_leave(decide, run, token, next.round);
    } else {
        lane_idle(decide, token);
    }
    return PAWL_OK;
}

static enum pawl_error item_collect(struct decide *decide, struct run *run, struct token *token,
                                    uint32_t output)
{
    struct task_frame *frame = wf_token_top(token);
    const struct for_spec *spec = wf_run_task(run, frame)->spec;
    struct place place = {
        .token = token, .frame = frame, .is_inside = true, .error_slot = spec->error_slot};
    struct bytes results;
    TRY(wf_place_dot(decide, run, output, &place));
    TRY(wf_value_get(decide, run, frame->error, &place.error));
    TRY(wf_render_data(decide, run, &place, &spec->collect, &results));
    return wf_collected_append(decide, run, frame->round, results, &frame->collected);
}

static enum pawl_error item_finish(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t value)
{
    struct task_frame *frame = wf_token_top(token);
    const bool has_failed = frame->phase == PHASE_TOLERATED;
    TRY(item_collect(decide, run, token, has_failed ? 0 : value));
    frame->phase = PHASE_BODY;
    frame->error = 0;
    if (wf_run_task(run, frame)->concurrency > 0)
        return lane_continue(decide, run, token);
    TRY(for_item_next(decide, run, frame, frame));
    return sequence_continue(decide, run, token, has_failed ? frame->context : value);
}

static bool may_repeat(const struct run *run, const struct token *token)
{
    for (uint32_t i = 1; i < token->frame_count; i++)
        if (task_may_repeat(wf_run_task(run, &token->frames[i])))
            return true;
    return false;
}

/* An item has completed, or has failed and was compensated. */
static enum pawl_error batch_resume(struct decide *decide, struct run *run, struct token *token,
                                    uint32_t value)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task_frame before = *frame;
    struct item_buffer buffer;
    const struct bytes item = wf_item_path(token, token->frame_count - 1, &buffer);
    const enum pawl_error error = item_finish(decide, run, token, value);
    if (error != PAWL_OK) { /* a retry of the run collects the item again */
        *frame = before;
        return error;
    }
    if (!may_repeat(run, token)) {
        wf_visit_discard(run, wf_run_task(run, frame), item);
        return PAWL_OK;
    }
    const struct token around = {.frames = token->frames, .frame_count = token->frame_count - 1};
    struct item_buffer outer;
    const struct bytes parent = wf_item_path(token, wf_item_depth(run, &around), &outer);
    return wf_renewals_archive(decide, run, wf_run_task(run, frame), parent, item);
}

static enum pawl_error batch_catch(struct decide *decide, struct run *run, struct token *token,
                                   bool *is_caught_out)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    const struct for_spec *spec = task->spec;
    TRY(wf_collected_tolerate(decide, run, spec->tolerated_max, &frame->collected, is_caught_out));
    if (!*is_caught_out)
        return PAWL_OK;
    collected_share(run, token);
    TRY(wf_value_add(decide, run, decide->fault.value, &frame->error));
    frame->phase = PHASE_TOLERATED;
    TRY(wf_journal_task(decide, run, token, EV_FAULT_CAUGHT, task,
                        wf_text(decide, "item %u is tolerated", frame->round)));
    return wf_compensate_item(decide, run, token);
}

static enum pawl_error batch_would_catch(struct decide *decide, struct run *run,
                                         struct token *token, enum catch_verdict *verdict_out)
{
    const struct for_spec *spec = wf_run_task(run, wf_token_top(token))->spec;
    uint32_t collected = wf_token_top(token)->collected;
    bool is_tolerated;
    TRY(wf_collected_tolerate(decide, run, spec->tolerated_max, &collected, &is_tolerated));
    *verdict_out = is_tolerated ? CATCH_HANDLES : CATCH_PASSES;
    return PAWL_OK;
}

static void batch_check(const struct task *task, const struct token_row *token,
                        const struct task_frame *frame)
{
    const bool is_top = token_row_top(token) == frame;
    const bool is_tolerated = frame->phase == PHASE_TOLERATED;
    assert(is_tolerated == (is_top && token->undoing.is_on));
    assert(is_tolerated == (frame->error != 0));
    assert(!is_tolerated || (frame->collected != 0 && token->undoing.scope == task->index));
    assert(!is_top || branch_place(token) != BRANCH_JOINED || task->concurrency > 0);
}

static const struct task_kind task_batch = {
    .effect = KIND_CONTROLS,
    .key = "for",
    .has_rounds = true,
    .read_metadata = batch_body_check,
    .run = batch_run,
    .resume = batch_resume,
    .catch = batch_catch,
    .would_catch = batch_would_catch,
    .is_finishing = batch_is_finishing,
    .variable = for_variable,
    .check = batch_check,
};
