#include "workflow/run/warnings/result_doubt.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/warnings/watch.h"

static enum pawl_error warning_add(struct decide *decide, enum doubt_check check,
                                   struct journal_event *event)
{
    const size_t begin = decide->scratch->size;
    buffer_append(decide->scratch, event->warning.data, event->warning.size);
    buffer_append(decide->scratch, "\n", event->warning.size > 0);
    doubt_describe(&(struct doubt){.check = check}, decide->scratch);
    return wf_scratch_take(decide, begin, &event->warning);
}

enum pawl_error wf_result_doubt_keep(struct decide *decide, struct token *token, struct bytes doubt,
                                     struct journal_event *event)
{
    const enum doubt_check check = doubt_unpack(doubt).check;
    if (!doubt_is_about_result(check)) /* a later release may know more checks */
        return PAWL_OK;
    if (decide->context->level < LEVEL_DOUBTS)
        return warning_add(decide, check, event);

    event->doubt = token->row.result_doubt = doubt;
    token->row.doubted_result = event->value_number;
    return PAWL_OK;
}

enum pawl_error wf_result_doubt_raise(struct decide *decide, struct run *run, struct token *token,
                                      const struct task *task)
{
    assert(token->move.kind == MOVE_LEAVE && token->row.result_doubt.size > 0);

    const struct doubt reported = doubt_unpack(token->row.result_doubt);
    if (token->move.value == token->row.doubted_result)
        TRY(wf_doubt_raise(decide, run, task,
                           (struct doubt){.check = reported.check, .subject = reported.subject}));

    token->row.result_doubt = bytes_of(NULL, 0);
    token->row.doubted_result = 0;
    return PAWL_OK;
}
