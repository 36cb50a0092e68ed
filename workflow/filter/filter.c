/* Whether a run is wanted. */
#include "workflow/filter/filter.h"

#include <stdio.h>

#include "proto/base/utf8.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/filter/error_group.h"
#include "workflow/filter/run_state.h"
#include "workflow/filter/status.h"
#include "workflow/filter/words.h"
#include "workflow/rows/attribute.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/derived/step_state.h"
#include "workflow/rows/find.h"

static bool is_so(enum filter_order order, int compared)
{
    switch (order) {
    case IS_EQUAL:
        return compared == 0;
    case IS_UNEQUAL:
        return compared != 0;
    case IS_BELOW:
        return compared < 0;
    case IS_AT_MOST:
        return compared <= 0;
    case IS_ABOVE:
        return compared > 0;
    case IS_AT_LEAST:
        return compared >= 0;
    }
    return false;
}

static bool text_is_so(const struct filter *filter, struct bytes text)
{
    if (filter->is_beginning)
        return bytes_have_prefix(text, filter->value.bytes) == (filter->order == IS_EQUAL);
    return is_so(filter->order, bytes_compare(text, filter->value.bytes));
}

/* It holds every integer and every float64 exactly. */
static long double number_of(const struct value_head *value)
{
    if (value->kind == VALUE_INTEGER)
        return (long double)value->integer;
    if (value->kind == VALUE_UNSIGNED)
        return (long double)value->unsigned_integer;
    return (long double)value->real;
}

static bool is_number(const struct value_head *value)
{
    return value->kind == VALUE_INTEGER || value->kind == VALUE_UNSIGNED ||
           value->kind == VALUE_FLOAT;
}

static bool value_is_so(const struct filter *filter, const struct value_head *value)
{
    const struct value_head *wanted = &filter->value;
    if (is_number(wanted) && is_number(value)) {
        const long double a = number_of(value), b = number_of(wanted);
        return is_so(filter->order, a < b ? -1 : a > b);
    }
    if (wanted->kind == VALUE_STRING && value->kind == VALUE_STRING)
        return text_is_so(filter, value->bytes);
    if (wanted->kind == VALUE_BOOL && value->kind == VALUE_BOOL)
        return is_so(filter->order, value->boolean - wanted->boolean);
    return filter->order == IS_UNEQUAL;
}

static bool attribute_is_so(const struct filter *filter, const struct filtered *run)
{
    const struct bytes changes = run->row->changed_attributes;
    const bool is_changed = value_map_part(changes, filter->name).size > 0;
    const struct bytes map = is_changed ? changes : run->attributes;
    struct attributes attributes = {.map = map, .has_nulls = is_changed};
    struct bytes name;
    struct value_head value;
    while (map.size > 0 && attributes_next(&attributes, &name, &value))
        if (bytes_equal(name, filter->name))
            return value_is_so(filter, &value);
    return filter->order == IS_UNEQUAL;
}

static bool moment_is_so(const struct filter *filter, uint64_t us)
{
    const uint64_t wanted = filter->value.unsigned_integer;
    return us != 0 && is_so(filter->order, us < wanted ? -1 : us > wanted);
}

static bool truth_is_so(const struct filter *filter, bool truth)
{
    return is_so(filter->order, truth - filter->value.boolean);
}

static bool has_concern(const struct run_row *row, enum concern concern)
{
    return concerns_have(run_concerns(row), concern);
}

static bool has_incident(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; i < row->tokens.count; i++)
        if (tokens[i].incident != 0)
            return true;
    return row->question_incident != 0;
}

/* Ignores whether the comparison is = or !=. */
static bool text_matches(const struct filter *filter, struct bytes text)
{
    return text.size > 0 && text_is_so(filter, text) == (filter->order == IS_EQUAL);
}

static bool task_matches(const struct filter *filter, const struct definition *definition,
                         uint32_t index)
{
    if (index == 0 || index >= definition->task_count)
        return false;
    const struct task *task = task_extended(definition->tasks[index]);
    return text_matches(filter, task->name) || text_matches(filter, task->pointer);
}

static bool is_at_task(const struct filter *filter, const struct filtered *run)
{
    const struct token_row *tokens = run->row->tokens.elements;
    for (size_t i = 0; run->definition != NULL && i < run->row->tokens.count; i++) {
        const struct task_frame *frames = tokens[i].frames.elements;
        if (task_matches(filter, run->definition, tokens[i].task) ||
            task_matches(filter, run->definition, run_compensated_task(run->row, &tokens[i])))
            return true;
        for (size_t k = 0; k < tokens[i].frames.count; k++)
            if (task_matches(filter, run->definition, frames[k].task))
                return true;
    }
    return false;
}

static bool id_matches(const struct filter *filter, uint64_t id)
{
    char text[17];
    snprintf(text, sizeof text, "%016llx", (unsigned long long)id);
    return text_matches(filter, bytes_string(text));
}

static bool has_cause(const struct filter *filter, const struct filtered *run)
{
    const uint64_t *causes = run->causes.elements;
    for (size_t i = 0; i < run->causes.count; i++)
        if (id_matches(filter, causes[i]))
            return true;

    /* A pattern that a batch has stored must not come to match failed runs. */
    const struct grouped_error *errors = run->errors.elements;
    for (size_t i = 0; i < run->errors.count && !filter->is_beginning; i++)
        if (id_matches(filter, errors[i].group))
            return true;
    return false;
}

static bool has_parent(const struct filter *filter, const struct filtered *run)
{
    char text[37];
    id128_format(run->row->parent.run, text);
    return !id128_is_none(run->row->parent.run) &&
           (text_matches(filter, bytes_string(text)) || text_matches(filter, run->parent_id));
}

static bool waits_for_person(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; row->status == RUN_RUNNING && i < row->tokens.count; i++)
        if (tokens[i].awaited.human.size > 0)
            return true;
    return false;
}

/* Returns how often the step or the `try` at which the branch stands has failed. */
static uint32_t failure_count(const struct token_row *token)
{
    const enum step_state state = step_state_of(&token->awaited);
    const uint32_t of_step = token->awaited.attempt > 0 ? token->awaited.attempt - 1 : 0;
    if (!branch_awaits_retry(token))
        return state == STEP_READY || state == STEP_OUT ? of_step : 0;

    const uint32_t retries =
        token->undoing.is_on ? token->undoing.retries : token_row_top(token)->retries;
    return retries > of_step ? retries : of_step;
}

static bool keeps_failing(const struct run_row *row)
{
    enum { FAILURES_MIN = 5 };
    const struct token_row *tokens = row->tokens.elements;

    for (size_t i = 0; run_status_is_open(row->status) && i < row->tokens.count; i++)
        if (tokens[i].incident == 0 && failure_count(&tokens[i]) >= FAILURES_MIN)
            return true;
    return false;
}

static bool is_request_with(const struct filtered *run, struct bytes text)
{
    struct id128 id;
    if (run->row->submission.size == 0 || !utf8_is_valid(text))
        return false;
    return (id128_parse(text, &id) && id128_equal(id, run->id)) ||
           filter_contains(run_request_title(run->row), text) ||
           filter_contains(run->row->request_outcome, text) ||
           filter_contains(run->row->started_by, text);
}

static bool comparison_is_so(const struct filter *filter, const struct filtered *run)
{
    const struct run_row *row = run->row;
    switch (filter->subject) {
    case OF_STATUS:
        return text_is_so(filter, bytes_string(query_status(row)));
    case OF_DEFINITION:
        return text_is_so(filter, row->definition);
    case OF_VERSION:
        return text_is_so(filter, row->version);
    case OF_ID:
        return text_is_so(filter, row->workflow_id);
    case OF_STARTED:
        return moment_is_so(filter, row->started_us);
    case OF_ENDED:
        return moment_is_so(filter, row->ended_us);
    case OF_INCIDENT:
        return truth_is_so(filter, has_incident(row));
    case OF_UNSETTLED:
        return truth_is_so(filter, has_concern(row, CONCERN_COMPENSATIONS) ||
                                       has_concern(row, CONCERN_OUTCOMES));
    case OF_COMPENSATIONS:
        return truth_is_so(filter, has_concern(row, CONCERN_COMPENSATIONS));
    case OF_OUTCOMES:
        return truth_is_so(filter, row->unknown_count > 0);
    case OF_POSTPONED:
        return truth_is_so(filter, has_concern(row, CONCERN_POSTPONED));
    case OF_ASSIGNED:
        return moment_is_so(filter, run_assigned_us(row));
    case OF_CHANGED:
        return moment_is_so(filter, row->last_index);
    case OF_ATTRIBUTE:
        return attribute_is_so(filter, run);
    case OF_TASK:
        return is_at_task(filter, run) == (filter->order == IS_EQUAL);
    case OF_CAUSE:
        return has_cause(filter, run) == (filter->order == IS_EQUAL);
    case OF_ERROR:
        return text_is_so(filter, run->error);
    case OF_REQUEST:
        return is_request_with(run, filter->value.bytes) == (filter->order == IS_EQUAL);
    case OF_PERSON:
        return truth_is_so(filter, waits_for_person(row));
    case OF_FAILING:
        return truth_is_so(filter, keeps_failing(row));
    case OF_RUN:
        return text_is_so(filter, id128_bytes(&run->id));
    case OF_PARENT:
        return has_parent(filter, run) == (filter->order == IS_EQUAL);
    }
    return false;
}

bool filter_wants(const struct filter *filter, const struct filtered *run)
{
    switch (filter->kind) {
    case FILTER_ALL:
        return true;
    case FILTER_BOTH:
        return filter_wants(filter->left, run) && filter_wants(filter->right, run);
    case FILTER_EITHER:
        return filter_wants(filter->left, run) || filter_wants(filter->right, run);
    case FILTER_NOT:
        return !filter_wants(filter->left, run);
    case FILTER_COMPARE:
        return comparison_is_so(filter, run);
    }
    return false;
}

static bool filter_has_subject(const struct filter *filter, enum filter_subject subject)
{
    if (filter->kind == FILTER_COMPARE)
        return filter->subject == subject;
    return (filter->left != NULL && filter_has_subject(filter->left, subject)) ||
           (filter->right != NULL && filter_has_subject(filter->right, subject));
}

bool filter_has_attributes(const struct filter *filter)
{
    return filter_has_subject(filter, OF_ATTRIBUTE);
}

/* Compiling the definition of a quarantined run may be what fails. */
bool filter_needs_definition(const struct filter *filter, const struct run_row *row)
{
    return row->tokens.count > 0 && !row->is_quarantined && filter_has_subject(filter, OF_TASK);
}

enum pawl_error filter_details_find(const struct filter *filter, const struct changes *rows,
                                    struct filtered *run)
{
    struct run_row parent;
    if (filter_has_subject(filter, OF_ERROR))
        TRY(run_error_find(rows, run->id, run->row, &run->error));
    if (filter_has_subject(filter, OF_CAUSE))
        TRY(run_causes_find(rows, run->id, run->row, &run->causes, &run->errors));
    if (id128_is_none(run->row->parent.run) || !filter_has_subject(filter, OF_PARENT))
        return PAWL_OK;
    const enum pawl_error error = find_header(rows, run->row->parent.run, &parent);
    if (error == PAWL_OK && bytes_equal(parent.namespace_name, run->row->namespace_name))
        run->parent_id = parent.workflow_id;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}
