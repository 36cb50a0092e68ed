#include "workflow/run/throttle/verdict.h"

#include "workflow/run/decision/timer_rows.h"

enum { COST_MIN = 1000 }; /* microseconds: a step takes something */
#define COST_MAX ((uint64_t)3600 * 1000000)

/* ---- what has become of a step ---- */

/* Whoever refuses what he is asked works. */
static bool is_refusal(const struct problem *problem)
{
    return problem->status >= 400 && problem->status < 500 && problem->status != 408 &&
           problem->status != 429;
}

static bool counts(const struct breaker_rule *rule, const struct problem *problem)
{
    const struct bytes *types = rule->errors.elements;
    if (rule->errors.count == 0)
        return !is_refusal(problem);
    for (size_t i = 0; i < rule->errors.count; i++)
        if (bytes_equal(types[i], problem->type))
            return true;
    return false;
}

/* What this decision says of it; *problem_out is filled of one that failed. */
static enum gate_verdict verdict_of(const struct decide *decide, const struct step_row *step,
                                    struct problem *problem_out)
{
    const struct command *command = decide->command;
    *problem_out = problem_of(PROBLEM_TIMEOUT);
    if (command->kind == CMD_STEP_REPORT && fence_equal(&command->report.fence, &step->fence)) {
        if (command->report.outcome == REPORT_FAILED)
            *problem_out = decide->fault.problem;
        if (command->report.outcome == REPORT_DETACHED)
            return GATE_GOOD;
        return command->report.outcome == REPORT_COMPLETED ? GATE_GOOD
               : command->report.outcome == REPORT_FAILED  ? GATE_BAD
                                                           : GATE_UNKNOWN;
    }
    if (command->kind == CMD_LEASE_LOST && fence_equal(&command->lease.fence, &step->fence))
        return command->lease.is_unbegun || command->lease.is_injected ? GATE_UNKNOWN : GATE_BAD;
    const bool is_late =
        step_deadline_us(step) != 0 && step_deadline_us(step) <= decide->context->now_us;
    return command->kind == CMD_TIMER_FIRE && is_late ? GATE_BAD : GATE_UNKNOWN;
}

/* ---- its gates ---- */

struct hearing {
    struct queues queues;
    struct queued queued;
    struct gate_lane lane;
    struct gate_rule rule; /* of its key */
    uint32_t weight;
    bool was_shut;
};

/* queues and queued are given. */
static enum pawl_error hearing_begin(struct decide *decide, struct hearing *hearing)
{
    const struct bytes key = hearing->queued.key;
    const struct gate_lane *lane = &hearing->lane;
    hearing->rule = limit_rule_of(&hearing->queues.limit, key, &hearing->weight);
    TRY(wf_lane_get(decide, &hearing->queues, key, &hearing->lane));
    hearing->was_shut = wf_queues_room(decide, &hearing->queues).count == 0 ||
                        (lane->is_waiting && lane->place != LANE_TURN && key.size > 0);
    return PAWL_OK;
}

/* queued is given. */
static enum pawl_error hearing_open(struct decide *decide, const struct run *run,
                                    const struct step_row *step, struct hearing *hearing,
                                    bool *is_limited_out)
{
    TRY(wf_queues_of(decide, run, step, &hearing->queues, is_limited_out));
    return *is_limited_out ? hearing_begin(decide, hearing) : PAWL_OK;
}

/* True: its breaker has opened. */
static bool gate_hear(struct decide *decide, const struct gate_rule *rule, struct gate *gate,
                      struct gate_call call, const struct problem *problem)
{
    const uint64_t opened_us = gate->opened_us;
    if (call.verdict == GATE_BAD) {
        call.error = problem->type;
        call.verdict = counts(&rule->breaker, problem) ? GATE_BAD : GATE_GOOD;
    }
    gate_end(rule, gate, &call, decide->context->now_us);
    decide->decision->opened_count += gate->opened_us != opened_us;
    return gate->opened_us != opened_us;
}

/* A probe that fails has taken a whole wait from all keys, and its own pays for that: else the one
 * that fails fastest would have every probe. */
static void type_hear(struct decide *decide, struct hearing *hearing, struct gate_call call,
                      const struct problem *problem)
{
    struct queues *queues = &hearing->queues;
    call.is_probe = hearing->queued.is_probe;
    if (hearing->queued.is_slow)
        call.verdict = GATE_UNKNOWN;
    if (gate_hear(decide, &queues->limit.whole, &queues->whole.gate, call, problem) &&
        call.is_probe)
        hearing->lane.turn += queues->limit.whole.breaker.wait_us;
}

static void key_hear(struct decide *decide, struct hearing *hearing, struct gate_call call,
                     const struct problem *problem)
{
    call.is_probe = hearing->queued.is_probe_of_key;
    if (hearing->queued.is_slow_of_key)
        call.verdict = GATE_UNKNOWN;
    if (hearing->queued.key.size > 0)
        (void)gate_hear(decide, &hearing->rule, &hearing->lane.gate, call, problem);
}

/* What was taken to be its cost is put right. */
static void turn_correct(struct hearing *hearing, uint64_t now_us)
{
    const struct queued *queued = &hearing->queued;
    struct gate_lane *lane = &hearing->lane, *whole = &hearing->queues.whole;
    uint64_t took_us = now_us > queued->out_us ? now_us - queued->out_us : 0;
    took_us = took_us < COST_MIN ? COST_MIN : took_us < COST_MAX ? took_us : COST_MAX;
    lane->took_us = took_us;
    lane->turn += WF_MUTANT(TURN_UNPAID) ? 0 : took_us / hearing->weight;
    lane->turn -= queued->cost < lane->turn ? queued->cost : lane->turn;
    whole->took_us =
        took_us < 2 * whole->took_us + COST_MIN ? took_us : 2 * whole->took_us + COST_MIN;
}

/* The gates are written; who waits behind them fails, or may leave. */
static enum pawl_error hearing_close(struct decide *decide, struct hearing *hearing)
{
    const uint64_t now_us = decide->context->now_us;
    const struct queues *queues = &hearing->queues;
    const struct bytes key = hearing->queued.key;
    if (hearing->queued.cost > 0 || key.size > 0)
        TRY(wf_lane_settle(decide, queues, key, &hearing->lane));
    TRY(wf_queues_put(decide, queues));
    if (queues->whole.gate.opened_us == now_us)
        TRY(wf_queue_shed_if_any(decide, key_ready_prefix(decide->arena, queues->type)));
    else if (hearing->lane.gate.opened_us == now_us)
        TRY(wf_queue_shed_if_any(decide, key_ready_queue(decide->arena, queues->type, key)));
    const struct gate_room room = wf_queues_room(decide, queues);
    return hearing->was_shut && queues->whole.is_waiting ? wf_queues_readied(decide, queues, &room)
                                                         : PAWL_OK;
}

static enum pawl_error verdict_give(struct decide *decide, const struct run *run,
                                    struct step_row *step, bool is_revoked)
{
    struct hearing hearing;
    struct problem problem;
    bool is_limited;
    if (step->queued.size == 0)
        return PAWL_OK;
    TRY(wf_queued_read(decide, step, &hearing.queued));
    TRY(wf_timer_clear(decide, run, &hearing.queued.slow_us, &hearing.queued.slow_timer));
    step->queued = bytes_of(NULL, 0);
    if (WF_MUTANT(GATE_UNTOLD) && decide->command->kind == CMD_LEASE_LOST)
        return PAWL_OK;
    TRY(hearing_open(decide, run, step, &hearing, &is_limited));
    if (!is_limited)
        return PAWL_OK;
    const struct gate_call call = {.out_us = hearing.queued.out_us,
                                   .goes_on = is_revoked,
                                   .verdict = (uint8_t)verdict_of(decide, step, &problem)};
    type_hear(decide, &hearing, call, &problem);
    key_hear(decide, &hearing, call, &problem);
    if (hearing.queued.cost > 0)
        turn_correct(&hearing, decide->context->now_us);
    hearing.queues.whole.gate.revoked += is_revoked;
    hearing.lane.gate.revoked += is_revoked && hearing.queued.key.size > 0;
    return hearing_close(decide, &hearing);
}

enum pawl_error wf_verdict_end(struct decide *decide, const struct run *run, struct step_row *step)
{
    return verdict_give(decide, run, step, false);
}

enum pawl_error wf_verdict_revoke(struct decide *decide, const struct run *run,
                                  struct step_row *step)
{
    return verdict_give(decide, run, step, !WF_MUTANT(REVOKED_LEAVES_GATE));
}

static void gate_release(struct gate *gate)
{
    gate->running -= gate->revoked > 0;
    gate->revoked -= gate->revoked > 0;
}

enum pawl_error wf_verdict_release(struct decide *decide, struct bytes type, struct bytes key,
                                   bool *was_limited_out)
{
    struct hearing hearing = {.queued = {.key = key}};
    TRY(wf_queues_get(decide, type, &hearing.queues, was_limited_out));
    if (!*was_limited_out)
        return PAWL_OK;

    TRY(hearing_begin(decide, &hearing));
    *was_limited_out = hearing.queues.limit.whole.running > 0 || hearing.rule.running > 0;
    gate_release(&hearing.queues.whole.gate);
    gate_release(&hearing.lane.gate);
    return hearing_close(decide, &hearing);
}

/* ---- steps that take too long ---- */

struct patience { /* when it ends; 0: it does not, or has */
    uint64_t of_type_us, of_key_us;
};

static struct patience patience_of(const struct queues *queues, const struct queued *queued)
{
    uint32_t weight;
    const struct gate_rule rule = limit_rule_of(&queues->limit, queued->key, &weight);
    return (struct patience){queued->is_slow ? 0
                                             : gate_slow_us(&queues->limit.whole, queued->out_us),
                             queued->is_slow_of_key ? 0 : gate_slow_us(&rule, queued->out_us)};
}

enum pawl_error wf_verdict_expect(struct decide *decide, struct run *run,
                                  const struct queues *queues, struct queued *queued)
{
    const struct patience ends = patience_of(queues, queued);
    const bool is_of_key =
        ends.of_type_us == 0 || (ends.of_key_us != 0 && ends.of_key_us < ends.of_type_us);
    queued->slow_us = is_of_key ? ends.of_key_us : ends.of_type_us;
    if (queued->slow_us == 0)
        return PAWL_OK;
    return wf_timer_set(decide, run, TIMER_ATTEMPT, queued->slow_us, &queued->slow_timer);
}

static enum pawl_error slow_hear(struct decide *decide, struct run *run, struct hearing *hearing)
{
    const uint64_t now_us = decide->context->now_us;
    struct queued *queued = &hearing->queued;
    const struct patience ends = patience_of(&hearing->queues, queued);
    const struct gate_call call = {.out_us = queued->out_us, .goes_on = true, .verdict = GATE_GOOD};
    if (ends.of_type_us != 0 && ends.of_type_us <= now_us) {
        type_hear(decide, hearing, call, NULL);
        queued->is_slow = true;
        queued->is_probe = false;
    }
    if (ends.of_key_us != 0 && ends.of_key_us <= now_us) {
        key_hear(decide, hearing, call, NULL);
        queued->is_slow_of_key = true;
        queued->is_probe_of_key = false;
    }
    TRY(hearing_close(decide, hearing));
    return wf_verdict_expect(decide, run, &hearing->queues, queued);
}

enum pawl_error wf_verdict_slow(struct decide *decide, struct run *run, struct step_row *step,
                                uint32_t timer, bool *is_found_out)
{
    struct hearing hearing;
    bool is_limited;
    TRY(wf_queued_read(decide, step, &hearing.queued));
    *is_found_out = hearing.queued.slow_timer == timer;
    if (!*is_found_out)
        return PAWL_OK;
    hearing.queued.slow_timer = 0;
    TRY(hearing_open(decide, run, step, &hearing, &is_limited));
    if (is_limited)
        TRY(slow_hear(decide, run, &hearing));
    return wf_queued_put(decide, &hearing.queued, step);
}
