#include "workflow/shape/lint/warnings.h"

#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/uncorrelated.h"
#include "workflow/definition/clauses/uri.h"
#include "workflow/definition/read/compile.h"
#include "workflow/shape/behaviour/check.h"
#include "workflow/shape/lint/arguments.h"
#include "workflow/shape/lint/conditions.h"
#include "workflow/shape/lint/error_body.h"
#include "workflow/shape/lint/escaping.h"
#include "workflow/shape/lint/exports.h"
#include "workflow/shape/lint/outcomes.h"
#include "workflow/shape/lint/remedy.h"
#include "workflow/shape/lint/reminders.h"
#include "workflow/shape/lint/retries.h"
#include "workflow/shape/lint/routing.h"
#include "workflow/shape/walk.h"

enum { WARNINGS_MAX = 1000, REPLACEMENTS_MAX = 32 };

struct warning {
    const struct expression *expression;
    struct bytes node, field;
    enum truth truth; /* of a constant condition */
    struct reason reason;
    struct pawl_diag diag;
};

struct linter {
    struct compile *compile;
    struct data_flow *flow;
    struct warning **warnings;
    size_t count;
};

static const struct task *origin_task(const struct data_flow *flow, const struct shape *shape)
{
    return flow->definition->tasks[shape->origin - 1];
}

/* Returns the step that replaced data which had the field, or NULL. */
static const struct task *replacer_find(const struct data_flow *flow, const struct shape *result,
                                        struct bytes field)
{
    for (int i = 0; i < REPLACEMENTS_MAX && result->is_step_result; i++) {
        const struct task *step = origin_task(flow, result);
        result = flow->tasks[step->index].entry.data;
        if (shape_field_find(result, field) != NULL)
            return step;
    }
    return NULL;
}

static struct reason replacement_explain(struct arena *arena, const struct data_flow *flow,
                                         const struct scope *scope, const struct misuse *misuse,
                                         const char *access, struct pawl_diag *diag)
{
    const bool reads_data = misuse->path[0] == '\0' || strcmp(misuse->path, "$input") == 0;
    const struct task *step = scope->is_condition && reads_data
                                  ? replacer_find(flow, misuse->target, misuse->field)
                                  : NULL;
    if (step == NULL)
        return NO_REASON;
    struct phrase remedy = remedy_find(flow, scope, misuse);
    if (remedy.text[0] == '\0')
        remedy = phrase_of("; keep the data with 'output: { as: $input }' on '%.*s'",
                           TEXT_OF(step->name));
    (void)diag_fail(diag, PAWL_E_INVALID,
                    "'%s' reads the result of '%.*s', which has replaced the data that had this "
                    "field%s, or declare the result in output.schema",
                    access, TEXT_OF(origin_task(flow, misuse->target)->name), remedy.text);

    const struct phrase suggestion = remedy_path(flow, scope, misuse);
    return REASON_WITH(arena, REPLACED_DATA, named_string("field", access),
                       named_text("task", origin_task(flow, misuse->target)->name),
                       named_text("replacedBy", step->name),
                       named_string("suggestion", suggestion.text));
}

static struct reason field_explain(struct arena *arena, const struct data_flow *flow,
                                   const struct scope *scope, const struct misuse *misuse,
                                   bool is_in_uri, struct pawl_diag *diag)
{
    const struct shape *target = misuse->target;
    char access[ACCESS_PATH_BYTES];
    memcpy(access, misuse->path, sizeof access);
    access_path_add_field(access, misuse->field);
    if (target->is_step_result)
        return replacement_explain(arena, flow, scope, misuse, access, diag);
    /* Any other null comes from a missing field, or is the first value of a loop. */
    if (target->rest == REST_OPEN || (target->kinds == KIND_NULL && target->schema.size == 0))
        return NO_REASON;
    const struct phrase origin = origin_phrase(flow, target, misuse->path);
    struct phrase remedy =
        is_in_uri ? remedy_for_uri(flow, scope, misuse) : remedy_find(flow, scope, misuse);
    if (remedy.text[0] == '\0')
        remedy = fields_phrase(target);

    const struct phrase suggestion = remedy_path(flow, scope, misuse);
    const struct bytes values =
        REASON_ADD(arena, NO_REASON, named_string("field", access),
                   named_string("suggestion", suggestion.text),
                   named_text("placeholder", is_in_uri ? misuse->field : bytes_of(NULL, 0)),
                   named_flag("isNull", target->kinds == KIND_NULL),
                   named_shape(arena, "data", flow, target, misuse->path))
            .values;

    if (misuse->kind == MISUSE_INDEX) {
        (void)diag_fail(diag, PAWL_E_INVALID, "'%s' always fails, because %s is %s%s", access,
                        origin.text, kinds_phrase(target).text, remedy.text);
        return (struct reason){REASON(WRONG_KIND).name, values};
    }
    if (target->rest == REST_DECLARED) {
        (void)diag_fail(diag, PAWL_E_INVALID, "'%s' is not declared for %s%s", access, origin.text,
                        remedy.text);
        return (struct reason){REASON(UNDECLARED_FIELD).name, values};
    }
    (void)diag_fail(diag, PAWL_E_INVALID, "'%s' is always null, because %s %s%s", access,
                    origin.text, target->kinds == KIND_NULL ? "is null" : "has no such field",
                    remedy.text);
    return (struct reason){REASON(NO_SUCH_FIELD).name, values};
}

/* Returns, for example, "a string (the data from 'read')". Literals have no origin worth naming. */
static struct phrase operand_phrase(const struct data_flow *flow, const struct scope *scope,
                                    const struct shape *operand)
{
    if (operand->origin == 0 || operand->origin == task_origin(scope->task))
        return kinds_phrase(operand);
    return phrase_of("%s (%s)", kinds_phrase(operand).text, origin_phrase(flow, operand, "").text);
}

static struct bytes trimmed_text(const struct expression *expression)
{
    struct bytes text = expression_text(expression);
    while (text.size > 1 && (text.data[0] <= ' ' || text.data[text.size - 1] <= ' '))
        text = bytes_of(text.data + (text.data[0] <= ' '), text.size - 1);
    return text;
}

static struct reason condition_explain(struct arena *arena, const struct data_flow *flow,
                                       const struct scope *scope, struct warning *warning)
{
    const struct verdict verdict = condition_judge(flow, scope, warning->expression);
    if (verdict.truth == TRUTH_UNKNOWN)
        return NO_REASON;
    warning->truth = verdict.truth;
    (void)diag_fail(&warning->diag, PAWL_E_INVALID, "'%.*s' is always %s: %s",
                    TEXT_OF(trimmed_text(warning->expression)),
                    verdict.truth == TRUTH_ALWAYS ? "true" : "false", verdict.cause.text);
    return REASON_WITH(arena, CONSTANT_CONDITION,
                       named_text("expression", trimmed_text(warning->expression)),
                       named_flag("result", verdict.truth == TRUTH_ALWAYS));
}

static struct reason operands_reason(struct arena *arena, const struct data_flow *flow,
                                     const struct scope *scope, const struct misuse *misuse,
                                     struct bytes text)
{
    const char *operation = misuse->kind == MISUSE_ITERATION  ? "iterate"
                            : misuse->kind == MISUSE_INDEX    ? "index"
                            : misuse->kind == MISUSE_OPERANDS ? "combine"
                                                              : "compare";
    const struct reason reason = REASON_WITH(
        arena, WRONG_KIND, named_text("task", scope->task->name), named_text("expression", text),
        named_string("operation", operation), named_shape(arena, "data", flow, misuse->target, ""));
    if (misuse->kind == MISUSE_ITERATION)
        return reason;
    return REASON_ADD(arena, reason, named_shape(arena, "other", flow, misuse->other, ""));
}

static struct reason timestamp_explain(struct arena *arena, struct bytes text,
                                       const struct misuse *misuse, struct pawl_diag *diag)
{
    (void)diag_fail(diag, PAWL_E_INVALID,
                    "'%.*s' compares a timestamp as text, which ignores time zones; apply "
                    "'fromdate' to both sides",
                    TEXT_OF(text));
    return REASON_WITH(arena, TIMESTAMP_AS_TEXT, named_text("expression", text),
                       named_string("field", misuse->path));
}

/* Writes the text of a warning and returns its reason, or none if the misuse is harmless. */
static struct reason misuse_explain(struct arena *arena, const struct data_flow *flow,
                                    const struct scope *scope, const struct expression *expression,
                                    const struct misuse *misuse, struct pawl_diag *diag)
{
    if (misuse->kind == MISUSE_EQUALITY || misuse->kind == MISUSE_ORDER) {
        if (scope->is_condition && compares_timestamp_as_text(misuse))
            return timestamp_explain(arena, trimmed_text(expression), misuse, diag);

        struct comparison_facts facts = {0};
        const struct phrase mistake = comparison_explain(flow, misuse, &facts);
        if (mistake.text[0] == '\0')
            return NO_REASON;
        (void)diag_fail(diag, PAWL_E_INVALID, "'%.*s' %s", TEXT_OF(trimmed_text(expression)),
                        mistake.text);
        if (misuse->kind == MISUSE_ORDER)
            return REASON_WITH(arena, STRING_ORDER,
                               named_text("expression", trimmed_text(expression)),
                               named_flag("isColumn", facts.is_column));
        return REASON_WITH(arena, CONSTANT_CONDITION,
                           named_text("expression", trimmed_text(expression)),
                           named_string("options", facts.options.text));
    }
    /* A field that is tested for may be absent, but a default also hides a typo. */
    if (misuse->is_guarded && (misuse->target->rest == REST_OPEN ||
                               !remedy_is_new(flow, scope, misuse, expression_text(expression))))
        return NO_REASON;
    if (misuse->field.size > 0)
        return field_explain(arena, flow, scope, misuse, uri_is_member(trimmed_text(expression)),
                             diag);
    if (misuse->kind == MISUSE_UNLISTED_FIELD)
        return NO_REASON;
    const struct phrase target = operand_phrase(flow, scope, misuse->target);
    const struct bytes text = trimmed_text(expression);
    if (misuse->kind == MISUSE_ITERATION)
        (void)diag_fail(diag, PAWL_E_INVALID,
                        "'%.*s' always fails: it iterates over %s; give it an array", TEXT_OF(text),
                        target.text);
    else if (misuse->kind == MISUSE_INDEX)
        (void)diag_fail(diag, PAWL_E_INVALID, "'%.*s' always fails: it indexes %s with %s%s",
                        TEXT_OF(text), target.text, kinds_phrase(misuse->other).text,
                        fields_phrase(misuse->target).text);
    else
        (void)diag_fail(
            diag, PAWL_E_INVALID, "'%.*s' %s %s with %s; convert one with %s", TEXT_OF(text),
            misuse->kind == MISUSE_OPERANDS ? "always fails: it combines" : "compares", target.text,
            operand_phrase(flow, scope, misuse->other).text, "'tonumber' or 'tostring'");
    return operands_reason(arena, flow, scope, misuse, text);
}

static void misuse_note(void *user, const struct scope *scope, const struct expression *expression,
                        const struct misuse *misuse)
{
    struct linter *linter = user;
    struct warning draft = {
        .expression = expression, .node = scope->task->name, .field = misuse->field};
    if (linter->count == WARNINGS_MAX)
        return;
    for (size_t i = linter->count; i > 0 && linter->warnings[i - 1]->expression == expression; i--)
        if (misuse->kind == MISUSE_CONDITION ||
            bytes_equal(linter->warnings[i - 1]->field, misuse->field))
            return;
    struct arena *arena = compile_finding_arena(linter->compile);
    draft.reason =
        misuse->kind == MISUSE_CONDITION
            ? condition_explain(arena, linter->flow, scope, &draft)
            : misuse_explain(arena, linter->flow, scope, expression, misuse, &draft.diag);
    struct warning *warning =
        draft.reason.name.size > 0 ? shapes_alloc(linter->flow->shapes, 0, sizeof *warning) : NULL;
    if (warning == NULL)
        return;
    for (size_t i = 0; i < linter->compile->site_count; i++)
        if (linter->compile->sites[i].expression == expression)
            draft.node = linter->compile->sites[i].node;
    *warning = draft;
    linter->warnings[linter->count++] = warning;
}

static bool is_same_text(const struct warning *warning, struct bytes node,
                         const struct expression *expression)
{
    return node.data == warning->node.data &&
           bytes_equal(expression_text(expression), expression_text(warning->expression));
}

/* A function, an extension or a named policy is compiled for each use. A field that only some
 * callers pass is an optional argument, so a warning must hold for all uses. */
static bool holds_for_all_uses(const struct linter *linter, const struct warning *warning)
{
    const struct compile *compile = linter->compile;
    const struct task *counted = NULL;
    size_t uses = 0, warned = 0;
    for (size_t i = 0; i < compile->site_count; i++) {
        const struct expression_site *site = &compile->sites[i];
        if (site->task == NULL || site->task == counted ||
            !is_same_text(warning, site->node, site->expression))
            continue;
        counted = site->task; /* an event filter compiles its attributes twice */
        uses += counted->index < compile->task_count && compile->tasks[counted->index] == counted &&
                linter->flow->tasks[counted->index].input != NULL;
    }
    for (size_t i = 0; i < linter->count; i++) {
        const struct warning *other = linter->warnings[i];
        warned += is_same_text(warning, other->node, other->expression) &&
                  bytes_equal(warning->field, other->field) && warning->truth == other->truth;
    }
    return warned >= uses;
}

static enum pawl_error items_check(struct compile *compile, const struct data_flow *flow,
                                   const struct task *task)
{
    const struct shape *items = flow->tasks[task->index].items;
    if (items == NULL || (items->kinds & KIND_ARRAY) != 0 || items->kinds <= KIND_NULL)
        return PAWL_OK;
    TRY(compile_warn(compile, node_key(value_map_part(task->source, BYTES_LITERAL("for")), "in"),
                     FINDING(compile, WRONG_KIND, named_text("task", task->name),
                             named_string("operation", "loop"),
                             named_shape(compile_finding_arena(compile), "data", flow, items, "")),
                     "'for.in' must give an array, but gives %s from %s%s",
                     kinds_phrase(items).text, origin_phrase(flow, items, "").text,
                     fields_phrase(items).text));
    compile_mark_code(compile);
    return PAWL_OK;
}

static enum pawl_error complexity_warn(struct compile *compile)
{
    TRY(compile_warn(compile, node_key(compile->document, "do"), REASON(TOO_COMPLEX),
                     "the flow of data is too complex and was not checked; move parts of the "
                     "definition into child workflows"));
    compile_mark_code(compile);
    return PAWL_OK;
}

/* The designer analyses its blocks, and saves what it finds with each edit. */
static enum pawl_error design_problems_report(struct compile *compile)
{
    static const char *const path[] = {"document", "metadata", "designer", "problems"};
    struct bytes problems = compile->document, problem, text;
    for (size_t i = 0; i < sizeof path / sizeof path[0]; i++)
        problems = value_map_part(problems, bytes_string(path[i]));

    for (struct node_elements at = node_elements_of(problems); node_element_next(&at, &problem);) {
        if (!value_string(problem, &text))
            continue;
        TRY(compile_warn(compile, problem,
                         FINDING(compile, DESIGN_PROBLEM, named_text("problem", text)),
                         "in the designer, %.*s", (int)text.size, (const char *)text.data));
        compile_mark_code(compile);
    }
    return PAWL_OK;
}

/* Runs the checks that can block a deployment by what inference has found. An analysis that has run
 * out of work may have missed what makes the definition right, so it then blocks nothing. */
static enum pawl_error inferred_rules_check(struct compile *compile, struct data_flow *flow)
{
    struct findings *findings = compile->findings;
    const size_t first = findings->count;
    TRY(exports_check(compile, flow));
    TRY(behaviour_check(compile, flow));
    TRY(escaping_check(compile, flow));

    for (size_t i = first; i < findings->count && flow->shapes->is_exhausted; i++)
        findings->finding[i].is_blocking = false;
    return PAWL_OK;
}

static enum pawl_error warnings_add(struct compile *compile, struct arena *arena)
{
    TRY(design_problems_report(compile));
    TRY(routing_check(compile));
    TRY(reminders_check(compile));
    TRY(error_bodies_check(compile));
    TRY(retries_check(compile, arena)); /* before the inference can fill the arena */
    struct linter linter = {.compile = compile,
                            .flow = data_flow_solve(compile->definition, arena),
                            .warnings = arena_array(arena, WARNINGS_MAX, sizeof *linter.warnings)};
    if (linter.flow != NULL && linter.warnings != NULL)
        data_flow_observe(linter.flow, misuse_note, &linter);
    if (linter.flow == NULL || linter.warnings == NULL || linter.flow->shapes->is_exhausted)
        return complexity_warn(compile);
    for (size_t i = 0; i < linter.count; i++) {
        if (!holds_for_all_uses(&linter, linter.warnings[i]))
            continue;
        TRY(compile_warn(compile, linter.warnings[i]->node, linter.warnings[i]->reason, "%s",
                         linter.warnings[i]->diag.text));
        compile_mark_code(compile);
    }
    for (uint32_t i = 1; i < compile->task_count; i++)
        TRY(items_check(compile, linter.flow, compile->tasks[i]));
    TRY(outcomes_check(compile, linter.flow));
    TRY(arguments_check(compile, linter.flow));
    TRY(inferred_rules_check(compile, linter.flow));
    return linter.flow->shapes->is_exhausted ? complexity_warn(compile) : PAWL_OK;
}

enum pawl_error data_flow_check(struct compile *compile)
{
    struct arena arena = {.limit = 0};
    ARENA_SCOPED_CHECKED(&arena);
    TRY(warnings_add(compile, &arena));
    return uncorrelated_listens_find(compile);
}
