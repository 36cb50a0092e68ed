/* Reports what a run leaves to its operator: unknown outcomes and open incidents. */
#ifndef PAWL_CLI_REPAIR_OUTCOMES_H
#define PAWL_CLI_REPAIR_OUTCOMES_H

#include "programs/common/shell/target.h"

/* Prints the list in an answer of show or why, or the count in that of a command. */
void unknown_outcomes_print(struct bytes answer);
/* Prints a line if the element of that list has a late report. */
void late_report_print(const char *indent, struct bytes step);

enum next_repair { NEXT_NOTHING, NEXT_RETRY, NEXT_ASK_WHY };
/* Returns what continues the run in the session's answer. */
enum next_repair next_repair_find(struct session *session);

/* Returns true if an answer lists steps, and each is known to have taken effect. */
bool outcomes_are_known(struct bytes answer);

#endif
