/* Starts many workflows in the namespace bench. Usage: starts DEFINITION COUNT */
#include <stdlib.h>

#include "tests/bench/load/fill.h"
#include "tests/bench/load/load.h"

int main(int argc, char **argv)
{
    static struct runs runs;
    const struct pawl_options options = {.size = sizeof options, .namespace_name = "bench"};
    struct pawl_diag diag;
    struct pawl *pawl;
    if (argc != 3)
        load_die("usage", "starts DEFINITION COUNT");
    if (pawl_open(&options, &pawl, &diag) != PAWL_OK)
        load_die("cannot connect", diag.text);
    fill_start(pawl, argv[1], strtoull(argv[2], NULL, 10), &runs);
    pawl_close(pawl);
    return EXIT_SUCCESS;
}
