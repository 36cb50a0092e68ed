#include "programs/connect/route/srv.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <resolv.h>
#include <sodium.h>
#include <stdlib.h>
#include <strings.h>

enum { QUERY_TIMEOUT_S = 2, QUERY_ATTEMPTS = 2, SRV_NUMBERS_BYTES = 6 };

bool srv_is_name(const char *text)
{
    static const char characters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    return text[0] != '\0' && text[0] != '.' && text[strspn(text, characters)] == '\0';
}

static enum pawl_error query(const char *name, const struct sockaddr_in *nameserver,
                             uint8_t response[NS_MAXMSG], ns_msg *message_out,
                             struct pawl_diag *diag)
{
    struct __res_state state = {0};
    if (res_ninit(&state) != 0)
        return PAWL_E_NO_MEMORY;
    state.retrans = QUERY_TIMEOUT_S;
    state.retry = QUERY_ATTEMPTS;
    if (nameserver->sin_family == AF_INET) {
        state.nsaddr_list[0] = *nameserver;
        state.nscount = 1;
    }
    const int size = res_nquery(&state, name, ns_c_in, ns_t_srv, response, NS_MAXMSG);
    const int failure = state.res_h_errno;
    res_nclose(&state);
    if (size < 0)
        return diag_fail(diag, PAWL_E_NETWORK, "%s",
                         failure == HOST_NOT_FOUND || failure == NO_DATA
                             ? "there are none"
                             : "the name server failed or did not respond");
    return size <= NS_MAXMSG && ns_initparse(response, size, message_out) == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_NETWORK, "the name server's response is malformed");
}

/* Skips other records, and the target ".", which states that there is no such service. */
static enum pawl_error target_add(const ns_msg *message, const ns_rr *record, struct arena *arena,
                                  struct srv_targets *targets)
{
    char name[NS_MAXDNAME];
    const uint8_t *data = ns_rr_rdata(*record);
    if (ns_rr_type(*record) != ns_t_srv || ns_rr_rdlen(*record) <= SRV_NUMBERS_BYTES ||
        dn_expand(ns_msg_base(*message), ns_msg_end(*message), data + SRV_NUMBERS_BYTES, name,
                  sizeof name) < 0 ||
        !srv_is_name(name) || ns_get16(data + 4) == 0)
        return PAWL_OK;
    struct srv_target *target = &targets->at[targets->count++];
    *target = (struct srv_target){.name = arena_string(arena, bytes_string(name)),
                                  .priority = (uint16_t)ns_get16(data),
                                  .weight = (uint16_t)ns_get16(data + 2),
                                  .port = (uint16_t)ns_get16(data + 4)};
    return target->name != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Several targets may have the same name, and a server may repeat its address for each. */
static enum pawl_error address_add(const ns_rr *record, struct arena *arena,
                                   struct srv_targets *targets)
{
    char text[INET6_ADDRSTRLEN];
    const bool is_ipv4 = ns_rr_type(*record) == ns_t_a && ns_rr_rdlen(*record) == NS_INADDRSZ;
    if (!is_ipv4 && (ns_rr_type(*record) != ns_t_aaaa || ns_rr_rdlen(*record) != NS_IN6ADDRSZ))
        return PAWL_OK;
    (void)inet_ntop(is_ipv4 ? AF_INET : AF_INET6, ns_rr_rdata(*record), text, sizeof text);
    const char *address = arena_string(arena, bytes_string(text));
    if (address == NULL)
        return PAWL_E_NO_MEMORY;
    for (struct srv_target *at = targets->at; at < targets->at + targets->count; at++) {
        bool is_wanted =
            at->address_count < SRV_ADDRESSES_MAX && strcasecmp(at->name, ns_rr_name(*record)) == 0;
        for (size_t i = 0; i < at->address_count; i++)
            is_wanted = is_wanted && strcmp(at->addresses[i], address) != 0;
        if (is_wanted)
            at->addresses[at->address_count++] = address;
    }
    return PAWL_OK;
}

static int priority_compare(const void *left, const void *right)
{
    return ((const struct srv_target *)left)->priority -
           ((const struct srv_target *)right)->priority;
}

/* Returns the index of one of the leading targets of equal priority, with a probability that is
 * proportional to its weight. Targets of weight 0 come after the others. */
static size_t target_choose(const struct srv_target *targets, size_t count)
{
    uint32_t equal_count = 0, total = 0;
    for (; equal_count < count && targets[equal_count].priority == targets->priority; equal_count++)
        total += targets[equal_count].weight;
    if (total == 0)
        return randombytes_uniform(equal_count);
    size_t chosen = 0;
    for (uint32_t point = randombytes_uniform(total); point >= targets[chosen].weight; chosen++)
        point -= targets[chosen].weight;
    return chosen;
}

static void targets_order(struct srv_targets *targets)
{
    qsort(targets->at, targets->count, sizeof *targets->at, priority_compare);
    for (size_t i = 0; i < targets->count; i++) {
        struct srv_target *chosen =
            &targets->at[i + target_choose(&targets->at[i], targets->count - i)];
        const struct srv_target displaced = targets->at[i];
        targets->at[i] = *chosen;
        *chosen = displaced;
    }
}

enum pawl_error srv_lookup(const char *name, const struct sockaddr_in *nameserver,
                           struct arena *arena, struct srv_targets *targets_out,
                           struct pawl_diag *diag)
{
    uint8_t response[NS_MAXMSG];
    ns_msg message = {0};
    ns_rr record;
    TRY(query(name, nameserver, response, &message, diag));
    *targets_out = (struct srv_targets){
        .at = arena_array(arena, ns_msg_count(message, ns_s_an) + 1U, sizeof *targets_out->at)};
    if (targets_out->at == NULL)
        return PAWL_E_NO_MEMORY;
    for (int i = 0; ns_parserr(&message, ns_s_an, i, &record) == 0; i++)
        TRY(target_add(&message, &record, arena, targets_out));
    for (int i = 0; ns_parserr(&message, ns_s_ar, i, &record) == 0; i++)
        TRY(address_add(&record, arena, targets_out));
    if (targets_out->count == 0)
        return diag_fail(diag, PAWL_E_NETWORK, "they name no target");
    targets_order(targets_out);
    return PAWL_OK;
}
