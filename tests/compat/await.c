/* Prints what pawl_await answers for the workflow argv[1], waiting argv[2] milliseconds. */
#include <stdio.h>
#include <stdlib.h>

#include "client/pawl.h"

int main(int argc, char **argv)
{
    struct pawl *pawl;
    struct pawl_answer *answer;
    struct pawl_diag diag = {0};
    const struct pawl_options options = {.size = sizeof options, .namespace_name = "shop"};
    const struct pawl_target target = {.size = sizeof target, .workflow_id = argv[1]};
    if (argc != 3 || pawl_open(&options, &pawl, &diag) != PAWL_OK ||
        pawl_await(pawl, &target, (uint32_t)strtoul(argv[2], NULL, 10), &answer, &diag) !=
            PAWL_OK) {
        fprintf(stderr, "%s\n", diag.text);
        return 1;
    }
    puts(pawl_answer_json(answer));
    pawl_answer_free(answer);
    pawl_close(pawl);
    return 0;
}
