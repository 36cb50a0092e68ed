#include "workflow/run/state/renewals.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/value.h"
#include "workflow/run/undo_pages/undo_pages.h"

enum { CHUNK_RENEWALS = 96 }; /* more than VALUE_REPEATED_BYTES_MAX, like any retained value */

struct chunk {
    struct list scopes; /* struct undo_scope */
};

struct listed_chunk {
    uint32_t number;
    struct bytes lowest, highest;
};

struct archive {
    struct list chunks; /* struct listed_chunk */
};

static const struct field chunk_fields[] = {
    FIELD(struct chunk, scopes, 1, FIELD_MESSAGE, .is_list = true, .schema = &schema_undo_scope),
};
static const struct schema schema_chunk = SCHEMA("renewal-chunk", struct chunk, chunk_fields);

static const struct field listed_fields[] = {
    FIELD(struct listed_chunk, number, 1, FIELD_U32),
    FIELD(struct listed_chunk, lowest, 2, FIELD_BINARY),
    FIELD(struct listed_chunk, highest, 3, FIELD_BINARY),
};
static const struct schema schema_listed =
    SCHEMA("listed-chunk", struct listed_chunk, listed_fields);

static const struct field archive_fields[] = {
    FIELD(struct archive, chunks, 1, FIELD_MESSAGE, .is_list = true, .schema = &schema_listed),
};
static const struct schema schema_archive =
    SCHEMA("renewal-archive", struct archive, archive_fields);

/* Leaves `message_out` as it is if `number` is 0. */
static enum pawl_error message_get(struct decide *decide, struct run *run, uint32_t number,
                                   const struct schema *schema, void *message_out)
{
    struct bytes value;
    if (number == 0)
        return PAWL_OK;
    TRY(wf_value_recall(decide, run, number, &value));
    decide->fuel_spent += value.size / 16;
    return wf_decode(decide, schema, value, message_out);
}

static enum pawl_error message_put(struct decide *decide, struct run *run,
                                   const struct schema *schema, const void *message,
                                   uint32_t *number_out)
{
    const struct bytes value = wf_encode(decide, schema, message);
    return wf_value_add(decide, run, value, number_out);
}

static enum pawl_error chunk_put(struct decide *decide, struct run *run, const struct chunk *chunk,
                                 uint32_t *number_out)
{
    TRY(message_put(decide, run, &schema_chunk, chunk, number_out));
    wf_value_retain(run, *number_out);
    return PAWL_OK;
}

static void list_append(struct decide *decide, struct list *list, struct list more,
                        size_t element_bytes)
{
    uint8_t *all = arena_array(decide->arena, list->count + more.count, element_bytes);
    if (list->count > 0)
        memcpy(all, list->elements, list->count * element_bytes);
    memcpy(all + list->count * element_bytes, more.elements, more.count * element_bytes);
    *list = (struct list){all, list->count + more.count};
}

enum pawl_error wf_renewals_restore(struct decide *decide, struct run *run,
                                    const struct token *token)
{
    struct archive archive = {{NULL, 0}};
    struct item_buffer buffer;
    size_t kept = 0;
    TRY(message_get(decide, run, run->row.archive, &schema_archive, &archive));
    const struct bytes item = wf_item_path(token, token->frame_count - 1, &buffer);
    struct listed_chunk *listed = archive.chunks.elements;
    for (size_t i = 0; i < archive.chunks.count; i++) {
        struct chunk chunk = {{NULL, 0}};
        if (wf_item_precedes(listed[i].highest, item) || wf_item_precedes(item, listed[i].lowest)) {
            listed[kept++] = listed[i];
            continue;
        }
        TRY(message_get(decide, run, listed[i].number, &schema_chunk, &chunk));
        if (chunk.scopes.count == 0)
            return PAWL_E_CORRUPT;
        list_append(decide, &run->row.undo_scopes, chunk.scopes, sizeof(struct undo_scope));
    }
    if (kept == archive.chunks.count)
        return PAWL_OK;
    archive.chunks.count = kept;
    return message_put(decide, run, &schema_archive, &archive, &run->row.archive);
}

static bool is_in_use(const struct run *run, struct bytes item)
{
    struct item_buffer buffer;
    for (size_t i = 0; i < run->undo_count; i++)
        if (bytes_have_prefix(run->undos[i].item, item))
            return true;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (bytes_have_prefix(wf_item_path(token, wf_item_depth(run, token), &buffer), item))
            return true;
    return false;
}

static enum pawl_error chunk_add(struct decide *decide, struct run *run, const struct chunk *chunk)
{
    const struct undo_scope *scopes = chunk->scopes.elements;
    struct listed_chunk listed = {.lowest = scopes[0].item, .highest = scopes[0].item};
    struct archive archive = {{NULL, 0}};
    for (size_t i = 1; i < chunk->scopes.count; i++) {
        if (wf_item_precedes(scopes[i].item, listed.lowest))
            listed.lowest = scopes[i].item;
        if (wf_item_precedes(listed.highest, scopes[i].item))
            listed.highest = scopes[i].item;
    }
    TRY(message_get(decide, run, run->row.archive, &schema_archive, &archive));
    TRY(chunk_put(decide, run, chunk, &listed.number));
    list_append(decide, &archive.chunks, (struct list){&listed, 1}, sizeof listed);
    return message_put(decide, run, &schema_archive, &archive, &run->row.archive);
}

enum pawl_error wf_renewals_archive(struct decide *decide, struct run *run, const struct task *loop,
                                    struct bytes parent, struct bytes item)
{
    const struct undo_scope *scopes = run->row.undo_scopes.elements;
    const size_t count = run->row.undo_scopes.count;
    size_t kept_count = 0, idle_count = 0;
    if (count < CHUNK_RENEWALS)
        return PAWL_OK;
    struct undo_scope *kept = arena_room(decide->arena, count * sizeof *kept);
    struct undo_scope *idle = arena_room(decide->arena, count * sizeof *idle);
    for (const struct undo_scope *scope = scopes; scope < scopes + count; scope++) {
        if (scope->item.size > 0)
            TRY(wf_undos_merge(decide, run, (struct undo_filter){.item = scope->item}));
        const bool is_of_loop = scope->task == 0 || /* a migration has removed its task */
                                (scope->task >= loop->index && scope->task <= loop->last);
        if (idle_count < CHUNK_RENEWALS && is_of_loop && scope->item.size > parent.size &&
            bytes_have_prefix(scope->item, parent) &&
            (bytes_have_prefix(scope->item, item) || wf_item_precedes(scope->item, item)) &&
            !is_in_use(run, scope->item))
            idle[idle_count++] = *scope;
        else
            kept[kept_count++] = *scope;
    }
    if (idle_count < CHUNK_RENEWALS)
        return PAWL_OK;
    run->row.undo_scopes = (struct list){kept, kept_count};
    return chunk_add(decide, run, &(struct chunk){{idle, idle_count}});
}

static enum pawl_error chunk_carry(struct decide *decide, struct run *run, const uint32_t *there,
                                   uint32_t *number)
{
    struct chunk chunk = {{NULL, 0}};
    TRY(message_get(decide, run, *number, &schema_chunk, &chunk));
    struct undo_scope *scopes = chunk.scopes.elements;
    for (size_t i = 0; i < chunk.scopes.count; i++)
        scopes[i].task = there[scopes[i].task];
    return chunk_put(decide, run, &chunk, number);
}

/* Asks for every chunk, so that those that are not in memory are loaded together. */
enum pawl_error wf_renewals_carry(struct decide *decide, struct run *run, const uint32_t *there)
{
    struct archive archive = {{NULL, 0}};
    enum pawl_error result = PAWL_OK;
    TRY(message_get(decide, run, run->row.archive, &schema_archive, &archive));
    struct listed_chunk *listed = archive.chunks.elements;
    for (size_t i = 0; i < archive.chunks.count; i++) {
        const enum pawl_error error = chunk_carry(decide, run, there, &listed[i].number);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else
            TRY(error);
    }
    if (result != PAWL_OK || archive.chunks.count == 0)
        return result;
    return message_put(decide, run, &schema_archive, &archive, &run->row.archive);
}
