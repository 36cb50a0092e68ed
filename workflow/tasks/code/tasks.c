#include "workflow/tasks/code/tasks.h"

#include <assert.h>

#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/version.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/execute/child.h"
#include "workflow/tasks/code/signal.h"
#include "workflow/time/duration.h"

enum { CLEAN_UP_MS = 300000 };

/* ---- sleep ---- */

static enum pawl_error sleep_run(struct decide *decide, struct run *run, struct token *token,
                                 const struct task *task)
{
    const struct code_operation *operation =
        operation_find(run_code(&run->row), token->frames[1].round);
    const uint64_t now_us = decide->context->now_us;
    TRY(wf_token_wait_until(decide, run, token, TIMER_WAIT,
                            operation->until_us > now_us ? operation->until_us : now_us));

    const struct journal_event event = {
        .kind = EV_WAIT_STARTED, .task = task->pointer, .due_us = token->row.due_us};
    return wf_journal_at(decide, run, token, &event);
}

static const struct task_kind task_sleep = {
    .effect = KIND_CONTROLS, .key = "wait", .run = sleep_run};

/* ---- reading ---- */

/* In the order of enum code_task. Each "x" is replaced by what a command says. */
static const struct {
    const char *name, *source;
} fixed_tasks[] = {
    {"turn", "{\"call\": \"x\"}"},
    {"sleep", "{\"wait\": \"PT0S\"}"},
    {"listen", "{\"listen\": {\"to\": {\"one\": {\"with\": {\"type\": \"x\"}}},"
               " \"read\": \"envelope\"}}"},
    {"human", "{\"call\": \"x\"}"},
    {"signal", "{\"call\": \"x\"}"},
    {"compensate", "{\"call\": \"pawl.compensate\"}"},
    {"child", "{\"run\": {\"workflow\": {\"namespace\": \"x\", \"name\": \"x\","
              " \"version\": \"latest\"}}}"},
    {"retry", "{\"try\": [{\"step\": {\"call\": \"x\", \"metadata\": {\"pawl\": {\"compensate\":"
              " {\"call\": \"x\", \"with\": {\"input\": \"${ $input }\","
              " \"output\": \"${ $output }\"}}}}}}], \"catch\": {\"retry\": {\"when\":"
              " \".status == 408 or .status == 429 or .status >= 500\", \"delay\": \"PT1S\","
              " \"limit\": {\"attempt\": {\"count\": 1}}}}}"},
};

static struct bytes joined(struct arena *arena, struct bytes left, char between, struct bytes right)
{
    uint8_t *text = arena_room(arena, left.size + 1 + right.size);

    if (left.size > 0)
        memcpy(text, left.data, left.size);
    text[left.size] = (uint8_t)between;
    if (right.size > 0)
        memcpy(text + left.size + 1, right.data, right.size);
    return bytes_of(text, left.size + 1 + right.size);
}

static enum pawl_error inner_read(struct compile *compile, struct bytes name, struct bytes source,
                                  struct task **task_out)
{
    const struct bytes around = compile->tasks[CODE_FUNCTION]->pointer;
    const struct task_place place = {.name = name,
                                     .source = source,
                                     .pointer = joined(compile->arena, around, '/', name),
                                     .owner = CODE_FUNCTION};
    return compile_task(compile, &place, task_out);
}

static enum pawl_error fixed_read(struct compile *compile, size_t number)
{
    struct buffer value = {0};
    BUFFER_SCOPED(&value);
    struct task *task;
    TRY(json_read(bytes_string(fixed_tasks[number].source), NULL, &value, NULL));
    return inner_read(compile, bytes_string(fixed_tasks[number].name),
                      arena_copy(compile->arena, buffer_bytes(&value)), &task);
}

/* Removes the placeholders, which the reports on a definition would take for real names. */
static void fixed_adjust(struct compile *compile, const struct code_spec *spec)
{
    struct task *const *tasks = compile->tasks;
    struct compensation_spec *compensation = ARENA_NEW(compile->arena, struct compensation_spec);

    assert(compile->task_count == CODE_STEP + 1);
    for (uint32_t i = CODE_TURN; i <= CODE_STEP; i++) {
        tasks[i]->source = value_empty_map;
        tasks[i]->call_type = bytes_of(NULL, 0);
        tasks[i]->is_operation = i != CODE_TURN;
    }
    *compensation = *tasks[CODE_STEP]->compensation;
    compensation->type = bytes_of(NULL, 0);
    tasks[CODE_STEP]->compensation = compensation;

    tasks[CODE_TURN]->call_type = spec->type;
    tasks[CODE_TURN]->is_part = true;
    tasks[CODE_TURN]->records_arguments = false;
    tasks[CODE_SLEEP]->kind = &task_sleep;
    tasks[CODE_LISTEN]->may_discard = false;
    tasks[CODE_HUMAN]->is_human = true;
    tasks[CODE_SIGNAL]->kind = &task_code_signal;
}

/* These tasks are not in the text, so no finding can point at them. */
static enum pawl_error all_fixed_read(struct compile *compile, const struct code_spec *spec)
{
    const struct yaml_places *places = compile->places;
    struct findings *findings = compile->findings;
    const struct bytes functions = compile->functions;
    enum pawl_error error = PAWL_OK;

    compile->places = NULL;
    compile->findings = NULL;
    compile->functions = bytes_of(NULL, 0);
    for (size_t i = 0; error == PAWL_OK && i < sizeof fixed_tasks / sizeof *fixed_tasks; i++)
        error = fixed_read(compile, i);
    compile->places = places;
    compile->findings = findings;
    compile->functions = functions;

    TRY(error);
    fixed_adjust(compile, spec);
    return PAWL_OK;
}

static enum pawl_error calls_read(struct compile *compile, struct bytes calls)
{
    static const struct key_rule rules[] = {
        {"call", NULL}, {"with", NULL}, {"metadata", NULL}, {NULL, NULL}};
    struct node_pair pair;
    TRY(node_want_map(compile, calls, "'calls'"));

    for (struct node_pairs at = node_pairs_of(calls); node_pair_next(&at, &pair);) {
        struct task *task;
        TRY(node_want_keys(compile, pair.value, "an entry of 'calls'", rules));
        TRY(inner_read(compile, pair.key, pair.value, &task));
        if (task->call_type.size == 0 || task->is_human || task->last != task->index)
            return compile_fail(compile, pair.value, PAWL_E_INVALID,
                                FINDING(compile, INVALID_VALUE, named_string("key", "calls")),
                                "an entry of 'calls' must be a single step");
        task->is_operation = true;
    }
    return PAWL_OK;
}

static enum pawl_error place_check(struct compile *compile, struct bytes node,
                                   const struct task *task)
{
    static const struct key_rule rules[] = {{"call", NULL}, {"with", NULL}, {NULL, NULL}};
    const struct definition *definition = compile->definition;
    const struct bytes list = value_map_part(compile->document, BYTES_LITERAL("do"));
    const bool is_alone = task->index == CODE_FUNCTION && compile->open == NULL &&
                          node_elements_of(list).left == 1 &&
                          node_elements_of(compile->extensions).left == 0;

    if (!is_alone || definition->is_standard || definition->compensates_on_fault)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_FUNCTION, named_string("name", "pawl.code")),
                            "pawl.code must be the only task of a definition without 'defaults: "
                            "standard', extensions and 'onFault'");
    return node_want_keys(compile, task->source, "a call of pawl.code", rules);
}

static enum pawl_error clean_up_read(struct compile *compile, struct bytes node,
                                     struct code_spec *spec)
{
    int64_t ms;
    if (!value_integer(node, &ms) || ms < 1 || (uint64_t)ms > DURATION_US_MAX / 1000)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", "cleanUpMs")),
                            "'cleanUpMs' must be a positive integer, and at most 100 years");
    spec->clean_up_us = (uint64_t)ms * 1000;
    return PAWL_OK;
}

/* Up to 0.8.0, the safe rules of an SDK were an option. This argument records that a function has
 * them, so that no worker replays a version under other rules. */
static enum pawl_error defaults_read(struct compile *compile, struct bytes node)
{
    struct bytes text;
    TRY(node_want_string(compile, node, "defaults", &text));
    if (!bytes_equal(text, BYTES_LITERAL("safe")))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "defaults")),
                            "defaults can only be 'safe'");

    compile->definition->is_safe_function = true;
    return PAWL_OK;
}

/* A step type cannot have the '+' of build metadata, so one worker serves all builds. */
static enum pawl_error type_make(struct compile *compile, struct bytes node, struct code_spec *spec)
{
    const struct bytes version = version_without_build(compile->definition->version);
    spec->type = joined(compile->arena, compile->definition->name, ':', version);
    if (spec->type.size <= NAME_BYTES_MAX)
        return PAWL_OK;
    return compile_fail(
        compile, node, PAWL_E_LIMIT, FINDING(compile, INVALID_NAME, named_text("name", spec->type)),
        "the name and the version of a function can have %d bytes together", NAME_BYTES_MAX - 1);
}

enum pawl_error code_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {
        {"calls", NULL}, {"cleanUpMs", NULL}, {"defaults", NULL}, {"mayFail", NULL}, {NULL, NULL}};
    struct bytes with = value_empty_map, part;
    struct code_spec *spec = ARENA_NEW(compile->arena, struct code_spec);

    TRY(place_check(compile, node, task));
    (void)node_get(task->source, "with", &with);
    TRY(node_want_keys(compile, with, "the arguments of pawl.code", rules));

    spec->clean_up_us = (uint64_t)CLEAN_UP_MS * 1000;
    if (node_get(with, "cleanUpMs", &part))
        TRY(clean_up_read(compile, part, spec));
    if (node_get(with, "defaults", &part))
        TRY(defaults_read(compile, part));
    if (node_get(with, "mayFail", &part))
        TRY(node_want_bool(compile, part, "mayFail", &compile->definition->may_fail));
    TRY(type_make(compile, node, spec));
    TRY(all_fixed_read(compile, spec));
    if (node_get(with, "calls", &part))
        TRY(calls_read(compile, part));

    /* Only now, because a concurrent loop could contain neither the listen nor the compensation. */
    task->is_batch = true;
    task->concurrency = BRANCHES_MAX;
    task->spec = spec;
    compile->definition->is_code = compile->definition->has_reply = true;
    return PAWL_OK;
}

/* ---- the copies ---- */

static struct duration duration_of(uint64_t us)
{
    return (struct duration){.is_given = true, .us = us};
}

static enum pawl_error retry_describe(const struct task *fixed, struct code_operation *operation,
                                      struct arena *arena)
{
    const struct operation_retry *retry = &operation->retry;
    struct retrying {
        struct task task;
        struct catch_spec clause;
        struct retry_policy policy;
    } *own = arena_room(arena, sizeof *own);

    own->policy = (struct retry_policy){
        .when = fixed->catch_spec->retry->when,
        .delay = duration_of(retry->delay_us),
        .backoff = BACKOFF_EXPONENTIAL,
        .factor = retry->factor_permille / 1000.0,
        .delay_max = duration_of(retry->delay_us_max),
        .has_count = retry->has_count,
        .count = retry->count,
        .total_limit = {.is_given = retry->total_us > 0, .us = retry->total_us},
        .jitter_from = duration_of(0),
        .jitter_to = {.is_given = retry->jitter_us > 0, .us = retry->jitter_us}};
    own->clause = *fixed->catch_spec;
    own->clause.retry = &own->policy;

    own->task = *fixed;
    own->task.name = operation->own_task->name;
    own->task.pointer = operation->own_task->pointer;
    own->task.first = operation->task;
    own->task.catch_spec = &own->clause;
    operation->own_retry = &own->task;
    return PAWL_OK;
}

static void step_describe(const struct code_operation *operation, struct arena *arena,
                          struct task *own)
{
    const struct compensation_spec *fixed = own->compensation;
    own->call_type = operation->type;
    own->is_at_most_once = operation->is_at_most_once;
    own->is_harmless = operation->is_harmless;
    own->compensation = NULL;
    own->keeps_input = operation->compensation.size > 0;
    if (operation->compensation.size == 0)
        return;

    struct compensation_spec *spec = arena_room(arena, sizeof *spec);
    *spec = *fixed;
    spec->type = operation->compensation;
    spec->on_unknown = spec->is_explicit = operation->compensates_unknown;
    own->compensation = spec;
}

static enum pawl_error key_describe(const struct node_pair *pair, struct arena *arena,
                                    struct event_key *key_out)
{
    struct template *expected = ARENA_NEW(arena, struct template);
    const struct bytes text = joined(arena, bytes_of(NULL, 0), '.', pair->key);

    *expected = (struct template){.kind = TEMPLATE_VALUE, .value = pair->value};
    *key_out = (struct event_key){.name = pair->key, .text = text, .expected = expected};
    return expression_compile(text, &(struct expression_names){NULL, 0}, arena, &key_out->from,
                              NULL);
}

static enum pawl_error listen_describe(const struct code_operation *operation, struct arena *arena,
                                       struct task *own)
{
    struct node_pairs pairs = node_pairs_of(operation->correlation);
    struct event_filter *filter = ARENA_NEW(arena, struct event_filter);
    struct event_key *keys = arena_array(arena, pairs.left + 1, sizeof *keys);

    *filter = (struct event_filter){.type = operation->type, .keys = keys};
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        TRY(key_describe(&pair, arena, &keys[filter->key_count++]));
    own->filters = filter;
    own->since = (enum listen_since)operation->since;
    return PAWL_OK;
}

static void child_describe(const struct definition *definition,
                           const struct code_operation *operation, struct arena *arena,
                           struct task *own)
{
    struct subflow *subflow = ARENA_NEW(arena, struct subflow);

    subflow->child = (struct child_name){.namespace_name = definition->namespace_name,
                                         .name = operation->type,
                                         .version = operation->version};
    subflow->is_awaited = own->awaits_child = !operation->is_detached;
    own->spec = subflow;
}

enum pawl_error code_describe(const struct definition *definition, struct code_operation *operation,
                              struct arena *arena)
{
    if (operation->task <= CODE_TURN || operation->task >= definition->task_count)
        return PAWL_E_CORRUPT;
    struct task *own = arena_room(arena, sizeof *own);

    *own = *definition->tasks[operation->task];
    own->name = operation->name;
    own->pointer = joined(arena, definition->tasks[CODE_FUNCTION]->pointer, '/', operation->name);
    if (operation->task != CODE_SLEEP && operation->timeout_us != 0)
        own->timeout = duration_of(operation->timeout_us);
    if (operation->attempt_timeout_us != 0)
        own->attempt_timeout_us = operation->attempt_timeout_us;

    own->may_fail = operation->may_fail;
    if (operation->commits_workflow)
        own->is_commit = own->is_committing_step = own->commits_workflow = true;

    if (operation->task == CODE_STEP)
        step_describe(operation, arena, own);
    else if (operation->task == CODE_LISTEN)
        TRY(listen_describe(operation, arena, own));
    else if (operation->task == CODE_CHILD)
        child_describe(definition, operation, arena, own);
    else if (operation->task == CODE_HUMAN)
        own->call_type = BYTES_LITERAL("pawl.human");

    operation->own_task = own;
    return operation->retry.is_given
               ? retry_describe(definition->tasks[CODE_RETRY], operation, arena)
               : PAWL_OK;
}
