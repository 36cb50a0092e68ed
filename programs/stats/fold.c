#include "programs/stats/fold.h"

#include <assert.h>
#include <stdio.h>

#include "programs/common/export/waits.h"
#include "programs/stats/tasks.h"
#include "proto/reasons/details.h"
#include "proto/value/value_merge.h"

#define MINUTES_KEPT_MS (2 * DAY_MS)

/* Of each table, for each page. A page adds far fewer rows on average. */
enum { EXPIRED_ROWS_MAX = 20000 };

/* Removes up to `limit` rows that have `prefix` and sort before `end`, unless that is empty. */
static enum pawl_error range_remove(const struct rows *rows, struct bytes prefix, struct bytes end,
                                    size_t limit)
{
    for (size_t i = 0; i < limit; i++) {
        struct bytes found, value;
        struct key key = {0};
        TRY(rows->seek(rows->self, prefix, &found, &value));
        if (!bytes_have_prefix(found, prefix) || (end.size > 0 && bytes_compare(found, end) >= 0))
            break;
        if (found.size > sizeof key.data)
            return PAWL_E_CORRUPT;
        key_append(&key, found);
        TRY(rows->remove(rows->self, key_bytes(&key)));
    }
    return PAWL_OK;
}

/* Runs */

static enum pawl_error run_load(struct fold *fold)
{
    struct bytes row;
    TRY(rows_get(fold->rows, &fold->run_key, &row));
    fold->state = RUN_UNKNOWN;
    fold->tally.version = fold->tally.attributes = bytes_of(NULL, 0);
    if (row.size == 0)
        return PAWL_OK;
    if (row.size < 5 || row.data[0] > RUN_RECALLED || le32_get(row.data + 1) > row.size - 5)
        return PAWL_E_CORRUPT;
    buffer_reset(&fold->stored);
    buffer_append(&fold->stored, row.data, row.size);
    if (fold->stored.is_failed)
        return PAWL_E_NO_MEMORY;
    const struct bytes version = bytes_of(fold->stored.data + 5, le32_get(row.data + 1));
    fold->state = row.data[0];
    fold->tally.version = version;
    fold->tally.attributes = bytes_of(version.data + version.size, row.size - 5 - version.size);
    return PAWL_OK;
}

static enum pawl_error run_save(struct fold *fold, enum run_state state)
{
    const struct tally *tally = &fold->tally;
    uint8_t head[5] = {(uint8_t)state};
    le32_put(head + 1, (uint32_t)tally->version.size);
    fold->state = state;
    buffer_reset(&fold->written);
    buffer_append(&fold->written, head, sizeof head);
    buffer_append(&fold->written, tally->version.data, tally->version.size);
    buffer_append(&fold->written, tally->attributes.data, tally->attributes.size);
    if (fold->written.is_failed)
        return PAWL_E_NO_MEMORY;
    return fold->rows->put(fold->rows->self, key_bytes(&fold->run_key),
                           buffer_bytes(&fold->written));
}

static bool is_faulted(const struct fold *fold)
{
    return fold->state == RUN_FAULTED || fold->state == RUN_FORK_FAULTED;
}

static enum pawl_error run_begin(struct fold *fold, struct bytes version, struct bytes attributes,
                                 enum run_state state)
{
    fold->tally.version = version;
    fold->tally.attributes = attributes;
    TRY(tally_run(&fold->tally, SLOT_STARTED, 1));
    return run_save(fold, state);
}

/* A run counts for its latest version, as in a search. Its tasks stay where they ran. */
static enum pawl_error run_migrate(struct fold *fold, struct bytes version)
{
    if (version.size == 0 || bytes_equal(version, fold->tally.version))
        return PAWL_OK;
    TRY(fold_first_version_save(fold, fold->tally.version));
    if (is_faulted(fold))
        TRY(tally_run(&fold->tally, SLOT_FAULTED, -1));
    TRY(tally_run(&fold->tally, SLOT_STARTED, -1));
    fold->tally.version = version;
    TRY(tally_run(&fold->tally, SLOT_STARTED, 1));
    if (is_faulted(fold))
        TRY(tally_run(&fold->tally, SLOT_FAULTED, 1));
    return run_save(fold, fold->state);
}

static enum pawl_error run_reopen(struct fold *fold)
{
    TRY(tally_run(&fold->tally, SLOT_FAULTED, -1));
    TRY(fold_reopening_save(fold));
    return run_save(fold, fold->state == RUN_FAULTED ? RUN_OPEN : RUN_FORKED);
}

static enum pawl_error on_started(struct fold *fold, enum slot slot)
{
    (void)slot;
    return run_begin(fold, fold->event.version, fold->event.attributes, RUN_OPEN);
}

/* A fork to another version inherits compensations from the version of its source. */
static enum pawl_error source_version_save(struct fold *fold)
{
    const struct bytes value = fold->event.value;
    struct id128 source;
    struct bytes run;
    if (value_map_string(value, BYTES_LITERAL("to")).size == 0 ||
        !id128_parse(value_map_string(value, BYTES_LITERAL("from")), &source))
        return PAWL_OK;
    const enum pawl_error error = fold->options->describe_run(fold->options->user, source, &run);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return fold_first_version_save(fold, value_map_string(run, BYTES_LITERAL("version")));
}

/* A large page of the feed omits the event's value. */
static enum pawl_error on_migrated(struct fold *fold)
{
    struct bytes run;
    if (fold->event.value.size > 0)
        return run_migrate(fold, value_map_string(fold->event.value, BYTES_LITERAL("to")));
    const enum pawl_error error = fold->options->describe_run(fold->options->user, fold->run, &run);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return run_migrate(fold, value_map_string(run, BYTES_LITERAL("version")));
}

static enum pawl_error on_operation(struct fold *fold, enum slot slot)
{
    const struct event *event = &fold->event;
    struct bytes run;
    (void)slot;
    if (bytes_equal(event->type, BYTES_LITERAL("migrate")) && (is_open(fold) || is_faulted(fold)))
        return on_migrated(fold);
    if (bytes_equal(event->type, BYTES_LITERAL("retry")) && is_open(fold))
        return fold_reopening_save(fold); /* a task continues after its incident */
    if (!bytes_equal(event->type, BYTES_LITERAL("fork")) || fold->state != RUN_UNKNOWN)
        return PAWL_OK;
    const enum pawl_error error = fold->options->describe_run(fold->options->user, fold->run, &run);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    const struct bytes to = value_map_string(event->value, BYTES_LITERAL("to"));
    TRY(run_begin(fold, to.size > 0 ? to : value_map_string(run, BYTES_LITERAL("version")),
                  value_map_part(run, BYTES_LITERAL("attributes")), RUN_FORKED));
    TRY(fold_reopening_save(fold));
    return source_version_save(fold);
}

/* A run counts for its latest attributes, as in a search. A large page omits the changes. */
static enum pawl_error on_attributes_changed(struct fold *fold)
{
    struct bytes base = fold->tally.attributes, run;
    if (fold->event.value.size == 0) {
        const enum pawl_error error =
            fold->options->describe_run(fold->options->user, fold->run, &run);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
        base = value_map_part(run, BYTES_LITERAL("attributes"));
    }
    buffer_reset(&fold->copy);
    (void)value_map_merge(base, fold->event.value, false, &fold->copy);
    if (fold->copy.is_failed)
        return PAWL_E_NO_MEMORY;
    TRY(tally_run(&fold->tally, SLOT_STARTED, -1));
    fold->tally.attributes = buffer_bytes(&fold->copy);
    TRY(tally_run(&fold->tally, SLOT_STARTED, 1));
    return run_save(fold, fold->state);
}

static enum pawl_error on_task_completed(struct fold *fold, enum slot slot)
{
    if (!bytes_equal(fold->event.detail, BYTES_LITERAL(DETAIL_ATTRIBUTES)))
        return fold_on_task_completed(fold, slot);
    TRY(fold_on_task(fold, slot));
    return is_open(fold) ? on_attributes_changed(fold) : PAWL_OK;
}

/* Completed runs have no row, and only those resume without one. */
static enum pawl_error on_resumed(struct fold *fold, enum slot slot)
{
    (void)slot;
    return fold->state == RUN_UNKNOWN ? run_save(fold, RUN_RECALLED) : PAWL_OK;
}

/* A delay is not part of a run's duration. */
static uint64_t due_ms(const struct fold *fold)
{
    int64_t us;
    const bool was_delayed =
        fold->event.start_at.size > 0 && timestamp_parse(fold->event.start_at, &us) == NULL;
    return was_delayed ? (uint64_t)us / 1000 : fold->tally.started_ms;
}

static enum pawl_error on_closed(struct fold *fold, enum slot outcome)
{
    uint64_t duration_ms;
    if (fold->state == RUN_UNKNOWN)
        return PAWL_OK;
    if (fold->state == RUN_RECALLED) {
        fold->tally.version = fold->event.version;
        fold->tally.attributes = fold->event.attributes;
        TRY(tally_run(&fold->tally, SLOT_COMPLETED, -1));
    }
    if (outcome != SLOT_FAULTED) /* the event can have the version of a later migration */
        TRY(run_migrate(fold, fold->event.version));
    TRY(tally_run(&fold->tally, outcome, 1));
    if (outcome == SLOT_COMPLETED && fold->state == RUN_OPEN) {
        TRY(elapsed_since(fold, due_ms(fold), &duration_ms));
        TRY(tally_duration(&fold->tally, duration_ms));
    }
    struct key kept = {.size = 0};
    if (outcome == SLOT_FAULTED)
        run_part_key(fold, STEP_VERSIONS, &kept);
    TRY(range_remove(fold->rows, key_bytes(&fold->run_key), key_bytes(&kept), SIZE_MAX));
    if (outcome != SLOT_FAULTED)
        return PAWL_OK;
    return run_save(fold, fold->state == RUN_OPEN ? RUN_FAULTED : RUN_FORK_FAULTED);
}

/* An exit is how its `raise` succeeds. */
static enum pawl_error on_task_faulted(struct fold *fold, enum slot slot)
{
    const bool is_exit = bytes_equal(fold->event.detail, BYTES_LITERAL(DETAIL_EXIT));
    return fold_on_task(fold, is_exit ? SLOT_COUNT : slot);
}

/* Events */

static const struct rule {
    struct bytes name;
    enum pawl_error (*apply)(struct fold *fold, enum slot slot);
    enum slot slot;
} rules[] = {
    {BYTES_INITIAL("step-scheduled"), fold_on_step_scheduled, SLOT_COUNT},
    {BYTES_INITIAL("step-handed-out"), fold_on_step_dispatched, SLOT_QUEUE_TIME},
    {BYTES_INITIAL("step-completed"), fold_on_step_completed, SLOT_WORK_TIME},
    {BYTES_INITIAL("step-failed"), fold_on_step_failed, SLOT_WORK_TIME},
    {BYTES_INITIAL("retry-scheduled"), fold_on_retry_scheduled, SLOT_FAILURES},
    {BYTES_INITIAL("step-abandoned"), fold_on_step_abandoned, 0},
    {BYTES_INITIAL("step-returned"), fold_on_step_moved, 0},
    {BYTES_INITIAL("step-handed-over"), fold_on_step_moved, 0},
    {BYTES_INITIAL("lease-lost"), fold_on_step_moved, 0},
    {BYTES_INITIAL("workflow-started"), on_started, 0},
    {BYTES_INITIAL("workflow-completed"), on_closed, SLOT_COMPLETED},
    {BYTES_INITIAL("workflow-faulted"), on_closed, SLOT_FAULTED},
    {BYTES_INITIAL("workflow-cancelled"), on_closed, SLOT_CANCELLED},
    {BYTES_INITIAL("workflow-terminated"), on_closed, SLOT_TERMINATED},
    {BYTES_INITIAL("workflow-resumed"), on_resumed, 0},
    {BYTES_INITIAL("asked-for"), on_operation, 0},
    {BYTES_INITIAL("task-completed"), on_task_completed, SLOT_COUNT},
    {BYTES_INITIAL("task-faulted"), on_task_faulted, SLOT_FAILURES},
    {BYTES_INITIAL("wait-started"), fold_on_task, SLOT_COUNT},
    {BYTES_INITIAL("listen-started"), fold_on_task, SLOT_COUNT},
    {BYTES_INITIAL("event-emitted"), fold_on_task, SLOT_COUNT},
    {BYTES_INITIAL("compensation-captured"), fold_on_captured, 0},
    {BYTES_INITIAL("undo-completed"), fold_on_compensated, SLOT_COMPENSATIONS},
    {BYTES_INITIAL("incident-raised"), fold_on_incident_raised, SLOT_INCIDENT_TIME},
    {BYTES_INITIAL("incident-resolved"), fold_on_period_ended, SLOT_INCIDENT_TIME},
};
enum { RULE_COUNT = sizeof rules / sizeof rules[0] };

void fold_types(char text_out[FOLD_TYPES_BYTES])
{
    int size = snprintf(text_out, FOLD_TYPES_BYTES, WAIT_EVENT_TYPES);
    for (size_t i = 0; i < RULE_COUNT; i++) {
        size += snprintf(text_out + size, FOLD_TYPES_BYTES - size, ",%s",
                         (const char *)rules[i].name.data);
        assert(size < FOLD_TYPES_BYTES);
    }
}

static enum pawl_error event_read(struct value_cursor *cursor, struct event *event)
{
    const struct {
        struct bytes key, *field;
        bool is_text;
    } fields[] = {{BYTES_INITIAL("event"), &event->name, true},
                  {BYTES_INITIAL("time"), &event->time, true},
                  {BYTES_INITIAL("id"), &event->id, true},
                  {BYTES_INITIAL("namespace"), &event->subject.namespace_name, true},
                  {BYTES_INITIAL("run"), &event->run, true},
                  {BYTES_INITIAL("definition"), &event->subject.definition, true},
                  {BYTES_INITIAL("task"), &event->task, true},
                  {BYTES_INITIAL("type"), &event->type, true},
                  {BYTES_INITIAL("detail"), &event->detail, true},
                  {BYTES_INITIAL("version"), &event->version, true},
                  {BYTES_INITIAL("due"), &event->due, true},
                  {BYTES_INITIAL("startAt"), &event->start_at, true},
                  {BYTES_INITIAL("step"), &event->step, false},
                  {BYTES_INITIAL("attributes"), &event->attributes, false},
                  {BYTES_INITIAL("value"), &event->value, false}};
    struct value_head map, key;
    *event = (struct event){.name = {NULL, 0}};
    TRY(value_next(cursor, &map));
    for (uint32_t i = 0; map.kind == VALUE_MAP && i < map.count; i++) {
        struct bytes value;
        TRY(value_next(cursor, &key));
        TRY(value_take(cursor, &value));
        for (size_t k = 0; k < sizeof fields / sizeof fields[0]; k++)
            if (bytes_equal(key.bytes, fields[k].key) &&
                !(fields[k].is_text && value_string(value, fields[k].field)))
                *fields[k].field = value;
    }
    return PAWL_OK;
}

static bool is_name(struct bytes text)
{
    return text.size > 0 && text.size <= NAME_BYTES_MAX;
}

static enum pawl_error event_apply(struct fold *fold)
{
    const struct event *event = &fold->event;
    const struct rule *rule = rules;
    while (rule < rules + RULE_COUNT && !bytes_equal(rule->name, event->name))
        rule++;
    const bool has_rule = rule < rules + RULE_COUNT; /* else only waits depend on the event */
    if (!id128_parse(event->run, &fold->run) || !is_name(event->subject.namespace_name) ||
        !is_name(event->subject.definition))
        return PAWL_E_INVALID;
    fold->tally.subject = event->subject;
    fold->tally.started_ms = run_started_ms(fold->run);
    fold->tally.hour_ms = hour_part_begin_ms(&fold->progress, fold->tally.started_ms);
    fold->tally.has_minutes = fold->tally.started_ms >= fold->progress.minutes_from_ms;
    if (fold->tally.started_ms < fold->progress.hours_from_ms)
        return PAWL_OK;
    key_of_run(&fold->run_key, fold->run);
    TRY(run_load(fold));
    /* Some operations leave a faulted run closed. Any other event shows that it runs again. */
    if (is_faulted(fold) &&
        !(has_rule && (rule->apply == on_operation || rule->slot == SLOT_INCIDENT_TIME)))
        TRY(run_reopen(fold));
    if (is_open(fold))
        TRY(fold_waits(fold));
    return has_rule ? rule->apply(fold, rule->slot) : PAWL_OK;
}

/* Pages */

static void horizon_raise(uint64_t *horizon_ms, uint64_t newest_ms, uint64_t kept_ms,
                          uint64_t unit_ms)
{
    if (newest_ms > kept_ms && (newest_ms - kept_ms) / unit_ms * unit_ms > *horizon_ms)
        *horizon_ms = (newest_ms - kept_ms) / unit_ms * unit_ms;
}

static enum pawl_error table_expire(const struct fold *fold, enum table table, uint64_t before_ms)
{
    struct key end;
    key_at_time(&end, table, before_ms);
    return range_remove(fold->rows, bytes_of(end.data, 1), key_bytes(&end), EXPIRED_ROWS_MAX);
}

/* By the cluster's clock, so that a wrong clock on this machine deletes nothing. */
static enum pawl_error retention_apply(struct fold *fold)
{
    struct progress *progress = &fold->progress;
    horizon_raise(&progress->hours_from_ms, progress->newest_ms, fold->options->retention_ms,
                  DAY_MS);
    horizon_raise(&progress->minutes_from_ms, progress->newest_ms, MINUTES_KEPT_MS, HOUR_MS);
    if (progress->minutes_from_ms < progress->hours_from_ms)
        progress->minutes_from_ms = progress->hours_from_ms;
    TRY(table_expire(fold, TABLE_MINUTES, progress->minutes_from_ms));
    TRY(table_expire(fold, TABLE_HOURS, progress->hours_from_ms));
    TRY(table_expire(fold, TABLE_VALUES, progress->hours_from_ms));
    return table_expire(fold, TABLE_RUNS, progress->hours_from_ms);
}

static enum pawl_error page_apply(struct fold *fold, struct bytes page, uint64_t now_ms)
{
    struct progress *progress = &fold->progress;
    const struct bytes next = value_map_string(page, BYTES_LITERAL("next"));
    struct value_cursor cursor = value_cursor_of(value_map_part(page, BYTES_LITERAL("events")));
    struct value_head events;
    TRY(progress_read(fold->rows, progress));
    TRY(value_next(&cursor, &events));
    if (events.kind != VALUE_ARRAY || next.size == 0 || next.size >= sizeof progress->cursor)
        return PAWL_E_INVALID;
    for (uint32_t i = 0; i < events.count; i++) {
        TRY(event_read(&cursor, &fold->event));
        TRY(event_apply(fold));
    }
    if (events.count > 0)
        TRY(event_time(&fold->event, &progress->newest_ms));
    if (value_kind_of(value_map_part(page, BYTES_LITERAL("missingUpTo"))) != VALUE_NULL)
        progress->gap_ms = now_ms > progress->newest_ms ? now_ms : progress->newest_ms;
    memcpy(progress->cursor, next.data, next.size);
    progress->cursor[next.size] = '\0';
    TRY(retention_apply(fold));
    return progress_write(fold->rows, progress);
}

enum pawl_error fold_page(const struct fold_options *options, struct bytes page, uint64_t now_ms)
{
    struct fold fold = {.options = options, .rows = options->rows, .tally.rows = options->rows};
    const enum pawl_error error = page_apply(&fold, page, now_ms);
    *options->started_count += fold.tally.started_count;
    buffer_done(&fold.stored);
    buffer_done(&fold.written);
    buffer_done(&fold.copy);
    tally_done(&fold.tally);
    return error;
}
