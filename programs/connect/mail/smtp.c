#include "programs/connect/mail/smtp.h"
#include "programs/common/transfer/url.h"
#include "programs/connect/call/outage.h"

#include <ctype.h>
#include <curl/curl.h>
#include <stdlib.h>

#include "programs/common/transfer/transfer.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/stream/stream.h"
#include "proto/base/utf8.h"

enum {
    CONNECT_MS = 30 * 1000,       /* includes the greeting and the login */
    UNLIMITED_MS = 5 * 60 * 1000, /* for a task without a timeout */
    REPLY_BYTES_MAX = 4096,
    CONCURRENT_LOGINS_MAX = 3,
};

/* What the next reply refers to. */
enum stage { STAGE_SESSION, STAGE_LOGIN, STAGE_SENDER, STAGE_RECIPIENT, STAGE_MESSAGE, STAGE_OVER };

struct session {
    struct call *call;
    struct submission *submission;
    enum stage stage;
    size_t answered_count;     /* of the addresses */
    size_t sent_bytes;         /* of the content */
    struct buffer lines;       /* of the reply that is being received */
    struct smtp_reply refusal; /* the last reply, if it was negative */
    const char *refused;       /* what that reply refers to */
    bool is_accepted;
    const char *mechanisms;
    bool has_tried_login;
    uintptr_t slot[2]; /* the key of `lock` */
    struct kept_lock lock;
    bool has_slot;
    char trouble[CURL_ERROR_SIZE];
};

static bool is_sent(const struct session *session)
{
    return session->sent_bytes > 0 &&
           session->sent_bytes == stream_size(session->submission->content);
}

/* Few sessions log in concurrently, so that a burst of steps with a stale password does not lock
 * the account. Returns false if the session must not log in. */
static bool slot_take(struct session *session)
{
    static _Atomic unsigned count;
    const struct login *login = session->submission->account->login;
    session->slot[0] = (uintptr_t)login;
    session->slot[1] = count++ % CONCURRENT_LOGINS_MAX;
    session->has_slot = kept_lock(session->call, bytes_of(session->slot, sizeof session->slot),
                                  &session->lock) == PAWL_OK;
    return session->has_slot && login_admit(login, session->call);
}

static void slot_release(struct session *session)
{
    if (session->has_slot)
        kept_unlock(session->call->connector, &session->lock);
    session->has_slot = false;
}

/* ---- libcurl's callbacks ---- */

/* libcurl reports only the last reply's code, so the session follows the commands itself. */
static int command_note(CURL *curl, curl_infotype type, char *data, size_t size, void *user)
{
    static const char *const verbs[] = {[STAGE_LOGIN] = "AUTH ",
                                        [STAGE_SENDER] = "MAIL ",
                                        [STAGE_RECIPIENT] = "RCPT ",
                                        [STAGE_MESSAGE] = "DATA\r",
                                        [STAGE_OVER] = "QUIT\r"};
    struct session *session = user;
    (void)curl;
    for (enum stage stage = STAGE_LOGIN; stage <= STAGE_OVER && type == CURLINFO_HEADER_OUT;
         stage++)
        if (bytes_have_prefix(bytes_of(data, size), bytes_string(verbs[stage])))
            session->stage = stage;
    session->has_tried_login |= session->stage == STAGE_LOGIN;
    return 0;
}

static bool has_rejected_all_of_to(const struct submission *submission)
{
    for (size_t i = 0; i < submission->to_count; i++)
        if (submission->replies[i].code / 100 != 5)
            return false;
    return true;
}

/* Returns false to abandon the session. */
static bool reply_note(struct session *session, struct smtp_reply reply)
{
    static const char *const subjects[] = {[STAGE_SESSION] = "the connection",
                                           [STAGE_LOGIN] = "the login",
                                           [STAGE_SENDER] = "the sender",
                                           [STAGE_RECIPIENT] = "every recipient",
                                           [STAGE_MESSAGE] = "the message"};
    struct submission *submission = session->submission;
    session->refusal = reply.code >= 400 && reply.code < 600 ? reply : (struct smtp_reply){0};
    session->refused = subjects[session->stage];
    session->is_accepted |= is_sent(session) && reply.code / 100 == 2;
    if (is_sent(session) && (session->is_accepted || session->refusal.code != 0))
        effect_answer(&session->call->effect,
                      session->is_accepted ? PAWL_EFFECT_DONE : PAWL_EFFECT_NONE);
    if (reply.code / 100 == 2)
        slot_release(session);
    if (session->stage == STAGE_SESSION && reply.code == 250 && submission->account->user != NULL)
        return slot_take(session); /* AUTH can follow the reply to EHLO */
    if (session->stage != STAGE_RECIPIENT || session->answered_count == submission->address_count)
        return true;
    const size_t index = session->answered_count++;
    submission->replies[index] = reply;
    if (reply.code / 100 == 4 || submission->address_count == 1)
        session->refused = submission->addresses[index];
    if (reply.code / 100 != 5 || session->answered_count == submission->address_count)
        return reply.code / 100 != 4;

    if (session->answered_count == submission->to_count && has_rejected_all_of_to(submission)) {
        session->refused = index == 0 ? submission->addresses[0] : "every address in 'to'";
        return false;
    }
    session->refusal.code = 0; /* the other addresses decide */
    return true;
}

static size_t line_take(char *data, size_t size, size_t count, void *user)
{
    struct session *session = user;
    char start[5] = ""; /* the code, and '-' if the reply continues */
    size_t length = count;
    (void)size; /* 1 */
    while (length > 0 && isspace((uint8_t)data[length - 1]))
        length--;
    memcpy(start, data, length < sizeof start - 1 ? length : sizeof start - 1);
    if (session->stage == STAGE_OVER || strspn(start, "0123456789") != 3)
        return count;
    if (session->lines.size < REPLY_BYTES_MAX) {
        buffer_append(&session->lines, " ", session->lines.size > 0);
        utf8_repair(bytes_of(data, length), &session->lines);
    }
    if (start[3] == '-')
        return count;
    const struct smtp_reply reply = {(unsigned)strtoul(start, NULL, 10),
                                     call_quote(session->call, buffer_bytes(&session->lines))};
    session->lines.size = 0;
    if (reply_note(session, reply))
        return count;
    session->stage = STAGE_OVER;
    return 0;
}

static size_t content_give(char *data, size_t size, size_t count, void *user)
{
    struct session *session = user;
    size_t given;
    if (call_is_cancelled(session->call) ||
        !stream_read(session->submission->content, data, size * count, &given))
        return CURL_READFUNC_ABORT;
    session->sent_bytes += given;
    if (given > 0 && is_sent(session)) /* a server discards an incomplete message */
        effect_send(&session->call->effect);
    return given;
}

/* libcurl blocks while it waits for the final reply, even with its multi interface, but it calls
 * this function every second. */
static int progress_check(void *user, curl_off_t to_receive, curl_off_t received,
                          curl_off_t to_send, curl_off_t sent)
{
    struct session *session = user;
    (void)to_receive, (void)received, (void)to_send, (void)sent;
    return session->stage == STAGE_OVER || call_is_cancelled(session->call);
}

/* ---- a session ---- */

static void options_set(CURL *curl, struct session *session, struct curl_slist *recipients)
{
    const struct submission *submission = session->submission;
    curl_easy_setopt(curl, CURLOPT_URL, submission->account->url);
    curl_easy_setopt(curl, CURLOPT_USE_SSL,
                     (long)(submission->account->has_tls ? CURLUSESSL_ALL : CURLUSESSL_NONE));
    curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, (long)(submission->content == NULL));
    curl_easy_setopt(curl, CURLOPT_LOGIN_OPTIONS, session->mechanisms);
    curl_easy_setopt(curl, CURLOPT_MAIL_FROM, submission->account->from.address);
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT, recipients);
#if CURL_AT_LEAST_VERSION(8, 2, 0)
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT_ALLOWFAILS, 1L);
#else
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT_ALLLOWFAILS, 1L);
#endif
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(
        curl, CURLOPT_INFILESIZE_LARGE,
        (curl_off_t)(submission->content != NULL ? stream_size(submission->content) : 0));
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, content_give);
    curl_easy_setopt(curl, CURLOPT_READDATA, session);
    curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, line_take);
    curl_easy_setopt(curl, CURLOPT_HEADERDATA, session);
    curl_easy_setopt(curl, CURLOPT_DEBUGFUNCTION, command_note);
    curl_easy_setopt(curl, CURLOPT_DEBUGDATA, session);
    curl_easy_setopt(curl, CURLOPT_VERBOSE, 1L);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, progress_check);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, session);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
}

static CURLcode session_run(struct session *session, struct curl_slist *recipients)
{
    curl_socket_t connection = CURL_SOCKET_BAD;
    const struct submission *submission = session->submission;
    const struct pawl_task *task = session->call->task;
    CURL *curl = transfer_new(&(struct transfer_options){
        .protocols = "smtp,smtps",
        .is_direct = true,
        .timeout_ms = task == NULL || pawl_task_deadline_ms(task) == 0 ? UNLIMITED_MS : 0,
        .connect_ms = CONNECT_MS,
        .user = submission->account->user,
        .password = submission->token == NULL ? submission->password : NULL,
        .bearer = submission->token,
        .problem = session->trouble});
    if (curl == NULL)
        return CURLE_OUT_OF_MEMORY;
    options_set(curl, session, recipients);
    const CURLcode code = curl_easy_perform(curl);
    struct url url;
    if (transfer_has_not_connected(curl, code) &&
        url_parse(&session->call->arena, NULL, submission->account->url, &url))
        outage_note(session->call, url.ascii_host, url.port, true);
    session->stage = STAGE_OVER;
    /* The clean-up sends QUIT, and must not wait for the reply. */
    if (curl_easy_getinfo(curl, CURLINFO_ACTIVESOCKET, &connection) == CURLE_OK &&
        connection != CURL_SOCKET_BAD)
        (void)shutdown(connection, SHUT_RD);
    curl_easy_cleanup(curl);
    return code;
}

/* libcurl tries only one of the mechanisms that a server offers, and prefers Kerberos, which
 * ignores the password. A group is tried only if the server offers none of the earlier ones. */
static CURLcode mechanisms_try(struct session *session, struct curl_slist *recipients)
{
    const char *const *groups =
        session->submission->token != NULL
            ? NAMES("AUTH=XOAUTH2")
            : NAMES("AUTH=PLAIN;AUTH=LOGIN", "AUTH=DIGEST-MD5;AUTH=CRAM-MD5;AUTH=NTLM", "AUTH=*");
    CURLcode code = CURLE_LOGIN_DENIED;
    for (; *groups != NULL && code == CURLE_LOGIN_DENIED && !session->has_tried_login; groups++) {
        slot_release(session);
        session->mechanisms = *groups;
        session->stage = STAGE_SESSION;
        code = session_run(session, recipients);
    }
    return code;
}

static enum pawl_error failure_note(const struct session *session, CURLcode code)
{
    struct call *call = session->call;
    const char *url = session->submission->account->url;
    const char *why = transfer_failure(code, session->trouble);
    const unsigned status = session->refusal.code;
    TRY(streams_check(call));
    if (status != 0) {
        (void)call_fail(call, status >= 530 && status <= 535 ? "authentication" : "communication",
                        "%s %s %s (%s); no mail was sent", url,
                        status >= 500 ? "rejected" : "deferred", session->refused,
                        session->refusal.text);
        call->problem.status = status;
        call->problem.is_final = status >= 500;
        return PAWL_E_EXPRESSION;
    }
    if (call_is_cancelled(call))
        return PAWL_E_CANCELLED;
    if (code == CURLE_LOGIN_DENIED && !session->has_tried_login)
        why = "the server offers no login mechanism for these credentials";
    if (code == CURLE_USE_SSL_FAILED && session->submission->account->user == NULL)
        why = "the server offers no STARTTLS (for a local relay, set 'tls: false')";
    if (!is_sent(session))
        return call_fail(call, "communication", "%s: %s; no mail was sent", url, why);
    return call_fail(call, "communication",
                     "the message was sent to %s, but no reply arrived (%s); it may be delivered",
                     url, why);
}

enum pawl_error smtp_submit(struct call *call, struct submission *submission)
{
    struct session session = {.call = call, .submission = submission};
    struct curl_slist *recipients = NULL;
    for (size_t i = 0; i < submission->address_count; i++) {
        struct curl_slist *longer = curl_slist_append(recipients, submission->addresses[i]);
        if (longer == NULL) {
            curl_slist_free_all(recipients);
            return PAWL_E_NO_MEMORY;
        }
        recipients = longer;
    }
    const CURLcode code = mechanisms_try(&session, recipients);
    curl_slist_free_all(recipients);
    buffer_done(&session.lines);
    const bool has_succeeded = submission->content != NULL ? session.is_accepted : code == CURLE_OK;
    const enum pawl_error error = has_succeeded ? PAWL_OK : failure_note(&session, code);
    if ((code == CURLE_LOGIN_DENIED || code == CURLE_AUTH_ERROR) &&
        session.refusal.code / 100 != 4 && submission->account->user != NULL)
        login_reject(submission->account->login, call, submission->password);
    slot_release(&session);
    call->has_succeeded = session.is_accepted;
    return error;
}
