/* call: pawl.human: reading and checking its arguments. The task itself is a call. */
#include "workflow/run/state/human.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/forms/human_names.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/run/state/fault.h"
#include "workflow/tasks/kinds.h"

static enum pawl_error form_check(struct compile *compile, struct bytes form)
{
    const struct template *template;
    TRY(compile_template(compile, form, PLACE_TASK, &template));
    if (template->kind != TEMPLATE_VALUE)
        return compile_fail(compile, form, PAWL_E_INVALID,
                            FINDING(compile, EXPRESSION_NOT_ALLOWED, named_string("key", "form")),
                            "'form' cannot contain expressions; put computed values in 'show', "
                            "'defaults' or 'choices'");
    return compile_schema(compile, form);
}

static enum pawl_error field_check(struct compile *compile, struct bytes with, struct bytes node,
                                   struct bytes name)
{
    struct bytes part;
    if (node_get(with, "form", &part) && node_get(part, "properties", &part) &&
        value_map_get(part, name, &part))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_FORM_FIELD, named_text("name", name)),
                        "the form has no field '%.*s'; add it to form.properties", TEXT_OF(name));
}

/* An argument that has a value for some fields of the form. */
static enum pawl_error by_field_check(struct compile *compile, struct bytes with, const char *key,
                                      bool are_lists)
{
    struct bytes map, text;
    struct node_pair pair;
    if (!node_get(with, key, &map))
        return PAWL_OK;
    TRY(node_want_map(compile, map, key));
    for (struct node_pairs at = node_pairs_of(map); node_pair_next(&at, &pair);) {
        TRY(field_check(compile, with, pair.key_node, pair.key));
        if (are_lists && !(value_string(pair.value, &text) && text_is_expression(text)))
            TRY(node_want_array(compile, pair.value, "the choices of a field"));
    }
    return PAWL_OK;
}

static enum pawl_error rejection_check(struct compile *compile, struct bytes with)
{
    struct bytes list, element, name;
    if (!node_get(with, "requiredToReject", &list))
        return PAWL_OK;
    TRY(node_want_array(compile, list, "requiredToReject"));
    for (struct node_elements at = node_elements_of(list); node_element_next(&at, &element);) {
        TRY(node_want_string(compile, element, "the name of a field", &name));
        TRY(field_check(compile, with, element, name));
    }
    return field_check(compile, with, list, BYTES_LITERAL("approved"));
}

/* A list of names, or an expression that gives one. */
static enum pawl_error names_check(struct compile *compile, struct bytes with, const char *key,
                                   bool *has_any)
{
    struct bytes list, element, text;
    if (!node_get(with, key, &list))
        return PAWL_OK;
    if (value_string(list, &text) && text_is_expression(text)) {
        *has_any = true;
        return PAWL_OK;
    }
    *has_any |= value_kind_of(list) != VALUE_ARRAY; /* one mistake gets one message */
    TRY(node_want_array(compile, list, key));
    for (struct node_elements at = node_elements_of(list); node_element_next(&at, &element);) {
        CHECK(compile, node_want_string(compile, element, "the name of a user or a group", &text));
        *has_any = true;
    }
    return PAWL_OK;
}

enum pawl_error human_read(struct compile *compile, struct task *task)
{
    static const char what[] = "the 'with' of pawl.human";
    static const struct key_rule rules[] = {
        {"title", NULL},    {"users", NULL},   {"groups", NULL},
        {"except", NULL},   {"show", NULL},    {"form", NULL},
        {"defaults", NULL}, {"choices", NULL}, {"requiredToReject", NULL},
        {NULL, NULL}};
    const struct template *arguments = NULL;
    struct bytes with, part, title;
    bool has_candidates = false, has_exceptions = false;
    task->is_human = true;
    task->call_type = BYTES_LITERAL("pawl.human");
    TRY(node_want(compile, task->source, "a call of pawl.human", "with", &with));
    TRY(node_want_map(compile, with, what));
    CHECK(compile, node_want_keys(compile, with, what, rules));
    TRY(node_want(compile, with, what, "title", &part));
    CHECK(compile, node_want_string(compile, part, "'title'", &title));
    CHECK(compile, names_check(compile, with, "users", &has_candidates));
    CHECK(compile, names_check(compile, with, "groups", &has_candidates));
    CHECK(compile, names_check(compile, with, "except", &has_exceptions));
    if (!has_candidates)
        CHECK(compile, compile_fail(compile, with, PAWL_E_INVALID, REASON(MISSING_KEY),
                                    "the human task has no candidates; specify 'users' or "
                                    "'groups'"));
    if (node_get(with, "form", &part))
        TRY(form_check(compile, part));
    CHECK(compile, by_field_check(compile, with, "defaults", false));
    CHECK(compile, by_field_check(compile, with, "choices", true));
    CHECK(compile, rejection_check(compile, with));
    TRY(compile_template(compile, with, PLACE_TASK, &arguments));
    task->spec = arguments;
    return wf_human_names_compile(arguments, compile->arena, &task->strict_names);
}

enum pawl_error human_arguments_check(struct decide *decide, struct run *run, struct token *token,
                                      const struct task *task, struct bytes arguments)
{
    struct human_task human;
    struct pawl_diag diag;
    enum pawl_error error = wf_human_arguments_read(decide->arena, arguments, &human, &diag);
    if (error == PAWL_OK)
        error = wf_task_choices_check(arguments, &diag);
    if (error == PAWL_OK)
        return task->strict_names != NULL /* a function gives values, and no expressions */
                   ? wf_human_names_check(decide, run, token, task->strict_names, arguments)
                   : PAWL_OK;
    if (error != PAWL_E_INVALID)
        return error;
    return wf_fault(decide, PROBLEM_VALIDATION, "cannot open the human task: %s", diag.text);
}
