#include "programs/traces/writer.h"

#include <stdlib.h>

#include "proto/base/utf8.h"
#include "proto/text/json.h"
#include "proto/value/value_merge.h"

enum { PAYLOAD_BYTES_MAX = 16 << 10 };

static uint64_t fnv1a(struct bytes bytes)
{
    uint64_t hash = 0xcbf29ce484222325;
    for (size_t i = 0; i < bytes.size; i++)
        hash = (hash ^ bytes.data[i]) * 0x100000001b3;
    return hash;
}

uint64_t span_id_derive(struct fold *fold)
{
    return (fnv1a(fold->event->id) + fold->span_count++) | UINT64_C(1) << 63;
}

/* Attributes */

static struct bytes characters_first(struct bytes text, size_t count)
{
    if (text.size <= count)
        return text;
    for (size_t i = 0; i < text.size; i++)
        if ((text.data[i] & 0xc0) != 0x80 && count-- == 0)
            return bytes_of(text.data, i);
    return text;
}

void span_text_add(const struct fold *fold, const char *key, struct bytes text)
{
    struct span_output *output = fold->output;
    otlp_span_text(&output->fields, key, characters_first(text, output->value_length_max));
}

struct bytes span_task_name(struct bytes path)
{
    const uint8_t *slash = path.size > 0 ? memrchr(path.data, '/', path.size) : NULL;
    return slash != NULL ? bytes_of(slash + 1, path.size - (size_t)(slash + 1 - path.data)) : path;
}

void span_task_add(const struct fold *fold, struct bytes path)
{
    span_text_add(fold, "pawl.task", path);
    span_text_add(fold, "pawl.task.name", span_task_name(path));
}

static void payload_add(const struct fold *fold, const char *key, struct bytes value)
{
    struct buffer json = {0}, kept = {0};
    if (!fold->output->has_payloads || value.size == 0)
        return;
    json_write(value, JSON_COMPACT, &json);
    utf8_keep_first(buffer_bytes(&json), PAYLOAD_BYTES_MAX, &kept);
    span_text_add(fold, key, buffer_bytes(&kept));
    buffer_done(&json);
    buffer_done(&kept);
}

void span_payload_add(const struct fold *fold, const char *key)
{
    payload_add(fold, key, fold->event->value);
}

/* The data of an error can be the whole response of a service, so no span has it. */
static void error_add(const struct fold *fold)
{
    struct buffer removal = {0}, error = {0};
    if (!fold->output->has_payloads || value_kind_of(fold->event->value) != VALUE_MAP)
        return;

    pack_map(&removal, 1);
    pack_text(&removal, "data");
    pack_null(&removal);
    if (!removal.is_failed)
        (void)value_map_merge(fold->event->value, buffer_bytes(&removal), false, &error);
    if (!error.is_failed)
        payload_add(fold, "pawl.error", buffer_bytes(&error));

    buffer_done(&error);
    buffer_done(&removal);
}

void span_outcome_add(const struct fold *fold, const char *outcome)
{
    struct bytes error = {0};
    span_text_add(fold, "pawl.outcome", bytes_string(outcome));
    if (strcmp(outcome, "completed") == 0) {
        span_payload_add(fold, "pawl.output");
    } else if (strcmp(outcome, "failed") == 0 || strcmp(outcome, "faulted") == 0) {
        /* The title and the detail of a problem can quote the workflow's data. */
        error = value_map_string(fold->event->value, BYTES_LITERAL("type"));
        error = error.size > 0 ? error : bytes_string(outcome);
        error_add(fold);
    } else if (strcmp(outcome, "lease-lost") == 0 || strcmp(outcome, "timed-out") == 0) {
        error = bytes_string(outcome);
    }
    span_text_add(fold, "error.type", error);
    if (error.size > 0)
        otlp_span_error(&fold->output->fields, error);
}

/* Spans */

static bool is_continued(const struct fold *fold)
{
    const struct sampler *sampler = &fold->output->sampler;
    const struct traced_run *run = fold->run;
    return fold->output->continues_callers && run->caller.span != 0 &&
           (sampler->is_parent_based ? run->is_caller_sampled
                                     : sampler_keeps(sampler, run->caller.trace));
}

/* Workers derive their trace context from the run ID, so their spans stay in the run's trace, and a
 * link leads there. One caller can start many runs, whose span ids must differ. */
static void copy_write(const struct fold *fold, struct span span, bool has_original)
{
    const struct traced_run *run = fold->run;
    struct span_output *output = fold->output;
    const uint64_t mask = fnv1a(id128_bytes(&run->id));
    if (has_original)
        otlp_span_link(&output->fields, span.context, "original");
    span.parent = span.context.span <= ROOT_SPAN ? run->caller.span : span.parent ^ mask;
    span.context = (struct span_context){run->caller.trace, span.context.span ^ mask};
    otlp_span(&output->batch, &span, buffer_bytes(&output->fields));
}

void span_write(const struct fold *fold, struct span span)
{
    const struct history_event *event = fold->event;
    struct span_output *output = fold->output;
    const bool is_sampled = sampler_keeps(&output->sampler, fold->run->id);
    span.context.trace = fold->run->id;
    if (span.start_us == 0 || span.start_us > span.end_us)
        span.start_us = span.end_us;
    span_text_add(fold, "pawl.namespace", event->namespace_name);
    span_text_add(fold, "pawl.workflow.id", event->workflow_id);
    span_text_add(fold, "pawl.definition", event->definition);
    if (is_sampled)
        otlp_span(&output->batch, &span, buffer_bytes(&output->fields));
    if (is_continued(fold))
        copy_write(fold, span, is_sampled);
    output->batch.is_failed |= output->fields.is_failed;
    buffer_reset(&output->fields);
}
