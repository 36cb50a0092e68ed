#include "programs/cli/definition/local_reader.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/common/draft/file_draft.h"
#include "runtime/file.h"

static const char *path_of(const char *data, const char *suffix, char path_out[PATH_MAX])
{
    snprintf(path_out, PATH_MAX, "%s/parts/stats.%s", data, suffix);
    return path_out;
}

static bool text_publish(const char *path, const char *text)
{
    struct file_draft draft;
    if (!file_draft_open(&draft, path, 0600, false))
        return false;

    const bool is_done = dprintf(draft.fd, "%s", text) > 0 && file_draft_publish(&draft, path);
    const int failure = errno;
    file_draft_close(&draft);
    errno = failure;
    return is_done;
}

bool local_reader_publish(const char *data, const char *address, const char *key)
{
    char path[PATH_MAX];
    return text_publish(path_of(data, "key", path), key) &&
           text_publish(path_of(data, "address", path), address);
}

void local_reader_withdraw(const char *data)
{
    char path[PATH_MAX];
    (void)unlink(path_of(data, "address", path));
    (void)unlink(path_of(data, "key", path));
}

enum pawl_error local_reader_find(const char *socket, struct local_reader *reader_out,
                                  struct pawl_diag *diag)
{
    char resolved[PATH_MAX], path[PATH_MAX];
    struct buffer address = {0};
    struct pawl_diag reason = {0};
    if (realpath(socket, resolved) == NULL) /* a context is a link to the socket */
        return diag_fail(diag, PAWL_E_INVALID, "cannot find %s: %s", socket, strerror(errno));

    const char *data = dirname(resolved);
    const enum pawl_error error = file_read_regular(
        path_of(data, "address", path), "address of the statistics reader", &address, &reason);
    if (error == PAWL_OK)
        snprintf(reader_out->address, sizeof reader_out->address, "%.*s", (int)address.size,
                 (const char *)address.data);
    buffer_done(&address);
    if (error != PAWL_OK)
        return diag_fail(
            diag, error,
            "%s; enable 'stats' in pawl.yaml, or pass --stats-key FILE for a separate reader",
            reason.text);

    (void)path_of(data, "key", reader_out->key_path);
    return PAWL_OK;
}
