#include "tests/sim/check/cluster/reads.h"

#include <assert.h>
#include <stdio.h>

#include "tests/sim/check/cluster/read_verdict.h"
#include "tests/sim/sim.h"

typedef unsigned long long ull;

const char *reads_kind_name(enum request_kind kind)
{
#define KIND_NAME(way, name, number, schema, id, verb) [REQUEST_##name] = #name,
    static const char *const names[] = {REQUESTS(KIND_NAME)};
    return names[kind];
}

enum pawl_error reads_ask(struct sim *sim, uint64_t index, enum request_kind kind,
                          struct bytes body, struct bytes *answer_out)
{
    struct ledger *ledger = &sim->ledger;
    struct rows_view over = {.rows = &sim->chain.port,
                             .snapshot = chain_snapshot(&sim->chain, index)};
    const struct view view = rows_view_of(&over);
    struct id128 run;
    *answer_out = (struct bytes){NULL, 0};
    arena_reset(&ledger->arena);
    return wf_query(ledger->engine, &view, kind, body, &ledger->arena, answer_out, &run, NULL);
}

/* Of the engine; a backup and events are compared by who takes them, and workers are known to their
 * leader alone. */
bool reads_is_one(enum request_kind kind)
{
    return request_rule(kind)->way == WAY_READ && kind != REQUEST_BACKUP &&
           kind != REQUEST_EVENTS && kind != REQUEST_WHY && kind != REQUEST_WORKERS &&
           kind != REQUEST_WORKER_DRAIN && kind != REQUEST_ORPHANS;
}

/* P10: the rows by which runs are found find what looking through all of them does. `not not` hides
 * a query from them. */
static void found_all(struct sim *sim, const struct operation *operation,
                      const struct client_output *answer)
{
    struct msg_list list;
    char query[256];
    struct buffer body = {0};
    struct bytes expected, wanted = {NULL, 0}, found = {NULL, 0};
    const struct bytes key = BYTES_LITERAL("instances");
    arena_reset(&sim->ledger.arena);
    enum pawl_error error =
        codec_decode(&schema_list, buffer_bytes(&operation->body), &sim->ledger.arena, &list, NULL);
    assert(error == PAWL_OK);
    snprintf(query, sizeof query, "not not (%.*s)", (int)list.query.size,
             (const char *)list.query.data);
    list.query = bytes_string(query);
    codec_encode(&schema_list, &list, &body);
    error = reads_ask(sim, answer->index, REQUEST_FIND, buffer_bytes(&body), &expected);
    buffer_done(&body);
    if (error != PAWL_OK || !value_map_get(expected, key, &wanted) ||
        !value_map_get(answer->answer, key, &found) || !bytes_equal(wanted, found))
        sim_fail(sim, "P10", "%s as of %llu does not find what it wants", query,
                 (ull)answer->index);
}

void reads_answered(struct sim *sim, const struct operation *operation,
                    const struct client_output *answer)
{
    struct bytes expected;
    const bool is_verdict = answer->error == PAWL_OK || answer->error == PAWL_E_NOT_FOUND ||
                            answer->error == PAWL_E_WORKFLOW_FAILED ||
                            answer->error == PAWL_E_INCIDENT_OPEN ||
                            answer->error == PAWL_E_NOT_READY;
    if (!is_verdict || answer->index == 0)
        return;
    enum pawl_error error =
        reads_ask(sim, answer->index, operation->kind, buffer_bytes(&operation->body), &expected);
    const enum read_verdict verdict =
        read_judge(operation->kind, (struct read_outcome){error, expected},
                   (struct read_outcome){answer->error, answer->answer});
    if (verdict == READ_WRONG_ERROR)
        sim_fail(sim, "P10", "%s as of %llu was answered with %s; the log says %s",
                 reads_kind_name(operation->kind), (ull)answer->index,
                 pawl_error_name(answer->error), error == PAWL_OK ? "OK" : pawl_error_name(error));
    else if (verdict == READ_WRONG_ANSWER)
        sim_fail(sim, "P10", "%s as of %llu was not answered with what the log says",
                 reads_kind_name(operation->kind), (ull)answer->index);
    else if (operation->kind == REQUEST_FIND && error == PAWL_OK)
        found_all(sim, operation, answer);
    else if (operation->kind == REQUEST_INCIDENTS && error == PAWL_OK)
        incidents_listed(sim, operation, answer);
    totals_count(&sim->totals, TOTAL_READS);
}

/* P1, P2 */
