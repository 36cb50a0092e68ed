/* What limits cost: the load of `steps` with none, one and five on each of its types; and with none
 * beside many steps that wait behind an open breaker, which then closes.
 *
 *   gates --pids P,P,P [--waiting N] [--seconds S]
 *
 * The limits of the load are so wide that they hold nothing back. pids are those of the servers.
 */
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/bench/load/fill.h"
#include "tests/bench/load/load.h"

static const char one[] = "{\"running\": 1000}";
static const char five[] =
    "{\"running\": 1000, \"rate\": \"1000000/s\", \"breaker\": {\"failures\": 9},"
    " \"key\": \".data[:8]\", \"each\": {\"running\": 1000, \"rate\": \"1000000/s\"}}";
static const char payer[] =
    "document: { dsl: '1.0.3', namespace: bench, name: payer, version: '1.0.0', metadata:\n"
    "  { pawl: { limits: { bank: { rate: 5000/s, breaker: { failures: 5, wait: 1s } } } } } }\n"
    "do: [ { pay: { call: bank } } ]\n";

struct gates {
    struct load_options load;
    uint64_t waiting;
    unsigned seconds;
    struct pawl *pawl;
    struct runs runs;
    atomic_bool is_bank_open;
    atomic_uint_fast64_t calls; /* of the bank */
};

static uint64_t servers_us(const struct gates *gates)
{
    uint64_t us = 0;
    for (size_t i = 0; i < gates->load.pid_count; i++)
        us += load_process_us(gates->load.pids[i]);
    return us;
}

static void measure(const struct gates *gates, const char *what, const char *limits)
{
    static const char *const types[] = {"bench.a", "bench.b", "bench.c"};
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        const struct pawl_limit limit = {
            .size = sizeof limit, .type = types[i], .act = PAWL_LIMIT_SET, .limits_json = limits};
        struct pawl_diag diag = {0};
        if (pawl_limit(gates->pawl, &limit, NULL, &diag) != PAWL_OK)
            load_die("cannot limit", diag.text);
    }
    struct load *load = load_new(&gates->load);
    load_begin(load);
    sleep(1);
    const uint64_t begin_us = servers_us(gates);
    const struct load_sample begin = load_take_sample(load);
    load_set_counting(load, true);
    sleep(gates->seconds);
    load_set_counting(load, false);
    const struct load_sample end = load_take_sample(load);
    const double us = (double)(servers_us(gates) - begin_us);
    const double steps = (double)(end.acknowledged - begin.acknowledged);
    if (load_end(load) > 0)
        load_die("something was lost", what);
    printf("%-28s %6.0f steps/s, workflow p50 %.1f p99 %.1f ms; a step: %.1f us of all servers, "
           "%.2f entries\n",
           what, steps * 1e6 / (double)(end.at_us - begin.at_us), load_percentile_ms(load, 0.5),
           load_percentile_ms(load, 0.99), us / steps,
           (double)(end.commits - begin.commits) / steps);
    load_free(load);
}

static enum pawl_task_state bank(struct pawl_task *task, void *user)
{
    struct gates *gates = user;
    gates->calls++;
    if (gates->is_bank_open)
        return load_complete(task, NULL);
    if (pawl_task_fail(task, "communication", 503, "closed", false) != PAWL_OK)
        load_die("a step cannot fail", "bank");
    return PAWL_TASK_DONE;
}

static void watch_bank(struct gates *gates, const char *what)
{
    sleep(2); /* flushes of what came before, and the next probe */
    const uint64_t calls = gates->calls, us = servers_us(gates);
    sleep(gates->seconds);
    printf("%-28s %6.0f calls/s; %.1f %% of a core for all servers\n", what,
           (double)(gates->calls - calls) / gates->seconds,
           (double)(servers_us(gates) - us) / gates->seconds / 1e4);
}

static void measure_backlog(struct gates *gates)
{
    const struct pawl_worker_options options = {
        .size = sizeof options, .concurrency = 64, .is_inline = true};
    struct pawl_worker *worker;
    struct pawl_diag diag = {0};
    char what[64];
    if (pawl_deploy(gates->pawl, payer, NULL, &diag) != PAWL_OK ||
        pawl_worker_new(gates->pawl, &options, &worker, &diag) != PAWL_OK ||
        pawl_worker_handle(worker, "bank", bank, gates, &diag) != PAWL_OK ||
        pawl_worker_start(worker, &diag) != PAWL_OK)
        load_die("there is no bank", diag.text);
    fill_start(gates->pawl, "payer", gates->waiting, &gates->runs);
    snprintf(what, sizeof what, "%" PRIu64 " behind a breaker", gates->waiting);
    watch_bank(gates, what);
    measure(gates, "no limit, beside them", "{}");
    gates->is_bank_open = true;
    watch_bank(gates, "they leave, at 5000/s");
    (void)pawl_worker_stop(worker, 10000);
    pawl_worker_free(worker);
}

int main(int argc, char **argv)
{
    static struct gates gates = {
        .load = {.concurrency = 64, .payload_bytes = 200}, .waiting = 1000000, .seconds = 10};
    const struct pawl_options options = {.size = sizeof options, .namespace_name = "bench"};
    struct pawl_diag diag = {0};
    for (int i = 1; i < argc; i += 2) {
        if (i + 1 == argc)
            load_die("an option lacks its value", argv[i]);
        else if (strcmp(argv[i], "--pids") == 0)
            load_read_pids(&gates.load, argv[i + 1]);
        else if (strcmp(argv[i], "--waiting") == 0)
            gates.waiting = strtoull(argv[i + 1], NULL, 10);
        else if (strcmp(argv[i], "--seconds") == 0 && atoi(argv[i + 1]) > 0)
            gates.seconds = (unsigned)atoi(argv[i + 1]);
        else if (strcmp(argv[i], "--data") != 0)
            load_die("unknown option, or its value is out of range", argv[i]);
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (pawl_open(&options, &gates.pawl, &diag) != PAWL_OK)
        load_die("cannot begin", diag.text);
    measure(&gates, "no limit", "{}");
    measure(&gates, "one limit", one);
    measure(&gates, "five limits", five);
    measure_backlog(&gates);
    pawl_close(gates.pawl);
    return EXIT_SUCCESS;
}
