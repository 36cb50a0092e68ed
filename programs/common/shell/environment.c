#include "programs/common/shell/environment.h"

#include "runtime/init_process.h"
#include "runtime/log.h"
#include "runtime/variables.h"

static enum pawl_error variable_take(struct arguments *arguments, const char *prefix,
                                     enum option option, struct pawl_diag *diag)
{
    const struct option_row *row = &option_rows[option];
    struct pawl_diag why = {0};
    char name[VARIABLE_NAME_BYTES];
    const char *value = variable_get(prefix, row->name, name);
    if (arguments->values[option] != NULL || value == NULL)
        return PAWL_OK;
    if (row->kind == KIND_FLAG) {
        bool is_on;
        TRY(variable_flag(name, value, &is_on, diag));
        value = is_on ? "" : NULL;
    } else if (option_value_check(row, value, &why) != PAWL_OK) {
        return diag_fail(diag, PAWL_E_INVALID, "%s: %s", name, why.text);
    }
    arguments->values[option] = value;
    return PAWL_OK;
}

enum pawl_error names_variable_take(struct arguments *arguments, struct pawl_diag *diag)
{
    return variable_take(arguments, "PAWL", OPTION_NAMES, diag);
}

enum pawl_error namespace_variable_take(struct arguments *arguments, struct pawl_diag *diag)
{
    if (arguments->values[OPTION_NAMESPACE] != NULL)
        return PAWL_OK;

    TRY(variable_take(arguments, "PAWL", OPTION_NAMESPACE, diag));
    arguments->has_namespace_from_variable = arguments->values[OPTION_NAMESPACE] != NULL;
    return PAWL_OK;
}

enum pawl_error service_begin(struct arguments *arguments, const char *prefix,
                              struct pawl_diag *diag)
{
    const struct command *command = arguments->command;
    const char *settings[OPTION_COUNT + 2] = {command->words_setting};
    size_t count = command->words_setting != NULL;
    init_process_split();
    TRY(variable_take(arguments, prefix, OPTION_LOG_FORMAT, diag));
    log_use_json(option_choice(arguments, OPTION_LOG_FORMAT) == 1);
    for (enum option option = 0; option < OPTION_COUNT; option++) {
        if (option != OPTION_NAMESPACE && option != OPTION_TIMEOUT &&
            !options_contain(command->options, option))
            continue;
        TRY(variable_take(arguments, prefix, option, diag));
        settings[count++] = option_rows[option].name;
    }
    variables_warn_unknown(prefix, settings);
    return names_variable_take(arguments, diag);
}
