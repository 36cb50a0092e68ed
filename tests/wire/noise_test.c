#include "wire/noise/noise.h"

#include <setjmp.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "node/host/records_openssl.h"
#include "proto/text/json.h"

enum { MESSAGES = 3, TEXT_BYTES = 256 };

static const struct bytes nothing;
static struct record_port *openssl;

/* ---- published vectors ---- */

static void read_file(const char *path, struct buffer *content)
{
    uint8_t piece[4096];
    FILE *file = fopen(path, "rb");
    assert_non_null(file);
    for (size_t size; (size = fread(piece, 1, sizeof piece, file)) > 0;)
        buffer_append(content, piece, size);
    fclose(file);
}

/* What a map has under a name, from hexadecimal digits. */
static struct bytes hex(struct bytes map, const char *name, uint8_t out[TEXT_BYTES])
{
    const struct bytes text = value_map_string(map, bytes_string(name));
    size_t size;
    assert_true(text.size > 0);
    assert_int_equal(
        sodium_hex2bin(out, TEXT_BYTES, (const char *)text.data, text.size, NULL, &size, NULL), 0);
    return bytes_of(out, size);
}

static struct noise_key key_of(struct bytes map, const char *name)
{
    uint8_t room[TEXT_BYTES];
    struct noise_key key;
    const struct bytes bytes = hex(map, name, room);
    assert_int_equal(bytes.size, sizeof key);
    memcpy(key.byte, bytes.data, sizeof key);
    return key;
}

static void begin_vector(struct bytes vector, bool is_initiator, struct noise_handshake *side)
{
    uint8_t room[TEXT_BYTES];
    const struct noise_key secret = key_of(vector, is_initiator ? "init_static" : "resp_static");
    const struct noise_begin begin = {
        .is_initiator = is_initiator,
        .prologue = hex(vector, is_initiator ? "init_prologue" : "resp_prologue", room),
        .self = noise_keys_of(&secret),
        .ephemeral = key_of(vector, is_initiator ? "init_ephemeral" : "resp_ephemeral")};
    noise_init(side, &begin);
}

static void check_handshake(struct noise_handshake *writer, struct noise_handshake *reader,
                            struct bytes payload, struct bytes expected)
{
    struct buffer message = {0}, taken = {0};
    assert_true(noise_writes(writer));
    assert_false(noise_writes(reader));
    assert_true(noise_write(writer, payload, &message));
    assert_true(bytes_equal(buffer_bytes(&message), expected));
    assert_true(noise_read(reader, buffer_bytes(&message), &taken));
    assert_true(bytes_equal(buffer_bytes(&taken), payload));
    buffer_done(&message);
    buffer_done(&taken);
}

/* By both libraries that seal records. */
static void check_sealed(struct noise_cipher *send, struct noise_cipher *receive,
                         struct bytes payload, struct bytes expected)
{
    const struct record_port *const ports[] = {&records_sodium, openssl};
    const struct noise_cipher before[] = {*send, *receive};
    uint8_t text[TEXT_BYTES];
    assert_int_equal(expected.size, payload.size + NOISE_TAG_BYTES);
    for (size_t i = 0; i < 2; i++) {
        *send = before[0];
        *receive = before[1];
        ports[i]->seal(ports[i]->self, send, payload, text);
        assert_memory_equal(text, expected.data, expected.size);
        assert_true(ports[i]->open(ports[i]->self, receive, bytes_of(text, expected.size), text));
        assert_memory_equal(text, payload.data, payload.size);
    }
}

/* The initiator writes the messages of even numbers, also after the handshake. */
static size_t check_vector(struct bytes vector)
{
    struct noise_handshake sides[2];
    struct noise_cipher send[2], receive[2];
    struct bytes messages, message;
    struct value_head head;
    uint8_t payload_room[TEXT_BYTES], expected_room[TEXT_BYTES], hash[TEXT_BYTES];
    begin_vector(vector, true, &sides[0]);
    begin_vector(vector, false, &sides[1]);
    assert_true(value_map_get(vector, BYTES_LITERAL("messages"), &messages));
    struct value_cursor cursor = value_cursor_of(messages);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    for (size_t i = 0; i < head.count; i++) {
        assert_int_equal(value_take(&cursor, &message), PAWL_OK);
        const struct bytes payload = hex(message, "payload", payload_room);
        const struct bytes expected = hex(message, "ciphertext", expected_room);
        const size_t writer = i % 2, reader = 1 - writer;
        if (i < MESSAGES)
            check_handshake(&sides[writer], &sides[reader], payload, expected);
        else
            check_sealed(&send[writer], &receive[reader], payload, expected);
        for (size_t k = 0; i == MESSAGES - 1 && k < 2; k++) {
            assert_true(noise_is_over(&sides[k]));
            assert_true(bytes_equal(bytes_of(sides[k].hash, NOISE_HASH_BYTES),
                                    hex(vector, "handshake_hash", hash)));
            noise_split(&sides[k], &send[k], &receive[k]);
        }
    }
    return head.count;
}

static void test_published_vectors_agree(void **state)
{
    (void)state;
    struct buffer text = {0}, value = {0};
    struct bytes vectors, vector;
    struct value_head head;
    read_file("tests/vectors/noise/xx-25519-chachapoly-blake2b.json", &text);
    assert_int_equal(json_read(buffer_bytes(&text), NULL, &value, NULL), PAWL_OK);
    assert_true(value_map_get(buffer_bytes(&value), BYTES_LITERAL("vectors"), &vectors));
    struct value_cursor cursor = value_cursor_of(vectors);
    assert_int_equal(value_next(&cursor, &head), PAWL_OK);
    assert_true(head.count > 0);
    for (size_t i = 0; i < head.count; i++) {
        assert_int_equal(value_take(&cursor, &vector), PAWL_OK);
        assert_true(check_vector(vector) > MESSAGES);
    }
    buffer_done(&text);
    buffer_done(&value);
}

/* ---- two sides ---- */

static struct noise_key secret_of(uint8_t number)
{
    struct noise_key key;
    memset(key.byte, number, sizeof key.byte);
    return key;
}

static void begin_pair(struct noise_handshake sides[2], struct bytes prologue)
{
    for (uint8_t i = 0; i < 2; i++) {
        const struct noise_key secret = secret_of((uint8_t)(1 + i));
        const struct noise_begin begin = {.is_initiator = i == 0,
                                          .prologue = i == 0 ? BYTES_LITERAL("cluster") : prologue,
                                          .self = noise_keys_of(&secret),
                                          .ephemeral = secret_of((uint8_t)(3 + i))};
        noise_init(&sides[i], &begin);
    }
}

struct change {
    size_t message, place; /* this byte of this message is changed */
};

/* Messages go to and fro until one is refused; their number. */
static size_t talk(struct noise_handshake sides[2], const struct change *change, size_t *size_out)
{
    size_t i = 0;
    for (bool is_taken = true; i < MESSAGES && is_taken; i += is_taken) {
        struct buffer message = {0}, taken = {0};
        assert_true(noise_write(&sides[i % 2], BYTES_LITERAL("payload"), &message));
        if (change != NULL && change->message == i)
            message.data[change->place] ^= 0x40;
        if (size_out != NULL)
            size_out[i] = message.size;
        is_taken = noise_read(&sides[1 - i % 2], buffer_bytes(&message), &taken);
        assert_true(is_taken || sides[1 - i % 2].has_failed);
        buffer_done(&message);
        buffer_done(&taken);
    }
    return i;
}

static void test_each_side_knows_the_others_key(void **state)
{
    (void)state;
    struct noise_handshake sides[2];
    size_t sizes[MESSAGES];
    begin_pair(sides, BYTES_LITERAL("cluster"));
    assert_int_equal(talk(sides, NULL, sizes), MESSAGES);
    for (size_t i = 0; i < 2; i++) {
        const struct noise_key secret = secret_of((uint8_t)(2 - i));
        const struct noise_keys other = noise_keys_of(&secret);
        assert_memory_equal(sides[i].peer.byte, other.open.byte, NOISE_KEY_BYTES);
    }
    assert_int_equal(sizes[0], NOISE_FIRST_BYTES + 7);
    assert_int_equal(sizes[1], NOISE_SECOND_BYTES + 7);
    assert_int_equal(sizes[2], NOISE_THIRD_BYTES + 7);
}

/* Who changes the first message is found out by the second, which is sealed over it. */
static void test_no_byte_of_a_handshake_can_be_changed(void **state)
{
    (void)state;
    struct noise_handshake sides[2];
    size_t sizes[MESSAGES];
    begin_pair(sides, BYTES_LITERAL("cluster"));
    assert_int_equal(talk(sides, NULL, sizes), MESSAGES);
    for (size_t message = 0; message < MESSAGES; message++)
        for (size_t place = 0; place < sizes[message]; place++) {
            begin_pair(sides, BYTES_LITERAL("cluster"));
            const struct change change = {message, place};
            assert_int_equal(talk(sides, &change, NULL), message == 0 ? 1 : message);
        }
}

static void test_another_prologue_is_refused(void **state)
{
    (void)state;
    struct noise_handshake sides[2];
    begin_pair(sides, BYTES_LITERAL("another"));
    assert_int_equal(talk(sides, NULL, NULL), 1);
}

/* Keys of which every product is zero: they would make secrets that anybody knows. All points of
 * small order, and other ways to write them. Source: https://cr.yp.to/ecdh.html, "How do I validate
 * Curve25519 public keys?" */
static const char *const keys_without_a_secret[] = {
    "0000000000000000000000000000000000000000000000000000000000000000",
    "0100000000000000000000000000000000000000000000000000000000000000",
    "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
    "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
    "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
    "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
    "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
    "0000000000000000000000000000000000000000000000000000000000000080",
    "0100000000000000000000000000000000000000000000000000000000000080",
    "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b880",
    "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f11d7",
    "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
    "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
    "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
};

static struct noise_key key_without_a_secret(size_t number)
{
    struct noise_key key;
    const char *text = keys_without_a_secret[number];
    assert_int_equal(
        sodium_hex2bin(key.byte, sizeof key.byte, text, strlen(text), NULL, NULL, NULL), 0);
    return key;
}

enum { KEYS_WITHOUT_A_SECRET = sizeof keys_without_a_secret / sizeof keys_without_a_secret[0] };

static void test_a_first_key_without_a_secret_is_refused(void **state)
{
    (void)state;
    for (size_t i = 0; i < KEYS_WITHOUT_A_SECRET; i++) {
        struct noise_handshake sides[2];
        struct buffer taken = {0}, message = {0};
        const struct noise_key key = key_without_a_secret(i);
        begin_pair(sides, BYTES_LITERAL("cluster"));
        assert_true(noise_read(&sides[1], bytes_of(key.byte, sizeof key.byte), &taken));
        assert_false(noise_write(&sides[1], nothing, &message));
        assert_false(noise_writes(&sides[1]));
        buffer_done(&taken);
        buffer_done(&message);
    }
}

/* Whoever would show such a key as his own, to be everybody and nobody. */
static void test_a_static_key_without_a_secret_is_refused(void **state)
{
    (void)state;
    for (size_t i = 0; i < KEYS_WITHOUT_A_SECRET; i++)
        for (size_t liar = 0; liar < 2; liar++) {
            struct noise_handshake sides[2];
            begin_pair(sides, BYTES_LITERAL("cluster"));
            sides[liar].self.open = key_without_a_secret(i);
            assert_int_equal(talk(sides, NULL, NULL), liar == 0 ? 2 : 1);
        }
}

static void test_a_short_message_is_refused(void **state)
{
    (void)state;
    for (size_t size = 0; size < NOISE_SECOND_BYTES; size++) {
        struct noise_handshake sides[2];
        struct buffer first = {0}, second = {0}, taken = {0};
        begin_pair(sides, BYTES_LITERAL("cluster"));
        assert_true(noise_write(&sides[0], nothing, &first));
        assert_true(noise_read(&sides[1], buffer_bytes(&first), &taken));
        assert_true(noise_write(&sides[1], nothing, &second));
        assert_int_equal(second.size, NOISE_SECOND_BYTES);
        assert_false(noise_read(&sides[0], bytes_of(second.data, size), &taken));
        buffer_done(&first);
        buffer_done(&second);
        buffer_done(&taken);
    }
}

static void test_what_is_sealed_opens_once_and_in_order(void **state)
{
    (void)state;
    struct noise_handshake sides[2];
    struct noise_cipher send[2], receive[2];
    uint8_t first[8 + NOISE_TAG_BYTES], second[8 + NOISE_TAG_BYTES], out[8];
    begin_pair(sides, BYTES_LITERAL("cluster"));
    assert_int_equal(talk(sides, NULL, NULL), MESSAGES);
    for (size_t i = 0; i < 2; i++)
        noise_split(&sides[i], &send[i], &receive[i]);
    noise_seal(&send[0], nothing, BYTES_LITERAL("first..."), first);
    noise_seal(&send[0], nothing, BYTES_LITERAL("second.."), second);
    struct noise_cipher early = receive[1], back = receive[0];
    assert_false(noise_open(&early, nothing, bytes_of(second, sizeof second), out));
    assert_false(noise_open(&back, nothing, bytes_of(first, sizeof first), out));
    assert_true(noise_open(&receive[1], nothing, bytes_of(first, sizeof first), out));
    assert_memory_equal(out, "first...", 8);
    struct noise_cipher again = receive[1];
    assert_false(noise_open(&again, nothing, bytes_of(first, sizeof first), out));
    assert_true(noise_open(&receive[1], nothing, bytes_of(second, sizeof second), out));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_published_vectors_agree),
        cmocka_unit_test(test_each_side_knows_the_others_key),
        cmocka_unit_test(test_no_byte_of_a_handshake_can_be_changed),
        cmocka_unit_test(test_another_prologue_is_refused),
        cmocka_unit_test(test_a_first_key_without_a_secret_is_refused),
        cmocka_unit_test(test_a_static_key_without_a_secret_is_refused),
        cmocka_unit_test(test_a_short_message_is_refused),
        cmocka_unit_test(test_what_is_sealed_opens_once_and_in_order),
    };
    openssl = records_openssl_new();
    if (sodium_init() < 0 || openssl == NULL)
        return 1;
    const int failed_count = cmocka_run_group_tests(tests, NULL, NULL);
    records_openssl_free(openssl);
    return failed_count;
}
