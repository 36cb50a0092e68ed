#include "programs/connect/model/model.h"

#include "programs/connect/model/attachment.h"
#include "programs/connect/model/completion.h"
#include "programs/connect/model/relay.h"
#include "programs/connect/model/unwrap.h"

/* max_tokens comes first, because a server that does not know its successor would ignore that, and
 * answer without a limit. */
static enum pawl_error post(struct call *call, struct provider *provider,
                            const struct prompt *prompt, bool is_reasoning,
                            struct bytes *response_out)
{
    const struct bytes body = prompt_body(call, prompt, provider, is_reasoning);
    if (body.data == NULL)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error = provider_post(call, provider, body, response_out);
    if (error != PAWL_E_UNSUPPORTED || is_reasoning)
        return error;
    TRY(post(call, provider, prompt, true, response_out));
    provider->has_rejected_max_tokens = true;
    return PAWL_OK;
}

/* A provider can reject one schema and take another, so only this step omits the format. */
static enum pawl_error post_adapting(struct call *call, struct provider *provider,
                                     struct prompt *prompt, struct bytes *response_out)
{
    const bool has_own_format = prompt->schema.size > 0 && !prompt->is_format_rejected &&
                                prompt_format_option(prompt, provider).size == 0;
    const enum pawl_error error =
        post(call, provider, prompt, provider->has_rejected_max_tokens, response_out);
    if (error != PAWL_E_EXPRESSION || !has_own_format ||
        !provider_may_reject_format(call, *response_out) || !call_can_repeat(call))
        return error;

    call->response = (struct step_response){0};
    call->problem = (struct pawl_problem){0};
    prompt->is_format_rejected = true;
    TRY(prompt_state_schema(call, prompt));
    return post(call, provider, prompt, provider->has_rejected_max_tokens, response_out);
}

/* Returns PAWL_E_INVALID with a reason if the answer does not match the prompt's schema. */
static enum pawl_error ask(struct call *call, struct provider *provider, struct prompt *prompt,
                           struct usage *usage, struct completion *completion_out,
                           struct pawl_diag *reason)
{
    struct bytes response = {0};
    TRY(post_adapting(call, provider, prompt, &response));
    const struct usage used = completion_usage(response);
    provider->input_tokens += used.input_tokens;
    provider->output_tokens += used.output_tokens;
    usage->input_tokens += used.input_tokens;
    usage->output_tokens += used.output_tokens;
    usage->total_tokens += used.total_tokens;
    TRY(completion_read(call, response, completion_out));
    if (prompt->is_streamed && !call->has_streamed) /* the server has answered in one piece */
        relay_text(call, completion_out->text);
    if (prompt->schema.size == 0 || completion_out->tool_calls.size > 0)
        return PAWL_OK;
    return completion_parse(call, answer_unwrap(completion_out->text), prompt->schema,
                            &completion_out->value, reason);
}

enum pawl_error model_run(struct call *call, struct provider *provider, struct buffer *output)
{
    struct prompt prompt;
    struct completion completion = {0};
    struct usage usage = {0};
    struct pawl_diag reason = {0};
    if (!login_admit(provider->login, call))
        return PAWL_E_NOT_READY;
    TRY(prompt_read(call, &prompt));
    TRY(attachments_add(call, &prompt.messages));

    const struct bytes format = prompt_format_option(&prompt, provider);
    if (prompt.schema.size > 0 && format.size > 0 && value_member(format, "json_schema").size == 0)
        TRY(prompt_state_schema(call, &prompt));

    enum pawl_error error = ask(call, provider, &prompt, &usage, &completion, &reason);
    if (error == PAWL_E_INVALID) {
        TRY(prompt_correct(call, &prompt, completion.message, reason.text));
        error = ask(call, provider, &prompt, &usage, &completion, &reason);
    }
    if (error == PAWL_E_INVALID)
        return call_fail(call, "validation",
                         "two answers of %s did not match 'schema' (%s); the last one was: %s",
                         provider->type, reason.text, call_quote(call, completion.text));
    TRY(error);
    return completion_pack(call, &prompt, &completion, &usage, output);
}
