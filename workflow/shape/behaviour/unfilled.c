#include "workflow/shape/behaviour/unfilled.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/walk.h"
#include "workflow/shape/behaviour/records.h"
#include "workflow/shape/behaviour/support/paths.h"
#include "workflow/shape/behaviour/support/route.h"
#include "workflow/tasks/people/people.h"
#include "workflow/tasks/specs.h"

enum { INPUT_DEPTH_MAX = 32 };

/* A task needs a value in a field. */
struct need {
    const struct review *review;
    const struct task *task;
    size_t case_number; /* if the task is a choice */
    struct record record;
    struct field_path path;       /* below $context: the record, and a field or part of an answer */
    const struct need *dependent; /* of the field that is computed from this one, or NULL */
    bool is_report;               /* it is enough that some path fills the field */
};

static bool is_word(struct bytes text, const char *word)
{
    return bytes_equal(text, bytes_string(word));
}

static bool text_contains(struct bytes text, struct bytes part)
{
    return text.size > 0 && part.size > 0 &&
           memmem(text.data, text.size, part.data, part.size) != NULL;
}

/* ---- tasks that fill the field ---- */

/* `answer` is empty if it is unknown. */
static bool form_requires(struct bytes form, struct bytes key, struct bytes answer)
{
    struct bytes rule;
    for (struct node_elements at = node_elements_of(value_member(form, "allOf"));
         node_element_next(&at, &rule);) {
        const struct bytes tested = value_member(value_member(rule, "if"), "properties");
        if (names_contain(value_member(value_member(tested, "answer"), "enum"), answer) &&
            names_contain(value_member(value_member(rule, "then"), "required"), key))
            return true;
    }
    return names_contain(value_member(form, "required"), key);
}

/* The parser limits the depth. */
static bool has_null_branch(const struct node *node)
{
    if (node->kind == NODE_PIPE || node->kind == NODE_DEFINE)
        return has_null_branch(node->child[node->count - 1]);
    if (node->kind == NODE_IF)
        return has_null_branch(node->child[1]) || has_null_branch(node->child[2]);
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_NULL;
}

static bool set_fills(const struct need *need, const struct task *set, struct bytes answer)
{
    struct template member;
    if (!set_member_find(set, &need->path, &member) ||
        record_owner(need->review, set) != need->record.owner)
        return false;
    if (member.kind != TEMPLATE_EXPRESSION)
        return true;

    const struct task *before = need->review->compile->tasks[set->index - 1];
    const struct node *value = member.expression->root;
    while (value->kind == NODE_DEFINE)
        value = value->child[0];

    /* An entry of a form is `.value.KEY`, or an `if` that keeps the old value in its absence. */
    const bool is_entry =
        before->is_human && (value->kind == NODE_IF || field_path_of(value).count == 2);
    if (is_entry)
        return form_requires(task_form_of(before), need->path.name[need->path.count - 1], answer);
    return !has_null_branch(value);
}

/* Matches `{KEY: ...}` and `.RECORD.KEY = ...`. */
static bool writes_key(const struct node *node, void *user)
{
    const struct bytes *key = user;
    for (uint32_t i = 0; node->kind == NODE_OBJECT && i < node->count; i += 2)
        if (bytes_equal(literal_text(node->child[i]), *key))
            return true;

    return node->kind == NODE_CALL && node->count == 2 &&
           bytes_equal(field_path_of(node->child[0]).name[1], *key);
}

/* A hand-written task names the field in its export. */
static bool export_fills(const struct need *need, const struct task *task)
{
    if (task->export_as == NULL || task->export_as->kind != TEMPLATE_EXPRESSION)
        return false;

    struct bytes key = need->path.name[1];
    const struct expression *export = task->export_as->expression;
    return shapes_charge(need->review->flow->shapes, export->text.size / 64) &&
           text_contains(export->text, key) && expression_has_node(export, writes_key, &key);
}

static bool empty_enters(struct route *route, const struct task *task)
{
    const struct need *need = route->user;
    if (task->index >= need->task->index)
        return false;
    if (task_contains(task, need->task->index))
        return true;

    /* A `try` completes even if its list does not, but its `catch` stores an answer too. */
    const struct task *set =
        task->catch_spec != NULL ? route->review->compile->tasks[task->catch_spec->first] : task;
    return !set_fills(need, set, BYTES_LITERAL("")) && !export_fills(need, task);
}

/* ---- choices ----
 *
 * The designer adds a test for null to every `<`, so only the settings of a choice show whether
 * its author has provided for an empty field. */

/* Returns the settings of a case's condition, or no bytes. */
static struct bytes case_settings(const struct review *review, const struct task *task,
                                  size_t number)
{
    struct node_elements at =
        node_elements_of(value_member(review->blocks[task->owner], "branches"));
    struct bytes branch;
    for (size_t i = 0; node_element_next(&at, &branch); i++)
        if (i == number)
            return value_member(branch, "when");
    return bytes_of(NULL, 0);
}

/* Reads `RECORD.KEY`. */
static struct field_path reference_path(struct bytes text)
{
    struct field_path path = {.count = 0};
    for (size_t start = 0, end = 0; start < text.size && path.count < FIELD_PATH_MAX;
         start = ++end) {
        while (end < text.size && text.data[end] != '.')
            end++;
        path.name[path.count++] = bytes_of(text.data + start, end - start);
    }
    return path;
}

/* Takes the next `{RECORD.KEY}` from a text of the settings. */
static bool reference_next(struct bytes *text, struct field_path *path_out)
{
    for (size_t start = 0, end = 0; end < text->size; end++) {
        if (text->data[end] == '{')
            start = end + 1;
        if (text->data[end] != '}' || start == 0)
            continue;

        *path_out = reference_path(bytes_of(text->data + start, end - start));
        *text = bytes_of(text->data + end, text->size - end);
        return true;
    }
    return false;
}

/* A computed field is empty while its input is, so a test of either one counts. */
static bool is_needed(const struct field_path *path, const void *user)
{
    for (const struct need *need = user; need != NULL; need = need->dependent)
        if (field_path_starts_with(path, &need->path))
            return true;
    return false;
}

/* Returns whether no task can change `control` or empty the field, except a form that has both. */
static bool is_entered_with(const struct need *need, const struct field_path *control)
{
    const struct compile *compile = need->review->compile;
    if (!shapes_charge(need->review->flow->shapes, compile->task_count))
        return false;

    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        struct template member;
        const bool sets_field = set_member_find(task, &need->path, &member);
        const bool sets_control = set_member_find(task, control, &member);
        const bool has_both = sets_field && sets_control && compile->tasks[i - 1]->is_human;
        if ((sets_field || sets_control) && !has_both && !set_fills(need, task, BYTES_LITERAL("")))
            return false;
    }
    return true;
}

/* A form can require the field while another one, its control, has a certain value. If the field
 * is empty, the control thus has another value. Returns whether that gives the test this result. */
static bool asking_decides(const struct need *need, struct bytes test, bool result)
{
    const struct field_path tested = reference_path(value_member_string(test, "field"));
    const struct bytes field = record_field(&need->record, need->path.name[1]);
    const struct bytes ask_if = value_member(field, "askIf");
    if (tested.count != 2 || !bytes_equal(tested.name[0], need->record.name) ||
        !bytes_equal(tested.name[1], value_member_string(ask_if, "key")) ||
        value_map_is_true(field, BYTES_LITERAL("optional")))
        return false;

    const struct bytes control = record_field(&need->record, tested.name[1]);
    const bool is_later = value_map_is_true(control, BYTES_LITERAL("later"));
    if (record_field_is_computed(control) ||
        is_later != value_map_is_true(field, BYTES_LITERAL("later")))
        return false;

    /* Only a required boolean has no third value. */
    const bool names_value =
        bytes_equal(value_member_string(test, "value"), value_member_string(ask_if, "value"));
    const bool has_two_values = is_word(value_member_string(control, "type"), "boolean") &&
                                !is_later && !record_field_is_optional(control);
    return (names_value || has_two_values) &&
           is_word(value_member_string(test, "is"), names_value == result ? "!=" : "=") &&
           is_entered_with(need, &tested);
}

/* Returns whether an empty field is enough to give the condition this result. */
static bool emptiness_decides(const struct need *need, struct bytes when, bool result)
{
    struct node_elements tests = node_elements_of(value_member(when, "tests"));
    if (tests.left > 1 && value_map_is_true(when, BYTES_LITERAL("any")) != result)
        return false;

    struct bytes test;
    while (node_element_next(&tests, &test)) {
        const struct field_path path = reference_path(value_member_string(test, "field"));
        if (is_word(value_member_string(test, "is"), result ? "empty" : "filled") &&
            is_needed(&path, need))
            return true;
        if (asking_decides(need, test, result))
            return true;
    }
    return false;
}

static bool case_excludes_empty(const struct need *need, const struct task *task, size_t number)
{
    const struct bytes block = need->review->blocks[task->owner];
    if (!shapes_charge(need->review->flow->shapes, block.size / 64))
        return true;

    struct node_elements at = node_elements_of(value_member(block, "branches"));
    struct bytes branch;
    for (size_t i = 0; i <= number && node_element_next(&at, &branch); i++)
        if (emptiness_decides(need, value_member(branch, "when"), i < number))
            return true;
    return false;
}

/* ---- answers ---- */

static bool is_label(const struct node *node, void *label)
{
    return bytes_equal(literal_text(node), *(const struct bytes *)label);
}

static bool form_offers(struct bytes form, struct bytes label)
{
    const struct bytes answer = value_member(value_member(form, "properties"), "answer");
    struct bytes option;
    for (struct node_elements at = node_elements_of(value_member(answer, "oneOf"));
         node_element_next(&at, &option);)
        if (bytes_equal(value_member_string(option, "const"), label))
            return true;
    return false;
}

/* Returns whether a stored answer can select the case for `label`, or without one the default.
 * `before` is the task before the `set`. */
static bool answer_selects(const struct template *answer, const struct task *before,
                           const struct task *task, struct bytes label)
{
    struct bytes stored;
    if (answer->kind == TEMPLATE_VALUE && value_string(answer->value, &stored))
        return label.size > 0 ? bytes_equal(stored, label) : !switch_has_label(task, stored);
    if (answer->kind != TEMPLATE_EXPRESSION || label.size == 0)
        return false;

    return before->is_human ? form_offers(task_form_of(before), label)
                            : expression_has_node(answer->expression, is_label, &label);
}

/* A route does not enter a `catch`. */
static bool is_reached_or_caught(const struct route *route, const struct task *task)
{
    const struct catch_spec *spec = route->review->compile->tasks[task->owner]->catch_spec;
    return route
        ->is_reached[spec != NULL && spec->first == task->index ? task->owner : task->index];
}

/* Returns whether the switch tests the answer of its block, and the field is filled wherever the
 * block stores the answer for this condition. */
static bool answer_excludes_empty(const struct route *route, const struct task *task,
                                  const struct expression *when)
{
    struct task *const *tasks = route->review->compile->tasks;
    const struct expression *first = ((const struct switch_spec *)task->spec)->cases[0].when;
    struct field_path path;
    if (first == NULL || label_test_read(first->root, &path).size == 0)
        return false;

    const struct bytes label =
        when != NULL ? label_test_read(when->root, &path) : BYTES_LITERAL("");
    bool is_stored = false;
    for (uint32_t i = task->owner + 1;
         i < task->index && shapes_charge(route->review->flow->shapes, 1); i++) {
        struct template answer;
        if (!set_member_find(tasks[i], &path, &answer))
            continue;

        is_stored = true;
        if (is_reached_or_caught(route, tasks[i]) &&
            answer_selects(&answer, tasks[i - 1], task, label) &&
            !set_fills(route->user, tasks[i], label))
            return false;
    }
    return is_stored;
}

/* ---- the search ---- */

static bool empty_takes(struct route *route, const struct task *task, const struct flow *flow)
{
    const struct switch_spec *spec = task->spec;
    for (size_t i = 0; i < spec->count; i++)
        if (flow == &spec->cases[i].flow)
            return !answer_excludes_empty(route, task, spec->cases[i].when) &&
                   !case_excludes_empty(route->user, task, i);
    return true;
}

static bool is_guarded(const struct need *need)
{
    const struct review *review = need->review;
    for (const struct task *at = need->task; at->index != 0; at = review->compile->tasks[at->owner])
        if (at->condition != NULL && field_path_find(review, at->condition->root, is_needed, need))
            return true;

    return need->task->kind == &task_switch &&
           case_excludes_empty(need, need->task, need->case_number);
}

static bool starts_empty(struct bytes field)
{
    if (value_map_is_true(field, BYTES_LITERAL("emptyIsZero")))
        return false;

    /* An optional list has no items, but is not null. */
    return value_map_is_true(field, BYTES_LITERAL("later")) ||
           (record_field_is_optional(field) &&
            !is_word(value_member_string(field, "type"), "list"));
}

static bool is_ever_filled(const struct need *need)
{
    if (!shapes_charge(need->review->flow->shapes, need->task->index))
        return true;

    for (uint32_t i = 1; i < need->task->index; i++) {
        const struct task *task = need->review->compile->tasks[i];
        struct template member;
        if (set_member_find(task, &need->path, &member) || export_fills(need, task))
            return true;
    }
    return false;
}

static bool stays_empty(struct need *need)
{
    assert(need->record.owner != NULL);
    if (need->is_report && is_ever_filled(need))
        return false;

    struct route route = {
        .review = need->review, .enters = empty_enters, .takes = empty_takes, .user = need};
    (void)route_enter(&route, need->record.owner->first);
    return route.is_reached[need->task->index] && !is_guarded(need);
}

static bool may_be_empty(struct need *need, struct bytes field, int depth)
{
    if (!record_field_is_computed(field))
        return starts_empty(field) && stays_empty(need);
    if (depth == INPUT_DEPTH_MAX ||
        !shapes_charge(need->review->flow->shapes, need->record.fields.size / 4))
        return false;

    struct bytes other;
    for (struct node_elements at = node_elements_of(need->record.fields);
         node_element_next(&at, &other);) {
        struct need input = *need;
        input.path.name[1] = value_member_string(other, "key");
        input.dependent = need;

        const bool is_cycle = is_needed(&input.path, need);
        if (!is_cycle && record_field_has_input(field, input.path.name[1]) &&
            may_be_empty(&input, other, depth + 1))
            return true;
    }
    return false;
}

/* ---- what tasks need ---- */

enum demand {
    DEMAND_NOTHING,
    DEMAND_IF_REQUIRED, /* a text or an argument may show an empty answer or optional field */
    DEMAND_VALUE,
};

/* Sets `record`. Returns false if the path is in no record that the task can read. */
static bool need_locate(struct need *need)
{
    const struct review *review = need->review;
    const struct task *owner = need->task;
    while (owner->index != 0 && shapes_charge(review->flow->shapes, review->fields.size / 16)) {
        owner = record_owner(review, owner);
        need->record = record_of(review, owner);
        if (bytes_equal(need->record.name, need->path.name[0]))
            return true;
    }
    return false;
}

static enum pawl_error need_warn(const struct need *need, struct bytes node)
{
    char path[ACCESS_PATH_BYTES] = "$context";
    for (uint32_t i = 0; i < need->path.count; i++)
        access_path_add_field(path, need->path.name[i]);

    const struct review *review = need->review;
    const struct reason reason =
        FINDING(review->compile, UNFILLED_FIELD, named_text("task", need->task->name),
                named_string("field", path));
    if (review_has_warned(review, reason))
        return PAWL_OK;

    return REVIEW_WARN(review, node, reason,
                       "'%s' may be empty in '%.*s'; fill it earlier, or test in a choice that it "
                       "is not empty",
                       path, TEXT_OF(need->task->name));
}

static enum pawl_error need_check(struct need need, enum demand demand, struct bytes node)
{
    if (demand == DEMAND_NOTHING || need.path.count < 2 || !need_locate(&need))
        return PAWL_OK;

    const struct bytes field = record_field(&need.record, need.path.name[1]);
    const bool is_answer = field.size == 0 && need.path.count == 3;
    if (demand == DEMAND_IF_REQUIRED && (is_answer || record_field_is_optional(field)))
        return PAWL_OK;

    if (!is_answer)
        need.path.count = 2; /* a member of a file needs the file */
    const bool is_unfilled = is_answer ? stays_empty(&need) : may_be_empty(&need, field, 0);
    return is_unfilled ? need_warn(&need, node) : PAWL_OK;
}

static enum pawl_error case_check(const struct review *review, const struct task *task,
                                  size_t number)
{
    const struct switch_case *entry = &((const struct switch_spec *)task->spec)->cases[number];
    const struct bytes tests = value_member(case_settings(review, task, number), "tests");
    struct need need = {.review = review, .task = task, .case_number = number};

    struct bytes test;
    for (struct node_elements at = node_elements_of(tests);
         entry->when != NULL && node_element_next(&at, &test);) {
        const struct bytes comparison = value_member_string(test, "is");
        if (is_word(comparison, "empty") || is_word(comparison, "filled"))
            continue;

        /* An empty field simply does not equal the wanted value. After an edit by hand, the
         * condition may no longer read a field of its settings. */
        need.path = reference_path(value_member_string(test, "field"));
        if (!is_word(comparison, "=") &&
            field_path_find(review, entry->when->root, is_needed, &need))
            TRY(need_check(need, DEMAND_VALUE, entry->name));

        struct bytes value = value_member_string(test, "value");
        if (reference_next(&value, &need.path) &&
            field_path_find(review, entry->when->root, is_needed, &need))
            TRY(need_check(need, DEMAND_VALUE, entry->name));
    }
    return PAWL_OK;
}

/* An undo reads the results of its own step from $output, where only an optional one is null. */
static enum pawl_error undo_address_check(const struct review *review, const struct task *step,
                                          const char *key)
{
    const struct bytes block = review_block(review, step);
    struct bytes address = value_member_string(value_member(block, "undo"), key);
    struct need need = {.review = review, .task = step};
    while (reference_next(&address, &need.path)) {
        const struct bytes name = need.path.name[1];
        if (value_map_part(value_member(block, "results"), name).size > 0 && need_locate(&need) &&
            value_map_is_true(record_field(&need.record, name), BYTES_LITERAL("optional")))
            TRY(need_warn(&need, step->name));
    }
    return PAWL_OK;
}

/* `call` is a task or its compensation. */
static enum demand argument_demand(const struct expression_site *site, struct bytes call)
{
    const struct bytes with = value_member(call, "with"), type = value_member_string(call, "call");
    if (site->task->is_human || site->task->kind == &task_people) {
        if (site_is_under(site, with, "users") || site_is_under(site, with, "groups"))
            return DEMAND_VALUE;
        return site_is_under(site, with, "title") ? DEMAND_IF_REQUIRED : DEMAND_NOTHING;
    }

    const bool is_mail = bytes_have_prefix(type, BYTES_LITERAL("mail."));
    const bool is_request = bytes_have_prefix(type, BYTES_LITERAL("api."));
    if ((is_mail && (site_is_under(site, with, "to") || site_is_under(site, with, "table"))) ||
        (is_request && site_is_under(site, with, "path")))
        return DEMAND_VALUE;
    return DEMAND_IF_REQUIRED;
}

static enum demand site_demand(const struct expression_site *site)
{
    const struct bytes source = site->task->source;
    const struct bytes undo = value_member(task_options(site->task), "compensate");
    if (site_is_under(site, source, "with"))
        return argument_demand(site, source);
    if (site_is_under(site, undo, "with"))
        return argument_demand(site, undo);

    if (site_is_under(site, source, "for") || site_is_under(site, source, "wait") ||
        site_is_under(site, source, "timeout"))
        return DEMAND_VALUE;

    /* A copy counts as filled from here on. */
    if (site_is_under(site, source, "set"))
        return site->expression->root->kind == NODE_INDEX ? DEMAND_VALUE : DEMAND_IF_REQUIRED;
    return site_is_under(site, source, "raise") ? DEMAND_IF_REQUIRED : DEMAND_NOTHING;
}

/* Returns the path that the expression formats or calculates with. One that is tested, or that has
 * a default, does not count. */
static struct field_path subject_of(const struct node *node)
{
    for (;;) {
        if (node->kind == NODE_PIPE || node->kind == NODE_ARRAY || node->kind == NODE_COMMA)
            node = node->child[0];
        else if (node->kind == NODE_OPERATE && node->operation == OPERATE_SUBTRACT)
            node = node->child[1];
        else
            return field_path_of(node);
    }
}

/* A mail after every outcome also follows the early ones, where later fields are rightly empty. */
static bool is_closing_report(const struct review *review, const struct expression_site *site)
{
    return site_is_mail_text(site) &&
           value_map_is_true(review_block(review, site->task), BYTES_LITERAL("closing"));
}

enum pawl_error unfilled_fields_check(const struct review *review)
{
    const struct compile *compile = review->compile;
    assert(review->has_blocks);

    for (size_t i = 0; i < compile->site_count; i++) {
        const struct expression_site *site = &compile->sites[i];
        const struct need need = {.review = review,
                                  .task = site->task,
                                  .path = subject_of(site->expression->root),
                                  .is_report = is_closing_report(review, site)};
        if (site->task != NULL && field_path_is_of_context(&need.path))
            TRY(need_check(need, site_demand(site), site->node));
    }

    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        const struct switch_spec *spec = task->kind == &task_switch ? task->spec : NULL;
        for (size_t number = 0; spec != NULL && number < spec->count; number++)
            TRY(case_check(review, task, number));

        if (task->compensation != NULL) {
            TRY(undo_address_check(review, task, "path"));
            TRY(undo_address_check(review, task, "to"));
        }
    }
    return PAWL_OK;
}
