#include "proto/value/handle.h"
#include "tests/sim/large/large.h"
#include "tests/sim/sim.h"
#include "tests/workflow/support/member_audit.h"
#include "workflow/rows/state.h"

bool large_is_taken_by(const struct sim *sim, uint32_t host)
{
    const uint32_t first_worker = sim->plan.starter_count + sim->plan.reader_count;
    return sim->plan.has_large_values && (host - first_worker) % 2 == 0;
}

void large_receive(struct sim *sim, uint32_t host, const struct msg_handout *handout)
{
    if (!value_has_handle(handout->input))
        return;

    totals_count(&sim->totals, TOTAL_LARGE_STEPS);
    if (!large_is_taken_by(sim, host))
        sim_fail(sim, "P14", "host %u takes no large values, and is assigned one", (unsigned)host);
}

static bool lacks_its_member(const struct row_write *write, struct arena *arena)
{
    struct run_row run;
    return write->table == TABLE_INSTANCE && !write->is_deleted &&
           run_row_read(write->value, arena, &run) == PAWL_OK &&
           bytes_have_prefix(run.definition, BYTES_LITERAL(SIM_LARGE)) && run.member_bytes == 0;
}

void large_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {};
    bool has_member_rows = false;
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        has_member_rows |= write->table >= TABLE_MEMBER && write->table <= TABLE_HOLDER;
        if (write->table == TABLE_SET_ASIDE && !write->is_deleted)
            totals_count(&sim->totals, TOTAL_SET_ASIDE);
        if (lacks_its_member(write, &arena))
            sim_fail(sim, "P1", "entry %llu writes a run that does not hold its large value",
                     (unsigned long long)index);
    }
    arena_done(&arena);
    if (!has_member_rows)
        return;

    struct rows_view over = {.rows = &sim->chain.port,
                             .snapshot = chain_snapshot(&sim->chain, index)};
    const struct view view = rows_view_of(&over);
    const char *flaw = member_audit(&view);
    if (flaw != nullptr)
        sim_fail(sim, "P13", "after entry %llu, %s", (unsigned long long)index, flaw);
}
