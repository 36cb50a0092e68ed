/* A log that is gone although its node has begun: whatever becomes of the first start without it,
 * no later one takes it for a log that never was. */
#include "tests/node/log/suites.h"

#include <stdio.h>

#include "node/log/wal.h"
#include "tests/sim/world/disk.h"

enum { SEGMENT_BYTES = 4096, LIVES = 12 };

/* One start. True: the log is open, and *incarnation_out is what it says. */
static bool start(struct sim_disk *disk, uint64_t salt, uint64_t *incarnation_out)
{
    const struct wal_options options = {.disk = sim_disk_port(disk),
                                        .node = 1,
                                        .salt = salt,
                                        .segment_bytes = SEGMENT_BYTES,
                                        .spare_segments = 1,
                                        .has_begun = true};
    struct arena arena = {0};
    struct wal_recovery recovery;
    struct wal *wal;
    const bool is_open = wal_open(&options, &arena, &recovery, &wal, NULL) == PAWL_OK;
    if (is_open) {
        *incarnation_out = recovery.incarnation;
        wal_close(wal);
    }
    arena_done(&arena);
    return is_open;
}

/* Starts that each end at their call number `calls` that changes the disk, by a kill or a power
 * cut, then one that succeeds. */
static uint64_t incarnation_after(uint64_t seed, uint64_t calls, bool is_power_cut)
{
    struct sim_disk *disk = sim_disk_new(seed);
    uint64_t incarnation = 0;
    for (uint64_t life = 1; life <= LIVES; life++) {
        sim_disk_crash_after(disk, calls);
        if (start(disk, life, &incarnation))
            break;
        if (is_power_cut)
            sim_disk_crash(disk);
        else
            sim_disk_heal(disk);
    }
    sim_disk_heal(disk);
    if (!start(disk, LIVES + 1, &incarnation))
        incarnation = 0;
    sim_disk_free(disk);
    return incarnation;
}

const char *suite_lost_log(uint64_t seed)
{
    static char wrong[128];
    for (uint64_t calls = 0; calls < 20; calls++)
        for (int is_power_cut = 0; is_power_cut < 2; is_power_cut++)
            if (incarnation_after(seed, calls, is_power_cut != 0) == 0) {
                snprintf(wrong, sizeof wrong, "a lost log looks new after a %s at call %llu",
                         is_power_cut != 0 ? "power cut" : "kill", (unsigned long long)calls);
                return wrong;
            }
    return NULL;
}
