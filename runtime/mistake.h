/* Tells `pawl serve` which setting a program has rejected, so that it can name the line of its own
 * file. A report is one line of JSON on standard error, before the program's error. The functions
 * do nothing unless `pawl serve` has set the variable. */
#ifndef PAWL_RUNTIME_MISTAKE_H
#define PAWL_RUNTIME_MISTAKE_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

#define MISTAKE_VARIABLE "PAWL_SERVE_CHECK"
/* The variable's value if the question is only whether the program could start. */
#define MISTAKE_START "start"

/* Reports the option, named without its `--`, unless `error` is PAWL_OK. Returns `error`. */
enum pawl_error mistake_in_option(const char *option, enum pawl_error error);
/* Reports one element of an option that is a list. */
void mistake_in_element(const char *option, struct bytes element);
/* `problem` is the error's message without its position. */
void mistake_in_file(const char *path, uint32_t line, uint32_t column, const char *problem);

/* A program can run in spite of some mistakes, which only --check rejects. Call this for that
 * option, before the settings are read. It also works without the variable. */
void mistake_check_begin(void);
bool mistake_is_tolerated(void);

#endif
