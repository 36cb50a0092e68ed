#include "workflow/run/attempts/error_headers.h"

#include "proto/value/counted.h"
#include "workflow/definition/calls/masked_headers.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/run.h"

/* Location, Link and WWW-Authenticate are missing on purpose: they can hold signed URLs and nonces.
 * docs/reference/connector-steps.md has this list too. */
static const char *const harmless[] = {
    "Age",
    "Allow",
    "Cache-Control",
    "Content-Encoding",
    "Content-Language",
    "Content-Length",
    "Content-Range",
    "Content-Type",
    "Date",
    "Deprecation",
    "ETag",
    "Expires",
    "Last-Modified",
    "RateLimit",
    "RateLimit-Limit",
    "RateLimit-Policy",
    "RateLimit-Remaining",
    "RateLimit-Reset",
    "Request-Id",
    "Retry-After",
    "Server",
    "Sunset",
    "Traceparent",
    "X-Amz-Request-Id",
    "X-Amzn-ErrorType",
    "X-Amzn-RequestId",
    "X-Correlation-Id",
    "X-RateLimit-Limit",
    "X-RateLimit-Remaining",
    "X-RateLimit-Reset",
    "X-Request-Id",
};

/* The reads of a run's definition, and of those that can catch its error. */
struct readers {
    const struct header_reads *at[CHILD_DEPTH_MAX + 1];
    size_t count;
};

static uint8_t lower(uint8_t c)
{
    return c >= 'A' && c <= 'Z' ? (uint8_t)(c | 0x20) : c;
}

static bool is_same_header(struct bytes one, struct bytes other)
{
    if (one.size != other.size)
        return false;
    for (size_t i = 0; i < one.size; i++)
        if (lower(one.data[i]) != lower(other.data[i]))
            return false;
    return true;
}

static enum pawl_error readers_find(struct decide *decide, const struct run *run,
                                    struct readers *readers)
{
    struct run_row row = run->row;
    while (readers->count <= CHILD_DEPTH_MAX && run_status_is_open(row.status) &&
           !row.is_quarantined) {
        const struct definition *definition;
        TRY(wf_version_get(decide, &row, &definition));
        readers->at[readers->count++] = &definition->header_reads;
        if (row.parent.step == 0)
            break;

        const enum pawl_error error = find_header(&decide->changes, row.parent.run, &row);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    }
    return PAWL_OK;
}

static bool is_recorded(const struct readers *readers, struct bytes name)
{
    for (size_t i = 0; i < sizeof harmless / sizeof *harmless; i++)
        if (is_same_header(bytes_string(harmless[i]), name))
            return true;

    for (size_t i = 0; i < readers->count; i++) {
        const struct header_reads *reads = readers->at[i];
        if (reads->unnamed != NULL) /* deployed before such a definition was rejected */
            return true;
        for (size_t k = 0; k < reads->count; k++)
            if (is_same_header(reads->names[k], name))
                return true;
    }
    return false;
}

static bool is_spelled_before(const struct readers *readers, size_t end, struct bytes spelling)
{
    for (size_t i = 0; i < end; i++)
        for (size_t k = 0; k < readers->at[i]->count; k++)
            if (bytes_equal(readers->at[i]->names[k], spelling))
                return true;
    return false;
}

static void spellings_pack(const struct readers *readers, struct bytes headers,
                           struct node_pair header, struct buffer *out)
{
    for (size_t i = 0; i < readers->count; i++)
        for (size_t k = 0; k < readers->at[i]->count; k++) {
            const struct bytes spelling = readers->at[i]->names[k];
            if (is_same_header(spelling, header.key) && !is_spelled_before(readers, i, spelling) &&
                value_map_part(headers, spelling).size == 0) {
                pack_string(out, spelling);
                pack_value(out, header.value);
            }
        }
}

static void headers_pack(const struct readers *readers, struct bytes headers, struct buffer *out)
{
    const struct counted map = counted_map(out);
    struct node_pairs pairs = node_pairs_of(headers);

    for (struct node_pair header; node_pair_next(&pairs, &header);) {
        pack_string(out, header.key);
        if (is_recorded(readers, header.key))
            pack_value(out, header.value);
        else
            pack_text(out, "***");
        spellings_pack(readers, headers, header, out);
    }
    counted_close(map);
}

/* Without readers, the data has no headers. */
static enum pawl_error data_make(struct decide *decide, const struct readers *readers,
                                 struct bytes data, struct bytes *data_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    const struct counted map = counted_map(out);
    struct node_pairs pairs = node_pairs_of(data);

    for (struct node_pair member; node_pair_next(&pairs, &member);) {
        if (!bytes_equal(member.key, BYTES_LITERAL("headers"))) {
            pack_string(out, member.key);
            pack_value(out, member.value);
        } else if (readers != NULL) {
            pack_string(out, member.key);
            headers_pack(readers, member.value, out);
        }
    }
    counted_close(map);
    return wf_scratch_take(decide, begin, data_out);
}

enum pawl_error wf_error_headers_mask(struct decide *decide, const struct run *run,
                                      const struct step_row *step, struct problem *problem)
{
    const struct bytes data = problem->data.value;
    /* A fork must get the errors that its original got. */
    if (data.size == 0 || run->reliving != NULL || !masked_headers_apply(step->type) ||
        value_kind_of(value_map_part(data, BYTES_LITERAL("headers"))) != VALUE_MAP)
        return PAWL_OK;

    struct readers readers = {};
    TRY(readers_find(decide, run, &readers));
    TRY(data_make(decide, &readers, data, &problem->data.value));

    /* As in the connector, the headers get only the space that the body leaves. */
    return error_data_fits(problem->data.value)
               ? PAWL_OK
               : data_make(decide, NULL, data, &problem->data.value);
}
