#include "programs/gateway/mcp/manual.h"

#include "programs/gateway/base/fields.h"
#include "programs/gateway/openapi/document.h"

extern const struct fragment reference_pages[], cookbook_pages[];

static const char reference_tool[] = "read_reference", cookbook_tool[] = "read_cookbook";
static const char default_page[] = "tasks";

static struct bytes page_name(const struct fragment *page)
{
    return bytes_of(page->name, strlen(page->name) - strlen(".md"));
}

static struct pairs reference_arguments(void)
{
    struct pairs arguments = {0}, schema = {0};
    uint32_t count = 0;
    while (reference_pages[count].name != NULL)
        count++;
    pack_text(pairs_add(&schema, BYTES_LITERAL("type")), "string");
    pack_text(pairs_add(&schema, BYTES_LITERAL("default")), default_page);
    pack_array(pairs_add(&schema, BYTES_LITERAL("enum")), count);
    for (uint32_t i = 0; i < count; i++)
        pack_string(&schema.packed, page_name(&reference_pages[i]));
    pairs_pack_take(&schema, pairs_add(&arguments, BYTES_LITERAL("page")));
    return arguments;
}

static void manual_tool_write(const char *name, const char *description, struct pairs arguments,
                              struct buffer *list_out)
{
    struct pairs tool = tool_begin(bytes_string(name), bytes_string(description), true);
    struct pairs schema = tool_schema_take(&arguments);
    pairs_pack_take(&schema, pairs_add(&tool, BYTES_LITERAL("inputSchema")));
    tool_write_take(&tool, list_out);
}

void manual_tools_write(struct buffer *list_out)
{
    manual_tool_write(reference_tool,
                      "Read a page of the reference of the definition language; start with "
                      "`tasks`. `authoring` describes test scenarios, `searching` queries, and "
                      "`repairing` and `repairs` the rules of retry, set, skip, move and migrate.",
                      reference_arguments(), list_out);
    manual_tool_write(cookbook_tool,
                      "Read short, tested definitions of everyday processes, such as fan-out, "
                      "polling, reminders and approvals.",
                      (struct pairs){0}, list_out);
}

bool manual_has_tool(struct bytes name)
{
    return text_is(name, reference_tool) || text_is(name, cookbook_tool);
}

/* Returns NULL after failing the request. */
static const struct fragment *reference_page_find(struct request *request,
                                                  const struct tool_call *call)
{
    const struct bytes argument = tool_argument(call, "page");
    struct bytes name = bytes_string(default_page);
    struct buffer names = {0};
    const bool is_text = argument.size == 0 || value_string(argument, &name);
    for (const struct fragment *page = reference_pages; is_text && page->name != NULL; page++)
        if (bytes_equal(page_name(page), name))
            return page;
    for (const struct fragment *page = reference_pages; page->name != NULL; page++) {
        text_append(&names, names.size > 0 ? ", " : "");
        buffer_append(&names, page->name, page_name(page).size);
    }
    request_fail(request, PAWL_E_INVALID, "the argument 'page' must be one of %.*s",
                 (int)names.size, (const char *)names.data);
    buffer_done(&names);
    return NULL;
}

void manual_tool_call(struct request *request, const struct tool_call *call)
{
    const bool is_reference = text_is(call->name, reference_tool);
    struct pairs arguments = is_reference ? reference_arguments() : (struct pairs){0};
    struct buffer known = {0}, response = {0};
    pairs_pack_take(&arguments, &known);
    const bool are_known = tool_arguments_check(request, call, buffer_bytes(&known));
    buffer_done(&known);
    if (!are_known)
        return;
    const struct fragment *page =
        is_reference ? reference_page_find(request, call) : cookbook_pages;
    if (page == NULL)
        return;
    rpc_tool_result_write(&call->rpc, CONTENT_TEXT, page->text, &response);
    mcp_reply_take(request, 200, &response);
}
