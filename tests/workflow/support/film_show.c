#include "tests/workflow/support/film_show.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "proto/text/json.h"
#include "workflow/rows/values/patch.h"

uint64_t millis(const struct film *film, uint64_t us)
{
    return (us - film->began_us) / 1000;
}

static const char *session_name(const struct film *film, struct id128 id)
{
    for (size_t i = 0; i < film->session_count; i++)
        if (id128_equal(film->sessions[i].id, id))
            return film->sessions[i].name;
    return "?";
}

static struct bytes type_shown(struct bytes name)
{
    const size_t space_bytes = strlen((const char *)name.data) + 1;
    return bytes_of(name.data + space_bytes, name.size - space_bytes);
}

static void show_json(struct film *film, struct bytes value)
{
    struct buffer text = {.limit = 0};
    json_write(value, JSON_COMPACT, &text);
    fprintf(film->out, "%.*s", (int)text.size, (const char *)text.data);
    buffer_done(&text);
}

static void show_named(struct film *film, const char *name, struct bytes value)
{
    fprintf(film->out, "  %s: ", name);
    show_json(film, value);
    fprintf(film->out, "\n");
}

static void show_text(struct film *film, const char *before, struct bytes text)
{
    if (text.size > 0)
        fprintf(film->out, "%s%.*s", before, (int)text.size, (const char *)text.data);
}

/* The value of an event, which may be in the run's header or a row of its own. */
static struct bytes event_value(struct film *film, struct id128 run,
                                const struct journal_event *event)
{
    struct world *world = &film->world;
    struct bytes value = event->value, header;
    struct run_row row;
    if (event->value_number == 0)
        return value;
    bool is_there = world_get(world, TABLE_INSTANCE, key_run(&world->arena, run), &header) &&
                    run_row_read(header, &world->arena, &row) == PAWL_OK;
    assert(is_there);
    const struct view view = world_view(world);
    const struct changes rows = {.view = &view, .arena = &world->arena};
    is_there = stored_value_find(&rows, run, &row.values, event->value_number, VALUE_BORROWED,
                                 &value) == PAWL_OK;
    assert(is_there);
    return value;
}

static void show_event(struct film *film, struct id128 run, const struct journal_event *event)
{
    fprintf(film->out, "  %s", event_name(event->kind));
    show_text(film, " ", event->task);
    if (event->step != 0)
        fprintf(film->out, " step %u", event->step);
    if (event->attempt != 0)
        fprintf(film->out, " attempt %u", event->attempt);
    show_text(film, " ", event->type);
    show_text(film, " by ", event->by);
    show_text(film, ": ", event->detail);
    if (event->due_us != 0)
        fprintf(film->out, " due %" PRIu64, millis(film, event->due_us));
    struct bytes value = event_value(film, run, event);
    if (value.size > 0 && event->kind != EV_WORKFLOW_STARTED) {
        fprintf(film->out, " = ");
        show_json(film, value);
    }
    fprintf(film->out, "\n");
}

static void show_record(struct film *film, struct bytes value)
{
    struct journal_record record;
    enum pawl_error error = journal_record_read(value, &film->world.arena, &record);
    assert(error == PAWL_OK);
    const struct journal_event *events = record.events.elements;
    if (record.is_past)
        fprintf(film->out, "  past of %" PRIu64 ":\n", millis(film, record.time_us));
    for (size_t i = 0; i < record.events.count; i++)
        show_event(film, record.run, &events[i]);
}

static const char *const table_names[TABLE_COUNT] = {
    [TABLE_META] = "meta",
    [TABLE_DEFINITION] = "definition",
    [TABLE_LATEST] = "latest",
    [TABLE_INSTANCE] = "instance",
    [TABLE_WORKFLOW] = "workflow",
    [TABLE_VALUE] = "value",
    [TABLE_STEP] = "step",
    [TABLE_HANDOUT] = "handout",
    [TABLE_TIMER] = "timer",
    [TABLE_COMPENSATION] = "compensation",
    [TABLE_REQUEST] = "request",
    [TABLE_JOURNAL] = "journal",
    [TABLE_INCIDENT] = "incident",
    [TABLE_ATTEMPT] = "attempt",
    [TABLE_READY] = "ready",
    [TABLE_EXPIRY] = "expiry",
    [TABLE_RETENTION] = "retention",
    [TABLE_CREDENTIAL] = "credential",
    [TABLE_AUDIT] = "audit",
    [TABLE_STOPPED] = "stopped",
    [TABLE_ATTRIBUTES] = "attributes",
    [TABLE_SEARCH] = "search",
    [TABLE_EVENT] = "events",
    [TABLE_EVENT_ID] = "event-ids",
    [TABLE_QUESTION] = "questions",
    [TABLE_TOPIC] = "topics",
    [TABLE_TAKEN] = "taken",
    [TABLE_SCHEDULE] = "schedule",
    [TABLE_LIMIT] = "limit",
    [TABLE_LANE] = "lane",
    [TABLE_TURN] = "turn",
    [TABLE_BATCH] = "batch",
    [TABLE_BATCH_OPEN] = "open-batch",
    [TABLE_FAIL_FAST] = "fail-fast",
    [TABLE_QUOTA] = "quota",
    [TABLE_MEMBER] = "member",
    [TABLE_CHUNK] = "chunk",
    [TABLE_HOLDER] = "holder",
    [TABLE_SET_ASIDE] = "set-aside",
};

static void show_rows(struct film *film, const struct decision *decision)
{
    if (decision->write_count == 0 && decision->rejection == PAWL_OK)
        fprintf(film->out, "  accepted, nothing changes\n");
    if (decision->write_count == 0)
        return;
    fprintf(film->out, "  rows:");
    for (int table = 0; table < TABLE_COUNT; table++) {
        unsigned put = 0, deleted = 0;
        for (size_t i = 0; i < decision->write_count; i++) {
            if (decision->writes[i].table != table)
                continue;
            put += !decision->writes[i].is_deleted;
            deleted += decision->writes[i].is_deleted;
        }
        if (put > 0)
            fprintf(film->out, " +%u %s", put, table_names[table]);
        if (deleted > 0)
            fprintf(film->out, " -%u %s", deleted, table_names[table]);
    }
    fprintf(film->out, "\n");
}

static void show_handout(struct film *film, const struct decision_handout *handout)
{
    const struct msg_handout *message = &handout->handout;
    fprintf(film->out, "  -> %s: %.*s step %u attempt %u key %.*s input ",
            session_name(film, handout->session), (int)message->type.size,
            (const char *)message->type.data, message->step, message->attempt,
            (int)message->idempotency_key.size - 36,
            (const char *)message->idempotency_key.data + 36);
    show_json(film, message->input);
    if (message->deadline_ms != 0)
        fprintf(film->out, " deadline %" PRIu64, millis(film, message->deadline_ms * 1000));
    fprintf(film->out, "%s\n", message->is_at_most_once ? " at most once" : "");
}

void show_decision(struct film *film, const struct decision *decision)
{
    if (decision->rejection != PAWL_OK) {
        fprintf(film->out, "  rejected %s", pawl_error_name(decision->rejection));
        if (decision->diag.line != 0)
            fprintf(film->out, " at %d:%d", decision->diag.line, decision->diag.column);
        fprintf(film->out, ": %s\n", decision->diag.text);
    }
    for (size_t i = 0; i < decision->write_count; i++)
        if (decision->writes[i].table == TABLE_JOURNAL)
            show_record(film, decision->writes[i].value);
    for (size_t i = 0; i < decision->handout_count; i++)
        show_handout(film, &decision->handouts[i]);
    for (size_t i = 0; i < decision->readied_count; i++) {
        const struct decision_readied *readied = &decision->readied[i];
        show_text(film, i == 0 ? "  waits for a worker: " : ", ", type_shown(readied->type));
        if (readied->from_us != 0)
            fprintf(film->out, " from %" PRIu64, millis(film, readied->from_us));
    }
    if (decision->readied_count > 0)
        fprintf(film->out, "\n");
    if (decision->opened_count > 0)
        fprintf(film->out, "  breakers that open: %zu\n", decision->opened_count);
    if (decision->more_us != 0)
        fprintf(film->out, "  more from %" PRIu64 "\n", millis(film, decision->more_us));
    struct bytes flag;
    if (value_map_get(decision->answer, BYTES_LITERAL("existing"), &flag))
        fprintf(film->out, "  answer: %s\n", flag.data[0] == 0xc3 ? "existing" : "new");
    if (value_map_get(decision->answer, BYTES_LITERAL("known"), &flag))
        fprintf(film->out, "  answer: %s\n", flag.data[0] == 0xc3 ? "known" : "new");
    if (value_map_get(decision->answer, BYTES_LITERAL("toUndo"), &flag))
        fprintf(film->out, "  answer: %.*s, %d to undo\n",
                (int)value_map_string(decision->answer, BYTES_LITERAL("status")).size,
                (const char *)value_map_string(decision->answer, BYTES_LITERAL("status")).data,
                flag.data[0]);
    if (value_map_get(decision->answer, BYTES_LITERAL("variables"), &flag))
        show_named(film, "variables", flag);
    if (value_map_get(decision->answer, BYTES_LITERAL("input"), &flag))
        show_named(film, "input", flag);
    if (value_map_get(decision->answer, BYTES_LITERAL("tasks"), &flag))
        show_named(film, "tasks", flag);
    if (value_map_get(decision->answer, BYTES_LITERAL("awaitedChildren"), &flag))
        show_named(film, "awaitedChildren", flag);
    if (value_map_get(decision->answer, BYTES_LITERAL("overlaps"), &flag))
        show_named(film, "overlaps", flag);
    if (decision->rejection != PAWL_OK &&
        value_map_get(decision->answer, BYTES_LITERAL("quota"), &flag))
        show_named(film, "answer", decision->answer);
    show_rows(film, decision);
}

void show_tables(struct film *film)
{
    for (int table = 0; table < TABLE_COUNT; table++) {
        unsigned count = 0;
        for (size_t i = 0; i < film->world.shelf.count; i++)
            count += film->world.shelf.row[i].table == table;
        if (count > 0)
            fprintf(film->out, "  %s %u\n", table_names[table], count);
    }
}
