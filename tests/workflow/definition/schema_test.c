/* The vectors of the JSON Schema Test Suite (github.com/json-schema-org/JSON-Schema-Test-Suite,
 * draft 2020-12), for the keywords that pawl knows: schema_test FOLDER. A group whose schema
 * pawl refuses says so by its keyword, and is counted. */
#include <assert.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "workflow/schema/schema.h"

enum { GROUPS_REFUSED = 19 }; /* for references between documents, and unevaluated members */

struct tally {
    unsigned held, wrong, refused;
};

static struct bytes member(struct bytes object, const char *key)
{
    struct bytes value = {NULL, 0};
    (void)value_map_get(object, bytes_string(key), &value);
    return value;
}

static int text_size(struct bytes text)
{
    return (int)text.size;
}

static void test_run(struct tally *tally, const char *file, struct bytes group, struct bytes test)
{
    struct arena arena = {.limit = 0};
    uint64_t fuel = EXPRESSION_FUEL;
    const struct schema_means means = {.arena = &arena, .fuel = &fuel};
    struct pawl_diag diag = {.text = ""};
    const struct bytes what = value_map_string(test, BYTES_LITERAL("description"));
    const struct bytes of = value_map_string(group, BYTES_LITERAL("description"));
    const enum pawl_error wanted =
        value_map_is_true(test, BYTES_LITERAL("valid")) ? PAWL_OK : PAWL_E_EXPRESSION;
    const enum pawl_error error =
        schema_hold(member(group, "schema"), member(test, "data"), &means, &diag);
    tally->held++;
    if (error != wanted) {
        tally->wrong++;
        printf("%s: %.*s: %.*s: %s %s\n", file, text_size(of), (const char *)of.data,
               text_size(what), (const char *)what.data, pawl_error_name(error), diag.text);
    }
    arena_done(&arena);
}

static void group_run(struct tally *tally, const char *file, struct bytes group)
{
    struct arena arena = {.limit = 0};
    uint64_t fuel = EXPRESSION_FUEL;
    const struct schema_means means = {.arena = &arena, .fuel = &fuel};
    struct pawl_diag diag;
    const struct bytes of = value_map_string(group, BYTES_LITERAL("description"));
    struct value_cursor cursor = value_cursor_of(member(group, "tests"));
    struct value_head head;
    const enum pawl_error error = schema_check(member(group, "schema"), &means, &diag);
    arena_done(&arena);
    if (error != PAWL_OK) {
        tally->refused++;
        printf("%s: %.*s: refused: %s\n", file, text_size(of), (const char *)of.data, diag.text);
        return;
    }
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        abort();
    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes test;
        if (value_take(&cursor, &test) != PAWL_OK)
            abort();
        test_run(tally, file, group, test);
    }
}

static void file_run(struct tally *tally, const char *folder, const char *name)
{
    char path[512];
    struct buffer text = {.limit = 0}, value = {.limit = 0};
    struct value_head head;
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "r");
    assert(file != NULL);
    char part[4096];
    for (size_t size; (size = fread(part, 1, sizeof part, file)) > 0;)
        buffer_append(&text, part, size);
    fclose(file);
    if (json_read(buffer_bytes(&text), NULL, &value, NULL) != PAWL_OK)
        abort();
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&value));
    if (value_next(&cursor, &head) != PAWL_OK)
        abort();
    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes group;
        if (value_take(&cursor, &group) != PAWL_OK)
            abort();
        group_run(tally, name, group);
    }
    buffer_done(&text);
    buffer_done(&value);
}

int main(int argc, char **argv)
{
    struct tally tally = {0};
    struct dirent *entry;
    DIR *folder = argc == 2 ? opendir(argv[1]) : NULL;
    if (folder == NULL) {
        fprintf(stderr, "usage: %s FOLDER, with vectors in it\n", argv[0]);
        return 2;
    }
    while ((entry = readdir(folder)) != NULL)
        if (strstr(entry->d_name, ".json") != NULL)
            file_run(&tally, argv[1], entry->d_name);
    closedir(folder);
    printf("%u vectors held, %u wrong; %u schemas refused\n", tally.held, tally.wrong,
           tally.refused);
    return tally.held == 0 || tally.wrong > 0 || tally.refused != GROUPS_REFUSED;
}
