/* pawl events: one page of the feed after the other. As JSON it is an object a line: events, and
 * after those of a page where the next one begins, for whoever wants to go on there later. */
#include <stdio.h>
#include <string.h>

#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/session.h"
#include "proto/value/value.h"

enum { PLACE_BYTES = 128 };

struct follower {
    struct pawl_events wanted;
    char place[PLACE_BYTES]; /* behind all that was printed; "": nothing was */
};

static void rows_tell(struct bytes events, bool is_first)
{
    /* As wide as any page needs them. */
    static const struct column columns[] = {{"TIME                    ", "time"},
                                            {"EVENT                      ", "event"},
                                            {"WORKFLOW            ", "workflowId"},
                                            {"DETAILS", NULL},
                                            {0}};
    struct buffer converted = {0};
    names_convert(API_FeedEvent, events, &converted);
    (is_first ? table_print : rows_print)(buffer_bytes(&converted), columns);
    buffer_done(&converted);
}

static void lines_tell(const struct arguments *arguments, struct bytes page, struct bytes events)
{
    static const char *const apart[] = {"events", "areMore", NULL};
    struct buffer rest = {0};
    struct bytes event;
    struct value_head head;
    struct value_cursor cursor = value_cursor_of(events);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &event) == PAWL_OK; i++)
        answer_json_print(arguments, API_FeedEvent, event);
    map_without(page, apart, &rest);
    answer_json_print(arguments, API_FeedPage, buffer_bytes(&rest));
    buffer_done(&rest);
}

/* False: it is null. */
static bool index_get(struct bytes page, const char *key, int64_t *index_out)
{
    struct bytes value;
    return value_map_get(page, bytes_string(key), &value) && value_integer(value, index_out);
}

static void page_tell(const struct session *session, bool is_first)
{
    const struct bytes page = session_value(session);
    struct bytes events = {NULL, 0};
    int64_t index;
    (void)value_map_get(page, BYTES_LITERAL("events"), &events);
    if (wants_json(session->arguments)) {
        lines_tell(session->arguments, page, events);
        return;
    }
    if (index_get(page, "setBackTo", &index))
        fprintf(
            stderr,
            "the cluster was restored from a backup; discard earlier output after log index %lld\n",
            (long long)index);
    if (index_get(page, "missingUpTo", &index))
        fprintf(stderr, "workflows were deleted; some events up to log index %lld may be missing\n",
                (long long)index);
    rows_tell(events, is_first);
}

/* Each page once, whatever becomes of the cluster meanwhile. */
static enum pawl_error follow(struct session *session, struct follower *follower)
{
    bool are_more = true;
    while (are_more && fflush(stdout) == 0) {
        pawl_answer_free(session->answer);
        session->answer = NULL;
        const enum pawl_error error =
            pawl_events(session->pawl, &follower->wanted, &session->answer, &session->diag);
        if (error != PAWL_OK && follower->wanted.waits && session_waits(session, error))
            continue;
        TRY(error);
        const char *next = pawl_answer_text(session->answer, "next");
        page_tell(session, follower->place[0] == '\0');
        snprintf(follower->place, sizeof follower->place, "%s", next != NULL ? next : "");
        follower->wanted.after = follower->place;
        are_more = follower->wanted.waits ||
                   value_map_is_true(session_value(session), BYTES_LITERAL("areMore"));
    }
    return PAWL_OK;
}

enum exit_code events_ls(const struct arguments *arguments)
{
    struct session session;
    struct follower follower = {.wanted = {.size = sizeof follower.wanted,
                                           .after = arguments->values[OPTION_AFTER],
                                           .definition = arguments->values[OPTION_DEFINITION],
                                           .waits = arguments->values[OPTION_FOLLOW] != NULL}};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    struct buffer types = {0};
    enum pawl_error error =
        names_history_types(arguments->values[OPTION_TYPE], &types, &session.diag);
    follower.wanted.types = (const char *)types.data;
    if (error == PAWL_OK)
        error = follow(&session, &follower);
    buffer_done(&types);
    if (error != PAWL_OK)
        code = session_fail(&session, error, NULL);
    else if (!wants_json(arguments))
        fprintf(stderr, "for later events, add --after %s\n", follower.place);
    session_close(&session);
    return code;
}
