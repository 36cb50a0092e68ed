#include "tests/sim/check/engine/timetables.h"

#include "tests/sim/sim.h"
#include "workflow/rows/state.h"

/* Applies the entry to `timetable`, and returns the number of runs that it starts for it. */
static uint64_t entry_apply(const struct entry *entry, const char *name, struct arena *arena,
                            struct timetable *timetable)
{
    const struct bytes wanted = bytes_string(name);
    uint64_t started = 0;
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct schedule_row row;
        struct run_row run;
        if (write->table == TABLE_INSTANCE && write->is_new &&
            run_row_read(write->value, arena, &run) == PAWL_OK)
            started += run.is_scheduled && bytes_have_prefix(run.workflow_id, wanted);
        if (write->table != TABLE_SCHEDULE ||
            memmem(write->key.data, write->key.size, wanted.data, wanted.size) == NULL)
            continue;

        *timetable = (struct timetable){.next_us = 0};
        if (!write->is_deleted &&
            codec_decode(&schema_schedule_row, write->value, arena, &row, NULL) == PAWL_OK)
            *timetable = (struct timetable){row.next_us, row.interval_us, row.missed_count,
                                            row.is_paused, row.deferred_us != 0};
    }
    return started;
}

void timetables_entry(struct sim *sim, uint64_t index, const struct entry *entry,
                      struct arena *arena)
{
    for (unsigned key = 0; key < SIM_SCHEDULE_KEYS; key++) {
        struct timetable *after = &sim->beginnings.timetables[key];
        const struct timetable before = *after;
        char name[] = SIM_SCHEDULED ":0";
        name[sizeof name - 2] = (char)('0' + key);
        const uint64_t started = entry_apply(entry, name, arena, after);

        const bool is_due =
            !before.is_paused &&
            (before.has_deferred || (before.next_us != 0 && before.next_us <= entry->clock_us));
        if (started > 0 && !is_due)
            sim_fail(sim, "P6", "entry %llu starts %s, which is not due", (unsigned long long)index,
                     name);

        const uint64_t passed = started + after->missed_count - before.missed_count +
                                after->has_deferred - before.has_deferred;
        if (after->interval_us == before.interval_us &&
            after->next_us != before.next_us + passed * before.interval_us)
            sim_fail(sim, "P6", "entry %llu loses or repeats a time of %s",
                     (unsigned long long)index, name);
    }
}
