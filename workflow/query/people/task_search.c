#include "workflow/query/people/task_search.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/query/people/request_view.h"
#include "workflow/rows/find.h"
#include "workflow/run/forms/past_decision.h"
#include "workflow/run/state/human.h"
#include "workflow/time/time.h"

/* A default is visible only if the form has its field. */
static void defaults_add(struct buffer *out, struct bytes arguments)
{
    const struct bytes defaults = value_map_part(arguments, BYTES_LITERAL("defaults"));
    const struct bytes form = value_map_part(arguments, BYTES_LITERAL("form"));
    struct node_pairs fields = node_pairs_of(value_map_part(form, BYTES_LITERAL("properties")));
    for (struct node_pair field; node_pair_next(&fields, &field);)
        word_value_add(out, value_map_part(defaults, field.key), field.value);
}

/* Adds what a page shows of an open task's arguments, or of a decision's details. */
static void shown_add(struct buffer *out, struct bytes parts)
{
    const struct bytes none = {NULL, 0};
    const struct bytes data = value_map_part(parts, BYTES_LITERAL("data"));
    word_value_add(out, value_map_part(parts, BYTES_LITERAL("show")), none);
    if (value_kind_of(data) == VALUE_MAP)
        word_members_add(out, data, value_map_part(parts, BYTES_LITERAL("dataSchemas")));
    else
        word_value_add(out, data, none);
    defaults_add(out, parts);
}

static enum pawl_error open_match(struct query *query, struct word_search *search,
                                  const struct open_task *found,
                                  const struct request_brief *request, bool *is_match_out)
{
    const size_t begin = query->scratch->size;
    struct bytes arguments = found->step->arguments;
    if (found->step->arguments_value != 0)
        TRY(query_value(query, found->run.id, &found->run.row.values, found->step->arguments_value,
                        &arguments));

    word_text_add(query->scratch, wf_human_title(arguments));
    shown_add(query->scratch, arguments);
    return word_search_match(query, search, begin, found->run.id, request, is_match_out);
}

static enum pawl_error decided_match(struct query *query, struct word_search *search,
                                     struct id128 run, const struct human_task *task,
                                     const struct request_brief *request, bool *is_match_out)
{
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    bool is_approved;
    word_text_add(out, task->title);
    word_value_add(out, task->answer, bytes_of(NULL, 0));
    if (value_boolean(value_map_part(task->answer, BYTES_LITERAL("answer")), &is_approved))
        word_text_add(out, bytes_string(is_approved ? "approved" : "rejected"));
    shown_add(out, task->details);
    return word_search_match(query, search, begin, run, request, is_match_out);
}

enum pawl_error task_search_open(struct query *query, struct word_search *search,
                                 struct open_task *found, bool *is_packed_out)
{
    struct request_brief request;
    TRY(request_brief_find(query, &found->run, NULL, search->words.size > 0, &request));
    *is_packed_out = true;
    if (search->words.size > 0)
        TRY(open_match(query, search, found, &request, is_packed_out));

    found->request_title = request.title;
    found->requester = request.requester;
    return *is_packed_out ? task_view_pack(query, found, DETAIL_LISTED) : PAWL_OK;
}

static void members_pack(struct buffer *out, struct bytes map)
{
    struct node_pair pair;
    for (struct node_pairs at = node_pairs_of(map); node_pair_next(&at, &pair);) {
        pack_string(out, pair.key);
        pack_value(out, pair.value);
    }
}

/* A list has neither the request's page nor the task's details. */
static void decided_pack(struct buffer *out, const struct query_run *run,
                         const struct human_task *task, const struct request_brief *request,
                         struct bytes page, struct bytes details)
{
    char id[HUMAN_ID_BYTES];
    wf_human_id_format(run->id, task->number, id);

    const struct counted entry = counted_map(out);
    pack_pair_string(out, "id", bytes_string(id));
    pack_pair_string(out, "namespace", run->row.namespace_name);
    pack_pair_string(out, "title", task->title);
    pack_text(out, "openedAt");
    time_pack(task->opened_us, out);
    pack_optional_string(out, "requestTitle", request->title);
    pack_optional_string(out, "requestedBy", request->requester);
    pack_optional_value(out, "request", page);
    members_pack(out, details);

    pack_text(out, "decision");
    const struct counted decision = counted_map(out);
    pack_text(out, "decidedAt");
    time_pack(task->decided_us, out);
    members_pack(out, task->answer);
    counted_close(decision);
    counted_close(entry);
}

enum pawl_error task_search_decided(struct query *query, struct word_search *search,
                                    struct id128 run, uint32_t number, bool *is_packed_out)
{
    struct query_run found = {.id = run};
    struct human_task task;
    const enum pawl_error error = find_header(&query->rows, run, &found.row);
    *is_packed_out = false;
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    TRY(changes_get_row(&query->rows, TABLE_TAKEN, wf_decision_key(query->arena, run, number),
                        &schema_human_task, &task));
    assert(task.number == number && task.decider.size > 0);

    struct request_brief request;
    TRY(request_brief_find(query, &found, &task, search->words.size > 0, &request));
    *is_packed_out = true;
    if (search->words.size > 0)
        TRY(decided_match(query, search, run, &task, &request, is_packed_out));
    if (*is_packed_out)
        decided_pack(query->scratch, &found, &task, &request, bytes_of(NULL, 0), bytes_of(NULL, 0));
    return PAWL_OK;
}

enum pawl_error task_decided_show(struct query *query, const struct msg_tasks *asked,
                                  struct id128 run, uint32_t number)
{
    const struct bytes decider = wf_decider_name(query->arena, &asked->viewer);
    struct query_run found = {.id = run};
    struct human_task task = {.number = 0};

    enum pawl_error error = find_run(&query->rows, run, &found.row);
    if (error == PAWL_OK)
        error =
            changes_get_row(&query->rows, TABLE_TAKEN, wf_decision_key(query->arena, run, number),
                            &schema_human_task, &task);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error != PAWL_OK || !bytes_equal(task.decider, decider) ||
        !bytes_equal(found.row.namespace_name, asked->namespace_name))
        return query_fail(query, PAWL_E_NOT_FOUND, REASON(TASK_NOT_FOUND),
                          "you have completed no task with this ID");

    struct request_brief brief;
    struct bytes page;
    TRY(request_brief_find(query, &found, &task, false, &brief));
    TRY(request_view_of_decider(query, &found, &asked->viewer, &task, &page));
    decided_pack(query->scratch, &found, &task, &brief, page, task.details);
    return PAWL_OK;
}
