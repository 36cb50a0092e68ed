#include "workflow/rows/mutant.h"

#ifdef PAWL_MUTANTS
enum wf_mutant wf_mutant = WF_MUTANT_NONE;
#endif
