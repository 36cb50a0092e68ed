/* Every value that the engine computes fits its inferred shape. Usage: soundness_test [FACTOR],
 * which multiplies the number of random programs and definitions. */
#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/expression/programs.h"
#include "tests/workflow/support/author.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/state/token.h"
#include "workflow/run/state/value.h"
#include "workflow/schema/schema.h"
#include "workflow/shape/json_schema.h"
#include "workflow/shape/walk.h"
#include "workflow/tasks/kinds.h"
#include "workflow/trial/play.h"

static uint64_t factor = 1;
static size_t checked, informative, misfits;

static bool fits(const struct shape *shape, struct bytes value)
{
    struct node_elements elements = node_elements_of(value);
    struct node_pairs pairs = node_pairs_of(value);
    const unsigned kind = value_shape_kind(value);
    if ((shape->kinds & kind) == 0 || (kind == KIND_ARRAY && elements.left < shape->position_count))
        return false;
    struct bytes part;
    for (uint32_t i = 0; node_element_next(&elements, &part); i++)
        if (!fits(shape->element, part) ||
            (i < shape->position_count && !fits(shape->positions[i], part)))
            return false;
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        const struct shape_field *field = shape_field_find(shape, pair.key);
        if (field != NULL ? !fits(field->shape, pair.value) : shape->rest == REST_CLOSED)
            return false;
    }
    for (uint32_t i = 0; kind == KIND_OBJECT && i < shape->field_count; i++)
        if (!shape->fields[i].is_optional && !value_map_get(value, shape->fields[i].name, &part))
            return false;
    return true;
}

static void json_print(const char *label, struct bytes value)
{
    struct buffer text = {0};
    json_write(value, JSON_COMPACT, &text);
    print_error("  %s: %.*s\n", label, (int)text.size, (const char *)text.data);
    buffer_done(&text);
}

/* The value must fit the shape, and the validator must accept it for the shape's JSON Schema. */
static void expect_fit(const struct shape *shape, struct bytes value, struct bytes where)
{
    struct buffer schema = {0};
    struct arena arena = {0};
    uint64_t fuel = HEAVY_FUEL;
    struct pawl_diag diag;
    const struct schema_means means = {.arena = &arena, .fuel = &fuel};
    shape_schema_pack(shape, &schema);
    checked++;
    informative += shape->kinds != KIND_ANY;
    if ((!fits(shape, value) ||
         schema_hold(buffer_bytes(&schema), value, &means, &diag) == PAWL_E_EXPRESSION) &&
        misfits++ < 10) {
        print_error("%.*s\n", (int)where.size, (const char *)where.data);
        json_print("value", value);
        json_print("shape", buffer_bytes(&schema));
    }
    buffer_done(&schema);
    arena_done(&arena);
}

/* An inference that answers "unknown" to everything would be sound, too. */
static void totals_check(size_t least, size_t informative_percent)
{
    const size_t failed = misfits, all = checked, known = informative;
    checked = informative = misfits = 0;
    print_message("%zu values, %zu with a known shape\n", all, known);
    assert_int_equal(failed, 0);
    assert_true(all >= least);
    assert_true(known * 100 >= all * informative_percent);
}

static struct bytes value_of(struct arena *arena, struct bytes json)
{
    struct buffer value = {0};
    assert_int_equal(json_read(json, NULL, &value, NULL), PAWL_OK);
    const struct bytes copy = arena_copy(arena, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

/* ---- expressions ---- */

static const char *const samples[] = {
    program_input,
    "null",
    "true",
    "2.5",
    "\"a b\"",
    "[]",
    "[3,1,2]",
    "[\"x\",\"y\"]",
    "[[1],[2,3]]",
    "{}",
    "{\"a\":{\"x\":1},\"b\":{\"c\":{\"y\":2}},\"c\":7,\"h\":null}",
    "[{\"a\":1,\"key\":\"k\"},{\"b\":[2],\"key\":\"l\"}]"};
enum { SAMPLE_COUNT = sizeof samples / sizeof samples[0] };

/* Infers the program for one sample, for the union with another, and for an unknown input. */
static void program_check(const char *program, size_t sample, size_t other)
{
    struct arena arena = {0};
    struct shapes shapes;
    struct pawl_diag diag;
    const struct expression *expression;
    struct bytes output;
    uint64_t fuel = EXPRESSION_FUEL;
    const struct expression_context context = {
        .input = value_of(&arena, bytes_string(samples[sample])), .fuel = &fuel, .arena = &arena};
    if (expression_compile(bytes_string(program), NULL, &arena, &expression, &diag) == PAWL_OK &&
        expression_evaluate(expression, &context, &output, NULL, &diag) == PAWL_OK) {
        shapes_init(&shapes, &arena);
        const struct shape *exact = shape_of_value(&shapes, context.input, 1);
        const struct shape *second =
            shape_of_value(&shapes, value_of(&arena, bytes_string(samples[other])), 2);
        const struct shape *inputs[] = {exact, shape_union(&shapes, second, exact), &shape_any};
        for (size_t i = 0; i < sizeof inputs / sizeof inputs[0]; i++) {
            struct guards guards = {.count = 0};
            const struct inference inference = {.shapes = &shapes, .origin = 3, .guards = &guards};
            expect_fit(expression_infer(&inference, expression, inputs[i]), output,
                       bytes_string(program));
        }
    }
    arena_done(&arena);
}

static void test_random_programs(void **state)
{
    struct generator generator;
    char all[PROGRAM_BYTES + 2];
    (void)state;
    for (uint64_t seed = 0; seed < 8000 * factor; seed++) {
        program_generate(seed, &generator);
        snprintf(all, sizeof all, "[%s]", generator.text);
        program_check(generator.text, 0, seed % SAMPLE_COUNT);
        program_check(all, 0, seed % SAMPLE_COUNT);
        program_check(generator.text, seed % SAMPLE_COUNT, seed / SAMPLE_COUNT % SAMPLE_COUNT);
    }
    totals_check(10000, 50);
}

static void test_every_builtin(void **state)
{
    static const char *const arguments[] = {".", "1", "\"a\"", ".a?"};
    char program[200];
    (void)state;
    for (const char *const *name = expression_builtins(); *name != NULL; name++) {
        const char *slash = strchr(*name, '/');
        const size_t arity = (size_t)(slash[1] - '0');
        for (size_t i = 0; i < (arity > 0 ? sizeof arguments / sizeof arguments[0] : 1); i++) {
            int size = snprintf(program, sizeof program, "%.*s", (int)(slash - *name), *name);
            for (size_t k = 0; k < arity; k++)
                size += snprintf(program + size, sizeof program - (size_t)size, "%c%s%s",
                                 k == 0 ? '(' : ';', arguments[i], k + 1 == arity ? ")" : "");
            for (size_t sample = 0; sample < SAMPLE_COUNT; sample++)
                program_check(program, sample, (sample + 1 + i) % SAMPLE_COUNT);
        }
    }
    totals_check(3000, 30);
}

/* ---- schemas ---- */

static void group_check(struct arena *arena, struct bytes group)
{
    const struct bytes schema = value_map_part(group, BYTES_LITERAL("schema"));
    struct node_elements tests = node_elements_of(value_map_part(group, BYTES_LITERAL("tests")));
    uint64_t fuel = HEAVY_FUEL;
    struct shapes shapes;
    if (schema_check(schema, &(struct schema_means){.arena = arena, .fuel = &fuel}, NULL) !=
        PAWL_OK)
        return;
    shapes_init(&shapes, arena);
    const struct shape *shape = shape_of_schema(&shapes, schema, 1);
    for (struct bytes test; node_element_next(&tests, &test);) {
        const struct bytes data = value_map_part(test, BYTES_LITERAL("data"));
        const struct bytes name = value_map_string(group, BYTES_LITERAL("description"));
        if (!value_map_is_true(test, BYTES_LITERAL("valid")))
            continue;
        expect_fit(shape, data, name);
        expect_fit(shape_refine(&shapes, shape_of_value(&shapes, data, 2), shape), data, name);
    }
}

static void test_json_schema_suite(void **state)
{
    static char text[1 << 18];
    glob_t files;
    (void)state;
    assert_int_equal(glob("tests/vectors/json-schema/*.json", 0, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        struct arena arena = {0};
        FILE *file = fopen(files.gl_pathv[i], "r");
        assert_non_null(file);
        const size_t size = fread(text, 1, sizeof text, file);
        assert_int_equal(fclose(file), 0);
        struct node_elements groups = node_elements_of(value_of(&arena, bytes_of(text, size)));
        for (struct bytes group; node_element_next(&groups, &group);)
            group_check(&arena, group);
        arena_done(&arena);
    }
    globfree(&files);
    totals_check(500, 30);
}

/* ---- definitions ---- */

static const struct data_flow *observed;
static struct bytes observed_source;
static uint32_t tasks_left; /* many random definitions loop forever */

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)
enum pawl_error __real_wf_frame_push(struct decide *decide, struct run *run, struct token *token,
                                     uint32_t task, uint32_t value);
enum pawl_error __wrap_wf_frame_push(struct decide *decide, struct run *run, struct token *token,
                                     uint32_t task, uint32_t value);

/* The engine calls this when a task begins. */
enum pawl_error __wrap_wf_frame_push(struct decide *decide, struct run *run, struct token *token,
                                     uint32_t task, uint32_t value)
{
    if (tasks_left == 0)
        return PAWL_E_NO_MEMORY;
    tasks_left--;

    /* At an incident, `why` tries out repairs such as a skip, which no definition foresees. */
    const bool is_repair =
        decide->command->kind == CMD_CONTROL && decide->command->control.act != CONTROL_CANCEL;
    if (!is_repair && bytes_equal(run->definition->name, observed->definition->name) &&
        !run->definition->tasks[task]->is_part) {
        const uint32_t number = *wf_token_context(run, token, NULL);
        const size_t before = misfits;
        struct bytes data, context = value_empty_map;
        TRY(wf_value_get(decide, run, value, &data));
        if (number != 0)
            TRY(wf_value_get(decide, run, number, &context));
        expect_fit(observed->tasks[task].entry.data, data, run->definition->tasks[task]->pointer);
        expect_fit(observed->tasks[task].entry.context, context, BYTES_LITERAL("$context"));
        if (before == 0 && misfits > 0)
            (void)fwrite(observed_source.data, 1, observed_source.size, stderr);
    }
    return __real_wf_frame_push(decide, run, token, task, value);
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)

/* Steps return their arguments, except where they fail. */
#define EVENTS                                                                                     \
    "events: [ { after: PT0.1S, with: { type: e0, data: { n: 1 } } },"                             \
    " { after: PT0.2S, with: { type: e1, data: 2 } }, { after: PT0.3S, with: { type: e2 } },"      \
    " { after: PT1S, with: { type: e0 } }, { after: PT2S, with: { type: e1, data: { n: 0 } } } ]"
static const char scenario_text[] =
    "scenarios:\n"
    "  a: { input: { n: 1, x: [1, 2] }, " EVENTS " }\n"
    "  b: { input: { n: 2 }, " EVENTS ", steps: { t0: { error: communication },"
    " t1: [ { error: validation }, { output: { n: 0 } } ] } }\n"
    "  c: { input: { n: 0, x: [] }, " EVENTS ", steps: { t2: { error: runtime },"
    " t3: { after: PT5S, output: { n: 1, x: [{ n: 3 }] } } } }\n";
static const char input_schema[] =
    "\ninput: { schema: { document: { type: object, additionalProperties: false, required: [n],"
    " properties: { n: { type: integer }, x: { type: array, items: { type: number } } } } } }\n";

static void definition_check(struct bytes source)
{
    struct arena arena = {0};
    struct findings findings = {.arena = &arena};
    struct staged staged = {.source = source};
    struct scenarios scenarios;
    struct pawl_diag diag;
    if (definition_read(source, task_kinds, &staged.definition, &diag) != PAWL_OK)
        fail_msg("%s\n%.*s", diag.text, (int)source.size, (const char *)source.data);
    assert_int_equal(
        scenarios_read_inline(bytes_string(scenario_text), &arena, &findings, &scenarios), PAWL_OK);
    assert_int_equal(findings.count, 0);
    scenarios.staged = &staged;
    scenarios.staged_count = 1;
    scenarios.echoes_unmocked = true;
    observed = data_flow_solve(staged.definition, &arena);
    observed_source = source;
    assert_false(observed->shapes->is_exhausted);
    for (size_t i = 0; i < scenarios.count; i++) {
        struct arena play = {0};
        struct played played;
        tasks_left = 100;
        if (scenario_play(&scenarios, i, &play, &played, &diag) == PAWL_OK &&
            played.end == PLAYED_COMPLETED)
            expect_fit(observed->tasks[0].output, played.result, source);
        arena_done(&play);
    }
    definition_free(staged.definition);
    arena_done(&arena);
}

static void test_random_definitions(void **state)
{
    void (*const authors[])(const char *, const char *, uint64_t *, uint64_t *, struct buffer *) = {
        author_write, author_write_rich, author_write_batches};
    (void)state;
    for (uint64_t seed = 1; seed <= 600 * factor; seed++) {
        struct buffer source = {0};
        uint64_t random = seed;
        author_adds_options = author_adds_replies = seed % 4 == 0;
        author_shares_contexts = seed % 4 == 1;
        authors[seed % 3]("d0", "1.0.0", &random, NULL, &source);
        buffer_append(&source, input_schema, sizeof input_schema - 1);
        definition_check(buffer_bytes(&source));
        buffer_done(&source);
    }
    totals_check(5000, 50);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_random_programs),
        cmocka_unit_test(test_every_builtin),
        cmocka_unit_test(test_json_schema_suite),
        cmocka_unit_test(test_random_definitions),
    };
    if (argc > 1)
        factor = strtoull(argv[1], NULL, 10);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
