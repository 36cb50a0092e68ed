#include "workflow/rows/planted.h"

#ifdef PAWL_FAILPOINTS
void (*wf_planted_hook)(const char *site, struct bytes subject);
#endif
