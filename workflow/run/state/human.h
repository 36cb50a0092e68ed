/* Human tasks: detached steps that are never dispatched, and that only a candidate can complete.
 *
 * 1. Each time that a step is opened it gets a new number, and so a new ID. A decision about one
 *    attempt therefore never answers another, which may show other data.
 * 2. An open task has one inbox row for each user and group, and one for administrators. The rows
 *    of a candidate sort by due time. wf_step_withdraw deletes them, however the step ends.
 * 3. The rows are in TABLE_SEARCH, under a name that no attribute can have.
 */
#ifndef PAWL_WORKFLOW_RUN_HUMAN_H
#define PAWL_WORKFLOW_RUN_HUMAN_H

#include "workflow/run/eval/run.h"

enum {
    HUMAN_ID_BYTES = 48,
    INBOX_TAIL_BYTES = 28, /* the end of an inbox key: a time, the run and the number */
    LEVEL_FULL_TASKS = 17, /* a claim names its credential, and a decision keeps its details */
};

struct human_task {
    uint32_t number;
    bool is_reassigned;
    uint64_t opened_us, due_us;        /* due 0: it has no timeout */
    struct list users, groups, except; /* struct bytes */
    struct bytes by;                   /* has claimed it; once it is decided, has decided it */
    uint64_t decided_us;
    struct list except_subjects; /* struct bytes: of the names in `except` when it opened */
    struct bytes claimant_key;   /* see forms/claim.h */
    /* Of a listed decision (forms/past_decision.h), and otherwise empty: */
    struct bytes decider, title;
    struct bytes answer;  /* a map; see wf_answer_pack */
    struct bytes version; /* of the definition */
    struct bytes details; /* {show, data, dataSchemas, truncated} */
};
extern const struct schema schema_human_task;

enum human_standing { HUMAN_STRANGER, HUMAN_EXCLUDED, HUMAN_CANDIDATE };
/* Decides who may see and complete a task. */
enum human_standing wf_human_standing(const struct human_task *task,
                                      const struct task_viewer *viewer);
/* Returns the error for a client that is no candidate, or PAWL_OK. */
MUST_USE enum pawl_error wf_human_admit(enum human_standing standing, struct reason *reason_out,
                                        struct pawl_diag *diag);
/* Checks the arguments of a call, and reads the candidates. PAWL_E_INVALID. */
MUST_USE enum pawl_error wf_human_arguments_read(struct arena *arena, struct bytes arguments,
                                                 struct human_task *task_out,
                                                 struct pawl_diag *diag);
/* Reads the members `users` and `groups` of a map. PAWL_E_INVALID. */
MUST_USE enum pawl_error wf_human_candidates_read(struct arena *arena, struct bytes map,
                                                  struct human_task *task, struct pawl_diag *diag);
/* A title often quotes a requester's text, so a long one is shortened instead of rejected. */
struct bytes wf_human_title(struct bytes arguments);
/* Sets *is_found_out if the step is the open task of that number, and then *task_out. */
MUST_USE enum pawl_error wf_human_match(struct arena *arena, const struct step_row *step,
                                        uint32_t number, struct human_task *task_out,
                                        bool *is_found_out);

void wf_human_id_format(struct id128 run, uint32_t number, char text_out[HUMAN_ID_BYTES]);
bool wf_human_id_parse(struct bytes id, struct id128 *run_out, uint32_t *number_out);

enum inbox_kind { INBOX_ALL = 'a', INBOX_DECIDED = 'd', INBOX_GROUP = 'g', INBOX_USER = 'u' };
/* Returns an inbox key, or with an empty tail the prefix of one candidate's keys. */
struct bytes wf_inbox_key(struct arena *arena, struct bytes namespace_name, enum inbox_kind kind,
                          struct bytes name, struct bytes tail);
void wf_inbox_tail(struct id128 run, const struct human_task *task,
                   uint8_t tail_out[INBOX_TAIL_BYTES]);
/* Returns the inbox keys of a step that has `human`, as a list of struct bytes. */
MUST_USE enum pawl_error wf_inbox_keys(struct arena *arena, struct bytes namespace_name,
                                       struct id128 run, const struct step_row *step,
                                       struct list *keys_out);

/* Detaches the token's step as a human task. The caller puts the step. */
MUST_USE enum pawl_error wf_human_open(struct decide *decide, struct run *run,
                                       const struct token *token, struct step_row *step);
MUST_USE enum pawl_error wf_human_close(struct decide *decide, const struct run *run,
                                        struct step_row *step);
/* Moves the step's open task, if it has one, to the step's deadline. It keeps its ID and claim. */
MUST_USE enum pawl_error wf_human_reschedule(struct decide *decide, const struct run *run,
                                             struct step_row *step);
/* Returns whether the task names the user as a candidate, or is claimed by the user. */
bool wf_human_is_with(const struct human_task *task, struct bytes user);
/* Packs the pair `key`, with a list of names. */
void wf_human_names_pack(struct buffer *out, const char *key, struct list names);
/* Changes the candidates of the step's open task, and moves its inbox rows. */
MUST_USE enum pawl_error wf_human_reassign(struct decide *decide, const struct run *run,
                                           struct step_row *step, struct human_task *task,
                                           const struct msg_task_act *asked);
/* Builds the output of a human task. `by` is empty if an operator has skipped the task. */
MUST_USE enum pawl_error wf_human_output(struct decide *decide, struct bytes value, struct bytes by,
                                         struct bytes *output_out);

#endif
