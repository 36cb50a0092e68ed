#include "programs/kafka/registry/download.h"

#include <curl/curl.h>
#include <stdio.h>

#include "programs/common/transfer/transfer.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"

enum { TIMEOUT_MS = 10000, RESPONSES_BYTES_MAX = 4 << 20, REFERENCES_MAX = 256 };
enum { HTTP_OK = 200, HTTP_NOT_FOUND = 404 };
enum { SUBJECT_NOT_FOUND = 40401, VERSION_NOT_FOUND = 40402, SCHEMA_NOT_FOUND = 40403 };

struct download {
    const struct registry_options *options;
    CURL *curl;
    char curl_problem[CURL_ERROR_SIZE];
    struct buffer response;
    size_t received_bytes; /* of all responses */
    struct arena scratch;
    const char *references[REFERENCES_MAX]; /* the URLs that were requested */
    size_t reference_count;
    struct bytes texts[REFERENCES_MAX + 1]; /* each schema follows its references */
    size_t text_count;
    struct pawl_diag cause;
};

static size_t response_append(char *data, size_t size, size_t count, void *self)
{
    struct download *download = self;
    download->received_bytes += size * count;
    buffer_append(&download->response, data, size * count);
    return download->received_bytes <= RESPONSES_BYTES_MAX ? size * count : 0;
}

static enum pawl_error connection_prepare(struct download *download)
{
    const struct registry_options *options = download->options;
    const char *password = NULL;
    if (options->user != NULL && secret_source_read(&options->password, &download->scratch,
                                                    &password, &download->cause) != PAWL_OK)
        return PAWL_E_NOT_READY;

    download->curl = transfer_new(&(struct transfer_options){.user_agent = "pawl-kafka",
                                                             .ca_file = options->ca_file,
                                                             .timeout_ms = TIMEOUT_MS,
                                                             .user = options->user,
                                                             .password = password,
                                                             .problem = download->curl_problem});
    if (download->curl == NULL)
        return PAWL_E_NO_MEMORY;

    curl_easy_setopt(download->curl, CURLOPT_WRITEFUNCTION, response_append);
    curl_easy_setopt(download->curl, CURLOPT_WRITEDATA, download);
    return PAWL_OK;
}

/* A proxy or a wrong URL also gives 404, but without one of the registry's own codes. */
static enum pawl_error response_read(struct download *download, long status,
                                     struct bytes *answer_out)
{
    static const struct value_limits limits = {RESPONSES_BYTES_MAX, VALUE_DEPTH_MAX, UINT32_MAX};
    struct buffer value = {0};
    int64_t code = 0;
    const struct bytes body = buffer_bytes(&download->response);
    const bool is_json = body.size > 0 && json_read(body, &limits, &value, NULL) == PAWL_OK;
    *answer_out = is_json ? arena_copy(&download->scratch, buffer_bytes(&value)) : value_null;
    buffer_done(&value);
    if (answer_out->data == NULL || download->response.is_failed)
        return PAWL_E_NO_MEMORY;
    if (status == HTTP_OK && value_kind_of(value_member(*answer_out, "schema")) == VALUE_STRING)
        return PAWL_OK;
    (void)value_integer(value_member(*answer_out, "error_code"), &code);
    if (status == HTTP_NOT_FOUND &&
        (code == SUBJECT_NOT_FOUND || code == VERSION_NOT_FOUND || code == SCHEMA_NOT_FOUND))
        return diag_fail(&download->cause, PAWL_E_NOT_FOUND, "the registry does not have %s",
                         download->reference_count > 0
                             ? download->references[download->reference_count - 1]
                             : "that ID");
    return diag_fail(&download->cause, PAWL_E_NOT_READY,
                     "the response has status %ld and no schema", status);
}

static enum pawl_error answer_get(struct download *download, const char *url,
                                  struct bytes *answer_out)
{
    long status = 0;
    buffer_reset(&download->response);
    curl_easy_setopt(download->curl, CURLOPT_URL, url);
    const CURLcode code = transfer_run(download->curl, &status);
    if (code == CURLE_OK)
        return response_read(download, status, answer_out);
    if (code == CURLE_WRITE_ERROR && status == HTTP_OK &&
        bytes_have_prefix(buffer_bytes(&download->response), BYTES_LITERAL("{")))
        return diag_fail(&download->cause, PAWL_E_LIMIT, "it is larger than %d MiB",
                         RESPONSES_BYTES_MAX >> 20);
    return diag_fail(&download->cause, PAWL_E_NOT_READY, "%s",
                     transfer_failure(code, download->curl_problem));
}

static enum pawl_error reference_url(struct download *download, struct bytes reference,
                                     const char **url_out)
{
    const struct bytes subject = value_map_string(reference, BYTES_LITERAL("subject"));
    int64_t version;
    if (subject.size == 0 || !value_integer(value_member(reference, "version"), &version))
        return diag_fail(&download->cause, PAWL_E_INVALID, "a reference has no subject or version");
    const size_t size = strlen(download->options->url) + 3 * subject.size + 64;
    char *url = arena_alloc(&download->scratch, size);
    if (url == NULL)
        return PAWL_E_NO_MEMORY;
    char *escaped = curl_easy_escape(download->curl, (const char *)subject.data, (int)subject.size);
    if (escaped == NULL)
        return PAWL_E_NO_MEMORY;
    snprintf(url, size, "%s/subjects/%s/versions/%lld?deleted=true", download->options->url,
             escaped, (long long)version);
    curl_free(escaped);
    *url_out = url;
    return PAWL_OK;
}

static bool was_requested(const struct download *download, const char *url)
{
    for (size_t i = 0; i < download->reference_count; i++)
        if (strcmp(download->references[i], url) == 0)
            return true;
    return false;
}

static enum pawl_error texts_collect(struct download *download, struct bytes answer)
{
    struct node_elements all = node_elements_of(value_member(answer, "references"));
    for (struct bytes reference; node_element_next(&all, &reference);) {
        struct bytes referenced = {0};
        const char *url = "";
        TRY(reference_url(download, reference, &url));
        if (was_requested(download, url))
            continue;
        if (download->reference_count == REFERENCES_MAX)
            return diag_fail(&download->cause, PAWL_E_LIMIT, "it has more than %d references",
                             REFERENCES_MAX);
        download->references[download->reference_count++] = url;
        TRY(answer_get(download, url, &referenced));
        TRY(texts_collect(download, referenced));
    }
    download->texts[download->text_count++] = value_map_string(answer, BYTES_LITERAL("schema"));
    return PAWL_OK;
}

static enum pawl_error download_run(struct download *download, uint32_t id, struct arena *arena,
                                    const struct avro_type **type_out)
{
    struct bytes answer = {0};
    const size_t size = strlen(download->options->url) + 32;
    char *url = arena_alloc(&download->scratch, size);
    if (url == NULL)
        return PAWL_E_NO_MEMORY;
    snprintf(url, size, "%s/schemas/ids/%u", download->options->url, id);
    TRY(connection_prepare(download));
    TRY(answer_get(download, url, &answer));
    const struct bytes kind = value_map_string(answer, BYTES_LITERAL("schemaType"));
    if (bytes_equal(kind, BYTES_LITERAL("JSON")))
        return PAWL_OK;
    if (kind.size > 0 && !bytes_equal(kind, BYTES_LITERAL("AVRO")))
        return diag_fail(&download->cause, PAWL_E_UNSUPPORTED,
                         "%.*s is not supported; use 'format: bytes', and decode it in a worker",
                         TEXT_OF(kind));
    TRY(texts_collect(download, answer));
    return avro_type_parse(download->texts, download->text_count, arena, type_out,
                           &download->cause);
}

enum pawl_error schema_download(const struct registry_options *options, uint32_t id,
                                struct arena *arena, const struct avro_type **type_out,
                                struct pawl_diag *diag)
{
    struct download download = {.options = options};
    *type_out = NULL;
    const enum pawl_error error = download_run(&download, id, arena, type_out);
    curl_easy_cleanup(download.curl);
    buffer_done(&download.response);
    arena_done(&download.scratch);
    if (error == PAWL_OK)
        return PAWL_OK;
    if (error != PAWL_E_NOT_READY && error != PAWL_E_NO_MEMORY)
        return diag_fail(diag, error, "cannot use schema %u: %s", id, download.cause.text);
    return diag_fail(diag, PAWL_E_NOT_READY, "cannot fetch schema %u from the registry %s: %s", id,
                     options->url, error == PAWL_E_NO_MEMORY ? "no memory" : download.cause.text);
}
