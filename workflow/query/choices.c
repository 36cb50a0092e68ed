#include "workflow/query/choices.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "proto/reasons/doubts.h"
#include "proto/value/code_step.h"
#include "proto/value/counted.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/run/control/control.h"

enum { CHOICES_MAX = 14 };

struct choices {
    const struct repair_plan *plan;
    const struct wait *wait;
    struct repair list[CHOICES_MAX];
    uint32_t count;
    uint8_t accepted; /* ACCEPTS_... */
    bool is_turn;     /* the function of a workflow written as code has failed */
    char cause[17];   /* of the incident, as the list of incidents has it */
};

static bool needs_output(const struct repair *repair)
{
    return repair->needs != NULL && strcmp(repair->needs, "output") == 0;
}

static bool continues_run(const struct repair_plan *plan, const struct repair *repair)
{
    if (strcmp(repair->operation, "settle") == 0)
        return plan->token->undoing.is_on || needs_output(repair) ||
               (repair->uses_late_report && repair->effect == EFFECT_DONE);
    return strcmp(repair->operation, "retry") == 0 || strcmp(repair->operation, "skip") == 0 ||
           strcmp(repair->operation, "move") == 0;
}

static void repair_pack(struct buffer *out, const struct repair *repair, bool renews_deadline)
{
    const struct counted whole = counted_map(out);
    pack_pair_string(out, "operation", bytes_string(repair->operation));
    pack_pair_string(out, "when", bytes_string(repair->when));
    pack_optional_string(out, "needs", bytes_string(repair->needs));
    pack_optional_string(out, "cause", bytes_string(repair->cause));

    pack_text(out, "request");
    const struct counted request = counted_map(out);
    pack_optional_string(out, "effect", bytes_string(step_effect_name(repair->effect)));
    pack_optional_string(out, "key", repair->key);
    pack_optional_string(out, "task", repair->task);
    pack_optional_unsigned(out, "incident", repair->incident);
    pack_optional_flag(out, "newKey", repair->renews_key);
    pack_optional_flag(out, "acceptArguments", repair->accepts_arguments);
    pack_optional_flag(out, "accept", repair->accepts_doubt);
    pack_optional_flag(out, "always", repair->accepts_always);
    pack_optional_flag(out, "lateReport", repair->uses_late_report);
    pack_optional_flag(out, "renewDeadline", renews_deadline);
    counted_close(request);
    counted_close(whole);
}

void repairs_pack(const struct repair_plan *plan, const char *name, const struct repair *repairs,
                  uint32_t count, enum continuing continuing)
{
    struct buffer *out = plan->adviser->query->scratch;
    pack_text(out, name);
    const struct counted list = counted_array(out);
    for (uint32_t i = 0; i < count; i++) {
        struct repair repair = repairs[i];

        /* Without the result, the answer to a question only records the fact. */
        if (continuing == CONTINUING_OMITTED && needs_output(&repair) &&
            strcmp(repair.when, "happened") == 0)
            repair.needs = NULL;

        const bool needs_renewal = continuing != CONTINUING_PLAIN && continues_run(plan, &repair);
        if (!needs_renewal || continuing == CONTINUING_RENEWS)
            repair_pack(out, &repair, needs_renewal);
    }
    counted_close(list);
}

/* Only the first of several equal operations counts, unless the cause is in doubt. */
static void add(struct choices *choices, struct repair repair)
{
    for (uint32_t i = 0;
         i < choices->count && repair.effect == EFFECT_UNSTATED && !repair.accepts_doubt; i++)
        if (strcmp(choices->list[i].operation, repair.operation) == 0 &&
            strcmp(choices->list[i].when, "earlier-runtime") != 0 &&
            choices->list[i].renews_key == repair.renews_key &&
            choices->list[i].accepts_arguments == repair.accepts_arguments)
            return;

    assert(choices->count < CHOICES_MAX);
    repair.when = repair.when != NULL ? repair.when : "always";
    choices->list[choices->count++] = repair;
}

/* Naming its task instead of the incident would accept a second effect. */
static void retry_add(struct choices *choices, const char *when, bool renews_key)
{
    add(choices, (struct repair){.operation = "retry",
                                 .when = when,
                                 .incident = choices->wait->incident,
                                 .renews_key = renews_key});
}

static enum pawl_error probe(const struct choices *choices, struct msg_control control,
                             bool *is_accepted_out)
{
    const struct adviser *adviser = choices->plan->adviser;
    struct query *query = adviser->query;
    struct control_probe result = {.is_rejected = true};
    control.run = adviser->run->id;
    control.incident = control.key.size == 0 ? choices->wait->incident : 0;

    /* However many operations a function has, only one branch takes its turns. */
    if (choices->is_turn || adviser->run->row.tokens.count <= PROBED_BRANCHES_MAX)
        TRY(wf_control_probe(query->engine, &query->rows, query->level, query->scratch, &control,
                             &result));
    *is_accepted_out = !result.is_rejected;
    return PAWL_OK;
}

/* The advice has tried the operations of a failed task, but not those of a stopped branch. */
static enum pawl_error accepted_find(struct choices *choices)
{
    const struct token_row *token = choices->plan->token;
    const enum wait_help help = choices->wait->help;
    bool can_skip = help == HELP_SKIP || help == HELP_UNDO;
    if (!can_skip && branch_state_of(token).tag == BRANCH_STOPPED)
        TRY(probe(choices, (struct msg_control){.act = CONTROL_SKIP}, &can_skip));

    choices->accepted = choices->wait->accepted;
    if (can_skip)
        choices->accepted |= ACCEPTS_SKIP;
    if (help == HELP_SKIP || help == HELP_MOVE)
        choices->accepted |= ACCEPTS_RETRY;
    if (help != HELP_OTHER && !token->undoing.is_on)
        choices->accepted |= ACCEPTS_CANCEL;
    return PAWL_OK;
}

/* ---- the groups of choices, best first ---- */

/* A reported result can be of no use to the next task or the compensation. */
static enum pawl_error reported_add(struct choices *choices)
{
    const struct repair *repair = &choices->plan->reported;
    const struct msg_control settle = {.act = CONTROL_SETTLE,
                                       .effect = (uint8_t)repair->effect,
                                       .key = repair->key,
                                       .uses_late_report = true};
    bool is_accepted = repair->operation != NULL;
    if (is_accepted && choices->plan->adviser->run->row.tokens.count <= PROBED_BRANCHES_MAX)
        TRY(probe(choices, settle, &is_accepted));
    if (is_accepted)
        add(choices, *repair);
    return PAWL_OK;
}

/* The safe repairs that need no correction. */
static void direct_add(struct choices *choices)
{
    const struct repair_plan *plan = choices->plan;
    if (plan->lacks_result && choices->wait->effect == EFFECT_UNSTATED)
        add(choices, (struct repair){.operation = "settle",
                                     .needs = "output",
                                     .effect = EFFECT_DONE,
                                     .incident = choices->wait->incident});

    for (uint32_t i = 0; i < plan->repair_count; i++) {
        struct repair repair = plan->repairs[i];
        if (plan->lacks_result && repair.effect == EFFECT_DONE)
            repair.needs = "output";
        if (strcmp(repair.when, "corrected") != 0)
            add(choices, repair);
    }
}

/* A worker that has ruled out another attempt, as for a service without idempotency keys, would
 * only fail the step again. */
static enum pawl_error repetition_add(struct choices *choices)
{
    const struct adviser *adviser = choices->plan->adviser;
    const struct run_row *row = &adviser->run->row;
    const struct kept_error kept = branch_kept_error(choices->plan->token);
    const bool is_code = adviser->definition->is_code; /* whose uncaught errors are all final */
    if ((choices->accepted & ACCEPTS_RETRY) == 0 || choices->wait->help == HELP_NAMED ||
        (kept.is_final && !is_code))
        return PAWL_OK;

    if (row->status == RUN_FAULTED || kept.is_final) { /* only the error itself can tell */
        const uint32_t number = row->status == RUN_FAULTED ? row->result : kept.value;
        struct bytes error;
        struct problem problem;
        TRY(query_value(adviser->query, adviser->run->id, &row->values, number, &error));
        problem_unpack(error, &problem);
        if (problem_is(problem.type, PROBLEM_OUTCOME_UNKNOWN))
            return PAWL_OK;
    }
    retry_add(choices, "repeatable", false);
    return PAWL_OK;
}

static enum pawl_error corrections_add(struct choices *choices)
{
    const struct repair_plan *plan = choices->plan;
    const struct wait *wait = choices->wait;
    struct wait at = {.place = wait->place};
    if (plan->repair_count == 0) /* no retry could follow */
        return PAWL_OK;
    if (at.place.size == 0 && plan->adviser->run->row.tokens.count > 1)
        TRY(advice_place_set(plan->adviser, plan->token, wait->task, &at));

    add(choices, (struct repair){
                     .operation = "set", .when = "wrong-data", .needs = "input", .task = at.place});
    if (!plan->adviser->definition->is_code && !plan->token->undoing.is_on)
        add(choices, (struct repair){
                         .operation = "migrate", .when = "wrong-definition", .needs = "version"});
    retry_add(choices, "corrected", false);
    for (uint32_t i = 0; i < plan->repair_count; i++)
        if (plan->repairs[i].renews_key)
            add(choices, plan->repairs[i]);

    bool takes_new_key = false;
    if (plan->token->replaced_key.size > 0)
        TRY(probe(choices, (struct msg_control){.act = CONTROL_RETRY, .renews_key = true},
                  &takes_new_key));
    if (takes_new_key)
        retry_add(choices, "corrected", true);
    return PAWL_OK;
}

static enum pawl_error acceptance_add(struct choices *choices)
{
    bool can_accept = false;
    if (choices->plan->adviser->definition->is_code)
        TRY(probe(choices, (struct msg_control){.act = CONTROL_RETRY, .accepts_arguments = true},
                  &can_accept));
    if (can_accept)
        add(choices, (struct repair){.operation = "retry",
                                     .when = "intended-change",
                                     .incident = choices->wait->incident,
                                     .accepts_arguments = true});
    return PAWL_OK;
}

static void answers_add(struct choices *choices)
{
    const struct doubt doubt = doubt_unpack(choices->wait->doubt);
    const enum doubt_answer answer =
        doubt.check != DOUBT_NONE ? doubt_rule(doubt.check)->answer : DOUBT_ANSWER_NEVER;
    struct repair repair = {.operation = "retry",
                            .when = "right-value",
                            .incident = choices->wait->incident,
                            .accepts_doubt = true};
    if (answer >= DOUBT_ANSWER_ONCE)
        add(choices, repair);

    repair.when = "always-right";
    repair.accepts_always = true;
    if (answer == DOUBT_ANSWER_ALWAYS)
        add(choices, repair);
}

/* A skip would drop the compensation of a step that may have happened, so `settle` comes first. */
static void exits_add(struct choices *choices, bool may_have_effect)
{
    const struct wait *wait = choices->wait;
    const bool is_compensating = choices->plan->token->undoing.is_on;
    const bool may_skip = !may_have_effect || (is_compensating && wait->effect == EFFECT_DONE);

    if ((choices->accepted & ACCEPTS_SKIP) != 0 && may_skip && !choices->is_turn)
        add(choices,
            (struct repair){.operation = "skip", .task = wait->place, .incident = wait->incident});
    if ((choices->accepted & ACCEPTS_MOVE) != 0)
        add(choices, (struct repair){.operation = "move", .needs = "task"});

    /* A second cancel does not end a clean-up, and giving up would stop the timer that does. */
    const struct code_row *code = run_code(&choices->plan->adviser->run->row);
    if (code != NULL && code->phase == CODE_CLEANING_UP)
        return;

    if ((choices->accepted & ACCEPTS_CANCEL) != 0 && !choices->plan->adviser->omits_cancel)
        add(choices, (struct repair){.operation = "cancel"});
    if (branch_state_of(choices->plan->token).tag == BRANCH_FAILED && !may_have_effect)
        add(choices, (struct repair){.operation = "give-up",
                                     .incident = wait->incident,
                                     .cause = choices->cause});
}

static enum pawl_error cause_find(struct choices *choices)
{
    struct query *query = choices->plan->adviser->query;
    const struct query_run *run = choices->plan->adviser->run;
    if (choices->wait->incident == 0)
        return PAWL_OK;

    struct incident_row incident;
    TRY(changes_get_row(&query->rows, TABLE_INCIDENT,
                        key_run_number(query->arena, run->id, choices->wait->incident),
                        &schema_incident_row, &incident));
    snprintf(choices->cause, sizeof choices->cause, "%016" PRIx64,
             incident_cause(run->row.definition, &incident));
    return PAWL_OK;
}

/* Returns whether the way forward depends on the history, or on another run. */
static bool needs_sentence(const struct repair_plan *plan)
{
    const enum wait_help help = plan->wait->help;
    const enum doubt_check check = doubt_unpack(plan->wait->doubt).check;
    if (doubt_is_about_kept_work(check) || doubt_is_about_result(check))
        return false;
    if (plan->repair_count == 0)
        return help != HELP_OTHER && help != HELP_RAISE && help != HELP_GIVEN_UP;
    return help == HELP_TRY && plan->repair_count == 1;
}

/* A late report of success has a result, with which the child would continue. */
static enum pawl_error given_up_add(struct choices *choices)
{
    if (choices->plan->reported.effect == EFFECT_NONE)
        TRY(reported_add(choices));
    direct_add(choices);
    if ((choices->wait->accepted & ACCEPTS_CANCEL) != 0 && !choices->plan->adviser->omits_cancel)
        add(choices, (struct repair){.operation = "cancel"});
    return PAWL_OK;
}

static enum pawl_error all_add(struct choices *choices)
{
    const struct repair_plan *plan = choices->plan;
    const struct wait *wait = choices->wait;
    choices->is_turn = step_is_turn(&plan->adviser->run->row, &plan->token->awaited) ||
                       (plan->adviser->definition->is_code && plan->token->task == CODE_TURN) ||
                       bytes_equal(wait->task, BYTES_LITERAL(CODE_STEP_PATH));
    const bool may_have_effect = !choices->is_turn && !wait->is_harmless &&
                                 (wait->effect == EFFECT_UNKNOWN || wait->effect == EFFECT_DONE);
    TRY(accepted_find(choices));
    TRY(cause_find(choices));

    if (doubt_unpack(wait->doubt).check == DOUBT_USED_EVENT) {
        retry_add(choices, "not-meant", false);
        answers_add(choices);
        exits_add(choices, may_have_effect);
        return PAWL_OK;
    }

    if (wait_has_runtime_change(wait)) {
        choices->accepted &= (uint8_t)~ACCEPTS_SKIP;
        retry_add(choices, "earlier-runtime", false);
    }

    /* If a runtime has reordered steps, accepting their arguments would repeat one of them. */
    if (wait_has_certain_runtime_change(wait)) {
        exits_add(choices, may_have_effect);
        return PAWL_OK;
    }

    if (choices->is_turn || wait_has_runtime_change(wait)) {
        retry_add(choices, "corrected-code", false);
    } else {
        TRY(reported_add(choices));
        direct_add(choices);
        if (wait->effect == EFFECT_UNKNOWN && !wait->is_harmless)
            TRY(repetition_add(choices));
        if (!may_have_effect)
            TRY(corrections_add(choices));
    }
    TRY(acceptance_add(choices));
    answers_add(choices);
    exits_add(choices, may_have_effect);
    return PAWL_OK;
}

enum pawl_error choices_find(const struct repair_plan *plan)
{
    struct query *query = plan->adviser->query;
    struct wait *wait = plan->wait;
    if (plan->token == NULL || needs_sentence(plan))
        return PAWL_OK;

    struct choices choices = {.plan = plan, .wait = wait};
    TRY(wait->help == HELP_GIVEN_UP ? given_up_add(&choices) : all_add(&choices));
    if (choices.count == 0)
        return PAWL_OK;

    const size_t begin = query->scratch->size;
    repairs_pack(plan, "choices", choices.list, choices.count, CONTINUING_PLAIN);
    TRY(query_answer_take(query, begin, &wait->choices));
    if (wait->overdue_us == 0)
        return PAWL_OK;

    repairs_pack(plan, "choices", choices.list, choices.count, CONTINUING_RENEWS);
    return query_answer_take(query, begin, &wait->overdue_choices);
}
