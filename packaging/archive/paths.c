/* Points the archive's libraries to their plugins and to the machine's certificate authorities.
 * The paths that are compiled into them are wrong after a move, or on another distribution. */
#include <curl/curl.h>
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

#include "runtime/prefix.h"

static CURL *(*real_init)(void);
static void (*real_reset)(CURL *);
static const char *authorities;

static const char *authorities_find(void)
{
    static const char *const known[] = {
        "/etc/ssl/certs/ca-certificates.crt",                /* Debian, Ubuntu, Arch */
        "/etc/pki/tls/certs/ca-bundle.crt",                  /* RHEL, Amazon Linux */
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora */
        "/etc/ssl/ca-bundle.pem",                            /* SUSE */
    };
    static char bundled[PATH_MAX];
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
        if (access(known[i], F_OK) == 0)
            return known[i];
    return prefix_path("share/pawl/ca-certificates.crt", bundled);
}

/* Sets a variable only in the programs that have its library, so workers do not inherit it. */
static void default_set(const char *symbol, const char *variable, const char *value)
{
    if (dlsym(RTLD_DEFAULT, symbol) != NULL)
        (void)setenv(variable, value, 0);
}

__attribute__((constructor)) static void paths_set(void)
{
    char path[PATH_MAX];
    default_set("SSL_new", "SSL_CERT_FILE", authorities_find());
    default_set("rd_kafka_new", "SASL_PATH", prefix_path("lib/pawl/sasl2", path));
    default_set("mysql_init", "MARIADB_PLUGIN_DIR", prefix_path("lib/pawl/mariadb", path));
    authorities = getenv("SSL_CERT_FILE");
    *(void **)&real_init = dlsym(RTLD_NEXT, "curl_easy_init");
    *(void **)&real_reset = dlsym(RTLD_NEXT, "curl_easy_reset");
}

/* libcurl reads no variable. These two functions replace its own, also for librdkafka. */
void curl_easy_reset(CURL *curl)
{
    CURLcode (*set)(CURL *, CURLoption, ...);
    *(void **)&set = dlsym(RTLD_NEXT, "curl_easy_setopt");
    real_reset(curl);
    (void)set(curl, CURLOPT_CAINFO, authorities);
    (void)set(curl, CURLOPT_PROXY_CAINFO, authorities);
    (void)set(curl, CURLOPT_CAPATH, "/etc/ssl/certs"); /* as in Debian's libcurl */
}

CURL *curl_easy_init(void)
{
    CURL *curl = real_init();
    if (curl != NULL)
        curl_easy_reset(curl);
    return curl;
}
