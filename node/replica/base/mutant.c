#include "node/replica/base/mutant.h"

#ifdef PAWL_MUTANTS
enum node_mutant node_mutant_chosen = NODE_MUTANT_NONE;

void node_mutant_set(enum node_mutant mutant)
{
    node_mutant_chosen = mutant;
}
#endif
