#include "programs/connect/call/answer.h"

#include <strings.h>

enum {
    SEE_OTHER = 303,
    TEMPORARY_REDIRECT = 307,
    PERMANENT_REDIRECT = 308,
    BAD_REQUEST = 400,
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
    static const char *const reads[] = {"GET",   "HEAD",     "OPTIONS", "TRACE",
                                        "QUERY", "PROPFIND", "REPORT",  "SEARCH"};

    for (size_t i = 0; i < sizeof reads / sizeof reads[0]; i++)
        if (strcmp(method, reads[i]) == 0)
            return true;
    return false;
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

bool answer_is_login_page(const struct answer *answer)
{
    static const char *const places[] = {"login",      "logon", "signin", "sign-in", "sign_in",
                                         "/authorize", "/saml", "/sso",   NULL};
    static const char *const fields[] = {"type=\"password", "type='password", "type=password",
                                         NULL};
    if (answer->uri == NULL || mentions(answer->type, "json"))
        return false;

    return mentions_any(bytes_of(answer->uri, strcspn(answer->uri, "?#")), places) ||
           mentions_any(start_of(answer->body, PAGE_BYTES_SEARCHED), fields);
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

/* DynamoDB, Kinesis and other services of AWS answer with 400 and one of these codes, not 429. */
static bool is_throttled_by_aws(const struct answer *answer)
{
    static const char *const codes[] = {"ThrottlingException",
                                        "ProvisionedThroughputExceededException",
                                        "RequestLimitExceeded", NULL};

    return answer->status == BAD_REQUEST && mentions(answer->type, "x-amz-json") &&
           mentions_any(start_of(answer->body, ERROR_BYTES_SEARCHED), codes);
}

bool answer_is_retryable(const struct answer *answer, enum pawl_effect effect)
{
    const long status = answer->status;

    if (status == CONFLICT && effect == PAWL_EFFECT_UNKNOWN)
        return true;
    if (status == REQUEST_TIMEOUT || status == TOO_EARLY || status == TOO_MANY_REQUESTS)
        return true;
    return status >= 500 || (status >= 400 && asks_for_retry(answer)) ||
           is_throttled_by_aws(answer);
}
