#include "workflow/run/eval/cache.h"

#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/base/list.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/rows/planted.h"
#include "workflow/run/decision/command.h"
#include "workflow/run/storage/value_cache.h"

/* Of each entry: the unused end of its arena, and its own structs. */
enum { OVERHEAD_BYTES = 4 << 10 };

struct cached {
    LIST_LINK(struct cached) link;
    struct definition *definition;
    size_t bytes; /* that it counts for */
    size_t full_row_bytes, row_bytes;
    uint8_t row[]; /* that it was compiled from, without the source text at its end */
};

struct engine {
    const struct task_kind *const *kinds;
    source_lint *lint;
    const struct zones *zones; /* NULL: none */
    size_t light_bytes_max;    /* of a row that it compiles itself */
    struct buffer scratch;
    struct cached **cached; /* in the order of cached_compare */
    size_t cached_count, cached_capacity;
    LIST_OF(struct cached) by_use; /* the least recently used first */
    size_t cached_bytes;
    uint64_t miss_count;
    struct text_cache texts;
    struct value_cache values;
};

static void cached_free(struct cached *cached)
{
    definition_free(cached->definition);
    free(cached);
}

/* Orders rows by their size, and then by the bytes that an entry keeps. Those end with the length
 * of the source, so the order does not depend on the omitted text. */
static int cached_compare(const struct cached *cached, struct bytes row)
{
    if (cached->full_row_bytes != row.size)
        return cached->full_row_bytes < row.size ? -1 : 1;
    return memcmp(cached->row, row.data, cached->row_bytes);
}

/* Returns the entry of the row, or NULL. Stores where that entry is, or would be inserted. */
static struct cached *cached_find(const struct engine *engine, struct bytes row, size_t *index_out)
{
    size_t low = 0, high = engine->cached_count;
    while (low < high) {
        const size_t middle = (low + high) / 2;
        const int order = cached_compare(engine->cached[middle], row);
        if (order == 0) {
            *index_out = middle;
            return engine->cached[middle];
        }
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    *index_out = low;
    return NULL;
}

struct engine *engine_of_kinds(const struct task_kind *const kinds[], source_lint *lint)
{
    struct engine *engine = calloc(1, sizeof *engine);
    if (engine != NULL)
        *engine = (struct engine){.kinds = kinds, .lint = lint, .light_bytes_max = SIZE_MAX};
    return engine;
}

const struct task_kind *const *engine_kinds(const struct engine *engine)
{
    return engine->kinds;
}

source_lint *engine_lint(const struct engine *engine)
{
    return engine->lint;
}

void engine_skip_lint(struct engine *engine)
{
    engine->lint = NULL;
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
    struct cached *oldest = engine->by_use.first;
    size_t index = 0;

    /* Two commands can compile the same row concurrently, so the entry is found by its address.
     * Like the memmove, that costs much less than the compilation that has displaced it. */
    while (engine->cached[index] != oldest)
        index++;
    engine->cached_count--;
    memmove(&engine->cached[index], &engine->cached[index + 1],
            (engine->cached_count - index) * sizeof(struct cached *));

    LIST_REMOVE(&engine->by_use, oldest, link);
    engine->cached_bytes -= oldest->bytes;
    cached_free(oldest);
}

void engine_discard_cache(struct engine *engine)
{
    while (engine->cached_count > 0)
        cached_free(engine->cached[--engine->cached_count]);
    engine->by_use.first = engine->by_use.last = NULL;
    engine->cached_bytes = 0;
    text_cache_clear(&engine->texts);
    value_cache_clear(&engine->values);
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

struct value_cache *engine_values(struct engine *engine)
{
    return &engine->values;
}

struct cache_figures engine_cache_figures(const struct engine *engine)
{
    return (struct cache_figures){.definition_bytes = engine->cached_bytes,
                                  .definition_misses = engine->miss_count,
                                  .expression_misses = engine->texts.miss_count};
}

void engine_trim(struct engine *engine)
{
    while (engine->cached_count > 1 && engine->cached_bytes > DEFINITIONS_CACHED_BYTES_MAX)
        cache_drop_oldest(engine);
}

struct buffer *engine_scratch(struct engine *engine)
{
    buffer_reset(&engine->scratch);
    text_cache_trim(&engine->texts);
    engine_trim(engine);
    return &engine->scratch;
}

/* Every decision compares its definition's row, so comments must not add to that cost. The
 * fields after the source are omitted too: none that matters changes after the deployment, whose
 * time is compared. */
static struct bytes row_without_source(struct bytes row)
{
    struct arena arena = {0};
    struct definition_row decoded;
    if (codec_decode(&schema_definition_row, row, &arena, &decoded, NULL) == PAWL_OK &&
        decoded.source.size > 0)
        row.size = (size_t)(decoded.source.data - row.data);
    arena_done(&arena);
    return row;
}

/* NULL: no memory; the definition is gone. */
static struct cached *cache_add(struct engine *engine, struct bytes full_row,
                                struct definition *definition_take)
{
    const struct bytes row = row_without_source(full_row);
    struct cached *cached = malloc(sizeof *cached + row.size);
    engine->miss_count++;
    if (cached == NULL || !array_reserve((void *)&engine->cached, &engine->cached_capacity,
                                         engine->cached_count + 1, sizeof(struct cached *))) {
        definition_free(definition_take);
        free(cached);
        return NULL;
    }
    *cached = (struct cached){.definition = definition_take,
                              .bytes = OVERHEAD_BYTES + row.size + definition_take->arena.used,
                              .full_row_bytes = full_row.size,
                              .row_bytes = row.size};
    memcpy(cached->row, row.data, row.size);

    size_t index;
    (void)cached_find(engine, full_row, &index);
    memmove(&engine->cached[index + 1], &engine->cached[index],
            (engine->cached_count - index) * sizeof(struct cached *));
    engine->cached[index] = cached;
    engine->cached_count++;

    LIST_APPEND(&engine->by_use, cached, link);
    engine->cached_bytes += cached->bytes;
    return cached;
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
    size_t index;
    struct cached *cached = cached_find(engine, row, &index);
    if (cached == NULL)
        TRY(cache_compile(engine, row, arena, &cached, diag));
    if (cached != engine->by_use.last) {
        LIST_REMOVE(&engine->by_use, cached, link);
        LIST_APPEND(&engine->by_use, cached, link);
    }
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
