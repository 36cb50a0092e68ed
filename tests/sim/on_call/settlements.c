#include "tests/sim/on_call/settlements.h"

#include <assert.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/check/cluster/reads.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/state.h"

typedef unsigned long long ull;

static const struct settled_run *settled_find(const struct settlements *settlements,
                                              struct id128 run)
{
    for (size_t i = 0; i < settlements->count; i++)
        if (id128_equal(settlements->runs[i].run, run))
            return &settlements->runs[i];
    return NULL;
}

static bool lists_a_step(struct sim *sim, uint64_t index, struct id128 run)
{
    const struct msg_target target = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE), .run = run};
    struct buffer body = {0};
    struct bytes shown;
    codec_encode(&schema_target, &target, &body);
    const enum pawl_error error = reads_ask(sim, index, REQUEST_SHOW, buffer_bytes(&body), &shown);
    buffer_done(&body);

    assert(error == PAWL_OK);
    return node_elements_of(value_map_part(shown, BYTES_LITERAL("unknownSteps"))).left > 0;
}

static void settlement_add(struct sim *sim, uint64_t index, struct id128 run,
                           const struct journal_event *event)
{
    struct settlements *settlements = &sim->settlements;
    const char *fault = NULL;
    if (settled_find(settlements, run) != NULL)
        fault = "for the second time";
    else if (!lists_a_step(sim, index - 1, run))
        fault = "that was not listed";
    else if (lists_a_step(sim, index, run))
        fault = "that stays listed";
    if (fault != NULL) {
        sim_fail(sim, "P22", "entry %llu settles a step %s", (ull)index, fault);
        return;
    }

    assert(settlements->count < SETTLED_RUNS_MAX);
    settlements->runs[settlements->count++] = (struct settled_run){
        run, step_effect_parse(value_map_string(event->value, BYTES_LITERAL("effect"))), index};
    totals_count(&sim->totals, TOTAL_SETTLEMENTS);
}

void settlements_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {0};
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct journal_record record;
        if (write->table != TABLE_JOURNAL || write->is_deleted ||
            journal_record_read(write->value, &arena, &record) != PAWL_OK)
            continue;

        const struct journal_event *events = record.events.elements;
        for (size_t k = 0; k < record.events.count; k++)
            if (events[k].kind == EV_CONTROLLED && !settles_for_worker(&events[k]) &&
                bytes_equal(events[k].type, BYTES_LITERAL("settle")))
                settlement_add(sim, index, record.run, &events[k]);
    }
    arena_done(&arena);
}

void settlements_answered(struct sim *sim, struct id128 run, enum step_effect effect,
                          const struct client_output *answer)
{
    const struct settled_run *settled = settled_find(&sim->settlements, run);
    const bool is_in_log =
        settled != NULL && settled->effect == effect && settled->index <= answer->index;

    if (answer->error == PAWL_OK && !is_in_log)
        sim_fail(sim, "P12", "a step was settled as of %llu, but the log does not have that effect",
                 (ull)answer->index);
    if (answer->error == PAWL_E_CONFLICT && is_in_log)
        sim_fail(sim, "P12", "entry %llu settles a step, but the request was rejected as of %llu",
                 (ull)settled->index, (ull)answer->index);
}
