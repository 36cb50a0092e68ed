#include "programs/connect/mail/mail.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "programs/connect/http/kept.h"
#include "programs/connect/http/oauth.h"
#include "programs/connect/mail/attachment.h"
#include "programs/connect/mail/smtp.h"
#include "programs/connect/mail/table.h"
#include "proto/text/base64.h"
#include "runtime/clock.h"

enum { HEADER_BYTES_MAX = 2000, ID_HASH_BYTES = 16, ID_BYTES = 300 };
enum { SMTP_MAILBOX_NOT_ALLOWED = 553 };

/* The recipients whose address a credential can have, but SMTP cannot carry. They are rejected like
 * those that a server does not know, so that one person's address does not stop a group's mail. */
struct omissions {
    struct omission {
        const char *key, *problem;
        struct bytes address;
    } at[RECIPIENTS_MAX];
    size_t count;
};

/* ---- arguments ---- */

static enum pawl_error keys_check(struct call *call)
{
    static const char *const keys[] = {"to",   "cc",   "bcc",   "replyTo",     "subject",
                                       "text", "html", "table", "attachments", NULL};
    struct bytes name, value;
    for (struct value_cursor members = members_of(call->arguments);
         member_next(&members, &name, &value);) {
        const char *const *key = keys;
        while (*key != NULL && !bytes_equal(name, bytes_string(*key)))
            key++;
        if (*key == NULL)
            return call_refuse(call, "configuration",
                               "unknown argument '%s'; a mail has to, cc, bcc, replyTo, subject, "
                               "text, html, table and attachments",
                               call_quote(call, name));
    }
    return PAWL_OK;
}

static enum pawl_error address_refuse(struct call *call, const char *key, struct bytes text,
                                      const char *problem)
{
    return call_refuse(call, "configuration", "\"%s\" in '%s' %s", call_quote(call, text), key,
                       problem);
}

/* Without `omitted`, every address must be usable. */
static enum pawl_error recipient_add(struct call *call, const char *key, struct bytes value,
                                     struct mailboxes *list, struct omissions *omitted)
{
    struct bytes text;
    struct mailbox mailbox;
    if (!value_string(value, &text) || text.size > HEADER_BYTES_MAX)
        return call_refuse(call, "configuration", "'%s' must be an address or a list of addresses",
                           key);
    if (text.size == 0 && strcmp(key, "to") != 0)
        return PAWL_OK;
    if (list->count + (omitted != NULL ? omitted->count : 0) == RECIPIENTS_MAX)
        return call_refuse(call, "configuration", "a mail can have at most %d recipients",
                           RECIPIENTS_MAX);

    const char *problem = mailbox_parse(text, &call->arena, &mailbox);
    if (problem == NULL)
        list->at[list->count++] = mailbox;
    else if (omitted != NULL && mailbox.unusable.size > 0)
        omitted->at[omitted->count++] = (struct omission){key, problem, mailbox.unusable};
    else
        return address_refuse(call, key, text, problem);
    return PAWL_OK;
}

static bool is_absent(struct bytes value)
{
    return value.size == 0 || value_kind_of(value) == VALUE_NULL;
}

static enum pawl_error recipients_read(struct call *call, const char *key, struct mailboxes *list,
                                       struct omissions *omitted)
{
    struct bytes value = value_member(call->arguments, key);
    if (is_absent(value))
        return PAWL_OK;
    if (value_kind_of(value) != VALUE_ARRAY)
        return recipient_add(call, key, value, list, omitted);
    for (struct value_cursor elements = elements_of(value); element_next(&elements, &value);)
        TRY(recipient_add(call, key, value, list, omitted));
    return PAWL_OK;
}

static enum pawl_error string_read(struct call *call, const char *key, struct bytes *text_out)
{
    const struct bytes value = value_member(call->arguments, key);
    return is_absent(value) || value_string(value, text_out)
               ? PAWL_OK
               : call_refuse(call, "configuration", "'%s' must be a string", key);
}

static struct bytes without_final_breaks(struct bytes text)
{
    while (text.size > 0 && (text.data[text.size - 1] == '\n' || text.data[text.size - 1] == '\r'))
        text.size--;
    return text;
}

static enum pawl_error message_read(struct call *call, struct message *message,
                                    struct omissions *omitted)
{
    TRY(keys_check(call));
    TRY(recipients_read(call, "to", &message->recipients, omitted));
    message->to_count = message->recipients.count;
    TRY(recipients_read(call, "cc", &message->recipients, omitted));
    message->cc_count = message->recipients.count - message->to_count;
    TRY(recipients_read(call, "bcc", &message->recipients, omitted));
    TRY(recipients_read(call, "replyTo", &message->reply_to, NULL));
    TRY(string_read(call, "subject", &message->subject));
    message->subject = without_final_breaks(message->subject); /* a YAML block ends in one */
    TRY(string_read(call, "text", &message->text));
    TRY(string_read(call, "html", &message->html));
    TRY(mail_table_add(call, message));
    /* A `to` that is present but empty comes from missing data. */
    const bool has_no_addressee =
        message->to_count == 0 &&
        (message->recipients.count == 0 || value_member(call->arguments, "to").size > 0);
    if (has_no_addressee && omitted->count > 0)
        return address_refuse(call, omitted->at[0].key, omitted->at[0].address,
                              omitted->at[0].problem);
    if (has_no_addressee)
        return call_refuse(call, "configuration", "a mail needs an address in 'to'");
    if (message->subject.data == NULL)
        return call_refuse(call, "configuration", "a mail needs a 'subject'");
    if (message->subject.size > HEADER_BYTES_MAX)
        return call_refuse(call, "configuration", "'subject' can have at most %d bytes",
                           HEADER_BYTES_MAX);
    if (has_control_character(message->subject))
        return call_refuse(call, "configuration",
                           "'subject' has a line break or another control character");
    if (message->text.data == NULL && message->html.data == NULL)
        return call_refuse(call, "configuration", "a mail needs 'text', 'html' or both");
    return PAWL_OK;
}

/* ---- the submission ---- */

/* Every attempt of a step has the same ID, by which a mailbox can drop a duplicate. */
static void id_write(const struct call *call, const struct mailbox *from, char id[ID_BYTES])
{
    const char *key = pawl_task_idempotency_key(call->task);
    uint8_t hash[crypto_hash_sha256_BYTES];
    char digits[2 * ID_HASH_BYTES + 1];
    crypto_hash_sha256(hash, (const uint8_t *)key, strlen(key));
    snprintf(id, ID_BYTES, "<%s%s>", sodium_bin2hex(digits, sizeof digits, hash, ID_HASH_BYTES),
             strchr(from->address, '@'));
}

static enum pawl_error base64_mask(struct call *call, struct bytes text)
{
    const struct bytes digits = text.data != NULL ? base64_text(text, &call->arena) : text;
    return digits.data != NULL ? masks_add(&call->masks, &call->arena, digits) : PAWL_E_NO_MEMORY;
}

/* Reads the password, and masks it also as AUTH PLAIN and AUTH LOGIN send it. */
static enum pawl_error password_read(struct call *call, struct submission *submission)
{
    const struct mail_account *account = submission->account;
    struct pawl_diag diag = {0};
    struct buffer plain = {0};
    if (account->user == NULL)
        return PAWL_OK;
    if (secret_source_read(&account->password, &call->arena, &submission->password, &diag) !=
        PAWL_OK) {
        (void)call_fail(call, "configuration", "%s", diag.text);
        login_reject(account->login, call, NULL);
        return PAWL_E_EXPRESSION;
    }
    const struct bytes password = bytes_string(submission->password);
    buffer_append(&plain, "", 1);
    buffer_append(&plain, account->user, strlen(account->user) + 1);
    buffer_append(&plain, password.data, password.size);
    TRY(base64_mask(call, arena_take(&call->arena, &plain)));
    TRY(base64_mask(call, password));
    return masks_add(&call->masks, &call->arena, password);
}

static struct bytes policy_of(struct call *call, const struct submission *submission)
{
    const struct mail_account *account = submission->account;
    struct buffer policy = {0};
    pack_map(&policy, 4);
    pack_pair_string(&policy, "authority", bytes_string(account->oauth.url));
    pack_pair_string(&policy, "scopes", bytes_string(account->oauth.scope));
    pack_text(&policy, "endpoints");
    pack_map(&policy, 1);
    pack_pair_string(&policy, "token", bytes_string(account->oauth.url));
    pack_text(&policy, "client");
    pack_map(&policy, 2);
    pack_pair_string(&policy, "id", bytes_string(account->oauth.client_id));
    pack_pair_string(&policy, "secret", bytes_string(submission->password));
    return arena_take(&call->arena, &policy);
}

/* Gets an access token, and masks it also as AUTH XOAUTH2 sends it. */
static enum pawl_error token_get(struct call *call, struct submission *submission)
{
    struct access_token token;
    char *sent;
    call->is_resource = true;
    enum pawl_error error = oauth_token_get(call, policy_of(call, submission), false, &token);
    const uint32_t status = call->problem.status;
    if (error != PAWL_OK && status >= 400 && status <= 404)
        login_reject(submission->account->login, call, submission->password);
    TRY(error);
    submission->token = (const char *)token.text.data;
    TRY(masks_add(&call->masks, &call->arena, token.text));
    if (asprintf(&sent, "user=%s\1auth=Bearer %s\1\1", submission->account->user,
                 submission->token) < 0)
        return PAWL_E_NO_MEMORY;
    error = base64_mask(call, bytes_string(sent));
    free(sent);
    return error;
}

static enum pawl_error submit(struct call *call, struct submission *submission)
{
    if (!login_admit(submission->account->login, call))
        return PAWL_E_NOT_READY;
    TRY(password_read(call, submission));
    if (submission->account->oauth.url != NULL)
        TRY(token_get(call, submission));
    const enum pawl_error error = smtp_submit(call, submission);
    if (call->is_returned && submission->token != NULL)
        kept_drop(call->connector, bytes_string(submission->token));
    return error;
}

/* Servers defer or block a client that has failed repeatedly, so only a login ends a rejection. */
static enum pawl_error login_probe(struct call *call, void *account)
{
    struct submission submission = {.account = account};
    struct login *login = submission.account->login;
    const enum pawl_error error = submit(call, &submission);
    pthread_mutex_lock(&call->connector->mutex);
    const bool was_rejected = login->rejection_count > 0;
    pthread_mutex_unlock(&call->connector->mutex);
    if (error != PAWL_OK && was_rejected && !call->is_returned && !call_is_cancelled(call))
        login_reject(login, call, submission.password);
    return error;
}

void mail_login_init(struct mail_account *account, const char *type, struct login *login)
{
    account->login = login;
    if (account->user != NULL)
        *login = (struct login){
            .type = type, .secret = &account->password, .probe = login_probe, .user = account};
}

static void address_add(struct submission *submission, const char *address)
{
    for (size_t i = 0; i < submission->address_count; i++)
        if (strcmp(submission->addresses[i], address) == 0)
            return;
    submission->addresses[submission->address_count++] = address;
}

static void rejection_pack(struct bytes address, struct smtp_reply reply, struct buffer *out)
{
    pack_map(out, 3);
    pack_pair_string(out, "address", address);
    pack_pair_unsigned(out, "status", reply.code);
    pack_pair_string(out, "reply", bytes_string(reply.text));
}

static void result_pack(const char *id, const struct submission *submission,
                        const struct omissions *omitted, struct buffer *out)
{
    const struct smtp_reply *replies = submission->replies;
    uint32_t accepted = 0;
    for (size_t i = 0; i < submission->address_count; i++)
        accepted += replies[i].code / 100 == 2;
    pack_map(out, 3);
    pack_pair_string(out, "messageId", bytes_string(id));
    pack_text(out, "accepted");
    pack_array(out, accepted);
    for (size_t i = 0; i < submission->address_count; i++)
        if (replies[i].code / 100 == 2)
            pack_text(out, submission->addresses[i]);
    pack_text(out, "rejected");
    pack_array(out, (uint32_t)(submission->address_count + omitted->count) - accepted);
    for (size_t i = 0; i < submission->address_count; i++)
        if (replies[i].code / 100 != 2)
            rejection_pack(bytes_string(submission->addresses[i]), replies[i], out);
    for (size_t i = 0; i < omitted->count; i++)
        rejection_pack(omitted->at[i].address,
                       (struct smtp_reply){SMTP_MAILBOX_NOT_ALLOWED,
                                           "553 The connector cannot send to this address"},
                       out);
}

enum pawl_error mail_run(struct call *call, const struct mail_account *account,
                         struct buffer *output)
{
    char id[ID_BYTES];
    struct message message = {
        .id = id, .date = (time_t)(clock_wall_us() / 1000000), .from = account->from};
    struct submission submission = {.account = account};
    struct omissions omitted = {0};
    TRY(message_read(call, &message, &omitted));
    id_write(call, &account->from, id);
    for (size_t i = 0; i < message.recipients.count; i++) {
        address_add(&submission, message.recipients.at[i].address);
        if (i < message.to_count)
            submission.to_count = submission.address_count;
    }
    TRY(message_stream(call, &message, &submission.content));
    TRY(submit(call, &submission));

    for (const struct omission *at = omitted.at; at < omitted.at + omitted.count; at++)
        call_warn(call, "\"%s\" in '%s' got no mail, because it %s", call_quote(call, at->address),
                  at->key, at->problem);
    result_pack(id, &submission, &omitted, output);
    return PAWL_OK;
}
