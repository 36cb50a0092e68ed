#include "workflow/trial/scenario.h"

#include "proto/reasons/reasons.h"
#include "proto/text/yaml.h"
#include "workflow/definition/read/compile.h"
#include "workflow/time/duration.h"
#include "workflow/time/timestamp.h"

/* 2026-01-01T00:00:00Z, where a scenario does not say when it begins. */
#define BEGIN_US (UINT64_C(1767225600) * 1000000)

/* ---- answers ---- */

static enum pawl_error effect_read(struct compile *compile, struct bytes node,
                                   struct msg_fault *fault)
{
    struct bytes name;
    TRY(node_want_string(compile, node, "'effect'", &name));

    fault->effect = (uint8_t)step_effect_parse(name);
    if (fault->effect == EFFECT_UNSTATED)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "effect")),
                            "'effect' must be none, unknown or done");
    return PAWL_OK;
}

static enum pawl_error fault_read(struct compile *compile, struct bytes node,
                                  struct msg_fault *fault)
{
    static const struct key_rule rules[] = {
        {"type", NULL},    {"status", NULL},     {"title", NULL},  {"detail", NULL},
        {"final", NULL},   {"retryAfter", NULL}, {"effect", NULL}, {"retryable", NULL},
        {"message", NULL}, {"data", NULL},       {NULL, NULL}};
    struct bytes part;
    struct duration after = {.us = 0};
    int64_t status = 0;
    if (value_string(node, &fault->type))
        return PAWL_OK;
    CHECK(compile, node_want_keys(compile, node, "an error", rules));
    if (node_get(node, "status", &part))
        CHECK(compile, node_want_integer(compile, part, "the status of an error", &status));
    if (node_get(node, "title", &part))
        CHECK(compile, node_want_string(compile, part, "the title of an error", &fault->title));
    if (node_get(node, "detail", &part))
        CHECK(compile, node_want_string(compile, part, "the detail of an error", &fault->detail));
    if (node_get(node, "message", &part))
        CHECK(compile, node_want_string(compile, part, "the message of an error", &fault->message));
    if (node_get(node, "data", &part))
        fault->data.value = part;
    if (node_get(node, "final", &part))
        CHECK(compile, node_want_bool(compile, part, "'final'", &fault->is_final));
    if (node_get(node, "effect", &part))
        CHECK(compile, effect_read(compile, part, fault));
    if (node_get(node, "retryable", &part)) {
        CHECK(compile, node_want_bool(compile, part, "'retryable'", &fault->is_retryable));
        fault->is_final |= !fault->is_retryable;
    }
    if (node_get(node, "retryAfter", &part))
        CHECK(compile, compile_duration(compile, part, "'retryAfter'", &after));
    fault->status = status > 0 && status < 1000 ? (uint32_t)status : 0;
    fault->retry_after_ms = after.us / 1000;
    TRY(node_want(compile, node, "an error", "type", &part));
    return node_want_string(compile, part, "the type of an error", &fault->type);
}

static enum pawl_error output_read(struct compile *compile, struct bytes node,
                                   struct answer *answer)
{
    TRY(compile_template(compile, node, PLACE_WORKFLOW_INPUT, &answer->output));
    if (answer->output->slots == 0)
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID, REASON(UNAVAILABLE_DATA),
                        "a response can use only '.', the arguments of the step");
}

static enum pawl_error after_read(struct compile *compile, struct bytes node, struct answer *answer)
{
    struct bytes text;
    struct duration after = {.us = 0};
    answer->is_never = value_string(node, &text) && bytes_equal(text, BYTES_LITERAL("never"));
    if (answer->is_never)
        return PAWL_OK;
    TRY(compile_duration(compile, node, "'after'", &after));
    answer->after_us = after.us;
    return PAWL_OK;
}

static enum pawl_error answer_read(struct compile *compile, struct bytes node,
                                   struct answer *answer)
{
    static const struct key_rule rules[] = {{"with", NULL}, {"output", NULL}, {"error", NULL},
                                            {"lost", NULL}, {"after", NULL},  {"times", NULL},
                                            {"by", NULL},   {NULL, NULL}};
    struct bytes part;
    int64_t times = answer->times;
    answer->node = node;
    CHECK(compile, node_want_keys(compile, node, "a response", rules));
    (void)node_get(node, "with", &answer->with);
    if (node_get(node, "output", &part))
        CHECK(compile, output_read(compile, part, answer));
    answer->is_failure = node_get(node, "error", &part);
    if (answer->is_failure)
        CHECK(compile, fault_read(compile, part, &answer->fault));
    if (node_get(node, "lost", &part))
        CHECK(compile, node_want_bool(compile, part, "'lost'", &answer->is_lost));
    if (node_get(node, "after", &part))
        CHECK(compile, after_read(compile, part, answer));
    if (node_get(node, "by", &part))
        CHECK(compile, node_want_string(compile, part, "'by'", &answer->by));
    if (node_get(node, "times", &part))
        CHECK(compile, node_want_integer(compile, part, "'times'", &times));
    answer->times = times > 0 && times < UINT32_MAX ? (uint32_t)times : 0;
    if ((answer->output != NULL) + answer->is_failure + answer->is_lost > 1)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(CONFLICTING_KEYS),
                            "a response must have only one of output, error and lost");
    return PAWL_OK;
}

/* One answer for every call, or a list of them, each for one call. */
static enum pawl_error answers_read(struct compile *compile, const struct node_pair *pair,
                                    struct answers *answers)
{
    const bool is_list = value_kind_of(pair->value) == VALUE_ARRAY;
    struct node_elements elements = node_elements_of(pair->value);
    struct bytes element;
    *answers = (struct answers){.name = pair->key, .node = pair->key_node, .count = 1};
    if (is_list)
        answers->count = elements.left;
    answers->answer = arena_array(compile->arena, answers->count + 1, sizeof(struct answer));
    if (answers->answer == NULL)
        return PAWL_E_NO_MEMORY;
    if (!is_list)
        return answer_read(compile, pair->value, answers->answer);
    for (size_t i = 0; node_element_next(&elements, &element); i++) {
        answers->answer[i].times = 1;
        CHECK(compile, answer_read(compile, element, &answers->answer[i]));
    }
    return PAWL_OK;
}

static enum pawl_error steps_read(struct compile *compile, struct bytes map,
                                  struct answers_list *list)
{
    struct bytes steps;
    struct node_pair pair;
    if (!node_get(map, "steps", &steps))
        return PAWL_OK;
    TRY(node_want_map(compile, steps, "'steps'"));
    struct node_pairs pairs = node_pairs_of(steps);
    list->answers = arena_array(compile->arena, pairs.left + 1, sizeof *list->answers);
    if (list->answers == NULL)
        return PAWL_E_NO_MEMORY;
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, answers_read(compile, &pair, &list->answers[list->count++]));
    return PAWL_OK;
}

/* ---- scenarios ---- */

static enum pawl_error names_check(const struct compile *compile, struct bytes node,
                                   const char *what)
{
    struct bytes element, text;
    if (node.size == 0)
        return PAWL_OK;
    TRY(node_want_array(compile, node, what));
    struct node_elements elements = node_elements_of(node);
    while (node_element_next(&elements, &element))
        CHECK(compile, node_want_string(compile, element, what, &text));
    return PAWL_OK;
}

static enum pawl_error event_read(struct compile *compile, struct bytes node,
                                  struct timed_event *event)
{
    static const struct key_rule rules[] = {{"after", NULL}, {"beforeStart", NULL}, {"with", NULL},
                                            {"reply", NULL}, {"start", NULL},       {NULL, NULL}};
    struct duration after = {.us = 0};
    struct bytes part;
    CHECK(compile, node_want_keys(compile, node, "an event", rules));
    if (node_get(node, "after", &part))
        CHECK(compile, compile_duration(compile, part, "'after'", &after));
    event->after_us = after.us;
    if (node_get(node, "beforeStart", &part))
        CHECK(compile, node_want_bool(compile, part, "'beforeStart'", &event->is_before_start));
    if (event->is_before_start && after.is_given)
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "after"),
                                    named_string("otherKey", "beforeStart")),
                            "an event cannot have both 'beforeStart' and 'after'");
    if (node_get(node, "reply", &part))
        CHECK(compile, node_want_bool(compile, part, "'reply'", &event->wants_reply));
    if (node_get(node, "start", &part))
        CHECK(compile, node_want_bool(compile, part, "'start'", &event->starts));
    if (event->is_before_start + event->wants_reply + event->starts > 1)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(CONFLICTING_KEYS),
                            "an event can have only one of 'beforeStart', 'reply' and 'start'");
    TRY(node_want(compile, node, "an event", "with", &event->event));
    return node_want_map(compile, event->event, "the 'with' of an event");
}

static enum pawl_error events_read(struct compile *compile, struct bytes map,
                                   struct scenario *scenario)
{
    struct bytes list, element;
    if (!node_get(map, "events", &list))
        return PAWL_OK;
    TRY(node_want_array(compile, list, "'events'"));
    struct node_elements elements = node_elements_of(list);
    scenario->events = arena_array(compile->arena, elements.left + 1, sizeof *scenario->events);
    if (scenario->events == NULL)
        return PAWL_E_NO_MEMORY;
    while (node_element_next(&elements, &element))
        CHECK(compile, event_read(compile, element, &scenario->events[scenario->event_count++]));
    return PAWL_OK;
}

/* `error: true` expects any error, as `error: {}` does. */
static enum pawl_error expected_error_read(const struct compile *compile, struct bytes expect,
                                           struct bytes *error_out)
{
    struct bytes type;
    int64_t status;
    if (!node_get(expect, "error", error_out) || value_kind_of(*error_out) == VALUE_MAP ||
        value_string(*error_out, &type) || value_integer(*error_out, &status) ||
        value_map_is_true(expect, BYTES_LITERAL("error")))
        return PAWL_OK;
    return compile_fail(compile, *error_out, PAWL_E_INVALID,
                        FINDING(compile, INVALID_VALUE, named_string("key", "error")),
                        "'error' must be a type, a status, or a map of the error's members; "
                        "to expect any error, write 'status: failed'");
}

static enum pawl_error expected_read(struct compile *compile, struct bytes map,
                                     struct expected *expected)
{
    static const struct key_rule rules[] = {
        {"path", NULL},    {"compensations", NULL}, {"output", NULL},  {"error", NULL},
        {"took", NULL},    {"incident", NULL},      {"emitted", NULL}, {"attributes", NULL},
        {"replies", NULL}, {"status", NULL},        {NULL, NULL}};
    struct bytes node, text;
    struct duration took;
    if (!node_get(map, "expect", &node))
        return PAWL_OK;
    static const char *const statuses[] = {"open", "cancelled"};
    for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++)
        if (node_get(node, statuses[i], &text))
            return compile_fail(compile, node_key(node, statuses[i]), PAWL_E_INVALID,
                                FINDING(compile, UNKNOWN_KEY, named_string("key", statuses[i])),
                                "'expect' has no key '%s'; write 'status: %s'", statuses[i],
                                statuses[i]);
    if (node_get(node, "undone", &text))
        return compile_fail(compile, node_key(node, "undone"), PAWL_E_INVALID,
                            FINDING(compile, UNKNOWN_KEY, named_string("key", "undone")),
                            "'expect' has no key 'undone'; write 'compensations'");
    CHECK(compile, node_want_keys(compile, node, "'expect'", rules));
    (void)node_get(node, "path", &expected->path);
    (void)node_get(node, "compensations", &expected->undone);
    (void)node_get(node, "emitted", &expected->emitted);
    (void)node_get(node, "output", &expected->output);
    CHECK(compile, expected_error_read(compile, node, &expected->error));
    CHECK(compile, names_check(compile, expected->path, "'path'"));
    CHECK(compile, names_check(compile, expected->undone, "'compensations'"));
    CHECK(compile, names_check(compile, expected->emitted, "'emitted'"));
    if (node_get(node, "attributes", &expected->attributes))
        CHECK(compile, node_want_map(compile, expected->attributes, "'attributes'"));
    if (node_get(node, "replies", &expected->replies))
        CHECK(compile, node_want_array(compile, expected->replies, "'replies'"));
    if (node_get(node, "took", &expected->took))
        CHECK(compile, compile_duration(compile, expected->took, "'took'", &took));
    if (node_get(node, "incident", &expected->incident))
        CHECK(compile, node_want_string(compile, expected->incident, "'incident'", &text));
    if ((expected->output.size > 0) + (expected->error.size > 0) + (expected->incident.size > 0) >
        1)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(CONFLICTING_KEYS),
                            "expect only one of output, error and incident");
    return PAWL_OK;
}

static enum pawl_error status_read(const struct compile *compile, struct bytes node,
                                   enum expected_end *end_out)
{
    static const char *const names[] = {[EXPECT_COMPLETED] = "completed",
                                        [EXPECT_FAILED] = "failed",
                                        [EXPECT_INCIDENT] = "incident",
                                        [EXPECT_CANCELLED] = "cancelled",
                                        [EXPECT_OPEN] = "open"};
    struct suggestion suggestion;
    struct bytes text;
    TRY(node_want_string(compile, node, "'status'", &text));
    suggestion_begin(&suggestion);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        *end_out = (enum expected_end)i;
        if (bytes_equal(text, bytes_string(names[i])))
            return PAWL_OK;
        suggestion_offer(&suggestion, text, bytes_string(names[i]));
    }
    return compile_fail(
        compile, node, PAWL_E_INVALID,
        FINDING(compile, INVALID_VALUE, named_string("key", "status"), named_text("value", text),
                named_string("suggestion", suggestion.word)),
        "'status' is '%.*s'; expected completed, failed, cancelled, open or incident%s",
        TEXT_OF(text), suggestion.text);
}

static enum pawl_error end_read(const struct compile *compile, struct bytes expect,
                                struct scenario *scenario)
{
    static const char *const keys[] = {
        [EXPECT_COMPLETED] = "output", [EXPECT_FAILED] = "error", [EXPECT_INCIDENT] = "incident"};
    struct expected *expected = &scenario->expected;
    struct bytes node;
    const bool has_status = node_get(expect, "status", &node);
    expected->end = scenario->cancel_us != UINT64_MAX ? EXPECT_CANCELLED : EXPECT_COMPLETED;
    expected->end_node = has_status ? node : scenario->node;
    if (has_status)
        TRY(status_read(compile, node, &expected->end));
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (!node_get(expect, keys[i], &node))
            continue;
        if (has_status && expected->end != i)
            return compile_fail(compile, node_key(expect, keys[i]), PAWL_E_INVALID,
                                FINDING(compile, CONFLICTING_KEYS, named_string("key", keys[i]),
                                        named_string("otherKey", "status")),
                                "'%s' contradicts 'status'; remove one of them", keys[i]);
        expected->end = (enum expected_end)i;
        expected->end_node = node;
    }
    return PAWL_OK;
}

/* Reads `KEY: { after: DURATION }`. `what` is the key in quotes. */
static enum pawl_error moment_read(struct compile *compile, struct bytes node, const char *what,
                                   uint64_t start_us, uint64_t *us_out)
{
    static const struct key_rule rules[] = {{"after", NULL}, {NULL, NULL}};
    struct duration after;
    struct bytes part;
    if (value_kind_of(node) != VALUE_MAP)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISSING_KEY, named_string("key", "after")),
                            "%s needs the time since the start, as in { after: PT5M }", what);
    TRY(node_want_keys(compile, node, what, rules));
    TRY(node_want(compile, node, what, "after", &part));
    TRY(compile_duration(compile, part, "'after'", &after));
    if (after.text != NULL)
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, EXPRESSION_NOT_ALLOWED, named_string("key", "after")),
                            "'after' cannot be an expression; write a duration such as PT5M");
    *us_out = start_us + after.us;
    return PAWL_OK;
}

static enum pawl_error moments_read(struct compile *compile, struct bytes map,
                                    struct scenario *scenario)
{
    struct bytes node;
    scenario->cancel_us = scenario->stop_us = UINT64_MAX;
    if (node_get(map, "stop", &node))
        CHECK(compile, moment_read(compile, node, "'stop'", scenario->now_us, &scenario->stop_us));
    if (!node_get(map, "cancel", &node))
        return PAWL_OK;
    TRY(moment_read(compile, node, "'cancel'", scenario->now_us, &scenario->cancel_us));
    if (scenario->cancel_us > scenario->stop_us)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "cancel"),
                                    named_string("otherKey", "stop")),
                            "'cancel' comes after 'stop', so it never happens; cancel earlier");
    return PAWL_OK;
}

static enum pawl_error now_read(struct compile *compile, struct bytes node, uint64_t *now_us)
{
    struct bytes text = {NULL, 0};
    int64_t us = 0;
    (void)value_string(node, &text);
    const char *problem = timestamp_parse(text, &us);
    if (problem != NULL || us <= 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_TIMESTAMP, named_string("problem", problem)),
                            "'now' must be a time: %s",
                            problem != NULL ? problem : "it must be after 1970-01-01T00:00:00Z");
    *now_us = (uint64_t)us;
    return PAWL_OK;
}

static enum pawl_error scenario_read(struct compile *compile, const struct node_pair *pair,
                                     struct scenario *scenario)
{
    static const struct key_rule rules[] = {{"input", NULL},  {"now", NULL},    {"steps", NULL},
                                            {"events", NULL}, {"cancel", NULL}, {"stop", NULL},
                                            {"expect", NULL}, {NULL, NULL}};
    struct bytes node;
    *scenario = (struct scenario){
        .name = pair->key, .node = pair->key_node, .input = value_null, .now_us = BEGIN_US};
    CHECK(compile, node_want_keys(compile, pair->value, "a scenario", rules));
    (void)node_get(pair->value, "input", &scenario->input);
    if (node_get(pair->value, "now", &node))
        CHECK(compile, now_read(compile, node, &scenario->now_us));
    CHECK(compile, steps_read(compile, pair->value, &scenario->steps));
    CHECK(compile, events_read(compile, pair->value, scenario));
    CHECK(compile, moments_read(compile, pair->value, scenario));
    TRY(expected_read(compile, pair->value, &scenario->expected));
    return end_read(compile, value_map_part(pair->value, BYTES_LITERAL("expect")), scenario);
}

static enum pawl_error file_read(struct compile *compile, bool needs_path,
                                 struct scenarios *scenarios)
{
    static const struct key_rule rules[] = {
        {"definition", NULL}, {"runs", NULL}, {"steps", NULL}, {"scenarios", NULL}, {NULL, NULL}};
    const struct bytes whole = compile->document;
    struct bytes node;
    struct node_pair pair;
    CHECK(compile, node_want_keys(compile, whole, "a file of scenarios", rules));
    if (needs_path)
        CHECK(compile, node_want(compile, whole, "a file of scenarios", "definition", &node));
    if (node_get(whole, "definition", &node))
        CHECK(compile, node_want_string(compile, node, "'definition'", &scenarios->definition));
    (void)node_get(whole, "runs", &scenarios->others);
    CHECK(compile, names_check(compile, scenarios->others, "'runs'"));
    CHECK(compile, steps_read(compile, whole, &scenarios->steps));
    TRY(node_want(compile, whole, "a file of scenarios", "scenarios", &node));
    TRY(node_want_map(compile, node, "'scenarios'"));
    struct node_pairs pairs = node_pairs_of(node);
    scenarios->scenario = arena_array(compile->arena, pairs.left + 1, sizeof *scenarios->scenario);
    if (scenarios->scenario == NULL)
        return PAWL_E_NO_MEMORY;
    if (pairs.left == 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "scenarios")),
                            "the file has no scenario");
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, scenario_read(compile, &pair, &scenarios->scenario[scenarios->count++]));
    return PAWL_OK;
}

static enum pawl_error text_parse(struct bytes source, bool needs_path, struct arena *arena,
                                  struct findings *findings, struct scenarios *scenarios_out)
{
    struct pawl_diag diag = {.line = 0};
    struct buffer value = {.limit = 0};
    struct compile *compile = ARENA_NEW(arena, struct compile);
    struct yaml_places *places = ARENA_NEW(arena, struct yaml_places);
    struct definition *unused = ARENA_NEW(arena, struct definition);
    *scenarios_out = (struct scenarios){.reading = compile};
    if (compile == NULL || places == NULL || unused == NULL)
        return PAWL_E_NO_MEMORY;
    enum pawl_error error = yaml_read(source, NULL, arena, &value, places, &diag);
    *compile = (struct compile){.definition = unused,
                                .arena = arena,
                                .document = arena_copy(arena, buffer_bytes(&value)),
                                .places = places,
                                .findings = findings};
    buffer_done(&value);
    if (error == PAWL_OK)
        error = file_read(compile, needs_path, scenarios_out);
    else
        finding_put(findings, error, &diag);
    return compile_go_on(compile, error);
}

enum pawl_error scenarios_read(struct bytes source, struct arena *arena, struct findings *findings,
                               struct scenarios *scenarios_out)
{
    return text_parse(source, true, arena, findings, scenarios_out);
}

enum pawl_error scenarios_read_inline(struct bytes source, struct arena *arena,
                                      struct findings *findings, struct scenarios *scenarios_out)
{
    return text_parse(source, false, arena, findings, scenarios_out);
}

/* ---- what they name ---- */

bool task_is_named(const struct definition *definition, uint32_t index, struct bytes name)
{
    const struct task *task = definition->tasks[index];
    return bytes_equal(task->name, name) || bytes_equal(task->pointer, name);
}

/* A type of the steps of those definitions that it runs. */
static bool is_type_of_others(const struct scenarios *scenarios, struct bytes name)
{
    for (size_t i = 1; i < scenarios->staged_count; i++) {
        const struct definition *definition = scenarios->staged[i].definition;
        for (uint32_t k = 1; k < definition->task_count; k++)
            if (bytes_equal(definition->tasks[k]->call_type, name))
                return true;
    }
    return false;
}

/* One of the definition's tasks, or a type of its steps if these count too. */
static enum pawl_error name_check(const struct compile *compile, struct bytes node,
                                  const struct definition *definition, bool is_type_enough)
{
    struct suggestion suggestion;
    struct bytes name;
    suggestion_begin(&suggestion);
    if (!value_string(node, &name))
        return PAWL_OK;
    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        const struct bytes undo =
            task->compensation != NULL ? task->compensation->type : bytes_of(NULL, 0);
        const struct bytes types[] = {task->call_type, undo, workflow_run_by(task)};
        if (task_is_named(definition, i, name))
            return PAWL_OK;
        suggestion_offer(&suggestion, name, task->name);
        for (size_t k = 0; k < sizeof types / sizeof types[0] && is_type_enough; k++) {
            if (bytes_equal(types[k], name))
                return PAWL_OK;
            suggestion_offer(&suggestion, name, types[k]);
        }
    }
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_TASK, named_text("name", name),
                                named_string("suggestion", suggestion.word)),
                        "the definition has no %s '%.*s'%s",
                        is_type_enough ? "task or step" : "task", TEXT_OF(name), suggestion.text);
}

static enum pawl_error list_check(const struct scenarios *scenarios,
                                  const struct answers_list *list)
{
    const struct compile *compile = scenarios->reading;
    for (size_t i = 0; i < list->count; i++)
        if (!is_type_of_others(scenarios, list->answers[i].name))
            CHECK(compile, name_check(compile, list->answers[i].node,
                                      scenarios->staged[0].definition, true));
    return PAWL_OK;
}

enum pawl_error scenarios_check(const struct scenarios *scenarios)
{
    const struct compile *compile = scenarios->reading;
    const struct definition *definition = scenarios->staged[0].definition;
    TRY(list_check(scenarios, &scenarios->steps));
    for (size_t i = 0; i < scenarios->count; i++) {
        const struct scenario *scenario = &scenarios->scenario[i];
        struct node_elements path = node_elements_of(scenario->expected.path);
        struct bytes element;
        TRY(list_check(scenarios, &scenario->steps));
        while (node_element_next(&path, &element))
            CHECK(compile, name_check(compile, element, definition, false));
        if (scenario->expected.incident.size > 0)
            CHECK(compile, name_check(compile, scenario->expected.incident, definition, false));
    }
    return PAWL_OK;
}
