/* Pages of an open store are overwritten. A read may fail or crash, but must not report a stored
 * row as absent. */
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/store/lmdb/rows_lmdb.h"
#include "tests/node/store/scratch.h"

enum { ROWS = 200, KEY_BYTES = 16, PAGE_BYTES = 4096, META_PAGES = 2, PATTERNS = 12 };
enum verdict { NOTHING_DENIED, ROW_DENIED, NOT_RUN };

struct fixture {
    struct scratch scratch;
    int file;
    off_t size;
};

static struct bytes key_of(size_t i, char text[KEY_BYTES])
{
    return bytes_of(text, (size_t)snprintf(text, KEY_BYTES, "order-%06zu", i));
}

static enum pawl_error store_open(const struct fixture *fixture, struct rows_lmdb **store_out)
{
    const struct rows_lmdb_options options = {.path = fixture->scratch.path,
                                              .map_bytes = (uint64_t)1 << 24,
                                              .partition_count = 1,
                                              .sum_key = {"a cluster"}};
    return rows_lmdb_open(&options, store_out, NULL);
}

static void fixture_make(struct fixture *fixture)
{
    char keys[ROWS][KEY_BYTES], path[256];
    struct row_write writes[ROWS];
    const struct rows_mark mark = {.index = 1, .term = 1};
    struct rows_lmdb *store;
    struct stat status;
    scratch_make(&fixture->scratch);
    assert_int_equal(store_open(fixture, &store), PAWL_OK);
    for (size_t i = 0; i < ROWS; i++)
        writes[i] = (struct row_write){
            .table = TABLE_VALUE, .key = key_of(i, keys[i]), .value = BYTES_LITERAL("a value")};
    const struct rows_port rows = rows_lmdb_port(store);
    assert_int_equal(rows.flush(rows.self, 0, &mark, writes, ROWS, NULL), PAWL_OK);
    rows_lmdb_close(store);
    snprintf(path, sizeof path, "%s/data.mdb", fixture->scratch.path);
    fixture->file = open(path, O_RDWR);
    assert_true(fixture->file >= 0);
    assert_int_equal(fstat(fixture->file, &status), 0);
    fixture->size = status.st_size;
}

static void fixture_remove(struct fixture *fixture)
{
    close(fixture->file);
    scratch_remove(&fixture->scratch);
}

static bool denies_a_row(const struct rows_port *rows, struct rows_snapshot *snapshot)
{
    char text[KEY_BYTES];
    struct bytes value;
    const struct bytes all = {.size = 0};
    for (size_t i = 0; i < ROWS; i++)
        if (rows->get(rows->self, snapshot, TABLE_VALUE, key_of(i, text), &value) ==
            PAWL_E_NOT_FOUND)
            return true;
    for (int is_backward = 0; is_backward < 2; is_backward++) {
        struct row row;
        size_t count = 0;
        const enum pawl_error error =
            rows->scan(rows->self, snapshot, TABLE_VALUE, all, all, is_backward, 1, &row, &count);
        if (error == PAWL_OK && count == 0)
            return true;
    }
    return false;
}

/* Reads from a snapshot that is older than the corruption, and from one that is newer. */
static enum verdict read_corrupted(const struct fixture *fixture, off_t offset, const uint8_t *page)
{
    struct rows_lmdb *store;
    struct rows_snapshot *older, *newer;
    if (store_open(fixture, &store) != PAWL_OK)
        return NOT_RUN;
    const struct rows_port rows = rows_lmdb_port(store);
    if (rows.snapshot_open(rows.self, 0, &older) != PAWL_OK ||
        pwrite(fixture->file, page, PAGE_BYTES, offset) != PAGE_BYTES)
        return NOT_RUN;
    const bool is_denied =
        denies_a_row(&rows, older) ||
        (rows.snapshot_open(rows.self, 0, &newer) == PAWL_OK && denies_a_row(&rows, newer));
    return is_denied ? ROW_DENIED : NOTHING_DENIED;
}

/* A node restarts without its store after these signals. */
static void end_quietly(int number)
{
    (void)number;
    _exit(NOTHING_DENIED);
}

static void expect_nothing_denied(const struct fixture *fixture, off_t offset, const uint8_t *page)
{
    uint8_t original[PAGE_BYTES];
    int status = 0;
    assert_int_equal(pread(fixture->file, original, PAGE_BYTES, offset), PAGE_BYTES);
    const pid_t child = fork();
    if (child == 0) {
        signal(SIGSEGV, end_quietly), signal(SIGBUS, end_quietly), signal(SIGABRT, end_quietly);
        _exit((int)read_corrupted(fixture, offset, page));
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(pwrite(fixture->file, original, PAGE_BYTES, offset), PAGE_BYTES);
    if (!WIFEXITED(status) || WEXITSTATUS(status) != NOTHING_DENIED)
        fail_msg("page %lld: status %#x", (long long)(offset / PAGE_BYTES), (unsigned)status);
}

static void test_lmdb_page_of_noise_denies_no_row(void **state)
{
    (void)state;
    struct fixture fixture;
    uint64_t random = 1;
    fixture_make(&fixture);
    for (off_t offset = (off_t)META_PAGES * PAGE_BYTES; offset < fixture.size; offset += PAGE_BYTES)
        for (int pattern = 0; pattern < PATTERNS; pattern++) {
            uint8_t page[PAGE_BYTES] = {0};
            for (size_t i = 0; pattern > 0 && i < PAGE_BYTES; i++) {
                random = random * 6364136223846793005u + 1442695040888963407u;
                page[i] = (uint8_t)(random >> 56);
            }
            expect_nothing_denied(&fixture, offset, page);
        }
    fixture_remove(&fixture);
}

static void test_lmdb_changed_table_name_denies_no_row(void **state)
{
    (void)state;
    struct fixture fixture;
    char table[32];
    snprintf(table, sizeof table, "00000000.%02u", (unsigned)TABLE_VALUE);
    const char *const names[] = {table, "states"};
    fixture_make(&fixture);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        size_t changed = 0;
        for (off_t offset = 0; offset < fixture.size; offset += PAGE_BYTES) {
            uint8_t page[PAGE_BYTES];
            assert_int_equal(pread(fixture.file, page, PAGE_BYTES, offset), PAGE_BYTES);
            uint8_t *name = memmem(page, PAGE_BYTES, names[i], strlen(names[i]));
            if (name == NULL)
                continue;
            name[strlen(names[i]) - 1] ^= 0x80;
            expect_nothing_denied(&fixture, offset, page);
            changed++;
        }
        assert_true(changed > 0);
    }
    fixture_remove(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lmdb_page_of_noise_denies_no_row),
        cmocka_unit_test(test_lmdb_changed_table_name_denies_no_row),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
