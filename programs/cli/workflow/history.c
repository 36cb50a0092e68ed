/* pawl wf history. Pages come from the newest to the oldest, and people read from the first event
 * on: on the way back nothing is kept of a page but the place where it ends, and on the way forward
 * it is asked for again. So a history of any length takes the memory of two pages.
 *
 * Whoever follows a run asks again for what came after the last event that was printed, whatever
 * has become of the connection or the leader meanwhile: so each is printed once.
 */
#include <stdio.h>

#include "programs/cli/archive/target.h"
#include "programs/cli/code/turns.h"
#include "programs/cli/workflow/commands.h"
#include "programs/cli/workflow/history.h"
#include "programs/cli/workflow/history_table.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/target.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

enum { FOLLOW_MS = 500 };

static enum pawl_error page_ask(struct session *session, const struct history_pages *pages,
                                const char *before)
{
    struct pawl_target target = pages->run;
    target.before = before;
    pawl_answer_free(session->answer);
    session->answer = NULL;
    return pawl_history(session->pawl, &target, &session->answer, &session->diag);
}

static enum pawl_error place_keep(struct session *session, struct history_pages *pages,
                                  const char *place)
{
    uint8_t *kept = strlen(place) < HISTORY_PLACE_BYTES
                        ? buffer_extend(&pages->places, HISTORY_PLACE_BYTES)
                        : NULL;
    if (kept == NULL)
        return diag_fail(&session->diag, PAWL_E_NO_MEMORY, "no memory for the pages");
    strcpy((char *)kept, place);
    return PAWL_OK;
}

/* To the oldest page, which is then the answer of the session. */
static enum pawl_error walk_back(struct session *session, struct history_pages *pages)
{
    const char *previous = pawl_answer_text(pages->newest, "previous");
    while (previous != NULL) {
        TRY(place_keep(session, pages, previous));
        TRY(page_ask(session, pages,
                     (const char *)pages->places.data + pages->places.size - HISTORY_PLACE_BYTES));
        previous = pawl_answer_text(session->answer, "previous");
    }
    return PAWL_OK;
}

struct bytes history_events(const struct pawl_answer *answer)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    struct bytes events = {NULL, 0};
    (void)value_map_get(bytes_of(data, size), BYTES_LITERAL("events"), &events);
    return events;
}

/* The first page as a table or a JSON text that is still open; later ones go on with it. */

static void events_print(const struct arguments *arguments, struct history_pages *pages,
                         struct bytes events)
{
    const bool is_wide = arguments->values[OPTION_WIDE] != NULL;
    struct buffer shown = {0};
    turns_history_pack(events, &shown);
    history_table_print(is_wide || shown.is_failed ? events : buffer_bytes(&shown),
                        !pages->has_begun, is_wide);
    buffer_done(&shown);
}

static void rows_begin(struct history_pages *pages, const struct pawl_answer *page)
{
    const struct session *session = pages->user;
    events_print(session->arguments, pages, history_events(page));
}

static void json_begin(struct history_pages *pages, const struct pawl_answer *page)
{
    static const char *const apart[] = {"events", "previous", "next", NULL};
    const struct session *session = pages->user;
    struct buffer head = {0}, json = {0}, events = {0};
    size_t size;
    const void *data = pawl_answer_msgpack(page, &size);
    if (!pages->has_begun) {
        map_without(bytes_of(data, size), apart, &head);
        json_write(buffer_bytes(&head), JSON_COMPACT, &json);
        json_text_print(stdout, bytes_of(json.data, json.size - 1));
        printf("%s\"events\":[", json.size > 2 ? "," : "");
        buffer_reset(&json);
    }
    json_write(answer_named(session->arguments, API_HistoryEvent, history_events(page), &events),
               JSON_COMPACT, &json);
    if (pages->has_begun && json.size > 2)
        putchar(',');
    if (json.size > 2)
        json_text_print(stdout, bytes_of(json.data + 1, json.size - 2));
    buffer_done(&events);
    buffer_done(&head);
    buffer_done(&json);
}

/* One JSON object a line. */
static void lines_print(struct history_pages *pages, const struct pawl_answer *page)
{
    struct bytes event;
    struct value_head head;
    struct value_cursor cursor = value_cursor_of(history_events(page));
    const struct session *session = pages->user;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &event) == PAWL_OK; i++)
        answer_json_print(session->arguments, API_HistoryEvent, event);
}

static void page_tell(struct history_pages *pages, struct pawl_answer *page)
{
    const char *next = pawl_answer_text(page, "next");
    pages->tell(pages, page);
    pages->has_begun = true;
    snprintf(pages->told, sizeof pages->told, "%s", next != NULL ? next : "");
}

static enum pawl_error walk_forward(struct session *session, struct history_pages *pages)
{
    const size_t count = pages->places.size / HISTORY_PLACE_BYTES;
    for (size_t i = count; i-- > 0;) {
        if (i + 1 < count)
            TRY(page_ask(session, pages,
                         (const char *)pages->places.data + i * HISTORY_PLACE_BYTES));
        page_tell(pages, session->answer);
    }
    page_tell(pages, pages->newest);
    return PAWL_OK;
}

static void truncation_tell(const struct session *session, struct history_pages *pages)
{
    const struct pawl_answer *oldest = session->answer != NULL ? session->answer : pages->newest;
    size_t size;
    const void *data = pawl_answer_msgpack(oldest, &size);
    pages->is_truncated = value_map_is_true(bytes_of(data, size), BYTES_LITERAL("truncated"));
    if (pages->is_truncated)
        fprintf(stderr, "the oldest events are no longer retained\n");
}

enum pawl_error history_tell(struct session *session, struct history_pages *pages)
{
    pawl_answer_free(pages->newest);
    pages->newest = NULL;
    buffer_reset(&pages->places);
    TRY(page_ask(session, pages, NULL));
    pages->newest = session->answer;
    session->answer = NULL;
    const char *run = pawl_answer_text(pages->newest, "run");
    snprintf(pages->run_id, sizeof pages->run_id, "%s", run != NULL ? run : "");
    pages->run.run = pages->run_id;
    TRY(walk_back(session, pages));
    truncation_tell(session, pages);
    return walk_forward(session, pages);
}

void history_done(struct history_pages *pages)
{
    pawl_answer_free(pages->newest);
    buffer_done(&pages->places);
}

static enum exit_code history_show(struct session *session, const struct pawl_target *target)
{
    const bool is_json = wants_json(session->arguments);
    struct history_pages pages = {
        .run = *target, .tell = is_json ? json_begin : rows_begin, .user = session};
    const enum pawl_error error = history_tell(session, &pages);
    if (error == PAWL_OK && is_json)
        fputs("]}\n", stdout);
    history_done(&pages);
    return error == PAWL_OK ? EXIT_OK : session_fail(session, error, NULL);
}

/* ---- following ---- */

static bool has_ended(const struct history_pages *pages)
{
    static const char *const open[] = {"running", "waiting", "paused"};
    const char *status = pawl_answer_text(pages->newest, "status");
    for (size_t i = 0; status != NULL && i < sizeof open / sizeof open[0]; i++)
        if (strcmp(status, open[i]) == 0)
            return false;
    return true;
}

static enum pawl_error follow_on(struct session *session, struct history_pages *pages,
                                 enum pawl_error error)
{
    if (error == PAWL_E_NOT_FOUND && pages->has_begun)
        return diag_fail(&session->diag, error,
                         "the workflow finished and was deleted; its last events may be missing");
    return session_waits(session, error) ? PAWL_OK : error;
}

static enum exit_code history_follow(struct session *session, const struct pawl_target *target)
{
    struct history_pages pages = {.run = *target,
                                  .tell = wants_json(session->arguments) ? lines_print : rows_begin,
                                  .user = session};
    enum pawl_error error = history_tell(session, &pages);
    while (fflush(stdout) == 0 && (error != PAWL_OK || !has_ended(&pages))) {
        error = follow_on(session, &pages, error);
        if (error != PAWL_OK)
            break;
        pause_ms(FOLLOW_MS);
        pages.run.after = pages.told[0] != '\0' ? pages.told : NULL;
        error = history_tell(session, &pages);
    }
    history_done(&pages);
    return error == PAWL_OK ? EXIT_OK : session_fail(session, error, NULL);
}

/* ---- from an archive ---- */

static void json_part_print(const char *before, struct bytes value)
{
    struct buffer json = {0};
    json_write(value.size > 0 ? value : value_null, JSON_COMPACT, &json);
    fputs(before, stdout);
    json_text_print(stdout, buffer_bytes(&json));
    buffer_done(&json);
}

static void archived_json_print(const struct archived_run *run)
{
    struct bytes event;
    size_t count = 0;
    json_part_print("{\"workflowId\":", value_member(run->workflow, "workflowId"));
    json_part_print(",\"run\":", value_member(run->workflow, "run"));
    json_part_print(",\"status\":", value_member(run->workflow, "status"));

    printf(",\"truncated\":%s,\"events\":[", run->is_truncated ? "true" : "false");
    EACH_ELEMENT (event, run->events)
        json_part_print(count++ > 0 ? "," : "", event);
    fputs("]}\n", stdout);
}

/* A whole history can exceed the buffers of the table, so it is printed in pages. */
static void archived_rows_print(const struct arguments *arguments, const struct archived_run *run)
{
    enum { PAGE_BYTES = 1 << 20 };
    struct history_pages pages = {0};
    struct buffer page = {0};
    for (struct node_elements events = node_elements_of(run->events); events.left > 0;) {
        const struct counted array = counted_array(&page);
        for (struct bytes event; page.size < PAGE_BYTES && node_element_next(&events, &event);)
            pack_value(&page, event);
        counted_close(array);

        events_print(arguments, &pages, buffer_bytes(&page));
        pages.has_begun = true;
        buffer_reset(&page);
    }
    buffer_done(&page);
}

static enum exit_code archived_print(const struct arguments *arguments,
                                     const struct archived_run *run)
{
    if (run->is_truncated)
        fputs("the oldest events were no longer retained when the run was archived\n", stderr);
    if (wants_json(arguments))
        archived_json_print(run);
    else
        archived_rows_print(arguments, run);
    return EXIT_OK;
}

enum exit_code workflow_history(const struct arguments *arguments)
{
    if (arguments->values[OPTION_ARCHIVE] != NULL)
        return with_archived_run(arguments, archived_print);
    return with_target(arguments,
                       arguments->values[OPTION_FOLLOW] != NULL ? history_follow : history_show);
}
