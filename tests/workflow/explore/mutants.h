#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_MUTANTS_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_MUTANTS_H

#include <stdbool.h>

/* Enables a mutant of tests/mutants/explore.def. Returns false if this build has no such mutant. */
bool mutant_enable(const char *name);
/* Returns whether each of those mutants is killed by its search, and each trace of
 * tests/mutants/boundaries.def violates its rule. */
bool mutants_kill(void);

#endif
