/* pawl batch ... */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "programs/cli/batch/deleted_files.h"
#include "programs/cli/batch/evaluate.h"
#include "programs/cli/batch/list_file.h"
#include "programs/cli/erasure/of_archive.h"
#include "programs/cli/erasure/of_cluster.h"
#include "programs/cli/repair/repair_flags.h"
#include "programs/cli/workflow/children.h"
#include "programs/cli/workflow/commands.h"
#include "programs/cli/workflow/event_argument.h"
#include "programs/common/exec/ending.h"
#include "programs/common/shell/json_given.h"
#include "programs/common/shell/rate.h"
#include "programs/common/shell/session.h"
#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/peer_messages.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"

static uint64_t number_of(struct bytes map, const char *key)
{
    struct bytes value;
    int64_t number = 0;
    if (value_map_get(map, bytes_string(key), &value))
        (void)value_integer(value, &number);
    return (uint64_t)number;
}

/* ---- what has become of them ---- */

static void batches_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"BATCH", "batch"},     {"NAMESPACE", "namespace"}, {"OPERATION", "verb"},
        {"STATE", "state"},     {"APPLIED", "done"},        {"REJECTED", "refused"},
        {"STARTED", "begunAt"}, {"QUERY", "query"},         {0}};
    struct bytes batches;
    if (value_map_get(answer, BYTES_LITERAL("batches"), &batches))
        table_print(batches, columns);
}

/* "cancel of: customer = acme" */
static void title_print(struct bytes batch)
{
    text_print(stdout, value_map_string(batch, BYTES_LITERAL("batch")));
    fputs(" is ", stdout);
    text_print(stdout, value_map_string(batch, BYTES_LITERAL("state")));
    fputs(": ", stdout);
    text_print(stdout, value_map_string(batch, BYTES_LITERAL("verb")));
    if (number_of(batch, "listed") > 0)
        printf(", for a list of %llu", (unsigned long long)number_of(batch, "listed"));
    if (value_map_string(batch, BYTES_LITERAL("query")).size > 0)
        fputs(", for workflows matching ", stdout);
    text_print(stdout, value_map_string(batch, BYTES_LITERAL("query")));
    putchar('\n');
}

static void refusals_print(struct bytes batch)
{
    static const struct column columns[] = {
        {"REJECTED", "count"}, {"REASON", "reason"}, {"FIRST RUN", "run"}, {0}};
    static const struct column listed[] = {
        {"REJECTED", "count"}, {"REASON", "reason"}, {"FIRST ENTRY", "entry"}, {0}};
    struct bytes refusals;
    if (number_of(batch, "refused") > 0 &&
        value_map_get(batch, BYTES_LITERAL("refusals"), &refusals))
        table_print(refusals, number_of(batch, "listed") > 0 ? listed : columns);
}

static void batch_print(struct bytes answer)
{
    struct bytes batches, batch;
    struct value_head head;
    if (!value_map_get(answer, BYTES_LITERAL("batches"), &batches))
        return;
    struct value_cursor cursor = value_cursor_of(batches);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY || head.count == 0 ||
        value_take(&cursor, &batch) != PAWL_OK)
        return;
    const bool are_more = value_map_is_true(batch, BYTES_LITERAL("leftAreMore"));
    title_print(batch);
    printf("applied %llu, rejected %llu, remaining %s%llu\n",
           (unsigned long long)number_of(batch, "done"),
           (unsigned long long)number_of(batch, "refused"), are_more ? "more than " : "",
           (unsigned long long)number_of(batch, "left"));
    if (number_of(batch, "passed") > 0)
        printf("%llu skipped: they no longer matched, or finish with their parent workflow\n",
               (unsigned long long)number_of(batch, "passed"));
    if (value_map_is_true(batch, BYTES_LITERAL("archiveNotSearched")))
        puts("the batch does not change the namespace's archive");
    refusals_print(batch);
    deleted_children_print(batch);
}

static enum exit_code look(const struct arguments *arguments, const char *batch,
                           void (*print)(struct bytes answer))
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = pawl_batches(session.pawl, batch, &session.answer, &session.diag);
    code = session_answered(&session, error, print);
    session_close(&session);
    return code;
}

enum exit_code batch_ls(const struct arguments *arguments)
{
    return look(arguments, NULL, batches_print);
}

enum exit_code batch_show(const struct arguments *arguments)
{
    return look(arguments, arguments->words[0], batch_print);
}

/* ---- one that has begun ---- */

enum exit_code batch_move(const struct arguments *arguments)
{
    const char *verb = arguments->command->verb;
    struct pawl_batch batch = {.size = sizeof batch,
                               .act = verb[0] == 'p'   ? PAWL_BATCH_PAUSE
                                      : verb[0] == 'r' ? PAWL_BATCH_RESUME
                                                       : PAWL_BATCH_STOP,
                               .batch = arguments->words[0],
                               .request_id = arguments->values[OPTION_REQUEST]};
    static const enum option of_query[] = {OPTION_DRY_RUN, OPTION_EVALUATE, OPTION_WAIT,
                                           OPTION_RATE,    OPTION_REASON,   OPTION_COUNT};
    struct pawl_diag diag;
    struct session session;
    if (options_refuse(arguments, of_query, "a running batch", &diag) != PAWL_OK) {
        (void)error_print(arguments, PAWL_E_INVALID, diag.text,
                          "the option applies only with --query; pawl batch show prints a batch");
        return EXIT_USAGE;
    }
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = pawl_batch(session.pawl, &batch, &session.answer, &session.diag);
    code = session_answered(&session, error, title_print);
    session_close(&session);
    return code;
}

/* ---- beginning ---- */

/* "100/s", "5/m", "20/h"; a number alone is of a second. */
static bool rate_read(const char *text, struct pawl_batch *batch)
{
    struct rate rate;
    if (!rate_parse(text, &rate))
        return false;
    batch->rate = rate.count;
    batch->rate_s = rate.period_s;
    return true;
}

/* How many workflows it would come to now. */
static enum pawl_error count(struct session *session, const char *query, uint64_t *count_out)
{
    char next[64];
    struct pawl_list list = {.size = sizeof list, .query = query};
    *count_out = 0;
    do {
        struct pawl_answer *answer;
        size_t size;
        TRY(pawl_count(session->pawl, &list, &answer, &session->diag));
        const void *data = pawl_answer_msgpack(answer, &size);
        const char *text = pawl_answer_text(answer, "next");
        *count_out += number_of(bytes_of(data, size), "count");
        snprintf(next, sizeof next, "%s", text != NULL ? text : "");
        pawl_answer_free(answer);
        list.after = next;
        list.after_bytes = strlen(next);
    } while (next[0] != '\0');
    return PAWL_OK;
}

/* For a cluster whose batches still delete such runs. No warning if it cannot count them. */
static void unsettled_warn(const struct session *of_batch, const char *query)
{
    struct arguments arguments = *of_batch->arguments;
    struct session session;
    char *narrowed;
    uint64_t run_count;
    arguments.values[OPTION_NAMESPACE] = pawl_namespace(of_batch->pawl);
    if (session_open(&session, &arguments) != EXIT_OK)
        return;

    if (asprintf(&narrowed, "(%s) and @unsettled = true", query) >= 0) {
        if (count(&session, narrowed, &run_count) == PAWL_OK && run_count > 0)
            fprintf(stderr,
                    "warning: %llu matching workflow(s) have pending compensations or unknown "
                    "outcomes, which a deletion discards; 'and @unsettled = false' keeps them\n",
                    (unsigned long long)run_count);
        free(narrowed);
    }
    session_close(&session);
}

static void files_print(const struct session *session, const char *query)
{
    struct buffer files = {0};
    if (deleted_files_of_query(session, query, &files))
        deleted_files_print(buffer_bytes(&files));
    buffer_done(&files);
}

/* A handle that names no namespace counts in all of them, and a batch is of one. */
static enum exit_code preview(const struct session *of_batch, const char *query, bool is_dry)
{
    struct arguments arguments = *of_batch->arguments;
    struct session session;
    uint64_t run_count;
    arguments.values[OPTION_NAMESPACE] = pawl_namespace(of_batch->pawl);
    enum exit_code code = session_open(&session, &arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = count(&session, query, &run_count);
    if (error == PAWL_OK) {
        printf("%llu matching workflow(s) in namespace \"%s\"; nothing was changed%s\n",
               (unsigned long long)run_count, pawl_namespace(session.pawl),
               is_dry ? "" : "; add --yes to start the batch");
        if (strcmp(arguments.command->verb, "migrate") == 0 && !wants_json(&arguments))
            fputs("--evaluate shows what the migration would do to them\n", stderr);
        if (is_dry && run_count > 0 && strcmp(arguments.command->verb, "delete") == 0)
            files_print(&session, query);
        code = is_dry ? EXIT_OK : EXIT_USAGE;
    } else {
        code = session_fail(&session, error, NULL);
    }
    session_close(&session);
    return code;
}

static void begun(struct bytes batch)
{
    const struct bytes id = value_map_string(batch, BYTES_LITERAL("batch"));
    title_print(batch);
    printf("progress: pawl batch show %.*s\n", (int)id.size, (const char *)id.data);
}

static bool is_deletion(const struct arguments *arguments)
{
    return strcmp(arguments->command->verb, "delete") == 0;
}

/* Waits for the batch of the session's answer, and prints it as `batch show` does. */
static enum exit_code end_await(struct session *session)
{
    enum { POLL_MS_MIN = 10, POLL_MS_MAX = 200 };
    uint32_t poll_ms = POLL_MS_MIN;
    const uint64_t end_ms = ending_now_ms() + session->timeout_ms;
    char id[37], hint[96];
    struct bytes batch = value_null;
    snprintf(id, sizeof id, "%s", pawl_answer_text(session->answer, "batch"));
    snprintf(hint, sizeof hint, "the batch continues; see pawl batch show %s", id);
    if (!wants_json(session->arguments))
        fprintf(stderr, "waiting for batch %s\n", id);

    while (value_map_string(batch, BYTES_LITERAL("endedAt")).size == 0) {
        if (session->timeout_ms != 0 && ending_now_ms() >= end_ms)
            return error_print_outcome(session->arguments, PAWL_E_TIMEOUT, NO_REASON,
                                       "timed out while waiting for the batch", hint, "accepted");
        pause_ms(poll_ms);
        poll_ms += poll_ms < POLL_MS_MAX ? POLL_MS_MIN : 0; /* a small batch ends soon */
        pawl_answer_free(session->answer);
        batch = value_null;
        const enum pawl_error error =
            pawl_batches(session->pawl, id, &session->answer, &session->diag);
        if (error != PAWL_OK && session_waits(session, error))
            continue;
        if (error != PAWL_OK)
            return error_print_outcome(session->arguments, error, session_reason(session, error),
                                       session->diag.text, hint, "accepted");
        struct node_elements batches =
            node_elements_of(value_map_part(session_value(session), BYTES_LITERAL("batches")));
        (void)node_element_next(&batches, &batch);
    }

    /* A deletion waits by itself, and its JSON is then that of a command that does not wait. */
    const struct arguments *arguments = session->arguments;
    session->schema = API_BatchList;
    if (wants_json(arguments) && arguments->values[OPTION_WAIT] == NULL)
        answer_json_print(arguments, API_Batch, batch);
    else
        (void)session_answered(session, PAWL_OK, batch_print);

    if (!bytes_equal(value_map_string(batch, BYTES_LITERAL("state")), BYTES_LITERAL("done")))
        return EXIT_CONFLICT;
    if (is_deletion(arguments))
        return erasure_check_after_batch(session, batch);
    return number_of(batch, "refused") == 0 ? EXIT_OK : EXIT_CONFLICT;
}

/* A search can count neither a list nor expiring deadlines, so those are evaluated. */
static enum exit_code list_preview(struct session *session, const struct pawl_batch *batch,
                                   bool is_dry)
{
    const enum exit_code code = batch_evaluate(session, batch);
    if (code == EXIT_OK && is_dry && strcmp(session->arguments->command->verb, "delete") == 0 &&
        !wants_json(session->arguments))
        fputs("stored files are listed only for a deletion by --query alone\n", stderr);
    if (code != EXIT_OK || is_dry)
        return code;
    fputs("add --yes to start the batch\n", stderr);
    return EXIT_USAGE;
}

static enum exit_code deletion_prepare(const struct session *session,
                                       const struct pawl_batch *batch, bool is_preview)
{
    const char *query = batch->id_count + batch->key_count == 0 ? batch->query : NULL;
    if (query != NULL && !wants_json(session->arguments) &&
        session_cluster_version(session) < LEVEL_WHOLE_ERASURES)
        unsettled_warn(session, query);
    if (!is_preview)
        return erasure_check_before_batch(session);

    erasure_warn(session, query);
    return EXIT_OK;
}

static enum exit_code begin(struct session *session, struct pawl_batch *batch)
{
    const struct arguments *arguments = session->arguments;
    const bool is_dry = arguments->values[OPTION_DRY_RUN] != NULL;
    char request[37], by[NAME_BYTES_MAX], hint[128];
    if (arguments->values[OPTION_INPUT] != NULL && !wants_json(arguments))
        fputs("warning: every workflow gets the same --input; without it, each recovers its own\n",
              stderr);
    if (arguments->values[OPTION_EVALUATE] != NULL)
        return batch_evaluate(session, batch);
    const bool is_preview = is_dry || arguments->values[OPTION_YES] == NULL;
    const enum exit_code code =
        is_deletion(arguments) ? deletion_prepare(session, batch, is_preview) : EXIT_OK;
    if (code != EXIT_OK)
        return code;
    const bool needs_evaluation =
        batch->id_count + batch->key_count > 0 || arguments->values[OPTION_RENEW_DEADLINES] != NULL;
    if (is_preview)
        return needs_evaluation ? list_preview(session, batch, is_dry)
                                : preview(session, batch->query, is_dry);
    batch->by = asker_name(by);
    if (batch->request_id == NULL) {
        request_draw(request);
        batch->request_id = request[0] != '\0' ? request : NULL;
    }
    const enum pawl_error error =
        pawl_batch(session->pawl, batch, &session->answer, &session->diag);
    if (error == PAWL_OK && batch->asks == PAWL_ACT_MIGRATE &&
        arguments->values[OPTION_RENEW_COMPENSATIONS] == NULL && !wants_json(arguments))
        fputs("without --renew-compensations, pending compensations keep their arguments\n",
              stderr);
    const bool must_finish = is_deletion(arguments) && arguments->values[OPTION_ONLY_THESE] == NULL;
    if (error == PAWL_OK && (must_finish || arguments->values[OPTION_WAIT] != NULL))
        return end_await(session);
    if (error == PAWL_OK || pawl_error_outcome(error) != PAWL_OUTCOME_UNKNOWN)
        return session_answered(session, error, begun);
    snprintf(hint, sizeof hint, "to retry safely, repeat the command with --request %s",
             batch->request_id != NULL ? batch->request_id : "UUID");
    return session_fail(session, error, hint);
}

/* What a batch takes from the command line as JSON. */
struct given {
    struct buffer whole, data, options;
    struct list_file list;
    struct pawl_publish event;
};

static enum pawl_error given_read(struct session *session, struct given *given,
                                  struct pawl_batch *batch)
{
    const struct arguments *arguments = session->arguments;
    const char *word = arguments->word_count > 0 ? arguments->words[0] : NULL;
    if (word != NULL)
        TRY(event_argument_read(word, &given->whole, &session->diag));
    TRY(json_given_text("--data", arguments->values[OPTION_DATA], &given->data, &session->diag));
    given->event = (struct pawl_publish){.size = sizeof given->event,
                                         .type = given->whole.size > 0 ? NULL : word,
                                         .event_json = (const char *)given->whole.data,
                                         .data_json = (const char *)given->data.data,
                                         .id = arguments->values[OPTION_ID],
                                         .source = arguments->values[OPTION_SOURCE],
                                         .subject = arguments->values[OPTION_SUBJECT]};
    batch->event = word != NULL ? &given->event : NULL;

    if (arguments->values[OPTION_IDS] != NULL) {
        TRY(list_file_read(arguments->values[OPTION_IDS], false, &given->list, &session->diag));
        batch->ids = given->list.entries;
        batch->id_count = given->list.count;
    } else if (arguments->values[OPTION_KEYS] != NULL) {
        TRY(list_file_read(arguments->values[OPTION_KEYS], true, &given->list, &session->diag));
        batch->keys = given->list.entries;
        batch->key_count = given->list.count;
    }
    return PAWL_OK;
}

static enum exit_code query_begin(const struct arguments *arguments, struct pawl_batch *batch)
{
    struct given given = {.whole = {0}};
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const bool deletes = batch->asks == delete_operation(arguments);
    const enum pawl_error error = given_read(&session, &given, batch);
    code = error == PAWL_OK
               ? repair_flags_read(&session, REPAIR_OF_BATCH, buffer_bytes(&given.list.outputs),
                                   deletes, &given.options)
               : session_fail(&session, error, NULL);
    batch->options_json = (const char *)given.options.data;
    if (code == EXIT_OK)
        code = begin(&session, batch);
    session_close(&session);
    buffer_done(&given.whole);
    buffer_done(&given.data);
    buffer_done(&given.options);
    list_file_done(&given.list);
    return code;
}

enum exit_code batch_begin(const struct arguments *arguments)
{
    const char *const *values = arguments->values;
    const char *verb = arguments->command->verb, *wrong = NULL;
    struct pawl_batch batch = {.size = sizeof batch,
                               .act = PAWL_BATCH_BEGIN,
                               .asks = repair_operation_named(verb),
                               .query = values[OPTION_QUERY],
                               .request_id = values[OPTION_REQUEST]};
    const enum step_effect effect = step_effect_parse(bytes_string(values[OPTION_EFFECT]));
    const bool selects =
        batch.query != NULL || values[OPTION_IDS] != NULL || values[OPTION_KEYS] != NULL;
    if (values[OPTION_ARCHIVE] != NULL)
        return archive_delete(arguments);
    if (batch.asks == PAWL_ACT_DELETE)
        batch.asks = delete_operation(arguments);
    if (arguments->word_count > 0 && batch.asks != 0 && !selects)
        return batch_move(arguments); /* pause and resume: a batch, by its id */
    if (!selects)
        wrong = "missing query; pass --query QUERY to select the workflows, or --ids or --keys";
    else if (values[OPTION_IDS] != NULL && values[OPTION_KEYS] != NULL)
        wrong = "pass either --ids or --keys, not both";
    else if (batch.asks == PAWL_ACT_SETTLE && effect != EFFECT_DONE && effect != EFFECT_NONE)
        wrong = "pass --effect done if the steps happened, or --effect none if they did not";
    else if (arguments->word_count > 0 && batch.asks != 0)
        wrong = "pass either a batch ID or --query, not both";
    else if (batch.asks == PAWL_ACT_MIGRATE && values[OPTION_TO] == NULL)
        wrong = "missing target version; pass --to VERSION";
    else if (values[OPTION_RATE] != NULL && !rate_read(values[OPTION_RATE], &batch))
        wrong = "invalid --rate; expected a rate such as 100/s, 5/m or 20/h";
    if (wrong == NULL)
        return query_begin(arguments, &batch);
    (void)error_print(arguments, PAWL_E_INVALID, wrong, NULL);
    return EXIT_USAGE;
}
