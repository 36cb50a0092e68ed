/* The keeper: makes one backup after the other, whatever happens meanwhile. Each must be the rows
 * as of one entry, which is no older than anything that was heard before it was begun. */
#include <stdlib.h>

#include "node/store/rows_sum.h"
#include "tests/sim/actors/actors.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

enum { REST_US_PER_BYTE = 20 };

/* The file and its place outlive the program, as on a disk. */
struct keeper_actor {
    struct host *host;
    struct buffer file, place;
    uint64_t floor_index; /* as heard in this cluster when the file was begun */
    uint64_t rest_until_us;
    struct id128 cluster;
    bool is_asking;
};

static void begin(void *self)
{
    struct keeper_actor *keeper = self;
    keeper->is_asking = false;
    host_timer(keeper->host, random_below(&keeper->host->random, 500000), 0);
}

static void begin_file(struct keeper_actor *keeper)
{
    buffer_reset(&keeper->file);
    buffer_reset(&keeper->place);
}

static void timer(void *self, uint64_t detail)
{
    struct keeper_actor *keeper = self;
    struct host *host = keeper->host;
    host_timer(host, random_between(&host->random, 1000, 200000), detail);
    const bool is_new = keeper->place.size == 0;
    /* That one is begun is on record, as an entry: the log must come to rest. */
    if (keeper->is_asking || host->sim->is_finished || (is_new && host->sim->is_healing))
        return;
    if (host->sim->events.now_us < keeper->rest_until_us)
        return;
    if (is_new) {
        keeper->floor_index = host->sim->ledger.heard_index;
        keeper->cluster = host->sim->chain.cluster;
    }
    struct buffer body = {0};
    const struct msg_backup message = {.place = buffer_bytes(&keeper->place)};
    codec_encode(&schema_backup, &message, &body);
    struct client_input input = {.kind = CLIENT_IN_REQUEST,
                                 .request = {.token = 1,
                                             .kind = REQUEST_BACKUP,
                                             .body = buffer_bytes(&body),
                                             .deadline_ms = host_now_ms(host) + 2000}};
    keeper->is_asking = true;
    host_input(host, &input);
    buffer_done(&body);
}

/* ---- a whole file ---- */

static void check_file(struct keeper_actor *keeper)
{
    struct sim *sim = keeper->host->sim;
    struct rows_map *map = rows_map_new(&sim_rows_options);
    const struct rows_port rows = rows_map_port(map);
    const bool was_set_back = !id128_equal(keeper->cluster, sim->chain.cluster);
    const uint64_t floor_index = was_set_back ? sim->chain.first : keeper->floor_index;
    const struct bytes file = buffer_bytes(&keeper->file);
    struct arena arena = {0};
    struct backup_content content;
    struct pawl_diag diag = {0};
    const enum pawl_error error = restoration_load(file, &rows, &arena, &content, &diag);
    if (error != PAWL_OK)
        sim_fail(sim, "backup", "it cannot be restored: %s", diag.text);
    else if (!id128_equal(content.head.cluster, sim->chain.cluster))
        sim_fail(sim, "backup", "it was begun in the cluster before this one");
    else if (content.mark.index < floor_index || content.mark.index > chain_last_index(&sim->chain))
        sim_fail(sim, "backup", "it is as of %llu, and %llu was known when it was begun",
                 (unsigned long long)content.mark.index, (unsigned long long)floor_index);
    else if (memcmp(content.sums, sim->chain.entries[content.mark.index].sums,
                    sizeof content.sums) != 0)
        sim_fail(sim, "backup", "its rows are not those as of %llu",
                 (unsigned long long)content.mark.index);
    totals_count(&sim->totals, TOTAL_BACKUPS);
    restoration_keep(&sim->restoration, file);
    rows_map_free(map);
    arena_done(&arena);
}

static void answer(void *self, const struct client_output *answer)
{
    struct keeper_actor *keeper = self;
    keeper->is_asking = false;
    if (answer->error == PAWL_E_NOT_FOUND) {
        totals_count(&keeper->host->sim->totals, TOTAL_BACKUPS_LATE);
        begin_file(keeper);
    }
    if (answer->error != PAWL_OK)
        return;
    const struct bytes data = value_map_binary(answer->answer, BYTES_LITERAL("data"));
    const struct bytes place = value_map_binary(answer->answer, BYTES_LITERAL("place"));
    buffer_append(&keeper->file, data.data, data.size);
    buffer_reset(&keeper->place);
    buffer_append(&keeper->place, place.data, place.size);
    if (!value_map_is_true(answer->answer, BYTES_LITERAL("isOver")))
        return;
    check_file(keeper);
    /* Large backups without a pause would take most of the run's CPU time. */
    keeper->rest_until_us = keeper->host->sim->events.now_us + keeper->file.size * REST_US_PER_BYTE;
    begin_file(keeper);
}

static void no_handout(void *self, const struct client_output *output)
{
    struct keeper_actor *keeper = self;
    (void)output;
    sim_fail(keeper->host->sim, "P4", "a client that works for nobody was handed a step");
}

static void keeper_free(void *self)
{
    struct keeper_actor *keeper = self;
    buffer_done(&keeper->file);
    buffer_done(&keeper->place);
    free(keeper);
}

struct actor keeper_new(struct host *host)
{
    struct keeper_actor *keeper = must_alloc(sizeof *keeper);
    keeper->host = host;
    return (struct actor){.self = keeper,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = keeper_free};
}
