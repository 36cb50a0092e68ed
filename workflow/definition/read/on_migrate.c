#include "workflow/definition/read/on_migrate.h"

#include "workflow/definition/read/compile.h"

static enum pawl_error paths_read(struct compile *compile, struct bytes node, const char *key,
                                  struct bytes *paths_out)
{
    struct bytes list;
    if (!node_get(node, key, &list))
        return PAWL_OK;
    TRY(node_want_array(compile, list, "a list of variables in onMigrate"));

    struct node_elements paths = node_elements_of(list);
    for (struct bytes path, text; node_element_next(&paths, &path);)
        TRY(node_want_string(compile, path, "a variable in onMigrate", &text));
    *paths_out = list;
    return PAWL_OK;
}

static enum pawl_error update_read(struct compile *compile, struct bytes node,
                                   struct variable_update *update)
{
    static const struct key_rule rules[] = {
        {"title", NULL}, {"as", NULL}, {"approved", NULL}, {NULL, NULL}};
    struct bytes part, text;
    TRY(node_want_keys(compile, node, "an update of onMigrate", rules));
    TRY(node_want(compile, node, "an update of onMigrate", "as", &part));
    TRY(node_want_string(compile, part, "'as'", &text));
    TRY(compile_filter(compile, part, PLACE_WORKFLOW_OUTPUT, "'as'", &update->filter));
    if (node_get(node, "title", &part))
        TRY(node_want_string(compile, part, "'title'", &update->title));

    if (!node_get(node, "approved", &part))
        return PAWL_OK;
    TRY(node_want(compile, node, "an update with 'approved'", "title", &text));
    return compile_expression(compile, part, PLACE_WORKFLOW_OUTPUT, "'approved'",
                              &update->is_approved);
}

static enum pawl_error updates_read(struct compile *compile, struct bytes node,
                                    struct on_migrate *spec)
{
    TRY(node_want_array(compile, node, "onMigrate.updates"));
    TRY(compile_variable(compile, bytes_of(NULL, 0), "onMigrate", "previous",
                         &spec->previous_slot));
    TRY(compile_variable(compile, bytes_of(NULL, 0), "onMigrate", "tasks", &spec->tasks_slot));

    struct node_elements updates = node_elements_of(node);
    spec->updates = arena_array(compile->arena, updates.left + 1, sizeof *spec->updates);

    for (struct bytes update; node_element_next(&updates, &update);)
        TRY(update_read(compile, update, &spec->updates[spec->update_count++]));
    return PAWL_OK;
}

enum pawl_error compile_on_migrate(struct compile *compile, struct bytes node)
{
    static const struct key_rule rules[] = {
        {"updates", NULL}, {"required", NULL}, {"optional", NULL}, {NULL, NULL}};
    struct on_migrate *spec = ARENA_NEW(compile->arena, struct on_migrate);
    struct bytes updates;

    TRY(node_want_keys(compile, node, "onMigrate", rules));
    TRY(node_want(compile, node, "onMigrate", "updates", &updates));
    TRY(paths_read(compile, node, "required", &spec->required));
    TRY(paths_read(compile, node, "optional", &spec->optional));
    compile->definition->on_migrate = spec;

    /* The linter follows data from task to task, and must not take these for readers of it. */
    const size_t site_count = compile->site_count;
    const uint32_t variable_count = compile->variable_count;
    const enum pawl_error error = updates_read(compile, updates, spec);
    compile->site_count = site_count;
    compile->variable_count = variable_count;
    return error;
}
