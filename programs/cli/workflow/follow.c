/* pawl wf follow: the chunks go to standard output, and everything else to standard error. */
#include <stdio.h>

#include "programs/cli/workflow/commands.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/target.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "runtime/clock.h"

enum { WAIT_MS = 30 * 1000 };

struct follower {
    char after[FOLLOW_ID_BYTES_MAX + 1];
    char stream[32]; /* of the last chunk */
    bool is_in_line; /* the last chunk has not ended its line */
    enum pawl_error result;
};

static bool is_event(struct bytes event, const char *name)
{
    return bytes_equal(value_member_string(event, "event"), bytes_string(name));
}

static void line_end(struct follower *follower)
{
    if (follower->is_in_line)
        fputc('\n', stdout);
    follower->is_in_line = false;
}

/* Keeps line breaks and tabs, but nothing else that could steer a terminal. */
static void chunk_text_print(struct follower *follower, struct bytes text)
{
    size_t begin = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] != '\n' && text.data[i] != '\t')
            continue;
        text_print(stdout, bytes_of(text.data + begin, i - begin));
        fputc(text.data[i], stdout);
        begin = i + 1;
    }

    text_print(stdout, bytes_of(text.data + begin, text.size - begin));
    if (text.size > 0)
        follower->is_in_line = text.data[text.size - 1] != '\n';
}

static void chunk_print(struct follower *follower, struct bytes event)
{
    const struct bytes stream = value_member_string(event, "stream");
    const struct bytes data = value_map_part(event, BYTES_LITERAL("data"));
    struct bytes text;
    const bool is_text = value_string(data, &text);
    if (!is_text || !bytes_equal(stream, bytes_string(follower->stream)))
        line_end(follower);
    snprintf(follower->stream, sizeof follower->stream, "%.*s", (int)stream.size,
             (const char *)stream.data);

    if (is_text)
        chunk_text_print(follower, text);
    else
        json_print(data);
}

/* Prints "EVENT: key=value ...". */
static void notice_print(struct follower *follower, struct bytes event)
{
    static const char *const omitted[] = {"event", "id", "stream", "run", NULL};
    struct buffer rest = {0};
    map_without(event, omitted, &rest);

    /* A terminal shows both streams, but a file of the chunks must get no further line break. */
    if (is_event(event, "attempt-end") || is_event(event, "result"))
        line_end(follower);
    (void)fflush(stdout);
    fprintf(stderr, "%s", follower->is_in_line ? "\n" : "");
    text_print(stderr, value_member_string(event, "event"));
    fputc(':', stderr);

    struct node_pair pair;
    EACH_PAIR (pair, buffer_bytes(&rest)) {
        struct buffer json = {0};
        json_write(pair.value, JSON_COMPACT, &json);
        fprintf(stderr, " %.*s=", (int)pair.key.size, (const char *)pair.key.data);
        json_text_print(stderr, buffer_bytes(&json));
        buffer_done(&json);
    }
    fputc('\n', stderr);
    buffer_done(&rest);
}

static void page_print(const struct session *session, struct follower *follower)
{
    struct bytes event;
    EACH_ELEMENT (event, value_map_part(session_value(session), BYTES_LITERAL("events"))) {
        const struct bytes id = value_member_string(event, "id");
        snprintf(follower->after, sizeof follower->after, "%.*s", (int)id.size,
                 (const char *)id.data);
        if (is_event(event, "result"))
            follower->result =
                bytes_equal(value_member_string(event, "status"), BYTES_LITERAL("completed"))
                    ? PAWL_OK
                    : PAWL_E_WORKFLOW_FAILED;

        if (wants_json(session->arguments))
            json_print(event);
        else if (is_event(event, "chunk"))
            chunk_print(follower, event);
        else
            notice_print(follower, event);
    }
}

static enum pawl_error page_ask(struct session *session, const struct pawl_target *target,
                                const struct follower *follower, uint64_t deadline_ms)
{
    const uint64_t now_ms = clock_monotonic_us() / 1000;
    if (now_ms >= deadline_ms)
        return diag_fail(&session->diag, PAWL_E_TIMEOUT, "the workflow has not finished yet");

    const struct pawl_follow follow = {
        .size = sizeof follow,
        .workflow_id = target->workflow_id,
        .run = target->run,
        .after = follower->after[0] != '\0' ? follower->after : NULL,
        .wait_ms = deadline_ms - now_ms < WAIT_MS ? (uint32_t)(deadline_ms - now_ms) : WAIT_MS,
        .includes_children = session->arguments->values[OPTION_CHILDREN] != NULL};
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = pawl_follow(session->pawl, &follow, &answer, &session->diag);
    session_answer_take(session, answer);
    return error;
}

static enum exit_code events_follow(struct session *session, const struct pawl_target *target)
{
    const uint64_t deadline_ms =
        session->timeout_ms != 0 ? clock_monotonic_us() / 1000 + session->timeout_ms : UINT64_MAX;
    struct follower follower = {.result = PAWL_E_NOT_READY};
    while (follower.result == PAWL_E_NOT_READY && fflush(stdout) == 0) {
        const enum pawl_error error = page_ask(session, target, &follower, deadline_ms);
        if (error == PAWL_OK) {
            page_print(session, &follower);
        } else if (!session_waits(session, error)) {
            line_end(&follower);
            return error == PAWL_E_NOT_FOUND ? session_missed(session)
                                             : session_fail(session, error, NULL);
        }
    }
    return follower.result == PAWL_OK ? EXIT_OK : exit_code_of(follower.result);
}

enum exit_code workflow_follow(const struct arguments *arguments)
{
    return with_target(arguments, events_follow);
}
