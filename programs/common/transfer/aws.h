/* AWS Signature Version 4. No I/O.
 *
 * libcurl can sign too, but that of Debian 12 neither sorts the query nor encodes the path as AWS
 * requires.
 */
#ifndef PAWL_TRANSFER_AWS_H
#define PAWL_TRANSFER_AWS_H

#include <time.h>

#include "proto/base/arena.h"
#include "proto/base/error.h"

#define AWS_UNSIGNED_PAYLOAD "UNSIGNED-PAYLOAD"

enum { AWS_ADDED_HEADERS_MAX = 5 };

struct aws_account {
    struct bytes region, service, access_key_id, secret_access_key;
    struct bytes session_token; /* empty: none */
};

struct aws_pair {
    const char *name, *value;
};

struct aws_request {
    const char *method, *url;
    const struct aws_pair *headers; /* with distinct names */
    size_t header_count;
    struct bytes body;
    const char *body_sha256; /* hexadecimal, or AWS_UNSIGNED_PAYLOAD; NULL: that of `body` */
};

struct aws_signature {
    const char *url; /* spelled as it was signed, and as it must be sent */
    struct aws_pair headers[AWS_ADDED_HEADERS_MAX]; /* to send in addition to the request's */
    size_t header_count;
};

/* Signs a request that is otherwise complete. The signature's strings are in the arena. Returns
 * PAWL_E_INVALID if the URL is malformed. */
MUST_USE enum pawl_error aws_sign(const struct aws_account *account,
                                  const struct aws_request *request, time_t now,
                                  struct arena *arena, struct aws_signature *signature_out);

#endif
