/* Go: a struct for each record, in the layout of gofmt. */
#include <ctype.h>

#include "programs/cli/types/languages.h"

static const char keywords[] =
    "_ break case chan const continue default defer else fallthrough for func go goto if import "
    "interface map package range return select struct switch type var";

static const char *type_text(struct model *model, const struct type *type);

/* Returns the type without the pointer that null needs. */
static const char *value_text(struct model *model, const struct type *type)
{
    static const char *const names[] = {[TYPE_ANY] = "json.RawMessage",
                                        [TYPE_NULL] = "*struct{}",
                                        [TYPE_BOOLEAN] = "bool",
                                        [TYPE_INTEGER] = "int64",
                                        [TYPE_NUMBER] = "float64",
                                        [TYPE_STRING] = "string",
                                        [TYPE_ARRAY] = "[]",
                                        [TYPE_MAP] = "map[string]"};
    if (type->element != NULL)
        return model_format(model, "%s%s", names[type->kind], type_text(model, type->element));
    return type->kind == TYPE_RECORD ? type->record : names[type->kind];
}

static const char *type_text(struct model *model, const struct type *type)
{
    const bool is_pointer = type->is_nullable && type->element == NULL;
    return model_format(model, "%s%s", is_pointer ? "*" : "", value_text(model, type));
}

static const char *field_text(struct model *model, const struct record_field *field)
{
    const struct type *type = &field->type;
    if (type->kind == TYPE_ANY || (field->is_required && !type->is_forward))
        return type_text(model, type);
    if (!field->is_required && (type->is_nullable || type->kind == TYPE_NULL))
        return model_format(model, "pawl.Nullable[%s]", value_text(model, type));
    return model_format(model, "*%s", value_text(model, type));
}

/* encoding/json ignores a tag with other characters. */
static bool fits_tags(const struct record *record)
{
    for (size_t i = 0; i < record->field_count; i++) {
        const struct bytes name = record->fields[i].name;
        if (name.size == 0 || is_among(name, "-"))
            return false;
        for (size_t k = 0; k < name.size; k++)
            if (name.data[k] >= 0x80 || name.data[k] == 0 ||
                (!isalnum(name.data[k]) && strchr("#$./:@_-", name.data[k]) == NULL))
                return false;
    }
    return true;
}

/* gofmt would replace two of these quotes with a typographic one. */
static bool comment_escape(FILE *out, uint32_t previous, uint32_t character)
{
    if (character == previous && (character == '`' || character == '\''))
        fputc(' ', out);
    return false;
}

static void description_write(FILE *out, const char *indent, const char *name, struct bytes text)
{
    if (text.size == 0)
        return;
    fprintf(out, "%s// %s - ", indent, name);
    comment_write(out, text, comment_escape);
    fputc('\n', out);
}

static int wider(int width, const char *text)
{
    return (int)strlen(text) > width ? (int)strlen(text) : width;
}

/* Writes the fields from `first` to the next comment as aligned columns, and returns their end. */
static size_t fields_write(FILE *out, struct model *model, const struct record *record,
                           const char **names, size_t first, bool has_tags)
{
    int name_width = 0, type_width = 0;
    size_t end = first;
    do {
        name_width = wider(name_width, names[end]);
        type_width = wider(type_width, field_text(model, &record->fields[end]));
    } while (++end < record->field_count && record->fields[end].description.size == 0);
    description_write(out, "\t", names[first], record->fields[first].description);
    for (size_t i = first; i < end; i++) {
        const struct record_field *field = &record->fields[i];
        fprintf(out, "\t%-*s %-*s `", name_width, names[i], type_width, field_text(model, field));
        if (has_tags)
            fprintf(out, "json:\"%.*s%s\" ", (int)field->name.size, (const char *)field->name.data,
                    field->is_required ? "" : ",omitempty");
        fprintf(out, "pawl:\"%s,%s%s", field->is_required ? "required" : "optional",
                field_shape(model, field), has_tags ? "" : ",");
        for (size_t k = 0; k < field->name.size && !has_tags; k++)
            fprintf(out, isalnum(field->name.data[k]) ? "%c" : "%%%02X", field->name.data[k]);
        fputs("\"`\n", out);
    }
    return end;
}

static void methods_write(FILE *out, const struct record *record, const char **names)
{
    fprintf(out,
            "\n// MarshalJSON writes names that a struct tag cannot express.\n"
            "func (v %s) MarshalJSON() ([]byte, error) {\n\tmembers := map[string]any{}\n",
            record->name);
    for (size_t i = 0; i < record->field_count; i++) {
        const bool is_required = record->fields[i].is_required;
        if (!is_required)
            fprintf(out, "\tif v.%s != nil {\n\t", names[i]);
        fputs("\tmembers[", out);
        literal_write(out, record->fields[i].name, QUOTE_UTF8);
        fprintf(out, "] = v.%s\n%s", names[i], is_required ? "" : "\t}\n");
    }
    fprintf(out,
            "\treturn json.Marshal(members)\n}\n\n"
            "// UnmarshalJSON reads names that a struct tag cannot express.\n"
            "func (v *%s) UnmarshalJSON(data []byte) error {\n"
            "\tvar members map[string]json.RawMessage\n"
            "\terr := json.Unmarshal(data, &members)\n"
            "\tfor name, member := range members {\n\t\tswitch name {\n",
            record->name);
    for (size_t i = 0; i < record->field_count; i++) {
        fputs("\t\tcase ", out);
        literal_write(out, record->fields[i].name, QUOTE_UTF8);
        fprintf(out, ":\n\t\t\terr = json.Unmarshal(member, &v.%s)\n", names[i]);
    }
    fputs("\t\t}\n\t\tif err != nil {\n\t\t\tbreak\n\t\t}\n\t}\n\treturn err\n}\n", out);
}

static void record_write(FILE *out, struct model *model, const struct record *record)
{
    const char **names = field_identifiers(model, record, CASE_GO, "MarshalJSON UnmarshalJSON");
    const bool has_tags = fits_tags(record);
    if (names == NULL)
        return;
    fputc('\n', out);
    description_write(out, "", record->name, record->description);
    fprintf(out, "type %s struct {\n", record->name);
    for (size_t i = 0; i < record->field_count;)
        i = fields_write(out, model, record, names, i, has_tags);
    fputs("}\n", out);
    if (!has_tags)
        methods_write(out, record, names);
}

void go_write(FILE *out, struct model *model, const struct target *target)
{
    const char *package = target->package != NULL ? target->package : "main";
    bool uses_json = model_usage(model).kinds[TYPE_ANY];
    if (!is_identifier(bytes_string(package)) || is_among(bytes_string(package), keywords))
        model_fail(model, PAWL_E_INVALID, "'%s' is not a valid name for a Go package", package);
    for (size_t i = 0; i < model->record_count; i++)
        uses_json = uses_json || !fits_tags(&model->records[i]);
    fprintf(out,
            "// " GENERATED_NOTICE "\n\npackage %s\n\nimport (\n%s\t\"pawl.example/pawl\"\n)\n",
            package, uses_json ? "\t\"encoding/json\"\n\n" : "");
    for (size_t i = 0; i < model->record_count; i++)
        record_write(out, model, &model->records[i]);
    for (size_t i = 0; i < model->handle_count; i++) {
        const struct handle *handle = &model->handles[i];
        const char *name = model_format(model, "%s%s", identifier_of(model, handle->name, CASE_GO),
                                        handle->is_step ? "Step" : "Definition");
        name_claim(model, name, "a handle");
        fprintf(out, "\nvar %s = %spawl.%s[%s, %s]{Name: ", name,
                handle_needs_shape(handle) ? "pawl.WithShape(" : "",
                handle->is_step ? "StepType" : "Definition",
                type_text(model, &handle->sides[SIDE_INPUT].type),
                type_text(model, &handle->sides[SIDE_OUTPUT].type));
        literal_write(out, handle->name, QUOTE_UTF8);
        if (handle_needs_shape(handle))
            fprintf(out, "}, \"%s\")\n", type_shape(model, handle_received(handle)));
        else
            fputs("}\n", out);
    }
}
