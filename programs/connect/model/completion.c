#include "programs/connect/model/completion.h"

#include <ctype.h>

#include "programs/connect/call/values.h"
#include "programs/connect/model/finish.h"
#include "programs/connect/model/message_text.h"
#include "proto/base/limits.h"
#include "proto/value/counted.h"

/* ---- the response ---- */

static uint64_t count_of(struct bytes usage, const char *key)
{
    int64_t count;
    return value_integer(value_member(usage, key), &count) && count > 0 && count <= UINT32_MAX
               ? (uint64_t)count
               : 0;
}

struct usage completion_usage(struct bytes response)
{
    const struct bytes usage = value_member(response, "usage");
    const uint64_t input = count_of(usage, "prompt_tokens");
    const uint64_t output = count_of(usage, "completion_tokens");
    const uint64_t total = count_of(usage, "total_tokens");
    return (struct usage){input, output, total > input + output ? total : input + output};
}

static enum pawl_error finish_check(struct call *call, struct bytes reason)
{
    const char *type = pawl_task_type(call->task);
    if (finish_is_complete(reason))
        return PAWL_OK;
    if (bytes_equal(reason, KEY("length")))
        return call_refuse(call, "runtime",
                           "the answer of %s was truncated at the token limit; raise 'max_tokens' "
                           "in 'options', or shorten the messages",
                           type);
    if (bytes_equal(reason, KEY("content_filter")))
        return call_refuse(call, "runtime", "a content filter stopped the answer of %s", type);
    return call_fail(call, "communication", "%s did not finish its answer: the reason is '%s'",
                     type, call_quote(call, reason));
}

static bool is_blank(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (!isspace(text.data[i]))
            return false;
    return true;
}

static bool are_tool_calls(struct bytes list)
{
    struct bytes one;
    for (struct value_cursor calls = elements_of(list); element_next(&calls, &one);)
        if (value_kind_of(value_member(one, "id")) != VALUE_STRING ||
            value_map_string(value_member(one, "function"), KEY("name")).size == 0)
            return false;
    return value_kind_of(list) == VALUE_ARRAY || value_kind_of(list) == VALUE_NULL;
}

enum pawl_error completion_read(struct call *call, struct bytes response,
                                struct completion *completion_out)
{
    const char *type = pawl_task_type(call->task);
    struct value_cursor choices = elements_of(value_member(response, "choices"));
    struct bytes choice = {0};
    (void)element_next(&choices, &choice);
    const struct bytes message = value_member(choice, "message");
    const struct bytes tool_calls = value_member(message, "tool_calls");
    const struct bytes refusal = value_map_string(message, KEY("refusal"));
    *completion_out =
        (struct completion){.message = message,
                            .text = message_text(&call->arena, message),
                            .finish_reason = value_map_string(choice, KEY("finish_reason"))};
    if (completion_out->text.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(finish_check(call, completion_out->finish_reason));
    if (value_kind_of(message) != VALUE_MAP || !are_tool_calls(tool_calls))
        return call_fail(call, "communication", "the response of %s is not a chat completion: %s",
                         type, call_quote(call, json_text_of(&call->arena, response)));
    if (refusal.size > 0)
        return call_refuse(call, "runtime", "%s declined to answer: %s", type,
                           call_quote(call, refusal));
    if (element_count(tool_calls) > 0)
        completion_out->tool_calls = tool_calls;
    else if (is_blank(completion_out->text))
        return call_fail(call, "runtime", "the answer of %s is empty", type);
    return PAWL_OK;
}

enum pawl_error completion_parse(struct call *call, struct bytes text, struct bytes schema,
                                 struct bytes *value_out, struct pawl_diag *reason)
{
    /* The value must still fit when it is nested in the result. */
    static const struct value_limits limits = {VALUE_BYTES_MAX, VALUE_DEPTH_MAX - 3, UINT32_MAX};
    struct pawl_diag diag = {0};
    enum pawl_error error = json_value_of(&call->arena, text, &limits, value_out, &diag);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        return diag_fail(reason, PAWL_E_INVALID, "not JSON: %s", diag.text);
    if (error == PAWL_OK && value_kind_of(schema) != VALUE_NULL)
        error = prompt_validate(schema, *value_out, &diag);
    return error == PAWL_OK || error == PAWL_E_NO_MEMORY
               ? error
               : diag_fail(reason, PAWL_E_INVALID, "%s", diag.text);
}

/* ---- the result ---- */

/* Returns PAWL_E_INVALID with a sentence for the model. */
static enum pawl_error arguments_read(struct call *call, const struct prompt *prompt,
                                      struct bytes function, struct bytes *arguments_out,
                                      struct pawl_diag *diag)
{
    const struct bytes tool = prompt_tool(prompt, value_map_string(function, KEY("name")));
    const struct bytes given = value_member(function, "arguments");
    struct pawl_diag reason = {0};
    struct bytes text = {0};
    if (tool.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "there is no tool with this name");
    /* Some servers send an object instead of its text, or nothing for no arguments. */
    if (!value_string(given, &text) && value_kind_of(given) != VALUE_NULL &&
        (text = json_text_of(&call->arena, given)).data == NULL)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error =
        completion_parse(call, text.size > 0 ? text : KEY("{}"), value_member(tool, "parameters"),
                         arguments_out, &reason);
    if (error == PAWL_E_INVALID)
        return diag_fail(diag, error, "invalid arguments: %s", reason.text);
    if (error == PAWL_OK && value_kind_of(*arguments_out) != VALUE_MAP)
        return diag_fail(diag, PAWL_E_INVALID, "invalid arguments: not a JSON object");
    return error;
}

static enum pawl_error tool_call_pack(struct call *call, const struct prompt *prompt,
                                      struct bytes tool_call, struct buffer *out)
{
    const struct bytes function = value_member(tool_call, "function");
    struct pawl_diag diag = {0};
    struct bytes arguments = {0};
    const enum pawl_error error = arguments_read(call, prompt, function, &arguments, &diag);
    if (error != PAWL_OK && error != PAWL_E_INVALID)
        return error;
    pack_map(out, 3);
    pack_pair_string(out, "id", value_map_string(tool_call, KEY("id")));
    pack_pair_string(out, "name", value_map_string(function, KEY("name")));
    pack_text(out, error == PAWL_OK ? "arguments" : "error");
    if (error == PAWL_OK)
        pack_value(out, arguments);
    else /* a long reason may have been cut inside a character */
        pack_string(out, bytes_of(diag.text, utf8_valid_size(bytes_string(diag.text))));
    return PAWL_OK;
}

/* `one` is an element of `tool_calls`. Some servers give all calls one ID, or an empty one. */
static bool repeats_earlier_call(struct bytes tool_calls, struct bytes one)
{
    const struct bytes id = value_map_string(one, KEY("id"));
    struct bytes earlier;

    for (struct value_cursor rest = elements_of(tool_calls);
         id.size > 0 && element_next(&rest, &earlier) && earlier.data != one.data;)
        if (bytes_equal(value_map_string(earlier, KEY("id")), id) &&
            bytes_equal(value_member(earlier, "function"), value_member(one, "function")))
            return true;
    return false;
}

enum pawl_error completion_pack(struct call *call, const struct prompt *prompt,
                                const struct completion *completion, const struct usage *usage,
                                struct buffer *out)
{
    struct value_cursor tool_calls = elements_of(completion->tool_calls);
    const struct counted map = counted_map(out);
    pack_text(out, "message");
    pack_value(out, completion->message);
    pack_pair_string(out, "text", completion->text);
    if (completion->value.size > 0) {
        pack_text(out, "value");
        pack_value(out, completion->value);
    }
    pack_text(out, "toolCalls");
    const struct counted list = counted_array(out);
    for (struct bytes one; element_next(&tool_calls, &one);)
        if (!repeats_earlier_call(completion->tool_calls, one))
            TRY(tool_call_pack(call, prompt, one, out));
    counted_close(list);
    pack_pair_string(out, "finishReason", completion->finish_reason);
    pack_text(out, "usage");
    pack_map(out, 3);
    pack_pair_unsigned(out, "inputTokens", usage->input_tokens);
    pack_pair_unsigned(out, "outputTokens", usage->output_tokens);
    pack_pair_unsigned(out, "totalTokens", usage->total_tokens);
    counted_close(map);
    return PAWL_OK;
}
