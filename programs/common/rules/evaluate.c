#include "programs/common/rules/evaluate.h"

#include <assert.h>
#include <ctype.h>

#include "programs/common/rules/template.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "runtime/zones.h"
#include "workflow/definition/calls/flaws.h"

/* Leaves room in a diag, and in the error of an outbox row, for what callers add. */
enum { EXPLANATION_BYTES = 420 };

/* The context points to the other members, so this must not move. */
struct evaluation {
    struct rule_run *run;
    struct pawl_diag *diag;
    struct expression_context context;
    struct bytes variables[VARIABLE_COUNT];
    struct zone_uses zones;
    struct doubts doubts;
};

static void evaluation_init(struct evaluation *evaluation, struct rule_run *run, struct bytes data,
                            enum checking checking, struct pawl_diag *diag)
{
    *evaluation = (struct evaluation){
        .run = run,
        .diag = diag,
        .context = {.input = data,
                    .variables = evaluation->variables,
                    .arena = run->scratch,
                    .zones = &evaluation->zones,
                    .fuel = &run->fuel,
                    .arena_bytes_max = HEAVY_ARENA_MAX + run->extra_bytes,
                    .output_bytes_max = EXPRESSION_OUTPUT_MAX + run->extra_bytes,
                    .now_us = run->input->now_us,
                    .doubts = checking == CHECKED ? &evaluation->doubts : NULL},
        .variables = {[VARIABLE_MESSAGE] = run->input->description,
                      [VARIABLE_EVENT] = run->input->event},
        .zones.zones = zones_installed()};
}

/* ---- explanations ---- */

/* Other keys, such as addresses and numbers, are probably data. */
static bool is_field_name(struct bytes name)
{
    for (size_t i = 0; i < name.size; i++)
        if (!isalpha(name.data[i]) && name.data[i] != '_' &&
            !(i == 0 ? name.data[i] == '@' : isdigit(name.data[i]) || name.data[i] == '-'))
            return false;
    return name.size > 0;
}

/* Packs the first names that may be shown and fit into `room`. "..." stands for the others. */
static void members_choose(struct bytes members, bool may_quote, size_t room, struct buffer *out)
{
    static const char separator[] = ", ''";
    bool has_others = false;
    struct bytes member, name;

    const struct counted list = counted_array(out);
    EACH_ELEMENT (member, members) {
        if (value_string(member, &name) && (may_quote || is_field_name(name)) &&
            name.size + strlen(separator) <= room) {
            pack_string(out, name);
            room -= name.size + strlen(separator);
        } else {
            has_others = true;
        }
    }
    if (has_others)
        pack_text(out, "...");
    counted_close(list);
}

/* The list of members gives way, so that neither the hint nor a caller's words are cut off. */
static enum pawl_error doubt_fail(const struct evaluation *evaluation, struct doubt doubt,
                                  const char *hint)
{
    static const char frame[] = "; the members that exist are '...'";
    const struct bytes members = doubt.members;
    struct buffer text = {0}, chosen = {0};

    doubt.members = bytes_of(NULL, 0);
    doubt_describe(&doubt, &text);
    const size_t used = text.size + strlen(hint) + strlen(frame);
    if (members.size > 0 && used < EXPLANATION_BYTES)
        members_choose(members, evaluation->run->input->withheld_error == NULL,
                       EXPLANATION_BYTES - used, &chosen);
    if (!chosen.is_failed)
        doubt.members = buffer_bytes(&chosen);
    buffer_reset(&text);
    doubt_describe(&doubt, &text);

    evaluation->run->is_doubtful = true;
    const enum pawl_error error =
        diag_fail(evaluation->diag, PAWL_E_EXPRESSION, "%.*s%s", (int)text.size,
                  text.size > 0 ? (const char *)text.data : "", hint);
    buffer_done(&text);
    buffer_done(&chosen);
    return error;
}

/* An error that the rule's own code spells out, such as "${ .id } is null", has no data in it. */
static bool is_literal_of(const struct expression *expression, struct bytes error)
{
    const struct bytes code = expression_text(expression);
    struct buffer literal = {0};
    if (value_kind_of(error) != VALUE_STRING)
        return false;

    json_write(error, JSON_COMPACT, &literal);
    const bool is_found =
        !literal.is_failed && memmem(code.data, code.size, literal.data, literal.size) != NULL;
    buffer_done(&literal);
    return is_found;
}

/* ---- one expression ---- */

/* Leaves the doubts in the list. An error can follow from one, so callers look there first. */
static enum pawl_error outputs_visit(struct evaluation *evaluation,
                                     const struct expression *expression, expression_each each,
                                     void *user)
{
    const char *withheld = evaluation->run->input->withheld_error;
    struct bytes raised = value_null;
    const enum pawl_error error = expression_evaluate_each(expression, &evaluation->context, each,
                                                           user, &raised, evaluation->diag);

    if (error == PAWL_E_EXPRESSION && withheld != NULL && !is_literal_of(expression, raised))
        return diag_fail(evaluation->diag, error, "%s", withheld);
    return error;
}

/* Outputs that agree hide nothing, and a rule cannot accept a doubt, so they count as one. */
struct agreement {
    bool is_of_truth;   /* only that matters */
    struct bytes first; /* empty: there is no output */
    bool is_broken;
};

static bool is_true(struct bytes value)
{
    bool holds = true;
    (void)value_boolean(value, &holds);
    return holds && value_kind_of(value) != VALUE_NULL;
}

/* Equal scalars, as from `.lines[].order`, are one value. Equal maps or lists are separate items,
 * of which all but the first would be lost. */
static bool agreement_add(void *user, struct bytes value)
{
    struct agreement *agreement = user;
    const enum value_kind kind = value_kind_of(value);

    if (agreement->first.size == 0)
        agreement->first = value;
    else if (agreement->is_of_truth)
        agreement->is_broken = is_true(value) != is_true(agreement->first);
    else
        agreement->is_broken =
            kind == VALUE_MAP || kind == VALUE_ARRAY || !bytes_equal(value, agreement->first);
    return !agreement->is_broken;
}

/* An expression without an output gives null. */
static enum pawl_error single_evaluate(struct evaluation *evaluation,
                                       const struct expression *expression, bool is_condition,
                                       const char *outputs_hint, struct bytes *value_out)
{
    struct agreement agreement = {.is_of_truth = is_condition};
    const enum pawl_error error = outputs_visit(evaluation, expression, agreement_add, &agreement);
    *value_out = agreement.first.size > 0 ? agreement.first : value_null;

    for (size_t i = 0; i < evaluation->doubts.count; i++)
        if (!is_condition || evaluation->doubts.at[i].check != DOUBT_MISSING_OPERAND)
            return doubt_fail(evaluation, evaluation->doubts.at[i], "");
    if (error != PAWL_OK || !agreement.is_broken)
        return error;

    const struct doubt several = {.check = DOUBT_SECOND_OUTPUT,
                                  .expression =
                                      expression_quote(expression, evaluation->context.arena)};
    return doubt_fail(evaluation, several, outputs_hint);
}

enum pawl_error rule_condition_evaluate(struct rule_run *run, const struct expression *condition,
                                        struct bytes data, enum checking checking, bool *holds_out,
                                        struct pawl_diag *diag)
{
    struct evaluation evaluation;
    struct bytes value;
    evaluation_init(&evaluation, run, data, checking, diag);
    TRY(single_evaluate(&evaluation, condition, true, "; in 'if', use any or all", &value));

    struct bytes text;
    if (evaluation.context.doubts != NULL && value_string(value, &text) && text_spells_false(text))
        return doubt_fail(
            &evaluation,
            (struct doubt){.check = DOUBT_TEXT_CONDITION,
                           .expression = expression_quote(condition, evaluation.context.arena)},
            "");
    *holds_out = is_true(value);
    return PAWL_OK;
}

/* ---- the values of an action ---- */

static bool adds_mark(const struct doubt *doubt)
{
    return doubt->fix.size > 0 && memchr(doubt->fix.data, '?', doubt->fix.size) != NULL &&
           memchr(doubt->expression.data, '?', doubt->expression.size) == NULL;
}

/* Checks one result for its use. `is_bare_out` is as for flaws_check_result. */
static enum pawl_error use_check(struct evaluation *evaluation, const struct rule_string *string,
                                 const struct expression *expression, struct bytes result,
                                 bool *is_bare_out)
{
    /* The check evaluates parts again, which must not count against the memory of the rule. */
    struct arena arena = {.limit = evaluation->context.arena_bytes_max};
    struct doubts doubts = {NULL, 0};
    struct expression_context context = evaluation->context;
    context.arena = &arena;
    context.doubts = &doubts;

    const enum result_use use = string->use == USE_KEY ? RESULT_KEY : RESULT_DATA;
    enum pawl_error error = (string->is_text ? flaws_check_text_part : flaws_check_result)(
        expression, &context, result, use, is_bare_out);
    if (error == PAWL_OK && doubts.count > 0) {
        struct doubt doubt = doubts.at[0];
        const bool is_needed =
            (*is_bare_out && string->count == 1) ||
            (string->use == USE_REQUIRED && !string->is_text && !is_true(result));
        doubt.argument = bytes_string(string->key);
        if (is_needed && adds_mark(&doubt))
            doubt.fix = bytes_of(NULL, 0);
        error =
            doubt_fail(evaluation, doubt, is_needed ? "; the whole value cannot be optional" : "");
    }
    arena_done(&arena);
    return error;
}

/* Appends the result of each expression. */
static enum pawl_error string_evaluate(struct evaluation *evaluation,
                                       const struct rule_string *string, struct buffer *values)
{
    const char *hint =
        string->can_split ? "; for a batch, write 'split: ${ .events }'" : " with first(...)";
    size_t bare_count = 0;
    assert(string->count > 0);

    for (size_t i = 0; i < string->count; i++) {
        struct bytes result;
        bool is_bare = false;
        TRY(single_evaluate(evaluation, string->expressions[i], false, hint, &result));
        if (evaluation->context.doubts != NULL)
            TRY(use_check(evaluation, string, string->expressions[i], result, &is_bare));
        bare_count += is_bare;
        pack_value(values, result);
    }

    if (bare_count == string->count)
        return diag_fail(evaluation->diag, PAWL_E_EXPRESSION,
                         "all parts of '%s' are missing or empty, so it identifies nothing",
                         string->key);
    return PAWL_OK;
}

static enum pawl_error values_evaluate(struct evaluation *evaluation,
                                       const struct rule_program *program, struct buffer *values)
{
    pack_array(values, (uint32_t)program->value_count);
    for (size_t i = 0; i < program->string_count; i++)
        TRY(string_evaluate(evaluation, &program->strings[i], values));
    return values->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error rule_program_evaluate(struct rule_run *run, const struct rule_program *program,
                                      struct bytes data, enum checking checking,
                                      struct bytes *value_out, struct pawl_diag *diag)
{
    struct evaluation evaluation;
    struct buffer values = {0};
    evaluation_init(&evaluation, run, data, checking, diag);
    enum pawl_error error = values_evaluate(&evaluation, program, &values);

    /* The rest is not the author's code. It builds a new map, which does not point to `values`. */
    evaluation.variables[VARIABLE_VALUES] = buffer_bytes(&values);
    evaluation.context.doubts = NULL;
    if (error == PAWL_OK)
        error = single_evaluate(&evaluation, program->whole, false, "", value_out);
    buffer_done(&values);
    return error;
}

/* ---- the items of a split ---- */

struct items {
    struct buffer *values;
    size_t count;
};

static bool item_add(void *user, struct bytes value)
{
    struct items *items = user;
    pack_value(items->values, value);
    return ++items->count <= RULE_ITEMS_MAX && !items->values->is_failed;
}

/* A list can exceed the limit of one output, so `split->whole` contains the author's expression and
 * outputs the items. If that fails, the expression alone gives the better explanation. */
enum pawl_error rule_items_evaluate(struct rule_run *run, const struct rule_program *split,
                                    struct bytes data, enum checking checking, struct buffer *items,
                                    size_t *count_out, struct pawl_diag *diag)
{
    struct evaluation whole, alone;
    struct items found = {items, 0};
    evaluation_init(&whole, run, data, checking, diag);
    const enum pawl_error error = outputs_visit(&whole, split->whole, item_add, &found);
    *count_out = found.count;
    if (error != PAWL_E_EXPRESSION && whole.doubts.count == 0)
        return error;

    struct pawl_diag cause = {0};
    struct buffer unused = {0};
    evaluation_init(&alone, run, data, checking, &cause);
    const bool is_explained =
        values_evaluate(&alone, split, &unused) != PAWL_OK && run->is_doubtful;
    buffer_done(&unused);
    if (is_explained)
        return diag_fail(diag, PAWL_E_EXPRESSION, "%s", cause.text);
    if (whole.doubts.count == 0)
        return error;

    struct doubt doubt = whole.doubts.at[0];
    doubt.expression = expression_quote(split->strings[0].expressions[0], run->scratch);
    return doubt_fail(&whole, doubt, "");
}
