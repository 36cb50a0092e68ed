/* The help texts and the command reference. scripts/generate writes docs/reference/cli.md. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "programs/cli/help.h"
#include "programs/cli/table.h"

static const char reference_path[] = "docs/reference/cli.md";

/* arguments NULL: the reference page. The caller frees the text. */
static char *help_text(const struct arguments *arguments)
{
    char *text = NULL;
    size_t size = 0;
    FILE *file = open_memstream(&text, &size);
    assert_non_null(file);
    if (arguments != NULL)
        help_write(file, arguments);
    else
        help_reference_write(file);
    assert_int_equal(fclose(file), 0);
    return text;
}

/* Returns the number of lines. */
static size_t assert_width(const char *text, size_t width)
{
    size_t count = 0;
    for (; *text != '\0'; count++) {
        const size_t size = strcspn(text, "\n");
        if (size > width)
            fail_msg("longer than %zu columns: %.*s", width, (int)size, text);
        text += size + 1;
    }
    return count;
}

static void test_help_overview_fits_one_screen_and_has_every_noun(void **state)
{
    char entry[32];
    (void)state;
    char *text = help_text(&(struct arguments){0});
    assert_in_range(assert_width(text, 80), 1, 24);
    for (const struct command *at = commands; at->noun != NULL; at++) {
        snprintf(entry, sizeof entry, "  %s ", at->noun);
        if (strstr(text, entry) == NULL)
            fail_msg("nouns[] in table.c is missing \"%s\"", at->noun);
    }
    free(text);
}

static void test_help_command_lists_every_command(void **state)
{
    char name[COMMAND_TEXT_BYTES], line[256];
    (void)state;
    char *text = help_text(&(struct arguments){.is_help_command = true});
    for (const struct command *at = commands; at->noun != NULL; at++) {
        snprintf(line, sizeof line, "\n  %-17s  %s\n", command_name(at, name), at->help);
        if (strstr(text, line) == NULL)
            fail_msg("missing:%s", line);
    }
    free(text);
}

static void test_help_describes_every_option_in_some_command(void **state)
{
    (void)state;
    for (enum option option = 0; option < OPTION_COUNT; option++) {
        bool is_used = options_contain(global_options, option);
        for (const struct command *at = commands; at->noun != NULL; at++)
            is_used |= options_contain(at->options, option);
        if (!is_used)
            fail_msg("no command takes --%s", option_rows[option].name);
    }
}

static void test_help_of_a_command_has_its_own_options(void **state)
{
    static const struct {
        const char *name, *present, *absent;
    } cases[] = {
        {"wf signal", "--data JSON|@FILE|-", "DIR"},   {"offline check", "--data DIR", "Event"},
        {"auth create", "(default: unlimited)", "1h"}, {"dev", "--nodes N ", "HOST:PORT,"},
        {"expr", "-c, --compact", "-c, --context"},
    };
    char name[COMMAND_TEXT_BYTES], usage[COMMAND_TEXT_BYTES];
    size_t checked = 0;
    (void)state;
    for (const struct command *at = commands; at->noun != NULL; at++) {
        char *text = help_text(&(struct arguments){.command = at});
        assert_true(isupper((unsigned char)at->help[0]));
        assert_non_null(strstr(text, at->example));
        assert_non_null(strstr(command_usage(at, usage), command_name(at, name)));
        assert_non_null(strstr(usage, at->arguments));
        (void)assert_width(text, 100);
        for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
            if (strcmp(cases[i].name, command_name(at, name)) != 0)
                continue;
            if (strstr(text, cases[i].present) == NULL || strstr(text, cases[i].absent) != NULL)
                fail_msg("%s", text);
            checked++;
        }
        free(text);
    }
    assert_int_equal(checked, sizeof cases / sizeof cases[0]);
}

static void test_help_reference_page_is_current(void **state)
{
    (void)state;
    char *text = help_text(NULL);
    if (getenv("PAWL_REWRITE") != NULL) {
        FILE *file = fopen(reference_path, "w");
        assert_non_null(file);
        assert_true(fputs(text, file) >= 0);
        assert_int_equal(fclose(file), 0);
    }
    char *stored = calloc(1, strlen(text) + 2);
    FILE *file = fopen(reference_path, "r");
    assert_non_null(stored);
    assert_non_null(file);
    assert_true(fread(stored, 1, strlen(text) + 1, file) > 0);
    assert_int_equal(fclose(file), 0);
    if (strcmp(stored, text) != 0)
        fail_msg("%s is out of date; run scripts/generate", reference_path);
    free(stored);
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_help_overview_fits_one_screen_and_has_every_noun),
        cmocka_unit_test(test_help_command_lists_every_command),
        cmocka_unit_test(test_help_describes_every_option_in_some_command),
        cmocka_unit_test(test_help_of_a_command_has_its_own_options),
        cmocka_unit_test(test_help_reference_page_is_current),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
