/* A request and its response, with the parts that route handlers do not see. */
#ifndef PAWL_GATEWAY_EXCHANGE_H
#define PAWL_GATEWAY_EXCHANGE_H

#include <netinet/in.h>

#include "programs/gateway/callers/follow_token.h"
#include "programs/gateway/http/forward.h"
#include "programs/gateway/http/state.h"
#include "programs/gateway/openapi/input.h"
#include "proto/large/parcel.h"

struct MHD_Connection;

struct connection {
    struct gateway *gateway;
    struct MHD_Connection *handle;
    struct exchange *exchange; /* NULL between requests */
    struct watch hang_up;      /* libmicrohttpd does not watch a suspended connection */
    struct timer deadline;     /* runs whenever the client has to act */
    struct tls *tls;
    LIST_LINK(struct connection) link; /* in gateway->handshakes */
    bool is_in_handshake;
    char address[INET6_ADDRSTRLEN];
    bool is_suspended;
    bool is_dead;     /* the client has gone, or the gateway has given up on it */
    bool is_expiring; /* its token has expired, so sending the response extends no deadline */
    bool is_anonymous;
    LIST_LINK(struct connection) anonymous_link;
    struct share_claim share; /* of the credential that used it last */
};

enum phase {
    PHASE_HEAD,
    PHASE_BODY,
    PHASE_HANDLING,
    PHASE_STREAMING,
    PHASE_DONE, /* answered or abandoned */
};

struct reply_header {
    struct reply_header *next;
    const char *name, *value;
};

struct exchange {
    struct request request; /* first, for exchange_of */
    struct connection *connection;
    LIST_LINK(struct exchange) link;
    enum phase phase;
    uint64_t began_us;
    bool has_no_memory;
    request_handler on_end;

    /* As received */
    char method[16];
    struct bytes path, query; /* each is followed by a NUL */
    const char *client;       /* its address */
    struct buffer received;
    struct share_claim body_share;
    struct caller_use sender; /* verified before a large body is read */
    struct {
        bool is_streamed;   /* the handler runs before the body has arrived */
        bool is_incomplete; /* some of that body has yet to arrive */
        /* Takes each part, and then no bytes. After false, it resumes the connection to get that
         * part again. The body waits while this is NULL. */
        bool (*on_part)(struct request *request, struct bytes part);
    } upload;
    struct {
        bool is_body_allowed; /* the body may exceed BODY_BYTES_MAX; known only if it does */
        bool is_shrunk;
        bool is_response;
        struct parcel parcel; /* of the shrunk body */
    } large;
    struct route route;
    struct input input;
    const struct forward *forward; /* NULL unless a handler has passed the request on */
    struct {
        struct exchange *parent; /* outlives this exchange */
        uint32_t index;
        request_handler on_response; /* takes the response instead of the connection */
    } part;                          /* zero unless this is one of several calls in a request */

    /* The caller and the pending call */
    struct jwt_use jwt;
    struct caller_use use;
    struct {
        bool has_token; /* `use` is then the credential of the token's issuer */
        struct follow_grant grant;
        struct share_claim share;
    } follower;
    request_handler on_authenticated;
    struct pawl *scope, *previous_scope;
    struct pawl *node_handle;
    request_continuation continuation;
    struct call_options next_call;
    request_handler on_drain;

    /* The response */
    unsigned status;
    const char *code; /* of a problem */
    struct {
        reply_wrapper wrapper;
        void *user;
        unsigned status; /* of the reply in the envelope; 0 if there is none */
    } envelope;
    struct reply_header *headers;
    struct buffer out;
    size_t out_sent;          /* of a stream */
    request_handler on_empty; /* of a stream, until it has been called */
    bool is_stream_complete;
    bool has_file;
    struct share_claim response_share;
    struct {
        struct timer timer;
        size_t bytes;
        request_handler on_room;
    } deferred; /* by stream_defer */
};

static inline struct exchange *exchange_of(struct request *request)
{
    return (struct exchange *)request;
}

#endif
