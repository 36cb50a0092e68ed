#include "programs/cli/process/pawld.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/process/fork.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/sibling.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"

enum { PAWLD_ANSWER_BYTES_MAX = 1 << 30 };

const char pawld_missing[] = "pawld was not found; install it, or add its directory to PATH";

/* ---- running it ---- */

static _Noreturn void pawld_become(char *const *words)
{
    sibling_become(words);
    _exit(PAWLD_NOT_INSTALLED);
}

static void read_all(int fd, struct buffer *out)
{
    char chunk[4096];
    ssize_t count;
    while ((count = read(fd, chunk, sizeof chunk)) > 0 || (count < 0 && errno == EINTR))
        if (count > 0)
            buffer_append(out, chunk, (size_t)count);
}

/* Its exit status; -1: it did not come to one. It does not outlive this program: who has killed a
 * command may run it again at once. */
static int run(char *const *words, struct buffer *output)
{
    int ends[2], status;
    if (pipe(ends) != 0)
        return -1;
    const pid_t child = fork_dependent();
    if (child == 0) {
        dup2(ends[1], STDOUT_FILENO);
        close(ends[0]);
        close(ends[1]);
        pawld_become(words);
    }
    close(ends[1]);
    if (child > 0)
        read_all(ends[0], output);
    close(ends[0]);
    if (child < 0 || waitpid(child, &status, 0) != child || !WIFEXITED(status))
        return -1;
    return WEXITSTATUS(status);
}

static int run_words(const struct arguments *arguments, const struct pawld_words *words,
                     struct buffer *output)
{
    enum { TEXTS_MAX = 8 };
    char texts[TEXTS_MAX][SIBLING_PATH_BYTES];
    char *all[1 + PAWLD_WORDS_MAX + TEXTS_MAX + 1] = {(char[]){"pawld"}};
    size_t count = 1;
    for (size_t i = 0; words->word[i] != NULL; i++)
        all[count++] = (char *)(uintptr_t)words->word[i];
    for (size_t i = 0; i < words->passed_count && i < TEXTS_MAX; i++) {
        const char *value = arguments->values[words->passed[i]];
        if (value == NULL)
            continue;
        const struct option_row *row = &option_rows[words->passed[i]];
        if (row->kind == KIND_FLAG)
            snprintf(texts[i], sizeof texts[i], "--%s", row->name);
        else
            snprintf(texts[i], sizeof texts[i], "--%s=%s", row->name, value);
        all[count++] = texts[i];
    }
    return run(all, output);
}

/* ---- printing what it says ---- */

static void members_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"NAME", "name"},
        {"ROLE", "role"},
        {"PEER", "peerAddress"},
        {"CLIENT", "clientAddress"},
        {0},
    };
    static const struct column backup_columns[] = {
        {"NAME", "name"},
        {"CLIENT", "clientAddress"},
        {0},
    };
    struct bytes members, member;
    if (!value_map_get(answer, BYTES_LITERAL("members"), &members))
        return;

    bool has_roles = false;
    EACH_ELEMENT (member, members)
        has_roles |= value_map_string(member, BYTES_LITERAL("role")).size > 0;
    table_print(members, has_roles ? columns : backup_columns);
}

static void answer_print(const struct arguments *arguments, struct bytes answer)
{
    static const char *const apart[] = {"members", "problems", "hasAnnex", NULL};
    struct buffer map = {0}, converted = {0};
    if (wants_json(arguments)) {
        answer_json_print(arguments, API_NodeStatus, answer);
        return;
    }
    map_without(answer, apart, &map);
    answer_map_print(API_NodeStatus, buffer_bytes(&map));
    buffer_done(&map);
    problems_print(stdout, answer);
    names_convert_values(API_NodeStatus, answer, &converted);
    members_print(buffer_bytes(&converted));
    buffer_done(&converted);
}

static void answer_print_with_next(const struct arguments *arguments, struct bytes answer,
                                   const char *next)
{
    struct buffer changed = {0};
    struct node_pair pair;

    pack_map(&changed, node_pairs_of(answer).left);
    EACH_PAIR (pair, answer) {
        pack_string(&changed, pair.key);
        if (next != NULL && bytes_equal(pair.key, BYTES_LITERAL("next")))
            pack_text(&changed, next);
        else
            pack_value(&changed, pair.value);
    }
    answer_print(arguments, buffer_bytes(&changed));
    buffer_done(&changed);
}

static enum exit_code failure_print(const struct arguments *arguments, struct bytes failure)
{
    struct bytes number;
    int64_t error = PAWL_E_INTERNAL;
    char text[sizeof((struct pawl_diag *)NULL)->text];
    const struct bytes detail = value_map_string(failure, BYTES_LITERAL("detail"));
    if (value_map_get(failure, BYTES_LITERAL("number"), &number))
        (void)value_integer(number, &error);
    snprintf(text, sizeof text, "%.*s", (int)detail.size, (const char *)detail.data);

    const char *hint = error == PAWL_E_LOCKED
                           ? "if systemd runs that node, stop its unit, as in systemctl stop pawl"
                           : NULL;
    return error_print(arguments, (enum pawl_error)error, text, hint);
}

static enum exit_code outcome_print(const struct arguments *arguments, struct bytes text,
                                    const struct pawld_words *words)
{
    struct buffer value = {0};
    struct bytes answer, failure;
    enum exit_code code = EXIT_OK;
    if (json_read(text, NULL, &value, NULL) != PAWL_OK) {
        code = error_print(arguments, PAWL_E_INTERNAL, "pawld exited without reporting a result",
                           NULL);
    } else {
        if (value_map_get(buffer_bytes(&value), BYTES_LITERAL("answer"), &answer)) {
            answer_print_with_next(arguments, answer, words->next);
            if (words->answer_out != NULL)
                pack_value(words->answer_out, answer);
        }
        if (value_map_get(buffer_bytes(&value), BYTES_LITERAL("error"), &failure))
            code = failure_print(arguments, failure);
    }
    buffer_done(&value);
    return code;
}

enum exit_code pawld_ask(const struct arguments *arguments, const struct pawld_words *words)
{
    struct buffer output = {0};
    const int status = run_words(arguments, words, &output);
    enum exit_code code;
    if (status == PAWLD_NOT_INSTALLED)
        code = error_print(arguments, PAWL_E_NOT_FOUND, pawld_missing, NULL);
    else if (status == EXIT_USAGE) /* it has said why */
        code = EXIT_USAGE;
    else
        code = outcome_print(arguments, buffer_bytes(&output), words);
    buffer_done(&output);
    return code;
}

/* Frees `output`. Returns whether it had an answer. */
static bool answer_take(struct buffer *output, struct buffer *answer_out)
{
    const struct value_limits limits = {PAWLD_ANSWER_BYTES_MAX, VALUE_DEPTH_MAX, UINT32_MAX};
    struct buffer value = {.limit = limits.bytes_max};
    struct bytes answer;
    const bool has_answer = json_read(buffer_bytes(output), &limits, &value, NULL) == PAWL_OK &&
                            value_map_get(buffer_bytes(&value), BYTES_LITERAL("answer"), &answer);

    answer_out->limit = limits.bytes_max;
    if (has_answer)
        pack_value(answer_out, answer);
    buffer_done(output);
    buffer_done(&value);
    return has_answer && !answer_out->is_failed;
}

enum pawl_error pawld_read(const char *option, const char *file, struct buffer *answer_out,
                           struct pawl_diag *diag)
{
    struct buffer output = {.limit = PAWLD_ANSWER_BYTES_MAX};
    const int status = run_words(NULL, &(struct pawld_words){.word = {option, file}}, &output);
    return answer_take(&output, answer_out) && status == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_IO, "pawld %s cannot read %s", option, file);
}

/* ---- feeding it ---- */

void pawld_feed_open(struct pawld_feed *feed, const char *option)
{
    int ends[2];
    *feed = (struct pawld_feed){-1, -1, memfd_create("answer", MFD_CLOEXEC)};
    if (feed->output_fd < 0 || pipe2(ends, O_CLOEXEC) != 0)
        return;

    feed->child = fork_dependent();
    if (feed->child == 0) {
        char *words[] = {(char[]){"pawld"}, (char *)(uintptr_t)option, (char[]){"-"}, NULL};
        dup2(ends[0], STDIN_FILENO);
        dup2(feed->output_fd, STDOUT_FILENO);
        pawld_become(words);
    }
    close(ends[0]);
    feed->input_fd = ends[1];
}

void pawld_feed_write(struct pawld_feed *feed, struct bytes data)
{
    for (size_t done = 0; done < data.size;) {
        const ssize_t count =
            TEMP_FAILURE_RETRY(write(feed->input_fd, data.data + done, data.size - done));
        if (count < 0)
            return;
        done += (size_t)count;
    }
}

enum pawl_error pawld_feed_close(struct pawld_feed *feed, struct buffer *answer_out,
                                 struct pawl_diag *diag)
{
    struct buffer output = {.limit = PAWLD_ANSWER_BYTES_MAX};
    int status = -1;
    if (feed->input_fd >= 0)
        close(feed->input_fd);
    if (feed->child > 0 && waitpid(feed->child, &status, 0) == feed->child &&
        lseek(feed->output_fd, 0, SEEK_SET) == 0)
        read_all(feed->output_fd, &output);
    if (feed->output_fd >= 0)
        close(feed->output_fd);

    return answer_take(&output, answer_out) && status == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_IO, "pawld cannot read the stream");
}
