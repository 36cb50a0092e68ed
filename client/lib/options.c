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
        return diag_fail(diag, PAWL_E_INVALID, "the size field of the options struct is not set");
    for (size_t i = size; i < given_size; i++)
        if (((const uint8_t *)given)[i] != 0)
            return diag_fail(diag, PAWL_E_UNSUPPORTED,
                             "an option is set that this version of libpawl does not support; "
                             "upgrade the library");
    memcpy(options, given, given_size < size ? given_size : size);
    return PAWL_OK;
}

enum pawl_error text_given_check(const char *text, const char *what, struct pawl_diag *diag)
{
    if (text == NULL || text[0] != '\0')
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "%s is empty; pass a value or omit it", what);
}

enum pawl_error text_edges_check(const char *text, const char *what, struct pawl_diag *diag)
{
    static const struct {
        const char *bytes, *name;
    } invisible[] = {{" ", "a space"},
                     {"\t", "a tab"},
                     {"\r", "a carriage return"},
                     {"\n", "a line feed"},
                     {"\xc2\xa0", "a no-break space"},
                     {"\xe2\x80\x8b", "a zero-width space"},
                     {"\xef\xbb\xbf", "a byte order mark"}};
    const size_t size = text != NULL ? strlen(text) : 0;
    for (size_t i = 0; i < sizeof invisible / sizeof invisible[0]; i++) {
        const size_t width = strlen(invisible[i].bytes);
        if (size < width)
            continue;
        const bool is_first = memcmp(text, invisible[i].bytes, width) == 0;
        if (is_first || memcmp(text + size - width, invisible[i].bytes, width) == 0)
            return diag_fail(diag, PAWL_E_INVALID, "%s %s with %s; remove it", what,
                             is_first ? "starts" : "ends", invisible[i].name);
    }
    return PAWL_OK;
}
