/* sim: runs seeds.
 *
 *   sim --seeds N [--from S] [--verbose] [--until-failure]
 *   sim --seed S            one seed, with a trace
 *   sim ... --mutant NAME   with a deliberate defect (builds with PAWL_MUTANTS)
 *   sim ... --with NAME, --without NAME
 *                           force a workload of mix.h, or "all", on or off; the last option wins
 *   sim ... --timing N      the same plan and requests, with other network delays
 *   sim ... --chaos         leaders discard reports and turns, as under pawl dev --chaos
 *   sim ... --formation     the world in formation/
 *   sim --seed-file FILE    each line is a seed, followed by options
 *   sim --list-mutants
 *
 * Exit: 0 all seeds passed, 1 one failed (its line says how to run it again), 2 wrong arguments.
 */
#include <assert.h>
#include <getopt.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "tests/sim/formation/run.h"
#include "tests/sim/must.h"
#include "tests/sim/mutants.h"
#include "tests/sim/sim.h"

enum { COMPARED_EVERY = 10, RARE_FAULT_RUNS_MIN = 200 };

struct arguments {
    uint64_t from, count;
    bool is_single, is_verbose, goes_on, is_formation;
    struct mix mix;
    const char *mutant;
    const char *seed_file;
};

/* For the handler of SIGABRT: an assertion of the code under test has failed. */
static char rerun_line[1024];

/* Names every workload of the run, so that the line stays valid when a workload is added. */
static void name_seed(const struct arguments *arguments, uint64_t seed)
{
    struct random root;
    random_seed(&root, seed);
    const uint32_t workloads = plan_draw(&root, &arguments->mix).workloads;
    FILE *line = fmemopen(rerun_line, sizeof rerun_line, "w");
    assert(line != NULL);
    fprintf(line, "FAILED, run again: sim --seed %llu %s", (unsigned long long)seed,
            arguments->is_formation ? "--formation" : "--without=all");
    for (int i = 0; i < WORKLOAD_COUNT && !arguments->is_formation; i++)
        if (workloads >> i & 1)
            fprintf(line, " --with=%s", mix_name(i));
    if (arguments->mix.has_chaos)
        fputs(" --chaos", line);
    if (arguments->mix.timing != 0)
        fprintf(line, " --timing=%llu", (unsigned long long)arguments->mix.timing);
    if (arguments->mutant != NULL)
        fprintf(line, " --mutant %s", arguments->mutant);
    fputc('\n', line);
    fclose(line);
}

static void aborted(int number)
{
    (void)number;
    ssize_t ignored = write(STDOUT_FILENO, rerun_line, strlen(rerun_line));
    (void)ignored;
    _exit(1);
}

static struct sim *run_new(uint64_t seed, const struct mix *mix, bool is_traced)
{
    struct sim *sim = must_alloc(sizeof *sim);
    sim_run(sim, seed, mix, is_traced);
    return sim;
}

static void run_free(struct sim *sim)
{
    sim_done(sim);
    free(sim);
}

static bool is_repeatable(uint64_t seed, const struct mix *mix, uint64_t hash)
{
    struct sim *again = run_new(seed, mix, false);
    const bool is_equal = again->events.hash == hash;
    run_free(again);
    return is_equal;
}

static bool run_formation_seed(const struct arguments *arguments, uint64_t seed)
{
    const struct formation_result result = formation_run(seed, arguments->is_single);
    const char *failure = result.failure;
    if (failure[0] == '\0' && seed % COMPARED_EVERY == 0 &&
        formation_run(seed, false).hash != result.hash)
        failure = "two runs differ";
    const bool is_good = failure[0] == '\0';
    if (arguments->is_verbose || !is_good || arguments->is_single)
        printf("seed %llu: %s, %u foundings, %u replacements, %s\n", (unsigned long long)seed,
               is_good ? "passed" : failure, result.founding_count, result.replacement_count,
               result.is_waiting ? "waits for an operator" : "needs no operator");
    if (!is_good)
        fputs(rerun_line, stdout);
    return is_good;
}

static bool run_seed(const struct arguments *arguments, uint64_t seed, struct totals *sum)
{
    name_seed(arguments, seed);
    if (arguments->is_formation)
        return run_formation_seed(arguments, seed);
    struct sim *sim = run_new(seed, &arguments->mix, arguments->is_single);
    bool is_good = !sim_has_failed(sim);
    if (arguments->is_verbose || !is_good || arguments->is_single)
        printf("seed %llu: %s, %.1f s, %llu entries, hash %016llx\n", (unsigned long long)seed,
               is_good ? "passed" : sim->failure, (double)sim->events.now_us / 1e6,
               (unsigned long long)chain_last_index(&sim->chain),
               (unsigned long long)sim->events.hash);
    if (is_good && seed % COMPARED_EVERY == 0 &&
        !is_repeatable(seed, &arguments->mix, sim->events.hash)) {
        printf("seed %llu: two runs differ\n", (unsigned long long)seed);
        is_good = false;
    }
    if (!is_good)
        fputs(rerun_line, stdout);
    fflush(stdout);
    totals_add(sum, &sim->totals);
    run_free(sim);
    return is_good;
}

static int parse(int argc, char **argv, struct arguments *arguments);

static bool run_line(struct arguments arguments, char *line, struct totals *sum)
{
    enum { WORDS_MAX = 64 };
    char *words[WORDS_MAX + 1] = {NULL};
    int count = 0;
    line[strcspn(line, "#\n")] = '\0';
    for (char *word = strtok(line, " "); word != NULL && count < WORDS_MAX;
         word = strtok(NULL, " "))
        words[count++] = word;
    return parse(count, words, &arguments) == 0 &&
           run_seed(&arguments, strtoull(line, NULL, 10), sum);
}

/* Seeds that failed once, one a line; what follows '#' is for people. */
static bool run_file(const struct arguments *arguments, struct totals *sum)
{
    char line[1024];
    bool is_good = true;
    FILE *file = fopen(arguments->seed_file, "r");
    if (file == NULL) {
        fprintf(stderr, "sim: %s cannot be read\n", arguments->seed_file);
        return false;
    }
    while ((is_good || arguments->goes_on) && fgets(line, sizeof line, file) != NULL)
        if (line[0] >= '0' && line[0] <= '9')
            is_good = run_line(*arguments, line, sum) && is_good;
    fclose(file);
    return is_good;
}

static int run_all(const struct arguments *arguments)
{
    struct totals sum = {0};
    bool is_good = true;
    if (arguments->count > 0)
        printf("seeds %llu to %llu\n", (unsigned long long)arguments->from,
               (unsigned long long)(arguments->from + arguments->count - 1));
    fflush(stdout);
    if (arguments->seed_file != NULL)
        is_good = run_file(arguments, &sum);
    for (uint64_t i = 0; i < arguments->count && (is_good || arguments->goes_on); i++)
        is_good = run_seed(arguments, arguments->from + i, &sum) && is_good;
    if (!arguments->is_single && sum.run_count > 0)
        totals_print(&sum);
    const int rare = totals_rare_fault(&sum);
    if (is_good && rare >= 0 && sum.run_count >= RARE_FAULT_RUNS_MIN) {
        printf("FAILED: '%s' struck in too few runs\n", fault_kind_text((enum fault_kind)rare));
        return 1;
    }
    return is_good ? 0 : 1;
}

static int usage(void)
{
    fputs("usage: sim --seeds N [--from S] [--seed-file FILE] [--verbose] [--keep-going]\n"
          "       sim --seed S\n"
          "       both with [--with WORKLOAD] [--without WORKLOAD] [--timing N] [--formation]\n"
          "                 [--chaos]\n"
          "                 [--mutant NAME]\n"
          "       sim --list-mutants\n"
          "workloads: all",
          stderr);
    for (int i = 0; i < WORKLOAD_COUNT; i++)
        fprintf(stderr, " %s", mix_name(i));
    fputc('\n', stderr);
    return 2;
}

static int parse(int argc, char **argv, struct arguments *arguments)
{
    static const struct option options[] = {
        {"seeds", required_argument, NULL, 'n'},
        {"from", required_argument, NULL, 'f'},
        {"seed", required_argument, NULL, 's'},
        {"verbose", no_argument, NULL, 'v'},
        {"mutant", required_argument, NULL, 'm'},
        {"keep-going", no_argument, NULL, 'k'},
        {"list-mutants", no_argument, NULL, 'l'},
        {"seed-file", required_argument, NULL, 'i'},
        {"until-failure", no_argument, NULL, 'u'},
        {"formation", no_argument, NULL, 'o'},
        {"with", required_argument, NULL, '1'},
        {"without", required_argument, NULL, '0'},
        {"timing", required_argument, NULL, 't'},
        {"chaos", no_argument, NULL, 'C'},
        {NULL, 0, NULL, 0},
    };
    int option;
    optind = 0;
    while ((option = getopt_long(argc, argv, "", options, NULL)) != -1) {
        if (option == 'n') {
            arguments->count = strtoull(optarg, NULL, 10);
        } else if (option == 'f') {
            arguments->from = strtoull(optarg, NULL, 10);
        } else if (option == 's') {
            arguments->from = strtoull(optarg, NULL, 10);
            arguments->count = 1;
            arguments->is_single = true;
        } else if (option == 'v') {
            arguments->is_verbose = true;
        } else if (option == 'k') {
            arguments->goes_on = true;
        } else if (option == 'u') {
            arguments->count = UINT64_MAX;
        } else if (option == 'm') {
            arguments->mutant = optarg;
        } else if (option == 'i') {
            arguments->seed_file = optarg;
        } else if (option == 'o') {
            arguments->is_formation = true;
        } else if (option == 'C') {
            arguments->mix.has_chaos = true;
        } else if (option == 't') {
            arguments->mix.timing = strtoull(optarg, NULL, 10);
        } else if (option == '0' || option == '1') {
            if (!mix_force(&arguments->mix, optarg, option == '1'))
                return usage();
        } else if (option == 'l') {
            mutants_print();
            exit(0);
        } else {
            return usage();
        }
    }
    return optind == argc && (arguments->count > 0 || arguments->seed_file != NULL) ? 0 : usage();
}

int main(int argc, char **argv)
{
    struct arguments arguments = {.from = 1};
    int status = parse(argc, argv, &arguments);
    if (status != 0)
        return status;
    if (arguments.mutant != NULL && !mutants_choose(arguments.mutant)) {
        fprintf(stderr, "sim: there is no mutant '%s' in this build\n", arguments.mutant);
        return 2;
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    signal(SIGABRT, aborted);
    signal(SIGSEGV, aborted);
    return run_all(&arguments);
}
