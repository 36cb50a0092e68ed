#include "node/daemon/crash_notes.h"

#include <fcntl.h>
#include <unistd.h>

#include "node/host/crash.h"
#include "node/host/say.h"
#include "node/replica/base/guard.h"

static const char file_name[] = "crashes";

static int notes_dir = -1; /* once the notes have been read */

/* Async-signal-safe. A note has to survive only this process, so it is not synced. */
static void note_append(int data_dir, const struct suspect *suspect, int flags)
{
    uint8_t record[SUSPECT_RECORD_BYTES];
    suspect_encode(suspect, record);
    const int fd = openat(data_dir, file_name, O_WRONLY | O_APPEND | O_CLOEXEC | flags, 0600);
    if (fd < 0)
        return;
    const ssize_t written = write(fd, record, sizeof record);
    (void)written; /* a lost note costs one more crash, or one more unblock */
    (void)close(fd);
}

static void defect_log(void *self, enum defect_event event, const struct suspect *suspect)
{
    static const char *const messages[] = {
        [DEFECT_CONTAINED] = "contained a failed assertion in the engine; please report it",
        [DEFECT_CRASHED] = "a node crashed in the engine; that work is blocked for an hour",
        [DEFECT_DISPATCH_FAILED] = "cannot dispatch a step because of a defect; please report it",
        [DEFECT_QUARANTINED] = "quarantined a run; pawl wf retry lifts the quarantine"};
    char run[37] = "none";
    (void)self;
    if (event == DEFECT_UNBLOCKED) {
        say(SAY_INFO, "an operator has unblocked the work of earlier crashes", "%s", "");
        note_append(notes_dir, suspect, 0);
        return;
    }
    if (event == DEFECT_VERSION_QUARANTINED) {
        say(SAY_ERROR,
            "quarantined a definition version; pawl cluster unblock lifts the quarantine",
            "version=\"%s\"", suspect->version);
        return;
    }
    if (!id128_is_none(suspect->run))
        id128_format(suspect->run, run);
    say(SAY_ERROR,
        event == DEFECT_CRASHED && suspect->kind == SUSPECT_LASTING
            ? "a node crashed in the engine; that work is blocked until pawl cluster unblock"
            : messages[event],
        "run=%s fingerprint=%016llx cause=\"%s\"", run, (unsigned long long)suspect->fingerprint,
        suspect->cause);
}

const struct defects_port crash_notes_log = {.report = defect_log};

/* Runs in the signal handler. */
static void note_write(int data_dir, const char *cause)
{
    const struct engine_work *work = guard_work();
    if (work == NULL)
        return;
    const struct suspect suspect = suspect_of(work, cause);
    note_append(data_dir, &suspect, O_CREAT);
}

/* Keeps only the complete records of crashes that still block their work. */
static void notes_filter(struct buffer *notes, uint64_t now_us)
{
    const size_t end = notes->size - notes->size % SUSPECT_RECORD_BYTES;
    uint64_t unblocked_us = 0;
    for (size_t at = 0; at < end; at += SUSPECT_RECORD_BYTES) {
        const struct suspect note = suspect_decode(notes->data + at);
        if (note.kind == SUSPECT_UNBLOCK && note.at_us > unblocked_us)
            unblocked_us = note.at_us;
    }
    notes->size = 0;
    for (size_t at = 0; at < end; at += SUSPECT_RECORD_BYTES) {
        const struct suspect note = suspect_decode(notes->data + at);
        if (note.kind == SUSPECT_UNBLOCK || note.at_us < unblocked_us ||
            suspect_crash_end_us(&note, unblocked_us) <= now_us)
            continue;
        memmove(notes->data + notes->size, notes->data + at, SUSPECT_RECORD_BYTES);
        notes->size += SUSPECT_RECORD_BYTES;
    }
}

static void notes_trim(const struct data_dir *dir, struct buffer *notes, uint64_t now_us)
{
    const size_t size_before = notes->size;
    struct pawl_diag diag = {.text = ""};
    notes_filter(notes, now_us);
    if (notes->size == 0)
        (void)unlinkat(dir->fd, file_name, 0);
    else if (notes->size < size_before &&
             data_dir_write(dir, file_name, buffer_bytes(notes), &diag) != PAWL_OK)
        say(SAY_WARNING, "cannot delete expired crash notes", "detail=\"%s\"", diag.text);
}

void crash_notes_open(const struct data_dir *dir, struct replica *replica)
{
    struct buffer notes = {0};
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error = data_dir_read(dir, file_name, &notes, &diag);
    if (error == PAWL_OK) {
        notes_trim(dir, &notes, replica_status(replica).clock_us);
        replica_learn_crashes(replica, buffer_bytes(&notes));
    } else if (error != PAWL_E_NOT_FOUND) {
        say(SAY_WARNING, "cannot read the crash notes", "detail=\"%s\"", diag.text);
    }
    buffer_done(&notes);
    notes_dir = dir->fd;
    crash_notes_with(note_write);
}
