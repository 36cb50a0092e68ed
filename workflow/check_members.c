/* The part of wf_check about large members (rows/values/member_row.h). */
#include <assert.h>

#include "workflow/check.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/values/member_row.h"
#include "workflow/rows/values/patch.h"

static void check_held(struct check *check, struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    for (struct value_handle handle; handle_next(&cursor, &handle);)
        assert(has_row(check, TABLE_HOLDER, key_holder(&check->arena, check->run, handle.id)));
}

static struct bytes row_of(struct check *check, enum row_table table, struct bytes key)
{
    struct bytes value;
    const enum pawl_error error = changes_get(&check->rows, table, key, &value);
    assert(error == PAWL_OK);
    return value;
}

static void check_header(struct check *check)
{
    const struct live_value *live = check->row.values.elements;
    for (size_t i = 0; i < check->row.values.count; i++) {
        struct bytes value;
        const enum pawl_error error = stored_value_find(
            &check->rows, check->run, &check->row.values, live[i].number, VALUE_BORROWED, &value);
        assert(error == PAWL_OK);
        check_held(check, value);
    }

    const struct token_row *tokens = check->row.tokens.elements;
    for (size_t i = 0; i < check->row.tokens.count; i++)
        check_held(check, tokens[i].awaited.arguments);

    const struct pending_undo *undos = check->row.undos.elements;
    for (size_t i = 0; i < check->row.undos.count; i++) {
        struct undo_row undo;
        const enum pawl_error error = changes_get_row(
            &check->rows, TABLE_COMPENSATION,
            key_run_number(&check->arena, check->run, undos[i].number), &schema_undo_row, &undo);
        assert(error == PAWL_OK);
        check_held(check, undo.arguments);
    }
}

/* The older records and turns were checked when they were the newest. */
static void check_newest(struct check *check)
{
    const struct bytes key =
        key_journal(&check->arena, check->row.last_index, check->row.last_ordinal);
    struct journal_record record;
    const enum pawl_error error =
        journal_record_read(row_of(check, TABLE_JOURNAL, key), &check->arena, &record);
    assert(error == PAWL_OK);
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count; i++)
        check_held(check, events[i].value);

    const struct code_row *code = run_code(&check->row);
    if (code != nullptr && code->turn_count > 0)
        check_held(check, row_of(check, TABLE_TAKEN,
                                 key_code_turn(&check->arena, check->run, code->turn_count)));
}

static void check_holders(struct check *check)
{
    const struct view *view = check->rows.view;
    struct bytes begin = key_run(&check->arena, check->run);
    const struct bytes end = key_end(&check->arena, begin);
    uint64_t bytes = 0;
    for (;;) {
        struct row holder;
        size_t count;
        enum pawl_error error =
            view->scan(view->self, TABLE_HOLDER, begin, end, 1, &holder, &count);
        assert(error == PAWL_OK);
        if (count == 0)
            break;

        struct large_member member;
        assert(holder.key.size == HOLDER_KEY_BYTES);
        error = large_member_find(&check->rows, holder.key.data + sizeof check->run, &member);
        assert(error == PAWL_OK && large_member_is_complete(&member));
        assert(member.row.claim_count > 0 && member.row.timer_us == 0);
        bytes += member.handle.size;
        begin = arena_next(&check->arena, holder.key);
    }
    assert(bytes == check->row.member_bytes);
}

void wf_check_members(struct check *check)
{
    check_header(check);
    check_newest(check);
    check_holders(check);
}
