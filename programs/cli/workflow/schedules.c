/* pawl schedule ... */
#include <stdio.h>
#include <string.h>

#include "programs/cli/workflow/commands.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/json_given.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/settings.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "workflow/time/timestamp.h"

static void name_print(struct bytes schedule)
{
    const struct bytes key = value_map_string(schedule, BYTES_LITERAL("key"));
    text_print(stdout, value_map_string(schedule, BYTES_LITERAL("definition")));
    fputs(key.size > 0 ? ":" : "", stdout);
    text_print(stdout, key);
}

static int64_t backfill_number(struct bytes schedule, const char *key)
{
    int64_t number = 0;
    (void)value_integer(
        value_map_part(value_map_part(schedule, BYTES_LITERAL("backfill")), bytes_string(key)),
        &number);
    return number;
}

/* "report: backfill from ... until ...: 3 of 365 done" */
static void backfill_print(struct bytes schedule)
{
    struct bytes backfill;
    if (!value_map_get(schedule, BYTES_LITERAL("backfill"), &backfill))
        return;
    name_print(schedule);
    fputs(": backfill from ", stdout);
    field_print(stdout, backfill, "from");
    fputs(" until ", stdout);
    field_print(stdout, backfill, "until");
    printf(": %lld of %lld done\n", (long long)backfill_number(schedule, "done"),
           (long long)backfill_number(schedule, "total"));
}

static void dry_run_print(struct bytes answer)
{
    const int64_t total = backfill_number(answer, "total");
    printf("dry run, nothing was changed: the backfill would start up to %lld workflow%s\n",
           (long long)total, total == 1 ? "" : "s");
}

static void schedules_print(struct bytes answer)
{
    struct column columns[] = {{"NAMESPACE", "namespace"},
                               {"DEFINITION", "definition"},
                               {"KEY", "key"},
                               {"KIND", "kind"},
                               {"EXPRESSION", "when"},
                               {"TIME ZONE", "timeZone"},
                               {"NEXT", "nextAt"},
                               {"PAUSED", "isPaused"},
                               {"STARTED", "started"},
                               {"MISSED", "missed"},
                               {0}};
    enum { KEY_COLUMN = 2 };
    struct bytes schedules, schedule;
    bool has_keys = false;
    if (!value_map_get(answer, BYTES_LITERAL("schedules"), &schedules))
        return;

    EACH_ELEMENT (schedule, schedules)
        has_keys |= value_map_string(schedule, BYTES_LITERAL("key")).size > 0;
    if (!has_keys)
        memmove(&columns[KEY_COLUMN], &columns[KEY_COLUMN + 1],
                sizeof columns - (KEY_COLUMN + 1) * sizeof *columns);

    table_print(schedules, columns);
    EACH_ELEMENT (schedule, schedules)
        backfill_print(schedule);
}

static void trigger_print(struct bytes answer)
{
    const struct bytes id = value_map_string(answer, BYTES_LITERAL("workflowId"));
    const struct bytes run = value_map_string(answer, BYTES_LITERAL("run"));
    struct value_cursor cursor = value_cursor_of(value_map_part(answer, BYTES_LITERAL("overlaps")));
    struct value_head head;
    struct bytes element, other;
    if (id.size == 0)
        return;
    fputs("started ", stdout);
    text_print(stdout, id);
    printf(" as run %.*s\n", (int)run.size, (const char *)run.data);
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    while (value_take(&cursor, &element) == PAWL_OK && value_string(element, &other))
        printf("it overlaps run %.*s despite 'overlap: skip'; --respect-overlap prevents that\n",
               (int)other.size, (const char *)other.data);
}

static void told(struct bytes answer)
{
    trigger_print(answer);
    backfill_print(answer);
    const struct bytes next = value_map_string(answer, BYTES_LITERAL("nextAt"));
    name_print(answer);
    if (value_map_is_true(answer, BYTES_LITERAL("isPaused")))
        fputs(" is paused; its schedule starts nothing until it is resumed", stdout);
    else if (next.size > 0)
        printf(" starts next at %.*s", (int)next.size, (const char *)next.data);
    else if (bytes_equal(value_map_string(answer, BYTES_LITERAL("kind")), BYTES_LITERAL("on")))
        fputs(" starts with the next event", stdout);
    else
        fputs(" starts next when the current run has finished", stdout);
    putchar('\n');
}

static void deleted_print(struct bytes answer)
{
    fputs("deleted the schedule ", stdout);
    name_print(answer);
    putchar('\n');
}

enum exit_code schedule_ls(const struct arguments *arguments)
{
    return session_list(arguments, pawl_schedule_list, schedules_print);
}

/* Appends a map of the options that a schedule has in addition to its timing. */
static void options_pack(struct bytes schedule, struct buffer *out)
{
    const struct bytes settings = value_map_part(schedule, BYTES_LITERAL("settings"));
    const struct counted options = counted_map(out);
    pack_optional_value(out, "--time-zone", value_map_part(settings, BYTES_LITERAL("timeZone")));
    pack_optional_value(out, "--overlap", value_map_part(settings, BYTES_LITERAL("overlap")));

    int64_t ms;
    if (value_integer(value_map_part(settings, BYTES_LITERAL("catchUpMs")), &ms)) {
        char text[32];
        snprintf(text, sizeof text, "%.15gs", (double)ms / 1000);
        pack_pair_string(out, "--catch-up", bytes_string(text));
    }

    struct bytes input;
    if (value_map_get(settings, BYTES_LITERAL("input"), &input)) {
        struct buffer json = {0};
        json_write(input, JSON_COMPACT, &json);
        pack_pair_string(out, "--input", buffer_bytes(&json));
        buffer_done(&json);
    }
    counted_close(options);
}

static enum pawl_error replace(struct session *session, const struct pawl_schedule *schedule)
{
    const struct pawl_list list = {.size = sizeof list, .definition = schedule->definition};
    struct buffer before = {0}, after = {0};
    struct bytes old;
    const enum pawl_error read_error =
        pawl_schedule_list(session->pawl, &list, &session->answer, NULL);
    if (read_error == PAWL_OK)
        EACH_ELEMENT (old, value_map_part(session_value(session), BYTES_LITERAL("schedules")))
            if (bytes_equal(value_map_string(old, BYTES_LITERAL("namespace")),
                            bytes_string(pawl_namespace(session->pawl))))
                options_pack(old, &before);
    session_answer_take(session, NULL);

    const enum pawl_error error =
        pawl_schedule(session->pawl, schedule, &session->answer, &session->diag);
    if (error == PAWL_OK) {
        options_pack(session_value(session), &after);
        settings_removed_warn(read_error, buffer_bytes(&before), buffer_bytes(&after));
    }
    buffer_done(&after);
    buffer_done(&before);
    return error;
}

static enum exit_code ask(const struct arguments *arguments, struct pawl_schedule schedule)
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    schedule.size = sizeof schedule;
    schedule.definition = arguments->words[0];
    schedule.request_id = arguments->values[OPTION_REQUEST];
    const enum pawl_error error =
        schedule.act == PAWL_SCHEDULE_SET
            ? replace(&session, &schedule)
            : pawl_schedule(session.pawl, &schedule, &session.answer, &session.diag);
    code = session_answered(&session, error,
                            schedule.act == PAWL_SCHEDULE_BACKFILL_DRY_RUN ? dry_run_print
                            : schedule.act == PAWL_SCHEDULE_DELETE         ? deleted_print
                                                                           : told);
    session_close(&session);
    return code;
}

static void settings_pack(const struct arguments *arguments, struct bytes input, struct buffer *out)
{
    const struct counted settings = counted_map(out);
    pack_optional_string(out, "cron", bytes_string(arguments->values[OPTION_CRON]));
    pack_optional_string(out, "timeZone", bytes_string(arguments->values[OPTION_TIME_ZONE]));
    pack_optional_string(out, "overlap", bytes_string(arguments->values[OPTION_OVERLAP]));
    if (arguments->values[OPTION_EVERY] != NULL)
        pack_pair_unsigned(out, "everyMs", option_duration_ms(arguments, OPTION_EVERY));
    if (arguments->values[OPTION_CATCH_UP] != NULL)
        pack_pair_unsigned(out, "catchUpMs", option_duration_ms(arguments, OPTION_CATCH_UP));
    pack_optional_value(out, "input", input);
    counted_close(settings);
}

enum exit_code schedule_set(const struct arguments *arguments)
{
    struct buffer input = {0}, settings = {0}, json = {0};
    struct pawl_diag diag = {0};
    enum pawl_error error = PAWL_OK;
    if (arguments->values[OPTION_INPUT] != NULL)
        error = json_given_read("--input", arguments->values[OPTION_INPUT], &input, &diag);

    if (error == PAWL_OK) {
        settings_pack(arguments, buffer_bytes(&input), &settings);
        if (!settings.is_failed)
            json_write(buffer_bytes(&settings), JSON_COMPACT, &json);
        buffer_append(&json, "", 1);
        error = settings.is_failed || json.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    }

    const struct pawl_schedule schedule = {.act = PAWL_SCHEDULE_SET,
                                           .settings_json = (const char *)json.data};
    const enum exit_code code = error == PAWL_OK ? ask(arguments, schedule)
                                                 : error_print(arguments, error, diag.text, NULL);
    buffer_done(&json);
    buffer_done(&settings);
    buffer_done(&input);
    return code;
}

enum exit_code schedule_rm(const struct arguments *arguments)
{
    return ask(arguments, (struct pawl_schedule){.act = PAWL_SCHEDULE_DELETE});
}

enum exit_code schedule_pause(const struct arguments *arguments)
{
    return ask(arguments, (struct pawl_schedule){.act = PAWL_SCHEDULE_PAUSE});
}

enum exit_code schedule_resume(const struct arguments *arguments)
{
    return ask(arguments, (struct pawl_schedule){.act = PAWL_SCHEDULE_RESUME});
}

enum exit_code schedule_trigger(const struct arguments *arguments)
{
    const enum pawl_schedule_act act = arguments->values[OPTION_RESPECT_OVERLAP] != NULL
                                           ? PAWL_SCHEDULE_TRIGGER_RESPECT_OVERLAP
                                           : PAWL_SCHEDULE_TRIGGER;
    return ask(arguments, (struct pawl_schedule){.act = act});
}

static enum pawl_error bound_read(const char *text, uint64_t *us_out, struct pawl_diag *diag)
{
    int64_t us = 0;
    const char *problem = timestamp_parse(bytes_string(text), &us);
    if (problem != NULL || us <= 0)
        return diag_fail(diag, PAWL_E_INVALID, "invalid timestamp \"%s\": %s", text,
                         problem != NULL ? problem : "it must be after 1970-01-01T00:00:00Z");
    *us_out = (uint64_t)us;
    return PAWL_OK;
}

enum exit_code schedule_backfill(const struct arguments *arguments)
{
    struct pawl_schedule schedule = {.act = arguments->values[OPTION_DRY_RUN] != NULL
                                                ? PAWL_SCHEDULE_BACKFILL_DRY_RUN
                                                : PAWL_SCHEDULE_BACKFILL};
    struct pawl_diag diag = {0};
    if (bound_read(arguments->words[1], &schedule.from_us, &diag) == PAWL_OK &&
        bound_read(arguments->words[2], &schedule.until_us, &diag) == PAWL_OK)
        return ask(arguments, schedule);
    (void)error_print(arguments, PAWL_E_INVALID, diag.text, NULL);
    return EXIT_USAGE;
}

enum exit_code schedule_stop_backfill(const struct arguments *arguments)
{
    return ask(arguments, (struct pawl_schedule){.act = PAWL_SCHEDULE_BACKFILL_STOP});
}
