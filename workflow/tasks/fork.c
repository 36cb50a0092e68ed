/* fork: tasks side by side.
 *
 * 1. Each branch is one task, which gets the fork's input. While a branch runs it is a token of the
 * run; one that has ended waits as BRANCH_JOINED, with its output, for the others.
 * 2. The output is an array with what each branch has given, as they stand in the definition. Where
 * they compete, the first to end gives the output alone, and the others end with that.
 * 3. Each branch has a $context of its own, which begins as that of the fork. When the fork ends,
 * what the branches have changed in it is laid over the one before, in the order of the branches;
 * of competing ones only the winner's counts.
 * 4. An error that leaves a branch is one of the fork, and ends the others.
 * 5. With `context: shared`, rule 3 does not apply: the branches use the $context around the fork.
 * 6. A background branch of a competing fork cannot win. It waits as in rule 1.
 */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/background.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/events/reply.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/kept_member.h"
#include "workflow/run/warnings/lost_write.h"
#include "workflow/run/warnings/watch.h"
#include "workflow/tasks/specs.h"

/* Of [what it was, [what each branch has made of it]]. What a branch left out of an object stays:
 * another one may count on it. A third element is what a branch of a shared fork around this one
 * has made of it meanwhile. An object that replaces an empty one is not read, and can be large. */
static const char merge[] =
    "def lay($old; $new):\n"
    "  if type == \"object\" and ($new | type) == \"object\"\n"
    "     and (length > 0 or ($old | type == \"object\" and length > 0)) then\n"
    "    ($old | if type == \"object\" then . else {} end) as $before\n"
    "    | reduce ($new | keys_unsorted[]) as $key (.;\n"
    "        if ($before | has($key)) and $before[$key] == $new[$key] then .\n"
    "        else .[$key] |= lay($before[$key]; $new[$key]) end)\n"
    "  else $new end;\n"
    ". as [$old, $all]\n"
    "| reduce ($all[] | select(. != $old)) as $new (.[2] // $old; lay($old; $new))";

static enum pawl_error merge_read(struct compile *compile, struct template *merged)
{
    static const struct expression_names nothing = {NULL, 0};
    *merged = (struct template){.kind = TEMPLATE_EXPRESSION, .reads_dot = true};
    return expression_compile(bytes_string(merge), &nothing, compile->arena, &merged->expression,
                              compile->diag);
}

static enum pawl_error fork_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {{"branches", NULL}, {"compete", NULL}, {NULL, NULL}};
    struct bytes part;
    struct fork_spec *spec = ARENA_NEW(compile->arena, struct fork_spec);
    CHECK(compile, node_want_keys(compile, node, "'fork'", rules));
    if (node_get(node, "compete", &part))
        CHECK(compile, node_want_bool(compile, part, "fork.compete", &spec->is_competing));
    TRY(node_want(compile, node, "'fork'", "branches", &part));
    TRY(compile_branches(compile, part, task->index, "/fork/branches", &task->first));
    spec->count = node_elements_of(part).left;
    const uint32_t width = compile_width(compile, task->index + 1, compile->task_count - 1, true);
    if (width > BRANCHES_MAX)
        return compile_fail(compile, node, PAWL_E_LIMIT,
                            FINDING(compile, TOO_MANY, named_string("key", "branches"),
                                    named_number("limit", BRANCHES_MAX)),
                            "a workflow can have at most %d concurrent branches, and this 'fork' "
                            "has more, including nested ones",
                            BRANCHES_MAX);
    TRY(merge_read(compile, &spec->merged));
    task->spec = spec;
    return PAWL_OK;
}

static enum pawl_error background_read(struct compile *compile, struct bytes names,
                                       const struct task *task)
{
    const struct fork_spec *spec = task->spec;
    TRY(node_want_array(compile, names, "'background'"));

    uint32_t count = 0;
    for (uint32_t i = task->index + 1; i < compile->task_count; i++)
        count += compile->tasks[i]->owner == task->index &&
                 branch_is_background(task, compile->tasks[i]);

    const char *problem = NULL;
    if (!spec->is_competing)
        problem = "needs 'compete: true'";
    else if (count != node_elements_of(names).left)
        problem = "must list names of this fork's branches, each once";
    else if (count == spec->count)
        problem = "must leave a branch that can win";
    if (problem == NULL)
        return PAWL_OK;

    return compile_fail(compile, names, PAWL_E_INVALID,
                        FINDING(compile, INVALID_VALUE, named_string("key", "background")),
                        "'background' %s", problem);
}

static enum pawl_error fork_read_metadata(struct compile *compile, struct bytes node,
                                          struct task *task)
{
    static const struct key_rule rules[] = {{"context", NULL}, {"background", NULL}, {NULL, NULL}};
    struct bytes part, mode;
    CHECK(compile, node_want_keys(compile, node, "metadata.pawl of a 'fork'", rules));
    if (node_get(node, "background", &part))
        CHECK(compile, background_read(compile, part, task));
    if (!node_get(node, "context", &part))
        return PAWL_OK;

    TRY(node_want_string(compile, part, "'context'", &mode));
    if (!bytes_equal(mode, BYTES_LITERAL("shared")))
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "context"),
                                    named_text("value", mode)),
                            "'context' must be 'shared', not '%.*s'", TEXT_OF(mode));

    task->shares_context = true;
    return PAWL_OK;
}

static enum pawl_error fork_run(struct decide *decide, struct run *run, struct token *token,
                                const struct task *task)
{
    struct task_frame *frame = wf_token_top(token);
    const uint32_t input = frame->input;
    if (!task->shares_context)
        frame->context_before = frame->context = *wf_token_context(run, token, frame);
    if (task->first == 0) {
        wf_token_resume(token, 0);
        return PAWL_OK;
    }
    wf_token_enter(token, task->first, input);
    for (uint32_t i = task->first, branch = 1;
         (i = run->definition->tasks[i]->last + 1) <= task->last; branch++) {
        wf_token_split(decide, token, &token);
        wf_token_top(token)->branch = branch;
        wf_token_enter(token, i, input);
    }
    return PAWL_OK;
}

/* The branches that count, by their places. */
struct ends {
    const struct token **branch;
    uint32_t count;
};

/* are_all_out false: one is still on its way. */
static enum pawl_error ends_find(struct decide *decide, const struct run *run,
                                 const struct token *token, struct ends *ends_out,
                                 bool *are_all_out)
{
    const struct fork_spec *spec = wf_run_task(run, wf_token_top(token))->spec;
    const uint32_t depth = token->frame_count;
    ends_out->count = spec->count;
    ends_out->branch = arena_array(decide->arena, spec->count + 1, sizeof(void *));
    *are_all_out = true;
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        if (wf_frames_shared(token, other) < depth)
            continue;
        *are_all_out &= other == token || branch_place(&other->row) == BRANCH_JOINED;
        ends_out->branch[other->frames[depth - 1].branch] = other;
    }
    return PAWL_OK;
}

/* A number of each. */
typedef uint32_t (*number_of)(const struct token *token);

static uint32_t output_of(const struct token *token)
{
    return token->row.value;
}

static uint32_t context_of(const struct token *token)
{
    return wf_token_top(token)->context;
}

static enum pawl_error array_make(struct decide *decide, struct run *run, const struct place *place,
                                  const struct ends *ends, number_of number,
                                  struct bytes *array_out)
{
    struct template *parts = arena_array(decide->arena, ends->count + 1, sizeof *parts);
    for (uint32_t i = 0; i < ends->count; i++)
        TRY(wf_value_get(decide, run, number(ends->branch[i]), &parts[i].value));
    const struct template array = {.kind = TEMPLATE_ARRAY, .parts = parts, .count = ends->count};
    return wf_render_data(decide, run, place, &array, array_out);
}

static const struct task *branch_of(const struct run *run, const struct token *token)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct task *branch = run->definition->tasks[wf_run_task(run, frame)->first];
    for (uint32_t i = 0; i < frame->branch; i++)
        branch = run->definition->tasks[branch->last + 1];
    return branch;
}

static enum pawl_error merge_check(struct decide *decide, struct run *run, const struct task *fork,
                                   const struct ends *ends, struct context_versions context)
{
    struct bytes *changed = arena_array(decide->arena, ends->count, sizeof *changed);
    size_t count = 0;

    for (uint32_t i = 0; i < ends->count; i++) {
        const struct token *end = ends->branch[i];
        if (context_of(end) == wf_token_top(end)->context_before)
            continue;

        TRY(wf_value_get(decide, run, context_of(end), &context.left));
        TRY(wf_kept_member_check(decide, run, branch_of(run, end), context));
        changed[count++] = context.left;
    }
    return wf_lost_write_check(decide, run, fork, context.before, changed, count);
}

static enum pawl_error context_merge(struct decide *decide, struct run *run, struct token *token,
                                     const struct ends *ends)
{
    struct task_frame *frame = wf_token_top(token);
    const struct fork_spec *spec = wf_run_task(run, frame)->spec;
    struct place place = {.token = token, .frame = frame, .is_merge = true};
    struct template both[3] = {
        {.kind = TEMPLATE_VALUE}, {.kind = TEMPLATE_VALUE}, {.kind = TEMPLATE_VALUE}};
    const uint32_t current = *wf_token_context(run, token, frame);
    const bool has_moved = current != frame->context_before;
    const struct template question = {
        .kind = TEMPLATE_ARRAY, .parts = both, .count = 2u + has_moved};
    struct bytes merged;
    bool is_changed = false;
    for (uint32_t i = 0; i < ends->count; i++)
        is_changed |= context_of(ends->branch[i]) != frame->context_before;
    if (!is_changed)
        return PAWL_OK;
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL; /* the branches have spent theirs */
    TRY(wf_value_get(decide, run, frame->context_before, &both[0].value));
    TRY(array_make(decide, run, &place, ends, context_of, &both[1].value));
    if (has_moved)
        TRY(wf_value_get(decide, run, current, &both[2].value));
    TRY(wf_render_data(decide, run, &place, &question, &place.dot));
    TRY(wf_render_data(decide, run, &place, &spec->merged, &merged));
    TRY(merge_check(decide, run, wf_run_task(run, frame), ends,
                    (struct context_versions){.before = both[0].value, .merged = merged}));
    TRY(wf_value_add(decide, run, merged, wf_token_context(run, token, frame)));
    wf_token_context_share(run, token, frame);
    return PAWL_OK;
}

/* The doubts wait until the race is over, or a loser would win while the winner is stopped. */
static enum pawl_error winner_merge(struct decide *decide, struct run *run, struct token *token,
                                    const struct ends *ends)
{
    struct doubts doubts = {NULL, 0};
    decide->watch.kept = &doubts;
    const enum pawl_error error = context_merge(decide, run, token, ends);
    decide->watch.kept = NULL;
    return error == PAWL_OK ? wf_doubts_defer(decide, token, doubts) : error;
}

static bool can_win(const struct run *run, const struct token *token)
{
    return !branch_is_background(wf_run_task(run, wf_token_top(token)), branch_of(run, token));
}

/* A branch has ended. */
static enum pawl_error fork_resume(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t value)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct fork_spec *spec = task->spec;
    const struct place place = {.token = token, .frame = wf_token_top(token)};
    const struct token *winner = token;
    struct ends ends = {&winner, 1};
    bool are_all = true;
    token->row.value = value;
    if (!spec->is_competing)
        TRY(ends_find(decide, run, token, &ends, &are_all));
    if (spec->is_competing ? !can_win(run, token) : !are_all) {
        wf_token_wait(token, BRANCH_JOINED);
        token->row.joined_us = decide->context->now_us;
        return PAWL_OK;
    }
    if (!task->shares_context)
        TRY((spec->is_competing ? winner_merge : context_merge)(decide, run, token, &ends));
    for (uint32_t i = 0; i < ends.count; i++)
        wf_reply_join(token, ends.branch[i]);
    if (!spec->is_competing) {
        struct bytes outputs;
        TRY(array_make(decide, run, &place, &ends, output_of, &outputs));
        TRY(wf_value_add(decide, run, outputs, &value));
    }
    token->row.value = 0;
    wf_token_leave(token, value, task->flow);
    return PAWL_OK;
}

static enum pawl_error fork_is_finishing(struct decide *decide, struct run *run,
                                         const struct token *token, bool *is_last_out)
{
    const struct fork_spec *spec = wf_run_task(run, wf_token_top(token))->spec;
    struct ends ends;
    *is_last_out = can_win(run, token);
    return spec->is_competing ? PAWL_OK : ends_find(decide, run, token, &ends, is_last_out);
}

const struct task_kind task_fork = {
    .effect = KIND_CONTROLS,
    .key = "fork",
    .has_branches = true,
    .read = fork_read,
    .read_metadata = fork_read_metadata,
    .run = fork_run,
    .resume = fork_resume,
    .is_finishing = fork_is_finishing,
};
