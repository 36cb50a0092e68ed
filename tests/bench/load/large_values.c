/* Stores random values as the results of workflows, or reads them again.
 *
 *   large_values store|read DEFINITION COUNT BYTES
 *
 * The definition is in the namespace bench, and returns its input. Either mode prints the hash of
 * each value on a line.
 */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base/bytes.h"
#include "tests/bench/load/load.h"

enum { TIMEOUT_MS = 120000, BINARY_FORM = 0xc6, BINARY_HEAD_BYTES = 5 };

static void hash_print(const void *value, size_t size)
{
    uint8_t hash[crypto_generichash_BYTES];
    char text[2 * sizeof hash + 1];

    crypto_generichash(hash, sizeof hash, value, size, nullptr, 0);
    puts(sodium_bin2hex(text, sizeof text, hash, sizeof hash));
}

static void value_store(struct pawl *pawl, const char *definition, const char *id, uint32_t size)
{
    uint8_t seed[randombytes_SEEDBYTES];
    uint8_t *value = malloc(BINARY_HEAD_BYTES + (size_t)size);
    if (value == nullptr)
        load_die("no memory", "for a value");
    value[0] = BINARY_FORM;
    be32_put(value + 1, size);
    randombytes_buf(seed, sizeof seed);
    randombytes_buf_deterministic(value + BINARY_HEAD_BYTES, size, seed);

    const struct pawl_start start = {.size = sizeof start,
                                     .definition = definition,
                                     .workflow_id = id,
                                     .input_msgpack = value,
                                     .input_msgpack_bytes = BINARY_HEAD_BYTES + (size_t)size};
    struct pawl_diag diag = {};
    if (pawl_start(pawl, &start, nullptr, &diag) != PAWL_OK)
        load_die("a start failed", diag.text);
    hash_print(value, start.input_msgpack_bytes);
    free(value);
}

static void value_read(struct pawl *pawl, const char *id)
{
    const struct pawl_target target = {
        .size = sizeof target, .workflow_id = id, .timeout_ms = TIMEOUT_MS};
    struct pawl_answer *answer = nullptr;
    struct pawl_diag diag = {};
    if (pawl_result(pawl, &target, &answer, &diag) != PAWL_OK)
        load_die("cannot read a result", diag.text);

    size_t size;
    const void *value = pawl_answer_msgpack(answer, &size);
    hash_print(value, size);
    pawl_answer_free(answer);
}

int main(int argc, char **argv)
{
    const struct pawl_options options = {
        .size = sizeof options, .namespace_name = "bench", .timeout_ms = TIMEOUT_MS};
    struct pawl_diag diag = {};
    struct pawl *pawl;
    if (argc != 5 || (strcmp(argv[1], "store") != 0 && strcmp(argv[1], "read") != 0))
        load_die("usage", "large_values store|read DEFINITION COUNT BYTES");
    if (pawl_open(&options, &pawl, &diag) != PAWL_OK)
        load_die("cannot connect", diag.text);

    const unsigned long count = strtoul(argv[3], nullptr, 10);
    for (unsigned long number = 0; number < count; number++) {
        char id[32];
        snprintf(id, sizeof id, "value-%lu", number);
        if (strcmp(argv[1], "store") == 0)
            value_store(pawl, argv[2], id, (uint32_t)strtoul(argv[4], nullptr, 10));
        else
            value_read(pawl, id);
    }
    pawl_close(pawl);
    return EXIT_SUCCESS;
}
