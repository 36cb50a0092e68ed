#include "programs/connect/sql.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/common/monitor/shared_status.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/sibling.h"

static const enum option forwarded[] = {OPTION_CONTEXT,    OPTION_CONNECTION,  OPTION_NODES,
                                        OPTION_NAMESPACE,  OPTION_OUTPUT,      OPTION_TIMEOUT,
                                        OPTION_RESOURCES,  OPTION_CONCURRENCY, OPTION_GRACE,
                                        OPTION_LOG_FORMAT, OPTION_LISTEN};
enum {
    FORWARDED = sizeof forwarded / sizeof forwarded[0],
    WORDS_MAX = 4 + 2 * FORWARDED + RESOURCES_MAX,
    CHILDREN = 2
};

static bool is_sql(const char *type)
{
    return strncmp(type, "sql.", 4) == 0;
}

static bool has_section(const struct resources *resources)
{
    const struct bytes section = value_member(resources->document.root, "sql");
    return section.size > 0 && !bytes_equal(section, value_empty_map);
}

bool sql_has_type(const struct resources *resources, const char *type)
{
    return is_sql(type) && has_section(resources);
}

bool sql_is_selected(const struct arguments *arguments, const struct resources *resources)
{
    bool has_selection = false, is_listed = false;
    for (size_t i = 0; i < arguments->word_count; i++) {
        has_selection |= strchr(arguments->words[i], '.') != NULL;
        is_listed |= is_sql(arguments->words[i]);
    }
    return has_section(resources) && (is_listed || !has_selection);
}

static enum exit_code sql_become(const struct arguments *arguments)
{
    struct arena arena = {0};
    char *words[WORDS_MAX] = {(char[]){"pawl-sql"}, (char[]){"sql"}, (char[]){"serve"}};
    size_t count = 3;
    for (size_t i = 0; i < FORWARDED; i++) {
        char flag[32];
        if (arguments->values[forwarded[i]] == NULL)
            continue;
        snprintf(flag, sizeof flag, "--%s", option_rows[forwarded[i]].name);
        words[count++] = arena_string(&arena, bytes_string(flag));
        words[count++] = arena_string(&arena, bytes_string(arguments->values[forwarded[i]]));
    }
    for (size_t i = 0; i < arguments->word_count && count + 1 < WORDS_MAX; i++)
        if (is_sql(arguments->words[i]))
            words[count++] = arguments->words[i];
    if (arguments->values[OPTION_CHECK] != NULL)
        (void)setenv("PAWL_SQL_CHECK", "true", 1);
    (void)unsetenv("PAWL_SQL_TYPES");
    (void)setenv("PAWL_SQL_LISTEN", "none", 0);
    shared_status_export();
    sibling_become(words);
    arena_done(&arena);
    return error_print(arguments, PAWL_E_NOT_FOUND,
                       "the 'sql' resources need pawl-sql, which was not found; install it, or add "
                       "its directory to PATH",
                       NULL);
}

static void children_signal(const pid_t *children, int number)
{
    for (size_t i = 0; i < CHILDREN; i++)
        if (children[i] > 0)
            kill(children[i], number);
}

static _Noreturn void supervise(pid_t *children, const sigset_t *awaited)
{
    bool is_stopping = false;
    int code = 0;
    while (children[0] > 0 || children[1] > 0) {
        siginfo_t info;
        const int number = sigwaitinfo(awaited, &info);
        /* The children get Ctrl-C from the terminal too; a second signal would end their steps. */
        if (number > 0 && number != SIGCHLD && !(number == SIGINT && info.si_code == SI_KERNEL))
            children_signal(children, number);
        is_stopping |= number > 0 && number != SIGCHLD;
        int status;
        for (pid_t exited; (exited = waitpid(-1, &status, WNOHANG)) > 0; is_stopping = true) {
            children[exited == children[1]] = 0;
            /* A child that is still starting dies of the signal that stops it. */
            if (code == 0 &&
                (WIFEXITED(status) || !is_stopping || !sigismember(awaited, WTERMSIG(status))))
                code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
            if (!is_stopping)
                children_signal(children, SIGTERM);
        }
    }
    _exit(code);
}

enum exit_code sql_start(const struct arguments *arguments, const struct resources *resources,
                         bool has_other_work)
{
    if (!sql_is_selected(arguments, resources))
        return EXIT_OK;
    if (!has_other_work)
        return sql_become(arguments);
    if (arguments->values[OPTION_LISTEN] != NULL && !shared_status_create("pawl-sql is starting"))
        return error_print(arguments, PAWL_E_IO, "cannot create a file in memory", NULL);
    const pid_t parent = getpid();
    pid_t children[CHILDREN];
    sigset_t awaited, before;
    sigemptyset(&awaited);
    sigaddset(&awaited, SIGCHLD);
    sigaddset(&awaited, SIGHUP);
    sigaddset(&awaited, SIGINT);
    sigaddset(&awaited, SIGTERM);
    sigprocmask(SIG_BLOCK, &awaited, &before);
    (void)signal(SIGCHLD, SIG_DFL);
    for (size_t i = 0; i < CHILDREN; i++) {
        if ((children[i] = fork()) < 0)
            return error_print(arguments, PAWL_E_NO_MEMORY, "cannot create a process", NULL);
        if (children[i] > 0)
            continue;
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent)
            _exit(EXIT_FAILED);
        sigprocmask(SIG_SETMASK, &before, NULL);
        if (i > 0)
            return EXIT_OK;
        struct arguments unlistening = *arguments; /* the address is for the other child */
        unlistening.values[OPTION_LISTEN] = NULL;
        _exit(sql_become(&unlistening));
    }
    supervise(children, &awaited);
}
