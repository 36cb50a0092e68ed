#include "tests/sim/check/engine/documents.h"

#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/state.h"
#include "workflow/rows/values/patch.h"

struct committed {
    const struct chain *chain;
    uint64_t index;
};

static enum pawl_error committed_get(void *self, enum row_table table, struct bytes key,
                                     struct bytes *value_out)
{
    const struct committed *at = self;
    return at->chain->port.get(at->chain->port.self, chain_snapshot(at->chain, at->index), table,
                               key, value_out);
}

static bool is_intact(struct bytes value)
{
    struct bytes series, element;
    int64_t last = 0, number;
    if (value_check(value, NULL, NULL) != PAWL_OK)
        return false;
    series = value_map_part(value, BYTES_LITERAL("series"));
    if (value_kind_of(series) != VALUE_ARRAY)
        return true;
    for (struct node_elements all = node_elements_of(series); node_element_next(&all, &element);
         last = number)
        if (!value_integer(element, &number) || (last != 0 && number != last + 1))
            return false;
    return true;
}

void documents_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {.limit = 0};
    struct committed committed = {&sim->chain, index};
    const struct view view = {.self = &committed, .get = committed_get};
    const struct changes rows = {.view = &view, .arena = &arena};
    for (size_t i = 0; i < entry->write_count && sim->plan.has_documents; i++) {
        const struct row_write *write = &entry->writes[i];
        struct run_row row;
        struct id128 run;
        struct bytes value;
        if (write->table != TABLE_INSTANCE || write->is_deleted ||
            run_row_read(write->value, &arena, &row) != PAWL_OK ||
            !bytes_equal(row.definition, BYTES_LITERAL(SIM_DOCUMENTS)))
            continue;
        memcpy(run.byte, write->key.data, sizeof run.byte);
        const struct live_value *live = row.values.elements;
        for (size_t k = 0; k < row.values.count; k++)
            if (live[k].inlined.size == 0 &&
                (stored_value_get(&rows, run, live[k].number, &value) != PAWL_OK ||
                 value.size != live[k].size || !is_intact(value)))
                sim_fail(sim, "P13", "entry %llu corrupts value %u of %.*s",
                         (unsigned long long)index, live[k].number, TEXT_OF(row.workflow_id));
    }
    arena_done(&arena);
}
