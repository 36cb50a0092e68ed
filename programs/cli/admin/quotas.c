/* pawl quota ... */
#include <stdio.h>

#include "programs/cli/admin/commands.h"
#include "programs/cli/admin/credential.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/settings.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

enum { TEXT_BYTES = 64 };

typedef unsigned long long ull;

/* ---- what there is ---- */

/* 0: null. */
static ull number_at(struct bytes quota, const char *key)
{
    return (ull)value_member_integer(quota, key);
}

static void count_write(uint64_t count, char text_out[SIZE_TEXT_BYTES])
{
    snprintf(text_out, SIZE_TEXT_BYTES, "%llu", (ull)count);
}

/* "3 of 100", or "3" alone. */
static void use_pack(struct buffer *out, struct bytes quota, const char *key, const char *most_key,
                     void (*write)(uint64_t number, char text_out[SIZE_TEXT_BYTES]))
{
    char used[SIZE_TEXT_BYTES], most[SIZE_TEXT_BYTES] = "", text[TEXT_BYTES];
    write(number_at(quota, key), used);
    if (number_at(quota, most_key) > 0)
        write(number_at(quota, most_key), most);
    snprintf(text, sizeof text, "%s%s%s%s",
             value_map_is_true(quota, BYTES_LITERAL("isCounted")) ? "" : "at least ", used,
             most[0] != '\0' ? " of " : "", most);
    pack_pair_string(out, key, bytes_string(text));
}

static void line_pack(struct bytes quota, struct buffer *out)
{
    char starts[TEXT_BYTES] = "any", payload[SIZE_TEXT_BYTES] = "any";
    char events[TEXT_BYTES], dedup[TEXT_BYTES], used[SIZE_TEXT_BYTES], budget[SIZE_TEXT_BYTES];
    size_write(number_at(quota, "eventBytes"), used);
    size_write(number_at(quota, "eventBytesMax"), budget);
    snprintf(events, sizeof events, "%s of %s", used, budget);
    snprintf(dedup, sizeof dedup, "%g s", (double)number_at(quota, "dedupMs") / 1000);
    if (number_at(quota, "startsMax") > 0)
        snprintf(starts, sizeof starts, "%llu per %g s, burst %llu", number_at(quota, "startsMax"),
                 (double)number_at(quota, "startsMs") / 1000, number_at(quota, "burst"));
    if (number_at(quota, "payloadBytesMax") > 0)
        size_write(number_at(quota, "payloadBytesMax"), payload);
    pack_map(out, 8);
    pack_pair_string(out, "namespace", value_map_string(quota, BYTES_LITERAL("namespace")));
    use_pack(out, quota, "open", "openMax", count_write);
    use_pack(out, quota, "storedBytes", "storedBytesMax", size_write);
    pack_pair_string(out, "starts", bytes_string(starts));
    pack_pair_string(out, "payload", bytes_string(payload));
    pack_pair_unsigned(out, "missed", number_at(quota, "missed"));
    pack_pair_string(out, "events", bytes_string(events));
    pack_pair_string(out, "dedup", bytes_string(dedup));
}

static struct node_elements quotas_of(struct bytes answer)
{
    return node_elements_of(value_map_part(answer, BYTES_LITERAL("quotas")));
}

static bool are_counted(struct bytes answer)
{
    struct node_elements quotas = quotas_of(answer);
    struct bytes quota;
    while (node_element_next(&quotas, &quota))
        if (!value_map_is_true(quota, BYTES_LITERAL("isCounted")))
            return false;
    return true;
}

static void quotas_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"NAMESPACE", "namespace"}, {"OPEN", "open"},       {"STORED", "storedBytes"},
        {"STARTS", "starts"},       {"PAYLOAD", "payload"}, {"MISSED", "missed"},
        {"EVENTS", "events"},       {"DEDUP", "dedup"},     {0}};
    struct node_elements quotas = quotas_of(answer);
    struct buffer lines = {0};
    struct bytes quota;
    pack_array(&lines, quotas.left);
    while (node_element_next(&quotas, &quota))
        line_pack(quota, &lines);
    table_print(buffer_bytes(&lines), columns);
    buffer_done(&lines);
    if (!are_counted(answer))
        puts("(workflows started before the quota was set are still being counted)");
    if (value_map_is_true(answer, BYTES_LITERAL("areMore")))
        puts("(more results: select a namespace with -n)");
}

static enum exit_code all_show(struct session *session)
{
    return session_answered(
        session, pawl_quotas(session->pawl, NULL, &session->answer, &session->diag), quotas_print);
}

static enum pawl_error own_ask(struct session *session)
{
    pawl_answer_free(session->answer);
    session->answer = NULL;
    return pawl_quotas(session->pawl, pawl_namespace(session->pawl), &session->answer,
                       &session->diag);
}

static enum exit_code own_show(struct session *session)
{
    const enum pawl_error error = own_ask(session);
    if (error != PAWL_OK || quotas_of(session_value(session)).left > 0)
        return session_answered(session, error, quotas_print);
    (void)diag_fail(&session->diag, PAWL_E_NOT_FOUND, "the namespace has no quota");
    return session_missed(session);
}

static void event_usages_print(struct bytes answer)
{
    static const struct column columns[] = {{"NAMESPACE", "namespace"},
                                            {"EVENTS", "count"},
                                            {"USED", "used"},
                                            {"BUDGET", "budget"},
                                            {0}};
    struct node_elements usages = node_elements_of(value_map_part(answer, BYTES_LITERAL("events")));
    struct buffer lines = {0};
    struct bytes usage;
    pack_array(&lines, usages.left);
    while (node_element_next(&usages, &usage)) {
        char used[SIZE_TEXT_BYTES], budget[SIZE_TEXT_BYTES];
        size_write(number_at(usage, "usedBytes"), used);
        size_write(number_at(usage, "budgetBytes"), budget);
        pack_map(&lines, 4);
        pack_pair_string(&lines, "namespace", value_map_string(usage, BYTES_LITERAL("namespace")));
        pack_pair_unsigned(&lines, "count", number_at(usage, "count"));
        pack_pair_string(&lines, "used", bytes_string(used));
        pack_pair_string(&lines, "budget", bytes_string(budget));
    }
    table_print(buffer_bytes(&lines), columns);
    buffer_done(&lines);
    if (value_map_is_true(answer, BYTES_LITERAL("areMore")))
        puts("(more results: select a namespace with -n)");
}

static enum exit_code event_usages_show(struct session *session)
{
    const enum pawl_error error =
        pawl_quotas(session->pawl, NULL, &session->answer, &session->diag);
    return session_answered(session, error, event_usages_print);
}

/* ---- what is to be ---- */

static enum pawl_error change(struct session *session, const char *json)
{
    const struct pawl_quota quota = {.size = sizeof quota,
                                     .quota_json = json,
                                     .request_id = session->arguments->values[OPTION_REQUEST]};
    return pawl_quota(session->pawl, &quota, &session->answer, &session->diag);
}

/* Who sets a quota expects it to hold for his next command; only a large store takes longer. */
static enum exit_code counted_show(struct session *session)
{
    enum { TRIES = 50, TRY_MS = 200 };
    enum pawl_error error = own_ask(session);
    for (int i = 0; i < TRIES && error == PAWL_OK && !are_counted(session_value(session)); i++) {
        pause_ms(TRY_MS);
        error = own_ask(session);
    }
    if (error != PAWL_OK)
        return error_print_outcome(
            session->arguments, error, session_reason(session, error), session->diag.text,
            "the quota is set; pawl quota show prints the usage", "accepted");
    return session_answered(session, error, quotas_print);
}

/* Unlike size_write, this does not round. */
static void size_pack(struct buffer *out, const char *key, ull bytes, ull default_bytes)
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB"};
    if (bytes == 0 || bytes == default_bytes)
        return;

    size_t unit = 0;
    for (; bytes % 1024 == 0 && unit + 1 < sizeof units / sizeof units[0]; unit++)
        bytes /= 1024;

    char text[TEXT_BYTES];
    snprintf(text, sizeof text, "%llu%s", bytes, units[unit]);
    pack_pair_string(out, key, bytes_string(text));
}

/* Appends the settings that would set this quota again. */
static void settings_pack(struct bytes quota, struct buffer *out)
{
    const struct counted settings = counted_map(out);
    const ull starts = number_at(quota, "startsMax"), dedup_ms = number_at(quota, "dedupMs");
    char text[TEXT_BYTES];
    if (number_at(quota, "openMax") > 0)
        pack_pair_unsigned(out, "open", number_at(quota, "openMax"));

    snprintf(text, sizeof text, "%llu/%.15gs", starts, (double)number_at(quota, "startsMs") / 1000);
    if (starts > 0)
        pack_pair_string(out, "starts", bytes_string(text));
    if (number_at(quota, "burst") != starts)
        pack_pair_unsigned(out, "burst", number_at(quota, "burst"));

    size_pack(out, "stored", number_at(quota, "storedBytesMax"), 0);
    size_pack(out, "payload", number_at(quota, "payloadBytesMax"), 0);
    size_pack(out, "events", number_at(quota, "eventBytesMax"), EVENTS_KEPT_BYTES_MAX);

    snprintf(text, sizeof text, "%.15gs", (double)dedup_ms / 1000);
    if ((dedup_ms != 0 && dedup_ms != EVENT_ID_KEPT_MS) ||
        value_map_is_true(quota, BYTES_LITERAL("isDedupSet")))
        pack_pair_string(out, "dedup", bytes_string(text));
    counted_close(settings);
}

static enum pawl_error replace(struct session *session, struct bytes settings, const char *json)
{
    struct buffer before = {0};
    struct bytes old;
    const enum pawl_error read_error = own_ask(session);
    if (read_error == PAWL_OK) {
        struct node_elements quotas = quotas_of(session_value(session));
        if (node_element_next(&quotas, &old))
            settings_pack(old, &before);
    }
    session_answer_take(session, NULL);

    const enum pawl_error error = change(session, json);
    if (error == PAWL_OK)
        settings_removed_warn(read_error, buffer_bytes(&before), settings);
    buffer_done(&before);
    return error;
}

static enum exit_code own_set(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    struct buffer value = {0}, json = {0};
    enum pawl_error error = settings_read((const char *const *)arguments->words,
                                          arguments->word_count, &value, &session->diag);
    if (error == PAWL_OK) {
        json_write(buffer_bytes(&value), JSON_COMPACT, &json);
        buffer_append(&json, "", 1);
        error = json.is_failed ? PAWL_E_NO_MEMORY
                               : replace(session, buffer_bytes(&value), (const char *)json.data);
    }
    buffer_done(&json);
    buffer_done(&value);
    return error == PAWL_OK ? counted_show(session) : session_fail(session, error, NULL);
}

static void removed_print(struct bytes quota)
{
    text_print(stdout, value_map_string(quota, BYTES_LITERAL("namespace")));
    puts(" no longer has a quota");
}

static enum exit_code own_remove(struct session *session)
{
    return session_answered(session, change(session, NULL), removed_print);
}

/* ---- the commands ---- */

enum exit_code quota_set(const struct arguments *arguments)
{
    return with_session(arguments, own_set);
}

enum exit_code quota_ls(const struct arguments *arguments)
{
    return with_session(arguments, all_show);
}

enum exit_code quota_show(const struct arguments *arguments)
{
    return with_session(arguments, own_show);
}

enum exit_code event_usage(const struct arguments *arguments)
{
    return with_session(arguments, event_usages_show);
}

enum exit_code quota_rm(const struct arguments *arguments)
{
    return with_session(arguments, own_remove);
}
