#include "workflow/run/slots/slots.h"

#include <assert.h>

#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/eval/ask.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/slots/lanes.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/held_start.h"

/* A run and its limit, in one decision. */
struct claim {
    struct run *run;
    struct run_slot *slot; /* in the run's header; NULL: no limit applies */
    struct slots slots;
    const struct limit *own; /* of its version, if that applies; NULL: the limit's rules do */

    struct bytes large_path; /* the member for which an expression has given nothing, if any */

    /* Only for wf_slot_input_check: */
    struct bytes input;
    const char *outcome;
};

static const struct limit *rules_of(const struct claim *claim)
{
    return claim->own != NULL ? claim->own : &claim->slots.limit;
}

/* Returns whether the limit's own rules count a run that has none from its version. */
static bool binds_all(const struct decide *decide, const struct limit *limit)
{
    return decide->context->level < LEVEL_KEPT_PLACES ? !limit->is_removed
                                                      : limit_is_overridden(limit);
}

static bool is_bound(const struct decide *decide, const struct claim *claim)
{
    return !decide->context->ignores_limits &&
           (claim->own != NULL || binds_all(decide, &claim->slots.limit));
}

/* ---- what the input says ---- */

enum input_rule { INPUT_REQUIRED, INPUT_OPTIONAL };

static bool has_begun(const struct run *run)
{
    return run->tokens == NULL || run->tokens->frame_count > 0;
}

/* A value that lies in a large member is not absent, so the run must not escape its limit. Only one
 * that has begun, and that no operator asks for, can be neither held nor rejected. */
static bool may_lack(const struct decide *decide, const struct claim *claim, enum input_rule rule)
{
    return rule == INPUT_OPTIONAL &&
           (claim->large_path.size == 0 || !is_bound(decide, claim) ||
            (has_begun(claim->run) && decide->command->kind != CMD_CONTROL));
}

/* The value is payload, so the message names only its kind. */
static enum pawl_error input_reject(struct decide *decide, const struct claim *claim,
                                    enum input_rule rule, const char *setting,
                                    struct bytes expression, struct bytes value, const char *wanted)
{
    const struct bytes name = slots_name(claim->slots.type);
    const char *result = "gives another value";
    struct bytes text;
    if (claim->outcome == NULL && !has_begun(claim->run) &&
        (rule == INPUT_OPTIONAL || wf_start_is_unattended(decide, claim->run) ||
         (claim->large_path.size > 0 && wf_start_stops_at_large(claim->run))))
        return wf_start_hold(decide, claim->run,
                             (struct doubt){.check = DOUBT_UNFIT_INPUT,
                                            .expression = utf8_cut(expression, 80),
                                            .argument = BYTES_LITERAL("runLimit")});

    if (value.size == 0)
        result = claim->large_path.size > 0 ? "needs a large member" : "fails";
    else if (value_kind_of(value) == VALUE_NULL)
        result = "gives null";
    else if (value_string(value, &text))
        result = text.size > 0 ? "gives a string" : "gives an empty string";

    return wf_reject(decide, PAWL_E_INVALID,
                     REASON_WITH(decide->arena, LIMIT_INPUT_INVALID, named_text("type", name),
                                 named_string("setting", setting)),
                     "the limit '%.*s' needs %s as '%s', but '%.*s' %s for this input; %s; "
                     "correct the input or the limit",
                     TEXT_OF(name), wanted, setting, TEXT_OF(utf8_cut(expression, 80)), result,
                     claim->outcome != NULL ? claim->outcome : "nothing was started");
}

/* The value is empty if the expression fails. */
static enum pawl_error input_ask(struct decide *decide, struct claim *claim,
                                 struct bytes expression, struct bytes *value_out)
{
    struct run *run = claim->run;
    struct asked asked = {.namespace_name = run->row.namespace_name,
                          .value = claim->input,
                          .large_path = &claim->large_path};
    bool is_given;
    if (asked.value.size == 0)
        TRY(wf_value_get(decide, run, run->row.input, &asked.value));
    TRY(wf_ask_text(decide, expression, asked, value_out, &is_given));
    if (!is_given)
        *value_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

static enum pawl_error key_find(struct decide *decide, struct claim *claim, enum input_rule rule)
{
    const struct bytes expression = rules_of(claim)->key;
    struct bytes value;
    TRY(input_ask(decide, claim, expression, &value));
    if (value.size > 0 && value_kind_of(value) != VALUE_MAP && value_kind_of(value) != VALUE_ARRAY)
        TRY(limit_key_of(value, decide->arena, &claim->slot->key));

    if (claim->slot->key.size > 0 || may_lack(decide, claim, rule))
        return PAWL_OK;
    return input_reject(decide, claim, rule, "key", expression, value, "a string or a number");
}

static enum pawl_error allowed_find(struct decide *decide, struct claim *claim,
                                    enum input_rule rule)
{
    const struct bytes expression = rules_of(claim)->allowed;
    struct bytes value;
    int64_t number;
    TRY(input_ask(decide, claim, expression, &value));
    if (value.size > 0 && value_integer(value, &number) && number >= 1 && number <= 1000000)
        claim->slot->allowed = (uint32_t)number;

    if (claim->slot->allowed > 0 || may_lack(decide, claim, rule))
        return PAWL_OK;
    return input_reject(decide, claim, rule, "each.runningFrom", expression, value,
                        "a whole number from 1 to 1000000");
}

static uint32_t keyed_of(const struct limit *limit)
{
    return limit->key.size > 0 ? (uint32_t)wf_sum(wf_sum(0, limit->key), limit->allowed) | 1 : 0;
}

/* Finds the key and the number again if an expression has changed. A run for which the new one
 * gives no key keeps its old key, because it would otherwise escape the limit. */
static enum pawl_error input_read(struct decide *decide, struct claim *claim, enum input_rule rule)
{
    const struct limit *limit = rules_of(claim);
    struct run_slot *slot = claim->slot;
    const struct bytes key_before = slot->key;
    if (slot->keyed == keyed_of(limit))
        return PAWL_OK;

    slot->keyed = keyed_of(limit);
    slot->key = bytes_of(NULL, 0);
    slot->allowed = 0;
    if (limit->key.size > 0)
        TRY(key_find(decide, claim, rule));
    if (limit->key.size > 0 && slot->key.size == 0)
        slot->key = key_before;
    return limit->allowed.size > 0 ? allowed_find(decide, claim, rule) : PAWL_OK;
}

static void terms_find(struct claim *claim)
{
    const struct limit *limit = rules_of(claim);
    struct slots *slots = &claim->slots;
    uint32_t weight;

    /* The newest start sets the number only for the runs that compute it in the same way. */
    const bool is_apart =
        claim->own != NULL && slots->lane.keyed != 0 && slots->lane.keyed != claim->slot->keyed;
    const struct gate_lane lane = {.allowed =
                                       is_apart ? claim->slot->allowed : slots->lane.allowed};
    const uint32_t of_key = limit_rule_of_lane(limit, slots->key, &lane, &weight).running;
    slots->terms = (struct slot_terms){.of_key = of_key > 0 ? of_key : SLOTS_UNLIMITED,
                                       .of_all = limit->whole.running > 0 ? limit->whole.running
                                                                          : SLOTS_UNLIMITED,
                                       .are_own = claim->own != NULL};
}

static void number_set(const struct decide *decide, struct claim *claim)
{
    if (claim->slot->allowed == 0)
        return;

    claim->slots.lane.allowed = claim->slot->allowed;
    if (decide->context->level >= LEVEL_KEPT_PLACES)
        claim->slots.lane.keyed = claim->slot->keyed;
}

/* Selects the lane of an uncounted run, and finds its terms. */
static enum pawl_error lane_find(struct decide *decide, struct claim *claim, enum input_rule rule)
{
    assert(claim->slot->state == SLOT_NONE || claim->slot->state == SLOT_ASIDE);
    TRY(input_read(decide, claim, rule));

    /* A new start has the newest number, for example after the customer has changed plans. */
    TRY(wf_slots_select(&decide->changes, &claim->slots, claim->slot->key));
    const bool is_newest = rule == INPUT_REQUIRED && !run_is_queued(&claim->run->row);
    if (is_newest || claim->slots.lane.allowed == 0)
        number_set(decide, claim);
    terms_find(claim);
    return PAWL_OK;
}

/* ---- taking a slot ---- */

static enum pawl_error slot_attach(struct decide *decide, struct run *run, struct run_slot slot)
{
    struct run_slot *own = ARENA_NEW(decide->arena, struct run_slot);

    *own = slot;
    run->row.slot = (struct list){own, 1};
    return PAWL_OK;
}

/* A migration changes neither the key nor the limit. */
static enum pawl_error own_find(struct decide *decide, struct claim *claim)
{
    const struct definition *definition = claim->run->definition;
    const struct run_row *row = &claim->run->row;
    claim->own = NULL;
    if (decide->context->level < LEVEL_KEPT_PLACES || limit_is_overridden(&claim->slots.limit))
        return PAWL_OK;

    if (row->past_versions.count > 0) {
        const struct past_version *first = row->past_versions.elements;
        const struct run_row started = {.namespace_name = row->namespace_name,
                                        .definition = row->definition,
                                        .version = first->version};
        TRY(wf_version_get(decide, &started, &definition));
    }
    claim->own = definition->run_limit;
    return PAWL_OK;
}

static enum pawl_error limit_open(struct decide *decide, struct run *run, struct claim *claim_out)
{
    *claim_out = (struct claim){.run = run};
    TRY(wf_slots_open(&decide->changes, slots_type(decide->arena, &run->row), &claim_out->slots));
    return own_find(decide, claim_out);
}

/* A pause also holds the versions that declare no limit. */
static enum pawl_error claim_open(struct decide *decide, struct run *run, struct claim *claim_out)
{
    claim_out->slot = NULL;
    if (run->reliving != NULL)
        return PAWL_OK;

    TRY(limit_open(decide, run, claim_out));
    if (!is_bound(decide, claim_out) && !claim_out->slots.limit.whole.is_paused)
        return PAWL_OK;

    if (run->row.slot.count == 0)
        TRY(slot_attach(decide, run, (struct run_slot){.state = SLOT_NONE}));
    claim_out->slot = run->row.slot.elements;
    return PAWL_OK;
}

static enum pawl_error claim_close(struct decide *decide, struct claim *claim,
                                   enum slot_state state)
{
    TRY(wf_slots_move(decide, &claim->slots, claim->run->id, claim->slot, state));
    return wf_slots_close(decide, &claim->slots);
}

/* Another holder might end first, but it might as well start such a child itself. A child that
 * waits for a pause or its turn is safe: a slot is free, and whoever takes it meets this check. */
static enum pawl_error ancestors_check(struct decide *decide, const struct claim *claim)
{
    const struct run_row *row = &claim->run->row;
    const bool is_all = wf_slots_of_all_are_full(&claim->slots);
    struct run_row above = *row;
    if (!is_all && !wf_slots_of_key_are_full(&claim->slots))
        return PAWL_OK;

    for (uint32_t depth = row->parent.depth; depth > 0 && above.parent.step != 0; depth--) {
        const enum pawl_error error = find_header(&decide->changes, above.parent.run, &above);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

        const struct run_slot *slot = above.slot.elements;
        if (run_slot_state(&above) != SLOT_HELD ||
            !bytes_equal(above.definition, row->definition) ||
            !bytes_equal(above.namespace_name, row->namespace_name) ||
            (!is_all && !bytes_equal(slot->key, claim->slot->key)))
            continue;

        const struct bytes name = slots_name(claim->slots.type);
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, LIMIT_FULL, named_text("type", name)),
                         "the child would wait for a slot of the limit '%.*s' that its ancestor "
                         "'%.*s' holds; it was not started; use another definition for it",
                         TEXT_OF(name), TEXT_OF(above.workflow_id));
    }
    return PAWL_OK;
}

static enum pawl_error run_hold(struct decide *decide, struct claim *claim)
{
    const struct journal_event event = {.kind = EV_WORKFLOW_QUEUED,
                                        .type = slots_name(claim->slots.type)};
    TRY(claim_close(decide, claim, WF_MUTANT(SLOT_UNAWAITED) ? SLOT_HELD : SLOT_WAITING));
    if (!WF_MUTANT(SLOT_UNAWAITED))
        wf_token_wait(claim->run->tokens, BRANCH_QUEUED);
    return wf_journal(decide, claim->run, &event);
}

static enum pawl_error entered_claim(struct decide *decide, struct run *run, enum input_rule rule)
{
    struct claim claim;
    TRY(claim_open(decide, run, &claim));
    if (claim.slot == NULL)
        return PAWL_OK;

    TRY(lane_find(decide, &claim, is_bound(decide, &claim) ? rule : INPUT_OPTIONAL));
    if (run_is_queued(&run->row) || run->row.is_delayed)
        return PAWL_OK;
    if (wf_slots_are_free(&claim.slots))
        return claim_close(decide, &claim, SLOT_HELD);

    TRY(ancestors_check(decide, &claim));
    return run_hold(decide, &claim);
}

enum pawl_error wf_slot_claim(struct decide *decide, struct run *run)
{
    return entered_claim(decide, run, INPUT_REQUIRED);
}

enum pawl_error wf_slot_input_check(struct decide *decide, struct run *run, struct bytes input,
                                    const char *outcome)
{
    struct claim claim;
    struct run_slot slot = {.state = SLOT_NONE};
    TRY(limit_open(decide, run, &claim));
    if (!is_bound(decide, &claim))
        return PAWL_OK;

    claim.slot = &slot;
    claim.input = input.size > 0 ? input : value_null;
    claim.outcome = outcome;
    return input_read(decide, &claim, INPUT_REQUIRED);
}

enum pawl_error wf_slot_copy(struct decide *decide, struct run *run, const struct run_slot *slot)
{
    if (slot == NULL || slot->keyed == 0)
        return PAWL_OK;
    return slot_attach(
        decide, run,
        (struct run_slot){.key = slot->key, .allowed = slot->allowed, .keyed = slot->keyed});
}

enum pawl_error wf_slot_inherit(struct decide *decide, struct run *run, const struct run_slot *slot,
                                bool is_continuation)
{
    struct claim claim;
    TRY(wf_slot_copy(decide, run, slot));
    if (!is_continuation)
        return entered_claim(decide, run, INPUT_OPTIONAL);
    if (slot->state != SLOT_HELD || run_is_queued(&run->row))
        return PAWL_OK;

    /* No admission has come between the two runs, because that takes a decision of its own. */
    TRY(claim_open(decide, run, &claim));
    if (claim.slot == NULL)
        return PAWL_OK;

    TRY(wf_slots_select(&decide->changes, &claim.slots, claim.slot->key));
    if (!claim.slots.lane.has_row)
        number_set(decide, &claim);
    return claim_close(decide, &claim, SLOT_HELD);
}

enum pawl_error wf_slot_request(struct decide *decide, struct run *run)
{
    struct claim claim;
    if (run_slot_state(&run->row) == SLOT_HELD || run_slot_state(&run->row) == SLOT_WAITING)
        return PAWL_OK;

    TRY(claim_open(decide, run, &claim));
    if (claim.slot == NULL && run_waits_to_continue(&run->row)) {
        ((struct run_slot *)run->row.slot.elements)->state = SLOT_NONE;
        return PAWL_OK;
    }
    if (claim.slot == NULL) {
        run->row.slot = (struct list){NULL, 0};
        return PAWL_OK;
    }

    TRY(lane_find(decide, &claim, INPUT_OPTIONAL));
    return claim_close(decide, &claim, wf_slots_are_free(&claim.slots) ? SLOT_HELD : SLOT_WAITING);
}

/* ---- a run that is under way ---- */

/* Older nodes cannot suspend a run, so it takes a free slot ahead of the queue, or is rejected. */
static enum pawl_error slot_seize(struct decide *decide, struct claim *claim)
{
    if (!wf_slots_of_all_are_full(&claim->slots) && !wf_slots_of_key_are_full(&claim->slots))
        return claim_close(decide, claim, SLOT_HELD);

    const struct bytes name = slots_name(claim->slots.type);
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, LIMIT_FULL, named_text("type", name)),
                     "the limit '%.*s' has no free slot for this run, which can wait for one only "
                     "when the cluster's upgrade is final; nothing was changed",
                     TEXT_OF(name));
}

static enum pawl_error suspension_recall(struct decide *decide, struct run *run)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *end = (const struct journal_event *)list->elements + list->count;
    for (const struct journal_event *event = run->reliving->event; event < end; event++) {
        if (event->kind != EV_WORKFLOW_QUEUED)
            continue;
        TRY(slot_attach(decide, run, (struct run_slot){.suspended_us = decide->context->now_us}));
        return wf_journal(decide, run, event);
    }
    return PAWL_OK;
}

enum pawl_error wf_slot_reclaim(struct decide *decide, struct run *run)
{
    struct claim claim;
    if (run->reliving != NULL)
        return suspension_recall(decide, run);
    if (run->row.slot.count > 0)
        TRY(wf_kept_slot_return(decide, run));
    if (run_slot_state(&run->row) == SLOT_HELD)
        return PAWL_OK;

    TRY(claim_open(decide, run, &claim));
    if (claim.slot == NULL)
        return PAWL_OK;

    TRY(lane_find(decide, &claim, INPUT_OPTIONAL));
    if (decide->context->level < LEVEL_KEPT_PLACES)
        return slot_seize(decide, &claim);
    if (wf_slots_are_free(&claim.slots))
        return claim_close(decide, &claim, SLOT_HELD);

    TRY(ancestors_check(decide, &claim));
    claim.slot->number = 0; /* it joins the end of the queue */
    claim.slot->suspended_us = decide->context->now_us;
    TRY(claim_close(decide, &claim, SLOT_WAITING));

    const struct journal_event event = {.kind = EV_WORKFLOW_QUEUED,
                                        .type = slots_name(claim.slots.type)};
    return wf_journal(decide, run, &event);
}

enum pawl_error wf_slot_wait_end(struct decide *decide, struct run *run, uint64_t *waited_us_out)
{
    struct run_slot *slot = run->row.slot.elements;
    assert(run_waits_to_continue(&run->row));

    const uint64_t now_us = decide->context->now_us;
    *waited_us_out = now_us > slot->suspended_us ? now_us - slot->suspended_us : 0;
    slot->suspended_us = 0;
    return slot->state == SLOT_HELD ? PAWL_OK : wf_slot_leave(decide, run);
}

/* ---- passing it on ---- */

enum pawl_error wf_slot_leave(struct decide *decide, struct run *run)
{
    struct claim claim = {.run = run, .slot = run->row.slot.elements};
    claim.slot->suspended_us = 0;
    if (claim.slot->state == SLOT_HELD && !WF_MUTANT(REVOKED_FREES_SLOT))
        TRY(wf_kept_slot_take(decide, run));
    if (claim.slot->state == SLOT_NONE || claim.slot->state == SLOT_ASIDE) {
        claim.slot->state = SLOT_NONE;
        return PAWL_OK;
    }

    TRY(wf_slots_open(&decide->changes, slots_type(decide->arena, &run->row), &claim.slots));
    TRY(wf_slots_select(&decide->changes, &claim.slots, claim.slot->key));
    return claim_close(decide, &claim, SLOT_NONE);
}

/* Takes the first run out of the selected lane: until it is resumed, or for the lane of its key. */
static enum pawl_error first_remove(struct decide *decide, struct claim *claim, bool is_stopped)
{
    struct slots *slots = &claim->slots;
    struct run *run = claim->run;
    wf_slots_charge(slots);
    TRY(wf_slots_move(decide, slots, run->id, claim->slot, SLOT_ASIDE));
    if (!is_stopped) {
        TRY(lane_find(decide, claim, INPUT_OPTIONAL));
        TRY(wf_slots_move(decide, slots, run->id, claim->slot, SLOT_WAITING));
    }
    TRY(wf_slots_close(decide, slots));
    return claim->large_path.size > 0 ? wf_run_finish(decide, run) /* its token may have a doubt */
                                      : wf_header_put(decide, run->id, &run->row, false);
}

/* Gives the first run of the selected lane its slot, unless it cannot use it. */
static enum pawl_error first_admit(struct decide *decide, struct claim *claim)
{
    struct slots *slots = &claim->slots;
    struct run *run = claim->run;
    struct id128 id;
    size_t count;
    TRY(wf_slots_waiters(&decide->changes, slots, 1, &id, &count));
    assert(count == 1);
    TRY(wf_run_load(decide, id, run));
    assert(run_slot_state(&run->row) == SLOT_WAITING);
    claim->slot = run->row.slot.elements;
    if (run_is_paused_by_operator(&run->row) || run->row.is_quarantined)
        return first_remove(decide, claim, true);

    TRY(wf_run_define(decide, run));
    TRY(own_find(decide, claim));
    if (rules_of(claim)->key.size > 0 && claim->slot->keyed != keyed_of(rules_of(claim)))
        return first_remove(decide, claim, false);

    terms_find(claim);
    if (wf_slots_of_key_are_full(slots) || wf_slots_of_all_are_full(slots)) {
        TRY(wf_slots_block(decide, slots));
        return wf_slots_close(decide, slots);
    }
    wf_slots_charge(slots);
    return claim_close(decide, claim, WF_MUTANT(SLOT_UNCOUNTED) ? SLOT_NONE : SLOT_HELD);
}

enum pawl_error wf_slot_admit(struct decide *decide, struct bytes type, struct run *run_out,
                              bool *is_admitted_out)
{
    struct claim claim = {.run = run_out};
    struct slots *slots = &claim.slots;
    *is_admitted_out = false;

    TRY(wf_slots_open(&decide->changes, arena_copy(decide->arena, type), slots));
    if (slots->is_new) /* the test of a definition stores no limits */
        return PAWL_OK;
    assert(slots->whole.timer_count > 0);
    slots->whole.timer_count--;

    if (slots->limit.is_reviewed) {
        TRY(wf_slots_review(decide, slots));
        return wf_slots_close(decide, slots);
    }

    enum pawl_error error = wf_slots_turn(decide, slots);
    if (error == PAWL_E_NOT_FOUND)
        return wf_slots_close(decide, slots);
    if (error == PAWL_OK)
        error = first_admit(decide, &claim);
    if (error == PAWL_E_NOT_LOADED && decide->heavy.wanted == NULL)
        wf_slots_read_ahead(&decide->changes, slots);

    TRY(error);
    *is_admitted_out = !run_awaits_slot(&run_out->row);
    return PAWL_OK;
}
