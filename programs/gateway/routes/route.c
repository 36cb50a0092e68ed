#include "programs/gateway/routes/route.h"

#include "programs/common/admin/credentials.h"

const char *route_action(const struct request *request)
{
    return strrchr(request->operation->path, '/') + 1;
}

bool route_action_is(const struct request *request, const char *action)
{
    return strcmp(route_action(request), action) == 0;
}

const char *body_text(struct request *request, const char *key)
{
    return request_member_text(request, request->body, key);
}

const char *body_json(struct request *request, const char *key)
{
    return request_member_json(request, request->body, key);
}

const char **body_texts(struct request *request, const char *key, size_t *count_out)
{
    struct members at = members_of(value_member(request->body, key));
    const char **texts = request_alloc(request, (at.count + 1) * sizeof *texts);
    *count_out = 0;
    while (texts != NULL && members_next(&at)) {
        struct bytes text = {NULL, 0};
        (void)value_string(at.value, &text);
        char *copy = request_alloc(request, text.size + 1);
        if (copy != NULL)
            texts[(*count_out)++] = memcpy(copy, text.data, text.size);
    }
    return texts;
}

struct pawl_list route_page(struct request *request)
{
    const struct bytes after = bytes_string(request_text(request, "after"));
    return (struct pawl_list){.size = sizeof(struct pawl_list),
                              .limit = (uint32_t)request_integer(request, "limit", 0),
                              .after = after.data,
                              .after_bytes = after.size};
}

static void fail_without_memory(struct request *request)
{
    request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
}

const char *route_take_json(struct request *request, struct buffer *value)
{
    const char *json = value->is_failed ? NULL : request_json(request, buffer_bytes(value));
    buffer_done(value);
    if (json == NULL)
        fail_without_memory(request);
    return json;
}

void *route_state(struct request *request, size_t size)
{
    void *state = request->state = arena_alloc(&request->arena, size);
    if (state == NULL)
        fail_without_memory(request);
    return state;
}

void route_fail(struct request *request, enum pawl_error error)
{
    const char *detail = request->diag.text[0] != '\0' ? request->diag.text : NULL;
    request_fail_with(request, &(struct problem){.error = error, .detail = detail});
}

bool route_permits(struct request *request, struct pawl_answer *whoami, const char *permission)
{
    if (request_relay_error(request, whoami))
        return false;
    const enum pawl_error error = credential_require(answer_value(whoami), permission,
                                                     request->namespace_name, &request->diag);
    if (error != PAWL_OK)
        route_fail(request, error);
    return error == PAWL_OK;
}

void route_relay_item(struct request *request, struct pawl_answer *answer, const char *key,
                      const char *missing)
{
    if (request_relay_error(request, answer))
        return;
    struct members items = members_of(value_member(answer_value(answer), key));
    if (members_next(&items))
        request_reply(request, 200, items.value);
    else
        request_fail(request, PAWL_E_NOT_FOUND, "%s", missing);
}
