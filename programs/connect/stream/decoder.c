#include "programs/connect/stream/decoder.h"

#define ZLIB_CONST
#include <brotli/decode.h>
#include <stdlib.h>
#include <strings.h>
#include <zlib.h>
#include <zstd.h>

enum { STAGES_MAX = 5, CHUNK_BYTES = 16 << 10, GZIP_FIRST_BYTE = 0x1f, DETECT_HEADER = 32 };

struct stage;

/* Moves `input` past the bytes that it has used, and writes up to CHUNK_BYTES. */
typedef enum pawl_error (*stage_step)(struct stage *stage, struct bytes *input, uint8_t *output,
                                      size_t *size_out);

/* One coding. Its step creates the state of its library when the first bytes arrive. */
struct stage {
    stage_step step;
    z_stream zlib;
    ZSTD_DStream *zstd;
    BrotliDecoderState *brotli;
    bool has_ended;
};

struct decoder {
    struct stage stages[STAGES_MAX]; /* in the order in which the server applied them */
    size_t count;
    decoder_sink sink;
    void *user;
};

/* ---- the codings ---- */

static enum pawl_error gzip_step(struct stage *stage, struct bytes *input, uint8_t *output,
                                 size_t *size_out)
{
    z_stream *zlib = &stage->zlib;
    if (zlib->state == NULL && inflateInit2(zlib, MAX_WBITS + DETECT_HEADER) != Z_OK)
        return PAWL_E_NO_MEMORY;

    /* A file can have several members. Anything else after the end is padding. */
    if (stage->has_ended && (input->size == 0 || input->data[0] != GZIP_FIRST_BYTE)) {
        input->size = 0;
        return PAWL_OK;
    }
    if (stage->has_ended)
        (void)inflateReset(zlib);

    zlib->next_in = input->data;
    zlib->avail_in = (uInt)input->size;
    zlib->next_out = output;
    zlib->avail_out = CHUNK_BYTES;
    const int status = inflate(zlib, Z_NO_FLUSH);

    *input = bytes_of(zlib->next_in, zlib->avail_in);
    *size_out = CHUNK_BYTES - zlib->avail_out;
    stage->has_ended = status == Z_STREAM_END;
    return status == Z_OK || status == Z_BUF_ERROR || stage->has_ended ? PAWL_OK : PAWL_E_CORRUPT;
}

/* Some servers omit the header of RFC 1950, whose low four bits name the method. */
static enum pawl_error deflate_step(struct stage *stage, struct bytes *input, uint8_t *output,
                                    size_t *size_out)
{
    if (stage->zlib.state == NULL && (input->data[0] & 0x0f) != Z_DEFLATED &&
        inflateInit2(&stage->zlib, -MAX_WBITS) != Z_OK)
        return PAWL_E_NO_MEMORY;
    if (stage->has_ended)
        input->size = 0;
    return gzip_step(stage, input, output, size_out);
}

static enum pawl_error zstd_step(struct stage *stage, struct bytes *input, uint8_t *output,
                                 size_t *size_out)
{
    if (stage->zstd == NULL && (stage->zstd = ZSTD_createDStream()) == NULL)
        return PAWL_E_NO_MEMORY;

    void *room = output;
    ZSTD_inBuffer in = {input->data, input->size, 0};
    ZSTD_outBuffer out = {room, CHUNK_BYTES, 0};
    const size_t status = ZSTD_decompressStream(stage->zstd, &out, &in);

    *input = bytes_of(input->data + in.pos, input->size - in.pos);
    *size_out = out.pos;
    return ZSTD_isError(status) ? PAWL_E_CORRUPT : PAWL_OK;
}

static enum pawl_error brotli_step(struct stage *stage, struct bytes *input, uint8_t *output,
                                   size_t *size_out)
{
    if (stage->brotli == NULL &&
        (stage->brotli = BrotliDecoderCreateInstance(NULL, NULL, NULL)) == NULL)
        return PAWL_E_NO_MEMORY;

    size_t room = CHUNK_BYTES;
    const BrotliDecoderResult status = BrotliDecoderDecompressStream(
        stage->brotli, &input->size, &input->data, &room, &output, NULL);

    *size_out = CHUNK_BYTES - room;
    const bool has_excess = status == BROTLI_DECODER_RESULT_SUCCESS && input->size > 0;
    return status == BROTLI_DECODER_RESULT_ERROR || has_excess ? PAWL_E_CORRUPT : PAWL_OK;
}

/* ---- the chain ---- */

/* A word that is not a registered coding does not describe the body, and is ignored. */
static enum pawl_error stage_add(struct decoder *decoder, const char *word, size_t size)
{
    static const struct {
        const char *name;
        stage_step step; /* NULL: unsupported */
    } codings[] = {{"gzip", gzip_step},  {"x-gzip", gzip_step}, {"deflate", deflate_step},
                   {"zstd", zstd_step},  {"br", brotli_step},   {"compress", NULL},
                   {"x-compress", NULL}, {"aes128gcm", NULL},   {"dcb", NULL},
                   {"dcz", NULL},        {"exi", NULL},         {"pack200-gzip", NULL}};

    for (size_t i = 0; i < sizeof codings / sizeof codings[0]; i++) {
        if (size != strlen(codings[i].name) || strncasecmp(word, codings[i].name, size) != 0)
            continue;
        if (codings[i].step == NULL || decoder->count == STAGES_MAX)
            return PAWL_E_UNSUPPORTED;
        decoder->stages[decoder->count++].step = codings[i].step;
    }
    return PAWL_OK;
}

enum pawl_error decoder_new(const char *header, decoder_sink sink, void *user, struct decoder **out)
{
    struct decoder decoder = {.sink = sink, .user = user};
    for (const char *at = header != NULL ? header : ""; *at != '\0'; at += strspn(at, ",; \t")) {
        const size_t size = strcspn(at, ",; \t");
        TRY(stage_add(&decoder, at, size));
        at += size;
    }

    *out = malloc(sizeof decoder);
    if (*out == NULL)
        return PAWL_E_NO_MEMORY;
    **out = decoder;
    return PAWL_OK;
}

/* Reverses the first `count` codings, the last of them first. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static enum pawl_error stages_run(struct decoder *decoder, size_t count, struct bytes input)
{
    if (input.size == 0)
        return PAWL_OK;
    if (count == 0)
        return decoder->sink(decoder->user, input) ? PAWL_OK : PAWL_E_CANCELLED;

    struct stage *stage = &decoder->stages[count - 1];
    uint8_t output[CHUNK_BYTES];
    for (size_t size = 0; input.size > 0 || size == CHUNK_BYTES;) {
        size = 0;
        TRY(stage->step(stage, &input, output, &size));
        TRY(stages_run(decoder, count - 1, bytes_of(output, size)));
    }
    return PAWL_OK;
}

enum pawl_error decoder_write(struct decoder *decoder, struct bytes chunk)
{
    return stages_run(decoder, decoder->count, chunk);
}

void decoder_free(struct decoder *decoder)
{
    for (size_t i = 0; decoder != NULL && i < decoder->count; i++) {
        (void)inflateEnd(&decoder->stages[i].zlib);
        (void)ZSTD_freeDStream(decoder->stages[i].zstd);
        BrotliDecoderDestroyInstance(decoder->stages[i].brotli);
    }
    free(decoder);
}
