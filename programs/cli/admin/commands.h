/* The functions that commands.def of this folder refers to. */
#ifndef PAWL_CLI_ADMIN_COMMANDS_H
#define PAWL_CLI_ADMIN_COMMANDS_H

#include "programs/common/shell/command.h"

enum exit_code cluster_prepare(const struct arguments *arguments);
enum exit_code cluster_init(const struct arguments *arguments);
enum exit_code cluster_join(const struct arguments *arguments);
enum exit_code cluster_remove(const struct arguments *arguments);
enum exit_code cluster_status(const struct arguments *arguments);
enum exit_code auth_create(const struct arguments *arguments);
enum exit_code auth_ls(const struct arguments *arguments);
enum exit_code auth_issued(const struct arguments *arguments);
enum exit_code auth_unblock(const struct arguments *arguments);
enum exit_code auth_delete(const struct arguments *arguments);
enum exit_code auth_token(const struct arguments *arguments);
enum exit_code auth_whoami(const struct arguments *arguments);
enum exit_code auth_can_i(const struct arguments *arguments);
enum exit_code audit_ls(const struct arguments *arguments);
enum exit_code cluster_token(const struct arguments *arguments);
enum exit_code backup_create(const struct arguments *arguments);
enum exit_code backup_list(const struct arguments *arguments);
enum exit_code backup_inspect(const struct arguments *arguments);
enum exit_code backup_verify(const struct arguments *arguments);
/* The node can be restored although the command fails, because its files come afterwards. */
enum exit_code backup_restore(const struct arguments *arguments, bool *has_node_out);
enum exit_code cluster_voters(const struct arguments *arguments);
enum exit_code cluster_resume(const struct arguments *arguments);
enum exit_code cluster_standby(const struct arguments *arguments);
enum exit_code cluster_transfer(const struct arguments *arguments);
enum exit_code cluster_unblock(const struct arguments *arguments);
enum exit_code node_drain(const struct arguments *arguments);
enum exit_code node_compact(const struct arguments *arguments);
enum exit_code node_maintain(const struct arguments *arguments);
enum exit_code node_resume(const struct arguments *arguments);
enum exit_code node_status(const struct arguments *arguments);
enum exit_code offline_check(const struct arguments *arguments);
enum exit_code offline_recover(const struct arguments *arguments);
enum exit_code offline_import(const struct arguments *arguments);
enum exit_code top_run(const struct arguments *arguments);
enum exit_code workflow_why(const struct arguments *arguments);
enum exit_code limit_set(const struct arguments *arguments);
enum exit_code limit_ls(const struct arguments *arguments);
enum exit_code limit_show(const struct arguments *arguments);
enum exit_code limit_pause(const struct arguments *arguments);
enum exit_code limit_resume(const struct arguments *arguments);
enum exit_code limit_rm(const struct arguments *arguments);
enum exit_code quota_set(const struct arguments *arguments);
enum exit_code quota_ls(const struct arguments *arguments);
enum exit_code quota_show(const struct arguments *arguments);
enum exit_code event_usage(const struct arguments *arguments);
enum exit_code quota_rm(const struct arguments *arguments);
enum exit_code worker_ls(const struct arguments *arguments);
enum exit_code worker_show(const struct arguments *arguments);
enum exit_code worker_drain(const struct arguments *arguments);

#endif
