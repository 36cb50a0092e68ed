#include "programs/traces/collector.h"

#define ZLIB_CONST
#include <strings.h>
#include <zlib.h>

#include "programs/common/transfer/transfer.h"
#include "programs/traces/otlp.h"
#include "runtime/log.h"

enum { RESPONSE_BYTES_MAX = 64 << 10, MESSAGE_BYTES_MAX = 200, RETRY_AFTER_S_MAX = 60 };
enum { HTTP_BAD_REQUEST = 400, HTTP_TOO_LARGE = 413 };
enum { GZIP_WINDOW_BITS = 15 + 16, GZIP_MEMORY_LEVEL = 8 };

static size_t response_take(char *data, size_t size, size_t count, void *user)
{
    struct buffer *response = user;
    if (response->size < RESPONSE_BYTES_MAX)
        buffer_append(response, data, size * count);
    return size * count;
}

enum pawl_error collector_open(struct collector *collector, const struct otel_settings *settings)
{
    CURL *curl = transfer_new(&(struct transfer_options){.user_agent = "pawl-traces/" PAWL_VERSION,
                                                         .ca_file = settings->authorities,
                                                         .timeout_ms = settings->timeout_ms,
                                                         .problem = collector->problem});
    collector->settings = settings;
    collector->curl = curl;
    if (curl == NULL)
        return PAWL_E_NO_MEMORY;
    curl_easy_setopt(curl, CURLOPT_CURLU, settings->url);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, settings->headers);
    curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "gzip");
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, response_take);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &collector->response);
    curl_easy_setopt(curl, CURLOPT_SSLCERT, settings->certificate);
    curl_easy_setopt(curl, CURLOPT_SSLKEY, settings->key);
    return PAWL_OK;
}

void collector_close(struct collector *collector)
{
    curl_easy_cleanup(collector->curl);
    buffer_done(&collector->request);
    buffer_done(&collector->compressed);
    buffer_done(&collector->response);
}

static bool gzip(struct bytes input, struct buffer *out)
{
    z_stream stream = {.next_in = input.data, .avail_in = (uInt)input.size};
    if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, GZIP_WINDOW_BITS, GZIP_MEMORY_LEVEL,
                     Z_DEFAULT_STRATEGY) != Z_OK)
        return false;
    buffer_reset(out);
    stream.avail_out = (uInt)deflateBound(&stream, input.size);
    stream.next_out = buffer_extend(out, stream.avail_out);
    const bool is_done = stream.next_out != NULL && deflate(&stream, Z_FINISH) == Z_STREAM_END;
    out->size = stream.total_out;
    deflateEnd(&stream);
    return is_done;
}

static enum pawl_error spans_post(struct collector *collector, struct bytes spans, long *status_out,
                                  struct pawl_diag *diag)
{
    const struct otel_settings *settings = collector->settings;
    struct buffer *request = &collector->request;
    const struct buffer *body = settings->is_compressed ? &collector->compressed : request;
    curl_off_t seconds = 0;
    buffer_reset(request);
    buffer_reset(&collector->response);
    otlp_request(request, buffer_bytes(&settings->resource), spans);
    if (request->is_failed ||
        (settings->is_compressed && !gzip(buffer_bytes(request), &collector->compressed)))
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot encode spans: out of memory");
    curl_easy_setopt(collector->curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)body->size);
    curl_easy_setopt(collector->curl, CURLOPT_POSTFIELDS, body->data);
    const CURLcode code = transfer_run(collector->curl, status_out);
    curl_easy_getinfo(collector->curl, CURLINFO_RETRY_AFTER, &seconds);
    seconds = seconds < RETRY_AFTER_S_MAX ? seconds : RETRY_AFTER_S_MAX;
    collector->retry_after_ms = seconds > 0 ? (uint32_t)seconds * 1000 : 0;
    if (code == CURLE_OK)
        return PAWL_OK;
    /* The details of these two contain a duration, and every new text would be logged. */
    const bool is_detailed = code != CURLE_COULDNT_CONNECT && code != CURLE_OPERATION_TIMEDOUT &&
                             collector->problem[0] != '\0';
    return diag_fail(diag, PAWL_E_NETWORK, "cannot send spans to %s: %s", settings->public_url,
                     is_detailed ? collector->problem : curl_easy_strerror(code));
}

static bool response_has_type(const struct collector *collector, const char *expected)
{
    const char *type = NULL;
    curl_easy_getinfo(collector->curl, CURLINFO_CONTENT_TYPE, &type);
    return type != NULL && strncasecmp(type, expected, strlen(expected)) == 0;
}

/* Spans are dropped only on the word of an OTLP server. Any other failure may be a wrong address or
 * token, which an operator can repair. */
static enum pawl_error response_judge(struct collector *collector, long status, size_t count,
                                      struct pawl_diag *diag)
{
    const char *url = collector->settings->public_url;
    const bool is_otlp = response_has_type(collector, "application/x-protobuf");
    const struct bytes body = is_otlp ? buffer_bytes(&collector->response) : bytes_of(NULL, 0);
    const bool is_success = status / 100 == 2;
    struct bytes message = otlp_status_message(body);
    uint64_t rejected = is_success ? otlp_response_rejected(body, &message) : count;
    const int size = (int)(message.size < MESSAGE_BYTES_MAX ? message.size : MESSAGE_BYTES_MAX);
    const char *text = size > 0 ? (const char *)message.data : "", *colon = size > 0 ? ": " : "";
    if (is_success && response_has_type(collector, "text/html"))
        return diag_fail(diag, PAWL_E_NETWORK,
                         "%s answered with a web page, so it is not an OTLP endpoint", url);
    if (!is_success && status != HTTP_TOO_LARGE && !(status == HTTP_BAD_REQUEST && is_otlp))
        return diag_fail(diag, PAWL_E_NETWORK, "%s answered with status %ld%s%.*s", url, status,
                         colon, size, text);
    rejected = rejected < count ? rejected : count;
    if (rejected > 0)
        log_print("error", "%s rejected %llu spans with status %ld, and they are dropped%s%.*s",
                  url, (unsigned long long)rejected, status, colon, size, text);
    collector->rejected_count += rejected;
    collector->exported_count += count - rejected;
    return PAWL_OK;
}

enum pawl_error collector_send(struct collector *collector, struct bytes *batch,
                               struct pawl_diag *diag)
{
    size_t count_max = collector->settings->batch_spans_max;
    while (batch->size > 0) {
        const struct bytes part = bytes_of(batch->data, otlp_batch_prefix_bytes(*batch, count_max));
        const size_t count = otlp_batch_count(part);
        long status = 0;
        TRY(spans_post(collector, part, &status, diag));
        if (status == HTTP_TOO_LARGE && count > 1) {
            count_max = count / 2;
            continue;
        }
        TRY(response_judge(collector, status, count, diag));
        *batch = bytes_of(batch->data + part.size, batch->size - part.size);
    }
    return PAWL_OK;
}
