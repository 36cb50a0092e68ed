/* Reads the parts of one value by path and type, for a task's arguments and for an answer. */
#ifndef PAWL_CLIENT_READER_H
#define PAWL_CLIENT_READER_H

#include "client/pawl.h"
#include "client/values/path.h"
#include "proto/base/arena.h"

/* Set `value` and `noun`, and zero the rest. */
struct path_reader {
    struct bytes value; /* borrowed; empty: null */
    const char *noun;   /* of a part, in messages */
    struct path_cache cache;
    struct arena strings;
    enum pawl_error error; /* of the first part that could not be read */
    struct pawl_diag diag;
};

struct path_part {
    struct path_reader *reader;
    enum pawl_error error; /* the path is malformed, or there is no memory */
    struct path_match match;
    struct value_head head; /* VALUE_NULL if it is missing */
};

void path_reader_done(struct path_reader *reader);

/* `reader` is NULL if there was no memory for it. */
void path_part_find(struct path_reader *reader, const char *path, va_list *placeholders,
                    struct path_part *part);

/* For a variadic function whose last parameter is `path`. va_start cannot move into a function. */
#define PATH_PART_FIND(reader, path, part)                                                         \
    do {                                                                                           \
        va_list placeholders;                                                                      \
        va_start(placeholders, path);                                                              \
        path_part_find(reader, path, &placeholders, part);                                         \
        va_end(placeholders);                                                                      \
    } while (0)

/* Each converts a part as pawl_client.h describes. The reader keeps the first error. */
enum pawl_type path_part_type(const struct path_part *part);
MUST_USE enum pawl_error path_part_string(const struct path_part *part, const char **value_out);
MUST_USE enum pawl_error path_part_int(const struct path_part *part, int64_t *value_out);
MUST_USE enum pawl_error path_part_double(const struct path_part *part, double *value_out);
MUST_USE enum pawl_error path_part_bool(const struct path_part *part, bool *value_out);
MUST_USE enum pawl_error path_part_length(const struct path_part *part, size_t *length_out);
MUST_USE enum pawl_error path_part_json(const struct path_part *part, const char **json_out);

#endif
