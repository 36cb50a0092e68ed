#include "workflow/run/eval/ask.h"

#include "proto/value/handle.h"
#include "workflow/expression/large_path.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/heavy.h"

enum pawl_error wf_ask(struct decide *decide, const struct expression *expression,
                       struct asked asked, struct bytes *answer_out, bool *is_given_out)
{
    const struct evaluation evaluation = {.namespace_name = asked.namespace_name,
                                          .expression = expression,
                                          .input = asked.value,
                                          .large_path = asked.large_path};
    const uint64_t fuel = decide->fuel_spent < DECIDE_FUEL ? EXPRESSION_FUEL : QUESTION_FUEL;
    struct pawl_diag diag;
    enum pawl_error error = wf_light_get(decide, &evaluation, fuel, answer_out, &diag);
    if (error == PAWL_E_LIMIT)
        error = wf_heavy_get(decide, &evaluation, answer_out, &diag);
    *is_given_out = error == PAWL_OK && !value_has_handle(*answer_out);
    if (error == PAWL_OK && !*is_given_out && asked.large_path != NULL)
        *asked.large_path = value_large_path(*answer_out, decide->arena);

    /* The search for the path has a limit of its own. */
    const bool needs_large = error == PAWL_E_LARGE || (error == PAWL_OK && !*is_given_out);
    if (needs_large && asked.large_path != NULL && asked.large_path->size == 0)
        *asked.large_path = BYTES_LITERAL(".");
    return error == PAWL_E_EXPRESSION || error == PAWL_E_LARGE ? PAWL_OK : error;
}

enum pawl_error wf_ask_text(struct decide *decide, struct bytes text, struct asked asked,
                            struct bytes *answer_out, bool *is_given_out)
{
    const struct expression *expression;
    *is_given_out = false;
    const enum pawl_error error =
        text_cache_get(engine_texts(decide->engine), text, decide->arena, &expression);
    if (error != PAWL_OK)
        return error == PAWL_E_NO_MEMORY ? error : PAWL_OK;
    return wf_ask(decide, expression, asked, answer_out, is_given_out);
}
