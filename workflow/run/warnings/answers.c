#include "workflow/run/warnings/answers.h"

#include "proto/reasons/reasons.h"
#include "workflow/run/decision/decision.h"

static bool ids_have(struct bytes ids, uint64_t id)
{
    for (size_t at = 0; at + sizeof id <= ids.size; at += sizeof id)
        if (le64_get(ids.data + at) == id)
            return true;
    return false;
}

static enum pawl_error ids_add(struct decide *decide, struct bytes *ids, uint64_t id)
{
    uint8_t added[sizeof id];
    if (ids_have(*ids, id))
        return PAWL_OK;

    const size_t begin = decide->scratch->size;
    le64_put(added, id);
    buffer_append(decide->scratch, ids->data, ids->size);
    buffer_append(decide->scratch, added, sizeof added);
    return wf_scratch_take(decide, begin, ids);
}

/* `ids_out` is empty if there is no row. */
static enum pawl_error row_get(struct decide *decide, struct bytes version_key,
                               struct bytes *key_out, struct bytes *ids_out)
{
    static const char prefix[] = "accepted/";
    const size_t begin = decide->scratch->size;
    buffer_append(decide->scratch, prefix, strlen(prefix));
    buffer_append(decide->scratch, version_key.data, version_key.size);
    TRY(wf_scratch_take(decide, begin, key_out));

    const enum pawl_error error = changes_get(&decide->changes, TABLE_META, *key_out, ids_out);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    *ids_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

static struct bytes version_key_of(struct decide *decide, const struct run *run)
{
    return key_definition(decide->arena, run->row.namespace_name, run->row.definition,
                          run->row.version);
}

bool wf_token_has_accepted(const struct token *token, uint64_t id)
{
    return ids_have(token->row.accepted, id);
}

enum pawl_error wf_version_has_accepted(struct decide *decide, const struct run *run, uint64_t id,
                                        bool *has_accepted_out)
{
    struct bytes key, ids;
    TRY(row_get(decide, version_key_of(decide, run), &key, &ids));

    *has_accepted_out = ids_have(ids, id);
    return PAWL_OK;
}

static enum pawl_error answer_check(struct decide *decide, const struct doubt_rule *rule)
{
    const bool is_always = decide->command->control.accepts_always;
    if (rule->answer >= (is_always ? DOUBT_ANSWER_ALWAYS : DOUBT_ANSWER_ONCE))
        return PAWL_OK;

    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, NOT_ACCEPTABLE, named_string("check", rule->name)),
                     "the check %s %s; nothing was changed; %s", rule->name,
                     rule->answer == DOUBT_ANSWER_ONCE
                         ? "can be accepted only for one run at a time"
                         : "cannot be accepted",
                     rule->remedy);
}

enum pawl_error wf_answer_store(struct decide *decide, const struct run *run, struct token *token,
                                const struct doubt *doubt)
{
    TRY(answer_check(decide, doubt_rule(doubt->check)));
    TRY(ids_add(decide, &token->row.accepted, doubt->id));
    if (!decide->command->control.accepts_always)
        return PAWL_OK;

    struct bytes key, ids;
    TRY(row_get(decide, version_key_of(decide, run), &key, &ids));
    TRY(ids_add(decide, &ids, doubt->id));
    return changes_put(&decide->changes, TABLE_META, key, ids);
}

enum pawl_error wf_answers_delete(struct decide *decide, struct bytes version_key)
{
    struct bytes key, ids;
    TRY(row_get(decide, version_key, &key, &ids));

    return ids.size > 0 ? changes_delete(&decide->changes, TABLE_META, key) : PAWL_OK;
}
