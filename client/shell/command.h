/* What a command is, and the functions that run them. */
#ifndef PAWL_CLI_COMMAND_H
#define PAWL_CLI_COMMAND_H

#include "client/shell/arguments.h"

/* What a run of the command ends with. */
enum exit_code {
    EXIT_OK = 0,
    EXIT_FAILED = 1,
    EXIT_USAGE = 2,
    EXIT_NOT_FOUND = 3,
    EXIT_CONFLICT = 4,
    EXIT_UNAVAILABLE = 5,
    EXIT_DENIED = 6,
    EXIT_WORKFLOW_FAILED = 7,
    EXIT_WAITS_FOR_PERSON = 8,
    EXIT_QUOTA = 9,
};

struct command {
    const char *noun;
    const char *verb;      /* NULL: the noun is the whole command */
    const char *arguments; /* as help shows them */
    const char *help;      /* one line */
    const char *example;
    uint64_t options; /* beside the global ones */
    size_t words_min, words_max;
    bool takes_rest; /* needs what follows -- */
    enum exit_code (*run)(const struct arguments *arguments);
    void (*explain)(void); /* prints what its help says beside the options; NULL: nothing */
};

enum exit_code cluster_init(const struct arguments *arguments);
enum exit_code cluster_join(const struct arguments *arguments);
enum exit_code cluster_remove(const struct arguments *arguments);
enum exit_code cluster_status(const struct arguments *arguments);
enum exit_code auth_create(const struct arguments *arguments);
enum exit_code auth_ls(const struct arguments *arguments);
enum exit_code auth_delete(const struct arguments *arguments);
enum exit_code auth_whoami(const struct arguments *arguments);
enum exit_code auth_can_i(const struct arguments *arguments);
enum exit_code archive_make(const struct arguments *arguments);
enum exit_code audit_ls(const struct arguments *arguments);
enum exit_code event_publish(const struct arguments *arguments);
enum exit_code events_ls(const struct arguments *arguments);
enum exit_code cluster_token(const struct arguments *arguments);
enum exit_code context_add(const struct arguments *arguments);
enum exit_code context_choose(const struct arguments *arguments);
enum exit_code context_ls(const struct arguments *arguments);
enum exit_code context_rm(const struct arguments *arguments);
enum exit_code context_show(const struct arguments *arguments);
enum exit_code backup_create(const struct arguments *arguments);
enum exit_code backup_inspect(const struct arguments *arguments);
enum exit_code backup_verify(const struct arguments *arguments);
enum exit_code backup_restore(const struct arguments *arguments);
enum exit_code cluster_voters(const struct arguments *arguments);
enum exit_code cluster_transfer(const struct arguments *arguments);
enum exit_code node_drain(const struct arguments *arguments);
enum exit_code node_compact(const struct arguments *arguments);
enum exit_code node_resume(const struct arguments *arguments);
enum exit_code node_status(const struct arguments *arguments);
enum exit_code offline_check(const struct arguments *arguments);
enum exit_code offline_recover(const struct arguments *arguments);
enum exit_code top_run(const struct arguments *arguments);
enum exit_code dev_run(const struct arguments *arguments);
enum exit_code definition_deploy(const struct arguments *arguments);
enum exit_code definition_ls(const struct arguments *arguments);
enum exit_code definition_show(const struct arguments *arguments);
enum exit_code trial_run(const struct arguments *arguments);
enum exit_code chart_run(const struct arguments *arguments);
enum exit_code difference_run(const struct arguments *arguments);
enum exit_code schema_run(const struct arguments *arguments);
enum exit_code lint_run(const struct arguments *arguments);
enum exit_code workflow_start(const struct arguments *arguments);
enum exit_code workflow_show(const struct arguments *arguments);
enum exit_code workflow_result(const struct arguments *arguments);
enum exit_code workflow_ls(const struct arguments *arguments);
enum exit_code workflow_why(const struct arguments *arguments);
enum exit_code workflow_count(const struct arguments *arguments);
enum exit_code workflow_history(const struct arguments *arguments);
enum exit_code workflow_cancel(const struct arguments *arguments);
enum exit_code workflow_terminate(const struct arguments *arguments);
enum exit_code workflow_pause(const struct arguments *arguments);
enum exit_code workflow_resume(const struct arguments *arguments);
enum exit_code workflow_retry(const struct arguments *arguments);
enum exit_code workflow_skip(const struct arguments *arguments);
enum exit_code workflow_move(const struct arguments *arguments);
enum exit_code workflow_migrate(const struct arguments *arguments);
enum exit_code workflow_fork(const struct arguments *arguments);
enum exit_code workflow_signal(const struct arguments *arguments);
enum exit_code workflow_set(const struct arguments *arguments);
enum exit_code workflow_delete(const struct arguments *arguments);
enum exit_code batch_begin(const struct arguments *arguments);
enum exit_code batch_move(const struct arguments *arguments);
enum exit_code batch_ls(const struct arguments *arguments);
enum exit_code batch_show(const struct arguments *arguments);
enum exit_code retention_set(const struct arguments *arguments);
enum exit_code retention_unset(const struct arguments *arguments);
enum exit_code retention_ls(const struct arguments *arguments);
enum exit_code schedule_ls(const struct arguments *arguments);
enum exit_code schedule_pause(const struct arguments *arguments);
enum exit_code schedule_resume(const struct arguments *arguments);
enum exit_code schedule_trigger(const struct arguments *arguments);
enum exit_code schedule_backfill(const struct arguments *arguments);
enum exit_code limit_set(const struct arguments *arguments);
enum exit_code limit_ls(const struct arguments *arguments);
enum exit_code limit_show(const struct arguments *arguments);
enum exit_code limit_pause(const struct arguments *arguments);
enum exit_code limit_resume(const struct arguments *arguments);
enum exit_code limit_rm(const struct arguments *arguments);
enum exit_code quota_set(const struct arguments *arguments);
enum exit_code quota_ls(const struct arguments *arguments);
enum exit_code quota_show(const struct arguments *arguments);
enum exit_code quota_rm(const struct arguments *arguments);
enum exit_code expression_run(const struct arguments *arguments);
enum exit_code incident_ls(const struct arguments *arguments);
enum exit_code incident_show(const struct arguments *arguments);
enum exit_code incident_resolve(const struct arguments *arguments);
enum exit_code worker_ls(const struct arguments *arguments);
enum exit_code worker_show(const struct arguments *arguments);
enum exit_code worker_drain(const struct arguments *arguments);
enum exit_code worker_run(const struct arguments *arguments);
void worker_explain(void);
void limit_explain(void);
void quota_explain(void);
enum exit_code connector_become(const struct arguments *arguments);
enum exit_code version_show(const struct arguments *arguments);

/* Help on what the arguments name so far: a command, a noun, or everything. */
void help_print(const struct command *table, const struct arguments *arguments);

#endif
