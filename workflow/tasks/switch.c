/* switch: the first case whose condition holds says where the flow goes on. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/tasks/specs.h"

static enum pawl_error case_read(struct compile *compile, struct bytes node,
                                 struct switch_case *out)
{
    static const struct key_rule rules[] = {{"when", NULL}, {"then", NULL}, {NULL, NULL}};
    TRY(node_want_map(compile, node, "a case of a switch"));
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair = {.key = {NULL, 0}};
    if (pairs.left != 1 || !node_pair_next(&pairs, &pair))
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(MALFORMED_ENTRY),
                            "a case of a switch must be one name with when and then under it");
    struct bytes part;
    CHECK(compile, node_want_keys(compile, pair.value, "a case of a switch", rules));
    out->name = pair.key;
    out->is_default = !node_get(pair.value, "when", &part) &&
                      node_lacks(compile, pair.value, BYTES_LITERAL("when"));
    CHECK(compile, node_want(compile, pair.value, "a case of a switch", "then", &part));
    if (node_get(pair.value, "then", &part))
        CHECK(compile, compile_flow(compile, part, &out->flow));
    if (!node_get(pair.value, "when", &part))
        return PAWL_OK;
    return compile_expression(compile, part, PLACE_TASK, "a case's when", &out->when);
}

static enum pawl_error switch_read(struct compile *compile, struct bytes node, struct task *task)
{
    TRY(node_want_array(compile, node, "a switch"));
    struct node_elements elements = node_elements_of(node);
    if (elements.left == 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "switch")),
                            "a switch must have at least one case");
    struct switch_spec *spec =
        arena_alloc(compile->arena, sizeof *spec + elements.left * sizeof(struct switch_case));
    task->spec = spec;
    struct bytes element;
    size_t default_count = 0;
    while (node_element_next(&elements, &element)) {
        struct switch_case *out = &spec->cases[spec->count];
        CHECK(compile, case_read(compile, element, out));
        spec->count++;
        default_count += out->is_default;
        if (default_count > 1)
            return compile_fail(compile, element, PAWL_E_INVALID, REASON(SEVERAL_DEFAULT_CASES),
                                "a switch can have only one case without 'when'");
    }
    return PAWL_OK;
}

static enum pawl_error switch_run(struct decide *decide, struct run *run, struct token *token,
                                  const struct task *task)
{
    const struct switch_case *chosen = NULL, *fallback = NULL;
    const struct switch_spec *spec = task->spec;
    struct place place = {.token = token, .frame = wf_token_top(token)};
    TRY(wf_place_dot(decide, run, place.frame->input, &place));
    for (size_t i = 0; i < spec->count && chosen == NULL; i++) {
        const struct switch_case *candidate = &spec->cases[i];
        bool is_match = false;
        if (candidate->when == NULL)
            fallback = candidate;
        else
            TRY(wf_evaluate_truth(decide, run, &place, candidate->when, &is_match));
        if (is_match)
            chosen = candidate;
    }
    if (chosen == NULL)
        chosen = fallback;
    struct bytes name = chosen != NULL ? chosen->name : bytes_of(NULL, 0);
    TRY(wf_journal_task(decide, run, token, EV_TASK_COMPLETED, task, name));
    wf_token_leave(token, wf_token_top(token)->input, chosen != NULL ? chosen->flow : task->flow);
    return PAWL_OK;
}

static bool switch_way(const struct task *task, uint32_t number, struct way_on *way_out)
{
    const struct switch_spec *spec = task->spec;
    bool has_default = false;
    for (size_t i = 0; i < spec->count; i++)
        has_default |= spec->cases[i].is_default;
    *way_out = (struct way_on){.flow = &task->flow};
    if (number >= spec->count)
        return number == spec->count && !has_default;
    *way_out = (struct way_on){.name = spec->cases[number].name, .flow = &spec->cases[number].flow};
    return true;
}

const struct task_kind task_switch = {
    .effect = KIND_COMPUTES,
    .key = "switch",
    .read = switch_read,
    .way = switch_way,
    .run = switch_run,
};
