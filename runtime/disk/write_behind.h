/* Spreads the disk writes of a large file over the time in which it grows. A single large flush at
 * the end would delay the log of a node on the same disk, and with it every client. */
#ifndef PAWL_WRITE_BEHIND_H
#define PAWL_WRITE_BEHIND_H

#include <stdint.h>

/* Reports that a file has grown, and starts to write it out whenever a further MiB is complete.
 * It does not wait, and does not replace the final fsync. It does nothing for a pipe. */
void write_behind(int fd, uint64_t old_bytes, uint64_t new_bytes);

#endif
