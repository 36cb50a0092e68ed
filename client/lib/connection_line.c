#include "client/lib/connection_line.h"

#include <sodium.h>
#include <stdio.h>

#include "proto/base/text_place.h"
#include "proto/messages/address.h"

static const struct bytes scheme = BYTES_INITIAL("pawl://");

/* ---- reading ---- */

static bool is_space(uint8_t byte)
{
    return byte == ' ' || byte == '\t' || byte == '\r' || byte == '\n';
}

static struct bytes without_spaces(struct bytes text)
{
    while (text.size > 0 && is_space(text.data[0]))
        text = bytes_of(text.data + 1, text.size - 1);
    while (text.size > 0 && is_space(text.data[text.size - 1]))
        text.size--;
    return text;
}

/* Also removes enclosing quotes, which `docker --env-file` and similar tools keep. */
static struct bytes trimmed(struct bytes text)
{
    text = without_spaces(text_unmarked(text));
    const bool is_quoted = text.size >= 2 && (text.data[0] == '"' || text.data[0] == '\'') &&
                           text.data[text.size - 1] == text.data[0];
    return is_quoted ? without_spaces(bytes_of(text.data + 1, text.size - 2)) : text;
}

/* What stands before the first such byte, or all. The byte itself is passed, too. */
static struct bytes take_until(struct bytes *rest, char end)
{
    const struct bytes all = *rest;
    const uint8_t *at = all.size > 0 ? memchr(all.data, end, all.size) : NULL;
    const size_t size = at != NULL ? (size_t)(at - all.data) : all.size;
    *rest = at != NULL ? bytes_of(at + 1, all.size - size - 1) : (struct bytes){NULL, 0};
    return bytes_of(all.data, size);
}

static enum pawl_error nodes_read(struct bytes text, struct connection_line *line,
                                  struct pawl_diag *diag)
{
    struct bytes rest = text;
    int count = 0;
    do {
        count++;
        if (!address_is_sound(take_until(&rest, ',')))
            return diag_fail(diag, PAWL_E_INVALID,
                             "address %d of the connection string is not of the form host:port",
                             count);
        if (count > ADDRESSES_MAX)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the connection string has more than %d addresses", ADDRESSES_MAX);
    } while (rest.data != NULL);
    memcpy(line->nodes, text.data, text.size);
    return PAWL_OK;
}

static enum pawl_error namespace_read(struct bytes text, struct connection_line *line,
                                      struct pawl_diag *diag)
{
    bool is_name = text.size < sizeof line->namespace_name;
    for (size_t i = 0; is_name && i < text.size; i++)
        is_name = text.data[i] == '-' || (text.data[i] >= '0' && text.data[i] <= '9') ||
                  (text.data[i] >= 'A' && text.data[i] <= 'Z') ||
                  (text.data[i] >= 'a' && text.data[i] <= 'z');
    if (!is_name)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the namespace in the connection string must consist of at most %zu "
                         "letters, digits and '-'",
                         sizeof line->namespace_name - 1);
    if (text.size > 0)
        memcpy(line->namespace_name, text.data, text.size);
    return PAWL_OK;
}

static enum pawl_error key_read(struct bytes text, const char *name, uint8_t *key, bool *is_there,
                                struct pawl_diag *diag)
{
    if (*is_there)
        return diag_fail(diag, PAWL_E_INVALID, "the connection string has the parameter %s twice",
                         name);
    *is_there = true;
    if (!key_parse(text, key))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the %s key in the connection string is malformed; expected 43 letters, "
                         "digits, '-' and '_'",
                         name);
    return PAWL_OK;
}

static enum pawl_error keys_read(struct bytes text, bool is_public, struct connection_line *line,
                                 struct pawl_diag *diag)
{
    bool has_cluster = false, has_secret = false;
    while (text.data != NULL) {
        struct bytes value = take_until(&text, '&');
        const struct bytes name = take_until(&value, '=');
        if (bytes_equal(name, BYTES_LITERAL("cluster")))
            TRY(key_read(value, "cluster", line->cluster, &has_cluster, diag));
        else if (bytes_equal(name, BYTES_LITERAL("secret")) && is_public)
            continue;
        else if (bytes_equal(name, BYTES_LITERAL("secret")))
            TRY(key_read(value, "secret", line->secret, &has_secret, diag));
        else
            return diag_fail(diag, PAWL_E_INVALID,
                             "the connection string has an unknown parameter; expected cluster=KEY "
                             "and secret=KEY");
    }
    if (!has_cluster || (!has_secret && !is_public))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the connection string is missing %s=KEY; copy the complete line, and "
                         "quote it in a shell",
                         has_cluster ? "secret" : "cluster");
    return PAWL_OK;
}

bool connection_line_is_one(struct bytes text)
{
    return bytes_have_prefix(trimmed(text), scheme);
}

static enum pawl_error line_read(struct bytes text, bool is_public,
                                 struct connection_line *line_out, struct pawl_diag *diag)
{
    struct connection_line line = {0};
    if (trimmed(text).size == 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the credential is empty; expected one line that starts with pawl://");
    if (!connection_line_is_one(text))
        return diag_fail(diag, PAWL_E_INVALID,
                         "not a connection string; expected one line that starts with pawl://");
    struct bytes rest = trimmed(text);
    rest = bytes_of(rest.data + scheme.size, rest.size - scheme.size);
    struct bytes place = take_until(&rest, '?');
    const struct bytes nodes = take_until(&place, '/');
    enum pawl_error error = nodes_read(nodes, &line, diag);
    if (error == PAWL_OK)
        error = namespace_read(place, &line, diag);
    if (error == PAWL_OK)
        error = keys_read(rest, is_public, &line, diag);
    if (error == PAWL_OK)
        *line_out = line;
    sodium_memzero(&line, sizeof line);
    return error;
}

enum pawl_error connection_line_read(struct bytes text, struct connection_line *line_out,
                                     struct pawl_diag *diag)
{
    return line_read(text, false, line_out, diag);
}

enum pawl_error connection_line_read_public(struct bytes text, struct connection_line *line_out,
                                            struct pawl_diag *diag)
{
    return line_read(text, true, line_out, diag);
}

/* ---- writing ---- */

void connection_line_show(const struct connection_line *line, char out[CONNECTION_LINE_BYTES])
{
    char cluster[KEY_TEXT_BYTES];
    key_format(line->cluster, cluster);
    snprintf(out, CONNECTION_LINE_BYTES, "pawl://%s%s%s?cluster=%s", line->nodes,
             line->namespace_name[0] != '\0' ? "/" : "", line->namespace_name, cluster);
}

void connection_line_write(const struct connection_line *line, char out[CONNECTION_LINE_BYTES])
{
    char secret[KEY_TEXT_BYTES];
    connection_line_show(line, out);
    key_format(line->secret, secret);
    const size_t size = strlen(out);
    snprintf(out + size, CONNECTION_LINE_BYTES - size, "&secret=%s", secret);
    sodium_memzero(secret, sizeof secret);
}
