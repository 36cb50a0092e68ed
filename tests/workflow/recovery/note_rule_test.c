/* The rules of rows/derived/note.h and attention.h, on each side of every condition. notes_test.c
 * shows that real runs record the facts that these rules read. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "workflow/rows/derived/attention.h"
#include "workflow/rows/derived/note.h"

#define COUNT(rows)      (sizeof(rows) / sizeof *(rows))
#define KEY              .key = BYTES_INITIAL("run/f/b")
#define OWN_COMPENSATION KEY, .covered_by = BYTES_INITIAL("run/f/b")
#define IN_REUSABLE_TASK KEY, .covered_by = BYTES_INITIAL("run/f")

static void expect(size_t row, uint64_t actual, uint64_t expected)
{
    if (actual != expected)
        fail_msg("row %zu has %llu instead of %llu", row, (unsigned long long)actual,
                 (unsigned long long)expected);
}

static void test_the_note_of_an_entry(void **state)
{
    (void)state;
    static const struct {
        enum note note;
        struct unknown_step entry;
    } rows[] = {
        {NOTE_NONE, {KEY}},
        {NOTE_NONE, {KEY, .is_undeclared = true}},
        {NOTE_NONE, {OWN_COMPENSATION}},
        {NOTE_NONE, {IN_REUSABLE_TASK}},
        {NOTE_HANDLED, {KEY, .is_handled = true}},

        /* What is known before the step runs comes first. */
        {NOTE_READ, {KEY, .nature = NATURE_READ}},
        {NOTE_READ, {KEY, .nature = NATURE_READ, .is_handled = true}},
        {NOTE_READ, {KEY, .nature = NATURE_READ, .sole_effect = EFFECT_DONE}},
        {NOTE_READ, {KEY, .nature = NATURE_READ, .cause = LISTED_DROPPED}},
        {NOTE_HARMLESS, {KEY, .nature = NATURE_HARMLESS}},
        {NOTE_HARMLESS, {KEY, .nature = NATURE_HARMLESS, .is_handled = true}},
        {NOTE_HARMLESS, {KEY, .nature = NATURE_HARMLESS, .sole_effect = EFFECT_NONE}},
        {NOTE_HARMLESS,
         {KEY, .nature = NATURE_HARMLESS, .cause = LISTED_ACCEPTED, .is_interrupted = true}},

        {NOTE_NO_EFFECT, {KEY, .cause = LISTED_DROPPED}},
        {NOTE_NO_EFFECT, {IN_REUSABLE_TASK, .cause = LISTED_DROPPED}},
        {NOTE_NONE, {KEY, .cause = LISTED_UNFINISHED}},
        {NOTE_NONE, {KEY, .cause = LISTED_ACCEPTED, .is_interrupted = true}},
        {NOTE_NONE, {OWN_COMPENSATION, .cause = LISTED_ABANDONED, .is_interrupted = true}},
        {NOTE_NONE, {OWN_COMPENSATION, .is_interrupted = true}},

        /* Inside a reusable task, the steps before this one may have happened. */
        {NOTE_NO_EFFECT, {KEY, .sole_effect = EFFECT_NONE}},
        {NOTE_NO_EFFECT, {KEY, .sole_effect = EFFECT_NONE, .is_handled = true}},
        {NOTE_NO_EFFECT, {OWN_COMPENSATION, .sole_effect = EFFECT_NONE}},
        {NOTE_NO_EFFECT, {OWN_COMPENSATION, .sole_effect = EFFECT_NONE, .is_compensated = true}},
        {NOTE_NONE, {IN_REUSABLE_TASK, .sole_effect = EFFECT_NONE}},
        {NOTE_NONE, {IN_REUSABLE_TASK, .sole_effect = EFFECT_NONE, .is_compensated = true}},

        /* A compensation counts only after the report of a success. */
        {NOTE_COMPENSATED, {OWN_COMPENSATION, .sole_effect = EFFECT_DONE, .is_compensated = true}},
        {NOTE_COMPENSATED, {IN_REUSABLE_TASK, .sole_effect = EFFECT_DONE, .is_compensated = true}},
        {NOTE_NONE, {OWN_COMPENSATION, .sole_effect = EFFECT_DONE}},
        {NOTE_NONE, {OWN_COMPENSATION, .is_compensated = true}},
        {NOTE_NONE, {OWN_COMPENSATION, .sole_effect = EFFECT_UNKNOWN, .is_compensated = true}},
        {NOTE_NONE, {KEY, .sole_effect = EFFECT_UNKNOWN}},
        {NOTE_HANDLED, {KEY, .sole_effect = EFFECT_UNKNOWN, .is_handled = true}},

        /* Another attempt may have sent the report that an operator sees. */
        {NOTE_NONE, {KEY, .late.effect = EFFECT_NONE}},
        {NOTE_NONE, {OWN_COMPENSATION, .late.effect = EFFECT_DONE, .is_compensated = true}},
    };

    for (size_t i = 0; i < COUNT(rows); i++)
        expect(i, note_of(&rows[i].entry), rows[i].note);
}

static void test_the_note_that_a_run_shows(void **state)
{
    (void)state;
    static const struct unknown_step read = {KEY, .nature = NATURE_READ};
    static const struct unknown_step handled = {KEY, .is_handled = true};
    static const struct {
        bool keeps_notes, may_have_rethrown;
        enum note of_read, of_handled;
        uint32_t note_count, unhandled_count;
    } rows[] = {{true, false, NOTE_READ, NOTE_HANDLED, 3, 4},
                {true, true, NOTE_READ, NOTE_NONE, 1, 6},
                {false, false, NOTE_NONE, NOTE_NONE, 1, 4},
                {false, true, NOTE_NONE, NOTE_NONE, 1, 6}};

    for (size_t i = 0; i < COUNT(rows); i++) {
        /* A run that shows no notes itself still counts those of a newer child. */
        const struct run_row run = {.keeps_notes = rows[i].keeps_notes,
                                    .may_have_rethrown = rows[i].may_have_rethrown,
                                    .unknown_count = 7,
                                    .note_count = 1,
                                    .handled_count = 2};
        expect(i, run_note_of(&run, &read), rows[i].of_read);
        expect(i, run_note_of(&run, &handled), rows[i].of_handled);
        expect(i, run_note_count(&run), rows[i].note_count);
        expect(i, run_unhandled_outcomes(&run), rows[i].unhandled_count);
    }
}

static void test_the_concerns_of_a_run(void **state)
{
    (void)state;
    enum {
        COMPENSATIONS = 1 << CONCERN_COMPENSATIONS,
        OUTCOMES = 1 << CONCERN_OUTCOMES,
        POSTPONED = 1 << CONCERN_POSTPONED,
    };
    static struct pending_undo undos[] = {{.is_inherited = true}, {.number = 2}, {.number = 3}};
    static struct token_row tokens[] = {{.is_postponed = false}, {.is_postponed = true}};
    static const struct {
        uint8_t concerns;
        uint32_t owed_count;
        struct run_row run;
    } rows[] = {
        {0, 0, {.status = RUN_COMPLETED}},
        {OUTCOMES, 0, {.status = RUN_COMPLETED, .unknown_count = 1}},
        {OUTCOMES, 0, {.status = RUN_CANCELLED, .unknown_count = 2, .note_count = 1}},
        {OUTCOMES, 0, {.status = RUN_TERMINATED, .unknown_count = 2, .handled_count = 1}},
        {0, 0, {.status = RUN_COMPLETED, .unknown_count = 2, .note_count = 1, .handled_count = 1}},
        {OUTCOMES,
         0,
         {.status = RUN_FAULTED,
          .unknown_count = 1,
          .handled_count = 1,
          .may_have_rethrown = true}},
        {0, 0, {.status = RUN_FORGOTTEN, .unknown_count = 1}},
        {0, 0, {.status = RUN_RUNNING, .unknown_count = 1, .undos = {undos + 1, 2}}},

        {0, 0, {.status = RUN_COMPLETED, .undos = {undos + 1, 2}}},
        {COMPENSATIONS, 1, {.status = RUN_FAULTED, .undos = {undos + 1, 1}}},
        {COMPENSATIONS | OUTCOMES,
         2,
         {.status = RUN_FAULTED, .undos = {undos + 1, 2}, .unknown_count = 1}},
        {COMPENSATIONS, 2, {.status = RUN_FAULTED, .undos = {undos, 3}, .heir = {{1}}}},
        {0, 0, {.status = RUN_FAULTED, .undos = {undos, 1}, .heir = {{1}}}},
        {0, 0, {.status = RUN_FAULTED, .undos = {undos + 1, 2}, .heir = {{1}}}},

        {0, 0, {.status = RUN_RUNNING, .tokens = {tokens, 1}}},
        {POSTPONED, 0, {.status = RUN_RUNNING, .tokens = {tokens, 2}}},
        {POSTPONED, 0, {.status = RUN_PAUSED, .tokens = {tokens + 1, 1}}},
        {0, 0, {.status = RUN_FAULTED, .tokens = {tokens, 2}}},
    };

    for (size_t i = 0; i < COUNT(rows); i++) {
        expect(i, run_concerns(&rows[i].run), rows[i].concerns);
        expect(i, run_owed_compensations(&rows[i].run), rows[i].owed_count);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_note_of_an_entry),
        cmocka_unit_test(test_the_note_that_a_run_shows),
        cmocka_unit_test(test_the_concerns_of_a_run),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
