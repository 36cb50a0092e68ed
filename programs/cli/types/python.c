/* Python: a TypedDict for each record. */
#include "programs/cli/types/languages.h"

static const char keywords[] =
    "False None True and as assert async await break class continue def del elif else except "
    "finally for from global if import in is lambda nonlocal not or pass raise return try while "
    "with yield";

static void type_write(FILE *out, const struct type *type)
{
    static const char *const names[] = {[TYPE_ANY] = "Any",      [TYPE_NULL] = "None",
                                        [TYPE_BOOLEAN] = "bool", [TYPE_INTEGER] = "int",
                                        [TYPE_NUMBER] = "float", [TYPE_STRING] = "str",
                                        [TYPE_ARRAY] = "list[",  [TYPE_MAP] = "dict[str, "};
    const char *quote = type->is_forward ? "\"" : "";
    fputs(quote, out);
    for (size_t i = 0; i < type->choice_count; i++) {
        fputs(i == 0 ? "Literal[" : ", ", out);
        literal_write(out, type->choices[i], QUOTE_UTF8);
    }
    if (type->choice_count == 0)
        fputs(type->kind == TYPE_RECORD ? type->record : names[type->kind], out);
    if (type->element != NULL)
        type_write(out, type->element);
    if (type->element != NULL || type->choice_count > 0)
        fputc(']', out);
    fprintf(out, "%s%s", type->is_nullable ? " | None" : "", quote);
}

static void annotation_write(FILE *out, const struct record_field *field)
{
    fputs(field->is_required ? ": " : ": NotRequired[", out);
    type_write(out, &field->type);
    fputs(field->is_required ? "" : "]", out);
}

static bool docstring_escape(FILE *out, uint32_t previous, uint32_t character)
{
    (void)previous;
    if (character == '"' || character == '\\')
        fputc('\\', out);
    return false;
}

static void docstring_write(FILE *out, struct bytes text, const char *end)
{
    if (text.size == 0)
        return;
    fputs("    \"\"\"", out);
    comment_write(out, text, docstring_escape);
    fprintf(out, "\"\"\"%s", end);
}

/* A class body would change a name that starts with two underscores. */
static bool fits_class(const struct record *record)
{
    for (size_t i = 0; i < record->field_count; i++) {
        const struct bytes name = record->fields[i].name;
        if (!is_identifier(name) || is_among(name, keywords) ||
            bytes_have_prefix(name, BYTES_LITERAL("__")))
            return false;
    }
    return true;
}

static void class_write(FILE *out, const struct record *record)
{
    fprintf(out, "\n\nclass %s(TypedDict):\n", record->name);
    docstring_write(out, record->description, "\n\n");
    for (size_t i = 0; i < record->field_count; i++) {
        const struct record_field *field = &record->fields[i];
        fprintf(out, "    %.*s", (int)field->name.size, (const char *)field->name.data);
        annotation_write(out, field);
        fputc('\n', out);
        docstring_write(out, field->description, "\n");
    }
}

static void call_write(FILE *out, const struct record *record)
{
    fprintf(out, "\n\n%s = TypedDict(\"%s\", {\n", record->name, record->name);
    for (size_t i = 0; i < record->field_count; i++) {
        fputs("    ", out);
        literal_write(out, record->fields[i].name, QUOTE_UTF8);
        annotation_write(out, &record->fields[i]);
        fputs(",\n", out);
    }
    fputs("})\n", out);
}

static void imports_write(FILE *out, const struct model *model)
{
    const struct usage usage = model_usage(model);
    const char *const names[] = {
        usage.kinds[TYPE_ANY] ? "Any" : NULL, usage.has_choices ? "Literal" : NULL,
        usage.has_optional ? "NotRequired" : NULL, model->record_count > 0 ? "TypedDict" : NULL};
    size_t count = 0;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        if (names[i] != NULL)
            fprintf(out, "%s%s", count++ == 0 ? "from typing import " : ", ", names[i]);
    fprintf(out, "%sfrom pawl import Definition%s%s\n", count > 0 ? "\n\n" : "",
            usage.has_steps ? ", StepType" : "",
            model->record_count > 0 ? ", register_shapes" : "");
}

static void shapes_write(FILE *out, struct model *model)
{
    fputs("\nregister_shapes({\n", out);
    for (size_t i = 0; i < model->record_count; i++) {
        const struct record *record = &model->records[i];
        fprintf(out, "    %s: {\n", record->name);
        for (size_t k = 0; k < record->field_count; k++) {
            fputs("        ", out);
            literal_write(out, record->fields[k].name, QUOTE_UTF8);
            fprintf(out, ": \"%s\",\n", field_shape(model, &record->fields[k]));
        }
        fputs("    },\n", out);
    }
    fputs("})\n", out);
}

void python_write(FILE *out, struct model *model, const struct target *target)
{
    (void)target;
    fputs("# " GENERATED_NOTICE "\n# fmt: off\n# ruff: noqa: E501, E741, I001, UP013\n\n", out);
    imports_write(out, model);
    for (size_t i = 0; i < model->record_count; i++)
        (fits_class(&model->records[i]) ? class_write : call_write)(out, &model->records[i]);
    fputs("\n\n", out);
    for (size_t i = 0; i < model->handle_count; i++) {
        const struct handle *handle = &model->handles[i];
        name_claim(model, handle->constant, "a handle");
        fprintf(out, "%s = %s[", handle->constant, handle->is_step ? "StepType" : "Definition");
        type_write(out, &handle->sides[SIDE_INPUT].type);
        fputs(", ", out);
        type_write(out, &handle->sides[SIDE_OUTPUT].type);
        fputs("](", out);
        literal_write(out, handle->name, QUOTE_UTF8);
        fputs(")\n", out);
    }
    if (model->record_count > 0)
        shapes_write(out, model);
}
