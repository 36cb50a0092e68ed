/* Java: one class with a nested record for each record. The file is ASCII, so it compiles whatever
 * encoding a project gives javac. */
#include "programs/cli/types/languages.h"

enum { PARAMETER_SLOTS_MAX = 254 }; /* of a constructor; a long or a double takes two */

#define KEYWORDS                                                                                   \
    "_ abstract assert boolean break byte case catch char class const continue default do double " \
    "else enum extends false final finally float for goto if implements import instanceof int "    \
    "interface long native new null package private protected public return short static "         \
    "strictfp super switch synchronized this throw throws transient true try void volatile while"

/* A record cannot have a component that is named like a method of Object. */
static const char reserved[] =
    KEYWORDS " clone finalize getClass hashCode notify notifyAll toString wait";

static void type_write(FILE *out, const struct type *type, bool is_optional)
{
    static const char *const names[] = {[TYPE_ANY] = "Object",      [TYPE_NULL] = "Void",
                                        [TYPE_BOOLEAN] = "Boolean", [TYPE_INTEGER] = "Long",
                                        [TYPE_NUMBER] = "Double",   [TYPE_STRING] = "String",
                                        [TYPE_ARRAY] = "List<",     [TYPE_MAP] = "Map<String, "};
    fputs(is_optional || type->is_nullable ? "@Nullable " : "", out);
    fputs(type->kind == TYPE_RECORD ? type->record : names[type->kind], out);
    if (type->element != NULL) {
        type_write(out, type->element, false);
        fputc('>', out);
    }
}

/* Returns NULL if the field needs a reference type. */
static const char *primitive_of(const struct record_field *field)
{
    static const char *const names[TYPE_RECORD + 1] = {
        [TYPE_BOOLEAN] = "boolean", [TYPE_INTEGER] = "long", [TYPE_NUMBER] = "double"};
    return field->is_required && !field->type.is_nullable ? names[field->type.kind] : NULL;
}

/* javac reads a backslash and a "u" as an escape even in a comment. */
static bool comment_escape(FILE *out, uint32_t previous, uint32_t character)
{
    const bool is_special = character >= 0x80 || strchr("\\<>&@", (int)character) != NULL ||
                            (previous == '*' && character == '/');
    if (is_special)
        fprintf(out, "&#%u;", character);
    return is_special;
}

static void javadoc_write(FILE *out, const struct record *record, const char **names)
{
    bool has_text = record->description.size > 0;
    for (size_t i = 0; i < record->field_count; i++)
        has_text = has_text || record->fields[i].description.size > 0;
    if (!has_text)
        return;
    fputs("  /**\n   * ", out);
    comment_write(out,
                  record->description.size > 0 ? record->description : bytes_string(record->name),
                  comment_escape);
    const char *gap = "\n   *";
    for (size_t i = 0; i < record->field_count; i++)
        if (record->fields[i].description.size > 0) {
            fprintf(out, "%s\n   * @param %s ", gap, names[i]);
            comment_write(out, record->fields[i].description, comment_escape);
            gap = "";
        }
    fputs("\n   */\n", out);
}

static void property_write(FILE *out, const char *indent, const struct record_field *field)
{
    fprintf(out, "%s@JsonProperty(%s", indent, field->is_required ? "value = " : "");
    literal_write(out, field->name, QUOTE_ASCII);
    fputs(field->is_required ? ", required = true)" : ")", out);
}

static void parameter_write(FILE *out, const struct record_field *field, const char *name)
{
    if (primitive_of(field) != NULL)
        fputs(primitive_of(field), out);
    else
        type_write(out, &field->type, !field->is_required);
    fprintf(out, " %s", name);
}

static void component_write(FILE *out, const struct record_field *field, const char *name)
{
    property_write(out, "      ", field);
    fprintf(out, " @JsonInclude(JsonInclude.Include.%s)\n          ",
            field->is_required ? "ALWAYS" : "NON_NULL");
    parameter_write(out, field, name);
}

/* Writes a constructor without the variant fields, if there are any. */
static void constructor_write(FILE *out, const struct record *record, const char **names)
{
    if (!record->fields[record->field_count - 1].is_variant)
        return;
    fprintf(out, "    public %s(", record->name);
    for (size_t i = 0; !record->fields[i].is_variant; i++) {
        fputs(i == 0 ? "\n        " : ",\n        ", out);
        parameter_write(out, &record->fields[i], names[i]);
    }
    fputs(") {\n      this(", out);
    for (size_t i = 0; i < record->field_count; i++)
        fprintf(out, "%s%s", i == 0 ? "" : ", ", record->fields[i].is_variant ? "null" : names[i]);
    fputs(");\n    }\n\n", out);
}

/* An absent member is a null parameter. */
static const char *parameter_shape(struct model *model, const struct record_field *field)
{
    const char *shape = field_shape(model, field);
    return field->is_required || shape[0] == '?' ? shape : model_format(model, "?%s", shape);
}

/* The parameters are boxed, because a mapper may read null or "" as a primitive 0. */
static void creator_write(FILE *out, struct model *model, const struct record *record,
                          const char **names)
{
    fprintf(out, "    @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)\n    static %s fromJson(",
            record->name);
    for (size_t i = 0; i < record->field_count; i++) {
        property_write(out, i == 0 ? "\n        " : ",\n        ", &record->fields[i]);
        fputc(' ', out);
        type_write(out, &record->fields[i].type, !record->fields[i].is_required);
        fprintf(out, " %s", names[i]);
    }
    fprintf(out, ") {\n      return new %s(", record->name);
    for (size_t i = 0; i < record->field_count; i++) {
        fprintf(out, "%s\n          JsonShape.check(", i == 0 ? "" : ",");
        literal_write(out, record->fields[i].name, QUOTE_ASCII);
        fprintf(out, ", \"%s\", %s)", parameter_shape(model, &record->fields[i]), names[i]);
    }
    fputs(");\n    }\n", out);
}

static bool is_nullable_payload(const struct model *model, const struct record *record)
{
    for (size_t i = 0; i < model->handle_count; i++) {
        const struct type *type = handle_received(&model->handles[i]);
        if (type->kind == TYPE_RECORD && type->is_nullable &&
            strcmp(type->record, record->name) == 0)
            return true;
    }
    return false;
}

static void record_write(FILE *out, struct model *model, const struct record *record)
{
    const char **names = field_identifiers(model, record, CASE_CAMEL, reserved);
    size_t slots = 0;
    if (names == NULL)
        return;
    fputc('\n', out);
    javadoc_write(out, record, names);
    fputs(is_nullable_payload(model, record) ? "" : "  @JsonShape.NotNull\n", out);
    fputs("  @JsonFormat(without = JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)\n", out);
    fprintf(out, "  @JsonIgnoreProperties(ignoreUnknown = true)\n  public record %s(\n",
            record->name);
    for (size_t i = 0; i < record->field_count; i++) {
        const struct record_field *field = &record->fields[i];
        if (field->name.size == 0)
            model_fail(model, PAWL_E_UNSUPPORTED,
                       "%s has a field with an empty name, which Jackson cannot map; rename it",
                       record->origin);
        slots += primitive_of(field) != NULL && field->type.kind != TYPE_BOOLEAN ? 2 : 1;
        component_write(out, field, names[i]);
        fputs(i + 1 < record->field_count ? ",\n" : ") {\n", out);
    }
    constructor_write(out, record, names);
    creator_write(out, model, record, names);
    fputs("  }\n", out);
    if (slots > PARAMETER_SLOTS_MAX)
        model_fail(model, PAWL_E_LIMIT,
                   "%s in %s has too many fields for a Java record (%zu); nest some of them",
                   record->name, record->origin, record->field_count);
}

static bool is_name(struct bytes text)
{
    return is_identifier(text) && !is_among(text, KEYWORDS);
}

static void header_write(FILE *out, struct model *model, const char *package)
{
    const struct usage usage = model_usage(model);
    fputs("// " GENERATED_NOTICE "\n\n", out);
    for (const char *part = package; part != NULL;) {
        const size_t size = strcspn(part, ".");
        if (!is_name(bytes_of(part, size)))
            model_fail(model, PAWL_E_INVALID, "'%s' is not a valid name for a Java package",
                       package);
        part = part[size] == '.' ? part + size + 1 : NULL;
    }
    if (package != NULL)
        fprintf(out, "package %s;\n\n", package);
    if (model->record_count > 0)
        fputs("import com.fasterxml.jackson.annotation.JsonCreator;\n"
              "import com.fasterxml.jackson.annotation.JsonFormat;\n"
              "import com.fasterxml.jackson.annotation.JsonIgnoreProperties;\n"
              "import com.fasterxml.jackson.annotation.JsonInclude;\n"
              "import com.fasterxml.jackson.annotation.JsonProperty;\n",
              out);
    fputs("import example.pawl.Definition;\n", out);
    fputs(model->record_count > 0 ? "import example.pawl.JsonShape;\n" : "", out);
    fputs(usage.has_steps ? "import example.pawl.StepType;\n" : "", out);
    fputs(usage.kinds[TYPE_ARRAY] ? "import java.util.List;\n" : "", out);
    fputs(usage.kinds[TYPE_MAP] ? "import java.util.Map;\n" : "", out);
    if (usage.has_nullable || usage.has_optional)
        fputs("import org.jspecify.annotations.Nullable;\n", out);
}

void java_write(FILE *out, struct model *model, const struct target *target)
{
    if (!is_name(bytes_string(target->stem)))
        model_fail(
            model, PAWL_E_INVALID,
            "'%s' is not a valid name for a Java class; pass a file such as --out Types.java",
            target->stem);
    name_claim(model, target->stem, "the class");
    header_write(out, model, target->package);
    fprintf(out,
            "\n/** Typed handles of definitions and step types. */\n"
            "public final class %s {\n",
            target->stem);
    for (size_t i = 0; i < model->handle_count; i++) {
        const struct handle *handle = &model->handles[i];
        const char *kind = handle->is_step ? "StepType" : "Definition";
        fprintf(out, "  public static final %s<", kind);
        type_write(out, &handle->sides[SIDE_INPUT].type, false);
        fputs(", ", out);
        type_write(out, &handle->sides[SIDE_OUTPUT].type, false);
        fprintf(out, "> %s =\n      new %s<>(", handle->constant, kind);
        literal_write(out, handle->name, QUOTE_ASCII);
        if (handle_needs_shape(handle))
            fprintf(out, "%s, \"%s\"", handle->is_step ? "" : ", null",
                    type_shape(model, handle_received(handle)));
        fputs(") {};\n\n", out);
    }
    fprintf(out, "  private %s() {}\n", target->stem);
    for (size_t i = 0; i < model->record_count; i++)
        record_write(out, model, &model->records[i]);
    fputs("}\n", out);
}
