/* Makes the invalid move that its argument names. ASan must report it despite memmove.c. */
#include <stdlib.h>
#include <string.h>

int main(int argc, char **argv)
{
    volatile size_t size = 100; /* so that the compiler keeps the call */
    char *block = argc == 2 ? calloc(size, 1) : NULL;
    if (block == NULL)
        return 2;

    if (strcmp(argv[1], "READ") == 0)
        memmove(block, block + 1, size);
    else
        memmove(block + 1, block, size);

    const int status = block[1] != 0;
    free(block);
    return status;
}
