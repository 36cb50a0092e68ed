#include "workflow/run/eval/heavy.h"

#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/cache.h"
#include "workflow/time/zone.h"

/* ---- expressions and schemas ---- */

_Static_assert(HEAVIES_FUEL + DENSE_FUEL_MAX <= UINT32_MAX, "struct heavy counts in 32 bits");

/* A large value of the decision, and the copy that a computation has of it. The two were compared
 * once; the computations that follow have that same copy. */
struct shared_operand {
    const struct shared_operand *next;
    struct bytes seen, kept;
};

const struct computation *wf_heavy_first(const struct computation *computed)
{
    while (computed != NULL && computed->kind != COMPUTE_EXPRESSION &&
           computed->kind != COMPUTE_SCHEMA)
        computed = computed->next;
    return computed;
}

static struct computation *computation_of(struct decide *decide,
                                          const struct evaluation *evaluation)
{
    const struct expression *expression = evaluation->expression;
    const uint64_t used = expression != NULL ? expression_slots_used(expression) : 0;
    struct computation *wanted = ARENA_NEW(decide->arena, struct computation);
    struct bytes *operands =
        arena_array(decide->arena, OPERAND_VARIABLES + 2 * EXPRESSION_SLOTS_MAX, sizeof *operands);
    size_t count = OPERAND_VARIABLES;
    operands[OPERAND_PROGRAM] =
        expression != NULL ? expression_text(expression) : evaluation->schema;
    operands[OPERAND_INPUT] = evaluation->input;
    for (uint32_t slot = 0; slot < EXPRESSION_SLOTS_MAX; slot++) {
        if ((used >> slot & 1) == 0)
            continue;
        operands[count++] = expression_slot_name(expression, slot);
        operands[count++] = evaluation->variables[slot];
    }
    *wanted = (struct computation){
        .namespace_name = evaluation->namespace_name,
        .is_anew = decide->heavy.next != NULL,
        .ordinal = decide->heavy.ordinal,
        .kind = expression != NULL ? COMPUTE_EXPRESSION : COMPUTE_SCHEMA,
        .has_jq_patterns = evaluation->has_jq_patterns,
        .compares_handles = evaluation->compares_handles,
        .strictness = expression != NULL ? expression_strictness(expression) : STRICT_NONE,
        .now_us = decide->begun_us,
        .zones = {.zones = decide->zones.zones},
        .operands = operands,
        .operand_count = count};
    return wanted;
}

/* NULL: no computation that was taken has read this very value. */
static const struct shared_operand *shared_find(const struct heavy *heavy, struct bytes value)
{
    const struct shared_operand *shared = value.size >= HEAVY_SHARED_BYTES ? heavy->shared : NULL;
    while (shared != NULL && !operand_is_shared(shared->seen, value))
        shared = shared->next;
    return shared;
}

/* Those that are kept already become their copies. The bytes of the others. */
static size_t operands_share(const struct heavy *heavy, struct computation *wanted)
{
    size_t bytes = 0;
    for (size_t i = 0; i < wanted->operand_count; i++) {
        const struct shared_operand *shared = shared_find(heavy, wanted->operands[i]);
        if (shared != NULL)
            wanted->operands[i] = shared->kept;
        else
            bytes += wanted->operands[i].size;
    }
    return bytes;
}

/* Of the computation at hand, which is the wanted one. */
static void operands_note(struct decide *decide, const struct computation *wanted)
{
    struct heavy *heavy = &decide->heavy;
    for (size_t i = 0; i < wanted->operand_count; i++) {
        const struct bytes seen = wanted->operands[i], kept = heavy->next->operands[i];
        if (seen.size < HEAVY_SHARED_BYTES || operand_is_shared(seen, kept))
            continue;
        struct shared_operand *shared = ARENA_NEW(decide->arena, struct shared_operand);
        *shared = (struct shared_operand){heavy->shared, seen, kept};
        heavy->shared = shared;
    }
}

static bool is_same(const struct computation *a, const struct computation *b)
{
    if (a->ordinal != b->ordinal || a->kind != b->kind || a->now_us != b->now_us ||
        a->has_jq_patterns != b->has_jq_patterns || a->strictness != b->strictness ||
        a->compares_handles != b->compares_handles || a->operand_count != b->operand_count)
        return false;
    for (size_t i = 0; i < a->operand_count; i++)
        if (!operand_is_shared(a->operands[i], b->operands[i]) &&
            !bytes_equal(a->operands[i], b->operands[i]))
            return false;
    return true;
}

/* A past was many decisions: to fail here would make it another one. */
static enum pawl_error refuse(struct decide *decide, const struct evaluation *evaluation,
                              struct pawl_diag *diag)
{
    if (evaluation->is_relived)
        return wf_reject(
            decide, PAWL_E_LIMIT, REASON(FORK_TOO_LARGE),
            "the expressions before that step are too large to replay; the limit is %d heavy ones, "
            "with %zu MiB of data and the work of %d; choose an earlier step, or move the run",
            HEAVIES_MAX, HEAVIES_BYTES_MAX >> 20, HEAVIES_FUEL / HEAVY_FUEL);
    return diag_fail(diag, PAWL_E_EXPRESSION,
                     "the expressions of the task take more work than those of one task may do; "
                     "the limit is %d heavy ones, with %zu MiB of data and the work of %d",
                     HEAVIES_MAX, HEAVIES_BYTES_MAX >> 20, HEAVIES_FUEL / HEAVY_FUEL);
}

static enum pawl_error result_take(struct decide *decide, const struct evaluation *evaluation,
                                   struct bytes *value_out, struct pawl_diag *diag)
{
    struct heavy *heavy = &decide->heavy;
    const struct computation *computed = heavy->next;
    heavy->next = wf_heavy_first(computed->next);
    heavy->count++;
    zone_uses_add(&decide->zones, &computed->zones);
    heavy->bytes += computed->error == PAWL_OK ? (uint32_t)computed->result.size : 0;
    heavy->fuel_spent += (uint32_t)computed->fuel_spent;
    if (computed->error == PAWL_E_LARGE) {
        if (evaluation->large_path != NULL)
            *evaluation->large_path = arena_copy(decide->arena, computed->result);
        return diag_fail(diag, PAWL_E_LARGE, "%s", computed->diag.text);
    }
    if (computed->kind == COMPUTE_SCHEMA) /* its result describes a mismatch */
        *value_out = arena_copy(decide->arena, computed->result);
    if (computed->error != PAWL_OK)
        return diag_fail(diag, PAWL_E_EXPRESSION, "%s", computed->diag.text);
    *value_out = arena_copy(decide->arena, computed->result);
    return PAWL_OK;
}

enum pawl_error wf_heavy_get(struct decide *decide, const struct evaluation *evaluation,
                             struct bytes *value_out, struct pawl_diag *diag)
{
    struct heavy *heavy = &decide->heavy;
    struct computation *wanted = computation_of(decide, evaluation);
    const size_t bytes = heavy->bytes + operands_share(heavy, wanted);
    if (heavy->count >= HEAVIES_MAX || bytes > HEAVIES_BYTES_MAX ||
        heavy->fuel_spent >= HEAVIES_FUEL)
        return refuse(decide, evaluation, diag);
    if (heavy->next == NULL || !is_same(heavy->next, wanted)) {
        heavy->wanted = wanted;
        return PAWL_E_NOT_LOADED;
    }
    heavy->bytes = (uint32_t)bytes;
    operands_note(decide, wanted);
    if (heavy->next->error == PAWL_E_NO_MEMORY)
        arena_try_abandon();
    if (evaluation->doubts != NULL) {
        struct bytes doubts = arena_copy(decide->arena, heavy->next->doubts);
        TRY(doubts_unpack(doubts, decide->arena, evaluation->doubts));
    }
    return result_take(decide, evaluation, value_out, diag);
}

/* ---- definitions ---- */

enum pawl_error wf_heavy_compiled(struct decide *decide, enum computation_kind kind,
                                  struct bytes namespace_name, struct bytes program,
                                  const struct computation **computed_out)
{
    for (const struct computation *c = decide->context->computed; c != NULL; c = c->next)
        if (c->kind == kind && bytes_equal(c->operands[OPERAND_PROGRAM], program)) {
            if (c->error == PAWL_E_NO_MEMORY) /* it says nothing about the program */
                arena_try_abandon();
            *computed_out = c;
            return PAWL_OK;
        }
    struct computation *wanted = ARENA_NEW(decide->arena, struct computation);
    struct bytes *operand = ARENA_NEW(decide->arena, struct bytes);
    *operand = program;
    *wanted = (struct computation){.namespace_name = namespace_name,
                                   .kind = kind,
                                   .kinds = engine_kinds(decide->engine),
                                   .lint = engine_lint(decide->engine),
                                   .operands = operand,
                                   .operand_count = 1};
    decide->heavy.wanted = wanted;
    return PAWL_E_NOT_LOADED;
}
