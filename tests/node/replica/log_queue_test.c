/* What the log does first, and what holds nothing up. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "node/replica/io/log_queue.h"
#include "tests/sim/world/disk.h"

enum { SEGMENT_BYTES = 64 << 10, PAYLOAD_BYTES = 1000 };

struct bed {
    struct sim_disk *disk;
    struct arena arena;
    struct wal *wal;
    struct log_queue queue;
    struct job_list done;
    uint64_t last_index; /* put */
};

static int bed_open(void **state)
{
    static struct bed bed;
    bed = (struct bed){.disk = sim_disk_new(1)};
    const struct wal_options options = {.disk = sim_disk_port(bed.disk),
                                        .node = 1,
                                        .salt = 1,
                                        .segment_bytes = SEGMENT_BYTES,
                                        .spare_segments = 1};
    struct wal_recovery recovery;
    assert_int_equal(wal_open(&options, &bed.arena, &recovery, &bed.wal, NULL), PAWL_OK);
    *state = &bed;
    return 0;
}

static int bed_close(void **state)
{
    struct bed *bed = *state;
    struct job_list left = log_queue_leave(&bed->queue);
    job_list_free(&left);
    job_list_free(&bed->done);
    wal_close(bed->wal);
    sim_disk_free(bed->disk);
    arena_done(&bed->arena);
    return 0;
}

static struct job *job_of(enum job_kind kind)
{
    struct job *job = job_new(kind, 0);
    assert_non_null(job);
    return job;
}

/* The next entry; each byte of its payload is its index. */
static void put_append(struct bed *bed)
{
    struct job *job = job_of(JOB_LOG_APPEND);
    uint8_t *payload = arena_alloc(&job->arena, PAYLOAD_BYTES);
    job->append.records = ARENA_NEW(&job->arena, struct wal_record);
    assert_true(payload != NULL && job->append.records != NULL);
    memset(payload, (int)++bed->last_index, PAYLOAD_BYTES);
    job->append.records[job->append.record_count++] =
        (struct wal_record){.kind = WAL_ENTRY,
                            .entry = {.index = bed->last_index,
                                      .term = 1,
                                      .kind = RAFT_ENTRY_COMMAND,
                                      .payload = bytes_of(payload, PAYLOAD_BYTES)}};
    log_queue_put(&bed->queue, job);
}

static void put_appends(struct bed *bed, size_t count)
{
    while (count-- > 0)
        put_append(bed);
}

static void put_read(struct bed *bed, uint64_t first, uint64_t last)
{
    struct job *job = job_of(JOB_LOG_READ);
    job->read.first = first;
    job->read.last = last;
    log_queue_put(&bed->queue, job);
}

static void put_cut(struct bed *bed, uint64_t index)
{
    struct job *job = job_of(JOB_LOG_CUT);
    job->cut.index = index;
    log_queue_put(&bed->queue, job);
}

static enum pawl_error run(struct bed *bed)
{
    return log_queue_run(&bed->queue, bed->wal, &bed->done);
}

/* The first job of each group tells of its sync; a group that fills segments has several. */
static void expect_syncs(const struct bed *bed, uint64_t before)
{
    uint64_t told = 0;
    for (const struct job *job = bed->done.first; job != NULL; job = job->next)
        told += job->kind == JOB_LOG_APPEND ? job->append.sync_count : 0;
    assert_in_range(told, 1, wal_figures(bed->wal).sync_count - before);
}

/* How many jobs of a kind are done; they go. */
static size_t take_done(struct bed *bed, enum job_kind kind)
{
    struct job_list others = {0};
    size_t count = 0;
    for (struct job *job; (job = job_list_take(&bed->done)) != NULL;) {
        if (job->kind != kind) {
            job_list_put(&others, job);
            continue;
        }
        assert_int_equal(job->error, PAWL_OK);
        job_free(job);
        count++;
    }
    bed->done = (struct job_list){0};
    job_list_join(&bed->done, &others);
    return count;
}

static void fill(struct bed *bed, size_t entries)
{
    const uint64_t before = wal_figures(bed->wal).sync_count;
    put_appends(bed, entries);
    while (!log_queue_is_empty(&bed->queue))
        assert_int_equal(run(bed), PAWL_OK);
    expect_syncs(bed, before);
    assert_int_equal(take_done(bed, JOB_LOG_APPEND), entries);
}

static void test_log_queue_appends_wait_for_one_piece_of_a_read(void **state)
{
    enum { ENTRIES = 2000, ROUNDS_MAX = 20 };
    struct bed *bed = *state;
    fill(bed, ENTRIES);
    put_read(bed, 1, ENTRIES / 2);
    put_read(bed, ENTRIES / 2 + 1, ENTRIES);
    size_t rounds = 0;
    while (bed->queue.reads.first != NULL) {
        put_append(bed);
        assert_int_equal(run(bed), PAWL_OK);
        assert_int_equal(take_done(bed, JOB_LOG_APPEND), 1);
        assert_true(++rounds < ROUNDS_MAX);
    }
    assert_true(rounds > 4); /* of two megabytes */
    uint64_t index = 0;
    for (const struct job *job = bed->done.first; job != NULL; job = job->next) {
        assert_int_equal(job->read.entry_count, ENTRIES / 2);
        for (size_t i = 0; i < job->read.entry_count; i++) {
            const struct wal_entry *entry = &job->read.entries[i];
            assert_int_equal(entry->index, ++index);
            assert_int_equal(entry->payload.data[PAYLOAD_BYTES - 1], (uint8_t)index);
        }
    }
    assert_int_equal(take_done(bed, JOB_LOG_READ), 2);
}

/* However much is appended, more is read. */
static void test_log_queue_reads_overtake_a_log_that_grows(void **state)
{
    enum { BEHIND = 3000, GROUP = 250 };
    struct bed *bed = *state;
    fill(bed, BEHIND);
    for (uint64_t next = 1; next <= bed->last_index;) {
        assert_true(bed->last_index < 4 * (uint64_t)BEHIND);
        if (bed->queue.reads.first == NULL) {
            const uint64_t end = next + 999 < bed->last_index ? next + 999 : bed->last_index;
            put_read(bed, next, end);
            next = end + 1;
        }
        put_appends(bed, next <= bed->last_index ? GROUP : 0);
        assert_int_equal(run(bed), PAWL_OK);
    }
}

static void test_log_queue_full_disk_holds_up_appends_alone(void **state)
{
    struct bed *bed = *state;
    fill(bed, 200);
    sim_disk_set_full(bed->disk, true);
    put_appends(bed, 200);
    while (run(bed) == PAWL_OK)
        assert_true(bed->queue.appends.first != NULL);
    (void)take_done(bed, JOB_LOG_APPEND);
    assert_non_null(bed->queue.appends.first);
    put_read(bed, 1, 150);
    put_read(bed, 151, 200);
    assert_int_equal(run(bed), PAWL_E_DISK_FULL);
    assert_int_equal(take_done(bed, JOB_LOG_READ), 2);
}

/* The space of what is cut is all that there is: a cut that came behind the appends that wait for
 * it would never be made. */
static void test_log_queue_cut_lets_a_log_go_on_while_the_disk_is_full(void **state)
{
    enum { ENTRIES = 3000, BEHIND = 10 }; /* well within a segment */
    struct bed *bed = *state;
    fill(bed, 300);
    sim_disk_set_full(bed->disk, true);
    put_appends(bed, ENTRIES);
    for (size_t done = 0; done < ENTRIES;) {
        const enum pawl_error error = run(bed);
        const size_t more = take_done(bed, JOB_LOG_APPEND);
        assert_true(error == PAWL_OK || error == PAWL_E_DISK_FULL);
        assert_true(more > 0 || error == PAWL_E_DISK_FULL);
        done += more;
        if (error == PAWL_E_DISK_FULL)
            put_cut(bed, 300 + done - (done < BEHIND ? done : BEHIND));
        assert_true(take_done(bed, JOB_LOG_CUT) <= 1);
    }
    assert_int_equal(wal_term_at(bed->wal, 0, bed->last_index), 1);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, bed_open, bed_close)
    const struct CMUnitTest tests[] = {
        TEST(test_log_queue_appends_wait_for_one_piece_of_a_read),
        TEST(test_log_queue_reads_overtake_a_log_that_grows),
        TEST(test_log_queue_full_disk_holds_up_appends_alone),
        TEST(test_log_queue_cut_lets_a_log_go_on_while_the_disk_is_full),
    };
#undef TEST
    return cmocka_run_group_tests(tests, NULL, NULL);
}
