/* The sentences of an explanation contain its advice, so they cannot be hidden as a whole. Instead,
 * the texts that they would quote are replaced first. */
#include "workflow/privacy/redact.h"

#include <stdio.h>

#include "workflow/definition/read/node.h"
#include "workflow/query/why.h"

static void text_add(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* Writes the awaited types, without the values by which they are correlated. */
static void events_describe(const struct wait *wait, struct buffer *out)
{
    struct node_elements filters = node_elements_of(wait->events);
    for (struct bytes filter; node_element_next(&filters, &filter);) {
        const struct bytes type = value_map_string(filter, BYTES_LITERAL("type"));
        text_add(out, out->size > 0 ? ", or " : "");
        text_add(out, type.size > 0 ? "'" : "any type");
        buffer_append(out, type.data, type.size);
        text_add(out, type.size > 0 ? "'" : "");
    }
}

static void error_describe(const struct wait *wait, struct buffer *out)
{
    const struct bytes name = wait->error_type.size > 0 ? wait->error_type : wait->incident_kind;
    char status[32] = "";
    if (wait->error_status != 0)
        snprintf(status, sizeof status, ", status %u", wait->error_status);

    buffer_append(out, name.data, name.size);
    text_add(out, status);
    text_add(out, out->size > 0 ? " (message hidden)" : HIDDEN_TEXT);
}

static void detail_write(const struct wait *wait, struct buffer *out)
{
    switch ((enum wait_cause)wait->cause) {
    case WAIT_FOR_RESUME:
    case WAIT_FOR_LIMIT:
    case WAIT_FOR_QUEUE:
    case WAIT_FOR_OUTCOME:
    case WAIT_FOR_DECISION:
    case WAIT_FOR_DRAIN:
        buffer_append(out, wait->detail.data, wait->detail.size);
        return;
    case WAIT_FOR_EVENT:
        events_describe(wait, out);
        return;
    case WAIT_FOR_WORKER:
    case WAIT_FOR_REPORT:
    case WAIT_FOR_TIME:
    case WAIT_FOR_RETRY:
    case WAIT_FOR_PERSON:
    case WAIT_FOR_TURN:
    case WAIT_FOR_UNDO:
    case WAIT_FOR_RESCUE:
    case WAIT_FOR_CHILD:
    case WAIT_FOR_INQUIRY:
    case WAIT_FOR_START:
    case WAIT_CAUSES:
        break;
    }
    error_describe(wait, out);
}

static enum pawl_error wait_redact(struct wait *wait, struct arena *arena)
{
    /* The task of a failure is the `instance` of its error, which `raise` can compute. */
    if (wait->cause == WAIT_FOR_RESCUE && !bytes_have_prefix(wait->task, BYTES_LITERAL("/do/")))
        wait->task = bytes_of(NULL, 0);

    if (!allowed_message(wait->obstacle_reason))
        wait->obstacle =
            wait->obstacle_reason.size > 0 ? wait->obstacle_reason : BYTES_LITERAL(HIDDEN_TEXT);
    if (wait->detail.size == 0)
        return PAWL_OK;

    struct buffer text = {0};
    detail_write(wait, &text);
    wait->detail = arena_copy(arena, buffer_bytes(&text));
    const bool is_complete = !text.is_failed && wait->detail.size == text.size;
    buffer_done(&text);
    return is_complete ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error redact_why(struct bytes *found, struct arena *arena)
{
    struct why why;
    TRY(codec_decode(&schema_why, *found, arena, &why, NULL));

    struct wait *waits = why.waits.elements;
    for (size_t i = 0; i < why.waits.count; i++)
        TRY(wait_redact(&waits[i], arena));

    *found = codec_encode_in(arena, &schema_why, &why);
    return found->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
