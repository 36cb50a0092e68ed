/* What the handler of a step does, attempt by attempt. */
#include "proto/messages/remote_messages.h"
#include "tests/sim/actors/workload.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/run_limits/run_limits.h"
#include "tests/workflow/ledger/effects.h"

static uint32_t duration_us(struct random *random, struct bytes type)
{
    if (bytes_equal(type, BYTES_LITERAL("f.slow")))
        return (uint32_t)random_between(random, 200000, 4000000);
    if (bytes_equal(type, BYTES_LITERAL(SIM_METERED_TYPE))) /* some exceed their timeout */
        return (uint32_t)random_between(random, 50000, 1600000);
    return (uint32_t)random_between(random, 500, random_chance(random, 100000) ? 3000000 : 300000);
}

/* The effect changes from attempt to attempt, and is always true. Only the steps of families, which
 * the ledger alone judges, fail after they were accepted. */
static enum step_effect effect_draw(struct random *random, const struct step_script *script,
                                    const struct msg_handout *handout)
{
    const uint64_t kind = (random_below(random, 6) + handout->attempt) % 6;
    const bool is_of_family = bytes_equal(handout->type, BYTES_LITERAL(EFFECT_APPLY)) &&
                              value_map_part(handout->input, BYTES_LITERAL("work")).size > 0;
    if (kind < 2)
        return EFFECT_UNSTATED;
    if (script->is_undeliverable || (kind == 2 && is_of_family))
        return EFFECT_DONE;
    return kind == 3 || script->performs_early ? EFFECT_UNKNOWN : EFFECT_NONE;
}

struct step_script step_script_of(const struct random *root, const struct plan *plan,
                                  const struct msg_handout *handout)
{
    struct random random = random_fork_named(root, handout->idempotency_key);
    const bool is_undo = bytes_have_prefix(handout->type, BYTES_LITERAL("undo."));
    const uint32_t faults =
        random_chance(&random, 250000) ? (uint32_t)random_between(&random, 1, 5) : 0;
    const bool is_final = random_chance(&random, 200000) && !is_undo;
    struct step_script script = {.outcome = REPORT_COMPLETED};
    for (uint32_t i = 0; i < handout->attempt % 64; i++)
        script.duration_us = duration_us(&random, handout->type);
    if (plan->is_enabled[FAULT_STEP_FAULT] && handout->attempt <= (is_undo ? faults / 2 : faults))
        script.outcome = REPORT_FAILED;
    if (plan->is_enabled[FAULT_STEP_FAULT_FINAL] && is_final && handout->attempt == faults + 1) {
        script.outcome = REPORT_FAILED;
        script.is_final = true;
    }
    if (script.outcome == REPORT_COMPLETED &&
        value_map_is_true(handout->input, BYTES_LITERAL("undeliverable"))) {
        script.outcome = REPORT_FAILED;
        script.is_undeliverable = script.is_final = true;
    }
    script.performs_early = random_chance(&random, 500000);
    script.effect = (uint8_t)effect_draw(&random, &script, handout);
    return script;
}

struct msg_fault step_script_fault(const struct step_script *script)
{
    if (script->is_undeliverable)
        return (struct msg_fault){.title = BYTES_LITERAL(REPORT_UNDELIVERABLE),
                                  .is_final = true,
                                  .effect = script->effect};
    return (struct msg_fault){.type = BYTES_LITERAL("communication"),
                              .title = BYTES_LITERAL("no luck"),
                              .is_final = script->is_final,
                              .effect = script->effect};
}

bool step_draw_detached(struct random *random, const struct plan *plan, struct bytes type)
{
    return plan->has_detached_steps && random_chance(random, 400000) &&
           !bytes_have_prefix(type, BYTES_LITERAL("undo.")) &&
           !bytes_equal(type, BYTES_LITERAL(SIM_QUICK_TYPE)) &&
           !bytes_equal(type, BYTES_LITERAL("asyncapi")) && !functions_is_turn(type);
}

/* A later attempt sends an outcome of its own, so one that came between attempts is dropped. */
bool step_outcome_is_settled(enum pawl_error error)
{
    return error == PAWL_OK || error == PAWL_E_STALE || error == PAWL_E_NOT_FOUND ||
           error == PAWL_E_BETWEEN_ATTEMPTS;
}
