#include "programs/cli/chaos/egress.h"

#include <arpa/inet.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>

#include "runtime/tcp.h"

enum { DNS_PORT = 53, ADDRESS_BITS = 128, IPV4_BITS = 32, IPV4_OFFSET = 12, BLOCKED_MAX = 32 };

/* An unspecified address also leads to this machine. */
#define LOOPBACK "127.0.0.0/8,::1,0.0.0.0,::"

/* IPv4 is stored as ::ffff:a.b.c.d. */
static const struct in6_addr ipv4_prefix = {.s6_addr = {[10] = 0xff, [11] = 0xff}};

struct egress_rule {
    struct egress_rule *next;
    const char *host; /* with a port, for tcp_lookup; NULL: the rule is a network */
    struct in6_addr network;
    unsigned long bits;
};

/* ---- judging a destination ---- */

/* Returns false for a family other than those of IP. */
static bool address_widen(const struct sockaddr *given, struct sockaddr_in6 *wide_out)
{
    struct sockaddr_in narrow;
    if (given->sa_family == AF_INET6)
        memcpy(wide_out, given, sizeof *wide_out);
    if (given->sa_family != AF_INET)
        return given->sa_family == AF_INET6;

    memcpy(&narrow, given, sizeof narrow);
    *wide_out = (struct sockaddr_in6){.sin6_port = narrow.sin_port, .sin6_addr = ipv4_prefix};
    memcpy(wide_out->sin6_addr.s6_addr + IPV4_OFFSET, &narrow.sin_addr, sizeof narrow.sin_addr);
    return true;
}

static bool host_has(const char *host, const struct in6_addr *address)
{
    struct addrinfo *addresses;
    bool has_it = false;
    if (tcp_lookup(host, &addresses) != 0)
        return false;

    for (const struct addrinfo *at = addresses; at != NULL; at = at->ai_next) {
        struct sockaddr_in6 each;
        has_it |= address_widen(at->ai_addr, &each) && IN6_ARE_ADDR_EQUAL(&each.sin6_addr, address);
    }
    freeaddrinfo(addresses);
    return has_it;
}

static bool rule_matches(const struct egress_rule *rule, const struct in6_addr *address)
{
    if (rule->host != NULL)
        return host_has(rule->host, address);

    for (unsigned long bit = 0; bit < rule->bits; bit++)
        if (((address->s6_addr[bit / 8] ^ rule->network.s6_addr[bit / 8]) & 0x80 >> bit % 8) != 0)
            return false;
    return true;
}

static void blocked_note(struct egress *egress, const struct in6_addr *address)
{
    char text[INET6_ADDRSTRLEN];
    if (IN6_IS_ADDR_V4MAPPED(address))
        (void)inet_ntop(AF_INET, address->s6_addr + IPV4_OFFSET, text, sizeof text);
    else
        (void)inet_ntop(AF_INET6, address, text, sizeof text);

    pthread_mutex_lock(&egress->mutex);
    if (egress->blocked.count < BLOCKED_MAX && !texts_contain(&egress->blocked, text)) {
        TEXTS_ADD(&egress->arena, &egress->blocked, "%s", text);
        fprintf(stderr,
                "warning: blocked a connection to %s, because --chaos repeats steps; if that is a "
                "test service, pass its name or address to --allow\n",
                text);
    }
    pthread_mutex_unlock(&egress->mutex);
}

static bool egress_allows(void *self, const struct sockaddr *given)
{
    struct egress *egress = self;
    struct sockaddr_in6 destination;
    if (!address_widen(given, &destination) || ntohs(destination.sin6_port) == DNS_PORT)
        return true;

    for (const struct egress_rule *rule = egress->rules; rule != NULL; rule = rule->next)
        if (rule_matches(rule, &destination.sin6_addr))
            return true;
    blocked_note(egress, &destination.sin6_addr);
    return false;
}

void egress_pack_blocked(struct egress *egress, struct buffer *out)
{
    pthread_mutex_lock(&egress->mutex);
    pack_array(out, (uint32_t)egress->blocked.count);
    for (size_t i = 0; i < egress->blocked.count; i++)
        pack_text(out, egress->blocked.at[i]);
    pthread_mutex_unlock(&egress->mutex);
}

/* ---- reading the rules ---- */

static bool rule_read(struct arena *arena, const char *text, struct egress_rule *rule)
{
    char *length = texts_format(arena, "%s", text);
    const char *address = strsep(&length, "/");

    rule->network = ipv4_prefix;
    const bool is_ipv4 = inet_pton(AF_INET, address, rule->network.s6_addr + IPV4_OFFSET) == 1;
    if (!is_ipv4 && inet_pton(AF_INET6, address, &rule->network) != 1) {
        rule->host = texts_format(arena, "%s:1", text);
        return fnmatch("+([[:alnum:]._-])", text, FNM_EXTMATCH) == 0;
    }

    const unsigned long width = is_ipv4 ? IPV4_BITS : ADDRESS_BITS;
    const unsigned long bits = length != NULL ? strtoul(length, NULL, 10) : width;
    rule->bits = ADDRESS_BITS - width + bits;
    return bits <= width && (length == NULL || fnmatch("+([0-9])", length, FNM_EXTMATCH) == 0);
}

static enum pawl_error rules_prepend(struct egress *egress, const char *list,
                                     struct pawl_diag *diag)
{
    for (char *rest = texts_format(&egress->arena, "%s", list); rest != NULL;) {
        const char *text = strsep(&rest, ",");
        struct egress_rule *rule = arena_room(&egress->arena, sizeof *rule);
        memory_require(rule != NULL);
        *rule = (struct egress_rule){.next = egress->rules};

        /* pawl connect has a keyword `private`, which would be taken for a host here. */
        if (strcmp(text, "private") == 0 || !rule_read(&egress->arena, text, rule))
            return diag_fail(diag, PAWL_E_INVALID,
                             "cannot allow \"%s\"; pass a host, an address or a network such as "
                             "172.17.0.0/16, without a port",
                             text);
        egress->rules = rule;
    }
    return PAWL_OK;
}

enum pawl_error egress_init(struct egress *egress, const char *allowed, struct pawl_diag *diag)
{
    *egress = (struct egress){.guard = {.self = egress, .allows = egress_allows},
                              .mutex = PTHREAD_MUTEX_INITIALIZER};
    if (allowed != NULL)
        TRY(rules_prepend(egress, allowed, diag));

    /* These come first, so that a connection to a node waits for no name server. */
    return rules_prepend(egress, LOOPBACK, diag);
}

/* ---- the plan ---- */

/* A proxy on loopback would lead anywhere. */
static void proxies_remove(struct plan *plan, struct spec *spec)
{
    struct texts kept = {0};
    for (size_t i = 0; i < spec->environment.count; i++)
        if (fnmatch("@(http|https|smtp|smtps|all)_proxy=*", spec->environment.at[i],
                    FNM_EXTMATCH | FNM_CASEFOLD) != 0)
            texts_append(&plan->config.arena, &kept, spec->environment.at[i]);
    spec->environment = kept;

    const struct bytes proxy = value_member(value_member(spec->section, "http"), "proxy");
    if (spec->role == ROLE_CONNECT && proxy.size > 0) {
        buffer_append(&spec->omitted, &proxy, sizeof proxy);
        spec_write_excerpt(plan, spec);
    }
}

void egress_restrict(const struct egress *egress, struct plan *plan)
{
    for (size_t i = plan->spec_count; i-- > 0;) {
        struct spec *spec = &plan->specs[i];
        if (spec->role != ROLE_CONNECT && spec->role != ROLE_SQL && spec->role != ROLE_KAFKA &&
            spec->role != ROLE_SCRIPTS)
            continue;

        if (egress->is_enforceable) {
            spec->sandbox.guard = &egress->guard;
            proxies_remove(plan, spec);
            continue;
        }
        buffer_done(&spec->omitted);
        buffer_done(&spec->lists);
        *spec = plan->specs[--plan->spec_count];
        plan->specs[plan->spec_count] = (struct spec){0};
    }
}
