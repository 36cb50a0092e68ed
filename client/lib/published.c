#include "client/lib/published.h"

#include "client/lib/options.h"
#include "proto/text/json.h"
#include "proto/value/value.h"

/* The attributes that an event has so far. */
struct draft {
    struct buffer pairs;
    uint32_t count;
    const struct pawl_publish *publish;
};

/* What is given by itself under a name; NULL: nothing. */
static const char *given_for(const struct pawl_publish *publish, struct bytes name)
{
    const struct {
        const char *name, *text;
    } all[] = {{"type", publish->type},
               {"id", publish->id},
               {"source", publish->source},
               {"subject", publish->subject},
               {"data", publish->data_json}};
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
        if (bytes_equal(name, bytes_string(all[i].name)))
            return all[i].text;
    return NULL;
}

static void text_add(struct draft *draft, const char *name)
{
    const char *text = given_for(draft->publish, bytes_string(name));
    if (text == NULL)
        return;
    pack_text(&draft->pairs, name);
    pack_text(&draft->pairs, text);
    draft->count++;
}

static enum pawl_error data_add(struct draft *draft, struct pawl_diag *diag)
{
    if (draft->publish->data_json == NULL)
        return PAWL_OK;
    pack_text(&draft->pairs, "data");
    draft->count++;
    return json_read(bytes_string(draft->publish->data_json), NULL, &draft->pairs, diag);
}

/* The others of a whole event. */
static enum pawl_error rest_add(struct draft *draft, struct bytes event, struct pawl_diag *diag)
{
    struct value_cursor cursor = value_cursor_of(event);
    struct value_head head;
    struct bytes key, name, value;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_MAP)
        return diag_fail(diag, PAWL_E_INVALID, "an event must be a JSON object of attributes");
    for (uint32_t i = 0; i < head.count; i++) {
        TRY(value_take(&cursor, &key));
        TRY(value_take(&cursor, &value));
        if (!value_string(key, &name) || given_for(draft->publish, name) != NULL)
            continue;
        pack_value(&draft->pairs, key);
        pack_value(&draft->pairs, value);
        draft->count++;
    }
    return PAWL_OK;
}

static enum pawl_error draft_make(struct draft *draft, struct pawl_diag *diag)
{
    struct buffer whole = {0};
    TRY(text_edges_check(draft->publish->type, "the event type", diag));
    TRY(text_edges_check(draft->publish->id, "the event id", diag));
    text_add(draft, "type");
    text_add(draft, "id");
    text_add(draft, "source");
    text_add(draft, "subject");
    TRY(data_add(draft, diag));
    if (draft->publish->event_json == NULL)
        return PAWL_OK;
    enum pawl_error error = json_read(bytes_string(draft->publish->event_json), NULL, &whole, diag);
    if (error == PAWL_OK)
        error = rest_add(draft, buffer_bytes(&whole), diag);
    buffer_done(&whole);
    return error;
}

enum pawl_error published_pack(const struct pawl_publish *publish, struct buffer *event,
                               struct pawl_diag *diag)
{
    struct draft draft = {.publish = publish};
    enum pawl_error error = draft_make(&draft, diag);
    pack_map(event, draft.count);
    pack_value(event, buffer_bytes(&draft.pairs));
    if (error == PAWL_OK && (event->is_failed || draft.pairs.is_failed))
        error = diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the event");
    buffer_done(&draft.pairs);
    return error;
}
