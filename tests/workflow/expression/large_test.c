/* On a handle, every builtin and operator gives the answer that it gives on the member, or stops.
 * The members here are tiny, so that the real answer is cheap to get. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/value/handle.h"
#include "workflow/expression/expression.h"
#include "workflow/schema/schema.h"

#define COUNT_OF(array) (sizeof(array) / sizeof *(array))

/* Each is right for some builtin, which would therefore fail on a handle that it took as it is. */
static const char *const members[] = {
    "\"a\"",
    "\"2026-01-02\"",
    "\"12\"",
    "[1,2]",
    "[\"a\"]",
    "[[\"a\"]]",
    "[2026,0,2,3,4,5,5,1]",
    "{\"a\":1}",
    "{\"start\":0,\"end\":1}",
    "{\"key\":\"a\",\"value\":1}",
    nullptr, /* binary */
};
static const char *const inputs[] = {
    "$m",
    "[$m]",
    "[$m, $m]",
    "[[$m]]",
    "[null, $m, \"a\"]",
    "{a: $m}",
    "{a: {a: $m}}",
    "[{key: $m, value: $m}]",
    "null",
    "0",
    "\"ab\"",
    "[1, 2, [1, 2]]",
    "{a: {a: 1, b: 2}}",
};
static const char *const arguments[] = {"$m",  "[$m]",       "[[$m]]",        "{a: $m}",
                                        ".[]", "[\"a\", 0]", "[\"a\", \"a\"]"};
static const char *const fillers[] = {"\"a\"", "1", ".", "[\"a\"]"};

static const char *const operations[] = {
    ". + X",
    "X + .",
    ". - X",
    ". * X",
    "X * .",
    ". / X",
    ". % X",
    ". == X",
    ". != X",
    ". < X",
    "X <= .",
    ". and X",
    "X or .",
    "X // .",
    ".[X]",
    ".[X]?",
    "X | .[0]?",
    "X | .a?",
    "X | .[]?",
    "X | .[1:]?",
    ".[X:]",
    "X | -.",
    "X | ..",
    "{(X): 1}",
    "X | {a}",
    "\"\\(X)\"",
    "if X then 1 else 2 end",
    "try (X | .a) catch .",
    "try error(X) catch .",
    "X as [$a] | $a",
    "X as {$a} ?// [$a] ?// $a | $a",
    ".a = X",
    ".a |= X",
    ".a += X",
    ".[0] = X",
    ".[1:] = X",
    ".a.a = X",
    ".[X] = 1",
    ".a //= X",
    "reduce X as $x (.; .a += $x)",
    "reduce X as $x (.; . + $x)",
    "X | @text",
    "X | @json",
    "X | @csv",
    "X | @tsv",
    "X | @html",
    "X | @uri",
    "X | @urid",
    "X | @sh",
    "X | @base64",
    "X | @base64d",
    "X | @base32",
    "X | @base32d",
};

static struct arena lasting;

struct side {
    struct bytes member, inputs[COUNT_OF(inputs)];
};

static struct pair {
    struct side real, lifted;
} pairs[COUNT_OF(members)];

static struct bytes keep(struct buffer *buffer)
{
    const struct bytes kept = arena_copy(&lasting, buffer_bytes(buffer));
    buffer_done(buffer);
    return kept;
}

static struct bytes value_of(const char *json)
{
    struct buffer value = {};
    assert_int_equal(json_read(bytes_string(json), nullptr, &value, nullptr), PAWL_OK);
    return keep(&value);
}

static const struct expression *compile(const char *text, struct arena *arena)
{
    static const char *const name[] = {"m"};
    const struct expression *expression;
    struct pawl_diag diag;
    if (expression_compile(bytes_string(text), &(struct expression_names){name, 1}, arena,
                           &expression, &diag) != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);
    return expression;
}

/* All outputs of one evaluation, and its end. */
struct outcome {
    struct buffer outputs;
    struct bytes member; /* replaces each handle in them; empty: they are kept */
    enum pawl_error error;
    struct pawl_diag diag;
};

static bool output_add(void *user, struct bytes value)
{
    struct outcome *outcome = user;
    struct value_cursor cursor = value_cursor_of(value);
    const uint8_t *copied = cursor.at;

    for (; outcome->member.size > 0 && handle_next(&cursor, &(struct value_handle){});
         copied = cursor.at) {
        buffer_append(&outcome->outputs, copied, (size_t)(cursor.at - HANDLE_BYTES - copied));
        pack_value(&outcome->outputs, outcome->member);
    }
    buffer_append(&outcome->outputs, copied, (size_t)(cursor.end - copied));
    return true;
}

static void evaluate(const struct expression *expression, struct bytes input, struct bytes member,
                     struct outcome *outcome)
{
    static struct arena arena;
    uint64_t fuel = 400; /* some programs never end */
    const struct expression_context context = {
        .input = input, .variables = &member, .fuel = &fuel, .arena = &arena};
    arena_reset(&arena);
    buffer_reset(&outcome->outputs);
    outcome->diag.text[0] = '\0';
    outcome->error = expression_evaluate_each(expression, &context, output_add, outcome, nullptr,
                                              &outcome->diag);
}

static struct bytes output_of(const char *program, struct bytes input, struct bytes member)
{
    struct outcome outcome = {};
    evaluate(compile(program, &lasting), input, member, &outcome);
    if (outcome.error != PAWL_OK)
        fail_msg("%s: %s", program, outcome.diag.text);
    return keep(&outcome.outputs);
}

static struct bytes handle_of(struct bytes member, uint8_t id)
{
    struct buffer packed = {};
    int64_t length;
    assert_true(value_integer(output_of("length", member, value_null), &length));
    pack_handle(&packed, &(struct value_handle){
                             value_kind_of(member), (uint32_t)length, (uint32_t)member.size, {id}});
    return keep(&packed);
}

static int pairs_make(void **)
{
    for (size_t i = 0; i < COUNT_OF(members); i++) {
        struct pair *pair = &pairs[i];
        pair->real.member =
            members[i] != nullptr ? value_of(members[i]) : BYTES_LITERAL("\xc4\2\0\1");
        pair->lifted.member = handle_of(pair->real.member, (uint8_t)i);
        for (size_t k = 0; k < COUNT_OF(inputs); k++) {
            pair->real.inputs[k] = output_of(inputs[k], value_null, pair->real.member);
            pair->lifted.inputs[k] = output_of(inputs[k], value_null, pair->lifted.member);
        }
    }
    return 0;
}

/* What comes before a stop must be right too. */
static bool agrees(const struct outcome *real, const struct outcome *lifted)
{
    const struct bytes wanted = buffer_bytes(&real->outputs), got = buffer_bytes(&lifted->outputs);
    if (real->error == PAWL_E_LIMIT || lifted->error == PAWL_E_LIMIT)
        return bytes_have_prefix(wanted, got) || bytes_have_prefix(got, wanted);
    if (lifted->error == PAWL_E_LARGE)
        return bytes_have_prefix(wanted, got) && strstr(lifted->diag.text, "''") == nullptr;
    return real->error == lifted->error && bytes_equal(wanted, got) &&
           strcmp(real->diag.text, lifted->diag.text) == 0;
}

/* Returns whether the program is wrong for some input. */
static bool is_wrong(const char *program)
{
    static struct outcome real, lifted;
    static struct arena arena;
    arena_reset(&arena);
    const struct expression *expression = compile(program, &arena);

    for (size_t i = 0; i < COUNT_OF(pairs); i++)
        for (size_t k = 0; k < COUNT_OF(inputs); k++) {
            lifted.member = pairs[i].real.member;
            evaluate(expression, pairs[i].lifted.inputs[k], pairs[i].lifted.member, &lifted);
            if (lifted.error == PAWL_E_LARGE && lifted.outputs.size == 0 && k > 0)
                continue;
            evaluate(expression, pairs[i].real.inputs[k], pairs[i].real.member, &real);
            if (agrees(&real, &lifted))
                continue;
            print_error("%s on %s with $m = %s: '%s' instead of '%s'\n", program, inputs[k],
                        members[i] != nullptr ? members[i] : "binary", lifted.diag.text,
                        real.diag.text);
            return true;
        }
    return false;
}

/* One argument is `argument`, and the others are `filler`. */
static bool call_is_wrong(const char *builtin, int position, const char *argument,
                          const char *filler)
{
    const char *slash = strchr(builtin, '/');
    const int arity = slash[1] - '0';
    char text[200];
    int size = snprintf(text, sizeof text, "%.*s", (int)(slash - builtin), builtin);

    for (int i = 0; i < arity; i++)
        size += snprintf(text + size, sizeof text - (size_t)size, "%s%s%s", i == 0 ? "(" : "; ",
                         i == position ? argument : filler, i + 1 == arity ? ")" : "");
    return is_wrong(text);
}

static void every_builtin_is_right_or_stops(void **)
{
    size_t wrong_count = 0;
    for (const char *const *builtin = expression_builtins(); *builtin != nullptr; builtin++) {
        const int arity = strchr(*builtin, '/')[1] - '0';
        for (size_t f = 0; f < (arity > 0 ? COUNT_OF(fillers) : 1); f++) {
            wrong_count += call_is_wrong(*builtin, -1, nullptr, fillers[f]);
            for (int position = 0; position < arity && (arity > 1 || f == 0); position++)
                for (size_t a = 0; a < COUNT_OF(arguments); a++)
                    wrong_count += call_is_wrong(*builtin, position, arguments[a], fillers[f]);
        }
    }
    assert_int_equal(wrong_count, 0);
}

static void every_operator_is_right_or_stops(void **)
{
    size_t wrong_count = 0;
    for (size_t i = 0; i < COUNT_OF(operations); i++)
        for (size_t a = 0; a < COUNT_OF(arguments) + COUNT_OF(fillers); a++) {
            const char *x = strchr(operations[i], 'X');
            char text[200];
            snprintf(text, sizeof text, "%.*s(%s)%s", (int)(x - operations[i]), operations[i],
                     a < COUNT_OF(arguments) ? arguments[a] : fillers[a - COUNT_OF(arguments)],
                     x + 1);
            wrong_count += is_wrong(text);
        }
    assert_int_equal(wrong_count, 0);
}

static struct bytes order_of(struct bytes rows)
{
    return output_of("{team: \"red\", rows: $m, \"a b\": [0, {text: $m}]}", value_null, rows);
}

static void a_member_is_passed_on_and_has_a_type_and_a_length(void **)
{
    static const char *const programs[] = {
        ".",
        ".team",
        ".rows",
        "{all: .rows, again: [$m]}",
        ".rows | type, length",
        "del(.rows)",
        ".team = \"blue\"",
        ".copy = .rows",
        ". + {more: .rows}",
        ". * {team: 1}",
        "keys",
        "has(\"rows\")",
        "with_entries(.key |= ascii_upcase)",
        "pick(.rows)",
        "map_values(.)",
        ".rows // []",
        ".missing + .rows",
        ".rows != null",
        ".rows == []",
        ".rows == \"\"",
        ".rows == $m",
        "if .rows then 1 else 0 end",
        ".rows | values, arrays, toarray, not",
        "getpath([\"rows\"])",
        "[.[] | select(type == \"array\")] | map(length)",
        ".rows | {at: now}",
        ".team | tojson",
        "try (.team | tonumber) catch 0",
    };
    const struct pair *pair = &pairs[3];
    struct outcome real = {}, lifted = {.member = pair->real.member};

    for (size_t i = 0; i < COUNT_OF(programs); i++) {
        const struct expression *expression = compile(programs[i], &lasting);
        evaluate(expression, order_of(pair->real.member), pair->real.member, &real);
        evaluate(expression, order_of(pair->lifted.member), pair->lifted.member, &lifted);
        if (lifted.error != PAWL_OK || !agrees(&real, &lifted))
            fail_msg("%s: %s", programs[i], lifted.diag.text);
    }
    buffer_done(&real.outputs);
    buffer_done(&lifted.outputs);
}

static void nothing_catches_the_stop_which_names_the_member(void **)
{
    static const char *const rows[][2] = {
        {".rows[0]", "'.rows'"},
        {".rows[0]? // 1", "'.rows'"},
        {"try (.rows | add) catch 0", "'.rows'"},
        {"[.rows[]?]", "'.rows'"},
        {"isvalid(.rows[0])", "'.rows'"},
        {".rows as [$a] ?// $a | 1", "'.rows'"},
        {"error", "'.rows'"},
        {"$m | sort", "'$m'"},
        {".\"a b\" | tojson", "'.[\"a b\"][1].text'"},
    };
    const struct bytes member = pairs[3].lifted.member;
    struct outcome outcome = {};

    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        evaluate(compile(rows[i][0], &lasting), order_of(member), member, &outcome);
        if (outcome.error != PAWL_E_LARGE || strstr(outcome.diag.text, rows[i][1]) == nullptr)
            fail_msg("%s: %s", rows[i][0], outcome.diag.text);
    }
    buffer_done(&outcome.outputs);
}

/* The members of two handles can be equal, as 1 and 1.0 are. */
static void different_handles_of_one_length_are_not_compared(void **)
{
    struct outcome outcome = {};
    evaluate(compile(". == $m", &lasting), handle_of(pairs[3].real.member, 99),
             pairs[3].lifted.member, &outcome);
    assert_int_equal(outcome.error, PAWL_E_LARGE);
    buffer_done(&outcome.outputs);
}

static enum pawl_error hold(struct bytes schema, struct bytes value)
{
    struct arena arena = {};
    uint64_t fuel = EXPRESSION_FUEL;
    const enum pawl_error error =
        schema_hold(schema, value, &(struct schema_means){.arena = &arena, .fuel = &fuel},
                    &(struct pawl_diag){});
    arena_done(&arena);
    return error;
}

static void a_schema_is_right_or_stops(void **)
{
    static const struct {
        const char *rule;
        bool is_decided;
    } rows[] = {
        {"{type: \"array\"}", true},
        {"{type: [\"string\", \"object\"]}", true},
        {"{minItems: 2, maxItems: 2}", true},
        {"{minLength: 2}", true},
        {"{maxProperties: 1}", true},
        {"{items: {}, additionalProperties: true, uniqueItems: false}", true},
        {"{minimum: 1}", true},
        {"{const: null}", true},
        {"{const: \"a\"}", false},
        {"{enum: [[1, 2], {a: 2}]}", false},
        {"{pattern: \"^b\"}", false},
        {"{items: false}", false},
        {"{prefixItems: [false]}", false},
        {"{contains: false}", false},
        {"{not: {uniqueItems: true}}", false},
        {"{properties: {a: false}}", false},
        {"{patternProperties: {a: false}}", false},
        {"{additionalProperties: false}", false},
        {"{propertyNames: false}", false},
        {"{required: [\"b\"]}", false},
        {"{dependentRequired: {a: [\"b\"]}}", false},
        {"{dependentSchemas: {a: false}}", false},
        {"{\"if\": {required: [\"a\"]}, \"else\": false}", false},
        {"{discriminator: {propertyName: \"key\"}, anyOf: [{\"$ref\": \"#/$defs/a\"}, true], "
         "\"$defs\": {a: false}}",
         false},
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        const struct bytes rule = output_of(rows[i].rule, value_null, value_null);
        const struct bytes schemas[] = {
            rule, output_of("{items: ., \"$defs\": (.\"$defs\" // {})}", rule, value_null)};
        bool has_stopped = false;

        for (size_t m = 0; m < COUNT_OF(pairs); m++)
            for (size_t k = 0; k < COUNT_OF(schemas); k++) {
                const enum pawl_error error = hold(schemas[k], pairs[m].lifted.inputs[k]);
                has_stopped |= error == PAWL_E_LARGE;
                if (error != PAWL_E_LARGE && error != hold(schemas[k], pairs[m].real.inputs[k]))
                    fail_msg("%s on member %zu", rows[i].rule, m);
            }
        if (has_stopped == rows[i].is_decided)
            fail_msg("%s %s", rows[i].rule, has_stopped ? "stops" : "never stops");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_builtin_is_right_or_stops),
        cmocka_unit_test(every_operator_is_right_or_stops),
        cmocka_unit_test(a_member_is_passed_on_and_has_a_type_and_a_length),
        cmocka_unit_test(nothing_catches_the_stop_which_names_the_member),
        cmocka_unit_test(different_handles_of_one_length_are_not_compared),
        cmocka_unit_test(a_schema_is_right_or_stops),
    };
    return cmocka_run_group_tests(tests, pairs_make, nullptr);
}
