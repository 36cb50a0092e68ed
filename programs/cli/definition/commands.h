/* The functions that commands.def of this folder refers to. */
#ifndef PAWL_CLI_DEFINITION_COMMANDS_H
#define PAWL_CLI_DEFINITION_COMMANDS_H

#include "programs/common/shell/command.h"

enum exit_code definition_deploy(const struct arguments *arguments);
enum exit_code definition_ls(const struct arguments *arguments);
enum exit_code definition_show(const struct arguments *arguments);
enum exit_code definition_delete(const struct arguments *arguments);
enum exit_code definition_withdraw(const struct arguments *arguments);
enum exit_code definition_restore(const struct arguments *arguments);
enum exit_code definition_stats(const struct arguments *arguments);
enum exit_code trial_run(const struct arguments *arguments);
enum exit_code simulate_run(const struct arguments *arguments);
enum exit_code chart_run(const struct arguments *arguments);
enum exit_code difference_run(const struct arguments *arguments);
enum exit_code schema_run(const struct arguments *arguments);
enum exit_code types_run(const struct arguments *arguments);
enum exit_code lint_run(const struct arguments *arguments);
enum exit_code expression_run(const struct arguments *arguments);

#endif
