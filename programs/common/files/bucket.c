/* A store in an S3 bucket. An object is written to a local file first, because its key depends on
 * its content, and is read in ranges. */
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "programs/common/files/backend.h"
#include "programs/common/formats/xml.h"
#include "programs/common/transfer/aws.h"
#include "programs/common/transfer/transfer.h"
#include "runtime/clock.h"
#include "workflow/time/timestamp.h"

enum { WINDOW_BYTES = 4 << 20, URL_BYTES = 4 * PATH_MAX, CONNECT_MS = 10000, SILENCE_S = 30 };
enum { HTTP_MULTIPLE_CHOICES = 300, HTTP_NOT_FOUND = 404 };
enum { HTTP_REQUEST_TIMEOUT = 408, HTTP_TOO_MANY_REQUESTS = 429, HTTP_SERVER_ERROR = 500 };
enum { ATTEMPTS_MAX = 5, FIRST_PAUSE_MS = 100 };
enum { HEAD_SILENCE_S = 5 }; /* every transfer starts with a HEAD, which costs a server little */
enum { PROBE_WAIT_MS = 1000, PROBE_POLL_MS = 10 };

/* A process has one store. */
static struct {
    atomic_bool is_hung;       /* the request that finished last has timed out */
    _Atomic uint64_t probe_ms; /* when the running probe started; 0: there is none */
} health;

struct exchange {
    const struct file_location *location;
    const char *method, *key; /* `key` is NULL for the bucket */
    const char *query, *range;
    const struct object_draft *draft;
    uint64_t sent;
    struct buffer *body; /* may be NULL */
    curl_off_t size, stored_s;
    uint32_t failure_count;
    bool is_temporary; /* the failure of the last attempt */
    struct pawl_diag why;
};

/* ---- requests ---- */

static size_t draft_give(char *data, size_t one, size_t size, void *self)
{
    struct exchange *exchange = self;
    const ssize_t count = pread(exchange->draft->fd, data, one * size, (off_t)exchange->sent);
    if (count < 0)
        return CURL_READFUNC_ABORT;

    exchange->sent += (uint64_t)count;
    return (size_t)count;
}

/* Sets the URL and the headers. The caller frees the list, also after an error. */
static enum pawl_error request_sign(CURL *curl, const struct exchange *exchange,
                                    struct curl_slist **headers, struct pawl_diag *diag)
{
    const struct file_location *location = exchange->location;
    char url[URL_BYTES];
    if (exchange->key != NULL)
        snprintf(url, sizeof url, "%s/%s%s", location->url, location->prefix, exchange->key);
    else
        snprintf(url, sizeof url, "%s/?%s", location->url, exchange->query);

    const struct aws_account account = {.region = bytes_string(location->region),
                                        .service = BYTES_LITERAL("s3"),
                                        .access_key_id = bytes_string(location->access_key_id),
                                        .secret_access_key =
                                            bytes_string(location->secret_access_key)};
    const struct aws_request request = {
        .method = exchange->method,
        .url = url,
        .body_sha256 = exchange->draft != NULL ? exchange->draft->sha256 : NULL};
    struct aws_signature signature;
    struct arena arena = {0};
    enum pawl_error error =
        aws_sign(&account, &request, (time_t)(clock_wall_us() / 1000000), &arena, &signature);

    for (size_t i = 0; i < signature.header_count && error == PAWL_OK; i++)
        error = transfer_header_add(headers, signature.headers[i].name, signature.headers[i].value);
    curl_easy_setopt(curl, CURLOPT_URL, signature.url);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, *headers);
    arena_done(&arena);

    if (error == PAWL_E_INVALID)
        return diag_fail(diag, PAWL_E_NOT_READY, "cannot reach the file store %s: it is not a URL",
                         location->url);
    return error;
}

static bool is_head(const struct exchange *exchange)
{
    return strcmp(exchange->method, "HEAD") == 0;
}

static void request_prepare(CURL *curl, struct exchange *exchange)
{
#if LIBCURL_VERSION_NUM >= 0x075700
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L); /* or a timeout waits for a hung name server */
#endif
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, exchange->method);
    curl_easy_setopt(curl, CURLOPT_NOBODY, (long)is_head(exchange));
    curl_easy_setopt(curl, CURLOPT_RANGE, exchange->range);
    curl_easy_setopt(curl, CURLOPT_FILETIME, 1L);
    if (exchange->draft == NULL)
        return;

    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE, (curl_off_t)exchange->draft->size);
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, draft_give);
    curl_easy_setopt(curl, CURLOPT_READDATA, exchange);
}

static enum pawl_error status_judge(const struct exchange *exchange, long status, struct bytes body,
                                    struct pawl_diag *diag)
{
    struct buffer value = {0};
    struct bytes code = BYTES_LITERAL("");
    if (status < HTTP_MULTIPLE_CHOICES)
        return PAWL_OK;
    if (status == HTTP_NOT_FOUND && exchange->key != NULL && exchange->draft == NULL)
        return PAWL_E_NOT_FOUND;

    if (body.size > 0 && xml_read(body, &value, NULL) == PAWL_OK) {
        const struct bytes error = value_map_part(buffer_bytes(&value), BYTES_LITERAL("Error"));
        (void)value_string(value_map_part(error, BYTES_LITERAL("Code")), &code);
    }
    (void)diag_fail(diag, PAWL_E_NOT_READY, "the file store %s answered %s with %ld%s%.*s",
                    exchange->location->url, exchange->method, status, code.size > 0 ? " " : "",
                    (int)code.size, (const char *)code.data);
    buffer_done(&value);
    return PAWL_E_NOT_READY;
}

/* A request that has timed out has kept its caller waiting for long enough. */
static bool is_temporary(CURLcode code, long status)
{
    if (code != CURLE_OK)
        return code != CURLE_OPERATION_TIMEDOUT && code != CURLE_PEER_FAILED_VERIFICATION;
    return status >= HTTP_SERVER_ERROR || status == HTTP_TOO_MANY_REQUESTS ||
           status == HTTP_REQUEST_TIMEOUT;
}

static enum pawl_error request_send(CURL *curl, struct exchange *exchange, struct pawl_diag *diag)
{
    char problem[CURL_ERROR_SIZE] = "";
    struct buffer discarded = {.limit = WINDOW_BYTES};
    struct buffer *body = exchange->body != NULL ? exchange->body : &discarded;
    const long silence_s = is_head(exchange) ? HEAD_SILENCE_S : SILENCE_S;
    long status = 0;
    transfer_prepare(curl, &(struct transfer_options){.user_agent = "pawl",
                                                      .connect_ms = CONNECT_MS,
                                                      .silence_s = silence_s,
                                                      .response = body,
                                                      .problem = problem});
    request_prepare(curl, exchange);
    buffer_reset(body);

    const CURLcode code = transfer_run(curl, &status);
    health.is_hung = code == CURLE_OPERATION_TIMEDOUT;
    exchange->is_temporary = is_temporary(code, status);
    curl_easy_getinfo(curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &exchange->size);
    curl_easy_getinfo(curl, CURLINFO_FILETIME_T, &exchange->stored_s);
    const enum pawl_error error =
        code == CURLE_OK ? status_judge(exchange, status, buffer_bytes(body), diag)
                         : diag_fail(diag, PAWL_E_NOT_READY, "cannot reach the file store %s: %s",
                                     exchange->location->url, transfer_failure(code, problem));

    buffer_done(&discarded);
    return error;
}

static enum pawl_error request_run(CURL *curl, struct exchange *exchange)
{
    struct curl_slist *headers = NULL;
    exchange->sent = 0;
    if (curl == NULL)
        return PAWL_E_NO_MEMORY;

    enum pawl_error error = request_sign(curl, exchange, &headers, &exchange->why);
    if (error == PAWL_OK)
        error = request_send(curl, exchange, &exchange->why);

    curl_easy_reset(curl); /* keeps the connection */
    curl_slist_free_all(headers);
    return error;
}

/* Requests to a hung bucket would occupy all threads of a program. After a timeout, one thread at a
 * time therefore probes the bucket. The others wait briefly for that probe, so that they succeed if
 * the bucket has recovered. */
static bool bucket_responds(CURL *curl, const struct file_location *location)
{
    uint64_t probe_ms = 0;
    if (!health.is_hung)
        return true;

    if (atomic_compare_exchange_strong(&health.probe_ms, &probe_ms, clock_monotonic_ms())) {
        /* Any status will do, so the object need not exist. */
        struct exchange probe = {.location = location, .method = "HEAD", .key = ".probe"};
        (void)request_run(curl, &probe);
        health.probe_ms = 0;
        return !health.is_hung;
    }

    const struct timespec pause = clock_timespec(PROBE_POLL_MS);
    while (health.is_hung && clock_monotonic_ms() < probe_ms + PROBE_WAIT_MS)
        (void)nanosleep(&pause, NULL);
    return !health.is_hung;
}

static enum pawl_error attempt_run(CURL *curl, struct exchange *exchange)
{
    exchange->is_temporary = false;
    if (bucket_responds(curl, exchange->location))
        return request_run(curl, exchange);
    return diag_fail(&exchange->why, PAWL_E_NOT_READY,
                     "the file store %s does not respond; check its server and the network",
                     exchange->location->url);
}

/* Returns whether to make another attempt, after a pause. Otherwise reports the last failure. */
static bool retry_await(struct exchange *exchange, enum pawl_error error, struct pawl_diag *diag)
{
    if (error != PAWL_E_NOT_READY)
        return false;
    if (!exchange->is_temporary || ++exchange->failure_count == ATTEMPTS_MAX) {
        (void)diag_fail(diag, error, "%s", exchange->why.text);
        return false;
    }

    /* The random part keeps the requests that a bucket has throttled together apart. */
    const uint32_t least_ms = (uint32_t)FIRST_PAUSE_MS << (exchange->failure_count - 1);
    const struct timespec pause = clock_timespec(least_ms + randombytes_uniform(least_ms));
    (void)nanosleep(&pause, NULL);
    return true;
}

/* A PUT can be repeated too, because it replaces the object with the same bytes. */
static enum pawl_error exchange_run_on(CURL *curl, struct exchange *exchange,
                                       struct pawl_diag *diag)
{
    enum pawl_error error;
    do {
        error = attempt_run(curl, exchange);
    } while (retry_await(exchange, error, diag));
    return error;
}

static enum pawl_error exchange_run(struct exchange *exchange, struct pawl_diag *diag)
{
    CURL *curl = transfer_new(&(struct transfer_options){0});
    const enum pawl_error error = exchange_run_on(curl, exchange, diag);
    curl_easy_cleanup(curl);
    return error;
}

/* ---- reading ---- */

static enum pawl_error object_open(const struct file_location *location, const char *key,
                                   struct object_source *source, struct pawl_diag *diag)
{
    struct exchange exchange = {.location = location, .method = "HEAD", .key = key};
    if (source == NULL)
        return exchange_run(&exchange, diag);

    source->connection = transfer_new(&(struct transfer_options){0});
    source->window.limit = WINDOW_BYTES;
    TRY(exchange_run_on(source->connection, &exchange, diag));
    source->size = exchange.size > 0 ? (uint64_t)exchange.size : 0;
    return PAWL_OK;
}

static enum pawl_error window_move(const struct file_location *location,
                                   struct object_source *source, uint64_t offset,
                                   struct pawl_diag *diag)
{
    const uint64_t left = source->size - offset, size = left < WINDOW_BYTES ? left : WINDOW_BYTES;
    char range[48];
    struct exchange exchange = {.location = location,
                                .method = "GET",
                                .key = source->key,
                                .range = range,
                                .body = &source->window};
    snprintf(range, sizeof range, "%llu-%llu", (unsigned long long)offset,
             (unsigned long long)(offset + size - 1));

    source->window_at = offset;
    const enum pawl_error error = exchange_run_on(source->connection, &exchange, diag);
    if (error == PAWL_OK && source->window.size == size)
        return PAWL_OK;

    buffer_reset(&source->window);
    return error != PAWL_OK ? error
                            : diag_fail(diag, PAWL_E_NOT_READY,
                                        "the file store %s did not return the bytes %s of %s",
                                        location->url, range, source->key);
}

static enum pawl_error object_read(const struct file_location *location,
                                   struct object_source *source, uint64_t offset, void *data,
                                   size_t capacity, size_t *size_out, struct pawl_diag *diag)
{
    if (offset < source->window_at || offset >= source->window_at + source->window.size)
        TRY(window_move(location, source, offset, diag));

    const size_t at = (size_t)(offset - source->window_at), left = source->window.size - at;
    *size_out = left < capacity ? left : capacity;
    memcpy(data, source->window.data + at, *size_out);
    return PAWL_OK;
}

static void object_close(struct object_source *source)
{
    curl_easy_cleanup(source->connection);
    buffer_done(&source->window);
}

/* ---- writing ---- */

static enum pawl_error draft_open(const struct file_location *location, const char *space,
                                  struct object_draft *draft, struct pawl_diag *diag)
{
    char path[PATH_MAX];
    (void)space;
    snprintf(path, sizeof path, "%s/" TEMPORARY_PREFIX "XXXXXX", location->directory);
    draft->fd = mkostemp(path, O_CLOEXEC);
    if (draft->fd >= 0 && unlink(path) == 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_NOT_READY, "the file store cannot write to %s: %s",
                     location->directory, strerror(errno));
}

static enum pawl_error draft_publish(const struct file_location *location,
                                     struct object_draft *draft, const char *key,
                                     struct pawl_diag *diag)
{
    return exchange_run(
        &(struct exchange){.location = location, .method = "PUT", .key = key, .draft = draft},
        diag);
}

/* ---- upkeep ---- */

static enum pawl_error removal_attempt(CURL *curl, struct exchange *exchange, uint64_t until_s)
{
    exchange->method = "HEAD";
    TRY(attempt_run(curl, exchange));
    if ((uint64_t)exchange->stored_s > until_s) /* also if the time is unknown, which is -1 */
        return PAWL_E_CONFLICT;

    exchange->method = "DELETE";
    return attempt_run(curl, exchange);
}

/* Each attempt checks the age again, because the file may be stored again during a pause. */
static enum pawl_error object_remove(const struct file_location *location, const char *key,
                                     uint64_t until_s, struct pawl_diag *diag)
{
    struct exchange exchange = {.location = location, .key = key};
    CURL *curl = transfer_new(&(struct transfer_options){0});
    enum pawl_error error;
    do {
        error = removal_attempt(curl, &exchange, until_s);
    } while (retry_await(&exchange, error, diag));

    curl_easy_cleanup(curl);
    return error;
}

struct listing {
    const struct file_location *location;
    object_visitor visit;
    void *user;
    char after[PATH_MAX]; /* the last key so far */
};

static void member_copy(struct bytes map, const char *key, char *out, size_t size)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    snprintf(out, size, "%.*s", (int)text.size, text.size > 0 ? (const char *)text.data : "");
}

static void entry_visit(struct listing *listing, struct bytes entry)
{
    const struct bytes prefix = bytes_string(listing->location->prefix);
    char size[32], time[40];
    int64_t us = 0;
    member_copy(entry, "Key", listing->after, sizeof listing->after);
    member_copy(entry, "Size", size, sizeof size);
    member_copy(entry, "LastModified", time, sizeof time);

    /* An object of unknown age must never look old. */
    const bool has_time = timestamp_parse(bytes_string(time), &us) == NULL && us >= 0;
    if (bytes_have_prefix(bytes_string(listing->after), prefix))
        listing->visit(listing->user, &(struct object_entry){
                                          listing->after + prefix.size, strtoull(size, NULL, 10),
                                          has_time ? (uint64_t)us / 1000000 : UINT64_MAX});
}

/* Returns whether further pages follow. */
static bool page_visit(struct listing *listing, struct bytes page)
{
    struct bytes entry = value_map_part(page, BYTES_LITERAL("Contents"));
    struct value_cursor cursor = value_cursor_of(entry);
    struct value_head head;
    if (entry.size == 0)
        return false;

    if (value_kind_of(entry) != VALUE_ARRAY)
        entry_visit(listing, entry);
    else if (value_next(&cursor, &head) == PAWL_OK)
        for (uint32_t i = 0; i < head.count && value_take(&cursor, &entry) == PAWL_OK; i++)
            entry_visit(listing, entry);
    return bytes_equal(value_map_string(page, BYTES_LITERAL("IsTruncated")), BYTES_LITERAL("true"));
}

/* An empty parameter is left out, because servers disagree on its signature. */
static bool parameter_append(char query[URL_BYTES], const char *name, const char *value)
{
    if (value[0] == '\0')
        return true;

    char *escaped = curl_easy_escape(NULL, value, 0);
    if (escaped != NULL)
        snprintf(query + strlen(query), URL_BYTES - strlen(query), "&%s=%s", name, escaped);
    curl_free(escaped);
    return escaped != NULL;
}

static enum pawl_error page_list(struct listing *listing, const char *prefix, bool *has_more_out,
                                 struct pawl_diag *diag)
{
    char query[URL_BYTES] = "list-type=2";
    struct buffer body = {.limit = WINDOW_BYTES}, value = {0};
    struct bytes page;
    struct exchange exchange = {
        .location = listing->location, .method = "GET", .query = query, .body = &body};
    if (!parameter_append(query, "prefix", prefix) ||
        !parameter_append(query, "start-after", listing->after))
        return PAWL_E_NO_MEMORY;

    enum pawl_error error = exchange_run(&exchange, diag);
    if (error == PAWL_OK && xml_read(buffer_bytes(&body), &value, NULL) == PAWL_OK &&
        value_map_get(buffer_bytes(&value), BYTES_LITERAL("ListBucketResult"), &page))
        *has_more_out = page_visit(listing, page);
    else if (error == PAWL_OK)
        error = diag_fail(diag, PAWL_E_NOT_READY,
                          "%s did not list its objects; check that it is the URL of a bucket",
                          listing->location->url);
    buffer_done(&body);
    buffer_done(&value);
    return error;
}

static enum pawl_error objects_list(const struct file_location *location, const char *space,
                                    object_visitor visit, void *user, struct pawl_diag *diag)
{
    struct listing listing = {location, visit, user, ""};
    char prefix[PATH_MAX];
    snprintf(prefix, sizeof prefix, "%s%s%s", location->prefix, space, space[0] != '\0' ? "/" : "");
    for (bool has_more = true; has_more;)
        TRY(page_list(&listing, prefix, &has_more, diag));
    return PAWL_OK;
}

const struct backend bucket_backend = {.open = object_open,
                                       .read = object_read,
                                       .close = object_close,
                                       .draft = draft_open,
                                       .publish = draft_publish,
                                       .remove = object_remove,
                                       .list = objects_list};
