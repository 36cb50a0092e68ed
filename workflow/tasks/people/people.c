/* Addresses belong to credentials, which change independently of runs. A replay must nevertheless
 * see what the run saw, so the history event has the arguments and the result.
 *
 * No decision both changes a credential and runs a task. Within one record of the history, equal
 * arguments therefore have equal results, and a replay takes the first event that matches.
 *
 * For example, `{ groups: [finance], except: [bob] }` gives `[{ name: ada, email: ADDRESS }]`.
 */
#include "workflow/tasks/people/people.h"

#include <assert.h>

#include "proto/memory/arena_try.h"
#include "proto/messages/issued.h"
#include "proto/reasons/details.h"
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/forms/contacts.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/value.h"

enum { NAMES_MAX = 32, PEOPLE_MAX = 500, ROWS_MAX = 5000, SEARCH_FUEL = DECIDE_FUEL / 4 };

static const struct bytes call_name = BYTES_INITIAL(DETAIL_PEOPLE);

struct person {
    struct bytes name, email;
};

struct search {
    struct decide *decide;
    struct bytes space;
    struct human_task wanted; /* only its three lists of names */
    struct person *people;    /* sorted by name */
    size_t count;
};

/* ---- arguments ---- */

static enum pawl_error people_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const char what[] = "the 'with' of pawl.people";
    static const struct key_rule rules[] = {
        {"users", NULL}, {"groups", NULL}, {"except", NULL}, {NULL, NULL}};
    struct bytes with, text;
    (void)node;
    TRY(node_want(compile, task->source, "a call of pawl.people", "with", &with));
    TRY(node_want_map(compile, with, what));
    TRY(node_want_keys(compile, with, what, rules));

    for (const struct key_rule *rule = rules; rule->name != NULL; rule++) {
        struct bytes list;
        if (node_get(with, rule->name, &list) &&
            !(value_string(list, &text) && text_is_expression(text)))
            CHECK(compile, node_want_array(compile, list, rule->name));
    }

    const struct template *arguments;
    TRY(compile_template(compile, with, PLACE_TASK, &arguments));
    task->spec = arguments;
    return PAWL_OK;
}

static enum pawl_error names_read(struct decide *decide, struct bytes arguments, const char *key,
                                  struct list *names_out)
{
    struct bytes list, element;
    if (!node_get(arguments, key, &list))
        return PAWL_OK;
    if (value_kind_of(list) != VALUE_ARRAY || node_elements_of(list).left > NAMES_MAX)
        return wf_fault(decide, PROBLEM_VALIDATION,
                        "cannot find the people: '%s' must be a list of at most %d names", key,
                        NAMES_MAX);

    struct bytes *names = arena_array(decide->arena, NAMES_MAX, sizeof *names);

    *names_out = (struct list){names, 0};
    for (struct node_elements at = node_elements_of(list); node_element_next(&at, &element);) {
        struct bytes *name = &names[names_out->count++];
        if (!value_string(element, name) || name->size == 0 || name->size > NAME_BYTES_MAX)
            return wf_fault(decide, PROBLEM_VALIDATION,
                            "cannot find the people: each name in '%s' must be a string of 1 to "
                            "%d bytes",
                            key, NAME_BYTES_MAX);
    }
    return PAWL_OK;
}

/* ---- the search ---- */

/* A namespace learns only the addresses of those who take part in its workflows. */
static bool is_wanted(const struct search *search, const struct credential_row *row)
{
    const struct bytes no_type = {NULL, 0};
    if (row->email.size == 0 || credential_has_expired(row, search->decide->context->now_us))
        return false;

    struct task_viewer viewer = {.name = row->name};
    if (rights_allow(&row->rights, VERB_WORK, search->space, no_type))
        viewer.groups = row->groups;
    else if (!rights_allow(&row->rights, VERB_REQUEST, search->space, no_type))
        return false;
    return wf_human_standing(&search->wanted, &viewer) == HUMAN_CANDIDATE;
}

static enum pawl_error credential_offer(struct search *search, const struct credential_row *row)
{
    if (!is_wanted(search, row))
        return PAWL_OK;

    bool is_backed = true;
    if (row->issuer.size > 0)
        TRY(contact_is_backed(&search->decide->changes, row, search->decide->context->now_us,
                              &is_backed));
    if (!is_backed)
        return PAWL_OK;

    /* A user of single sign-on can have a contact and several credentials under one name. */
    size_t at = 0;
    while (at < search->count && bytes_compare(search->people[at].name, row->name) < 0)
        at++;
    if (at < search->count && bytes_equal(search->people[at].name, row->name))
        return PAWL_OK;
    if (search->count == PEOPLE_MAX)
        return wf_fault(search->decide, PROBLEM_VALIDATION,
                        "cannot find the people: there are more than %d; use a mailing list",
                        PEOPLE_MAX);

    struct person *place = &search->people[at];
    memmove(place + 1, place, (search->count++ - at) * sizeof *place);
    *place = (struct person){row->name, row->email};
    return PAWL_OK;
}

static enum pawl_error issued_offer(struct search *search, struct bytes name)
{
    struct decide *decide = search->decide;
    struct credential_row row;
    enum pawl_error error = changes_get_row(&decide->changes, TABLE_CREDENTIAL,
                                            issued_key(decide->arena, ISSUED_BY_NAME, name),
                                            &schema_credential_row, &row);
    if (error == PAWL_OK && row.key.size > 0)
        error =
            changes_get_row(&decide->changes, TABLE_CREDENTIAL,
                            issued_key_of(decide->arena, row.key), &schema_credential_row, &row);
    if (error == PAWL_E_NOT_FOUND || (error == PAWL_OK && !is_wanted(search, &row)))
        error = contact_find(&decide->changes, name, &row);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;

    TRY(error);
    return credential_offer(search, &row);
}

/* Decodes into an arena of its own, because the groups of all rows could fill the decision's. */
static enum pawl_error rows_offer(struct search *search, const struct row *rows, size_t count)
{
    struct arena lists = {0};
    ARENA_SCOPED(&lists);
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < count && error == PAWL_OK; i++) {
        const enum issued_kind kind = issued_kind_of(rows[i].key);
        if (kind != ISSUED_NONE && kind != ISSUED_BY_KEY && kind != ISSUED_CANDIDATE)
            continue;

        struct credential_row row;
        error = codec_decode(&schema_credential_row, rows[i].value, &lists, &row, NULL);
        if (error == PAWL_OK)
            error = credential_offer(search, &row);
        arena_reset(&lists);
    }
    return error;
}

static enum pawl_error credentials_search(struct search *search)
{
    struct decide *decide = search->decide;
    const struct view *view = decide->changes.view;
    const struct bytes none = {NULL, 0}, end = issued_key(decide->arena, ISSUED_BY_NAME, none);
    struct row *rows = arena_room(decide->arena, ROWS_MAX * sizeof *rows);

    size_t count;
    TRY(view->scan(view->self, TABLE_CREDENTIAL, none, end, ROWS_MAX, rows, &count));
    TRY(rows_offer(search, rows, count));

    const bool has_groups = search->wanted.groups.count > 0;
    if (has_groups && count < ROWS_MAX) {
        TRY(contacts_scan(&decide->changes, ISSUED_CANDIDATE, ROWS_MAX, rows, &count));
        TRY(rows_offer(search, rows, count));
    }

    /* A scan misses only users of single sign-on, who have an index by name but not by group. */
    static_assert(CREDENTIALS_MAX < ROWS_MAX, "ordinary credentials sort first");
    if (has_groups && count == ROWS_MAX)
        return wf_fault(decide, PROBLEM_VALIDATION,
                        "cannot find the members of a group among %d or more credentials; name "
                        "the users, or use a mailing list",
                        ROWS_MAX);

    const struct bytes *users = search->wanted.users.elements;
    for (size_t i = 0; i < search->wanted.users.count; i++)
        TRY(issued_offer(search, users[i]));
    return PAWL_OK;
}

/* Makes the value of the history event. */
static enum pawl_error lookup_make(struct decide *decide, const struct run *run,
                                   struct bytes arguments, struct bytes *lookup_out)
{
    struct search search = {.decide = decide, .space = run->row.namespace_name};
    TRY(names_read(decide, arguments, "users", &search.wanted.users));
    TRY(names_read(decide, arguments, "groups", &search.wanted.groups));
    TRY(names_read(decide, arguments, "except", &search.wanted.except));
    search.people = arena_array(decide->arena, PEOPLE_MAX, sizeof *search.people);

    /* A loop of searches must yield soon, but the task's own expressions keep their fuel. */
    decide->fuel_spent += SEARCH_FUEL;
    decide->fuel_end += SEARCH_FUEL;
    TRY(credentials_search(&search));

    struct buffer *out = decide->scratch;
    const struct counted lookup = counted_map(out);
    pack_optional_value(out, "with", arguments);
    pack_text(out, "people");
    pack_array(out, (uint32_t)search.count);
    for (size_t i = 0; i < search.count; i++) {
        const struct counted person = counted_map(out);
        pack_pair_string(out, "name", search.people[i].name);
        pack_pair_string(out, "email", search.people[i].email);
        counted_close(person);
    }
    counted_close(lookup);
    return wf_scratch_take(decide, lookup.head, lookup_out);
}

/* Returns no bytes unless the run is replaying a decision that made this lookup. */
static struct bytes lookup_recall(const struct run *run, struct bytes arguments)
{
    const struct list past =
        run->reliving != NULL ? run->reliving->record->events : (struct list){NULL, 0};
    const struct journal_event *events = past.elements;
    for (size_t i = 0; i < past.count; i++)
        if (events[i].kind == EV_TASK_COMPLETED && bytes_equal(events[i].detail, call_name) &&
            bytes_equal(value_map_part(events[i].value, BYTES_LITERAL("with")), arguments))
            return events[i].value;
    return bytes_of(NULL, 0);
}

static enum pawl_error people_run(struct decide *decide, struct run *run, struct token *token,
                                  const struct task *task)
{
    struct place place;
    struct bytes arguments;
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    TRY(wf_render(decide, run, &place, task->spec, &arguments));

    struct journal_event event = {.kind = EV_TASK_COMPLETED,
                                  .task = task->pointer,
                                  .detail = call_name,
                                  .value = lookup_recall(run, arguments)};
    if (event.value.size == 0)
        TRY(lookup_make(decide, run, arguments, &event.value));

    uint32_t output;
    TRY(wf_value_add(decide, run, value_map_part(event.value, BYTES_LITERAL("people")), &output));
    TRY(wf_journal_at(decide, run, token, &event));
    wf_token_leave(token, output, task->flow);
    return PAWL_OK;
}

const struct task_kind task_people = {
    .effect = KIND_CONTROLS,
    .read = people_read,
    .run = people_run,
};
