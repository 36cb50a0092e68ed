/* What most commands need: a handle made from the global options, and an answer or an error to
 * print. */
#ifndef PAWL_CLI_SESSION_H
#define PAWL_CLI_SESSION_H

#include "client/lib/access.h"
#include "programs/common/shell/print.h"

struct session {
    const struct arguments *arguments;
    struct pawl *pawl;
    uint32_t timeout_ms; /* 0: none was given */
    struct pawl_answer *answer;
    enum api_schema schema; /* of the answer; initially the command's */
    struct pawl_diag diag;
};

/* What opens a handle as the global options say. path: room for what it borrows. PAWL_E_INVALID:
 * the context has no name that one can have; PAWL_E_NOT_FOUND. */
MUST_USE enum pawl_error session_options(const struct arguments *arguments,
                                         char path[ACCESS_PATH_BYTES],
                                         struct pawl_options *options_out, struct pawl_diag *diag);
/* EXIT_OK, or what was printed. */
enum exit_code session_open(struct session *session, const struct arguments *arguments);
void session_close(struct session *session);
/* Returns the reason of `error` if it is the error of the session's answer. */
struct reason session_reason(const struct session *session, enum pawl_error error);
/* Replaces the session's answer, so that an error is printed with its reason. Accepts NULL. */
void session_answer_take(struct session *session, struct pawl_answer *answer);
/* Print the error of the last call, as its exit code. */
enum exit_code session_fail(struct session *session, enum pawl_error error, const char *hint);
/* The same of a thing that is not there: in which namespace it was looked for, since a forgotten -n
 * is the usual mistake. */
enum exit_code session_missed(struct session *session);
/* The same, with advice on a more likely mistake first. advice may be NULL. */
enum exit_code session_missed_or(struct session *session, const char *advice);
/* A request id of our own, so that an unknown outcome can be told how to be tried again; "": there
 * is none. */
void request_draw(char text_out[37]);
/* Who types it, by the system's word, in the room that is given. */
const char *asker_name(char text_out[NAME_BYTES_MAX]);
/* Whoever follows something waits for what passes by itself, unless --timeout says for how long:
 * then true, and a while has passed. */
bool session_waits(const struct session *session, enum pawl_error error);
/* Asks the contacted node for the cluster version. Returns 0 if it does not answer. */
uint32_t session_cluster_version(const struct session *session);
/* The value of the answer. */
struct bytes session_value(const struct session *session);

/* Returns the stream for a warning that an error may follow. With -o json, programs parse all of
 * standard error after a failure, so the stream holds the text until warnings_flush. */
FILE *warning_stream(const struct arguments *arguments);
/* Prints the held warnings if the command has succeeded, and frees them. */
void warnings_flush(enum exit_code code);

/* Before what cannot be yet is asked again. */
void pause_ms(uint32_t ms);

/* Say what the last call came to: its error, or its answer, as JSON when that is wanted and through
 * print otherwise. print receives the wire's field names with standard values. */
enum exit_code session_answered(struct session *session, enum pawl_error error,
                                void (*print)(struct bytes answer));

/* The same of a page of a list: people are told when there are more. */
enum exit_code session_page(struct session *session, enum pawl_error error,
                            void (*print)(struct bytes answer));

typedef enum pawl_error (*ask_list)(struct pawl *pawl, const struct pawl_list *list,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag);

/* A whole command: ask for the list that the options name, and print the page. */
enum exit_code session_list(const struct arguments *arguments, ask_list ask,
                            void (*print)(struct bytes answer));

#endif
