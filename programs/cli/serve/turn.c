#include "programs/cli/serve/turn.h"

#include <stdio.h>

#include "runtime/clock.h"
#include "runtime/log.h"

/* The lease frees the turn of a machine that has failed. */
enum { UNANSWERED_MS = 30000, HOLD_MS = 90000, LEASE_MS = 120000 };

static void turn_take(struct turn *turn)
{
    turn->state = TURN_HELD;
    turn->deadline_ms = clock_monotonic_ms() + HOLD_MS;
}

static void turn_wait(struct turn *turn)
{
    turn->state = TURN_WANTED;
    turn->deadline_ms = clock_monotonic_ms() + UNANSWERED_MS;
}

bool turn_is_held(const struct turn *turn)
{
    return turn->state == TURN_HELD || turn->state == TURN_KEPT;
}

bool turn_is_awaited(const struct turn *turn)
{
    return turn->state == TURN_WANTED || turn->state == TURN_BLOCKED;
}

bool turn_request(struct turn *turn)
{
    if (turn->state == TURN_NONE)
        turn_wait(turn);
    return turn_is_held(turn);
}

void turn_advance(struct turn *turn, bool is_changing, uint64_t broken_part)
{
    const bool is_over = clock_monotonic_ms() >= turn->deadline_ms;
    turn->broken_part = broken_part;

    if (broken_part != 0)
        turn->state = TURN_KEPT;
    else if (!is_changing || (turn->state == TURN_HELD && is_over))
        turn->state = TURN_NONE;
    else if (turn->state == TURN_KEPT || (turn->state == TURN_WANTED && is_over))
        turn_take(turn);
}

/* ---- the record ---- */

static uint64_t revision_of(const struct provision *provision)
{
    return record_digest(provision->plan->config.document.root);
}

/* A lease that ends far ahead comes from a wrong clock. */
static uint64_t lease_left_ms(const struct record *record)
{
    const uint64_t left_ms = record->turn_until_ms - clock_wall_ms();
    return left_ms < 2 * (uint64_t)LEASE_MS ? left_ms : 0;
}

static enum pawl_error lease_store(const struct turn *turn, struct provision *provision,
                                   uint64_t holder)
{
    struct record *record = &provision->record;
    record->turn_holder = holder;
    record->turn_until_ms = holder != 0 ? clock_wall_ms() + LEASE_MS : 0;
    record->broken_part = turn->broken_part;
    record->broken_revision = turn->broken_part != 0 ? revision_of(provision) : 0;
    return provision->has_record ? provision_store_record(provision) : PAWL_OK;
}

/* Returns the machine that has a broken part, or NULL. As long as that machine runs, it also tries
 * each correction first. Afterwards it blocks only the revision that has failed. */
static const char *blocker_find(const struct provision *provision)
{
    const struct record *record = &provision->record;
    const struct config *config = &provision->plan->config;
    if (record->broken_part == 0 ||
        (lease_left_ms(record) == 0 && record->broken_revision != revision_of(provision)))
        return NULL;

    for (size_t i = 0; i < config->node_count; i++)
        if (record_digest(bytes_string(config->nodes[i].name)) == record->turn_holder)
            return config->nodes[i].name;
    return NULL;
}

static enum pawl_error turn_ask(struct turn *turn, struct provision *provision, uint64_t self)
{
    const bool is_own = provision->record.turn_holder == self;
    const char *blocker = is_own ? NULL : blocker_find(provision);
    if (blocker != NULL) {
        if (turn->state != TURN_BLOCKED)
            log_print("warn", "restarting nothing while a changed part of %s is not ready",
                      blocker);
        turn->state = TURN_BLOCKED;
        snprintf(turn->blocker, sizeof turn->blocker, "%s", blocker);
        return PAWL_OK;
    }
    if (!is_own && lease_left_ms(&provision->record) > 0) {
        turn_wait(turn);
        return PAWL_OK;
    }

    TRY(lease_store(turn, provision, self));
    turn_take(turn);
    return PAWL_OK;
}

enum pawl_error turn_provision(struct turn *turn, struct provision *provision)
{
    const struct record *record = &provision->record;
    const uint64_t self = record_digest(bytes_string(provision->plan->self->name));
    const bool is_own = record->turn_holder == self;

    /* A restart of this machine is no proof that the change works. */
    if (!turn->has_read_record && is_own && record->broken_part != 0)
        turn_advance(turn, true, record->broken_part);
    turn->has_read_record = true;

    if (turn_is_awaited(turn))
        return turn_ask(turn, provision, self);
    if (turn->state == TURN_NONE)
        return is_own ? lease_store(turn, provision, 0) : PAWL_OK;
    if (!is_own) /* it went ahead without an answer */
        return lease_left_ms(record) == 0 ? lease_store(turn, provision, self) : PAWL_OK;

    const bool is_recorded =
        record->broken_part == turn->broken_part &&
        (turn->state == TURN_HELD || (lease_left_ms(record) > LEASE_MS / 2 &&
                                      record->broken_revision == revision_of(provision)));
    return is_recorded ? PAWL_OK : lease_store(turn, provision, self);
}
