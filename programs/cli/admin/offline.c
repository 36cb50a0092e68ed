/* pawl offline ...: with the data directory of a node that is stopped. */
#include "programs/cli/admin/commands.h"
#include "programs/cli/process/pawld.h"
#include "programs/common/shell/print.h"

static enum exit_code ask(const struct arguments *arguments, const char *what, const char *file)
{
    static const enum option passed[] = {OPTION_DATA, OPTION_ABANDON, OPTION_REHEARSAL, OPTION_YES,
                                         OPTION_RESUME};
    const struct pawld_words words = {
        .word = {what, file}, .passed = passed, .passed_count = sizeof passed / sizeof passed[0]};
    if (arguments->values[OPTION_DATA] != NULL)
        return pawld_ask(arguments, &words);
    (void)error_print(arguments, PAWL_E_INVALID,
                      "missing data directory of the stopped node; pass --data DIR", NULL);
    return EXIT_USAGE;
}

enum exit_code offline_check(const struct arguments *arguments)
{
    return ask(arguments, "--check", NULL);
}

enum exit_code offline_recover(const struct arguments *arguments)
{
    return ask(arguments, "--recover", NULL);
}

enum exit_code offline_import(const struct arguments *arguments)
{
    return ask(arguments, "--import", arguments->words[0]);
}
