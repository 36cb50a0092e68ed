#include "programs/connect/http/embedded.h"

#include <sodium.h>

#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "programs/connect/http/binary.h"
#include "programs/connect/stream/stream.h"
#include "proto/text/json.h"

#define REMEDY                                                                                     \
    "to send the file inside JSON, write { " BINARY_KEY ": FILE } and set 'embedFiles: true'"
/* The start of every reference, {"$file":, in base64. */
#define ENCODED_REFERENCE "eyIkZmlsZSI6"

enum { CHUNK_BYTES = 16 << 10 };

struct encoder {
    struct call *call;
    struct stream *stream;
    struct buffer text; /* since the last file */
};

static enum pawl_error text_flush(struct encoder *encoder)
{
    return stream_add_text(encoder->stream, arena_take(&encoder->call->arena, &encoder->text));
}

static enum pawl_error file_encode(struct encoder *encoder, struct bytes marked,
                                   uint32_t member_count)
{
    const struct bytes file = value_map_part(marked, KEY(BINARY_KEY));
    const struct upload *upload;
    if (member_count > 1)
        return call_refuse(
            encoder->call, "configuration",
            "a map with '" BINARY_KEY
            "' becomes a string, so it cannot have other members; no request was sent");
    TRY(upload_read(encoder->call, value_kind_of(file) == VALUE_STRING ? marked : file,
                    "'" BINARY_KEY "'", &upload));
    TRY(upload_check_for_service(encoder->call, upload));

    buffer_append(&encoder->text, "\"", 1);
    TRY(text_flush(encoder));
    buffer_append(&encoder->text, "\"", 1);
    return stream_add_file(encoder->stream, upload, CODING_BASE64);
}

/* The depth is at most VALUE_DEPTH_MAX. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static enum pawl_error value_encode(struct encoder *encoder, struct bytes value)
{
    struct value_cursor rest = value_cursor_of(value);
    struct value_head head;
    TRY(value_next(&rest, &head));
    if (binary_is_marked(value))
        return file_encode(encoder, value, head.count);
    if (!is_structured(value)) {
        json_write(value, JSON_COMPACT, &encoder->text);
        return PAWL_OK;
    }

    /* The keys and values of a map alternate. */
    const bool is_map = head.kind == VALUE_MAP;
    struct bytes item;
    buffer_append(&encoder->text, is_map ? "{" : "[", 1);
    for (size_t i = 0; element_next(&rest, &item); i++) {
        buffer_append(&encoder->text, is_map && i % 2 == 1 ? ":" : ",", i > 0);
        TRY(value_encode(encoder, item));
    }
    buffer_append(&encoder->text, is_map ? "}" : "]", 1);
    return PAWL_OK;
}

/* A named service may be one of AWS, where only S3 accepts a signature without the body's hash. */
static enum pawl_error hash_set(struct call *call, struct request *request)
{
    uint8_t chunk[CHUNK_BYTES], hash[crypto_hash_sha256_BYTES];
    crypto_hash_sha256_state state;
    char *digits = arena_room(&call->arena, 2 * sizeof hash + 1);
    if (digits == NULL)
        return PAWL_E_NO_MEMORY;

    crypto_hash_sha256_init(&state);
    for (size_t size; stream_read(request->stream, chunk, sizeof chunk, &size) && size > 0;) {
        if (call_is_cancelled(call))
            return PAWL_E_CANCELLED;
        crypto_hash_sha256_update(&state, chunk, size);
    }
    crypto_hash_sha256_final(&state, hash);

    request->stream_sha256 = sodium_bin2hex(digits, 2 * sizeof hash + 1, hash, sizeof hash);
    return streams_check(call);
}

enum pawl_error embedded_body_set(struct call *call, struct request *request, struct bytes body)
{
    struct encoder encoder = {.call = call, .stream = stream_new(call)};
    enum pawl_error error = value_encode(&encoder, body);
    if (error == PAWL_OK)
        error = text_flush(&encoder);
    buffer_done(&encoder.text);
    TRY(error);

    request->stream = encoder.stream;
    return request->service != NULL ? hash_set(call, request) : PAWL_OK;
}

enum pawl_error embedded_absence_check(struct call *call, struct bytes body)
{
    struct value_cursor rest = value_cursor_of(body);
    struct value_head head;
    struct file_reference unused;

    for (const uint8_t *at = rest.at; value_next(&rest, &head) == PAWL_OK; at = rest.at) {
        if (head.kind != VALUE_MAP)
            continue;
        const struct bytes file =
            value_map_part(bytes_of(at, (size_t)(rest.end - at)), KEY(BINARY_KEY));
        if (file_reference_is(file) && file_reference_read(file, &unused, NULL) == PAWL_OK)
            return call_refuse(call, "configuration",
                               "'" BINARY_KEY
                               "' in the body is a file reference; no request was sent; " REMEDY
                               ", and otherwise pass it as 'file' or in 'files'");
    }

    /* This is no error, because the message of a queue may rightly hold an encoded reference. */
    if (body.size > 0 &&
        memmem(body.data, body.size, ENCODED_REFERENCE, strlen(ENCODED_REFERENCE)) != NULL)
        call_warn(call, "the body has a file's reference in base64, and not its bytes; " REMEDY);
    return PAWL_OK;
}
