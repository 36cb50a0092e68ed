#include "programs/sso/fetch.h"

#include <curl/curl.h>

#include "programs/common/transfer/transfer.h"
#include "programs/sso/url.h"
#include "proto/text/json.h"
#include "workflow/definition/read/node.h"

enum { TIMEOUT_MS = 10000, RESPONSE_BYTES_MAX = 1 << 20, HTTP_OK = 200 };

static int cancellation_check(void *user, curl_off_t expected, curl_off_t received,
                              curl_off_t to_send, curl_off_t sent)
{
    const struct fetch *fetch = user;
    (void)expected, (void)received, (void)to_send, (void)sent;
    return fetch->is_cancelled != NULL && *fetch->is_cancelled;
}

static CURLcode request_perform(CURL *curl, const struct fetch *fetch, long *status_out)
{
    struct curl_slist *headers = curl_slist_append(NULL, "Accept: application/json, */*");
    if (fetch->json != NULL) {
        if (headers != NULL)
            (void)curl_slist_append(headers, "Content-Type: application/json");
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, fetch->json);
    }
    curl_easy_setopt(curl, CURLOPT_URL, fetch->url);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, cancellation_check);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, fetch);
    if (fetch->basic != NULL)
        curl_easy_setopt(curl, CURLOPT_USERPWD, fetch->basic);
    if (fetch->form != NULL)
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, fetch->form);
    const CURLcode code = transfer_run(curl, status_out);
    curl_slist_free_all(headers);
    return code;
}

static enum pawl_error response_read(const struct fetch *fetch, long status, struct bytes body,
                                     struct arena *arena, struct bytes *map_out,
                                     struct pawl_diag *diag)
{
    struct buffer value = {0};
    const bool is_json = body.size > 0 && json_read(body, NULL, &value, NULL) == PAWL_OK;
    *map_out = is_json ? arena_copy(arena, buffer_bytes(&value)) : value_null;
    buffer_done(&value);
    if (map_out->data == NULL)
        return PAWL_E_NO_MEMORY;
    const struct bytes code = value_map_string(*map_out, BYTES_LITERAL("error"));
    if (fetch->form != NULL && status / 100 == 4 && code.size > 0)
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED, "the provider rejected the code with '%.*s'",
                         TEXT_OF(code));
    if (status != HTTP_OK)
        return diag_fail(diag, PAWL_E_NOT_READY, "%s answered with status %ld", fetch->url, status);
    if (value_kind_of(*map_out) != VALUE_MAP)
        return diag_fail(diag, PAWL_E_NOT_READY, "%s did not answer with a JSON object",
                         fetch->url);
    return PAWL_OK;
}

enum pawl_error fetch_json(const struct fetch *fetch, struct arena *arena, struct bytes *map_out,
                           struct pawl_diag *diag)
{
    struct buffer response = {.limit = RESPONSE_BYTES_MAX};
    long status = 0;
    if (!url_is_protected(fetch->url))
        return diag_fail(diag, PAWL_E_NOT_READY, "'%s' is not an https:// URL", fetch->url);
    CURL *curl = transfer_new(&(struct transfer_options){
        .user_agent = "pawl-sso/" PAWL_VERSION,
        .ca_file = fetch->ca_file,
        .is_direct = strncmp(fetch->url, "http://", 7) == 0, /* plain text stays on this machine */
        .timeout_ms = TIMEOUT_MS,
        .bearer = fetch->bearer,
        .response = &response});
    if (curl == NULL)
        return PAWL_E_NO_MEMORY;
    const CURLcode code = request_perform(curl, fetch, &status);
    curl_easy_cleanup(curl);
    const enum pawl_error error =
        code == CURLE_OK
            ? response_read(fetch, status, buffer_bytes(&response), arena, map_out, diag)
            : diag_fail(diag, PAWL_E_NOT_READY, "cannot fetch %s: %s", fetch->url,
                        code == CURLE_WRITE_ERROR ? "the response is larger than 1 MiB"
                                                  : curl_easy_strerror(code));
    buffer_done(&response);
    return error;
}
