#include "programs/cli/workflow/loops.h"

#include "programs/common/shell/print.h"
#include "workflow/definition/read/node.h"

static long long count_of(struct bytes loop, const char *key)
{
    return (long long)value_member_integer(loop, key);
}

static void task_print(struct bytes loop)
{
    struct node_elements items = node_elements_of(value_map_part(loop, BYTES_LITERAL("items")));
    int64_t index;
    text_print(stdout, value_map_string(loop, BYTES_LITERAL("task")));
    for (struct bytes item; node_element_next(&items, &item) && value_integer(item, &index);)
        printf("[%lld]", (long long)index);
}

void loops_print(struct bytes answer)
{
    struct node_elements loops = node_elements_of(value_map_part(answer, BYTES_LITERAL("loops")));
    for (struct bytes loop; node_element_next(&loops, &loop);) {
        task_print(loop);
        printf(": %lld of %lld items finished\n", count_of(loop, "finished"),
               count_of(loop, "total"));
    }
}

void collected_print(struct bytes answer)
{
    struct node_elements loops =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("collected")));
    for (struct bytes loop; node_element_next(&loops, &loop);) {
        task_print(loop);
        printf(
            " has room for %lld more bytes of results; it keeps the %lld that it has collected\n",
            count_of(loop, "remainingBytes"), count_of(loop, "results"));
    }
}
