#include "workflow/query/scan/cause_errors.h"

#include <stdio.h>
#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/base/utf8.h"
#include "proto/value/counted.h"
#include "workflow/rows/find.h"

enum { SCAN_ROWS = 128, DISTINCT_MAX = 1000, LISTED_MAX = 10, DETAIL_BYTES_MAX = 500 };

struct error_group {
    uint64_t id;
    uint32_t count;
    struct incident_place example;
};

struct grouping {
    struct query *query;
    struct error_group *groups;
    size_t count, capacity;
};

static enum pawl_error incident_get(const struct changes *rows, const struct incident_place *place,
                                    struct incident_row *incident_out)
{
    return changes_get_row(rows, TABLE_INCIDENT,
                           key_run_number(rows->arena, place->run, place->incident),
                           &schema_incident_row, incident_out);
}

static enum pawl_error error_id_find(const struct query *query, const struct incident_place *place,
                                     uint64_t *id_out)
{
    struct incident_row incident;
    TRY(incident_get(&query->rows, place, &incident));
    *id_out = incident_error_cause(place->cause, &incident);
    return PAWL_OK;
}

enum pawl_error cause_selects(const struct query *query, uint64_t id,
                              const struct incident_place *place, bool *selects_out)
{
    uint64_t found = place->cause;
    if (found != id)
        TRY(error_id_find(query, place, &found));
    *selects_out = found == id;
    return PAWL_OK;
}

static enum pawl_error incident_count(struct grouping *grouping, struct bytes key)
{
    struct error_group added = {.count = 1};
    if (!key_stopped_parse(key, &added.example))
        return PAWL_E_CORRUPT;
    TRY(error_id_find(grouping->query, &added.example, &added.id));

    for (size_t i = 0; i < grouping->count; i++)
        if (grouping->groups[i].id == added.id) {
            grouping->groups[i].count++;
            return PAWL_OK;
        }
    if (grouping->count == DISTINCT_MAX)
        return PAWL_OK;

    if (!ARENA_RESERVE(grouping->query->arena, &grouping->groups, &grouping->capacity,
                       grouping->count + 1))
        return PAWL_E_NO_MEMORY;
    grouping->groups[grouping->count++] = added;
    return PAWL_OK;
}

static int most_frequent_first(const void *left, const void *right)
{
    const struct error_group *a = left, *b = right;
    if (a->count != b->count)
        return a->count > b->count ? -1 : 1;
    return a->id < b->id ? -1 : a->id > b->id;
}

static enum pawl_error group_pack(struct query *query, const struct error_group *group)
{
    struct buffer *out = query->scratch;
    struct incident_row incident;
    struct run_row run;
    char id[17];
    TRY(incident_get(&query->rows, &group->example, &incident));
    TRY(find_header(&query->rows, group->example.run, &run));
    snprintf(id, sizeof id, "%016llx", (unsigned long long)group->id);

    const bool has_error = incident.error_type.size > 0;
    const struct counted map = counted_map(out);
    pack_pair_string(out, "cause", bytes_string(id));
    pack_pair_unsigned(out, "count", group->count);
    pack_pair_string(out, "detail", utf8_cut(incident.detail, DETAIL_BYTES_MAX));
    pack_pair_string(out, "workflowId", run.workflow_id);
    if (has_error) {
        pack_pair_string(out, "type", incident.error_type);
        pack_pair_unsigned(out, "status", incident.error_status);
        pack_pair_string(out, "title", incident.error_title);
    }
    counted_close(map);
    return PAWL_OK;
}

enum pawl_error cause_errors_pack(struct query *query, struct bytes prefix, uint32_t max,
                                  uint32_t *count_out)
{
    const struct view *view = query->rows.view;
    const struct bytes end = key_end(query->arena, prefix);
    struct grouping grouping = {.query = query};
    struct row rows[SCAN_ROWS];
    struct bytes begin = prefix;

    *count_out = 0;
    for (size_t found = SCAN_ROWS; found == SCAN_ROWS && *count_out < max;) {
        if (begin.data == NULL || end.data == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(view->scan(view->self, TABLE_STOPPED, begin, end, SCAN_ROWS, rows, &found));
        for (size_t i = 0; i < found && *count_out < max; i++, ++*count_out)
            TRY(incident_count(&grouping, rows[i].key));
        if (found > 0)
            begin = arena_next(query->arena, rows[found - 1].key);
    }

    if (grouping.count > 1)
        qsort(grouping.groups, grouping.count, sizeof *grouping.groups, most_frequent_first);
    const size_t listed = grouping.count < LISTED_MAX ? grouping.count : LISTED_MAX;
    pack_text(query->scratch, "errors");
    pack_array(query->scratch, (uint32_t)listed);
    for (size_t i = 0; i < listed; i++)
        TRY(group_pack(query, &grouping.groups[i]));
    return PAWL_OK;
}
