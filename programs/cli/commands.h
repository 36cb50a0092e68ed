/* The functions that commands.def of this folder refers to. */
#ifndef PAWL_CLI_COMMANDS_H
#define PAWL_CLI_COMMANDS_H

#include "programs/common/shell/command.h"

enum exit_code context_add(const struct arguments *arguments);
enum exit_code context_choose(const struct arguments *arguments);
enum exit_code context_ls(const struct arguments *arguments);
enum exit_code context_rm(const struct arguments *arguments);
enum exit_code context_show(const struct arguments *arguments);
enum exit_code dev_run(const struct arguments *arguments);
enum exit_code health_show(const struct arguments *arguments);
enum exit_code worker_run(const struct arguments *arguments);
enum exit_code connector_become(const struct arguments *arguments);
enum exit_code file_become(const struct arguments *arguments);
enum exit_code sql_become(const struct arguments *arguments);
enum exit_code gateway_become(const struct arguments *arguments);
enum exit_code sso_become(const struct arguments *arguments);
enum exit_code stats_become(const struct arguments *arguments);
enum exit_code traces_become(const struct arguments *arguments);
enum exit_code hooks_become(const struct arguments *arguments);
enum exit_code kafka_become(const struct arguments *arguments);
enum exit_code version_show(const struct arguments *arguments);

#endif
