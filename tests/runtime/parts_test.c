#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "proto/text/json.h"
#include "runtime/parts.h"

#define SSO "{\"name\":\"sso\",\"state\":\"ready\",\"restarts\":0}"
#define SQL "{\"name\":\"sql/shop\",\"state\":\"not-ready\",\"restarts\":2}"

static void parts_expect(const char *expected)
{
    struct buffer json = {0};
    json_write(parts_read(), JSON_COMPACT, &json);
    buffer_append(&json, "", 1);
    assert_string_equal((const char *)json.data, expected);
    buffer_done(&json);
}

static void test_parts_read_returns_the_last_complete_list(void **state)
{
    static const struct part_health parts[] = {{"sso", HEALTH_READY, 0},
                                               {"sql/shop", HEALTH_NOT_READY, 2}};
    const int fd = parts_open();
    char number[16];
    (void)state;
    assert_int_equal(parts_read().size, 0);
    snprintf(number, sizeof number, "%d", fd);
    assert_int_equal(setenv(PARTS_VARIABLE, number, 1), 0);
    assert_int_equal(parts_read().size, 0);

    parts_publish(fd, parts, 2);
    parts_expect("[" SSO "," SQL "]");
    assert_int_equal(pwrite(fd, "\7", 1, lseek(fd, -1, SEEK_END)), 1); /* a write in progress */
    parts_expect("[" SSO "," SQL "]");
    parts_publish(fd, parts + 1, 1);
    parts_expect("[" SQL "]");
    close(fd);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_parts_read_returns_the_last_complete_list),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
