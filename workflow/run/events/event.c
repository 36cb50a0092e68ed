#include "workflow/run/events/event.h"

#include "proto/text/json.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/events/event_ids.h"
#include "workflow/time/time.h"

/* ---- what an event is ---- */

/* Every event has them, in this order; then come the others. */
enum { SPECVERSION, ID, SOURCE, TYPE, TIME, FIRST_COUNT };
static const char *const firsts[FIRST_COUNT] = {"specversion", "id", "source", "type", "time"};

static size_t first_of(struct bytes name)
{
    size_t i = 0;
    while (i < FIRST_COUNT && !bytes_equal(name, bytes_string(firsts[i])))
        i++;
    return i;
}

/* Any value; that of every other attribute is a text, a number or a boolean. */
static bool is_data(struct bytes name)
{
    return bytes_equal(name, BYTES_LITERAL("data"));
}

static enum pawl_error attribute_check(const struct node_pair *pair, struct pawl_diag *diag)
{
    const enum value_kind kind = value_kind_of(pair->value);
    struct bytes text;
    if (is_data(pair->key) || kind == VALUE_NULL)
        return PAWL_OK;
    if (!is_attribute_name(pair->key) && !bytes_equal(pair->key, BYTES_LITERAL("data_base64")))
        return diag_fail(diag, PAWL_E_INVALID,
                         "no attribute of an event is called '%.*s': their names are lower-case "
                         "letters and digits; what else it says belongs into its data",
                         TEXT_OF(pair->key));
    if (is_text_attribute(pair->key) && (!value_string(pair->value, &text) || text.size == 0))
        return diag_fail(diag, PAWL_E_INVALID, "the %.*s of an event must be a text",
                         TEXT_OF(pair->key));
    if (kind == VALUE_MAP || kind == VALUE_ARRAY || kind == VALUE_BINARY)
        return diag_fail(diag, PAWL_E_INVALID,
                         "'%.*s' must be a text, a number or a boolean: what has parts belongs "
                         "into the data of the event",
                         TEXT_OF(pair->key));
    return PAWL_OK;
}

static enum pawl_error event_check(struct bytes given, struct pawl_diag *diag)
{
    struct node_pairs pairs = node_pairs_of(given);
    struct node_pair pair;
    const struct bytes type = value_map_string(given, BYTES_LITERAL("type"));
    const struct bytes version = value_map_string(given, BYTES_LITERAL("specversion"));
    if (value_kind_of(given) != VALUE_MAP)
        return diag_fail(diag, PAWL_E_INVALID, "an event must be an object with its attributes");
    while (node_pair_next(&pairs, &pair))
        TRY(attribute_check(&pair, diag));
    if (type.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "the event has no type");
    if (type.size > EVENT_TYPE_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the type of an event can have at most %d bytes",
                         EVENT_TYPE_BYTES_MAX);
    if (version.size > 0 && !bytes_equal(version, BYTES_LITERAL("1.0")))
        return diag_fail(diag, PAWL_E_UNSUPPORTED,
                         "the event is of version %.*s of CloudEvents; pawl knows 1.0",
                         TEXT_OF(version));
    return PAWL_OK;
}

enum pawl_error wf_event_admit(struct bytes given, struct pawl_diag *diag)
{
    struct node_pairs pairs = node_pairs_of(given);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair)) {
        const char *problem = event_attribute_problem(given, &pair);
        if (problem != NULL)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the %.*s of the event is invalid: %s; nothing was sent",
                             TEXT_OF(pair.key), problem);
    }
    return PAWL_OK;
}

static void firsts_pack(struct decide *decide, struct bytes given,
                        const struct event_defaults *defaults)
{
    const struct bytes usual[FIRST_COUNT] = {
        [SPECVERSION] = BYTES_LITERAL("1.0"), [ID] = defaults->id, [SOURCE] = defaults->source};
    for (size_t i = 0; i < FIRST_COUNT; i++) {
        const struct bytes said = value_map_string(given, bytes_string(firsts[i]));
        pack_text(decide->scratch, firsts[i]);
        if (i == TIME && said.size == 0)
            time_pack(decide->begun_us, decide->scratch);
        else
            pack_string(decide->scratch, said.size > 0 ? said : usual[i]);
    }
}

static bool is_other(const struct node_pair *pair)
{
    return first_of(pair->key) == FIRST_COUNT &&
           (is_data(pair->key) || value_kind_of(pair->value) != VALUE_NULL);
}

enum pawl_error wf_event_make(struct decide *decide, struct bytes given,
                              const struct event_defaults *defaults, struct bytes *event_out,
                              struct pawl_diag *diag)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct node_pairs pairs = node_pairs_of(given);
    struct node_pair pair;
    uint32_t count = FIRST_COUNT;
    TRY(event_check(given, diag));
    while (node_pair_next(&pairs, &pair))
        count += is_other(&pair);
    pack_map(out, count);
    firsts_pack(decide, given, defaults);
    pairs = node_pairs_of(given);
    while (node_pair_next(&pairs, &pair)) {
        if (!is_other(&pair))
            continue;
        pack_string(out, pair.key);
        pack_value(out, pair.value);
    }
    TRY(wf_scratch_take(decide, begin, event_out));
    if (event_out->size <= PUBLISH_BYTES_MAX)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_LIMIT,
                     "the event has %zu bytes, and can have at most %zu: let its data say where "
                     "the rest is",
                     event_out->size, PUBLISH_BYTES_MAX);
}

enum pawl_error wf_event_read(struct decide *decide, enum event_reading reading, struct bytes event,
                              struct bytes *value_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct buffer text = {.limit = 0};
    struct bytes data = value_map_part(event, BYTES_LITERAL("data"));
    if (data.size == 0)
        data = value_map_part(event, BYTES_LITERAL("data_base64"));
    *value_out = reading == READ_ENVELOPE ? event : data.size > 0 ? data : value_null;
    if (reading != READ_RAW || value_kind_of(*value_out) == VALUE_STRING ||
        value_kind_of(*value_out) == VALUE_NULL)
        return PAWL_OK;
    json_write(data, JSON_COMPACT, &text);
    pack_string(out, buffer_bytes(&text));
    const bool is_failed = text.is_failed;
    buffer_done(&text);
    return is_failed ? PAWL_E_NO_MEMORY : wf_scratch_take(decide, begin, value_out);
}

struct event_number wf_event_number(struct decide *decide)
{
    return (struct event_number){decide->context->index, decide->event_count++};
}

/* ---- what is kept of it ---- */

struct id128 wf_event_owner(struct event_number number, uint32_t part)
{
    struct id128 owner;
    be64_put(owner.byte, number.index);
    be32_put(owner.byte + 8, number.ordinal);
    be32_put(owner.byte + 12, part);
    return owner;
}

enum pawl_error wf_event_row_get(struct decide *decide, struct bytes namespace_name,
                                 struct event_number number, struct event_row *row_out)
{
    return changes_get_row(&decide->changes, TABLE_EVENT,
                           key_event(decide->arena, namespace_name, number), &schema_event_row,
                           row_out);
}

enum pawl_error wf_event_get(struct decide *decide, struct bytes namespace_name,
                             struct event_number number, struct bytes *event_out)
{
    struct event_row row;
    TRY(wf_event_row_get(decide, namespace_name, number, &row));
    *event_out = row.event;
    return PAWL_OK;
}

enum pawl_error wf_event_id_get(struct decide *decide, struct bytes namespace_name,
                                struct bytes event, struct event_id_row *id_out)
{
    struct bytes key;
    return wf_event_id_find(&decide->changes, namespace_name, event, &key, id_out);
}
