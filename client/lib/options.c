#include "client/lib/options.h"

#include <stdint.h>
#include <string.h>

#include "proto/text/json_large.h"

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

static enum pawl_error new_id_check(struct bytes id, struct pawl_diag *diag)
{
    char text[NAME_BYTES_MAX + 1] = "";
    if (id.size > 0 && id.size < sizeof text) /* the encoder rejects a longer one */
        memcpy(text, id.data, id.size);
    return text_edges_check(text, "the new workflow id", diag);
}

enum pawl_error repair_complete(struct msg_control *message, enum repair_scope scope,
                                const char *options_json, struct buffer *storage,
                                struct pawl_diag *diag)
{
    /* The usual limits apply to each option, not to all of them together. */
    static const struct value_limits limits = {.bytes_max = 2 * LARGE_VALUE_BYTES_MAX,
                                               .depth_max = VALUE_DEPTH_MAX + 1,
                                               .nodes_max = UINT32_MAX};
    if (options_json != NULL) {
        TRY(json_read_large(bytes_string(options_json), &limits, false, storage, diag));
        TRY(repair_options_set(message, buffer_bytes(storage), diag));
    }
    TRY(new_id_check(message->new_id, diag));

    /* The leader checks a batch, and gives its rejection a reason. */
    if (scope == REPAIR_OF_RUN && repair_option_misplaced(message, scope, diag) != NULL)
        return PAWL_E_INVALID;
    if (scope == REPAIR_OF_BATCH && message->is_dry_run) /* which every leader would ignore */
        return diag_fail(diag, PAWL_E_INVALID, "a batch has no dry run; evaluate it instead");

    message->required_level = repair_options_level(message);
    message->lists_children = message->act == CONTROL_DELETE;
    if (message->signals.size > 0)
        message->act = CONTROL_SKIP_SIGNALS;
    return PAWL_OK;
}
