#include "tests/workflow/explore/mutants.h"

#include <signal.h>
#include <stdio.h>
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

enum { MUTANT_COUNT = sizeof mutants / sizeof mutants[0] };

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

/* The search has its own process, because a mutant can also trip an assertion of the engine. */
static bool is_killed(const struct mutant *mutant)
{
    printf("%s: ", mutant->name);
    (void)fflush(stdout);

    const pid_t child = fork();
    if (child == 0)
        _exit(mutant_enable(mutant->name) && mutant_search(mutant) == SHAPE_VIOLATED ? 0 : 1);

    int status;
    return child > 0 && waitpid(child, &status, 0) == child &&
           (status == 0 || (WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT));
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
    return !has_survivor;
}
