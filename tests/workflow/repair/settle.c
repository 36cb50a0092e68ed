/* Brings the runs of a scenario to an end, with workers that no longer fail. */
#include "tests/workflow/repair/scenario.h"

enum { CLEANUP_ROUNDS_MAX = 2000, RECOVERY_ROUNDS = 150 };

/* A child cannot be compensated after it was terminated, or after a fork took over from it.
 * Neither can a step whose compensation needs a missing result, or one whose unknown outcome
 * another run lists. */
static bool incident_resolve(struct scenario *scenario, struct id128 run, uint32_t incident)
{
    const struct incident_row row = inspect_incident(&scenario->world, run, incident);
    const char *detail = arena_string(&scenario->world.lasting, row.detail);
    repair_arguments_set(scenario, run, row);
    const bool is_hopeless =
        strstr(detail, "was terminated") != NULL || strstr(detail, "goes on with what") != NULL ||
        strstr(detail, "the result") != NULL || strstr(detail, "was forked") != NULL;
    struct msg_control control = {
        .run = run, .act = is_hopeless ? CONTROL_SKIP : CONTROL_RETRY, .incident = incident};
    control.accepts_doubt = row.doubt.size > 0; /* the books expect the refund of earlier work */
    if (repair_control(scenario, control))
        return true;

    /* Only a statement decides about a committing step. */
    const char *key = strstr(detail, "under the key ");
    if (key != NULL && strstr(detail, "'" EFFECT_FINAL_TASK) != NULL) {
        key += strlen("under the key ");
        control.act = CONTROL_SETTLE;
        control.effect = books_look_up(&scenario->books, bytes_of(key, strcspn(key, ";")))
                             ? EFFECT_DONE
                             : EFFECT_NONE;
        return repair_control(scenario, control);
    }

    /* A partly done function has no result, and only the retry shows whether it needs one. */
    control.act = CONTROL_SKIP;
    return strstr(detail, "only in part") != NULL && repair_control(scenario, control);
}

/* Returns whether a command was accepted. */
static bool run_cancel(struct scenario *scenario, struct id128 run)
{
    const struct run_row row = inspect_run(&scenario->world, run);
    const struct token_row *token = row.tokens.elements;
    if (row.tokens.count == 0)
        return false;
    if (row.is_quarantined)
        return repair_control(scenario, (struct msg_control){.run = run, .act = CONTROL_RETRY});
    const bool is_ending = token->undoing.is_for_cancel || token->undoing.is_for_fault;
    if (is_ending && token->incident != 0)
        return incident_resolve(scenario, run, token->incident);
    if (is_ending || row.is_cancelling ? !row.is_held : row.parent.depth > 0)
        return false;
    return repair_control(scenario, (struct msg_control){.run = run, .act = CONTROL_CANCEL});
}

/* Returns whether the run is open although a cancel should have reached it. None reaches a child
 * that an operator has continued, if an ancestor has completed or was terminated, or if a commit, a
 * skip or a fork has waived the child's compensation. */
static bool is_stuck(struct scenario *scenario, struct id128 run)
{
    struct run_row row = inspect_run(&scenario->world, run);
    if (!run_status_is_open(row.status) || books_is_child_waived(&scenario->books, run))
        return false;
    while (row.parent.depth > 0 && row.status != RUN_TERMINATED && row.status != RUN_COMPLETED)
        row = inspect_run(&scenario->world, row.parent.run);
    return row.status != RUN_TERMINATED && row.status != RUN_COMPLETED;
}

void repair_cancel_all(struct scenario *scenario)
{
    bool has_progress = true;
    for (int round = 0; has_progress && scenario->books.violation[0] == '\0'; round++) {
        if (round == CLEANUP_ROUNDS_MAX)
            repair_fail(scenario, "cancelling does not finish", "too many rounds");
        repair_dispatch(scenario);
        has_progress = repair_timer_fire(scenario, 0);
        const size_t first = repair_draw(scenario, scenario->run_count);
        for (size_t i = 0; i < scenario->run_count && !has_progress; i++)
            has_progress = run_cancel(scenario, scenario->runs[(first + i) % scenario->run_count]);
        has_progress = has_progress || repair_step_finish(scenario, false) ||
                       repair_timer_fire(scenario, NEAR_US);
    }
    repair_audit(scenario);
    for (size_t i = 0; i < scenario->run_count && scenario->run_count < RUNS_MAX; i++) {
        char id[37];
        id128_format(scenario->runs[i], id);
        if (is_stuck(scenario, scenario->runs[i]))
            repair_fail(scenario, "a cancelled family has an open run", id);
    }
    (void)books_are_settled(&scenario->books);
}

void repair_recover(struct scenario *scenario)
{
    for (int round = 0; round < RECOVERY_ROUNDS && scenario->books.violation[0] == '\0'; round++) {
        repair_dispatch(scenario);
        if (repair_timer_fire(scenario, 0) || repair_step_finish(scenario, false))
            continue;
        bool has_progress = false;
        for (size_t i = 0; i < scenario->run_count && !has_progress; i++)
            has_progress = repair_control(
                scenario, (struct msg_control){.run = scenario->runs[i], .act = CONTROL_RETRY});
        if (!has_progress && !repair_timer_fire(scenario, NEAR_US))
            break;
    }
    repair_audit(scenario);
}
