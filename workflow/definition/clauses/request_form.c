#include "workflow/definition/clauses/request_form.h"

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/compile.h"

static bool names_exit(struct bytes withdraw)
{
    struct bytes text;
    return withdraw.size > 0 && value_string(withdraw, &text) &&
           bytes_equal(text, BYTES_LITERAL("exit"));
}

bool request_form_read(struct bytes definition, struct request_form *form_out)
{
    const struct bytes head = value_member(definition, "document");
    const struct bytes request =
        value_member(value_member(value_member(head, "metadata"), "pawl"), "request");
    const struct bytes title = value_map_string(head, BYTES_LITERAL("title"));
    const bool has_exit = names_exit(value_member(request, "withdraw"));
    *form_out = (struct request_form){
        .title = title.size > 0 ? title : value_map_string(head, BYTES_LITERAL("name")),
        .summary = value_map_string(head, BYTES_LITERAL("summary")),
        .schema =
            value_member(value_member(value_member(definition, "input"), "schema"), "document"),
        .outcome = value_member(request, "outcome"),
        .fields = value_member(request, "fields"),
        .record = value_map_string(request, BYTES_LITERAL("record")),
        .tasks = value_member(definition, "do"),
        .shows_decisions = value_map_is_true(request, BYTES_LITERAL("decisions")),
        .shows_holders = value_map_is_true(request, BYTES_LITERAL("holders")),
        .offers_withdrawal = has_exit || value_map_is_true(request, BYTES_LITERAL("withdraw")),
        .withdraws_by_exit = has_exit};
    return request.size > 0;
}

bool request_field_is_email(struct bytes schema)
{
    return bytes_equal(value_map_string(schema, BYTES_LITERAL("x-requester")),
                       BYTES_LITERAL("email"));
}

void request_field_pack(struct buffer *out, struct bytes value, struct bytes schema)
{
    const struct bytes properties = value_map_part(schema, BYTES_LITERAL("properties"));
    const struct bytes items = value_map_part(schema, BYTES_LITERAL("items"));
    if (value_kind_of(value) == VALUE_ARRAY && items.size > 0) {
        struct node_elements at = node_elements_of(value);
        pack_array(out, at.left);
        for (struct bytes element; node_element_next(&at, &element);)
            request_field_pack(out, element, items);
        return;
    }
    if (value_kind_of(value) != VALUE_MAP || properties.size == 0) {
        pack_value(out, value);
        return;
    }

    struct node_pair pair;
    const struct counted map = counted_map(out);
    for (struct node_pairs at = node_pairs_of(value); node_pair_next(&at, &pair);) {
        const struct bytes property = value_map_part(properties, pair.key);
        if (property.size == 0)
            continue;
        pack_string(out, pair.key);
        request_field_pack(out, pair.value, property);
    }
    counted_close(map);
}

bool request_is_binding(const struct request_form *form, struct bytes context)
{
    const struct bytes flag = value_member(value_map_part(context, form->record), "withdrawable");
    bool is_withdrawable;
    /* A declared field with that name is the requester's data. */
    return form->record.size > 0 && value_member(form->fields, "withdrawable").size == 0 &&
           value_boolean(flag, &is_withdrawable) && !is_withdrawable;
}

static enum pawl_error outcome_check(struct compile *compile, struct bytes list)
{
    struct bytes element, name;
    size_t begin, end;
    TRY(node_want_array(compile, list, "'outcome'"));
    for (struct node_elements at = node_elements_of(list); node_element_next(&at, &element);) {
        TRY(node_want_string(compile, element, "a field of the outcome", &name));
        if (name.size == 0 || name.data[0] == '.' || text_expression_find(name, 0, &begin, &end))
            return compile_fail(compile, element, PAWL_E_INVALID,
                                FINDING(compile, INVALID_VALUE, named_string("key", "outcome")),
                                "'outcome' takes the names of fields of the workflow's output, "
                                "such as 'decision', and no expressions");
    }
    return PAWL_OK;
}

static enum pawl_error fields_check(struct compile *compile, struct bytes map)
{
    struct node_pair field;
    TRY(node_want_map(compile, map, "'fields'"));
    for (struct node_pairs at = node_pairs_of(map); node_pair_next(&at, &field);)
        CHECK(compile, compile_schema(compile, field.value));
    return PAWL_OK;
}

static enum pawl_error record_read(struct compile *compile, struct bytes request, struct bytes node)
{
    struct bytes name, fields;
    TRY(node_want_string(compile, node, "'record'", &name));
    if (name.size == 0 || name.data[0] == '.' || name.data[0] == '$')
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "record")),
                            "'record' takes the name of a member of $context, such as 'request', "
                            "and no expression");

    compile->definition->keeps_record = compile->reads_context = true;
    return node_want(compile, request, "a 'request' with a 'record'", "fields", &fields);
}

static bool catches_request_exit(struct bytes tasks)
{
    struct bytes item;
    struct node_pair task;
    for (struct node_elements at = node_elements_of(tasks); node_element_next(&at, &item);)
        for (struct node_pairs pairs = node_pairs_of(item); node_pair_next(&pairs, &task);) {
            const struct bytes filter =
                value_member(value_member(value_member(task.value, "catch"), "errors"), "with");
            if (bytes_equal(value_map_string(filter, BYTES_LITERAL("type")),
                            BYTES_LITERAL(REQUEST_EXIT_TYPE)))
                return true;
        }
    return false;
}

static enum pawl_error withdraw_check(struct compile *compile, struct bytes node)
{
    bool flag;
    if (!names_exit(node))
        return node_want_bool(compile, node, "'withdraw'", &flag);

    if (catches_request_exit(value_member(compile->document, "do")))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, INVALID_VALUE, named_string("key", "withdraw")),
                        "'withdraw: exit' needs a top-level 'try' that catches the type %s",
                        REQUEST_EXIT_TYPE);
}

/* The options that decide what the page of a request offers. */
static enum pawl_error page_read(struct compile *compile, struct bytes node)
{
    struct node_pair option;
    bool flag;
    for (struct node_pairs at = node_pairs_of(node); node_pair_next(&at, &option);) {
        if (bytes_equal(option.key, BYTES_LITERAL("fields")))
            CHECK(compile, fields_check(compile, option.value));
        else if (bytes_equal(option.key, BYTES_LITERAL("record")))
            CHECK(compile, record_read(compile, node, option.value));
        else if (bytes_equal(option.key, BYTES_LITERAL("decisions")))
            CHECK(compile, node_want_bool(compile, option.value, "'decisions'", &flag));
        else if (bytes_equal(option.key, BYTES_LITERAL("withdraw")))
            CHECK(compile, withdraw_check(compile, option.value));
    }

    struct bytes holders;
    if (node_get(node, "holders", &holders))
        CHECK(compile, node_want_bool(compile, holders, "'holders'", &flag));
    return PAWL_OK;
}

enum pawl_error compile_request_form(struct compile *compile, struct bytes node)
{
    static const struct key_rule rules[] = {
        {"title", NULL},     {"outcome", NULL},  {"fields", NULL},  {"record", NULL},
        {"decisions", NULL}, {"withdraw", NULL}, {"holders", NULL}, {NULL, NULL}};
    const struct bytes schema = value_member(value_member(compile->document, "input"), "schema");
    struct bytes part, text;
    TRY(node_want_keys(compile, node, "'request'", rules));
    if (schema.size > 0 && value_member(value_member(schema, "document"), "properties").size == 0)
        CHECK(compile,
              compile_fail(compile, schema, PAWL_E_INVALID,
                           FINDING(compile, MISSING_KEY, named_string("key", "properties")),
                           "a request form needs its fields in input.schema.document.properties"));
    TRY(page_read(compile, node));
    if (node_get(node, "outcome", &part))
        CHECK(compile, outcome_check(compile, part));
    if (!node_get(node, "title", &part))
        return PAWL_OK;
    TRY(node_want_string(compile, part, "the title of a request", &text));
    return compile_template(compile, part, PLACE_WORKFLOW_INPUT,
                            &compile->definition->request_title);
}
