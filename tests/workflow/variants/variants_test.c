/* Plays the transcripts that script.h describes. */
#include "tests/transcripts/script.h"
#include "tests/transcripts/transcript.h"
#include "tests/workflow/variants/verbs.h"

static void verb_run(const char *verb, char *const *fields, FILE *out)
{
    const struct verb_row *const tables[] = {value_verbs, definition_verbs, request_verbs};
    for (size_t i = 0; i < 3; i++)
        for (const struct verb_row *row = tables[i]; row->name != NULL; row++) {
            if (strcmp(row->name, verb) != 0)
                continue;

            assert_int_equal(driver_setup(NULL), 0);
            row->run(fields, out);
            assert_int_equal(driver_teardown(NULL), 0);
            return;
        }
    fail_msg("unknown verb %s", verb);
}

static bool play(const char *script, FILE *out)
{
    script_play(script, verb_run, out);
    return true;
}

static void test_transcripts(void **state)
{
    assert_int_equal(transcripts_main(2, *state, play), 0);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test_prestate(test_transcripts, argv)};
    return argc == 2 ? cmocka_run_group_tests(tests, NULL, NULL) : 2;
}
