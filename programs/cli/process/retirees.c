#include "programs/cli/process/retirees.h"

#include <assert.h>
#include <stdio.h>

#include "programs/common/exec/serving.h"

bool retirees_add(struct retirees *retirees, const char *name, const char *credential,
                  struct child *child)
{
    assert(child->pid != 0 && child->kill_ms == 0);
    if (retirees->count == RETIREES_MAX)
        return false;

    struct retiree *retiree = &retirees->at[retirees->count++];
    snprintf(retiree->name, sizeof retiree->name, "%s", name);
    snprintf(retiree->credential, sizeof retiree->credential, "%s", credential);
    retiree->child = *child;
    *child = (struct child){0};

    (void)kill(retiree->child.pid, SERVING_RETIRE_SIGNAL);
    return true;
}

bool retirees_reap(struct retirees *retirees)
{
    const size_t count = retirees->count;
    for (size_t i = count; i-- > 0;) {
        struct child *child = &retirees->at[i].child;
        if (!child_has_background_work(child))
            (void)child_has_exited(child);
        if (child->pid == 0)
            retirees->at[i] = retirees->at[--retirees->count];
    }
    return retirees->count < count;
}

void retirees_stop_revoked(struct retirees *retirees, const struct texts *credentials,
                           uint64_t grace_ms)
{
    for (size_t i = 0; i < retirees->count; i++)
        if (!texts_contain(credentials, retirees->at[i].credential))
            child_stop(&retirees->at[i].child, grace_ms);
}

bool retirees_have_part(const struct retirees *retirees, const char *name)
{
    for (size_t i = 0; i < retirees->count; i++)
        if (strcmp(retirees->at[i].name, name) == 0)
            return true;
    return false;
}

bool retirees_have_credential(const struct retirees *retirees, const char *credential)
{
    for (size_t i = 0; i < retirees->count; i++)
        if (strcmp(retirees->at[i].credential, credential) == 0)
            return true;
    return false;
}
