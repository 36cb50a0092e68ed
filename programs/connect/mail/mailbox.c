#include "programs/connect/mail/mailbox.h"

#include <ctype.h>

#include "proto/messages/credential.h"

enum { ADDRESS_BYTES_MAX = 254 }; /* RFC 5321, 4.5.3.1.3 */

static const char malformed[] = "is not one address such as ada@example.com or "
                                "Ada <ada@example.com>";
static const char no_memory[] = "does not fit into memory";

bool has_control_character(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (iscntrl(text.data[i]) && text.data[i] != '\t')
            return true;
    return false;
}

static struct bytes trimmed(const uint8_t *begin, const uint8_t *end)
{
    while (begin < end && isblank(begin[0]))
        begin++;
    while (begin < end && isblank(end[-1]))
        end--;
    return bytes_of(begin, (size_t)(end - begin));
}

/* Returns true for words of letters, digits and `signs`, with one dot between two words. */
static bool is_dotted(const uint8_t *begin, const uint8_t *end, const char *signs)
{
    for (const uint8_t *at = begin; at < end; at++)
        if (*at == '.' ? at == begin || at + 1 == end || at[1] == '.'
                       : !isalnum(*at) && strchr(signs, *at) == NULL)
            return false;
    return begin < end;
}

static const char *address_parse(struct bytes text, struct arena *arena, const char **address_out)
{
    const uint8_t *at = text.size > 0 ? memchr(text.data, '@', text.size) : NULL;
    if (at == NULL || text.size > ADDRESS_BYTES_MAX)
        return malformed;
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] >= 0x80)
            return "has an address that is not ASCII; write an international domain as xn--...";
    if (!is_dotted(text.data, at, "!#$%&'*+-/=?^_`{|}~") ||
        !is_dotted(at + 1, text.data + text.size, "-_"))
        return malformed;
    *address_out = arena_string(arena, text);
    return *address_out != NULL ? NULL : no_memory;
}

/* Rejects a name that is probably the start of a list, whose first addresses would get no mail. */
static const char *name_parse(struct bytes text, struct arena *arena, struct bytes *name_out)
{
    const bool is_quoted = text.size >= 2 && text.data[0] == '"' && text.data[text.size - 1] == '"';
    uint8_t *name = arena_alloc(arena, text.size + 1);
    size_t size = 0;
    if (name == NULL)
        return no_memory;
    for (size_t i = is_quoted; i < text.size - is_quoted; i++) {
        if (strchr(is_quoted ? "\"" : "@<>", text.data[i]) != NULL)
            return malformed;
        i += is_quoted && text.data[i] == '\\';
        name[size++] = text.data[i];
    }
    *name_out = bytes_of(name, size);
    return NULL;
}

const char *mailbox_parse(struct bytes text, struct arena *arena, struct mailbox *mailbox_out)
{
    *mailbox_out = (struct mailbox){0};
    if (text.size == 0)
        return malformed;
    if (has_control_character(text))
        return "has a line break or another control character";
    text = trimmed(text.data, text.data + text.size);
    const uint8_t *end = text.data + text.size, *open = memrchr(text.data, '<', text.size);
    const bool has_name = open != NULL && end[-1] == '>';
    const struct bytes address = has_name ? trimmed(open + 1, end - 1) : text;
    const char *problem =
        has_name ? name_parse(trimmed(text.data, open), arena, &mailbox_out->name) : NULL;
    if (problem != NULL)
        return problem;

    problem = address_parse(address, arena, &mailbox_out->address);
    if (problem != NULL && problem != no_memory && credential_email_is_valid(address))
        mailbox_out->unusable = address;
    return problem;
}
