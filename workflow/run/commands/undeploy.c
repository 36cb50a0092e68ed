/* CMD_UNDEPLOY: deletes a definition version for which a scan (query/scan/version_uses.h) has found
 * no use. If it was the latest, the next one takes over as if it had just been deployed. */
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/run/commands/schedule.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/events/schedule_rows.h"
#include "workflow/run/throttle/declared.h"

/* Leaves version_out empty if the definition has no schedule. */
static enum pawl_error scheduled_version(struct decide *decide, struct bytes *version_out)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct schedule_place place = {target->namespace_name, target->name};
    struct schedule_row row;
    const enum pawl_error error = wf_schedule_get(decide, &place, &row);
    *version_out = error == PAWL_OK ? row.version : bytes_of(NULL, 0);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static enum pawl_error unused_check(struct decide *decide, struct bytes key)
{
    const struct undeploy *target = &decide->command->undeploy;
    struct pawl_diag *diag = &decide->decision->diag;
    struct bytes row, scheduled, use = target->use;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_DEFINITION, key, &row);
    if (error == PAWL_E_NOT_FOUND)
        return diag_fail(diag, error, "there is no version %.*s of '%.*s' in namespace '%.*s'",
                         TEXT_OF(target->version), TEXT_OF(target->name),
                         TEXT_OF(target->namespace_name));
    TRY(error);
    TRY(scheduled_version(decide, &scheduled));
    if (bytes_equal(scheduled, target->version))
        use = BYTES_LITERAL("its schedule uses it; deploy a later release first");
    if (use.size > 0)
        return diag_fail(diag, PAWL_E_CONFLICT, "version %.*s of '%.*s' was not deleted: %.*s",
                         TEXT_OF(target->version), TEXT_OF(target->name), TEXT_OF(use));
    if (!decide->context->is_scan_current && !WF_MUTANT(ERASE_STALE_SCAN))
        return diag_fail(diag, PAWL_E_BUSY,
                         "the definition was used or changed during the check; nothing was "
                         "deleted; try again");
    return PAWL_OK;
}

/* Only a release has a schedule and limits. */
static enum pawl_error release_replace(struct decide *decide)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct run_row names = {.namespace_name = target->namespace_name,
                                  .definition = target->name,
                                  .version = target->successor};
    const struct definition none = {
        .namespace_name = target->namespace_name, .name = target->name, .value = value_empty_map};
    const struct definition *successor;
    if (target->successor.size == 0 || !version_is_release(target->successor))
        return wf_limits_declare(decide, &none, target->version);
    TRY(wf_version_get(decide, &names, &successor));
    TRY(wf_schedule_adopt(decide, successor));
    return wf_limits_declare(decide, successor, target->version);
}

static enum pawl_error latest_replace(struct decide *decide, struct bytes *latest_out)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct bytes key = key_name(decide->arena, target->namespace_name, target->name);
    TRY(changes_get(&decide->changes, TABLE_LATEST, key, latest_out));
    if (!bytes_equal(*latest_out, target->version))
        return PAWL_OK;
    if (version_is_release(target->version))
        TRY(release_replace(decide));
    if (target->successor.size == 0) {
        *latest_out = bytes_of(NULL, 0);
        return changes_delete(&decide->changes, TABLE_LATEST, key);
    }
    *latest_out = arena_copy(decide->arena, target->successor);
    return latest_out->data != NULL ? changes_put(&decide->changes, TABLE_LATEST, key, *latest_out)
                                    : PAWL_E_NO_MEMORY;
}

static enum pawl_error answer_make(struct decide *decide, struct bytes latest)
{
    const struct undeploy *target = &decide->command->undeploy;
    struct buffer *out = decide->scratch;
    struct bytes scheduled;
    TRY(scheduled_version(decide, &scheduled));
    const size_t begin = out->size;
    pack_map(out, 5);
    pack_pair_string(out, "namespace", target->namespace_name);
    pack_pair_string(out, "name", target->name);
    pack_pair_string(out, "version", target->version);
    pack_text(out, "latest");
    if (latest.size > 0)
        pack_string(out, latest);
    else
        pack_null(out);
    pack_text(out, "scheduled");
    pack_bool(out, scheduled.size > 0);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

static enum pawl_error replay_check(struct decide *decide)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct bytes first = decide->decision->answer;
    if (bytes_equal(value_map_string(first, BYTES_LITERAL("namespace")), target->namespace_name) &&
        bytes_equal(value_map_string(first, BYTES_LITERAL("name")), target->name) &&
        bytes_equal(value_map_string(first, BYTES_LITERAL("version")), target->version))
        return PAWL_OK;
    decide->decision->answer = value_null;
    return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                     "the request id was used to delete another version; nothing was changed");
}

enum pawl_error wf_undeploy(struct decide *decide)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct bytes key =
        key_definition(decide->arena, target->namespace_name, target->name, target->version);
    struct bytes latest;
    bool is_answered;
    TRY(wf_permit(decide, target->namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return replay_check(decide);
    TRY(unused_check(decide, key));
    TRY(latest_replace(decide, &latest));
    TRY(changes_delete(&decide->changes, TABLE_DEFINITION, key));
    TRY(wf_audit_in(decide, target->namespace_name, "definition-deleted",
                    wf_text(decide, "%.*s/%.*s %.*s", TEXT_OF(target->namespace_name),
                            TEXT_OF(target->name), TEXT_OF(target->version))));
    TRY(answer_make(decide, latest));
    return wf_request_answer_keep(decide);
}
