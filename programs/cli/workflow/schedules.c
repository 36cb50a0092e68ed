/* pawl schedule ... */
#include <stdio.h>
#include <string.h>

#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/session.h"
#include "proto/value/value.h"
#include "workflow/time/timestamp.h"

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
    text_print(stdout, value_map_string(schedule, BYTES_LITERAL("definition")));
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
    static const struct column columns[] = {
        {"NAMESPACE", "namespace"}, {"DEFINITION", "definition"},
        {"KIND", "kind"},           {"EXPRESSION", "when"},
        {"TIME ZONE", "timeZone"},  {"NEXT", "nextAt"},
        {"PAUSED", "isPaused"},     {"STARTED", "started"},
        {"MISSED", "missed"},       {0}};
    struct bytes schedules, schedule;
    struct value_head head;
    if (!value_map_get(answer, BYTES_LITERAL("schedules"), &schedules))
        return;
    table_print(schedules, columns);
    struct value_cursor cursor = value_cursor_of(schedules);
    if (value_next(&cursor, &head) == PAWL_OK)
        while (value_take(&cursor, &schedule) == PAWL_OK)
            backfill_print(schedule);
    if (value_map_is_true(answer, BYTES_LITERAL("areMore")))
        puts("(more results: select a namespace with -n)");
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
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("definition")));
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

enum exit_code schedule_ls(const struct arguments *arguments)
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = pawl_schedules(session.pawl, &session.answer, &session.diag);
    code = session_answered(&session, error, schedules_print);
    session_close(&session);
    return code;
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
        pawl_schedule(session.pawl, &schedule, &session.answer, &session.diag);
    code = session_answered(&session, error,
                            schedule.act == PAWL_SCHEDULE_BACKFILL_DRY_RUN ? dry_run_print : told);
    session_close(&session);
    return code;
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
