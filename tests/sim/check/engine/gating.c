#include "tests/sim/check/engine/gating.h"

#include "tests/sim/sim.h"
#include "workflow/dispatch/dispatch.h"
#include "workflow/gate/gate.h"
#include "workflow/rows/state.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/throttle/revoked.h"

typedef unsigned long long ull;

enum { OUT_MAX = 1024, AGED_US = 10 * 1000 * 1000 /* docs/guides/rate-limits.md */ };

/* A step that is out. */
struct out {
    struct bytes type; /* by dispatch's name */
    struct handout_row handout;
    uint8_t priority;
    bool is_gated; /* it left by a gate */
    struct queued queued;
};

struct page { /* one entry while it is read */
    struct sim *sim;
    uint64_t index;
    const struct entry *entry;
    struct arena *arena;
    struct out *outs; /* after it, by gates */
    size_t out_count;
};

enum moment { AFTER, BEFORE }; /* the entry */

#define FAIL(page, out, text)                                                                      \
    sim_fail((page)->sim, "limits", "entry %llu: a step of %.*s " text, (ull)(page)->index,        \
             (int)name_of((out)->type).size, (const char *)name_of((out)->type).data)

static struct bytes name_of(struct bytes type)
{
    const size_t space = strlen((const char *)type.data) + 1;
    return bytes_of(type.data + space, type.size - space);
}

static struct rows_snapshot *snapshot_of(const struct page *page, enum moment moment)
{
    return chain_snapshot(&page->sim->chain, page->index - (moment == BEFORE));
}

static bool row_get(const struct page *page, enum moment moment, enum row_table table,
                    struct bytes key, void *row)
{
    static const struct schema *const schemas[] = {[TABLE_HANDOUT] = &schema_handout_row,
                                                   [TABLE_LIMIT] = &schema_limit,
                                                   [TABLE_LANE] = &schema_lane};
    const struct rows_port *port = &page->sim->chain.port;
    struct bytes value;
    if (port->get(port->self, snapshot_of(page, moment), table, key, &value) != PAWL_OK)
        return false;
    if (row != NULL && table == TABLE_INSTANCE) /* the lanes of a loop are stored as differences */
        return run_row_read(value, page->arena, row) == PAWL_OK;
    return row == NULL || codec_decode(schemas[table], value, page->arena, row, NULL) == PAWL_OK;
}

/* After the entry. */
static size_t rows_get(const struct page *page, enum row_table table, struct bytes prefix,
                       size_t max, struct row *rows_out)
{
    const struct rows_port *port = &page->sim->chain.port;
    const struct bytes end = prefix.size > 0 ? key_end(page->arena, prefix) : prefix;
    size_t count = 0;
    return port->scan(port->self, snapshot_of(page, AFTER), table, prefix, end, false, max,
                      rows_out, &count) == PAWL_OK
               ? count
               : 0;
}

/* key: of its row in TABLE_HANDOUT. */
static bool out_get(const struct page *page, enum moment moment, struct bytes key, struct out *out)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    struct run_row run;
    *out = (struct out){.is_gated = false};
    if (!row_get(page, moment, TABLE_HANDOUT, key, &out->handout) ||
        !row_get(page, moment, TABLE_INSTANCE, id128_bytes(&out->handout.run), &run))
        return false;
    const struct step_row *step = awaited_step(&run, out->handout.step);
    if (step == NULL)
        return false;
    out->type = arena_copy(page->arena, step_type_name(run.namespace_name, step->type, room));
    out->priority = step_priority(&run, step);
    out->is_gated = step->queued.size > 0 && codec_decode(&schema_queued, step->queued, page->arena,
                                                          &out->queued, NULL) == PAWL_OK;
    return true;
}

/* A revoked step that keeps its place is out too, but is no probe any more. */
static void revoked_find(struct page *page)
{
    struct row rows[OUT_MAX];
    const struct bytes all = kept_key(page->arena, KEPT_BY_STEP, bytes_of(NULL, 0));
    const size_t count = rows_get(page, TABLE_TURN, all, OUT_MAX, rows);
    for (size_t i = 0; i < count; i++) {
        struct revoked_row row;
        if (codec_decode(&schema_revoked_row, rows[i].value, page->arena, &row, NULL) == PAWL_OK &&
            row.gate_type.size > 0)
            page->outs[page->out_count++] =
                (struct out){.type = row.gate_type, .queued.key = row.gate_key};
    }
}

static void outs_find(struct page *page)
{
    struct row rows[OUT_MAX];
    const size_t count = rows_get(page, TABLE_HANDOUT, bytes_of(NULL, 0), OUT_MAX, rows);
    page->outs = arena_array(page->arena, count + OUT_MAX, sizeof *page->outs);
    for (size_t i = 0; i < count; i++) {
        struct out *out = &page->outs[page->out_count];
        page->out_count += out_get(page, AFTER, rows[i].key, out) && out->is_gated;
    }
    revoked_find(page);
}

/* ---- gates ---- */

struct count {
    uint32_t running, probing;
};

/* Of a type, or of one of its keys. */
static struct count count_out(const struct page *page, struct bytes type, const struct bytes *key)
{
    struct count count = {0};
    for (size_t i = 0; i < page->out_count; i++) {
        const struct queued *queued = &page->outs[i].queued;
        if (!bytes_equal(page->outs[i].type, type) ||
            (key != NULL && !bytes_equal(queued->key, *key)))
            continue;
        count.running++;
        count.probing += key != NULL ? queued->is_probe_of_key : queued->is_probe;
    }
    return count;
}

static struct bytes gate_name(const struct page *page, const struct out *out,
                              const struct bytes *key)
{
    return key != NULL ? key_lane(page->arena, out->type, *key) : out->type;
}

static void count_check(const struct page *page, const struct out *out, const struct bytes *key)
{
    const struct count count = count_out(page, out->type, key);
    struct gate_lane lane = {.has_row = false};
    (void)row_get(page, AFTER, TABLE_LANE, gate_name(page, out, key), &lane);
    if (lane.gate.running != count.running || lane.gate.probing != count.probing)
        FAIL(page, out, "is out by a gate that counts other steps or probes than there are");
}

/* Workers get a step when it is committed. By the true time of that, a rate allows its burst, the
 * steps that wait for one commit together, and a clock that runs fast by a tenth. */
static uint64_t committed_max(const struct gate_rule *rule, uint64_t passed_us)
{
    return 2 * rule->burst +
           (passed_us + 2 * GATE_COMMIT_US) * 11 / 10 * rule->rate / rule->rate_us;
}

/* Since any step that left under the same limits. */
static void rate_check(const struct page *page, const struct out *out, struct bytes gate,
                       const struct gate_rule *rule, uint64_t set_us)
{
    struct gating *gating = &page->sim->gating;
    const struct departure now = {wf_sum(0, gate), out->queued.out_us, page->sim->events.now_us};
    uint64_t count = 0;
    gating->departures[gating->count++ % DEPARTURES_MAX] = now;
    for (size_t i = 1; i <= gating->count && i <= DEPARTURES_MAX; i++) {
        const struct departure *then = &gating->departures[(gating->count - i) % DEPARTURES_MAX];
        if (then->gate != now.gate || then->at_us <= set_us)
            continue;
        if (++count > rule->burst + (now.at_us - then->at_us) * rule->rate / rule->rate_us)
            FAIL(page, out, "leaves sooner than its rate allows");
        if (page->sim->membership.now.level >= LEVEL_KEPT_PLACES &&
            count > committed_max(rule, now.committed_us - then->committed_us))
            FAIL(page, out, "reaches its worker in a burst that its rate does not allow");
    }
}

static bool is_open(const struct gate_rule *rule, const struct gate *gate, uint64_t now_us)
{
    return rule->breaker.probes > 0 && gate->breaker == BREAKER_OPEN && now_us < gate->until_us &&
           now_us < gate->opened_us + rule->breaker.wait_us;
}

/* It leaves in this entry. */
static void gate_check(const struct page *page, const struct out *out, const struct bytes *key,
                       const struct limit *limit)
{
    uint32_t weight;
    const struct gate_rule rule = key != NULL ? limit_rule_of(limit, *key, &weight) : limit->whole;
    const struct count count = count_out(page, out->type, key);
    const bool is_probe = key != NULL ? out->queued.is_probe_of_key : out->queued.is_probe;
    struct gate_lane lane = {.has_row = false};
    (void)row_get(page, BEFORE, TABLE_LANE, gate_name(page, out, key), &lane);
    totals_count(&page->sim->totals, TOTAL_GATED);
    if (rule.is_paused || (rule.running > 0 && count.running > rule.running))
        FAIL(page, out, "leaves by a gate that is paused or full");
    /* The entry in which a probe closes the breaker can assign the next step. */
    struct gate_lane after = {.has_row = false};
    (void)row_get(page, AFTER, TABLE_LANE, gate_name(page, out, key), &after);
    if (rule.breaker.probes > 0 && lane.gate.breaker != BREAKER_CLOSED &&
        after.gate.breaker != BREAKER_CLOSED &&
        (!is_probe || is_open(&rule, &lane.gate, out->queued.out_us) ||
         count.probing > rule.breaker.probes))
        FAIL(page, out, "leaves while its breaker is open, and no probe is due");
    if (rule.rate > 0)
        rate_check(page, out, gate_name(page, out, key), &rule, limit->set_us);
}

/* ---- turns ---- */

/* Against the queue whose turn it is after the entry. */
static void turn_check(const struct page *page, const struct out *out, const struct limit *limit)
{
    struct gate_lane served;
    struct row first;
    struct bytes key;
    uint64_t turn;
    uint8_t place;
    struct gate_lane other;
    uint32_t weight;
    if (!row_get(page, BEFORE, TABLE_LANE, gate_name(page, out, &out->queued.key), &served) ||
        served.place != LANE_TURN ||
        rows_get(page, TABLE_TURN, key_ready_prefix(page->arena, out->type), 1, &first) == 0 ||
        !key_turn_parse(first.key, out->type, &place, &turn, &key) || place != LANE_TURN ||
        !row_get(page, AFTER, TABLE_LANE, gate_name(page, out, &key), &other))
        return;
    const struct gate_rule rule = limit_rule_of(limit, key, &weight);
    if (turn < served.turn && gate_room(&rule, &other.gate, out->queued.out_us).count > 0)
        FAIL(page, out, "leaves before one of a key that has had less");
}

/* It is the only one that ends in this entry. */
static void payment_check(const struct page *page, const struct out *out)
{
    const struct bytes gate = gate_name(page, out, &out->queued.key);
    const uint64_t hour_us = (uint64_t)3600 * 1000000; /* no step costs more */
    struct gate_lane before, after;
    struct limit limit;
    uint32_t weight;
    if (out->queued.cost == 0 || out->queued.key.size == 0 ||
        !row_get(page, BEFORE, TABLE_LIMIT, out->type, &limit) ||
        !row_get(page, BEFORE, TABLE_LANE, gate, &before) ||
        !row_get(page, AFTER, TABLE_LANE, gate, &after))
        return;
    (void)limit_rule_of(&limit, out->queued.key, &weight);
    const uint64_t took_us = page->entry->clock_us - out->queued.out_us;
    if (took_us < hour_us && after.turn + out->queued.cost < before.turn + took_us / weight)
        FAIL(page, out, "has ended, and its key has not paid for it");
}

/* ---- priorities ---- */

static bool has_aged(const struct page *page, const struct out *out)
{
    struct run_row run;
    if (!row_get(page, BEFORE, TABLE_INSTANCE, id128_bytes(&out->handout.run), &run))
        return false;
    const struct step_row *step = awaited_step(&run, out->handout.step);
    return step != NULL && step->state == STEP_READY &&
           step->ready_us + AGED_US <= page->entry->clock_us;
}

static void priority_check(const struct page *page, const struct out *out)
{
    struct ready_place place;
    struct row first;
    if (rows_get(page, TABLE_READY, key_ready_queue(page->arena, out->type, out->queued.key), 1,
                 &first) == 0 ||
        !key_ready_parse(first.key, &place))
        return;
    if (place.priority > out->priority)
        totals_count(&page->sim->totals, TOTAL_PREFERRED);
    if (place.priority < out->priority && row_get(page, BEFORE, TABLE_READY, first.key, NULL) &&
        !has_aged(page, out))
        FAIL(page, out, "goes past one with an earlier priority");
}

/* ---- steps that wait for no breaker ---- */

static bool is_being_shed(const struct page *page, struct bytes step)
{
    struct row rows[OUT_MAX];
    const size_t count = rows_get(page, TABLE_TIMER, bytes_of(NULL, 0), OUT_MAX, rows);
    for (size_t i = 0; i < count && be64_get(rows[i].key.data) <= page->entry->clock_us; i++) {
        struct timer_row timer;
        if (codec_decode(&schema_timer_row, rows[i].value, page->arena, &timer, NULL) == PAWL_OK &&
            timer.kind == TIMER_SHED && bytes_have_prefix(step, timer.row))
            return true;
    }
    return false;
}

/* Behind the open breaker of its type one waits only until a timer fires that is due. */
static void shed_check(const struct page *page)
{
    struct row rows[OUT_MAX];
    const size_t count = rows_get(page, TABLE_FAIL_FAST, bytes_of(NULL, 0), OUT_MAX, rows);
    for (size_t i = 0; i < count; i++) {
        const struct bytes name = name_of(rows[i].key);
        const struct out out = {
            .type = bytes_of(rows[i].key.data,
                             rows[i].key.size - name.size + strlen((const char *)name.data))};
        struct gate_lane lane;
        struct limit limit;
        if (!row_get(page, AFTER, TABLE_LIMIT, out.type, &limit) ||
            !row_get(page, AFTER, TABLE_LANE, out.type, &lane) ||
            !is_open(&limit.whole, &lane.gate, page->entry->clock_us))
            continue;
        if (!is_being_shed(page, rows[i].key))
            FAIL(page, &out, "waits behind an open breaker, and was to fail fast");
    }
}

/* ---- an entry ---- */

static void departure_check(const struct page *page, const struct out *out)
{
    struct limit limit;
    priority_check(page, out);
    if (!row_get(page, AFTER, TABLE_LIMIT, out->type, &limit))
        return;
    if (!out->is_gated) {
        FAIL(page, out, "goes around its gates");
        return;
    }
    gate_check(page, out, NULL, &limit);
    if (out->queued.key.size == 0)
        return;
    gate_check(page, out, &out->queued.key, &limit);
    turn_check(page, out, &limit);
}

void gating_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {0};
    struct page page = {.sim = sim, .index = index, .entry = entry, .arena = &arena};
    size_t lane_count = 0, end_count = 0, shed_count = 0;
    if (index <= sim->gating.index) /* the cluster was set back */
        sim->gating.count = 0;
    sim->gating.index = index;
    for (size_t i = 0; i < entry->write_count; i++) {
        lane_count += entry->writes[i].table == TABLE_LANE;
        shed_count += entry->writes[i].table == TABLE_FAIL_FAST;
        end_count += entry->writes[i].table == TABLE_HANDOUT && entry->writes[i].is_deleted;
    }
    if (lane_count > 0)
        outs_find(&page);
    if (shed_count + lane_count > 0)
        shed_check(&page);
    for (size_t i = 0; i < page.out_count; i++) {
        const struct out *out = &page.outs[i];
        count_check(&page, out, NULL);
        if (out->queued.key.size > 0)
            count_check(&page, out, &out->queued.key);
    }
    for (size_t i = 0; i < entry->write_count; i++) {
        const struct row_write *write = &entry->writes[i];
        struct out out;
        if (write->table != TABLE_HANDOUT)
            continue;
        if (!write->is_deleted && out_get(&page, AFTER, write->key, &out))
            departure_check(&page, &out);
        else if (lane_count > 0 && end_count == 1 && out_get(&page, BEFORE, write->key, &out))
            payment_check(&page, &out);
    }
    arena_done(&arena);
}
