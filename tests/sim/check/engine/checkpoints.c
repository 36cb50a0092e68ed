#include "tests/sim/check/engine/checkpoints.h"

#include <assert.h>

#include "tests/sim/sim.h"

typedef unsigned long long ull;

/* A run as of one log index. */
struct stored {
    struct arena arena;
    struct rows_view rows;
    struct id128 run;
    struct run_row row;
};

void checkpoints_value_pack(const struct msg_fence *fence, uint64_t sequence, struct buffer *out)
{
    pack_map(out, 3);
    pack_pair_unsigned(out, "index", fence->index);
    pack_pair_unsigned(out, "ordinal", fence->ordinal);
    pack_pair_unsigned(out, "sequence", sequence);
}

static uint64_t member(struct bytes value, const char *key)
{
    int64_t number = 0;
    if (value.size > 0)
        (void)value_integer(value_map_part(value, bytes_string(key)), &number);
    return (uint64_t)number;
}

static bool is_saved_under(struct bytes value, const struct msg_fence *fence)
{
    return member(value, "index") == fence->index && member(value, "ordinal") == fence->ordinal;
}

static void stored_open(struct stored *stored, struct sim *sim, uint64_t index, struct id128 run)
{
    struct bytes header;
    *stored = (struct stored){
        .rows = {.rows = &sim->chain.port, .snapshot = chain_snapshot(&sim->chain, index)},
        .run = run};
    const struct view view = rows_view_of(&stored->rows);
    if (view.get(view.self, TABLE_INSTANCE, id128_bytes(&run), &header) != PAWL_OK)
        return;
    const enum pawl_error error = run_row_read(header, &stored->arena, &stored->row);
    assert(error == PAWL_OK);
}

/* Returns no bytes if the step has no checkpoint. */
static struct bytes stored_value(struct stored *stored, uint32_t step)
{
    const struct checkpoint *all = stored->row.checkpoints.elements;
    const struct view view = rows_view_of(&stored->rows);
    struct bytes value = {NULL, 0};
    for (size_t i = 0; i < stored->row.checkpoints.count; i++)
        if (all[i].step == step)
            (void)view.get(view.self, TABLE_VALUE,
                           key_run_number(&stored->arena, stored->run, all[i].number), &value);
    return value;
}

void checkpoints_written(struct sim *sim, uint64_t index, struct id128 run)
{
    struct stored before, after;
    stored_open(&before, sim, index - 1, run);
    stored_open(&after, sim, index, run);
    const struct checkpoint *all = after.row.checkpoints.elements;
    if (after.row.checkpoints.count > 0 && after.row.tokens.count == 0)
        sim_fail(sim, "P20", "entry %llu leaves a checkpoint in a finished run", (ull)index);
    for (size_t i = 0; i < after.row.checkpoints.count; i++) {
        const struct step_row *step = awaited_step(&before.row, all[i].step);
        const struct bytes value = stored_value(&after, all[i].step);
        const bool is_saved =
            all[i].sequence != 0 && !bytes_equal(value, stored_value(&before, all[i].step));
        if (is_saved &&
            (step == NULL || step->state != STEP_OUT || !is_saved_under(value, &step->fence)))
            sim_fail(sim, "P4", "entry %llu stores a checkpoint of step %u under an old fence",
                     (ull)index, (unsigned)all[i].step);
    }
    arena_done(&before.arena);
    arena_done(&after.arena);
}

void checkpoints_acknowledged(struct sim *sim, uint64_t index, struct bytes request)
{
    struct arena arena = {0};
    struct msg_save save;
    struct stored stored;
    const enum pawl_error error = codec_decode(&schema_save, request, &arena, &save, NULL);
    assert(error == PAWL_OK);
    stored_open(&stored, sim, index, save.run);
    const struct bytes value = stored_value(&stored, save.step);
    if (!is_saved_under(value, &save.fence) || member(value, "sequence") < save.sequence)
        sim_fail(sim, "P4", "a checkpoint of step %u was acknowledged, but is not stored at %llu",
                 (unsigned)save.step, (ull)index);
    arena_done(&stored.arena);
    arena_done(&arena);
}

void checkpoints_received(struct sim *sim, const struct msg_handout *handout)
{
    struct stored stored;
    stored_open(&stored, sim, handout->fence.index, handout->run);
    if (!bytes_equal(stored_value(&stored, handout->step), handout->checkpoint))
        sim_fail(sim, "P4", "step %u is assigned at %llu without its stored checkpoint",
                 (unsigned)handout->step, (ull)handout->fence.index);
    arena_done(&stored.arena);
}
