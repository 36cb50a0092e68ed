#include "proto/text/yaml_tag.h"

#include "proto/text/yaml_scalar.h"

#define CORE     "tag:yaml.org,2002:"
#define KIND(at) (1u << (at))

static const struct tag {
    const char *name;
    unsigned kinds; /* of enum value_kind */
} tags[] = {
    {"!", KIND(VALUE_STRING) | KIND(VALUE_ARRAY) | KIND(VALUE_MAP)},
    {CORE "str", KIND(VALUE_STRING)},
    {CORE "timestamp", KIND(VALUE_STRING)},
    {CORE "int", KIND(VALUE_INTEGER) | KIND(VALUE_UNSIGNED)},
    {CORE "float", KIND(VALUE_INTEGER) | KIND(VALUE_UNSIGNED) | KIND(VALUE_FLOAT)},
    {CORE "bool", KIND(VALUE_BOOL)},
    {CORE "null", KIND(VALUE_NULL)},
    {CORE "seq", KIND(VALUE_ARRAY)},
    {CORE "map", KIND(VALUE_MAP)},
};

static const char unsupported[] =
    "unsupported tag; the supported tags are !!str, !!int, !!float, !!bool, !!null, !!timestamp, "
    "!!seq and !!map; quote a string that starts with '!'";
static const char mismatch[] = "the value does not have the type that its tag names";

/* Returns 0 for an unknown tag. */
static unsigned kinds_of(const char *tag)
{
    for (size_t i = 0; i < sizeof tags / sizeof tags[0]; i++)
        if (strcmp(tag, tags[i].name) == 0)
            return tags[i].kinds;
    return 0;
}

const char *yaml_tag_apply(const char *tag, struct yaml_scalar *scalar)
{
    if (tag == NULL)
        return NULL;
    const unsigned kinds = kinds_of(tag);
    if (kinds == 0)
        return unsupported;
    /* In `if: ! .ready`, the author means a negation, which this tag would drop silently. */
    if (strcmp(tag, "!") == 0 && scalar->is_plain)
        return "'!' is a YAML tag here; write !!str, or quote a string that starts with '!'";
    scalar->is_plain = (kinds & KIND(VALUE_STRING)) == 0;
    if (!scalar->is_plain)
        return NULL;
    struct buffer value = {0};
    const char *problem = yaml_scalar_pack(scalar->text, &value);
    if (problem == NULL &&
        (value.is_failed || !(kinds & KIND(value_kind_of(buffer_bytes(&value))))))
        problem = mismatch;
    buffer_done(&value);
    return problem;
}

const char *yaml_tag_check_collection(const char *tag, bool is_map)
{
    if (tag == NULL || (kinds_of(tag) & KIND(is_map ? VALUE_MAP : VALUE_ARRAY)) != 0)
        return NULL;
    return kinds_of(tag) == 0 ? unsupported : mismatch;
}
