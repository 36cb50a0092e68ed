/* What programs, workers and the node do in a play, and what they must be answered. */
#include <assert.h>
#include <stdio.h>

#include "tests/workflow/support/author.h"
#include "tests/workflow/support/play.h"

void play_start(struct play *play)
{
    char name[8], id[8];
    (void)snprintf(name, sizeof name, "d%u", (unsigned)play_draw(play, DEFINITIONS));
    (void)snprintf(id, sizeof id, "w%u", (unsigned)play_draw(play, 8));
    struct command command = {
        .kind = CMD_START,
        .request = world_id(++play->request_last),
        .start = {.namespace_name = BYTES_LITERAL("test"),
                  .definition = arena_copy(&play->lasting, bytes_string(name)),
                  .version = bytes_string(play_versions[play_draw(play, VERSIONS)]),
                  .workflow_id = arena_copy(&play->lasting, bytes_string(id)),
                  .input = play_value(play, 1),
                  .on_conflict = (uint8_t)play_draw(play, 3),
                  .on_reuse = (uint8_t)play_draw(play, 3)}};
    const struct decision *decision = play_decide(play, &command);
    if (decision->rejection != PAWL_OK || play->start_count == STARTS_MAX)
        return;
    play->starts[play->start_count++] = (struct known_start){
        .command = command, .answer = arena_copy(&play->lasting, decision->answer)};
}

void play_start_again(struct play *play)
{
    if (play->start_count == 0)
        return;
    const struct known_start *known = &play->starts[play_draw(play, play->start_count)];
    const struct decision *decision = play_decide(play, &known->command);
    if (!bytes_equal(decision->answer, known->answer) || decision->write_count > 0)
        (void)play_fail(play, "a repeated request got another answer");
}

/* For all who listen, or for one run alone; now and then one that has come before. */
void play_publish(struct play *play)
{
    char id[16];
    struct buffer event = {.limit = 0};
    struct command command = {.kind = CMD_PUBLISH,
                              .request = world_id(++play->request_last),
                              .publish = {.namespace_name = BYTES_LITERAL("test"),
                                          .is_for_run = play_draw(play, 3) == 0,
                                          .keep_ms = 1 + play_draw(play, 2000)}};
    (void)snprintf(id, sizeof id, "n%u", (unsigned)play_draw(play, 1000));
    pack_map(&event, 3);
    pack_pair_string(&event, "id", bytes_string(id));
    (void)snprintf(id, sizeof id, "e%u", (unsigned)play_draw(play, AUTHOR_EVENTS));
    pack_pair_string(&event, "type", bytes_string(id));
    pack_text(&event, "data");
    pack_value(&event, play_value(play, play_draw(play, 4)));
    command.publish.event = buffer_bytes(&event);
    if (!command.publish.is_for_run || play_run_choose(play, &command.publish.run))
        (void)play_decide(play, &command);
    buffer_done(&event);
}

static struct msg_report report_of(struct play *play, const struct msg_handout *handout)
{
    static const char *const types[] = {"communication", "timeout", "https://example.com/bad",
                                        "validation"};
    struct msg_report report = {.run = handout->run,
                                .step = handout->step,
                                .fence = handout->fence,
                                .outcome = REPORT_COMPLETED};
    if (play_draw(play, 3) > 0)
        report.output = play_value(play, 2);
    if (play_draw(play, 3) > 0)
        return report;
    report.outcome = REPORT_FAILED;
    report.output = bytes_of(NULL, 0);
    report.fault.type = bytes_string(types[play_draw(play, 4)]);
    report.fault.is_final = play_draw(play, 8) == 0;
    report.fault.retry_after_ms = play_draw(play, 4) == 0 ? play_draw(play, 1000) : 0;
    return report;
}

/* Mostly of what is out; sometimes of anything that ever was. */
static size_t handout_choose(struct play *play)
{
    size_t count = play->fate_count;
    size_t at = play_draw(play, count);
    for (size_t i = 0; i < count && play_draw(play, 8) > 0; i++) {
        if (play->fates[at] == FATE_OUT)
            break;
        at = (at + 1) % count;
    }
    return at;
}

/* One that somebody may see. */
static bool has_run(struct play *play, struct id128 run)
{
    struct arena arena = {.limit = 0};
    struct run_row row;
    const bool is_there = play_header(play, &arena, run, &row) && row.status != RUN_FORGOTTEN;
    arena_done(&arena);
    return is_there;
}

void play_report(struct play *play)
{
    if (play->fate_count == 0)
        return;
    size_t at = handout_choose(play);
    struct world_handout handout = play->world.handouts[at];
    struct command command = {.kind = CMD_STEP_REPORT,
                              .request = world_id(++play->request_last),
                              .session = handout.session,
                              .report = report_of(play, &handout.handout)};
    enum fate before = play->fates[at];
    uint8_t accepted = play->outcomes[at];
    if (before == FATE_ACCEPTED)
        books_report_again(&play->books, &command.report);
    else
        books_report(&play->books, &command.report);
    const struct decision *decision = play_decide(play, &command);
    bool is_taken = decision->rejection == PAWL_OK && decision->write_count > 0;
    if (is_taken && before != FATE_OUT)
        (void)play_fail(play, "a report was taken under a fence that was not out");
    const bool is_forgotten =
        decision->rejection == PAWL_E_NOT_FOUND && !has_run(play, command.report.run);
    if (decision->rejection != PAWL_OK && before == FATE_ACCEPTED && !is_forgotten &&
        accepted == command.report.outcome)
        (void)play_fail(play, "a report that was accepted was refused when it came again");
    if (!is_taken && before == FATE_OUT)
        (void)play_fail(play, "a report under the current fence was refused");
    if (decision->rejection == PAWL_OK && decision->write_count == 0 &&
        accepted != command.report.outcome)
        (void)play_fail(play, "a report was answered accepted that never was");
    if (!is_taken)
        return;
    play->fates[at] = FATE_ACCEPTED;
    play->outcomes[at] = command.report.outcome;
}

void play_lease(struct play *play)
{
    if (play->fate_count == 0)
        return;
    size_t at = handout_choose(play);
    struct command command = {
        .kind = CMD_LEASE_LOST,
        .lease = {play->world.handouts[at].session, play->world.handouts[at].handout.fence}};
    bool was_out = play->fates[at] == FATE_OUT;
    const struct decision *decision = play_decide(play, &command);
    if (!was_out && decision->write_count > 0)
        (void)play_fail(play, "a lease was lost that nobody held");
}

void play_timer(struct play *play)
{
    const struct shelf_row *row = world_first(&play->world, TABLE_TIMER);
    if (row == NULL)
        return;
    uint64_t due_us = timer_key_due_us(row->key);
    bool is_far = due_us > play->world.now_us + (uint64_t)3600 * 1000000;
    if (play_draw(play, 4) > 0 && !is_far && due_us > play->world.now_us)
        play->world.now_us = due_us;
    struct command command = {.kind = CMD_TIMER_FIRE,
                              .timer_key = arena_copy(&play->lasting, row->key)};
    const struct decision *decision = play_decide(play, &command);
    if (decision->write_count > 0 && due_us > play->world.now_us)
        (void)play_fail(play, "a timer fired early");
}

void play_dispatch(struct play *play)
{
    char type[8] = "shell";
    const uint64_t kind = play_draw(play, 2 * AUTHOR_TYPES + 1);
    if (kind < 2 * AUTHOR_TYPES)
        (void)snprintf(type, sizeof type, "%c%u", kind % 2 == 0 ? 't' : 'u', (unsigned)kind / 2);
    struct command command = {.kind = CMD_DISPATCH,
                              .type = world_type(&play->lasting, "test", type)};
    (void)play_decide(play, &command);
}

void play_session(struct play *play)
{
    static const char *const names[] = {"t0", "t1", "t2", "t3", "u0", "u1", "u2", "u3", "shell"};
    struct bytes types[sizeof names / sizeof names[0]];
    size_t count = 0;
    size_t at = play_draw(play, SESSIONS);
    play->has_session[at] = !play->has_session[at];
    if (!play->has_session[at]) {
        dispatch_session_remove(play->world.dispatch, world_id(1000000 + at));
        return;
    }
    for (size_t i = 0; i < 8; i++)
        if (play_draw(play, 3) > 0)
            types[count++] = world_type(&play->lasting, "test", names[i]);
    if (play->is_migrating || play->has_batches)
        types[count++] = world_type(&play->lasting, "test", "asyncapi");
    enum pawl_error error = dispatch_session_put(play->world.dispatch, world_id(1000000 + at),
                                                 types, count, 1 + (uint32_t)play_draw(play, 3));
    assert(error == PAWL_OK);
}

static void version_deploy(struct play *play, const char *name, const char *version,
                           uint64_t random, uint64_t *changes)
{
    struct buffer text = {.limit = 0};
    if (play->has_batches)
        author_write_batches(name, version, &random, changes, &text);
    else
        (play->is_migrating ? author_write_rich : author_write)(name, version, &random, changes,
                                                                &text);
    if (play->is_shown)
        printf("%.*s\n", (int)text.size, (const char *)text.data);
    struct command command = {.kind = CMD_DEPLOY,
                              .request = world_id(++play->request_last),
                              .deploy = {.source = buffer_bytes(&text)}};
    const struct decision *decision = play_decide(play, &command);
    uint8_t *extension = memmem(text.data, text.size, AUTHOR_EXTENSION, strlen(AUTHOR_EXTENSION));
    if (decision->rejection == PAWL_E_LIMIT && extension != NULL) {
        *extension = '#'; /* its tasks count once for each task that it extends */
        decision = play_decide(play, &command);
    }

    if (decision->rejection != PAWL_OK) {
        const size_t size = strlen(author_commit);
        for (uint8_t *at; (at = memmem(text.data, text.size, author_commit, size)) != NULL;)
            memset(at, ' ', size);
        decision = play_decide(play, &command);
    }

    uint8_t *found = memmem(text.data, text.size, AUTHOR_SAFE, strlen(AUTHOR_SAFE));
    if (decision->rejection != PAWL_OK && found != NULL) { /* some warnings are errors there */
        memcpy(found, AUTHOR_STANDARD, strlen(AUTHOR_STANDARD));
        decision = play_decide(play, &command);
    }
    if (decision->rejection != PAWL_OK)
        (void)play_fail(play, decision->diag.text);
    buffer_done(&text);
}

/* Versions of one definition are much alike. */
void play_deploy(struct play *play)
{
    for (unsigned i = 0; i < DEFINITIONS; i++) {
        char name[8];
        const uint64_t random = world_random(&play->world);
        uint64_t changes = world_random(&play->world);
        (void)snprintf(name, sizeof name, "d%u", i);
        for (unsigned k = 0; k < VERSIONS; k++)
            version_deploy(play, name, play_versions[k], random, k == 0 ? NULL : &changes);
    }
}
