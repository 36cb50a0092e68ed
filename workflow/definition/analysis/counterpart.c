#include "workflow/definition/analysis/counterpart.h"

#include "workflow/definition/calls/connector.h"
#include "workflow/definition/read/background.h"
#include "workflow/definition/read/node.h"

bool task_is_in_catch(const struct definition *definition, const struct task *task)
{
    const struct catch_spec *spec = definition->tasks[task->owner]->catch_spec;
    return spec != NULL && spec->first != 0 && task->index >= spec->first;
}

/* Which of the lists of the task that it stands in. */
static int list_number(const struct definition *definition, const struct task *task)
{
    const struct extension_spec *spec = definition->tasks[task->owner]->extension;
    if (spec == NULL)
        return task_is_in_catch(definition, task);
    return task->index < spec->inner->index ? 0 : 1 + (task->index > spec->inner->index);
}

/* ---- what a person names ---- */

/* 0: there is none, or several have the name. */
static uint32_t task_find(const struct definition *definition, struct bytes wanted)
{
    uint32_t named = 0, named_count = 0;
    for (uint32_t i = 1; i < definition->task_count; i++) {
        if (bytes_equal(definition->tasks[i]->pointer, wanted))
            return i;
        if (definition->tasks[i]->extension == NULL &&
            bytes_equal(definition->tasks[i]->name, wanted)) {
            named = i;
            named_count++;
        }
    }
    return named_count == 1 ? named : 0;
}

static enum pawl_error task_want(const struct definition *definition, struct bytes node,
                                 uint32_t *task_out, struct pawl_diag *diag)
{
    struct bytes wanted;
    if (!value_string(node, &wanted))
        return diag_fail(diag, PAWL_E_INVALID, "the target of a task mapping must be a string");
    *task_out = task_find(definition, wanted);
    if (*task_out != 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "version %.*s has no task '%.*s', or several with that name; give its path, "
                     "such as /do/0/pay",
                     (int)definition->version.size, (const char *)definition->version.data,
                     TEXT_OF(wanted));
}

static enum pawl_error map_take(struct counterparts *found, struct bytes map,
                                struct pawl_diag *diag)
{
    struct node_pair pair;
    if (map.size == 0)
        return PAWL_OK;
    if (value_kind_of(map) != VALUE_MAP)
        return diag_fail(diag, PAWL_E_INVALID, "the task mapping must be a map");
    struct node_pairs pairs = node_pairs_of(map);
    while (node_pair_next(&pairs, &pair)) {
        uint32_t task, other;
        TRY(task_want(found->from, pair.key_node, &task, diag));
        TRY(task_want(found->to, pair.value, &other, diag));
        if (found->there[task] != 0 || found->back[other] != 0)
            return diag_fail(diag, PAWL_E_INVALID, "'%.*s' or '%.*s' is mapped twice",
                             TEXT_OF(found->from->tasks[task]->pointer),
                             TEXT_OF(found->to->tasks[other]->pointer));
        found->there[task] = other;
        found->back[other] = task;
    }
    return PAWL_OK;
}

/* ---- the others ---- */

/* Of what stands there for a task, extensions around it included, the one like it. */
static uint32_t layer_find(const struct task *there, const struct task *task)
{
    while (there->extension != NULL &&
           (task->extension == NULL || !bytes_equal(there->extension->name, task->extension->name)))
        there = there->extension->inner;
    return (there->extension != NULL) == (task->extension != NULL) ? there->index : 0;
}

static uint32_t usual_find(const struct counterparts *found, const struct task *task)
{
    const struct definition *from = found->from, *to = found->to;
    const struct task *outermost = task; /* of the extensions around it */
    while (from->tasks[outermost->owner]->extension != NULL &&
           from->tasks[outermost->owner]->extension->inner == outermost)
        outermost = from->tasks[outermost->owner];
    const uint32_t around = found->there[outermost->owner];
    const int list = list_number(from, outermost);
    if (outermost->owner != 0 && around == 0)
        return 0;
    for (uint32_t i = around + 1; i <= to->tasks[around]->last; i = to->tasks[i]->last + 1)
        if (list_number(to, to->tasks[i]) == list &&
            bytes_equal(to->tasks[i]->name, found->renaming.names[task->index]))
            return layer_find(to->tasks[i], task);
    return 0;
}

/* Only a name that is unique in both versions matches wherever it is. */
static uint32_t namesake_find(const struct counterparts *found, const struct task *task)
{
    const bool is_unique = task_find(found->from, task->name) == task->index;
    return is_unique ? task_find(found->to, found->renaming.names[task->index]) : 0;
}

static void others_match(struct counterparts *found, bool is_anywhere)
{
    for (uint32_t i = 1; i < found->from->task_count; i++) { /* an owner precedes its tasks */
        if (found->there[i] != 0)
            continue;

        uint32_t other = usual_find(found, found->from->tasks[i]);
        if (other == 0 && is_anywhere)
            other = namesake_find(found, found->from->tasks[i]);
        if (other == 0 || found->back[other] != 0)
            continue;
        found->there[i] = other;
        found->back[other] = i;
    }
}

static enum pawl_error names_find(struct counterparts *found, struct arena *arena)
{
    const struct definition *from = found->from;
    for (uint32_t i = 1; i < from->task_count; i++)
        found->renaming.names[i] = from->tasks[i]->name;

    for (uint32_t i = 1; found->is_by_block && i < from->task_count; i++) {
        const struct task *task = from->tasks[i];
        const uint32_t other = task_has_design(task) ? namesake_find(found, task) : 0;
        if (other != 0)
            TRY(block_branches_rename(from, task, found->to->tasks[other], arena,
                                      &found->renaming));
    }
    return PAWL_OK;
}

static enum pawl_error all_match(struct counterparts *found, struct bytes map, struct arena *arena,
                                 struct pawl_diag *diag)
{
    found->there = arena_array(arena, found->from->task_count, sizeof(uint32_t));
    found->back = arena_array(arena, found->to->task_count, sizeof(uint32_t));
    found->renaming.names = arena_array(arena, found->from->task_count, sizeof(struct bytes));
    if (found->there == NULL || found->back == NULL || found->renaming.names == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(map_take(found, map, diag));
    TRY(names_find(found, arena));
    others_match(found, false);
    if (found->is_by_block)
        others_match(found, true);
    return PAWL_OK;
}

enum pawl_error counterparts_find(const struct definition *from, const struct definition *to,
                                  struct bytes map, struct arena *arena,
                                  struct counterparts *found_out, struct pawl_diag *diag)
{
    *found_out = (struct counterparts){.from = from, .to = to};
    return all_match(found_out, map, arena, diag);
}

enum pawl_error counterparts_find_by_block(const struct definition *from,
                                           const struct definition *to, struct bytes map,
                                           struct arena *arena, struct counterparts *found_out,
                                           struct pawl_diag *diag)
{
    const bool are_designed = definition_is_designed(from) && definition_is_designed(to);
    *found_out = (struct counterparts){.from = from, .to = to, .is_by_block = are_designed};
    return all_match(found_out, map, arena, diag);
}

/* ---- where they stand ---- */

uint32_t counterpart_entry(const struct counterparts *found, const struct task *task)
{
    const struct task *entry = found->to->tasks[found->there[task->index]];
    if (found->is_by_block && task->owner != 0 && found->there[task->owner] == 0)
        return 0; /* its wrapper is gone */
    while (entry->index != 0 && entry->owner != found->there[task->owner])
        entry = found->to->tasks[entry->owner];
    return entry->index != 0 && list_number(found->to, entry) == list_number(found->from, task)
               ? entry->index
               : 0;
}

/* ---- blocks ---- */

static bool is_plain_list(const struct task *task)
{
    return task->extension == NULL && node_pairs_of(task->source).left == 1 &&
           value_map_part(task->source, BYTES_LITERAL("do")).size > 0;
}

/* Starting a wrapper decides nothing, and finishing it changes nothing. */
static bool is_wrapper(const struct definition *definition, const struct task *task)
{
    if (task->index == 0 || task->extension != NULL || task_may_repeat(task) ||
        definition->tasks[task->owner]->kind->has_branches)
        return false;

    return task->catch_spec != NULL ? node_pairs_of(task->source).left == 2 : is_plain_list(task);
}

bool counterpart_leaves(const struct counterparts *found, const struct task *around,
                        const struct task *task)
{
    const uint32_t wrapper = found->there[around->index], inner = found->there[task->index];
    if (!found->is_by_block || around == task || !is_wrapper(found->from, around))
        return false;
    if (around->catch_spec != NULL && around->catch_spec->first != 0 &&
        task->index >= around->catch_spec->first)
        return false;
    return wrapper == 0 || inner < wrapper || inner > found->to->tasks[wrapper]->last;
}

/* Returns the new race in whose first branch a task of the new version is, or else the task. */
static const struct task *new_race_around(const struct counterparts *found, const struct task *task)
{
    const struct task *rival = found->to->tasks[task->owner];
    const struct task *race = found->to->tasks[rival->owner];
    const bool is_new = task_is_block_race(found->to, race) && found->back[race->index] == 0;
    return is_new && race->first == rival->index && is_plain_list(rival) ? race : task;
}

uint32_t counterpart_started_entry(const struct counterparts *found, const struct task *task)
{
    const struct definition *from = found->from, *to = found->to;
    if (!found->is_by_block)
        return counterpart_entry(found, task);

    /* A step starts again inside a new race. Anything else continues to wait there. */
    const struct task *old = task, *fresh = to->tasks[found->there[task->index]];
    const struct task *race = new_race_around(found, fresh);
    const bool is_step = task->call_type.size > 0 && !task->is_human;
    if (race != fresh && race->owner == found->there[task->owner] && !is_step)
        return fresh->index;
    if (task->last == task->index)
        return counterpart_entry(found, task);

    /* Climbs through the wrappers of each version, to the nearest task that stays around it. */
    while (counterpart_leaves(found, from->tasks[old->owner], task))
        old = from->tasks[old->owner];
    while (fresh->owner != found->there[old->owner]) {
        if (!is_wrapper(to, to->tasks[fresh->owner]) || task_is_in_catch(to, fresh))
            return counterpart_entry(found, task);
        fresh = to->tasks[fresh->owner];
    }
    return list_number(to, fresh) == list_number(from, old) ? found->there[task->index] : 0;
}

bool counterpart_has_kind(const struct counterparts *found, const struct task *task)
{
    const struct task *other = found->to->tasks[found->there[task->index]];
    return task->kind == other->kind ||
           (found->is_by_block && is_wrapper(found->from, task) && is_wrapper(found->to, other));
}

/* The bookkeeping and the correction forms of "Send back" move when its range changes. */
static bool may_move(const struct counterparts *found, const struct task *task, bool is_past)
{
    return found->is_by_block && !task_has_design(task) &&
           (task->call_type.size == 0 || (task->is_human && is_past));
}

/* ---- their order ---- */

/* They are in two branches of one task. */
static bool are_beside(const struct definition *definition, uint32_t a, uint32_t b)
{
    const struct task *around = definition->tasks[a];
    while (around->index != 0 && (around->index > b || around->last < b))
        around = definition->tasks[around->owner];
    return around->kind->has_branches;
}

enum task_order counterpart_order(const struct counterparts *found, uint32_t task, uint32_t entry,
                                  uint32_t other)
{
    const struct definition *from = found->from;
    const uint32_t there = found->there[other];
    const bool is_past = other < task && from->tasks[other]->last < task; /* else around the run */
    const bool is_ahead = other > from->tasks[task]->last;
    const bool is_wrong = there >= entry ? is_past : is_ahead && there != 0;
    if (!is_wrong || are_beside(from, other, task) || may_move(found, from->tasks[other], is_past))
        return ORDER_KEPT;
    return is_past ? ORDER_AGAIN : ORDER_PASSED;
}

bool counterpart_has_branches(const struct counterparts *found, const struct task *task)
{
    const struct task *other = found->to->tasks[found->there[task->index]];
    uint32_t a = task->first, b = other->first;
    while (a != 0 && a <= task->last && b <= other->last && found->there[a] == b) {
        if (branch_is_background(task, found->from->tasks[a]) !=
            branch_is_background(other, found->to->tasks[b]))
            return false;
        a = found->from->tasks[a]->last + 1;
        b = found->to->tasks[b]->last + 1;
    }
    const bool may_grow = found->is_by_block && task_is_block_race(found->to, other);
    return a > task->last && (b > other->last || may_grow);
}

static bool tolerates(const struct task *task)
{
    const struct bytes option = value_map_part(task_options(task), BYTES_LITERAL("tolerate"));
    int64_t count;
    return option.size > 0 && value_integer(option, &count) && count > 0;
}

/* Only a tolerant sequential loop keeps the input that passes to the next item after a failure. */
bool batch_can_become(const struct task *task, const struct task *other)
{
    if (task->is_batch != other->is_batch || (task->concurrency > 0) != (other->concurrency > 0))
        return false;
    if ((task->until != NULL) != (other->until != NULL)) /* it relies on the form of the results */
        return false;
    return !task->is_batch || task->concurrency > 0 || tolerates(task) || !tolerates(other);
}

/* ---- where they lead ---- */

/* The way of `other` that is like one of the task; NULL: it has none. */
static const struct flow *way_like(const struct task *task, const struct way_on *way,
                                   const struct task *other)
{
    struct way_on like;
    if (way->flow == &task->flow)
        return &other->flow;
    if (task->catch_spec != NULL)
        return task_flow_caught(other);
    for (uint32_t i = 0; task_way(other, i, &like); i++)
        if (!like.is_skipped && bytes_equal(like.name, way->name))
            return like.flow;
    return NULL;
}

const struct flow *counterpart_flow(const struct task *task, struct flow taken,
                                    const struct task *other)
{
    const struct flow *found = NULL;
    struct way_on way;
    task = task_extended(task);
    other = task_extended(other);
    for (uint32_t i = 0; task_way(task, i, &way); i++) {
        if (way.is_skipped || !flow_equal(way.flow, &taken))
            continue;
        const struct flow *like = way_like(task, &way, other);
        if (like == NULL || (found != NULL && !flow_equal(found, like)))
            return NULL;
        found = like;
    }
    return found != NULL ? found : &other->flow; /* an extension has answered for a switch */
}

/* ---- calls ---- */

static struct bytes used(const struct definition *definition, const char *key)
{
    return value_map_part(value_map_part(definition->value, BYTES_LITERAL("use")),
                          bytes_string(key));
}

static struct bytes part_of(const struct task *task, const char *key)
{
    return value_map_part(task->source, bytes_string(key));
}

static struct bytes with_of(const struct definition *definition, const struct task *call)
{
    return part_of(call->is_part ? definition->tasks[call->owner] : call, "with");
}

bool call_is_same(const struct definition *from, const struct task *call,
                  const struct definition *to, const struct task *other)
{
    return call->kind == other->kind && bytes_equal(call->call_type, other->call_type) &&
           call->is_at_most_once == other->is_at_most_once &&
           bytes_equal(call->callback_secret, other->callback_secret) &&
           call->fails_fast == other->fails_fast &&
           bytes_equal(with_of(from, call), with_of(to, other)) &&
           bytes_equal(part_of(call, "run"), part_of(other, "run")) &&
           bytes_equal(part_of(call, "input"), part_of(other, "input")) &&
           (part_of(call, "run").size > 0 ||
            bytes_equal(used(from, "functions"), used(to, "functions"))) &&
           (!connector_is_called(call->call_type) ||
            bytes_equal(used(from, "authentications"), used(to, "authentications")));
}

/* Of a subscription, also where a function says it. */
static struct bytes consume_of(const struct definition *definition, const struct task *task)
{
    const struct task *step = definition->tasks[task->first];
    return step->is_part ? part_of(step, "consume") : bytes_of(NULL, 0);
}

static struct bytes gather_of(const struct task *task)
{
    const struct bytes pawl = value_map_part(part_of(task, "metadata"), BYTES_LITERAL("pawl"));
    return value_map_part(pawl, BYTES_LITERAL("gather"));
}

bool listen_is_same(const struct counterparts *found, const struct task *task)
{
    const struct task *other = found->to->tasks[found->there[task->index]];
    return bytes_equal(part_of(task, "listen"), part_of(other, "listen")) &&
           bytes_equal(gather_of(task), gather_of(other)) &&
           task->takes_only_signals == other->takes_only_signals &&
           bytes_equal(consume_of(found->from, task), consume_of(found->to, other));
}

bool counterpart_misses_items(const struct counterparts *found, uint32_t task)
{
    return found->from->tasks[task]->may_discard &&
           !found->to->tasks[found->there[task]]->may_discard;
}

bool limit_is_same(const struct counterparts *found, const struct task *task)
{
    const struct task *other = found->to->tasks[found->there[task->index]];
    return bytes_equal(part_of(task, "timeout"), part_of(other, "timeout")) &&
           bytes_equal(used(found->from, "timeouts"), used(found->to, "timeouts"));
}

bool timeout_differs(const struct counterparts *found, const struct task *task)
{
    const struct duration *old = &task->timeout;
    const struct duration *fresh = &found->to->tasks[found->there[task->index]]->timeout;
    if (old->text != NULL || fresh->text != NULL)
        return !limit_is_same(found, task);
    return old->is_given != fresh->is_given || old->us != fresh->us;
}

bool wait_differs(const struct counterparts *found, const struct task *task)
{
    const struct task *other = found->to->tasks[found->there[task->index]];
    if (task->kind->wait_length == NULL || other->kind != task->kind)
        return false;

    const struct duration *old = task->spec, *fresh = other->spec;
    if (old->text != NULL || fresh->text != NULL)
        return !bytes_equal(part_of(task, "wait"), part_of(other, "wait"));
    return old->us != fresh->us;
}

static struct bytes compensation_part(const struct task *task, const char *key)
{
    const struct bytes options = value_map_part(part_of(task, "metadata"), BYTES_LITERAL("pawl"));
    return value_map_part(value_map_part(options, BYTES_LITERAL("compensate")), bytes_string(key));
}

bool compensation_is_same(const struct counterparts *found, const struct task *task)
{
    const struct task *other = found->to->tasks[found->there[task->index]];
    return bytes_equal(compensation_part(task, "call"), compensation_part(other, "call")) &&
           bytes_equal(compensation_part(task, "with"), compensation_part(other, "with"));
}

bool compensation_reads_anew(const struct counterparts *found, const struct task *task)
{
    const struct task *other = found->to->tasks[found->there[task->index]];
    const struct compensation_spec *spec = other->compensation;
    return spec != NULL && spec->with != NULL && spec->with->reads_dot &&
           !bytes_equal(part_of(task, "metadata"), part_of(other, "metadata"));
}

bool call_passes_input(const struct definition *definition, const struct task *call)
{
    const struct bytes run = part_of(call, "run");
    const struct bytes child = value_map_part(run, BYTES_LITERAL("workflow"));
    if (run.size > 0 && (child.size == 0 || value_map_part(child, BYTES_LITERAL("input")).size > 0))
        return false;
    return with_of(definition, call).size == 0 && used(definition, "functions").size == 0 &&
           call->input_from == NULL;
}
