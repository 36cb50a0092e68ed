#include "workflow/trial/outside.h"

#include <stdio.h>

#include "workflow/definition/read/node.h"
#include "workflow/engine.h"
#include "workflow/rows/find.h"
#include "workflow/trial/answer.h"

static bool is_staged(const struct scenarios *scenarios, struct bytes space, struct bytes name)
{
    for (size_t i = 0; i < scenarios->staged_count; i++)
        if (bytes_equal(definition_name(scenarios->staged[i].definition), name) &&
            bytes_equal(definition_namespace(scenarios->staged[i].definition), space))
            return true;
    return false;
}

enum pawl_error staged_find(const struct scenarios *scenarios, struct shelf *shelf,
                            struct id128 run, struct arena *arena,
                            const struct definition **definition_out)
{
    const struct view view = shelf_view(shelf);
    const struct changes rows = {.view = &view, .arena = arena};
    struct run_row row;
    TRY(find_run(&rows, run, &row));
    *definition_out = NULL;
    for (size_t i = 0; i < scenarios->staged_count; i++) {
        const struct definition *staged = scenarios->staged[i].definition;
        if (bytes_equal(definition_namespace(staged), row.namespace_name) &&
            bytes_equal(definition_name(staged), row.definition) &&
            bytes_equal(definition_version(staged), row.version))
            *definition_out = staged;
    }
    return PAWL_OK;
}

enum pawl_error stand_in_write(const struct scenarios *scenarios, const struct task *task,
                               struct arena *arena, struct stand_in *stand_in_out)
{
    const struct bytes name = workflow_run_by(task),
                       run = value_map_part(task->source, BYTES_LITERAL("run")),
                       wanted = value_map_part(run, BYTES_LITERAL("workflow"));
    const struct bytes space = value_map_string(wanted, BYTES_LITERAL("namespace"));
    struct bytes version = value_map_string(wanted, BYTES_LITERAL("version"));
    struct buffer source = {.limit = 0};
    char text[600], type[NAME_BYTES_MAX + sizeof STAND_IN];
    *stand_in_out = (struct stand_in){.namespace_name = space};
    if (name.size == 0 ||
        memchr(name.data, '$', name.size) != NULL) /* no definition has this name */
        return PAWL_OK;
    if (is_staged(scenarios, space, name))
        return PAWL_OK;
    if (bytes_equal(version, BYTES_LITERAL("latest")))
        version = BYTES_LITERAL("1.0.0");
    snprintf(type, sizeof type, STAND_IN "%.*s", (int)name.size, (const char *)name.data);
    snprintf(text, sizeof text,
             "do: [ { it: { call: '%s' } } ]\n"
             "document: { dsl: '1.0.3', namespace: '%.*s', name: '%.*s', version: '%.*s', "
             "metadata: { pawl: { defaults: standard, runBy: [ '",
             type, (int)space.size, (const char *)space.data, (int)name.size,
             (const char *)name.data, (int)version.size, (const char *)version.data);
    buffer_append(&source, text, strlen(text));
    for (size_t i = 0; i < scenarios->staged_count; i++) {
        const struct bytes runner = definition_namespace(scenarios->staged[i].definition);
        const char *behind = i + 1 < scenarios->staged_count ? "', '" : "' ] } } }";
        buffer_append(&source, runner.data, runner.size);
        buffer_append(&source, behind, strlen(behind));
    }
    stand_in_out->type = arena_copy(arena, bytes_string(type));
    stand_in_out->source = arena_copy(arena, buffer_bytes(&source));
    const bool is_failed =
        source.is_failed || stand_in_out->type.data == NULL || stand_in_out->source.data == NULL;
    buffer_done(&source);
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static bool is_signal_type(const struct definition *definition, struct bytes type)
{
    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        for (uint32_t k = 0; task->takes_only_signals && k < task->filter_count; k++)
            if (bytes_equal(task->filters[k].type, type))
                return true;
    }
    return false;
}

struct msg_publish event_request(const struct definition *definition,
                                 const struct scenario *scenario, const struct timed_event *event)
{
    struct msg_publish request = {.namespace_name = definition_namespace(definition),
                                  .event = event->event,
                                  .is_for_run = event->wants_reply || event->starts,
                                  .wants_reply = event->wants_reply};
    request.is_for_run |=
        !event->is_before_start &&
        is_signal_type(definition, value_map_string(event->event, BYTES_LITERAL("type")));
    if (request.is_for_run)
        request.workflow_id = BYTES_LITERAL("scenario");
    if (event->starts) {
        request.definition = definition_name(definition);
        request.version = definition_version(definition);
        request.input = scenario->input;
    }
    return request;
}
