#include "workflow/run/forms/past_decision.h"

#include <assert.h>

#include "proto/base/utf8.h"
#include "proto/value/counted.h"
#include "workflow/rows/topic.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/value.h"

#define DECISION_MARK UINT64_C(0x68756d616e) /* "human" */

enum { ANSWER_TEXT_BYTES_MAX = 2000 };
enum { DETAILS_BYTES_MAX = 16 << 10 }; /* one entry deletes the rows of many decisions */

struct bytes wf_decision_key(struct arena *arena, struct id128 run, uint32_t number)
{
    const uint64_t sum[2] = {DECISION_MARK, number};
    return key_taken(arena, run, sum);
}

struct bytes wf_decider_name(struct arena *arena, const struct task_viewer *viewer)
{
    char name[37];
    id128_format(requester_of(viewer), name);
    return arena_copy(arena, bytes_string(name));
}

struct bytes wf_choice_label(struct bytes schema, struct bytes answer)
{
    struct bytes alternatives = value_map_part(schema, BYTES_LITERAL("oneOf")), each;
    if (alternatives.size == 0)
        alternatives = value_map_part(schema, BYTES_LITERAL("anyOf"));
    for (struct node_elements at = node_elements_of(alternatives); node_element_next(&at, &each);)
        if (answer.size > 0 && bytes_equal(value_map_part(each, BYTES_LITERAL("const")), answer))
            return value_map_string(each, BYTES_LITERAL("title"));
    return bytes_of(NULL, 0);
}

void wf_answer_pack(struct buffer *out, struct bytes arguments, struct bytes data)
{
    const struct node_pair field =
        wf_task_answer_field(value_map_part(arguments, BYTES_LITERAL("form")));
    const struct bytes given = field.key.size > 0 ? value_map_part(data, field.key) : field.key;
    const struct bytes answer = given.size <= ANSWER_TEXT_BYTES_MAX ? given : bytes_of(NULL, 0);
    const struct bytes reason = value_map_string(data, BYTES_LITERAL("reason"));

    pack_optional_value(out, "answer", answer);
    pack_optional_string(out, "label",
                         utf8_cut(wf_choice_label(field.value, answer), NAME_BYTES_MAX));
    pack_optional_string(out, "reason", utf8_cut(reason, ANSWER_TEXT_BYTES_MAX));
}

static struct bytes inbox_key(struct arena *arena, struct bytes namespace_name, struct id128 run,
                              const struct human_task *task)
{
    uint8_t tail[INBOX_TAIL_BYTES];
    wf_inbox_tail(run, task, tail);
    be64_put(tail, ~task->decided_us); /* replaces the due time; scans only run forward */
    return wf_inbox_key(arena, namespace_name, INBOX_DECIDED, task->decider,
                        bytes_of(tail, sizeof tail));
}

/* Packs the schemas of the members of `data`. Their defaults would only repeat it. */
static void schemas_pack(struct buffer *out, struct bytes form, struct bytes data)
{
    const struct bytes fields = value_map_part(form, BYTES_LITERAL("properties"));
    const struct counted schemas = counted_map(out);
    struct node_pair field, keyword;
    for (struct node_pairs at = node_pairs_of(fields); node_pair_next(&at, &field);) {
        if (value_map_part(data, field.key).size == 0)
            continue;

        pack_string(out, field.key);
        const struct counted schema = counted_map(out);
        for (struct node_pairs in = node_pairs_of(field.value); node_pair_next(&in, &keyword);)
            if (!bytes_equal(keyword.key, BYTES_LITERAL("default"))) {
                pack_string(out, keyword.key);
                pack_value(out, keyword.value);
            }
        counted_close(schema);
    }
    counted_close(schemas);
}

/* The history has only the arguments with which the task opened, and an edit can renew them. */
static enum pawl_error details_make(struct decide *decide, struct bytes arguments,
                                    struct bytes data, struct bytes *details_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct bytes form, schemas;
    wf_task_form_pack(arguments, bytes_of(NULL, 0), out);
    TRY(wf_scratch_take(decide, begin, &form));
    schemas_pack(out, form, data);
    TRY(wf_scratch_take(decide, begin, &schemas));

    const struct {
        const char *key;
        struct bytes value;
    } parts[] = {{"data", data},
                 {"show", value_map_part(arguments, BYTES_LITERAL("show"))},
                 {"dataSchemas", schemas}};
    const struct counted details = counted_map(out);
    bool is_truncated = false;
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (out->size - begin + parts[i].value.size <= DETAILS_BYTES_MAX)
            pack_optional_value(out, parts[i].key, parts[i].value);
        else
            is_truncated = true;
    }
    pack_optional_flag(out, "truncated", is_truncated);
    counted_close(details);
    return wf_scratch_take(decide, begin, details_out);
}

static enum pawl_error listing_add(struct decide *decide, struct run *run,
                                   const struct step_row *step, struct human_task *task,
                                   struct bytes data)
{
    const struct task_viewer viewer = task_viewer_of(decide->context->by);
    struct bytes arguments = step->arguments;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &arguments));

    const struct counted answer = counted_map(decide->scratch);
    wf_answer_pack(decide->scratch, arguments, data);
    counted_close(answer);
    TRY(wf_scratch_take(decide, answer.head, &task->answer));

    if (decide->context->level >= LEVEL_FULL_TASKS) {
        task->version = run->row.version;
        TRY(details_make(decide, arguments, data, &task->details));
    }

    task->title = wf_human_title(arguments);
    task->decider = wf_decider_name(decide->arena, &viewer);
    return changes_put_new(&decide->changes, TABLE_SEARCH,
                           inbox_key(decide->arena, run->row.namespace_name, run->id, task),
                           bytes_of(NULL, 0));
}

enum pawl_error wf_decision_put(struct decide *decide, struct run *run, const struct step_row *step,
                                struct human_task task, struct bytes data)
{
    assert(task.by.size > 0 && task.decider.size == 0);

    /* A scenario has no credential, and so no list. */
    if (decide->context->by != NULL)
        TRY(listing_add(decide, run, step, &task, data));
    return changes_put_row(&decide->changes, TABLE_TAKEN,
                           wf_decision_key(decide->arena, run->id, task.number), &schema_human_task,
                           &task, true);
}

enum pawl_error wf_decision_inbox_key(struct arena *arena, struct bytes namespace_name,
                                      struct id128 run, struct row taken, struct bytes *key_out)
{
    *key_out = bytes_of(NULL, 0);
    if (taken.key.size < sizeof run + sizeof(uint64_t) ||
        be64_get(taken.key.data + sizeof run) != DECISION_MARK)
        return PAWL_OK;

    /* The checksum of an event can equal the mark, but then its row is no task. */
    struct human_task task;
    const enum pawl_error error = codec_decode(&schema_human_task, taken.value, arena, &task, NULL);
    if (error != PAWL_OK || task.decider.size == 0)
        return error == PAWL_E_NO_MEMORY ? error : PAWL_OK;

    *key_out = inbox_key(arena, namespace_name, run, &task);
    return key_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
