#include "proto/reasons/legacy.h"

struct bytes legacy_cause(const char *message)
{
    return bytes_of(message, strcspn(message, ";"));
}

const char *legacy_remedy(const char *message)
{
    const char *separator = strstr(message, "; ");
    return separator != NULL ? separator + 2 : NULL;
}

bool legacy_is_termination(struct bytes detail)
{
    return bytes_equal(detail, BYTES_LITERAL(LEGACY_TERMINATED));
}

bool legacy_is_superseded(struct bytes stopped_because)
{
    return stopped_because.size > 0 &&
           bytes_have_prefix(stopped_because, BYTES_LITERAL("superseded: "));
}

bool legacy_has_moved(struct bytes waiting_for)
{
    const struct bytes end = BYTES_LITERAL("at its new address");
    return waiting_for.size >= end.size &&
           bytes_equal(bytes_of(waiting_for.data + waiting_for.size - end.size, end.size), end);
}

struct bytes legacy_compensation_count(struct bytes detail)
{
    const uint8_t *space = detail.size > 0 ? memchr(detail.data, ' ', detail.size) : NULL;
    return bytes_of(detail.data, space != NULL ? (size_t)(space - detail.data) : 0);
}
