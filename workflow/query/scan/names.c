#include "workflow/query/scan/names.h"

#include <stdio.h>

#include "proto/base/suggestion.h"
#include "workflow/filter/fields.h"
#include "workflow/rows/attribute.h"

enum { NAMES_MAX = 256 }; /* looked at for one that is near */

static enum pawl_error has_rows(const struct search *search, struct bytes name, bool *has_out)
{
    struct row row;
    size_t count = 0;
    for (size_t i = 0; i < search->space_count && count == 0; i++) {
        const struct bytes begin = key_search(search->arena, search->spaces[i], name, NULL, NULL);
        const struct bytes end = key_end(search->arena, begin);
        TRY(search->view->scan(search->view->self, TABLE_SEARCH, begin, end, 1, &row, &count));
    }
    *has_out = count > 0;
    return PAWL_OK;
}

/* The first attribute in the filter that no run has; empty: there is none. */
static enum pawl_error unknown_find(const struct search *search, const struct filter *filter,
                                    struct bytes *name_out)
{
    bool is_known = true;
    if (filter->kind == FILTER_COMPARE && filter->subject == OF_ATTRIBUTE)
        TRY(has_rows(search, filter->name, &is_known));
    if (!is_known)
        *name_out = filter->name;
    if (name_out->size == 0 && filter->left != NULL)
        TRY(unknown_find(search, filter->left, name_out));
    if (name_out->size == 0 && filter->right != NULL)
        TRY(unknown_find(search, filter->right, name_out));
    return PAWL_OK;
}

/* All names of a namespace, each by its first row. */
static enum pawl_error names_offer(const struct search *search, struct bytes space,
                                   struct bytes typed, struct suggestion *suggestion)
{
    const struct bytes nothing = {NULL, 0};
    struct bytes begin = key_name(search->arena, space, nothing);
    const struct bytes end = key_end(search->arena, begin);
    struct row row;
    size_t count = 1;
    for (int i = 0; i < NAMES_MAX; i++) {
        TRY(search->view->scan(search->view->self, TABLE_SEARCH, begin, end, 1, &row, &count));
        if (count == 0)
            return PAWL_OK;
        const uint8_t *at = row.key.data + space.size + 1;
        const uint8_t *stop = memchr(at, 0, row.key.size - space.size - 1);
        if (stop == NULL)
            return PAWL_E_CORRUPT;
        const struct bytes name = bytes_of(at, (size_t)(stop - at));
        if (!bytes_have_prefix(name, BYTES_LITERAL("@"))) /* those rows are no attributes */
            suggestion_offer(suggestion, typed, name);
        begin = key_end(search->arena, key_search(search->arena, space, name, NULL, NULL));
    }
    return PAWL_OK;
}

enum pawl_error names_note(struct search *search, const struct filter *filter,
                           struct bytes *note_out)
{
    static const char *const common[] = {"status",   "definition", "version",
                                         "incident", "@task",      "@parent"};
    char text[256];
    struct suggestion suggestion;
    struct bytes name = {NULL, 0};
    if (search->has_more_spaces)
        return PAWL_OK;
    TRY(unknown_find(search, filter, &name));
    if (name.size == 0)
        return PAWL_OK;
    suggestion_begin(&suggestion);
    for (size_t i = 0; i < sizeof common / sizeof common[0]; i++)
        suggestion_offer(&suggestion, name, bytes_string(common[i]));
    for (size_t i = 0; i < search->space_count; i++)
        TRY(names_offer(search, search->spaces[i], name, &suggestion));
    if (filter_standard_field(name) != NULL)
        snprintf(suggestion.text, sizeof suggestion.text, "; did you mean '%s'?",
                 filter_standard_field(name)->text);
    snprintf(text, sizeof text, "no workflow has an attribute '%.*s'%s", (int)name.size,
             (const char *)name.data, suggestion.text);
    *note_out = arena_copy(search->arena, bytes_string(text));
    return PAWL_OK;
}
