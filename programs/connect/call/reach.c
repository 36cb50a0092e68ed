#include "programs/connect/call/reach.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "proto/base/bytes.h"
#include "runtime/mistake.h"

struct network {
    const char *address;
    unsigned bits;
    bool is_private; /* "private" opens it */
};

/* What is not the open internet: the registries of special addresses of IANA (RFC 6890). */
static const struct
    network
        closed
            [] =
                {
                    {"0.0.0.0", 8, false},       {"10.0.0.0", 8, true},
                    {"100.64.0.0", 10, true},    {"127.0.0.0", 8, true},
                    {"169.254.0.0", 16, false}, /* where clouds keep the credentials of a machine */
                    {"172.16.0.0", 12, true},    {"192.0.0.0", 24, false},
                    {"192.0.2.0", 24, false},    {"192.88.99.0", 24, false},
                    {"192.168.0.0", 16, true},   {"198.18.0.0", 15, false},
                    {"198.51.100.0", 24, false}, {"203.0.113.0", 24, false},
                    {"224.0.0.0", 3, false},     {"::1", 128, true},
                    {"fc00::", 7, true},         {"2001::", 23, false},
                    {"2001:db8::", 32, false},
};
enum { CLOSED = sizeof closed / sizeof closed[0] };

static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff}; /* ::ffff:0:0/96 */

static bool parse(const char *text, uint8_t out[REACH_WIDTH], bool *is_narrow_out)
{
    memcpy(out, mapped, sizeof mapped);
    *is_narrow_out = inet_pton(AF_INET, text, out + sizeof mapped) == 1;
    return *is_narrow_out || inet_pton(AF_INET6, text, out) == 1;
}

static bool is_within(const uint8_t address[REACH_WIDTH], const uint8_t network[REACH_WIDTH],
                      unsigned bits)
{
    const unsigned whole = bits / 8, rest = bits % 8;
    return memcmp(address, network, whole) == 0 &&
           (rest == 0 || (address[whole] ^ network[whole]) >> (8 - rest) == 0);
}

/* An IPv4 address that an IPv6 one leads to: NAT64 (RFC 6052) and 6to4 (RFC 3056). */
static void unwrap(uint8_t address[REACH_WIDTH])
{
    static const uint8_t nat64[12] = {0x00, 0x64, 0xff, 0x9b}, sixto4[2] = {0x20, 0x02};
    uint8_t narrow[4];
    if (memcmp(address, nat64, sizeof nat64) == 0)
        memcpy(narrow, address + sizeof nat64, sizeof narrow);
    else if (memcmp(address, sixto4, sizeof sixto4) == 0)
        memcpy(narrow, address + sizeof sixto4, sizeof narrow);
    else
        return;
    memcpy(address, mapped, sizeof mapped);
    memcpy(address + sizeof mapped, narrow, sizeof narrow);
}

static bool address_take(const struct sockaddr *from, uint8_t out[REACH_WIDTH])
{
    memcpy(out, mapped, sizeof mapped);
    if (from->sa_family == AF_INET) {
        struct sockaddr_in address;
        memcpy(&address, from, sizeof address);
        memcpy(out + sizeof mapped, &address.sin_addr, 4);
        return true;
    }
    if (from->sa_family != AF_INET6)
        return false;
    struct sockaddr_in6 address;
    memcpy(&address, from, sizeof address);
    memcpy(out, &address.sin6_addr, REACH_WIDTH);
    unwrap(out);
    return true;
}

/* Neither closed nor, as IPv6, outside of what is given out (2000::/3). */
static bool is_open(const struct reach *reach, const uint8_t address[REACH_WIDTH])
{
    uint8_t network[REACH_WIDTH];
    bool is_narrow;
    for (size_t i = 0; i < CLOSED; i++) {
        (void)parse(closed[i].address, network, &is_narrow);
        if (is_within(address, network, closed[i].bits + (is_narrow ? 96 : 0)))
            return closed[i].is_private && reach->has_private;
    }
    return memcmp(address, mapped, sizeof mapped) == 0 || address[0] >> 5 == 1;
}

bool reach_has_name(const struct reach *reach, struct bytes host)
{
    for (size_t i = 0; i < reach->rule_count; i++) {
        const struct reach_rule *rule = &reach->rules[i];
        if (rule->host != NULL && rule->host_size == host.size &&
            strncasecmp(rule->host, (const char *)host.data, host.size) == 0)
            return true;
    }
    return false;
}

static bool has_rule(const struct reach *reach, struct bytes host,
                     const uint8_t address[REACH_WIDTH])
{
    for (size_t i = 0; i < reach->rule_count; i++) {
        const struct reach_rule *rule = &reach->rules[i];
        if (rule->host == NULL && is_within(address, rule->network, rule->bits))
            return true;
    }
    return reach_has_name(reach, host);
}

bool reach_names(const struct reach *reach, struct bytes host, const struct sockaddr *from)
{
    static const struct reach nothing = {.rules = NULL};
    uint8_t address[REACH_WIDTH];
    return address_take(from, address) &&
           (has_rule(reach, host, address) || /* or by "private" */
            (is_open(reach, address) && !is_open(&nothing, address)));
}

bool reach_has(const struct reach *reach, struct bytes host, const struct sockaddr *from)
{
    uint8_t address[REACH_WIDTH];
    return address_take(from, address) &&
           (has_rule(reach, host, address) || is_open(reach, address));
}

/* ---- what an operator says ---- */

/* An address or a network. */
static bool network_read(const char *text, size_t size, struct reach_rule *rule)
{
    char address[INET6_ADDRSTRLEN];
    const char *slash = memchr(text, '/', size);
    const size_t address_size = slash != NULL ? (size_t)(slash - text) : size;
    bool is_narrow;
    if (address_size >= sizeof address)
        return false;
    memcpy(address, text, address_size);
    address[address_size] = '\0';
    if (!parse(address, rule->network, &is_narrow))
        return false;
    const unsigned width = is_narrow ? 32 : 128;
    unsigned bits = width;
    if (slash != NULL) {
        char *end;
        const unsigned long given = strtoul(slash + 1, &end, 10);
        if (end == slash + 1 || end != text + size || given > width)
            return false;
        bits = (unsigned)given;
    }
    rule->bits = bits + (128 - width);
    return true;
}

static bool is_host(const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++)
        if (strchr("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._", text[i]) ==
            NULL)
            return false;
    return size > 0;
}

enum pawl_error reach_read(const char *text, struct reach *reach_out, struct pawl_diag *diag)
{
    struct reach reach = {.rules = NULL};
    size_t capacity = 1;
    for (const char *at = text; at != NULL && *at != '\0'; at++)
        capacity += *at == ',';
    reach.rules = calloc(capacity, sizeof *reach.rules);
    if (reach.rules == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t size; text != NULL; text = text[size] == ',' ? text + size + 1 : NULL) {
        size = strcspn(text, ",");
        struct reach_rule *rule = &reach.rules[reach.rule_count];
        if (size == strlen("private") && memcmp(text, "private", size) == 0) {
            reach.has_private = true;
            continue;
        }
        if (!network_read(text, size, rule)) {
            if (!is_host(text, size)) {
                reach_done(&reach);
                mistake_in_element("allow", bytes_of(text, size));
                return diag_fail(diag, PAWL_E_INVALID,
                                 "\"%.*s\" is neither 'private' nor a host, address or network",
                                 (int)size, text);
            }
            *rule = (struct reach_rule){.host = text, .host_size = size};
        }
        reach.rule_count++;
    }
    *reach_out = reach;
    return PAWL_OK;
}

void reach_done(struct reach *reach)
{
    free(reach->rules);
    *reach = (struct reach){.rules = NULL};
}
