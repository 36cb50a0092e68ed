#include "proto/value/code_step.h"

#include <stdio.h>

#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/value/value.h"

#define PREFIX "pawl-"

bool code_is_generated(struct bytes definition)
{
    const struct bytes document = value_map_part(definition, BYTES_LITERAL("document"));
    const struct bytes metadata = value_map_part(document, BYTES_LITERAL("metadata"));
    return value_kind_of(value_map_part(metadata, BYTES_LITERAL("pawl-code"))) == VALUE_MAP;
}

static struct bytes name_of(struct bytes path)
{
    size_t start = path.size;
    while (start > 0 && path.data[start - 1] != '/')
        start--;
    return start > 0 ? bytes_of(path.data + start, path.size - start) : path;
}

bool code_is_scaffolding(struct bytes path)
{
    return bytes_have_prefix(name_of(path), BYTES_LITERAL(PREFIX));
}

bool code_position_read(struct code_position *position, struct bytes value)
{
    const struct bytes source =
        utf8_cut(value_map_string(value, BYTES_LITERAL("source")), CODE_SOURCE_BYTES - 1);
    if (source.size == 0 || value_map_part(value, BYTES_LITERAL("sequence")).size == 0 ||
        value_map_part(value, BYTES_LITERAL("fence")).size == 0)
        return false;
    *position = (struct code_position){.is_code = true};
    memcpy(position->source, source.data, source.size);
    return true;
}

bool code_position_follow(struct code_position *position, struct bytes event, struct bytes path,
                          struct bytes value)
{
    const bool is_first = !position->is_code && bytes_equal(path, BYTES_LITERAL(CODE_STEP_PATH));
    position->is_code |= is_first;
    return (bytes_equal(event, BYTES_LITERAL("step-completed")) && code_is_scaffolding(path) &&
            code_position_read(position, value)) ||
           is_first;
}

struct bytes code_label(struct bytes path, const char *remark, char out[CODE_LABEL_BYTES])
{
    const struct bytes name = utf8_cut(name_of(path), NAME_BYTES_MAX);
    const size_t skipped = code_is_scaffolding(path) ? strlen(PREFIX) : 0;
    const bool has_remark = remark[0] != '\0';
    if (name.size == 0)
        return name;
    snprintf(out, CODE_LABEL_BYTES, "%.*s%s%s%s", (int)(name.size - skipped),
             (const char *)name.data + skipped, has_remark ? " (" : "", remark,
             has_remark ? ")" : "");
    return bytes_string(out);
}
