/* The log on standard error: one line per record, as key=value pairs or as JSON. A record has the
 * fields time, level ("debug", "info", "warn" or "error") and msg. */
#ifndef PAWL_RUNTIME_LOG_H
#define PAWL_RUNTIME_LOG_H

#include <time.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Selects the format of the whole process. Call this before any thread is started. */
void log_use_json(bool is_json);
bool log_is_json(void);
/* Starts each record with the field `part`. Call this before any thread is started. */
void log_use_part(const char *name);
/* A server calls this once, when it starts to serve. From then on, records are dropped and counted
 * while the reader of the log is too far behind (log_writer.h). */
void log_stop_waiting(void);

/* Writes one record. Any thread may call it. */
void log_print(const char *level, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Like log_print, but the text format is the bare message, for programs that often run in a
 * terminal. */
void log_plain(const char *level, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Writes the record of an error that ends the program. hint may be NULL. */
void log_failure(enum pawl_error error, const char *message, const char *hint);

/* Collects the records of one thread until log_flush. It starts zeroed. */
struct log {
    const char *part; /* NULL: that of log_use_part */
    struct buffer lines;
    time_t second; /* that `date` shows */
    char date[24];
};

/* A record is log_begin, any number of fields, and log_end. */
void log_begin(struct log *log, const char *level, const char *message);
/* Adds nothing for NULL. The text may hold any bytes. */
void log_text(struct log *log, const char *key, const char *text);
void log_number(struct log *log, const char *key, uint64_t number);
/* Adds a number that is already formatted as JSON requires. */
void log_digits(struct log *log, const char *key, const char *digits);
void log_end(struct log *log);

void log_message(struct log *log, const char *level, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Adds a line that another program has written. A line that is no record becomes a message. */
void log_forward(struct log *log, const char *line);

void log_flush(struct log *log);
/* Flushes the records, and frees the buffer. */
void log_done(struct log *log);

#endif
