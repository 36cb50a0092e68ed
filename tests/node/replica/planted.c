#include "tests/node/replica/planted.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/replica/base/guard.h"
#include "proto/text/json.h"
#include "workflow/rows/find.h"
#include "workflow/rows/planted.h"

static struct {
    const char *site, *text;
    bool is_crash;
    int note_fd; /* in the copy that crashes; otherwise -1 */
} planted;

static void reach(const char *site, struct bytes subject)
{
    uint8_t record[SUSPECT_RECORD_BYTES];
    if (strcmp(site, planted.site) != 0 || subject.size == 0 ||
        memmem(subject.data, subject.size, planted.text, strlen(planted.text)) == NULL ||
        guard_work() == NULL) /* the test itself reads the store */
        return;
    if (!planted.is_crash)
        guard_fail_planted();
    if (planted.note_fd < 0)
        fail_msg("the node ran into a crash that it had a note of");
    const struct suspect suspect = suspect_of(guard_work(), "planted defect");
    suspect_encode(&suspect, record);
    _exit(write(planted.note_fd, record, sizeof record) == sizeof record ? 0 : 1);
}

static void crash_copy(struct fixture *fixture, void (*action)(struct fixture *fixture))
{
    uint8_t record[SUSPECT_RECORD_BYTES];
    int fds[2];
    assert_int_equal(pipe(fds), 0);
    const pid_t copy = fork();
    if (copy == 0) {
        planted.note_fd = fds[1];
        (void)setenv("CMOCKA_TEST_ABORT", "1", 1);
        action(fixture);
        _exit(1);
    }
    close(fds[1]);
    assert_int_equal(read(fds[0], record, sizeof record), sizeof record);
    close(fds[0]);
    assert_int_equal(waitpid(copy, NULL, 0), copy);
    replica_learn_crashes(fixture->single.replica, bytes_of(record, sizeof record));
}

void provoke(struct fixture *fixture, const char *site, const char *text,
             void (*action)(struct fixture *fixture))
{
    planted.site = site;
    planted.text = text;
    planted.is_crash = fixture->is_crash;
    planted.note_fd = -1;
    wf_planted_hook = reach;
    if (fixture->is_crash)
        crash_copy(fixture, action);
    action(fixture);
}

void repair(void)
{
    wf_planted_hook = NULL;
}

static int setup(void **state, bool is_crash)
{
    struct fixture *fixture = calloc(1, sizeof *fixture);
    if (fixture == NULL)
        return -1;
    fixture->is_crash = is_crash;
    single_begin(&fixture->single);
    single_attach(&fixture->single, CLIENT, CLIENT, 1);
    *state = fixture;
    return 0;
}

int setup_assertion(void **state)
{
    return setup(state, false);
}

int setup_crash(void **state)
{
    return setup(state, true);
}

int teardown(void **state)
{
    struct fixture *fixture = *state;
    repair();
    single_end(&fixture->single);
    arena_done(&fixture->arena);
    free(fixture);
    return 0;
}

enum pawl_error ask(struct fixture *fixture, uint64_t connection, enum request_kind kind,
                    const void *body)
{
    struct single_answer *answer = &fixture->single.answers[1];
    answer->is_here = false;
    single_request(&fixture->single, connection, 1, 1, ++fixture->request_count, kind,
                   request_rule((uint8_t)kind)->schema, body);
    single_sleep(&fixture->single, 1000);
    assert_true(answer->is_here);
    return answer->error;
}

/* A node that takes no turn for longer than a heartbeat extends its sessions by that time. */
void pass_seconds(struct fixture *fixture, unsigned seconds)
{
    enum { STEP_S = SESSION_HEARTBEAT_MS / 1000 + 1, STEPS_MAX = 4 };
    const unsigned step_s = seconds > STEP_S * STEPS_MAX ? seconds / STEPS_MAX : STEP_S;
    for (unsigned passed_s = 0; passed_s < seconds; passed_s += step_s)
        single_sleep(&fixture->single, (uint64_t)step_s * 1000000);
}

/* ---- the store ---- */

struct stored {
    struct rows_port port;
    struct rows_view rows;
    struct view view;
};

static void stored_open(struct fixture *fixture, struct stored *stored)
{
    stored->port = rows_map_port(fixture->single.rows);
    stored->rows = (struct rows_view){.rows = &stored->port, .arena = &fixture->arena};
    assert_int_equal(stored->port.snapshot_open(stored->port.self, 0, &stored->rows.snapshot),
                     PAWL_OK);
    stored->view = rows_view_of(&stored->rows);
}

static void stored_close(const struct stored *stored)
{
    stored->port.snapshot_close(stored->port.self, stored->rows.snapshot);
}

struct run_row stored_run(struct fixture *fixture, const char *workflow_id, struct id128 *run_out)
{
    struct stored stored;
    struct run_row row = {.status = 0};
    struct id128 run = {{0}};
    stored_open(fixture, &stored);
    const struct changes rows = {.view = &stored.view, .arena = &fixture->arena};
    if (find_workflow(&rows, BYTES_LITERAL("default"), bytes_string(workflow_id), &run) ==
        PAWL_OK) {
        wf_check(fixture->single.engine, &stored.view, run);
        assert_int_equal(find_run(&rows, run, &row), PAWL_OK);
        assert_true(codec_own(&schema_run_row, &fixture->arena, &row));
    }
    stored_close(&stored);
    if (run_out != NULL)
        *run_out = run;
    return row;
}

bool stored_answer_has(struct fixture *fixture, enum request_kind kind, const void *body,
                       const char *text)
{
    struct stored stored;
    struct bytes answer;
    struct buffer json = {0};
    struct pawl_diag diag;
    stored_open(fixture, &stored);
    assert_int_equal(
        wf_query(fixture->single.engine, &stored.view, kind,
                 codec_encode_in(&fixture->arena, request_rule((uint8_t)kind)->schema, body),
                 &fixture->arena, &answer, NULL, &diag),
        PAWL_OK);
    json_write(answer, JSON_COMPACT, &json);
    stored_close(&stored);
    const bool has_text = memmem(json.data, json.size, text, strlen(text)) != NULL;
    buffer_done(&json);
    return has_text;
}

size_t stored_parked_count(struct fixture *fixture)
{
    enum { ROWS_MAX = 1024 };
    struct stored stored;
    struct row *rows = arena_array(&fixture->arena, ROWS_MAX, sizeof *rows);
    size_t count;
    stored_open(fixture, &stored);
    assert_int_equal(
        stored.view.scan(stored.view.self, TABLE_TIMER,
                         key_timer(&fixture->arena, TIMER_PARKED_US, (struct id128){{0}}, 0),
                         bytes_of(NULL, 0), ROWS_MAX, rows, &count),
        PAWL_OK);
    stored_close(&stored);
    return count;
}
