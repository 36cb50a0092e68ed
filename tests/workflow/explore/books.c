#include "tests/workflow/explore/books.h"

#include <assert.h>

#include "tests/workflow/explore/fingerprint.h"
#include "workflow/rows/state.h"

uint8_t books_run(const struct books *books, struct id128 id)
{
    for (uint8_t i = 0; i < books->run_count; i++)
        if (id128_equal(books->runs[i].id, id))
            return i;
    return NO_RUN;
}

uint8_t books_top(const struct books *books, uint8_t run)
{
    while (books->runs[run].parent != NO_RUN)
        run = books->runs[run].parent;
    return run;
}

struct work *books_work(struct books *books, struct bytes key)
{
    if (key.size == 0)
        return NULL;

    for (struct work *work = books->works; work < books->works + books->work_count; work++)
        if (bytes_equal(bytes_string(work->forward.key), key) ||
            bytes_equal(bytes_string(work->undo.key), key))
            return work;
    return NULL;
}

struct calls *books_calls(struct books *books, struct bytes key)
{
    struct work *work = books_work(books, key);
    if (work == NULL)
        return NULL;
    return bytes_equal(bytes_string(work->undo.key), key) ? &work->undo : &work->forward;
}

static void text_copy(char *out, size_t capacity, struct bytes text)
{
    assert(text.size < capacity);
    if (text.size > 0)
        memcpy(out, text.data, text.size);
    out[text.size] = '\0';
}

struct work books_describe(const struct msg_handout *handout)
{
    static const char *const traits[] = {"safe",      "compensable", "eager",       "once",
                                         "harmless",  "commits",     "irrevocable", "guarded",
                                         "temporary", "waiting"};
    struct work work = {.item = 0};
    struct bytes arguments = handout->input;
    int64_t item = 0;
    char words[64];

    /* The compensation of a function's step gets the arguments of that step. */
    (void)value_map_get(arguments, BYTES_LITERAL("input"), &arguments);
    (void)value_map_get(arguments, BYTES_LITERAL("body"), &arguments); /* of a request */
    (void)value_integer(value_map_part(arguments, BYTES_LITERAL("item")), &item);
    work.item = (uint8_t)item;
    text_copy(work.name, sizeof work.name, value_map_string(arguments, BYTES_LITERAL("work")));
    text_copy(work.protects, sizeof work.protects,
              value_map_string(arguments, BYTES_LITERAL("protects")));

    text_copy(words, sizeof words, value_map_string(arguments, BYTES_LITERAL("is")));
    for (size_t i = 0; i < sizeof traits / sizeof traits[0]; i++)
        if (strstr(words, traits[i]) != NULL)
            work.traits |= (uint16_t)(1u << i);
    return work;
}

/* Returns whether `owner` is the run, an ancestor, or a fork that has taken over from either. */
static bool is_below(const struct books *books, uint8_t run, uint8_t owner)
{
    return run != NO_RUN && (run == owner || is_below(books, books->runs[run].parent, owner) ||
                             is_below(books, books->runs[run].heir, owner));
}

/* An inherited compensation has the key of its work, with another run ID and a suffix from `@`. */
static bool is_inherited_as(const struct work *work, struct bytes key)
{
    enum { RUN_BYTES = 36 };
    const struct bytes own = bytes_string(work->forward.key + RUN_BYTES);
    const struct bytes rest = bytes_of(key.data + RUN_BYTES, key.size - RUN_BYTES);
    return bytes_have_prefix(rest, own) && rest.size > own.size && rest.data[own.size] == '@';
}

/* A compensation has the key of its work with a suffix, unless a fork has inherited it. */
static struct work *compensated_find(struct books *books, const struct msg_handout *handout)
{
    const struct bytes key = handout->idempotency_key;
    struct work *found = books_work(books, bytes_of(key.data, key.size - strlen("/undo")));
    if (found != NULL)
        return found;

    const struct work described = books_describe(handout);
    const uint8_t run = books_run(books, handout->run);
    for (struct work *work = books->works; work < books->works + books->work_count; work++) {
        const bool is_pending = work->forward.effect != NOT_HAPPENED && work->undo.key[0] == '\0';
        if (work_is_same(work, &described) && is_inherited_as(work, key) &&
            work->forward.run != run && is_below(books, work->forward.run, run) &&
            (found == NULL || is_pending))
            found = work;
    }
    return found;
}

struct work *books_assigned(struct books *books, const struct msg_handout *handout)
{
    struct work *work = books_work(books, handout->idempotency_key);
    if (work != NULL)
        return work;
    if (handout->is_compensation)
        return compensated_find(books, handout);

    assert(books->work_count < WORKS_MAX);
    work = &books->works[books->work_count++];
    *work = books_describe(handout);
    return work;
}

void calls_affect(struct calls *calls, enum happened effect)
{
    calls->is_lost_only_doubt &= effect == NOT_HAPPENED;
    if (effect > calls->effect)
        calls->effect = effect;
}

void calls_lose(struct calls *calls)
{
    const bool is_first_doubt = calls->effect == NOT_HAPPENED;
    calls_affect(calls, MAYBE);
    calls->is_lost_only_doubt = is_first_doubt;
    calls->lost = calls->newest;
    calls->lost.may_be_unbegun = calls->state == ATTEMPT_OUT;
    calls->state = ATTEMPT_NONE;
}

void calls_hear(struct calls *calls, enum happened effect)
{
    assert(calls->lost.step != 0);

    if (calls->is_lost_only_doubt && calls->effect == MAYBE)
        calls->effect = effect;
    calls->is_denied_late = calls->effect == NOT_HAPPENED;
    if (effect == HAPPENED)
        calls->late_step = calls->lost.step;
    calls->lost.step = 0;
}

void books_finalize(struct books *books, const struct work *point)
{
    for (struct work *work = books->works; work < books->works + books->work_count; work++) {
        const struct known_run *owner = &books->runs[work->forward.run];
        const bool is_covered =
            work->forward.run == point->forward.run ||
            (owner->parent == point->forward.run && owner->status == RUN_COMPLETED);
        work->is_final |= work->name[0] == 'x' && is_covered && work->forward.is_acknowledged &&
                          !calls_are_open(&work->forward) && work->undo.key[0] == '\0' &&
                          (work->traits & TRAIT_TEMPORARY) == 0;
    }
}

bool books_is_below_orphan(const struct books *books, uint8_t run)
{
    return run != NO_RUN && (books->runs[run].is_continued_orphan ||
                             books_is_below_orphan(books, books->runs[run].parent));
}

void books_excuse(struct books *books, uint8_t run, unsigned excuses)
{
    for (struct work *work = books->works; work < books->works + books->work_count; work++)
        if (is_below(books, work->forward.run, run))
            work->excuses |= (uint8_t)excuses;
}

static uint64_t calls_sum(uint64_t sum, const struct calls *calls)
{
    const int lost =
        calls->lost.step == 0 ? 0 : 1 + calls->lost.may_be_unbegun + 2 * calls->is_lost_only_doubt;
    const uint8_t facts[] = {(uint8_t)calls->effect, calls->is_acknowledged, calls->has_failed_late,
                             (uint8_t)calls->state,  (uint8_t)lost,          calls->run,
                             calls->is_denied_late};
    return fingerprint_text(fingerprint_text(sum, bytes_string(calls->key)),
                            bytes_of(facts, sizeof facts));
}

uint64_t books_fingerprint(const struct books *books)
{
    const uint8_t flags[] = {books->is_troubled,    books->is_forced,    books->is_steered,
                             books->needs_operator, books->is_signalled, books->is_impatient};
    uint64_t sum = fingerprint_text(0, bytes_of(flags, sizeof flags));
    for (const struct known_run *run = books->runs; run < books->runs + books->run_count; run++) {
        const uint8_t facts[] = {run->parent,
                                 run->heir,
                                 run->is_stopped,
                                 run->is_cancel_last,
                                 run->is_withdrawn,
                                 run->is_fully_inherited,
                                 run->is_continued_orphan};
        sum = fingerprint_text(sum, bytes_of(facts, sizeof facts));
    }

    for (const struct work *work = books->works; work < books->works + books->work_count; work++) {
        const uint64_t facts = 8u * work->excuses + 4u * work->is_passed + 2u * work->is_final +
                               work->was_undone_blindly;
        sum += calls_sum(calls_sum(facts, &work->forward), &work->undo);
    }
    return sum;
}
