/* What waits for a person, in one namespace and in all, page by page. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "proto/value/value.h"
#include "tests/workflow/support/world.h"

/* Incident 1 of a run of its own, which has that name. */
static void stop(struct world *world, const char *namespace_name, const char *task, uint8_t number)
{
    struct arena *arena = &world->lasting;
    const struct id128 id = {{number}};
    const char name[2] = {(char)('a' + number), '\0'};
    const struct run_row run = {.status = RUN_PAUSED,
                                .namespace_name = bytes_string(namespace_name),
                                .definition = BYTES_LITERAL("order"),
                                .workflow_id = bytes_string(name)};
    const struct incident_row incident = {
        .kind = BYTES_LITERAL("try"), .pointer = bytes_string(task), .raised_us = 1000000};
    const struct incident_place place = {
        .cause = incident_cause(run.definition, &incident), .run = id, .incident = 1};
    world_put(world, TABLE_INSTANCE, key_run(arena, id),
              codec_encode_in(arena, &schema_run_row, &run));
    world_put(world, TABLE_INCIDENT, key_run_number(arena, id, 1),
              codec_encode_in(arena, &schema_incident_row, &incident));
    world_put(world, TABLE_STOPPED, key_stopped(arena, run.namespace_name, &place),
              BYTES_LITERAL(""));
}

static const char *cause_of(struct arena *arena, const char *task)
{
    const struct incident_row incident = {.kind = BYTES_LITERAL("try"),
                                          .pointer = bytes_string(task)};
    char *text = arena_alloc(arena, 17);
    snprintf(text, 17, "%016llx",
             (unsigned long long)incident_cause(BYTES_LITERAL("order"), &incident));
    return text;
}

/* One page: "east/a " for each line. */
static struct bytes page(struct world *world, const struct msg_incidents *wanted, char *found)
{
    struct buffer body = {0};
    struct bytes answer, lines, line, next = {NULL, 0};
    struct value_head head;
    const struct view view = world_view(world);
    codec_encode(&schema_incidents, wanted, &body);
    assert_int_equal(wf_query(world->engine, &view, REQUEST_INCIDENTS, buffer_bytes(&body),
                              &world->lasting, &answer, NULL, NULL),
                     PAWL_OK);
    buffer_done(&body);
    assert_true(value_map_get(answer, BYTES_LITERAL("incidents"), &lines));
    struct value_cursor cursor = value_cursor_of(lines);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    for (uint32_t i = 0; i < head.count; i++) {
        assert_int_equal(value_take(&cursor, &line), PAWL_OK);
        const struct bytes space = value_map_string(line, BYTES_LITERAL("namespace"));
        const struct bytes id = value_map_string(line, BYTES_LITERAL("workflowId"));
        sprintf(found + strlen(found), "%.*s/%.*s ", (int)space.size, (const char *)space.data,
                (int)id.size, (const char *)id.data);
    }
    if (value_map_get(answer, BYTES_LITERAL("next"), &lines))
        (void)value_string(lines, &next);
    return next;
}

static void expect(struct world *world, const char *namespace_name, const char *cause,
                   const char *wanted)
{
    for (uint32_t limit = 1; limit < 8; limit++) {
        char found[256] = "";
        struct msg_incidents asked = {.namespace_name = bytes_string(namespace_name),
                                      .cause = bytes_string(cause),
                                      .limit = limit};
        do
            asked.after = page(world, &asked, found);
        while (asked.after.size > 0);
        assert_string_equal(found, wanted);
    }
}

static void test_incidents_of_all_namespaces_or_of_one(void **state)
{
    struct world world;
    (void)state;
    world_init(&world);
    expect(&world, "", "", "");
    const char *pay = cause_of(&world.lasting, "/do/0/pay");
    expect(&world, "", pay, "");
    stop(&world, "east", "/do/0/pay", 0);
    stop(&world, "east", "/do/0/pay", 1);
    stop(&world, "north", "/do/1/ship", 2);
    stop(&world, "west", "/do/0/pay", 3);
    stop(&world, "west", "/do/0/pay", 4);
    expect(&world, "", "", "east/a north/c west/d ");
    expect(&world, "west", "", "west/d ");
    expect(&world, "wes", "", "");
    expect(&world, "", pay, "east/a east/b west/d west/e ");
    expect(&world, "west", pay, "west/d west/e ");
    expect(&world, "north", pay, "");
    expect(&world, "", cause_of(&world.lasting, "/do/1/ship"), "north/c ");
    world_done(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_incidents_of_all_namespaces_or_of_one)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
