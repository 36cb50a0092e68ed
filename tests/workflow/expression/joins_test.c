/* The parts of a random program's result add up to that result, also when the fuel runs out. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "tests/workflow/expression/programs.h"
#include "workflow/expression/joins.h"

enum { SEED_COUNT = 2000, PARTS_MAX = 64 };

struct collector {
    struct join_observer observer;
    struct bytes parts[PARTS_MAX];
    size_t count;
    int depth;
};

static void member_enter(struct join_observer *observer, struct bytes key)
{
    (void)key;
    ((struct collector *)observer)->depth++;
}

static void member_leave(struct join_observer *observer)
{
    assert_true(((struct collector *)observer)->depth-- > 0);
}

static void part_note(struct join_observer *observer, const struct joined_part *part)
{
    struct collector *collector = (struct collector *)observer;

    if (collector->count < PARTS_MAX)
        collector->parts[collector->count++] = part->text;
}

/* An opaque part stands for any text. */
static bool adds_up(const struct bytes *parts, size_t count, struct bytes text)
{
    if (count == 0)
        return text.size == 0;

    const bool is_opaque = bytes_equal(parts[0], PART_OPAQUE);
    if (!is_opaque)
        return bytes_have_prefix(text, parts[0]) &&
               adds_up(parts + 1, count - 1,
                       bytes_of(text.data + parts[0].size, text.size - parts[0].size));

    for (size_t size = 0; size <= text.size; size++)
        if (adds_up(parts + 1, count - 1, bytes_of(text.data + size, text.size - size)))
            return true;
    return false;
}

/* Returns the number of parts that were compared with the result. */
static size_t program_check(const char *program, struct bytes input, uint64_t observer_fuel)
{
    struct arena arena = {0};
    struct collector collector = {.observer = {member_enter, member_leave, part_note}};
    struct evaluated evaluated = {.input.bytes = input};
    struct pawl_diag diag;
    uint64_t fuel = EXPRESSION_FUEL;
    const struct expression_context context = {.input = input, .fuel = &fuel, .arena = &arena};

    if (expression_compile(bytes_string(program), NULL, &arena, &evaluated.expression, NULL) ==
            PAWL_OK &&
        expression_evaluate(evaluated.expression, &context, &evaluated.result.bytes, NULL, &diag) ==
            PAWL_OK) {
        fuel = observer_fuel;
        expression_observe_joins(&evaluated, &context, &collector.observer);
        assert_int_equal(collector.depth, 0);
    }

    /* The parts of a joined string that is then converted are those before the conversion. */
    struct bytes text;
    const bool is_compared = collector.count > 0 && collector.count < PARTS_MAX &&
                             value_string(evaluated.result.bytes, &text) && !strchr(program, '@') &&
                             !strstr(program, "case") && !strstr(program, "trim");
    if (is_compared && !adds_up(collector.parts, collector.count, text))
        fail_msg("the parts of %s do not add up to %.*s", program, (int)text.size, text.data);

    arena_done(&arena);
    return is_compared ? collector.count : 0;
}

static void test_parts_add_up(void **state)
{
    static const char *const around[][2] = {
        {"", ""},
        {"\"a\\(", ")b\""},
        {"\"a\" + (", ") + .none"},
        {"[\"a\", (", ")] | join(\"-\")"},
        {"(", ") as $v | if $v then \"a\\($v)\" else .none // \"b\" end"},
        {"{ a: [1], a: (", "), b: [.none, 2] }"},
    };
    struct buffer input = {0};
    struct generator generator;
    char program[PROGRAM_BYTES + 100];
    size_t part_count = 0;
    (void)state;
    assert_int_equal(json_read(bytes_string(program_input), NULL, &input, NULL), PAWL_OK);

    for (uint64_t seed = 1; seed <= SEED_COUNT; seed++) {
        program_generate(seed, &generator);
        for (size_t i = 0; i < sizeof around / sizeof *around; i++) {
            snprintf(program, sizeof program, "%s%s%s", around[i][0], generator.text, around[i][1]);
            part_count += program_check(program, buffer_bytes(&input), EXPRESSION_FUEL);
            (void)program_check(program, buffer_bytes(&input), seed % 16);
        }
    }

    assert_true(part_count > SEED_COUNT);
    buffer_done(&input);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_parts_add_up)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
