#include "programs/cli/types/languages.h"

static void type_note(const struct type *type, struct usage *usage)
{
    for (; type != NULL; type = type->element) {
        usage->kinds[type->kind] = true;
        usage->has_choices = usage->has_choices || type->choice_count > 0;
        usage->has_nullable = usage->has_nullable || type->is_nullable;
    }
}

struct usage model_usage(const struct model *model)
{
    struct usage usage = {.has_steps = false};
    for (size_t i = 0; i < model->handle_count; i++) {
        usage.has_steps = usage.has_steps || model->handles[i].is_step;
        for (enum side side = SIDE_INPUT; side < SIDES; side++)
            type_note(&model->handles[i].sides[side].type, &usage);
    }
    for (size_t i = 0; i < model->record_count; i++)
        for (size_t k = 0; k < model->records[i].field_count; k++) {
            const struct record_field *field = &model->records[i].fields[k];
            usage.has_optional = usage.has_optional || !field->is_required;
            type_note(&field->type, &usage);
        }
    return usage;
}

void name_claim(struct model *model, const char *name, const char *what)
{
    for (size_t i = 0; i < model->record_count; i++)
        if (strcmp(model->records[i].name, name) == 0)
            model_fail(model, PAWL_E_INVALID,
                       "%s and an object in %s would both be named %s; give the object another "
                       "title",
                       what, model->records[i].origin, name);
}

const char *type_shape(struct model *model, const struct type *type)
{
    static const char *const names[] = {[TYPE_ANY] = "?any",        [TYPE_NULL] = "?any",
                                        [TYPE_BOOLEAN] = "boolean", [TYPE_INTEGER] = "integer",
                                        [TYPE_NUMBER] = "number",   [TYPE_STRING] = "string",
                                        [TYPE_ARRAY] = "[]",        [TYPE_MAP] = "{}"};
    return model_format(model, "%s%s%s", type->is_nullable ? "?" : "",
                        type->kind == TYPE_RECORD ? type->record : names[type->kind],
                        type->element != NULL ? type_shape(model, type->element) : "");
}

const char *field_shape(struct model *model, const struct record_field *field)
{
    const char *shape = type_shape(model, &field->type);
    return field->type.kind == TYPE_ANY && field->rejects_null ? "any" : shape;
}

const struct type *handle_received(const struct handle *handle)
{
    return &handle->sides[handle->is_step ? SIDE_INPUT : SIDE_OUTPUT].type;
}

bool handle_needs_shape(const struct handle *handle)
{
    const enum type_kind kind = handle_received(handle)->kind;
    return kind != TYPE_ANY && kind != TYPE_NULL && kind != TYPE_RECORD;
}
