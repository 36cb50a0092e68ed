#include "node/replica/admin/demand.h"

#include <assert.h>

#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/io/jobs.h"
#include "node/replica/sessions/registry.h"
#include "proto/base/array.h"
#include "proto/value/value.h"

/* Returns the index of the first type that does not sort before `name`. */
static size_t type_search(const struct demand *demand, struct bytes name)
{
    size_t low = 0, high = demand->count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (bytes_compare(demand->types[middle].name, name) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static enum pawl_error count_add(struct demand *demand, struct bytes name, enum demand_count count,
                                 uint64_t amount)
{
    const size_t at = type_search(demand, name);
    assert(at == demand->count || demand->types != NULL);
    if (at == demand->count || !bytes_equal(demand->types[at].name, name)) {
        const struct type_demand type = {.name = arena_copy(&demand->arena, name)};
        if (type.name.data == NULL ||
            !ARENA_RESERVE(&demand->arena, &demand->types, &demand->capacity, demand->count + 1))
            return PAWL_E_NO_MEMORY;
        memmove(&demand->types[at + 1], &demand->types[at], (demand->count - at) * sizeof type);
        demand->types[at] = type;
        demand->count++;
    }
    demand->types[at].counts[count] += amount;
    return PAWL_OK;
}

/* `answer` is that of a STEPS request, or empty if the scan has failed. */
static enum pawl_error queues_add(struct demand *demand, struct bytes answer)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(answer, BYTES_LITERAL("steps")));
    struct value_head head;
    struct bytes queue;
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    if (value_next(&cursor, &head) != PAWL_OK)
        return PAWL_OK;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &queue) == PAWL_OK; i++) {
        const struct bytes name =
            step_type_name(value_map_string(queue, BYTES_LITERAL("namespace")),
                           value_map_string(queue, BYTES_LITERAL("type")), room);
        int64_t waiting = 0;
        (void)value_integer(value_map_part(queue, BYTES_LITERAL("waiting")), &waiting);
        TRY(count_add(demand, name, DEMAND_WAITING, (uint64_t)waiting));
    }
    demand->has_all_queues = !value_map_is_true(answer, BYTES_LITERAL("areMore"));
    return PAWL_OK;
}

static enum pawl_error workers_add(struct demand *demand, const struct partition *partition)
{
    struct workers_seen seen;
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    TRY(registry_list(partition, &demand->arena, &seen));
    const struct worker_seen *workers = seen.now.elements;
    for (size_t i = 0; i < seen.now.count; i++) {
        const struct bytes *types = workers[i].types.elements;
        for (size_t k = 0; k < workers[i].types.count; k++)
            TRY(count_add(demand, step_type_name(workers[i].namespace_name, types[k], room),
                          DEMAND_BUSY_SLOTS, workers[i].taken));
    }
    return PAWL_OK;
}

enum pawl_error demand_list(const struct partition *partition, struct deployed_names deployed,
                            struct demand *demand_out)
{
    const struct job *scan = partition->backlog.seen; /* there is none while all queues are empty */
    *demand_out = (struct demand){.has_all_queues = scan == NULL};
    if (!role_decides(partition))
        return PAWL_OK;
    if (scan != NULL)
        TRY(queues_add(demand_out, scan->backlog.steps));
    for (size_t i = 0; i < deployed.count; i++)
        TRY(count_add(demand_out, deployed.at[i], DEMAND_WAITING, 0));
    return workers_add(demand_out, partition);
}
