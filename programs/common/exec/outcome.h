/* What the end of a program means for its step.
 *
 * 1. Exit code 0: the step is completed with what standard output holds, which is JSON; nothing is
 *    null.
 * 2. Any other end fails it. Codes of <sysexits.h> that have a meaning here choose the type of the
 *    error and whether there is any use in another attempt: outcome_codes.
 * 3. A program that fails may say more with a problem object (RFC 9457) on standard output, which
 *    beats its exit code: {"type", "title", "status", "detail"}, and "final" (true: no other
 *    attempt) and "retryAfterMs". The detail is else the end of what it said on standard error.
 * 4. That object can state "effect" and "retryable". A final exit code has no effect, and any other
 *    exit code or a signal has an unknown one.
 */
#ifndef PAWL_CLI_OUTCOME_H
#define PAWL_CLI_OUTCOME_H

#include "client/pawl.h"
#include "programs/common/exec/program.h"

struct outcome_code {
    int exit_code;
    const char *name; /* in <sysexits.h> */
    const char *type; /* of the error */
    bool is_final;
};
/* The last row has no name. */
extern const struct outcome_code outcome_codes[];

#define OUTCOME_WITHHELD "the step is 'sensitive', so the cause is not recorded"

/* End the task as its program ended; the same for one whose exit code is not 0. */
void outcome_report(struct pawl_task *task, const struct program *program);
/* The error of a sensitive step has no text of the program, apart from its type. */
void outcome_fail(struct pawl_task *task, const struct program *program, bool is_sensitive);
/* Fails a step that took effect, but whose result is too large or invalid. */
void outcome_undeliverable(struct pawl_task *task, const char *detail);
/* Fails a step whose program could not be started or watched. */
void outcome_unattended(struct pawl_task *task, const struct program *program, const char *detail);

#endif
