#include "workflow/definition/calls/reads.h"

#include "proto/base/http_method.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"

static bool mcp_method_is_read(struct bytes method)
{
    static const char *const reads[] = {"tools/list",     "prompts/list",
                                        "prompts/get",    "resources/list",
                                        "resources/read", "resources/templates/list"};

    for (size_t i = 0; i < sizeof reads / sizeof *reads; i++)
        if (bytes_equal(method, bytes_string(reads[i])))
            return true;
    return false;
}

/* The connector rejects any other argument, so such a step is meant for a user's worker. */
static bool is_model_prompt(struct bytes arguments)
{
    static const char *const options[] = {"tools", "schema",    "options",
                                          "files", "sensitive", "stream"};
    if (value_map_part(arguments, BYTES_LITERAL("messages")).size == 0)
        return false;

    uint32_t known_count = 1;
    for (size_t i = 0; i < sizeof options / sizeof *options; i++)
        known_count += value_map_part(arguments, bytes_string(options[i])).size > 0;
    return known_count == node_pairs_of(arguments).left;
}

static struct bytes method_of(struct bytes arguments)
{
    return value_map_string(arguments, BYTES_LITERAL("method"));
}

/* A worker can serve a type such as `model.train`, so a prefix counts only together with the
 * arguments that its connector requires. */
bool step_is_read(struct bytes type, struct bytes arguments)
{
    if (bytes_equal(type, BYTES_LITERAL("http")) || bytes_have_prefix(type, BYTES_LITERAL("api.")))
        return http_method_is_safe(method_of(arguments));
    if (bytes_equal(type, BYTES_LITERAL("mcp")))
        return mcp_method_is_read(method_of(arguments));
    if (bytes_have_prefix(type, BYTES_LITERAL("model.")))
        return is_model_prompt(arguments);
    if (bytes_have_prefix(type, BYTES_LITERAL("sql.")))
        return value_map_part(arguments, BYTES_LITERAL("statements")).size > 0 &&
               value_map_is_true(arguments, BYTES_LITERAL("readOnly"));
    return bytes_equal(type, BYTES_LITERAL("pawl.file.read")) ||
           bytes_equal(type, BYTES_LITERAL("pawl.file.rows"));
}

bool step_is_request(struct bytes type)
{
    return bytes_have_prefix(type, BYTES_LITERAL("api.")) ||
           bytes_equal(type, BYTES_LITERAL("http")) || bytes_equal(type, BYTES_LITERAL("openapi"));
}

bool step_is_of_service(struct bytes type)
{
    return bytes_have_prefix(type, BYTES_LITERAL("api."));
}

bool step_may_be_unrepeatable(struct bytes type, struct bytes arguments)
{
    return step_is_of_service(type) && step_is_for_connector(type, arguments) &&
           !http_method_is_idempotent(method_of(arguments)) &&
           !value_map_is_true(arguments, BYTES_LITERAL("repeatable"));
}

static const struct connector_type {
    struct bytes type;       /* with a final dot, a prefix */
    const char *required[2]; /* one of these; none: the type suffices */
} connector_types[] = {
    {BYTES_INITIAL("api."), {"method", "operation"}},
    {BYTES_INITIAL("container"), {NULL}},
    {BYTES_INITIAL("http"), {NULL}},
    {BYTES_INITIAL("mail."), {"subject"}},
    {BYTES_INITIAL("mcp"), {NULL}},
    {BYTES_INITIAL("openapi"), {NULL}},
    {BYTES_INITIAL("pawl.file.write"), {NULL}},
    {BYTES_INITIAL("script"), {NULL}},
    {BYTES_INITIAL("shell"), {NULL}},
    {BYTES_INITIAL("sql."), {"statements"}},
};

static const struct connector_type *connector_type_find(struct bytes type)
{
    if (type.size == 0)
        return NULL;

#pragma GCC unroll 16 /* most types then cost one comparison with each first letter */
    for (size_t i = 0; i < sizeof connector_types / sizeof *connector_types; i++) {
        const struct bytes wanted = connector_types[i].type;
        if (wanted.data[0] == type.data[0] &&
            (wanted.data[wanted.size - 1] == '.' ? bytes_have_prefix(type, wanted)
                                                 : bytes_equal(type, wanted)))
            return &connector_types[i];
    }
    return NULL;
}

bool step_is_connector(struct bytes type)
{
    return connector_type_find(type) != NULL;
}

bool step_is_for_connector(struct bytes type, struct bytes arguments)
{
    const struct connector_type *found = connector_type_find(type);
    if (found == NULL)
        return false;

    for (size_t i = 0; i < 2 && found->required[i] != NULL; i++)
        if (value_map_part(arguments, bytes_string(found->required[i])).size > 0)
            return true;
    return found->required[0] == NULL;
}
