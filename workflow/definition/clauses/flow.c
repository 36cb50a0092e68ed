#include "workflow/definition/clauses/flow.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

enum pawl_error compile_flow(struct compile *compile, struct bytes node, struct flow *flow_out)
{
    struct bytes text;
    TRY(node_want_string(compile, node, "'then'", &text));
    if (text.size == 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "then")),
                            "'then' is empty; it must be continue, exit, end or a task's name");
    struct flow flow = {.kind = FLOW_TASK, .name = text};
    if (bytes_equal(text, BYTES_LITERAL("continue")))
        flow.kind = FLOW_CONTINUE;
    else if (bytes_equal(text, BYTES_LITERAL("exit")))
        flow.kind = FLOW_EXIT;
    else if (bytes_equal(text, BYTES_LITERAL("end")))
        flow.kind = FLOW_END;
    *flow_out = flow;
    if (flow.kind == FLOW_END && compile->task != NULL &&
        compile_concurrent_loop(compile, compile->task) != NULL)
        return compile_fail(
            compile, node, PAWL_E_INVALID,
            FINDING(compile, NOT_IN_CONCURRENT_LOOP, named_string("construct", "end")),
            "'then: end' cannot be used in a 'for' with 'concurrency', because it "
            "would abandon the other items; use 'exit', or raise an error");
    if (flow.kind != FLOW_TASK)
        return PAWL_OK;
    struct pending_flow *pending = ARENA_NEW(compile->arena, struct pending_flow);
    *pending = (struct pending_flow){.flow = flow_out, .next = compile->flows};
    compile->flows = pending;
    return PAWL_OK;
}

static enum pawl_error flow_resolve(struct compile *compile, uint32_t first, struct flow *flow)
{
    for (uint32_t i = first; i != 0; i = compile->tasks[i]->next)
        if (bytes_equal(compile->tasks[i]->name, flow->name)) {
            flow->task = i;
            return PAWL_OK;
        }
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (uint32_t i = first; i != 0; i = compile->tasks[i]->next)
        suggestion_offer(&suggestion, flow->name, compile->tasks[i]->name);
    /* The name is the content of its node: the nearest node before it is the node itself. */
    return compile_fail(compile, flow->name, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_TASK, named_text("name", flow->name),
                                named_string("suggestion", suggestion.word)),
                        "'then' names '%.*s', which is not a task of the same list%s",
                        TEXT_OF(flow->name), suggestion.text);
}

enum pawl_error compile_flows_resolve(struct compile *compile, uint32_t first)
{
    struct pending_flow *oldest = NULL; /* what is wrong first is told */
    while (compile->flows != NULL) {
        struct pending_flow *newest = compile->flows;
        compile->flows = newest->next;
        newest->next = oldest;
        oldest = newest;
    }
    for (; oldest != NULL; oldest = oldest->next)
        CHECK(compile, flow_resolve(compile, first, oldest->flow));
    return PAWL_OK;
}
