#include "workflow/run/forms/human_names.h"

#include "workflow/definition/read/node.h"
#include "workflow/run/state/fault.h"

enum { LIST_COUNT = 3 };
static const char *const list_keys[LIST_COUNT] = {"users", "groups", "except"};

static enum pawl_error strict_copy(const struct template *from, enum strictness strictness,
                                   struct arena *arena, struct template *to)
{
    *to = *from;
    if (from->expression != NULL)
        return expression_make_strict(from->expression, strictness, arena, &to->expression);
    if (from->count == 0)
        return PAWL_OK;
    struct template *parts = arena_array(arena, from->count, sizeof *parts);
    to->parts = parts;
    for (size_t i = 0; i < from->count; i++)
        TRY(strict_copy(&from->parts[i], strictness, arena, &parts[i]));
    return PAWL_OK;
}

/* A missing list of candidates admits nobody, but one of exceptions would admit too many. */
enum pawl_error wf_human_names_compile(const struct template *arguments, struct arena *arena,
                                       const struct template **lists_out)
{
    struct template *lists = arena_array(arena, LIST_COUNT, sizeof *lists);
    for (size_t i = 0; i < arguments->count; i++)
        for (size_t list = 0; list < LIST_COUNT; list++)
            if (bytes_equal(arguments->keys[i], bytes_string(list_keys[list])))
                TRY(strict_copy(&arguments->parts[i],
                                strcmp(list_keys[list], "except") == 0 ? STRICT_LISTS
                                                                       : STRICT_STRINGS,
                                arena, &lists[list]));
    *lists_out = lists;
    return PAWL_OK;
}

struct check {
    struct decide *decide;
    struct run *run;
    struct place place;
    const char *key;
};

/* Returns the user in PREFIX:USER@DOMAIN or PREFIX:DOMAIN\USER; the other parts are optional. */
static struct bytes user_of(struct bytes name)
{
    size_t begin = name.size;
    while (begin > 0 && name.data[begin - 1] != ':' && name.data[begin - 1] != '\\')
        begin--;
    size_t end = begin > 0 ? begin : 1; /* "@ada" is a name */
    while (end < name.size && name.data[end] != '@')
        end++;
    return bytes_of(name.data + begin, end - begin);
}

/* Only its text shows that a name has an empty part, or was built from null by another task. */
static enum pawl_error text_check(const struct check *check, struct bytes value,
                                  bool is_user_named_null)
{
    struct bytes name;
    if (!value_string(value, &name) || bytes_equal(name, check->run->row.started_by))
        return PAWL_OK;
    const struct bytes user = user_of(name);
    if (user.size > 0 && (is_user_named_null || !bytes_equal(user, BYTES_LITERAL("null"))))
        return PAWL_OK;
    return wf_fault(
        check->decide, PROBLEM_VALIDATION,
        "cannot open the human task: the name \"%.*s\" in '%s' was built from a missing value",
        TEXT_OF(name), check->key);
}

/* `expected` is the ordinary result, which differs if `try` caught the failure. It is empty
 * for a part of a text, which must be a scalar. */
static enum pawl_error expression_check(const struct check *check, const struct template *strict,
                                        struct bytes expected, struct bytes *value_out)
{
    struct bytes value = value_null;
    const enum pawl_error error =
        wf_render(check->decide, check->run, &check->place, strict, &value);
    if (error != PAWL_E_EXPRESSION)
        TRY(error);
    *value_out = value;
    const enum value_kind kind = error == PAWL_OK ? value_kind_of(value) : VALUE_NULL;
    const bool is_container = expected.size == 0 && (kind == VALUE_MAP || kind == VALUE_ARRAY);
    if (kind != VALUE_NULL && !is_container && (expected.size == 0 || bytes_equal(value, expected)))
        return PAWL_OK;
    const struct bytes text = expression_text(strict->expression);
    return wf_fault(check->decide, PROBLEM_VALIDATION,
                    "cannot open the human task: a name in '%s' was built from %s, in ${%.*s}",
                    check->key, is_container ? "a list or an object" : "a missing value",
                    TEXT_OF(text));
}

/* `value` is a name or a list of names. */
static enum pawl_error template_check(const struct check *check, const struct template *strict,
                                      struct bytes value)
{
    struct node_elements names = {0};
    struct bytes name, part;
    bool is_user_named_null = false;
    if (strict->kind == TEMPLATE_VALUE)
        return PAWL_OK;
    if (strict->kind == TEMPLATE_EXPRESSION)
        TRY(expression_check(check, strict, value, &part));
    for (size_t i = 0; strict->kind == TEMPLATE_TEXT && i < strict->count; i++) {
        if (strict->parts[i].kind != TEMPLATE_EXPRESSION)
            continue;
        TRY(expression_check(check, &strict->parts[i], bytes_of(NULL, 0), &part));
        is_user_named_null |= value_string(part, &name) && bytes_equal(name, BYTES_LITERAL("null"));
    }
    if (value_kind_of(value) == VALUE_ARRAY)
        names = node_elements_of(value);
    for (size_t i = 0; node_element_next(&names, &name); i++)
        TRY(strict->kind == TEMPLATE_ARRAY ? template_check(check, &strict->parts[i], name)
                                           : text_check(check, name, false));
    return text_check(check, value, is_user_named_null);
}

enum pawl_error wf_human_names_check(struct decide *decide, struct run *run, struct token *token,
                                     const struct template *lists, struct bytes arguments)
{
    struct check check = {.decide = decide, .run = run};
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &check.place));
    for (size_t i = 0; i < LIST_COUNT; i++) {
        check.key = list_keys[i];
        TRY(template_check(&check, &lists[i], value_map_part(arguments, bytes_string(check.key))));
    }
    return PAWL_OK;
}
