#include "client/shell/environment.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static enum pawl_error variable_take(struct arguments *arguments, const char *prefix,
                                     enum option option, struct pawl_diag *diag)
{
    const struct option_row *row = &option_rows[option];
    struct pawl_diag why = {0};
    char name[64];
    snprintf(name, sizeof name, "%s_%s", prefix, row->name);
    for (char *at = name; *at != '\0'; at++)
        *at = *at == '-' ? '_' : (char)toupper(*at);
    const char *value = getenv(name);
    if (arguments->values[option] != NULL || value == NULL || value[0] == '\0')
        return PAWL_OK;
    if (row->kind == KIND_FLAG) {
        const bool is_on = strcasecmp(value, "true") == 0 || strcmp(value, "1") == 0;
        if (!is_on && strcasecmp(value, "false") != 0 && strcmp(value, "0") != 0)
            return diag_fail(diag, PAWL_E_INVALID, "%s must be true or false", name);
        value = is_on ? "" : NULL;
    } else if (option_value_check(row, value, &why) != PAWL_OK) {
        return diag_fail(diag, PAWL_E_INVALID, "%s: %s", name, why.text);
    }
    arguments->values[option] = value;
    return PAWL_OK;
}

enum pawl_error options_from_environment(struct arguments *arguments, const char *prefix,
                                         struct pawl_diag *diag)
{
    for (const struct command_option *at = arguments->command->options; at->help != NULL; at++)
        TRY(variable_take(arguments, prefix, at->option, diag));
    return variable_take(arguments, prefix, OPTION_TIMEOUT, diag);
}
