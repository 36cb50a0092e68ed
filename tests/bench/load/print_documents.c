/* Prints the benchmarks' documents as a JSON array, for load generators in other languages.
 *
 *   documents BYTES
 */
#include <stdio.h>
#include <stdlib.h>

#include "tests/bench/load/documents.h"
#include "tests/bench/load/load.h"

int main(int argc, char **argv)
{
    const unsigned long bytes = argc == 2 ? strtoul(argv[1], NULL, 10) : PAYLOAD_MAX + 1;
    if (bytes > PAYLOAD_MAX)
        load_die("the size is missing or out of range", "");
    for (unsigned i = 0; i < DOCUMENT_COUNT; i++) {
        char *document = document_new(i, (unsigned)bytes);
        printf("%c%s\n", i == 0 ? '[' : ',', document);
        free(document);
    }
    return puts("]") == EOF || fflush(stdout) == EOF;
}
