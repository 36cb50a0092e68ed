#include "workflow/run/warnings/held_start.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/warnings/answers.h"
#include "workflow/run/warnings/watch.h"

static bool has_incident(const struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;

    for (size_t i = 0; i < record->events.count; i++)
        if (events[i].kind == EV_INCIDENT_RAISED)
            return true;
    return false;
}

bool wf_start_is_unattended(const struct decide *decide, const struct run *run)
{
    if (run->reliving != nullptr)
        return has_incident(run->reliving->record);

    /* The operator who reopens a failed run learns that it would fail again. */
    return decide->context->level >= LEVEL_KEPT_STARTS && !run->has_caller && !run->is_reopened &&
           run->row.parent.step == 0;
}

enum pawl_error wf_start_hold(struct decide *decide, struct run *run, struct doubt doubt)
{
    assert(doubt_is_about_start(doubt.check) && run->tokens->frame_count == 0);

    const uint64_t sum = wf_sum(0, bytes_string(doubt_rule(doubt.check)->name));
    doubt.id = wf_sum(wf_sum(sum, doubt.argument), doubt.expression) | 1; /* never 0 */
    return wf_doubts_defer(decide, run->tokens, (struct doubts){&doubt, 1});
}

enum pawl_error wf_start_holds_recall(struct decide *decide, struct run *run)
{
    const struct reliving *past = run->reliving;
    struct doubts doubts = {nullptr, 0};

    for (const struct journal_record *record = past->record; record < past->records_end; record++) {
        const struct journal_event *events = record->events.elements;
        for (size_t i = 0; i < record->events.count; i++) {
            if (events[i].kind != EV_INCIDENT_RAISED)
                continue;
            const struct doubt doubt = doubt_unpack(events[i].value);
            if (doubt_is_about_start(doubt.check))
                TRY(doubts_add(&doubts, &doubt, decide->arena));
        }
    }
    return wf_doubts_defer(decide, run->tokens, doubts);
}

enum pawl_error wf_start_is_held_late(struct decide *decide, const struct run_row *row,
                                      bool *is_held_out)
{
    assert(run_status_is_open(row->status));

    const struct token token = {.row = *(const struct token_row *)row->tokens.elements};
    struct doubts doubts = {nullptr, 0};
    TRY(doubts_unpack(token.row.doubts, decide->arena, &doubts));

    *is_held_out = false;
    for (size_t i = 0; i < doubts.count; i++)
        *is_held_out |= doubts.at[i].check == DOUBT_LATE_START &&
                        !wf_token_has_accepted(&token, doubts.at[i].id);
    return PAWL_OK;
}
