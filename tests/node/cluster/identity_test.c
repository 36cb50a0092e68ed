#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/cluster/identity.h"
#include "proto/messages/key_text.h"
#include "proto/messages/peer_messages.h"

struct fixture {
    char path[64];
    struct data_dir dir;
    struct arena arena;
};

static int setup(void **state)
{
    struct fixture *fixture = calloc(1, sizeof *fixture);
    snprintf(fixture->path, sizeof fixture->path, "/tmp/pawl-identity-XXXXXX");
    assert_non_null(mkdtemp(fixture->path));
    assert_int_equal(data_dir_open(fixture->path, &fixture->dir, NULL), PAWL_OK);
    *state = fixture;
    return 0;
}

static int teardown(void **state)
{
    struct fixture *fixture = *state;
    (void)unlinkat(fixture->dir.fd, "identity.json", 0);
    (void)unlinkat(fixture->dir.fd, "begun", 0);
    (void)unlinkat(fixture->dir.fd, "lock", 0);
    data_dir_close(&fixture->dir);
    arena_done(&fixture->arena);
    assert_int_equal(unlinkat(AT_FDCWD, fixture->path, AT_REMOVEDIR), 0);
    free(fixture);
    return 0;
}

static struct identity sample(void)
{
    struct identity identity = {
        .data = {{4, 5}}, .cluster = {{1, 2, 3}}, .node = 2, .member_count = 3, .voters_wanted = 3};
    static const char *const addresses[] = {"127.0.0.1:1", "127.0.0.1:3", "127.0.0.1:5"};
    static const uint8_t key[KEY_BYTES] = {8};
    identity.key = noise_keys_of(&(struct noise_key){{5}});
    identity.cluster_key = noise_keys_of(&(struct noise_key){{6}});
    for (size_t i = 0; i < 3; i++)
        identity.members[i] = (struct msg_member){.node = i + 1,
                                                  .name = BYTES_LITERAL("n"),
                                                  .peer_address = bytes_string(addresses[i]),
                                                  .client_address = BYTES_LITERAL("127.0.0.1:9"),
                                                  .key = bytes_of(key, sizeof key)};
    return identity;
}

/* The same cluster, the same node, the same members. */
static bool identity_equal(const struct identity *a, const struct identity *b)
{
    if (!id128_equal(a->cluster, b->cluster) || a->node != b->node ||
        a->member_count != b->member_count)
        return false;
    for (size_t i = 0; i < a->member_count; i++)
        if (a->members[i].node != b->members[i].node ||
            !bytes_equal(a->members[i].peer_address, b->members[i].peer_address))
            return false;
    return true;
}

static void test_identity_of_a_new_directory_is_not_found(void **state)
{
    struct fixture *fixture = *state;
    struct identity identity;
    assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &identity, NULL),
                     PAWL_E_NOT_FOUND);
}

static void test_identity_written_is_read_back_equal(void **state)
{
    struct fixture *fixture = *state;
    const struct identity written = sample();
    struct identity read;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, NULL), PAWL_OK);
    assert_true(identity_equal(&written, &read));
    assert_true(bytes_equal(read.members[2].client_address, BYTES_LITERAL("127.0.0.1:9")));
    assert_true(id128_equal(read.data, written.data));
    assert_memory_equal(&read.key, &written.key, sizeof read.key);
    assert_memory_equal(&read.cluster_key, &written.cluster_key, sizeof read.cluster_key);
    assert_true(bytes_equal(read.members[2].key, written.members[2].key));
    assert_true(bytes_equal(read.peer_address, BYTES_LITERAL("127.0.0.1:3"))); /* as a member */
    assert_false(read.has_begun);
}

static void test_identity_remembers_that_it_has_begun(void **state)
{
    struct fixture *fixture = *state;
    struct identity written = sample(), read;
    written.has_begun = true;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, NULL), PAWL_OK);
    assert_true(read.has_begun);
}

/* As releases wrote it whose nodes had no keys, and as a later one may. */
static void test_identity_of_other_formats_is_refused_with_the_way(void **state)
{
    static const char *const formats[] = {"1", "4", "6"};
    struct fixture *fixture = *state;
    struct identity read;
    struct pawl_diag diag;
    char text[80];
    for (size_t i = 0; i < 3; i++) {
        snprintf(text, sizeof text, "{\"check\":\"\",\"format\":\"pawl-identity-%s\"}", formats[i]);
        assert_int_equal(data_dir_write(&fixture->dir, "identity.json", bytes_string(text), NULL),
                         PAWL_OK);
        assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, &diag),
                         PAWL_E_VERSION);
        assert_non_null(strstr(diag.text, i < 2 ? "pawl backup restore" : "newer release"));
    }
}

static void test_identity_is_read_by_its_user_alone(void **state)
{
    struct fixture *fixture = *state;
    const struct identity written = sample();
    struct stat file;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    assert_int_equal(fstatat(fixture->dir.fd, "identity.json", &file, 0), 0);
    assert_int_equal(file.st_mode & 0777, 0600);
}

static void test_identity_of_a_cluster_with_newer_releases_is_refused(void **state)
{
    struct fixture *fixture = *state;
    struct identity written = sample(), read;
    struct pawl_diag diag;
    written.level = RELEASE_LEVEL;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, NULL), PAWL_OK);
    assert_int_equal(read.level, RELEASE_LEVEL);
    written.level = RELEASE_LEVEL + 1;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, &diag), PAWL_E_VERSION);
    assert_non_null(strstr(diag.text, "newer release"));
}

/* It is asked to join; then it is in. */
static void test_identity_without_a_cluster_and_of_who_has_joined(void **state)
{
    struct fixture *fixture = *state;
    struct identity written = {.data = {{4, 5}}}, read;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, NULL), PAWL_OK);
    assert_true(id128_equal(read.data, written.data));
    assert_true(id128_is_none(read.cluster));
    assert_false(read.has_begun);
    written.cluster = (struct id128){{1}};
    written.node = 4;
    written.peer_address = BYTES_LITERAL("127.0.0.1:7");
    written.voters_wanted = 3;
    written.contacts[written.contact_count++] = BYTES_LITERAL("127.0.0.1:1");
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, NULL), PAWL_OK);
    assert_int_equal(read.node, 4);
    assert_true(bytes_equal(read.peer_address, written.peer_address));
    assert_int_equal(read.member_count, 0);
    assert_true(bytes_equal(read.contacts[0], written.contacts[0]));
}

static void test_identity_cut_anywhere_is_corrupt_never_another_identity(void **state)
{
    struct fixture *fixture = *state;
    const struct identity written = sample();
    struct identity read;
    struct pawl_diag diag;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    int fd = openat(fixture->dir.fd, "identity.json", O_RDWR);
    const off_t size = lseek(fd, 0, SEEK_END);
    for (off_t cut = size - 2; cut >= 0; cut--) {
        assert_int_equal(ftruncate(fd, cut), 0);
        assert_int_equal(identity_read(&fixture->dir, &fixture->arena, &read, &diag),
                         PAWL_E_CORRUPT);
    }
    close(fd);
}

static void test_identity_with_any_bit_changed_is_corrupt(void **state)
{
    struct fixture *fixture = *state;
    const struct identity written = sample();
    struct identity read;
    struct pawl_diag diag;
    assert_int_equal(identity_write(&fixture->dir, &written, NULL), PAWL_OK);
    int fd = openat(fixture->dir.fd, "identity.json", O_RDWR);
    const off_t size = lseek(fd, 0, SEEK_END);
    for (off_t at = 0; at < size; at++)
        for (int bit = 0; bit < 8; bit++) {
            uint8_t byte;
            assert_int_equal(pread(fd, &byte, 1, at), 1);
            const uint8_t changed = (uint8_t)(byte ^ (1U << bit));
            assert_int_equal(pwrite(fd, &changed, 1, at), 1);
            const enum pawl_error error =
                identity_read(&fixture->dir, &fixture->arena, &read, &diag);
            /* The case of a hexadecimal digit says nothing. */
            assert_true(error == PAWL_E_CORRUPT || error == PAWL_E_VERSION ||
                        (error == PAWL_OK && bit == 5 && identity_equal(&written, &read)));
            assert_int_equal(pwrite(fd, &byte, 1, at), 1);
        }
    close(fd);
}

static void test_data_dir_remembers_that_it_has_begun(void **state)
{
    struct fixture *fixture = *state;
    assert_false(data_dir_has_begun(&fixture->dir));
    assert_int_equal(data_dir_begin(&fixture->dir, NULL), PAWL_OK);
    assert_int_equal(data_dir_begin(&fixture->dir, NULL), PAWL_OK);
    assert_true(data_dir_has_begun(&fixture->dir));
}

static void test_data_dir_is_used_when_anything_of_a_running_node_is_there(void **state)
{
    static const char *const files[] = {"begun", "log/segment-00000000000000000001",
                                        "store/data.mdb"};
    struct fixture *fixture = *state;
    assert_int_equal(mkdirat(fixture->dir.fd, "log", 0700), 0);
    assert_int_equal(mkdirat(fixture->dir.fd, "store", 0700), 0);
    for (size_t i = 0; i < 3; i++) {
        assert_false(data_dir_is_used(&fixture->dir));
        close(openat(fixture->dir.fd, files[i], O_CREAT | O_WRONLY, 0600));
        assert_true(data_dir_is_used(&fixture->dir));
        assert_int_equal(unlinkat(fixture->dir.fd, files[i], 0), 0);
    }
    assert_int_equal(unlinkat(fixture->dir.fd, "log", AT_REMOVEDIR), 0);
    assert_int_equal(unlinkat(fixture->dir.fd, "store", AT_REMOVEDIR), 0);
}

static void test_data_dir_opened_twice_is_locked(void **state)
{
    struct fixture *fixture = *state;
    struct data_dir other;
    struct pawl_diag diag;
    assert_int_equal(data_dir_open(fixture->path, &other, &diag), PAWL_E_LOCKED);
    assert_int_equal(unlinkat(fixture->dir.fd, "lock", 0), 0);
    assert_int_equal(data_dir_open(fixture->path, &other, &diag), PAWL_E_LOCKED);
}

static struct stat watched;
static bool is_watched_synced;

int __real_fsync(int fd);
int __wrap_fsync(int fd);
int __wrap_fsync(int fd)
{
    struct stat file;
    assert_int_equal(fstat(fd, &file), 0);
    is_watched_synced |= file.st_dev == watched.st_dev && file.st_ino == watched.st_ino;
    return __real_fsync(fd);
}

static void test_data_dir_is_durable_with_the_directories_above_it(void **state)
{
    struct fixture *fixture = *state;
    struct data_dir dir;
    char path[128];
    snprintf(path, sizeof path, "%s/data/node", fixture->path);
    assert_int_equal(mkdirat(fixture->dir.fd, "data", 0700), 0);

    static const char *const ancestors[] = {"data", "."};
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(fstatat(fixture->dir.fd, ancestors[i], &watched, 0), 0);
        is_watched_synced = false;
        assert_int_equal(data_dir_open(path, &dir, NULL), PAWL_OK);
        assert_true(is_watched_synced);
        data_dir_close(&dir);
    }

    assert_int_equal(unlinkat(fixture->dir.fd, "data/node/lock", 0), 0);
    assert_int_equal(rmdir(path), 0);
    assert_int_equal(unlinkat(fixture->dir.fd, "data", AT_REMOVEDIR), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_identity_of_a_new_directory_is_not_found, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_identity_written_is_read_back_equal, setup, teardown),
        cmocka_unit_test_setup_teardown(
            test_identity_cut_anywhere_is_corrupt_never_another_identity, setup, teardown),
        cmocka_unit_test_setup_teardown(test_identity_with_any_bit_changed_is_corrupt, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_data_dir_remembers_that_it_has_begun, setup, teardown),
        cmocka_unit_test_setup_teardown(test_identity_remembers_that_it_has_begun, setup, teardown),
        cmocka_unit_test_setup_teardown(test_identity_is_read_by_its_user_alone, setup, teardown),
        cmocka_unit_test_setup_teardown(test_identity_of_other_formats_is_refused_with_the_way,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_identity_of_a_cluster_with_newer_releases_is_refused,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_identity_without_a_cluster_and_of_who_has_joined,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(
            test_data_dir_is_used_when_anything_of_a_running_node_is_there, setup, teardown),
        cmocka_unit_test_setup_teardown(test_data_dir_opened_twice_is_locked, setup, teardown),
        cmocka_unit_test_setup_teardown(test_data_dir_is_durable_with_the_directories_above_it,
                                        setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
