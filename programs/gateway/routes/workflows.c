/* Reading one workflow, and searching and counting many. */
#include "programs/gateway/routes/route.h"

#include "proto/value/counted.h"

static struct pawl_target target_of(struct request *request)
{
    return (struct pawl_target){.size = sizeof(struct pawl_target),
                                .workflow_id = request_text(request, "workflowId"),
                                .run = request_text(request, "run"),
                                .started_run = request_text(request, "Pawl-Started-Run")};
}

void route_get_workflow(struct request *request)
{
    const struct pawl_target target = target_of(request);
    REQUEST_CALL(request, request_relay, pawl_show, &target);
}

void route_explain_workflow(struct request *request)
{
    const struct pawl_target target = target_of(request);
    REQUEST_CALL(request, request_relay, pawl_why, &target);
}

void route_get_history(struct request *request)
{
    struct pawl_target target = target_of(request);
    target.before = request_text(request, "before");
    target.after = request_text(request, "after");
    REQUEST_CALL(request, request_relay, pawl_history, &target);
}

/* A node examines a bounded number of runs for each call, so one request makes several calls. */
enum { PAGE_DEFAULT = 50, COUNT_CHUNK_RUNS = 20000, SEARCH_CALLS_MAX = 50 };

struct search {
    bool is_count;
    struct pawl_list list;
    char next[64];
    struct buffer workflows;
    struct bytes warning;
    uint64_t count;
    uint32_t call_count;
};

static void search_more(struct request *request);

static void reply_search(struct request *request, struct bytes last_page)
{
    const struct search *search = request->state;
    struct buffer out = {.is_failed = search->workflows.is_failed};
    const struct bytes tasks = value_map_part(last_page, BYTES_LITERAL("tasks"));
    const struct counted map = counted_map(&out);
    pack_optional_value(&out, "tasks", tasks);
    if (search->is_count) {
        pack_pair_unsigned(&out, "count", search->count);
    } else {
        pack_text(&out, "instances");
        pack_array(&out, (uint32_t)search->count);
        buffer_append(&out, search->workflows.data, search->workflows.size);
    }
    pack_text(&out, "next");
    pack_value(&out, value_member(last_page, "next"));
    pack_text(&out, "scans");
    pack_bool(&out, value_map_is_true(last_page, BYTES_LITERAL("scans")));
    if (search->warning.size > 0)
        pack_pair_string(&out, "note", search->warning);
    counted_close(map);
    request_reply_take(request, 200, &out);
}

static void on_chunk(struct request *request, struct pawl_answer *answer)
{
    struct search *search = request->state;
    if (request_relay_error(request, answer))
        return;
    const struct bytes page = answer_value(answer);
    const struct bytes next = value_map_string(page, BYTES_LITERAL("next"));
    if (search->call_count++ == 0)
        search->warning = request_keep(request, value_map_string(page, BYTES_LITERAL("note")));
    search->count += (uint64_t)request_member_integer(page, "count", 0);
    for (struct members at = members_of(value_member(page, "instances")); members_next(&at);) {
        pack_value(&search->workflows, at.value);
        search->count++;
        search->list.limit--;
    }
    /* The client adds up the counts per task, as it must for several pages anyway. */
    const uint32_t calls_max = search->is_count && search->list.has_details ? 1 : SEARCH_CALLS_MAX;
    if (next.size == 0 || next.size > sizeof search->next || search->list.limit == 0 ||
        search->call_count == calls_max) {
        reply_search(request, page);
        return;
    }
    search->list.after = memcpy(search->next, next.data, next.size);
    search->list.after_bytes = next.size;
    search_more(request);
}

static void search_more(struct request *request)
{
    const struct search *search = request->state;
    if (search->is_count)
        REQUEST_CALL(request, on_chunk, pawl_count, &search->list);
    else
        REQUEST_CALL(request, on_chunk, pawl_list, &search->list);
}

static void end_search(struct request *request)
{
    struct search *search = request->state;
    buffer_done(&search->workflows);
}

static void start_search(struct request *request, bool is_count, uint32_t limit)
{
    struct search *search = route_state(request, sizeof *search);
    if (search == NULL)
        return;
    request_on_end(request, end_search);
    search->is_count = is_count;
    search->list = route_page(request);
    search->list.limit = limit;
    search->list.query = request_text(request, "q");
    search->list.definition = request_text(request, "definition");
    search->list.status = request_text(request, "status");
    search->list.has_details = request_flag(request, "details");
    search_more(request);
}

void route_list_workflows(struct request *request)
{
    start_search(request, false, (uint32_t)request_integer(request, "limit", PAGE_DEFAULT));
}

void route_count_workflows(struct request *request)
{
    start_search(request, true, COUNT_CHUNK_RUNS);
}
