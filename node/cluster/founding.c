#include "node/cluster/founding.h"

#include "node/replica/base/mutant.h"

enum { FOUNDER = 0, ROUNDS = 2 };

void founding_addresses(const struct founding *founding, struct buffer *out)
{
    const size_t begin = out->size;
    for (size_t i = 0; i < founding->formation->member_count; i++) {
        const struct bytes address = founding->formation->members[i].client_address;
        if (i == founding->self)
            continue;
        if (out->size > begin)
            buffer_append(out, ",", 1);
        buffer_append(out, address.data, address.size);
    }
}

size_t founding_member_at(const struct founding *founding, struct bytes address)
{
    const struct formation *formation = founding->formation;
    size_t i = 0;
    while (i < formation->member_count &&
           !bytes_equal(formation->members[i].client_address, address))
        i++;
    return i;
}

struct msg_joined founding_answer(const struct founding *founding, struct bytes asker,
                                  bool is_claimed)
{
    const struct formation_member *members = founding->formation->members;
    struct msg_joined answer = {.error = PAWL_E_NOT_BOOTSTRAPPED,
                                .name = members[founding->self].name};
    if (is_claimed)
        answer.detail = BYTES_LITERAL("the node has no data, but a running cluster has called it");
    else if (founding->self != FOUNDER && !founding->formation->is_founded &&
             bytes_equal(asker, members[FOUNDER].name))
        answer.process = founding->process;
    return answer;
}

/* The name matters: DNS may still lead two names to one node. */
static bool is_confirmation(const struct founding *founding, size_t member,
                            const struct msg_joined *answer)
{
    return answer != NULL && answer->error == PAWL_E_NOT_BOOTSTRAPPED &&
           !id128_is_none(answer->process) &&
           (bytes_equal(answer->name, founding->formation->members[member].name) ||
            NODE_MUTANT(FOUNDING_NAME_UNCHECKED));
}

void founding_record(struct founding *founding, struct bytes address,
                     const struct msg_joined *answer)
{
    static const struct msg_joined silence = {.process = {{1}}};
    const size_t member = founding_member_at(founding, address);
    const bool is_member = member < founding->formation->member_count;
    if (is_member && answer == NULL && NODE_MUTANT(FOUNDING_SILENCE_CONFIRMS)) {
        answer = &silence;
    } else if (!is_member || !is_confirmation(founding, member, answer)) {
        memset(founding->of, 0, sizeof founding->of);
        return;
    }
    struct confirmations *of = &founding->of[member];
    if (of->count > 0 && !id128_equal(of->process, answer->process))
        memset(founding->of, 0, sizeof founding->of);
    of->process = answer->process;
    of->count += of->count < ROUNDS;
}

bool founding_is_allowed(const struct founding *founding, bool is_claimed)
{
    for (size_t i = FOUNDER + 1; i < founding->formation->member_count; i++)
        if (founding->of[i].count < ROUNDS)
            return false;
    return founding->self == FOUNDER && !is_claimed && !founding->formation->is_founded;
}
