#include "workflow/filter/error_group.h"

#include <assert.h>

#include "workflow/definition/read/problem.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/values/patch.h"

/* ---- the ID ---- */

/* FNV-1a, with a separator. The result is stored in queries, so it must never change. */
static uint64_t hash_add(uint64_t hash, struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        hash = (hash ^ text.data[i]) * UINT64_C(0x100000001b3);
    return hash * UINT64_C(0x100000001b3);
}

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

static bool is_in_ascii_word(uint8_t c)
{
    const bool is_letter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
    return is_letter || is_digit(c) || c == '-' || c == '_' || c == '.' || c == '@';
}

/* Adds the words of a message that have no digit and no '@'. Punctuation is left out, because it
 * varies with numbers such as "+1 (555) 0100". Other scripts are kept whole, as they may have no
 * spaces around a number. */
static uint64_t wording_add(uint64_t hash, struct bytes message)
{
    for (size_t begin = 0, end = 1; begin < message.size; begin = end++) {
        const uint8_t *text = message.data;
        bool is_kept = text[begin] >= 0x80;
        if (is_in_ascii_word(text[begin])) {
            bool has_letter = false, is_particular = false;
            for (end = begin; end < message.size && is_in_ascii_word(text[end]); end++) {
                has_letter |= text[end] >= 'A';
                is_particular |= is_digit(text[end]) || text[end] == '@';
            }
            is_kept = has_letter && !is_particular;
        }

        size_t size = end - begin;
        while (is_kept && text[begin + size - 1] == '.') /* it ends the sentence */
            size--;
        if (is_kept)
            hash = hash_add(hash, bytes_of(text + begin, size));
    }
    return hash_add(hash, bytes_of(NULL, 0));
}

static uint64_t error_hash(uint64_t cause, const struct grouped_error *error, struct bytes message)
{
    uint8_t facts[9] = {[8] = (uint8_t)error->effect};
    be64_put(facts, error->status);

    const uint64_t hash = hash_add(hash_add(cause, bytes_of(facts, sizeof facts)), error->type);
    return wording_add(wording_add(hash, error->title), message);
}

/* ---- the effect ---- */

static enum step_effect effect_of(enum work_outcome outcome)
{
    if (outcome >= OUTCOME_RESULT_LOST)
        return EFFECT_DONE;
    return outcome == OUTCOME_UNKNOWN      ? EFFECT_UNKNOWN
           : outcome != OUTCOME_UNRECORDED ? EFFECT_NONE
                                           : EFFECT_UNSTATED;
}

/* A stopped compensation or `try` no longer awaits the step that has failed. */
static enum pawl_error outcome_find(const struct changes *rows, struct id128 run,
                                    const struct token_row *token, uint8_t *outcome_out)
{
    *outcome_out = token->awaited.outcome;
    if (step_state_of(&token->awaited) != STEP_NONE || token->frames.count == 0)
        return PAWL_OK;

    struct step_row step = {.outcome = OUTCOME_UNRECORDED};
    const uint32_t number = token->step != 0 ? token->step : token_row_top(token)->retried_step;
    const enum pawl_error error =
        number == 0 ? PAWL_OK
                    : changes_get_row(rows, TABLE_STEP, key_run_number(rows->arena, run, number),
                                      &schema_step_row, &step);
    *outcome_out = error == PAWL_OK ? step.outcome : OUTCOME_UNRECORDED;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* Finds the highest effect of the tokens with the incident, or of all tokens for the number 0. */
static enum pawl_error effect_find(const struct changes *rows, struct id128 run,
                                   const struct run_row *row, uint32_t incident,
                                   enum step_effect *effect_out)
{
    const struct token_row *tokens = row->tokens.elements;
    uint8_t highest = OUTCOME_UNRECORDED;
    for (size_t i = 0; i < row->tokens.count; i++) {
        uint8_t outcome = OUTCOME_UNRECORDED;
        if (incident == 0 || tokens[i].incident == incident)
            TRY(outcome_find(rows, run, &tokens[i], &outcome));
        highest = outcome > highest ? outcome : highest;
    }
    *effect_out = effect_of(highest);
    return PAWL_OK;
}

/* ---- errors ---- */

enum pawl_error grouped_error_of_incident(const struct changes *rows, struct id128 run,
                                          const struct run_row *row, uint32_t number,
                                          const struct incident_row *incident,
                                          struct grouped_error *error_out)
{
    struct grouped_error error = {.task = incident->pointer,
                                  .type = incident->error_type,
                                  .title = incident->error_title,
                                  .status = incident->error_status,
                                  .detail = incident->detail};
    assert(number != 0);
    TRY(effect_find(rows, run, row, number, &error.effect));

    /* The message of a doubt quotes the value, and its cause already names the check. */
    const struct bytes message = incident->doubt.size > 0 ? bytes_of(NULL, 0) : incident->detail;
    const uint64_t cause = incident_cause(row->definition, incident);

    /* Bit 1 differs from the cause, and bit 0 from each ID of incident_error_cause. */
    const uint64_t part = error_hash(cause, &error, message) >> 8 * CAUSE_PREFIX_BYTES;
    error.group = cause ^ ((part | 2) & ~UINT64_C(1));
    *error_out = error;
    return PAWL_OK;
}

enum pawl_error grouped_error_of_failure(const struct changes *rows, struct id128 run,
                                         const struct run_row *row, struct grouped_error *error_out)
{
    struct bytes value;
    struct problem problem;
    assert(row->status == RUN_FAULTED && row->result != 0);
    TRY(stored_value_find(rows, run, &row->values, row->result, VALUE_COPIED, &value));
    problem_unpack(value, &problem);

    /* A `raise` can compute the instance, which is then a payload. */
    const bool is_task = bytes_have_prefix(problem.instance, BYTES_LITERAL("/do/"));
    struct grouped_error error = {.task = is_task ? problem.instance : BYTES_LITERAL(""),
                                  .type = problem.type,
                                  .title = problem.title,
                                  .status = (uint32_t)problem.status,
                                  .detail = problem_reason(&problem)};
    TRY(effect_find(rows, run, row, 0, &error.effect));

    const struct incident_row place = {.kind = BYTES_LITERAL("failed"), .pointer = error.task};
    const uint64_t hash = error_hash(incident_cause(row->definition, &place), &error, error.detail);
    error.group = UINT64_C(0xffff) << 48 | hash >> 16;
    *error_out = error;
    return PAWL_OK;
}
