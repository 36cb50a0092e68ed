/* pawl wf value: prints one large member of a run as JSON. */
#include "programs/cli/archive/target.h"
#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/target.h"
#include "proto/large/summary.h"

static const char id_hint[] = "pawl wf show and pawl wf history --wide print the IDs of values";

static enum exit_code stored_print(struct session *session, const struct pawl_target *target)
{
    struct pawl_answer *shown = NULL;
    enum pawl_error error = pawl_show(session->pawl, target, &shown, &session->diag);
    if (error == PAWL_E_NOT_FOUND)
        return session_missed(session);
    if (error == PAWL_OK)
        error = pawl_large_value(session->pawl, pawl_answer_text(shown, "run"),
                                 session->arguments->words[1], &session->answer, &session->diag);
    pawl_answer_free(shown);
    if (error != PAWL_OK)
        return session_fail(session, error, error == PAWL_E_NOT_FOUND ? id_hint : NULL);

    json_print(session_value(session));
    return EXIT_OK;
}

static enum exit_code archived_print(const struct arguments *arguments,
                                     const struct archived_run *run)
{
    const struct bytes member = value_map_part(run->values, bytes_string(arguments->words[1]));
    if (member.size == 0)
        return error_print(arguments, PAWL_E_NOT_FOUND,
                           "the archived run has no large value with this ID", id_hint);

    json_print(member);
    return EXIT_OK;
}

enum exit_code workflow_value(const struct arguments *arguments)
{
    uint8_t id[MEMBER_ID_BYTES];
    if (!member_id_parse(bytes_string(arguments->words[1]), id)) {
        (void)error_print(arguments, PAWL_E_INVALID, "the ID of a value has 64 hexadecimal digits",
                          id_hint);
        return EXIT_USAGE;
    }

    if (arguments->values[OPTION_ARCHIVE] != NULL)
        return with_archived_run(arguments, archived_print);
    return with_target(arguments, stored_print);
}
