#include "tests/sim/check/engine/erasures.h"

#include <assert.h>

#include "tests/sim/sim.h"
#include "workflow/rows/state.h"
#include "workflow/run/decision/command.h"

typedef unsigned long long ull;

static bool row_find(struct sim *sim, uint64_t index, enum row_table table, struct bytes key,
                     struct bytes *value_out)
{
    const struct chain *chain = &sim->chain;
    return chain->port.get(chain->port.self, chain_snapshot(chain, index), table, key, value_out) ==
           PAWL_OK;
}

/* Returns whether a stored run satisfies the predicate. */
static bool any_run(struct sim *sim, uint64_t index,
                    bool (*predicate)(struct sim *sim, uint64_t index, const struct run_row *run,
                                      struct arena *arena))
{
    enum { ROWS = 64 };
    const struct chain *chain = &sim->chain;
    struct arena arena = {0};
    struct bytes begin = {NULL, 0};
    struct row rows[ROWS];
    bool is_found = false;
    for (size_t count = ROWS; count == ROWS && !is_found;) {
        enum pawl_error error =
            chain->port.scan(chain->port.self, chain_snapshot(chain, index), TABLE_INSTANCE, begin,
                             bytes_of(NULL, 0), false, ROWS, rows, &count);
        assert(error == PAWL_OK);
        for (size_t i = 0; i < count && !is_found; i++) {
            struct run_row run;
            error = run_row_read(rows[i].value, &arena, &run);
            assert(error == PAWL_OK);
            is_found = predicate(sim, index, &run, &arena);
        }
        if (count > 0)
            begin = arena_next(&arena, rows[count - 1].key);
    }
    arena_done(&arena);
    return is_found;
}

static bool misses_version(struct sim *sim, uint64_t index, const struct run_row *run,
                           struct arena *arena)
{
    struct bytes value;
    return !row_find(sim, index, TABLE_DEFINITION,
                     key_definition(arena, run->namespace_name, run->definition, run->version),
                     &value);
}

static bool changes_receipt(struct sim *sim, uint64_t index, const struct row_write *write,
                            struct arena *arena)
{
    struct request_row row;
    struct bytes before;
    return row_find(sim, index - 1, TABLE_REQUEST, write->key, &before) &&
           codec_decode(&schema_request_row, before, arena, &row, NULL) == PAWL_OK &&
           row.kind == CMD_RECEIPT;
}

void erasures_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {0};
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct run_row run;
        if (write->table == TABLE_DEFINITION && write->is_deleted &&
            any_run(sim, index, misses_version))
            sim_fail(sim, "P11", "entry %llu deletes the version of a stored run", (ull)index);
        if (write->table == TABLE_INSTANCE && !write->is_deleted &&
            run_row_read(write->value, &arena, &run) == PAWL_OK &&
            misses_version(sim, index, &run, &arena))
            sim_fail(sim, "P11", "entry %llu writes a run of a deleted version", (ull)index);
        if (write->table == TABLE_REQUEST && !write->is_deleted &&
            changes_receipt(sim, index, write, &arena))
            sim_fail(sim, "P2", "entry %llu replaces a receipt", (ull)index);
    }
    arena_done(&arena);
}

static void receipt_check(struct sim *sim, const struct operation *operation,
                          const struct client_output *answer, struct arena *arena)
{
    struct request_row row;
    struct bytes value;
    totals_count(&sim->totals, TOTAL_RECEIPTS);
    if (!row_find(sim, answer->index, TABLE_REQUEST, key_run(arena, operation->request), &value) ||
        codec_decode(&schema_request_row, value, arena, &row, NULL) != PAWL_OK ||
        !bytes_equal(row.answer, answer->answer))
        sim_fail(sim, "P2", "a receipt as of %llu is not the stored one", (ull)answer->index);
}

static void version_check(struct sim *sim, const struct operation *operation,
                          const struct client_output *answer, struct arena *arena)
{
    struct msg_definition asked;
    struct bytes value;
    const enum pawl_error error =
        codec_decode(&schema_definition, buffer_bytes(&operation->body), arena, &asked, NULL);
    assert(error == PAWL_OK);
    totals_count(&sim->totals, TOTAL_VERSIONS_DELETED);
    if (row_find(sim, answer->index, TABLE_DEFINITION,
                 key_definition(arena, asked.namespace_name, asked.name, asked.version), &value))
        sim_fail(sim, "P12", "a version was deleted as of %llu, but is stored", (ull)answer->index);
}

/* The children run one after the other, so a run that was stopped early leaves at most one. */
static void family_note(struct sim *sim, struct operation *operation,
                        const struct client_output *answer)
{
    struct bytes value;
    int64_t remaining = 0;
    if (value_map_get(answer->answer, BYTES_LITERAL("deletedChildCount"), &value))
        totals_count(&sim->totals, TOTAL_FAMILIES_DELETED);
    if (value_map_get(answer->answer, BYTES_LITERAL("remainingChildCount"), &value))
        (void)value_integer(value, &remaining);
    if (remaining != 1 &&
        !id128_parse(value_map_string(answer->answer, BYTES_LITERAL("run")), &operation->erased))
        sim_fail(sim, "P12", "the deletion of %s names no run", operation->workflow_id);
}

void erasures_answered(struct sim *sim, struct operation *operation,
                       const struct client_output *answer)
{
    struct arena arena = {0};
    if (sim_has_failed(sim))
        return;
    if (operation->kind == REQUEST_RECEIPT)
        receipt_check(sim, operation, answer, &arena);
    else if (operation->kind == REQUEST_UNDEPLOY)
        version_check(sim, operation, answer, &arena);
    else if (operation->kind == REQUEST_CONTROL)
        family_note(sim, operation, answer);
    arena_done(&arena);
}

static bool has_erased_parent(struct sim *sim, uint64_t index, const struct run_row *run,
                              struct arena *arena)
{
    (void)index, (void)arena;
    for (size_t i = 0; i < sim->ledger.operation_count && !id128_is_none(run->parent.run); i++)
        if (id128_equal(sim->ledger.operations[i].erased, run->parent.run))
            return true;
    return false;
}

bool erasures_are_complete(struct sim *sim)
{
    return !sim->plan.has_eraser || !any_run(sim, chain_last_index(&sim->chain), has_erased_parent);
}
