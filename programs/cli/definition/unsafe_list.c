#include "programs/cli/definition/unsafe_list.h"

#include <stdio.h>

#include "client/lib/answer.h"
#include "client/open.h"
#include "programs/common/shell/session.h"
#include "proto/value/counted.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/unsafe.h"
#include "workflow/tasks/kinds.h"

struct listing {
    struct session session;
    struct buffer out;
    /* The definition that was examined last. The cluster lists its versions together. */
    char namespace_name[NAME_BYTES_MAX + 1], name[NAME_BYTES_MAX + 1];
};

static enum pawl_error shown_add(struct listing *listing, struct bytes shown)
{
    static const char *const keys[] = {"namespace", "name", "version"};
    struct definition *definition;
    TRY(definition_load(value_map_part(shown, BYTES_LITERAL("definition")), task_kinds, &definition,
                        &listing->session.diag));
    const struct unsafe_kind *kind = definition_unsafe_kind(definition);
    definition_free(definition);
    if (kind == NULL)
        return PAWL_OK;

    const struct counted row = counted_map(&listing->out);
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        pack_pair_string(&listing->out, keys[i], value_map_string(shown, bytes_string(keys[i])));
    pack_pair_string(&listing->out, "kind", bytes_string(kind->name));
    pack_pair_string(&listing->out, "remedy", bytes_string(kind->remedy));
    counted_close(row);
    return PAWL_OK;
}

/* Only the latest version matters, because the next deployment will resemble it. */
static enum pawl_error latest_add(struct listing *listing, struct bytes listed)
{
    const struct bytes namespace_name = value_map_string(listed, BYTES_LITERAL("namespace"));
    const struct bytes name = value_map_string(listed, BYTES_LITERAL("name"));
    if (bytes_equal(namespace_name, bytes_string(listing->namespace_name)) &&
        bytes_equal(name, bytes_string(listing->name)))
        return PAWL_OK;
    snprintf(listing->namespace_name, sizeof listing->namespace_name, "%.*s",
             TEXT_OF(namespace_name));
    snprintf(listing->name, sizeof listing->name, "%.*s", TEXT_OF(name));

    const struct pawl_scope options = {.size = sizeof options,
                                       .namespace_name = listing->namespace_name};
    struct pawl_diag *diag = &listing->session.diag;
    struct pawl_answer *shown = NULL;
    struct pawl *scope;
    TRY(pawl_scope(listing->session.pawl, &options, &scope, diag));
    enum pawl_error error = pawl_definition_show(scope, listing->name, NULL, &shown, diag);
    if (error == PAWL_OK)
        error = shown_add(listing, shown->value);
    pawl_answer_free(shown);
    pawl_close(scope);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error; /* it was deleted meanwhile */
}

static enum pawl_error definitions_add(struct listing *listing)
{
    struct session *session = &listing->session;
    struct bytes next = {0};
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .definition = session->arguments->values[OPTION_DEFINITION],
                                       .after = next.data,
                                       .after_bytes = next.size};
        struct pawl_answer *answer = NULL;
        const enum pawl_error error =
            pawl_definition_list(session->pawl, &list, &answer, &session->diag);
        session_answer_take(session, answer);
        TRY(error);

        const struct bytes page = session_value(session);
        struct node_elements versions =
            node_elements_of(value_map_part(page, BYTES_LITERAL("definitions")));
        for (struct bytes version; node_element_next(&versions, &version);)
            TRY(latest_add(listing, version));
        next = value_map_string(page, BYTES_LITERAL("next"));
    } while (next.size > 0);
    return PAWL_OK;
}

static void report_print(struct bytes report)
{
    static const struct column columns[] = {
        {"NAMESPACE", "namespace"},
        {"NAME", "name"},
        {"VERSION", "version"},
        {"REMEDY", "remedy"},
        {0},
    };
    const struct bytes definitions = value_map_part(report, BYTES_LITERAL("definitions"));
    if (node_elements_of(definitions).left > 0) {
        puts("With 'defaults: safe' in pawl.yaml, the next version of each of these needs a "
             "change:");
        table_print(definitions, columns);
    } else {
        puts("The latest version of every listed definition has safe defaults.");
    }
}

enum exit_code unsafe_list_run(const struct arguments *arguments)
{
    if (arguments->values[OPTION_LIMIT] != NULL || arguments->values[OPTION_AFTER] != NULL) {
        (void)error_print(arguments, PAWL_E_INVALID,
                          "--unsafe examines all definitions; omit --limit and --after", NULL);
        return EXIT_USAGE;
    }

    struct listing listing = {.name = ""};
    enum exit_code code = session_open(&listing.session, arguments);
    if (code != EXIT_OK)
        return code;

    pack_map(&listing.out, 1);
    pack_text(&listing.out, "definitions");
    const struct counted rows = counted_array(&listing.out);
    enum pawl_error error = definitions_add(&listing);
    counted_close(rows);
    if (error == PAWL_OK && listing.out.is_failed)
        error =
            diag_fail(&listing.session.diag, PAWL_E_NO_MEMORY, "the list does not fit in memory");

    if (error != PAWL_OK)
        code = session_fail(&listing.session, error, NULL);
    else if (wants_json(arguments))
        json_print(buffer_bytes(&listing.out));
    else
        report_print(buffer_bytes(&listing.out));
    buffer_done(&listing.out);
    session_close(&listing.session);
    return code;
}
