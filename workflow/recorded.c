/* What rows tell the replica: keys of timers and of hand-outs, and a hand-out rebuilt. */
#include "workflow/engine.h"
#include "workflow/gate/gate.h"
#include "workflow/rows/derived/step_state.h"
#include "workflow/rows/find.h"
#include "workflow/rows/values/patch.h"
#include "workflow/run/eval/checkpoint.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/slots/kept.h"

bool wf_commit_is_late(uint64_t took_us)
{
    return took_us > GATE_COMMIT_US;
}

uint64_t timer_key_due_us(struct bytes key)
{
    uint64_t due_us;
    struct id128 run;
    uint32_t number;
    return key_timer_parse(key, &due_us, &run, &number) ? due_us : UINT64_MAX;
}

bool timer_key_is_runless(struct bytes key)
{
    uint64_t due_us;
    struct id128 owner;
    uint32_t number;
    return key_timer_parse(key, &due_us, &owner, &number) && number == REQUEST_TIMER_NUMBER;
}

bool timer_key_is_listen(struct bytes key)
{
    uint64_t due_us;
    struct id128 owner;
    uint32_t number;
    return key_timer_parse(key, &due_us, &owner, &number) && number == LISTEN_TIMER_NUMBER;
}

bool timer_key_is_range(struct bytes key)
{
    uint64_t due_us;
    struct id128 owner;
    uint32_t number;
    return key_timer_parse(key, &due_us, &owner, &number) &&
           be32_get(owner.byte + 12) == EVENT_RANGE_PART;
}

static bool timer_read(const struct row *timer, struct arena *arena, struct timer_row *row_out)
{
    return codec_decode(&schema_timer_row, timer->value, arena, row_out, NULL) == PAWL_OK;
}

static bool run_of(struct bytes key, const struct timer_row *row, struct id128 *run_out)
{
    uint64_t due_us;
    uint32_t number;
    if (!key_timer_parse(key, &due_us, run_out, &number) || number == REQUEST_TIMER_NUMBER)
        return false;
    if (row->kind == TIMER_ERRAND && row->errand.kind == ERRAND_REPORT)
        *run_out = row->errand.parent.run;
    return row->kind != TIMER_SCHEDULE && row->kind != TIMER_ADMISSION &&
           (row->kind != TIMER_ERRAND || row->errand.kind == ERRAND_REPORT);
}

bool timer_run(const struct row *timer, struct arena *arena, struct id128 *run_out)
{
    struct timer_row row;
    return timer_read(timer, arena, &row) && run_of(timer->key, &row, run_out);
}

bool timer_ends_child(struct bytes value, struct arena *arena)
{
    struct timer_row row;
    if (!timer_read(&(struct row){.value = value}, arena, &row) || row.kind != TIMER_ERRAND)
        return false;

    return row.errand.kind == ERRAND_CANCEL || row.errand.kind == ERRAND_TERMINATE ||
           row.errand.kind == ERRAND_UNDO;
}

struct bytes timer_namespace(const struct view *view, const struct row *timer, struct arena *arena)
{
    struct timer_row row;
    struct run_row use;
    struct id128 run;
    struct bytes header;
    if (!timer_read(timer, arena, &row))
        return bytes_of(NULL, 0);
    if (row.kind == TIMER_EVENT_EXPIRY)
        return TIMER_EXPIRY_NAMESPACE;
    if (!run_of(timer->key, &row, &run))
        return row.row.size > 0 ? key_namespace(row.row) : row.errand.namespace_name;
    return view->get(view->self, TABLE_INSTANCE, id128_bytes(&run), &header) == PAWL_OK &&
                   codec_decode(&schema_run_use, header, arena, &use, NULL) == PAWL_OK
               ? use.namespace_name
               : bytes_of(NULL, 0);
}

bool handout_key_parse(struct bytes key, struct id128 *session_out, struct msg_fence *fence_out)
{
    if (key.size != 40)
        return false;
    memcpy(session_out->byte, key.data, 16);
    *fence_out = (struct msg_fence){.partition = be32_get(key.data + 16),
                                    .term = be64_get(key.data + 20),
                                    .index = be64_get(key.data + 28),
                                    .ordinal = be32_get(key.data + 36)};
    return true;
}

struct bytes handout_key_prefix(const struct id128 *session)
{
    return id128_bytes(session);
}

enum pawl_error wf_revoked_scan(const struct view *view, struct arena *arena, struct bytes begin,
                                struct bytes end, size_t row_max, struct row *rows_out,
                                size_t *count_out)
{
    const struct bytes all = kept_key(arena, KEPT_BY_STEP, bytes_of(NULL, 0));
    begin = kept_key(arena, KEPT_BY_STEP, begin);
    end = end.size > 0 ? kept_key(arena, KEPT_BY_STEP, end) : key_end(arena, all);
    if (all.data == NULL || begin.data == NULL || end.data == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(view->scan(view->self, TABLE_TURN, begin, end, row_max, rows_out, count_out));
    for (size_t i = 0; i < *count_out; i++)
        rows_out[i].key =
            bytes_of(rows_out[i].key.data + all.size, rows_out[i].key.size - all.size);
    return PAWL_OK;
}

static enum pawl_error handout_rebuild(const struct changes *rows, struct handout_row handout,
                                       const struct msg_fence *fence,
                                       struct msg_handout *handout_out)
{
    struct run_row instance;
    TRY(find_header(rows, handout.run, &instance));
    const struct step_row *awaited = awaited_step(&instance, handout.step);
    if (awaited == NULL || !step_is_out_under(awaited, fence))
        return PAWL_E_CORRUPT;
    struct step_row step = *awaited;
    if (step.arguments_value != 0)
        TRY(stored_value_find(rows, handout.run, &instance.values, step.arguments_value,
                              VALUE_BORROWED, &step.arguments));
    TRY(wf_handout_fill(rows->arena, &instance, handout.run, handout.step, &step, handout_out));
    const struct checkpoint *checkpoint = wf_checkpoint_of(&instance, handout.step);
    if (checkpoint == NULL)
        return PAWL_OK;
    return stored_value_find(rows, handout.run, &instance.values, checkpoint->number,
                             VALUE_BORROWED, &handout_out->checkpoint);
}

enum pawl_error wf_handout(const struct view *view, struct id128 session,
                           const struct msg_fence *fence, struct arena *arena,
                           struct msg_handout *handout_out)
{
    const struct changes rows = {.view = view, .arena = arena};
    struct handout_row handout = {.step = 0};
    enum pawl_error error = changes_get_row(
        &rows, TABLE_HANDOUT, key_handout(arena, session, fence), &schema_handout_row, &handout);
    handout_out->run = handout.run;
    TRY(error);
    error = handout_rebuild(&rows, handout, fence, handout_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
}
