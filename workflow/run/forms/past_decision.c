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

/* Returns the title of the alternative that has this constant, or no bytes. */
static struct bytes label_find(struct bytes schema, struct bytes answer)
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
    pack_optional_string(out, "label", utf8_cut(label_find(field.value, answer), NAME_BYTES_MAX));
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

    task->title = wf_human_title(arguments);
    task->decider = wf_decider_name(decide->arena, &viewer);
    if (task->decider.data == NULL)
        return PAWL_E_NO_MEMORY;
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
