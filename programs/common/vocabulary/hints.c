#include "programs/common/vocabulary/hints.h"

#include "proto/reasons/reasons.h"

static const char lift[] = "pawl wf retry lifts the quarantine; pawl wf terminate ends the run";
static const char why[] = "run pawl wf why ID first, which lists the repairs that apply";
static const char repeat[] = "--repeat accepts that the work may be done twice";
static const char input[] = "pass the input with --input";
static const char earlier[] = "pass --from STEP, or use pawl wf move";
static const char token[] = "pawl cluster token create prints a new join token";
static const char join[] = "add a node with pawl cluster join TOKEN, or use pawl cluster voters N";
static const char status[] = "run pawl cluster status";
static const char resume[] = "pawl limit resume TYPE [KEY] ends the pause";
static const char resume_cluster[] = "pawl cluster resume shows what can repeat";
static const char connector[] = "start one with pawl connect TYPE -n NAMESPACE";

/* The first row applies that has the reason and, if the row names one, the value. */
static const struct {
    enum reason_id id;
    const char *value, *hint;
} hints[] = {
    {REASON_CHILDREN_REMAIN, "archiveNotSearched",
     "pawl batch delete --archive DIR erases archived workflows; --only-these deletes the run"},
    {REASON_CLUSTER_NOT_FORMED, NULL, join},
    {REASON_CLUSTER_PAUSED, NULL, resume_cluster},
    {REASON_COMPENSATION_HAS_OLD_INPUT, "canMove", "use pawl wf move --to TASK --input JSON"},
    {REASON_DEADLINE_PASSED, NULL, "--renew-deadline continues, and restarts the whole timeout"},
    {REASON_DISK_FILLING, NULL, "pawl retention set changes the period"},
    {REASON_FORK_AFTER_QUARANTINE, NULL, earlier},
    {REASON_FORK_ID_IN_USE, NULL, "pass --id ID"},
    {REASON_FORK_STEP_MISSING, NULL, "pass --from STEP"},
    {REASON_FORK_TOO_LARGE, NULL, earlier},
    {REASON_INCIDENT_OPEN, "incidentKind", why},
    {REASON_INPUT_REQUIRED, NULL, input},
    {REASON_INVALID_CAUSE, NULL, "pawl incident ls lists the causes"},
    {REASON_JOIN_PERMISSION, NULL, token},
    {REASON_JOIN_TOKEN_USED, NULL, token},
    {REASON_LIMITS_OVERRIDDEN, NULL, "pawl limit rm TYPE removes them"},
    {REASON_LIMIT_DECLARED, "paused", resume},
    {REASON_LIMIT_PAUSED, NULL, resume},
    {REASON_LOWERS_TOLERANCE, NULL, "pass --voters N"},
    {REASON_MAILBOX_FULL, "canSkip",
     "this limit is fixed; pawl wf why lists the types, and pawl wf skip ID --signals TYPE "
     "discards one"},
    {REASON_MAILBOX_TOO_LARGE, NULL,
     "this limit is fixed; pawl wf why shows what the run is waiting for"},
    {REASON_MEMBER_NOT_FOUND, NULL, "pawl cluster status lists the members"},
    {REASON_MIGRATION_BLOCKED, "needsRepeat", repeat},
    {REASON_MIGRATION_BLOCKED, "needsMapping", "--map OLD=NEW maps a task to its replacement"},
    {REASON_MIGRATION_BLOCKED, "needsInput", input},
    {REASON_MIGRATION_CHANGES_APPROVED, NULL,
     "pass --keep-approved or --change-approved; --dry-run shows the values"},
    {REASON_MIGRATION_CHANGES_INPUT, NULL, "pass --accept if the task is meant to read that data"},
    {REASON_MIGRATION_LACKS_DATA, NULL, "use pawl wf set with --variables or --input"},
    {REASON_MIGRATION_LEAVES_EMPTY, NULL,
     "pass --variables '{\"request\": {\"KEY\": VALUE}}'; --dry-run --leave-empty lists all such "
     "fields"},
    {REASON_MIGRATION_SKIPS_APPROVAL, NULL,
     "pass --skip-approvals; with --dry-run, that lists all such approvals"},
    {REASON_NODE_DRAINED, NULL, "pawl node resume NODE ends the drain"},
    {REASON_NODE_IN_MAINTENANCE, NULL, "pawl node resume NODE ends the maintenance"},
    {REASON_NOTHING_TO_SET, NULL, "pass --variables or --input"},
    {REASON_QUORUM_LOST, NULL, "use pawl offline check, then pawl offline recover"},
    {REASON_REPEATS_CHILD, NULL, repeat},
    {REASON_REPEATS_STEP, NULL, repeat},
    {REASON_REQUEST_BLOCKED, NULL, "pawl cluster unblock lifts the block"},
    {REASON_REUSE_NOT_STATED, NULL,
     "this job has already run, and pawl wf show ID prints its outcome; only for new work, pass "
     "another --id or --on-reuse allow, which run every step again"},
    {REASON_RUN_QUARANTINED, NULL, lift},
    {REASON_TASK_AMBIGUOUS, NULL, "select the task with --task"},
    {REASON_TASK_EXCLUDES_CALLER, NULL,
     "the task's 'except' names you; pawl task ls --all lists its candidates"},
    {REASON_TASK_NOT_FOUND, NULL, "pawl task ls lists the IDs of your tasks"},
    {REASON_TOO_MANY_MEMBERS, NULL, "use pawl cluster remove NODE"},
    {REASON_TOO_MANY_VOTERS, NULL, "use pawl cluster remove NODE... --voters N"},
    {REASON_UNSERVED_STEP_TYPE, "isConnector", connector},
    {REASON_VOTERS_BELOW_INTENDED, NULL, "use pawl cluster voters N"},
    {REASON_VOTERS_MISSING, NULL, join},
};

static bool is_quarantined(struct reason reason)
{
    return bytes_equal(value_map_string(reason.values, BYTES_LITERAL("incidentKind")),
                       BYTES_LITERAL("quarantine"));
}

const char *hint_for_reason(struct reason reason)
{
    if (reason_has(reason, "versionHeldBy"))
        return "to finish the upgrade, run these nodes with the new release and without "
               "max-cluster-version, or remove them; no node can be downgraded afterwards";
    if (is_quarantined(reason))
        return lift;

    for (size_t i = 0; i < sizeof hints / sizeof hints[0]; i++)
        if (reason_is(reason, hints[i].id) &&
            (hints[i].value == NULL || reason_has(reason, hints[i].value)))
            return hints[i].hint;
    return NULL;
}

const char *hint_for_code(enum pawl_error error)
{
    if (error == PAWL_E_INCIDENT_OPEN)
        return why;
    if (error == PAWL_E_QUOTA)
        return "pawl quota show prints the usage; reduce it, or ask an administrator to raise the "
               "quota";
    if (error == PAWL_E_FORBIDDEN)
        return "pawl auth whoami lists your permissions";
    return error == PAWL_E_NOT_BOOTSTRAPPED ? status : NULL;
}

static const char *hint_for_wait_values(struct reason wait)
{
    if (is_quarantined(wait))
        return lift;

    const struct reason rejection = {
        .name = value_map_string(wait.values, BYTES_LITERAL("retryRejection"))};
    const char *hint = hint_for_reason(rejection);
    if (hint != NULL)
        return hint;

    if (reason_has(wait, "blockedWorkflow"))
        return "for the repairs, run pawl wf why with the ID of the workflow that has the incident";
    if (reason_has(wait, "child"))
        return "pawl wf why accepts the ID of that run";
    if (reason_has(wait, "selector"))
        return "pawl wf skip and pawl wf retry take the task as --task TASK";
    if (reason_has(wait, "canMove"))
        return "use pawl wf move ID --to TASK --input JSON";
    if (reason_has(wait, "isCluster"))
        return resume_cluster;
    if (reason_has(wait, "isConnector"))
        return connector;
    return reason_has(wait, "paused") ? resume : NULL;
}

const char *hint_for_wait(struct bytes wait)
{
    return hint_for_wait_values(reason_unpack(wait));
}

const char *hint_for_warning(struct bytes warning)
{
    return hint_for_reason(reason_unpack(warning));
}
