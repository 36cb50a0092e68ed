#include "programs/connect/model/prompt.h"

#include "programs/connect/call/values.h"
#include "proto/value/counted.h"
#include "workflow/schema/dialect.h"
#include "workflow/schema/schema.h"

enum { DEFAULT_OUTPUT_TOKENS = 4096, SCHEMA_FUEL = 20000000, SCHEMA_ARENA_BYTES = 64 << 20 };
enum { DEFAULT_REASONING_TOKENS = 16384 }; /* the hidden reasoning counts too */

/* ---- schemas ---- */

enum pawl_error prompt_validate(struct bytes schema, struct bytes value, struct pawl_diag *diag)
{
    struct arena arena = {.limit = SCHEMA_ARENA_BYTES};
    uint64_t fuel = SCHEMA_FUEL;
    const enum pawl_error error =
        schema_hold(schema, value, &(struct schema_means){.arena = &arena, .fuel = &fuel}, diag);
    arena_done(&arena);
    return error;
}

/* `what` and `name` together name the schema in the error. */
static enum pawl_error schema_accept(struct call *call, struct bytes schema, const char *what,
                                     struct bytes name)
{
    struct arena arena = {.limit = SCHEMA_ARENA_BYTES};
    struct pawl_diag diag = {0};
    uint64_t fuel = SCHEMA_FUEL;
    if (schema.size == 0)
        return PAWL_OK;
    const enum pawl_error error =
        value_kind_of(schema) == VALUE_MAP
            ? schema_check(schema, &(struct schema_means){.arena = &arena, .fuel = &fuel}, &diag)
            : diag_fail(&diag, PAWL_E_INVALID, "it must be a map");
    arena_done(&arena);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    return call_refuse(call, "configuration", "%s '%s' is not a valid JSON Schema: %s", what,
                       call_quote(call, name), diag.text);
}

/* ---- arguments ---- */

/* Returns a member, or an empty view if it is absent or null. */
static struct bytes present(struct bytes map, const char *key)
{
    const struct bytes value = value_member(map, key);
    return value_kind_of(value) != VALUE_NULL ? value : bytes_of(NULL, 0);
}

static enum pawl_error keys_check(struct call *call, struct bytes map, const char *const *keys,
                                  const char *expected)
{
    struct bytes name, value;
    for (struct value_cursor members = members_of(map); member_next(&members, &name, &value);) {
        const char *const *key = keys;
        while (*key != NULL && !bytes_equal(name, bytes_string(*key)))
            key++;
        if (*key == NULL)
            return call_refuse(call, "configuration", "unknown argument '%s'; %s",
                               call_quote(call, name), expected);
    }
    return PAWL_OK;
}

static enum pawl_error messages_check(struct call *call, struct bytes messages)
{
    struct value_cursor elements = elements_of(messages);
    struct bytes message;
    if (element_count(messages) == 0)
        return call_refuse(call, "configuration",
                           "'messages' must be a list with at least one { role, content }");
    for (uint32_t i = 0; element_next(&elements, &message); i++) {
        const struct bytes role = value_map_string(message, KEY("role"));
        if (role.size == 0)
            return call_refuse(call, "configuration", "messages[%u] must be a map with a 'role'",
                               i);
        /* A misspelt field gives null, and a lenient server would answer without the question. */
        if ((bytes_equal(role, KEY("user")) || bytes_equal(role, KEY("system"))) &&
            present(message, "content").size == 0)
            return call_refuse(call, "configuration",
                               "the 'content' of messages[%u] is missing or null", i);
    }
    return PAWL_OK;
}

/* A tool is a function, alone or in the wrapper that the protocol has around it. */
static struct bytes function_of(struct bytes tool)
{
    const struct bytes wrapped = value_member(tool, "function");
    return wrapped.size > 0 ? wrapped : tool;
}

struct bytes prompt_tool(const struct prompt *prompt, struct bytes name)
{
    struct bytes tool;
    for (struct value_cursor tools = elements_of(prompt->tools); element_next(&tools, &tool);)
        if (bytes_equal(value_map_string(function_of(tool), KEY("name")), name))
            return function_of(tool);
    return bytes_of(NULL, 0);
}

static enum pawl_error tools_check(struct call *call, const struct prompt *prompt)
{
    struct value_cursor tools = elements_of(prompt->tools);
    struct bytes tool;
    if (prompt->tools.size > 0 && value_kind_of(prompt->tools) != VALUE_ARRAY)
        return call_refuse(call, "configuration", "'tools' must be a list");
    for (uint32_t i = 0; element_next(&tools, &tool); i++) {
        const struct bytes function = function_of(tool);
        const struct bytes name = value_map_string(function, KEY("name"));
        if (name.size == 0)
            return call_refuse(call, "configuration", "tools[%u] must be a map with a 'name'", i);
        if (prompt_tool(prompt, name).data != function.data)
            return call_refuse(call, "configuration", "two tools have the name '%s'",
                               call_quote(call, name));
        TRY(keys_check(call, function, NAMES("name", "description", "parameters", "strict"),
                       "a tool has name, description, parameters and strict"));
        TRY(schema_accept(call, present(function, "parameters"), "'parameters' of the tool", name));
    }
    return PAWL_OK;
}

static enum pawl_error stream_check(struct call *call, const struct prompt *prompt)
{
    const struct bytes stream = present(call->arguments, "stream");
    if (stream.size > 0 && value_kind_of(stream) != VALUE_BOOL)
        return call_refuse(call, "configuration", "'stream' must be true or false");
    if (prompt->is_streamed && call->privacy != PRIVACY_NONE)
        return call_refuse(call, "configuration",
                           "a 'sensitive' step cannot 'stream'; no request was sent");
    return PAWL_OK;
}

enum pawl_error prompt_read(struct call *call, struct prompt *prompt_out)
{
    *prompt_out = (struct prompt){.messages = present(call->arguments, "messages"),
                                  .tools = present(call->arguments, "tools"),
                                  .schema = present(call->arguments, "schema"),
                                  .options = present(call->arguments, "options"),
                                  .is_streamed = value_map_is_true(call->arguments, KEY("stream"))};
    const char *reserved = provider_reserved_option(prompt_out->options);
    TRY(keys_check(
        call, call->arguments,
        NAMES("messages", "tools", "schema", "options", "files", "sensitive", "stream"),
        "a model step has messages, tools, schema, options, files, sensitive and stream"));
    TRY(stream_check(call, prompt_out));
    TRY(messages_check(call, prompt_out->messages));
    TRY(tools_check(call, prompt_out));
    if (prompt_out->options.size > 0 && value_kind_of(prompt_out->options) != VALUE_MAP)
        return call_refuse(call, "configuration", "'options' must be a map");
    if (reserved != NULL)
        return call_refuse(call, "configuration", "'options' cannot set '%s'", reserved);
    return schema_accept(call, prompt_out->schema, "the argument", KEY("schema"));
}

/* ---- request bodies ---- */

static void function_pack(struct bytes function, struct buffer *out)
{
    struct bytes name, value;
    const struct counted map = counted_map(out);
    for (struct value_cursor members = members_of(function);
         member_next(&members, &name, &value);) {
        pack_string(out, name);
        if (bytes_equal(name, KEY("parameters")))
            schema_standard_pack(value, out);
        else
            pack_value(out, value);
    }
    counted_close(map);
}

static void tools_pack(struct call *call, struct bytes tools, struct buffer *out)
{
    struct bytes tool;
    pack_text(out, "tools");
    pack_array(out, element_count(tools));
    for (struct value_cursor elements = elements_of(tools); element_next(&elements, &tool);) {
        const struct bytes function = map_overlay(&call->arena, value_empty_map, function_of(tool));
        out->is_failed |= function.data == NULL;
        pack_map(out, 2);
        pack_pair_string(out, "type", KEY("function"));
        pack_text(out, "function");
        function_pack(function, out);
    }
}

static void format_pack(struct bytes schema, struct buffer *out)
{
    pack_text(out, "response_format");
    pack_map(out, 2);
    pack_pair_string(out, "type", KEY("json_schema"));
    pack_text(out, "json_schema");
    pack_map(out, 2);
    pack_pair_string(out, "name", KEY("value"));
    pack_text(out, "schema");
    schema_standard_pack(schema, out);
}

/* A stream has the usage only on request. */
static void stream_pack(struct buffer *out)
{
    pack_text(out, "stream");
    pack_bool(out, true);
    pack_text(out, "stream_options");
    pack_map(out, 1);
    pack_text(out, "include_usage");
    pack_bool(out, true);
}

/* Removes max_tokens from a body. That of `options` becomes max_completion_tokens, unless they have
 * both. */
static struct bytes limit_rename(struct arena *arena, struct bytes body, struct bytes options)
{
    const struct bytes limit = value_member(options, "max_tokens");
    const bool is_renamed = limit.size > 0 && present(options, "max_completion_tokens").size == 0;
    struct buffer change = {0};
    const struct counted map = counted_map(&change);
    pack_text(&change, "max_tokens");
    pack_null(&change);
    if (is_renamed) {
        pack_text(&change, "max_completion_tokens");
        pack_value(&change, limit);
    }
    counted_close(map);

    const struct bytes over = arena_take(arena, &change);
    return over.data != NULL ? map_overlay(arena, body, over) : over;
}

struct bytes prompt_body(struct call *call, const struct prompt *prompt,
                         const struct provider *provider, bool is_reasoning)
{
    /* Some servers reject an empty list of tools, and some reject the two limits together. */
    const bool has_tools = element_count(prompt->tools) > 0;
    const bool needs_limit = present(provider->options, "max_completion_tokens").size == 0 &&
                             present(prompt->options, "max_completion_tokens").size == 0;
    struct buffer body = {0};
    const struct counted map = counted_map(&body);
    pack_pair_string(&body, "model", bytes_string(provider->model));
    pack_text(&body, "messages");
    pack_value(&body, prompt->messages);
    if (has_tools)
        tools_pack(call, prompt->tools, &body);
    if (prompt->schema.size > 0 && !prompt->is_format_rejected)
        format_pack(prompt->schema, &body);
    if (prompt->is_streamed)
        stream_pack(&body);
    if (needs_limit && is_reasoning)
        pack_pair_unsigned(&body, "max_completion_tokens", DEFAULT_REASONING_TOKENS);
    else if (needs_limit)
        pack_pair_unsigned(&body, "max_tokens", DEFAULT_OUTPUT_TOKENS);
    counted_close(map);

    const struct bytes layers[] = {provider->options, prompt->options};
    struct bytes merged = arena_take(&call->arena, &body);
    for (size_t i = 0; i < sizeof layers / sizeof *layers; i++) {
        merged = map_overlay(&call->arena, merged, layers[i]);
        if (is_reasoning)
            merged = limit_rename(&call->arena, merged, layers[i]);
    }
    return merged;
}

struct bytes prompt_format_option(const struct prompt *prompt, const struct provider *provider)
{
    const struct bytes own = value_member(prompt->options, "response_format");

    return own.size > 0 ? own : value_member(provider->options, "response_format");
}

/* ---- further messages ---- */

/* Returns the message with `text` after its content, which is a string or a list of parts. */
static struct bytes content_append(struct arena *arena, struct bytes message, struct bytes text)
{
    const struct bytes content = value_member(message, "content");
    const struct value_cursor parts = elements_of(content);
    struct buffer change = {0};
    struct bytes start = {0};
    pack_map(&change, 1);
    pack_text(&change, "content");

    if (value_string(content, &start)) {
        pack_string_head(&change, (uint32_t)(start.size + strlen("\n\n") + text.size));
        buffer_append(&change, start.data, start.size);
        buffer_append(&change, "\n\n", strlen("\n\n"));
        buffer_append(&change, text.data, text.size);
    } else {
        pack_array(&change, element_count(content) + 1);
        buffer_append(&change, parts.at, (size_t)(parts.end - parts.at));
        pack_map(&change, 2);
        pack_pair_string(&change, "type", KEY("text"));
        pack_pair_string(&change, "text", text);
    }

    const struct bytes over = arena_take(arena, &change);
    return over.data != NULL ? map_overlay(arena, message, over) : over;
}

/* Some servers reject a second message of the system, or two of the user in a row. */
enum pawl_error prompt_state_schema(struct call *call, struct prompt *prompt)
{
    static const char request[] =
        "Give your final answer without Markdown, as only JSON that matches this schema: ";
    struct buffer text = {0}, messages = {0};
    struct bytes message, last = {0};
    buffer_append(&text, request, strlen(request));
    value_text_append(prompt->schema, &text);

    EACH_ELEMENT (message, prompt->messages)
        if (bytes_equal(value_map_string(message, KEY("role")), KEY("user")))
            last = message;

    const struct counted list = counted_array(&messages);
    EACH_ELEMENT (message, prompt->messages) {
        if (message.data == last.data)
            message = content_append(&call->arena, message, buffer_bytes(&text));
        messages.is_failed |= message.data == NULL;
        pack_value(&messages, message);
    }
    if (last.size == 0) {
        pack_map(&messages, 2);
        pack_pair_string(&messages, "role", KEY("user"));
        pack_pair_string(&messages, "content", buffer_bytes(&text));
    }
    counted_close(list);

    messages.is_failed |= text.is_failed;
    buffer_done(&text);
    prompt->messages = arena_take(&call->arena, &messages);
    return prompt->messages.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error prompt_correct(struct call *call, struct prompt *prompt, struct bytes message,
                               const char *reason)
{
    static const char
        before[] = "That answer is invalid: ",
        after[] = ". Answer again without Markdown, with only JSON that matches this schema: ";
    const struct value_cursor earlier = elements_of(prompt->messages);
    struct buffer text = {0}, messages = {0};
    buffer_append(&text, before, strlen(before));
    utf8_repair(bytes_string(reason), &text);
    buffer_append(&text, after, strlen(after));
    value_text_append(prompt->schema, &text);
    pack_array(&messages, element_count(prompt->messages) + 2);
    buffer_append(&messages, earlier.at, (size_t)(earlier.end - earlier.at));
    pack_value(&messages, message);
    pack_map(&messages, 2);
    pack_pair_string(&messages, "role", KEY("user"));
    pack_pair_string(&messages, "content", buffer_bytes(&text));
    messages.is_failed |= text.is_failed;
    buffer_done(&text);
    prompt->messages = arena_take(&call->arena, &messages);
    return prompt->messages.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
