#include "wire/seal.h"

#include <sodium.h>
#include <stdlib.h>

enum { VERSION = 1, VERSION_AT = 5, PLANE_AT = 6 };

static const uint8_t magic[] = {0xff, 'p', 'a', 'w', 'l'};

int preamble_read(const uint8_t preamble[PREAMBLE_BYTES])
{
    if (memcmp(preamble, magic, sizeof magic) != 0)
        return -1;
    return preamble[VERSION_AT] == VERSION ? preamble[PLANE_AT] : -2;
}

static void say(struct seal *seal)
{
    const size_t begin = seal->said.size;
    if (buffer_extend(&seal->said, RECORD_HEAD_BYTES) != NULL &&
        noise_write(&seal->handshake, (struct bytes){NULL, 0}, &seal->said))
        le16_put(seal->said.data + begin, (uint16_t)(seal->said.size - begin - RECORD_HEAD_BYTES));
    else
        seal->handshake.has_failed = true;
}

/* What comes before the handshake is part of it: both sides must have seen the same. */
static void begin(struct seal *seal, const struct wire_keys *keys,
                  const uint8_t preamble[PREAMBLE_BYTES], bool is_initiator)
{
    uint8_t prologue[PREAMBLE_BYTES + sizeof keys->prologue.byte];
    memcpy(prologue, preamble, PREAMBLE_BYTES);
    memcpy(prologue + PREAMBLE_BYTES, keys->prologue.byte, sizeof keys->prologue.byte);
    struct noise_begin begin = {.is_initiator = is_initiator,
                                .prologue = bytes_of(prologue, sizeof prologue),
                                .self = keys->self};
    randombytes_buf(begin.ephemeral.byte, sizeof begin.ephemeral.byte);
    noise_init(&seal->handshake, &begin);
    sodium_memzero(&begin, sizeof begin);
}

struct seal *seal_dial(const struct wire_keys *keys)
{
    uint8_t preamble[PREAMBLE_BYTES] = {[VERSION_AT] = VERSION, [PLANE_AT] = (uint8_t)keys->plane};
    struct seal *seal = calloc(1, sizeof *seal);
    if (seal == NULL)
        return NULL;
    memcpy(preamble, magic, sizeof magic);
    begin(seal, keys, preamble, true);
    buffer_append(&seal->said, preamble, sizeof preamble);
    say(seal);
    return seal;
}

struct seal *seal_accept(const struct wire_keys *keys, const uint8_t preamble[PREAMBLE_BYTES])
{
    struct seal *seal = calloc(1, sizeof *seal);
    if (seal != NULL)
        begin(seal, keys, preamble, false);
    return seal;
}

void seal_free(struct seal *seal)
{
    if (seal == NULL)
        return;
    buffer_done(&seal->heard);
    buffer_done(&seal->said);
    sodium_memzero(seal, sizeof *seal);
    free(seal);
}

/* Take the next message off what has come, when it is whole. */
static const char *hear(struct seal *seal, struct records *records)
{
    uint8_t *at = records->at + records->plain_bytes;
    const size_t size = records_next_bytes(records);
    if (records->sealed_bytes < RECORD_HEAD_BYTES)
        return NULL;
    if (size > GREETING_BYTES_MAX || size == RECORD_HEAD_BYTES)
        return "the remote side does not use pawl's protocol";
    if (records->sealed_bytes < size)
        return NULL;
    buffer_append(&seal->heard, at + RECORD_HEAD_BYTES, size - RECORD_HEAD_BYTES);
    records->sealed_bytes -= size;
    memmove(at, at + size, records->sealed_bytes);
    return NULL;
}

const char *seal_open(struct seal *seal, const struct record_port *port, struct records *records,
                      bool is_full)
{
    switch (seal->state) {
    case SEAL_HEARS:
        return hear(seal, records);
    case SEAL_COMPUTES:
        return NULL;
    case SEAL_MET:
        return is_full ? "unexpected data during the handshake" : NULL;
    case SEAL_READY:
        break;
    }
    return records_open(port, &seal->receive, records) ? NULL
                                                       : "received data failed authentication";
}

/* These messages carry nothing. */
static void read_heard(struct seal *seal)
{
    struct buffer payload = {0};
    if (seal->heard.is_failed ||
        !noise_read(&seal->handshake, buffer_bytes(&seal->heard), &payload) || payload.size > 0)
        seal->handshake.has_failed = true;
    buffer_done(&payload);
}

void seal_greet(struct seal *seal)
{
    const bool has_heard = seal->heard.size > 0;
    if (has_heard)
        read_heard(seal);
    buffer_reset(&seal->heard);
    if (noise_writes(&seal->handshake) && !(has_heard && seal->handshake.is_initiator))
        say(seal);
}

const char *seal_greeted(struct seal *seal)
{
    if (seal->handshake.has_failed)
        return "the remote side failed to authenticate";
    if (noise_is_over(&seal->handshake)) {
        noise_split(&seal->handshake, &seal->send, &seal->receive);
        seal->state = SEAL_READY;
    } else {
        seal->state = noise_writes(&seal->handshake) ? SEAL_MET : SEAL_HEARS;
    }
    return NULL;
}
