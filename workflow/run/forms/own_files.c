#include "workflow/run/forms/own_files.h"

#include "proto/text/file_id.h"
#include "workflow/run/decision/decision.h"

enum { FILES_MAX = 100 }; /* each may cost a search of what is shown */

enum pawl_error wf_own_files_check(struct decide *decide, struct bytes space, struct bytes data,
                                   struct bytes shown, const char *outcome)
{
    const struct credential_row *by = decide->context->by;
    struct pawl_diag *diag = &decide->decision->diag;
    if (by == NULL || rights_allow(&by->rights, VERB_READ, space, bytes_of(NULL, 0)))
        return PAWL_OK;

    unsigned count = 0;
    for (struct bytes path, folder, id; file_path_next(&data, &path);) {
        if (++count > FILES_MAX)
            return diag_fail(diag, PAWL_E_LIMIT, "a form takes at most %d files; %s", FILES_MAX,
                             outcome);

        const bool is_own = file_path_split(path, &folder, &id) && file_id_fits_owner(id, by->name);
        if (!is_own && !file_path_is_in(shown, path))
            return diag_fail(diag, PAWL_E_INVALID,
                             "the file %.*s was not uploaded by \"%.*s\"; %s; upload the file "
                             "yourself",
                             (int)path.size, (const char *)path.data, (int)by->name.size,
                             (const char *)by->name.data, outcome);
    }
    return PAWL_OK;
}
