/* The lines of a text file in UTF-8, whatever its encoding and its line ends. */
#ifndef PAWL_CONNECT_TABLE_LINES_H
#define PAWL_CONNECT_TABLE_LINES_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum { ROW_BYTES_MAX = 512 << 10, ENCODING_BYTES = 40 };

struct byte_source {
    /* Reads up to `capacity` bytes at `offset`. A size of 0 is the end. */
    enum pawl_error (*read)(void *user, uint64_t offset, void *data, size_t capacity,
                            size_t *size_out, struct pawl_diag *diag);
    void *user;
};

/* The start of a line. */
struct line_position {
    uint64_t offset;
    uint64_t count; /* of the lines before it */
};

/* Set the source, and call lines_begin or set the encoding. */
struct lines {
    const struct byte_source *source;
    char encoding[ENCODING_BYTES];

    struct line_position next;
    bool is_undecodable; /* the cause of the last error */

    struct buffer raw; /* a window on the file, which starts at raw_offset */
    uint64_t raw_offset;
    struct buffer decoded;
};

/* Rejects what is known not to be text. Sets the encoding to that of a byte order mark, which it
 * moves past; else to `encoding`, which may be NULL; else to that of the type; else to UTF-8. */
MUST_USE enum pawl_error lines_begin(struct lines *lines, const char *encoding,
                                     struct bytes media_type, struct pawl_diag *diag);
/* Returns the next line without its end, which lasts until the next call. Its `data` is NULL at the
 * end of the file. Returns PAWL_E_INVALID with the line's number, or an error of the source. */
MUST_USE enum pawl_error lines_next(struct lines *lines, struct bytes *line_out,
                                    struct pawl_diag *diag);
void lines_done(struct lines *lines);

#endif
