/* Output: values as tables, lines or JSON; errors for people and for programs. */
#ifndef PAWL_CLI_PRINT_H
#define PAWL_CLI_PRINT_H

#include <stdio.h>

#include "client/pawl.h"
#include "programs/common/shell/command.h"
#include "proto/base/bytes.h"
#include "proto/base/reason.h"

bool wants_json(const struct arguments *arguments);
/* Returns whether --names or its variable confirms that the reader expects the standard names. */
bool states_standard_names(const struct arguments *arguments);
/* The handle's caller is the one whose names may have changed, also after the second call, which
 * must precede closing the handle. */
void names_follow(const struct pawl *pawl);
void names_unfollow(const struct pawl *pawl);
/* Warns once that the output had legacy names, unless the reader has confirmed the change. */
void names_warn(const struct arguments *arguments);
/* Returns an answer with the standard names, and warns a caller for whom that changes it. The
 * result points into `scratch`, which must be empty, and is empty if scratch->is_failed. */
struct bytes answer_named(const struct arguments *arguments, enum api_schema schema,
                          struct bytes answer, struct buffer *scratch);

/* An error on standard error; with -o json a problem object (RFC 9457). text NULL or "": that of
 * the list of errors; hint NULL: what the list advises. The exit code that goes with it. */
enum exit_code error_print(const struct arguments *arguments, enum pawl_error error,
                           const char *text, const char *hint);
/* The same, when more is known of what became of the request than the error says: "none",
 * "accepted" or "unknown". */
enum exit_code error_print_outcome(const struct arguments *arguments, enum pawl_error error,
                                   struct reason reason, const char *text, const char *hint,
                                   const char *outcome);
/* error_print for an error that can have a reason. */
enum exit_code error_print_reason(const struct arguments *arguments, enum pawl_error error,
                                  struct reason reason, const char *text, const char *hint);
enum exit_code exit_code_of(enum pawl_error error);

/* A value as one line of JSON. */
void json_print(struct bytes value);
/* A map as "key: value" lines; another value as JSON. */
void map_print(struct bytes value);
/* Prints an answer as one line of JSON, as answer_named returns it. */
void answer_json_print(const struct arguments *arguments, enum api_schema schema,
                       struct bytes answer);
/* Prints an answer as "key: value" lines, with standard names. */
void answer_map_print(enum api_schema schema, struct bytes answer);
/* Prints a hint to standard error. Accepts NULL. */
void hint_print(const char *hint);
/* Appends a value as compact JSON, except that a summary becomes a description such as
 * <array of 200,000 items, 46 MiB, ID 3fa9...>. That is no JSON, so it cannot be sent back. */
void described_json_write(struct bytes value, struct buffer *out);
/* Prints how to download the large members of an answer, if it has any. */
void download_hint_print(struct bytes answer);

/* A map without some of its pairs, appended to out; keys end with NULL. */
void map_without(struct bytes map, const char *const *keys, struct buffer *out);

struct column {
    const char *title; /* spaces at its end make the column wider */
    const char *key;   /* of each element; NULL: the keys that no column shows, as JSON */
};
/* An array of maps as a table; the columns end with a row without a title. */
void table_print(struct bytes array, const struct column *columns);
void table_write(FILE *file, struct bytes array, const struct column *columns);
/* The same without its titles: another page. */
void rows_print(struct bytes array, const struct column *columns);
/* What a map has at the key, as a table would show it. */
void field_print(FILE *file, struct bytes map, const char *key);
/* The texts in `problems` of a report, a line each. */
void problems_print(FILE *file, struct bytes report);
/* "1.5 MiB" */
enum { SIZE_TEXT_BYTES = 24 };
void size_write(uint64_t bytes, char text_out[SIZE_TEXT_BYTES]);
/* Text that came from outside, without what could steer a terminal. */
void text_print(FILE *file, struct bytes text);
/* The same, but keeps the lines and the indentation of a traceback. A bar marks each further line,
 * so that a worker's text cannot pass for a line of the command. */
void text_lines_print(FILE *file, struct bytes text);
/* The same of what json_write has made; it means what it meant. */
void json_text_print(FILE *file, struct bytes json);

#endif
