/* Formats the messages of `pawl dev` for a terminal. */
#ifndef PAWL_CLI_STARTER_TERMINAL_H
#define PAWL_CLI_STARTER_TERMINAL_H

/* Makes each path in the text relative if it lies below the working directory. */
void terminal_shorten_paths(char *text);
/* Prints a log message without the fields of a record. */
void terminal_log(const char *level, char *message);

#endif
