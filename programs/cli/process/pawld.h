/* What needs the rows of a backup or of a stopped node is done by pawld, which knows them. It says
 * what came of it as JSON, and this prints that as any other command's answer.
 */
#ifndef PAWL_CLI_PAWLD_H
#define PAWL_CLI_PAWLD_H

#include <sys/types.h>

#include "programs/common/shell/command.h"

enum { PAWLD_WORDS_MAX = 16, PAWLD_NOT_INSTALLED = 127 };

/* Options for pawld, and after them those of the command line that it knows too. */
struct pawld_words {
    const char *word[PAWLD_WORDS_MAX]; /* NULL-terminated */
    const enum option *passed;
    size_t passed_count;
    const char *next;          /* replaces the next step that pawld recommends; may be NULL */
    struct buffer *answer_out; /* receives a copy of the answer; may be NULL */
};

/* Run it to its end and print what it says. */
enum exit_code pawld_ask(const struct arguments *arguments, const struct pawld_words *words);
/* Runs it with one option for a file, and appends its answer instead of printing it. */
MUST_USE enum pawl_error pawld_read(const char *option, const char *file, struct buffer *answer_out,
                                    struct pawl_diag *diag);

/* Like pawld_read, for a file that the caller produces piece by piece. SIGPIPE must be ignored. */
struct pawld_feed {
    pid_t child; /* -1: it could not be started */
    int input_fd, output_fd;
};
void pawld_feed_open(struct pawld_feed *feed, const char *option);
/* A failure shows when the feed is closed. */
void pawld_feed_write(struct pawld_feed *feed, struct bytes data);
MUST_USE enum pawl_error pawld_feed_close(struct pawld_feed *feed, struct buffer *answer_out,
                                          struct pawl_diag *diag);

/* The message for PAWLD_NOT_INSTALLED. */
extern const char pawld_missing[];

#endif
