#include "workflow/rows/quota.h"

#include "proto/base/limits.h"
#include "proto/value/value.h"

static const struct field rule_fields[] = {
    FIELD(struct quota_rule, open_count, 1, FIELD_U64),
    FIELD(struct quota_rule, stored_bytes, 2, FIELD_U64),
    FIELD(struct quota_rule, payload_bytes, 3, FIELD_U64),
    FIELD(struct quota_rule, starts, 4, FIELD_U32),
    FIELD(struct quota_rule, starts_us, 5, FIELD_U64),
    FIELD(struct quota_rule, burst, 6, FIELD_U32),
    FIELD(struct quota_rule, event_bytes, 7, FIELD_U64),
    FIELD(struct quota_rule, dedup_us, 8, FIELD_U64),
};
static const struct schema schema_rule = SCHEMA("quota-rule", struct quota_rule, rule_fields);

static const struct field use_fields[] = {
    FIELD(struct quota_use, open_count, 1, FIELD_I64),
    FIELD(struct quota_use, stored_bytes, 2, FIELD_I64),
};
static const struct schema schema_use = SCHEMA("quota-use", struct quota_use, use_fields);

static const struct field census_fields[] = {
    FIELD(struct census, index, 1, FIELD_U64),
    FIELD(struct census, begin, 2, FIELD_ID),
    FIELD(struct census, end, 3, FIELD_ID),
    FIELD(struct census, younger, 4, FIELD_ID),
    FIELD(struct census, moved, 5, FIELD_MESSAGE, .schema = &schema_use),
};
static const struct schema schema_census = SCHEMA("census", struct census, census_fields);

static const struct field row_fields[] = {
    FIELD(struct quota_row, rule, 1, FIELD_MESSAGE, .schema = &schema_rule),
    FIELD(struct quota_row, used, 2, FIELD_MESSAGE, .schema = &schema_use),
    FIELD(struct quota_row, census, 3, FIELD_MESSAGE, .schema = &schema_census),
    FIELD(struct quota_row, full_ns, 4, FIELD_U64),
    FIELD(struct quota_row, again_us, 5, FIELD_U64),
    FIELD(struct quota_row, missed_count, 6, FIELD_U64),
};
const struct schema schema_quota_row = SCHEMA("quota-row", struct quota_row, row_fields);

static const struct field range_fields[] = {
    FIELD(struct census_range, namespace_name, 1, FIELD_STRING),
    FIELD(struct census_range, census, 2, FIELD_MESSAGE, .schema = &schema_census),
    FIELD(struct census_range, used, 3, FIELD_MESSAGE, .schema = &schema_use),
    FIELD(struct census_range, next_end, 4, FIELD_ID),
};
const struct schema schema_census_range = SCHEMA("census-range", struct census_range, range_fields);

void quota_use_add(struct quota_use *sum, struct quota_use more, struct quota_use less)
{
    sum->open_count += more.open_count - less.open_count;
    sum->stored_bytes += more.stored_bytes - less.stored_bytes;
}

struct quota_use quota_use_of(const struct run_row *row, size_t header_bytes)
{
    if (row->status == RUN_FORGOTTEN)
        return (struct quota_use){0, 0};
    return (struct quota_use){.open_count = run_status_is_open(row->status),
                              .stored_bytes =
                                  (int64_t)(header_bytes + row->stored_bytes + row->member_bytes)};
}

enum pawl_error quota_use_read(struct bytes header, struct bytes namespace_name,
                               struct arena *arena, struct quota_use *use_out)
{
    struct run_row row;
    const enum pawl_error error = codec_decode(&schema_run_use, header, arena, &row, NULL);
    if (error != PAWL_OK)
        return error == PAWL_E_NO_MEMORY ? error : PAWL_E_CORRUPT;
    *use_out = bytes_equal(row.namespace_name, namespace_name) ? quota_use_of(&row, header.size)
                                                               : (struct quota_use){0, 0};
    return PAWL_OK;
}

uint64_t quota_event_budget(const struct quota_rule *rule)
{
    return rule->event_bytes != 0 ? rule->event_bytes : EVENTS_KEPT_BYTES_MAX;
}

/* The overhead is not stored, so the counters that any release wrote give the right result. */
uint64_t quota_event_use(const struct events_row *kept)
{
    return kept->bytes + kept->count * EVENT_OVERHEAD_BYTES;
}

static void most_pack(struct buffer *out, const char *key, uint64_t most)
{
    pack_text(out, key);
    if (most != 0)
        pack_unsigned(out, most);
    else
        pack_null(out);
}

void quota_pack(struct buffer *out, struct bytes namespace_name, const struct quota_row *row,
                const struct events_row *kept)
{
    /* Any other value of dedupMs shows that `dedup` is set. */
    const bool is_set_to_default = row->rule.dedup_us == EVENT_ID_KEPT_MS * 1000;
    pack_map(out, 14 + is_set_to_default);
    pack_pair_string(out, "namespace", namespace_name);
    pack_pair_unsigned(out, "open", (uint64_t)row->used.open_count);
    most_pack(out, "openMax", row->rule.open_count);
    pack_pair_unsigned(out, "storedBytes", (uint64_t)row->used.stored_bytes);
    most_pack(out, "storedBytesMax", row->rule.stored_bytes);
    most_pack(out, "payloadBytesMax", row->rule.payload_bytes);
    most_pack(out, "startsMax", row->rule.starts);
    most_pack(out, "startsMs", row->rule.starts_us / 1000);
    most_pack(out, "burst", row->rule.burst);
    pack_pair_unsigned(out, "eventBytes", quota_event_use(kept));
    pack_pair_unsigned(out, "eventBytesMax", quota_event_budget(&row->rule));
    pack_pair_unsigned(out, "dedupMs",
                       row->rule.dedup_us != 0 ? row->rule.dedup_us / 1000 : EVENT_ID_KEPT_MS);
    if (is_set_to_default) {
        pack_text(out, "isDedupSet");
        pack_bool(out, true);
    }
    pack_pair_unsigned(out, "missed", row->missed_count);
    pack_text(out, "isCounted");
    pack_bool(out, quota_is_counted(row));
}
