/* call: pawl.attributes: changes the run's search attributes, and passes its input on. */
#include "workflow/run/eval/attributes.h"
#include "proto/reasons/details.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/attribute.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/tasks/kinds.h"

static enum pawl_error attributes_read(struct compile *compile, struct bytes node,
                                       struct task *task)
{
    const struct template *changes;
    struct bytes with;
    struct node_pair pair;
    if (!node_get(task->source, "with", &with))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISSING_KEY, named_string("key", "with")),
                            "pawl.attributes needs 'with', such as { stage: paid }");
    TRY(compile_attribute_names(compile, with));
    struct node_pairs pairs = node_pairs_of(with);
    while (node_pair_next(&pairs, &pair))
        if (value_kind_of(pair.value) == VALUE_MAP || value_kind_of(pair.value) == VALUE_ARRAY)
            return compile_fail(
                compile, pair.value, PAWL_E_INVALID,
                FINDING(compile, INVALID_VALUE, named_text("key", pair.key)),
                "the attribute '%.*s' must be a string, a number, a boolean or null",
                TEXT_OF(pair.key));
    TRY(compile_template(compile, with, PLACE_TASK, &changes));
    task->spec = changes;
    return PAWL_OK;
}

static enum pawl_error attributes_run(struct decide *decide, struct run *run, struct token *token,
                                      const struct task *task)
{
    struct place place = {.token = token, .frame = wf_token_top(token)};
    struct journal_event event = {.kind = EV_TASK_COMPLETED,
                                  .task = task->pointer,
                                  .detail = BYTES_LITERAL(DETAIL_ATTRIBUTES)};
    TRY(wf_place_dot(decide, run, place.frame->input, &place));
    TRY(wf_render(decide, run, &place, task->spec, &event.value));
    TRY(wf_attributes_change(decide, run, event.value));
    TRY(wf_journal_at(decide, run, token, &event));
    wf_token_leave(token, place.frame->input, task->flow);
    return PAWL_OK;
}

const struct task_kind task_attributes = {
    .effect = KIND_CONTROLS,
    .read = attributes_read,
    .run = attributes_run,
};
