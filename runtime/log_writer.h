/* Writes the log to standard error without making a server wait for its reader.
 *
 * A reader such as a terminal or a log shipper can pause, and a write to its pipe then blocks. A
 * server therefore only copies its lines into a bounded queue, which one thread writes. If the
 * queue is full, lines are dropped until that thread takes the queue again. The thread then reports
 * their number, exactly where they are missing.
 *
 * A process that has not started the writer, such as a command, writes directly and drops nothing.
 * So does the child of a fork. */
#ifndef PAWL_RUNTIME_LOG_WRITER_H
#define PAWL_RUNTIME_LOG_WRITER_H

#include "proto/base/bytes.h"

#define LOG_DROPPED_MESSAGE "log lines were dropped because standard error was blocked"

enum { LOG_QUEUE_BYTES = 1 << 20 };

/* Starts the thread, once. It calls `report_dropped`, which logs a line in the program's format. */
void log_writer_start(void (*report_dropped)(uint64_t line_count));
/* Writes or queues complete lines, or drops them all. Any thread may call it. */
void log_writer_put(struct bytes lines);
/* Writes the output of a user's command, and waits for the reader instead of dropping any. */
void log_writer_put_output(struct bytes output);
/* Waits for at most a second until the queue is written. exit() does this too, but not _exit(). */
void log_writer_flush(void);
/* Returns how many lines this process has dropped or failed to write, as on a full disk. */
uint64_t log_writer_lost_count(void);

#endif
