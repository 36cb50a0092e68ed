/* The follower: reads what happens in all workflows, from the first event on, and keeps its place,
 * whatever becomes of itself and of the cluster. What it is told is held against the log: each
 * event once and in order, and nothing is missing but of workflows that were deleted, which it must
 * be told. */
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "workflow/rows/find.h"

typedef unsigned long long ull;

enum { PLACE_BYTES = 64 };

/* The place outlives the program, as on a disk. */
struct follower_actor {
    struct host *host;
    char place[PLACE_BYTES]; /* "": it has not begun */
    uint64_t told;           /* the same, as an index of the log ... */
    struct id128 cluster;    /* ... of this one */
    struct bytes namespace_name;
    bool is_asking;
};

static void begin(void *self)
{
    struct follower_actor *follower = self;
    follower->is_asking = false;
    host_timer(follower->host, random_below(&follower->host->random, 500000), 0);
}

static void timer(void *self, uint64_t detail)
{
    struct follower_actor *follower = self;
    struct host *host = follower->host;
    const bool is_away = random_chance(&host->random, 50000); /* for long */
    host_timer(host, random_between(&host->random, 1000, is_away ? 30000000 : 200000), detail);
    if (follower->is_asking || host->sim->is_finished)
        return;
    struct buffer body = {0};
    const struct msg_events events = {.namespace_name = follower->namespace_name,
                                      .after = bytes_string(follower->place),
                                      .wait_ms = (uint32_t)random_below(&host->random, 5000)};
    codec_encode(&schema_events, &events, &body);
    const struct client_request request = {
        .kind = REQUEST_EVENTS,
        .body = buffer_bytes(&body),
        .deadline_ms = host_now_ms(host) + random_between(&host->random, 500, 10000),
        .is_patient = events.wait_ms > 0,
    };
    follower->is_asking = true;
    actor_ask(host, &request, "", 0);
    buffer_done(&body);
}

/* ---- a page against the log ---- */

struct page {
    struct sim *sim;
    const struct follower_actor *follower;
    uint64_t index; /* it is as of this entry */
    uint64_t missing_index;
    struct value_cursor events;
    uint32_t left; /* of them */
    struct arena arena;
};

static int64_t index_of(struct bytes answer, const char *key)
{
    struct bytes value;
    int64_t index;
    const bool is_told =
        value_map_get(answer, bytes_string(key), &value) && value_integer(value, &index);
    return is_told ? index : -1;
}

static bool is_next(struct page *page, uint64_t index, uint32_t ordinal, size_t number,
                    const struct journal_event *event)
{
    char id[96], cluster[37];
    struct bytes told;
    struct value_cursor after = page->events;
    const struct sim *sim = page->sim;
    const bool is_restored = sim->restoration.is_done && index > sim->chain.first;
    id128_format(sim->chain.cluster, cluster);
    snprintf(id, sizeof id, "%llu-%u-%zu%s%s", (ull)index, (unsigned)ordinal, number,
             is_restored ? "-" : "", is_restored ? cluster : "");
    if (page->left == 0 || value_take(&after, &told) != PAWL_OK ||
        !bytes_equal(value_map_string(told, BYTES_LITERAL("id")), bytes_string(id)) ||
        !bytes_equal(value_map_string(told, BYTES_LITERAL("event")),
                     bytes_string(event_name(event->kind))))
        return false;
    page->events = after;
    page->left--;
    return true;
}

/* Where it is told of, if it is: its header as of an entry. */
static bool is_there(struct page *page, struct id128 run, uint64_t index, bool *is_followed_out)
{
    struct sim *sim = page->sim;
    const uint64_t kept = index < sim->chain.first ? sim->chain.first : index;
    struct rows_view over = {.rows = &sim->chain.port,
                             .snapshot = chain_snapshot(&sim->chain, kept)};
    const struct view view = rows_view_of(&over);
    const struct changes rows = {.view = &view, .arena = &page->arena};
    const struct bytes space = page->follower->namespace_name;
    struct run_row row;
    if (find_header(&rows, run, &row) != PAWL_OK)
        return false;
    *is_followed_out = space.size == 0 || bytes_equal(space, row.namespace_name);
    return true;
}

static void check_record(struct page *page, uint64_t index, const struct row_write *write)
{
    const uint32_t ordinal = be32_get(write->key.data + 8);
    struct journal_record record;
    bool is_followed = page->follower->namespace_name.size == 0;
    if (journal_record_read(write->value, &page->arena, &record) != PAWL_OK)
        return; /* others fail for that */
    if (record.is_past)
        return; /* it was told of the run in which it happened */
    const bool is_of_run = !id128_is_none(record.run);
    if (is_of_run && !is_there(page, record.run, page->index, &is_followed)) {
        (void)is_there(page, record.run, index, &is_followed);
        totals_count(&page->sim->totals, TOTAL_EVENTS_MISSED);
        if (is_followed && index > page->missing_index)
            sim_fail(page->sim, "feed", "entry %llu is missing as of %llu, and nobody says so",
                     (ull)index, (ull)page->index);
        return;
    }
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; is_followed && i < record.events.count; i++)
        if (!is_next(page, index, ordinal, i + 1, &events[i]))
            sim_fail(page->sim, "feed", "event %llu-%u-%zu was not told in its turn, as of %llu",
                     (ull)index, (unsigned)ordinal, i + 1, (ull)page->index);
    totals_count(&page->sim->totals, TOTAL_EVENTS_FOLLOWED);
}

/* The entry from which a restored cluster goes on is not in the log any more. */
static void skip_entry(struct page *page, uint64_t index)
{
    struct bytes told;
    char id[32];
    snprintf(id, sizeof id, "%llu-", (ull)index);
    for (struct value_cursor after = page->events;
         page->left > 0 && value_take(&after, &told) == PAWL_OK &&
         bytes_have_prefix(value_map_string(told, BYTES_LITERAL("id")), bytes_string(id));
         page->left--)
        page->events = after;
}

static void check_entry(struct page *page, uint64_t index)
{
    struct sim *sim = page->sim;
    if (index == sim->chain.first) {
        skip_entry(page, index);
        return;
    }
    const struct entry entry = chain_read(&sim->chain, index);
    for (size_t i = 0; i < entry.write_count && !sim_has_failed(sim); i++)
        if (entry.writes[i].table == TABLE_JOURNAL && !entry.writes[i].is_deleted)
            check_record(page, index, &entry.writes[i]);
}

/* From where the page has to begin. */
static uint64_t beginning(const struct follower_actor *follower, struct sim *sim, int64_t set_back)
{
    const bool is_restored =
        !id128_is_none(follower->cluster) && !id128_equal(follower->cluster, sim->chain.cluster);
    const bool is_set_back = is_restored && follower->told > sim->chain.first;
    const int64_t expected = is_set_back ? (int64_t)sim->chain.first : -1;
    if (set_back != expected)
        sim_fail(sim, "feed", "a reader at %llu was set back to %lld, in place of %lld",
                 (ull)follower->told, (long long)set_back, (long long)expected);
    return is_set_back ? sim->chain.first : follower->told;
}

static void check_page(struct follower_actor *follower, const struct client_output *answer,
                       uint64_t last)
{
    struct sim *sim = follower->host->sim;
    struct page page = {.sim = sim, .follower = follower, .index = answer->index};
    const int64_t missing = index_of(answer->answer, "missingUpTo");
    const uint64_t first = beginning(follower, sim, index_of(answer->answer, "setBackTo"));
    const bool are_more = value_map_is_true(answer->answer, BYTES_LITERAL("areMore"));
    struct bytes events = {NULL, 0};
    struct value_head head;
    page.missing_index = missing >= 0 ? (uint64_t)missing : 0;
    (void)value_map_get(answer->answer, BYTES_LITERAL("events"), &events);
    page.events = value_cursor_of(events);
    if (value_next(&page.events, &head) != PAWL_OK || last < first || last > answer->index ||
        (!are_more && last != answer->index)) {
        sim_fail(sim, "feed", "a page of %llu to %llu, as of %llu, is none", (ull)first, (ull)last,
                 (ull)answer->index);
        return;
    }
    page.left = head.count;
    for (uint64_t index = first + 1; index <= last && !sim_has_failed(sim); index++)
        check_entry(&page, index);
    if (page.left > 0)
        sim_fail(sim, "feed", "a page of %llu to %llu has %u events too many", (ull)first,
                 (ull)last, (unsigned)page.left);
    arena_done(&page.arena);
}

static void answer(void *self, const struct client_output *answer)
{
    struct follower_actor *follower = self;
    struct sim *sim = follower->host->sim;
    struct id128 cluster;
    follower->is_asking = false;
    (void)actor_answered(follower->host, answer);
    if (answer->error == PAWL_E_INVALID || answer->error == PAWL_E_WRONG_CLUSTER)
        sim_fail(sim, "feed", "the place %s is refused", follower->place);
    if (answer->error != PAWL_OK || sim_has_failed(sim))
        return;
    const struct bytes next = value_map_string(answer->answer, BYTES_LITERAL("next"));
    snprintf(follower->place, sizeof follower->place, "%.*s", (int)next.size,
             (const char *)next.data);
    char *end;
    const uint64_t last = strtoull(follower->place, &end, 10);
    if (!id128_parse(bytes_string(end + 1), &cluster))
        sim_fail(sim, "feed", "%s is no place", follower->place);
    else if (id128_equal(cluster, sim->chain.cluster) && sim->restoration.is_paused)
        sim_fail(sim, "pause", "a paused cluster answers a read of its event feed");
    else if (id128_equal(cluster, sim->chain.cluster)) /* else it was on its way for long */
        check_page(follower, answer, last);
    follower->told = last;
    follower->cluster = cluster;
}

static void no_handout(void *self, const struct client_output *output)
{
    struct follower_actor *follower = self;
    (void)output;
    sim_fail(follower->host->sim, "P4", "a client that works for nobody was handed a step");
}

struct actor follower_new(struct host *host)
{
    struct follower_actor *follower = must_alloc(sizeof *follower);
    follower->host = host;
    if (random_chance(&host->random, 500000))
        follower->namespace_name = BYTES_LITERAL(SIM_NAMESPACE);
    return (struct actor){.self = follower,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
