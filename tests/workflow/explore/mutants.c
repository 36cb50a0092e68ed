#include "tests/workflow/explore/mutants.h"

#include <assert.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/workflow/explore/actions.h"
#include "tests/workflow/explore/search.h"
#include "workflow/rows/mutant.h"

static const struct mutant {
    const char *name, *shape, *disturbances;
    enum wf_mutant id;
    unsigned depth;
} mutants[] = {
#define MUTANT(id, shape, depth, disturbances) {#id, shape, disturbances, WF_MUTANT_##id, depth},
#include "tests/mutants/explore.def"
};

static const struct boundary {
    const char *mutant, *rule, *trace;
} boundaries[] = {
#define BOUNDARY(id, rule, trace) {#id, rule, trace},
#include "tests/mutants/boundaries.def"
};

enum {
    MUTANT_COUNT = sizeof mutants / sizeof mutants[0],
    BOUNDARY_COUNT = sizeof boundaries / sizeof boundaries[0],
    TRACE_WORDS_MAX = 24,
};

bool mutant_enable(const char *name)
{
#ifdef PAWL_MUTANTS
    for (size_t i = 0; i < MUTANT_COUNT; i++)
        if (strcmp(mutants[i].name, name) == 0)
            wf_mutant = mutants[i].id;
    return wf_mutant != WF_MUTANT_NONE;
#else
    (void)name;
    return false;
#endif
}

static enum verdict mutant_search(const struct mutant *mutant)
{
    struct bounds bounds = {.depth = mutant->depth};
    struct figures figures = {.accepted_acts = 0};
    struct shape shape;
    if (!action_kinds_parse(mutant->disturbances, &bounds.disturbances) ||
        !shape_init(&shape, mutant->shape))
        return SHAPE_REJECTED;

    const enum verdict verdict = search_shape(&shape, bounds, &figures);
    shape_done(&shape);
    return verdict;
}

/* Returns whether the trace violates a rule that starts with `rule`. */
static bool trace_violates(const char *trace, const char *rule)
{
    char *text = strdup(trace), *words[TRACE_WORDS_MAX], violation[VIOLATION_BYTES];
    size_t count = 0;
    for (char *rest = text; rest != NULL; count++) {
        assert(count < TRACE_WORDS_MAX);
        words[count] = strsep(&rest, " ");
    }

    struct shape shape;
    const bool is_shape = count > 0 && shape_init(&shape, words[0]);
    assert(is_shape);

    const enum verdict verdict = search_replay(&shape, words + 1, count - 1, false, violation);
    shape_done(&shape);
    free(text);
    return verdict == SHAPE_VIOLATED && strncmp(violation, rule, strlen(rule)) == 0;
}

/* A mutant has its own process, because it can also trip an assertion of the engine. */
static pid_t mutant_fork(const char *name)
{
    printf("%s: ", name);
    (void)fflush(stdout);

    const pid_t child = fork();
    if (child == 0 && !mutant_enable(name))
        _exit(1);
    return child;
}

static bool has_found(pid_t child, bool may_abort)
{
    int status;
    return child > 0 && waitpid(child, &status, 0) == child &&
           (status == 0 || (may_abort && WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT));
}

static bool is_killed(const struct mutant *mutant)
{
    const pid_t child = mutant_fork(mutant->name);
    if (child == 0)
        _exit(mutant_search(mutant) != SHAPE_VIOLATED);
    return has_found(child, true);
}

static bool is_enforced(const struct boundary *boundary)
{
    const pid_t child = mutant_fork(boundary->mutant);
    if (child == 0) {
        const bool violates = trace_violates(boundary->trace, boundary->rule);
        (void)fflush(stdout);
        _exit(!violates);
    }
    return has_found(child, strcmp(boundary->rule, "broken") == 0);
}

bool mutants_kill(void)
{
    bool has_survivor = false;
    for (const struct mutant *mutant = mutants; mutant < mutants + MUTANT_COUNT; mutant++) {
        const bool holds = mutant_search(mutant) == SHAPE_HOLDS;
        if (holds && is_killed(mutant))
            continue;

        printf("FAILED: %s %s\n", mutant->name,
               holds ? "survives" : "has a search that fails anyway");
        has_survivor = true;
    }

    /* Without its mutant, a trace may end at an impossible action. */
    for (const struct boundary *each = boundaries; each < boundaries + BOUNDARY_COUNT; each++) {
        if (!trace_violates(each->trace, "") && is_enforced(each))
            continue;

        printf("FAILED: only %s must violate '%s' in %s\n", each->mutant, each->rule, each->trace);
        has_survivor = true;
    }
    return !has_survivor;
}
