/* CMD_ACT: an administrative act that is not a command is put on record. A token that lets a node
 * in is good for no other one from then on. */
#include "workflow/run/commands/credential.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"

enum pawl_error wf_act(struct decide *decide)
{
    const struct command *command = decide->command;
    const struct audit_row row = {.at_us = decide->context->now_us,
                                  .by = command->act.by,
                                  .key = command->act.key,
                                  .act = command->act.act,
                                  .detail = command->act.detail};
    if (!id128_is_none(command->act.joined) && command->act.key.size > 0) /* else without a token */
        TRY(wf_token_redeem(decide, command->act.key, command->act.joined));
    return wf_audit_put(decide, &row);
}
