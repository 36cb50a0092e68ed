#include "workflow/definition/read/attribute.h"

#include "proto/base/suggestion.h"

/* Every run has the first ones, and the others mean something in queries. */
static const char *const reserved[] = {"status",  "definition", "version",  "id",   "run",
                                       "started", "ended",      "incident", "and",  "or",
                                       "not",     "in",         "true",     "false"};

static bool is_letter(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

bool attribute_name_is_valid(struct bytes name)
{
    if (name.size == 0 || name.size > ATTRIBUTE_NAME_BYTES_MAX || !is_letter(name.data[0]))
        return false;
    for (size_t i = 1; i < name.size; i++)
        if (!is_letter(name.data[i]) && (name.data[i] < '0' || name.data[i] > '9') &&
            name.data[i] != '-' && name.data[i] != '.')
            return false;
    for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++)
        if (word_is(name, reserved[i]))
            return false;
    return true;
}
