/* do: one task after the other. The workflow itself is such a list too. */
#include "workflow/definition/read/compile.h"
#include "workflow/run/execute/advance.h"

static enum pawl_error do_read(struct compile *compile, struct bytes node, struct task *task)
{
    return compile_list(compile, node, task->index, "/do", &task->first);
}

static enum pawl_error do_run(struct decide *decide, struct run *run, struct token *token,
                              const struct task *task)
{
    (void)decide;
    (void)run;
    wf_list_begin(token, task->first, wf_token_top(token)->input);
    return PAWL_OK;
}

const struct task_kind task_workflow = {
    .effect = KIND_CONTROLS,
    .run = do_run,
};

const struct task_kind task_do = {
    .effect = KIND_COMPUTES,
    .key = "do",
    .read = do_read,
    .run = do_run,
};
