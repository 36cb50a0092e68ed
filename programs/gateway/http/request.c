/* The accessors of request.h. */
#include <microhttpd.h>
#include <stdlib.h>
#include <strings.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "programs/gateway/http/exchange.h"
#include "proto/text/json.h"

const char *request_text(struct request *request, const char *name)
{
    const struct operation *operation = request->operation;
    for (uint32_t i = 0; i < operation->parameter_count; i++)
        if (strcmp(operation->parameters[i].name, name) == 0)
            return exchange_of(request)->input.parameters[i];
    return NULL;
}

int64_t request_integer(struct request *request, const char *name, int64_t otherwise)
{
    const char *text = request_text(request, name);
    return text != NULL ? strtoll(text, NULL, 10) : otherwise;
}

bool request_flag(struct request *request, const char *name)
{
    return text_is(bytes_string(request_text(request, name)), "true");
}

struct header_visit {
    void (*each)(void *user, const char *name, const char *value);
    void *user;
};

static enum MHD_Result header_visit(void *user, enum MHD_ValueKind kind, const char *name,
                                    const char *value)
{
    const struct header_visit *visit = user;
    (void)kind;
    visit->each(visit->user, name, value != NULL ? value : "");
    return MHD_YES;
}

void request_each_header(struct request *request,
                         void (*each)(void *user, const char *name, const char *value), void *user)
{
    const struct forward *forward = exchange_of(request)->forward;
    struct header_visit visit = {each, user};
    if (forward == NULL)
        (void)MHD_get_connection_values(exchange_of(request)->connection->handle, MHD_HEADER_KIND,
                                        header_visit, &visit);
    for (size_t i = 0; forward != NULL && i < FORWARD_HEADERS_MAX; i++)
        if (forward->headers[i].value != NULL)
            each(user, forward->headers[i].name, forward->headers[i].value);
}

struct header_lookup {
    const char *name;
    const char *first;    /* line */
    struct buffer joined; /* all lines, if the header is a list and has several */
};

/* Returns what joins the lines of a header (RFC 9110, section 5.3), or NULL if it has one value. */
static const char *separator_of(const char *name)
{
    static const char lists[] = "Accept,Accept-Encoding,Access-Control-Request-Headers,"
                                "Content-Encoding,Prefer,X-Forwarded-For";
    if (strcasecmp(name, "Cookie") == 0)
        return "; ";
    return list_has(lists, bytes_string(name)) ? ", " : NULL;
}

static void line_add(void *user, const char *name, const char *value)
{
    struct header_lookup *lookup = user;
    if (strcasecmp(name, lookup->name) != 0)
        return;
    if (lookup->first == NULL || lookup->first[0] == '\0') {
        lookup->first = value;
    } else if (value[0] != '\0' && separator_of(name) != NULL) {
        if (lookup->joined.size == 0)
            text_append(&lookup->joined, lookup->first);
        text_append(&lookup->joined, separator_of(name));
        text_append(&lookup->joined, value);
    }
}

const char *request_header(struct request *request, const char *name)
{
    struct header_lookup lookup = {.name = name};
    request_each_header(request, line_add, &lookup);
    const bool is_joined = lookup.joined.size > 0;
    const struct bytes text = is_joined ? buffer_bytes(&lookup.joined) : bytes_string(lookup.first);
    const struct bytes trimmed = text_trim(text);
    const char *value = is_joined || trimmed.size < text.size
                            ? (const char *)request_keep(request, trimmed).data
                            : lookup.first;
    exchange_of(request)->has_no_memory |= lookup.joined.is_failed;
    buffer_done(&lookup.joined);
    return value;
}

bool request_wants_whole_values(struct request *request)
{
    return exchange_of(request)->envelope.wrapper == NULL;
}

bool request_takes_large_values(struct request *request)
{
    struct exchange *parent = exchange_of(request)->part.parent;
    return request_flag(parent != NULL ? &parent->request : request, "Pawl-Large-Values");
}

uint32_t request_wait_ms(struct request *request)
{
    const uint32_t seconds = field_wait_s(request_header(request, "Prefer"));
    return (seconds < WAIT_S_MAX ? seconds : WAIT_S_MAX) * 1000;
}

static const char *text_keep(struct request *request, struct bytes text)
{
    const char *copy = arena_string(&request->arena, text);
    exchange_of(request)->has_no_memory |= copy == NULL;
    return copy;
}

const char *request_member_text(struct request *request, struct bytes map, const char *key)
{
    struct bytes text;
    return value_string(value_member(map, key), &text) ? text_keep(request, text) : NULL;
}

const char *request_json(struct request *request, struct bytes value)
{
    struct buffer json = {0};
    json_write(value, JSON_COMPACT, &json);
    exchange_of(request)->has_no_memory |= json.is_failed;
    const char *text = json.is_failed ? NULL : text_keep(request, buffer_bytes(&json));
    buffer_done(&json);
    return text;
}

const char *request_member_json(struct request *request, struct bytes map, const char *key)
{
    const struct bytes value = value_member(map, key);
    return value.size > 0 ? request_json(request, value) : NULL;
}

int64_t request_member_integer(struct bytes map, const char *key, int64_t otherwise)
{
    int64_t integer;
    return value_integer(value_member(map, key), &integer) ? integer : otherwise;
}

void *request_alloc(struct request *request, size_t size)
{
    void *memory = arena_alloc(&request->arena, size);
    exchange_of(request)->has_no_memory |= memory == NULL;
    return memory;
}

struct bytes request_keep(struct request *request, struct bytes bytes)
{
    const char *copy = text_keep(request, bytes);
    return bytes_of(copy, copy != NULL ? bytes.size : 0);
}

struct bytes request_parsed_body(struct request *request)
{
    return exchange_of(request)->input.parsed;
}

void request_on_end(struct request *request, request_handler on_end)
{
    exchange_of(request)->on_end = on_end;
}

void request_add_header(struct request *request, const char *name, const char *value)
{
    struct exchange *exchange = exchange_of(request);
    struct reply_header *header = request_alloc(request, sizeof *header);
    if (header == NULL)
        return;
    header->next = exchange->headers;
    header->name = text_keep(request, bytes_string(name));
    header->value = text_keep(request, bytes_string(value));
    if (header->name != NULL && header->value != NULL)
        exchange->headers = header;
}

struct bytes answer_value(const struct pawl_answer *answer)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return bytes_of(data, size);
}
