/* Passes large values through libpawl, for test_large_transfers.py. It works in the namespace shop.
 *
 *   run DEFINITION ID FILE  starts a workflow with the JSON in FILE, and writes the result there
 *   threads, inline         serves `swap` until SIGTERM: it logs "started" with the attempt, and
 *                           returns the JSON of its input with the letters a and b swapped
 */
#include <pawl_client.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct pawl_diag diag;

static void require(enum pawl_error error)
{
    if (error == PAWL_OK)
        return;
    fprintf(stderr, "%s: %s\n", pawl_error_name(error), diag.text);
    exit(1);
}

static void workflow_run(struct pawl *pawl, const char *definition, const char *id,
                         const char *path)
{
    char *input = NULL;
    FILE *file = fopen(path, "r");
    if (file == NULL || getline(&input, &(size_t){0}, file) < 0)
        abort();
    fclose(file);

    const struct pawl_start start = {
        .size = sizeof start, .definition = definition, .workflow_id = id, .input_json = input};
    require(pawl_start(pawl, &start, NULL, &diag));
    free(input);

    struct pawl_answer *result = NULL;
    const struct pawl_target target = {.size = sizeof target, .workflow_id = id};
    require(pawl_result(pawl, &target, &result, &diag));
    file = fopen(path, "w");
    if (file == NULL || fputs(pawl_answer_json(result), file) < 0 || fclose(file) != 0)
        abort();
    pawl_answer_free(result);
}

static enum pawl_task_state swap(struct pawl_task *task, void *user)
{
    (void)user;
    fprintf(stderr, "started %u\n", pawl_task_attempt(task));

    char *json = strdup(pawl_task_input_json(task));
    for (char *at = json; *at != '\0'; at++)
        *at = *at == 'a' ? 'b' : *at == 'b' ? 'a' : *at;
    pawl_put_json(pawl_task_output(task), NULL, json);
    free(json);
    (void)pawl_task_complete(task, NULL);
    return PAWL_TASK_DONE;
}

static void serve(struct pawl *pawl, bool is_inline)
{
    sigset_t stop;
    sigemptyset(&stop);
    sigaddset(&stop, SIGTERM);
    sigprocmask(SIG_BLOCK, &stop, NULL);

    struct pawl_worker *worker = NULL;
    const struct pawl_worker_options options = {.size = sizeof options, .is_inline = is_inline};
    require(pawl_worker_new(pawl, &options, &worker, &diag));
    require(pawl_worker_handle(worker, "swap", swap, NULL, &diag));
    require(pawl_worker_start(worker, &diag));

    sigwait(&stop, &(int){0});
    require(pawl_worker_stop(worker, 20000));
    pawl_worker_free(worker);
}

int main(int count, char **words)
{
    struct pawl *pawl = NULL;
    const struct pawl_options options = {.size = sizeof options, .namespace_name = "shop"};
    require(pawl_open(&options, &pawl, &diag));

    if (count == 5)
        workflow_run(pawl, words[2], words[3], words[4]);
    else
        serve(pawl, count == 2 && strcmp(words[1], "inline") == 0);
    pawl_close(pawl);
    return 0;
}
