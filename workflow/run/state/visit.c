/* Visits: what makes two attempts of a step the same piece of work, and two rounds of a loop
 * different ones.
 *
 * 1. The visit of a task is the number of backward jumps taken so far in each list around it,
 * outermost first, with dots between them and zeros at the end left out: "0" for the usual case,
 * which rows leave out, "2" in the third round of a top-level loop.
 * 2. A task that runs its list in rounds counts the jumps of each round anew, and names the round
 * behind them: "0.1[5]" is the second time in round 5. So does the catch of a try that a person has
 * had run again.
 * 3. A retry of a try begins its list's count anew, so every attempt visits its tasks under the
 * same names.
 * 4. Once a compensation has undone something, later visits carry the number of such compensations
 * behind a '+': what was undone is not the same work when it is done again. A move counts there
 * too if a retry could reset the count of jumps, or if branches share it.
 * 5. Compensations inside an item of a batch count for that item alone, after a second '+'.
 * 6. Work that a fork has inherited has the number of its compensation after an '@'.
 */
#include "workflow/run/state/visit.h"

#include "workflow/run/state/fault.h"
#include "workflow/run/state/item.h"

enum {
    KEY_BYTES_MAX = 256, /* of an idempotency key */
    VISIT_BYTES_MAX = 160,
};

/* A text being put together; what does not fit is only counted. */
struct text {
    size_t size;
    char data[KEY_BYTES_MAX];
};

static void text_add(struct text *text, struct bytes part)
{
    if (text->size + part.size <= sizeof text->data && part.size > 0)
        memcpy(text->data + text->size, part.data, part.size);
    text->size += part.size;
}

static void text_add_number(struct text *text, uint32_t number)
{
    char digits[10];
    size_t first = sizeof digits;
    do
        digits[--first] = (char)('0' + number % 10);
    while ((number /= 10) > 0);
    text_add(text, bytes_of(digits + first, sizeof digits - first));
}

static struct bytes text_take(const struct text *text, struct arena *arena)
{
    return arena_copy(arena, bytes_of(text->data, text->size));
}

static bool is_first(const struct task_frame *frame)
{
    return frame->loops == 0 && frame->round == 0;
}

static void text_add_list(struct text *text, const struct task_frame *frame)
{
    text_add_number(text, frame->loops);
    if (frame->round == 0 || WF_MUTANT(ROUND_UNNAMED))
        return;
    text_add(text, BYTES_LITERAL("["));
    text_add_number(text, frame->round);
    text_add(text, BYTES_LITERAL("]"));
}

/* How often what the task is in was undone. */
struct renewals {
    uint32_t of_run, of_item;
};

static struct renewals renewals_count(const struct run *run, uint32_t task, struct bytes item)
{
    const struct undo_scope *scopes = run->row.undo_scopes.elements;
    struct renewals count = {.of_run = run->row.undo_rounds};
    for (size_t i = 0; i < run->row.undo_scopes.count; i++) {
        if (task < scopes[i].task || task > run->definition->tasks[scopes[i].task]->last)
            continue;
        if (scopes[i].item.size == 0)
            count.of_run += scopes[i].rounds;
        else if (bytes_have_prefix(item, scopes[i].item))
            count.of_item += scopes[i].rounds;
    }
    return count;
}

static struct renewals token_renewals(const struct run *run, const struct token *token)
{
    struct item_buffer buffer;
    if (run->row.undo_scopes.count == 0)
        return (struct renewals){.of_run = run->row.undo_rounds};
    return renewals_count(run, wf_token_top(token)->task,
                          wf_item_path(token, token->frame_count - 1, &buffer));
}

static const uint8_t *inheritance_mark(struct bytes visit)
{
    return visit.size > 0 ? memchr(visit.data, '@', visit.size) : NULL;
}

struct bytes wf_visit_original(struct bytes visit)
{
    const uint8_t *mark = inheritance_mark(visit);
    if (mark != NULL)
        visit.size = (size_t)(mark - visit.data);
    return visit.size > 0 ? visit : BYTES_LITERAL("0");
}

bool wf_visit_is_inherited(struct bytes visit)
{
    return inheritance_mark(visit) != NULL;
}

bool wf_visit_is_current(const struct run *run, const struct pending_undo *pending)
{
    const struct bytes visit = pending->visit;
    const struct renewals now = renewals_count(run, pending->task, pending->item);
    struct renewals then = {0, 0};
    uint32_t *count = NULL;
    for (size_t i = 0; i < visit.size; i++) {
        if (visit.data[i] == '@' || visit.data[i] == '-') /* inherited by a fork, or a child's id */
            return false;
        if (visit.data[i] == '~') /* the step has since run with another business key */
            break;
        if (visit.data[i] == '+')
            count = count == NULL ? &then.of_run : &then.of_item;
        else if (count != NULL)
            *count = *count * 10 + (uint32_t)(visit.data[i] - '0');
    }
    return then.of_run == now.of_run && then.of_item == now.of_item;
}

enum pawl_error wf_visit_renew(struct decide *decide, struct run *run, uint32_t task,
                               struct bytes item)
{
    const struct list *scopes = &run->row.undo_scopes;
    struct undo_scope *counted = arena_array(decide->arena, scopes->count + 1, sizeof *counted);
    size_t at = 0;
    if (scopes->count > 0)
        memcpy(counted, scopes->elements, scopes->count * sizeof *counted);
    while (at < scopes->count && (counted[at].task != task || !bytes_equal(counted[at].item, item)))
        at++;
    if (item.size > 0)
        counted[at].item = arena_copy(decide->arena, item);
    counted[at].task = task;
    counted[at].rounds++;
    run->row.undo_scopes =
        (struct list){counted, at == scopes->count ? scopes->count + 1 : scopes->count};
    return PAWL_OK;
}

void wf_visit_discard(struct run *run, const struct task *loop, struct bytes item)
{
    struct undo_scope *scopes = run->row.undo_scopes.elements;
    size_t kept = 0;
    for (size_t i = 0; i < run->row.undo_scopes.count; i++)
        if (scopes[i].task < loop->index || scopes[i].task > loop->last ||
            !bytes_have_prefix(scopes[i].item, item))
            scopes[kept++] = scopes[i];
    run->row.undo_scopes.count = kept;
}

/* What the other version does not have may stand anywhere there, or anywhere in its item. */
void wf_visits_carry(struct run *run, const uint32_t *there)
{
    struct undo_scope *scopes = run->row.undo_scopes.elements;
    size_t kept = 0;
    for (size_t i = 0; i < run->row.undo_scopes.count; i++) {
        scopes[i].task = there[scopes[i].task];
        if (scopes[i].task == 0 && scopes[i].item.size == 0)
            run->row.undo_rounds += scopes[i].rounds;
        else
            scopes[kept++] = scopes[i];
    }
    run->row.undo_scopes.count = kept;
}

enum pawl_error wf_visit(struct decide *decide, const struct run *run, const struct token *token,
                         struct bytes *visit_out)
{
    uint32_t count = token->frame_count - 1; /* the lists around the innermost task */
    const struct renewals renewals = token_renewals(run, token);
    const bool is_renewed = renewals.of_run > 0 || renewals.of_item > 0;
    while (count > 1 && is_first(&token->frames[count - 1]))
        count--;
    *visit_out = bytes_of(NULL, 0);
    if (count == 1 && token->frames[0].loops == 0 && !is_renewed)
        return PAWL_OK;
    struct text text;
    text.size = 0;
    for (uint32_t i = 0; i < count; i++) {
        text_add(&text, i == 0 ? bytes_of(NULL, 0) : BYTES_LITERAL("."));
        text_add_list(&text, &token->frames[i]);
    }
    if (is_renewed) {
        text_add(&text, BYTES_LITERAL("+"));
        text_add_number(&text, renewals.of_run);
    }
    if (renewals.of_item > 0) {
        text_add(&text, BYTES_LITERAL("+"));
        text_add_number(&text, renewals.of_item);
    }
    if (text.size >= VISIT_BYTES_MAX)
        return wf_fault(
            decide, PROBLEM_RUNTIME,
            "too many nested loops to name a step; their counters may have %d characters",
            VISIT_BYTES_MAX - 1);
    *visit_out = text_take(&text, decide->arena);
    return PAWL_OK;
}

enum pawl_error wf_visit_around(struct decide *decide, const struct run *run,
                                const struct token *token, struct bytes *visit_out)
{
    struct token around = *token;
    struct bytes visit;
    size_t size = 0;
    around.frame_count--;
    TRY(wf_visit(decide, run, &around, &visit));
    while (size < visit.size && visit.data[size] != '+')
        size++;
    *visit_out = bytes_of(visit.data, size);
    return PAWL_OK;
}

/* By the name of its task. */
static struct task_name name_of(const struct step_row *step)
{
    return step->name.pointer.size > 0 ? step->name : (struct task_name){step->task, step->pointer};
}

static void key_begin(struct text *text, struct id128 run)
{
    char id[37];
    id128_format(run, id);
    text->size = 0;
    text_add(text, bytes_of(id, 36));
}

static void key_end_with(struct text *text, const struct step_row *step)
{
    text_add(text, BYTES_LITERAL("/"));
    text_add(text, step->visit.size > 0 ? step->visit : BYTES_LITERAL("0"));
    text_add(text, step->is_undo ? BYTES_LITERAL("/undo") : bytes_of(NULL, 0));
}

enum pawl_error wf_idempotency_key(struct arena *arena, struct id128 run,
                                   const struct step_row *step, struct bytes *key_out)
{
    const struct task_name name = name_of(step);
    struct text text;
    key_begin(&text, run);
    text_add(&text, name.pointer);
    key_end_with(&text, step);
    if (text.size > KEY_BYTES_MAX) { /* the task's index says the same as its pointer, shorter */
        key_begin(&text, run);
        text_add(&text, BYTES_LITERAL("/#"));
        text_add_number(&text, name.task);
        key_end_with(&text, step);
    }
    *key_out = text_take(&text, arena);
    return key_out->data == NULL ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error wf_inherited_key(struct arena *arena, const struct undo_row *undo,
                                 struct bytes *key_out)
{
    const struct step_row step = {.task = undo->task,
                                  .pointer = undo->pointer,
                                  .visit = wf_visit_original(undo->visit),
                                  .name = undo->name};
    *key_out = bytes_of(NULL, 0);
    return id128_is_none(undo->origin) ? PAWL_OK
                                       : wf_idempotency_key(arena, undo->origin, &step, key_out);
}

static size_t visit_offset(struct bytes key)
{
    size_t at = key.size;
    while (at > 0 && key.data[at - 1] != '/')
        at--;
    return at;
}

uint32_t wf_key_round(struct bytes key, uint32_t depth)
{
    uint32_t list = 0, round = 0;
    bool is_in_brackets = false;

    for (size_t at = visit_offset(key); at < key.size; at++) {
        const uint8_t letter = key.data[at];
        if (is_in_brackets && letter != ']' && list == depth)
            round = round * 10 + (uint32_t)(letter - '0');
        list += letter == '.';
        is_in_brackets = letter == '[' || (is_in_brackets && letter != ']');
    }
    return round;
}

bool wf_key_has_iterations(struct bytes key, const struct task_frame *frames, uint32_t count)
{
    size_t at = visit_offset(key);

    for (uint32_t i = 0; i < count; i++) {
        const size_t begin = at;
        while (at < key.size && key.data[at] != '.' && key.data[at] != '+')
            at++;
        const struct bytes counter =
            at > begin ? bytes_of(key.data + begin, at - begin) : BYTES_LITERAL("0");
        at += at < key.size && key.data[at] == '.';

        struct text own = {.size = 0};
        text_add_list(&own, &frames[i]);
        if (!bytes_equal(counter, bytes_of(own.data, own.size)))
            return false;
    }
    return true;
}

struct id128 wf_key_run(struct bytes key)
{
    struct id128 run;
    if (key.size > 36 && key.data[36] == '/' && id128_parse(bytes_of(key.data, 36), &run))
        return run;
    return (struct id128){{0}};
}
