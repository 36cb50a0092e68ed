/* Which nodes there are: the addresses of the options, and those the cluster names; and when
 * each may be dialled again. */
#ifndef PAWL_CLIENT_ADDRESSES_H
#define PAWL_CLIENT_ADDRESSES_H

#include "client/core/core.h"
#include "proto/base/limits.h"

enum { ADDRESSES_MAX = 32 };

struct address {
    uint8_t text[NAME_BYTES_MAX];
    size_t size;      /* 0: a free place */
    uint64_t node;    /* 0: not known which */
    bool is_seed;     /* from the options; never forgotten */
    bool is_fallback; /* remembered from an earlier handle, and held back while seeds may answer */
    uint32_t fail_count;
    uint64_t dial_at_ms; /* not before */
};

struct addresses {
    struct address at[ADDRESSES_MAX];
    uint32_t backoff_ms_max;
    bool is_socket;      /* a node's, and the only address: who has come by it can dial no other */
    uint64_t forward_to; /* as in struct client_options */
};

/* PAWL_E_INVALID: text is neither "host:port,host:port" nor the path of a socket. */
MUST_USE enum pawl_error addresses_init(struct addresses *addresses, struct bytes text,
                                        struct pawl_diag *diag);
/* Adds the valid addresses of "host:port,host:port". They are dialled when another address has
 * failed or takes long, or when the cluster confirms them. */
void addresses_add_fallbacks(struct addresses *addresses, struct bytes text, uint64_t now_ms);
struct bytes address_text(const struct address *address);
/* The place of this address, made if need be; ADDRESSES_MAX: no place, or none that can be dialled.
 */
size_t address_learn(struct addresses *addresses, struct bytes text, uint64_t node);
/* Forget what is neither a seed, nor in this list, nor linked. */
void addresses_keep(struct client_core *core, const struct list *members);
/* A dial, or the connection that it led to: the next pause is longer than the last. */
void address_failed(struct client_core *core, size_t address);
/* Its failures are forgotten. */
void address_worked(struct client_core *core, size_t address);

#endif
