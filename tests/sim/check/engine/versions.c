#include "tests/sim/check/engine/versions.h"

#include "tests/sim/sim.h"
#include "workflow/rows/state.h"

/* A record of the entry says that somebody has asked for it. */
static bool is_asked(struct arena *arena, const struct entry *entry, struct bytes run)
{
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct journal_record record;
        if (write->table != TABLE_JOURNAL || write->is_deleted ||
            journal_record_read(write->value, arena, &record) != PAWL_OK ||
            !bytes_equal(id128_bytes(&record.run), run))
            continue;
        const struct journal_event *events = record.events.elements;
        for (size_t k = 0; k < record.events.count; k++)
            if (events[k].kind == EV_CONTROLLED &&
                bytes_equal(events[k].type, BYTES_LITERAL("migrate")))
                return true;
    }
    return false;
}

static void run_compared(struct sim *sim, uint64_t index, const struct entry *entry,
                         const struct row_write *write, struct arena *arena)
{
    const struct chain *chain = &sim->chain;
    struct run_row before, after;
    struct bytes value;
    if (chain->port.get(chain->port.self, chain_snapshot(chain, index - 1), TABLE_INSTANCE,
                        write->key, &value) != PAWL_OK ||
        run_row_read(value, arena, &before) != PAWL_OK ||
        run_row_read(write->value, arena, &after) != PAWL_OK ||
        bytes_equal(before.version, after.version))
        return;
    totals_count(&sim->totals, TOTAL_RUNS_MIGRATED);
    if (!is_asked(arena, entry, write->key))
        sim_fail(sim, "P11", "entry %llu brings %.*s from version %.*s to %.*s",
                 (unsigned long long)index, (int)after.workflow_id.size,
                 (const char *)after.workflow_id.data, (int)before.version.size,
                 (const char *)before.version.data, (int)after.version.size,
                 (const char *)after.version.data);
}

void versions_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < entry->write_count && !sim_has_failed(sim); i++)
        if (entry->writes[i].table == TABLE_INSTANCE && !entry->writes[i].is_deleted)
            run_compared(sim, index, entry, &entry->writes[i], &arena);
    arena_done(&arena);
}
