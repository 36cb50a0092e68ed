#include "workflow/shape/lint/syntax.h"

static bool is_among(uint8_t character, const char *characters)
{
    return character != '\0' && strchr(characters, character) != NULL;
}

static bool is_letter(uint8_t character)
{
    return (character | 0x20) >= 'a' && (character | 0x20) <= 'z';
}

/* Chat services write a link as <https://example.com|title>, and a mention as <!here>. */
static bool is_tag(struct bytes rest)
{
    size_t end = 0;
    while (end < rest.size && is_letter(rest.data[end]))
        end++;
    if (end > 0)
        return !bytes_have_prefix(bytes_of(rest.data + end, rest.size - end), BYTES_LITERAL("://"));

    return rest.data[0] == '?' ||
           (rest.data[0] == '!' && rest.size > 1 && is_among(rest.data[1], "Dd-["));
}

/* Neither "<@ann> has joined" nor "[urgent] Call me" has a syntax. */
static void syntax_decide(struct syntax_position *position, struct bytes rest)
{
    const uint8_t second = rest.data[0];
    position->syntax = SYNTAX_NONE;

    if (position->last == '<' && is_tag(rest)) {
        position->syntax = SYNTAX_MARKUP;
        position->region = REGION_TAG;
    } else if (is_among(position->last, "{[") && is_among(second, "{[\"")) {
        position->syntax = SYNTAX_JSON;
    }
}

/* Each of these functions returns the number of bytes that it has read from `rest`. */

static size_t url_step(struct syntax_position *position, struct bytes rest)
{
    if (position->region == REGION_OUTER && bytes_have_prefix(rest, BYTES_LITERAL("://")))
        return strlen("://");

    if (rest.data[0] == '?')
        position->region = REGION_QUERY;
    else if (rest.data[0] == '/' && position->region == REGION_OUTER)
        position->region = REGION_PATH;
    return 1;
}

static size_t markup_step(struct syntax_position *position, struct bytes rest)
{
    const uint8_t character = rest.data[0];

    if (position->region == REGION_OUTER) {
        if (bytes_have_prefix(rest, BYTES_LITERAL("<![CDATA[")))
            position->region = REGION_CDATA;
        else if (character == '<' && rest.size > 1 && is_letter(rest.data[1]))
            position->region = REGION_TAG;
    } else if (position->region == REGION_CDATA) {
        if (bytes_have_prefix(rest, BYTES_LITERAL("]]>")))
            position->region = REGION_OUTER;
    } else if (position->region == REGION_TAG) {
        position->quote = character;
        if (is_among(character, "\"'>"))
            position->region = character == '>' ? REGION_OUTER : REGION_QUOTED;
    } else if (character == position->quote) {
        position->region = REGION_TAG;
    } else if (character == '?') {
        position->region = REGION_LINK_QUERY;
    }
    return 1;
}

static size_t json_step(struct syntax_position *position, struct bytes rest)
{
    if (rest.data[0] == '"')
        position->region = position->region == REGION_OUTER ? REGION_QUOTED : REGION_OUTER;
    return rest.data[0] == '\\' ? 2 : 1;
}

static size_t syntax_step(struct syntax_position *position, struct bytes rest)
{
    if (position->syntax == SYNTAX_UNDECIDED && position->has_literal)
        syntax_decide(position, rest);
    position->has_literal = true;
    position->last = rest.data[0];

    switch (position->syntax) {
    case SYNTAX_URL:
        return url_step(position, rest);
    case SYNTAX_MARKUP:
        return markup_step(position, rest);
    case SYNTAX_JSON:
        return json_step(position, rest);
    case SYNTAX_NONE:
    case SYNTAX_UNDECIDED:
    case SYNTAX_FORM:
        break;
    }
    return 1;
}

void syntax_pass_literal(struct syntax_position *position, struct bytes text)
{
    size_t at = 0;

    while (at < text.size)
        if (text.data[at] <= ' ')
            at++;
        else
            at += syntax_step(position, bytes_of(text.data + at, text.size - at));
}

/* A value can also be a whole part of a URL, which an escape would break: the host, a suffix as in
 * `/v1${ .path }`, or several parameters as in `?${ .query }`. */
static bool is_url_component(enum syntax_region region, uint8_t last)
{
    if (region == REGION_PATH)
        return is_among(last, "/-_.:,;=('@");
    return region == REGION_QUERY && last != '\0' && !is_among(last, "?&");
}

enum syntax syntax_pass_value(struct syntax_position *position)
{
    const uint8_t last = position->last;
    position->last = '\0';

    switch (position->syntax) {
    case SYNTAX_URL:
        return is_url_component(position->region, last) ? SYNTAX_URL : SYNTAX_NONE;
    case SYNTAX_FORM:
        return is_url_component(REGION_QUERY, last) ? SYNTAX_FORM : SYNTAX_NONE;
    case SYNTAX_MARKUP:
        if (position->region == REGION_LINK_QUERY && last == '=')
            return SYNTAX_URL;
        return position->region == REGION_CDATA ? SYNTAX_NONE : SYNTAX_MARKUP;
    case SYNTAX_JSON: /* outside a string, anything but a string is already inserted as JSON */
        return position->region == REGION_QUOTED ? SYNTAX_JSON : SYNTAX_NONE;
    case SYNTAX_UNDECIDED:
    case SYNTAX_NONE:
        break;
    }
    position->syntax = SYNTAX_NONE;
    return SYNTAX_NONE;
}
