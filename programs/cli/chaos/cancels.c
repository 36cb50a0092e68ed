#include "programs/cli/chaos/cancels.h"

#include "programs/cli/process/thread.h"

/* Returns false if the run has no parent, or that cannot be read. */
static bool parent_find(struct pawl *pawl, struct id128 run, struct id128 *parent_out)
{
    char id[37];
    id128_format(run, id);
    const struct pawl_target target = {.size = sizeof target, .run = id};
    struct pawl_answer *answer = NULL;
    if (pawl_show(pawl, &target, &answer, NULL) != PAWL_OK)
        return false;

    const char *parent = pawl_answer_text(answer, "parent");
    const bool is_found = parent != NULL && id128_parse(bytes_string(parent), parent_out);
    pawl_answer_free(answer);
    return is_found;
}

/* A customer cancels a whole order, and not one of its child workflows. */
static bool root_cancel(const struct cancels *cancels, struct id128 run)
{
    do
        injector_mark_cancelled(cancels->injector, run);
    while (parent_find(cancels->pawl, run, &run));

    char id[37];
    id128_format(run, id);
    const struct pawl_control cancel = {.size = sizeof cancel,
                                        .act = PAWL_ACT_CANCEL,
                                        .run = id,
                                        .reason = "a fault of a chaos test"};
    return pawl_control(cancels->pawl, &cancel, NULL, NULL) == PAWL_OK;
}

static void *cancels_run(void *self)
{
    const struct cancels *cancels = self;
    for (;;) {
        const struct id128 run = injector_await_cancel(cancels->injector);
        injector_finish_cancel(cancels->injector, root_cancel(cancels, run));
    }
    return NULL;
}

enum pawl_error cancels_start(struct cancels *cancels, struct pawl_diag *diag)
{
    if (thread_start_detached(cancels_run, cancels) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    return PAWL_OK;
}
