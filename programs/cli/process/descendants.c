#include "programs/cli/process/descendants.h"

#include <assert.h>
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "runtime/file.h"

enum { GENERATIONS_MAX = 256, STAT_BYTES = 512 };

/* Fields of /proc/PID/stat, counted from the first one after the name. */
enum stat_field { STAT_STATE = 0, STAT_PARENT = 1, STAT_THREADS = 17 };

/* Returns the text from that field on, which is empty for a process that has gone. */
static const char *stat_read(pid_t pid, enum stat_field field, char text[STAT_BYTES])
{
    char path[32];
    snprintf(path, sizeof path, "/proc/%d/stat", (int)pid);
    const int fd = file_open_regular(path, &(uint64_t){0}, NULL);
    if (fd < 0)
        return "";
    const ssize_t size = read(fd, text, STAT_BYTES - 1);
    close(fd);
    text[size > 0 ? size : 0] = '\0';

    /* The text is "PID (NAME) STATE PARENT ...", and NAME can contain any character. */
    const char *before = strrchr(text, ')');
    for (unsigned i = 0; i <= field && before != NULL; i++)
        before = strchr(before + 1, ' ');
    return before != NULL ? before + 1 : "";
}

pid_t process_parent(pid_t pid)
{
    char text[STAT_BYTES];
    return (pid_t)strtol(stat_read(pid, STAT_PARENT, text), NULL, 10);
}

bool process_is_zombie(pid_t pid)
{
    /* The state is that of the main thread, which can exit before the others. */
    char text[STAT_BYTES];
    return stat_read(pid, STAT_STATE, text)[0] == 'Z' &&
           strtol(stat_read(pid, STAT_THREADS, text), NULL, 10) == 1;
}

bool descendants_contain(pid_t ancestor, pid_t pid)
{
    assert(ancestor > 1);

    for (int generation = 0; pid > 1 && generation < GENERATIONS_MAX; generation++) {
        pid = process_parent(pid);
        if (pid == ancestor)
            return true;
    }
    return false;
}

bool descendant_signal(pid_t ancestor, pid_t pid, int number)
{
    char path[32];
    snprintf(path, sizeof path, "/proc/%d", (int)pid);
    const int process = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (process < 0)
        return false;

    const bool is_sent = descendants_contain(ancestor, pid) &&
                         syscall(SYS_pidfd_send_signal, process, number, NULL, 0) == 0;
    close(process);
    return is_sent;
}

void descendants_signal(pid_t ancestor, int number)
{
    DIR *processes = opendir("/proc");
    if (processes == NULL)
        return;

    for (const struct dirent *entry; (entry = readdir(processes)) != NULL;) {
        const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
        if (pid > 1)
            (void)descendant_signal(ancestor, pid, number);
    }
    closedir(processes);
}
