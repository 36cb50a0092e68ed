/* The pawl command: its table, its parsing, and whole runs of it against a fake node. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/pawl.h"
#include "programs/cli/table.h"
#include "programs/common/exec/outcome.h"
#include "programs/common/exec/program.h"
#include "tests/client/fake_node.h"

enum { TEXTS_MAX = 32 };

static const char *binary; /* the pawl command, from the command line of this test */

/* Split at spaces; single quotes keep what they enclose together. */
static int texts_split(char *line, char *texts[TEXTS_MAX])
{
    int count = 0;
    for (char *at = line; *at != '\0';) {
        while (*at == ' ')
            *at++ = '\0';
        if (*at == '\0')
            break;
        bool is_quoted = *at == '\'';
        at += is_quoted;
        assert_true(count < TEXTS_MAX - 1);
        texts[count++] = at;
        at += strcspn(at, is_quoted ? "'" : " ");
        if (*at != '\0')
            *at++ = '\0';
    }
    texts[count] = NULL;
    return count;
}

static enum pawl_error parse(const char *line, struct arguments *arguments, struct pawl_diag *diag)
{
    static char copy[512];
    static char *texts[TEXTS_MAX];
    snprintf(copy, sizeof copy, "%s", line);
    int count = texts_split(copy, texts);
    return arguments_parse(commands, count, texts, arguments, diag);
}

static void test_table_examples_parse_as_their_command(void **state)
{
    (void)state;
    for (const struct command *at = commands; at->noun != NULL; at++) {
        struct arguments arguments;
        struct pawl_diag diag = {0};
        assert_int_equal(strncmp(at->example, "pawl ", 5), 0);
        if (parse(at->example + 5, &arguments, &diag) != PAWL_OK)
            fail_msg("%s: %s", at->example, diag.text);
        assert_ptr_equal(arguments.command, at);
        assert_true(at->help[0] != '\0' && at->run != NULL);
    }
}

static void test_table_commands_of_a_noun_stand_together(void **state)
{
    (void)state;
    for (const struct command *at = commands; at->noun != NULL; at++)
        for (const struct command *later = at + 1; later->noun != NULL; later++) {
            bool is_same = strcmp(at->noun, later->noun) == 0;
            assert_false(is_same && (at->verb == NULL || strcmp(at->verb, later->verb) == 0));
            assert_false(is_same && strcmp(later[-1].noun, at->noun) != 0);
        }
}

static void test_arguments_options_stand_anywhere(void **state)
{
    (void)state;
    static const char *const lines[] = {
        "-s a:1 -o json wf start order --id x --wait",
        "wf start order --id=x --wait -o json -s a:1",
        "wf --nodes a:1 start --wait --id x order -ojson",
        "--nodes=a:1 --output=json wf start order --wait --id x",
    };
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        struct arguments arguments;
        struct pawl_diag diag = {0};
        if (parse(lines[i], &arguments, &diag) != PAWL_OK)
            fail_msg("%s: %s", lines[i], diag.text);
        assert_string_equal(arguments.command->verb, "start");
        assert_int_equal(arguments.word_count, 1);
        assert_string_equal(arguments.words[0], "order");
        assert_string_equal(arguments.values[OPTION_NODES], "a:1");
        assert_string_equal(arguments.values[OPTION_OUTPUT], "json");
        assert_string_equal(arguments.values[OPTION_ID], "x");
        assert_non_null(arguments.values[OPTION_WAIT]);
    }
}

static void test_arguments_pairs_are_all_kept(void **state)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    (void)state;
    assert_int_equal(parse("wf migrate a --map a=b --to 2 --map=/do/0/c=d", &arguments, &diag),
                     PAWL_OK);
    assert_int_equal(arguments.pair_count, 2);
    assert_string_equal(arguments.pairs[0], "a=b");
    assert_string_equal(arguments.pairs[1], "/do/0/c=d");
}

static void test_arguments_repeated_options_accumulate_or_are_noted(void **state)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    (void)state;
    assert_int_equal(parse("events --type a --type b,c --type d -n x -n y", &arguments, &diag),
                     PAWL_OK);
    assert_string_equal(arguments.values[OPTION_TYPE], "a,b,c,d");
    assert_null(arguments.overridden);
    assert_int_equal(parse("wf ls --status faulted --status paused", &arguments, &diag), PAWL_OK);
    assert_string_equal(arguments.values[OPTION_STATUS], "paused");
    assert_string_equal(arguments.overridden, "status");
}

static void test_arguments_that_are_named_take_any_value(void **state)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    (void)state;
    assert_int_equal(parse("expr . --arg a --arg --argjson b -1 --arg c ''", &arguments, &diag),
                     PAWL_OK);
    static const struct named named[] = {
        {OPTION_ARG, "a", "--arg"}, {OPTION_ARGJSON, "b", "-1"}, {OPTION_ARG, "c", ""}};
    assert_int_equal(arguments.named_count, 3);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(arguments.named[i].option, named[i].option);
        assert_string_equal(arguments.named[i].name, named[i].name);
        assert_string_equal(arguments.named[i].value, named[i].value);
    }
}

/* -c is a context everywhere, and something else where a command has it. */
static void test_arguments_letters_are_first_those_of_the_command(void **state)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    (void)state;
    assert_int_equal(parse("-c prod expr . -rc -s", &arguments, &diag), PAWL_OK);
    assert_string_equal(arguments.values[OPTION_CONTEXT], "prod");
    assert_non_null(arguments.values[OPTION_RAW_OUTPUT]);
    assert_non_null(arguments.values[OPTION_COMPACT]);
    assert_non_null(arguments.values[OPTION_SLURP]);
    assert_null(arguments.values[OPTION_NODES]);
    assert_int_equal(parse("wf ls -c prod -s a:1", &arguments, &diag), PAWL_OK);
    assert_string_equal(arguments.values[OPTION_CONTEXT], "prod");
    assert_string_equal(arguments.values[OPTION_NODES], "a:1");
}

static void test_arguments_mistakes_are_explained(void **state)
{
    (void)state;
    static const struct {
        const char *line, *says;
    } cases[] = {
        {"wf strat x", "did you mean \"start\""},
        {"workflow list", "unknown command \"workflow\"; did you mean \"wf ls\""},
        {"start wf", "did you mean \"wf start\""},
        {"deploy a.yaml", "did you mean \"def deploy\""},
        {"wf describe a", "did you mean \"show\""},
        {"clutser status", "did you mean \"cluster status\""},
        {"cluster stat", "did you mean \"status\""},
        {"wf ls --limti 3", "did you mean \"--limit\""},
        {"wf ls --id 3", "wf ls takes no --id"},
        {"wf ls --limit", "--limit needs a value"},
        {"wf start a --wait=1", "--wait takes no value"},
        {"wf start", "usage: pawl wf start NAME"},
        {"wf start a b", "unexpected argument \"b\"; usage: pawl wf start NAME"},
        {"run --type x", "usage: pawl run"},
        {"run --type x --", "usage: pawl run"},
        {"def ls -- x", "usage: pawl def ls"},
        {"wf ls --status done",
         "--status must be one of running|waiting|paused|completed|faulted|"},
        {"wf ls --limit 0", "--limit: \"0\" is not a number from 1 to 1000"},
        {"wf ls --timeout soon", "--timeout: \"soon\" is not a duration"},
        {"wf start a --id=", "--id is empty"},
        {"wf start a --on-reuse never", "--on-reuse must be one of allow|allow-if-failed|reject"},
        {"wf migrate a --to 2 --map pay", "--map must have the form TASK=TASK, not \"pay\""},
        {"wf migrate a --to 2 --map =pay", "--map must have the form TASK=TASK"},
        {"wf start a --id --wait",
         "--id needs a value; to use \"--wait\" as the value, write --id=--wait"},
        {"wf start a --id -o json", "--id needs a value; to use \"-o\" as the value"},
        {"wf show ''", "an argument is empty"},
        {"wf show -5x", "if it is an argument, put -- before it"},
        {"run --type= -- cat", "--type is empty"},
        {"expr", "usage: pawl expr EXPRESSION"},
        {"expr . --arg a", "--arg needs a name and a value: NAME VALUE"},
        {"expr . -rz", "unknown option \"-rz\""},
        {"wf ls -r", "wf ls takes no --raw-output"},
        {"wf ls -z", "unknown option \"-z\"; if it is an argument, put -- before it"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arguments arguments;
        struct pawl_diag diag = {0};
        assert_int_equal(parse(cases[i].line, &arguments, &diag), PAWL_E_INVALID);
        if (strstr(diag.text, cases[i].says) == NULL)
            fail_msg("%s: %s", cases[i].line, diag.text);
    }
}

static void test_arguments_names_may_look_like_options(void **state)
{
    (void)state;
    static const struct {
        const char *line, *word, *id;
    } cases[] = {
        {"wf show -- -5x", "-5x", NULL},
        {"wf show -- --wait", "--wait", NULL},
        {"wf -o json show -- --", "--", NULL},
        {"-- wf show x", "x", NULL},
        {"wf -- start x", "x", NULL},
        {"wf start a --id -5x", "a", "-5x"},
        {"wf start a --id --x", "a", "--x"},
        {"wf start a --id -ox", "a", "-ox"},
        {"wf start a --id=--wait", "a", "--wait"},
        {"wf start \xef\xbb\xbf"
         "a --id \xef\xbb\xbf"
         "b",
         "a", "b"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arguments arguments;
        struct pawl_diag diag = {0};
        if (parse(cases[i].line, &arguments, &diag) != PAWL_OK)
            fail_msg("%s: %s", cases[i].line, diag.text);
        assert_int_equal(arguments.word_count, 1);
        assert_string_equal(arguments.words[0], cases[i].word);
        if (cases[i].id != NULL)
            assert_string_equal(arguments.values[OPTION_ID], cases[i].id);
    }
}

static void test_arguments_are_as_many_as_there_are(void **state)
{
    enum { FILES = 5000 };
    static char file[] = "f", def[] = "def", lint[] = "lint", dashes[] = "--";
    static char *texts[FILES + 4] = {def, lint};
    struct arguments arguments;
    struct pawl_diag diag = {0};
    (void)state;
    for (size_t i = 2; i < FILES + 3; i++)
        texts[i] = i == 100 ? dashes : file;
    assert_int_equal(arguments_parse(commands, FILES + 3, texts, &arguments, &diag), PAWL_OK);
    assert_int_equal(arguments.word_count, FILES);
    for (size_t i = 0; i < FILES; i++)
        assert_ptr_equal(arguments.words[i], file);
}

static void test_arguments_of_a_program_stay_as_they_are(void **state)
{
    (void)state;
    struct arguments arguments;
    struct pawl_diag diag = {0};
    assert_int_equal(parse("run -o json --type t -- prog -x --type -- y", &arguments, &diag),
                     PAWL_OK);
    static const char *const rest[] = {"prog", "-x", "--type", "--", "y"};
    for (size_t i = 0; i < 5; i++)
        assert_string_equal(arguments.rest[i], rest[i]);
    assert_null(arguments.rest[5]);
}

static void test_arguments_durations_and_numbers(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        uint64_t ms; /* 0: refused */
    } durations[] = {{"10", 10000},
                     {"10s", 10000},
                     {"500ms", 500},
                     {"2m", 120000},
                     {"1h", 3600000},
                     {"", 0},
                     {"0", 0},
                     {"-1s", 0},
                     {"90d", 7776000000},
                     {"1h30m", 5400000},
                     {"PT10S", 10000},
                     {"-PT1S", 0},
                     {"s", 0},
                     {"1.5s", 1500},
                     {"99999999h", 0},
                     {"99999999999999999999s", 0}};
    for (size_t i = 0; i < sizeof durations / sizeof durations[0]; i++) {
        uint64_t ms = 0;
        enum pawl_error error = cli_duration(durations[i].text, &ms, NULL);
        assert_int_equal(error, durations[i].ms == 0 ? PAWL_E_INVALID : PAWL_OK);
        assert_int_equal(ms, durations[i].ms);
    }
    uint32_t number = 0;
    assert_int_equal(cli_number("1000", 1000, &number, NULL), PAWL_OK);
    assert_int_equal(number, 1000);
    static const char *const bad[] = {"", "0", "1001", "-1", "+1", "1x", " 1"};
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
        assert_int_equal(cli_number(bad[i], 1000, &number, NULL), PAWL_E_INVALID);
}

/* Whole runs */

enum { CONNECTION_BYTES = FAKE_CONNECTION_BYTES + 20 };

static void connection_to(uint16_t port, char out[CONNECTION_BYTES])
{
    char line[FAKE_CONNECTION_BYTES];
    fake_connection(port, line);
    snprintf(out, CONNECTION_BYTES, "PAWL_CONNECTION=%s", line);
}

struct bed {
    struct fake_node *node;
    char connection[CONNECTION_BYTES];
};

static void bed_open(struct bed *bed, const struct fake_options *options)
{
    uint16_t port;
    bed->node = fake_node_new(options, 0, &port);
    connection_to(port, bed->connection);
}

/* Run `pawl line` with input; its output and errors come back as texts in program. */
static int run(const struct bed *bed, const char *line, const char *input, struct program *program)
{
    static char copy[512];
    static char *texts[TEXTS_MAX];
    char connection[CONNECTION_BYTES];
    connection_to(1, connection);
    if (bed != NULL)
        strcpy(connection, bed->connection);
    char *environment[] = {connection, NULL};
    snprintf(copy, sizeof copy, "%s %s", binary, line);
    texts_split(copy, texts);
    *program = (struct program){.words = texts,
                                .environment = environment,
                                .input = bytes_string(input),
                                .output_bytes_max = 1 << 20};
    struct pawl_diag diag = {0};
    if (program_execute(program, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    buffer_append(&program->output, "", 1);
    buffer_append(&program->errors, "", 1);
    return program->exit_code;
}

static void program_done(struct program *program)
{
    buffer_done(&program->output);
    buffer_done(&program->errors);
}

static void expect_run(const struct bed *bed, const char *line, const char *input, int exit_code,
                       const char *output, const char *errors_have)
{
    struct program program;
    int code = run(bed, line, input, &program);
    const char *errors = (const char *)program.errors.data;
    if (code != exit_code || strcmp((const char *)program.output.data, output) != 0 ||
        strstr(errors, errors_have) == NULL)
        fail_msg("pawl %s: exit code %d, output \"%s\", errors \"%s\"", line, code,
                 (const char *)program.output.data, errors);
    program_done(&program);
}

static void test_cli_calls_print_what_is_answered(void **state)
{
    (void)state;
    struct bed bed;
    bed_open(&bed, NULL);
    expect_run(&bed, "cluster status", NULL, 0, "kind: 10\n", "");
    expect_run(&bed, "cluster status -o json", NULL, 0, "{\"kind\":10}\n", "");
    expect_run(&bed, "cluster init -o json", NULL, 0, "{\"kind\":11}\n", "");
    expect_run(&bed, "wf show w -o json", NULL, 0, "{\"kind\":4}\n", "");
    expect_run(&bed, "def ls -o json --limit 3", NULL, 0, "{\"kind\":8}\n", "");
    expect_run(&bed, "wf history w -o json", NULL, 0, "{\"kind\":6,\"events\":[]}\n", "");
    expect_run(&bed, "def ls -o json", NULL, 0, "{\"kind\":8}\n", "");
    expect_run(&bed, "def show d@1.0.0 -o json", NULL, 0, "{\"kind\":9}\n", "");
    expect_run(&bed, "wf start echo --id w", NULL, 0, "started w#0  run -\n", "");
    expect_run(&bed, "wf start echo --id w -o json -i -", "{\"a\":1}", 0,
               "{\"workflowId\":\"w#1\",\"existing\":false}\n", "");
    fake_node_free(bed.node);
}

static void test_cli_failures_have_their_exit_codes(void **state)
{
    (void)state;
    static const struct {
        enum pawl_error error;
        int exit_code;
        const char *name;
    } cases[] = {{PAWL_E_NOT_FOUND, 3, "error[PAWL_NOT_FOUND]"},
                 {PAWL_E_EXISTS, 4, "error[PAWL_EXISTS]"},
                 {PAWL_E_DISK_FULL, 5, "error[PAWL_DISK_FULL]"},
                 {PAWL_E_WORKFLOW_FAILED, 7, "error[PAWL_WORKFLOW_FAILED]"},
                 {PAWL_E_INTERNAL, 1, "error[PAWL_INTERNAL]"},
                 {PAWL_E_INTERNAL, 1, "repeat the command with --request "}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct bed bed;
        bed_open(&bed, &(struct fake_options){.start_error = cases[i].error});
        expect_run(&bed, "wf start x", NULL, cases[i].exit_code, "", cases[i].name);
        fake_node_free(bed.node);
    }
    expect_run(NULL, "wf show w --timeout 100ms", NULL, 5, "",
               "error[PAWL_NO_LEADER]: 127.0.0.1:1");
    expect_run(NULL, "wf show w --timeout 100ms -o json", NULL, 5, "", "\"code\":\"NO_LEADER\"");
    expect_run(NULL, "wf start x -i '{bad'", NULL, 1, "", "error[PAWL_INVALID]");
    expect_run(NULL, "wf start x -i @/no/such/file", NULL, 2, "", "cannot read /no/such/file");
    expect_run(NULL, "wf move o1", NULL, 2, "", "; pass --to ");
    expect_run(NULL, "wf migrate o1", NULL, 2, "", "; pass --to ");
    expect_run(NULL, "archive d -n a --older-than 5x", NULL, 2, "",
               "--older-than: \"5x\" is not a duration");
    expect_run(NULL, "run --type t -- no-such-program x", NULL, 3, "",
               "no program no-such-program");
    expect_run(NULL, "run --type t -- ./CMakeLists.txt", NULL, 3, "", "is no program");
    expect_run(NULL, "wf ls --nodes nonsense", NULL, 2, "", "nonsense");
    expect_run(NULL, "wf ls -o yaml", NULL, 2, "",
               "--output must be one of table|json, not \"yaml\"");
}

/* More than are asked at once, of which few are answered. */
static void test_cli_resolving_many_ends_in_time_and_says_what_is_known(void **state)
{
    static const char request[] = "00000000-0000-4000-8000-000000000001";
    char line[160];
    struct bed bed;
    (void)state;
    bed_open(&bed, &(struct fake_options){.incidents = 200, .controls = 11});
    snprintf(line, sizeof line, "incident resolve 0000000000000001 retry --timeout 2s --request %s",
             request);
    expect_run(&bed, line, NULL, 5,
               "10 resolved, 1 rejected, 64 with unknown outcome, 125 not attempted\n", request);
    fake_node_free(bed.node);
}

static void test_cli_resolving_many_tells_what_it_did_when_it_is_interrupted(void **state)
{
    static char line[512];
    char *texts[TEXTS_MAX];
    struct ending ending;
    struct bed bed;
    struct pawl_diag diag = {0};
    (void)state;
    bed_open(&bed, &(struct fake_options){.incidents = 200, .controls = 1});
    assert_true(ending_open(&ending));
    char *environment[] = {bed.connection, NULL};
    snprintf(line, sizeof line, "%s incident resolve 0000000000000001 retry", binary);
    texts_split(line, texts);
    struct program program = {
        .words = texts, .environment = environment, .output_bytes_max = 1 << 20, .ending = &ending};
    ending_ask(&ending, ending_now_ms() + 2000);
    assert_int_equal(program_execute(&program, &diag), PAWL_E_CANCELLED);
    buffer_append(&program.output, "", 1);
    buffer_append(&program.errors, "", 1);
    assert_int_equal(program.exit_code, 5);
    assert_string_equal((const char *)program.output.data,
                        "0 resolved, 1 rejected, 64 with unknown outcome, 135 not attempted\n");
    assert_non_null(
        strstr((const char *)program.errors.data, "interrupted\nhint: to retry safely"));
    program_done(&program);
    ending_close(&ending);
    fake_node_free(bed.node);
}

static void test_cli_expr_prints_each_output(void **state)
{
    (void)state;
    expect_run(NULL, "expr '.a[], (.a | add)'", "{\"a\":[1,2.5]}", 0, "1\n2.5\n3.5\n", "");
    expect_run(NULL, "expr .", "", 0, "null\n", "");
    expect_run(NULL, "expr '.a +'", "{}", 1, "", "error[PAWL_INVALID]: 1:");
    expect_run(NULL, "expr .", "{", 1, "", "error[PAWL_INVALID]: standard input:1:2: ");
    expect_run(NULL, "expr . -c", "\xef\xbb\xbf{\"a\":1}\r\n", 0, "{\"a\":1}\n", "");
    expect_run(NULL, "expr .", "\xff\xfe{", 1, "", "standard input:1:1: the text is UTF-16");
    expect_run(NULL, "expr '1,error(\"no\")'", "null", 1, "1\n", "error[PAWL_EXPRESSION]");
    expect_run(NULL, "expr . -rc", "\"a\\nb\" [1]", 0, "a\nb\n[1]\n", "");
    expect_run(NULL, "expr '[.[], $x, $y]' -sc --arg x 1 --argjson y 2", "3 4", 0,
               "[3,4,\"1\",2]\n", "");
}

static void test_cli_lint_points_at_the_place(void **state)
{
    (void)state;
    expect_run(NULL, "def lint examples/order/order.yaml", NULL, 0,
               "examples/order/order.yaml: order@1.0.0 is well formed\n", "");
    expect_run(NULL, "def lint CMakeLists.txt", NULL, 1, "", "CMakeLists.txt:");
    expect_run(NULL, "def lint /no/such/file", NULL, 1, "", "cannot read");
}

static void test_cli_version_and_help(void **state)
{
    (void)state;
    struct program program;
    char version[32];
    snprintf(version, sizeof version, "pawl %s\n", pawl_version());
    expect_run(NULL, "version", NULL, 0, version, "");
    expect_run(NULL, "--version", NULL, 0, version, "");
    assert_int_equal(run(NULL, "help", NULL, &program), 0);
    for (const struct command *at = commands; at->noun != NULL; at++)
        assert_non_null(strstr((const char *)program.output.data, at->help));
    program_done(&program);
    assert_int_equal(run(NULL, "wf start --help", NULL, &program), 0);
    assert_non_null(strstr((const char *)program.output.data, "--on-conflict"));
    program_done(&program);
}

/* The exit codes that mean something are told alike by the help and by the page on workers. */
static void test_cli_exit_codes_of_programs_are_documented(void **state)
{
    (void)state;
    struct program program;
    char page[32768], row[128];
    FILE *file = fopen("docs/reference/workers.md", "r");
    assert_non_null(file);
    page[fread(page, 1, sizeof page - 1, file)] = '\0';
    fclose(file);
    assert_int_equal(run(NULL, "run --help", NULL, &program), 0);
    for (const struct outcome_code *code = outcome_codes; code->name != NULL; code++) {
        snprintf(row, sizeof row, "| %d | `%s` | `%s` | %s|", code->exit_code, code->name,
                 code->type, code->is_final ? "yes " : "");
        assert_non_null(strstr(page, row));
        snprintf(row, sizeof row, "  %d %-15s %s%s\n", code->exit_code, code->name, code->type,
                 code->is_final ? ", final" : "");
        assert_non_null(strstr((const char *)program.output.data, row));
    }
    program_done(&program);
}

/* 0: none. A worker that outlived a failed case would keep the output open, and ctest waiting. */
static pid_t running_worker;

static int worker_teardown(void **state)
{
    (void)state;
    if (running_worker != 0) {
        kill(running_worker, SIGKILL);
        waitpid(running_worker, NULL, 0);
    }
    running_worker = 0;
    return 0;
}

/* pawl run in the background, ended by SIGTERM. */
static pid_t worker_begin(struct bed *bed, const char *script)
{
    pid_t child;
    char *const texts[] = {strdup(binary), strdup("run"),  strdup("--type"),
                           strdup("t"),    strdup("--"),   strdup("sh"),
                           strdup("-c"),   strdup(script), NULL};
    char *const environment[] = {bed->connection, NULL};
    assert_int_equal(posix_spawn(&child, binary, NULL, NULL, texts, environment), 0);
    running_worker = child;
    for (size_t i = 0; texts[i] != NULL; i++)
        free(texts[i]);
    return child;
}

static void worker_end(pid_t child)
{
    int status = -1;
    kill(child, SIGTERM);
    assert_int_equal(waitpid(child, &status, 0), child);
    running_worker = 0;
    assert_int_equal(status, 0);
}

static void test_cli_run_makes_any_program_a_worker(void **state)
{
    (void)state;
    static const struct {
        const char *script, *output;
        int exit_code;
    } cases[] = {
        {"cat", "{\"status\":\"completed\",\"output\":{\"n\":1}}\n", 0},
        {"printf '\"%s %s %s\"' $PAWL_TYPE $PAWL_WORKFLOW_ID $PAWL_FENCE",
         "{\"status\":\"completed\",\"output\":\"t w#0 0-3-1-1\"}\n", 0},
        {":", "{\"status\":\"completed\",\"output\":null}\n", 0},
        {"echo broken >&2; exit 3", "{\"status\":\"failed\",\"output\":\"exit code 3: broken\"}\n",
         7},
        {"echo no json",
         "{\"status\":\"failed for good\",\"output\":\"its standard output cannot be taken: "
         "expected a value "
         "at line 1, column 1: \\\"no json\\\"; one JSON text belongs there, and logs on standard "
         "error\"}\n",
         7},
        {"kill -9 $$", "{\"status\":\"failed\",\"output\":\"ended by signal 9 (Killed)\"}\n", 7},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct bed bed;
        bed_open(&bed, NULL);
        pid_t worker = worker_begin(&bed, cases[i].script);
        expect_run(&bed, "wf start t --id w -i '{\"n\":1}' --wait", NULL, cases[i].exit_code,
                   cases[i].output, "started w#0");
        worker_end(worker);
        fake_node_free(bed.node);
    }
}

/* What a command leaves running neither holds its step nor is waited for; what is written while it
 * is still being waited for counts. */
static void test_program_ends_with_its_command(void **state)
{
    (void)state;
    char line[] = "sh -c 'sleep 1000 & echo $!'", *texts[TEXTS_MAX];
    texts_split(line, texts);
    struct program program = {.words = texts, .environment = environ, .output_bytes_max = 1 << 20};
    assert_int_equal(program_execute(&program, NULL), PAWL_OK);
    buffer_append(&program.output, "", 1);
    const int left = atoi((const char *)program.output.data);
    assert_true(left > 0);
    assert_int_equal(kill(left, SIGKILL), 0); /* it still ran */
    program_done(&program);
}

int main(int count, char **texts)
{
    if (count != 2)
        return 2;
    binary = texts[1];
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_table_examples_parse_as_their_command),
        cmocka_unit_test(test_table_commands_of_a_noun_stand_together),
        cmocka_unit_test(test_arguments_options_stand_anywhere),
        cmocka_unit_test(test_arguments_pairs_are_all_kept),
        cmocka_unit_test(test_arguments_repeated_options_accumulate_or_are_noted),
        cmocka_unit_test(test_arguments_that_are_named_take_any_value),
        cmocka_unit_test(test_arguments_letters_are_first_those_of_the_command),
        cmocka_unit_test(test_arguments_mistakes_are_explained),
        cmocka_unit_test(test_arguments_names_may_look_like_options),
        cmocka_unit_test(test_arguments_are_as_many_as_there_are),
        cmocka_unit_test(test_arguments_of_a_program_stay_as_they_are),
        cmocka_unit_test(test_arguments_durations_and_numbers),
        cmocka_unit_test(test_cli_calls_print_what_is_answered),
        cmocka_unit_test(test_cli_failures_have_their_exit_codes),
        cmocka_unit_test(test_cli_resolving_many_ends_in_time_and_says_what_is_known),
        cmocka_unit_test(test_cli_resolving_many_tells_what_it_did_when_it_is_interrupted),
        cmocka_unit_test(test_cli_expr_prints_each_output),
        cmocka_unit_test(test_cli_lint_points_at_the_place),
        cmocka_unit_test(test_cli_version_and_help),
        cmocka_unit_test(test_cli_exit_codes_of_programs_are_documented),
        cmocka_unit_test_teardown(test_cli_run_makes_any_program_a_worker, worker_teardown),
        cmocka_unit_test(test_program_ends_with_its_command),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
