#include "tests/sim/check/engine/gathered.h"

#include "tests/sim/sim.h"
#include "workflow/rows/state.h"

enum { COUNT = 4, QUIET_US = 800000, MAX_US = 1500000, SECOND_US = 1000000 };

struct history {
    struct sim *sim;
    uint64_t index;
    struct arena *arena;
    struct run_row row;
    int64_t count; /* of consumed events */
    uint64_t first_us, last_us, due_us;
};

static void expect(const struct history *history, bool holds, const char *promise, const char *what)
{
    if (!holds && !sim_has_failed(history->sim))
        sim_fail(history->sim, promise, "entry %llu: %.*s %s", (unsigned long long)history->index,
                 (int)history->row.workflow_id.size, (const char *)history->row.workflow_id.data,
                 what);
}

static bool has_count(const struct history *history, struct bytes map, const char *key)
{
    int64_t count;
    const struct bytes value = value_map_part(map, bytes_string(key));
    return value.size > 0 && value_integer(value, &count) && count == history->count;
}

static void batch_check(const struct history *history, uint64_t time_us)
{
    expect(history, history->count > 0 && history->count <= COUNT, "P6",
           "gathers no event, or too many");
    expect(history,
           history->count == COUNT || time_us >= history->last_us + QUIET_US ||
               time_us >= history->first_us + MAX_US,
           "P6", "ends its batch early");
    expect(history, has_count(history, history->row.changed_attributes, "size"), "P7",
           "does not have the size of its batch as an attribute");
}

static void event_check(struct history *history, const struct journal_event *event,
                        const struct journal_record *record)
{
    const uint64_t time_us = record->time_us;
    if (event->kind == EV_EVENT_TAKEN) {
        history->first_us = history->count++ == 0 ? time_us : history->first_us;
        history->last_us = time_us;
    } else if (event->kind == EV_TASK_COMPLETED) {
        batch_check(history, time_us);
    } else if (event->kind == EV_STEP_SCHEDULED) {
        expect(history, has_count(history, event->value, "n"), "P7",
               "does not record the size of its batch as an argument");
    } else if (event->kind == EV_WAIT_STARTED) {
        history->due_us = ((time_us - record->computed_us) / SECOND_US + 2) * SECOND_US;
        expect(history, event->due_us == (history->due_us > time_us ? history->due_us : time_us),
               "P6", "does not wait for its timestamp");
    } else if (event->kind == EV_WORKFLOW_COMPLETED) {
        expect(history, time_us >= history->due_us, "P6", "ends its wait early");
    }
}

/* Checks the records up to the given one, the oldest first. */
static void records_check(struct history *history, uint64_t index, uint32_t ordinal)
{
    const struct chain *chain = &history->sim->chain;
    struct journal_record record;
    struct bytes value;
    if (index == 0)
        return;
    if (chain->port.get(chain->port.self, chain_snapshot(chain, history->index), TABLE_JOURNAL,
                        key_journal(history->arena, index, ordinal), &value) != PAWL_OK ||
        journal_record_read(value, history->arena, &record) != PAWL_OK) {
        expect(history, false, "P13", "has lost a history record");
        return;
    }
    records_check(history, record.previous_index, record.previous_ordinal);
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count; i++)
        event_check(history, &events[i], &record);
}

void gathered_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < entry->write_count && sim->plan.has_gatherings; i++) {
        const struct row_write *write = &entry->writes[i];
        struct history history = {.sim = sim, .index = index, .arena = &arena};
        if (write->table == TABLE_INSTANCE && !write->is_deleted &&
            run_row_read(write->value, &arena, &history.row) == PAWL_OK &&
            history.row.status != RUN_FORGOTTEN &&
            bytes_equal(history.row.definition, BYTES_LITERAL(SIM_GATHERING)))
            records_check(&history, history.row.last_index, history.row.last_ordinal);
    }
    arena_done(&arena);
}
