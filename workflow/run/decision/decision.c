#include "workflow/run/decision/decision.h"

#include <stdio.h>

#include "proto/base/array.h"
#include "proto/base/random.h"
#include "proto/base/utf8.h"
#include "proto/memory/arena_try.h"

enum pawl_error wf_scratch_take(struct decide *decide, size_t begin, struct bytes *bytes_out)
{
    if (decide->scratch->is_failed)
        return PAWL_E_NO_MEMORY;
    size_t size = decide->scratch->size - begin;
    struct bytes bytes = arena_copy(decide->arena, bytes_of(decide->scratch->data + begin, size));
    decide->scratch->size = begin;
    *bytes_out = bytes;
    return PAWL_OK;
}

struct bytes wf_encode(struct decide *decide, const struct schema *schema, const void *message)
{
    const struct bytes encoded = codec_encode_in(decide->arena, schema, message);
    if (encoded.data == NULL)
        arena_try_abandon();
    return encoded;
}

enum pawl_error wf_decode(struct decide *decide, const struct schema *schema, struct bytes stored,
                          void *message_out)
{
    const enum pawl_error error = codec_decode(schema, stored, decide->arena, message_out, NULL);
    return error == PAWL_OK ? PAWL_OK : PAWL_E_CORRUPT;
}

uint64_t wf_random(struct decide *decide)
{
    return random_next(&decide->random_state);
}

struct id128 wf_id_make(struct decide *decide)
{
    struct id128 id;
    be64_put(id.byte, run_id_beginning(decide->begun_us));
    be64_put(id.byte + 8, wf_random(decide) >> 2 | (uint64_t)2 << 62);
    return id;
}

struct bytes wf_text_of(struct decide *decide, const char *format, va_list arguments)
{
    enum { SENTENCE_BYTES_MAX = 1023 };
    char text[SENTENCE_BYTES_MAX + 2]; /* one byte more, which tells where a character ends */
    const int size = vsnprintf(text, sizeof text, format, arguments);
    size_t written = size < 0 ? 0 : (size_t)size;
    if (written >= sizeof text)
        written = sizeof text - 1;
    struct bytes bytes = utf8_cut(bytes_of(text, written), SENTENCE_BYTES_MAX);
    if (!utf8_is_valid(bytes))
        bytes = BYTES_LITERAL("(not text)");
    return arena_copy(decide->arena, bytes);
}

struct bytes wf_text(struct decide *decide, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    struct bytes text = wf_text_of(decide, format, arguments);
    va_end(arguments);
    return text;
}

enum pawl_error wf_text_join(struct decide *decide, const struct bytes *parts, size_t count,
                             struct bytes *text_out)
{
    struct bytes text;
    const size_t begin = decide->scratch->size;
    for (size_t i = 0; i < count; i++)
        buffer_append(decide->scratch, parts[i].data, parts[i].size);
    TRY(wf_scratch_take(decide, begin, &text));
    *text_out = utf8_cut(text, FAULT_TEXT_BYTES_MAX);
    return PAWL_OK;
}

bool wf_decision_take_back(struct decide *decide, struct id128 session,
                           const struct msg_fence *fence)
{
    struct decision *decision = decide->decision;
    size_t at = 0;
    while (at < decision->handout_count &&
           !fence_equal(&decision->handouts[at].handout.fence, fence))
        at++;
    if (at == decision->handout_count)
        return false;
    decision->handout_count--;
    memmove(&decision->handouts[at], &decision->handouts[at + 1],
            (decision->handout_count - at) * sizeof *decision->handouts);
    dispatch_draft_give_back(&decision->draft, session);
    return true;
}

enum pawl_error wf_decision_release(struct decide *decide, struct id128 session,
                                    const struct msg_fence *fence)
{
    struct decision *decision = decide->decision;
    ARENA_RESERVE(decide->arena, &decision->releases, &decide->release_capacity,
                  decision->release_count + 1);
    const struct command *command = decide->command;
    /* An injected loss takes the place of a report, so the worker's slot is free too. After an
     * injected hand-over, the handler is still running. */
    const bool is_withdrawn =
        command->kind == CMD_LEASE_LOST && command->lease.is_injected &&
                !command->lease.is_handed_over
            ? !fence_equal(&command->lease.fence, fence)
            : command->kind != CMD_STEP_REPORT || !fence_equal(&command->report.fence, fence);
    decision->releases[decision->release_count++] = (struct decision_release){
        .session = session, .fence = *fence, .is_withdrawn = is_withdrawn};
    decision->withdrawn_count += is_withdrawn;
    if (!is_withdrawn)
        dispatch_draft_give_back(&decision->draft, session);
    return PAWL_OK;
}

enum pawl_error wf_decision_readied(struct decide *decide, struct bytes type, uint64_t from_us)
{
    struct decision *decision = decide->decision;
    for (size_t i = 0; i < decision->readied_count; i++) {
        struct decision_readied *readied = &decision->readied[i];
        if (!bytes_equal(readied->type, type))
            continue;
        readied->from_us = from_us < readied->from_us ? from_us : readied->from_us;
        return PAWL_OK;
    }
    struct bytes name = arena_copy(decide->arena, type);
    ARENA_RESERVE(decide->arena, &decision->readied, &decide->readied_capacity,
                  decision->readied_count + 1);
    decision->readied[decision->readied_count++] =
        (struct decision_readied){.type = name, .from_us = from_us};
    return PAWL_OK;
}

enum pawl_error wf_decision_ordered(struct decide *decide, struct bytes type)
{
    struct decision *decision = decide->decision;
    TRY(wf_decision_readied(decide, type, 0));
    for (size_t i = 0; i < decision->readied_count; i++)
        decision->readied[i].is_ordered |= bytes_equal(decision->readied[i].type, type);
    return PAWL_OK;
}

enum pawl_error wf_decision_closed(struct decide *decide, struct id128 run)
{
    struct decision *decision = decide->decision;
    ARENA_RESERVE(decide->arena, &decision->closed, &decide->closed_capacity,
                  decision->closed_count + 1);
    decision->closed[decision->closed_count++] = run;
    return PAWL_OK;
}

enum pawl_error wf_reject(struct decide *decide, enum pawl_error error, struct reason reason,
                          const char *format, ...)
{
    struct pawl_diag *diag = &decide->decision->diag;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(diag->text, sizeof diag->text, format, arguments);
    va_end(arguments);
    diag_cut(diag);

    decide->decision->reason = reason;
    return error;
}

void wf_decision_forget(struct decide *decide)
{
    struct decision *decision = decide->decision;
    *decision = (struct decision){.rejection = decision->rejection,
                                  .diag = decision->diag,
                                  .reason = decision->reason,
                                  .answer = decision->answer,
                                  .draft = {.arena = decide->arena}};
    decide->changes = (struct changes){.view = decide->changes.view, .arena = decide->arena};
    decide->handout_capacity = decide->release_capacity = 0;
    decide->readied_capacity = decide->closed_capacity = 0;
    decide->record_count = decide->event_count = 0;
    decide->successions = NULL;
}

enum pawl_error wf_decide_instead(struct decide *decide, const struct command *command,
                                  enum pawl_error (*decided)(struct decide *decide))
{
    const struct command *asked = decide->command;
    decide->command = command;
    const enum pawl_error error = decided(decide);
    decide->command = asked;
    return error;
}

enum pawl_error wf_decide_if_allowed(struct decide *decide, const struct command *command,
                                     enum pawl_error (*decided)(struct decide *decide),
                                     enum pawl_error *refusal_out)
{
    struct reason reason;
    return wf_decide_or_explain(decide, command, decided, refusal_out, &reason);
}

enum pawl_error wf_decide_or_explain(struct decide *decide, const struct command *command,
                                     enum pawl_error (*decided)(struct decide *decide),
                                     enum pawl_error *refusal_out, struct reason *reason_out)
{
    const enum pawl_error error = wf_decide_instead(decide, command, decided);
    *refusal_out = PAWL_OK;
    if (error == PAWL_OK || error == PAWL_E_NOT_LOADED || error == PAWL_E_NO_MEMORY ||
        error == PAWL_E_CORRUPT)
        return error;
    *refusal_out = error;
    *reason_out = decide->decision->reason;
    decide->decision->reason = NO_REASON; /* a later error of this decision must not inherit it */
    wf_decision_forget(decide);
    return PAWL_OK;
}
