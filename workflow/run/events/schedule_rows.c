#include "workflow/run/events/schedule_rows.h"

#include <stdio.h>

#include "workflow/rows/code/code_row.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/sum.h"
#include "workflow/time/time.h"

#define KEYED_MARK "~" /* sorts after every character of a definition's name */

struct bytes schedule_definition(const struct schedule_place *place)
{
    size_t size = 0;
    while (size < place->name.size && place->name.data[size] != ':')
        size++;
    return bytes_of(place->name.data, size);
}

bool schedule_has_key(const struct schedule_place *place)
{
    return schedule_definition(place).size < place->name.size;
}

static struct bytes marked_key(struct arena *arena, struct bytes namespace_name, struct bytes name,
                               const char *suffix)
{
    char marked[NAME_BYTES_MAX + 3];
    (void)snprintf(marked, sizeof marked, KEYED_MARK "%.*s%s", (int)name.size,
                   (const char *)name.data, suffix);
    return key_name(arena, namespace_name, bytes_string(marked));
}

struct bytes key_schedule(struct arena *arena, const struct schedule_place *place)
{
    return schedule_has_key(place) ? marked_key(arena, place->namespace_name, place->name, "")
                                   : key_name(arena, place->namespace_name, place->name);
}

struct bytes key_schedules_of(struct arena *arena, struct bytes namespace_name,
                              struct bytes definition)
{
    return marked_key(arena, namespace_name, definition, ":");
}

struct schedule_place key_schedule_place(struct bytes key)
{
    const struct bytes space = key_namespace(key);
    size_t begin = space.size + (space.size < key.size);
    begin += begin < key.size && key.data[begin] == KEYED_MARK[0];
    return (struct schedule_place){space, bytes_of(key.data + begin, key.size - begin)};
}

enum pawl_error wf_schedule_get(struct decide *decide, const struct schedule_place *place,
                                struct schedule_row *row_out)
{
    return changes_get_row(&decide->changes, TABLE_SCHEDULE, key_schedule(decide->arena, place),
                           &schema_schedule_row, row_out);
}

enum pawl_error wf_schedule_put(struct decide *decide, const struct schedule_place *place,
                                const struct schedule_row *row)
{
    return changes_put_row(&decide->changes, TABLE_SCHEDULE, key_schedule(decide->arena, place),
                           &schema_schedule_row, row, false);
}

enum pawl_error wf_schedule_arm(struct decide *decide, const struct schedule_place *place,
                                struct schedule_row *row, uint64_t next_us)
{
    const struct timer_row timer = {
        .kind = TIMER_SCHEDULE,
        .errand = {.namespace_name = place->namespace_name, .type = place->name}};
    if (row->next_us == next_us)
        return PAWL_OK;
    if (row->next_us != 0)
        TRY(changes_delete(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, row->next_us, row->id, SCHEDULE_TIMER)));
    row->next_us = next_us;
    if (next_us == 0)
        return PAWL_OK;
    return changes_put_row(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, next_us, row->id, SCHEDULE_TIMER),
                           &schema_timer_row, &timer, true);
}

enum pawl_error wf_schedule_fill_arm(struct decide *decide, const struct schedule_place *place,
                                     struct schedule_row *row, uint64_t due_us)
{
    const struct timer_row timer = {
        .kind = TIMER_SCHEDULE,
        .errand = {.namespace_name = place->namespace_name, .type = place->name}};
    row->is_fill_blocked = false;
    return changes_put_row(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, due_us, row->id, SCHEDULE_FILL_TIMER),
                           &schema_timer_row, &timer, false);
}

/* Leaves out the run `closing`, whose header is still open, or is not stored yet. */
static enum pawl_error open_runs_find(struct decide *decide, const struct schedule_row *row,
                                      struct id128 closing, struct list *runs_out)
{
    const struct id128 *overlapped = row->overlapped.elements;
    struct id128 *runs = arena_array(decide->arena, row->overlapped.count + 1, sizeof *runs);
    *runs_out = (struct list){runs, 0};
    for (size_t i = 0; i <= row->overlapped.count && !id128_is_none(row->last_run); i++) {
        const struct id128 run = i < row->overlapped.count ? overlapped[i] : row->last_run;
        if (id128_equal(run, closing))
            continue;

        struct ending ending;
        const enum pawl_error error = find_ending(&decide->changes, run, &ending);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error);
        if (error == PAWL_OK && run_status_is_open(ending.status))
            runs[runs_out->count++] = run;
    }
    return PAWL_OK;
}

enum pawl_error wf_schedule_open_runs(struct decide *decide, const struct schedule_row *row,
                                      struct list *runs_out)
{
    return open_runs_find(decide, row, (struct id128){{0}}, runs_out);
}

enum pawl_error wf_schedule_is_running(struct decide *decide, const struct schedule_row *row,
                                       bool *is_running_out)
{
    struct list runs;
    TRY(wf_schedule_open_runs(decide, row, &runs));
    *is_running_out = runs.count > 0;
    return PAWL_OK;
}

/* The schedule waits for the continuation instead of the run. */
static enum pawl_error continuation_follow(struct decide *decide,
                                           const struct schedule_place *place,
                                           struct schedule_row *row, const struct run *run)
{
    const struct id128 next = run_code(&run->row)->next, *before = row->overlapped.elements;
    struct id128 *runs = arena_array(decide->arena, row->overlapped.count + 1, sizeof *runs);

    for (size_t i = 0; i < row->overlapped.count; i++)
        runs[i] = id128_equal(before[i], run->id) ? next : before[i];
    row->overlapped.elements = runs;
    if (id128_equal(row->last_run, run->id))
        row->last_run = next;
    return wf_schedule_put(decide, place, row);
}

/* The workflow ID of a scheduled run starts with the name of its schedule, if that has a key. */
static struct schedule_place place_of_run(const struct run_row *row)
{
    struct schedule_place place = {row->namespace_name, row->workflow_id};
    if (place.name.size > SCHEDULE_SUFFIX_BYTES && schedule_has_key(&place) &&
        bytes_equal(schedule_definition(&place), row->definition))
        place.name.size -= SCHEDULE_SUFFIX_BYTES;
    else
        place.name = row->definition;
    return place;
}

enum pawl_error wf_schedule_goes_on(struct decide *decide, const struct run *run)
{
    const struct schedule_place place = place_of_run(&run->row);
    const uint64_t now_us = decide->context->now_us;
    struct schedule_row row;
    struct list open;
    const enum pawl_error error = wf_schedule_get(decide, &place, &row);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    if (run_has_continued(&run->row))
        return continuation_follow(decide, &place, &row, run);

    const bool is_waiting = row.next_us == 0 && row.interval_us != 0;
    if (!is_waiting && !row.is_fill_blocked)
        return PAWL_OK;
    TRY(open_runs_find(decide, &row, run->id, &open));
    if (open.count > 0)
        return PAWL_OK;
    if (is_waiting)
        TRY(wf_schedule_arm(decide, &place, &row, now_us + row.interval_us));
    if (row.is_fill_blocked)
        TRY(wf_schedule_fill_arm(decide, &place, &row, now_us + 1));
    return wf_schedule_put(decide, &place, &row);
}

struct id128 wf_schedule_request(struct id128 schedule, struct bytes cause)
{
    struct id128 request;
    for (uint64_t i = 0; i < 2; i++)
        be64_put(request.byte + 8 * i, wf_sum(wf_sum(i + 5, id128_bytes(&schedule)), cause));
    return request;
}

void wf_schedule_pack(struct buffer *out, const struct schedule_place *place,
                      const struct schedule_row *row, const struct schedule *schedule,
                      uint32_t extra_count)
{
    static const char *const kinds[] = {[SCHEDULE_EVERY] = "every",
                                        [SCHEDULE_CRON] = "cron",
                                        [SCHEDULE_AFTER] = "after",
                                        [SCHEDULE_ON] = "on"};
    const bool has_backfill = row->fill_from_us != 0;
    const struct bytes definition = schedule_definition(place);
    pack_map(out, (schedule_has_key(place) ? 14u : 12u) + has_backfill + extra_count);
    pack_pair_string(out, "namespace", place->namespace_name);
    pack_pair_string(out, "definition", definition);
    if (schedule_has_key(place)) {
        const size_t begin = definition.size + 1;
        pack_pair_string(out, "key", bytes_of(place->name.data + begin, place->name.size - begin));
        pack_text(out, "settings");
        pack_value(out, row->settings);
    }
    pack_pair_string(out, "version", row->version);
    pack_text(out, "kind");
    pack_text(out, kinds[schedule->kind]);
    pack_pair_string(out, "when", schedule->text);
    pack_pair_string(out, "timeZone",
                     schedule->zone.size > 0 ? schedule->zone : BYTES_LITERAL("UTC"));
    pack_text(out, "isPaused");
    pack_bool(out, row->is_paused);
    time_pair_pack(out, "nextAt", row->next_us);
    if (id128_is_none(row->last_run)) {
        pack_text(out, "lastRun");
        pack_null(out);
    } else {
        pack_pair_id(out, "lastRun", row->last_run);
    }
    pack_pair_unsigned(out, "started", row->started_count);
    pack_pair_unsigned(out, "missed", row->missed_count);
    time_pair_pack(out, "backfilledTo", row->filled_us);
    if (!has_backfill)
        return;
    pack_text(out, "backfill");
    pack_map(out, 4);
    time_pair_pack(out, "from", row->fill_from_us);
    time_pair_pack(out, "until", row->fill_until_us);
    /* A deployment can add times after they were counted. */
    pack_pair_unsigned(out, "total",
                       row->fill_total > row->fill_done ? row->fill_total : row->fill_done);
    pack_pair_unsigned(out, "done", row->fill_done);
}
