#include "programs/connect/model/message_text.h"

#include "programs/common/resources/document.h"
#include "programs/connect/call/values.h"

/* The content is a string, or a list of parts of which some are text. */
struct bytes message_text(struct arena *arena, struct bytes message)
{
    const struct bytes content = value_member(message, "content");
    struct buffer joined = {0};
    struct bytes text, part;
    if (value_string(content, &text))
        return text;
    for (struct value_cursor parts = elements_of(content); element_next(&parts, &part);) {
        text = value_map_string(part, KEY("text"));
        if (bytes_equal(value_map_string(part, KEY("type")), KEY("text")))
            buffer_append(&joined, text.data, text.size);
    }
    return arena_take(arena, &joined);
}
