#include "tests/workflow/support/old_rows.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>
#include <zstd.h>

enum { FILE_BYTES_MAX = 1 << 16 };

struct old_row {
    uint8_t table;
    struct bytes key, value;
};

struct old_assignment {
    struct id128 session;
    struct bytes handout; /* an encoded msg_handout, which omits the next fields */
    bool is_of_function;
    uint32_t operation;
    uint8_t rules;
};

/* A file has this message, compressed with zstd. */
struct old_world {
    uint64_t now_us, index;
    struct list rows, assignments;
};

static const struct field row_fields[] = {
    FIELD(struct old_row, table, 1, FIELD_U8),
    FIELD(struct old_row, key, 2, FIELD_BINARY),
    FIELD(struct old_row, value, 3, FIELD_BINARY),
};
static const struct schema row_schema = SCHEMA("row", struct old_row, row_fields);

static const struct field assignment_fields[] = {
    FIELD(struct old_assignment, session, 1, FIELD_ID),
    FIELD(struct old_assignment, handout, 2, FIELD_BINARY),
    FIELD(struct old_assignment, is_of_function, 3, FIELD_BOOL),
    FIELD(struct old_assignment, operation, 4, FIELD_U32),
    FIELD(struct old_assignment, rules, 5, FIELD_U8),
};
static const struct schema assignment_schema =
    SCHEMA("assignment", struct old_assignment, assignment_fields);

static const struct field world_fields[] = {
    FIELD(struct old_world, now_us, 1, FIELD_U64),
    FIELD(struct old_world, index, 2, FIELD_U64),
    FIELD(struct old_world, rows, 3, FIELD_MESSAGE, .is_list = true, .schema = &row_schema),
    FIELD(struct old_world, assignments, 4, FIELD_MESSAGE, .is_list = true,
          .schema = &assignment_schema),
};
static const struct schema world_schema = SCHEMA("world", struct old_world, world_fields);

static struct old_world file_read(const char *name, struct arena *arena)
{
    static uint8_t packed[FILE_BYTES_MAX];
    char path[128];
    snprintf(path, sizeof path, "tests/workflow/old_rows/%s.zst", name);
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        perror(path);
        abort();
    }
    const size_t packed_size = fread(packed, 1, sizeof packed, file);
    fclose(file);

    const size_t size = ZSTD_getFrameContentSize(packed, packed_size);
    uint8_t *encoded = arena_alloc(arena, size);
    assert_non_null(encoded);
    assert_int_equal(ZSTD_decompress(encoded, size, packed, packed_size), size);

    struct old_world old;
    assert_int_equal(codec_decode(&world_schema, bytes_of(encoded, size), arena, &old, NULL),
                     PAWL_OK);
    return old;
}

static void rows_replace(struct world *world, struct list rows)
{
    shelf_done(&world->shelf);
    world->shelf = (struct shelf){.count = 0};
    for (size_t i = 0; i < rows.count; i++) {
        const struct old_row *row = (const struct old_row *)rows.elements + i;
        world_put(world, row->table, row->key, row->value);
    }

    /* A new engine has no compiled definition, and must read each from its old row. */
    engine_free(world->engine);
    world->engine = engine_new();
    assert_non_null(world->engine);
    world_know_zones(world, true);
}

static void assignments_replace(struct world *world, struct list assignments)
{
    free(world->handouts);
    world->handout_count = assignments.count;
    world->handout_capacity = assignments.count + 1;
    world->handouts = calloc(world->handout_capacity, sizeof *world->handouts);
    if (world->handouts == NULL)
        abort();

    for (size_t i = 0; i < assignments.count; i++) {
        const struct old_assignment *old = (const struct old_assignment *)assignments.elements + i;
        struct msg_handout handout;
        assert_int_equal(
            codec_decode(&schema_handout, old->handout, &world->lasting, &handout, NULL), PAWL_OK);
        handout.is_of_function = old->is_of_function;
        handout.operation = old->operation;
        handout.rules = old->rules;
        world->handouts[i] = (struct world_handout){.session = old->session, .handout = handout};
    }
}

static void runs_check(struct world *world)
{
    const struct view view = world_view(world);
    for (size_t i = 0; i < world->shelf.count; i++) {
        const struct shelf_row *row = &world->shelf.row[i];
        struct id128 run;
        if (row->table != TABLE_INSTANCE)
            continue;
        memcpy(run.byte, row->key.data, sizeof run.byte);
        wf_check(world->engine, &view, run);
    }
}

void old_rows_load(struct world *world, const char *name)
{
    const struct old_world old = file_read(name, &world->lasting);
    assert_true(old.rows.count > 0);

    world->has_old_rows = true;
    world->now_us = old.now_us;
    world->index = old.index;
    rows_replace(world, old.rows);
    assignments_replace(world, old.assignments);
    runs_check(world);
}
