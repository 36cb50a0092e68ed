/* Reports to systemd. Without it, and before systemd_open, nothing happens. Only for the main
 * thread. */
#ifndef PAWL_CLI_PROCESS_SYSTEMD_H
#define PAWL_CLI_PROCESS_SYSTEMD_H

#include <stdint.h>

void systemd_open(void);
/* Sends a state such as READY=1. */
void systemd_report(const char *state);
/* Shows the watchdog that the supervisor is working. */
void systemd_beat(void);
/* Returns when the watchdog expects the next systemd_beat, or a time that never comes. */
uint64_t systemd_beat_due_ms(void);

#endif
