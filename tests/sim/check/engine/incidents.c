#include "tests/sim/check/engine/incidents.h"

#include <assert.h>
#include <stdlib.h>

#include "proto/reasons/doubts.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "workflow/rows/derived/branch_state.h"

typedef unsigned long long ull;

enum { WAITING_MAX = 256 };

struct waiting { /* incidents, as the headers of the runs have them */
    struct incident_place at[WAITING_MAX];
    size_t count;
};

void incidents_done(struct incidents *incidents)
{
    free(incidents->resolved);
    *incidents = (struct incidents){.resolved = NULL};
}

/* ---- what the rows say ---- */

static enum pawl_error row_get(struct sim *sim, uint64_t index, enum row_table table,
                               struct bytes key, struct bytes *value_out)
{
    const struct chain *chain = &sim->chain;
    return chain->port.get(chain->port.self, chain_snapshot(chain, index), table, key, value_out);
}

static void stopped_add(struct sim *sim, uint64_t index, struct id128 id, const struct run_row *run,
                        struct arena *arena, struct waiting *waiting)
{
    const struct token_row *tokens = run->tokens.elements;
    for (size_t i = 0; i <= run->tokens.count; i++) {
        struct incident_row incident;
        struct bytes value;
        const bool is_question = i == run->tokens.count;
        if (is_question ? run->question_incident == 0 : !token_row_has_incident(&tokens[i]))
            continue;

        const uint32_t number = is_question ? run->question_incident : tokens[i].incident;
        enum pawl_error error =
            row_get(sim, index, TABLE_INCIDENT, key_run_number(arena, id, number), &value);
        if (error == PAWL_OK)
            error = codec_decode(&schema_incident_row, value, arena, &incident, NULL);
        assert(error == PAWL_OK && waiting->count < WAITING_MAX);
        waiting->at[waiting->count++] = (struct incident_place){
            .cause = incident_cause(run->definition, &incident), .run = id, .incident = number};
    }
}

static void waiting_find(struct sim *sim, uint64_t index, struct waiting *out)
{
    enum { ROWS = 64 };
    const struct chain *chain = &sim->chain;
    const struct bytes none = {NULL, 0};
    struct arena arena = {0};
    struct bytes begin = none;
    struct row rows[ROWS];
    out->count = 0;
    for (size_t count = ROWS; count == ROWS;) {
        enum pawl_error error =
            chain->port.scan(chain->port.self, chain_snapshot(chain, index), TABLE_INSTANCE, begin,
                             none, false, ROWS, rows, &count);
        assert(error == PAWL_OK);
        for (size_t i = 0; i < count; i++) {
            struct run_row run;
            struct id128 id;
            memcpy(id.byte, rows[i].key.data, sizeof id.byte);
            if (run_row_read(rows[i].value, &arena, &run) == PAWL_OK && run.status == RUN_PAUSED &&
                bytes_equal(run.namespace_name, BYTES_LITERAL(SIM_NAMESPACE)))
                stopped_add(sim, index, id, &run, &arena, out);
        }
        if (count > 0)
            begin = arena_next(&arena, rows[count - 1].key);
    }
    arena_done(&arena);
}

static bool is_same(const struct incident_place *a, const struct incident_place *b)
{
    return a->cause == b->cause && a->incident == b->incident && id128_equal(a->run, b->run);
}

static bool is_waiting(struct sim *sim, uint64_t index, struct id128 run, uint32_t incident)
{
    struct waiting waiting;
    waiting_find(sim, index, &waiting);
    for (size_t i = 0; i < waiting.count; i++)
        if (waiting.at[i].incident == incident && id128_equal(waiting.at[i].run, run))
            return true;
    return false;
}

bool incidents_stop(struct sim *sim, const char *workflow_id)
{
    const struct promises *promises = &sim->promises;
    struct waiting waiting;
    waiting_find(sim, chain_last_index(&sim->chain), &waiting);
    for (size_t i = 0; i < waiting.count; i++)
        for (size_t k = 0; k < promises->story_count; k++)
            if (id128_equal(promises->stories[k].run, waiting.at[i].run) &&
                strcmp(promises->stories[k].workflow_id, workflow_id) == 0)
                return true;
    return false;
}

/* ---- lists ---- */

static uint64_t number_at(struct bytes map, const char *key)
{
    struct bytes value;
    int64_t number = 0;
    if (value_map_get(map, bytes_string(key), &value))
        (void)value_integer(value, &number);
    return (uint64_t)number;
}

static uint64_t cause_read(struct bytes digits)
{
    char text[17] = "";
    memcpy(text, digits.data, digits.size < 16 ? digits.size : 16);
    return strtoull(text, NULL, 16);
}

size_t incidents_read(struct bytes answer, struct listed_incident *out, size_t max)
{
    struct bytes lines, line;
    struct value_head head;
    size_t count = 0;
    if (!value_map_get(answer, BYTES_LITERAL("incidents"), &lines))
        return 0;
    struct value_cursor cursor = value_cursor_of(lines);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return 0;
    while (count < head.count && count < max && value_take(&cursor, &line) == PAWL_OK) {
        struct listed_incident *read = &out[count++];
        *read = (struct listed_incident){
            .at = {.cause = cause_read(value_map_string(line, BYTES_LITERAL("cause"))),
                   .incident = (uint32_t)number_at(line, "incident")},
            .count = number_at(line, "count"),
            .is_doubt = bytes_equal(value_map_string(line, BYTES_LITERAL("kind")),
                                    BYTES_LITERAL(DOUBT_INCIDENT_KIND))};
        (void)id128_parse(value_map_string(line, BYTES_LITERAL("run")), &read->at.run);
    }
    return count;
}

/* Takes away what the line stands for: how many. */
static size_t waiting_take(struct waiting *waiting, const struct listed_incident *line)
{
    size_t kept = 0, count = waiting->count;
    for (size_t i = 0; i < count; i++)
        if (line->count > 0 ? waiting->at[i].cause != line->at.cause
                            : !is_same(&waiting->at[i], &line->at))
            waiting->at[kept++] = waiting->at[i];
    waiting->count = kept;
    return count - kept;
}

static void others_drop(struct waiting *waiting, uint64_t cause)
{
    size_t kept = 0;
    for (size_t i = 0; i < waiting->count; i++)
        if (waiting->at[i].cause == cause)
            waiting->at[kept++] = waiting->at[i];
    waiting->count = kept;
}

void incidents_listed(struct sim *sim, const struct operation *operation,
                      const struct client_output *answer)
{
    struct listed_incident lines[WAITING_MAX];
    struct waiting waiting;
    struct msg_incidents wanted;
    struct arena arena = {0};
    const size_t count = incidents_read(answer->answer, lines, WAITING_MAX);
    const enum pawl_error error =
        codec_decode(&schema_incidents, buffer_bytes(&operation->body), &arena, &wanted, NULL);
    assert(error == PAWL_OK);
    waiting_find(sim, answer->index, &waiting);
    if (wanted.cause.size > 0)
        others_drop(&waiting, cause_read(wanted.cause));
    for (size_t i = 0; i < count; i++) {
        const size_t found = waiting_take(&waiting, &lines[i]);
        if (found == 0 || (lines[i].count != 0 && lines[i].count != found))
            sim_fail(sim, "P10",
                     "a list as of %llu has %llu incidents of cause %016llx, and there are %zu",
                     (ull)answer->index, (ull)(lines[i].count > 0 ? lines[i].count : 1),
                     (ull)lines[i].at.cause, found);
    }
    if (waiting.count > 0)
        sim_fail(sim, "P10", "a list as of %llu lacks %zu of those who wait for a person",
                 (ull)answer->index, waiting.count);
    arena_done(&arena);
}

/* ---- resolving ---- */

static const struct resolved_incident *resolved_find(const struct incidents *incidents,
                                                     struct id128 request)
{
    for (size_t i = 0; i < incidents->resolved_count; i++)
        if (id128_equal(incidents->resolved[i].request, request))
            return &incidents->resolved[i];
    return NULL;
}

/* What an operation asks for, in the arena. False: it is no act that names its request. */
static bool act_read(const struct operation *operation, struct arena *arena,
                     struct msg_control *control_out)
{
    struct id128 request;
    return operation->kind == REQUEST_CONTROL &&
           codec_decode(&schema_control, buffer_bytes(&operation->body), arena, control_out,
                        NULL) == PAWL_OK &&
           id128_parse(control_out->reason, &request);
}

/* The incident that the request is about; 0: nobody has asked so. */
static uint32_t incident_of(struct sim *sim, struct id128 request, struct id128 run)
{
    const struct ledger *ledger = &sim->ledger;
    struct arena arena = {0};
    struct msg_control control;
    uint32_t incident = 0;
    for (size_t i = 0; i < ledger->operation_count && incident == 0; i++)
        if (id128_equal(ledger->operations[i].request, request) &&
            act_read(&ledger->operations[i], &arena, &control) && id128_equal(control.run, run))
            incident = control.incident;
    arena_done(&arena);
    return incident;
}

static void resolved_add(struct sim *sim, uint64_t index, struct id128 run, struct id128 request)
{
    struct incidents *incidents = &sim->incidents;
    const uint32_t incident = incident_of(sim, request, run);
    if (resolved_find(incidents, request) != NULL)
        sim_fail(sim, "P12", "entry %llu does once more what a person has asked for once",
                 (ull)index);
    if (!is_waiting(sim, index - 1, run, incident) || is_waiting(sim, index, run, incident))
        sim_fail(sim, "P12", "entry %llu resolves incident %u, and %s", (ull)index,
                 (unsigned)incident,
                 is_waiting(sim, index, run, incident) ? "it waits on" : "it did not wait");
    totals_count(&sim->totals, TOTAL_INCIDENTS_RESOLVED);
    incidents->resolved = must_resize(incidents->resolved, (incidents->resolved_count + 1) *
                                                               sizeof *incidents->resolved);
    incidents->resolved[incidents->resolved_count++] = (struct resolved_incident){
        .request = request, .run = run, .incident = incident, .index = index};
}

void incidents_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {0};
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct journal_record record;
        struct id128 request;
        if (write->table != TABLE_JOURNAL || write->is_deleted ||
            journal_record_read(write->value, &arena, &record) != PAWL_OK || record.is_past)
            continue;
        const struct journal_event *events = record.events.elements;
        for (size_t k = 0; k < record.events.count; k++)
            if (events[k].kind == EV_CONTROLLED && id128_parse(events[k].detail, &request))
                resolved_add(sim, index, record.run, request);
    }
    arena_done(&arena);
}

/* ---- the end ---- */

/* Every answer to the request was a refusal. */
static bool is_refused(const struct ledger *ledger, struct id128 request)
{
    for (size_t i = 0; i < ledger->operation_count; i++) {
        const struct operation *operation = &ledger->operations[i];
        if (id128_equal(operation->request, request) &&
            (operation->answered_us == 0 || operation->error == PAWL_OK ||
             pawl_error_outcome(operation->error) != PAWL_OUTCOME_NONE))
            return false;
    }
    return true;
}

void incidents_check(struct sim *sim)
{
    const struct ledger *ledger = &sim->ledger;
    struct arena arena = {0};
    for (size_t i = 0; i < ledger->operation_count; i++) {
        const struct operation *operation = &ledger->operations[i];
        struct msg_control control;
        if (operation->answered_us == 0 || !act_read(operation, &arena, &control))
            continue;
        const struct resolved_incident *resolved =
            resolved_find(&sim->incidents, operation->request);
        if (operation->error == PAWL_OK &&
            (resolved == NULL || resolved->index > operation->answered_index))
            sim_fail(sim, "P12", "incident %u was acknowledged as resolved as of %llu, and is not",
                     (unsigned)control.incident, (ull)operation->answered_index);
        if (resolved != NULL && is_refused(ledger, operation->request))
            sim_fail(sim, "P12", "entry %llu resolves incident %u, which was only ever refused",
                     (ull)resolved->index, (unsigned)control.incident);
    }
    arena_done(&arena);
}
