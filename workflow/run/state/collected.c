#include "workflow/run/state/collected.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/density.h"

enum {
    CHUNK_BYTES = 768,
    WORD_BYTES = 4,
    LIST_BYTES = 64 * WORD_BYTES,      /* a list of so many chunks moves into the next one */
    ENTRY_HEAD_BYTES = 2 * WORD_BYTES, /* an entry is an item's index, a size, and its results */
    ARRAY_HEAD_BYTES = 5,
};

enum counter { FAILURES, RESULTS, RESULT_BYTES, RESULT_NODES, COUNTERS };

/* Stored as three binaries in an array. Words are big-endian. */
struct collected {
    uint32_t counters[COUNTERS];
    struct bytes chunks;  /* a word each: their value numbers */
    struct bytes entries; /* that are in no chunk yet */
};

static enum pawl_error binary_take(struct value_cursor *cursor, struct bytes *content_out)
{
    struct value_head head;
    if (value_next(cursor, &head) != PAWL_OK || head.kind != VALUE_BINARY)
        return PAWL_E_CORRUPT;
    *content_out = head.bytes;
    return PAWL_OK;
}

static enum pawl_error collected_get(struct decide *decide, struct run *run, uint32_t number,
                                     struct collected *out)
{
    struct bytes value, counters;
    struct value_head head;
    *out = (struct collected){.counters = {0}};
    if (number == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, number, &value));
    struct value_cursor cursor = value_cursor_of(value);
    TRY(value_next(&cursor, &head));
    TRY(binary_take(&cursor, &counters));
    if (counters.size != sizeof out->counters)
        return PAWL_E_CORRUPT;
    for (size_t i = 0; i < COUNTERS; i++)
        out->counters[i] = be32_get(counters.data + i * WORD_BYTES);
    TRY(binary_take(&cursor, &out->chunks));
    return binary_take(&cursor, &out->entries);
}

static enum pawl_error collected_put(struct decide *decide, struct run *run,
                                     const struct collected *collected, uint32_t *number_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    uint8_t counters[sizeof collected->counters];
    struct bytes value;
    for (size_t i = 0; i < COUNTERS; i++)
        be32_put(counters + i * WORD_BYTES, collected->counters[i]);
    pack_array(out, 3);
    pack_binary(out, bytes_of(counters, sizeof counters));
    pack_binary(out, collected->chunks);
    pack_binary(out, collected->entries);
    TRY(wf_scratch_take(decide, begin, &value));
    decide->fuel_spent += value.size / 64;
    return wf_value_add(decide, run, value, number_out);
}

/* Moves the entries to a new chunk: an array of two binaries, its entries and older chunks. */
static enum pawl_error chunk_add(struct decide *decide, struct run *run,
                                 struct collected *collected)
{
    const size_t begin = decide->scratch->size;
    uint8_t word[WORD_BYTES];
    struct bytes chunk;
    uint32_t number;
    const bool is_list_full = collected->chunks.size >= LIST_BYTES;
    pack_array(decide->scratch, 2);
    pack_binary(decide->scratch, collected->entries);
    pack_binary(decide->scratch, is_list_full ? collected->chunks : bytes_of(NULL, 0));
    if (is_list_full)
        collected->chunks.size = 0;
    TRY(wf_scratch_take(decide, begin, &chunk));
    TRY(wf_value_add(decide, run, chunk, &number));
    wf_value_retain(run, number);
    be32_put(word, number);
    collected->entries = bytes_of(NULL, 0);
    buffer_append(decide->scratch, collected->chunks.data, collected->chunks.size);
    buffer_append(decide->scratch, word, sizeof word);
    return wf_scratch_take(decide, begin, &collected->chunks);
}

static enum pawl_error results_count(struct decide *decide, struct value_cursor elements,
                                     uint32_t counters[COUNTERS])
{
    struct value_head head;
    counters[RESULT_BYTES] += (uint32_t)(elements.end - elements.at);
    for (; elements.at != elements.end; counters[RESULT_NODES]++)
        TRY(value_next(&elements, &head));
    const struct value_limits limits = wf_value_limits(decide);
    const bool is_too_long = counters[RESULT_BYTES] + ARRAY_HEAD_BYTES > limits.bytes_max;
    if (!is_too_long && counters[RESULT_NODES] < limits.nodes_max)
        return PAWL_OK;
    return wf_fault(decide, PROBLEM_EXPRESSION,
                    "the loop has collected too much: a value can have at most %zu %s; let "
                    "'collect' keep less, such as 'select($error)' or 'empty'",
                    is_too_long ? limits.bytes_max : limits.nodes_max,
                    is_too_long ? "bytes" : "nodes during an upgrade");
}

enum pawl_error wf_collected_space(struct decide *decide, struct run *run, uint32_t number,
                                   struct collected_space *space_out)
{
    struct collected collected;
    TRY(collected_get(decide, run, number, &collected));
    *space_out = (struct collected_space){
        .result_count = collected.counters[RESULTS],
        .remaining_bytes = VALUE_BYTES_MAX - ARRAY_HEAD_BYTES - collected.counters[RESULT_BYTES],
    };
    space_out->remaining_nodes = wf_takes_dense_values(decide) /* a node takes a byte at least */
                                     ? space_out->remaining_bytes
                                     : DENSE_VALUE_NODES - 1 - collected.counters[RESULT_NODES];
    return PAWL_OK;
}

enum pawl_error wf_collected_append(struct decide *decide, struct run *run, uint32_t item,
                                    struct bytes results, uint32_t *number)
{
    struct value_cursor elements = value_cursor_of(results);
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct collected collected;
    struct value_head array;
    uint8_t head[ENTRY_HEAD_BYTES];
    TRY(value_next(&elements, &array));
    if (array.count == 0)
        return PAWL_OK;
    TRY(collected_get(decide, run, *number, &collected));
    collected.counters[RESULTS] += array.count;
    TRY(results_count(decide, elements, collected.counters));
    const uint32_t size = (uint32_t)(elements.end - elements.at);
    be32_put(head, item);
    be32_put(head + WORD_BYTES, size);
    buffer_append(out, collected.entries.data, collected.entries.size);
    buffer_append(out, head, sizeof head);
    buffer_append(out, elements.at, size);
    TRY(wf_scratch_take(decide, begin, &collected.entries));
    if (collected.entries.size >= CHUNK_BYTES)
        TRY(chunk_add(decide, run, &collected));
    return collected_put(decide, run, &collected, number);
}

enum pawl_error wf_collected_tolerate(struct decide *decide, struct run *run, uint32_t limit,
                                      uint32_t *number, bool *is_counted_out)
{
    struct collected collected;
    TRY(collected_get(decide, run, *number, &collected));
    *is_counted_out = collected.counters[FAILURES]++ < limit;
    return *is_counted_out ? collected_put(decide, run, &collected, number) : PAWL_OK;
}

/* The results of each item, by its index. */
struct ordered {
    struct bytes *results;
    uint32_t count;
};

static enum pawl_error entries_place(struct bytes entries, const struct ordered *ordered)
{
    while (entries.size >= ENTRY_HEAD_BYTES) {
        const uint32_t item = be32_get(entries.data), size = be32_get(entries.data + WORD_BYTES);
        const uint8_t *results = entries.data + ENTRY_HEAD_BYTES;
        const size_t left = entries.size - ENTRY_HEAD_BYTES;
        if (item >= ordered->count || ordered->results[item].size > 0 || size > left)
            return PAWL_E_CORRUPT;
        ordered->results[item] = bytes_of(results, size);
        entries = bytes_of(results + size, left - size);
    }
    return entries.size == 0 ? PAWL_OK : PAWL_E_CORRUPT;
}

static enum pawl_error chunks_place(struct decide *decide, struct run *run, struct bytes chunks,
                                    const struct ordered *ordered);

static enum pawl_error chunk_place(struct decide *decide, struct run *run, uint32_t number,
                                   const struct ordered *ordered)
{
    struct bytes chunk, entries, older;
    struct value_head head;
    TRY(wf_value_recall(decide, run, number, &chunk));
    struct value_cursor cursor = value_cursor_of(chunk);
    TRY(value_next(&cursor, &head));
    TRY(binary_take(&cursor, &entries));
    TRY(binary_take(&cursor, &older));
    TRY(entries_place(entries, ordered));
    return chunks_place(decide, run, older, ordered);
}

/* Asks for every chunk, so that those that are not in memory are loaded together. */
static enum pawl_error chunks_place(struct decide *decide, struct run *run, struct bytes chunks,
                                    const struct ordered *ordered)
{
    enum pawl_error result = PAWL_OK;
    for (size_t at = 0; at + WORD_BYTES <= chunks.size; at += WORD_BYTES) {
        const enum pawl_error error = chunk_place(decide, run, be32_get(chunks.data + at), ordered);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else
            TRY(error);
    }
    return result;
}

enum pawl_error wf_collected_merge(struct decide *decide, struct run *run, uint32_t number,
                                   uint32_t item_count, uint32_t *output_out)
{
    const struct ordered ordered = {
        arena_array(decide->arena, item_count + 1, sizeof *ordered.results), item_count};
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct collected collected;
    struct bytes output;
    TRY(collected_get(decide, run, number, &collected));
    TRY(chunks_place(decide, run, collected.chunks, &ordered));
    TRY(entries_place(collected.entries, &ordered));
    pack_array(out, collected.counters[RESULTS]);
    for (uint32_t i = 0; i < item_count; i++)
        buffer_append(out, ordered.results[i].data, ordered.results[i].size);
    TRY(wf_scratch_take(decide, begin, &output));
    decide->fuel_spent += (output.size + item_count) / 64;
    return wf_value_add(decide, run, output, output_out);
}
