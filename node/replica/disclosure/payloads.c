#include "node/replica/disclosure/payloads.h"

#include "workflow/engine.h"
#include "workflow/privacy/allowed.h"

static bool may_read(const struct credential_row *by, struct bytes namespace_name)
{
    return rights_allow(&by->rights, VERB_READ, namespace_name, bytes_of(NULL, 0));
}

static bool may_read_all_controlled(const struct credential_row *by)
{
    const struct right *rights = by->rights.elements;
    for (size_t i = 0; i < by->rights.count; i++)
        if (rights[i].verb == VERB_CONTROL && !may_read(by, rights[i].namespace_name))
            return false;
    return true;
}

bool payloads_need_read(enum request_kind kind)
{
    const uint8_t verb = request_rule((uint8_t)kind)->verb;
    return (verb == VERB_READ || verb == VERB_CONTROL) &&
           allowed_answer(kind) != &allowed_everything;
}

bool payloads_are_hidden(const struct credential_row *by, enum request_kind kind, struct bytes body,
                         struct arena *arena)
{
    struct bytes namespace_name = {NULL, 0};
    if (!payloads_need_read(kind) || may_read(by, namespace_name))
        return false;
    if (wf_query_scope(kind, body, arena, &namespace_name) != PAWL_OK)
        return true;

    /* Without a namespace, this list covers those in which the caller has `control`. */
    if (kind == REQUEST_OPEN_TASKS && namespace_name.size == 0)
        return !may_read_all_controlled(by);
    return !may_read(by, namespace_name);
}

bool payloads_would_be_lost(const struct credential_row *by, const struct msg_control *control)
{
    return (control->is_archived || control->seen.size > 0) &&
           rights_have(&by->rights, VERB_OBSERVE);
}
