#include "node/daemon/crash_notes.h"

#include <fcntl.h>
#include <unistd.h>

#include "node/host/crash.h"
#include "node/host/say.h"
#include "node/replica/base/guard.h"

static const char file_name[] = "crashes";

static void defect_log(void *self, enum defect_event event, const struct suspect *suspect)
{
    static const char *const messages[] = {
        [DEFECT_CONTAINED] = "contained a failed assertion in the engine; please report it",
        [DEFECT_CRASHED] = "a node crashed in the engine; that work is blocked for an hour",
        [DEFECT_QUARANTINED] = "quarantined a run; pawl wf retry lifts the quarantine"};
    char run[37] = "none";
    (void)self;
    if (!id128_is_none(suspect->run))
        id128_format(suspect->run, run);
    say(SAY_ERROR, messages[event], "run=%s fingerprint=%016llx cause=\"%s\"", run,
        (unsigned long long)suspect->fingerprint, suspect->cause);
}

const struct defects_port crash_notes_log = {.report = defect_log};

/* Runs in the signal handler. The note has to survive only this process, so it is not synced. */
static void note_write(int data_dir, const char *cause)
{
    const struct engine_work *work = guard_work();
    uint8_t record[SUSPECT_RECORD_BYTES];
    if (work == NULL)
        return;
    const struct suspect suspect = suspect_of(work, cause);
    suspect_encode(&suspect, record);
    const int fd = openat(data_dir, file_name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    const ssize_t written = fd < 0 ? -1 : write(fd, record, sizeof record);
    (void)written; /* the process ends either way */
}

/* Keeps the complete records that have not expired, so that the next one is appended in line. */
static void notes_trim(const struct data_dir *dir, struct bytes notes, uint64_t now_us)
{
    const size_t end = notes.size - notes.size % SUSPECT_RECORD_BYTES;
    size_t begin = 0;
    struct pawl_diag diag = {.text = ""};
    while (begin < end && suspect_decode(notes.data + begin).at_us + SUSPECT_CRASH_US <= now_us)
        begin += SUSPECT_RECORD_BYTES;
    if (begin == end)
        (void)unlinkat(dir->fd, file_name, 0);
    else if (end - begin < notes.size &&
             data_dir_write(dir, file_name, bytes_of(notes.data + begin, end - begin), &diag) !=
                 PAWL_OK)
        say(SAY_WARNING, "cannot delete expired crash notes", "detail=\"%s\"", diag.text);
}

void crash_notes_open(const struct data_dir *dir, struct replica *replica)
{
    struct buffer notes = {0};
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error = data_dir_read(dir, file_name, &notes, &diag);
    if (error == PAWL_OK) {
        replica_learn_crashes(replica, buffer_bytes(&notes));
        notes_trim(dir, buffer_bytes(&notes), replica_status(replica).clock_us);
    } else if (error != PAWL_E_NOT_FOUND) {
        say(SAY_WARNING, "cannot read the crash notes", "detail=\"%s\"", diag.text);
    }
    buffer_done(&notes);
    crash_notes_with(note_write);
}
