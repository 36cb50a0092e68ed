#include "client/lib/options.h"

#include <stdint.h>
#include <string.h>

enum pawl_error options_take(void *options, size_t size, const void *given, struct pawl_diag *diag)
{
    size_t given_size;
    if (given == NULL)
        return PAWL_OK;
    memcpy(&given_size, given, sizeof given_size);
    if (given_size <= sizeof given_size)
        return diag_fail(diag, PAWL_E_INVALID, "the size of the options is not set");
    for (size_t i = size; i < given_size; i++)
        if (((const uint8_t *)given)[i] != 0)
            return diag_fail(diag, PAWL_E_UNSUPPORTED,
                             "an option is set that this version of the library does not know");
    memcpy(options, given, given_size < size ? given_size : size);
    return PAWL_OK;
}

enum pawl_error text_given_check(const char *text, const char *what, struct pawl_diag *diag)
{
    if (text == NULL || text[0] != '\0')
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "%s is empty; to leave it out, give none", what);
}
