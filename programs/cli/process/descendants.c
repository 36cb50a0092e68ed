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

enum { GENERATIONS_MAX = 256 };

pid_t process_parent(pid_t pid)
{
    char path[32], text[256] = "";
    snprintf(path, sizeof path, "/proc/%d/stat", (int)pid);
    const int fd = file_open_regular(path, &(uint64_t){0}, NULL);
    if (fd < 0)
        return 0;
    const ssize_t size = read(fd, text, sizeof text - 1);
    close(fd);

    /* The text is "PID (NAME) STATE PARENT ...", and NAME can contain any character. */
    const char *name_end = size > 0 ? strrchr(text, ')') : NULL;
    return name_end != NULL ? (pid_t)strtol(name_end + strlen(") S"), NULL, 10) : 0;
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
