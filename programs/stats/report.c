#include "programs/stats/report.h"

#include "programs/stats/gather.h"
#include "programs/stats/rows/sums.h"
#include "proto/value/counted.h"
#include "workflow/time/time.h"

struct report {
    struct progress progress;
    struct selection selection;
    struct gathered gathered;
    struct bytes names; /* of the definition's attributes */
    unsigned sort_slot; /* of the attribute's values */
    struct buffer *out;
};

/* Returns -1 if the definition has no such attribute. */
static int attribute_find(struct bytes names, struct bytes wanted)
{
    for (int i = 0; names.size > 0 && i < ATTRIBUTE_NAMES_MAX; i++)
        if (bytes_equal(names_take(&names), wanted))
            return i;
    return -1;
}

/* Runs */

static uint64_t count_of(const struct group *group, enum slot slot)
{
    const double count = sums_get(buffer_bytes(&group->sums), slot);
    return count > 0 ? (uint64_t)count : 0;
}

static void counts_pack(struct buffer *out, const struct group *group)
{
    static const char *const outcomes[] = {"completed", "faulted", "cancelled", "terminated"};
    const uint64_t started = count_of(group, SLOT_STARTED);
    uint64_t closed = 0;
    pack_pair_unsigned(out, "started", started);
    for (unsigned i = 0; i < 4; i++) {
        pack_pair_unsigned(out, outcomes[i], count_of(group, SLOT_COMPLETED + i));
        closed += count_of(group, SLOT_COMPLETED + i);
    }
    pack_pair_unsigned(out, "open", started > closed ? started - closed : 0);
}

/* Packs a list of the attributes whose sum is not zero. */
static void attribute_sums_pack(const struct report *report, const struct group *group)
{
    const struct bytes sums = buffer_bytes(&group->sums);
    struct buffer *out = report->out, items = {0};
    struct bytes names = report->names;
    uint32_t count = 0;
    for (unsigned i = 0; names.size > 0 && i < ATTRIBUTE_NAMES_MAX; i++) {
        const struct bytes name = names_take(&names);
        const double started = sums_get(sums, SLOT_STARTED_SUMS + i);
        const double completed = sums_get(sums, SLOT_COMPLETED_SUMS + i);
        if (started == 0 && completed == 0)
            continue;
        count++;
        pack_map(&items, 3);
        pack_pair_string(&items, "attribute", name);
        pack_text(&items, "started");
        pack_float(&items, started);
        pack_text(&items, "completed");
        pack_float(&items, completed);
    }
    pack_text(out, "sums");
    pack_array(out, count);
    buffer_append(out, items.data, items.size);
    out->is_failed |= items.is_failed;
    buffer_done(&items);
}

static void runs_pack(struct buffer *out, const struct group *group)
{
    const struct counted map = counted_map(out);
    counts_pack(out, group);
    pack_text(out, "duration");
    histogram_pack_summary(buffer_bytes(&group->sums), SLOT_DURATION, out);
    counted_close(map);
}

static void time_ms_pack(struct buffer *out, const char *key, uint64_t ms)
{
    pack_text(out, key);
    time_pack(ms * 1000, out);
}

static void series_pack(const struct report *report)
{
    pack_text(report->out, "series");
    pack_array(report->out, (uint32_t)report->gathered.series_count);
    for (size_t i = 0; i < report->gathered.series_count; i++) {
        pack_map(report->out, 2);
        time_ms_pack(report->out, "from", report->selection.periods.from_ms[i]);
        pack_text(report->out, "runs");
        runs_pack(report->out, &report->gathered.series[i]);
    }
}

static void parts_pack(const struct report *report, const char *list, const char *name)
{
    const struct groups *parts = &report->gathered.parts;
    pack_text(report->out, list);
    pack_array(report->out, (uint32_t)parts->count);
    for (size_t i = 0; i < parts->count; i++) {
        pack_map(report->out, 2);
        pack_pair_string(report->out, name, buffer_bytes(&parts->at[i].label));
        pack_text(report->out, "runs");
        runs_pack(report->out, &parts->at[i]);
    }
}

/* Tasks */

/* Returns a value of a label, or null. */
static struct bytes label_part(const struct group *group, unsigned index)
{
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&group->label));
    struct bytes part = value_null;
    for (unsigned i = 0; i <= index; i++)
        if (value_take(&cursor, &part) != PAWL_OK)
            return value_null;
    return part;
}

/* The cases of a switch sort directly after their task. */
static size_t branch_count(const struct groups *tasks, size_t task)
{
    size_t end = task + 1;
    while (end < tasks->count && bytes_have_prefix(buffer_bytes(&tasks->at[end].label),
                                                   buffer_bytes(&tasks->at[task].label)))
        end++;
    return end - task - 1;
}

static void task_pack(struct buffer *out, const struct group *task, size_t branches)
{
    pack_map(out, 11);
    pack_text(out, "version");
    pack_value(out, label_part(task, 0));
    pack_text(out, "task");
    pack_value(out, label_part(task, 1));
    pack_pair_unsigned(out, "count", count_of(task, SLOT_COUNT));
    pack_pair_unsigned(out, "failures", count_of(task, SLOT_FAILURES));
    pack_pair_unsigned(out, "compensations", count_of(task, SLOT_COMPENSATIONS));
    pack_text(out, "queueTime");
    histogram_pack_summary(buffer_bytes(&task->sums), SLOT_QUEUE_TIME, out);
    pack_text(out, "workTime");
    histogram_pack_summary(buffer_bytes(&task->sums), SLOT_WORK_TIME, out);
    pack_text(out, "waitTime");
    histogram_pack_summary(buffer_bytes(&task->sums), SLOT_WAIT_TIME, out);
    pack_text(out, "incidentTime");
    histogram_pack_summary(buffer_bytes(&task->sums), SLOT_INCIDENT_TIME, out);
    pack_text(out, "compensationTime");
    histogram_pack_summary(buffer_bytes(&task->sums), SLOT_COMPENSATION_TIME, out);
    pack_text(out, "branches");
    pack_array(out, (uint32_t)branches);
    for (const struct group *branch = task + 1; branch <= task + branches; branch++) {
        pack_map(out, 2);
        pack_text(out, "name");
        pack_value(out, label_part(branch, 2));
        pack_pair_unsigned(out, "count", count_of(branch, SLOT_COUNT));
    }
}

static void tasks_pack(const struct report *report)
{
    const struct groups *tasks = &report->gathered.tasks;
    uint32_t count = 0;
    for (size_t i = 0; i < tasks->count; i += 1 + branch_count(tasks, i))
        count++;
    pack_text(report->out, "tasks");
    pack_array(report->out, count);
    for (size_t i = 0; i < tasks->count; i += 1 + branch_count(tasks, i))
        task_pack(report->out, &tasks->at[i], branch_count(tasks, i));
}

/* Attributes */

static enum pawl_error values_pack(struct report *report)
{
    const struct groups *values = &report->gathered.values;
    struct group *rest = &report->gathered.rest;
    struct buffer *out = report->out;
    const size_t count =
        values->count < ATTRIBUTE_VALUES_MAX ? values->count : ATTRIBUTE_VALUES_MAX;
    const uint64_t floor = count_of(rest, SLOT_FLOOR);
    values_sort(values->at, values->count, report->sort_slot);
    for (size_t i = count; i < values->count; i++)
        TRY(group_add(rest, buffer_bytes(&values->at[i].sums)));
    const bool has_rest = count_of(rest, SLOT_STARTED) > 0;
    pack_pair_unsigned(out, "maxUncounted", floor);
    pack_text(out, "groups");
    pack_array(out, (uint32_t)count + has_rest);
    for (size_t i = 0; i < count + has_rest; i++) {
        const struct group *group = i < count ? &values->at[i] : rest;
        const uint64_t credit = count_of(group, SLOT_CREDIT);
        const struct counted map = counted_map(out);
        if (i < count) {
            pack_text(out, "value");
            pack_value(out, label_part(group, 0));
            pack_pair_unsigned(out, "maxUncounted", floor > credit ? floor - credit : 0);
        }
        counts_pack(out, group);
        attribute_sums_pack(report, group);
        counted_close(map);
    }
    return PAWL_OK;
}

static void names_pack(const struct report *report)
{
    uint32_t count = 0;
    for (struct bytes rest = report->names; rest.size > 0; count++)
        (void)names_take(&rest);
    pack_text(report->out, "attributes");
    pack_array(report->out, count);
    for (struct bytes rest = report->names; rest.size > 0;)
        pack_string(report->out, names_take(&rest));
}

/* The report */

static void freshness_pack(const struct report *report, const struct freshness *freshness)
{
    const struct progress *progress = &report->progress;
    const uint64_t as_of_ms = freshness->caught_up_ms > progress->newest_ms
                                  ? freshness->caught_up_ms
                                  : progress->newest_ms;
    const bool has_gap = report->selection.periods.from_ms[0] <= progress->gap_ms;
    struct buffer *out = report->out;
    pack_text(out, "freshness");
    pack_map(out, 5);
    time_pair_pack(out, "asOf", as_of_ms * 1000);
    pack_text(out, "lagMs");
    if (as_of_ms == 0)
        pack_null(out);
    else
        pack_unsigned(out, freshness->now_ms > as_of_ms ? freshness->now_ms - as_of_ms : 0);
    time_pair_pack(out, "incompleteBefore", has_gap ? progress->gap_ms * 1000 : 0);
    time_pair_pack(out, "rebuiltAt", progress->rebuilt_ms * 1000);
    pack_text(out, "problem");
    if (freshness->problem.text[0] == '\0')
        pack_null(out);
    else
        pack_text(out, freshness->problem.text);
}

static enum pawl_error gathered_pack(struct report *report, const struct freshness *freshness)
{
    const struct selection *selection = &report->selection;
    const bool has_definition = selection->subject.definition.size > 0;
    struct buffer *out = report->out;
    const struct periods *periods = &selection->periods;
    const struct counted map = counted_map(out);
    time_ms_pack(out, "from", periods->from_ms[0]);
    time_ms_pack(out, "until", periods->from_ms[periods->count]);
    pack_pair_string(out, "timeZone", periods->zone_name);
    pack_pair_string(out, "interval", bytes_string(periods->interval_name));
    pack_pair_unsigned(out, "intervalMs", periods->interval_ms);
    freshness_pack(report, freshness);
    pack_text(out, "runs");
    runs_pack(out, &report->gathered.total);
    series_pack(report);
    if (!has_definition) {
        parts_pack(report, "definitions", "definition");
        counted_close(map);
        return PAWL_OK;
    }
    parts_pack(report, "versions", "version");
    pack_text(out, "durationHistogram");
    histogram_pack_ranges(buffer_bytes(&report->gathered.total.sums), SLOT_DURATION, out);
    tasks_pack(report);
    names_pack(report);
    attribute_sums_pack(report, &report->gathered.total);
    pack_pair_unsigned(out, "maxGroups", ATTRIBUTE_VALUES_MAX);
    TRY(values_pack(report));
    counted_close(map);
    return PAWL_OK;
}

enum pawl_error report_pack(const struct rows *rows, struct bytes query,
                            const struct freshness *freshness, const struct zones *zones,
                            struct buffer *out, struct pawl_diag *diag)
{
    const struct subject subject = {value_map_string(query, BYTES_LITERAL("namespace")),
                                    value_map_string(query, BYTES_LITERAL("definition"))};
    struct report report = {.selection.subject = subject,
                            .selection.version = value_map_string(query, BYTES_LITERAL("version")),
                            .selection.progress = &report.progress,
                            .out = out};
    struct key key;
    if (subject.namespace_name.size > NAME_BYTES_MAX || subject.definition.size > NAME_BYTES_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "a name has more than %d bytes", NAME_BYTES_MAX);
    TRY(progress_read(rows, &report.progress));
    TRY(periods_read(&report.selection.periods, query, &report.progress, zones, freshness->now_ms,
                     diag));
    key_of_names(&key, &subject);
    TRY(rows_get(rows, &key, &report.names));
    const int attribute =
        attribute_find(report.names, value_map_string(query, BYTES_LITERAL("attribute")));
    const int summed =
        attribute_find(report.names, value_map_string(query, BYTES_LITERAL("sortBy")));
    report.sort_slot = summed >= 0 ? SLOT_STARTED_SUMS + (unsigned)summed : SLOT_STARTED;
    enum pawl_error error = gather(rows, &report.selection, attribute, &report.gathered);
    if (error == PAWL_OK)
        error = gathered_pack(&report, freshness);
    gathered_done(&report.gathered);
    return error == PAWL_OK && out->is_failed ? PAWL_E_NO_MEMORY : error;
}
