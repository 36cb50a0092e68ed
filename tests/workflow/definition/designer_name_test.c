/* The engine reads the designer's task names as the console does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "workflow/definition/read/designer_name.h"

struct row {
    char name[64], id[64], form[64], part[64], number[64], tail[64];
};

static bool is_absent(const char *cell)
{
    return strcmp(cell, ".") == 0;
}

static uint32_t branch_of(const char *cell)
{
    return is_absent(cell) ? DESIGNER_NO_BRANCH : (uint32_t)strtoul(cell, NULL, 10);
}

static enum designer_part part_of(const char *cell)
{
    static const char *const words[DESIGNER_PARTS] = {
        ".", "stage", "exit", "result", "branch", "on", "won", "correction", "record-restore"};
    for (int part = 0; part < DESIGNER_PARTS; part++)
        if (strcmp(cell, words[part]) == 0)
            return (enum designer_part)part;
    return DESIGNER_OTHER;
}

static bool row_holds(const struct row *row, struct arena *arena)
{
    const struct bytes text = bytes_string(row->name);
    const enum designer_part part = part_of(row->part);
    const uint32_t number = part == DESIGNER_OTHER ? DESIGNER_NO_BRANCH : branch_of(row->number);

    struct designer_name name;
    return designer_name_parse(text, bytes_string(row->id), &name) &&
           name.form == branch_of(row->form) && name.part == part && name.number == number &&
           bytes_equal(designer_name_build(&name, arena), text) &&
           designer_name_part(text) == (is_absent(row->tail) ? part : DESIGNER_OTHER);
}

static void test_names_are_parsed_and_built_as_the_table_says(void **state)
{
    (void)state;
    FILE *table = fopen("tests/workflow/definition/designer_names.txt", "r");
    assert_non_null(table);

    struct arena arena = {0};
    bool is_covered[DESIGNER_PARTS] = {false};
    for (char line[256]; fgets(line, sizeof line, table) != NULL;) {
        if (line[0] == '#' || line[0] == '\n')
            continue;

        struct row row;
        assert_int_equal(sscanf(line, "%63s %63s %63s %63s %63s %63s", row.name, row.id, row.form,
                                row.part, row.number, row.tail),
                         6);
        if (!row_holds(&row, &arena))
            fail_msg("the engine disagrees with the row %s", row.name);
        is_covered[part_of(row.part)] = true;
    }
    assert_int_equal(fclose(table), 0);
    arena_done(&arena);

    for (int part = 0; part < DESIGNER_PARTS; part++)
        assert_true(is_covered[part]);
}

static void test_other_names_belong_to_no_branch_of_the_block(void **state)
{
    (void)state;
    const struct bytes id = BYTES_LITERAL("review");
    struct designer_name name;
    assert_false(designer_name_parse(BYTES_LITERAL("pay-1"), id, &name));

    assert_true(designer_name_parse(BYTES_LITERAL("review2-1"), id, &name));
    assert_int_equal(name.number, DESIGNER_NO_BRANCH);

    assert_true(designer_name_parse(BYTES_LITERAL("review-4294967297"), id, &name));
    assert_true(name.number >= BRANCHES_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names_are_parsed_and_built_as_the_table_says),
        cmocka_unit_test(test_other_names_belong_to_no_branch_of_the_block),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
