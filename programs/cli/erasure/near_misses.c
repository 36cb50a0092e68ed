#include "programs/cli/erasure/near_misses.h"

#include "workflow/filter/filter.h"

/* A query cannot ask whether an attribute exists, so this one covers the values of every type. */
static bool cluster_has_attribute(struct remains *remains, const char *name)
{
    return remains_match(remains,
                         texts_format(&remains->arena,
                                      "%s >= \"\" or %s >= 0 or %s < 0 or %s in (true, false)",
                                      name, name, name, name));
}

static bool archive_has_attribute(const struct census *census, const char *name)
{
    for (size_t i = 0; census != NULL && i < census->query.comparison_count; i++)
        if ((census->comparable >> i & 1) != 0 &&
            bytes_equal(census->query.comparisons[i]->name, bytes_string(name)))
            return true;
    return false;
}

static void variants_find(struct remains *remains, const char *query, const struct census *census)
{
    const bool with_children = remains->arguments->values[OPTION_CHILDREN] != NULL;
    const struct texts variants = variants_of(query, &remains->arena);
    for (size_t i = 0; i < variants.count; i++) {
        const char *variant = variants.at[i];
        if (census != NULL && census->variant_lines[i] > 0)
            remains_add(remains,
                        remains_batch_command(remains, census->path, variant, with_children),
                        "archived workflows match '%s'; a query does not convert types", variant);
        if (remains_match(remains, variant))
            remains_add(remains, remains_batch_command(remains, NULL, variant, with_children),
                        "other workflows match '%s'; a query does not convert types", variant);
    }
}

void near_misses_find(struct remains *remains, const char *query, const struct census *census,
                      bool has_matched)
{
    const struct texts names = variants_attributes(query, &remains->arena);
    const size_t count_before = remains->findings.count;
    variants_find(remains, query, census);
    if (has_matched || names.count == 0 || remains->findings.count > count_before)
        return;

    const bool has_runs =
        (census != NULL && census->own_line_count > 0) || remains_match(remains, NULL);
    for (size_t i = 0; has_runs && i < names.count; i++)
        if (!archive_has_attribute(census, names.at[i]) &&
            !cluster_has_attribute(remains, names.at[i]))
            remains_add(remains, "", "no workflow has the attribute '%s'; check the name",
                        names.at[i]);
}

void near_misses_foresee(struct remains *remains, const char *query)
{
    if (variants_attributes(query, &remains->arena).count > 0)
        near_misses_find(remains, query, NULL, remains_match(remains, query));
}
