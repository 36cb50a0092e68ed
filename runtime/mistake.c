#include "runtime/mistake.h"

#include <stdio.h>
#include <stdlib.h>

#include "proto/reasons/reasons.h"
#include "proto/text/json.h"

static bool is_strict;

void mistake_check_begin(void)
{
    const char *question = getenv(MISTAKE_VARIABLE);

    is_strict = question == NULL || strcmp(question, MISTAKE_START) != 0;
}

bool mistake_is_tolerated(void)
{
    return !is_strict;
}

static void report(const struct reason_value *values, size_t count)
{
    if (getenv(MISTAKE_VARIABLE) == NULL)
        return;

    struct arena arena = {0};
    struct buffer record = {0}, json = {0};
    const struct reason reason = reason_add(&arena, REASON(INVALID_SETTING), values, count);
    pack_map(&record, reason_pair_count(reason));
    reason_pack(&record, reason);
    if (!record.is_failed)
        json_write(buffer_bytes(&record), JSON_COMPACT, &json);
    if (json.size > 0 && !json.is_failed)
        fprintf(stderr, "%.*s\n", (int)json.size, (const char *)json.data);

    buffer_done(&json);
    buffer_done(&record);
    arena_done(&arena);
}

enum pawl_error mistake_in_option(const char *option, enum pawl_error error)
{
    if (error != PAWL_OK)
        mistake_in_element(option, bytes_of(NULL, 0));
    return error;
}

void mistake_in_element(const char *option, struct bytes element)
{
    const struct reason_value values[] = {named_string("option", option),
                                          named_text("element", element)};
    report(values, sizeof values / sizeof values[0]);
}

void mistake_in_file(const char *path, uint32_t line, uint32_t column, const char *problem)
{
    const struct reason_value values[] = {named_string("file", path), named_number("line", line),
                                          named_number("column", column),
                                          named_string("problem", problem)};
    report(values, sizeof values / sizeof values[0]);
}
