#include "programs/common/resources/resources.h"

#include <ctype.h>
#include <stdio.h>

enum { RESOURCE_NAME_BYTES_MAX = 63, TYPE_BYTES = RESOURCE_NAME_BYTES_MAX + 16 };

static bool is_name(struct bytes name)
{
    for (size_t i = 0; i < name.size; i++)
        if (!isalnum(name.data[i]) && name.data[i] != '-' && name.data[i] != '_')
            return false;
    return name.size > 0 && name.size <= RESOURCE_NAME_BYTES_MAX;
}

static enum pawl_error resource_add(struct resources *resources, const char *kind,
                                    const struct node_pair *pair)
{
    const struct document *document = &resources->document;
    if (!is_name(pair->key))
        return document_fail(document, pair->key_node,
                             "invalid resource name '%.*s'; use 1 to %d ASCII letters, digits, '-' "
                             "and '_'",
                             TEXT_OF(pair->key), RESOURCE_NAME_BYTES_MAX);
    if (resources->count == RESOURCES_MAX)
        return document_fail(document, pair->key_node, "one program can serve at most %d resources",
                             RESOURCES_MAX);
    char *type = arena_alloc(document->arena, TYPE_BYTES);
    if (type == NULL)
        return PAWL_E_NO_MEMORY;
    snprintf(type, TYPE_BYTES, "%s.%.*s", kind, TEXT_OF(pair->key));
    resources->at[resources->count++] = (struct resource){type, pair->value};
    return PAWL_OK;
}

enum pawl_error resources_read(const char *path, const char *kind, struct arena *arena,
                               struct resources *resources_out, struct pawl_diag *diag)
{
    struct document *document = &resources_out->document;
    resources_out->count = 0;
    TRY(document_read(path, arena, document, diag));
    TRY(document_keys(document, document->root, "the resource file",
                      NAMES("api", "http", "mail", "model", "sql")));
    return resources_add(resources_out, kind);
}

enum pawl_error resources_add(struct resources *resources, const char *kind)
{
    const struct document *document = &resources->document;
    struct node_pair pair;
    const struct bytes named = value_member(document->root, kind);
    if (named.size == 0)
        return PAWL_OK;
    if (value_kind_of(named) != VALUE_MAP)
        return document_fail(document, named, "'%s' must be a map from names to settings", kind);
    for (struct node_pairs pairs = node_pairs_of(named); node_pair_next(&pairs, &pair);)
        TRY(resource_add(resources, kind, &pair));
    return PAWL_OK;
}
