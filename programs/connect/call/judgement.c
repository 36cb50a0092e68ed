#include "programs/connect/call/judgement.h"

#include "programs/connect/call/values.h"
#include "workflow/expression/expression.h"

enum { FUEL = 20 * 1000 * 1000, WORK_BYTES_MAX = 64 << 20, FAILED_ITEMS_MAX = 1000 };

/* Slack can have done a part of the work after any other error, such as internal_error, and when
 * it lists the errors of single items. */
const char judgement_of_slack[] =
    "select(.status < 300) | .body | objects | select(.ok == false) | { success: false } + "
    "if .errors then {} "
    "elif .error | IN(\"ratelimited\", \"rate_limited\") "
    "then { effect: \"none\", retryable: true } "
    "elif .error | IN(\"already_in_channel\", \"already_reacted\", \"already_pinned\", "
    "\"already_archived\", \"name_taken\", \"channel_not_found\", \"user_not_found\", "
    "\"message_not_found\", \"not_in_channel\", \"is_archived\", \"no_text\", "
    "\"invalid_arguments\", \"invalid_blocks\", \"not_authed\", \"invalid_auth\", "
    "\"token_expired\", \"token_revoked\", \"missing_scope\") then { effect: \"none\" } "
    "else {} end";

/* These are the throttling codes of botocore, in the places where the protocols of AWS put a code.
 * A code can have a namespace before it, and a URL or a party after it. */
const char judgement_of_aws[] =
    "first((.headers | .[\"X-Amzn-Query-Error\"], .[\"X-Amzn-Errortype\"]), "
    "(.body | objects | .__type, .code, .Code, "
    "((., .ErrorResponse, (.Response | objects | .Errors)) | objects | .Error | objects | .Code)) "
    "| strings | sub(\"[:;].*\"; \"\") | sub(\"^.*#\"; \"\") | "
    "if IN(\"TransactionInProgressException\", \"PriorRequestNotComplete\") "
    "then { effect: \"unknown\", retryable: true } "
    "elif IN(\"Throttling\", \"ThrottlingException\", \"ThrottledException\", "
    "\"RequestThrottledException\", \"TooManyRequestsException\", "
    "\"ProvisionedThroughputExceededException\", \"RequestLimitExceeded\", "
    "\"BandwidthLimitExceeded\", \"LimitExceededException\", \"RequestThrottled\", \"SlowDown\", "
    "\"EC2ThrottledException\") then { retryable: true } else empty end)";

struct tally {
    struct judgement by_status, total;
    size_t count;
    uint32_t failed[FAILED_ITEMS_MAX], failed_count;
    const char *mistake; /* NULL: none */
};

static bool effect_read(struct bytes value, enum pawl_effect *effect_out)
{
    static const char *const names[] = {[PAWL_EFFECT_NONE] = "none",
                                        [PAWL_EFFECT_UNKNOWN] = "unknown",
                                        [PAWL_EFFECT_DONE] = "done"};
    struct bytes text = {0};
    (void)value_string(value, &text);

    for (enum pawl_effect effect = PAWL_EFFECT_NONE; effect <= PAWL_EFFECT_DONE; effect++)
        if (bytes_equal(text, bytes_string(names[effect]))) {
            *effect_out = effect;
            return true;
        }
    return false;
}

/* Returns what is wrong with the member, or NULL. */
static const char *member_read(struct bytes name, struct bytes value, struct judgement *item)
{
    bool is_retryable;

    if (bytes_equal(name, KEY("success")))
        return value_boolean(value, &item->is_success) ? NULL : "'success' must be true or false";
    if (bytes_equal(name, KEY("effect")))
        return effect_read(value, &item->effect) ? NULL : "'effect' must be none, unknown or done";
    if (bytes_equal(name, KEY("renewLogin")))
        return value_boolean(value, &item->renews_login) ? NULL
                                                         : "'renewLogin' must be true or false";
    if (!bytes_equal(name, KEY("retryable")))
        return "an output can have only 'success', 'effect', 'retryable' and 'renewLogin'";
    if (!value_boolean(value, &is_retryable))
        return "'retryable' must be true or false";

    item->retry = is_retryable ? RETRY_BY_DEFAULT : RETRY_NEVER;
    return NULL;
}

/* Returns what is wrong with the output, or NULL. */
static const char *item_read(struct bytes output, struct judgement *item)
{
    struct value_cursor members = members_of(output);
    struct bytes name, value;
    const char *mistake = NULL;
    if (value_kind_of(output) != VALUE_MAP && value_kind_of(output) != VALUE_NULL)
        return "an output must be null, or an object such as { success: false }";

    /* Only a failure has an effect or a retry to state. */
    if (members.at != members.end) {
        item->is_stated = true;
        item->is_success = false;
    }
    if (value_map_is_true(output, KEY("renewLogin"))) /* like status 401 */
        item->effect = PAWL_EFFECT_NONE;
    while (mistake == NULL && member_next(&members, &name, &value))
        mistake = member_read(name, value, item);

    if (item->is_success) /* a retry of the batch would repeat this item */
        *item = (struct judgement){.is_stated = item->is_stated,
                                   .is_success = true,
                                   .effect = PAWL_EFFECT_DONE,
                                   .retry = RETRY_NEVER};
    return mistake;
}

static bool item_add(void *user, struct bytes output)
{
    struct tally *tally = user;
    struct judgement item = tally->by_status, *total = &tally->total;
    tally->mistake = item_read(output, &item);
    if (!item.is_success && tally->failed_count < FAILED_ITEMS_MAX)
        tally->failed[tally->failed_count++] = (uint32_t)tally->count;
    if (tally->count++ == 0)
        *total = item;

    total->is_stated |= item.is_stated;
    total->renews_login |= item.renews_login;
    total->is_success &= item.is_success;
    total->effect = item.effect == total->effect ? item.effect : PAWL_EFFECT_UNKNOWN;
    total->retry = item.retry < total->retry ? item.retry : total->retry;
    return tally->mistake == NULL;
}

enum pawl_error judgement_make(const char *program, struct bytes response,
                               struct judgement *judgement, struct buffer *failed_items_out,
                               struct pawl_diag *diag)
{
    static const struct expression_names no_names = {0};
    struct tally tally = {.by_status = *judgement};
    struct arena work = {.limit = WORK_BYTES_MAX};
    uint64_t fuel = FUEL;
    const struct expression_context context = {
        .input = response, .fuel = &fuel, .arena = &work, .arena_bytes_max = WORK_BYTES_MAX};
    const struct expression *expression;

    enum pawl_error error =
        expression_compile(bytes_string(program), &no_names, &work, &expression, diag);
    if (error == PAWL_OK)
        error = expression_evaluate_each(expression, &context, item_add, &tally, NULL, diag);
    arena_done(&work);
    TRY(error);

    if (tally.mistake != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "%s", tally.mistake);
    if (tally.total.is_stated)
        *judgement = tally.total;

    if (failed_items_out != NULL && tally.count > 1 && tally.failed_count > 0) {
        pack_array(failed_items_out, tally.failed_count);
        for (uint32_t i = 0; i < tally.failed_count; i++)
            pack_integer(failed_items_out, tally.failed[i]);
    }
    return PAWL_OK;
}
