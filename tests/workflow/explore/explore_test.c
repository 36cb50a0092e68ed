/* Explores the engine on the shapes that match a pattern. README.md has the idea.
 *
 *   workflow_explore_test [--mutant NAME] [--depth K] [--only KIND,...] [--every N] PATTERN...
 *   workflow_explore_test [--mutant NAME] [--show] --replay SHAPE ACTION...
 *   workflow_explore_test --mutants | --census
 *
 * A pattern is the name of a shape, with the extended wildcards of a shell. The options apply to
 * the patterns after them: --only limits the disturbances, and --every takes each Nth shape that
 * matches. With a mutant, the test succeeds if it finds a violation. */
#include <assert.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/workflow/explore/actions.h"
#include "tests/workflow/explore/mutants.h"
#include "tests/workflow/explore/search.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/run/eval/cache.h"
#include "workflow/tasks/kinds.h"

enum { VIOLATIONS_MAX = 40 };

struct options {
    struct bounds bounds;
    size_t stride;
    bool has_mutant, is_shown;
};

static void figures_print(const char *pattern, const size_t counts[3], unsigned depth,
                          const struct figures *figures)
{
    printf("%s: %zu shapes hold, %zu do not, and deployment rejects %zu\n", pattern,
           counts[SHAPE_HOLDS], counts[SHAPE_VIOLATED], counts[SHAPE_REJECTED]);
    for (unsigned i = 0; i <= depth; i++)
        printf("    %u disturbances: %" PRIu64 " states, %.1f s\n", i, figures->states[i],
               figures->user_seconds[i]);
    (void)fflush(stdout);
}

/* Returns how many shapes have a violation. Exits if the pattern leads to no search. */
static size_t pattern_explore(const char *pattern, const struct options *options)
{
    const size_t violations_max = options->has_mutant ? 1 : VIOLATIONS_MAX;
    struct figures figures = {.accepted_acts = 0};
    size_t counts[3] = {0};
    char name[SHAPE_NAME_BYTES];
    for (size_t i = 0; counts[SHAPE_VIOLATED] < violations_max && shape_match(pattern, i, name);
         i += options->stride) {
        struct shape shape;
        if (!shape_init(&shape, name))
            continue;

        counts[search_shape(&shape, options->bounds, &figures)]++;
        shape_done(&shape);
    }

    figures_print(pattern, counts, options->bounds.depth, &figures);
    if (counts[SHAPE_HOLDS] + counts[SHAPE_VIOLATED] == 0)
        exit(2);
    return counts[SHAPE_VIOLATED];
}

static void kinds_print(const struct shape *shape)
{
    struct stage stage;
    stage_init(&stage, shape);
    struct state *state = state_new(&stage);
    if (state == NULL && fnmatch("plain/*/steps", shape->name, 0) == 0) {
        fprintf(stderr, "deployment rejects %s: %s\n", shape->name, stage.decision.diag.text);
        exit(2);
    }
    for (size_t i = 0; state != NULL && i < shape->source_count; i++) {
        const struct view view = rows_view(&state->rows);
        struct changes rows = {.view = &view, .arena = &stage.arena};

        /* The key is the namespace, the name and the version, with a NUL between them. */
        const struct bytes key = rows_at(&state->rows, TABLE_DEFINITION, i)->key;
        struct run_row row = {.namespace_name = NAMESPACE};
        row.definition = bytes_string((const char *)key.data + row.namespace_name.size + 1);
        assert(row.definition.data != NULL);
        const uint8_t *version = row.definition.data + row.definition.size + 1;
        row.version = bytes_of(version, (size_t)(key.data + key.size - version));

        const struct definition *definition;
        if (wf_definition_get(stage.engine, &rows, &row, &definition, NULL) != PAWL_OK)
            exit(2);
        for (uint32_t k = 0; k < definition->task_count; k++)
            printf("kind %" PRIdPTR "\n",
                   (intptr_t)definition->tasks[k]->kind - (intptr_t)task_kinds[0]);
    }

    if (state != NULL)
        state_free(state);
    stage_done(&stage);
}

/* For census_test.py. Kinds have no names, so it gets their distances from the first one. */
static int census_print(void)
{
    struct figures figures = {.accepted_acts = 0};
    char name[SHAPE_NAME_BYTES];
    for (size_t i = 0; shape_match("*/*/*", i, name); i++) {
        struct shape shape;
        if (!shape_init(&shape, name)) /* not every content fits into `extend` */
            continue;

        kinds_print(&shape);
        if (strcmp(name, "safe/child/signal") == 0)
            (void)search_shape(&shape, (struct bounds){2, ACTIONS_DEFAULT}, &figures);
        if (strcmp(name, "safe/request/steps") == 0)
            (void)search_shape(&shape, (struct bounds){1, ACTIONS_DEFAULT}, &figures);
        shape_done(&shape);
    }

    for (unsigned act = 1; act < 64; act++)
        if ((figures.accepted_acts >> act & 1) != 0)
            printf("command %u\n", act);
    return 0;
}

static int replay(char *const *words, int count, const struct options *options)
{
    struct shape shape;
    if (!shape_init(&shape, words[0]))
        return 2;

    char violation[VIOLATION_BYTES];
    const enum verdict verdict =
        search_replay(&shape, words + 1, (size_t)count - 1, options->is_shown, violation);
    shape_done(&shape);
    return verdict != (options->has_mutant ? SHAPE_VIOLATED : SHAPE_HOLDS);
}

static bool option_set(struct options *options, const char *name, char *value)
{
    if (strcmp(name, "--depth") == 0)
        return (options->bounds.depth = (unsigned)strtoul(value, NULL, 10)) <= DEPTH_MAX;
    if (strcmp(name, "--every") == 0)
        return (options->stride = strtoul(value, NULL, 10)) > 0;
    if (strcmp(name, "--only") == 0)
        return action_kinds_parse(value, &options->bounds.disturbances);
    return strcmp(name, "--mutant") == 0 && (options->has_mutant = mutant_enable(value));
}

int main(int argc, char **argv)
{
    struct options options = {.bounds = {2, ACTIONS_DEFAULT}, .stride = 1};
    size_t violation_count = 0;
    if (argc == 2 && strcmp(argv[1], "--mutants") == 0)
        return !mutants_kill();
    if (argc == 2 && strcmp(argv[1], "--census") == 0)
        return census_print();

    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--replay") == 0 && i + 1 < argc)
            return replay(argv + i + 1, argc - i - 1, &options);

        if (argv[i][0] != '-') {
            violation_count += pattern_explore(argv[i], &options);
        } else if (strcmp(argv[i], "--show") == 0) {
            options.is_shown = true;
        } else if (i + 1 < argc && option_set(&options, argv[i], argv[i + 1])) {
            i++;
        } else {
            fprintf(stderr, "invalid option %s\n", argv[i]);
            return 2;
        }
    }
    return argc == 1 ? 2 : (violation_count > 0) != options.has_mutant;
}
