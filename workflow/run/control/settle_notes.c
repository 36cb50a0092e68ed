/* Selects the notes of a run for `settle`, so that an operator can release runs that have started
 * below cluster version 15. Their entries do not record reads, so the definition has to show
 * them. */
#include "workflow/definition/calls/reads.h"
#include "workflow/rows/derived/note.h"
#include "workflow/run/control/settle.h"
#include "workflow/run/eval/cache.h"

static bool task_is_read(const struct task *task)
{
    /* The `with` of a function's call is not what its connector receives. */
    const bool is_direct =
        bytes_equal(value_map_string(task->source, BYTES_LITERAL("call")), task->call_type);

    return is_direct && task->compensation == NULL && !task->is_at_most_once &&
           task->callback_secret.size == 0 &&
           step_is_read(task->call_type, value_map_part(task->source, BYTES_LITERAL("with")));
}

static enum pawl_error nature_recover(struct decide *decide, const struct run *run,
                                      struct unknown_step *entry)
{
    /* After a migration, the path of the entry can belong to another version. */
    if (entry->covered_by.size > 0 || entry->is_interrupted || run->row.past_versions.count > 0 ||
        wf_version_is_quarantined(decide, &run->row))
        return PAWL_OK;

    struct bytes stored;
    const enum pawl_error error = wf_definition_row(&decide->changes, &run->row, &stored);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    const struct definition *definition;
    TRY(wf_version_get(decide, &run->row, &definition));
    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        if (bytes_equal(task->pointer, entry->task) && bytes_equal(task->call_type, entry->type) &&
            task_is_read(task))
            entry->nature = NATURE_READ;
    }
    return PAWL_OK;
}

enum pawl_error wf_settle_is_note(struct decide *decide, const struct run *run,
                                  struct unknown_step entry, bool *is_note_out)
{
    *is_note_out = false;
    if (!id128_is_none(entry.child))
        return PAWL_OK;

    if (!run->row.keeps_notes) {
        /* The entry of an unread error may be all that holds a doubt which counts as handled. */
        if (entry.cause == LISTED_DROPPED && run->row.handled_count > 0 &&
            !run->row.may_have_rethrown)
            return PAWL_OK;
        TRY(nature_recover(decide, run, &entry));
    }

    /* The effect `none` would be false for the other notes, or would allow a retry. */
    const enum note note = note_of(&entry);
    *is_note_out = note == NOTE_READ || (note == NOTE_HARMLESS && !entry.is_interrupted) ||
                   (note == NOTE_NO_EFFECT && entry.cause == LISTED_DROPPED);
    return PAWL_OK;
}
