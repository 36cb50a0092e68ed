#include "proto/text/shell_command.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void commands_check(const char *const *commands, enum shell_arguments expected)
{
    for (; *commands != NULL; commands++)
        if (shell_arguments_of(bytes_string(*commands)) != expected)
            fail_msg("%s", *commands);
}

static void test_arguments_are_appended_to_a_simple_command(void **state)
{
    (void)state;
    commands_check((const char *const[]){"echo", "ls .\n", "run >log 2>&1", "echo $HOME \\$1",
                                         "awk '{ print $1; }'", "echo \"a;b\" a#b", NULL},
                   SHELL_ARGUMENTS_APPENDED);
}

static void test_a_command_that_reads_its_arguments_is_not_changed(void **state)
{
    (void)state;
    commands_check((const char *const[]){"echo $1", "echo \"it's ${2:-x}\"", "run \"$@\"",
                                         "cd a && . ./b", "for a; do echo $a; done",
                                         "# it's\necho $*", NULL},
                   SHELL_ARGUMENTS_READ);
}

static void test_nothing_is_appended_to_several_commands(void **state)
{
    (void)state;
    commands_check((const char *const[]){"", "a | b", "a;", "a &", "a\nb", "a # $1", "a 'b", NULL},
                   SHELL_ARGUMENTS_UNUSED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_arguments_are_appended_to_a_simple_command),
        cmocka_unit_test(test_a_command_that_reads_its_arguments_is_not_changed),
        cmocka_unit_test(test_nothing_is_appended_to_several_commands),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
