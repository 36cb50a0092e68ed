/* CMD_LIMIT: a person says what limits the steps of a type. What waits goes on by the new rules at
 * once; steps that were out before a type had any limit do not count. */
#include "proto/base/utf8.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/throttle/declared.h"

/* ---- what a person asks ---- */

/* What a person has set; what definitions declare holds again, and pauses stay. */
static enum pawl_error limit_remove(struct decide *decide, struct queues *queues)
{
    const struct limit *limit = &queues->limit;
    const struct bytes type = decide->command->limit.type, *paused = limit->paused.elements;
    const bool is_paused = limit->whole.is_paused || limit->paused.count > 0;
    if (limit->is_removed)
        return wf_reject(decide, PAWL_E_NOT_FOUND,
                         REASON_WITH(decide->arena, LIMIT_NOT_FOUND, named_text("type", type)),
                         "the step type '%.*s' has no limits", TEXT_OF(type));
    if (limit_is_overridden(limit))
        return wf_rules_take_declared(decide, queues);
    if (limit->by.size > 0)
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, LIMIT_DECLARED, named_text("type", type),
                                     named_text("definition", limit->by),
                                     named_flag("paused", is_paused)),
                         "the definition '%.*s' declares the limits of '%.*s', so they remain; "
                         "deploy a version without them, or set other limits%s",
                         TEXT_OF(limit->by), TEXT_OF(type),
                         is_paused ? "; to end the pause, resume the limit" : "");
    if (limit->paused.count > 0 && !limit->whole.is_paused)
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, LIMIT_PAUSED, named_text("type", type)),
                         "'%.*s' has no limits, but its key '%.*s' remains paused; resume the "
                         "limit for that key",
                         TEXT_OF(type), TEXT_OF(paused[0]));
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, LIMIT_PAUSED, named_text("type", type)),
                     "'%.*s' has no limits, but remains paused; resume the limit", TEXT_OF(type));
}

static enum pawl_error key_pause(struct decide *decide, struct limit *limit, bool is_paused)
{
    const struct bytes named = decide->command->limit.key, *paused = limit->paused.elements;
    struct bytes *left = arena_array(decide->arena, limit->paused.count + 1, sizeof *left);
    struct bytes key;
    size_t count = 0;
    if (limit->key.size == 0 && (is_paused || limit->paused.count == 0))
        return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                         "the limits of this type have no key; nothing was changed");
    TRY(limit_key_fit(named, decide->arena, &key));
    for (size_t i = 0; i < limit->paused.count; i++) /* earlier releases kept it as it was named */
        if (!bytes_equal(paused[i], key) && !bytes_equal(paused[i], named))
            left[count++] = paused[i];
    if (is_paused && count == LIMIT_PAUSED_MAX)
        return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                         "at most %d keys can be paused; nothing was changed", LIMIT_PAUSED_MAX);
    if (is_paused)
        left[count++] = key;
    limit->paused = (struct list){.elements = left, .count = count};
    return PAWL_OK;
}

static enum pawl_error act_carry_out(struct decide *decide, struct queues *queues)
{
    struct limit *limit = &queues->limit;
    const struct msg_limit *asked = &decide->command->limit;
    switch ((enum limit_act)asked->act) {
    case LIMIT_SET:
        return wf_rules_take(decide, asked->document.size > 0 ? asked->document : value_empty_map,
                             queues);
    case LIMIT_REMOVE:
        return limit_remove(decide, queues);
    case LIMIT_PAUSE:
    case LIMIT_RESUME:
        if (asked->key.size > 0)
            return key_pause(decide, limit, asked->act == LIMIT_PAUSE);
        limit->whole.is_paused = asked->act == LIMIT_PAUSE;
        return PAWL_OK;
    }
    return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "unknown limit operation");
}

static const char *act_name(uint8_t act)
{
    static const char *const names[] = {[LIMIT_SET] = "limit-set",
                                        [LIMIT_REMOVE] = "limit-removed",
                                        [LIMIT_PAUSE] = "limit-paused",
                                        [LIMIT_RESUME] = "limit-resumed"};
    return names[act];
}

enum pawl_error wf_throttle(struct decide *decide)
{
    const struct msg_limit *asked = &decide->command->limit;
    const struct bytes namespace_name =
        asked->namespace_name.size > 0 ? asked->namespace_name : BYTES_LITERAL("default");
    struct pawl_diag *diag = &decide->decision->diag;
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    struct queues queues = {.whole = {.has_row = false}};
    bool is_answered;
    TRY(wf_permit(decide, namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    if (!utf8_is_name(asked->type))
        return diag_fail(diag, PAWL_E_INVALID, "'%.*s' is not a valid step type",
                         (int)utf8_cut(asked->type, 80).size, (const char *)asked->type.data);
    const struct bytes type = step_type_name(namespace_name, asked->type, room);
    TRY(wf_queues_open(decide, type, &queues));
    TRY(act_carry_out(decide, &queues));
    TRY(wf_queues_change(decide, &queues));
    TRY(wf_audit_in(decide, namespace_name, act_name(asked->act), asked->type));
    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, LIMIT_PAIRS);
    wf_limit_pack(decide->scratch, queues.type, &queues.limit);
    TRY(wf_scratch_take(decide, begin, &decide->decision->answer));
    return wf_request_answer_keep(decide);
}
