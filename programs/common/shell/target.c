#include "programs/common/shell/target.h"

enum by { BY_WORKFLOW_ID, BY_RUN };

static struct pawl_target target_by(const struct session *session, const char *id, enum by by)
{
    return (struct pawl_target){.size = sizeof(struct pawl_target),
                                .workflow_id = by == BY_WORKFLOW_ID ? id : NULL,
                                .run = by == BY_RUN ? id : NULL,
                                .timeout_ms = session->timeout_ms};
}

/* The run that it names; none, and no error, if there is no such. */
static enum pawl_error look(struct session *session, const char *id, enum by by,
                            struct id128 *run_out)
{
    const struct pawl_target target = target_by(session, id, by);
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = pawl_show(session->pawl, &target, &answer, &session->diag);
    const char *run = error == PAWL_OK ? pawl_answer_text(answer, "run") : NULL;
    if (run == NULL || !id128_parse(bytes_string(run), run_out))
        *run_out = (struct id128){{0}};
    pawl_answer_free(answer);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* The target borrows id. EXIT_OK, or what was printed. */
static enum exit_code target_find(struct session *session, const char *id,
                                  struct pawl_target *target_out)
{
    struct id128 uuid, named, run = {{0}};
    bool is_workflow = true, is_run = false;
    enum pawl_error error = PAWL_OK;
    const bool is_told = session->arguments->values[OPTION_BY] != NULL;
    if (is_told) {
        is_run = option_choice(session->arguments, OPTION_BY) == BY_RUN;
        is_workflow = !is_run;
    } else if (id128_parse(bytes_string(id), &uuid)) {
        error = look(session, id, BY_WORKFLOW_ID, &named);
        if (error == PAWL_OK)
            error = look(session, id, BY_RUN, &run);
        is_run = !id128_is_none(run);
        is_workflow = !id128_is_none(named) && !id128_equal(named, run);
    }
    if (error == PAWL_OK && is_workflow && is_run)
        error = diag_fail(&session->diag, PAWL_E_CONFLICT,
                          "\"%s\" is both a workflow ID and the run ID of another workflow", id);
    if (error == PAWL_OK && !is_workflow && !is_run)
        error =
            diag_fail(&session->diag, PAWL_E_NOT_FOUND, "no workflow or run has the ID \"%s\"", id);
    if (error == PAWL_E_NOT_FOUND)
        return session_missed(session);
    if (error != PAWL_OK)
        return session_fail(session, error,
                            error == PAWL_E_CONFLICT ? "pass --by id or --by run" : NULL);
    *target_out = target_by(session, id, is_run ? BY_RUN : BY_WORKFLOW_ID);
    return EXIT_OK;
}

enum exit_code with_target(const struct arguments *arguments,
                           enum exit_code (*act)(struct session *session,
                                                 const struct pawl_target *target))
{
    struct session session;
    struct pawl_target target;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    code = target_find(&session, arguments->words[0], &target);
    if (code == EXIT_OK)
        code = act(&session, &target);
    session_close(&session);
    return code;
}
