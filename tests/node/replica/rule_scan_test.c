/* New retention rules reach each finished run once, with any number of namespaces and rules. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "node/replica/io/rule_scan.h"
#include "tests/workflow/support/world.h"
#include "workflow/query/index/backfill.h"

enum { RUNS = 2000, DEFINITIONS = 20, NAMESPACES = 200 };

static struct world world;

static struct bytes name_of(uint32_t number)
{
    char name[16];
    snprintf(name, sizeof name, "n%03u", number);
    return arena_copy(&world.lasting, bytes_string(name));
}

static void rules_put(uint32_t space, struct list rules, bool is_in_force)
{
    const struct retention_row row = {
        .rules = rules, .set_us = world.now_us, .is_in_force = is_in_force};
    world_put(&world, TABLE_RETENTION, name_of(space),
              codec_encode_in(&world.lasting, &schema_retention_row, &row));
}

static bool is_scan_needed(void)
{
    const struct view view = world_view(&world);
    bool is_needed;
    assert_int_equal(rule_scan_is_needed(&view, &world.lasting, &is_needed), PAWL_OK);
    return is_needed;
}

static struct list scan(struct bytes *from)
{
    const struct view view = world_view(&world);
    struct list pieces;
    arena_reset(&world.trial);
    assert_int_equal(rule_scan_run(&view, &world.trial, from, &pieces), PAWL_OK);
    *from = arena_copy(&world.lasting, *from);
    return pieces;
}

static void a_new_rule_is_found_at_any_position_from_any_cursor(void **state)
{
    const struct list none = {NULL, 0};
    (void)state;
    world_init(&world);
    for (uint32_t i = 0; i < NAMESPACES; i++)
        rules_put(i, none, true);
    assert_false(is_scan_needed());

    for (uint32_t i = 0; i < NAMESPACES; i++) {
        rules_put(i, none, false);
        assert_true(is_scan_needed());

        struct bytes cursors[] = {{NULL, 0}, name_of(i), name_of(i + 1), name_of(100)};
        for (size_t k = 0; k < sizeof cursors / sizeof *cursors; k++) {
            const struct list pieces = scan(&cursors[k]);
            const struct ended *piece = pieces.elements;
            assert_int_equal(pieces.count, 1);
            assert_true(bytes_equal(piece->namespace_name, name_of(i)));
        }
        rules_put(i, none, true);
    }
    world_done(&world);
}

static void namespaces_advance_in_turn(void **state)
{
    struct bytes from = {NULL, 0};
    (void)state;
    world_init(&world);
    for (uint32_t i = 0; i < NAMESPACES; i++)
        rules_put(i, (struct list){NULL, 0}, i % 10 != 0);

    for (uint32_t count = 0; count < 100;) {
        const struct list found = scan(&from);
        const struct ended *pieces = found.elements;
        assert_int_equal(found.count, 8);
        for (size_t i = 0; i < found.count; i++, count++)
            assert_true(bytes_equal(pieces[i].namespace_name, name_of(count * 10 % NAMESPACES)));
    }
    world_done(&world);
}

/* Some definitions have many more runs than others, and the seed decides which. */
static void runs_put(uint32_t seed, size_t counts[DEFINITIONS])
{
    world.random = seed;
    for (uint32_t i = 0; i < RUNS; i++) {
        const uint64_t spread = 1 + world_random(&world) % DEFINITIONS;
        const uint32_t definition =
            (uint32_t)(world_random(&world) % spread * 7 + seed) % DEFINITIONS;
        const struct run_row row = {.status = RUN_COMPLETED,
                                    .namespace_name = name_of(i % 9 == 0),
                                    .definition = name_of(definition),
                                    .ended_us = world.now_us - 1};
        const struct id128 run = run_id_bound(world.now_us - (RUNS - i) * 1000ull, 1);
        world_put(&world, TABLE_INSTANCE, key_run(&world.lasting, run),
                  codec_encode_in(&world.lasting, &schema_run_row, &row));
        counts[definition] += i % 9 != 0;
    }
}

static void index_complete(void)
{
    const struct view view = world_view(&world);
    struct command command = {.kind = CMD_INDEX};
    for (int i = 0; i < 100; i++) {
        bool is_found;
        assert_int_equal(
            wf_index_piece_find(&view, &world.lasting, &command.index_piece, &is_found), PAWL_OK);
        if (!is_found)
            return;
        assert_int_equal(world_decide(&world, &command)->rejection, PAWL_OK);
    }
    fail_msg("the index is never complete");
}

/* Returns the number of runs that expire. */
static size_t rules_apply(void)
{
    struct bytes from = {NULL, 0};
    for (int i = 0; i < 100 && is_scan_needed(); i++) {
        const struct command command = {.kind = CMD_RETAIN_ENDED,
                                        .ended = *(struct ended *)scan(&from).elements};
        assert_int_equal(world_decide(&world, &command)->rejection, PAWL_OK);
    }
    assert_false(is_scan_needed());

    size_t count = 0;
    for (size_t i = 0; i < world.shelf.count; i++)
        count += world.shelf.row[i].table == TABLE_EXPIRY;
    return count;
}

static void each_mix_of_rules_expires_exactly_its_runs(void **state)
{
    /* The first sign is the rule of the namespace, and the others are those of its definitions.
     * 'k' keeps runs for a day, 'f' keeps them forever, and '-' is no rule. */
    static const char mixes[][DEFINITIONS + 2] = {
        "f--------------------", "k--------------------", "fk-------------------",
        "kf--k--f-------------", "-fk------------------", "-kfk-f-k------------k",
        "fkkkkkkkkfkkkkkkkk---", "-kkkkkkkkkkkkkkkkk---", "-kkkkkkkkkkkkkkkkkkfk",
    };
    (void)state;

    for (uint32_t seed = 0; seed < 2 * (sizeof mixes / sizeof *mixes); seed++) {
        const char *mix = mixes[seed / 2];
        struct retention_rule rules[DEFINITIONS + 1];
        size_t counts[DEFINITIONS] = {0}, rule_count = 0, expected = 0;
        world_init(&world);
        world.misses_rows = world.is_checked_inside = false;
        runs_put(seed, counts);
        if (seed % 2 == 0)
            index_complete();

        for (uint32_t i = 0; i <= DEFINITIONS; i++) {
            if (mix[i] != '-')
                rules[rule_count++] = (struct retention_rule){
                    .definition = i > 0 ? name_of(i - 1) : bytes_of(NULL, 0),
                    .keep_us = mix[i] == 'k' ? 86400000000 : 0};
            if (i > 0 && (mix[i] != '-' ? mix[i] : mix[0]) == 'k')
                expected += counts[i - 1];
        }
        rules_put(0, (struct list){rules, rule_count}, false);

        const size_t expiring = rules_apply();
        if (expiring != expected)
            fail_msg("seed %u: %zu runs expire instead of %zu", seed, expiring, expected);
        world_done(&world);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_rule_is_found_at_any_position_from_any_cursor),
        cmocka_unit_test(namespaces_advance_in_turn),
        cmocka_unit_test(each_mix_of_rules_expires_exactly_its_runs),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
