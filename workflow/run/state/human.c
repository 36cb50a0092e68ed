#include "workflow/run/state/human.h"

#include <assert.h>
#include <stdio.h>

#include "proto/base/utf8.h"
#include "proto/messages/issued.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/regex/character.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/density.h"
#include "workflow/time/time.h"

enum { NAMES_MAX = 32, TITLE_BYTES_MAX = 512, ARGUMENTS_BYTES_MAX = 64 << 10 };

static const struct field human_task_fields[] = {
    FIELD(struct human_task, number, 1, FIELD_U32),
    FIELD(struct human_task, opened_us, 2, FIELD_U64),
    FIELD(struct human_task, due_us, 3, FIELD_U64),
    FIELD(struct human_task, users, 4, FIELD_STRING, .is_list = true),
    FIELD(struct human_task, groups, 5, FIELD_STRING, .is_list = true),
    FIELD(struct human_task, except, 6, FIELD_STRING, .is_list = true),
    FIELD(struct human_task, by, 7, FIELD_STRING),
    FIELD(struct human_task, decided_us, 8, FIELD_U64),
    FIELD(struct human_task, except_subjects, 9, FIELD_BINARY, .is_list = true),
    FIELD(struct human_task, is_reassigned, 10, FIELD_BOOL),
    FIELD(struct human_task, decider, 11, FIELD_STRING),
    FIELD(struct human_task, title, 12, FIELD_STRING),
    FIELD(struct human_task, answer, 13, FIELD_BINARY),
    FIELD(struct human_task, claimant_key, 14, FIELD_BINARY),
    FIELD(struct human_task, version, 15, FIELD_STRING),
    FIELD(struct human_task, details, 16, FIELD_BINARY),
};
const struct schema schema_human_task = SCHEMA("human-task", struct human_task, human_task_fields);

/* ---- candidates ---- */

static bool is_among(const struct list *names, struct bytes name)
{
    const struct bytes *each = names->elements;
    for (size_t i = 0; i < names->count; i++)
        if (bytes_equal(each[i], name))
            return true;
    return false;
}

/* Both are valid UTF-8. */
static bool equal_ignoring_case(struct bytes a, struct bytes b)
{
    size_t i = 0, j = 0;
    while (i < a.size && j < b.size) {
        uint32_t left, right;
        i += character_read(a.data + i, &left);
        j += character_read(b.data + j, &right);
        if (left != right && character_fold(left) != character_fold(right))
            return false;
    }
    return i == a.size && j == b.size;
}

static bool excludes_name(const struct human_task *task, struct bytes name)
{
    const struct bytes *names = task->except.elements;
    for (size_t i = 0; i < task->except.count; i++)
        if (equal_ignoring_case(names[i], name))
            return true;
    return false;
}

enum human_standing wf_human_standing(const struct human_task *task,
                                      const struct task_viewer *viewer)
{
    const struct bytes *groups = viewer->groups.elements;
    bool is_named = viewer->is_admin || is_among(&task->users, viewer->name);
    for (size_t i = 0; i < viewer->groups.count && !is_named; i++)
        is_named = is_among(&task->groups, groups[i]);
    if (!is_named)
        return HUMAN_STRANGER;
    return excludes_name(task, viewer->name) || is_among(&task->except_subjects, viewer->subject)
               ? HUMAN_EXCLUDED
               : HUMAN_CANDIDATE;
}

enum pawl_error wf_human_admit(enum human_standing standing, struct reason *reason_out,
                               struct pawl_diag *diag)
{
    if (standing == HUMAN_STRANGER) {
        *reason_out = REASON(TASK_NOT_FOUND);
        return diag_fail(diag, PAWL_E_NOT_FOUND, "you have no open task with this ID");
    }
    if (standing == HUMAN_EXCLUDED) {
        *reason_out = REASON(TASK_EXCLUDES_CALLER);
        return diag_fail(diag, PAWL_E_FORBIDDEN,
                         "this task excludes you; another candidate must complete it");
    }
    return PAWL_OK;
}

static enum pawl_error names_read(struct arena *arena, struct bytes arguments, const char *key,
                                  struct list *names_out, struct pawl_diag *diag)
{
    struct bytes list, element, name;
    if (!node_get(arguments, key, &list))
        return PAWL_OK;
    if (value_kind_of(list) != VALUE_ARRAY || node_elements_of(list).left > NAMES_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "'%s' must be a list of at most %d names", key,
                         NAMES_MAX);
    struct node_elements elements = node_elements_of(list);
    struct bytes *names = arena_array(arena, elements.left + 1, sizeof *names);
    for (*names_out = (struct list){names, 0}; node_element_next(&elements, &element);) {
        if (value_kind_of(element) == VALUE_NULL)
            return diag_fail(diag, PAWL_E_INVALID, "'%s' contains null instead of a name", key);
        if (!value_string(element, &name) || !utf8_is_name(name))
            return diag_fail(diag, PAWL_E_INVALID,
                             "each name in '%s' must be a string of 1 to %d bytes", key,
                             NAME_BYTES_MAX);
        if (!is_among(names_out, name))
            names[names_out->count++] = name;
    }
    return PAWL_OK;
}

struct bytes wf_human_title(struct bytes arguments)
{
    return utf8_cut(value_map_string(arguments, BYTES_LITERAL("title")), TITLE_BYTES_MAX);
}

enum pawl_error wf_human_candidates_read(struct arena *arena, struct bytes map,
                                         struct human_task *task, struct pawl_diag *diag)
{
    TRY(names_read(arena, map, "users", &task->users, diag));
    return names_read(arena, map, "groups", &task->groups, diag);
}

enum pawl_error wf_human_arguments_read(struct arena *arena, struct bytes arguments,
                                        struct human_task *task_out, struct pawl_diag *diag)
{
    const struct bytes title = wf_human_title(arguments);
    struct human_task task = {.number = 0};
    if (arguments.size > ARGUMENTS_BYTES_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "its arguments have %zu bytes; the limit is %d",
                         arguments.size, ARGUMENTS_BYTES_MAX);
    if (title.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "'title' must be a string that is not empty");
    TRY(wf_human_candidates_read(arena, arguments, &task, diag));
    TRY(names_read(arena, arguments, "except", &task.except, diag));
    if (task.users.count + task.groups.count == 0)
        return diag_fail(diag, PAWL_E_INVALID, "it has no candidates; specify 'users' or 'groups'");
    *task_out = task;
    return PAWL_OK;
}

enum pawl_error wf_human_match(struct arena *arena, const struct step_row *step, uint32_t number,
                               struct human_task *task_out, bool *is_found_out)
{
    if (step->human.size > 0)
        TRY(codec_decode(&schema_human_task, step->human, arena, task_out, NULL));
    *is_found_out = step->human.size > 0 && task_out->number == number;
    return PAWL_OK;
}

/* ---- IDs and keys ---- */

void wf_human_id_format(struct id128 run, uint32_t number, char text_out[HUMAN_ID_BYTES])
{
    id128_format(run, text_out);
    snprintf(text_out + 36, HUMAN_ID_BYTES - 36, "-%u", (unsigned)number);
}

bool wf_human_id_parse(struct bytes id, struct id128 *run_out, uint32_t *number_out)
{
    uint64_t number = 0;
    if (id.size <= 37 || id.size >= HUMAN_ID_BYTES || id.data[36] != '-')
        return false;
    for (size_t i = 37; i < id.size; i++) {
        if (id.data[i] < '0' || id.data[i] > '9')
            return false;
        number = number * 10 + (uint64_t)(id.data[i] - '0');
    }
    *number_out = (uint32_t)number;
    return number <= UINT32_MAX && id128_parse(bytes_of(id.data, 36), run_out);
}

struct bytes wf_inbox_key(struct arena *arena, struct bytes namespace_name, enum inbox_kind kind,
                          struct bytes name, struct bytes tail)
{
    static const char index[] = "\0@open-human-tasks";
    const uint8_t letter = (uint8_t)kind;
    const struct bytes parts[] = {namespace_name,       bytes_of(index, sizeof index),
                                  bytes_of(&letter, 1), name,
                                  bytes_of("", 1),      tail};
    uint8_t *key =
        arena_room(arena, namespace_name.size + sizeof index + name.size + 2 + tail.size);
    size_t size = 0;
    for (size_t i = 0; key != NULL && i < sizeof parts / sizeof parts[0]; size += parts[i++].size)
        if (parts[i].size > 0)
            memcpy(key + size, parts[i].data, parts[i].size);
    return bytes_of(key, size);
}

void wf_inbox_tail(struct id128 run, const struct human_task *task,
                   uint8_t tail_out[INBOX_TAIL_BYTES])
{
    be64_put(tail_out, task->due_us != 0 ? task->due_us : UINT64_MAX);
    memcpy(tail_out + 8, run.byte, sizeof run.byte);
    be32_put(tail_out + 24, task->number);
}

enum pawl_error wf_inbox_keys(struct arena *arena, struct bytes namespace_name, struct id128 run,
                              const struct step_row *step, struct list *keys_out)
{
    struct human_task task;
    uint8_t place[INBOX_TAIL_BYTES];
    assert(step->human.size > 0);
    TRY(codec_decode(&schema_human_task, step->human, arena, &task, NULL));
    const struct bytes *users = task.users.elements, *groups = task.groups.elements;
    const struct bytes tail = bytes_of(place, sizeof place);
    struct bytes *keys = arena_array(arena, 1 + task.users.count + task.groups.count, sizeof *keys);
    size_t count = 0;
    if (keys == NULL)
        return PAWL_E_NO_MEMORY;
    wf_inbox_tail(run, &task, place);
    keys[count++] = wf_inbox_key(arena, namespace_name, INBOX_ALL, bytes_of(NULL, 0), tail);
    for (size_t i = 0; i < task.users.count; i++)
        keys[count++] = wf_inbox_key(arena, namespace_name, INBOX_USER, users[i], tail);
    for (size_t i = 0; i < task.groups.count; i++)
        keys[count++] = wf_inbox_key(arena, namespace_name, INBOX_GROUP, groups[i], tail);
    *keys_out = (struct list){keys, count};
    return PAWL_OK;
}

/* ---- opening and closing ---- */

static enum pawl_error rows_change(struct decide *decide, const struct run *run,
                                   const struct step_row *step, bool is_open)
{
    struct list list;
    TRY(wf_inbox_keys(decide->arena, run->row.namespace_name, run->id, step, &list));
    const struct bytes *keys = list.elements;
    assert(list.count >= 1 && list.count <= 1 + 2 * NAMES_MAX);
    for (size_t i = 0; i < list.count - (WF_MUTANT(INBOX_ROW_LEFT) && !is_open); i++)
        TRY(is_open ? changes_put_new(&decide->changes, TABLE_SEARCH, keys[i], bytes_of(NULL, 0))
                    : changes_delete(&decide->changes, TABLE_SEARCH, keys[i]));
    return PAWL_OK;
}

/* The subject is empty unless the name is issued or blocked. */
static enum pawl_error subject_find(struct decide *decide, struct bytes name,
                                    struct bytes *subject_out)
{
    struct credential_row row;
    enum pawl_error error = changes_get_row(&decide->changes, TABLE_CREDENTIAL,
                                            issued_key(decide->arena, ISSUED_BY_NAME, name),
                                            &schema_credential_row, &row);
    if (error == PAWL_OK && row.key.size > 0)
        error =
            changes_get_row(&decide->changes, TABLE_CREDENTIAL,
                            issued_key_of(decide->arena, row.key), &schema_credential_row, &row);
    *subject_out = error == PAWL_OK ? row.subject : bytes_of(NULL, 0);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* A task that excludes the starter means everyone who has caused the run (eval/starter.h). */
static void co_starters_exclude(struct decide *decide, const struct run *run,
                                struct human_task *task)
{
    const struct starter_id *others = run->row.co_starters.elements;
    const size_t count = task->except.count;
    if (run->row.co_starters.count == 0 || !excludes_name(task, run->row.started_by))
        return;

    struct bytes *names =
        arena_array(decide->arena, count + run->row.co_starters.count, sizeof *names);
    memcpy(names, task->except.elements, count * sizeof *names);
    task->except.elements = names;
    for (size_t i = 0; i < run->row.co_starters.count; i++)
        if (!excludes_name(task, others[i].name))
            names[task->except.count++] = others[i].name;
}

/* An excluded person may return under another name. */
static enum pawl_error subjects_exclude(struct decide *decide, const struct run *run,
                                        struct human_task *task)
{
    const struct bytes *names = task->except.elements;
    const struct starter_id *others = run->row.co_starters.elements;
    struct bytes *subjects = arena_array(
        decide->arena, task->except.count + run->row.co_starters.count + 1, sizeof *subjects);
    struct list *found = &task->except_subjects;
    *found = (struct list){subjects, 0};
    if (run->row.starter_subject.size > 0 && excludes_name(task, run->row.started_by))
        subjects[found->count++] = run->row.starter_subject;
    for (size_t i = 0; i < run->row.co_starters.count; i++)
        if (others[i].subject.size > 0 && excludes_name(task, others[i].name))
            subjects[found->count++] = others[i].subject;
    for (size_t i = 0; i < task->except.count; i++) {
        struct bytes subject;
        TRY(subject_find(decide, names[i], &subject));
        if (subject.size > 0 && !is_among(found, subject))
            subjects[found->count++] = subject;
    }
    return PAWL_OK;
}

enum pawl_error wf_human_open(struct decide *decide, struct run *run, const struct token *token,
                              struct step_row *step)
{
    struct human_task task = {.number = 0};
    struct bytes arguments = step->arguments;
    char id[HUMAN_ID_BYTES];
    assert(step->is_human && !run->row.is_held);
    assert(step->human.size == 0); /* or the inbox rows of the previous attempt would stay */
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &arguments));
    /* The call has checked them, unless a correction of an earlier version has replaced them. Then
     * only an administrator is a candidate. */
    (void)!wf_human_arguments_read(decide->arena, arguments, &task, NULL);
    task.number = ++run->row.timer_last;
    task.opened_us = decide->context->now_us;
    task.due_us = step->deadline_us;
    wf_human_id_format(run->reliving != NULL ? run->reliving->run : run->id, task.number, id);
    const struct journal_event event = {.kind = EV_HUMAN_TASK_OPENED,
                                        .task = step->pointer,
                                        .original_task = step->name.pointer,
                                        .items = step->items,
                                        .type = step->type,
                                        .step = token->row.step,
                                        .attempt = step->attempt,
                                        .value = arguments,
                                        .detail = wf_text(decide, "%s", id),
                                        .due_us = task.due_us};
    TRY(wf_journal(decide, run, &event));
    wf_step_become(step, STEP_DETACHED);
    if (run->reliving != NULL)
        return PAWL_OK;
    co_starters_exclude(decide, run, &task);
    TRY(subjects_exclude(decide, run, &task));
    step->human = wf_encode(decide, &schema_human_task, &task);
    return rows_change(decide, run, step, true);
}

enum pawl_error wf_human_close(struct decide *decide, const struct run *run, struct step_row *step)
{
    if (step->human.size > 0)
        TRY(rows_change(decide, run, step, false));
    step->human = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error wf_human_reschedule(struct decide *decide, const struct run *run,
                                    struct step_row *step)
{
    struct human_task task;
    if (step->human.size == 0)
        return PAWL_OK;
    TRY(codec_decode(&schema_human_task, step->human, decide->arena, &task, NULL));
    TRY(rows_change(decide, run, step, false));

    task.due_us = step->deadline_us;
    step->human = wf_encode(decide, &schema_human_task, &task);
    return rows_change(decide, run, step, true);
}

enum pawl_error wf_human_output(struct decide *decide, struct bytes value, struct bytes by,
                                struct bytes *output_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    pack_map(out, 3);
    pack_text(out, "value");
    pack_value(out, value.size > 0 ? value : value_null);
    pack_text(out, "by");
    if (by.size > 0)
        pack_string(out, by);
    else
        pack_null(out);
    pack_text(out, "at");
    time_pack(decide->context->now_us, out);
    TRY(wf_scratch_take(decide, begin, output_out));
    /* The value alone fits the limits. A worker cannot decode an input that exceeds them. */
    struct pawl_diag diag;
    const enum pawl_error error = wf_value_check(decide, *output_out, &diag);
    if (error != PAWL_E_LIMIT)
        return error;
    return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                     "the data does not fit into the task's output: %s; nothing was changed",
                     diag.text);
}

/* ---- reassigning ---- */

bool wf_human_is_with(const struct human_task *task, struct bytes user)
{
    return is_among(&task->users, user) || bytes_equal(task->by, user);
}

void wf_human_names_pack(struct buffer *out, const char *key, struct list names)
{
    pack_text(out, key);
    pack_array(out, (uint32_t)names.count);
    for (size_t i = 0; i < names.count; i++)
        pack_string(out, ((const struct bytes *)names.elements)[i]);
}

static enum pawl_error names_change(struct decide *decide, struct list *list, struct bytes removed,
                                    struct list added)
{
    struct pawl_diag *diag = &decide->decision->diag;
    const struct bytes *before = list->elements, *given = added.elements;
    struct bytes *names = arena_array(decide->arena, NAMES_MAX + NAMES_MAX, sizeof *names);
    struct list after = {names, 0};
    assert(list->count <= NAMES_MAX);
    for (size_t i = 0; i < list->count; i++)
        if (!bytes_equal(before[i], removed))
            names[after.count++] = before[i];
    for (size_t i = 0; i < added.count && i < NAMES_MAX; i++) {
        if (!utf8_is_name(given[i]))
            return diag_fail(diag, PAWL_E_INVALID,
                             "a name must have 1 to %d bytes; nothing was changed", NAME_BYTES_MAX);
        if (!is_among(&after, given[i]))
            names[after.count++] = given[i];
    }
    if (added.count > NAMES_MAX || after.count > NAMES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "a task can have at most %d users and %d groups; nothing was changed",
                         NAMES_MAX, NAMES_MAX);
    *list = after;
    return PAWL_OK;
}

/* The exclusion would apply anyway, but the task could be left without a candidate. */
static enum pawl_error deputy_check(struct decide *decide, const struct human_task *task,
                                    struct bytes name)
{
    struct task_viewer deputy = {.name = name};
    TRY(subject_find(decide, name, &deputy.subject));
    if (wf_human_standing(task, &deputy) == HUMAN_CANDIDATE)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(TASK_EXCLUDES_USER),
                     "the task excludes \"%.*s\"; nothing was changed; choose another user",
                     TEXT_OF(name));
}

enum pawl_error wf_human_reassign(struct decide *decide, const struct run *run,
                                  struct step_row *step, struct human_task *task,
                                  const struct msg_task_act *asked)
{
    struct pawl_diag *diag = &decide->decision->diag;
    if (asked->users.count + asked->groups.count == 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "specify at least one user or group; nothing was changed");
    if (asked->from.size == 0)
        task->users = task->groups = (struct list){NULL, 0};
    else if (!wf_human_is_with(task, asked->from))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(TASK_NOT_WITH_USER),
                         "the task is neither assigned to \"%.*s\" nor claimed by that user; "
                         "nothing was changed",
                         TEXT_OF(asked->from));
    if (asked->from.size == 0 || bytes_equal(task->by, asked->from))
        task->by = task->claimant_key = bytes_of(NULL, 0);
    TRY(names_change(decide, &task->users, asked->from, asked->users));
    TRY(names_change(decide, &task->groups, bytes_of(NULL, 0), asked->groups));
    for (size_t i = 0; i < asked->users.count; i++)
        TRY(deputy_check(decide, task, ((const struct bytes *)asked->users.elements)[i]));
    TRY(rows_change(decide, run, step, false));
    task->is_reassigned = true;
    step->human = wf_encode(decide, &schema_human_task, task);
    return rows_change(decide, run, step, true);
}
