#include "programs/connect/mail/attachment.h"

#include <inttypes.h>
#include <strings.h>

#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"

/* Base64 adds a third, and few servers accept much more than 25 MB. */
enum { ATTACHMENTS_BYTES_MAX = 20 << 20 };

/* Neither base64 nor quoted-printable text contains "=_". */
#define BOUNDARY "=_mixed"

static void put(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static bool is_plain(const char *name)
{
    for (const char *at = name; *at != '\0'; at++)
        if (*at < ' ' || *at > '~' || *at == '"')
            return false;
    return strstr(name, "=?") == NULL;
}

static struct bytes head_of(struct call *call, const struct file_reference *file)
{
    struct buffer head = {0};
    /* These two kinds of parts cannot be encoded. */
    const bool is_composite = strncasecmp(file->type, "multipart/", strlen("multipart/")) == 0 ||
                              strncasecmp(file->type, "message/", strlen("message/")) == 0;
    put(&head, "\r\n--" BOUNDARY "\r\nContent-Type: ");
    put(&head, is_composite ? "application/octet-stream" : file->type);

    put(&head, "\r\nContent-Disposition: attachment;\r\n filename");
    if (is_plain(file->name)) {
        put(&head, "=\"");
        put(&head, file->name);
        put(&head, "\"");
    } else {
        put(&head, "*=utf-8''");
        url_escape(bytes_string(file->name), &head);
    }

    put(&head, "\r\nContent-Transfer-Encoding: base64\r\n\r\n");
    return arena_take(&call->arena, &head);
}

enum pawl_error message_stream(struct call *call, const struct message *message,
                               struct stream **stream_out)
{
    struct stream *stream = *stream_out = stream_new(call);
    struct buffer text = {0};
    struct uploads files;
    TRY(uploads_read(call, value_map_part(call->arguments, KEY("attachments")),
                     "each of 'attachments'", &files));
    if (files.size > ATTACHMENTS_BYTES_MAX)
        return call_refuse(call, "validation",
                           "the attachments have %" PRIu64 " bytes, but a mail can carry %d MiB; "
                           "no mail was sent",
                           files.size, ATTACHMENTS_BYTES_MAX >> 20);

    message_write(message,
                  files.count > 0 ? "Content-Type: multipart/mixed; boundary=\"" BOUNDARY
                                    "\"\r\n\r\n--" BOUNDARY "\r\n"
                                  : "",
                  &text);
    TRY(stream_add_text(stream, arena_take(&call->arena, &text)));

    for (size_t i = 0; i < files.count; i++) {
        TRY(stream_add_text(stream, head_of(call, &files.at[i]->file)));
        TRY(stream_add_file(stream, files.at[i], CODING_BASE64_LINES));
    }
    return files.count > 0 ? stream_add_text(stream, KEY("\r\n--" BOUNDARY "--\r\n")) : PAWL_OK;
}
