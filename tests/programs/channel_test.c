/* The connection between a gateway and the statistics reader, over a pair of sockets. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "programs/common/shell/channel.h"

#define KEY "0123456789abcdef0123456789abcdef"

enum { TIMEOUT_MS = 60000 };

struct wire {
    uint8_t data[256];
    size_t size;
};

static uint8_t key[CHANNEL_KEY_BYTES], other_key[CHANNEL_KEY_BYTES];

static enum pawl_error key_of(const char *text, uint8_t key_out[CHANNEL_KEY_BYTES])
{
    char path[] = "/tmp/pawl-key.XXXXXX";
    const int fd = mkstemp(path);
    dprintf(fd, "%s", text);
    close(fd);
    struct channel_key read = {.service = &channel_statistics, .path = path};
    const enum pawl_error error = channel_key_read(&read, NULL);
    memcpy(key_out, read.bytes, sizeof read.bytes);
    unlink(path);
    return error;
}

/* Returns the bytes that the channel sends for the text. */
static struct wire sent(struct channel *channel, const char *text)
{
    struct buffer content = {0};
    struct wire wire;
    int fds[2];
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
    channel->fd = fds[0];
    pack_text(&content, text);
    assert_int_equal(channel_send(channel, &content, TIMEOUT_MS), PAWL_OK);
    wire.size = (size_t)read(fds[1], wire.data, sizeof wire.data);
    close(fds[0]);
    close(fds[1]);
    buffer_done(&content);
    return wire;
}

static enum pawl_error received(struct channel *channel, struct wire wire, size_t size_max)
{
    struct buffer content = {0};
    int fds[2];
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
    assert_int_equal(write(fds[1], wire.data, wire.size), wire.size);
    close(fds[1]);
    channel->fd = fds[0];
    const enum pawl_error error = channel_receive(channel, size_max, TIMEOUT_MS, &content);
    close(fds[0]);
    buffer_done(&content);
    return error;
}

static void a_key_has_32_bytes_and_all_of_them_count(void **state)
{
    (void)state;
    assert_int_equal(key_of(&KEY[1], key), PAWL_E_INVALID);
    assert_int_equal(key_of(KEY, key), PAWL_OK);
    assert_int_equal(key_of(KEY "\r\n", other_key), PAWL_OK);
    assert_memory_equal(key, other_key, sizeof key);
    assert_int_equal(key_of("\xef\xbb\xbf" KEY "\r\n", other_key), PAWL_OK);
    assert_memory_equal(key, other_key, sizeof key);
    assert_int_equal(key_of(KEY "a", key), PAWL_OK);
    assert_int_equal(key_of(KEY "b", other_key), PAWL_OK);
    assert_memory_not_equal(key, other_key, sizeof key);
}

static void a_message_is_encrypted_and_authenticated(void **state)
{
    (void)state;
    assert_int_equal(key_of(KEY, key) | key_of(KEY "b", other_key), PAWL_OK);
    const struct wire query = sent(&(struct channel){.key = key}, "payroll");
    const struct wire again = sent(&(struct channel){.key = key}, "payroll");
    assert_null(memmem(query.data, query.size, "payroll", 7));
    assert_memory_not_equal(query.data + query.size - 8, again.data + again.size - 8, 8);
    assert_int_equal(received(&(struct channel){.key = key}, query, 8), PAWL_OK);
    assert_int_equal(received(&(struct channel){.key = key}, query, 7), PAWL_E_UNAUTHENTICATED);
    assert_int_equal(received(&(struct channel){.key = other_key}, query, 8),
                     PAWL_E_UNAUTHENTICATED);
    for (size_t i = 0; i < query.size; i++) {
        struct wire changed = query;
        changed.data[i] ^= 1;
        assert_int_not_equal(received(&(struct channel){.key = key}, changed, 99), PAWL_OK);
    }
}

static void a_reply_answers_only_its_own_query(void **state)
{
    struct channel gateway = {.key = key}, later = {.key = key}, reader = {.key = key};
    (void)state;
    assert_int_equal(key_of(KEY, key), PAWL_OK);
    const struct wire query = sent(&gateway, "query");
    (void)sent(&later, "query");
    assert_int_equal(received(&reader, query, 99), PAWL_OK);
    const struct wire reply = sent(&reader, "reply");
    assert_int_equal(received(&later, reply, 99), PAWL_E_UNAUTHENTICATED);
    assert_int_equal(received(&gateway, query, 99), PAWL_E_UNAUTHENTICATED);
    assert_int_equal(received(&gateway, reply, 99), PAWL_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_key_has_32_bytes_and_all_of_them_count),
                                       cmocka_unit_test(a_message_is_encrypted_and_authenticated),
                                       cmocka_unit_test(a_reply_answers_only_its_own_query)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
