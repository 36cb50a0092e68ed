#include "node/replica/io/waiting.h"

#include <assert.h>
#include <stdlib.h>

void waiting_init(struct waiting_list *list, uint64_t seed)
{
    *list =
        (struct waiting_list){.subjects.seed = seed, .loads.seed = seed, .aside_counts.seed = seed};
}

static void waiting_free(struct waiting *waiting)
{
    share_release(&waiting->count_share);
    share_release(&waiting->bytes_share);
    arena_done(&waiting->arena);
    free(waiting);
}

void waiting_clear(struct waiting_list *list)
{
    const uint64_t seed = list->subjects.seed;
    while (list->all.first != NULL) {
        struct waiting *waiting = list->all.first;
        LIST_REMOVE(&list->all, waiting, link);
        waiting_free(waiting);
    }
    id_map_done(&list->subjects);
    id_map_done(&list->loads);
    id_map_done(&list->aside_counts);
    waiting_init(list, seed);
}

/* ---- a copy of the command that does not borrow from the frame it came in ---- */

static bool copy_bytes(struct arena *arena, struct bytes *bytes)
{
    const struct bytes copy = arena_copy(arena, *bytes);
    if (copy.size != bytes->size)
        return false;
    *bytes = copy;
    return true;
}

static bool copy_command(struct arena *arena, struct command *command)
{
    switch (command->kind) {
    case CMD_START:
        return codec_own(&schema_start, arena, &command->start);
    case CMD_STEP_REPORT:
        return codec_own(&schema_report, arena, &command->report);
    case CMD_FINISH:
        return codec_own(&schema_finish, arena, &command->finish);
    case CMD_STEP_SAVE:
    case CMD_TURNS:
        return codec_own(&schema_save, arena, &command->save);
    case CMD_TASK:
        return codec_own(&schema_task_act, arena, &command->task);
    case CMD_DEPLOY:
        return codec_own(&schema_deploy, arena, &command->deploy);
    case CMD_UNDEPLOY:
        return codec_own(&schema_undeploy, arena, &command->undeploy);
    case CMD_CONTROL:
        return codec_own(&schema_control, arena, &command->control) &&
               copy_bytes(arena, &command->past.detail) &&
               copy_bytes(arena, &command->past.found) &&
               copy_bytes(arena, &command->past.reason.values);
    case CMD_CREDENTIAL:
        return codec_own(&schema_credential, arena, &command->credential);
    case CMD_REVOKE:
        return codec_own(&schema_revoke, arena, &command->revoke);
    case CMD_ACT:
        return copy_bytes(arena, &command->act.by) && copy_bytes(arena, &command->act.key) &&
               copy_bytes(arena, &command->act.act) && copy_bytes(arena, &command->act.detail);
    case CMD_TIMER_FIRE:
        return copy_bytes(arena, &command->timer_key);
    case CMD_DISPATCH:
        return copy_bytes(arena, &command->type);
    case CMD_FORGET:
        return codec_own(&schema_expired, arena, &command->expired);
    case CMD_RETAIN:
        return codec_own(&schema_retention, arena, &command->retention);
    case CMD_SCHEDULE:
        return codec_own(&schema_schedule, arena, &command->schedule);
    case CMD_LIMIT:
        return codec_own(&schema_limit_act, arena, &command->limit);
    case CMD_BATCH:
        return codec_own(&schema_batch, arena, &command->batch);
    case CMD_BATCH_STEP:
        return codec_own(&schema_batch_step, arena, &command->batch_step);
    case CMD_CHUNK_PUT:
        return codec_own(&schema_chunk_put, arena, &command->chunk_put);
    case CMD_RECEIPT:
        return codec_own(&schema_receipt, arena, &command->receipt);
    case CMD_SERVE_RECORD:
        return codec_own(&schema_serve, arena, &command->serve_record);
    case CMD_QUOTA:
        return codec_own(&schema_quota, arena, &command->quota);
    case CMD_CENSUS:
        return codec_own(&schema_census_range, arena, &command->census);
    case CMD_INDEX:
        return codec_own(&schema_index_piece, arena, &command->index_piece);
    case CMD_RETAIN_ENDED:
        return codec_own(&schema_ended, arena, &command->ended);
    case CMD_PUBLISH:
        return codec_own(&schema_publish, arena, &command->publish);
    case CMD_LEASE_LOST:
    case CMD_CLOCK_JUMP:
        return true;
    }
    return false;
}

/* ---- coming ---- */

static size_t weight(const struct waiting *waiting)
{
    return sizeof *waiting + waiting->arena.used;
}

/* Behind the youngest of its subject. */
static bool join_subject(struct waiting_list *list, struct waiting *waiting)
{
    if (id128_is_none(waiting->subject))
        return true;
    struct waiting *youngest = id_map_get(&list->subjects, waiting->subject);
    if (!id_map_put(&list->subjects, waiting->subject, waiting))
        return false;
    if (youngest != NULL)
        youngest->behind = waiting;
    waiting->ahead = youngest;
    return true;
}

/* An expiry makes no run listen, so no event needs to wait for it. */
static uint64_t due_us_of(const struct waiting *timer)
{
    if (timer->origin.correlation == TIMER_LINE_EXPIRY)
        return UINT64_MAX;
    return timer_key_due_us(timer->command.timer_key);
}

static void timer_note(struct waiting_list *list, uint64_t due_us)
{
    if (list->timer_count++ == list->timer_aside_count || due_us < list->timer_ahead_us)
        list->timer_ahead_us = due_us;
}

struct waiting *waiting_add(struct waiting_list *list, const struct command *command,
                            struct origin origin)
{
    struct waiting *waiting = calloc(1, sizeof *waiting);
    if (waiting == NULL)
        return NULL;
    waiting->origin = origin;
    waiting->command = *command;
    waiting->subject = command_subject(command);
    if (!copy_command(&waiting->arena, &waiting->command) || !join_subject(list, waiting)) {
        waiting_free(waiting);
        return NULL;
    }
    LIST_APPEND(&list->all, waiting, link);
    list->count++;
    list->bytes += weight(waiting);
    if (command->kind == CMD_TIMER_FIRE)
        timer_note(list, due_us_of(waiting));
    list->forget_count += command->kind == CMD_FORGET;
    list->index_count += command->kind == CMD_INDEX;
    list->batch_count += command->kind == CMD_BATCH_STEP;
    if (waiting->ahead != NULL && waiting->ahead->is_aside)
        waiting_set_aside(list, waiting);
    return waiting;
}

/* The size of a command is known only once it is copied, so the last one may exceed the share. */
enum pawl_error waiting_add_for(struct waiting_list *list, const struct command *command,
                                struct origin origin, struct share_holder *holder,
                                struct waiting **waiting_out)
{
    if (!share_admit(holder, POOL_COMMANDS, 1) ||
        !share_admit(holder, POOL_COMMAND_BYTES, sizeof(struct waiting)))
        return PAWL_E_BUSY;
    struct waiting *waiting = *waiting_out = waiting_add(list, command, origin);
    if (waiting == NULL)
        return PAWL_E_NO_MEMORY;
    share_force(&waiting->count_share, holder, POOL_COMMANDS, 1);
    share_force(&waiting->bytes_share, holder, POOL_COMMAND_BYTES, weight(waiting));
    return PAWL_OK;
}

const struct waiting *waiting_youngest(const struct waiting_list *list, struct id128 subject)
{
    return id128_is_none(subject) ? NULL : id_map_get(&list->subjects, subject);
}

/* ---- aside ---- */

static bool is_timer_aside(const struct waiting *waiting)
{
    return waiting->is_aside && waiting->command.kind == CMD_TIMER_FIRE;
}

size_t waiting_aside_of(const struct waiting_list *list, uint64_t line)
{
    return (size_t)(uintptr_t)id_map_get(&list->aside_counts, id_of_number(line));
}

static void line_count(struct waiting_list *list, uint64_t line, int change)
{
    const intptr_t count = (intptr_t)waiting_aside_of(list, line) + change;
    if (count > 0)
        (void)id_map_put(&list->aside_counts, id_of_number(line), (void *)count);
    else if (count == 0)
        id_map_remove(&list->aside_counts, id_of_number(line));
}

static void aside_count(struct waiting_list *list, const struct waiting *waiting)
{
    if (!is_timer_aside(waiting))
        return;
    line_count(list, waiting->origin.correlation, 1);
    if (list->timer_aside_count++ == 0 || due_us_of(waiting) < list->timer_aside_us)
        list->timer_aside_us = due_us_of(waiting);
}

/* least_us: none is earlier than that. */
static uint64_t aside_earliest_us(const struct waiting_list *list, uint64_t least_us)
{
    uint64_t earliest_us = UINT64_MAX;
    for (const struct waiting *w = list->all.first; w != NULL && earliest_us > least_us;
         w = w->link.next)
        if (is_timer_aside(w) && due_us_of(w) < earliest_us)
            earliest_us = due_us_of(w);
    return earliest_us;
}

/* It has left the list. */
static void aside_uncount(struct waiting_list *list, const struct waiting *waiting)
{
    line_count(list, waiting->origin.correlation, -1);
    if (--list->timer_aside_count > 0 && due_us_of(waiting) == list->timer_aside_us)
        list->timer_aside_us = aside_earliest_us(list, list->timer_aside_us);
}

void waiting_set_aside(struct waiting_list *list, struct waiting *waiting)
{
    for (; waiting != NULL && !waiting->is_aside; waiting = waiting->behind) {
        waiting->is_aside = true;
        aside_count(list, waiting);
    }
}

/* ---- loads ---- */

static struct waiting *first_of_load(const struct waiting_list *list, uint64_t token)
{
    return id_map_get(&list->loads, id_of_number(token));
}

bool waiting_set_load(struct waiting_list *list, struct waiting *waiting, uint64_t token)
{
    struct waiting *first = first_of_load(list, token);
    if (first == NULL && !id_map_put(&list->loads, id_of_number(token), waiting))
        return false;
    if (first == NULL)
        first = waiting;
    else
        first->load_last->load_next = waiting;
    first->load_last = waiting;
    waiting->load_next = NULL;
    waiting->load = token;
    return true;
}

void waiting_note_row(struct waiting_list *list, uint64_t token, enum row_table table,
                      struct bytes key)
{
    struct row_load *load = &list->row_loads[list->row_load_count++ % ROW_LOADS_KEPT];
    assert(key.size <= sizeof load->key);
    load->token = token;
    load->table = table;
    load->key_size = key.size;
    memcpy(load->key, key.data, key.size);
}

uint64_t waiting_row_load(const struct waiting_list *list, enum row_table table, struct bytes key)
{
    for (size_t i = 0; i < ROW_LOADS_KEPT; i++) {
        const struct row_load *load = &list->row_loads[i];
        if (load->token != 0 && load->table == table &&
            bytes_equal(bytes_of(load->key, load->key_size), key) &&
            first_of_load(list, load->token) != NULL)
            return load->token;
    }
    return 0;
}

/* ---- waking and going ---- */

void waiting_postpone(struct waiting_list *list, struct waiting *waiting)
{
    LIST_APPEND(&list->awake, waiting, awake);
}

bool waiting_wake(struct waiting_list *list, uint64_t token)
{
    struct waiting *waiting = first_of_load(list, token);
    if (waiting == NULL)
        return false;
    id_map_remove(&list->loads, id_of_number(token));
    for (; waiting != NULL; waiting = waiting->load_next) {
        waiting->load = 0;
        LIST_APPEND(&list->awake, waiting, awake);
    }
    return true;
}

struct waiting *waiting_take_awake(struct waiting_list *list)
{
    struct waiting *waiting = list->awake.first;
    if (waiting != NULL)
        LIST_REMOVE(&list->awake, waiting, awake);
    return waiting;
}

void waiting_remove(struct waiting_list *list, struct waiting *waiting)
{
    assert(waiting->load == 0);
    if (waiting->behind != NULL) {
        waiting->behind->ahead = NULL;
        LIST_APPEND(&list->awake, waiting->behind, awake);
    } else if (!id128_is_none(waiting->subject)) {
        id_map_remove(&list->subjects, waiting->subject);
    }
    LIST_REMOVE(&list->all, waiting, link);
    list->count--;
    list->bytes -= weight(waiting);
    list->timer_count -= waiting->command.kind == CMD_TIMER_FIRE;
    list->forget_count -= waiting->command.kind == CMD_FORGET;
    list->index_count -= waiting->command.kind == CMD_INDEX;
    list->batch_count -= waiting->command.kind == CMD_BATCH_STEP;
    if (is_timer_aside(waiting))
        aside_uncount(list, waiting);
    waiting_free(waiting);
}

/* How many wait for the load that this one is the first to wait for; 0: it is not. */
static size_t count_of_load(const struct waiting_list *list, const struct waiting *first)
{
    size_t count = 0;
    if (first->load == 0 || first_of_load(list, first->load) != first)
        return 0;
    for (const struct waiting *w = first; w != NULL; w = w->load_next) {
        assert(w->load == first->load);
        assert(w->load_next != NULL || first->load_last == w);
        count++;
    }
    return count;
}

void waiting_check(const struct waiting_list *list)
{
    size_t count = 0, timer_count = 0, forget_count = 0, batch_count = 0, bytes = 0;
    size_t loading_count = 0, load_count = 0, timer_aside_count = 0, index_count = 0;
    for (const struct waiting *w = list->all.first; w != NULL; w = w->link.next) {
        const size_t together = count_of_load(list, w);
        count++;
        bytes += weight(w);
        timer_count += w->command.kind == CMD_TIMER_FIRE;
        forget_count += w->command.kind == CMD_FORGET;
        index_count += w->command.kind == CMD_INDEX;
        batch_count += w->command.kind == CMD_BATCH_STEP;
        timer_aside_count += is_timer_aside(w);
        loading_count += w->load != 0;
        loading_count -= together;
        load_count += together > 0;
        assert(w->link.next == NULL ? list->all.last == w : w->link.next->link.previous == w);
        assert(w->behind == NULL || id128_equal(w->behind->subject, w->subject));
        assert(w->behind == NULL || (w->behind->ahead == w && w->behind->is_aside == w->is_aside));
        assert(id128_is_none(w->subject) || id_map_get(&list->subjects, w->subject) != NULL);
    }
    for (const struct waiting *w = list->awake.first; w != NULL; w = w->awake.next)
        assert(w->load == 0 && (w->awake.next != NULL || list->awake.last == w));
    assert(count == list->count && bytes == list->bytes);
    assert(timer_count == list->timer_count && forget_count == list->forget_count);
    assert(index_count == list->index_count);
    assert(batch_count == list->batch_count && timer_aside_count == list->timer_aside_count);
    assert(timer_aside_count == 0 || list->timer_aside_us == aside_earliest_us(list, 0));
    assert(timer_aside_count > 0 || list->aside_counts.count == 0);
    assert(loading_count == 0 && load_count == list->loads.count);
}
