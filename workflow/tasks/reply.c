/* call: pawl.reply: answers the signal that its branch consumed last, and passes its input on. */
#include "workflow/run/events/reply.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/large_member.h"
#include "workflow/tasks/kinds.h"

static enum pawl_error reply_read(struct compile *compile, struct bytes node, struct task *task)
{
    const struct template *reply = NULL;
    struct bytes with;
    if (compile_concurrent_loop(compile, task) != NULL)
        CHECK(compile, compile_fail(compile, node, PAWL_E_INVALID,
                                    FINDING(compile, NOT_IN_CONCURRENT_LOOP,
                                            named_string("construct", "reply")),
                                    "pawl.reply cannot be used in a 'for' with 'concurrency', "
                                    "because every item would answer the same signal; reply after "
                                    "the loop"));
    if (node_get(task->source, "with", &with))
        CHECK(compile, compile_template(compile, with, PLACE_TASK, &reply));
    compile->definition->has_reply = true;
    task->keeps_input = true;
    task->spec = reply; /* NULL: the task's input */
    return PAWL_OK;
}

static enum pawl_error reply_run(struct decide *decide, struct run *run, struct token *token,
                                 const struct task *task)
{
    struct place place = {.token = token, .frame = wf_token_top(token)};
    TRY(wf_value_get(decide, run, place.frame->input, &place.dot));
    struct bytes reply = place.dot;
    if (task->spec != NULL)
        TRY(wf_render(decide, run, &place, task->spec, &reply));
    else
        TRY(wf_small_check(decide, run, token, NULL, reply));
    if (reply.size > PUBLISH_BYTES_MAX)
        return wf_fault(decide, PROBLEM_VALIDATION,
                        "the reply has %zu bytes; the limit is %zu; nothing was sent", reply.size,
                        PUBLISH_BYTES_MAX);
    TRY(wf_journal_task(decide, run, token, EV_TASK_COMPLETED, task, bytes_of(NULL, 0)));
    TRY(wf_reply_send(decide, run, token, reply));
    wf_token_leave(token, place.frame->input, task->flow);
    return PAWL_OK;
}

const struct task_kind task_reply = {
    .effect = KIND_CONTROLS,
    .read = reply_read,
    .run = reply_run,
};
