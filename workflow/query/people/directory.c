#include "workflow/query/people/directory.h"

#include "proto/messages/issued.h"
#include "proto/value/counted.h"
#include "workflow/run/forms/contacts.h"
#include "workflow/run/forms/submission.h"

enum { ROWS_MAX = 5000, PEOPLE_BYTES_MAX = 128 << 10 };

struct directory_entry {
    const struct directory_entry *next;
    struct task_viewer viewer;
    bool is_person;
};

static bool is_allowed(const struct directory_entry *entry, enum verb verb, struct bytes space)
{
    return rights_allow(&entry->viewer.rights, verb, space, bytes_of(NULL, 0));
}

/* While a person is signed in, the directory has the credential instead of the contact. */
static enum pawl_error contact_counts(struct query *query, const struct credential_row *contact,
                                      bool *counts_out)
{
    struct credential_row session;
    const enum pawl_error error =
        changes_get_row(&query->rows, TABLE_CREDENTIAL, issued_key_of(query->arena, contact->key),
                        &schema_credential_row, &session);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return error;

    *counts_out = error == PAWL_E_NOT_FOUND || session.rights.count == 0;
    return *counts_out ? contact_is_backed(&query->rows, contact, 0, counts_out) : PAWL_OK;
}

static enum pawl_error entry_add(struct query *query, const struct row *stored,
                                 struct directory *directory)
{
    const enum issued_kind kind = issued_kind_of(stored->key);
    const bool is_contact = kind == ISSUED_CANDIDATE || kind == ISSUED_REQUESTER;
    if (kind != ISSUED_NONE && kind != ISSUED_BY_KEY && !is_contact)
        return PAWL_OK;

    struct credential_row row;
    bool counts = true;
    TRY(codec_decode(&schema_credential_row, stored->value, query->arena, &row, query->diag));
    if (is_contact)
        TRY(contact_counts(query, &row, &counts));
    if (!counts)
        return PAWL_OK;

    struct directory_entry *entry = ARENA_NEW(query->arena, struct directory_entry);
    *entry = (struct directory_entry){.next = directory->first,
                                      .viewer = task_viewer_of(&row),

                                      .is_person = row.kind == CREDENTIAL_PERSON};
    /* An administrator can complete every task, but expects only those that name them. */
    entry->viewer.is_admin = false;
    directory->first = entry;
    return PAWL_OK;
}

enum pawl_error directory_read(struct query *query, struct directory *directory_out)
{
    const struct view *view = query->rows.view;
    const struct bytes none = {NULL, 0}, end = issued_key(query->arena, ISSUED_BY_NAME, none);
    struct row *rows = arena_array(query->arena, ROWS_MAX, sizeof *rows);
    size_t count, i = 0;
    TRY(view->scan(view->self, TABLE_CREDENTIAL, none, end, ROWS_MAX, rows, &count));

    static const enum issued_kind contacts[] = {ISSUED_CANDIDATE, ISSUED_REQUESTER};
    for (size_t k = 0; k < sizeof contacts / sizeof contacts[0] && count < ROWS_MAX; k++) {
        size_t added;
        TRY(contacts_scan(&query->rows, contacts[k], ROWS_MAX - count, rows + count, &added));
        count += added;
    }

    directory_out->first = NULL;
    for (; i < count && query->arena->used < ARENA_BYTES_MAX / 4; i++)
        TRY(entry_add(query, &rows[i], directory_out));
    directory_out->is_complete = i == count && count < ROWS_MAX;
    return PAWL_OK;
}

bool directory_lacks_candidate(const struct directory *directory, const struct run_row *run,
                               const struct human_task *task)
{
    for (const struct directory_entry *at = directory->first; at != NULL; at = at->next)
        if (wf_human_standing(task, &at->viewer) == HUMAN_CANDIDATE &&
            (is_allowed(at, VERB_WORK, run->namespace_name) ||
             wf_submission_asks(run, task, &at->viewer)))
            return false;
    return directory->is_complete;
}

static bool is_person(struct bytes schema)
{
    return value_map_is_true(schema, BYTES_LITERAL("x-person"));
}

static bool has_field(struct bytes schema, bool (*is_wanted)(struct bytes schema))
{
    struct node_pairs fields = node_pairs_of(value_map_part(schema, BYTES_LITERAL("properties")));
    for (struct node_pair field; node_pair_next(&fields, &field);)
        if (has_field(field.value, is_wanted))
            return true;

    const struct bytes items = value_map_part(schema, BYTES_LITERAL("items"));
    return is_wanted(schema) || (items.size > 0 && has_field(items, is_wanted));
}

static enum pawl_error people_pack(struct query *query, struct bytes space)
{
    struct buffer *out = query->scratch;
    struct directory directory;
    TRY(directory_read(query, &directory));

    pack_text(out, "x-people");
    const struct counted names = counted_array(out);
    for (const struct directory_entry *at = directory.first; at != NULL; at = at->next)
        if (at->is_person && is_allowed(at, VERB_WORK, space) &&
            out->size - names.head < PEOPLE_BYTES_MAX)
            pack_string(out, at->viewer.name);
    counted_close(names);
    return PAWL_OK;
}

enum pawl_error directory_form_pack(struct query *query, struct bytes space, struct bytes form,
                                    struct bytes email)
{
    struct buffer *out = query->scratch;
    struct node_pair pair;
    if (value_kind_of(form) != VALUE_MAP) {
        pack_value(out, form);
        return PAWL_OK;
    }

    const struct counted copy = counted_map(out);
    for (struct node_pairs at = node_pairs_of(form); node_pair_next(&at, &pair);) {
        if (bytes_equal(pair.key, BYTES_LITERAL("x-requester-email")))
            continue;
        pack_value(out, pair.key_node);
        pack_value(out, pair.value);
    }
    if (has_field(form, request_field_is_email))
        pack_optional_string(out, "x-requester-email", email);
    if (has_field(form, is_person) && value_map_part(form, BYTES_LITERAL("x-people")).size == 0)
        TRY(people_pack(query, space));
    counted_close(copy);
    return PAWL_OK;
}
