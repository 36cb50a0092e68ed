#include "workflow/query/people/returns.h"

#include "proto/reasons/details.h"
#include "proto/value/counted.h"
#include "workflow/definition/clauses/request_form.h"
#include "workflow/definition/read/designer_name.h"
#include "workflow/definition/read/problem.h"
#include "workflow/time/time.h"

enum { STATUS_BACK = 303, REASON_BYTES_MAX = 2000 };

static struct bytes task_find(struct bytes tasks, struct bytes id, const char *suffix);

/* The definition limits the depth. */
static struct bytes inner_find(struct bytes task, struct bytes id, const char *suffix)
{
    const struct bytes lists[] = {value_member(task, "do"), value_member(task, "try"),
                                  value_member(value_member(task, "fork"), "branches")};
    struct bytes found = {NULL, 0};
    for (size_t i = 0; i < sizeof lists / sizeof lists[0] && found.size == 0; i++)
        found = task_find(lists[i], id, suffix);
    return found;
}

/* Returns the body of the task whose name is the ID and the suffix, or no bytes. */
static struct bytes task_find(struct bytes tasks, struct bytes id, const char *suffix)
{
    struct bytes item;
    struct node_pair task;
    for (struct node_elements at = node_elements_of(tasks); node_element_next(&at, &item);)
        for (struct node_pairs pairs = node_pairs_of(item); node_pair_next(&pairs, &task);) {
            if (bytes_have_prefix(task.key, id) &&
                bytes_equal(bytes_of(task.key.data + id.size, task.key.size - id.size),
                            bytes_string(suffix)))
                return task.value;

            const struct bytes found = inner_find(task.value, id, suffix);
            if (found.size > 0)
                return found;
        }
    return bytes_of(NULL, 0);
}

/* The ID of a block has no hyphen. */
static bool name_read(struct bytes text, enum designer_part part, struct designer_name *name_out)
{
    const uint8_t *hyphen = text.size > 0 ? memchr(text.data, '-', text.size) : NULL;
    return hyphen != NULL && hyphen != text.data &&
           designer_name_parse(text, bytes_of(text.data, (size_t)(hyphen - text.data)), name_out) &&
           name_out->part == part && name_out->tail.size == 0;
}

static struct bytes element_at(struct bytes array, uint32_t index)
{
    struct bytes element;
    for (struct node_elements at = node_elements_of(array); node_element_next(&at, &element);)
        if (index-- == 0)
            return element;
    return bytes_of(NULL, 0);
}

enum pawl_error return_note(struct query *query, struct bytes tasks,
                            const struct journal_event *event, uint64_t time_us,
                            const struct request_return **returns)
{
    const struct bytes prefix = BYTES_LITERAL(EXIT_TYPE_PREFIX);
    struct designer_name stage, sender;
    struct problem error;
    if (event->kind != EV_TASK_FAULTED || !bytes_equal(event->detail, BYTES_LITERAL(DETAIL_EXIT)))
        return PAWL_OK;

    /* The event lasts only as long as its record. */
    const struct bytes value = arena_copy(query->arena, event->value);
    const struct bytes items = arena_copy(query->arena, event->items);
    struct request_return *noted = ARENA_NEW(query->arena, struct request_return);

    problem_unpack(value, &error);
    if (error.status != STATUS_BACK || !bytes_have_prefix(error.type, prefix))
        return PAWL_OK;
    const struct bytes target =
        bytes_of(error.type.data + prefix.size, error.type.size - prefix.size);
    if (!name_read(target, DESIGNER_STAGE, &stage) ||
        !name_read(error.title, DESIGNER_CORRECTION, &sender))
        return PAWL_OK;

    const struct bytes block =
        value_member(value_member(task_find(tasks, sender.id, "-block"), "metadata"), "designer");
    *noted = (struct request_return){.next = *returns,
                                     .time_us = time_us,
                                     .id = sender.id,
                                     .block = block,
                                     .branch =
                                         element_at(value_member(block, "branches"), sender.number),
                                     .round = task_find(tasks, stage.id, "-round"),
                                     .items = items,
                                     .reason = utf8_cut(error.detail, REASON_BYTES_MAX)};
    *returns = noted;
    return PAWL_OK;
}

/* A return inside a loop repeats only its own item. */
static bool covers_item(const struct request_return *each, struct bytes items)
{
    struct node_elements outer = node_elements_of(each->items), inner = node_elements_of(items);
    for (struct bytes index, other; node_element_next(&outer, &index);)
        if (!node_element_next(&inner, &other) || !bytes_equal(index, other))
            return false;
    return true;
}

bool returns_outdate(const struct request_return *later, struct bytes task, struct bytes items)
{
    size_t begin = task.size;
    while (begin > 0 && task.data[begin - 1] != '/')
        begin--;

    const struct bytes name = bytes_of(task.data + begin, task.size - begin);
    for (; later != NULL; later = later->next)
        if (covers_item(later, items) && inner_find(later->round, name, "").size > 0)
            return !bytes_equal(later->id, name);
    return false;
}

static void return_pack(struct buffer *out, const struct request_return *each,
                        struct return_reader reader)
{
    const struct bytes title = value_map_string(each->block, BYTES_LITERAL("title"));
    const bool asks_requester =
        value_member(value_member(each->branch, "exit"), "correct").size > 0;
    const bool must_correct = asks_requester ? reader.is_requester : reader.is_colleague;

    const struct counted map = counted_map(out);
    pack_pair_string(out, "block", title.size > 0 ? title : each->id);
    pack_optional_string(out, "label", value_map_string(each->branch, BYTES_LITERAL("label")));
    pack_text(out, "returnedAt");
    time_pack(each->time_us, out);
    if (must_correct && each->branch.size > 0)
        pack_optional_string(out, "reason", each->reason);
    counted_close(map);
}

enum pawl_error returns_pack(struct query *query, const struct request_return *returns,
                             struct return_reader reader, struct bytes *packed_out)
{
    *packed_out = bytes_of(NULL, 0);
    if (returns == NULL)
        return PAWL_OK;

    const struct counted list = counted_array(query->scratch);
    for (; returns != NULL; returns = returns->next)
        return_pack(query->scratch, returns, reader);
    counted_close(list);
    return query_answer_take(query, list.head, packed_out);
}
