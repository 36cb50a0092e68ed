/* Sends commands to the driven world with a credential. */
#ifndef PAWL_TESTS_WORKFLOW_TASKS_CALLERS_H
#define PAWL_TESTS_WORKFLOW_TASKS_CALLERS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "tests/workflow/support/driver.h"

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

static const struct bytes space = BYTES_INITIAL("test");

/* `group` may be NULL. */
static inline struct credential_row *caller(const char *name, const char *can, const char *group)
{
    struct credential_row *row = ARENA_NEW(&driven.lasting, struct credential_row);
    struct bytes *groups = ARENA_NEW(&driven.lasting, struct bytes);
    *groups = bytes_string(group);
    *row = (struct credential_row){
        .name = bytes_string(name), .kind = CREDENTIAL_PERSON, .groups = {groups, group != NULL}};
    assert_int_equal(rights_parse(can, space, &driven.lasting, &row->rights, NULL), PAWL_OK);
    return row;
}

/* Generates a request ID unless the command has one. */
static inline enum pawl_error decide_as(const struct credential_row *by, struct command command)
{
    static uint64_t request_last = 1000000;
    if (id128_is_none(command.request))
        command.request = world_id(++request_last);
    driven.by = by;
    const enum pawl_error error = world_decide(&driven, &command)->rejection;
    driven.by = NULL;
    return error;
}

static inline struct bytes json_value(const char *json)
{
    struct buffer value = {0};
    assert_int_equal(json_read(bytes_string(json), NULL, &value, NULL), PAWL_OK);
    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

/* Returns a string whose encoding has `size` bytes, from 259 to 65,538. */
static inline struct bytes value_of_size(int size)
{
    static char json[65540];
    snprintf(json, sizeof json, "\"%*s\"", size - 3, "");
    return json_value(json);
}

static inline void payload_quota_set_1024(void)
{
    const struct msg_quota quota = {space, json_value("{\"payload\": 1024}")};
    assert_int_equal(driver_decide((struct command){.kind = CMD_QUOTA, .quota = quota}), PAWL_OK);
}

/* Returns a string in the last answer. */
static inline const char *answer_text(const char *key)
{
    return arena_string(&driven.lasting,
                        value_map_string(driven.decision.answer, bytes_string(key)));
}

#endif
