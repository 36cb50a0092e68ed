#include "node/storage/verdicts.h"

#include <unistd.h>

#include "node/host/say.h"

void verdict_stopped(const struct data_dir *dir, struct bytes why)
{
    struct pawl_diag diag = {0};
    if (data_dir_stop(dir, why, &diag) != PAWL_OK) {
        say(SAY_ERROR, "cannot record that this node has stopped", "why=\"%s\"", diag.text);
        say_end();
        _exit(EXIT_FAILED);
    }
    say(SAY_ERROR, "this node has stopped; its data is preserved", "why=\"%.*s\"", (int)why.size,
        (const char *)why.data);
}

void verdict_damaged(struct storage *storage, struct bytes why)
{
    struct pawl_diag diag = {0};
    say(SAY_ERROR,
        "the store of this node is corrupt; the node is quarantined and cannot be the leader",
        "why=\"%.*s\"", (int)why.size, (const char *)why.data);
    if (storage->damage.size == 0 && storage_condemn(storage, why, &diag) != PAWL_OK)
        say(SAY_ERROR, "cannot record that the store of this node is corrupt", "why=\"%s\"",
            diag.text);
}
