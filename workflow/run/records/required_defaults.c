#include "workflow/run/records/required_defaults.h"

#include "proto/value/required_defaults.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"

enum pawl_error wf_defaults_are_required(struct decide *decide, bool *are_required_out)
{
    struct bytes row;
    *are_required_out = false;

    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_META, META_REQUIRED_DEFAULTS, &row);
    *are_required_out = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* A repetition changes nothing, so no request row is stored. */
enum pawl_error wf_defaults(struct decide *decide)
{
    const bool are_wanted = decide->command->defaults.are_required;
    bool are_required;

    TRY(wf_defaults_are_required(decide, &are_required));
    decide->decision->answer = value_empty_map;
    if (are_required == are_wanted)
        return PAWL_OK;

    const struct bytes value = are_wanted ? BYTES_LITERAL("safe") : BYTES_LITERAL("none");
    TRY(are_wanted ? changes_put(&decide->changes, TABLE_META, META_REQUIRED_DEFAULTS, value)
                   : changes_delete(&decide->changes, TABLE_META, META_REQUIRED_DEFAULTS));
    return wf_audit(decide, "defaults-changed", value);
}
