/* The verbs for expressions, schemas and forms. Values are written in YAML. */
#include "proto/text/json.h"
#include "proto/text/yaml.h"
#include "tests/workflow/variants/verbs.h"
#include "workflow/expression/patterns.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/schema/dialect.h"
#include "workflow/schema/schema.h"
#include "workflow/shape/lint/field_use.h"

struct bytes yaml_value(const char *text)
{
    struct buffer value = {0};
    struct yaml_places places;
    struct pawl_diag diag;
    if (text[0] != '\0' &&
        yaml_read(bytes_string(text), NULL, &driven.lasting, &value, &places, &diag) != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);

    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

void value_print(struct bytes value, FILE *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct buffer text = {0};
    struct bytes first;
    assert_int_equal(value_take(&cursor, &first), PAWL_OK);
    assert_int_equal(first.size, value.size); /* a wrong count leaves members behind */

    json_write(value, JSON_COMPACT, &text);
    fprintf(out, "%.*s", (int)text.size, (const char *)text.data);
    buffer_done(&text);
}

static const struct expression *compiled(const char *program)
{
    const struct expression *expression;
    struct pawl_diag diag;
    if (expression_compile(bytes_string(program), NULL, &driven.lasting, &expression, &diag) !=
        PAWL_OK)
        fail_msg("%s: %s", program, diag.text);
    return expression;
}

static struct bytes evaluated(const struct expression *expression)
{
    uint64_t fuel = HEAVY_FUEL;
    const struct expression_context context = {
        .input = value_null, .fuel = &fuel, .arena = &driven.lasting};
    struct pawl_diag diag;
    struct bytes value;
    return expression_evaluate(expression, &context, &value, NULL, &diag) == PAWL_OK
               ? value
               : yaml_value("error");
}

/* PROGRAM [=> strings | lists] */
static void jq_run(char *const *fields, FILE *out)
{
    const struct expression *expression = compiled(fields[0]);
    const enum strictness mode = strcmp(fields[1], "lists") == 0 ? STRICT_LISTS : STRICT_STRINGS;
    if (fields[1][0] != '\0')
        assert_int_equal(expression_make_strict(expression, mode, &driven.lasting, &expression),
                         PAWL_OK);
    value_print(evaluated(expression), out);
}

/* PROGRAM */
static void patterns_run(char *const *fields, FILE *out)
{
    struct pawl_diag diag;
    fputs(expression_has_invalid_pattern(compiled(fields[0]), &diag) ? "invalid" : "valid", out);
}

/* The fields have one letter each. "*" stands for unknown ones. */
static void set_print(const char *label, const struct field_set *set, FILE *out)
{
    fprintf(out, "%s(", label);
    for (char name[] = "a"; name[0] <= 'z'; name[0]++)
        if (field_set_lists(set, bytes_string(name)))
            fputs(name, out);
    fputs(set->has_unknown ? "*)" : ")", out);
}

/* PROGRAM */
static void updates_run(char *const *fields, FILE *out)
{
    const struct template template = {.kind = TEMPLATE_EXPRESSION,
                                      .expression = compiled(fields[0])};
    const struct field_use use = template_updates(&template, ROOT_DOT);
    set_print("reads", &use.read, out);
    set_print(" writes", &use.written, out);
    set_print(" deletes", &use.deleted, out);
    fprintf(out, "%s%s", use.merges ? " merges" : "", use.reads_clock ? " clock" : "");
}

/* PROGRAM => PROGRAM: compares the fields that they read. */
static void overlap_run(char *const *fields, FILE *out)
{
    struct field_set sets[2];
    for (size_t i = 0; i < 2; i++) {
        const struct template template = {.kind = TEMPLATE_EXPRESSION,
                                          .expression = compiled(fields[i])};
        sets[i] = template_reads(&template, ROOT_DOT).read;
    }

    fputs(field_sets_overlap(&sets[0], &sets[1]) ? "overlap" : "disjoint", out);
    field_set_add(&sets[0], &sets[1]);
    set_print(" union", &sets[0], out);
}

/* SCHEMA */
static void standard_run(char *const *fields, FILE *out)
{
    struct buffer standard = {0};
    schema_standard_pack(yaml_value(fields[0]), &standard);
    value_print(buffer_bytes(&standard), out);
    buffer_done(&standard);
}

/* SCHEMA => ANCHOR */
static void anchor_run(char *const *fields, FILE *out)
{
    const struct bytes found =
        schema_anchor_find(yaml_value(fields[0]), bytes_string(fields[1]), &(size_t){0});
    if (found.size > 0)
        value_print(found, out);
}

/* SCHEMA => VALUE */
static void validate_run(char *const *fields, FILE *out)
{
    uint64_t fuel = EXPRESSION_FUEL;
    const struct schema_means means = {.arena = &driven.lasting, .fuel = &fuel};
    const enum pawl_error error =
        schema_hold(yaml_value(fields[0]), yaml_value(fields[1]), &means, NULL);
    fputs(error == PAWL_OK ? "valid" : "invalid", out);
}

/* PROGRAM, which computes the arguments of a human task */
static void choices_run(char *const *fields, FILE *out)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = wf_task_choices_check(evaluated(compiled(fields[0])), &diag);
    fputs(error == PAWL_OK ? "valid" : diag.text, out);
}

/* ARGUMENTS [=> DECISION] */
static void form_run(char *const *fields, FILE *out)
{
    struct buffer form = {0};
    wf_task_form_pack(yaml_value(fields[0]), yaml_value(fields[1]), &form);
    value_print(buffer_bytes(&form), out);
    if (wf_task_form_implies_object(buffer_bytes(&form)))
        fputs(" for objects", out);
    buffer_done(&form);
}

const struct verb_row value_verbs[] = {{"jq", jq_run},
                                       {"patterns", patterns_run},
                                       {"updates", updates_run},
                                       {"overlap", overlap_run},
                                       {"standard", standard_run},
                                       {"anchor", anchor_run},
                                       {"validate", validate_run},
                                       {"choices", choices_run},
                                       {"form", form_run},
                                       {NULL, NULL}};
