#include "programs/cli/files/packing.h"

#include <stdio.h>
#include <unistd.h>

#include "client/lib/receipts.h"
#include "programs/cli/files/mirror.h"
#include "programs/cli/files/pass.h"
#include "programs/cli/files/references.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/resources/document.h"
#include "proto/files/files_credential.h"
#include "proto/messages/peer_messages.h"

enum { PAGE_CREDENTIALS = 1000, CURSOR_BYTES = 256 };

static bool is_directory(const struct packing *packing)
{
    return packing->store == STORE_LAZY || packing->store == STORE_MOUNTED;
}

void packing_init(struct packing *packing, const struct session *session, bool is_stream)
{
    struct arena arena = {0};
    const enum local_kind store =
        local_store_of(local_files_find(session->arguments, &arena), &arena).kind;
    arena_done(&arena);

    *packing =
        (struct packing){.session = session,
                         .store = store,
                         .is_omitting = store == STORE_BUCKET ||
                                        session->arguments->values[OPTION_WITHOUT_FILES] != NULL};
    packing->is_feeding =
        is_stream && !packing->is_omitting && (is_directory(packing) || store == STORE_UNKNOWN);
    if (packing->is_feeding)
        pawld_feed_open(&packing->feed, "--mentions");
}

void packing_see(struct packing *packing, struct bytes piece)
{
    if (packing->is_feeding)
        pawld_feed_write(&packing->feed, piece);
}

/* Returns false if the references are unknown. */
static bool feed_close(struct packing *packing, struct buffer *mentions_out)
{
    const bool was_feeding = packing->is_feeding;
    packing->is_feeding = false;
    return !was_feeding || pawld_feed_close(&packing->feed, mentions_out, NULL) == PAWL_OK;
}

void packing_done(struct packing *packing)
{
    struct buffer ignored = {0};
    (void)feed_close(packing, &ignored);
    buffer_done(&ignored);
}

/* ---- a store on other machines ---- */

static bool cluster_has_files(struct pawl *pawl)
{
    char after[CURSOR_BYTES] = "";
    bool has_files = false;
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit = PAGE_CREDENTIALS,
                                       .after = after[0] != '\0' ? after : NULL,
                                       .after_bytes = strlen(after)};
        struct pawl_answer *answer = NULL;
        struct pawl_diag ignored = {0};
        struct bytes page = {NULL, 0}, credential;
        const char *next = NULL;
        if (pawl_credential_list(pawl, &list, &answer, &ignored) == PAWL_OK) {
            page.data = pawl_answer_msgpack(answer, &page.size);
            next = pawl_answer_text(answer, "next");
            EACH_ELEMENT (credential, value_member(page, "credentials"))
                has_files |= bytes_have_prefix(value_map_string(credential, BYTES_LITERAL("name")),
                                               BYTES_LITERAL(FILES_CREDENTIAL_PREFIX));
        }

        snprintf(after, sizeof after, "%s", next != NULL ? next : "");
        pawl_answer_free(answer);
    } while (!has_files && after[0] != '\0');
    return has_files;
}

static bool cluster_has_bucket(struct pawl *pawl)
{
    struct pawl_answer *answer = NULL;
    struct bytes record = {NULL, 0};
    if (serve_record_ask(pawl, 0, bytes_of(NULL, 0), &answer, NULL) == PAWL_OK)
        record.data = pawl_answer_msgpack(answer, &record.size);

    const bool has_bucket =
        value_map_is_true(value_member(record, "value"), BYTES_LITERAL("bucket"));
    pawl_answer_free(answer);
    return has_bucket;
}

/* Fails if the cluster has files that this command cannot reach. */
static enum pawl_error remote_check(struct packing *packing, struct bytes mentions,
                                    struct pawl_diag *diag)
{
    struct pawl *pawl = packing->session->pawl;
    if (node_elements_of(value_member(mentions, "files")).left == 0 && !cluster_has_files(pawl))
        return PAWL_OK;

    packing->is_omitting = cluster_has_bucket(pawl);
    if (packing->is_omitting)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_IO,
                     "this connection does not lead to the file store; use the socket of a node, "
                     "set PAWL_FILES to the store's directory, or pass --without-files");
}

/* ---- the annex ---- */

/* Until then, the previous release must be able to restore the backup. */
static bool may_have_annex(const struct packing *packing)
{
    return session_cluster_version(packing->session) >= LEVEL_WHOLE_BACKUPS;
}

/* For a backup that has neither a folder nor files. One that cannot need any stays as it is. */
static enum pawl_error verdict_write(struct packing *packing, int fd, struct pawl_diag *diag)
{
    struct annex_writer annex = {.fd = fd};
    if ((packing->store == STORE_UNKNOWN && !packing->is_omitting) || !may_have_annex(packing))
        return PAWL_OK;

    TRY(annex_write(&annex, packing->is_omitting ? ANNEX_OMITTED : ANNEX_COMPLETE, "", diag));
    packing->annex_bytes = annex.bytes;
    return PAWL_OK;
}

enum pawl_error packing_finish_file(struct packing *packing, const char *backup, int64_t index,
                                    const struct file_draft *snapshot, struct pawl_diag *diag)
{
    struct buffer mentions = {0};
    enum pawl_error error = PAWL_OK;
    bool has_folder = false;
    if (!packing->is_omitting && is_directory(packing)) {
        error =
            mirror_update(packing->session->arguments, backup, index, snapshot, &has_folder, diag);
    } else if (!packing->is_omitting && packing->store == STORE_UNKNOWN) {
        (void)references_read_draft(snapshot, &mentions);
        error = remote_check(packing, buffer_bytes(&mentions), diag);
    }
    buffer_done(&mentions);

    packing->is_incomplete = error != PAWL_OK;
    return error != PAWL_OK || has_folder ? error : verdict_write(packing, snapshot->fd, diag);
}

static enum pawl_error file_embed(struct walk *walk, const char *key)
{
    uint64_t size;
    const int fd = folder_is_backed_up(key) ? folder_open(walk, key, &size) : -1;
    if (fd < 0)
        return PAWL_OK;

    const enum pawl_error error =
        annex_write_file(&((struct pass *)walk)->annex, key, fd, size, walk->diag);
    close(fd);
    return error;
}

static enum pawl_error loss_embed(struct walk *walk, const char *key)
{
    return annex_write(&((struct pass *)walk)->annex, ANNEX_LOST, key, walk->diag);
}

static enum pawl_error store_embed(struct walk *walk)
{
    walk->visit = file_embed;
    TRY(folder_walk(walk));

    walk->visit = loss_embed;
    return references_visit_lost(walk, buffer_bytes(&((struct pass *)walk)->mentions));
}

static enum pawl_error file_refuse(struct walk *walk, const char *key)
{
    if (strchr(key, '/') == NULL || !folder_is_backed_up(key))
        return PAWL_OK;
    return diag_fail(walk->diag, PAWL_E_IO,
                     "a stream can contain them only after the upgrade is final; name a file, or "
                     "pass --without-files");
}

static enum pawl_error store_refuse(struct walk *walk)
{
    walk->visit = file_refuse;
    return folder_walk(walk);
}

/* `error` and `diag` are the outcome of reading the store. An annex that cannot get its verdict is
 * truncated, which its readers report too. */
static enum pawl_error annex_finish(struct pass *pass, enum pawl_error error,
                                    struct pawl_diag *diag)
{
    struct walk *walk = &pass->walk;
    if (pass->annex.is_broken)
        return error;

    if (error != PAWL_OK) {
        walk->from = NULL;
        walk->visit = loss_embed;
        walk->diag = diag;
        TRY(references_visit_lost(walk, buffer_bytes(&pass->mentions)));
    } else if (walk->skipped.text[0] != '\0') {
        error = diag_fail(diag, PAWL_E_IO, "%s", walk->skipped.text);
    }

    TRY(annex_write(&pass->annex, error == PAWL_OK ? ANNEX_COMPLETE : ANNEX_INCOMPLETE,
                    error == PAWL_OK ? "" : diag->text, diag));
    return error;
}

enum pawl_error packing_finish_stream(struct packing *packing, int fd, struct pawl_diag *diag)
{
    if (!packing->is_feeding)
        return verdict_write(packing, fd, diag);

    const bool has_annex =
        may_have_annex(packing) || (packing->is_unattended && is_directory(packing));
    struct pass *pass =
        pass_new(packing->session->arguments, has_annex ? store_embed : store_refuse);
    pass->annex.fd = fd;
    if (!feed_close(packing, &pass->mentions))
        fputs("warning: cannot tell whether the backup has every referenced file\n", stderr);

    enum pawl_error error = is_directory(packing)
                                ? pass_await(&pass, diag)
                                : remote_check(packing, buffer_bytes(&pass->mentions), diag);
    if (error == PAWL_OK && !is_directory(packing)) {
        pass_free(pass);
        return verdict_write(packing, fd, diag);
    }

    if (pass != NULL && has_annex) {
        error = annex_finish(pass, error, diag);
        packing->annex_bytes = pass->annex.bytes;
    }
    packing->is_incomplete = error != PAWL_OK;
    pass_free(pass);
    return error;
}
