/* pawl archive: workflows that ended long ago are written to files, and deleted once these are on
 * the disk. It can be killed at any moment: what was not deleted yet is written again by the next
 * one, under the same run.
 */
#include <assert.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "programs/cli/archive/archive_file.h"
#include "programs/cli/archive/lines.h"
#include "programs/cli/archive/place.h"
#include "programs/cli/archive/stored_files.h"
#include "programs/cli/workflow/commands.h"
#include "programs/cli/workflow/history.h"
#include "programs/common/admin/credentials.h"
#include "programs/common/resources/document.h"
#include "proto/base/array.h"
#include "proto/base/failpoint.h"
#include "proto/large/lift.h"
#include "proto/large/summary.h"
#include "proto/text/file_id.h"
#include "proto/text/json.h"
#include "workflow/time/duration.h"

enum {
    PAGE_RUNS = 100,
    FILE_RUNS = 10000,
    FILE_BYTES = 256 << 20,
    AGAIN_MS = 60000,
    HANDS = 32,
    COPY_FAILURES_MAX = 100, /* of one pass; the store or the disk has then failed */
    LINE_BYTES_KEPT = 1 << 20,
};

/* It is in the file. */
struct archived {
    char run[37];
    char told[HISTORY_PLACE_BYTES]; /* behind its last event there */
};

struct archive {
    struct session session;
    char query[96], by[NAME_BYTES_MAX];
    int64_t age_s;
    bool copies_files;
    _Atomic size_t uncopied_count; /* of this pass: runs that stay because of a stored file */
    bool has_warned;               /* of a retention rule that still comes first */
    pthread_mutex_t mutex;         /* for all that follows, while hands are at work */
    struct archive_file file;
    struct archived *runs;
    size_t count, capacity;
    char found[PAGE_RUNS][37]; /* runs that are to be written */
    size_t found_count, next;  /* of them, or of `runs`: whose turn it is */
    size_t deleted;
    size_t staying_count;          /* of this pass: they cannot be deleted now */
    char staying[37];              /* the first of them, */
    struct pawl_diag reason;       /* and why */
    size_t unsettled_count;        /* of this pass: they stay until an operator settles them */
    struct pawl_diag copy_failure; /* the first cause of `uncopied_count` */
    enum pawl_error error;         /* the first one; its text is the session's */
};

/* Each asks the cluster about one run after the other, so that many questions are on their way. */
struct hand {
    struct archive *archive;
    struct session session;        /* with an answer and a text of its own */
    struct buffer line;            /* what is not in the file yet of the run at hand */
    size_t flushed_bytes;          /* of that line, which are in the file */
    bool has_file;                 /* its line is long, and the others wait until it has ended */
    enum pawl_error error;         /* of writing inside of a history */
    struct buffer file_keys;       /* of the run's stored files that were handled lately */
    struct buffer members;         /* the distinct handles of the run's large members */
    struct pawl_diag copy_failure; /* of this run; empty if there is none */
    pthread_t thread;
};

/* Several at once do the same until there is nothing left, or one of them has failed. */
static enum pawl_error hands_work(struct archive *archive, void *(*work)(void *hand))
{
    struct hand hands[HANDS];
    size_t started = 1;
    archive->next = 0;
    for (size_t i = 0; i < HANDS; i++) {
        hands[i] = (struct hand){.archive = archive, .session = archive->session};
        hands[i].session.answer = NULL;
    }
    while (started < HANDS &&
           pthread_create(&hands[started].thread, NULL, work, &hands[started]) == 0)
        started++;
    (void)work(&hands[0]);
    for (size_t i = 0; i < started; i++) {
        if (i > 0)
            (void)pthread_join(hands[i].thread, NULL);
        pawl_answer_free(hands[i].session.answer);
        buffer_done(&hands[i].line);
        buffer_done(&hands[i].file_keys);
        buffer_done(&hands[i].members);
    }
    return archive->error;
}

/* With the mutex. */
static void failure_keep(struct hand *hand, enum pawl_error error)
{
    struct archive *archive = hand->archive;
    if (error == PAWL_OK || archive->error != PAWL_OK)
        return;
    archive->error = error;
    archive->session.diag = hand->session.diag;
}

/* With the mutex: it is not deleted in this pass. */
static void refusal_keep(struct hand *hand, const char *run, enum pawl_error error)
{
    struct archive *archive = hand->archive;
    if (error != PAWL_E_NOT_FOUND && error != PAWL_E_CONFLICT)
        failure_keep(hand, error);
    if (error != PAWL_E_CONFLICT || archive->staying_count++ > 0)
        return;
    snprintf(archive->staying, sizeof archive->staying, "%s", run);
    archive->reason = hand->session.diag;
}

/* ---- stored files ---- */

/* A history repeats a reference in many events. */
static bool is_repeated(struct hand *hand, struct bytes key)
{
    enum { RECENT_BYTES = 64 << 10 };
    struct buffer *keys = &hand->file_keys;
    for (size_t at = 0; at < keys->size && !keys->is_failed;) {
        const struct bytes earlier = bytes_string((const char *)keys->data + at);
        if (bytes_equal(earlier, key))
            return true;
        at += earlier.size + 1;
    }

    if (keys->size > RECENT_BYTES)
        buffer_reset(keys);
    buffer_append(keys, key.data, key.size);
    buffer_append(keys, "", 1);
    return false;
}

/* Any caller can send a reference that the store does not have, so that must not keep a run. */
static void files_copy(struct hand *hand, const char *run, struct bytes value)
{
    const struct archive *archive = hand->archive;
    struct bytes key;
    while (archive->copies_files && hand->copy_failure.text[0] == '\0' &&
           file_path_next(&value, &key)) {
        if (archive->uncopied_count >= COPY_FAILURES_MAX)
            (void)diag_fail(&hand->copy_failure, PAWL_E_IO, "too many copies have failed");
        else if (!is_repeated(hand, key) &&
                 stored_file_copy(archive->file.folder, key, &hand->copy_failure) ==
                     PAWL_E_NOT_FOUND)
            fprintf(
                stderr,
                "warning: run %s is archived without the file %.*s, which is not in the store\n",
                run, (int)key.size, (const char *)key.data);
    }
}

/* ---- writing ---- */

/* The lines of others are whole, or not begun. */
static enum pawl_error line_flush(struct hand *hand)
{
    if (!hand->has_file)
        pthread_mutex_lock(&hand->archive->mutex);
    hand->has_file = true;
    if (hand->line.is_failed)
        return diag_fail(&hand->session.diag, PAWL_E_NO_MEMORY, "no memory for a workflow");
    TRY(archive_write(&hand->archive->file, buffer_bytes(&hand->line), &hand->session.diag));
    hand->flushed_bytes += hand->line.size;
    buffer_reset(&hand->line);
    return PAWL_OK;
}

static enum pawl_error put(struct hand *hand, const char *text)
{
    buffer_append(&hand->line, text, strlen(text));
    return hand->line.size > LINE_BYTES_KEPT ? line_flush(hand) : PAWL_OK;
}

static void members_note(struct hand *hand, struct bytes answer)
{
    struct value_cursor cursor = value_cursor_of(answer);
    struct value_handle handle;
    for (struct bytes summary; summary_next(&cursor, &summary, &handle);) {
        const struct value_handle *known = (const struct value_handle *)hand->members.data;
        size_t left = hand->members.size / sizeof handle;
        while (left > 0 && memcmp(known[left - 1].id, handle.id, sizeof handle.id) != 0)
            left--;
        if (left == 0)
            buffer_append(&hand->members, &handle, sizeof handle);
    }
}

static void answer_write(struct hand *hand, enum api_schema schema, struct bytes answer,
                         struct buffer *json_out)
{
    struct buffer scratch = {0};
    members_note(hand, answer);
    answer = answer_named(hand->session.arguments, schema, answer, &scratch);
    if (scratch.is_failed)
        json_out->is_failed = true;
    else
        json_write(answer, JSON_COMPACT, json_out);
    buffer_done(&scratch);
}

/* The events of a page, the comma between two pages with them. */
static void page_put(struct history_pages *pages, const struct pawl_answer *page)
{
    struct hand *hand = pages->user;
    struct buffer text = {0};
    files_copy(hand, pages->run_id, history_events(page));
    answer_write(hand, API_HistoryEvent, history_events(page), &text);
    if (text.is_failed)
        hand->error = PAWL_E_NO_MEMORY;
    if (text.size > 2 && hand->error == PAWL_OK) {
        buffer_append(&hand->line, ",", pages->has_begun);
        buffer_append(&hand->line, text.data + 1, text.size - 2);
        hand->error = put(hand, "");
    }
    buffer_done(&text);
}

/* What it is now, when all is told that has happened to it: so the two fit together, if nothing
 * happens later. False: it is there no more, or goes on. */
static enum pawl_error workflow_put(struct hand *hand, const struct pawl_target *target,
                                    bool *has_ended_out)
{
    struct session *session = &hand->session;
    pawl_answer_free(session->answer);
    session->answer = NULL;
    const enum pawl_error error =
        pawl_show(session->pawl, target, &session->answer, &session->diag);
    *has_ended_out = error == PAWL_OK && pawl_answer_text(session->answer, "endedAt") != NULL;
    if (error == PAWL_E_NOT_FOUND)
        return put(hand, "null");
    TRY(error);
    files_copy(hand, target->run, session_value(session));
    answer_write(hand, API_Workflow, session_value(session), &hand->line);
    return PAWL_OK;
}

static enum pawl_error events_put(struct hand *hand, struct history_pages *pages)
{
    hand->error = PAWL_OK;
    const enum pawl_error error = history_tell(&hand->session, pages);
    return error == PAWL_OK || error == PAWL_E_NOT_FOUND ? hand->error : error;
}

/* No command could read a longer line, or erase it. The run then stays in the cluster. */
static bool line_has_room(struct hand *hand, const char *run, uint64_t bytes)
{
    if (hand->flushed_bytes + hand->line.size + bytes <= LINE_BYTES_MAX - LINE_BYTES_KEPT)
        return true;
    (void)diag_fail(&hand->copy_failure, PAWL_E_LIMIT,
                    "with its large values, run %s exceeds the 1 GiB of a line", run);
    return false;
}

static enum pawl_error member_put(struct hand *hand, const char *run, const char *id, size_t *count)
{
    struct pawl_answer *answer = NULL;
    const enum pawl_error error =
        pawl_large_value(hand->session.pawl, run, id, &answer, &hand->session.diag);
    if (error != PAWL_OK) {
        pawl_answer_free(answer);
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error; /* data can look like a summary */
    }

    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    struct bytes member;
    char key[MEMBER_ID_TEXT_BYTES + 4];
    member.data = pawl_answer_msgpack(answer, &member.size);
    files_copy(hand, run, member);
    snprintf(key, sizeof key, "%s\"%s\":", *count > 0 ? "," : "", id);
    buffer_append(&text, key, strlen(key));
    json_write(member, JSON_COMPACT, &text);
    pawl_answer_free(answer);

    if (line_has_room(hand, run, text.size)) {
        assert(hand->line.size == 0);
        buffer_done(&hand->line);
        hand->line = text;
        ++*count;
    } else {
        buffer_done(&text);
    }
    const enum pawl_error flushed = line_flush(hand);
    buffer_done(&hand->line);
    return flushed;
}

/* A history repeats a large member in many events, so the line has each once, under its ID. */
static enum pawl_error members_put(struct hand *hand, const char *run)
{
    const struct value_handle *members = (const struct value_handle *)hand->members.data;
    const size_t count = hand->members.size / sizeof *members;
    uint64_t bytes = 0;
    if (hand->members.is_failed)
        return diag_fail(&hand->session.diag, PAWL_E_NO_MEMORY, "no memory for a workflow");
    for (size_t i = 0; i < count; i++)
        bytes += members[i].size;
    if (count == 0 || hand->copy_failure.text[0] != '\0' || !line_has_room(hand, run, bytes))
        return PAWL_OK;

    TRY(put(hand, ",\"values\":{"));
    TRY(line_flush(hand)); /* The others wait from here on, so only one member is in memory. */
    for (size_t i = 0, written = 0; i < count && hand->copy_failure.text[0] == '\0'; i++) {
        char id[MEMBER_ID_TEXT_BYTES];
        member_id_format(members[i].id, id);
        TRY(member_put(hand, run, id, &written));
    }
    return put(hand, "}");
}

/* It may be retried, or deleted by its rule, at any moment: then the line says that it is not
 * whole, and the run is not deleted. */
static enum pawl_error line_write(struct hand *hand, const char *run, struct archived *archived)
{
    const struct pawl_target target = {.size = sizeof target, .run = run};
    struct history_pages pages = {.run = target, .tell = page_put, .user = hand};
    bool has_ended = false;
    enum pawl_error error = put(hand, "{\"events\":[");
    if (error == PAWL_OK)
        error = events_put(hand, &pages);
    if (error == PAWL_OK)
        error = put(hand, "],\"workflow\":");
    if (error == PAWL_OK)
        error = workflow_put(hand, &target, &has_ended);
    if (error == PAWL_OK)
        error = members_put(hand, run);
    const bool has_files = hand->copy_failure.text[0] == '\0';
    const bool is_whole = has_ended && pages.told[0] != '\0' && has_files;
    if (error == PAWL_OK && pages.is_truncated)
        error = put(hand, ",\"truncated\":true");
    if (error == PAWL_OK)
        error = put(hand, is_whole ? ",\"isWhole\":true}\n" : ",\"isWhole\":false}\n");

    /* A run whose files are missing is left out, unless a part of its line is written already. */
    if (error == PAWL_OK && (has_files || hand->has_file))
        error = line_flush(hand);
    if (error == PAWL_OK && hand->has_file && hand->session.answer != NULL)
        index_add(&hand->archive->file.index, session_value(&hand->session));
    buffer_reset(&hand->line);
    if (is_whole) {
        snprintf(archived->run, sizeof archived->run, "%s", run);
        memcpy(archived->told, pages.told, sizeof archived->told);
    }
    history_done(&pages);
    return error;
}

/* With the mutex: the line is in the file. */
static enum pawl_error archived_keep(struct hand *hand, const struct archived *archived)
{
    struct archive *archive = hand->archive;
    if (archived->run[0] == '\0')
        return PAWL_OK;
    if (!ARRAY_RESERVE(&archive->runs, &archive->capacity, archive->count + 1))
        return diag_fail(&hand->session.diag, PAWL_E_NO_MEMORY, "no memory for a list");
    archive->runs[archive->count++] = *archived;
    return PAWL_OK;
}

/* `deletion` is the answer to a dry run. */
static bool is_unsettled(struct bytes deletion)
{
    return value_map_part(deletion, BYTES_LITERAL("discardedCompensations")).size > 0 ||
           value_map_part(deletion, BYTES_LITERAL("unknownOutcomes")).size > 0;
}

/* What has to stay would be written again by every pass. */
static bool can_go(struct hand *hand, const char *run)
{
    const struct pawl_control control = {
        .size = sizeof control, .act = PAWL_ACT_DELETE, .run = run, .is_dry_run = true};
    struct session *session = &hand->session;
    pawl_answer_free(session->answer);
    session->answer = NULL;
    const enum pawl_error error =
        pawl_control(session->pawl, &control, &session->answer, &session->diag);
    const bool is_kept = error == PAWL_OK && is_unsettled(session_value(session));

    pthread_mutex_lock(&hand->archive->mutex);
    refusal_keep(hand, run, error);
    hand->archive->unsettled_count += is_kept;
    pthread_mutex_unlock(&hand->archive->mutex);
    return error == PAWL_OK && !is_kept;
}

static void run_write(struct hand *hand, const char *run)
{
    struct archived archived = {.run = ""};
    if (!can_go(hand, run))
        return;
    buffer_reset(&hand->file_keys);
    buffer_reset(&hand->members);
    hand->flushed_bytes = 0;
    hand->copy_failure = (struct pawl_diag){0};
    enum pawl_error error = line_write(hand, run, &archived);
    if (!hand->has_file)
        pthread_mutex_lock(&hand->archive->mutex);
    if (error == PAWL_OK)
        error = archived_keep(hand, &archived);
    if (hand->copy_failure.text[0] != '\0' && hand->archive->uncopied_count++ == 0)
        hand->archive->copy_failure = hand->copy_failure;
    failure_keep(hand, error);
    hand->has_file = false;
    pthread_mutex_unlock(&hand->archive->mutex);
}

static bool is_full(const struct archive *archive)
{
    return archive->count >= FILE_RUNS || (archive->count > 0 && archive->file.bytes >= FILE_BYTES);
}

static void *write_all(void *self)
{
    struct hand *hand = self;
    struct archive *archive = hand->archive;
    for (;;) {
        const char *run = NULL;
        pthread_mutex_lock(&archive->mutex);
        if (archive->next < archive->found_count && archive->error == PAWL_OK && !is_full(archive))
            run = archive->found[archive->next++];
        pthread_mutex_unlock(&archive->mutex);
        if (run == NULL)
            return NULL;
        run_write(hand, run);
    }
}

/* ---- deleting ---- */

/* Unless something has happened to it since it was written. */
static enum pawl_error run_delete(struct hand *hand, const struct archived *archived)
{
    char reason[128];
    snprintf(reason, sizeof reason, "archived in %s", hand->archive->file.name);
    const struct pawl_control control = {.size = sizeof control,
                                         .act = PAWL_ACT_DELETE,
                                         .run = archived->run,
                                         .seen = archived->told,
                                         .by = hand->archive->by,
                                         .reason = reason,
                                         .options_json = "{\"archived\":true}"};
    return pawl_control(hand->session.pawl, &control, NULL, &hand->session.diag);
}

static void *delete_all(void *self)
{
    struct hand *hand = self;
    struct archive *archive = hand->archive;
    pthread_mutex_lock(&archive->mutex);
    while (archive->next < archive->count && archive->error == PAWL_OK) {
        const struct archived *archived = &archive->runs[archive->next++];
        pthread_mutex_unlock(&archive->mutex);

        /* A retry between the first check and the export can have left the run unsettled. */
        const bool is_deletable = can_go(hand, archived->run);
        const enum pawl_error error = is_deletable ? run_delete(hand, archived) : PAWL_OK;
        FAILPOINT("archive-deleted-one");
        pthread_mutex_lock(&archive->mutex);
        archive->deleted += is_deletable && error == PAWL_OK;
        refusal_keep(hand, archived->run, error);
    }
    pthread_mutex_unlock(&archive->mutex);
    return NULL;
}

static void file_tell(const struct archive *archive)
{
    if (wants_json(archive->session.arguments))
        printf("{\"file\":\"%s\",\"archived\":%zu,\"deleted\":%zu}\n", archive->file.name,
               archive->count, archive->deleted);
    else
        printf("%s: %zu workflows archived, %zu deleted\n", archive->file.name, archive->count,
               archive->deleted);
    fflush(stdout);
}

/* The file is whole, and what is in it goes. */
static enum pawl_error file_finish(struct archive *archive)
{
    if (archive->count == 0)
        return PAWL_OK;
    FAILPOINT("archive-unfinished");
    TRY(archive_finish(&archive->file, &archive->session.diag));
    archive_unlock(&archive->file);
    FAILPOINT("archive-finished");
    archive->deleted = 0;
    const enum pawl_error error = hands_work(archive, delete_all);
    file_tell(archive);
    archive->count = 0;
    return error;
}

/* ---- retention ---- */

/* Returns the rule that deletes some of the selected runs first, or no bytes. */
static struct bytes shortest_rule(struct bytes rules, const char *definition, int64_t *keep_s_out)
{
    struct bytes rule, shortest = {0};
    *keep_s_out = INT64_MAX;

    EACH_ELEMENT (rule, rules) {
        const struct bytes name = value_map_string(rule, BYTES_LITERAL("definition"));
        int64_t keep_s;
        if (!value_integer(value_member(rule, "keepSeconds"), &keep_s))
            keep_s = INT64_MAX;

        /* A definition's own rule replaces that of the namespace. */
        const bool is_own = definition != NULL && bytes_equal(name, bytes_string(definition));
        if (is_own || ((definition == NULL || name.size == 0) && keep_s < *keep_s_out)) {
            shortest = rule;
            *keep_s_out = keep_s;
        }
        if (is_own)
            break;
    }
    return shortest;
}

/* Warns if retention deletes runs before this command can archive them. */
static enum pawl_error retention_check(struct archive *archive)
{
    struct session *session = &archive->session;
    const char *const *values = session->arguments->values;
    const bool follows = values[OPTION_FOLLOW] != NULL;
    int64_t keep_s;
    session_answer_take(session, NULL);
    TRY(pawl_retention(session->pawl, &session->answer, &session->diag));

    const struct bytes rule = shortest_rule(value_member(session_value(session), "rules"),
                                            values[OPTION_DEFINITION], &keep_s);
    const bool comes_first = value_member(session_value(session), "suspended").size == 0 &&
                             keep_s <= archive->age_s + (follows ? AGAIN_MS / 1000 : 0);
    if (comes_first && !archive->has_warned) {
        const struct bytes name = value_map_string(rule, BYTES_LITERAL("definition"));
        FILE *out = follows ? stderr : warning_stream(session->arguments);
        fputs("warning: the retention rule of ", out);
        text_print(out, name.size > 0 ? name : BYTES_LITERAL("the namespace"));
        fprintf(out,
                " deletes workflows before --older-than %s can archive them; lower that age, "
                "lengthen the rule, which pawl retention ls shows, or run pawl retention suspend\n",
                values[OPTION_OLDER_THAN]);
    }
    archive->has_warned = comes_first;
    return PAWL_OK;
}

/* ---- all of them ---- */

static void page_take(struct archive *archive, struct bytes page)
{
    struct bytes instances, instance;
    struct value_head head;
    archive->found_count = 0;
    if (!value_map_get(page, BYTES_LITERAL("instances"), &instances))
        return;
    struct value_cursor cursor = value_cursor_of(instances);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    while (archive->found_count < head.count && archive->found_count < PAGE_RUNS &&
           value_take(&cursor, &instance) == PAWL_OK) {
        const struct bytes run = value_map_string(instance, BYTES_LITERAL("run"));
        snprintf(archive->found[archive->found_count++], sizeof archive->found[0], "%.*s",
                 (int)run.size, (const char *)run.data);
    }
}

/* A file that is full is finished in the middle of a page. */
static enum pawl_error page_archive(struct archive *archive, struct bytes page)
{
    page_take(archive, page);
    while (archive->found_count > 0) {
        TRY(archive_lock(&archive->file, &archive->session.diag));
        TRY(hands_work(archive, write_all));
        archive->found_count -= archive->next;
        memmove(archive->found, archive->found[archive->next],
                archive->found_count * sizeof archive->found[0]);
        if (is_full(archive))
            TRY(file_finish(archive));
    }
    return PAWL_OK;
}

static void staying_tell(const struct archive *archive)
{
    if (archive->unsettled_count > 0)
        fprintf(stderr,
                "%zu kept with pending compensations or unknown outcomes; pawl wf ls "
                "'@unsettled = true' lists them, and pawl wf why names the repair\n",
                archive->unsettled_count);
    if (archive->staying_count == 0)
        return;
    fprintf(stderr, "%zu postponed; for example, run %s: ", archive->staying_count,
            archive->staying);
    text_print(stderr, bytes_string(archive->reason.text));
    fputc('\n', stderr);
}

/* A caller that may see runs, but not their payloads, would write useless lines. */
static enum pawl_error permission_check(struct session *session)
{
    session_answer_take(session, NULL);
    TRY(pawl_whoami(session->pawl, &session->answer, &session->diag));
    return credential_require(session_value(session), "read", pawl_namespace(session->pawl),
                              &session->diag);
}

/* What is left of a file that could not be finished is dropped: nothing in it was deleted. */
static enum pawl_error archive_all(struct archive *archive)
{
    struct session *session = &archive->session;
    struct pawl_answer *page = NULL;
    enum pawl_error error;
    const char *next = NULL;
    TRY(retention_check(archive));
    TRY(permission_check(session));

    archive->error = PAWL_OK;
    archive->staying_count = archive->unsettled_count = 0;
    archive->uncopied_count = 0;
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .query = archive->query,
                                       .definition = session->arguments->values[OPTION_DEFINITION],
                                       .limit = PAGE_RUNS,
                                       .after = next,
                                       .after_bytes = next != NULL ? strlen(next) : 0};
        struct pawl_answer *following;
        size_t size;
        error = pawl_list(session->pawl, &list, &following, &session->diag);
        pawl_answer_free(page);
        page = following;
        if (error == PAWL_OK) {
            const void *data = pawl_answer_msgpack(page, &size);
            error = page_archive(archive, bytes_of(data, size));
        }
        next = error == PAWL_OK ? pawl_answer_text(page, "next") : NULL;
    } while (next != NULL);
    if (error == PAWL_OK)
        error = file_finish(archive);
    if (error == PAWL_OK && archive->uncopied_count > 0)
        error = diag_fail(&session->diag, PAWL_E_IO, "%zu run(s) stay in the cluster: %s",
                          (size_t)archive->uncopied_count, archive->copy_failure.text);
    staying_tell(archive);
    pawl_answer_free(page);
    archive_drop(&archive->file);
    archive_unlock(&archive->file);
    archive->count = 0;
    return error;
}

static enum exit_code archive_until_told(struct archive *archive)
{
    struct session *session = &archive->session;
    const bool is_for_ever = session->arguments->values[OPTION_FOLLOW] != NULL;
    enum pawl_error error = archive_all(archive);
    while (is_for_ever && (error == PAWL_OK || session_waits(session, error))) {
        pause_ms(error == PAWL_OK ? AGAIN_MS : 0);
        error = archive_all(archive);
    }
    return error == PAWL_OK ? EXIT_OK : session_fail(session, error, NULL);
}

/* Nobody deletes the workflows of all namespaces because he has named none. */
static enum pawl_error arguments_check(const struct arguments *arguments, int64_t *age_us_out,
                                       struct pawl_diag *diag)
{
    const char *age = arguments->values[OPTION_OLDER_THAN];
    if (age == NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "missing minimum age; pass --older-than, such as 30d or 12h");
    const char *problem = duration_parse(bytes_string(age), age_us_out);
    if (problem != NULL || *age_us_out < 0)
        return diag_fail(diag, PAWL_E_INVALID, "--older-than: \"%s\" is %s", age,
                         problem != NULL ? problem : "negative");
    if (arguments->values[OPTION_NAMESPACE] == NULL)
        return diag_fail(
            diag, PAWL_E_INVALID,
            "missing namespace; pass -n to select the workflows to archive and delete");
    return PAWL_OK;
}

enum exit_code archive_make(const struct arguments *arguments)
{
    struct archive archive = {.mutex = PTHREAD_MUTEX_INITIALIZER};
    struct pawl_diag diag = {0};
    int64_t age_us = 0;
    if (arguments_check(arguments, &age_us, &diag) != PAWL_OK ||
        (arguments->values[OPTION_WITH_FILES] != NULL &&
         stored_files_find(arguments, &archive.copies_files, &diag) != PAWL_OK)) {
        (void)error_print(arguments, PAWL_E_INVALID, diag.text, NULL);
        return EXIT_USAGE;
    }
    (void)asker_name(archive.by);
    /* Nodes of every version read up to nine digits of seconds, which is 31 years. */
    const long long age_s =
        age_us < INT64_C(999999999000000) ? (age_us + 999999) / 1000000 : 999999999;
    /* Who has ended by then had started by then, and that is what they are found by. */
    snprintf(archive.query, sizeof archive.query,
             "@startedAt < %llds ago and @finishedAt < %llds ago", age_s, age_s);
    archive.age_s = age_s;
    enum exit_code code = session_open(&archive.session, arguments);
    if (code != EXIT_OK)
        return code;
    enum pawl_error error = place_check_mount(arguments->words[0], &archive.session.diag);
    if (error == PAWL_OK)
        error = archive_open(arguments->words[0], &archive.file, &archive.session.diag);
    if (error == PAWL_OK) {
        code = archive_until_told(&archive);
        archive_close(&archive.file);
    } else {
        code = session_fail(&archive.session, error, NULL);
    }
    free(archive.runs);
    session_close(&archive.session);
    return code;
}
