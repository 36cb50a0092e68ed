/* The section `http` of the resource file: the proxy, and the settings of each host.
 *
 *     http:
 *       proxy: { url: 'http://proxy.internal:3128', except: [ '*.internal' ] }
 *       hosts:
 *         stock.internal: { srv: _http._tcp.stock.example, certificate: tls.crt, key: tls.key }
 */
#ifndef PAWL_CONNECT_ROUTE_SETTINGS_H
#define PAWL_CONNECT_ROUTE_SETTINGS_H

#include <netinet/in.h>

#include "programs/common/resources/secret_source.h"

struct host_settings {
    const char *pattern;           /* a name, an address, or "*." and a domain */
    const char *srv;               /* the name of its SRV records, or NULL */
    const char *certificate, *key; /* paths; both are NULL or neither is */
};

struct proxy_settings {
    const char *url;  /* NULL: there is no proxy */
    const char *user; /* NULL: it needs no login */
    struct secret_source password;
    const char **exceptions; /* patterns */
    size_t exception_count;
};

struct http_settings {
    struct proxy_settings proxy;
    struct sockaddr_in nameserver; /* for SRV records; zero: those of the system */
    struct host_settings *hosts;
    size_t host_count;
};

/* The result is in the document's arena. Returns PAWL_E_INVALID with FILE:LINE:COLUMN. */
MUST_USE enum pawl_error http_settings_read(const struct document *document,
                                            struct http_settings *settings_out);
/* Returns the entry with the host's own name, or else with the longest matching domain, or NULL. */
const struct host_settings *http_settings_host(const struct http_settings *settings,
                                               const char *host);
bool http_settings_is_proxied(const struct http_settings *settings, const char *host);

#endif
