/* The protocol between a gateway and the statistics reader: one query and one reply on a TCP
 * connection, each a msgpack map.
 *
 * A message is its size, a random nonce, and the content, encrypted and authenticated with
 * XChaCha20-Poly1305 under a key that both sides have. A reply also authenticates the nonce of its
 * query. The reader closes a connection without a reply unless the query has the key. The gateway
 * checks the caller's permission, and the caller's token never reaches the reader.
 */
#ifndef PAWL_SHELL_STATS_CHANNEL_H
#define PAWL_SHELL_STATS_CHANNEL_H

#include "proto/value/value.h"

enum { STATS_KEY_BYTES = 32, STATS_NONCE_BYTES = 24, STATS_QUERY_BYTES_MAX = 16 << 10 };

struct stats_channel {
    int fd;
    const uint8_t *key;
    uint8_t last_nonce[STATS_NONCE_BYTES]; /* zero before the first message */
};

/* Derives the key from a file. Returns PAWL_E_INVALID if it is unreadable or too short. */
MUST_USE enum pawl_error stats_key_read(const char *path, uint8_t key_out[STATS_KEY_BYTES],
                                        struct pawl_diag *diag);
/* Reads a key that may have been rotated. Keeps `key` unless the path is a file with a key. */
void stats_key_refresh(const char *path, uint8_t key[STATS_KEY_BYTES]);
/* Returns the cluster's public key in a result of pawl_connection_public. */
struct bytes stats_cluster_key(const char *connection);

/* These calls block for at most timeout_ms. They return PAWL_E_TIMEOUT, PAWL_E_NETWORK if the
 * connection ends, and PAWL_E_UNAUTHENTICATED for a message without the key. */
enum pawl_error stats_send(struct stats_channel *channel, const struct buffer *content,
                           uint32_t timeout_ms);
MUST_USE enum pawl_error stats_receive(struct stats_channel *channel, size_t size_max,
                                       uint32_t timeout_ms, struct buffer *content_out);

/* The gateway's side: connects, sends the query and receives the reply. Any failure is
 * PAWL_E_NOT_READY with its cause. */
MUST_USE enum pawl_error stats_ask(const char *address, const uint8_t key[STATS_KEY_BYTES],
                                   const struct buffer *query, uint32_t timeout_ms,
                                   struct buffer *reply_out, struct pawl_diag *diag);

#endif
