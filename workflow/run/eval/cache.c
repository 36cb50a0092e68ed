#include "workflow/run/eval/cache.h"

#include <stdlib.h>

#include "proto/base/array.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/rows/planted.h"
#include "workflow/run/decision/command.h"

struct cached {
    struct definition *definition;
    uint8_t *row; /* that it was compiled from, without the source text at its end */
    size_t row_bytes;
    uint64_t used; /* when, by the engine's count */
    size_t full_row_bytes;
};

struct engine {
    const struct task_kind *const *kinds;
    const struct zones *zones; /* NULL: none */
    size_t light_bytes_max;    /* of a row that it compiles itself */
    struct buffer scratch;
    struct cached *cached;
    size_t cached_count, cached_capacity;
    size_t cached_bytes;
    uint64_t uses;
    struct text_cache texts;
};

static size_t bytes_of_cached(const struct cached *cached)
{
    return cached->row_bytes + cached->definition->arena.used;
}

static void cached_free(struct cached *cached)
{
    definition_free(cached->definition);
    free(cached->row);
}

struct engine *engine_of_kinds(const struct task_kind *const kinds[])
{
    struct engine *engine = calloc(1, sizeof *engine);
    if (engine != NULL)
        *engine = (struct engine){.kinds = kinds, .light_bytes_max = SIZE_MAX};
    return engine;
}

const struct task_kind *const *engine_kinds(const struct engine *engine)
{
    return engine->kinds;
}

void engine_free(struct engine *engine)
{
    if (engine == NULL)
        return;
    engine_discard_cache(engine);
    free(engine->cached);
    buffer_done(&engine->scratch);
    free(engine);
}

static void cache_drop_oldest(struct engine *engine)
{
    size_t oldest = 0;
    for (size_t i = 1; i < engine->cached_count; i++)
        if (engine->cached[i].used < engine->cached[oldest].used)
            oldest = i;
    engine->cached_bytes -= bytes_of_cached(&engine->cached[oldest]);
    cached_free(&engine->cached[oldest]);
    engine->cached[oldest] = engine->cached[--engine->cached_count];
}

void engine_discard_cache(struct engine *engine)
{
    while (engine->cached_count > 0)
        cached_free(&engine->cached[--engine->cached_count]);
    engine->cached_bytes = 0;
    text_cache_clear(&engine->texts);
}

void engine_know_zones(struct engine *engine, const struct zones *zones)
{
    engine->zones = zones;
}

void engine_keep_light(struct engine *engine, size_t row_bytes_max)
{
    engine->light_bytes_max = row_bytes_max;
}

const struct zones *engine_zones(const struct engine *engine)
{
    return engine->zones;
}

struct text_cache *engine_texts(struct engine *engine)
{
    return &engine->texts;
}

void engine_trim(struct engine *engine)
{
    while (engine->cached_count > DEFINITIONS_CACHED_MAX ||
           (engine->cached_count > 1 && engine->cached_bytes > DEFINITIONS_CACHED_BYTES_MAX))
        cache_drop_oldest(engine);
}

struct buffer *engine_scratch(struct engine *engine)
{
    buffer_reset(&engine->scratch);
    text_cache_trim(&engine->texts);
    engine_trim(engine);
    return &engine->scratch;
}

/* What is cached of a row, NULL: nothing. */
static struct cached *cached_find(const struct engine *engine, struct bytes row)
{
    for (size_t i = 0; i < engine->cached_count; i++) {
        struct cached *cached = &engine->cached[i];
        if (cached->full_row_bytes == row.size &&
            memcmp(cached->row, row.data, cached->row_bytes) == 0)
            return cached;
    }
    return NULL;
}

/* Every decision compares its definition's row, so comments must not add to that cost. */
static struct bytes row_without_source(struct bytes row)
{
    struct arena arena = {0};
    struct definition_row decoded;
    if (codec_decode(&schema_definition_row, row, &arena, &decoded, NULL) == PAWL_OK &&
        decoded.source.size > 0 && decoded.source.data + decoded.source.size == row.data + row.size)
        row.size -= decoded.source.size;
    arena_done(&arena);
    return row;
}

/* NULL: no memory; the definition is gone. */
static struct cached *cache_add(struct engine *engine, struct bytes full_row,
                                struct definition *definition_take)
{
    const struct bytes row = row_without_source(full_row);
    struct cached cached = {definition_take, malloc(row.size + 1), row.size, ++engine->uses,
                            full_row.size};
    if (cached.row == NULL ||
        !ARRAY_RESERVE(&engine->cached, &engine->cached_capacity, engine->cached_count + 1)) {
        cached_free(&cached);
        return NULL;
    }
    memcpy(cached.row, row.data, row.size);
    engine->cached_bytes += bytes_of_cached(&cached);
    engine->cached[engine->cached_count] = cached;
    return &engine->cached[engine->cached_count++];
}

void engine_adopt(struct engine *engine, struct computations *computations)
{
    for (struct computation *c = computations->first; c != NULL; c = c->next) {
        if (c->kind != COMPUTE_ROW || c->definition == NULL)
            continue;
        (void)cache_add(engine, c->operands[OPERAND_PROGRAM], c->definition);
        c->definition = NULL;
    }
}

static enum pawl_error cache_compile(struct engine *engine, struct bytes row, struct arena *arena,
                                     struct cached **cached_out, struct pawl_diag *diag)
{
    struct definition *definition;
    if (row.size > engine->light_bytes_max)
        return PAWL_E_NOT_LOADED;
    WF_PLANTED("compile", row);
    TRY(definition_of_row(row, engine->kinds, arena, &definition, diag));
    *cached_out = cache_add(engine, row, definition);
    return *cached_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error engine_definition(struct engine *engine, struct bytes row, struct arena *arena,
                                  const struct definition **definition_out, struct pawl_diag *diag)
{
    struct cached *cached = cached_find(engine, row);
    if (cached == NULL)
        TRY(cache_compile(engine, row, arena, &cached, diag));
    cached->used = ++engine->uses;
    *definition_out = cached->definition;
    return PAWL_OK;
}

enum pawl_error wf_definition_row(const struct changes *rows, const struct run_row *run,
                                  struct bytes *row_out)
{
    return changes_get(
        rows, TABLE_DEFINITION,
        key_definition(rows->arena, run->namespace_name, run->definition, run->version), row_out);
}

enum pawl_error wf_definition_get(struct engine *engine, const struct changes *rows,
                                  const struct run_row *run,
                                  const struct definition **definition_out, struct pawl_diag *diag)
{
    struct bytes row;
    TRY(wf_definition_row(rows, run, &row));
    return engine_definition(engine, row, rows->arena, definition_out, diag);
}
