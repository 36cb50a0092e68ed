/* The functions that commands.def of this folder refers to. */
#ifndef PAWL_CLI_WORKFLOW_COMMANDS_H
#define PAWL_CLI_WORKFLOW_COMMANDS_H

#include "programs/common/shell/command.h"

enum exit_code archive_make(const struct arguments *arguments);
enum exit_code event_publish(const struct arguments *arguments);
enum exit_code events_ls(const struct arguments *arguments);
enum exit_code workflow_start(const struct arguments *arguments);
enum exit_code workflow_show(const struct arguments *arguments);
enum exit_code workflow_result(const struct arguments *arguments);
enum exit_code workflow_value(const struct arguments *arguments);
enum exit_code workflow_follow(const struct arguments *arguments);
enum exit_code workflow_ls(const struct arguments *arguments);
enum exit_code workflow_count(const struct arguments *arguments);
enum exit_code workflow_keys(const struct arguments *arguments);
enum exit_code workflow_history(const struct arguments *arguments);
enum exit_code workflow_control(const struct arguments *arguments);
enum exit_code workflow_settle(const struct arguments *arguments);
enum exit_code workflow_move(const struct arguments *arguments);
enum exit_code workflow_migrate(const struct arguments *arguments);
enum exit_code workflow_signal(const struct arguments *arguments);
enum exit_code workflow_delete(const struct arguments *arguments);
enum exit_code batch_begin(const struct arguments *arguments);
enum exit_code batch_move(const struct arguments *arguments);
enum exit_code batch_ls(const struct arguments *arguments);
enum exit_code batch_show(const struct arguments *arguments);
enum exit_code retention_set(const struct arguments *arguments);
enum exit_code retention_unset(const struct arguments *arguments);
enum exit_code retention_suspend(const struct arguments *arguments);
enum exit_code retention_resume(const struct arguments *arguments);
enum exit_code retention_ls(const struct arguments *arguments);
enum exit_code schedule_ls(const struct arguments *arguments);
enum exit_code schedule_set(const struct arguments *arguments);
enum exit_code schedule_rm(const struct arguments *arguments);
enum exit_code schedule_pause(const struct arguments *arguments);
enum exit_code schedule_resume(const struct arguments *arguments);
enum exit_code schedule_trigger(const struct arguments *arguments);
enum exit_code schedule_backfill(const struct arguments *arguments);
enum exit_code schedule_stop_backfill(const struct arguments *arguments);
enum exit_code human_task_ls(const struct arguments *arguments);
enum exit_code human_task_show(const struct arguments *arguments);
enum exit_code human_task_claim(const struct arguments *arguments);
enum exit_code human_task_complete(const struct arguments *arguments);
enum exit_code step_complete(const struct arguments *arguments);
enum exit_code step_fail(const struct arguments *arguments);
enum exit_code incident_ls(const struct arguments *arguments);
enum exit_code incident_show(const struct arguments *arguments);
enum exit_code incident_resolve(const struct arguments *arguments);

/* Runs pawl wf start --from. `common` has the options that apply to every line. */
struct pawl_start;
enum exit_code workflow_start_file(const struct arguments *arguments,
                                   const struct pawl_start *common);

#endif
