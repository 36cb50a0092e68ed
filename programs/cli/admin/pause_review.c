#include "programs/cli/admin/pause_review.h"

#include <inttypes.h>
#include <stdio.h>

#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/session.h"
#include "proto/base/array.h"
#include "proto/base/http_method.h"
#include "proto/files/files_credential.h"
#include "proto/value/counted.h"
#include "workflow/definition/calls/repetition.h"
#include "workflow/definition/definition.h"
#include "workflow/tasks/kinds.h"

enum { PAGE_ENTRIES = 1000, SHOWN_RUNS_MAX = 50, CURSOR_BYTES = 512 };

struct version {
    const char *space, *name, *version;
    const char *steps; /* whose repetition has a second effect; "": none */
};

struct review {
    struct session session;
    struct pawl *all; /* of every namespace */
    struct arena arena;
    struct version *versions;
    size_t version_count, version_capacity;
    struct buffer runs, credentials; /* arrays */
    uint64_t open_count, listed_count;
};

/* ---- definitions ---- */

/* A child that starts again is a new run, whose steps have other idempotency keys. */
static bool has_second_effect(const struct definition *definition, const struct task *task)
{
    const struct bytes type = task->call_type, with = value_member(task->source, "with");
    if (task->is_at_most_once ||
        value_member(value_member(task->source, "run"), "workflow").size > 0)
        return true;
    if (task_states_repetition(definition->tasks, task) || request_has_key(type, with))
        return false;

    const struct bytes method = value_map_string(with, BYTES_LITERAL("method"));
    if (bytes_have_prefix(type, BYTES_LITERAL("api.")))
        return value_member(with, "operation").size > 0 ||
               (method.size > 0 && !http_method_is_idempotent(method));
    return step_may_write_twice(type, with) || bytes_have_prefix(type, BYTES_LITERAL("mail."));
}

static const char *steps_name(struct review *review, struct bytes document)
{
    struct definition *definition;
    struct texts names = {0};
    if (definition_load(document, task_kinds, &definition, NULL) != PAWL_OK)
        return "(unknown)";

    if (definition->is_code)
        TEXTS_ADD(&review->arena, &names, "(any in its code)");
    for (uint32_t i = 1; !definition->is_code && i <= definition->tasks[0]->last; i++)
        if (has_second_effect(definition, definition->tasks[i]))
            TEXTS_ADD(&review->arena, &names, "%.*s", TEXT_OF(definition->tasks[i]->name));
    definition_free(definition);
    return texts_join(&review->arena, &names);
}

static enum pawl_error version_read(struct review *review, struct version *version)
{
    const struct pawl_scope scope = {.size = sizeof scope, .namespace_name = version->space};
    struct pawl_diag *diag = &review->session.diag;
    struct pawl_answer *answer = NULL;
    struct pawl *pawl;
    struct bytes shown;
    TRY(pawl_scope(review->all, &scope, &pawl, diag));

    const enum pawl_error error =
        pawl_definition_show(pawl, version->name, version->version, &answer, diag);
    if (error == PAWL_OK) {
        shown.data = pawl_answer_msgpack(answer, &shown.size);
        version->steps = steps_name(review, value_member(shown, "definition"));
    }
    pawl_answer_free(answer);
    pawl_close(pawl);
    return error;
}

static enum pawl_error steps_find(struct review *review, struct bytes run, const char **steps_out)
{
    const struct bytes space = value_map_string(run, BYTES_LITERAL("namespace"));
    const struct bytes name = value_map_string(run, BYTES_LITERAL("definition"));
    const struct bytes number = value_map_string(run, BYTES_LITERAL("version"));
    for (size_t i = 0; i < review->version_count; i++) {
        const struct version *known = &review->versions[i];
        *steps_out = known->steps;
        if (bytes_equal(name, bytes_string(known->name)) &&
            bytes_equal(number, bytes_string(known->version)) &&
            bytes_equal(space, bytes_string(known->space)))
            return PAWL_OK;
    }

    struct arena *arena = &review->arena;
    struct version version = {texts_format(arena, "%.*s", TEXT_OF(space)),
                              texts_format(arena, "%.*s", TEXT_OF(name)),
                              texts_format(arena, "%.*s", TEXT_OF(number)), ""};
    TRY(version_read(review, &version));
    memory_require(ARENA_RESERVE(arena, &review->versions, &review->version_capacity,
                                 review->version_count + 1));
    review->versions[review->version_count++] = version;
    *steps_out = version.steps;
    return PAWL_OK;
}

/* ---- runs and credentials ---- */

static void members_copy(struct bytes from, const char *const *keys, struct buffer *out)
{
    for (; *keys != NULL; keys++)
        pack_optional_value(out, *keys, value_member(from, *keys));
}

static enum pawl_error run_add(struct review *review, struct bytes run)
{
    const char *steps;
    TRY(steps_find(review, run, &steps));
    review->open_count++;
    if (steps[0] == '\0' ||
        (++review->listed_count > SHOWN_RUNS_MAX && !wants_json(review->session.arguments)))
        return PAWL_OK;

    const struct counted map = counted_map(&review->runs);
    members_copy(run, NAMES("namespace", "workflowId", "run", "definition"), &review->runs);
    pack_pair_string(&review->runs, "steps", bytes_string(steps));
    counted_close(map);
    return PAWL_OK;
}

static enum pawl_error credential_add(struct review *review, struct bytes credential)
{
    struct buffer *out = &review->credentials;
    if (bytes_have_prefix(value_map_string(credential, BYTES_LITERAL("name")),
                          BYTES_LITERAL(CREDENTIAL_PREFIX)))
        return PAWL_OK;

    const struct counted map = counted_map(out);
    members_copy(credential, NAMES("name"), out);
    pack_optional_value(out, "permissions", value_member(credential, "can"));
    counted_close(map);
    return PAWL_OK;
}

static enum pawl_error pages_read(struct review *review, ask_list ask, const char *query,
                                  const char *key,
                                  enum pawl_error (*add)(struct review *, struct bytes entry))
{
    struct session *session = &review->session;
    char after[CURSOR_BYTES] = "";
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .query = query,
                                       .limit = PAGE_ENTRIES,
                                       .after = after[0] != '\0' ? after : NULL,
                                       .after_bytes = strlen(after)};
        struct bytes entry;
        session_answer_take(session, NULL);
        TRY(ask(review->all, &list, &session->answer, &session->diag));

        const struct bytes page = session_value(session);
        EACH_ELEMENT (entry, value_member(page, key))
            TRY(add(review, entry));
        snprintf(after, sizeof after, "%.*s",
                 TEXT_OF(value_map_string(page, BYTES_LITERAL("next"))));
    } while (after[0] != '\0');
    return PAWL_OK;
}

static enum pawl_error review_read(struct review *review)
{
    const struct pawl_scope all = {.size = sizeof all, .namespace_name = ""};
    TRY(pawl_scope(review->session.pawl, &all, &review->all, &review->session.diag));

    const struct counted runs = counted_array(&review->runs);
    TRY(pages_read(review, pawl_list, "status in (running, waiting, paused)", "instances",
                   run_add));
    counted_close(runs);

    const struct counted credentials = counted_array(&review->credentials);
    TRY(pages_read(review, pawl_credential_list, NULL, "credentials", credential_add));
    counted_close(credentials);
    return review->runs.is_failed || review->credentials.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* ---- printing ---- */

static void review_print_json(const struct review *review)
{
    struct buffer out = {.limit = SIZE_MAX / 2};
    pack_map(&out, 3);
    pack_pair_unsigned(&out, "openCount", review->open_count);
    pack_text(&out, "workflows");
    pack_value(&out, buffer_bytes(&review->runs));
    pack_text(&out, "credentials");
    pack_value(&out, buffer_bytes(&review->credentials));
    memory_require(!out.is_failed);
    json_print(buffer_bytes(&out));
    buffer_done(&out);
}

static void review_print(const struct review *review)
{
    static const struct column runs[] = {{"NAMESPACE", "namespace"},
                                         {"WORKFLOW", "workflowId"},
                                         {"DEFINITION", "definition"},
                                         {"STEPS", "steps"},
                                         {0}};
    static const struct column credentials[] = {
        {"NAME", "name"}, {"PERMISSIONS", "permissions"}, {0}};

    printf("%" PRIu64
           " open workflow(s) will repeat what they did after the backup, under the same "
           "idempotency keys.\n",
           review->open_count);
    if (review->listed_count > 0) {
        printf("%" PRIu64 " of them have steps that can take effect twice. Look for those effects "
               "in your services:\n\n",
               review->listed_count);
        table_print(buffer_bytes(&review->runs), runs);
    }
    if (review->listed_count > SHOWN_RUNS_MAX)
        printf("and %" PRIu64 " more, which -o json lists\n",
               review->listed_count - SHOWN_RUNS_MAX);

    puts("\nWorkflows that started after the backup are lost. If a schedule, an outbox, Kafka or a "
         "client starts\nthem again, they repeat all their steps, under new keys.");
    if (node_elements_of(buffer_bytes(&review->credentials)).left > 0) {
        puts("\nThese credentials are valid, even if you deleted them after the backup:\n");
        table_print(buffer_bytes(&review->credentials), credentials);
    }
    puts("\nnothing was changed; add --yes to resume the cluster");
}

enum exit_code pause_review(const struct arguments *arguments)
{
    struct review review = {.runs.limit = SIZE_MAX / 2};
    struct session *session = &review.session;
    enum exit_code code = session_open(session, arguments);
    if (code != EXIT_OK)
        return code;

    /* A node that is still joining does not know of the pause, but another one does. */
    struct bytes status;
    bool is_paused = false;
    enum pawl_error error = pawl_cluster_status(session->pawl, &session->answer, &session->diag);
    if (error == PAWL_OK)
        EACH_ELEMENT (status, value_member(session_value(session), "statuses"))
            is_paused |= value_map_is_true(status, BYTES_LITERAL("paused"));
    if (is_paused)
        error = review_read(&review);

    if (error != PAWL_OK) {
        code = session_fail(session, error, NULL);
    } else if (is_paused) {
        (wants_json(arguments) ? review_print_json : review_print)(&review);
        code = EXIT_USAGE;
    }

    pawl_close(review.all);
    session_close(session);
    buffer_done(&review.runs);
    buffer_done(&review.credentials);
    arena_done(&review.arena);
    return code;
}
