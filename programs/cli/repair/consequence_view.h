/* Prints the consequences of a new version. */
#ifndef PAWL_PROGRAMS_CLI_REPAIR_CONSEQUENCE_VIEW_H
#define PAWL_PROGRAMS_CLI_REPAIR_CONSEQUENCE_VIEW_H

#include "proto/base/bytes.h"

/* Prints those of a diff or of a migration's answer, followed by their remedies. */
void consequences_print(struct bytes answer);
/* Warns on stderr of the tasks that get other data. Both texts are definitions from `path`. */
void changed_inputs_warn(const char *path, struct bytes old_source, struct bytes new_source);

#endif
