/* Lets an interactive program print the log messages of code that it shares with a service. */
#ifndef PAWL_RUNTIME_LOG_REDIRECT_H
#define PAWL_RUNTIME_LOG_REDIRECT_H

/* Passes each message of log_print to `print`, which may modify it, and each of log_plain with the
 * level "info". Call this before any thread is started. */
void log_redirect(void (*print)(const char *level, char *message));

#endif
