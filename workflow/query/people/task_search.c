#include "workflow/query/people/task_search.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/filter/words.h"
#include "workflow/query/people/request_view.h"
#include "workflow/rows/find.h"
#include "workflow/run/forms/past_decision.h"
#include "workflow/run/state/human.h"
#include "workflow/time/time.h"

static void text_add(struct buffer *out, struct bytes text)
{
    buffer_append(out, text.data, text.size);
    buffer_append(out, " ", 1);
}

/* Adds the strings and numbers of a value, which may be empty. The value limits the depth. */
static void value_add(struct buffer *out, struct bytes value)
{
    struct bytes part;
    struct node_pair pair;
    if (value.size == 0)
        return;

    const enum value_kind kind = value_kind_of(value);
    if (value_string(value, &part)) {
        text_add(out, part);
    } else if (kind == VALUE_INTEGER || kind == VALUE_UNSIGNED || kind == VALUE_FLOAT) {
        json_write(value, JSON_COMPACT, out);
        buffer_append(out, " ", 1);
    } else if (kind == VALUE_ARRAY) {
        for (struct node_elements at = node_elements_of(value); node_element_next(&at, &part);)
            value_add(out, part);
    } else if (value_map_get(value, BYTES_LITERAL("$file"), &part)) {
        /* The checksum of a file contains almost any short number. */
        text_add(out, value_map_string(value, BYTES_LITERAL("name")));
    } else {
        for (struct node_pairs at = node_pairs_of(value); node_pair_next(&at, &pair);)
            value_add(out, pair.value);
    }
}

/* A default is visible only if the form has its field. */
static void defaults_add(struct buffer *out, struct bytes arguments)
{
    const struct bytes defaults = value_map_part(arguments, BYTES_LITERAL("defaults"));
    const struct bytes form = value_map_part(arguments, BYTES_LITERAL("form"));
    struct node_pairs fields = node_pairs_of(value_map_part(form, BYTES_LITERAL("properties")));
    for (struct node_pair field; node_pair_next(&fields, &field);)
        value_add(out, value_map_part(defaults, field.key));
}

enum { AMOUNT_BYTES_MAX = 32 };

/* Spells an amount such as 1,000.50 or 1.000,50 as JSON does. Returns any other word unchanged. */
static struct bytes amount_normalize(struct bytes word, char plain[AMOUNT_BYTES_MAX])
{
    size_t size = 0;
    bool has_cents = false;
    if (word.size > AMOUNT_BYTES_MAX)
        return word;

    for (size_t i = 0; i < word.size; i++) {
        const char each = (char)word.data[i];
        if (each >= '0' && each <= '9') {
            plain[size++] = each;
        } else if ((each != '.' && each != ',') || i == 0 || word.size - i < 3) {
            return word;
        } else if (word.size - i == 3) {
            plain[size++] = '.';
            has_cents = true;
        }
    }

    while (has_cents && plain[size - 1] == '0')
        size--;
    return bytes_of(plain, has_cents && plain[size - 1] == '.' ? size - 1 : size);
}

/* All that the viewer sees of a task. */
struct visible {
    struct id128 run; /* it is a part of the task's ID, and the reference of a request */
    struct bytes title;
    struct bytes data;      /* `show`, or the answer */
    struct bytes arguments; /* of an open task */
    struct bytes verdict;   /* the word for a boolean answer */
    struct request_brief request;
};

static enum pawl_error match(struct query *query, struct task_search *search,
                             const struct visible *visible, bool *is_match_out)
{
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    struct bytes text;
    *is_match_out = true;
    if (search->words.size == 0)
        return PAWL_OK;

    text_add(out, visible->title);
    text_add(out, visible->verdict);
    text_add(out, visible->request.title);
    text_add(out, visible->request.requester);
    value_add(out, visible->data);
    defaults_add(out, visible->arguments);
    value_add(out, visible->request.fields);
    TRY(query_answer_take(query, begin, &text));

    for (struct bytes rest = search->words; rest.size > 0 && *is_match_out;) {
        const struct bytes word = filter_word_take(&rest);
        struct id128 id;
        char plain[AMOUNT_BYTES_MAX];
        const struct bytes amount = amount_normalize(word, plain);
        const bool is_amount = !bytes_equal(amount, word);
        search->cost += text.size * (word.size + (is_amount ? amount.size : 0));
        *is_match_out = (id128_parse(word, &id) && id128_equal(id, visible->run)) ||
                        filter_contains(text, word) || (is_amount && filter_contains(text, amount));
    }
    return PAWL_OK;
}

enum pawl_error task_search_open(struct query *query, struct task_search *search,
                                 struct open_task *found, bool *is_packed_out)
{
    struct bytes arguments = found->step->arguments;
    if (found->step->arguments_value != 0)
        TRY(query_value(query, found->run.id, &found->run.row.values, found->step->arguments_value,
                        &arguments));

    struct visible visible = {.run = found->run.id,
                              .title = wf_human_title(arguments),
                              .data = value_map_part(arguments, BYTES_LITERAL("show")),
                              .arguments = arguments};
    TRY(request_brief_find(query, &found->run, search->words.size > 0, &visible.request));
    TRY(match(query, search, &visible, is_packed_out));

    found->request_title = visible.request.title;
    found->requester = visible.request.requester;
    return *is_packed_out ? task_view_pack(query, found, DETAIL_LISTED) : PAWL_OK;
}

static void decided_pack(struct buffer *out, const struct query_run *run,
                         const struct human_task *task, const struct request_brief *request,
                         struct bytes page)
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

    pack_text(out, "decision");
    const struct counted decision = counted_map(out);
    struct node_pair pair;
    pack_text(out, "decidedAt");
    time_pack(task->decided_us, out);
    for (struct node_pairs at = node_pairs_of(task->answer); node_pair_next(&at, &pair);) {
        pack_string(out, pair.key);
        pack_value(out, pair.value);
    }
    counted_close(decision);
    counted_close(entry);
}

enum pawl_error task_search_decided(struct query *query, struct task_search *search,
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

    struct visible visible = {.run = run, .title = task.title, .data = task.answer};
    bool is_approved;
    if (value_boolean(value_map_part(task.answer, BYTES_LITERAL("answer")), &is_approved))
        visible.verdict = bytes_string(is_approved ? "approved" : "rejected");

    /* The fields may have been filled in since the viewer last had a task of this request. */
    TRY(request_brief_find(query, &found, false, &visible.request));
    TRY(match(query, search, &visible, is_packed_out));
    if (*is_packed_out)
        decided_pack(query->scratch, &found, &task, &visible.request, bytes_of(NULL, 0));
    return PAWL_OK;
}

enum pawl_error task_decided_show(struct query *query, const struct msg_tasks *asked,
                                  struct id128 run, uint32_t number)
{
    const struct bytes decider = wf_decider_name(query->arena, &asked->viewer);
    struct query_run found = {.id = run};
    struct human_task task = {.number = 0};
    if (decider.data == NULL)
        return PAWL_E_NO_MEMORY;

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
    TRY(request_brief_find(query, &found, false, &brief));
    TRY(request_view_of_decider(query, &found, &asked->viewer, task.decided_us, &page));
    decided_pack(query->scratch, &found, &task, &brief, page);
    return PAWL_OK;
}
