#include "workflow/run/warnings/large_member.h"

#include <assert.h>

#include "proto/reasons/argument_notes.h"
#include "proto/value/handle.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/read/node.h"
#include "workflow/expression/expression.h"
#include "workflow/expression/large_path.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/warnings/watch.h"

enum pawl_error wf_large_stop(struct decide *decide, struct run *run, const struct token *token,
                              struct doubt doubt)
{
    assert(doubt_rule(doubt.check)->answer == DOUBT_ANSWER_NEVER);
    if (token != nullptr && token == decide->watch.token && token->frame_count > 0)
        TRY(wf_doubt_raise(decide, run, wf_run_task(run, &token->frames[token->frame_count - 1]),
                           doubt));

    const size_t begin = decide->scratch->size;
    struct bytes detail;
    doubt_describe(&doubt, decide->scratch);
    TRY(wf_scratch_take(decide, begin, &detail));

    struct doubt *large = ARENA_NEW(decide->arena, struct doubt);
    *large = doubt;
    large->id = wf_sum(wf_sum(doubt.check, doubt.subject), doubt.expression) | 1; /* never 0 */

    decide->fault = (struct fault){.problem = problem_of(PROBLEM_EXPRESSION),
                                   .is_final = true,
                                   .is_doubt = true,
                                   .large = large};
    decide->fault.problem.detail = detail;
    return PAWL_E_EXPRESSION;
}

/* Returns the innermost part of the template that has made the first large member of `value`, which
 * becomes the result of that part. Sets `name` to the nearest key around it. */
static const struct template *origin_find(const struct template *template, struct bytes *value,
                                          struct bytes *name)
{
    if (template->kind == TEMPLATE_WITHIN)
        return origin_find(&template->parts[1], value, name);
    if (template->kind != TEMPLATE_MAP && template->kind != TEMPLATE_ARRAY)
        return template;

    struct node_elements elements = node_elements_of(*value);
    for (size_t i = 0; i < template->count; i++) {
        struct bytes part = {};
        if (template->kind == TEMPLATE_MAP)
            part = value_map_part(*value, template->keys[i]);
        else
            (void)node_element_next(&elements, &part);
        if (!value_has_handle(part))
            continue;

        *name = template->kind == TEMPLATE_MAP ? template->keys[i] : *name;
        *value = part;
        return origin_find(&template->parts[i], value, name);
    }
    return template;
}

static enum pawl_error misplaced_stop(struct decide *decide, struct run *run,
                                      const struct token *token, const struct template *template,
                                      struct bytes value, struct bytes name)
{
    struct doubt doubt = {.check = DOUBT_LARGE_ARGUMENT, .argument = name};
    if (template != nullptr)
        template = origin_find(template, &value, &doubt.argument);
    if (template != nullptr && template->kind == TEMPLATE_EXPRESSION)
        doubt.expression = expression_quote(template->expression, decide->arena);
    if (value_kind_of(value) != VALUE_HANDLE)
        doubt.subject = value_large_path(value, decide->arena);
    return wf_large_stop(decide, run, token, doubt);
}

enum pawl_error wf_small_check(struct decide *decide, struct run *run, const struct token *token,
                               const struct template *template, struct bytes value)
{
    return value_has_handle(value)
               ? misplaced_stop(decide, run, token, template, value, (struct bytes){})
               : PAWL_OK;
}

static bool is_large_map(struct bytes value)
{
    struct value_handle handle;
    return value_handle(value, &handle) && handle.kind == VALUE_MAP;
}

/* The body of an OpenAPI operation is one of its `parameters`. */
static bool is_unreadable(struct bytes type, struct node_pair argument)
{
    static const char *const of_requests[] = {"method", "endpoint", "path", "query", "headers"};
    bool is_read = bytes_equal(argument.key, BYTES_LITERAL(BUSINESS_KEY));
    for (size_t i = 0; i < sizeof of_requests / sizeof *of_requests; i++)
        is_read |= step_is_request(type) && bytes_equal(argument.key, bytes_string(of_requests[i]));

    if (step_is_request(type) && bytes_equal(argument.key, BYTES_LITERAL("parameters")))
        return is_large_map(argument.value);
    return is_read && value_has_handle(argument.value);
}

enum pawl_error wf_large_arguments_check(struct decide *decide, struct run *run,
                                         const struct token *token, struct bytes type,
                                         const struct template *with, struct bytes arguments)
{
    if (!value_has_handle(arguments))
        return PAWL_OK;
    TRY(wf_whole_size_check(decide, arguments, "input of the step"));
    if (step_is_connector(type) && is_large_map(arguments))
        return wf_small_check(decide, run, token, with, arguments);
    if (!step_is_for_connector(type, arguments))
        return PAWL_OK;

    struct node_pairs pairs = node_pairs_of(arguments);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        if (is_unreadable(type, pair))
            return misplaced_stop(decide, run, token, template_member(with, pair.key), pair.value,
                                  pair.key);
    return PAWL_OK;
}

enum pawl_error wf_whole_size_check(struct decide *decide, struct bytes value, const char *what)
{
    if (value_whole_size(value) <= LARGE_VALUE_BYTES_MAX)
        return PAWL_OK;
    return wf_fault(decide, PROBLEM_EXPRESSION,
                    "the %s has more than %zu MiB with its large members; leave out those that are "
                    "not needed",
                    what, LARGE_VALUE_BYTES_MAX >> 20);
}
