#include "programs/connect/store/remote.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/common/transfer/transfer.h"
#include "proto/text/json.h"

enum { URL_BYTES = 4096, REPLY_BYTES_MAX = 64 << 10, CONNECT_MS = 10000, SILENCE_S = 120 };
enum { HTTP_OK = 200, HTTP_MULTIPLE_CHOICES = 300 };

struct remote {
    CURL *curl;
    int source, target; /* -1: none */
    int local_errno;
    struct buffer reply, value; /* a body that is not the file */
    char problem[CURL_ERROR_SIZE];
};

static size_t body_give(char *data, size_t one, size_t size, void *self)
{
    struct remote *remote = self;
    const ssize_t count = TEMP_FAILURE_RETRY(read(remote->source, data, one * size));
    if (count < 0)
        remote->local_errno = errno;
    return count >= 0 ? (size_t)count : CURL_READFUNC_ABORT;
}

static size_t body_take(char *data, size_t one, size_t size, void *self)
{
    struct remote *remote = self;
    long status = 0;
    (void)one;
    curl_easy_getinfo(remote->curl, CURLINFO_RESPONSE_CODE, &status);
    if (remote->target < 0 || status != HTTP_OK) {
        buffer_append(&remote->reply, data, size);
        return size;
    }

    for (size_t done = 0; done < size;) {
        const ssize_t count = TEMP_FAILURE_RETRY(write(remote->target, data + done, size - done));
        if (count < 0) {
            remote->local_errno = errno;
            return 0;
        }
        done += (size_t)count;
    }
    return size;
}

static enum pawl_error problem_read(struct bytes problem, long status, struct pawl_diag *diag)
{
    static const enum pawl_error known[] = {
        PAWL_E_INVALID,   PAWL_E_LIMIT,   PAWL_E_UNSUPPORTED,     PAWL_E_NOT_FOUND, PAWL_E_QUOTA,
        PAWL_E_DISK_FULL, PAWL_E_CORRUPT, PAWL_E_UNAUTHENTICATED, PAWL_E_FORBIDDEN, PAWL_E_BUSY};
    const struct bytes code = value_map_string(problem, BYTES_LITERAL("code"));
    const struct bytes detail = value_map_string(problem, BYTES_LITERAL("detail"));
    enum pawl_error error = PAWL_E_NOT_READY;
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        if (bytes_equal(code, bytes_string(pawl_error_name(known[i]))))
            error = known[i];

    if (detail.size == 0)
        return diag_fail(diag, error, "the server in PAWL_URL answered with the status %ld",
                         status);
    return diag_fail(diag, error, "%.*s", (int)detail.size, (const char *)detail.data);
}

static enum pawl_error remote_open(struct remote *remote, struct pawl_diag *diag)
{
    const char *token = getenv("PAWL_TOKEN");
    if (bytes_string(token).size == 0)
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED, "PAWL_URL is set, but PAWL_TOKEN is not");
    TRY(transfers_begin(diag));
    CURL *curl = remote->curl =
        transfer_new(&(struct transfer_options){.user_agent = "pawl",
                                                .connect_ms = CONNECT_MS,
                                                .silence_s = SILENCE_S,
                                                .bearer = token,
                                                .problem = remote->problem});
    if (curl == NULL)
        return PAWL_E_NO_MEMORY;

    remote->reply.limit = REPLY_BYTES_MAX;
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, body_take);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, remote);
    return PAWL_OK;
}

static void remote_close(struct remote *remote)
{
    curl_easy_cleanup(remote->curl);
    buffer_done(&remote->reply);
    buffer_done(&remote->value);
}

static enum pawl_error remote_send(struct remote *remote, const char *space, const char *separator,
                                   const char *rest, struct pawl_diag *diag)
{
    struct bytes base = bytes_string(getenv("PAWL_URL"));
    char url[URL_BYTES];
    long status = 0;
    base.size -= base.size > 0 && base.data[base.size - 1] == '/';
    snprintf(url, sizeof url, "%.*s/v1/namespaces/%s/files%s%s", (int)base.size,
             (const char *)base.data, space, separator, rest);
    curl_easy_setopt(remote->curl, CURLOPT_URL, url);

    const CURLcode code = transfer_run(remote->curl, &status);
    if (json_read(buffer_bytes(&remote->reply), NULL, &remote->value, NULL) != PAWL_OK)
        buffer_reset(&remote->value);

    if (status >= HTTP_MULTIPLE_CHOICES)
        return problem_read(buffer_bytes(&remote->value), status, diag);
    if (remote->local_errno != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot %s the local file: %s",
                         remote->source >= 0 ? "read" : "write", strerror(remote->local_errno));
    if (code != CURLE_OK)
        return diag_fail(diag, PAWL_E_NOT_READY, "the transfer with PAWL_URL failed: %s",
                         transfer_failure(code, remote->problem));
    return PAWL_OK;
}

enum pawl_error remote_put(int fd, uint64_t size, struct file_reference *reference,
                           struct pawl_diag *diag)
{
    struct remote remote = {.source = fd, .target = -1};
    char line[sizeof reference->type + sizeof "Content-Type: "];
    snprintf(line, sizeof line, "Content-Type: %s", reference->type);
    enum pawl_error error = remote_open(&remote, diag);
    struct curl_slist *headers = curl_slist_append(NULL, line);
    char *name = curl_easy_escape(remote.curl, reference->name, 0);
    if (error == PAWL_OK && (headers == NULL || name == NULL))
        error = PAWL_E_NO_MEMORY;

    if (error == PAWL_OK) {
        curl_easy_setopt(remote.curl, CURLOPT_POST, 1L);
        curl_easy_setopt(remote.curl, CURLOPT_HTTPHEADER, headers);
        curl_easy_setopt(remote.curl, CURLOPT_READFUNCTION, body_give);
        curl_easy_setopt(remote.curl, CURLOPT_READDATA, &remote);
        if (size != FILE_SIZE_UNKNOWN)
            curl_easy_setopt(remote.curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)size);
        error = remote_send(&remote, reference->space, "?name=", name, diag);
    }
    if (error == PAWL_OK)
        error = file_reference_read(buffer_bytes(&remote.value), reference, diag);

    remote_close(&remote);
    curl_free(name);
    curl_slist_free_all(headers);
    return error;
}

static enum pawl_error file_request(const char *method, const struct file_reference *reference,
                                    const char *query, int target, struct pawl_diag *diag)
{
    struct remote remote = {.source = -1, .target = target};
    char rest[URL_BYTES];
    snprintf(rest, sizeof rest, "%s%s", reference->id, query);
    enum pawl_error error = remote_open(&remote, diag);
    if (error == PAWL_OK) {
        curl_easy_setopt(remote.curl, CURLOPT_CUSTOMREQUEST, method);
        error = remote_send(&remote, reference->space, "/", rest, diag);
    }
    remote_close(&remote);
    return error;
}

enum pawl_error remote_get(const struct file_reference *reference, int fd, struct pawl_diag *diag)
{
    return file_request("GET", reference, "", fd, diag);
}

enum pawl_error remote_erase(const struct file_reference *reference, struct pawl_diag *diag)
{
    /* The command has searched for all of its files at once, or was itself forced. */
    return file_request("DELETE", reference, "?force=true", -1, diag);
}
