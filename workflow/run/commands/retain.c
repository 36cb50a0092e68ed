/* Rules for how long runs are kept that have ended. A run finds them when it ends; those that had
 * ended before are found beside the loop, and come here in pieces. */
#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/state/retention.h"

enum {
    RULES_MAX = 256, /* of one namespace */
    KEEP_S_MIN = 10, /* whoever waits for a result can ask for it */
};
#define KEEP_S_MAX ((uint64_t)100 * 366 * 86400)

static enum pawl_error wanted_check(struct decide *decide)
{
    const struct msg_retention *wanted = &decide->command->retention;
    struct pawl_diag *diag = &decide->decision->diag;
    if (wanted->keep_s != 0 && (wanted->keep_s < KEEP_S_MIN || wanted->keep_s > KEEP_S_MAX))
        return diag_fail(
            diag, PAWL_E_INVALID,
            "the retention period must be between ten seconds and 100 years, or forever");
    if (wanted->keep_failed_s == 0)
        return PAWL_OK;
    /* wf_retain_ended relies on this: it schedules every run for the end of the shorter period. */
    if (wanted->keep_failed_s != UINT64_MAX &&
        (wanted->keep_s == 0 || wanted->keep_failed_s < wanted->keep_s ||
         wanted->keep_failed_s > KEEP_S_MAX))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the period for failed runs must be between the retention period and 100 "
                         "years, or forever; nothing was changed");
    return PAWL_OK;
}

/* Returns the rule that applies to the definition unless retention is suspended, or no periods. */
static struct retention_rule rule_find(const struct list *list, struct bytes definition)
{
    const struct retention_rule *rules = list->elements;
    struct retention_rule usual = {};
    for (size_t i = 0; i < list->count; i++) {
        if (bytes_equal(rules[i].definition, definition))
            return rules[i];
        if (rules[i].definition.size == 0)
            usual = rules[i];
    }
    return usual;
}

/* A request that states no period for failed runs keeps theirs, unless the new one covers it. */
static uint64_t failed_period_s(const struct msg_retention *wanted, const struct list *before)
{
    const uint64_t former_s = rule_find(before, wanted->definition).keep_failed_s;
    if (wanted->keep_failed_s != 0 || wanted->keep_s == 0 || former_s < wanted->keep_s)
        return wanted->keep_failed_s;
    return former_s;
}

/* Whoever limits one definition relies on that deadline, which a suspension would ignore. A rule
 * may still grow, as it must before some suspensions end. */
static enum pawl_error suspension_check(struct decide *decide, const struct retention_row *row)
{
    const struct msg_retention *wanted = &decide->command->retention;
    const uint64_t former_us = rule_find(&row->rules, wanted->definition).keep_us;
    const bool is_shorter =
        wanted->keep_s != 0 && (former_us == 0 || wanted->keep_s * 1000000 < former_us);
    if (!row->is_suspended || wanted->is_removed || wanted->definition.size == 0 || !is_shorter ||
        decide->context->level < LEVEL_WHOLE_ERASURES)
        return PAWL_OK;
    return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                     "the namespace archives its workflows, so this rule would delete none; "
                     "nothing was changed; move the definition to another namespace, or stop "
                     "archiving and resume retention");
}

/* The rules with the one that is wanted, in its place or behind the others. */
static enum pawl_error rules_make(struct decide *decide, const struct list *before,
                                  struct list *rules_out)
{
    const struct msg_retention *wanted = &decide->command->retention;
    const struct retention_rule *old = before->elements;
    struct retention_rule *rules = arena_array(decide->arena, before->count + 1, sizeof *rules);
    size_t count = 0;
    for (size_t i = 0; i < before->count; i++)
        if (!bytes_equal(old[i].definition, wanted->definition))
            rules[count++] = old[i];
    if (!wanted->is_removed)
        rules[count++] = (struct retention_rule){.definition = wanted->definition,
                                                 .keep_us = wanted->keep_s * 1000000,
                                                 .keep_failed_s = failed_period_s(wanted, before)};
    if (count > RULES_MAX)
        return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                         "a namespace can have at most %d rules", RULES_MAX);
    *rules_out = (struct list){rules, count};
    return PAWL_OK;
}

static enum pawl_error row_change(struct decide *decide, struct bytes namespace_name,
                                  struct retention_row *row)
{
    const enum retention_change change = decide->command->retention.change;
    const bool suspends = change == RETENTION_SUSPEND;
    const char *reason = "";
    if (change == RETENTION_RULE) {
        TRY(suspension_check(decide, row));
        TRY(rules_make(decide, &row->rules, &row->rules));
    } else if (row->is_suspended != suspends) {
        row->is_suspended = suspends;
        reason = suspends ? "suspended" : "resumed";
    } else {
        return PAWL_OK; /* a timer may repeat the request */
    }

    /* Runs lose their expiry during a suspension, so resuming visits them as a new rule does. */
    row->set_us = decide->context->now_us;
    row->seen = (struct id128){{0}};
    row->is_in_force = row->is_suspended;
    return wf_audit_with_reason(decide, namespace_name, "retention-changed", namespace_name,
                                bytes_string(reason));
}

enum pawl_error wf_retain(struct decide *decide)
{
    struct retention_row row;
    struct bytes namespace_name = decide->command->retention.namespace_name;
    bool is_answered;
    if (namespace_name.size == 0)
        namespace_name = BYTES_LITERAL("default");
    TRY(wf_permit(decide, namespace_name));
    TRY(wanted_check(decide));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK; /* others may have changed the rules since */
    TRY(wf_retention_get(decide, namespace_name, &row));
    TRY(row_change(decide, namespace_name, &row));
    const size_t begin = decide->scratch->size;
    wf_retention_pack(decide->scratch, namespace_name, &row);
    TRY(wf_scratch_take(decide, begin, &decide->decision->answer));
    TRY(changes_put_row(&decide->changes, TABLE_RETENTION,
                        arena_copy(decide->arena, namespace_name), &schema_retention_row, &row,
                        false));
    return wf_request_answer_keep(decide);
}

enum pawl_error wf_retain_ended(struct decide *decide)
{
    const struct ended *ended = &decide->command->ended;
    const struct ended_run *runs = ended->runs.elements;
    struct retention_row row;
    TRY(wf_retention_get(decide, ended->namespace_name, &row));
    if (row.set_us != ended->set_us || row.is_in_force)
        return PAWL_OK; /* other rules apply now, from the first run on */
    for (size_t i = 0; i < ended->runs.count; i++)
        TRY(wf_expiry_put(decide, runs[i].run,
                          wf_retention_ends_us(&row, runs[i].definition, runs[i].ended_us)));
    row.seen = ended->is_last ? (struct id128){{0}} : ended->seen;
    row.is_in_force = ended->is_last;
    return changes_put_row(&decide->changes, TABLE_RETENTION,
                           arena_copy(decide->arena, ended->namespace_name), &schema_retention_row,
                           &row, false);
}
