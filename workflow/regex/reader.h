/* Reader: the pattern's text, character by character, with the escapes that mean the same inside
 * and outside of brackets. */
#ifndef PAWL_WORKFLOW_REGEX_READER_H
#define PAWL_WORKFLOW_REGEX_READER_H

#include "workflow/regex/regex.h"
#include "workflow/regex/set.h"

struct reader {
    struct bytes text;
    uint32_t at;
    struct regex_budget *budget;
    enum pawl_error error;
    struct pawl_diag *diag;
};

/* Fail; always false. The name, if there is one, stands between the two parts of the message. */
bool reader_fail(struct reader *reader, const char *message);
bool reader_fail_name(struct reader *reader, const char *before, struct bytes name,
                      const char *after);

bool reader_charge(struct reader *reader, uint64_t steps);
/* Zeroed memory, paid for; NULL: the reader has failed. */
void *reader_alloc(struct reader *reader, size_t size);

static inline bool reader_is_at_end(const struct reader *reader)
{
    return reader->at == reader->text.size;
}
/* Whether this text stands next; the second goes past it then. */
bool reader_sees(const struct reader *reader, const char *text);
bool reader_takes(struct reader *reader, const char *text);
/* The next character; there must be one. */
uint32_t reader_next(struct reader *reader);
/* Decimal digits; false: none, or a number past `max`, which number_out is then. */
bool reader_number(struct reader *reader, uint32_t max, uint32_t *number_out);
/* Up to the next `end`, which is taken too. False: there is none within size_max bytes. */
bool reader_until(struct reader *reader, const char *end, size_t size_max, struct bytes *taken_out);

/* What stands behind a backslash as a class: \w, \P{Lu}. is_class_out: whether it is one; nothing
 * is taken otherwise. */
bool reader_escaped_class(struct reader *reader, struct set_item *class_out, bool *is_class_out);
/* What stands behind a backslash as one character: \n, \x{e9}, \. */
bool reader_escaped_code(struct reader *reader, uint32_t *code_out);

#endif
