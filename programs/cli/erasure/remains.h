/* What a deletion leaves, and the command that deals with each.
 *
 * 1. A deletion removes only what it was asked to. Unless it has --only-these, it fails if related
 *    data remains, or if it cannot tell.
 * 2. It never removes the only link to such data: a child has neither the ID nor the attributes of
 *    its parent. So a deletion can be repeated until it succeeds. */
#ifndef PAWL_CLI_ERASURE_REMAINS_H
#define PAWL_CLI_ERASURE_REMAINS_H

#include "programs/cli/process/texts.h"
#include "programs/common/shell/session.h"

struct remains {
    const struct arguments *arguments;
    const char *space;
    struct pawl *pawl; /* limited to that namespace; NULL: the cluster is not asked */
    struct arena arena;
    struct texts findings, commands; /* in pairs; a command may be "" */
};

/* `pawl` may be NULL. Call remains_close also after a failure. */
MUST_USE enum pawl_error remains_open(struct remains *remains, const struct arguments *arguments,
                                      struct pawl *pawl, const char *space, struct pawl_diag *diag);
void remains_close(struct remains *remains);

/* Returns whether the command must look for remains. */
bool remains_matter(const struct arguments *arguments);
void remains_add(struct remains *remains, const char *command, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Returns whether a run in the cluster matches. A search that fails is itself a finding. */
bool remains_match(struct remains *remains, const char *query);

/* These return commands. `archive` is NULL for the cluster. */
const char *remains_batch_command(struct remains *remains, const char *archive, const char *query,
                                  bool with_children);
const char *remains_run_command(struct remains *remains, const char *verb, struct bytes run,
                                const char *options);
/* Quotes a word for the shell. */
const char *remains_quote(struct remains *remains, const char *word);

/* Prints the findings as errors. Returns EXIT_OK if there is none. */
enum exit_code remains_report(const struct remains *remains, bool has_deleted);
/* Prints them as warnings, for a command that changes nothing. */
void remains_warn(const struct remains *remains);

#endif
