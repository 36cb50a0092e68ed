/* TypeScript: an interface for each record. The file imports only types, so it runs anywhere. */
#include "programs/cli/types/languages.h"

/* A project's line width and quotes must not change the file, or --check would fail. */
#define UNFORMATTED "// prettier-ignore\n"

static void type_write(FILE *out, const struct type *type)
{
    static const char *const names[] = {[TYPE_ANY] = "unknown",     [TYPE_NULL] = "null",
                                        [TYPE_BOOLEAN] = "boolean", [TYPE_INTEGER] = "number",
                                        [TYPE_NUMBER] = "number",   [TYPE_STRING] = "string"};
    for (size_t i = 0; i < type->choice_count; i++) {
        fputs(i == 0 ? "" : " | ", out);
        literal_write(out, type->choices[i], QUOTE_UTF8);
    }
    if (type->kind == TYPE_ARRAY) {
        const bool is_union = type->element->is_nullable || type->element->choice_count > 1;
        fputs(is_union ? "(" : "", out);
        type_write(out, type->element);
        fputs(is_union ? ")[]" : "[]", out);
    } else if (type->kind == TYPE_MAP) {
        fputs("Record<string, ", out);
        type_write(out, type->element);
        fputc('>', out);
    } else if (type->choice_count == 0) {
        fputs(type->kind == TYPE_RECORD ? type->record : names[type->kind], out);
    }
    fputs(type->is_nullable ? " | null" : "", out);
}

static bool comment_escape(FILE *out, uint32_t previous, uint32_t character)
{
    if (character == '@' || (previous == '*' && character == '/'))
        fputc('\\', out);
    return false;
}

static void description_write(FILE *out, const char *indent, struct bytes text)
{
    if (text.size == 0)
        return;
    fprintf(out, "%s/** ", indent);
    comment_write(out, text, comment_escape);
    fputs(" */\n", out);
}

static void record_write(FILE *out, const struct record *record)
{
    fputs("\n" UNFORMATTED, out);
    description_write(out, "", record->description);
    fprintf(out, "export interface %s {\n", record->name);
    for (size_t i = 0; i < record->field_count; i++) {
        const struct record_field *field = &record->fields[i];
        description_write(out, "  ", field->description);
        fputs("  ", out);
        if (is_identifier(field->name))
            fwrite(field->name.data, 1, field->name.size, out);
        else
            literal_write(out, field->name, QUOTE_UTF8);
        fputs(field->is_required ? ": " : "?: ", out);
        type_write(out, &field->type);
        fputs(";\n", out);
    }
    fputs("}\n", out);
}

static void shapes_write(FILE *out, struct model *model)
{
    fputs("\n" UNFORMATTED "const records = {\n", out);
    for (size_t i = 0; i < model->record_count; i++) {
        const struct record *record = &model->records[i];
        fprintf(out, "  %s: [\n", record->name);
        for (size_t k = 0; k < record->field_count; k++) {
            const struct record_field *field = &record->fields[k];
            fputs("    [", out);
            literal_write(out, field->name, QUOTE_UTF8);
            fprintf(out, ", \"%s\", \"%s\"],\n", field->is_required ? "required" : "optional",
                    field_shape(model, field));
        }
        fputs("  ],\n", out);
    }
    fputs("} as const;\n", out);
}

void typescript_write(FILE *out, struct model *model, const struct target *target)
{
    (void)target;
    fprintf(out,
            "// " GENERATED_NOTICE "\n\n" UNFORMATTED
            "import type { Definition%s } from \"pawl-sdk\";\n",
            model_usage(model).has_steps ? ", StepType" : "");
    for (size_t i = 0; i < model->record_count; i++)
        record_write(out, &model->records[i]);
    shapes_write(out, model);
    for (size_t i = 0; i < model->handle_count; i++) {
        const struct handle *handle = &model->handles[i];
        const struct type *output = &handle->sides[SIDE_OUTPUT].type;
        fprintf(out, "\n" UNFORMATTED "export const %s: %s<", handle->constant,
                handle->is_step ? "StepType" : "Definition");
        type_write(out, &handle->sides[SIDE_INPUT].type);
        fputs(", ", out);
        type_write(out, output);
        /* A handler that returns nothing completes its step with null. */
        fputs(handle->is_step && output->kind == TYPE_NULL ? " | void" : "", out);
        fprintf(out, "> = { %s: ", handle->is_step ? "type" : "name");
        literal_write(out, handle->name, QUOTE_UTF8);
        fprintf(out, ", \"~check\": { shape: \"%s\", records } };\n",
                type_shape(model, handle_received(handle)));
    }
}
