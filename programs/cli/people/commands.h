/* The commands for requests, and for the human tasks of all candidates. */
#ifndef PAWL_CLI_PEOPLE_COMMANDS_H
#define PAWL_CLI_PEOPLE_COMMANDS_H

#include "programs/common/shell/command.h"

enum exit_code people_task_ls(const struct arguments *arguments);
enum exit_code people_task_release(const struct arguments *arguments);
enum exit_code people_task_reassign(const struct arguments *arguments);
enum exit_code people_request_forms(const struct arguments *arguments);
enum exit_code people_request_submit(const struct arguments *arguments);
enum exit_code people_request_complete(const struct arguments *arguments);
enum exit_code people_request_withdraw(const struct arguments *arguments);
enum exit_code people_request_ls(const struct arguments *arguments);
enum exit_code people_request_show(const struct arguments *arguments);

#endif
