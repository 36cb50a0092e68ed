/* Random programs, compared with the jq and gojq commands.
 *
 * 1. Programs come from a small grammar and a seed, so a failure repeats: differential_test SEED
 * COUNT.
 * 2. Both commands run all programs in one process each; every program gives one line, its outputs
 * or that it failed. Messages are not compared, nor is the order of keys (gojq sorts them).
 * 3. Where the two agree, so must we; where they differ (jq may be 1.6, gojq knows integers), we
 * must agree with one of them. What jq 1.7 changed against both is not in the grammar; cases.txt
 * has it.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "tests/workflow/expression/programs.h"
#include "workflow/expression/expression.h"

enum { PROGRAMS_MAX = 400 };

struct outputs {
    struct buffer values;
    uint32_t count;
};

static bool take_output(void *user, struct bytes value)
{
    struct outputs *outputs = user;
    pack_value(&outputs->values, value);
    return ++outputs->count < 64;
}

enum verdict { VERDICT_OUTPUTS, VERDICT_FAILED, VERDICT_UNKNOWN };

/* What a program came to: an array of its outputs (at most 64), or that it failed. */
struct result {
    enum verdict verdict;
    struct buffer value;
};

static void run_ours(const char *program, struct bytes input, struct result *result)
{
    struct arena arena = {0};
    struct outputs outputs = {.count = 0};
    struct pawl_diag diag;
    const struct expression *compiled;
    uint64_t fuel = 20 * (uint64_t)EXPRESSION_FUEL;
    if (expression_compile(bytes_string(program), NULL, &arena, &compiled, &diag) != PAWL_OK)
        fail_msg("%s: %s", program, diag.text);
    if (!expression_reads_input(compiled)) /* the engine then omits a large input */
        input = value_null;
    const struct expression_context context = {.input = input, .fuel = &fuel, .arena = &arena};
    const enum pawl_error error =
        expression_evaluate_each(compiled, &context, take_output, &outputs, NULL, &diag);
    result->verdict = error == PAWL_OK             ? VERDICT_OUTPUTS
                      : error == PAWL_E_EXPRESSION ? VERDICT_FAILED
                                                   : VERDICT_UNKNOWN;
    pack_array(&result->value, outputs.count);
    buffer_append(&result->value, outputs.values.data, outputs.values.size);
    buffer_done(&outputs.values);
    arena_done(&arena);
}

static void read_result(const char *line, struct result *result)
{
    struct buffer value = {0};
    struct bytes outputs;
    result->verdict = VERDICT_FAILED;
    if (json_read(bytes_string(line), NULL, &value, NULL) != PAWL_OK)
        result->verdict = VERDICT_UNKNOWN;
    else if (value_kind_of(buffer_bytes(&value)) == VALUE_ARRAY) {
        result->verdict = VERDICT_OUTPUTS;
        outputs = buffer_bytes(&value);
        buffer_append(&result->value, outputs.data, outputs.size);
    }
    buffer_done(&value);
}

/* All programs as one, which gives a line for each. */
static void write_programs(FILE *file, const struct generator *programs, size_t count)
{
    for (size_t i = 0; i < count; i++)
        fprintf(file, "%s(try [limit(64; %s)] catch \"failed\")\n", i > 0 ? ", " : "",
                programs[i].text);
}

/* Returns the number of programs that gave a result before the command ended. */
static size_t run_command_once(const char *command, const struct generator *programs, size_t count,
                               struct result *results)
{
    char path[] = "/tmp/pawl_differential_XXXXXX";
    char line[1 << 16];
    char shell[512];
    const int descriptor = mkstemp(path);
    assert_true(descriptor >= 0);
    FILE *file = fdopen(descriptor, "w");
    assert_non_null(file);
    write_programs(file, programs, count);
    fclose(file);
    snprintf(shell, sizeof shell, "printf '%%s' '%s' | %s -c -f %s", program_input, command, path);
    FILE *output = popen(shell, "r");
    assert_non_null(output);
    size_t line_count = 0;
    while (line_count < count && fgets(line, sizeof line, output) != NULL)
        read_result(line, &results[line_count++]);
    pclose(output);
    unlink(path);
    return line_count;
}

/* Some programs crash gojq. Such a program is not compared, and a new process runs the rest. */
static void run_command(const char *command, const struct generator *programs, size_t count,
                        struct result *results)
{
    enum { CRASHES_MAX = 32 };
    size_t done = 0;
    for (int crashes = 0; done < count; crashes++) {
        if (crashes > CRASHES_MAX)
            fail_msg("%s ended early %d times; is it installed?", command, crashes);
        done += run_command_once(command, programs + done, count - done, results + done);
        if (done < count)
            results[done++].verdict = VERDICT_UNKNOWN;
    }
}

static bool same(const struct result *a, const struct result *b)
{
    return a->verdict == b->verdict &&
           (a->verdict != VERDICT_OUTPUTS ||
            value_equal(buffer_bytes(&a->value), buffer_bytes(&b->value)));
}

static void print_result(const char *who, const struct result *result)
{
    static const char *const verdicts[] = {"", "failed", "unknown"};
    struct buffer text = {0};
    if (result->verdict == VERDICT_OUTPUTS)
        json_write(buffer_bytes(&result->value), JSON_COMPACT, &text);
    print_error("  %s %s%.*s\n", who, verdicts[result->verdict], (int)text.size,
                (const char *)text.data);
    buffer_done(&text);
}

struct options {
    uint64_t seed;
    size_t count;
};

static void test_random_programs_agree_with_jq_or_gojq(void **state)
{
    const struct options *options = *state;
    struct generator *programs = calloc(options->count, sizeof *programs);
    struct result *results = calloc(3 * options->count, sizeof *results);
    struct buffer input = {0};
    size_t compared_count = 0;
    size_t wrong_count = 0;
    assert_true(programs != NULL && results != NULL);
    assert_int_equal(json_read(bytes_string(program_input), NULL, &input, NULL), PAWL_OK);
    struct result *jq = results + options->count;
    struct result *gojq = jq + options->count;
    for (size_t i = 0; i < options->count; i++) {
        program_generate(options->seed * 1000003 + i, &programs[i]);
        run_ours(programs[i].text, buffer_bytes(&input), &results[i]);
    }
    run_command("jq", programs, options->count, jq);
    run_command("gojq", programs, options->count, gojq);
    for (size_t i = 0; i < options->count; i++) {
        const bool is_known = results[i].verdict != VERDICT_UNKNOWN &&
                              jq[i].verdict != VERDICT_UNKNOWN &&
                              gojq[i].verdict != VERDICT_UNKNOWN;
        compared_count += is_known;
        if (!is_known || same(&results[i], &jq[i]) || same(&results[i], &gojq[i]))
            continue;
        wrong_count++;
        print_error("%s\n", programs[i].text);
        print_result("ours", &results[i]);
        print_result("jq  ", &jq[i]);
        print_result("gojq", &gojq[i]);
    }
    for (size_t i = 0; i < 3 * options->count; i++)
        buffer_done(&results[i].value);
    buffer_done(&input);
    free(results);
    free(programs);
    assert_int_equal(wrong_count, 0);
    assert_true(compared_count > options->count / 2);
}

int main(int argc, char **argv)
{
    struct options options = {.seed = 1, .count = PROGRAMS_MAX};
    if (argc > 1)
        options.seed = strtoull(argv[1], NULL, 10);
    if (argc > 2)
        options.count = (size_t)strtoull(argv[2], NULL, 10);
    print_message("seed %llu, %zu programs\n", (unsigned long long)options.seed, options.count);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_prestate(test_random_programs_agree_with_jq_or_gojq, &options),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
