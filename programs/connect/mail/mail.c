#include "programs/connect/mail/mail.h"

#include <sodium.h>
#include <stdio.h>

#include "programs/connect/call/values.h"
#include "programs/connect/mail/smtp.h"
#include "runtime/clock.h"

enum { HEADER_BYTES_MAX = 2000, ID_HASH_BYTES = 16, ID_BYTES = 300 };

/* ---- arguments ---- */

static enum pawl_error keys_check(struct call *call)
{
    static const char *const keys[] = {"to", "cc", "subject", "text", "html", NULL};
    struct bytes name, value;
    for (struct value_cursor members = members_of(call->arguments);
         member_next(&members, &name, &value);) {
        const char *const *key = keys;
        while (*key != NULL && !bytes_equal(name, bytes_string(*key)))
            key++;
        if (*key == NULL)
            return call_refuse(call, "configuration",
                               "unknown argument '%s'; a mail has to, cc, subject, text and html",
                               call_quote(call, name));
    }
    return PAWL_OK;
}

static enum pawl_error recipient_add(struct call *call, const char *key, struct bytes value,
                                     struct message *message)
{
    struct bytes text;
    if (!value_string(value, &text) || text.size > HEADER_BYTES_MAX)
        return call_refuse(call, "configuration", "'%s' must be an address or a list of addresses",
                           key);
    if (message->recipient_count == RECIPIENTS_MAX)
        return call_refuse(call, "configuration", "a mail can have at most %d recipients",
                           RECIPIENTS_MAX);
    const char *problem =
        mailbox_parse(text, &call->arena, &message->recipients[message->recipient_count++]);
    return problem == NULL ? PAWL_OK
                           : call_refuse(call, "configuration", "\"%s\" in '%s' %s",
                                         call_quote(call, text), key, problem);
}

static bool is_absent(struct bytes value)
{
    return value.size == 0 || value_kind_of(value) == VALUE_NULL;
}

static enum pawl_error recipients_read(struct call *call, const char *key, struct message *message)
{
    struct bytes value = member_of(call->arguments, key);
    if (is_absent(value))
        return PAWL_OK;
    if (value_kind_of(value) != VALUE_ARRAY)
        return recipient_add(call, key, value, message);
    for (struct value_cursor elements = elements_of(value); element_next(&elements, &value);)
        TRY(recipient_add(call, key, value, message));
    return PAWL_OK;
}

static enum pawl_error string_read(struct call *call, const char *key, struct bytes *text_out)
{
    const struct bytes value = member_of(call->arguments, key);
    return is_absent(value) || value_string(value, text_out)
               ? PAWL_OK
               : call_refuse(call, "configuration", "'%s' must be a string", key);
}

static enum pawl_error message_read(struct call *call, struct message *message)
{
    TRY(keys_check(call));
    TRY(recipients_read(call, "to", message));
    message->to_count = message->recipient_count;
    TRY(recipients_read(call, "cc", message));
    TRY(string_read(call, "subject", &message->subject));
    TRY(string_read(call, "text", &message->text));
    TRY(string_read(call, "html", &message->html));
    if (message->to_count == 0)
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
    const size_t size = sodium_base64_ENCODED_LEN(text.size, sodium_base64_VARIANT_ORIGINAL);
    char *digits = text.data != NULL ? arena_alloc(&call->arena, size) : NULL;
    if (digits == NULL)
        return PAWL_E_NO_MEMORY;
    sodium_bin2base64(digits, size, text.data, text.size, sodium_base64_VARIANT_ORIGINAL);
    return masks_add(&call->masks, &call->arena, bytes_string(digits));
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
        PAWL_OK)
        return call_fail(call, "configuration", "%s has no password: %s; no mail was sent",
                         pawl_task_type(call->task), diag.text);
    const struct bytes password = bytes_string(submission->password);
    buffer_append(&plain, "", 1);
    buffer_append(&plain, account->user, strlen(account->user) + 1);
    buffer_append(&plain, password.data, password.size);
    TRY(base64_mask(call, arena_take(&call->arena, &plain)));
    TRY(base64_mask(call, password));
    return masks_add(&call->masks, &call->arena, password);
}

static void address_add(struct submission *submission, const char *address)
{
    for (size_t i = 0; i < submission->address_count; i++)
        if (strcmp(submission->addresses[i], address) == 0)
            return;
    submission->addresses[submission->address_count++] = address;
}

static void result_pack(const char *id, const struct submission *submission, struct buffer *out)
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
    pack_array(out, (uint32_t)submission->address_count - accepted);
    for (size_t i = 0; i < submission->address_count; i++) {
        if (replies[i].code / 100 == 2)
            continue;
        pack_map(out, 3);
        pack_pair_string(out, "address", bytes_string(submission->addresses[i]));
        pack_pair_unsigned(out, "status", replies[i].code);
        pack_pair_string(out, "reply", bytes_string(replies[i].text));
    }
}

enum pawl_error mail_run(struct call *call, const struct mail_account *account,
                         struct buffer *output)
{
    char id[ID_BYTES];
    struct message message = {
        .id = id, .date = (time_t)(clock_wall_us() / 1000000), .from = account->from};
    struct submission submission = {.account = account};
    struct buffer content = {0};
    TRY(message_read(call, &message));
    TRY(password_read(call, &submission));
    id_write(call, &account->from, id);
    for (size_t i = 0; i < message.recipient_count; i++)
        address_add(&submission, message.recipients[i].address);
    message_write(&message, &content);
    submission.content = arena_take(&call->arena, &content);
    if (submission.content.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(smtp_submit(call, &submission));
    result_pack(id, &submission, output);
    return PAWL_OK;
}
