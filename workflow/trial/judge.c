#include "workflow/trial/judge.h"

#include <stdio.h>

#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "workflow/definition/clauses/step_schemas.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/problem.h"
#include "workflow/schema/schema.h"
#include "workflow/time/duration.h"

enum { SHOWN_BYTES = 120 };

/* A value as JSON that fits into a sentence. */
struct shown {
    char text[SHOWN_BYTES + 8];
};

static struct shown shown(struct bytes value)
{
    struct shown shown;
    struct buffer text = {.limit = 0};
    json_write(value, JSON_COMPACT, &text);
    const struct bytes cut = utf8_cut(buffer_bytes(&text), SHOWN_BYTES);
    snprintf(shown.text, sizeof shown.text, "%.*s%s", (int)cut.size, (const char *)cut.data,
             cut.size < text.size ? "..." : "");
    buffer_done(&text);
    return shown;
}

static enum pawl_error fail(const struct compile *compile, struct bytes node, const char *what,
                            const char *came, const char *wanted)
{
    return compile_go_on(
        compile, compile_fail(compile, node, PAWL_E_INVALID,
                              FINDING(compile, EXPECTATION_FAILED, named_string("expected", wanted),
                                      named_string("actual", came)),
                              "%s is %s; expected %s", what, came, wanted));
}

/* ---- values ---- */

static enum pawl_error value_judge(const struct compile *compile, struct bytes node,
                                   struct bytes value, const char *what);

/* Where the two differ, member by member. */
static enum pawl_error map_judge(const struct compile *compile, struct bytes node,
                                 struct bytes value, const char *what)
{
    char name[160];
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    struct bytes part;
    while (node_pair_next(&pairs, &pair)) {
        snprintf(name, sizeof name, "%s.%.*s", what, TEXT_OF(pair.key));
        if (value_map_get(value, pair.key, &part))
            TRY(value_judge(compile, pair.value, part, name));
        else
            TRY(fail(compile, pair.key_node, name, "missing", shown(pair.value).text));
    }
    pairs = node_pairs_of(value);
    while (node_pair_next(&pairs, &pair)) {
        snprintf(name, sizeof name, "%s.%.*s", what, TEXT_OF(pair.key));
        if (!value_map_get(node, pair.key, &part))
            TRY(fail(compile, node, name, shown(pair.value).text, "nothing there"));
    }
    return PAWL_OK;
}

static enum pawl_error array_judge(const struct compile *compile, struct bytes node,
                                   struct bytes value, const char *what)
{
    char name[160];
    struct node_elements wanted = node_elements_of(node), elements = node_elements_of(value);
    struct bytes part, element;
    if (wanted.left != elements.left)
        return fail(compile, node, what, shown(value).text, shown(node).text);
    for (unsigned i = 0; node_element_next(&wanted, &part); i++) {
        (void)node_element_next(&elements, &element);
        snprintf(name, sizeof name, "%s[%u]", what, i);
        TRY(value_judge(compile, part, element, name));
    }
    return PAWL_OK;
}

static enum pawl_error value_judge(const struct compile *compile, struct bytes node,
                                   struct bytes value, const char *what)
{
    const enum value_kind kind = value_kind_of(node);
    if (value_equal(node, value))
        return PAWL_OK;
    if (kind == VALUE_MAP && value_kind_of(value) == VALUE_MAP)
        return map_judge(compile, node, value, what);
    if (kind == VALUE_ARRAY && value_kind_of(value) == VALUE_ARRAY)
        return array_judge(compile, node, value, what);
    return fail(compile, node, what, shown(value).text, shown(node).text);
}

/* The members that are named. A text is the type, and an integer is the status. */
static enum pawl_error error_judge(const struct compile *compile, struct bytes node,
                                   struct bytes error)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    struct bytes type, part;
    int64_t status;
    if (value_string(node, &type))
        pair = (struct node_pair){.key = BYTES_LITERAL("type"), .value = node};
    else if (value_integer(node, &status))
        pair = (struct node_pair){.key = BYTES_LITERAL("status"), .value = node};
    else if (!node_pair_next(&pairs, &pair))
        return PAWL_OK;
    do {
        char name[160];
        snprintf(name, sizeof name, "the error's %.*s", TEXT_OF(pair.key));
        const bool is_there = value_map_get(error, pair.key, &part);
        const bool is_type = is_there && bytes_equal(pair.key, BYTES_LITERAL("type")) &&
                             value_string(pair.value, &type) &&
                             bytes_equal(problem_type_canonical(type),
                                         value_map_string(error, BYTES_LITERAL("type")));
        if (!is_type && (!is_there || !value_equal(part, pair.value)))
            TRY(fail(compile, pair.value, name, is_there ? shown(part).text : "missing",
                     shown(pair.value).text));
    } while (node_pair_next(&pairs, &pair));
    return PAWL_OK;
}

/* ---- how it ended ---- */

const struct task *task_at(const struct definition *definition, struct bytes pointer)
{
    for (uint32_t i = 1; i < definition->task_count; i++)
        if (bytes_equal(definition->tasks[i]->pointer, pointer))
            return definition->tasks[i];
    return definition->tasks[0];
}

static const char *sentence_of(const struct played *played, char text[400])
{
    struct bytes says = {NULL, 0};
    struct problem problem;
    (void)value_string(played->result, &says);
    switch (played->end) {
    case PLAYED_COMPLETED:
        snprintf(text, 400, "the workflow completed with %s", shown(played->result).text);
        break;
    case PLAYED_FAILED:
        problem_unpack(played->result, &problem);
        says = utf8_cut(problem_reason(&problem), 240);
        snprintf(text, 400, "the workflow failed with status %d: %.*s", (int)problem.status,
                 (int)says.size, (const char *)says.data);
        break;
    case PLAYED_CANCELLED:
        snprintf(text, 400, "the workflow was cancelled");
        break;
    case PLAYED_OPEN:
        if (played->type.size > 0)
            snprintf(text, 400, "the workflow is still open: '%.*s' is running",
                     TEXT_OF(played->type));
        else
            snprintf(text, 400, "the workflow is still open: %.*s", TEXT_OF(says));
        break;
    case PLAYED_ASKS:
        says = utf8_cut(says, 399);
        if (played->has_doubt) /* whose explanation names the task, and needs the room */
            snprintf(text, 400, "%.*s", (int)says.size, (const char *)says.data);
        else
            snprintf(text, 400, "the workflow has an incident at '%.*s': %s", TEXT_OF(played->task),
                     shown(played->result).text);
        break;
    case PLAYED_UNANSWERED:
        snprintf(text, 400, "the scenario has no response for the call of '%.*s' at %.*s with %s",
                 TEXT_OF(played->type), TEXT_OF(played->task), shown(played->result).text);
        break;
    case PLAYED_WAITS:
        if (played->type.size > 0)
            snprintf(text, 400, "the workflow waits forever: '%.*s' is never answered",
                     TEXT_OF(played->type));
        else
            snprintf(text, 400, "the workflow waits forever: %.*s", TEXT_OF(says));
        break;
    case PLAYED_REJECTED:
        snprintf(text, 400, "the workflow could not run");
        break;
    case PLAYED_ENDLESS:
        snprintf(text, 400, "the workflow does not finish: it is still running after %d actions",
                 PLAYED_TURNS_MAX);
        break;
    }
    return text;
}

static enum pawl_error end_judge(const struct compile *compile, const struct scenario *scenario,
                                 const struct played *played, const struct definition *definition)
{
    const struct expected *expected = &scenario->expected;
    char came[400];
    struct bytes name;
    const struct task *asks = task_at(definition, played->task);
    static const struct {
        enum played_end end;
        const char *text;
    } ends[] = {[EXPECT_COMPLETED] = {PLAYED_COMPLETED, "it to complete"},
                [EXPECT_FAILED] = {PLAYED_FAILED, "an error"},
                [EXPECT_INCIDENT] = {PLAYED_ASKS, "an incident"},
                [EXPECT_CANCELLED] = {PLAYED_CANCELLED, "it to be cancelled"},
                [EXPECT_OPEN] = {PLAYED_OPEN, "it to be open"}};
    const struct bytes node = expected->end_node;
    const bool needs_stop =
        expected->end == EXPECT_OPEN && scenario->stop_us == UINT64_MAX && played->took_us > 0;
    if ((played->end == PLAYED_WAITS ? PLAYED_OPEN : played->end) != ends[expected->end].end)
        return compile_go_on(
            compile,
            compile_fail(compile, node, PAWL_E_INVALID,
                         FINDING(compile, EXPECTATION_FAILED, named_string("key", "status")),
                         "%s; expected %s%s", sentence_of(played, came), ends[expected->end].text,
                         needs_stop ? "; to check earlier, add 'stop: { after: DURATION }'" : ""));
    if (expected->error.size > 0)
        return error_judge(compile, expected->error, played->result);
    if (expected->output.size > 0)
        return value_judge(compile, expected->output, played->result, "output");
    if (!value_string(expected->incident, &name))
        return PAWL_OK;
    for (size_t i = 0; i < played->incidents.count; i++)
        if (task_is_named(definition, task_at(definition, played->incidents.name[i])->index, name))
            return PAWL_OK;
    snprintf(came, sizeof came, "'%.*s'", TEXT_OF(asks->name));
    return fail(compile, node, "the task with the incident", came, shown(node).text);
}

/* ---- what it did on its way ---- */

/* "[reserve, charge]" */
static void names_show(const struct names *names, const struct definition *definition,
                       char text[400])
{
    size_t size = 0;
    text[0] = '\0';
    for (size_t i = 0; i < names->count && size < 300; i++) {
        const struct task *task = task_at(definition, names->name[i]);
        const struct bytes name = utf8_cut(task->index != 0 ? task->name : names->name[i], 60);
        snprintf(text + size, 400 - size, "%s%.*s", i == 0 ? "[" : ", ", (int)name.size,
                 (const char *)name.data);
        size = strlen(text);
    }
    snprintf(text + size, 400 - size, "%s", names->count == 0 ? "[]" : size < 300 ? "]" : ", ...]");
}

/* Names in the file, and what came in their place; a task may be meant by its pointer. */
static enum pawl_error names_judge(const struct compile *compile, struct bytes node,
                                   const struct names *names, const struct definition *definition,
                                   const char *what)
{
    struct node_elements elements = node_elements_of(node);
    struct bytes element, name;
    char came[400];
    bool is_right = elements.left == names->count;
    if (node.size == 0)
        return PAWL_OK;
    for (size_t i = 0; is_right && node_element_next(&elements, &element); i++)
        is_right = value_string(element, &name) &&
                   (bytes_equal(name, names->name[i]) ||
                    bytes_equal(name, task_at(definition, names->name[i])->name));
    if (is_right)
        return PAWL_OK;
    names_show(names, definition, came);
    return fail(compile, node, what, came, shown(node).text);
}

static enum pawl_error replies_judge(const struct compile *compile, struct bytes node,
                                     const struct names *replies)
{
    struct buffer all = {.limit = 0};
    if (node.size == 0)
        return PAWL_OK;
    pack_array(&all, (uint32_t)replies->count);
    for (size_t i = 0; i < replies->count; i++)
        pack_value(&all, replies->name[i]);
    const enum pawl_error error = all.is_failed
                                      ? PAWL_E_NO_MEMORY
                                      : value_judge(compile, node, buffer_bytes(&all), "replies");
    buffer_done(&all);
    return error;
}

static enum pawl_error took_judge(const struct compile *compile, struct bytes node,
                                  const struct played *played)
{
    const char *problem;
    int64_t wanted_us = 0;
    char came[40];
    if (node.size == 0 ||
        (duration_read(node, &wanted_us, &problem) && (uint64_t)wanted_us == played->took_us))
        return PAWL_OK;
    snprintf(came, sizeof came, "PT%.12gS", (double)played->took_us / 1e6);
    return fail(compile, node, "the duration", came, shown(node).text);
}

/* ---- the schemas of step types ---- */

/* Notes a mismatch, unless one of the findings from `first` on already has the same text. */
static enum pawl_error schema_judge(const struct compile *compile, size_t first, struct bytes node,
                                    const struct played_step *step, const char *part,
                                    struct bytes value)
{
    const struct bytes declared =
        value_map_part(step_schemas_of(definition_value(step->definition)), step->type);
    struct findings *findings = compile->findings;
    struct arena work = {.limit = HEAVY_ARENA_MAX};
    uint64_t fuel = HEAVY_FUEL;
    struct pawl_diag diag = {.text = "it is too large to check"};
    struct bytes schema;
    if (!node_get(declared, part, &schema))
        return PAWL_OK;
    const enum pawl_error error =
        schema_hold(schema, value, &(struct schema_means){.arena = &work, .fuel = &fuel}, &diag);
    arena_done(&work);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    (void)compile_fail(compile, node, PAWL_E_INVALID,
                       FINDING(compile, STEP_SCHEMA_MISMATCH, named_text("type", step->type),
                               named_string("part", part), named_string("problem", diag.text)),
                       "the %s of '%.*s' does not match its schema in metadata.pawl.steps: %s",
                       part, TEXT_OF(step->type), diag.text);
    for (size_t i = first; i + 1 < findings->count; i++) {
        if (strcmp(findings->finding[i].diag.text,
                   findings->finding[findings->count - 1].diag.text) == 0) {
            findings->count--;
            findings->error_count--;
            break;
        }
    }
    return PAWL_OK;
}

/* A response that the scenario does not specify, such as that of a compensation, is not checked. */
static enum pawl_error steps_judge(const struct compile *compile, const struct scenario *scenario,
                                   const struct played *played)
{
    enum { MISMATCHES_MAX = 20 };
    const size_t first = compile->findings->count;
    for (size_t i = 0; i < played->step_count; i++) {
        const struct played_step *step = &played->steps[i];
        if (step->definition == NULL || compile->findings->count - first >= MISMATCHES_MAX)
            continue;
        TRY(schema_judge(compile, first, scenario->node, step, "input", step->arguments));
        if (step->answer != NULL && step->answer->node.size > 0)
            TRY(schema_judge(compile, first, step->answer->node, step, "output", step->result));
    }
    return PAWL_OK;
}

enum pawl_error scenario_judge(const struct scenarios *scenarios, size_t number,
                               const struct played *played)
{
    const struct definition *definition = scenarios->staged[0].definition;
    const struct compile *compile = scenarios->reading;
    const struct scenario *scenario = &scenarios->scenario[number];
    TRY(steps_judge(compile, scenario, played));
    TRY(end_judge(compile, scenario, played, definition));
    if (played->end == PLAYED_UNANSWERED) /* the rest follows from that */
        return PAWL_OK;
    TRY(names_judge(compile, scenario->expected.path, &played->path, definition, "the path"));
    TRY(names_judge(compile, scenario->expected.undone, &played->undone, definition,
                    "the list of compensations"));
    TRY(names_judge(compile, scenario->expected.emitted, &played->emitted, definition,
                    "the list of emitted events"));
    if (played->shown.size > 0) {
        const struct bytes found = value_map_part(played->shown, BYTES_LITERAL("attributes"));
        TRY(value_judge(compile, scenario->expected.attributes,
                        found.size > 0 ? found : value_empty_map, "attributes"));
    }
    TRY(replies_judge(compile, scenario->expected.replies, &played->replies));
    return took_judge(compile, scenario->expected.took, played);
}
