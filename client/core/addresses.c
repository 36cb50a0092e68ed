#include "client/core/addresses.h"

#include <stdio.h>

#include "client/core/backoff.h"
#include "client/core/state.h"
#include "proto/base/text_place.h"
#include "proto/base/utf8.h"
#include "proto/messages/address.h"

enum { BACKOFF_MS_MIN = 20, FALLBACK_MS = 1000 };

struct bytes address_text(const struct address *address)
{
    return bytes_of(address->text, address->size);
}

/* Addresses come from files, too, with all that ends their lines. */
static bool is_space(uint8_t byte)
{
    return byte == ' ' || byte == '\t' || byte == '\r' || byte == '\n';
}

static struct bytes trimmed(struct bytes text)
{
    text = text_unmarked(text);
    while (text.size > 0 && is_space(text.data[0]))
        text = bytes_of(text.data + 1, text.size - 1);
    while (text.size > 0 && is_space(text.data[text.size - 1]))
        text.size--;
    return text;
}

static size_t address_add(struct addresses *addresses, struct bytes text, uint64_t node)
{
    for (size_t i = 0; i < ADDRESSES_MAX; i++) {
        struct address *address = &addresses->at[i];
        if (address->size > 0)
            continue;
        *address = (struct address){.size = text.size, .node = node};
        memcpy(address->text, text.data, text.size);
        return i;
    }
    return ADDRESSES_MAX;
}

enum pawl_error addresses_init(struct addresses *addresses, struct bytes text,
                               struct pawl_diag *diag)
{
    addresses->backoff_ms_max = RECONNECT_BACKOFF_MS_MAX;
    addresses->is_socket = address_is_path(text) && text.size <= NAME_BYTES_MAX;
    if (addresses->is_socket) {
        addresses->at[address_add(addresses, text, 0)].is_seed = true;
        return PAWL_OK;
    }
    const uint8_t *at = text.data, *end = text.size > 0 ? text.data + text.size : text.data;
    do {
        const uint8_t *comma = at == end ? NULL : memchr(at, ',', (size_t)(end - at));
        const uint8_t *stop = comma != NULL ? comma : end;
        struct bytes one = trimmed(bytes_of(at, (size_t)(stop - at)));
        if (one.size > 0 && memchr(one.data, '=', one.size) != NULL) /* may hold a private key */
            return diag_fail(
                diag, PAWL_E_INVALID,
                "nodes takes host:port addresses; pass a connection string as the connection");
        if (!address_is_sound(one))
            return diag_fail(diag, PAWL_E_INVALID,
                             "\"%.*s\" is not an address of the form host:port",
                             (int)utf8_cut(one, 100).size, (const char *)one.data);
        size_t place = address_learn(addresses, one, 0);
        if (place == ADDRESSES_MAX)
            return diag_fail(diag, PAWL_E_INVALID, "more than %d addresses", ADDRESSES_MAX);
        addresses->at[place].is_seed = true;
        at = comma != NULL ? comma + 1 : end;
        if (comma == NULL)
            return PAWL_OK;
    } while (true);
}

void addresses_add_fallbacks(struct addresses *addresses, struct bytes text, uint64_t now_ms)
{
    while (text.size > 0) {
        const uint8_t *comma = memchr(text.data, ',', text.size);
        const size_t size = comma != NULL ? (size_t)(comma - text.data) + 1 : text.size;
        const size_t place =
            address_learn(addresses, trimmed(bytes_of(text.data, size - (comma != NULL))), 0);
        if (place < ADDRESSES_MAX && !addresses->at[place].is_seed) {
            addresses->at[place].is_fallback = true;
            addresses->at[place].dial_at_ms = now_ms + FALLBACK_MS;
        }
        text = bytes_of(text.data + size, text.size - size);
    }
}

static void fallback_release(struct address *address)
{
    if (address->is_fallback)
        address->dial_at_ms = 0;
    address->is_fallback = false;
}

size_t address_learn(struct addresses *addresses, struct bytes text, uint64_t node)
{
    if (addresses->is_socket || !address_is_sound(text))
        return ADDRESSES_MAX;
    for (size_t i = 0; i < ADDRESSES_MAX; i++) {
        struct address *address = &addresses->at[i];
        if (address->size > 0 && bytes_equal(address_text(address), text)) {
            if (node != 0) {
                address->node = node;
                fallback_release(address);
            }
            return i;
        }
    }
    return address_add(addresses, text, node);
}

static bool is_member(const struct list *members, const struct address *address)
{
    const struct msg_member *member = members->elements;
    for (size_t i = 0; i < members->count; i++)
        if (bytes_equal(member[i].client_address, address_text(address)))
            return true;
    return false;
}

void addresses_keep(struct client_core *core, const struct list *members)
{
    bool is_linked[ADDRESSES_MAX] = {false};
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (core->links[i].state != LINK_NONE)
            is_linked[core->links[i].address] = true;
    for (size_t i = 0; i < ADDRESSES_MAX; i++) {
        struct address *address = &core->addresses.at[i];
        if (!address->is_seed && !is_linked[i] && !is_member(members, address))
            address->size = 0;
    }
}

void address_failed(struct client_core *core, size_t address)
{
    struct address *failed = &core->addresses.at[address];
    for (size_t i = 0; i < ADDRESSES_MAX; i++)
        fallback_release(&core->addresses.at[i]);
    failed->dial_at_ms =
        core->now_ms + backoff_ms(&core->random, BACKOFF_MS_MIN, failed->fail_count,
                                  core->addresses.backoff_ms_max);
    failed->fail_count++;
}

void address_worked(struct client_core *core, size_t address)
{
    core->addresses.at[address].fail_count = 0;
}
