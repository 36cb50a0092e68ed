#include "workflow/definition/clauses/step_schemas.h"

#include "workflow/definition/read/compile.h"

static enum pawl_error step_check(struct compile *compile, struct bytes node)
{
    static const struct key_rule rules[] = {{"input", NULL}, {"output", NULL}, {NULL, NULL}};
    struct bytes schema;
    CHECK(compile, node_want_keys(compile, node, "a step type under 'steps'", rules));
    for (const struct key_rule *rule = rules; rule->name != NULL; rule++)
        if (node_get(node, rule->name, &schema))
            CHECK(compile, compile_schema(compile, schema));
    return PAWL_OK;
}

enum pawl_error compile_step_schemas(struct compile *compile, struct bytes node)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    TRY(node_want_map(compile, node, "'steps'"));
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, step_check(compile, pair.value));
    return PAWL_OK;
}

struct bytes step_schemas_of(struct bytes document)
{
    static const char *const keys[] = {"document", "metadata", "pawl", "steps"};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
        document = value_map_part(document, bytes_string(keys[i]));
    return document;
}
