/* Noise_XX_25519_ChaChaPoly_BLAKE2b: two sides that meet on a wire end with keys that only they
 * have, and each knows the other's static key.
 *
 * 1. Functions from state and bytes to bytes. Keys and randomness come from the caller; nothing
 *    here reads a clock, a socket or the system's entropy.
 * 2. Three messages: the initiator's, the responder's, the initiator's. The responder shows its
 *    static key to whoever speaks first; the initiator shows its own, and what the third message
 *    says, only to whom the second one has proved to be.
 * 3. What fails once stays failed: no further message is written or read.
 *
 * Source: The Noise Protocol Framework, revision 34; sections named below. Primitives: libsodium.
 */
#ifndef PAWL_WIRE_NOISE_NOISE_H
#define PAWL_WIRE_NOISE_NOISE_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum {
    NOISE_KEY_BYTES = 32,
    NOISE_HASH_BYTES = 64,
    NOISE_TAG_BYTES = 16,
    NOISE_NONCE_BYTES = 12,
    NOISE_MESSAGE_BYTES_MAX = 65535,
    /* What the three messages have beside their payloads. */
    NOISE_FIRST_BYTES = NOISE_KEY_BYTES,
    NOISE_SECOND_BYTES = 2 * NOISE_KEY_BYTES + 2 * NOISE_TAG_BYTES,
    NOISE_THIRD_BYTES = NOISE_KEY_BYTES + 2 * NOISE_TAG_BYTES,
};

struct noise_key {
    uint8_t byte[NOISE_KEY_BYTES];
};

struct noise_keys {
    struct noise_key secret, open; /* `open` is what others may know */
};
/* From 32 random bytes. */
struct noise_keys noise_keys_of(const struct noise_key *secret);

/* One direction of a connection, or of a handshake. */
struct noise_cipher {
    struct noise_key key;
    uint64_t nonce; /* of the next message */
};

/* Of the next message, which must be sealed or opened with it. */
void noise_take_nonce(struct noise_cipher *cipher, uint8_t out[NOISE_NONCE_BYTES]);
/* out has room for size + NOISE_TAG_BYTES; plain may be out itself. */
void noise_seal(struct noise_cipher *cipher, struct bytes associated, struct bytes plain,
                uint8_t *out);
/* out has room for sealed.size - NOISE_TAG_BYTES; sealed may be out itself. False: it is not what
 * the other side has sealed next; out is undefined. */
MUST_USE bool noise_open(struct noise_cipher *cipher, struct bytes associated, struct bytes sealed,
                         uint8_t *out);

struct noise_handshake {
    bool is_initiator, has_failed;
    uint8_t message_count; /* written and read */
    struct noise_keys self, ephemeral;
    struct noise_key peer, peer_ephemeral;
    struct noise_cipher cipher;
    bool has_key;
    uint8_t chaining_key[NOISE_HASH_BYTES], hash[NOISE_HASH_BYTES];
};

struct noise_begin {
    bool is_initiator;
    struct bytes prologue;      /* both sides must have the same */
    struct noise_keys self;     /* known to the other side in the end */
    struct noise_key ephemeral; /* 32 random bytes, for this handshake alone */
};

void noise_init(struct noise_handshake *handshake, const struct noise_begin *begin);
/* It is this side's turn to write. */
bool noise_writes(const struct noise_handshake *handshake);
/* Append the next message, which carries the payload. False: it has failed, or out has. */
MUST_USE bool noise_write(struct noise_handshake *handshake, struct bytes payload,
                          struct buffer *out);
/* Take the next message and append what it carries. False: not from who began this handshake with
 * the same prologue, or changed on its way. */
MUST_USE bool noise_read(struct noise_handshake *handshake, struct bytes message,
                         struct buffer *payload_out);
/* All three messages have gone their way: `peer` has proved to hold its key. */
bool noise_is_over(const struct noise_handshake *handshake);
/* The keys of what this side sends and receives from now on; the handshake forgets its secrets. */
void noise_split(struct noise_handshake *handshake, struct noise_cipher *send_out,
                 struct noise_cipher *receive_out);

#endif
