/* pawl backup restore and pawl offline recover: leave the node that pawl serve expects. */
#include <errno.h>
#include <fts.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/admin/commands.h"
#include "programs/cli/lifecycle/self.h"
#include "programs/cli/serve/commands.h"
#include "programs/cli/serve/secret.h"
#include "programs/common/shell/print.h"

static enum pawl_error options_fill(struct arguments *arguments, struct config *config,
                                    struct pawl_diag *diag)
{
    const char **values = arguments->values;
    const struct config_node *self;
    if (values[OPTION_PEER] != NULL || values[OPTION_CLIENT] != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "pass either --config, or --peer and --client");
    TRY(config_load(config, values[OPTION_CONFIG], false, diag));
    TRY(config_report(config, false, diag));
    TRY(self_select(config, values[OPTION_NAME], &self, diag));

    values[OPTION_NAME] = self->name;
    values[OPTION_PEER] = config_address(config, self->host, PORT_PEER);
    values[OPTION_CLIENT] = config_address(config, self->host, PORT_CLIENT);
    return PAWL_OK;
}

/* The service does not run as root, and could not read what root has written. */
static enum pawl_error owner_spread(char *data, struct pawl_diag *diag)
{
    struct stat top;
    if (geteuid() != 0 || stat(data, &top) != 0 || top.st_uid == 0)
        return PAWL_OK;
    FTS *tree = fts_open((char *[]){data, NULL}, FTS_PHYSICAL | FTS_COMFOLLOW, NULL);
    if (tree == NULL)
        return PAWL_E_NO_MEMORY;

    enum pawl_error error = PAWL_OK;
    for (const FTSENT *entry; (entry = fts_read(tree)) != NULL;)
        if (entry->fts_level > 0 && entry->fts_info != FTS_DP &&
            lchown(entry->fts_accpath, top.st_uid, top.st_gid) != 0)
            error = diag_fail(diag, PAWL_E_IO,
                              "the new node is complete, but %s did not get the owner of %s: %s",
                              entry->fts_path, data, strerror(errno));
    (void)fts_close(tree);
    return error;
}

enum exit_code restore_run(const struct arguments *given)
{
    struct arguments arguments = *given;
    struct config config = {0};
    struct pawl_diag diag = {0};
    bool has_node = false;
    if (given->values[OPTION_CONFIG] == NULL)
        return backup_restore(given, &has_node);

    enum pawl_error error = options_fill(&arguments, &config, &diag);
    const enum exit_code code =
        error == PAWL_OK ? backup_restore(&arguments, &has_node) : EXIT_USAGE;
    if (has_node)
        error = secret_restore_own(&config, given->values[OPTION_DATA], &diag);
    if (has_node && error == PAWL_OK)
        error = owner_spread(texts_format(&config.arena, "%s", given->values[OPTION_DATA]), &diag);
    arena_done(&config.arena);
    if (error == PAWL_OK)
        return code;

    const enum exit_code failed = error_print(given, error, diag.text, NULL);
    return error == PAWL_E_INVALID ? EXIT_USAGE : failed;
}

enum exit_code recover_run(const struct arguments *arguments)
{
    struct arena arena = {0};
    struct pawl_diag diag = {0};
    const enum exit_code code = offline_recover(arguments);
    if (code != EXIT_OK || arguments->values[OPTION_REHEARSAL] != NULL)
        return code;

    const enum pawl_error error =
        owner_spread(texts_format(&arena, "%s", arguments->values[OPTION_DATA]), &diag);
    arena_done(&arena);
    return error == PAWL_OK ? code : error_print(arguments, error, diag.text, NULL);
}
