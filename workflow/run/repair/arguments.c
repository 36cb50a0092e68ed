#include "workflow/run/repair/arguments.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/state/value.h"

enum { DIGEST_BYTES = 16, DIGESTS_MAX = 1024 };

/* The error of a declared step or a child says nothing about the replay of this run. */
static bool has_failed_in_function(const struct run *run, const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    return run->definition->is_code && wf_token_state(token).tag == BRANCH_FAILED &&
           !step->is_child && bytes_equal(step->type, run->definition->tasks[CODE_TURN]->call_type);
}

static bool has_digest(struct bytes digests, struct bytes digest)
{
    for (size_t at = 0; at < digests.size; at += DIGEST_BYTES)
        if (bytes_equal(bytes_of(digests.data + at, DIGEST_BYTES), digest))
            return true;
    return false;
}

enum pawl_error wf_arguments_accept(struct decide *decide, struct run *run,
                                    const struct token *token, uint32_t *count)
{
    struct bytes error;
    if (!has_failed_in_function(run, token))
        return PAWL_OK;
    TRY(wf_value_get(decide, run, branch_kept_error(&token->row).value, &error));

    const struct bytes changes =
        value_map_part(error_data_unpack(error).value, BYTES_LITERAL("changedArguments"));
    if (value_kind_of(changes) != VALUE_ARRAY)
        return PAWL_OK;

    struct code_row *code = run_code(&run->row);
    struct node_elements elements = node_elements_of(changes);
    const size_t begin = decide->scratch->size;
    buffer_append(decide->scratch, code->accepted.data, code->accepted.size);
    for (struct bytes change; node_element_next(&elements, &change);) {
        const struct bytes digest = value_map_string(change, BYTES_LITERAL("digest"));
        if (digest.size != DIGEST_BYTES)
            continue;

        ++*count;
        if (!has_digest(code->accepted, digest))
            buffer_append(decide->scratch, digest.data, digest.size);
    }
    if (decide->scratch->size > begin)
        TRY(wf_scratch_take(decide, begin, &code->accepted));

    if (code->accepted.size / DIGEST_BYTES <= DIGESTS_MAX)
        return PAWL_OK;
    return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                     "a run can accept at most %d changes of arguments; nothing was changed; "
                     "restore the code, and release the change as a new version",
                     DIGESTS_MAX);
}

void wf_accepted_arguments_pack(const struct code_row *code, const char *key, struct buffer *out)
{
    assert(code->accepted.size % DIGEST_BYTES == 0);
    if (code->accepted.size == 0)
        return;

    pack_text(out, key);
    pack_array(out, (uint32_t)(code->accepted.size / DIGEST_BYTES));
    for (size_t at = 0; at < code->accepted.size; at += DIGEST_BYTES)
        pack_string(out, bytes_of(code->accepted.data + at, DIGEST_BYTES));
}
