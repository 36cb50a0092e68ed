#include "programs/common/exec/outcome.h"

#include <stdio.h>
#include <string.h>
#include <sysexits.h>

#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/remote_messages.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

const struct outcome_code outcome_codes[] = {
    {EX_USAGE, "EX_USAGE", "configuration", true},
    {EX_DATAERR, "EX_DATAERR", "validation", true},
    {EX_UNAVAILABLE, "EX_UNAVAILABLE", "communication", false},
    {EX_TEMPFAIL, "EX_TEMPFAIL", "communication", false},
    {EX_PROTOCOL, "EX_PROTOCOL", "communication", false},
    {EX_NOPERM, "EX_NOPERM", "authorization", true},
    {EX_CONFIG, "EX_CONFIG", "configuration", true},
    {0},
};

/* Texts that the problem of a program borrows. */
struct texts {
    struct buffer type, title, detail;
};

static void text_add(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* A zero byte within would end it. */
static const char *text_end(struct buffer *text)
{
    for (size_t i = 0; i < text->size; i++)
        if (text->data[i] == '\0')
            text->data[i] = ' ';
    buffer_append(text, "", 1);
    return text->is_failed || text->size == 1 ? NULL : (const char *)text->data;
}

static void problem_by_code(int exit_code, struct pawl_problem *problem)
{
    for (const struct outcome_code *row = outcome_codes; row->name != NULL; row++)
        if (row->exit_code == exit_code) {
            problem->type = row->type;
            problem->is_final = row->is_final;
        }
}

/* A member that is null says as much as one that is missing: many languages write it so. */
static bool member_get(struct bytes object, const char *key, struct bytes *value_out)
{
    return value_map_get(object, bytes_string(key), value_out) &&
           value_kind_of(*value_out) != VALUE_NULL;
}

/* Members of the problem object; false: the member is there and is not of its kind. */

static bool text_take(struct bytes object, const char *key, struct buffer *out)
{
    struct bytes value, text;
    if (!member_get(object, key, &value))
        return true;
    if (!value_string(value, &text))
        return false;
    buffer_append(out, text.data, text.size);
    return true;
}

static bool number_take(struct bytes object, const char *key, uint32_t *number_out)
{
    struct bytes value;
    int64_t number;
    if (!member_get(object, key, &value))
        return true;
    if (!value_integer(value, &number) || number < 0 || number > UINT32_MAX)
        return false;
    *number_out = (uint32_t)number;
    return true;
}

static bool bool_take(struct bytes object, const char *key, bool *is_out)
{
    struct bytes value;
    return !member_get(object, key, &value) || value_boolean(value, is_out);
}

static bool effect_take(struct bytes object, enum pawl_effect *effect_out)
{
    struct bytes value, name;
    if (!member_get(object, "effect", &value))
        return true;
    const enum step_effect effect =
        value_string(value, &name) ? step_effect_parse(name) : EFFECT_UNSTATED;
    *effect_out = effect != EFFECT_UNSTATED ? (enum pawl_effect)effect : PAWL_EFFECT_UNKNOWN;
    return effect != EFFECT_UNSTATED;
}

/* The first member that is not of its kind; NULL: all are. */
static const char *problem_read(struct bytes object, struct pawl_problem *problem,
                                struct texts *texts)
{
    struct bytes value;
    const bool is_effect_valid = effect_take(object, &problem->effect);
    if (!text_take(object, "type", &texts->type))
        return "type";
    if (!text_take(object, "title", &texts->title))
        return "title";
    if (!text_take(object, "detail", &texts->detail))
        return "detail";
    if (!number_take(object, "status", &problem->status))
        return "status";
    if (!number_take(object, "retryAfterMs", &problem->retry_after_ms))
        return "retryAfterMs";

    /* A mistyped `retryable` must not hide `final`, or the step would run again. */
    const bool is_retryable_valid = bool_take(object, "retryable", &problem->is_retryable);
    if (is_retryable_valid && member_get(object, "retryable", &value))
        problem->is_final = !problem->is_retryable;
    if (!bool_take(object, "final", &problem->is_final))
        return "final";
    if (!is_retryable_valid)
        return "retryable";
    return is_effect_valid ? NULL : "effect (write none, unknown or done)";
}

/* Completes what the program has stated. `is_described` means that it chose its own error. */
static void effect_complete(const struct program *program, bool is_described,
                            struct pawl_problem *problem)
{
    struct pawl_problem by_code = {0};
    problem_by_code(program->exit_code, &by_code);

    if (problem->effect == PAWL_EFFECT_DONE)
        problem->is_final = true; /* for a cluster below version 13 too */
    else if (program->signal != 0)
        problem->effect = PAWL_EFFECT_UNKNOWN; /* it may have continued after its output */
    else if (problem->effect == PAWL_EFFECT_UNSTATED && !is_described)
        problem->effect = by_code.is_final ? PAWL_EFFECT_NONE : PAWL_EFFECT_UNKNOWN;

    /* The cluster infers what a described error leaves open, as for any other worker. */
    problem->is_retryable |= !is_described && problem->status == 0;
    problem->is_retryable &= !problem->is_final;
}

/* "exit code 3", and what the program said last. */
static void ending_tell(const struct program *program, struct buffer *out)
{
    enum { WORDS_BYTES_MAX = ERRORS_BYTES_KEPT / 2 };
    char ending[64];
    struct bytes errors = buffer_bytes(&program->errors);
    while (errors.size > 0 && errors.data[errors.size - 1] == '\n')
        errors.size--;
    if (program->signal != 0)
        snprintf(ending, sizeof ending, "ended by signal %d (%s)", program->signal,
                 strsignal(program->signal));
    else
        snprintf(ending, sizeof ending, "exit code %d", program->exit_code);
    text_add(out, ending);
    if (errors.size == 0)
        return;
    text_add(out, ": ");
    utf8_keep_last(errors, WORDS_BYTES_MAX, out);
}

static void texts_withhold(const struct program *program, struct texts *texts)
{
    const struct program silent = {.exit_code = program->exit_code, .signal = program->signal};
    buffer_reset(&texts->title);
    buffer_reset(&texts->detail);
    ending_tell(&silent, &texts->detail);
    text_add(&texts->detail, "; " OUTCOME_WITHHELD);
}

void outcome_fail(struct pawl_task *task, const struct program *program, bool is_sensitive)
{
    struct pawl_problem problem = {.size = sizeof problem};
    struct texts texts = {.detail = {0}};
    struct buffer object = {0};
    const char *wrong = NULL;
    problem_by_code(program->exit_code, &problem);
    const bool is_final_code = problem.is_final;
    if (json_read(buffer_bytes(&program->output), NULL, &object, NULL) == PAWL_OK &&
        value_kind_of(buffer_bytes(&object)) == VALUE_MAP)
        wrong = problem_read(buffer_bytes(&object), &problem, &texts);
    if (is_sensitive)
        texts_withhold(program, &texts);
    else if (texts.detail.size == 0)
        ending_tell(program, &texts.detail);
    if (wrong != NULL) {
        text_add(&texts.detail, "; of its problem object, this member has a wrong type: ");
        text_add(&texts.detail, wrong);
    }
    const bool has_type = texts.type.size > 0 &&
                          !bytes_equal(buffer_bytes(&texts.type), BYTES_LITERAL("about:blank"));
    const bool is_described =
        wrong == NULL && (has_type || problem.status >= 400 || problem.is_final != is_final_code);
    effect_complete(program, is_described, &problem);
    problem.type = has_type ? text_end(&texts.type) : problem.type;
    problem.title = text_end(&texts.title);
    problem.detail = text_end(&texts.detail);
    (void)pawl_task_fail_as(task, &problem, NULL);
    buffer_done(&texts.type);
    buffer_done(&texts.title);
    buffer_done(&texts.detail);
    buffer_done(&object);
}

/* Nothing but white space, such as the newline of a bare `echo`, is no result either. */
static bool is_blank(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (memchr(" \t\r\n", text.data[i], 4) == NULL)
            return false;
    return true;
}

/* The line of a text that a diag points at; the first when it points at none. */
static struct bytes line_of(struct bytes text, int line)
{
    const uint8_t *end;
    while ((end = memchr(text.data, '\n', text.size)) != NULL && line > 1) {
        const size_t size = (size_t)(end + 1 - text.data);
        text = bytes_of(text.data + size, text.size - size);
        line--;
    }
    return end == NULL ? text : bytes_of(text.data, (size_t)(end - text.data));
}

void outcome_undeliverable(struct pawl_task *task, const char *detail)
{
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .title = REPORT_UNDELIVERABLE,
                                         .detail = detail,
                                         .is_final = true,
                                         .effect = PAWL_EFFECT_DONE};
    (void)pawl_task_fail_as(task, &problem, NULL);
}

void outcome_unattended(struct pawl_task *task, const struct program *program, const char *detail)
{
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .detail = detail,
                                         .effect = program->has_started ? PAWL_EFFECT_UNKNOWN
                                                                        : PAWL_EFFECT_NONE,
                                         .is_retryable = true};
    (void)pawl_task_fail_as(task, &problem, NULL);
}

/* The program has succeeded, but its output is invalid or too large. */
static void output_refuse(struct pawl_task *task, struct bytes output, enum pawl_error error,
                          const struct pawl_diag *diag)
{
    enum { QUOTED_BYTES_MAX = 200 };
    char place[64] = "";
    struct buffer detail = {0};
    if (diag->line > 0)
        snprintf(place, sizeof place, " at line %d, column %d: \"", diag->line, diag->column);
    text_add(&detail, "its standard output cannot be taken: ");
    text_add(&detail, diag->text);
    if (diag->line > 0) {
        text_add(&detail, place);
        utf8_keep_first(line_of(output, diag->line), QUOTED_BYTES_MAX, &detail);
        text_add(&detail, "\"");
    }
    if (error == PAWL_E_INVALID)
        text_add(&detail, "; one JSON text belongs there, and logs on standard error");
    outcome_undeliverable(task, text_end(&detail));
    buffer_done(&detail);
}

void outcome_report(struct pawl_task *task, const struct program *program)
{
    struct pawl_diag diag = {0};
    struct buffer value = {0};
    const struct bytes output = buffer_bytes(&program->output);
    if (program->exit_code != 0) {
        outcome_fail(task, program, false);
        return;
    }
    enum pawl_error error = PAWL_OK;
    if (is_blank(output))
        pack_null(&value);
    else
        error = json_read_large(output, &value_limits_large, false, &value, &diag);
    if (error == PAWL_OK)
        error = pawl_task_complete_msgpack(task, value.data, value.size, &diag);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT)
        output_refuse(task, output, error, &diag);
    buffer_done(&value);
}
