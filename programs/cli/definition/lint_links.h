/* Links from lint's warnings into the installed manual. */
#ifndef PAWL_CLI_LINT_LINKS_H
#define PAWL_CLI_LINT_LINKS_H

#include "workflow/definition/read/finding.h"

/* Prints only to a terminal, because editors and scripts read each line as a finding. */
void lint_links_print(const struct findings *findings);

#endif
