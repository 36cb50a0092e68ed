/* The state that all requests of a gateway share. */
#ifndef PAWL_GATEWAY_STATE_H
#define PAWL_GATEWAY_STATE_H

#include "programs/common/admin/ticket.h"
#include "programs/gateway/base/config.h"
#include "programs/gateway/base/queries.h"
#include "programs/gateway/callers/callers.h"
#include "programs/gateway/callers/jwts.h"
#include "programs/gateway/http/metrics.h"
#include "programs/gateway/http/request.h"
#include "proto/base/limits.h"
#include "proto/base/shares.h"
#include "runtime/log.h"

struct connection;
struct exchange;
struct file_store;
struct MHD_Daemon;
struct tls;

/* The check behind /readyz. */
struct readiness {
    struct pawl *probe; /* may be NULL unless a check is running */
    bool is_probing;
    uint64_t valid_until_ms;
    struct pawl_diag problem; /* its text is "" if the last check passed */
    LIST_OF(struct readiness_wait) waiting;
};

struct endpoint {
    request_handler handler;
    bool has_warned; /* of a field that its response schema does not know */
};

struct gateway {
    const struct config *config;
    struct loop loop;
    struct pawl_loop *pawl_loop;
    struct log log;
    struct api api;
    struct buffer published;    /* the document as JSON, once it has been requested */
    struct endpoint *endpoints; /* by the index of the operation */
    request_handler fallback;   /* for paths outside /v1 that have no operation */
    request_handler large_body; /* shrinks a body before its handler sees it */
    struct callers callers;
    struct metrics metrics;
    struct readiness readiness;
    struct query_queue statistics;
    struct sso sso;
    struct jwts jwts;
    struct file_store *file_store;

    uint8_t cookie_key[TICKET_KEY_BYTES];
    char cookie_name[32];
    uint64_t link_issued_after_ms; /* earlier login links are invalid */

    struct MHD_Daemon *daemon;
    struct watch daemon_watch;
    bool needs_run; /* the daemon has work that its descriptor does not show */
    struct tls *tls;
    LIST_OF(struct connection) handshakes; /* those that the library has yet to run come first */
    char url[NAME_BYTES_MAX + 32];
    bool is_loopback;
    uint32_t connection_count;
    struct shares shares;
    LIST_OF(struct connection) anonymous; /* the longest without a new request first */
    uint32_t anonymous_count;
    uint32_t file_count; /* being sent */
    LIST_OF(struct exchange) exchanges, spare_exchanges;
    uint32_t spare_exchange_count;
    bool is_stopping; /* /readyz fails */
    bool is_draining; /* long polls are answered, and connections are not kept alive */
};

#endif
