#include "proto/text/shell_command.h"

static bool is_any(uint8_t c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

struct bytes shell_command_trim(struct bytes command)
{
    while (command.size > 0 && is_any(command.data[command.size - 1], " \t\r\n"))
        command.size--;
    return command;
}

/* `rest` follows a dollar sign. */
static bool is_positional(struct bytes rest)
{
    const size_t at = rest.size > 1 && rest.data[0] == '{';
    return at < rest.size && is_any(rest.data[at], "123456789@*#");
}

/* These builtins can read the positional parameters without naming them. */
static bool starts_with_reader(struct bytes rest)
{
    static const char *const readers[] = {". ", "source ", "eval ", "getopts ", "for "};
    for (size_t i = 0; i < sizeof readers / sizeof readers[0]; i++)
        if (bytes_have_prefix(rest, bytes_string(readers[i])))
            return true;
    return false;
}

enum shell_arguments shell_arguments_of(struct bytes command)
{
    command = shell_command_trim(command);
    bool is_simple = command.size > 0, is_command_start = true;
    uint8_t quote = 0, previous = ' ';
    for (size_t at = 0; at < command.size; previous = command.data[at++]) {
        const uint8_t c = command.data[at];
        const struct bytes rest = bytes_of(command.data + at, command.size - at);
        if (is_command_start && starts_with_reader(rest))
            return SHELL_ARGUMENTS_READ;
        is_command_start = is_command_start && is_any(c, " \t");
        if (quote == '\'') {
            quote = c == quote ? 0 : quote;
        } else if (c == '\\' && rest.size > 1) {
            at++;
        } else if (c == '$' && is_positional(bytes_of(rest.data + 1, rest.size - 1))) {
            return SHELL_ARGUMENTS_READ;
        } else if (quote != 0 || c == '"' || c == '\'') {
            quote = quote == 0 ? c : c == quote ? 0 : quote;
        } else if (c == '#' && is_any(previous, " \t\n")) {
            is_simple = false;
            while (at + 1 < command.size && command.data[at + 1] != '\n')
                at++;
        } else if (is_any(c, ";|()`\n") || (c == '&' && !is_any(previous, "<>"))) {
            is_simple = false;
            is_command_start = true;
        }
    }
    return is_simple && quote == 0 ? SHELL_ARGUMENTS_APPENDED : SHELL_ARGUMENTS_UNUSED;
}
