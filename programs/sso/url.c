#include "programs/sso/url.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <strings.h>

/* Returns NULL unless it is an http or https URL without a user or a fragment. */
static char *part_get(const char *url, CURLUPart part)
{
    char *text = NULL, *user = NULL;
    if ((strncmp(url, "https://", 8) != 0 && strncmp(url, "http://", 7) != 0) ||
        strchr(url, '#') != NULL)
        return NULL;
    CURLU *parsed = curl_url();
    if (parsed != NULL && curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK &&
        curl_url_get(parsed, CURLUPART_USER, &user, 0) == CURLUE_NO_USER)
        (void)curl_url_get(parsed, part, &text, 0);
    curl_free(user);
    curl_url_cleanup(parsed);
    return text;
}

static bool is_loopback(const char *host)
{
    struct in_addr address;
    return strcasecmp(host, "localhost") == 0 || strcmp(host, "[::1]") == 0 ||
           (inet_pton(AF_INET, host, &address) == 1 &&
            ntohl(address.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET);
}

bool url_is_protected(const char *url)
{
    char *host = part_get(url, CURLUPART_HOST);
    const bool result = host != NULL && (strncmp(url, "https://", 8) == 0 || is_loopback(host));
    curl_free(host);
    return result;
}

bool url_has_path(const char *url, const char *path)
{
    char *found = part_get(url, CURLUPART_PATH);
    const bool result = found != NULL && strcmp(found, path) == 0 && strchr(url, '?') == NULL;
    curl_free(found);
    return result;
}

void form_append(struct buffer *form, const char *name, struct bytes value)
{
    url_pair_append(bytes_string(name), value, form);
}
