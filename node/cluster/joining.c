#include "node/cluster/joining.h"

#include <stdio.h>

enum {
    ANSWER_MS = 5000, /* the leader answers when a majority has it */
    AGAIN_MS = 200,
    AGAIN_LATER_MS = 2000, /* what only a person can change */
    SILENCE_MS = 4000,     /* a person waits no longer for addresses where no cluster answers, */
    TROUBLE_MS = 20000,    /* and so long for what may pass */
};

static struct bytes text_of(const struct joining_address *address)
{
    return bytes_of(address->text, address->size);
}

static void address_set(struct joining_address *address, struct bytes text)
{
    address->size = text.size <= sizeof address->text ? text.size : 0;
    if (address->size > 0)
        memcpy(address->text, text.data, address->size);
}

enum pawl_error joining_begin(struct joining *joining, struct bytes addresses, bool is_unattended,
                              uint64_t now_us, struct pawl_diag *diag)
{
    struct joining begun = {
        .is_unattended = is_unattended, .begun_us = now_us, .error = PAWL_E_NETWORK};
    while (addresses.size > 0 && begun.address_count < JOINING_ADDRESSES_MAX) {
        const uint8_t *comma = memchr(addresses.data, ',', addresses.size);
        const size_t size = comma != NULL ? (size_t)(comma - addresses.data) : addresses.size;
        const size_t taken = comma != NULL ? size + 1 : size;
        address_set(&begun.addresses[begun.address_count], bytes_of(addresses.data, size));
        begun.address_count += begun.addresses[begun.address_count].size > 0;
        addresses = bytes_of(addresses.data + taken, addresses.size - taken);
    }
    if (begun.address_count == 0)
        return diag_fail(diag, PAWL_E_INVALID, "specify a member of the cluster as host:port");
    *joining = begun;
    return PAWL_OK;
}

struct bytes joining_next(struct joining *joining, uint64_t now_us)
{
    if (joining->is_asking || now_us < joining->due_us)
        return (struct bytes){NULL, 0};
    joining->is_sent_on = joining->leader.size > 0;
    if (joining->is_sent_on) {
        joining->asked = joining->leader;
        joining->leader.size = 0;
    } else {
        joining->asked = joining->addresses[joining->next];
        joining->next = (joining->next + 1) % joining->address_count;
    }
    joining->is_asking = true;
    joining->due_us = now_us + (uint64_t)ANSWER_MS * 1000;
    return text_of(&joining->asked);
}

struct bytes joining_asked(const struct joining *joining)
{
    return text_of(&joining->asked);
}

uint64_t joining_deadline_us(const struct joining *joining)
{
    return joining->due_us;
}

/* Patience ends between two questions, never with one that may be answered still. */
static enum joining_verdict try_again(struct joining *joining, uint32_t after_ms, uint64_t now_us)
{
    const uint64_t patience_ms = joining->is_answered ? TROUBLE_MS : SILENCE_MS;
    joining->is_asking = false;
    joining->due_us = now_us + (uint64_t)after_ms * 1000;
    return joining->is_unattended || now_us < joining->begun_us + patience_ms * 1000
               ? JOINING_GOES_ON
               : JOINING_FAILED;
}

static void note(struct joining *joining, enum pawl_error error, struct bytes why)
{
    joining->error = error;
    joining->reason[0] = '\0';
    (void)diag_fail(&joining->trouble, error, "%.*s: %.*s", (int)joining->asked.size,
                    joining->asked.text, (int)why.size, (const char *)why.data);
}

static bool is_loopback(struct bytes address)
{
    return bytes_have_prefix(address, BYTES_LITERAL("127.")) ||
           bytes_have_prefix(address, BYTES_LITERAL("[::1]:")) ||
           bytes_have_prefix(address, BYTES_LITERAL("localhost:"));
}

enum joining_verdict joining_unanswered(struct joining *joining, struct bytes why, uint64_t now_us)
{
    char text[sizeof joining->trouble.text];
    snprintf(
        text, sizeof text, "%.*s%s", (int)why.size, (const char *)why.data,
        is_loopback(text_of(&joining->asked))
            ? ". This is a loopback address: to join across machines, restart every pawld with "
              "--peer and --client addresses that the others can reach, then create a new token"
            : "");
    note(joining, PAWL_E_NETWORK, bytes_string(text));
    return try_again(joining, AGAIN_MS, now_us);
}

static bool is_sound(const struct msg_joined *answer)
{
    return !id128_is_none(answer->cluster) && answer->node > 0 && answer->node <= INT64_MAX &&
           answer->contacts.count > 0;
}

enum joining_verdict joining_answered(struct joining *joining, const struct msg_joined *answer,
                                      uint64_t now_us)
{
    const enum pawl_error error = (enum pawl_error)answer->error;
    const struct bytes *contacts = answer->contacts.elements;
    if (error == PAWL_OK && is_sound(answer))
        return JOINING_IS_IN;
    joining->is_answered = error != PAWL_E_NOT_BOOTSTRAPPED; /* somebody must begin one first */
    if (error == PAWL_E_NOT_LEADER && answer->contacts.count > 0) {
        note(joining, PAWL_E_NO_LEADER, BYTES_LITERAL("not the leader"));
        address_set(&joining->leader, contacts[0]);
        /* Two that take each other for the leader are not asked in a circle without a pause. */
        return try_again(joining, joining->is_sent_on ? AGAIN_MS : 0, now_us);
    }
    const struct bytes detail =
        answer->detail.size > 0 ? answer->detail : bytes_string(pawl_error_text(error));
    note(joining, error == PAWL_OK ? PAWL_E_INTERNAL : error, detail);
    if (answer->reason.size > 0)
        snprintf(joining->reason, sizeof joining->reason, "%.*s", (int)answer->reason.size,
                 (const char *)answer->reason.data);
    if (pawl_error_is_retryable(error))
        return try_again(joining, AGAIN_MS, now_us);
    (void)try_again(joining, AGAIN_LATER_MS, now_us);
    return joining->is_unattended ? JOINING_GOES_ON : JOINING_FAILED;
}
