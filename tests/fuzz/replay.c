/* Runs a fuzz target on every file of its corpus, in builds without libFuzzer.
 * Usage: TARGET DIRECTORY
 */
#include <glob.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
__attribute__((weak)) int LLVMFuzzerInitialize(int *argc, char ***argv);

/* The buffer has the exact size of the input, so that a sanitizer sees a read past its end. */
static bool replay(const char *path)
{
    struct stat status;
    FILE *file = stat(path, &status) == 0 ? fopen(path, "rb") : NULL;
    if (file == NULL)
        return false;
    const size_t size = (size_t)status.st_size;
    uint8_t *data = malloc(size > 0 ? size : 1);
    const bool is_read = data != NULL && fread(data, 1, size, file) == size;
    (void)fclose(file);
    if (is_read)
        LLVMFuzzerTestOneInput(data, size);
    free(data);
    return is_read;
}

int main(int argc, char **argv)
{
    char pattern[4096];
    glob_t found;
    if (argc != 2 || snprintf(pattern, sizeof pattern, "%s/*", argv[1]) >= (int)sizeof pattern ||
        glob(pattern, 0, NULL, &found) != 0) {
        (void)fprintf(stderr, "%s: expected a corpus directory with at least one file\n", argv[0]);
        return 2;
    }
    if (LLVMFuzzerInitialize != NULL)
        LLVMFuzzerInitialize(&argc, &argv);
    LLVMFuzzerTestOneInput((const uint8_t *)"", 0);
    int status = 0;
    for (size_t i = 0; i < found.gl_pathc && status == 0; i++) {
        /* Printed first: after a crash, the last line names the input. */
        (void)fprintf(stderr, "replaying %s\n", found.gl_pathv[i]);
        status = replay(found.gl_pathv[i]) ? 0 : 1;
    }
    globfree(&found);
    return status;
}
