#include "programs/hooks/delivery.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>

#include "programs/hooks/form.h"
#include "programs/hooks/token.h"
#include "proto/base/limits.h"
#include "proto/value/counted.h"
#include "runtime/clock.h"

enum {
    /* The requests of a batch stay in memory while they are sent, and can repeat parts of the body.
     */
    BATCH_BYTES_FACTOR = 4,
    BATCH_BYTES_MIN = 4 << 20,
};

struct reading {
    const char *namespace_name;
    const struct endpoint *endpoint;
    const struct post *post;
    struct body *body;
    struct pawl_diag *diag;

    struct buffer query; /* a map of the parameters that the path lists; empty: it lists none */
    char id[REQUEST_UUID_BYTES];
    struct buffer members;     /* of $delivery, apart from its ID */
    struct buffer description; /* $delivery */
};

/* Whatever rules see can reach a history or a log. */
static void secrets_mask(const struct reading *reading, struct buffer *value)
{
    callback_tokens_mask(value);
    token_mask(&reading->endpoint->scheme, reading->post, value);
}

/* ---- the query ---- */

static bool is_listed(const struct endpoint *endpoint, struct bytes name)
{
    struct bytes listed, text;
    EACH_ELEMENT (listed, endpoint->query_names)
        if (value_string(listed, &text) && bytes_equal(text, name))
            return true;
    return false;
}

/* Other parameters can hold a secret, or differ between the attempts of a delivery. */
static enum pawl_error query_read(struct reading *reading)
{
    struct buffer all = {0};
    struct pawl_diag cause = {0};
    struct node_pair pair;
    if (reading->endpoint->query_names.size == 0)
        return PAWL_OK;
    const enum pawl_error error = form_read(reading->post->query, bytes_of(NULL, 0), &all, &cause);
    const struct bytes map = error == PAWL_OK ? buffer_bytes(&all) : value_empty_map;

    const struct counted copy = counted_map(&reading->query);
    EACH_PAIR (pair, map) {
        if (!is_listed(reading->endpoint, pair.key))
            continue;
        pack_string(&reading->query, pair.key);
        pack_value(&reading->query, pair.value);
    }
    counted_close(copy);

    buffer_done(&all);

    if (error != PAWL_OK)
        return diag_fail(reading->diag, error, "the query cannot be read: %s", cause.text);
    return reading->query.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* ---- the identity, and $delivery ---- */

/* Request IDs are shared by all namespaces, so the namespace is part of each one. */
static enum pawl_error id_derive(struct reading *reading)
{
    const struct scheme *scheme = &reading->endpoint->scheme;
    const struct bytes data = buffer_bytes(&reading->body->data),
                       query = buffer_bytes(&reading->query);
    struct bytes id = scheme->id_member != NULL
                          ? value_map_string(data, bytes_string(scheme->id_member))
                          : signature_id(scheme, reading->post);
    struct buffer fields = {0};
    enum pawl_error error = PAWL_OK;
    if (scheme->content != NULL && strstr(scheme->content, "{form}") != NULL) {
        error = form_concatenate(reading->post->body, &fields); /* their order is not signed */
        id = buffer_bytes(&fields);
    }
    if (id.size == 0) /* each attempt of a multipart form has a new boundary */
        id = reading->body->is_multipart ? data : reading->post->body;

    /* Anyone can add a query to a signed request. A token proves the query as much as the body. */
    const bool has_query = scheme->kind == SCHEME_TOKEN && node_pairs_of(query).left > 0;
    const struct bytes parts[] = {bytes_string(reading->namespace_name),
                                  bytes_string(reading->endpoint->path), id, query};
    const size_t count = sizeof parts / sizeof *parts;

    /* Even an empty last part would change the identities that earlier releases have given. */
    uuid_derive(parts, has_query ? count : count - 1, reading->id);
    buffer_done(&fields);
    return error;
}

/* Rules see the first header of each name, and none with which a reader of a history could send a
 * request. */
static bool is_shown(const struct endpoint *endpoint, const struct post *post, size_t index)
{
    const struct post_header *header = &post->headers[index];
    const char *proof = endpoint->scheme.signature.header;
    for (const char *const *part = NAMES("authorization", "cookie", "signature"); *part; part++)
        if (strcasestr(header->name, *part) != NULL)
            return false;
    return (proof == NULL || strcasecmp(header->name, proof) != 0) &&
           post_header(post, header->name).data == (const uint8_t *)header->value &&
           utf8_is_valid(bytes_string(header->name)) && utf8_is_valid(bytes_string(header->value));
}

static void members_pack(struct reading *reading)
{
    const struct post *post = reading->post;
    struct buffer *out = &reading->members;

    pack_pair_string(out, "path", bytes_string(reading->endpoint->path));
    pack_text(out, "headers");
    const struct counted map = counted_map(out);
    for (size_t i = 0; i < post->header_count; i++) {
        const struct bytes name = bytes_string(post->headers[i].name);
        if (!is_shown(reading->endpoint, post, i))
            continue;
        pack_string_head(out, (uint32_t)name.size);
        for (size_t at = 0; at < name.size; at++)
            buffer_append(out, &(uint8_t){(uint8_t)tolower(name.data[at])}, 1);
        pack_text(out, post->headers[i].value);
    }
    counted_close(map);

    if (reading->query.size > 0) {
        pack_text(out, "query");
        pack_value(out, buffer_bytes(&reading->query));
    }
    secrets_mask(reading, out);
}

/* The view in `input` lasts until the next call. */
static enum pawl_error description_set(struct reading *reading, const char *id,
                                       struct rule_input *input)
{
    struct buffer *out = &reading->description;
    buffer_reset(out);
    const struct counted map = counted_map(out);
    pack_pair_string(out, "id", bytes_string(id));
    buffer_append(out, reading->members.data, reading->members.size);
    counted_close(map);

    input->description = buffer_bytes(out);
    return out->is_failed || reading->members.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* ---- the requests ---- */

static enum pawl_error requests_allocate(struct delivery *delivery, size_t count)
{
    delivery->requests = calloc(count + 1, sizeof *delivery->requests);
    if (delivery->requests == NULL)
        return PAWL_E_NO_MEMORY;
    delivery->request_count = count;
    return PAWL_OK;
}

/* An item is a message of its own, which its position identifies in every attempt. */
static enum pawl_error item_build(struct reading *reading, struct rule_run *run,
                                  struct rule_input *input, struct delivery *delivery, size_t index)
{
    struct request *request = &delivery->requests[index];
    uint8_t position[sizeof(uint64_t)];
    be64_put(position, index);
    const struct bytes parts[] = {bytes_string(reading->id), bytes_of(position, sizeof position)};
    uuid_derive(parts, sizeof parts / sizeof *parts, request->id);
    TRY(description_set(reading, request->id, input));

    struct pawl_diag cause = {0};
    arena_reset(run->scratch);
    const enum pawl_error error = rule_apply(run, delivery->rule, request, &cause);
    return error == PAWL_OK
               ? PAWL_OK
               : diag_fail(reading->diag, error, "item %zu of %zu: %s; no item took effect",
                           index + 1, delivery->request_count,
                           cause.text[0] != '\0' ? cause.text : pawl_error_text(error));
}

static enum pawl_error items_build(struct reading *reading, struct rule_run *run,
                                   struct rule_input *input, const struct rule_items *items,
                                   struct delivery *delivery)
{
    const size_t scaled = BATCH_BYTES_FACTOR * reading->endpoint->body_bytes_max;
    const size_t bytes_max = scaled > BATCH_BYTES_MIN ? scaled : BATCH_BYTES_MIN;
    struct value_cursor exact = value_cursor_of(buffer_bytes(&items->exact));
    struct value_cursor rounded = value_cursor_of(buffer_bytes(&items->rounded));
    TRY(requests_allocate(delivery, items->count));

    for (size_t i = 0, bytes = 0; i < items->count; i++) {
        TRY(value_take(&exact, &input->data));
        if (items->rounded.size > 0)
            TRY(value_take(&rounded, &input->rounded));
        TRY(item_build(reading, run, input, delivery, i));

        bytes += delivery->requests[i].storage.size;
        if (bytes > bytes_max)
            return diag_fail(reading->diag, PAWL_E_LIMIT,
                             "the items of the batch exceed %zu MiB together; raise 'maxBodySize'",
                             bytes_max >> 20);
    }
    return PAWL_OK;
}

static enum pawl_error batch_build(struct reading *reading, struct rule_run *run,
                                   struct rule_input *input, struct delivery *delivery)
{
    struct rule_items items = {0};
    run->fuel += HEAVIES_FUEL - HEAVY_FUEL; /* for all items together */
    enum pawl_error error = rule_split(run, delivery->rule, &items, reading->diag);
    if (error == PAWL_OK)
        error = items_build(reading, run, input, &items, delivery);
    buffer_done(&items.exact);
    buffer_done(&items.rounded);
    return error;
}

static enum pawl_error requests_build(struct reading *reading, struct rule_run *run,
                                      struct rule_input *input, struct delivery *delivery,
                                      struct buffer *content_out)
{
    const struct endpoint *endpoint = reading->endpoint;
    for (size_t i = 0; i < endpoint->rule_count && delivery->rule == NULL; i++) {
        bool is_match;
        TRY(rule_test(run, &endpoint->rules[i], &is_match, reading->diag));
        delivery->rule = is_match ? &endpoint->rules[i] : NULL;
    }
    if (delivery->rule == NULL)
        return PAWL_OK;
    if (delivery->rule->items != NULL)
        return batch_build(reading, run, input, delivery);

    TRY(requests_allocate(delivery, 1));
    struct request *request = delivery->requests;
    memcpy(request->id, reading->id, sizeof request->id);
    TRY(rule_apply(run, delivery->rule, request, reading->diag));
    if (delivery->rule->is_reply) {
        buffer_append(content_out, request->start.input_msgpack,
                      request->start.input_msgpack_bytes);
        delivery_done(delivery);
    }
    return PAWL_OK;
}

static enum pawl_error rules_apply(struct reading *reading, struct arena *scratch,
                                   struct delivery *delivery, struct buffer *content_out)
{
    const struct endpoint *endpoint = reading->endpoint;
    struct rule_input input = {.scope = {reading->namespace_name, endpoint->path},
                               .data = buffer_bytes(&reading->body->data),
                               .rounded = buffer_bytes(&reading->body->rounded),
                               .event = value_null,
                               .traceparent = post_header(reading->post, "traceparent"),
                               .now_us = clock_wall_us(),
                               .can_name_own_id = true};
    struct rule_run run = rule_run_of(&input, scratch);
    if (!endpoint->logs_payloads)
        input.withheld_error = "an expression of the rule has failed; " CAUSE_WITHHELD;
    members_pack(reading);
    TRY(description_set(reading, reading->id, &input));

    const enum pawl_error error = requests_build(reading, &run, &input, delivery, content_out);
    delivery->is_doubtful = run.is_doubtful;
    return error;
}

static bool is_slack_challenge(const struct endpoint *endpoint, struct bytes data)
{
    return endpoint->scheme.kind == SCHEME_SLACK &&
           bytes_equal(value_map_string(data, BYTES_LITERAL("type")),
                       BYTES_LITERAL("url_verification"));
}

static enum pawl_error reading_run(struct reading *reading, struct arena *scratch,
                                   struct delivery *delivery, struct buffer *content_out)
{
    TRY(query_read(reading));
    delivery->is_read = true;
    secrets_mask(reading, &reading->body->data);
    secrets_mask(reading, &reading->body->rounded);
    TRY(id_derive(reading));

    const struct bytes data = buffer_bytes(&reading->body->data);
    if (!is_slack_challenge(reading->endpoint, data))
        return rules_apply(reading, scratch, delivery, content_out);
    pack_string(content_out, value_map_string(data, BYTES_LITERAL("challenge")));
    return PAWL_OK;
}

enum pawl_error delivery_build(const char *namespace_name, const struct endpoint *endpoint,
                               const struct post *post, struct body *body,
                               struct delivery *delivery_out, struct buffer *content_out,
                               struct pawl_diag *diag)
{
    struct reading reading = {.namespace_name = namespace_name,
                              .endpoint = endpoint,
                              .post = post,
                              .body = body,
                              .diag = diag};
    struct arena scratch = {.limit = HEAVY_ARENA_MAX};
    assert(endpoint->rule_count > 0);
    *delivery_out = (struct delivery){0};
    const enum pawl_error error = reading_run(&reading, &scratch, delivery_out, content_out);

    buffer_done(&reading.query);
    buffer_done(&reading.members);
    buffer_done(&reading.description);
    arena_done(&scratch);
    return error;
}

void delivery_done(struct delivery *delivery)
{
    for (size_t i = 0; i < delivery->request_count; i++)
        buffer_done(&delivery->requests[i].storage);
    free(delivery->requests);
    delivery->requests = NULL;
    delivery->request_count = 0;
}
