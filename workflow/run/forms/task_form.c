#include "workflow/run/forms/task_form.h"

#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

enum { CHOICES_MAX = 1000 };

static struct bytes choice_value(struct bytes choice)
{
    return value_kind_of(choice) == VALUE_MAP ? value_member(choice, "value") : choice;
}

static bool choice_is_valid(struct bytes choice)
{
    const struct bytes value = choice_value(choice);
    if (value.size == 0 || (value_kind_of(choice) == VALUE_MAP &&
                            value_map_string(choice, BYTES_LITERAL("label")).size == 0))
        return false;
    const enum value_kind kind = value_kind_of(value);
    return kind != VALUE_NULL && kind != VALUE_ARRAY && kind != VALUE_MAP;
}

enum pawl_error wf_task_choices_check(struct bytes arguments, struct pawl_diag *diag)
{
    struct bytes choices, choice;
    struct node_pair field;
    if (!node_get(arguments, "choices", &choices))
        return PAWL_OK;
    for (struct node_pairs fields = node_pairs_of(choices); node_pair_next(&fields, &field);) {
        struct node_elements at = node_elements_of(field.value);
        if (value_kind_of(field.value) != VALUE_ARRAY || at.left > CHOICES_MAX)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the choices of '%.*s' must be a list of at most %d items",
                             TEXT_OF(field.key), CHOICES_MAX);
        while (node_element_next(&at, &choice))
            if (!choice_is_valid(choice))
                return diag_fail(diag, PAWL_E_INVALID,
                                 "each choice of '%.*s' must be a string, a number, or an object "
                                 "with such a 'value' and a 'label'",
                                 TEXT_OF(field.key));
    }
    return PAWL_OK;
}

/* Opens a copy of `map` without those of the keys that are not NULL. The caller closes it. */
static struct counted copy_begin(struct bytes map, const char *const keys[3], struct buffer *out)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    const struct counted copy = counted_map(out);
    while (node_pair_next(&pairs, &pair)) {
        bool is_replaced = false;
        for (size_t i = 0; i < 3; i++)
            is_replaced |= keys[i] != NULL && bytes_equal(pair.key, bytes_string(keys[i]));
        if (!is_replaced) {
            pack_value(out, pair.key_node);
            pack_value(out, pair.value);
        }
    }
    return copy;
}

static bool has_labels(struct bytes choices)
{
    struct bytes choice;
    for (struct node_elements at = node_elements_of(choices); node_element_next(&at, &choice);)
        if (value_kind_of(choice) == VALUE_MAP)
            return true;
    return false;
}

static void choices_pack(struct bytes choices, bool is_labelled, struct buffer *out)
{
    struct node_elements at = node_elements_of(choices);
    struct bytes choice;
    pack_text(out, is_labelled ? "anyOf" : "enum");
    pack_array(out, at.left);
    while (node_element_next(&at, &choice)) {
        const struct bytes label = value_map_string(choice, BYTES_LITERAL("label"));
        if (!is_labelled) {
            pack_value(out, choice_value(choice));
            continue;
        }

        const struct counted map = counted_map(out);
        pack_text(out, "const");
        pack_value(out, choice_value(choice));
        pack_optional_string(out, "title", label);
        counted_close(map);
    }
}

/* Starts a copy of a schema that is limited to the choices. The caller adds the pair `extra`. */
static struct counted limited_begin(struct bytes schema, struct bytes choices, const char *extra,
                                    struct buffer *out)
{
    const bool is_labelled = has_labels(choices);
    const struct counted copy = copy_begin(
        schema, (const char *const[3]){extra, "enum", is_labelled ? "anyOf" : NULL}, out);
    choices_pack(choices, false, out);
    if (is_labelled)
        choices_pack(choices, true, out);
    return copy;
}

static void field_pack(struct bytes schema, struct bytes initial, struct bytes choices,
                       struct buffer *out)
{
    const char *extra = initial.size > 0 && value_kind_of(initial) != VALUE_NULL ? "default" : NULL;
    if (choices.size == 0 && extra == NULL) {
        pack_value(out, schema);
        return;
    }

    struct counted copy;
    if (choices.size == 0) {
        copy = copy_begin(schema, (const char *const[3]){extra}, out);
    } else if (bytes_equal(value_map_string(schema, BYTES_LITERAL("type")),
                           BYTES_LITERAL("array"))) {
        copy = copy_begin(schema, (const char *const[3]){extra, "items"}, out);
        pack_text(out, "items");
        counted_close(limited_begin(value_member(schema, "items"), choices, NULL, out));
    } else {
        copy = limited_begin(schema, choices, extra, out);
    }
    if (extra != NULL) {
        pack_text(out, extra);
        pack_value(out, initial);
    }
    counted_close(copy);
}

static bool is_rejection(struct bytes decision)
{
    bool is_approved;
    return value_boolean(value_member(decision, "approved"), &is_approved) && !is_approved;
}

void wf_task_form_pack(struct bytes arguments, struct bytes decision, struct buffer *out)
{
    const struct bytes form = value_member(arguments, "form"),
                       defaults = value_member(arguments, "defaults");
    const struct bytes choices = value_member(arguments, "choices");
    const struct bytes required = value_member(arguments, "requiredToReject");
    const bool is_relaxed = required.size > 0 && is_rejection(decision);
    struct node_pair field;
    if (form.size == 0 || (defaults.size == 0 && choices.size == 0 && !is_relaxed)) {
        pack_value(out, form.size > 0 ? form : value_null);
        return;
    }
    const struct counted copy =
        copy_begin(form, (const char *const[3]){"properties", is_relaxed ? "required" : NULL}, out);
    if (is_relaxed) {
        pack_text(out, "required");
        pack_value(out, required);
    }
    struct node_pairs fields = node_pairs_of(value_member(form, "properties"));
    pack_text(out, "properties");
    pack_map(out, fields.left);
    while (node_pair_next(&fields, &field)) {
        pack_value(out, field.key_node);
        field_pack(field.value, value_map_part(defaults, field.key),
                   value_map_part(choices, field.key), out);
    }
    counted_close(copy);
}

bool wf_task_form_implies_object(struct bytes form)
{
    struct bytes required;
    return value_member(form, "type").size == 0 && node_get(form, "required", &required) &&
           node_elements_of(required).left > 0;
}

struct node_pair wf_task_answer_field(struct bytes form)
{
    struct node_pair field, approved = {.key = {NULL, 0}};
    for (struct node_pairs at = node_pairs_of(value_member(form, "properties"));
         node_pair_next(&at, &field);) {
        if (value_map_is_true(field.value, BYTES_LITERAL("x-buttons")))
            return field;
        if (bytes_equal(field.key, BYTES_LITERAL("approved")) &&
            bytes_equal(value_map_string(field.value, BYTES_LITERAL("type")),
                        BYTES_LITERAL("boolean")))
            approved = field;
    }
    return approved;
}
