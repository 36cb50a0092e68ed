#include "tests/workflow/support/world.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/random.h"
#include "proto/base/zones.h"
#include "proto/messages/peer_messages.h"
#include "workflow/rows/find.h"

static struct zone_name zone_names[] = {
    {.name = BYTES_INITIAL("Europe/Berlin"), .rule = BYTES_INITIAL("CET-1CEST,M3.5.0,M10.5.0/3")}};
static const struct zones zones = {zone_names, 1};

void world_init(struct world *world)
{
    *world = (struct world){.engine = engine_new(),
                            .dispatch = dispatch_new(),
                            .now_us = (uint64_t)1700000000 * 1000000,
                            .random = 1,
                            .level = RELEASE_LEVEL,
                            .misses_rows = true,
                            .is_checked_inside = true};
    assert(world->engine != NULL && world->dispatch != NULL);
    world_know_zones(world, true);
}

void world_know_zones(struct world *world, bool are_known)
{
    static const struct zones none = {NULL, 0};
    engine_know_zones(world->engine, are_known ? &zones : &none);
}

void world_done(struct world *world)
{
    shelf_done(&world->shelf);
    free(world->handouts);
    engine_free(world->engine);
    dispatch_free(world->dispatch);
    arena_done(&world->lasting);
    arena_done(&world->arena);
    arena_done(&world->trial);
}

uint64_t world_random(struct world *world)
{
    return random_next(&world->random);
}

struct bytes world_type(struct arena *arena, const char *namespace_name, const char *type)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    return arena_copy(arena,
                      step_type_name(bytes_string(namespace_name), bytes_string(type), room));
}

struct id128 world_id(uint64_t number)
{
    struct id128 id = {{0}};
    be64_put(id.byte, 0x1d00000000000000u);
    be64_put(id.byte + 8, number);
    return id;
}

bool world_get(struct world *world, enum row_table table, struct bytes key, struct bytes *value_out)
{
    return shelf_get(&world->shelf, table, key, value_out);
}

const struct shelf_row *world_first(const struct world *world, enum row_table table)
{
    return shelf_first(&world->shelf, table);
}

static bool misses(struct world *world)
{
    return world->missed > 0 && world_random(world) % 16 < world->missed;
}

static enum pawl_error view_get(void *self, enum row_table table, struct bytes key,
                                struct bytes *value_out)
{
    struct world *world = self;
    assert(key.size <= ROW_KEY_BYTES_MAX);
    world->cost.read_count++;
    if (misses(world))
        return PAWL_E_NOT_LOADED;
    return world_get(world, table, key, value_out) ? PAWL_OK : PAWL_E_NOT_FOUND;
}

static enum pawl_error view_scan(void *self, enum row_table table, struct bytes begin,
                                 struct bytes end, size_t row_max, struct row *rows_out,
                                 size_t *count_out)
{
    struct world *world = self;
    const struct view shelf = shelf_view(&world->shelf);
    world->cost.read_count++;
    if (misses(world))
        return PAWL_E_NOT_LOADED;
    return shelf.scan(shelf.self, table, begin, end, row_max, rows_out, count_out);
}

static enum pawl_error view_scan_back(void *self, enum row_table table, struct bytes begin,
                                      struct bytes end, size_t row_max, struct row *rows_out,
                                      size_t *count_out)
{
    struct world *world = self;
    const struct view shelf = shelf_view(&world->shelf);
    return shelf.scan_back(shelf.self, table, begin, end, row_max, rows_out, count_out);
}

struct view world_view(struct world *world)
{
    return (struct view){
        .self = world, .get = view_get, .scan = view_scan, .scan_back = view_scan_back};
}

static void row_write(struct world *world, const struct row_write *write)
{
    shelf_write(&world->shelf, write);
    assert(!world->shelf.is_failed);
}

static struct bytes text_keep(struct world *world, struct bytes text)
{
    return arena_copy(&world->lasting, text);
}

static void handout_keep(struct world *world, const struct decision_handout *from)
{
    if (world->handout_count == world->handout_capacity) {
        world->handout_capacity = world->handout_capacity * 2 + 16;
        world->handouts =
            realloc(world->handouts, world->handout_capacity * sizeof *world->handouts);
        assert(world->handouts != NULL);
    }
    struct world_handout *handout = &world->handouts[world->handout_count++];
    *handout = (struct world_handout){.session = from->session, .handout = from->handout};
    struct msg_handout *message = &handout->handout;
    message->type = text_keep(world, message->type);
    message->namespace_name = text_keep(world, message->namespace_name);
    message->workflow_id = text_keep(world, message->workflow_id);
    message->idempotency_key = text_keep(world, message->idempotency_key);
    message->input = text_keep(world, message->input);
    if (message->baggage.size > 0)
        message->baggage = text_keep(world, message->baggage);
    if (message->argument_notes.size > 0)
        message->argument_notes = text_keep(world, message->argument_notes);
    if (message->output_filter.size > 0)
        message->output_filter = text_keep(world, message->output_filter);
    if (message->checkpoint.size > 0)
        message->checkpoint = text_keep(world, message->checkpoint);
}

/* What a client would see of a decision and what the log would hold, to compare two. */
static void decision_encode(const struct decision *decision, struct buffer *out)
{
    struct entry entry = {.writes = decision->writes, .write_count = decision->write_count};
    entry_encode(&entry, out);
    pack_integer(out, decision->rejection);
    pack_text(out, decision->diag.text);
    pack_value(out, decision->answer);
    for (size_t i = 0; i < decision->handout_count; i++) {
        pack_binary(out, id128_bytes(&decision->handouts[i].session));
        codec_encode(&schema_handout, &decision->handouts[i].handout, out);
    }
    for (size_t i = 0; i < decision->release_count; i++)
        pack_binary(out, id128_bytes(&decision->releases[i].session));
    for (size_t i = 0; i < decision->readied_count; i++)
        pack_string(out, decision->readied[i].type);
    for (size_t i = 0; i < decision->closed_count; i++)
        pack_binary(out, id128_bytes(&decision->closed[i]));
    pack_bool(out, decision->has_more);
}

static void decide_with_misses(struct world *world, const struct command *command,
                               struct command_context *context, struct buffer *out)
{
    struct view view = world_view(world);
    struct decision decision;
    enum pawl_error error = PAWL_E_NOT_LOADED;
    context->arena = &world->trial;
    for (world->missed = 8; error == PAWL_E_NOT_LOADED; world->missed -= world->missed > 0) {
        arena_reset(&world->trial);
        error = wf_decide_whole(world->engine, &view, command, context, &decision);
    }
    world->missed = 0;
    assert(error == PAWL_OK);
    decision_encode(&decision, out);
}

static bool is_closed_by(const struct decision *decision, struct bytes run)
{
    for (size_t i = 0; i < decision->closed_count; i++)
        if (bytes_equal(id128_bytes(&decision->closed[i]), run))
            return true;
    return false;
}

static void runs_check(struct world *world, const struct decision *decision)
{
    struct view view = world_view(world);
    for (size_t i = 0; i < decision->write_count; i++) {
        const struct row_write *write = &decision->writes[i];
        struct id128 run;
        if (write->table != TABLE_INSTANCE || write->is_deleted)
            continue;
        memcpy(run.byte, write->key.data, 16);
        wf_check(world->engine, &view, run);
        size_t lost_count = 0;
        const enum pawl_error error = is_closed_by(decision, write->key)
                                          ? wf_history_verify(&view, run, &lost_count)
                                          : PAWL_OK;
        assert(error == PAWL_OK && lost_count == 0);
    }
}

/* An HTTP worker receives each assignment as it is rebuilt from the rows. */
static void handouts_check(struct world *world, const struct decision *decision)
{
    const struct view view = world_view(world);
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < decision->handout_count; i++) {
        const struct decision_handout *sent = &decision->handouts[i];
        struct msg_handout rebuilt;
        const enum pawl_error error =
            wf_handout(&view, sent->session, &sent->handout.fence, &arena, &rebuilt);
        assert(error == PAWL_OK && bytes_equal(rebuilt.input, sent->handout.input));
    }
    arena_done(&arena);
}

static bool is_open(struct bytes header)
{
    struct arena arena = {.limit = 0};
    struct ending ending;
    enum pawl_error error = codec_decode(&schema_ending, header, &arena, &ending, NULL);
    assert(error == PAWL_OK);
    arena_done(&arena);
    return run_status_is_open(ending.status);
}

static bool is_readied_by(const struct decision *decision, struct bytes ready)
{
    for (size_t i = 0; i < decision->readied_count; i++) /* a key begins with it, and a NUL */
        if (bytes_have_prefix(ready, decision->readied[i].type) &&
            ready.data[decision->readied[i].type.size] == '\0')
            return true;
    return false;
}

/* Behind a limit it waits for whoever opens that. */
static bool is_limited(struct world *world, struct bytes ready)
{
    const uint8_t *type = memchr(ready.data, 0, ready.size);
    const uint8_t *end = memchr(type + 1, 0, ready.size - (size_t)(type + 1 - ready.data));
    struct bytes limit;
    return world_get(world, TABLE_LIMIT, bytes_of(ready.data, (size_t)(end - ready.data)), &limit);
}

/* Who waits for the end of a run, or for steps of a type, is told. */
static void told_check(struct world *world, const struct decision *decision)
{
    for (size_t i = 0; i < decision->write_count; i++) {
        const struct row_write *write = &decision->writes[i];
        struct bytes before;
        if (write->is_deleted)
            continue;
        if (write->table == TABLE_READY)
            assert(is_readied_by(decision, write->key) || is_limited(world, write->key));
        if (write->table == TABLE_INSTANCE && !is_open(write->value) &&
            (!world_get(world, TABLE_INSTANCE, write->key, &before) || is_open(before)))
            assert(is_closed_by(decision, write->key));
    }
}

void world_put(struct world *world, enum row_table table, struct bytes key, struct bytes value)
{
    row_write(world, &(struct row_write){.table = (uint8_t)table, .key = key, .value = value});
}

void world_adopt(struct world *world, const struct decision *decision)
{
    if (world->is_checked_inside)
        told_check(world, decision);
    size_t bytes = 0;
    for (size_t i = 0; i < decision->write_count; i++) {
        row_write(world, &decision->writes[i]);
        bytes += decision->writes[i].key.size + decision->writes[i].value.size;
    }
    world->cost.written_bytes += bytes;
    if (bytes > world->cost.bytes_max)
        world->cost.bytes_max = bytes;
    world->cost.write_count += decision->write_count;
    if (decision->write_count > world->cost.writes_max)
        world->cost.writes_max = decision->write_count;
    for (size_t i = 0; i < decision->handout_count; i++)
        handout_keep(world, &decision->handouts[i]);
    wf_follow(world->dispatch, decision);
    if (!world->is_checked_inside)
        return;
    runs_check(world, decision);
    handouts_check(world, decision);
}

const struct decision *world_decide(struct world *world, const struct command *command)
{
    struct view view = world_view(world);
    struct command_context context = {.now_us = world->now_us,
                                      .term = 1,
                                      .index = ++world->index,
                                      .level = world->level,
                                      .keeps_headers_whole = world->keeps_headers_whole,
                                      .tracks_revoked_steps = world->tracks_revoked_steps,
                                      .uncommitted_us = world->uncommitted_us,
                                      .late_from_us = world->late_from_us,
                                      .late_until_us = world->late_until_us,
                                      .seed = {world->index * 77, world->index * 1001},
                                      .dispatch = world->dispatch,
                                      .by = world->by,
                                      .by_key =
                                          world->by != NULL ? world->by->key : bytes_of(NULL, 0),
                                      .defect = world->defect};
    struct buffer with_misses = {.limit = 0}, without = {.limit = 0}, after = {.limit = 0};
    if (world->misses_rows)
        decide_with_misses(world, command, &context, &with_misses);
    arena_reset(&world->arena);
    context.arena = &world->arena;
    enum pawl_error error =
        wf_decide_whole(world->engine, &view, command, &context, &world->decision);
    assert(error == PAWL_OK);
    decision_encode(&world->decision, &without);
    if (world->misses_rows)
        assert(bytes_equal(buffer_bytes(&with_misses), buffer_bytes(&without)));
    world_adopt(world, &world->decision);
    decision_encode(&world->decision, &after); /* it outlives the rows that it read */
    assert(bytes_equal(buffer_bytes(&after), buffer_bytes(&without)));
    buffer_done(&with_misses);
    buffer_done(&without);
    buffer_done(&after);
    return &world->decision;
}

struct id128 world_run(struct world *world, const char *namespace_name, const char *workflow_id)
{
    struct arena arena = {.limit = 0};
    struct view view = world_view(world);
    const struct changes rows = {.view = &view, .arena = &arena};
    struct id128 run = {{0}};
    enum pawl_error error =
        find_workflow(&rows, bytes_string(namespace_name), bytes_string(workflow_id), &run);
    assert(error == PAWL_OK || error == PAWL_E_NOT_FOUND);
    arena_done(&arena);
    return run;
}

void world_past(struct world *world, struct command *command)
{
    const struct view view = world_view(world);
    const struct bytes body = codec_encode_in(&world->lasting, &schema_control, &command->control);
    struct pawl_diag diag = {.line = 0};
    struct bytes found = {NULL, 0};

    /* As in a node, each search has its own arena. A few long histories would fill `lasting`. */
    struct arena arena = {.limit = 0};
    command->past.error =
        wf_query(world->engine, &view, REQUEST_CONTROL, body, &arena, &found, NULL, &diag);
    command->past.found = arena_copy(&world->lasting, found);
    assert(command->past.found.size == found.size);
    arena_done(&arena);

    command->past.detail = arena_copy(&world->lasting, bytes_string(diag.text));
}
