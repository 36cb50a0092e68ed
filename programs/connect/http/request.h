/* An HTTP request, as the arguments of `call: http` describe it. */
#ifndef PAWL_CONNECT_REQUEST_H
#define PAWL_CONNECT_REQUEST_H

#include "programs/connect/call/call.h"

/* A part of a multipart/form-data body. */
struct part {
    const char *name;
    const char *type; /* empty: plain text */
    struct bytes data;
    struct stream *stream; /* instead of `data`, or NULL */
    bool is_file;
    const char *filename; /* if it is a file */
};

struct download;
struct request;

/* The resource to which a request goes. */
struct named_service {
    const char *type;       /* "api.billing" */
    const char *url;        /* without a final slash */
    const char *classify;   /* a jq program; NULL: unset */
    bool has_error_if;      /* from which that program is compiled */
    bool is_slack;          /* and it has no `errorIf` */
    const char *key_header; /* the idempotency header that it honours; NULL: none */
    /* Completes the request before each transmission. */
    enum pawl_error (*credentials_add)(struct call *call, struct request *request, void *user);
    void *user;

    struct bytes token; /* of the latest request; empty: its login cannot be renewed */
    bool is_token_adopted;
    enum { TOKEN_ACCEPTED, TOKEN_REJECTED, TOKEN_REJECTED_WITHOUT_EFFECT } token_verdict;
};

struct request {
    struct named_service *service; /* NULL: the definition has the address and the login */
    const char *method;
    const char *uri;                /* with its query */
    struct bytes omitted_parameter; /* the name of one that is null or an empty list */
    struct bytes omitted_header;    /* the name of one that is null, in an OpenAPI operation */
    struct header *headers;
    size_t header_count, header_capacity;
    size_t own_count; /* the first of them are the definition's */
    bool has_body;
    bool embeds_files; /* never true of the requests for a step's login */
    struct bytes body;
    struct stream *stream;     /* instead of `body`, or NULL */
    const char *stream_sha256; /* in hexadecimal; NULL or empty: unknown */
    struct part *parts;        /* instead of `body` */
    size_t part_count, part_capacity;
    const char *user, *password;   /* NULL: none */
    struct bytes encoded_password; /* with the user, as basic authentication sends them */
    struct bytes token;            /* of the cache, which must drop it if it is rejected */
    bool is_digest;
    enum key_use key;          /* before the first transmission of this attempt */
    bool is_token_cached;      /* its access token is older than this call */
    bool is_token_adopted;     /* another connector has requested it */
    bool is_write;             /* it carries out the step, and counts towards call->effect */
    bool is_at_most_once;      /* it is never sent a second time */
    bool is_uninterruptible;   /* it runs to its end even if the step is cancelled */
    struct download *download; /* takes the body of a successful response, or NULL */
    uint64_t timeout_ms;       /* 0: the default of exchange.h */
    size_t response_bytes_max; /* 0: RESPONSE_BYTES_MAX */
    /* Optional. Returns true if it has taken the next chunk of the body, which is then not kept. */
    bool (*chunk_take)(void *user_data, const struct answer *answer, struct bytes chunk);
    /* Optional. Sees the body received so far, and returns true to end the response there. */
    bool (*is_enough)(void *user_data, const struct answer *answer, struct bytes body);
    void *user_data;
};

/* Returns true if `text` can be the name of a header or a method. */
bool is_token(struct bytes text);
/* Returns false if `text` has a control character other than a tab. */
bool is_one_line(struct bytes text);

/* Add one, unless the name is there. PAWL_E_EXPRESSION: it might be taken for more than one. */
MUST_USE enum pawl_error request_header(struct call *call, struct request *request,
                                        struct bytes name, struct bytes value, bool is_secret);
const struct header *request_find_header(const struct request *request, const char *name);
/* Sets the credentials of basic or digest authentication. */
MUST_USE enum pawl_error request_password(struct call *call, struct request *request,
                                          struct bytes user, struct bytes password, bool is_digest);
/* Adds a header that the definition specifies. */
MUST_USE enum pawl_error request_own_header(struct call *call, struct request *request,
                                            struct bytes name, struct bytes value);
/* Sets the method, in upper case. */
MUST_USE enum pawl_error request_method(struct call *call, struct request *request,
                                        struct bytes method);
/* Sets the URI to `endpoint` with `query` added. Fails the call if it is not an HTTP URL. */
MUST_USE enum pawl_error request_uri(struct call *call, struct request *request,
                                     struct bytes endpoint, struct bytes query);
/* Notes a query parameter that the step gives, in case the URI omits it. */
void request_note_parameter(struct request *request, struct bytes name, struct bytes value);
/* Fails the call if the path has a "." or ".." segment. The engine has resolved those that the
 * definition spells out, so such a segment comes from data and would select another resource.
 * An empty value in place of a segment fails the call or gets a warning. */
MUST_USE enum pawl_error request_path_check(struct call *call, const struct request *request);
/* Add the `headers` of `arguments`, or set the URI to `endpoint` with their `query`. */
MUST_USE enum pawl_error request_headers_read(struct call *call, struct bytes arguments,
                                              struct request *request);
MUST_USE enum pawl_error request_endpoint(struct call *call, struct request *request,
                                          struct bytes endpoint, struct bytes arguments);
/* From method, endpoint, headers and query; *authentication_out: empty, or the policy of the
 * endpoint. All of it lies in the call's arena. */
MUST_USE enum pawl_error request_read(struct call *call, struct bytes arguments,
                                      struct request *request_out,
                                      struct bytes *authentication_out);
/* Add what says which step asks: its idempotency key, and the run as the trace. */
MUST_USE enum pawl_error request_sign(struct call *call, struct request *request);
/* "https://example.com/pets/7", without what may be private in it. */
const char *request_place(struct call *call, const struct request *request);

#endif
