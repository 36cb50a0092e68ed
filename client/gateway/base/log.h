/* The log on standard error: one line per record, as key=value pairs or as JSON. Lines are
 * collected, and written by log_flush. */
#ifndef PAWL_GATEWAY_LOG_H
#define PAWL_GATEWAY_LOG_H

#include <time.h>

#include "proto/base/bytes.h"

struct log {
    bool is_json;
    struct buffer lines;
    time_t second; /* that `date` shows */
    char date[24];
};

/* A record is log_begin, any number of fields, and log_end. */
void log_begin(struct log *log, const char *level, const char *message);
/* Adds nothing for NULL. The text may hold any bytes. */
void log_text(struct log *log, const char *key, const char *text);
void log_number(struct log *log, const char *key, uint64_t number);
void log_end(struct log *log);

void log_message(struct log *log, const char *level, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

void log_flush(struct log *log);
void log_done(struct log *log);

#endif
