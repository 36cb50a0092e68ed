/* set: a value put together from expressions. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/read_headers.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/value.h"

static enum pawl_error set_read(struct compile *compile, struct bytes node, struct task *task)
{
    enum value_kind kind = value_kind_of(node);
    if (kind != VALUE_MAP && kind != VALUE_STRING)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, WRONG_TYPE, named_string("key", "set"),
                                    named_string("expected", "map")),
                            "'set' must be a map or an expression");
    const struct node_pairs pairs = node_pairs_of(node);
    if (kind == VALUE_MAP && pairs.left == 0 && compile_is_new(compile))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "set")),
                            "'set' is empty; to set an empty map, write '${ {} }'");
    const struct template *value;
    struct header_site *before = compile->last_header_site;
    TRY(compile_template(compile, node, PLACE_TASK, &value));
    read_headers_keep(compile, before);
    task->spec = value;
    return PAWL_OK;
}

static enum pawl_error set_run(struct decide *decide, struct run *run, struct token *token,
                               const struct task *task)
{
    struct place place = {.token = token, .frame = wf_token_top(token)};
    uint32_t number;
    TRY(wf_place_dot(decide, run, place.frame->input, &place));
    TRY(wf_render_value(decide, run, &place, task->spec, &number));
    TRY(wf_journal_task(decide, run, token, EV_TASK_COMPLETED, task, bytes_of(NULL, 0)));
    wf_token_leave(token, number, task->flow);
    return PAWL_OK;
}

const struct task_kind task_set = {
    .effect = KIND_COMPUTES,
    .key = "set",
    .read = set_read,
    .run = set_run,
};
