/* pawl wf start --from: starts a workflow for each line of a file.
 *
 * A workflow's ID follows from the content of its line, and is never reused. The command can
 * therefore be repeated without any local state, also after lines were added, moved or corrected.
 */
#include <semaphore.h>
#include <sodium.h>
#include <stdlib.h>

#include "client/lib/answer.h"
#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/json_given.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/text_file.h"
#include "proto/base/array.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"
#include "proto/value/counted.h"
#include "runtime/clock.h"

enum {
    FILE_BYTES_MAX = 1 << 30,
    PREFIX_BYTES_MAX = WORKFLOW_ID_BYTES_MAX - 38, /* a suffix follows it */
    HASH_BYTES = 12,
    ROUND_STARTS_MAX = 256,
    ROUND_BYTES_MAX = 4 << 20,
    QUOTA_PAUSE_MS = 250,
    PROGRESS_MS = 1000,
};

struct line {
    struct bytes text;
    uint8_t hash[HASH_BYTES];
    uint32_t number;
    uint32_t copy; /* the number of equal lines before it */
};

/* A start in progress. The handle's thread sets the members from `error` on. */
struct pending {
    const struct line *line;
    sem_t *answered;
    char id[WORKFLOW_ID_BYTES_MAX + 1];
    enum pawl_error error;
    bool has_faulted, exceeds_rate;
    char run[37];
    struct pawl_answer *rejection; /* kept for its reason; NULL if it is not reported */
    struct pawl_diag diag;
};

struct job {
    struct session session;
    const struct pawl_start *common;
    const char *file, *prefix;
    struct line *lines;
    size_t line_count, line_capacity;
    size_t started_count, existing_count, faulted_count;
    enum pawl_error error; /* the first one; session.diag describes it */
    bool is_outcome_unknown;
    sem_t answered;
    struct pending round[ROUND_STARTS_MAX];
};

static int number_order(const void *a, const void *b)
{
    const struct line *x = a, *y = b;
    return (x->number > y->number) - (x->number < y->number);
}

static int hash_order(const void *a, const void *b)
{
    const struct line *x = a, *y = b;
    const int order = memcmp(x->hash, y->hash, HASH_BYTES);
    return order != 0 ? order : number_order(a, b);
}

static void copies_count(struct line *lines, size_t count)
{
    if (count == 0)
        return;
    qsort(lines, count, sizeof *lines, hash_order);
    for (size_t i = 1; i < count; i++)
        if (memcmp(lines[i].hash, lines[i - 1].hash, HASH_BYTES) == 0)
            lines[i].copy = lines[i - 1].copy + 1;
    qsort(lines, count, sizeof *lines, number_order);
}

static enum pawl_error line_hash(struct line *line, const char *definition, struct pawl_diag *diag)
{
    struct buffer value = {0}, content = {.limit = LARGE_BUFFER_BYTES_MAX};
    uint8_t hash[crypto_generichash_BYTES];
    enum pawl_error error = json_value_read("this line", line->text, true, &value, diag);
    if (error == PAWL_OK) {
        buffer_append(&content, definition, strlen(definition) + 1);
        json_write(buffer_bytes(&value), JSON_COMPACT, &content);
        (void)crypto_generichash(hash, sizeof hash, content.data, content.size, NULL, 0);
        memcpy(line->hash, hash, HASH_BYTES);
        error = content.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    }
    buffer_done(&value);
    buffer_done(&content);
    return error;
}

static enum pawl_error lines_read(struct job *job, const char *text, struct pawl_diag *diag)
{
    for (uint32_t number = 1; *text != '\0'; number++) {
        struct line line = {.text = bytes_of(text, strcspn(text, "\n")), .number = number};
        const bool is_blank = strspn(text, " \t\r") == line.text.size;
        text += line.text.size + (text[line.text.size] == '\n');
        if (is_blank)
            continue;
        const enum pawl_error error = line_hash(&line, job->common->definition, diag);
        if (error != PAWL_OK) {
            diag->line = (int)number;
            return error;
        }
        if (!ARRAY_RESERVE(&job->lines, &job->line_capacity, job->line_count + 1))
            return PAWL_E_NO_MEMORY;
        job->lines[job->line_count++] = line;
    }
    copies_count(job->lines, job->line_count);
    return PAWL_OK;
}

static void start_answered(struct pawl_answer *answer, void *user)
{
    struct pending *pending = user;
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    const struct bytes value = bytes_of(data, size);
    const char *run = pawl_answer_text(answer, "run");
    struct bytes fault;
    pending->error = pawl_answer_error(answer);
    pending->has_faulted =
        pending->error == PAWL_OK && value_map_get(value, BYTES_LITERAL("fault"), &fault);
    pending->exceeds_rate =
        pending->error == PAWL_E_QUOTA && pawl_answer_text(answer, "until") != NULL;
    snprintf(pending->run, sizeof pending->run, "%s", run != NULL ? run : "");
    if (pending->error != PAWL_OK)
        (void)diag_fail(&pending->diag, pending->error, "%s", pawl_answer_detail(answer));
    if (pending->error != PAWL_OK && pending->error != PAWL_E_EXISTS && !pending->exceeds_rate)
        pending->rejection = answer_keep(answer);
    (void)sem_post(pending->answered);
}

static void start_send(struct job *job, struct pending *pending)
{
    const struct line *line = pending->line;
    struct pawl_start start = *job->common;
    struct buffer input = {0};
    char hash[2 * HASH_BYTES + 1], suffix[12] = "";
    *pending = (struct pending){.line = line, .answered = &job->answered};
    if (line->copy > 0)
        snprintf(suffix, sizeof suffix, "-%u", line->copy + 1);
    snprintf(pending->id, sizeof pending->id, "%s-%s%s", job->prefix,
             sodium_bin2hex(hash, sizeof hash, line->hash, HASH_BYTES), suffix);
    enum pawl_error error =
        json_read_large(line->text, &value_limits_large, false, &input, &pending->diag);
    struct pawl_diag diag = pending->diag;
    start.workflow_id = pending->id;
    start.on_reuse = PAWL_REUSE_REJECT;
    start.input_msgpack = input.data;
    start.input_msgpack_bytes = input.size;
    if (error == PAWL_OK)
        error = pawl_start_async(job->session.pawl, &start, start_answered, pending, &diag);
    if (error != PAWL_OK) {
        pending->error = error;
        pending->diag = diag;
        (void)sem_post(&job->answered);
    }
    buffer_done(&input);
}

static void result_print(const struct job *job, const struct pending *pending)
{
    const bool is_new = pending->error == PAWL_OK;
    const char *result = pending->has_faulted ? "faulted" : is_new ? "started" : "existing";
    if (!wants_json(job->session.arguments)) {
        printf("line %u: %s ", pending->line->number, result);
        text_print(stdout, bytes_string(pending->id));
        putchar('\n');
        return;
    }
    struct buffer value = {0};
    const struct counted map = counted_map(&value);
    pack_pair_unsigned(&value, "line", pending->line->number);
    pack_pair_string(&value, "result", bytes_string(result));
    pack_pair_string(&value, "workflowId", bytes_string(pending->id));
    if (is_new)
        pack_pair_string(&value, "run", bytes_string(pending->run));
    counted_close(map);

    if (!value.is_failed)
        json_print(buffer_bytes(&value));
    buffer_done(&value);
}

static void result_record(struct job *job, const struct pending *pending)
{
    if (pending->error == PAWL_OK || pending->error == PAWL_E_EXISTS) {
        job->started_count += pending->error == PAWL_OK;
        job->existing_count += pending->error != PAWL_OK;
        job->faulted_count += pending->has_faulted;
        result_print(job, pending);
        return;
    }
    job->is_outcome_unknown |= pawl_error_outcome(pending->error) == PAWL_OUTCOME_UNKNOWN;
    if (job->error != PAWL_OK) {
        pawl_answer_free(pending->rejection);
        return;
    }
    session_answer_take(&job->session, pending->rejection);
    job->error = diag_fail(&job->session.diag, pending->error, "%s:%u: %s", job->file,
                           pending->line->number, pending->diag.text);
}

/* Returns how many starts the rate quota has deferred. They move to the front of the round. */
static size_t round_run(struct job *job, size_t count)
{
    size_t deferred_count = 0;
    for (size_t i = 0; i < count; i++)
        start_send(job, &job->round[i]);
    for (size_t answered_count = 0; answered_count < count;)
        answered_count += sem_wait(&job->answered) == 0;
    for (size_t i = 0; i < count; i++)
        if (job->round[i].exceeds_rate)
            job->round[deferred_count++].line = job->round[i].line;
        else
            result_record(job, &job->round[i]);
    (void)fflush(stdout);
    return deferred_count;
}

static void progress_print(const struct job *job, const char *note)
{
    if (!wants_json(job->session.arguments))
        fprintf(stderr, "%zu of %zu lines: %zu started, %zu existing%s\n",
                job->started_count + job->existing_count, job->line_count, job->started_count,
                job->existing_count, note);
}

static enum exit_code job_run(struct job *job)
{
    uint64_t printed_ms = clock_monotonic_ms();
    for (size_t next = 0, count = 0;
         job->error == PAWL_OK && (next < job->line_count || count > 0);) {
        if (count > 0)
            pause_ms(QUOTA_PAUSE_MS);
        else
            for (size_t bytes = 0;
                 count < ROUND_STARTS_MAX && bytes < ROUND_BYTES_MAX && next < job->line_count;
                 next++) {
                job->round[count++].line = &job->lines[next];
                bytes += job->lines[next].text.size;
            }
        count = round_run(job, count);
        if (clock_monotonic_ms() >= printed_ms + PROGRESS_MS) {
            progress_print(job, count > 0 ? "; waiting for the quota of starts" : "");
            printed_ms = clock_monotonic_ms();
        }
    }
    progress_print(job, "");
    const char *hint =
        "correct the cause and repeat the command; it skips the lines that have a workflow";
    if (job->error == PAWL_OK && job->faulted_count > 0) {
        job->error =
            diag_fail(&job->session.diag, PAWL_E_WORKFLOW_FAILED,
                      "%zu of the started workflows failed immediately", job->faulted_count);
        hint = "pawl wf show prints the error of a workflow that is listed as faulted";
    }
    if (job->error == PAWL_OK)
        return EXIT_OK;
    const char *outcome = job->is_outcome_unknown  ? "unknown"
                          : job->started_count > 0 ? "accepted"
                                                   : "none";
    return error_print_outcome(job->session.arguments, job->error,
                               session_reason(&job->session, job->error), job->session.diag.text,
                               hint, outcome);
}

static enum pawl_error job_read(struct job *job, const struct arguments *arguments,
                                struct buffer *text, struct pawl_diag *diag)
{
    static const enum option excluded[] = {OPTION_INPUT, OPTION_WAIT, OPTION_REQUEST,
                                           OPTION_ON_CONFLICT, OPTION_ON_REUSE};
    for (size_t i = 0; i < sizeof excluded / sizeof *excluded; i++)
        if (arguments->values[excluded[i]] != NULL)
            return diag_fail(diag, PAWL_E_INVALID, "--%s cannot be used with --from",
                             option_rows[excluded[i]].name);
    if (strlen(job->prefix) > PREFIX_BYTES_MAX)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the prefix of the workflow IDs exceeds %d bytes; pass a shorter --id",
                         PREFIX_BYTES_MAX);
    TRY(text_read(arguments->values[OPTION_FROM], FILE_BYTES_MAX, text, diag));
    return lines_read(job, (const char *)text->data, diag);
}

enum exit_code workflow_start_file(const struct arguments *arguments,
                                   const struct pawl_start *common)
{
    struct job *job = calloc(1, sizeof *job);
    struct buffer text = {0};
    struct pawl_diag diag = {0};
    if (job == NULL)
        return error_print(arguments, PAWL_E_NO_MEMORY, NULL, NULL);
    job->common = common;
    job->file = path_name(arguments->values[OPTION_FROM]);
    job->prefix = common->workflow_id != NULL ? common->workflow_id : common->definition;
    const enum pawl_error error = job_read(job, arguments, &text, &diag);
    diag_locate(job->file, &diag);
    enum exit_code code = error == PAWL_OK ? session_open(&job->session, arguments) : EXIT_USAGE;
    if (error != PAWL_OK)
        (void)error_print_outcome(
            arguments, error, NO_REASON, diag.text,
            "nothing was started; --from takes a file with one JSON input on each line", "none");
    if (code == EXIT_OK) {
        (void)sem_init(&job->answered, 0, 0);
        code = job_run(job);
        session_close(&job->session);
        (void)sem_destroy(&job->answered);
    }
    buffer_done(&text);
    free(job->lines);
    free(job);
    return code;
}
