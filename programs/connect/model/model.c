#include "programs/connect/model/model.h"

#include "programs/connect/model/completion.h"

/* Returns PAWL_E_INVALID with a reason if the answer does not match the prompt's schema. */
static enum pawl_error ask(struct call *call, struct provider *provider,
                           const struct prompt *prompt, struct usage *usage,
                           struct completion *completion_out, struct pawl_diag *reason)
{
    const struct bytes body = prompt_body(call, prompt, provider);
    struct bytes response;
    if (body.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(provider_post(call, provider, body, &response));
    const struct usage used = completion_usage(response);
    provider->input_tokens += used.input_tokens;
    provider->output_tokens += used.output_tokens;
    usage->input_tokens += used.input_tokens;
    usage->output_tokens += used.output_tokens;
    usage->total_tokens += used.total_tokens;
    TRY(completion_read(call, response, completion_out));
    if (prompt->schema.size == 0 || completion_out->tool_calls.size > 0)
        return PAWL_OK;
    return completion_parse(call, completion_out->text, prompt->schema, &completion_out->value,
                            reason);
}

enum pawl_error model_run(struct call *call, struct provider *provider, struct buffer *output)
{
    struct prompt prompt;
    struct completion completion = {0};
    struct usage usage = {0};
    struct pawl_diag reason = {0};
    TRY(prompt_read(call, &prompt));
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
