/* The official servers report invalid arguments as a result with `isError`, so that a model can
 * read and correct them. No field tells that result from the failure of a tool that has done half
 * of its work. Neither does the tool's schema: a server may convert "7" to 7, and run the tool.
 *
 * That leaves the text. It must start exactly as the server's own does, and name the called tool,
 * so that an error which the tool passes on does not match. Any other text has an unknown effect.
 */
#include "programs/connect/mcp/rejection.h"

#include <ctype.h>

#include "programs/connect/call/values.h"

/* In a pattern, `@` is the name of the tool, `#` is a number, and `$` is the end. */
static bool starts_like(struct bytes text, const char *pattern, struct bytes tool)
{
    for (; *pattern != '\0' && *pattern != '$'; pattern++) {
        size_t size = 0;
        if (*pattern == '@')
            size = bytes_have_prefix(text, tool) ? tool.size : 0;
        else if (*pattern != '#')
            size = text.size > 0 && text.data[0] == (uint8_t)*pattern;
        else
            while (size < text.size && isdigit(text.data[size]))
                size++;

        if (size == 0)
            return false;
        text = bytes_of(text.data + size, text.size - size);
    }
    return *pattern != '$' || text.size == 0;
}

bool result_is_rejection(struct bytes tool, struct bytes result)
{
    static const char *const patterns[] = {
        /* Python */
        "Error executing tool @: 1 validation error for @Arguments\n",
        "Error executing tool @: # validation errors for @Arguments\n", "Unknown tool: @$",
        /* TypeScript */
        "Input validation error: Invalid arguments for tool @: ",
        "MCP error -32602: Input validation error: Invalid arguments for tool @: ",
        "MCP error -32602: Tool @ not found$"};
    struct value_cursor parts = elements_of(value_map_part(result, KEY("content")));
    struct bytes first;
    if (!value_map_is_true(result, KEY("isError")) || !element_next(&parts, &first))
        return false;

    for (size_t i = 0; i < sizeof patterns / sizeof patterns[0]; i++)
        if (starts_like(value_map_string(first, KEY("text")), patterns[i], tool))
            return true;
    return false;
}
