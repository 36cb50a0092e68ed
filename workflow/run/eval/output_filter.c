#include "workflow/run/eval/output_filter.h"

#include <assert.h>

#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/storage/density.h"

#define FILTER_KEY BYTES_LITERAL("outputFilter")

/* The run's row holds a copy for each open step, of which there can be BRANCHES_MAX. */
enum { STEP_FILTER_BYTES_MAX = 4 << 10 };

static bool task_calls_http(const struct task *task)
{
    return bytes_equal(task->call_type, BYTES_LITERAL("http")) ||
           bytes_equal(task->call_type, BYTES_LITERAL("openapi"));
}

bool wf_output_filter_applies(const struct task *task)
{
    const struct bytes type = task->call_type;

    return task_calls_http(task) || bytes_have_prefix(type, BYTES_LITERAL("api.")) ||
           bytes_have_prefix(type, BYTES_LITERAL("sql.")) ||
           bytes_have_prefix(type, BYTES_LITERAL("model.")) ||
           bytes_equal(type, BYTES_LITERAL("pawl.file.read")) ||
           bytes_equal(type, BYTES_LITERAL("mcp")) || bytes_equal(type, BYTES_LITERAL("shell")) ||
           bytes_equal(type, BYTES_LITERAL("script")) ||
           bytes_equal(type, BYTES_LITERAL("container"));
}

static void code_append(const char *code, struct buffer *out)
{
    buffer_append(out, code, strlen(code));
}

static void string_append(struct bytes text, struct buffer *out)
{
    struct buffer value = {0};
    pack_string(&value, text);
    json_write(buffer_bytes(&value), JSON_COMPACT, out);
    out->is_failed |= value.is_failed;
    buffer_done(&value);
}

/* Appends a jq term with the value that wf_render gives the template. */
static void term_append(const struct template *template, struct buffer *out)
{
    const bool is_map = template->kind == TEMPLATE_MAP, is_text = template->kind == TEMPLATE_TEXT;
    assert(template->kind != TEMPLATE_WITHIN); /* only in the arguments of a function */
    if (template->kind == TEMPLATE_VALUE) {
        json_write(template->value, JSON_COMPACT, out);
        return;
    }
    if (template->kind == TEMPLATE_EXPRESSION) {
        const struct bytes text = expression_text(template->expression);
        code_append("[first(", out);
        buffer_append(out, text.data, text.size);
        code_append("\n)][0]", out); /* the text may end in a comment */
        return;
    }
    code_append(is_map ? "({" : "([", out);
    for (size_t i = 0; i < template->count; i++) {
        const struct template *part = &template->parts[i];
        code_append(i > 0 ? "," : "", out);
        if (is_map) {
            string_append(template->keys[i], out);
            code_append(":", out);
        }
        if (is_text && part->kind == TEMPLATE_VALUE)
            string_append(part->value, out);
        else
            term_append(part, out);
    }
    code_append(is_map ? "})" : is_text ? "]|map(tostring)|add)" : "])", out);
}

/* The history must record which zone data a result depends on, so the node evaluates these. */
static bool uses_zones(const struct template *template)
{
    if (template->kind == TEMPLATE_EXPRESSION)
        return expression_uses_zones(template->expression);
    for (size_t i = 0; i < template->count; i++)
        if (uses_zones(&template->parts[i]))
            return true;
    return false;
}

/* The program is empty if the task has none. */
static enum pawl_error program_of(struct decide *decide, const struct task *task,
                                  struct bytes *program_out)
{
    const size_t begin = decide->scratch->size;
    *program_out = bytes_of(NULL, 0);
    if (task->output_as == NULL || task->output_as->slots != 0 || !wf_output_filter_applies(task) ||
        uses_zones(task->output_as))
        return PAWL_OK;
    if (task->output_as->kind == TEMPLATE_EXPRESSION) {
        *program_out = expression_text(task->output_as->expression);
        return PAWL_OK;
    }
    term_append(task->output_as, decide->scratch);
    return wf_scratch_take(decide, begin, program_out);
}

enum pawl_error wf_output_filter_assign(struct decide *decide, const struct task *task,
                                        struct step_row *step)
{
    TRY(program_of(decide, task, &step->output_filter));
    if (step->output_filter.size > STEP_FILTER_BYTES_MAX)
        step->output_filter = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error wf_output_filter_offer(struct decide *decide, const struct task *task,
                                       struct step_row *step, struct bytes *arguments)
{
    struct value_cursor members = value_cursor_of(*arguments);
    struct value_head head;
    struct bytes program;
    if (!task_calls_http(task))
        return wf_output_filter_assign(decide, task, step);

    TRY(program_of(decide, task, &program));
    if (program.size == 0 || program.size > EXPRESSION_BYTES_MAX ||
        value_next(&members, &head) != PAWL_OK || head.kind != VALUE_MAP ||
        value_map_part(*arguments, FILTER_KEY).size > 0)
        return PAWL_OK;
    const size_t begin = decide->scratch->size;
    struct bytes extended;
    const struct counted map = counted_map(decide->scratch);
    buffer_append(decide->scratch, members.at, (size_t)(members.end - members.at));
    pack_string(decide->scratch, FILTER_KEY);
    pack_string(decide->scratch, program);
    counted_close(map);

    TRY(wf_scratch_take(decide, begin, &extended));
    if (wf_value_check(decide, extended, NULL) == PAWL_OK) /* arguments may be at a limit already */
        *arguments = extended;
    return PAWL_OK;
}

enum pawl_error wf_output_filter_result(struct decide *decide, const struct task *task,
                                        struct bytes result, struct bytes *output_out)
{
    struct bytes program;
    *output_out = bytes_of(NULL, 0);
    if (!wf_output_filter_applies(task))
        return PAWL_OK;
    const struct bytes applied = value_map_binary(result, FILTER_KEY);
    if (applied.size == 0)
        return PAWL_OK;
    TRY(program_of(decide, task, &program));
    if (!bytes_equal(applied, program))
        return wf_fault(decide, PROBLEM_RUNTIME,
                        "the response was too large to store and was reduced by an earlier "
                        "'output.as' of this task; run the task again");
    *output_out = value_map_part(result, BYTES_LITERAL("output"));
    return PAWL_OK;
}
