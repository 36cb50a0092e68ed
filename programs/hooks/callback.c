#include "programs/hooks/callback.h"

#include <microhttpd.h>
#include <stdlib.h>

#include "programs/common/resources/document.h"
#include "programs/common/rules/numbers.h"
#include "programs/hooks/form.h"
#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "proto/text/callback_token.h"
#include "proto/text/json.h"

enum { STATUS_MIN = 100, STATUS_MAX = 599 };

static const struct reply unknown = {VERDICT_UNVERIFIED, MHD_HTTP_NOT_FOUND, "not found"};

static const char *text_of(struct bytes map, const char *key, struct arena *arena)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    return text.size > 0 ? arena_string(arena, text) : NULL;
}

/* Returns false if the member is missing or invalid. A form has only strings. */
static bool flag_read(struct bytes map, const char *key, bool *flag_out)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    *flag_out = bytes_equal(text, BYTES_LITERAL("true"));
    return *flag_out || bytes_equal(text, BYTES_LITERAL("false")) ||
           value_boolean(value_member(map, key), flag_out);
}

/* The service had accepted the work, so it may have done part of it, unless it states the effect or
 * rejects the request with a 4xx status. */
static void outcome_read(struct bytes map, struct pawl_problem *problem)
{
    const struct bytes stated = value_map_string(map, BYTES_LITERAL("effect"));
    const enum step_effect effect = step_effect_parse(stated);
    const bool is_rejection =
        problem->status / 100 == 4 && problem->status != MHD_HTTP_REQUEST_TIMEOUT;
    if (effect != EFFECT_UNSTATED)
        problem->effect = (enum pawl_effect)effect;
    else
        problem->effect = is_rejection && stated.size == 0 ? PAWL_EFFECT_NONE : PAWL_EFFECT_UNKNOWN;

    bool is_retryable;
    const bool is_stated = flag_read(map, "retryable", &is_retryable);
    problem->is_final = effect == EFFECT_DONE || (is_stated && !is_retryable);
    problem->is_retryable = is_stated && !problem->is_final;
}

/* Services report failures in many forms, so a body that has no `detail` is the detail. */
static struct pawl_problem problem_read(const struct post *post, struct arena *arena)
{
    const struct bytes body = post->body;
    const bool is_form = form_is_posted(post);
    struct pawl_problem problem = {.size = sizeof problem, .effect = PAWL_EFFECT_UNKNOWN};
    struct buffer value = {0};
    int64_t status = 0;
    if ((is_form ? form_read(body, post_header(post, "content-type"), &value, NULL)
                 : numbers_json_read(body, NULL, &value, NULL, NULL)) == PAWL_OK) {
        const struct bytes map = buffer_bytes(&value);
        problem.type = text_of(map, "type", arena);
        problem.title = text_of(map, "title", arena);
        problem.detail = text_of(map, "detail", arena);
        const char *digits = is_form ? text_of(map, "status", arena) : NULL;
        if (!value_integer(value_member(map, "status"), &status) && digits != NULL)
            status = strtol(digits, NULL, 10);
        if (status >= STATUS_MIN && status <= STATUS_MAX)
            problem.status = (uint32_t)status;
        outcome_read(map, &problem);
    }
    if (problem.detail == NULL)
        problem.detail =
            body.size > 0 ? arena_string(arena, body) : "the service reported a failure";
    buffer_done(&value);
    return problem;
}

static bool may_have_surrogate(struct bytes json)
{
    return memmem(json.data, json.size, "\\ud", 3) != NULL ||
           memmem(json.data, json.size, "\\uD", 3) != NULL;
}

/* Gives the step's output as JSON. */
static enum pawl_error output_read(const struct post *post, struct arena *arena,
                                   const char **json_out)
{
    const bool is_form = form_is_posted(post);
    struct buffer value = {0}, rounded = {0}, json = {0};
    const enum pawl_error error =
        is_form ? form_read(post->body, post_header(post, "content-type"), &value, NULL)
                : numbers_json_read(post->body, NULL, &value, &rounded, NULL);
    /* The cluster would round a long number, and reject half of a surrogate pair. */
    if (error == PAWL_OK && (is_form || rounded.size > 0 || may_have_surrogate(post->body)))
        json_write(buffer_bytes(&value), JSON_COMPACT, &json);
    *json_out = json.is_failed
                    ? NULL
                    : arena_string(arena, json.size > 0 ? buffer_bytes(&json) : post->body);
    buffer_done(&value);
    buffer_done(&rounded);
    buffer_done(&json);
    return *json_out != NULL ? error : PAWL_E_NO_MEMORY;
}

static struct reply reply_of(enum pawl_error error)
{
    if (error == PAWL_OK)
        return (struct reply){VERDICT_ACCEPTED, MHD_HTTP_OK, "accepted"};
    if (error == PAWL_E_NOT_FOUND)
        return unknown;
    if (error == PAWL_E_STALE)
        return (struct reply){VERDICT_SKIPPED, MHD_HTTP_GONE, "the step no longer waits"};
    /* The body is checked before the cluster checks the token. */
    if (error == PAWL_E_INVALID)
        return (struct reply){VERDICT_UNVERIFIED, MHD_HTTP_BAD_REQUEST,
                              "the body is not JSON or a form"};
    if (error == PAWL_E_LIMIT || error == PAWL_E_QUOTA_PAYLOAD)
        return (struct reply){error == PAWL_E_LIMIT ? VERDICT_OVERSIZED : VERDICT_REJECTED, 413,
                              "the result is too large"};
    return reply_deferred(error);
}

struct reply callback_answer(struct pawl *pawl, const char *path, const struct post *post,
                             struct pawl_diag *diag)
{
    enum { TOKEN_SIZE = CALLBACK_TOKEN_BYTES - 1 };
    char token[CALLBACK_TOKEN_BYTES] = "";
    struct pawl_step_finish finish = {.size = sizeof finish, .callback_token = token};
    struct pawl_problem problem;
    struct arena arena = {.limit = HEAVY_ARENA_MAX};
    enum pawl_error error = PAWL_OK;
    if (strcspn(path, "/") != TOKEN_SIZE || strspn(path, "pcb_0123456789abcdef") != TOKEN_SIZE ||
        (path[TOKEN_SIZE] != '\0' && strcmp(path + TOKEN_SIZE, "/fail") != 0))
        return unknown;
    memcpy(token, path, TOKEN_SIZE);
    if (path[TOKEN_SIZE] != '\0') {
        problem = problem_read(post, &arena);
        finish.problem = &problem;
    } else if (post->body.size > 0) {
        error = output_read(post, &arena, &finish.output_json);
    }
    if (error == PAWL_OK)
        error = pawl_step_finish(pawl, &finish, NULL, diag);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT) /* the reason can quote the body */
        *diag = (struct pawl_diag){0};
    arena_done(&arena);
    if (error == PAWL_E_INVALID && post_is_compressed(post))
        return (struct reply){VERDICT_UNVERIFIED, MHD_HTTP_UNSUPPORTED_MEDIA_TYPE,
                              COMPRESSION_PROBLEM};
    return reply_of(error);
}
