/* Random plays: random definitions, random commands in random order, every decision made twice (see
 * world.h), and a model of what has been promised (play.h).
 *
 *   workflow_random_test [--seeds COUNT] [--seed SEED] [--mutant NAME] [--show] [--migrating]
 *                        [--batches] [--options] [--signals] [--safe] [--irrevocable]
 *
 * With --options definitions have more of pawl's additions (see author.h).
 * With --signals they also reply, and clients send signals with start or wait for a reply.
 * With --safe most definitions are safe, and otherwise all are standard.
 * With --irrevocable too, their committing steps have `commit: workflow`.
 * With --migrating runs come to other versions all the time, whatever they are doing.
 * With a mutant the test succeeds when some seed finds it. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/random.h"
#include "tests/workflow/support/author.h"
#include "tests/workflow/support/play.h"
#include "workflow/rows/mutant.h"

/* Timers take it to those who listen. */
static void event_deliver(struct play *play, void (*send)(struct play *play))
{
    const struct shelf_row *row;
    send(play);
    for (int i = 0; i < 8 && (row = world_first(&play->world, TABLE_TIMER)) != NULL &&
                    timer_key_due_us(row->key) <= play->world.now_us;
         i++)
        play_timer(play);
}

static void play_once(struct play *play)
{
    uint64_t kind = play_draw(play, play->is_forked ? 26 : play->is_controlled ? 24 : 20);
    if (play->sizes != 0 && play->is_controlled && play_draw(play, 8) == 0)
        play_repair(play);
    else if (author_adds_doubts && play_draw(play, 5) == 0)
        play_accept(play);
    else if (play->is_migrating && play_draw(play, 4) == 0)
        play_migrate(play);
    else if (author_adds_replies && play_draw(play, 4) == 0)
        event_deliver(play, play_signal);
    else if ((play->is_migrating || author_adds_options) && play_draw(play, 6) == 0)
        event_deliver(play, play_publish);
    else if (play_draw(play, 12) == 0)
        play_publish(play);
    else if (kind < 3)
        play_start(play);
    else if (kind < 4)
        play_start_again(play);
    else if (kind < 10)
        play_report(play);
    else if (kind < 14)
        play_timer(play);
    else if (kind < 16)
        play_dispatch(play);
    else if (kind < 18)
        play_lease(play);
    else if (kind < 19)
        play_session(play);
    else if (kind == 20)
        play_forget(play);
    else if (kind > 23)
        play_fork(play);
    else if (kind > 20)
        play_control(play);
    else
        play->world.now_us += play_draw(play, 100000);
}

static void totals_take(struct play *play)
{
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < play->world.shelf.count; i++) {
        struct run_row row;
        if (play->world.shelf.row[i].table != TABLE_INSTANCE ||
            run_row_read(play->world.shelf.row[i].value, &arena, &row) != PAWL_OK)
            continue;
        play->completed += row.status == RUN_COMPLETED;
        play->faulted += row.status == RUN_FAULTED;
        play->paused += row.status == RUN_PAUSED;
        play->migrated += row.past_versions.count > 0;
    }
    arena_done(&arena);
}

/* The violation is in play; false: there is one. */
static bool play_run(struct play *play, uint64_t seed)
{
    world_init(&play->world);
    engine_skip_lint(play->world.engine); /* a stored version can be any generated one */
    play->books = (struct books){.engine = play->world.engine, .random = seed};
    deeds_init(&play->deeds);
    play->deeds.has_items = play->has_batches;
    play->violation[0] = '\0';
    play->fate_count = play->start_count = play->controlled_count = play->fork_count = 0;
    play->is_controlled = seed % 2 == 0;
    play->is_forked = seed % 4 == 0;
    play->is_mapped = play->is_migrating && seed % 3 == 0;
    play->sizes = seed % 3 != 2 ? seed : 0;
    play->request_last = play->signal_count = 0;
    memset(play->has_session, 0, sizeof play->has_session);
    play->world.random = random_mix(seed);
    play->world.is_checked_inside = play->world.misses_rows = !play->is_mutant;
    play_deploy(play);
    play_session(play);
    for (int i = 0; i < COMMANDS && play->violation[0] == '\0'; i++) {
        play_once(play);
        (void)play_rows_check(play);
    }
    play_audit(play);
    books_done(&play->books);
    totals_take(play);
    free(play->fates);
    free(play->outcomes);
    play->fates = NULL;
    play->outcomes = NULL;
    deeds_done(&play->deeds);
    play->taken_count += play->taken.count;
    taken_done(&play->taken);
    arena_done(&play->lasting);
    play->lasting = (struct arena){.limit = 0};
    world_done(&play->world);
    return play->violation[0] == '\0';
}

#ifdef PAWL_MUTANTS
static bool choose_mutant(const char *name)
{
    static const struct {
        const char *name;
        enum wf_mutant mutant;
    } mutants[] = {
        {"fence-unchecked", WF_MUTANT_FENCE_UNCHECKED},
        {"request-forgotten", WF_MUTANT_REQUEST_FORGOTTEN},
        {"step-handed-out-twice", WF_MUTANT_STEP_HANDED_OUT_TWICE},
        {"undo-forward", WF_MUTANT_UNDO_FORWARD},
        {"timer-early", WF_MUTANT_TIMER_EARLY},
        {"attempt-forgotten", WF_MUTANT_ATTEMPT_FORGOTTEN},
        {"undo-doubled", WF_MUTANT_UNDO_DOUBLED},
        {"loop-uncounted", WF_MUTANT_LOOP_UNCOUNTED},
        {"round-unnamed", WF_MUTANT_ROUND_UNNAMED},
        {"paused-run-goes-on", WF_MUTANT_PAUSED_RUN_GOES_ON},
        {"cancel-forgets-to-undo", WF_MUTANT_CANCEL_FORGETS_TO_UNDO},
        {"event-repeated", WF_MUTANT_EVENT_REPEATED},
        {"signal-not-forwarded", WF_MUTANT_SIGNAL_NOT_FORWARDED},
    };
    for (size_t i = 0; i < sizeof mutants / sizeof mutants[0]; i++) {
        if (strcmp(mutants[i].name, name) == 0) {
            wf_mutant = mutants[i].mutant;
            author_adds_replies |= wf_mutant == WF_MUTANT_SIGNAL_NOT_FORWARDED;
            return true;
        }
    }
    return false;
}
#else
static bool choose_mutant(const char *name)
{
    (void)name;
    return false;
}
#endif

struct plan {
    uint64_t first_seed, seed_count;
    const char *mutant;
    bool is_shown, is_migrating, has_batches;
};

static bool plan_read(struct plan *plan, int argc, char **argv)
{
    *plan = (struct plan){.first_seed = 1, .seed_count = 200};
    for (int i = 1; i < argc; i++) {
        bool has_value = i + 1 < argc;
        if (strcmp(argv[i], "--show") == 0)
            plan->is_shown = true;
        else if (strcmp(argv[i], "--migrating") == 0)
            plan->is_migrating = true;
        else if (strcmp(argv[i], "--batches") == 0)
            plan->has_batches = true;
        else if (strcmp(argv[i], "--options") == 0)
            author_adds_options = true;
        else if (strcmp(argv[i], "--signals") == 0)
            author_adds_replies = true;
        else if (strcmp(argv[i], "--safe") == 0)
            author_adds_defaults = true;
        else if (strcmp(argv[i], "--irrevocable") == 0)
            author_commit = "commit: workflow";
        else if (strcmp(argv[i], "--doubts") == 0)
            author_adds_doubts = true;
        else if (strcmp(argv[i], "--shared") == 0)
            author_shares_contexts = true;
        else if (strcmp(argv[i], "--seeds") == 0 && has_value)
            plan->seed_count = strtoull(argv[++i], NULL, 0);
        else if (strcmp(argv[i], "--mutant") == 0 && has_value)
            plan->mutant = argv[++i];
        else if (strcmp(argv[i], "--seed") == 0 && has_value)
            plan->first_seed = strtoull(argv[++i], NULL, 0), plan->seed_count = 1;
        else
            return false;
    }
    return plan->mutant == NULL || choose_mutant(plan->mutant);
}

int main(int argc, char **argv)
{
    static struct play play;
    struct plan plan;
    if (!plan_read(&plan, argc, argv)) {
        fprintf(stderr,
                "usage: %s [--seeds COUNT] [--seed SEED] [--mutant NAME] [--show] [--migrating] "
                "[--batches] [--options] [--signals] [--safe] [--doubts]\n",
                argv[0]);
        return 2;
    }
    play.is_mutant = plan.mutant != NULL;
    play.is_shown = plan.is_shown;
    play.is_migrating = plan.is_migrating;
    play.has_batches = plan.has_batches;
    for (uint64_t i = 0; i < plan.seed_count; i++) {
        uint64_t seed = plan.first_seed + i;
        if (play_run(&play, seed))
            continue;
        printf("seed %" PRIu64 ": %s\n", seed, play.violation);
        return play.is_mutant ? 0 : 1;
    }
    printf("%" PRIu64 " seeds: %" PRIu64 " decisions, %" PRIu64 " runs completed, %" PRIu64
           " faulted, %" PRIu64 " paused, %" PRIu64 " under another version, %" PRIu64 " forked, "
           "%" PRIu64 " events taken, %" PRIu64 " replies, %" PRIu64 " signals forwarded\n",
           plan.seed_count, play.decisions, play.completed, play.faulted, play.paused,
           play.migrated, play.forked, play.taken_count, play.reply_count, play.forwarded_count);

    if (author_adds_doubts) {
        printf("%" PRIu64 " doubts were accepted\n", play.accepted_count);
        if (play.accepted_count == 0 && plan.seed_count >= 10)
            return 1;
    }

    const uint64_t unaudited_max = 2 + plan.seed_count / 100;
    printf("%" PRIu64 " seeds had no final audit; the limit is %" PRIu64 "\n", play.unaudited_count,
           unaudited_max);
    return plan.mutant != NULL || play.unaudited_count > unaudited_max ? 1 : 0;
}
