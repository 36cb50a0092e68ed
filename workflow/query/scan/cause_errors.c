#include "workflow/query/scan/cause_errors.h"

#include <stdio.h>
#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/base/utf8.h"
#include "proto/memory/arena_try.h"
#include "proto/value/counted.h"
#include "workflow/rows/find.h"

enum {
    SCAN_ROWS = 128,
    DISTINCT_MAX = 1000,
    LISTED_MAX = 10,
    MESSAGES_MAX = 10, /* of one group */
    DETAIL_BYTES_MAX = 500,
};

struct message_count {
    struct bytes detail;
    uint32_t count;
};

struct error_group {
    uint64_t id;
    uint32_t count, message_count;
    struct incident_place example;
    struct message_count messages[MESSAGES_MAX];
};

struct grouping {
    struct incident_reader reader;
    struct arena arena; /* of the groups and their messages */
    struct error_group *groups;
    size_t count, capacity;
};

/* ---- one incident ---- */

/* The results are valid until the reader comes to another run. */
static enum pawl_error incident_read(struct incident_reader *reader,
                                     const struct incident_place *place,
                                     struct incident_row *incident_out,
                                     struct grouped_error *error_out)
{
    const struct changes rows = {.view = reader->query->rows.view, .arena = &reader->arena};
    if (!id128_equal(reader->run.id, place->run)) {
        arena_reset(&reader->arena);
        TRY(find_header(&rows, place->run, &reader->run.row));
        reader->run.id = place->run;
    }

    TRY(changes_get_row(&rows, TABLE_INCIDENT,
                        key_run_number(rows.arena, place->run, place->incident),
                        &schema_incident_row, incident_out));
    TRY(grouped_error_of_incident(&rows, place->run, &reader->run.row, place->incident,
                                  incident_out, error_out));
    if (reader->query->level < LEVEL_ERROR_GROUPS)
        error_out->group = incident_error_cause(place->cause, incident_out);
    return PAWL_OK;
}

enum pawl_error cause_selects(struct incident_reader *reader, uint64_t id,
                              const struct incident_place *place, bool *selects_out)
{
    *selects_out = id == place->cause;
    if (*selects_out)
        return PAWL_OK;

    struct incident_row incident;
    struct grouped_error error;
    TRY(incident_read(reader, place, &incident, &error));
    *selects_out = id == error.group || id == incident_error_cause(place->cause, &incident);
    return PAWL_OK;
}

void grouped_error_pack(struct buffer *out, const struct grouped_error *error)
{
    char id[17];
    snprintf(id, sizeof id, "%016llx", (unsigned long long)error->group);
    pack_pair_string(out, "cause", bytes_string(id));
    pack_pair_string(out, "detail", utf8_cut(error->detail, DETAIL_BYTES_MAX));
    pack_optional_string(out, "effect", bytes_string(step_effect_name(error->effect)));
    if (error->type.size == 0)
        return;

    pack_pair_string(out, "type", error->type);
    pack_pair_unsigned(out, "status", error->status);
    pack_pair_string(out, "title", error->title);
}

/* ---- all of a cause ---- */

static enum pawl_error message_count(struct grouping *grouping, struct error_group *group,
                                     struct bytes detail)
{
    for (uint32_t i = 0; i < group->message_count; i++)
        if (bytes_equal(group->messages[i].detail, detail)) {
            group->messages[i].count++;
            return PAWL_OK;
        }
    if (group->message_count == MESSAGES_MAX)
        return PAWL_OK;

    const struct bytes copy = arena_copy(&grouping->arena, detail);
    group->messages[group->message_count++] = (struct message_count){copy, 1};
    return PAWL_OK;
}

static enum pawl_error incident_count(struct grouping *grouping, struct bytes key)
{
    struct incident_place place;
    struct incident_row incident;
    struct grouped_error error;
    if (!key_stopped_parse(key, &place))
        return PAWL_E_CORRUPT;
    TRY(incident_read(&grouping->reader, &place, &incident, &error));

    size_t at = 0;
    while (at < grouping->count && grouping->groups[at].id != error.group)
        at++;
    if (at == DISTINCT_MAX)
        return PAWL_OK;
    if (at == grouping->count) {
        ARENA_RESERVE(&grouping->arena, &grouping->groups, &grouping->capacity, at + 1);
        grouping->groups[grouping->count++] =
            (struct error_group){.id = error.group, .example = place};
    }

    grouping->groups[at].count++;
    return message_count(grouping, &grouping->groups[at], utf8_cut(error.detail, DETAIL_BYTES_MAX));
}

static int most_frequent_first(const void *left, const void *right)
{
    const struct error_group *a = left, *b = right;
    if (a->count != b->count)
        return a->count > b->count ? -1 : 1;
    return a->id < b->id ? -1 : a->id > b->id;
}

static enum pawl_error group_pack(struct grouping *grouping, const struct error_group *group,
                                  struct buffer *out)
{
    struct incident_row incident;
    struct grouped_error error;
    TRY(incident_read(&grouping->reader, &group->example, &incident, &error));

    const struct counted map = counted_map(out);
    grouped_error_pack(out, &error);
    pack_pair_unsigned(out, "count", group->count);
    pack_pair_string(out, "workflowId", grouping->reader.run.row.workflow_id);
    pack_text(out, "messages");
    pack_array(out, group->message_count);
    for (uint32_t i = 0; i < group->message_count; i++) {
        pack_map(out, 2);
        pack_pair_string(out, "detail", group->messages[i].detail);
        pack_pair_unsigned(out, "count", group->messages[i].count);
    }
    counted_close(map);
    return PAWL_OK;
}

static enum pawl_error groups_pack(struct query *query, struct grouping *grouping,
                                   struct bytes prefix, uint32_t max, uint32_t *count_out)
{
    const struct view *view = query->rows.view;
    const struct bytes end = key_end(query->arena, prefix);
    struct row rows[SCAN_ROWS];
    struct bytes begin = prefix;

    *count_out = 0;
    for (size_t found = SCAN_ROWS; found == SCAN_ROWS && *count_out < max;) {
        TRY(view->scan(view->self, TABLE_STOPPED, begin, end, SCAN_ROWS, rows, &found));
        for (size_t i = 0; i < found && *count_out < max; i++, ++*count_out)
            TRY(incident_count(grouping, rows[i].key));
        if (found > 0)
            begin = arena_next(query->arena, rows[found - 1].key);
    }

    if (grouping->count > 1)
        qsort(grouping->groups, grouping->count, sizeof *grouping->groups, most_frequent_first);
    const size_t listed = grouping->count < LISTED_MAX ? grouping->count : LISTED_MAX;
    pack_text(query->scratch, "errors");
    pack_array(query->scratch, (uint32_t)listed);
    for (size_t i = 0; i < listed; i++)
        TRY(group_pack(grouping, &grouping->groups[i], query->scratch));
    return PAWL_OK;
}

enum pawl_error cause_errors_pack(struct query *query, struct bytes prefix, uint32_t max,
                                  uint32_t *count_out)
{
    struct grouping grouping = {.reader.query = query};
    ARENA_SCOPED(&grouping.reader.arena);
    ARENA_SCOPED(&grouping.arena);
    return groups_pack(query, &grouping, prefix, max, count_out);
}
