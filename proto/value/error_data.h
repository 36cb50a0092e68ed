/* What an error can carry beside the members of RFC 9457. */
#ifndef PAWL_PROTO_VALUE_ERROR_DATA_H
#define PAWL_PROTO_VALUE_ERROR_DATA_H

#include "proto/value/value.h"

enum {
    ERROR_DATA_BYTES_MAX = 16 << 10,
    ERROR_DATA_DEPTH_MAX = 32, /* which leaves room for the turn or the event around the error */
    ERROR_MESSAGE_BYTES_MAX = 2048,
};

struct error_data {
    struct bytes value; /* empty: none */
    bool is_omitted;    /* there was data, but it did not fit */
};

/* Returns whether the bytes are one value within the limits. */
bool error_data_fits(struct bytes value);
/* Omits a value that does not fit, because losing the error would be worse. Null is no data. */
struct error_data error_data_of(struct bytes value, bool is_omitted);

/* These read and append the members `data` and `dataOmitted` of a map. */
struct error_data error_data_unpack(struct bytes map);
void error_data_pack(struct buffer *out, struct error_data data);

#endif
