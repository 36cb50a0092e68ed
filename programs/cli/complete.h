/* Shell completion from the command table, for the scripts in packaging/completion. */
#ifndef PAWL_CLI_COMPLETE_H
#define PAWL_CLI_COMPLETE_H

#include <stddef.h>

/* `words` follow the program's name, and the last one is being typed. Prints a line for each
 * completion of that word, with a tab before its description. A line ":files" asks the shell to
 * offer file names too. Never connects to a cluster. */
void complete_print(char *const *words, size_t count);

#endif
