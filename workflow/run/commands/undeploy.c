/* CMD_UNDEPLOY: deletes a definition version for which a scan (query/scan/version_uses.h) has found
 * no use. If it was the latest, the next one takes over as if it had just been deployed.
 *
 * It also withdraws a version, which keeps its runs but is never the latest, and restores one. */
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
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
#include "workflow/run/warnings/answers.h"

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

static enum pawl_error row_get(struct decide *decide, struct bytes key,
                               struct definition_row *row_out)
{
    const struct undeploy *target = &decide->command->undeploy;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_DEFINITION, key, &schema_definition_row, row_out);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    return wf_reject(
        decide, error,
        REASON_WITH(decide->arena, DEFINITION_NOT_FOUND, named_text("definition", target->name),
                    named_text("version", target->version)),
        "there is no version %.*s of '%.*s' in namespace '%.*s'", TEXT_OF(target->version),
        TEXT_OF(target->name), TEXT_OF(target->namespace_name));
}

static bool has_other_release(const struct undeploy *target)
{
    return target->successor.size > 0 && version_is_release(target->successor);
}

/* Schedules with a key start the latest release, so they need any one. */
static enum pawl_error keyed_use_find(struct decide *decide, struct bytes *use)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct view *view = decide->changes.view;
    const struct bytes begin =
        key_schedules_of(decide->arena, target->namespace_name, target->name);
    const struct bytes end = key_end(decide->arena, begin);
    struct row first;
    size_t count;

    TRY(view->scan(view->self, TABLE_SCHEDULE, begin, end, 1, &first, &count));
    if (count > 0)
        *use = BYTES_LITERAL("it is the last release, and has schedules; delete them first");
    return PAWL_OK;
}

/* A paused schedule starts nothing, so it goes with its version, or passes to the previous one. */
static enum pawl_error own_use_find(struct decide *decide, struct bytes *use)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct schedule_place place = {target->namespace_name, target->name};
    struct schedule_row row;
    const enum pawl_error error = wf_schedule_get(decide, &place, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    const bool starts_runs = !row.is_paused || row.fill_until_us != 0; /* by a backfill */
    if (starts_runs && bytes_equal(row.version, target->version))
        *use = BYTES_LITERAL(
            "its schedule uses it; pause the schedule, or deploy a later release first");
    return PAWL_OK;
}

static enum pawl_error unused_check(struct decide *decide)
{
    const struct undeploy *target = &decide->command->undeploy;
    struct bytes use = target->use;
    if (use.size == 0 && target->has_withdrawn && !has_other_release(target))
        use = BYTES_LITERAL("it replaces a withdrawn version; delete or restore that one first");
    if (!has_other_release(target))
        TRY(keyed_use_find(decide, &use));
    TRY(own_use_find(decide, &use));
    if (use.size > 0)
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, VERSION_IN_USE,
                                     named_text("definition", target->name),
                                     named_text("version", target->version)),
                         "version %.*s of '%.*s' was not deleted: %.*s", TEXT_OF(target->version),
                         TEXT_OF(target->name), TEXT_OF(use));
    if (!decide->context->is_scan_current && !WF_MUTANT(ERASE_STALE_SCAN))
        return wf_reject(
            decide, PAWL_E_BUSY,
            REASON_WITH(decide->arena, DEFINITION_CHANGED, named_text("definition", target->name)),
            "the definition was used or changed during the check; nothing was "
            "deleted; try again");
    return PAWL_OK;
}

/* Only a release has a schedule and limits. */
static enum pawl_error release_replace(struct decide *decide, struct bytes before,
                                       struct bytes after)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct run_row names = {
        .namespace_name = target->namespace_name, .definition = target->name, .version = after};
    const struct definition none = {
        .namespace_name = target->namespace_name, .name = target->name, .value = value_empty_map};
    const struct definition *successor = &none;
    if (after.size > 0 && version_is_release(after))
        TRY(wf_version_get(decide, &names, &successor));
    TRY(wf_schedule_adopt(decide, successor));
    return wf_limits_declare(decide, successor, before);
}

static enum pawl_error latest_replace(struct decide *decide, struct bytes *latest_out)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct bytes key = key_name(decide->arena, target->namespace_name, target->name);
    TRY(changes_get(&decide->changes, TABLE_LATEST, key, latest_out));
    if (!bytes_equal(*latest_out, target->version))
        return PAWL_OK;
    if (version_is_release(target->version))
        TRY(release_replace(decide, target->version, target->successor));
    if (target->successor.size == 0) {
        *latest_out = bytes_of(NULL, 0);
        return changes_delete(&decide->changes, TABLE_LATEST, key);
    }
    *latest_out = arena_copy(decide->arena, target->successor);
    return changes_put(&decide->changes, TABLE_LATEST, key, *latest_out);
}

static enum pawl_error latest_restore(struct decide *decide, struct bytes *latest_out)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct bytes key = key_name(decide->arena, target->namespace_name, target->name);
    TRY(changes_get(&decide->changes, TABLE_LATEST, key, latest_out));
    if (!version_is_later(target->version, *latest_out))
        return PAWL_OK;

    TRY(release_replace(decide, *latest_out, target->version));
    *latest_out = arena_copy(decide->arena, target->version);
    return changes_put(&decide->changes, TABLE_LATEST, key, *latest_out);
}

static enum pawl_error withdrawal_check(struct decide *decide)
{
    const struct undeploy *target = &decide->command->undeploy;
    if (!decide->context->is_scan_current)
        return wf_reject(
            decide, PAWL_E_BUSY,
            REASON_WITH(decide->arena, DEFINITION_CHANGED, named_text("definition", target->name)),
            "the definition was changed during the check; nothing was withdrawn; try again");
    if (has_other_release(target))
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, LAST_RELEASE,
                                 named_text("definition", target->name),
                                 named_text("version", target->version)),
                     "version %.*s of '%.*s' was not withdrawn: no other release could replace it; "
                     "deploy or restore one first",
                     TEXT_OF(target->version), TEXT_OF(target->name));
}

static enum pawl_error version_change(struct decide *decide, struct bytes key,
                                      struct bytes *latest_out)
{
    const uint8_t operation = decide->command->undeploy.operation;
    struct definition_row row;
    TRY(row_get(decide, key, &row));
    if (operation == UNDEPLOY_DELETE) {
        TRY(unused_check(decide));
        TRY(latest_replace(decide, latest_out));
        TRY(wf_answers_delete(decide, key));
        return changes_delete(&decide->changes, TABLE_DEFINITION, key);
    }

    row.is_withdrawn = operation == UNDEPLOY_WITHDRAW;
    if (row.is_withdrawn) {
        TRY(withdrawal_check(decide));
        TRY(latest_replace(decide, latest_out));
    } else {
        TRY(latest_restore(decide, latest_out));
    }
    return changes_put_row(&decide->changes, TABLE_DEFINITION, key, &schema_definition_row, &row,
                           false);
}

static enum pawl_error answer_make(struct decide *decide, struct bytes latest)
{
    const struct undeploy *target = &decide->command->undeploy;
    struct buffer *out = decide->scratch;
    struct bytes scheduled;
    TRY(scheduled_version(decide, &scheduled));
    const size_t begin = out->size;
    const struct counted map = counted_map(out);
    if (target->operation != UNDEPLOY_DELETE) {
        pack_text(out, "withdrawn");
        pack_bool(out, target->operation == UNDEPLOY_WITHDRAW);
    }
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
    counted_close(map);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

static enum pawl_error replay_check(struct decide *decide)
{
    const struct undeploy *target = &decide->command->undeploy;
    const struct bytes first = decide->decision->answer;
    uint8_t operation = UNDEPLOY_DELETE;
    if (value_map_part(first, BYTES_LITERAL("withdrawn")).size > 0)
        operation = value_map_is_true(first, BYTES_LITERAL("withdrawn")) ? UNDEPLOY_WITHDRAW
                                                                         : UNDEPLOY_RESTORE;
    if (operation == target->operation &&
        bytes_equal(value_map_string(first, BYTES_LITERAL("namespace")), target->namespace_name) &&
        bytes_equal(value_map_string(first, BYTES_LITERAL("name")), target->name) &&
        bytes_equal(value_map_string(first, BYTES_LITERAL("version")), target->version))
        return PAWL_OK;
    decide->decision->answer = value_null;
    return wf_request_reject(
        decide, false, BYTES_LITERAL("for another version or operation; nothing was changed"));
}

enum pawl_error wf_undeploy(struct decide *decide)
{
    static const char *const audited[] = {[UNDEPLOY_DELETE] = "definition-deleted",
                                          [UNDEPLOY_WITHDRAW] = "definition-withdrawn",
                                          [UNDEPLOY_RESTORE] = "definition-restored"};
    const struct undeploy *target = &decide->command->undeploy;
    const struct bytes key =
        key_definition(decide->arena, target->namespace_name, target->name, target->version);
    struct bytes latest;
    bool is_answered;
    TRY(wf_permit(decide, target->namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return replay_check(decide);
    TRY(version_change(decide, key, &latest));
    TRY(wf_audit_in(decide, target->namespace_name, audited[target->operation],
                    wf_text(decide, "%.*s/%.*s %.*s", TEXT_OF(target->namespace_name),
                            TEXT_OF(target->name), TEXT_OF(target->version))));
    TRY(answer_make(decide, latest));
    return wf_request_answer_keep(decide);
}
