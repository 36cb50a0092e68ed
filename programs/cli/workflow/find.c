/* pawl wf ls and count. A node looks at so many workflows only for one answer, so it is asked until
 * there are as many as are wanted, or no more. What is there all the time is told once; each answer
 * is as of one moment, and which ones these were is told with -o json.
 */
#include <stdio.h>
#include <stdlib.h>

#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/session.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"

enum { LIMIT_DEFAULT = 50, NEXT_BYTES = 64 };

struct finding {
    struct session session;
    struct pawl_list list;
    struct buffer query;
    char next[NEXT_BYTES]; /* "": there are no more */
    struct buffer instances;
    uint64_t count;
    uint64_t first_index, last_index; /* as of which the answers were */
    bool was_told;
};

/* Nothing needs quotes that the shell leaves in pieces. */
static void query_join(const struct arguments *arguments, struct buffer *query)
{
    for (size_t i = 0; i < arguments->word_count; i++) {
        buffer_append(query, " ", i > 0);
        buffer_append(query, arguments->words[i], strlen(arguments->words[i]));
    }
    buffer_append(query, "", 1);
}

static enum exit_code finding_open(struct finding *finding, const struct arguments *arguments)
{
    const char *after = arguments->values[OPTION_AFTER];
    const uint32_t limit = option_number(arguments, OPTION_LIMIT);
    *finding = (struct finding){.next = ""};
    query_join(arguments, &finding->query);
    finding->list = (struct pawl_list){.size = sizeof finding->list,
                                       .definition = arguments->values[OPTION_DEFINITION],
                                       .status = arguments->values[OPTION_STATUS],
                                       .limit = limit > 0 ? limit : LIMIT_DEFAULT,
                                       .after = after,
                                       .after_bytes = after != NULL ? strlen(after) : 0,
                                       .query = (const char *)finding->query.data};
    return session_open(&finding->session, arguments);
}

static enum exit_code finding_close(struct finding *finding, enum exit_code code)
{
    session_close(&finding->session);
    buffer_done(&finding->instances);
    buffer_done(&finding->query);
    return code;
}

/* A mistake in the query that is none by its words. */
static void note_tell(const struct finding *finding)
{
    const char *note = pawl_answer_text(finding->session.answer, "note");
    if (note == NULL)
        return;
    text_print(stderr, bytes_string(note));
    fputc('\n', stderr);
}

/* Once, when it takes more than one answer. */
static void scan_tell(struct finding *finding)
{
    if (finding->was_told || finding->next[0] == '\0' ||
        !value_map_is_true(session_value(&finding->session), BYTES_LITERAL("scans")))
        return;
    finding->was_told = true;
    fprintf(stderr, "this query scans all workflows; to use an index, filter by an attribute, the "
                    "definition, the status or the start time\n");
}

static enum pawl_error page_ask(struct finding *finding, ask_list ask)
{
    struct session *session = &finding->session;
    pawl_answer_free(session->answer);
    session->answer = NULL;
    TRY(ask(session->pawl, &finding->list, &session->answer, &session->diag));
    const char *next = pawl_answer_text(session->answer, "next");
    snprintf(finding->next, sizeof finding->next, "%s", next != NULL ? next : "");
    finding->list.after = finding->next;
    finding->list.after_bytes = strlen(finding->next);
    finding->last_index = pawl_answer_index(session->answer);
    if (finding->first_index == 0) {
        finding->first_index = finding->last_index;
        note_tell(finding);
    }
    return PAWL_OK;
}

/* As of when; lastIndex: there were several answers. */
static bool has_indices(const struct finding *finding)
{
    return finding->last_index != finding->first_index;
}

static void indices_pack(const struct finding *finding, struct buffer *out)
{
    pack_pair_unsigned(out, "index", finding->first_index);
    if (has_indices(finding))
        pack_pair_unsigned(out, "lastIndex", finding->last_index);
}

/* ---- ls ---- */

static void instances_take(struct finding *finding)
{
    struct bytes instances;
    struct value_head head;
    if (!value_map_get(session_value(&finding->session), BYTES_LITERAL("instances"), &instances))
        return;
    struct value_cursor cursor = value_cursor_of(instances);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    buffer_append(&finding->instances, cursor.at, (size_t)(cursor.end - cursor.at));
    finding->count += head.count;
    finding->list.limit -= head.count < finding->list.limit ? head.count : finding->list.limit;
}

static void blocked_child_print(const struct session *session, struct bytes instance)
{
    char run[37];
    snprintf(run, sizeof run, "%.*s", TEXT_OF(value_map_string(instance, BYTES_LITERAL("run"))));
    const struct pawl_target target = {.size = sizeof target, .run = run, .timeout_ms = 1000};
    struct pawl_answer *why;
    if (pawl_why(session->pawl, &target, &why, NULL) != PAWL_OK)
        return;

    size_t size;
    const void *data = pawl_answer_msgpack(why, &size);
    struct node_elements waits =
        node_elements_of(value_map_part(bytes_of(data, size), BYTES_LITERAL("waits")));
    struct bytes child = {NULL, 0};
    for (struct bytes wait; child.size == 0 && node_element_next(&waits, &wait);)
        child = value_map_string(value_map_part(wait, BYTES_LITERAL("values")),
                                 BYTES_LITERAL("blockedWorkflow"));

    if (child.size > 0) {
        text_print(stderr, value_map_string(instance, BYTES_LITERAL("workflowId")));
        fputs(" is blocked by an incident in its child workflow ", stderr);
        text_print(stderr, child);
        fputc('\n', stderr);
    }
    pawl_answer_free(why);
}

/* A child has its own attributes, so a search for one order finds only a healthy-looking parent. */
static void blocked_children_print(const struct finding *finding, struct bytes instances)
{
    enum { EXPLAINED_MAX = 5 };
    if (finding->session.arguments->word_count == 0 || finding->count > EXPLAINED_MAX)
        return;

    fflush(stdout);
    struct node_elements all = node_elements_of(instances);
    for (struct bytes instance; node_element_next(&all, &instance);)
        if (value_map_string(instance, BYTES_LITERAL("endedAt")).size == 0)
            blocked_child_print(&finding->session, instance);
}

static void list_print(const struct finding *finding)
{
    static const struct column columns[] = {
        {"NAMESPACE", "namespace"}, {"WORKFLOW", "workflowId"},
        {"STATUS", "status"},       {"DEFINITION", "definition"},
        {"VERSION", "version"},     {"STARTED", "startedAt"},
        {"FINISHED", "endedAt"},    {0},
    };
    const bool is_json = wants_json(finding->session.arguments);
    struct buffer out = {0};
    if (is_json) {
        pack_map(&out, has_indices(finding) ? 4 : 3);
        pack_text(&out, "instances");
    }
    pack_array(&out, (uint32_t)finding->count);
    pack_value(&out, buffer_bytes(&finding->instances));
    if (is_json) {
        pack_text(&out, "next");
        if (finding->next[0] != '\0')
            pack_text(&out, finding->next);
        else
            pack_null(&out);
        indices_pack(finding, &out);
        answer_json_print(finding->session.arguments, API_WorkflowList, buffer_bytes(&out));
    } else {
        table_print(buffer_bytes(&out), columns);
        blocked_children_print(finding, buffer_bytes(&out));
        if (finding->next[0] != '\0')
            fprintf(stderr, "more results: add --after %s\n", finding->next);
    }
    buffer_done(&out);
}

/* ---- count ---- */

static void count_take(struct finding *finding)
{
    struct bytes count;
    int64_t number;
    if (value_map_get(session_value(&finding->session), BYTES_LITERAL("count"), &count) &&
        value_integer(count, &number))
        finding->count += (uint64_t)number;
}

static void count_print(const struct finding *finding)
{
    struct buffer out = {0};
    if (!wants_json(finding->session.arguments)) {
        printf("%llu\n", (unsigned long long)finding->count);
        return;
    }
    pack_map(&out, has_indices(finding) ? 3 : 2);
    pack_pair_unsigned(&out, "count", finding->count);
    indices_pack(finding, &out);
    json_print(buffer_bytes(&out));
    buffer_done(&out);
}

/* ---- keys ---- */

static enum pawl_error details_list(struct pawl *pawl, const struct pawl_list *given,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_list list = *given;
    list.has_details = true;
    list.limit = 1000;
    return pawl_list(pawl, &list, answer_out, diag);
}

static void keys_take(struct finding *finding)
{
    struct node_elements runs = node_elements_of(
        value_map_part(session_value(&finding->session), BYTES_LITERAL("instances")));
    for (struct bytes run; node_element_next(&runs, &run);) {
        struct node_elements keys =
            node_elements_of(value_map_part(run, BYTES_LITERAL("unknownKeys")));
        for (struct bytes key; node_element_next(&keys, &key); finding->count++)
            pack_value(&finding->instances, key);
    }
}

static int key_compare(const void *a, const void *b)
{
    return bytes_compare(*(const struct bytes *)a, *(const struct bytes *)b);
}

/* A parent repeats the keys of its children. Without memory, those keys appear twice. */
static void distinct_keys_pack(const struct finding *finding, struct buffer *out)
{
    struct bytes *keys = calloc(finding->count + 1, sizeof *keys);
    if (keys == NULL) {
        pack_array(out, (uint32_t)finding->count);
        pack_value(out, buffer_bytes(&finding->instances));
        return;
    }

    struct value_cursor cursor = value_cursor_of(buffer_bytes(&finding->instances));
    size_t count = 0;
    while (count < finding->count && value_take(&cursor, &keys[count]) == PAWL_OK)
        count++;
    qsort(keys, count, sizeof *keys, key_compare);

    uint32_t distinct_count = 0;
    for (size_t i = 0; i < count; i++)
        if (distinct_count == 0 || !bytes_equal(keys[i], keys[distinct_count - 1]))
            keys[distinct_count++] = keys[i];
    pack_array(out, distinct_count);
    for (uint32_t i = 0; i < distinct_count; i++)
        pack_value(out, keys[i]);
    free(keys);
}

static void keys_print(const struct finding *finding)
{
    struct buffer out = {0};
    pack_map(&out, 1);
    pack_text(&out, "keys");
    distinct_keys_pack(finding, &out);

    if (wants_json(finding->session.arguments)) {
        json_print(buffer_bytes(&out));
    } else {
        struct node_elements keys =
            node_elements_of(value_map_part(buffer_bytes(&out), BYTES_LITERAL("keys")));
        for (struct bytes key, text; node_element_next(&keys, &key) && value_string(key, &text);) {
            text_print(stdout, text);
            putchar('\n');
        }
    }
    buffer_done(&out);
}

/* ---- the commands ---- */

/* Namespaces are implicit, so a misspelt one looks like an empty one. */
static void namespace_warn(struct session *session)
{
    const struct pawl_list first = {.size = sizeof first, .limit = 1};
    struct pawl_answer *answer;
    size_t size;
    if (session->arguments->values[OPTION_NAMESPACE] == NULL || wants_json(session->arguments))
        return;
    if (pawl_definition_list(session->pawl, &first, &answer, NULL) == PAWL_OK) {
        const void *data = pawl_answer_msgpack(answer, &size);
        if (node_elements_of(value_map_part(bytes_of(data, size), BYTES_LITERAL("definitions")))
                .left == 0) {
            fputs("warning: namespace \"", stderr);
            text_print(stderr, bytes_string(pawl_namespace(session->pawl)));
            fputs("\" has no definitions; pawl def ls without -n lists the namespaces in use\n",
                  stderr);
        }
    }
    pawl_answer_free(answer);
}

static enum exit_code find(const struct arguments *arguments, ask_list ask,
                           void (*take)(struct finding *finding),
                           void (*print)(const struct finding *finding))
{
    struct finding finding;
    enum exit_code code = finding_open(&finding, arguments);
    if (code != EXIT_OK) {
        buffer_done(&finding.query);
        return code;
    }
    do {
        const enum pawl_error error = page_ask(&finding, ask);
        if (error != PAWL_OK)
            return finding_close(&finding, session_fail(&finding.session, error, NULL));
        take(&finding);
        if (finding.list.limit > 0)
            scan_tell(&finding);
    } while (finding.next[0] != '\0' && finding.list.limit > 0);
    print(&finding);
    if (finding.count == 0)
        namespace_warn(&finding.session);
    return finding_close(&finding, EXIT_OK);
}

enum exit_code workflow_ls(const struct arguments *arguments)
{
    return find(arguments, pawl_list, instances_take, list_print);
}

enum exit_code workflow_count(const struct arguments *arguments)
{
    return find(arguments, pawl_count, count_take, count_print);
}

enum exit_code workflow_keys(const struct arguments *arguments)
{
    return find(arguments, details_list, keys_take, keys_print);
}
