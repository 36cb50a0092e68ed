/* The human tasks of all candidates, for operators. */
#include "client/lib/options.h"
#include "client/lib/question.h"

enum { NAMES_MAX = 32 };

enum pawl_error pawl_open_task_list(struct pawl *pawl, const struct pawl_open_task_list *list,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_open_task_list page = {.size = sizeof page};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&page, sizeof page, list, diag));
    const struct msg_tasks message = {.namespace_name = question_namespace(pawl),
                                      .workflow_id = bytes_string(page.workflow_id),
                                      .user = bytes_string(page.user),
                                      .limit = page.limit,
                                      .after = bytes_string(page.after)};
    const struct question question = {
        .kind = REQUEST_OPEN_TASKS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

static struct list names_of(const char *const *texts, size_t count, struct bytes names[NAMES_MAX])
{
    for (size_t i = 0; i < count; i++)
        names[i] = bytes_string(texts[i]);
    return (struct list){names, count};
}

static enum pawl_error change_ask(struct pawl *pawl, enum task_act act,
                                  const struct pawl_open_task_change *change,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_open_task_change given = {.size = sizeof given};
    struct bytes users[NAMES_MAX], groups[NAMES_MAX];
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, change, diag));
    if (given.user_count > NAMES_MAX || given.group_count > NAMES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a task can have at most %d users and %d groups",
                         NAMES_MAX, NAMES_MAX);
    const struct msg_task_act message = {.namespace_name = question_namespace(pawl),
                                         .id = bytes_string(given.id),
                                         .act = (uint8_t)act,
                                         .users = names_of(given.users, given.user_count, users),
                                         .groups =
                                             names_of(given.groups, given.group_count, groups),
                                         .from = bytes_string(given.from),
                                         .reason = bytes_string(given.reason)};
    const struct question question = {.kind = REQUEST_OPEN_TASK,
                                      .message = &message,
                                      .request_id = given.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_open_task_release(struct pawl *pawl,
                                       const struct pawl_open_task_change *change,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return change_ask(pawl, TASK_RELEASE, change, answer_out, diag);
}

enum pawl_error pawl_open_task_reassign(struct pawl *pawl,
                                        const struct pawl_open_task_change *change,
                                        struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return change_ask(pawl, TASK_REASSIGN, change, answer_out, diag);
}
