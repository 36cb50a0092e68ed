#include "programs/connect/call/answer.h"

#include <ctype.h>
#include <strings.h>

#include "proto/base/http_method.h"

enum {
    SEE_OTHER = 303,
    TEMPORARY_REDIRECT = 307,
    PERMANENT_REDIRECT = 308,
    REQUEST_TIMEOUT = 408,
    CONFLICT = 409,
    TOO_EARLY = 425,
    TOO_MANY_REQUESTS = 429,
    ERROR_BYTES_SEARCHED = 4096,
    PAGE_BYTES_SEARCHED = 256 << 10,
};

const char *answer_header(const struct answer *answer, const char *name)
{
    for (size_t i = 0; i < answer->header_count; i++)
        if (strcmp(answer->headers[i].name, name) == 0)
            return answer->headers[i].value;
    return NULL;
}

bool method_is_read(const char *method)
{
    return http_method_is_safe(bytes_string(method));
}

static bool asks_for_retry(const struct answer *answer)
{
    const char *advice = answer_header(answer, "Stripe-Should-Retry");

    return answer_header(answer, "Retry-After") != NULL ||
           answer_header(answer, "Retry-After-Ms") != NULL ||
           (advice != NULL && strcasecmp(advice, "true") == 0);
}

static struct bytes start_of(struct bytes text, size_t size_max)
{
    return bytes_of(text.data, text.size < size_max ? text.size : size_max);
}

static bool mentions(struct bytes text, const char *word)
{
    const size_t size = strlen(word);

    for (size_t at = 0; at + size <= text.size; at++)
        if (strncasecmp((const char *)text.data + at, word, size) == 0)
            return true;
    return false;
}

/* `words` ends with NULL. */
static bool mentions_any(struct bytes text, const char *const *words)
{
    while (*words != NULL && !mentions(text, *words))
        words++;
    return *words != NULL;
}

/* No standard separates this 409 from an ordinary conflict. A false match only causes retries under
 * the same key, whereas a missed one hides a charge, so the search is broad. */
static bool suggests_key_in_use(struct bytes body)
{
    static const char *const signs[] = {
        "idempoten",   "progress",   "processing", "being processed", "concurrent",
        "outstanding", "key in use", "key_in_use", "key is in use",   NULL};

    return mentions_any(start_of(body, ERROR_BYTES_SEARCHED), signs);
}

/* Only an earlier request can hold a key, so the first one that carries it meets an ordinary
 * conflict. The service can still state the opposite, because a proxy may have sent it twice. */
static bool may_be_key_in_use(const struct answer *answer, enum key_use key)
{
    return key == KEY_REUSED || (key == KEY_NEW && asks_for_retry(answer)) ||
           suggests_key_in_use(answer->body);
}

/* Finds a name of a login that ends a word, as in wp-login.php and LoginPage, but not in signing.
 * With `is_last`, it must end the path. */
static bool address_names_login(const char *uri, bool is_last)
{
    static const char *const names[] = {"login",  "loginform", "loginpage", "logon",
                                        "signin", "sign-in",   "sign_in",   "/authorize",
                                        "/saml",  "/sso",      NULL};
    const char *end = uri + strcspn(uri, "?#");
    end -= end > uri && end[-1] == '/';

    for (const char *const *name = names; *name != NULL; name++)
        for (const char *at = uri; (at = strcasestr(at, *name)) != NULL && at < end; at++) {
            const char *next = at + strlen(*name);
            const unsigned char last = (unsigned char)next[-1], after = (unsigned char)*next;
            if (is_last ? next == end : !isalpha(after) || (isupper(after) && islower(last)))
                return true;
        }
    return false;
}

bool answer_is_login_page(const struct answer *answer)
{
    static const char *const fields[] = {"type=\"password", "type='password", "type=password",
                                         NULL};
    const char *disposition = answer_header(answer, "Content-Disposition");
    const struct bytes page = start_of(answer->body, PAGE_BYTES_SEARCHED);
    const bool is_html = mentions(answer->type, "html");
    const bool is_plain = answer->type.size == 0 || mentions(answer->type, "text/plain");
    const bool is_attachment =
        disposition != NULL && strncasecmp(disposition, "attachment", strlen("attachment")) == 0;
    if (answer->uri == NULL || is_attachment || (!is_html && !is_plain))
        return false;

    if (is_html || (answer->type.size == 0 && bytes_have_prefix(page, BYTES_LITERAL("<"))))
        return address_names_login(answer->uri, false) || mentions_any(page, fields);
    /* A response that is no success, or is empty, is not a file with such a name. */
    return address_names_login(answer->uri, answer->status / 100 == 2 && page.size > 0);
}

enum pawl_effect answer_effect(const struct answer *answer, enum key_use key)
{
    const long status = answer->status;

    if (status / 100 == 2 || status == SEE_OTHER)
        return PAWL_EFFECT_DONE;
    if (status == CONFLICT && may_be_key_in_use(answer, key))
        return PAWL_EFFECT_UNKNOWN;
    if (status == TEMPORARY_REDIRECT || status == PERMANENT_REDIRECT)
        return PAWL_EFFECT_NONE;
    if (status / 100 == 4 && status != REQUEST_TIMEOUT)
        return PAWL_EFFECT_NONE;

    /* A proxy sends 408 and 5xx, even 503, while the service behind it works. Many services use 302
     * for 303, and others for a login page. */
    return PAWL_EFFECT_UNKNOWN;
}

bool answer_is_retryable(const struct answer *answer, enum pawl_effect effect)
{
    const long status = answer->status;

    if (status == CONFLICT && effect == PAWL_EFFECT_UNKNOWN)
        return true;
    if (status == REQUEST_TIMEOUT || status == TOO_EARLY || status == TOO_MANY_REQUESTS)
        return true;
    return status >= 500 || (status >= 400 && asks_for_retry(answer));
}
