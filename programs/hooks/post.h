/* A complete HTTP request, and its answer. */
#ifndef PAWL_HOOKS_POST_H
#define PAWL_HOOKS_POST_H

#include <strings.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum { POST_HEADERS_MAX = 100 };

struct post_header {
    const char *name, *value;
};

struct post {
    struct bytes body;
    struct post_header headers[POST_HEADERS_MAX];
    size_t header_count;
    struct bytes query; /* what follows the ?, not decoded */
    bool may_wait;      /* for a result; false while many requests are being answered */
};

/* Returns the value of the first header of that name, ignoring case, or an empty view. */
static inline struct bytes post_header(const struct post *post, const char *name)
{
    for (size_t i = 0; i < post->header_count; i++)
        if (strcasecmp(post->headers[i].name, name) == 0)
            return bytes_string(post->headers[i].value);
    return bytes_of(NULL, 0);
}

enum verdict {
    VERDICT_ACCEPTED,   /* the cluster has acknowledged it */
    VERDICT_SKIPPED,    /* it needs no effect */
    VERDICT_UNVERIFIED, /* nothing proves that it is from the expected sender */
    VERDICT_REJECTED,   /* it is verified, but unusable */
    VERDICT_DEFERRED,   /* the sender has to repeat it */
    VERDICT_OVERSIZED,  /* it is too large to be verified */
    VERDICT_DOUBTFUL,   /* its rule has to be corrected, and the sender has to repeat it */
    VERDICT_COUNT,
};

struct reply {
    enum verdict verdict;
    unsigned status;
    const char *text; /* static, so that no sender learns anything about workflows */
};

#define COMPRESSION_PROBLEM "the body is compressed; send it without a Content-Encoding"

/* For a body that cannot be read. A proxy may have unpacked a readable one, and kept the header. */
static inline bool post_is_compressed(const struct post *post)
{
    const struct bytes coding = post_header(post, "content-encoding");

    return bytes_have_prefix(post->body, BYTES_LITERAL("\x1f\x8b")) ||
           (coding.size > 0 && strcasecmp((const char *)coding.data, "identity") != 0);
}

/* Asks the sender to repeat a request that has failed with this error. */
static inline struct reply reply_deferred(enum pawl_error error)
{
    return (struct reply){VERDICT_DEFERRED, error == PAWL_E_QUOTA ? 429 : 503, "retry later"};
}

#endif
