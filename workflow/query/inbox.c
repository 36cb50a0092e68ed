/* The human tasks of a candidate. A page merges the inbox rows of the candidate's name and groups
 * in each namespace. They sort by due time, so its cost does not depend on the number of tasks.
 * An operator lists the tasks of all candidates. Past decisions sort newest first. */
#include <assert.h>
#include <stdio.h>

#include "workflow/query/people/closed_task.h"
#include "workflow/query/people/directory.h"
#include "workflow/query/people/request_view.h"
#include "workflow/query/people/task_search.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/find.h"
#include "workflow/run/forms/past_decision.h"
#include "workflow/run/state/human.h"

enum { PAGE_DEFAULT = 50, PAGE_MAX = 1000, EXCLUDED_MAX = 1000, STREAMS_MAX = 1000 };

static enum pawl_error task_find(struct query *query, struct bytes space, struct id128 run,
                                 uint32_t number, struct open_task *found)
{
    const struct run_row *row = &found->run.row;
    const enum pawl_error error = find_header(&query->rows, run, &found->run.row);
    found->run.id = run;
    found->step = NULL;
    if (error != PAWL_OK || !bytes_equal(row->namespace_name, space))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(pages_merge(&query->rows, run, &found->run.row,
                    (struct stub_filter){stub_has_timer, &number, .is_unique = true}));
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; i < row->tokens.count && found->step == NULL; i++) {
        bool is_found;
        TRY(wf_human_match(query->arena, &tokens[i].awaited, number, &found->task, &is_found));
        found->step = is_found ? &tokens[i].awaited : NULL;
    }
    return PAWL_OK;
}

static bool is_listed(const struct msg_tasks *asked, enum verb verb, const struct human_task *task)
{
    if (verb == VERB_CONTROL)
        return asked->user.size == 0 || wf_human_is_with(task, asked->user);
    return wf_human_standing(task, &asked->viewer) == HUMAN_CANDIDATE;
}

/* The link in a notice has only the ID of the run, which stands for the viewer's last task. */
static enum pawl_error id_resolve(struct query *query, const struct msg_tasks *asked,
                                  struct id128 *run_out, uint32_t *number_out)
{
    struct query_run run;
    *number_out = 0;
    if (asked->is_decided || !id128_parse(asked->id, &run.id)) {
        if (!wf_human_id_parse(asked->id, run_out, number_out))
            *number_out = 0;
        return PAWL_OK;
    }

    *run_out = run.id;
    const enum pawl_error error = find_header(&query->rows, run.id, &run.row);
    if (error != PAWL_OK || !bytes_equal(run.row.namespace_name, asked->namespace_name))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return last_task_find(query, &run, &asked->viewer, number_out);
}

static enum pawl_error one_show(struct query *query, const struct msg_tasks *asked)
{
    struct open_task found = {.step = NULL};
    struct id128 run;
    uint32_t number;
    TRY(id_resolve(query, asked, &run, &number));
    const bool is_id = number != 0;
    if (is_id && asked->is_decided)
        return task_decided_show(query, asked, run, number);
    if (is_id)
        TRY(task_find(query, asked->namespace_name, run, number, &found));
    if (found.step == NULL && bytes_equal(found.run.row.namespace_name, asked->namespace_name))
        return closed_task_fail(query, &found.run, number, &asked->viewer);
    if (found.step == NULL)
        return wf_human_admit(HUMAN_STRANGER, &query->reason, query->diag);
    TRY(wf_human_admit(wf_human_standing(&found.task, &asked->viewer), &query->reason,
                       query->diag));
    TRY(request_view_make(query, &found.run, AUDIENCE_CANDIDATE, &asked->viewer, &found.request));
    TRY(request_page_find(query, &found.run, &found.page));
    return task_view_pack(query, &found, DETAIL_WHOLE);
}

/* ---- a page ---- */

/* The rows of one name, or the tasks of one run. */
struct stream {
    struct bytes space;
    bool is_of_run;
    struct bytes tails; /* of a run's tasks, unsorted */
    enum inbox_kind kind;
    struct bytes name;
    bool has_head;
    uint8_t head[INBOX_TAIL_BYTES];
};

static void tails_seek(struct stream *stream, struct bytes after)
{
    stream->has_head = false;
    for (size_t i = 0; i < stream->tails.size; i += INBOX_TAIL_BYTES) {
        const uint8_t *tail = stream->tails.data + i;
        if ((after.size > 0 && memcmp(tail, after.data, INBOX_TAIL_BYTES) <= 0) ||
            (stream->has_head && memcmp(tail, stream->head, INBOX_TAIL_BYTES) > 0))
            continue;
        memcpy(stream->head, tail, INBOX_TAIL_BYTES);
        stream->has_head = true;
    }
}

/* Collects only the viewer's tasks, so that `next` reveals nothing about the others. */
static enum pawl_error tails_collect(struct query *query, const struct msg_tasks *asked,
                                     enum verb verb, struct bytes space, struct bytes *tails_out)
{
    struct id128 run;
    struct run_row row;
    const enum pawl_error error = find_workflow(&query->rows, space, asked->workflow_id, &run);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(find_run(&query->rows, run, &row));
    const struct token_row *tokens = row.tokens.elements;
    uint8_t *tails = arena_array(query->arena, row.tokens.count + 1, INBOX_TAIL_BYTES);
    size_t count = 0;
    for (size_t i = 0; i < row.tokens.count; i++) {
        struct human_task task;
        if (tokens[i].awaited.human.size == 0)
            continue;
        TRY(codec_decode(&schema_human_task, tokens[i].awaited.human, query->arena, &task, NULL));
        if (is_listed(asked, verb, &task))
            wf_inbox_tail(run, &task, tails + INBOX_TAIL_BYTES * count++);
    }
    *tails_out = bytes_of(tails, INBOX_TAIL_BYTES * count);
    return PAWL_OK;
}

/* Moves to the first row after `tail`, or to the first of all if `tail` is empty. */
static enum pawl_error stream_seek(struct query *query, struct stream *stream, struct bytes tail)
{
    if (stream->is_of_run) {
        tails_seek(stream, tail);
        return PAWL_OK;
    }
    const struct view *view = query->rows.view;
    const struct bytes space = stream->space;
    const struct bytes prefix =
        wf_inbox_key(query->arena, space, stream->kind, stream->name, bytes_of(NULL, 0));
    const struct bytes last = wf_inbox_key(query->arena, space, stream->kind, stream->name, tail);
    const struct bytes begin = tail.size > 0 ? key_end(query->arena, last) : prefix;
    const struct bytes end = key_end(query->arena, prefix);
    struct row row;
    size_t count;
    TRY(view->scan(view->self, TABLE_SEARCH, begin, end, 1, &row, &count));
    stream->has_head = count > 0;
    if (count > 0 && row.key.size != prefix.size + INBOX_TAIL_BYTES)
        return PAWL_E_CORRUPT;
    if (count > 0)
        memcpy(stream->head, row.key.data + prefix.size, INBOX_TAIL_BYTES);
    return PAWL_OK;
}

struct merge {
    enum verb verb; /* `control` for an operator, and otherwise `work` */
    struct stream *streams;
    size_t count;
    struct bytes after; /* empty on the first page */
    uint8_t last[INBOX_TAIL_BYTES];
    struct word_search search;
    struct directory directory; /* for an operator */
};

static const struct stream *merge_first(const struct merge *merge)
{
    const struct stream *first = NULL;
    for (const struct stream *at = merge->streams; at < merge->streams + merge->count; at++)
        if (at->has_head && (first == NULL || memcmp(at->head, first->head, sizeof at->head) < 0))
            first = at;
    return first;
}

static int digit_of(uint8_t c)
{
    return c >= '0' && c <= '9' ? c - '0' : c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* Keeps the stream if it has a row for this page or a later one. */
static enum pawl_error stream_add(struct query *query, struct merge *merge, struct stream stream)
{
    TRY(stream_seek(query, &stream, merge->after));
    if (stream.has_head && merge->count == STREAMS_MAX)
        return diag_fail(query->diag, PAWL_E_LIMIT,
                         "you have tasks in more than %d combinations of namespace and group; "
                         "specify a namespace",
                         STREAMS_MAX);
    if (stream.has_head)
        merge->streams[merge->count++] = stream;
    return PAWL_OK;
}

static enum pawl_error space_add(struct query *query, const struct msg_tasks *asked,
                                 struct bytes space, struct merge *merge)
{
    const struct task_viewer *viewer = &asked->viewer;
    const struct bytes *groups = viewer->groups.elements;
    struct stream stream = {.space = space, .kind = INBOX_ALL};
    if (asked->is_decided) {
        stream.kind = INBOX_DECIDED;
        stream.name = wf_decider_name(query->arena, viewer);
        return stream_add(query, merge, stream);
    }

    stream.is_of_run = asked->workflow_id.size > 0;
    if (stream.is_of_run)
        TRY(tails_collect(query, asked, merge->verb, space, &stream.tails));
    if (stream.is_of_run || viewer->is_admin || merge->verb == VERB_CONTROL)
        return stream_add(query, merge, stream);
    TRY(stream_seek(query, &stream, merge->after));
    if (!stream.has_head) /* the namespace has no more tasks for any candidate */
        return PAWL_OK;
    TRY(stream_add(query, merge,
                   (struct stream){.space = space, .kind = INBOX_USER, .name = viewer->name}));
    for (size_t i = 0; i < viewer->groups.count && i < GROUPS_MAX; i++)
        TRY(stream_add(query, merge,
                       (struct stream){.space = space, .kind = INBOX_GROUP, .name = groups[i]}));
    return PAWL_OK;
}

static enum pawl_error merge_open(struct query *query, const struct msg_tasks *asked,
                                  struct merge *merge)
{
    const struct bytes after = asked->after;
    struct bytes space = asked->namespace_name;
    bool is_valid = after.size == 0 || after.size == 2 * sizeof merge->last;
    for (size_t i = 0; is_valid && i < after.size; i++) {
        is_valid = digit_of(after.data[i]) >= 0;
        merge->last[i / 2] = (uint8_t)(merge->last[i / 2] * 16 + digit_of(after.data[i]));
    }
    if (!is_valid)
        return diag_fail(query->diag, PAWL_E_INVALID,
                         "'after' must be the `next` of an earlier page");
    merge->after = bytes_of(merge->last, after.size / 2);
    merge->streams = arena_array(query->arena, space.size > 0 ? 1 + GROUPS_MAX : STREAMS_MAX,
                                 sizeof *merge->streams);
    if (space.size > 0)
        return space_add(query, asked, space, merge);
    for (;;) {
        TRY(query_namespace_next(query->rows.view, query->arena, TABLE_SEARCH, &space));
        if (space.size == 0)
            return PAWL_OK;
        if (rights_allow(&asked->viewer.rights, merge->verb, space, bytes_of(NULL, 0)))
            TRY(space_add(query, asked, space, merge));
    }
}

/* Packs the task of the first row if it is listed, and moves past all of its rows. */
static enum pawl_error merge_take(struct query *query, const struct msg_tasks *asked,
                                  struct merge *merge, bool *is_shown_out)
{
    const struct stream *first = merge_first(merge);
    assert(first != NULL);
    const struct bytes space = first->space;
    struct id128 run;
    memcpy(merge->last, first->head, sizeof merge->last);
    memcpy(run.byte, merge->last + 8, sizeof run.byte);
    for (struct stream *at = merge->streams; at < merge->streams + merge->count; at++)
        if (at->has_head && memcmp(at->head, merge->last, sizeof at->head) == 0)
            TRY(stream_seek(query, at, bytes_of(merge->last, sizeof merge->last)));

    const uint32_t number = be32_get(merge->last + 24);
    if (asked->is_decided)
        return task_search_decided(query, &merge->search, run, number, is_shown_out);

    struct open_task found = {.step = NULL};
    TRY(task_find(query, space, run, number, &found));
    if (found.step == NULL)
        return diag_fail(query->diag, PAWL_E_INTERNAL, "the inbox lists a task that is not open");

    *is_shown_out = is_listed(asked, merge->verb, &found.task);
    if (!*is_shown_out)
        return PAWL_OK;
    if (merge->verb == VERB_WORK)
        return task_search_open(query, &merge->search, &found, is_shown_out);

    found.is_unreachable =
        directory_lacks_candidate(&merge->directory, &found.run.row, &found.task);
    return task_view_pack(query, &found, DETAIL_OPERATOR);
}

static enum pawl_error page_show(struct query *query, const struct msg_tasks *asked, enum verb verb)
{
    const uint32_t limit = asked->limit == 0         ? PAGE_DEFAULT
                           : asked->limit > PAGE_MAX ? PAGE_MAX
                                                     : asked->limit;
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    struct merge merge = {.verb = verb};
    struct bytes tasks = {NULL, 0};
    char next[2 * INBOX_TAIL_BYTES + 1];
    uint32_t count = 0, excluded_count = 0;
    TRY(word_search_init(query, asked->words, &merge.search));
    TRY(merge_open(query, asked, &merge));
    if (verb == VERB_CONTROL && merge_first(&merge) != NULL)
        TRY(directory_read(query, &merge.directory));
    while (merge_first(&merge) != NULL && count < limit && excluded_count < EXCLUDED_MAX &&
           !word_search_is_spent(&merge.search) && query->arena->used < ARENA_BYTES_MAX / 2 &&
           out->size - begin < VALUE_BYTES_MAX) {
        bool is_shown = false;
        TRY(merge_take(query, asked, &merge, &is_shown));
        count += is_shown;
        excluded_count += !is_shown;
    }
    if (count > 0)
        TRY(query_answer_take(query, begin, &tasks));
    pack_map(out, 2);
    pack_text(out, "tasks");
    pack_array(out, count);
    buffer_append(out, tasks.data, tasks.size);
    for (size_t i = 0; i < sizeof merge.last; i++)
        snprintf(next + 2 * i, 3, "%02x", merge.last[i]);
    pack_text(out, "next");
    if (merge_first(&merge) != NULL)
        pack_text(out, next);
    else
        pack_null(out);
    return PAWL_OK;
}

enum pawl_error query_tasks(struct query *query, enum request_kind kind, struct bytes body,
                            struct bytes *answer_out)
{
    const size_t begin = query->scratch->size;
    struct msg_tasks asked;
    TRY(codec_decode(&schema_tasks, body, query->arena, &asked, query->diag));
    if (asked.namespace_name.size == 0 && asked.id.size > 0)
        asked.namespace_name = BYTES_LITERAL("default");
    if (asked.is_decided && asked.workflow_id.size > 0)
        return diag_fail(query->diag, PAWL_E_INVALID,
                         "decisions cannot be listed by workflow; search them by words instead");
    if (kind == REQUEST_OPEN_TASKS)
        TRY(page_show(query, &asked, VERB_CONTROL));
    else
        TRY(asked.id.size > 0 ? one_show(query, &asked) : page_show(query, &asked, VERB_WORK));
    return query_answer_take(query, begin, answer_out);
}
