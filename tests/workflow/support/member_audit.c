#include "tests/workflow/support/member_audit.h"

#include <assert.h>

#include "proto/base/array.h"
#include "workflow/rows/state.h"
#include "workflow/rows/values/member_row.h"

struct rows {
    struct row *at;
    size_t count;
};

struct audit {
    struct arena arena;
    struct changes rows;
    struct rows members, holders, timers;
};

static struct rows rows_of(struct audit *audit, enum row_table table, struct bytes prefix)
{
    enum { PAGE = 64 };
    const struct view *view = audit->rows.view;
    const struct bytes end = prefix.size > 0 ? key_end(&audit->arena, prefix) : prefix;
    struct rows rows = {};
    size_t capacity = 0;
    for (size_t count = PAGE; count == PAGE; rows.count += count) {
        const bool has_room = ARENA_RESERVE(&audit->arena, &rows.at, &capacity, rows.count + PAGE);
        assert(has_room);
        const struct bytes begin =
            rows.count > 0 ? arena_next(&audit->arena, rows.at[rows.count - 1].key) : prefix;
        const enum pawl_error error =
            view->scan(view->self, table, begin, end, PAGE, rows.at + rows.count, &count);
        assert(error == PAWL_OK);
    }
    return rows;
}

static struct timer_row timer_of(struct audit *audit, struct bytes value)
{
    struct timer_row timer;
    const enum pawl_error error =
        codec_decode(&schema_timer_row, value, &audit->arena, &timer, nullptr);
    assert(error == PAWL_OK);
    return timer.kind == TIMER_PARKED && timer.after.size > 0 ? timer_of(audit, timer.after)
                                                              : timer;
}

struct references {
    uint64_t claim_count, timer_count;
};

static struct references references_count(struct audit *audit, struct bytes id)
{
    struct references found = {};
    for (size_t i = 0; i < audit->holders.count; i++)
        found.claim_count +=
            memcmp(audit->holders.at[i].key.data + sizeof(struct id128), id.data, id.size) == 0;

    for (size_t i = 0; i < audit->timers.count; i++) {
        const struct timer_row timer = timer_of(audit, audit->timers.at[i].value);
        found.timer_count += timer.kind == TIMER_MEMBER && bytes_equal(timer.after, id);

        struct value_cursor cursor = value_cursor_of(timer.errand.value);
        for (struct value_handle handle; handle_next(&cursor, &handle);)
            found.claim_count += memcmp(handle.id, id.data, id.size) == 0;
    }
    return found;
}

static struct large_member member_of(struct audit *audit, size_t index)
{
    struct large_member member;
    const enum pawl_error error =
        large_member_find(&audit->rows, audit->members.at[index].key.data, &member);
    assert(error == PAWL_OK);
    return member;
}

static const char *members_check(struct audit *audit)
{
    size_t chunk_count = 0;
    for (size_t i = 0; i < audit->members.count; i++) {
        const struct large_member member = member_of(audit, i);
        const struct references found = references_count(audit, audit->members.at[i].key);
        if (found.claim_count != member.row.claim_count)
            return "a member counts other claims than it has";
        if (found.timer_count != (found.claim_count == 0))
            return "a member has both claims and a timer, or neither";
        if (found.claim_count > 0 && !large_member_is_complete(&member))
            return "an incomplete member is claimed";
        if (rows_of(audit, TABLE_CHUNK, audit->members.at[i].key).count != member.row.chunk_count)
            return "a member counts other chunks than it has";
        chunk_count += member.row.chunk_count;
    }
    return rows_of(audit, TABLE_CHUNK, (struct bytes){}).count == chunk_count
               ? nullptr
               : "a chunk has no member";
}

static const char *holders_check(struct audit *audit)
{
    for (size_t i = 0; i < audit->holders.count; i++) {
        const uint8_t *key = audit->holders.at[i].key.data;
        struct bytes value;
        if (changes_get(&audit->rows, TABLE_INSTANCE, bytes_of(key, sizeof(struct id128)),
                        &value) != PAWL_OK)
            return "a holder has no run";
        if (changes_get(&audit->rows, TABLE_MEMBER,
                        bytes_of(key + sizeof(struct id128), MEMBER_ID_BYTES), &value) != PAWL_OK)
            return "a holder has no member";
    }
    return nullptr;
}

static const char *unclaimed_check(struct audit *audit)
{
    uint64_t bytes = 0;
    for (size_t i = 0; i < audit->members.count; i++) {
        const struct large_member member = member_of(audit, i);
        bytes += member.row.claim_count == 0 ? member.handle.size : 0;
    }

    const struct rows sums =
        rows_of(audit, TABLE_META, key_unclaimed(&audit->arena, BYTES_LITERAL("")));
    for (size_t i = 0; i < sums.count; i++) {
        struct unclaimed_row row;
        const enum pawl_error error =
            codec_decode(&schema_unclaimed_row, sums.at[i].value, &audit->arena, &row, nullptr);
        assert(error == PAWL_OK);
        bytes -= row.bytes;
    }
    return bytes == 0 ? nullptr : "the unclaimed bytes are counted wrongly";
}

const char *member_audit(const struct view *view)
{
    struct audit audit = {};
    audit.rows = (struct changes){.view = view, .arena = &audit.arena};
    audit.members = rows_of(&audit, TABLE_MEMBER, (struct bytes){});
    audit.holders = rows_of(&audit, TABLE_HOLDER, (struct bytes){});
    audit.timers = rows_of(&audit, TABLE_TIMER, (struct bytes){});

    const char *flaw = members_check(&audit);
    flaw = flaw != nullptr ? flaw : holders_check(&audit);
    flaw = flaw != nullptr ? flaw : unclaimed_check(&audit);
    arena_done(&audit.arena);
    return flaw;
}
