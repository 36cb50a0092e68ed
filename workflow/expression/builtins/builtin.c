#include "workflow/expression/builtins/builtin.h"

#include "workflow/expression/expression.h"

#define NATIVE(name, arity, function)     {name, arity, BUILTIN_NATIVE, 0, function, NULL},
#define NODE(name, arity, node_kind)      {name, arity, BUILTIN_NODE, node_kind, NULL, NULL},
#define MACRO(name, arity, definition)    {name, arity, BUILTIN_MACRO, 0, NULL, definition},
#define FUNCTION(name, arity, definition) {name, arity, BUILTIN_FUNCTION, 0, NULL, definition},
static const struct builtin builtins[] = {
#include "workflow/expression/builtins/builtins.def"
};
static const struct builtin internals[] = {
#include "workflow/expression/builtins/internals.def"
};
#undef NATIVE
#undef NODE
#undef MACRO
#undef FUNCTION

static int order_of(struct bytes name, uint32_t arity, const struct builtin *builtin)
{
    const int order = bytes_compare(name, bytes_string(builtin->name));
    return order != 0 ? order : (arity > builtin->arity) - (arity < builtin->arity);
}

static const struct builtin *find(const struct builtin *sorted, size_t count, struct bytes name,
                                  uint32_t arity)
{
    size_t begin = 0;
    while (begin < count) {
        const size_t middle = begin + (count - begin) / 2;
        const int order = order_of(name, arity, &sorted[middle]);
        if (order == 0)
            return &sorted[middle];
        if (order < 0)
            count = middle;
        else
            begin = middle + 1;
    }
    return NULL;
}

const struct builtin *builtin_find(struct bytes name, uint32_t arity)
{
    return find(builtins, sizeof builtins / sizeof *builtins, name, arity);
}

/* A new builtin has a line here too. */
uint32_t builtin_level(const struct builtin *builtin)
{
    static const struct {
        const char *name;
        uint8_t arity;
        uint8_t level;
    } added[] = {
        {"capture", 1, 3},
        {"capture", 2, 3},
        {"debug", 0, 3},
        {"debug", 1, 3},
        {"gsub", 2, 3},
        {"gsub", 3, 3},
        {"localtime", 0, 3},
        {"match", 1, 3},
        {"match", 2, 3},
        {"scan", 1, 3},
        {"scan", 2, 3},
        {"skip", 2, 3},
        {"split", 2, 3},
        {"splits", 1, 3},
        {"splits", 2, 3},
        {"strflocaltime", 1, 3},
        {"sub", 2, 3},
        {"sub", 3, 3},
        {"test", 1, 3},
        {"test", 2, 3},
        {"toboolean", 0, 3},
        {"JOIN", 2, 5},
        {"JOIN", 3, 5},
        {"JOIN", 4, 5},
        {"erf", 0, 5},
        {"erfc", 0, 5},
        {"j0", 0, 5},
        {"j1", 0, 5},
        {"jn", 2, 5},
        {"nextafter", 2, 5},
        {"nexttoward", 2, 5},
        {"pow10", 0, 5},
        {"remainder", 2, 5},
        {"stderr", 0, 5},
        {"y0", 0, 5},
        {"y1", 0, 5},
        {"yn", 2, 5},
        {"localtime", 1, 10},
        {"mktime", 1, 10},
        {"strftime", 2, 10},
        {"add_days", 1, 12},
        {"add_days", 2, 12},
        {"add_months", 1, 12},
        {"add_months", 2, 12},
        {"add_workdays", 1, 12},
        {"add_workdays", 2, 12},
        {"add_workdays", 3, 12},
        {"at_time", 2, 12},
        {"casefold", 0, 12},
    };
    for (size_t i = 0; i < sizeof added / sizeof added[0]; i++)
        if (added[i].arity == builtin->arity && strcmp(added[i].name, builtin->name) == 0)
            return added[i].level;
    return 0;
}

const struct builtin *builtin_find_internal(struct bytes name, uint32_t arity)
{
    return find(internals, sizeof internals / sizeof *internals, name, arity);
}

const char *const *expression_builtins(void)
{
#define NATIVE(name, arity, function)     name "/" #arity,
#define NODE(name, arity, node_kind)      name "/" #arity,
#define MACRO(name, arity, definition)    name "/" #arity,
#define FUNCTION(name, arity, definition) name "/" #arity,
    static const char *const names[] = {
#include "workflow/expression/builtins/builtins.def"
        NULL,
    };
#undef NATIVE
#undef NODE
#undef MACRO
#undef FUNCTION
    return names;
}
