#include "workflow/format_4.h"

#include <stdlib.h>

#include "proto/base/array.h"
#include "workflow/definition/definition.h"
#include "workflow/dispatch/dispatch.h"
#include "workflow/rows/find.h"
#include "workflow/tasks/kinds.h"

enum { TABLE_READY_FORMAT_4 = 7 };

struct conversion {
    struct changes rows; /* only read; its arena is reset after each row */
    struct arena *arena; /* of the result */
    struct row_write *writes;
    size_t write_count, write_capacity;
    struct pawl_diag *diag;
};

static enum pawl_error write_add(struct conversion *conversion, struct row_write write)
{
    const size_t value_bytes = write.value.size;
    if (write.key.data == NULL)
        return PAWL_E_NO_MEMORY;
    write.key = arena_copy(conversion->arena, write.key);
    write.value = arena_copy(conversion->arena, write.value);
    if (write.key.size == 0 || write.value.size != value_bytes ||
        !ARENA_RESERVE(conversion->arena, &conversion->writes, &conversion->write_capacity,
                       conversion->write_count + 1))
        return PAWL_E_NO_MEMORY;
    conversion->writes[conversion->write_count++] = write;
    return PAWL_OK;
}

static enum pawl_error row_put(struct conversion *conversion, enum row_table table,
                               struct bytes key, const struct schema *schema, const void *row)
{
    struct buffer value = {0};
    codec_encode(schema, row, &value);
    const struct row_write write = {
        .table = (uint8_t)table, .key = key, .value = buffer_bytes(&value)};
    const enum pawl_error error = value.is_failed ? PAWL_E_NO_MEMORY : write_add(conversion, write);
    buffer_done(&value);
    return error;
}

static enum pawl_error definition_convert(struct conversion *conversion, struct row row)
{
    struct definition_row stored;
    struct definition *definition;
    struct pawl_diag reason = {0};
    TRY(codec_decode(&schema_definition_row, row.value, conversion->rows.arena, &stored,
                     conversion->diag));
    const enum pawl_error error = definition_load(stored.value, task_kinds, &definition, &reason);
    if (error != PAWL_OK) {
        const char *space = (const char *)row.key.data, *name = space + strlen(space) + 1;
        return diag_fail(conversion->diag, error, "definition %s/%s does not compile: %s", space,
                         name, reason.text);
    }
    definition_free(definition);
    stored.has_format_4_rules = true;
    return row_put(conversion, TABLE_DEFINITION, row.key, &schema_definition_row, &stored);
}

static enum pawl_error ready_step_convert(struct conversion *conversion, struct row row)
{
    uint8_t type_buffer[STEP_TYPE_NAME_BYTES_MAX];
    struct ready_place place;
    struct run_row run;
    if (!key_ready_parse(row.key, &place))
        return PAWL_E_CORRUPT;
    TRY(find_run(&conversion->rows, place.run, &run));
    const struct step_row *step = awaited_step(&run, place.step);
    if (step == NULL)
        return PAWL_E_CORRUPT;
    place.priority = step_priority(&run, step);
    const struct bytes type = step_type_name(run.namespace_name, step->type, type_buffer);
    const struct bytes key = key_ready(conversion->rows.arena, type, bytes_of(NULL, 0), &place);
    TRY(write_add(conversion, (struct row_write){.table = TABLE_READY, .key = key}));
    return write_add(
        conversion,
        (struct row_write){.table = TABLE_READY_FORMAT_4, .key = row.key, .is_deleted = true});
}

/* Format 4 could not resolve an incident: its run is still paused by it, or was terminated. */
static enum pawl_error incident_convert(struct conversion *conversion, struct row row)
{
    struct arena *arena = conversion->rows.arena;
    struct incident_row incident;
    struct incident_place place;
    struct run_row run;
    if (row.key.size != sizeof place.run.byte + sizeof place.incident)
        return PAWL_E_CORRUPT;
    memcpy(place.run.byte, row.key.data, sizeof place.run.byte);
    place.incident = be32_get(row.key.data + sizeof place.run.byte);
    const struct bytes run_key = key_run(arena, place.run);
    TRY(codec_decode(&schema_incident_row, row.value, arena, &incident, conversion->diag));
    TRY(changes_get_row(&conversion->rows, TABLE_INSTANCE, run_key, &schema_run_row, &run));
    incident.is_listed = run.status == RUN_PAUSED;
    incident.resolved_us = run.ended_us;
    TRY(row_put(conversion, TABLE_INCIDENT, row.key, &schema_incident_row, &incident));
    if (!incident.is_listed)
        return PAWL_OK;
    if (run.tokens.count != 1 || place.incident != run.incident_last)
        return PAWL_E_CORRUPT;
    struct token_row token = *(const struct token_row *)run.tokens.elements;
    token.incident = place.incident;
    run.tokens.elements = &token;
    TRY(row_put(conversion, TABLE_INSTANCE, run_key, &schema_run_row, &run));
    place.cause = incident_cause(run.definition, &incident);
    return write_add(conversion,
                     (struct row_write){.table = TABLE_STOPPED,
                                        .key = key_stopped(arena, run.namespace_name, &place)});
}

static enum pawl_error table_convert(struct conversion *conversion, unsigned table,
                                     enum pawl_error (*convert)(struct conversion *, struct row))
{
    const struct view *view = conversion->rows.view;
    uint8_t next[ROW_KEY_BYTES_MAX + 1];
    size_t next_bytes = 0;
    for (;;) {
        struct row row;
        size_t count;
        TRY(view->scan(view->self, (enum row_table)table, bytes_of(next, next_bytes),
                       bytes_of(NULL, 0), 1, &row, &count));
        if (count == 0)
            return PAWL_OK;
        if (row.key.size > ROW_KEY_BYTES_MAX)
            return PAWL_E_CORRUPT;
        memcpy(next, row.key.data, row.key.size);
        next[row.key.size] = 0;
        next_bytes = row.key.size + 1;
        TRY(convert(conversion, row));
        arena_reset(conversion->rows.arena);
    }
}

static enum pawl_error tables_convert(struct conversion *conversion)
{
    TRY(table_convert(conversion, TABLE_DEFINITION, definition_convert));
    TRY(table_convert(conversion, TABLE_READY_FORMAT_4, ready_step_convert));
    return table_convert(conversion, TABLE_INCIDENT, incident_convert);
}

static int write_compare(const void *left, const void *right)
{
    const struct row_write *a = left, *b = right;
    return a->table != b->table ? a->table - b->table : bytes_compare(a->key, b->key);
}

enum pawl_error wf_format_4_convert(const struct view *view, struct arena *arena,
                                    const struct row_write **writes_out, size_t *write_count_out,
                                    struct pawl_diag *diag)
{
    struct arena scratch = {0};
    struct conversion conversion = {
        .rows = {.view = view, .arena = &scratch}, .arena = arena, .diag = diag};
    const enum pawl_error error = tables_convert(&conversion);
    arena_done(&scratch);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
    if (conversion.write_count > 0)
        qsort(conversion.writes, conversion.write_count, sizeof *conversion.writes, write_compare);
    *writes_out = conversion.writes;
    *write_count_out = conversion.write_count;
    return PAWL_OK;
}
