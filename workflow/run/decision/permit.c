#include "workflow/run/decision/permit.h"

#include "workflow/run/decision/decision.h"

static const struct bytes nothing;

enum pawl_error wf_permit_command(struct decide *decide)
{
    const struct credential_row *by = decide->context->by;
    const enum verb verb = decide->command->verb;
    if (by == NULL || WF_MUTANT(RIGHTS_UNCHECKED))
        return PAWL_OK;
    if (by->name.size == 0)
        return PAWL_E_UNAUTHENTICATED;
    if (rights_have(&by->rights, verb))
        return PAWL_OK;
    return rights_refuse(by->name, verb, nothing, nothing, &decide->decision->diag);
}

enum pawl_error wf_permit(struct decide *decide, struct bytes namespace_name)
{
    const struct credential_row *by = decide->context->by;
    const enum verb verb = decide->command->verb;
    if (namespace_name.size == 0)
        namespace_name = BYTES_LITERAL("default");
    if (by == NULL || WF_MUTANT(RIGHTS_UNCHECKED) || WF_MUTANT(NAMESPACE_UNCHECKED) ||
        rights_allow(&by->rights, verb, namespace_name, nothing))
        return PAWL_OK;
    return rights_refuse(by->name, verb, namespace_name, nothing, &decide->decision->diag);
}

struct bytes wf_asker(struct decide *decide, struct bytes claimed)
{
    const struct credential_row *by = decide->context->by;
    if (by == NULL || by->kind == 0) /* whoever is on a node can say what he wants */
        return claimed;
    if (claimed.size == 0)
        return by->name;
    return wf_text(decide, "%.*s (%.*s)", (int)by->name.size, (const char *)by->name.data,
                   (int)claimed.size, (const char *)claimed.data);
}
