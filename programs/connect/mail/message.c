#include "programs/connect/mail/message.h"

#include <sodium.h>
#include <stdio.h>

#include "proto/base/utf8.h"

enum {
    PLAIN_BYTES_MAX = 68, /* of a subject or a name that is written as it is */
    WORD_BYTES_MAX = 39,  /* an encoded word then fits on the line of "Subject:" */
    LINE_BYTES_MAX = 76,
};

/* Quoted-printable text never contains "=_". */
#define BOUNDARY "=_alternative"

static void put(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* ---- headers ---- */

static bool is_plain(struct bytes text)
{
    if (text.size == 0)
        return true;
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] < ' ' || text.data[i] > '~')
            return false;
    return text.size <= PLAIN_BYTES_MAX && text.data[0] != ' ' && text.data[text.size - 1] != ' ' &&
           memmem(text.data, text.size, "=?", 2) == NULL;
}

static void encoded_words_write(struct bytes text, struct buffer *out)
{
    char digits[sodium_base64_ENCODED_LEN(WORD_BYTES_MAX, sodium_base64_VARIANT_ORIGINAL)];
    while (text.size > 0) {
        const size_t size = utf8_cut(text, WORD_BYTES_MAX).size;
        put(out, "=?utf-8?b?");
        put(out, sodium_bin2base64(digits, sizeof digits, text.data, size,
                                   sodium_base64_VARIANT_ORIGINAL));
        text = bytes_of(text.data + size, text.size - size);
        put(out, text.size > 0 ? "?=\r\n " : "?=");
    }
}

static void name_write(struct bytes name, struct buffer *out)
{
    if (!is_plain(name)) {
        encoded_words_write(name, out);
        put(out, "\r\n ");
        return;
    }
    put(out, "\"");
    for (size_t i = 0; i < name.size; i++) {
        put(out, name.data[i] == '"' || name.data[i] == '\\' ? "\\" : "");
        buffer_append(out, &name.data[i], 1);
    }
    put(out, "\" ");
}

static void mailboxes_write(const char *header, const struct mailbox *mailboxes, size_t count,
                            struct buffer *out)
{
    for (size_t i = 0; i < count; i++) {
        const bool has_name = mailboxes[i].name.size > 0;
        put(out, i == 0 ? header : " ");
        if (has_name)
            name_write(mailboxes[i].name, out);
        put(out, has_name ? "<" : "");
        put(out, mailboxes[i].address);
        put(out, has_name ? ">" : "");
        put(out, i + 1 < count ? ",\r\n" : "\r\n");
    }
}

static void headers_write(const struct message *message, struct buffer *out)
{
    char date[64];
    struct tm parts;
    (void)strftime(date, sizeof date, "Date: %a, %d %b %Y %H:%M:%S +0000\r\n",
                   gmtime_r(&message->date, &parts));
    put(out, date);
    mailboxes_write("From: ", &message->from, 1, out);
    put(out, message->to_count == 0 ? "To: undisclosed-recipients:;\r\n" : "");
    mailboxes_write("To: ", message->recipients.at, message->to_count, out);
    mailboxes_write("Cc: ", message->recipients.at + message->to_count, message->cc_count, out);
    mailboxes_write("Reply-To: ", message->reply_to.at, message->reply_to.count, out);
    put(out, "Subject: ");
    if (is_plain(message->subject))
        buffer_append(out, message->subject.data, message->subject.size);
    else
        encoded_words_write(message->subject, out);
    put(out, "\r\nMessage-ID: ");
    put(out, message->id);
    put(out, "\r\nAuto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n");
}

/* ---- the body ---- */

/* Returns the size of the line break at `at`, or 0. */
static size_t break_size(struct bytes text, size_t at)
{
    if (at + 1 < text.size && text.data[at] == '\r' && text.data[at + 1] == '\n')
        return 2;
    return at < text.size && text.data[at] == '\n';
}

static void quoted_printable_write(struct bytes text, struct buffer *out)
{
    size_t column = 0;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        char piece[4] = {(char)byte};
        if (break_size(text, i) > 0) {
            i += break_size(text, i) - 1;
            put(out, "\r\n");
            column = 0;
            continue;
        }
        if (column + 3 >= LINE_BYTES_MAX) {
            put(out, "=\r\n");
            column = 0;
        }
        if (byte < ' ' || byte > '~' || byte == '=' || (byte == '.' && column == 0) ||
            (byte == ' ' && break_size(text, i + 1) > 0))
            snprintf(piece, sizeof piece, "=%02X", byte);
        put(out, piece);
        column += strlen(piece);
    }
    put(out, column > 0 ? "=\r\n" : "");
}

static void part_write(const char *type, struct bytes text, struct buffer *out)
{
    put(out, "Content-Type: ");
    put(out, type);
    put(out, "; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n");
    quoted_printable_write(text, out);
}

void message_write(const struct message *message, const char *envelope, struct buffer *out)
{
    const bool has_both = message->text.data != NULL && message->html.data != NULL;
    headers_write(message, out);
    put(out, envelope);
    if (has_both)
        put(out, "Content-Type: multipart/alternative; boundary=\"" BOUNDARY "\"\r\n\r\n"
                 "--" BOUNDARY "\r\n");
    if (message->text.data != NULL)
        part_write("text/plain", message->text, out);
    put(out, has_both ? "\r\n--" BOUNDARY "\r\n" : "");
    if (message->html.data != NULL)
        part_write("text/html", message->html, out);
    put(out, has_both ? "\r\n--" BOUNDARY "--\r\n" : "");
}
