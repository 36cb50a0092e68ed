#include "tests/workflow/explore/search.h"

#include <assert.h>
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>

#include "tests/workflow/explore/actions.h"
#include "tests/workflow/explore/fingerprint.h"
#include "tests/workflow/explore/oracle.h"

/* The last action of a trace. */
struct trace {
    const struct trace *before;
    char label[LABEL_BYTES];
};

/* A state that awaits its disturbances. */
struct waiting {
    struct waiting *next;
    struct state *state;
    const struct trace *trace;
};

struct search {
    struct stage stage;
    struct bounds bounds;
    struct figures *figures;
    struct fingerprint_set seen;
    struct arena arena;
    unsigned depth;          /* of the states that are being visited */
    struct waiting *waiting; /* of that depth */
};

/* For the report of a failed assertion. */
static const struct shape *current_shape;
static const struct trace *current_trace;

/* abort() raises its signal synchronously, and never inside stdio. */
/* NOLINTBEGIN(bugprone-signal-handler) */
static void labels_print(const struct trace *trace)
{
    if (trace == NULL)
        return;
    labels_print(trace->before);
    printf(" %s", trace->label);
}

static void violation_print(const char *violation)
{
    printf("%s\n    --replay %s", violation, current_shape->name);
    labels_print(current_trace);
    printf("\n");
    (void)fflush(stdout);
}

static void abort_report(int number)
{
    (void)signal(number, SIG_DFL);
    violation_print("broken: an assertion has failed");
}
/* NOLINTEND(bugprone-signal-handler) */

static bool is_violated(const struct stage *stage)
{
    return stage->violation[0] != '\0';
}

/* Returns the state in which the first work is done, because nothing precedes that work. */
static struct state *first_state(struct stage *stage)
{
    current_shape = stage->shape;
    current_trace = NULL;
    (void)signal(SIGABRT, abort_report);

    struct state *state = state_new(stage);
    if (state != NULL)
        (void)action_apply(state, &(struct action){.kind = ACTION_COMPLETE, .work = 0});
    return state;
}

/* Finds the free actions of a state, and judges it. */
static void state_judge(struct state *state, struct actions *actions_out)
{
    actions_init(actions_out, state, ACTIONS_FREE);
    oracle_judge_state(state, actions_are_idle(actions_out));
}

/* ---- the search ---- */

static void actions_follow(struct search *search, const struct actions *actions,
                           const struct trace *trace);

/* Visits a new state, and all that its free actions reach. */
static void state_visit(struct search *search, struct state *state, const struct trace *trace)
{
    search->figures->states[search->depth]++;
    if (search->depth < search->bounds.depth) {
        struct waiting *waiting = ARENA_NEW(&search->arena, struct waiting);
        assert(waiting != NULL);
        *waiting = (struct waiting){search->waiting, state_copy(state, true), trace};
        search->waiting = waiting;
    }

    struct actions actions;
    state_judge(state, &actions);
    if (is_violated(&search->stage))
        violation_print(search->stage.violation);
    actions_follow(search, &actions, trace);
    actions_done(&actions);
}

static void action_follow(struct search *search, struct state *state, const struct action *action,
                          const struct trace *before)
{
    struct trace trace = {.before = before};
    memcpy(trace.label, action->label, LABEL_BYTES);
    current_trace = &trace;

    const bool is_accepted = action_apply(state, action);
    search->figures->accepted_acts |= (uint64_t)is_accepted << action->control.act;
    if (is_violated(&search->stage)) {
        violation_print(search->stage.violation);
    } else if (is_accepted && fingerprint_set_add(&search->seen, state_fingerprint(state))) {

        const bool is_kept = search->depth < search->bounds.depth;
        const struct bytes bytes = bytes_of(&trace, sizeof trace);
        state_visit(search, state,
                    is_kept ? (const void *)arena_copy(&search->arena, bytes).data : &trace);
    }
    current_trace = before;
}

static void actions_follow(struct search *search, const struct actions *actions,
                           const struct trace *trace)
{
    for (const struct action *action = actions->first;
         action != NULL && !is_violated(&search->stage); action = action->next) {
        struct state *state = state_copy(actions->state, false);
        action_follow(search, state, action, trace);
        state_free(state);
    }
}

/* Disturbs each state of the previous depth once, and releases it. */
static void depth_visit(struct search *search)
{
    struct waiting *previous = NULL;
    while (search->waiting != NULL) { /* reverses them, so that shorter traces come first */
        struct waiting *first = search->waiting;
        search->waiting = first->next;
        first->next = previous;
        previous = first;
    }

    for (; previous != NULL; previous = previous->next) {
        if (!is_violated(&search->stage)) {
            struct actions actions;
            current_trace = previous->trace;
            arena_reset(&search->stage.arena);
            actions_init(&actions, previous->state, search->bounds.disturbances);
            actions_follow(search, &actions, previous->trace);
            actions_done(&actions);
        }
        state_free(previous->state);
    }
}

static double user_seconds(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_SELF, &usage);
    return (double)usage.ru_utime.tv_sec + (double)usage.ru_utime.tv_usec / 1e6;
}

enum verdict search_shape(const struct shape *shape, struct bounds bounds, struct figures *figures)
{
    struct search search = {.bounds = bounds, .figures = figures, .arena.limit = SIZE_MAX / 2};
    double started = user_seconds();
    stage_init(&search.stage, shape);

    struct state *first = first_state(&search.stage);
    for (; first != NULL && search.depth <= bounds.depth; search.depth++) {
        if (search.depth > 0)
            depth_visit(&search);
        else if (fingerprint_set_add(&search.seen, state_fingerprint(first)))
            state_visit(&search, first, NULL);

        figures->user_seconds[search.depth] += user_seconds() - started;
        started = user_seconds();
    }

    const enum verdict verdict = is_violated(&search.stage) ? SHAPE_VIOLATED
                                 : first == NULL            ? SHAPE_REJECTED
                                                            : SHAPE_HOLDS;
    if (first != NULL)
        state_free(first);
    fingerprint_set_done(&search.seen);
    arena_done(&search.arena);
    stage_done(&search.stage);
    return verdict;
}

/* ---- a replay ---- */

static bool label_apply(struct state **state, const char *label)
{
    struct actions actions;
    actions_init(&actions, *state, ACTIONS_FREE | ACTIONS_DISTURBING);
    const struct action *action = actions.first;
    while (action != NULL && strcmp(action->label, label) != 0)
        action = action->next;

    struct state *next = state_copy(*state, false);
    const bool is_accepted = action != NULL && action_apply(next, action);
    actions_done(&actions);
    state_free(*state);
    *state = next;

    if (is_accepted) {
        state_judge(next, &actions);
        actions_done(&actions);
    }
    return is_accepted;
}

enum verdict search_replay(const struct shape *shape, char *const *labels, size_t label_count,
                           bool is_shown, char violation_out[VIOLATION_BYTES])
{
    struct stage stage;
    stage_init(&stage, shape);
    stage.is_shown = is_shown;
    for (size_t i = 0; i < shape->source_count && is_shown; i++)
        printf("%.*s", (int)shape->sources[i].size, (const char *)shape->sources[i].data);

    struct state *state = first_state(&stage);
    bool is_possible = state != NULL;

    for (size_t i = 0; i < label_count && is_possible && !is_violated(&stage); i++) {
        if (is_shown)
            printf("%s\n", labels[i]);
        const bool is_negated = labels[i][0] == '!';
        const bool is_accepted = label_apply(&state, labels[i] + is_negated);
        if (is_negated && is_accepted)
            state_fail(state, "%s is accepted", labels[i]);

        /* That is no violation, or an outdated trace would count as killing its mutant. */
        is_possible = is_negated || is_accepted;
        if (!is_possible)
            printf("%s is impossible\n", labels[i]);
    }

    const enum verdict verdict = is_violated(&stage) ? SHAPE_VIOLATED
                                 : !is_possible      ? SHAPE_REJECTED
                                                     : SHAPE_HOLDS;
    if (verdict == SHAPE_VIOLATED)
        printf("%s\n", stage.violation);
    memcpy(violation_out, stage.violation, VIOLATION_BYTES);
    if (state != NULL)
        state_free(state);
    stage_done(&stage);
    return verdict;
}
