#include "proto/value/code_step.h"

#include "proto/value/value.h"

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
    return bytes_have_prefix(name_of(path), BYTES_LITERAL("pawl-"));
}
