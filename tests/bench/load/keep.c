/* What workflows cost, and how large the store gets, while those that have ended are deleted after
 * a while.
 *
 *   keep --pids P,P,P --data DIR,DIR,DIR [--instances N] [--keep SECONDS] [--json]
 *
 * They are started as fast as the cluster takes them, in twenty parts; after each, what a workflow
 * of that part has cost all servers, the deletions of others among it, and what the store of the
 * node that is asked holds.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/value/value.h"
#include "tests/bench/load/fill.h"
#include "tests/bench/load/load.h"

enum { PARTS = 20 };

static const char definition[] =
    "document: { dsl: '1.0.3', namespace: bench, name: kept, version: '1.0.0' }\n"
    "do:\n"
    "  - a: { set: { order: '${ .order }', state: shipped } }\n";

struct options {
    struct load_options load;
    uint64_t instances, keep_s;
    bool is_json;
};

static struct options read_options(int argc, char **argv)
{
    struct options options = {.instances = 200000, .keep_s = 10};
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--json") == 0)
            options.is_json = true;
        else if (i + 1 == argc)
            load_die("an option lacks its value", argv[i]);
        else if (strcmp(argv[i], "--pids") == 0)
            load_read_pids(&options.load, argv[++i]);
        else if (strcmp(argv[i], "--data") == 0)
            i++; /* as for scale; the nodes say themselves how large their stores are */
        else if (strcmp(argv[i], "--instances") == 0)
            options.instances = strtoull(argv[++i], NULL, 10);
        else if (strcmp(argv[i], "--keep") == 0)
            options.keep_s = strtoull(argv[++i], NULL, 10);
        else
            load_die("unknown option", argv[i]);
    }
    if (options.instances < PARTS)
        load_die("too few instances", "");
    return options;
}

static struct pawl *begin(const struct options *options)
{
    const struct pawl_options handle = {
        .size = sizeof handle, .namespace_name = "bench", .name = "bench-keep"};
    const struct pawl_retention rule = {.size = sizeof rule, .keep_s = options->keep_s};
    struct pawl_diag diag = {0};
    struct pawl *pawl;
    if (pawl_open(&handle, &pawl, &diag) != PAWL_OK ||
        pawl_deploy(pawl, definition, NULL, &diag) != PAWL_OK ||
        pawl_retention_set(pawl, &rule, NULL, &diag) != PAWL_OK)
        load_die("cannot begin", diag.text);
    return pawl;
}

static uint64_t servers_us(const struct options *options)
{
    uint64_t us = 0;
    for (size_t i = 0; i < options->load.pid_count; i++)
        us += load_process_us(options->load.pids[i]);
    return us;
}

static int64_t figure(const struct pawl_answer *status, const char *name)
{
    struct bytes value;
    size_t size;
    int64_t number = 0;
    const void *data = pawl_answer_msgpack(status, &size);
    if (value_map_get(bytes_of(data, size), bytes_string(name), &value))
        (void)value_integer(value, &number);
    return number;
}

static void report(const struct options *options, struct pawl *pawl, uint64_t started,
                   double cpu_us, double per_s)
{
    struct pawl_answer *status;
    struct pawl_diag diag = {0};
    if (pawl_status(pawl, &status, &diag) != PAWL_OK)
        load_die("a node does not say how it is", diag.text);
    printf(options->is_json ? "{\"started\":%" PRIu64 ",\"per_s\":%.0f,\"cpu_us\":%.1f,"
                              "\"store_bytes\":%" PRId64 ",\"used_bytes\":%" PRId64 "}\n"
                            : "%9" PRIu64 " started, %6.0f/s, CPU us a workflow of all servers "
                              "%5.1f, store %" PRId64 " bytes, used %" PRId64 "\n",
           started, per_s, cpu_us, figure(status, "storeBytes"), figure(status, "storeUsedBytes"));
    pawl_answer_free(status);
}

int main(int argc, char **argv)
{
    static struct runs runs;
    const struct options options = read_options(argc, argv);
    const uint64_t part = options.instances / PARTS;
    struct pawl *pawl = begin(&options);
    setvbuf(stdout, NULL, _IOLBF, 0);
    for (uint64_t i = 1; i <= PARTS; i++) {
        const uint64_t begin_us = load_now_us(), before_us = servers_us(&options);
        fill_start(pawl, "kept", part, &runs);
        report(&options, pawl, i * part, (double)(servers_us(&options) - before_us) / (double)part,
               (double)part * 1e6 / (double)(load_now_us() - begin_us));
    }
    pawl_close(pawl);
    return EXIT_SUCCESS;
}
