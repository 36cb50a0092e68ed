#include "workflow/run/state/correction.h"

#include "proto/value/handle.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/storage/density.h"

/* ---- values ---- */

/* The keys of `map` that `other` does not have. */
static uint32_t keys_pack(struct bytes map, struct bytes other, struct buffer *out)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    struct bytes value;
    uint32_t count = 0;
    while (node_pair_next(&pairs, &pair)) {
        if (value_map_get(other, pair.key, &value))
            continue;
        count++;
        if (out == NULL)
            continue;
        pack_string(out, pair.key);
        pack_value(out, pair.value);
    }
    return count;
}

static bool is_any_map(struct bytes value)
{
    struct value_handle handle;
    return (value_handle(value, &handle) ? handle.kind : value_kind_of(value)) == VALUE_MAP;
}

enum pawl_error wf_lay_over(struct decide *decide, struct bytes before, struct bytes given,
                            struct bytes *after_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    *after_out = given;
    if (is_any_map(before) && is_any_map(given) &&
        (value_kind_of(before) == VALUE_HANDLE || value_kind_of(given) == VALUE_HANDLE))
        return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                         "an object that is itself a large member cannot be merged with another; "
                         "nothing was changed; keep its data under one key");
    if (value_kind_of(before) == VALUE_MAP && value_kind_of(given) == VALUE_MAP) {
        pack_map(out, node_pairs_of(before).left + keys_pack(given, before, NULL));
        /* Members keep their order, so that a later attempt gets the same bytes. */
        struct node_pair pair;
        for (struct node_pairs pairs = node_pairs_of(before); node_pair_next(&pairs, &pair);) {
            const struct bytes value = value_map_part(given, pair.key);
            pack_string(out, pair.key);
            pack_value(out, value.size > 0 ? value : pair.value);
        }
        (void)keys_pack(given, before, out);
        TRY(wf_scratch_take(decide, begin, after_out));
    }
    if (after_out->size <= VALUE_BYTES_MAX)
        return value_is_dense(*after_out)
                   ? wf_value_check(decide, *after_out, &decide->decision->diag)
                   : PAWL_OK;
    return diag_fail(&decide->decision->diag, PAWL_E_LIMIT, "a value can have at most %zu bytes",
                     VALUE_BYTES_MAX);
}

enum pawl_error wf_input_put(struct decide *decide, struct run *run, struct task_frame *frame,
                             struct bytes input)
{
    const bool is_raw = frame->raw_input == frame->input;
    TRY(wf_value_add(decide, run, input, &frame->input));
    if (is_raw)
        frame->raw_input = frame->input;
    return PAWL_OK;
}

static bool are_maps(struct bytes a, struct bytes b)
{
    return value_kind_of(a) == VALUE_MAP && value_kind_of(b) == VALUE_MAP;
}

static bool input_has(struct bytes input, struct bytes given)
{
    struct node_pair pair;
    if (!are_maps(input, given))
        return bytes_equal(input, given);
    for (struct node_pairs pairs = node_pairs_of(given); node_pair_next(&pairs, &pair);)
        if (!bytes_equal(value_map_part(input, pair.key), pair.value))
            return false;
    return true;
}

/* The pairs of `given` whose keys have the same in both, or are in neither. */
static uint32_t passed_pack(struct bytes input, struct bytes arguments, struct bytes given,
                            struct buffer *out, bool *is_whole_out)
{
    struct node_pairs pairs = node_pairs_of(given);
    struct node_pair pair;
    uint32_t count = 0;
    *is_whole_out = true;
    while (node_pair_next(&pairs, &pair)) {
        const struct bytes argument = value_map_part(arguments, pair.key);
        if (!bytes_equal(argument, value_map_part(input, pair.key))) {
            *is_whole_out &= bytes_equal(argument, pair.value);
            continue;
        }
        count++;
        if (out == NULL)
            continue;
        pack_string(out, pair.key);
        pack_value(out, pair.value);
    }
    return count;
}

enum pawl_error wf_input_follow(struct decide *decide, struct run *run, struct task_frame *frame,
                                struct bytes arguments, struct bytes given, bool *is_whole_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct bytes input;
    *is_whole_out = true;
    if (!wf_run_task(run, frame)->keeps_input)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, frame->input, &input));
    if (are_maps(input, given) && value_kind_of(arguments) == VALUE_MAP) {
        pack_map(out, passed_pack(input, arguments, given, NULL, is_whole_out));
        (void)passed_pack(input, arguments, given, out, is_whole_out);
        TRY(wf_scratch_take(decide, begin, &given));
    } else if (!bytes_equal(input, arguments)) {
        *is_whole_out = false;
        return PAWL_OK;
    }
    TRY(wf_lay_over(decide, input, given, &input));
    return wf_input_put(decide, run, frame, input);
}

/* ---- what they are kept under ---- */

/* "0.2 3/do/0/pay/": the visit, what is corrected, the task. */
struct correction_key {
    struct bytes whole; /* empty: the task stands in too many loops to have a name */
    struct bytes visit, pointer;
    uint8_t what;
};

static struct correction_key key_read(struct bytes whole)
{
    size_t size = 0;
    while (whole.data[size] != ' ')
        size++;
    return (struct correction_key){.whole = whole,
                                   .visit = bytes_of(whole.data, size),
                                   .what = whole.data[size + 1],
                                   .pointer =
                                       bytes_of(whole.data + size + 2, whole.size - size - 2)};
}

/* What a visit says of the outermost lists, as short as it can be said. What was undone and is done
 * again is new work, but has the same data. */
static struct bytes visit_cut(struct bytes visit, uint32_t list_count)
{
    size_t size = 0;
    while (size < visit.size && visit.data[size] != '+' &&
           (visit.data[size] != '.' || --list_count > 0))
        size++;
    while (size >= 2 && visit.data[size - 2] == '.' && visit.data[size - 1] == '0')
        size -= 2;
    return size > 0 ? bytes_of(visit.data, size) : BYTES_LITERAL("0");
}

/* Of the innermost task. */
static enum pawl_error key_make(struct decide *decide, struct run *run, const struct token *token,
                                enum corrected what, struct correction_key *key_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    struct buffer *out = decide->scratch;
    const uint8_t between[] = {' ', (uint8_t)what};
    struct task_name name;
    struct bytes visit, whole;
    *key_out = (struct correction_key){.whole = {NULL, 0}};
    const enum pawl_error error = wf_visit(decide, run, token, &visit);
    if (error != PAWL_OK)
        return error == PAWL_E_EXPRESSION ? PAWL_OK : error;
    visit = visit_cut(visit, token->frame_count - 1);
    TRY(wf_name_get(decide, run, task, &name));
    const struct bytes pointer = name.pointer.size > 0 ? name.pointer : task->pointer;
    const size_t begin = out->size;
    buffer_append(out, visit.data, visit.size);
    buffer_append(out, between, sizeof between);
    buffer_append(out, pointer.data, pointer.size);
    buffer_append(out, "/", 1);
    TRY(wf_scratch_take(decide, begin, &whole));
    *key_out = key_read(whole);
    return PAWL_OK;
}

/* The data of `other` is made of that of the task, around which there are so many lists. */
static bool is_made_of(struct correction_key other, struct correction_key key, uint32_t list_count)
{
    return bytes_have_prefix(other.pointer, key.pointer) &&
           bytes_equal(visit_cut(other.visit, list_count), key.visit) &&
           (other.pointer.size > key.pointer.size || other.what > key.what);
}

/* ---- noting ---- */

static bool is_in_try(const struct run *run, struct task_at at)
{
    for (uint32_t i = 0; i < at.around_count; i++)
        if (wf_run_task(run, &at.around[i])->catch_spec != NULL)
            return true;
    return false;
}

struct correction {
    struct task_at at;
    enum corrected what;
    struct bytes given;
    bool is_whole; /* it takes the place of the data, and is not laid over it */
    bool is_kept;  /* also outside of a try */
};

/* Those of data that is made of it lose what it says anew: perhaps all, which leaves {}. */
static enum pawl_error keys_yield(struct decide *decide, struct correction_key key,
                                  const struct correction *said, struct bytes *all)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    struct node_pairs pairs = node_pairs_of(*all);
    struct node_pair pair;
    pack_map(out, pairs.left);
    while (node_pair_next(&pairs, &pair)) {
        pack_string(out, pair.key);
        if (!is_made_of(key_read(pair.key), key, said->at.around_count) &&
            !(said->is_whole && bytes_equal(pair.key, key.whole))) {
            pack_value(out, pair.value);
        } else if (!said->is_whole && are_maps(pair.value, said->given)) {
            pack_map(out, keys_pack(pair.value, said->given, NULL));
            (void)keys_pack(pair.value, said->given, out);
        } else {
            pack_map(out, 0);
        }
    }
    return wf_scratch_take(decide, begin, all);
}

static enum pawl_error one_put(struct decide *decide, struct bytes key, struct bytes given,
                               struct bytes *all)
{
    struct buffer *out = decide->scratch;
    struct bytes earlier = value_empty_map, one;
    (void)value_map_get(*all, key, &earlier);
    TRY(wf_lay_over(decide, earlier, given, &given));
    const size_t begin = out->size;
    pack_map(out, 1);
    pack_string(out, key);
    pack_value(out, given);
    TRY(wf_scratch_take(decide, begin, &one));
    return wf_lay_over(decide, *all, one, all);
}

static enum pawl_error note(struct decide *decide, struct run *run, const struct correction *said)
{
    const struct task_at at = said->at;
    const bool is_kept = said->is_kept || is_in_try(run, at);
    struct token_row *failed = run->failed.elements;
    struct task_frame frames[FRAMES_MAX];
    const struct token there = {.frames = frames, .frame_count = at.around_count + 1};
    struct bytes all = value_empty_map;
    struct correction_key key;
    uint32_t number;
    if (at.around_count == 0 || (at.around[0].corrections == 0 && !is_kept))
        return PAWL_OK;
    memcpy(frames, at.around, at.around_count * sizeof *frames);
    frames[at.around_count] = (struct task_frame){.task = at.task};
    TRY(key_make(decide, run, &there, said->what, &key));
    if (key.whole.size == 0)
        return PAWL_OK;
    if (frames[0].corrections != 0)
        TRY(wf_value_get(decide, run, frames[0].corrections, &all));
    TRY(keys_yield(decide, key, said, &all));
    if (is_kept || value_map_part(all, key.whole).size > 0)
        TRY(one_put(decide, key.whole, said->given, &all));
    TRY(wf_value_add(decide, run, all, &number));
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        token->frames[0].corrections = number;
    for (size_t i = 0; i < run->failed.count; i++)
        ((struct task_frame *)failed[i].frames.elements)->corrections = number;
    return PAWL_OK;
}

enum pawl_error wf_correction_note(struct decide *decide, struct run *run, struct task_at at,
                                   enum corrected what, struct bytes given)
{
    return note(decide, run, &(struct correction){.at = at, .what = what, .given = given});
}

enum pawl_error wf_correction_keep(struct decide *decide, struct run *run, struct task_at at,
                                   struct bytes arguments)
{
    const struct correction said = {
        .at = at, .what = CORRECTED_ARGUMENTS, .given = arguments, .is_kept = true};
    return note(decide, run, &said);
}

enum pawl_error wf_correction_replace(struct decide *decide, struct run *run, struct task_at at,
                                      struct bytes input)
{
    const struct correction said = {
        .at = at, .what = CORRECTED_GIVEN, .given = input, .is_whole = true};
    return note(decide, run, &said);
}

/* ---- in another attempt ---- */

/* given_out empty: there is none. */
static enum pawl_error correction_find(struct decide *decide, struct run *run,
                                       const struct token *token, enum corrected what,
                                       struct bytes *given_out)
{
    struct correction_key key;
    struct bytes all;
    TRY(key_make(decide, run, token, what, &key));
    TRY(wf_value_get(decide, run, token->frames[0].corrections, &all));
    *given_out = value_map_part(all, key.whole);
    if (bytes_equal(*given_out, value_empty_map))
        *given_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error wf_correction_check(struct decide *decide, struct run *run,
                                    const struct token *token, bool *is_set_out, bool *is_stale_out)
{
    struct bytes given = {NULL, 0}, input;
    if (wf_has_corrections(token))
        TRY(correction_find(decide, run, token, CORRECTED_ARGUMENTS, &given));
    *is_set_out = given.size > 0;
    *is_stale_out = false;
    if (given.size == 0 || wf_token_top(token)->input == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, wf_token_top(token)->input, &input));
    *is_stale_out = !input_has(input, given);
    return PAWL_OK;
}

/* Nobody is there who could be refused. */
static enum pawl_error as_fault(struct decide *decide, enum pawl_error error)
{
    if (error != PAWL_E_LIMIT)
        return error;
    const struct pawl_diag cause = decide->decision->diag;
    decide->decision->diag = (struct pawl_diag){.text = ""};
    return wf_fault(decide, PROBLEM_RUNTIME, "its data is too large with what a person has set: %s",
                    cause.text);
}

enum pawl_error wf_correct_input(struct decide *decide, struct run *run, const struct token *token,
                                 enum corrected what)
{
    struct task_frame *frame = wf_token_top(token);
    struct bytes given, input;
    TRY(correction_find(decide, run, token, what, &given));
    if (given.size == 0)
        return PAWL_OK;
    TRY(wf_value_get(decide, run, frame->input, &input));
    TRY(as_fault(decide, wf_lay_over(decide, input, given, &input)));
    return wf_input_put(decide, run, frame, input);
}

enum pawl_error wf_correct_arguments(struct decide *decide, struct run *run,
                                     const struct token *token, struct bytes *arguments)
{
    struct bytes given;
    bool is_whole;
    TRY(correction_find(decide, run, token, CORRECTED_ARGUMENTS, &given));
    if (given.size == 0)
        return PAWL_OK;
    TRY(as_fault(decide,
                 wf_input_follow(decide, run, wf_token_top(token), *arguments, given, &is_whole)));
    return as_fault(decide, wf_lay_over(decide, *arguments, given, arguments));
}
