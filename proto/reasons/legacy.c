#include "proto/reasons/legacy.h"

/* In a pattern, {key} captures a value, and {} skips text. A pattern matches from the start of a
 * message, and the first row that matches applies. */
static const struct {
    enum pawl_error error;
    enum reason_id id;
    const char *pattern;
} messages[] = {
    {PAWL_OK, REASON_LIMITS_OVERRIDDEN, "an operator has set the limits of '{type}';"},
    {PAWL_OK, REASON_UNSERVED_STEP_TYPE, "no worker serves '{type}' in namespace"},
    {PAWL_E_CONFLICT, REASON_REQUEST_ID_REUSED,
     "the request id was used {earlierUse}; use another id"},
    {PAWL_E_CONFLICT, REASON_REQUEST_ID_REUSED, "the request id was used {earlierUse}"},
    {PAWL_E_CONFLICT, REASON_TASK_COMPLETED,
     "the task was already completed by \"{user}\" at {at};"},
    {PAWL_E_CONFLICT, REASON_TASK_CLAIMED, "the task is claimed by \"{user}\";"},
    {PAWL_E_CONFLICT, REASON_MAILBOX_FULL, "the run already has "},
    {PAWL_E_CONFLICT, REASON_RUN_FINISHED, "the run {}cannot be changed any more"},
    {PAWL_E_CONFLICT, REASON_MIGRATION_LACKS_DATA,
     "cannot migrate to version {version}: {}set the missing data"},
    {PAWL_E_CONFLICT, REASON_MIGRATION_BLOCKED, "cannot migrate to version {version}: "},
    {PAWL_E_CONFLICT, REASON_REPEATS_CHILD, "{}accept the repetition"},
    {PAWL_E_CONFLICT, REASON_TASK_AMBIGUOUS, "{}several tasks; specify one"},
    {PAWL_E_CONFLICT, REASON_INPUT_REQUIRED, "{}specify the input to continue with"},
    {PAWL_E_CONFLICT, REASON_COMPENSATION_HAS_OLD_INPUT,
     "the compensation of '{task}' would still use the old input"},
    {PAWL_E_CONFLICT, REASON_FORK_AFTER_QUARANTINE, "cannot fork from a step after a quarantine"},
    {PAWL_E_CONFLICT, REASON_LIMIT_DECLARED,
     "the definition '{definition}' declares the limits of '{type}',"},
    {PAWL_E_CONFLICT, REASON_LIMIT_PAUSED, "'{type}' has no limits, but"},
    {PAWL_E_CONFLICT, REASON_LOWERS_TOLERANCE, "{}lower the number of voters to"},
    {PAWL_E_CONFLICT, REASON_TOO_MANY_VOTERS, "{}Specify which nodes to remove"},
    {PAWL_E_EXISTS, REASON_FORK_ID_IN_USE, "the workflow '{workflowId}' is running; give the fork"},
    {PAWL_E_FORBIDDEN, REASON_JOIN_TOKEN_USED, "{}create one token per node"},
    {PAWL_E_FORBIDDEN, REASON_TASK_EXCLUDES_CALLER, "this task excludes you"},
    {PAWL_E_INTERNAL, REASON_REQUEST_BLOCKED, "{}until an operator unblocks the cluster"},
    {PAWL_E_INTERNAL, REASON_RUN_QUARANTINED, "{}to lift the quarantine"},
    {PAWL_E_INVALID, REASON_SCHEMA_MISMATCH, "the {} does not fit its schema: it {problem}; "},
    {PAWL_E_INVALID, REASON_SCHEMA_MISMATCH, "the {} does not fit its schema: {path} {problem}; "},
    {PAWL_E_INVALID, REASON_FORK_STEP_MISSING, "missing the step to fork from"},
    {PAWL_E_INVALID, REASON_INVALID_CAUSE, "\"{cause}\" is not an incident cause"},
    {PAWL_E_INVALID, REASON_JOIN_PERMISSION, "the join permission belongs only to join tokens"},
    {PAWL_E_INVALID, REASON_NOTHING_TO_SET, "{}specify variables or an input"},
    {PAWL_E_LIMIT, REASON_EVENT_BUDGET_FULL, "the namespace keeps "},
    {PAWL_E_LIMIT, REASON_MAILBOX_FULL, "the run already has "},
    {PAWL_E_LIMIT, REASON_FORK_TOO_LARGE, "{}choose an earlier step, or move the run"},
    {PAWL_E_LIMIT, REASON_TOO_MANY_MEMBERS, "{}members; remove one first"},
    {PAWL_E_NOT_BOOTSTRAPPED, REASON_CLUSTER_NOT_FORMED, "{}join more nodes"},
    {PAWL_E_NOT_FOUND, REASON_MEMBER_NOT_FOUND, "there is no member"},
    {PAWL_E_NOT_FOUND, REASON_MEMBER_NOT_FOUND, "no other member is named"},
    {PAWL_E_NOT_FOUND, REASON_TASK_NOT_FOUND, "you have no open task with"},
    {PAWL_E_QUOTA, REASON_MAILBOX_FULL, "the run already has "},
    {PAWL_E_QUOTA, REASON_MAILBOX_FULL, "{}skip unwanted signals"},
    {PAWL_E_QUOTA, REASON_MAILBOX_TOO_LARGE, "{}bytes of unconsumed signals"},
    {PAWL_E_WAITS_FOR_PERSON, REASON_INCIDENT_OPEN, "an operator must resolve incident"},
    {PAWL_E_WAITS_FOR_PERSON, REASON_RUN_QUARANTINED, "run {run} is quarantined"},
};

/* Clauses of errors and waits. Each one that matches adds its captures and its value. */
static const struct {
    const char *pattern;
    const char *key;  /* NULL if the clause only captures */
    const char *text; /* NULL stands for `true` */
} clauses[] = {
    {"the request id was used for a different request", "hasOtherContent", NULL},
    {"{}retry is rejected ({}accept the repetition", "retryRejection", "repeats-child"},
    {"{}accept the repetition", "needsRepeat", NULL},
    {"{}map it to ", "needsMapping", NULL},
    {"{} specify the input", "needsInput", NULL},
    {"{}with the correct input", "canMove", NULL},
    {"{}move with a new input", "canMove", NULL},
    {"{}skip unwanted signals", "canSkip", NULL},
    {"{}; start a connector", "isConnector", NULL},
    {"{}until the limit is resumed", "paused", NULL},
    {"{}to end the pause", "paused", NULL},
    {"{}the run is quarantined because", "incidentKind", "quarantine"},
    {"{}its child workflow {child} has not finished", NULL, NULL},
    {"{}an incident of the workflow {blockedWorkflow}: ", NULL, NULL},
    {"{} (task {selector})", NULL, NULL},
    {"{} does not fit its schema: {} must have '{missing}'; ", NULL, NULL},
    {"{}; the cluster version stays at {} because {versionHeldBy}", NULL, NULL},
};

/* Returns the text of a pattern up to its next capture. */
static struct bytes literal_at(const char *pattern)
{
    return bytes_of(pattern, strcspn(pattern, "{"));
}

/* Adds the captures to `reason` only if the whole pattern matches. */
static bool pattern_match(const char *pattern, struct bytes message, struct arena *arena,
                          struct reason *reason)
{
    struct reason captured = *reason;
    struct bytes literal = literal_at(pattern);
    if (message.size == 0 || !bytes_have_prefix(message, literal))
        return false;

    const uint8_t *at = message.data + literal.size, *end = message.data + message.size;
    for (pattern += literal.size; *pattern == '{'; pattern += literal.size) {
        const struct bytes key = bytes_of(pattern + 1, strcspn(pattern + 1, "}"));
        pattern += key.size + 2;
        literal = literal_at(pattern);

        const uint8_t *found =
            literal.size > 0 ? memmem(at, (size_t)(end - at), literal.data, literal.size) : end;
        if (found == NULL)
            return false;

        const char *name = key.size > 0 ? arena_string(arena, key) : NULL;
        if (name != NULL)
            captured =
                REASON_ADD(arena, captured, named_text(name, bytes_of(at, (size_t)(found - at))));
        at = found + literal.size;
    }

    *reason = captured;
    return true;
}

static struct reason clauses_add(struct reason reason, struct bytes message, struct arena *arena)
{
    for (size_t i = 0; i < sizeof clauses / sizeof clauses[0]; i++) {
        const char *key = clauses[i].key, *text = clauses[i].text;
        if (pattern_match(clauses[i].pattern, message, arena, &reason) && key != NULL)
            reason = REASON_ADD(arena, reason,
                                text != NULL ? named_string(key, text) : named_flag(key, true));
    }
    return reason;
}

struct reason legacy_reason(enum pawl_error error, struct bytes message, struct arena *arena)
{
    for (size_t i = 0; i < sizeof messages / sizeof messages[0]; i++) {
        struct reason reason = reason_from(messages[i].id);
        if (messages[i].error == error &&
            pattern_match(messages[i].pattern, message, arena, &reason))
            return clauses_add(reason, message, arena);
    }

    /* A held upgrade can cause an error with any code. */
    const struct reason held = clauses_add(REASON(CLUSTER_VERSION_TOO_LOW), message, arena);
    return reason_has(held, "versionHeldBy") ? held : NO_REASON;
}

struct bytes legacy_wait_values(struct bytes message, struct arena *arena)
{
    return clauses_add(NO_REASON, message, arena).values;
}

bool legacy_wait_names_type(struct bytes message, struct bytes type)
{
    for (size_t i = 0; i + type.size + 2 <= message.size; i++) {
        const uint8_t *at = message.data + i;
        if (at[0] == '\'' && at[type.size + 1] == '\'' &&
            bytes_equal(bytes_of(at + 1, type.size), type))
            return true;
    }
    return false;
}

struct bytes legacy_cause(const char *message)
{
    return bytes_of(message, strcspn(message, ";"));
}

const char *legacy_remedy(const char *message)
{
    const char *separator = strstr(message, "; ");
    return separator != NULL ? separator + 2 : NULL;
}

bool legacy_is_termination(struct bytes detail)
{
    return bytes_equal(detail, BYTES_LITERAL(LEGACY_TERMINATED));
}

bool legacy_is_superseded(struct bytes stopped_because)
{
    return stopped_because.size > 0 &&
           bytes_have_prefix(stopped_because, BYTES_LITERAL("superseded: "));
}

bool legacy_has_moved(struct bytes waiting_for)
{
    const struct bytes end = BYTES_LITERAL("at its new address");
    return waiting_for.size >= end.size &&
           bytes_equal(bytes_of(waiting_for.data + waiting_for.size - end.size, end.size), end);
}

struct bytes legacy_compensation_count(struct bytes detail)
{
    const uint8_t *space = detail.size > 0 ? memchr(detail.data, ' ', detail.size) : NULL;
    return bytes_of(detail.data, space != NULL ? (size_t)(space - detail.data) : 0);
}
