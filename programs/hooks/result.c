#include "programs/hooks/result.h"

#include <microhttpd.h>

#include "programs/common/resources/document.h"

static const struct reply unfinished = {VERDICT_ACCEPTED, MHD_HTTP_ACCEPTED,
                                        "accepted; repeat the request to get the result"};

static struct reply result_reply(struct bytes result, struct buffer *content_out,
                                 struct pawl_diag *diag)
{
    const struct bytes output = value_member(result, "output");
    const struct bytes workflow = value_map_string(result, BYTES_LITERAL("workflowId"));
    const struct bytes status = value_map_string(result, BYTES_LITERAL("status"));
    if (output.size > 0) {
        pack_value(content_out, output);
        return (struct reply){VERDICT_ACCEPTED, MHD_HTTP_OK, "accepted"};
    }

    (void)diag_fail(diag, PAWL_E_NOT_READY, "the status of the workflow %.*s is %.*s",
                    TEXT_OF(workflow), TEXT_OF(status));
    if (value_member(result, "fault").size == 0)
        return unfinished;
    return (struct reply){VERDICT_ACCEPTED, MHD_HTTP_INTERNAL_SERVER_ERROR, "the workflow failed"};
}

struct reply result_await(struct pawl *pawl, const struct pawl_target *target, uint32_t wait_ms,
                          struct buffer *content_out, struct pawl_diag *diag)
{
    struct pawl_answer *answer = NULL;
    struct reply reply;
    const enum pawl_error error = pawl_await(pawl, target, wait_ms, &answer, diag);
    if (error == PAWL_OK) {
        struct bytes result;
        result.data = pawl_answer_msgpack(answer, &result.size);
        reply = result_reply(result, content_out, diag);
    } else if (error == PAWL_E_INCIDENT_OPEN) {
        reply = unfinished;
    } else if (error == PAWL_E_NOT_FOUND) {
        reply = (struct reply){VERDICT_ACCEPTED, MHD_HTTP_GONE, "the result is no longer kept"};
    } else {
        reply = reply_deferred(error);
    }
    pawl_answer_free(answer);
    return reply;
}
